package io.metroon.gateway.http;

import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Usage.QuotaLimit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An error as clients see it (RFC 9457).
 *
 * @param status the HTTP status
 * @param code error code, such as {@code ENOENT}
 * @param detail one sentence that names the cause
 * @param path the entry that caused the error; absent if none did
 * @param retry whether a retry can help
 * @param headers headers that the status requires, such as {@code Allow}
 * @param limit what {@code EDQUOT} is about; absent for other codes
 */
public record Problem(
        int status,
        String code,
        String detail,
        @Nullable FilePath path,
        Retry retry,
        List<Response.Header> headers,
        @Nullable QuotaLimit limit) {
    /** A problem that is not about a quota. */
    public Problem(
            int status,
            String code,
            String detail,
            @Nullable FilePath path,
            Retry retry,
            List<Response.Header> headers) {
        this(status, code, detail, path, retry, headers, null);
    }

    Problem with(int otherStatus, List<Response.Header> otherHeaders) {
        return new Problem(otherStatus, code, detail, path, retry, otherHeaders, limit);
    }

    /** Whether and how a retry can help. */
    public enum Retry {
        /** The same request fails again. */
        NO("no"),
        /** Nothing happened; a later attempt may succeed. */
        LATER("later"),
        /** The change may have happened; a retry with the same idempotency key returns the outcome. */
        SAME_KEY("same-key");

        private final String text;

        Retry(String text) {
            this.text = text;
        }

        /** The value in the problem document. */
        public String text() {
            return text;
        }
    }
}
