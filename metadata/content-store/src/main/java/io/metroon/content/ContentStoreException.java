package io.metroon.content;

import java.io.IOException;

/** A chunk could not be stored or read. The message names the chunk. */
public final class ContentStoreException extends IOException {
    private static final long serialVersionUID = 1;

    /** The kind of failure. */
    public enum Kind {
        /** Too few nodes answer, or the store can't be reached. */
        UNAVAILABLE,
        /** No disk space is left. */
        NO_SPACE,
        /** There is no copy where one should be. */
        MISSING,
        /** All copies found are damaged. */
        DAMAGED
    }

    private final Kind kind;

    /** A failure without a cause. */
    public ContentStoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    /** A failure with its cause. */
    public ContentStoreException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** The kind of failure. */
    public Kind kind() {
        return kind;
    }

    /** Whether the store has answered, and has no sound copy. */
    public boolean isLoss() {
        return kind == Kind.MISSING || kind == Kind.DAMAGED;
    }
}
