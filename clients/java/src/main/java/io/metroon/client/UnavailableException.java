package io.metroon.client;

/** No node could answer in time. Nothing changed, so the call can be repeated. */
public final class UnavailableException extends MetroonException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a description of the failure, one sentence. */
    public UnavailableException(String message) {
        super(message);
    }

    @Override
    UnavailableException withoutCause() {
        return new UnavailableException(String.valueOf(getMessage()));
    }
}
