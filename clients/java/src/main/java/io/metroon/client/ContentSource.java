package io.metroon.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The bytes of an upload. The client opens the source once for each attempt, so that it can repeat an interrupted
 * upload at another node.
 */
@FunctionalInterface
public interface ContentSource {

    /**
     * Opens a stream of all bytes. The client reads it on its executor, where it may block, and closes it.
     *
     * @throws IOException if the source can't be read. The upload fails with it, wrapped in a
     *     {@link java.io.UncheckedIOException}, or with an {@link OutcomeUnknownException} if an earlier attempt may have stored all bytes
     */
    InputStream open() throws IOException;

    /** A local file. */
    static ContentSource of(Path file) {
        return () -> Files.newInputStream(file);
    }

    /**
     * A stream that can be read only once. An upload that is interrupted after it started fails instead of being
     * repeated.
     */
    static ContentSource once(InputStream bytes) {
        AtomicBoolean opened = new AtomicBoolean();
        return () -> {
            if (opened.getAndSet(true)) {
                throw new IOException("the bytes were read already and can't be sent again");
            }
            return bytes;
        };
    }
}
