package io.metroon.client;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decodes one response of HTTP/1.1 (RFC 9112) from bytes that come in pieces of any size. For one thread at a time. */
final class ReplyReader {
    /** For the head, and for the lines between two chunks. */
    private static final int LINES_BYTES_MAX = 64 << 10;

    /** A longer body gets its memory as it arrives, whatever length is announced. */
    private static final int ONE_ARRAY_BYTES_MAX = Operation.Read.LENGTH_MAX + (1 << 20);

    private enum Part {
        STATUS,
        FIELDS,
        BODY,
        CHUNK_SIZE,
        CHUNK_END,
        TRAILER,
        END
    }

    private final boolean toHead;
    private Part part = Part.STATUS;
    private String partialLine = "";
    private int linesBytes;
    private int status;
    private long revision = -1;
    private String etag = "";
    private long retryAfterMillis = -1;
    private @Nullable String challenge;
    private boolean replayed;
    private boolean protobuf;
    private boolean chunked;
    private boolean closes;

    /** Of the body or the chunk; -1 if it ends with the connection. */
    private long bytesLeft = -1;

    private byte[] body = HttpCall.NO_BODY;
    private int bodyBytes;

    /** {@code toHead} is whether the request has the method HEAD. */
    ReplyReader(boolean toHead) {
        this.toHead = toHead;
    }

