package io.metroon.client;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Passes a reply's body to a target and, when the connection breaks, asks for the rest of the same content (RFC 9110, 14.2).
 * Used by one thread at a time.
 */
final class Download implements Transport.ByteSink {
    /** The length of a download that goes to the end. */
    static final long TO_THE_END = Long.MAX_VALUE;

    private static final long ANY_FILE = -1;
    /** The entity tag of content: inode and version. A proxy may have made it weak. */
    private static final Pattern TAG = Pattern.compile("(?:W/)?\"(\\d+)-\\d+\"");

    private final Target target;
    private final long from;
    private final long length;
    /** The inode that the file must have, or {@link #ANY_FILE}. */
    private final long inode;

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

    /** A download of everything, which passes on nothing of a file with another inode. */
    Download(Target target, long inode) {
        this(target, 0, TO_THE_END, inode);
    }

    /**
     * A download of a part.
     *
     * @param from its first byte, from 0
     * @param length its length, or {@link #TO_THE_END}
     */
    Download(Target target, long from, long length) {
        this(target, from, length, ANY_FILE);
    }

    private Download(Target target, long from, long length, long inode) {
        if (from < 0 || length < 0) {
            throw RefusedException.invalid("a part begins at byte 0 or later and has 0 or more bytes");
        }
        this.target = target;
        this.from = from;
        this.length = length;
        this.inode = inode;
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
        if (bytes == 0 && from == 0 && length == TO_THE_END) {
            return whole;
        }
        Map<String, String> headers = new HashMap<>(whole.headers());
        headers.put("Range", range());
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

    /** Whether the entity tag of a reply names another file than the one that is wanted. */
    boolean isOfAnotherFile(HttpReply reply) {
        if (inode == ANY_FILE) {
            return false;
        }
        Matcher tag = TAG.matcher(reply.etag());
        return tag.matches() && !tag.group(1).equals(Long.toString(inode));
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
        return count == 0 || isOfAnotherFile(first)
                ? CompletableFuture.completedFuture(null)
                : target.take(piece, offset, count).thenRun(() -> bytes += count);
    }
}
