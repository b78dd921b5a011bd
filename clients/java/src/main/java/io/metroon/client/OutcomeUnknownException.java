package io.metroon.client;

/**
 * A change was sent, but no node replied in time: it took effect once or not at all. To find out, repeat the HTTP
 * request with the same idempotency key within 24 hours. It never takes effect twice. Calls that were sent together are
 * one request, {@code POST /v1/batch}, with one key.
 */
public final class OutcomeUnknownException extends MetroonException {
    private static final long serialVersionUID = 1L;

    private final String key;

    /**
     * Creates the exception.
     *
     * @param key idempotency key of the request; empty if the caller was interrupted before it was sent
     * @param message description of the failure, one sentence
     */
    public OutcomeUnknownException(String key, String message) {
        super(message);
        this.key = key;
    }

    /** The idempotency key of the request; empty if the caller was interrupted before it was sent. */
    public String key() {
        return key;
    }

    @Override
    OutcomeUnknownException withoutCause() {
        return new OutcomeUnknownException(key, String.valueOf(getMessage()));
    }
}
