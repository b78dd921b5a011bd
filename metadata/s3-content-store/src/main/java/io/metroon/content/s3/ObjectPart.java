package io.metroon.content.s3;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * A part of an object.
 *
 * @param bytes the bytes received
 * @param objectBytes length of the whole object
 * @param position of the first byte in the object
 * @param tag the ETag of the object
 */
@SuppressWarnings("ArrayRecordComponent")
record ObjectPart(byte[] bytes, long objectBytes, long position, String tag) {
    // RFC 9110, 14.4.
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes ([0-9]{1,15})-[0-9]{1,15}/([0-9]{1,15})");

    /** The cause of a failure after the head of a response. */
    static final class CutOff extends IOException {
        private static final long serialVersionUID = 1L;

        CutOff(IOException cause) {
            super(cause);
        }
    }

    /** Reads at most {@code bytesMax} bytes of a response. */
    static ObjectPart read(GetObjectResponse head, AbortableInputStream body, int bytesMax) {
        try {
            byte[] bytes = head.contentLength() == null
                    ? body.readNBytes(bytesMax)
                    : exactly(body, (int) Math.min(bytesMax, head.contentLength()));
            if (body.read() >= 0) {
                // The server ignored the range. Don't download the rest.
                body.abort();
            }
            return of(head, bytes);
        } catch (IOException e) {
            body.abort();
            throw RetryableException.create("the response was cut off: " + e.getMessage(), new CutOff(e));
        }
    }

    private static byte[] exactly(InputStream body, int length) throws IOException {
        byte[] bytes = new byte[length];
        new DataInputStream(body).readFully(bytes);
        return bytes;
    }

    private static ObjectPart of(GetObjectResponse head, byte[] bytes) {
        String range = head.contentRange();
        Matcher matcher = CONTENT_RANGE.matcher(range == null ? "" : range);
        return matcher.matches()
                ? new ObjectPart(
                        bytes,
                        Long.parseLong(matcher.group(2)),
                        Long.parseLong(matcher.group(1)),
                        String.valueOf(head.eTag()))
                : new ObjectPart(
                        bytes,
                        Objects.requireNonNullElse(head.contentLength(), (long) bytes.length),
                        0,
                        String.valueOf(head.eTag()));
    }
}