    /**
     * Takes all bytes of a buffer.
     *
     * @throws IOException if they are no such response, or it is too long
     */
    void read(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining() && part != Part.END) {
            if (part == Part.BODY) {
                readBody(bytes);
            } else {
                readLine(bytes);
            }
        }
        closes |= bytes.hasRemaining();
    }

    /** Takes the end of the connection, and fails unless that may end the response. */
    void readEnd() throws EOFException {
        if (part != Part.BODY || bytesLeft >= 0) {
            throw new EOFException(
                    "the connection was closed " + (status == 0 ? "without a" : "during the") + " reply");
        }
        part = Part.END;
    }

    /** 0 until the whole head has come. */
    int status() {
        return part == Part.FIELDS ? 0 : status;
    }

    boolean isComplete() {
        return part == Part.END;
    }

    /** Whether the connection can carry another request after this response. */
    boolean keepsConnection() {
        return !closes;
    }

    int bodyBytes() {
        return bodyBytes;
    }

    /** Removes the bytes of the body that have come so far. */
    byte[] takeBody() {
        byte[] taken = bodyBytes == body.length ? body : Arrays.copyOf(body, bodyBytes);
        body = bodyBytes == body.length ? HttpCall.NO_BODY : body;
        bodyBytes = 0;
        return taken;
    }

    HttpReply reply(byte[] withBody) {
        return new HttpReply(status, revision, etag, retryAfterMillis, replayed, protobuf, withBody)
                .withChallenge(challenge);
    }

    private void readBody(ByteBuffer bytes) throws IOException {
        int count = (int) (bytesLeft < 0 ? bytes.remaining() : Math.min(bytesLeft, bytes.remaining()));
        if (count > body.length - bodyBytes) {
            grow(bodyBytes + count);
        }
        bytes.get(body, bodyBytes, count);
        bodyBytes += count;
        if (bytesLeft > 0 && (bytesLeft -= count) == 0) {
            part = chunked ? Part.CHUNK_END : Part.END;
            linesBytes = 0;
        }
    }

    private void grow(int needed) throws IOException {
        if (needed > HttpReply.BODY_BYTES_MAX) {
            throw new IOException(HttpReply.TOO_LONG);
        }
        boolean known = !chunked && bytesLeft > 0 && bytesLeft <= ONE_ARRAY_BYTES_MAX;
        long length = known ? bodyBytes + bytesLeft : Math.max(needed, 2L * body.length);
        body = known && bodyBytes == 0
                ? ReplyArrays.take((int) length)
                : Arrays.copyOf(body, (int) Math.min(HttpReply.BODY_BYTES_MAX, length));
    }

    private void readLine(ByteBuffer bytes) throws IOException {
        int end = bytes.limit();
        int to = bytes.position();
        while (to < end && bytes.get(to) != '\n') {
            to++;
        }
        byte[] text = new byte[to - bytes.position()];
        linesBytes += Math.min(end, to + 1) - bytes.position();
        bytes.get(text).position(Math.min(end, to + 1));
        if (linesBytes > LINES_BYTES_MAX) {
            throw new ProtocolException("the head of the reply has more than " + LINES_BYTES_MAX + " bytes");
        }
        String line = partialLine.concat(new String(text, StandardCharsets.ISO_8859_1));
        partialLine = to < end ? "" : line;
        if (to < end) {
            line(line);
        }
    }

    /** The line may end with a carriage return. */
    private void line(String line) throws IOException {
        switch (part) {
            case STATUS -> statusLine(line);
            case FIELDS -> {
                if (line.isBlank()) {
                    endHead();
                } else {
                    field(line);
                }
            }
            case CHUNK_SIZE -> {
                int extension = line.indexOf(';');
                bytesLeft = required(extension < 0 ? line : line.substring(0, extension), 16);
                part = bytesLeft == 0 ? Part.TRAILER : Part.BODY;
            }
            case CHUNK_END -> {
                require(line.isBlank());
                part = Part.CHUNK_SIZE;
            }
            case TRAILER -> part = line.isBlank() ? Part.END : Part.TRAILER;
            case BODY, END -> throw new IllegalStateException(part + " has no lines");
        }
    }

    private void statusLine(String line) throws IOException {
        require(line.length() >= 12 && line.startsWith("HTTP/1.") && line.charAt(8) == ' ');
        status = (int) required(line.substring(9, 12), 10);
        require(status >= 100);
        closes = line.charAt(7) == '0';
        part = Part.FIELDS;
    }

    private void field(String line) throws IOException {
        int colon = line.indexOf(':');
        require(colon > 0);
        String value = line.substring(colon + 1).trim();
        switch (line.substring(0, colon).toLowerCase(Locale.ROOT)) {
            case "content-length" -> {
                long length = required(value, 10);
                require(bytesLeft < 0 || bytesLeft == length);
                bytesLeft = length;
            }
            case "transfer-encoding" -> {
                require(value.equalsIgnoreCase("chunked"));
                chunked = true;
            }
            case "connection" -> closes |= value.toLowerCase(Locale.ROOT).contains("close");
            case "content-type" -> protobuf = value.equals(HttpReply.PROTOBUF);
            case "metroon-revision" -> revision = number(value, 10);
            case "etag" -> etag = value;
            case "retry-after" -> retryAfterMillis = Math.max(-1, TimeUnit.SECONDS.toMillis(number(value, 10)));
            case "www-authenticate" -> challenge = value;
            case "idempotency-replayed" -> replayed = value.equals("true");
            default -> {}
        }
    }

    private void endHead() {
        if (status < 200) {
            status = 0;
            part = Part.STATUS;
        } else if (toHead || status == 204 || status == 304 || (bytesLeft == 0 && !chunked)) {
            part = Part.END;
        } else {
            part = chunked ? Part.CHUNK_SIZE : Part.BODY;
            closes |= !chunked && bytesLeft < 0;
        }
    }

    /** -1 for anything else, such as a date. */
    private static long number(String text, int radix) {
        try {
            return Math.max(-1, Long.parseLong(text.trim(), radix));
        } catch (NumberFormatException other) {
            return -1;
        }
    }

    private static long required(String text, int radix) throws ProtocolException {
        long number = number(text, radix);
        require(number >= 0);
        return number;
    }

    private static void require(boolean wellFormed) throws ProtocolException {
        if (!wellFormed) {
            throw new ProtocolException("the reply is not HTTP/1.1");
        }
    }
}
