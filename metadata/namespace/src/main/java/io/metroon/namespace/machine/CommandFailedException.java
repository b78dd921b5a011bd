package io.metroon.namespace.machine;

/**
 * The rules threw while they executed a command: a bug, or rows that contradict each other. The namespace has taken back all that the
 * entry changed, and can go on with {@link Namespace#advance} at the same revision. Other replicas come to the same state only if the
 * command failed there too.
 */
public final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The failure of the command at a revision. */
    public CommandFailedException(long revision, RuntimeException cause) {
        super("the command at revision " + revision + " failed: " + cause, cause);
    }
}
