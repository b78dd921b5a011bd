package io.metroon.namespace;

/**
 * Ends a chain of {@code instanceof} over a sealed type, which Java 17 doesn't check for completeness. The chain names the kinds that get
 * its last answer, and tests pass every kind through it. So a new kind fails the build instead of getting a default.
 */
public final class Kinds {
    private Kinds() {}

    /** Throws an {@link IllegalStateException} unless the value is of one of these classes. */
    public static void requireAmong(Object value, Class<?>... kinds) {
        for (Class<?> kind : kinds) {
            if (kind == value.getClass()) {
                return;
            }
        }
        throw new IllegalStateException("no rule for " + value.getClass().getName());
    }
}
