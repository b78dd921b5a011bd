package io.metroon.client;

/** The failure of a call. The subclass says whether anything changed. */
public abstract sealed class MetroonException extends RuntimeException
        permits RefusedException, UnavailableException, OutcomeUnknownException {
    private static final long serialVersionUID = 1L;

    MetroonException(String message) {
        super(message);
    }

    /** A copy with the stack trace of the current thread. One failure may reach several calls, and an exception can't suppress itself. */
    public MetroonException copy() {
        MetroonException copy = withoutCause();
        if (getCause() != null) {
            copy.initCause(getCause());
        }
        return copy;
    }

    abstract MetroonException withoutCause();
}
