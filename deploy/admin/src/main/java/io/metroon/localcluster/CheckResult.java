package io.metroon.localcluster;

/**
 * The result of one check.
 *
 * @param level how serious it is
 * @param subject what was checked
 * @param detail what was found, and what to do if it is not good
 */
public record CheckResult(Level level, String subject, String detail) {
    /** How serious a result is. */
    public enum Level {
        /** As it should be. */
        GOOD,
        /** It works, but not as well as it should. */
        WARNING,
        /** It doesn't work. */
        BAD
    }

    static CheckResult good(String subject, String detail) {
        return new CheckResult(Level.GOOD, subject, detail);
    }

    static CheckResult goodIf(boolean good, String subject, String detail, String remedy) {
        return good ? good(subject, detail) : new CheckResult(Level.WARNING, subject, detail + "; " + remedy);
    }

    static CheckResult bad(String subject, String detail) {
        return new CheckResult(Level.BAD, subject, detail);
    }
}
