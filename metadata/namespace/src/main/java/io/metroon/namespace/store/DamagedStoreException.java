package io.metroon.namespace.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Rows on this node's disk can't be read, or are not those that were written. It says nothing about other replicas. */
public final class DamagedStoreException extends UncheckedIOException {
    private static final long serialVersionUID = 1L;

    /** The message names what is damaged. */
    public DamagedStoreException(String message, @Nullable Throwable cause) {
        super(message, new IOException(message, cause));
    }
}
