package io.metroon.client;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Passes a reply's body to a target and, when the connection breaks, asks for the rest of the same content (RFC 9110, 14.2).
 * Used by one thread at a time.
 */
final class Download implements Transport.ByteSink {
    /** The length of a download that goes to the end. */
    static final long TO_THE_END = Long.MAX_VALUE;

    private final Target target;
    private final long from;
    private final long length;
    /** The entity tag that the content must have; empty for any. */
    private final String etag;

    private volatile long bytes;
    private volatile HttpReply first = new HttpReply(0, -1, "", -1, false, false, HttpCall.NO_BODY);
    private volatile long unwanted;
    private long bytesSeen;

    /** Takes the content, in order. */
    interface Target {
        /**
         * Takes {@code count} bytes of a piece. The next follow when the future completes. It fails with an
         * {@link UncheckedIOException} if the target takes nothing more.
         */
        CompletableFuture<Void> take(byte[] piece, int offset, int count);
    }

    /** A download of everything. */
    Download(Target target) {
        this(target, 0, TO_THE_END);
    }

    /** A download of everything, if the content has this entity tag. */
    Download(Target target, String etag) {
        this(target, 0, TO_THE_END, etag);
    }

    /**
     * A download of a part.
     *
     * @param from its first byte, from 0
     * @param length its length, or {@link #TO_THE_END}
     */
    Download(Target target, long from, long length) {
        this(target, from, length, "");
    }

    private Download(Target target, long from, long length, String etag) {
        if (from < 0 || length < 0) {
            throw RefusedException.invalid("a part begins at byte 0 or later and has 0 or more bytes");
        }
        this.target = target;
        this.from = from;
        this.length = length;
        this.etag = etag;
    }

    /**
     * A target that writes to a stream.
     *
     * @param writer runs the writes, which may block
     */
    static Target to(OutputStream out, Executor writer) {
        return (piece, offset, count) -> {
            try {
                return CompletableFuture.runAsync(() -> write(out, piece, offset, count), writer);
            } catch (RejectedExecutionException shutDown) {
                return CompletableFuture.failedFuture(new UncheckedIOException(new IOException(shutDown)));
            }
        };
    }

    private static void write(OutputStream out, byte[] piece, int offset, int count) {
        try {
            out.write(piece, offset, count);
        } catch (IOException | RuntimeException failed) {
            throw new UncheckedIOException(failed instanceof IOException full ? full : new IOException(failed));
        }
    }

    /** The number of bytes passed on so far. */
    long bytes() {
        return bytes;
    }

    /** Whether bytes were passed on since the last call of this method. */
    boolean advanced() {
        boolean advanced = bytes > bytesSeen;
        bytesSeen = bytes;
        return advanced;
    }

    /** The request for the missing bytes: after a part of them, a range of the same version of the content. */
    HttpCall rest(HttpCall whole) {
        boolean all = bytes == 0 && from == 0 && length == TO_THE_END;
        if (all && etag.isEmpty()) {
            return whole;
        }
        Map<String, String> headers = new HashMap<>(whole.headers());
        if (all) {
            headers.put("If-Match", etag);
        } else {
            headers.put("Range", range());
        }
        if (bytes > 0) {
            headers.put("If-Match", first.etag());
            // A node that lags would not know this version yet.
            headers.put("Metroon-Read", "at-least=" + Math.max(0, first.revision()));
        }
        return HttpCall.get(whole.target(), headers);
    }

    /** At least one byte, since a range can't be empty; {@link #take} drops what is too much. */
    private String range() {
        long next = from + bytes;
        boolean open = length > TO_THE_END - from;
        return "bytes=" + next + '-' + (open ? "" : Math.max(next, from + length - 1));
    }

    /**
     * The failure of an attempt. It is final if bytes were passed on and the rest can't be requested, because the reply
     * had no entity tag.
     */
    Throwable failure(Throwable cause) {
        return bytes > 0 && first.etag().isEmpty() && cause instanceof TransportFailure
                ? new UnavailableException("the download broke off after " + bytes + " bytes: " + cause.getMessage())
                : cause;
    }

    @Override
    public void begin(HttpReply head) {
        if (bytes == 0) {
            first = head;
        }
        // Some proxies ignore Range and send everything.
        unwanted = head.status() == 206 ? 0 : from + bytes;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // one piece at a time, each after the one before
    public CompletableFuture<Void> take(byte[] piece) {
        int offset = (int) Math.min(unwanted, piece.length);
        unwanted -= offset;
        int count = (int) Math.min(piece.length - offset, length - bytes);
        return count == 0
                ? CompletableFuture.completedFuture(null)
                : target.take(piece, offset, count).thenRun(() -> bytes += count);
    }
}
