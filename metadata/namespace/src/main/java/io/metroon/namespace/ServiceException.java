package io.metroon.namespace;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A request failed for operational reasons: it was not executed, or its outcome is unknown. */
public final class ServiceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    /** Whether the request may have taken effect. */
    public enum Kind {
        /** No quorum, no leader, or shutting down. Nothing happened. */
        UNAVAILABLE,
        /** Too many requests in flight. Nothing happened. */
        OVERLOADED,
        /** The disks are too full for this request. Nothing happened. */
        NO_SPACE,
        /** The request may have taken effect. A retry with the same idempotency key tells. */
        OUTCOME_UNKNOWN
    }

    /**
     * A failure.
     *
     * @param kind whether the request may have taken effect
     * @param detail one sentence for the caller
     */
    public ServiceException(Kind kind, String detail) {
        super(detail, null, false, false);
        this.kind = kind;
    }

    /** Whether the request may have taken effect. */
    public Kind kind() {
        return kind;
    }

    /** The one that a future has failed with, also if a further stage has wrapped it; empty for any other failure. */
    public static Optional<ServiceException> in(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ServiceException known ? Optional.of(known) : Optional.empty();
    }
}
