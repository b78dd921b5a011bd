package io.metroon.client;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A change was sent, but no node replied in time: it took effect once or not at all. To find out, repeat the HTTP
 * request with the same idempotency key within 24 hours. It never takes effect twice. Calls that were sent together are
 * one request, {@code POST /v1/batch}, with one key. The answer for a generated key may be dropped sooner. A repetition is then refused with
 * {@code EKEYEXPIRED}, which says nothing of the first attempt. So {@linkplain MetroonClient#execute(Operation, String) pass your own key} for a
 * change that you may repeat. If a node has already said that the answer is gone, that refusal is the {@linkplain #getCause cause}: don't repeat the change.
 */
public final class OutcomeUnknownException extends MetroonException {
    private static final long serialVersionUID = 1L;

    private final String key;
    private final transient @Nullable CompletableFuture<?> call;

    /**
     * Creates the exception.
     *
     * @param key idempotency key of the request; empty if the caller was interrupted before it was sent
     * @param message description of the failure, one sentence
     */
    public OutcomeUnknownException(String key, String message) {
        this(key, message, null);
    }

    /** The same for a caller that has stopped waiting for a call, which completes this future when it ends. */
    public OutcomeUnknownException(String key, String message, @Nullable CompletableFuture<?> call) {
        super(message);
        this.key = key;
        this.call = call;
    }

    /**
     * Completes when the client has stopped sending the change. After an interrupt it goes on until there is an answer or the timeout ends, so a
     * later change that must not be overtaken waits for this. Never fails.
     */
    public CompletableFuture<Void> attemptsEnded() {
        return call == null ? CompletableFuture.completedFuture(null) : call.handle((result, failure) -> null);
    }

    /** The idempotency key of the request; empty if the caller was interrupted before it was sent. */
    public String key() {
        return key;
    }

    @Override
    OutcomeUnknownException withoutCause() {
        return new OutcomeUnknownException(key, String.valueOf(getMessage()), call);
    }
}
