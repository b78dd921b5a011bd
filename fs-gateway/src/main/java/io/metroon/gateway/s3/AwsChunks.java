package io.metroon.gateway.s3;

import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.RequestHeaders;
import io.vertx.core.buffer.Buffer;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the content coding {@code aws-chunked}. Bytes are passed on before the signature of their chunk is checked, so no chunk is held
 * in memory. The caller must not commit them before {@link #finish}.
 */
final class AwsChunks {
    private static final int LINE_BYTES_MAX = 256;
    private static final int TRAILER_LINES_MAX = 8;
    private static final Pattern HEAD = Pattern.compile("(\\p{XDigit}{1,15})(?:;chunk-signature=(\\p{XDigit}{64}))?");

    private enum Next {
        HEAD,
        DATA,
        END_OF_DATA,
        TRAILER
    }

    private final @Nullable Signature signature;
    private final MessageDigest hash = RequestHeaders.sha256();
    private final StringBuilder line = new StringBuilder();
    private final Map<String, String> trailer = new TreeMap<>();
    private Next next = Next.HEAD;
    private String chunkSignature = "";
    private long left;
    private int trailerLines;

    /** {@code signature} is absent for unsigned chunks. */
    AwsChunks(@Nullable Signature signature) {
        this.signature = signature;
    }

    /** The content in the next bytes of the body. */
    Buffer decode(Buffer piece) {
        Buffer content = null;
        for (int at = 0; at < piece.length(); ) {
            if (next != Next.DATA) {
                readLine((char) piece.getUnsignedByte(at++));
                continue;
            }
            Buffer data = piece.slice(at, at + (int) Math.min(left, piece.length() - at));
            at += data.length();
            left -= data.length();
            next = left == 0 ? Next.END_OF_DATA : next;
            if (signature != null) {
                hash.update(Buffers.view(data));
            }
            if (data.length() == piece.length()) {
                return piece;
            }
            content = (content == null ? Buffer.buffer(piece.length()) : content).appendBuffer(data);
        }
        return content == null ? Buffer.buffer(0) : content;
    }

    private void readLine(char c) {
        require(line.length() < LINE_BYTES_MAX, "a line is too long");
        if (c != '\n') {
            line.append(c);
            return;
        }
        String text = line.toString().strip();
        line.setLength(0);
        if (next == Next.HEAD) {
            beginChunk(text);
        } else if (next == Next.END_OF_DATA) {
            require(text.isEmpty(), "a chunk is longer than it says");
            endChunk(Next.HEAD);
        } else {
            // Clients differ in their empty lines here.
            String[] field = text.split(":", 2);
            require(
                    ++trailerLines <= TRAILER_LINES_MAX && (text.isEmpty() || field.length == 2),
                    "the trailer is malformed");
            if (field.length == 2) {
                trailer.put(field[0].toLowerCase(Locale.ROOT), field[1].strip());
            }
        }
    }

    private void beginChunk(String text) {
        Matcher head = HEAD.matcher(text);
        require(head.matches(), "a chunk doesn't begin with its length");
        left = Long.parseLong(head.group(1), 16);
        chunkSignature = Objects.requireNonNullElse(head.group(2), "");
        next = Next.DATA;
        if (left == 0) {
            endChunk(Next.TRAILER);
        }
    }

    private void endChunk(Next following) {
        if (signature != null) {
            signature.requireChunk(chunkSignature, hash.digest());
        }
        next = following;
    }

    /** Requires that the body was whole, and returns its trailer. */
    Map<String, String> finish() {
        require(next == Next.TRAILER && line.isEmpty(), "it ends early");
        String signed = Objects.requireNonNullElse(trailer.remove("x-amz-trailer-signature"), "");
        if (signature != null && !trailer.isEmpty()) {
            StringBuilder text = new StringBuilder();
            trailer.forEach(
                    (name, value) -> text.append(name).append(':').append(value).append('\n'));
            signature.requireTrailer(signed, text.toString());
        }
        return trailer;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw S3Error.INCOMPLETE_BODY.because("the body is not aws-chunked: " + otherwise);
        }
    }
}
