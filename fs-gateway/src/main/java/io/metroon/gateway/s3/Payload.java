package io.metroon.gateway.s3;

import io.metroon.gateway.http.Buffers;
import io.metroon.namespace.model.object.ObjectInfo;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes the body of a request, and checks it against its length, signatures and checksums. Confined to the request's event loop. */
final class Payload {
    private static final String DECODED_LENGTH = "x-amz-decoded-content-length";
    private static final Pattern SHA256 = Pattern.compile("\\p{XDigit}{64}");
    private static final Pattern MD5 = Pattern.compile("[A-Za-z0-9+/]{22}==");

    private final S3Request request;
    private final @Nullable AwsChunks chunks;
    private final @Nullable String sha256;
    private final @Nullable Algorithm checksum;
    private final long announced;
    private final Map<Algorithm, Algorithm.Running> sums = new EnumMap<>(Algorithm.class);
    private long length;
    private @Nullable ObjectInfo info;

    /** {@code hasChecksum} is false if the checksum in the headers is not that of the body. */
    Payload(S3Request request, @Nullable Signature signature, boolean hasChecksum) {
        this.request = request;
        sha256 =
                signature != null && SHA256.matcher(signature.payloadHash()).matches() ? signature.payloadHash() : null;
        chunks = signature != null && sha256 == null ? chunks(signature) : null;
        if (chunks == null
                && request.headers().contains(DECODED_LENGTH)
                && request.header("content-encoding").contains("aws-chunked")) {
            throw S3Error.INVALID_REQUEST.because(
                    "an aws-chunked body needs an " + Signature.HASH_HEADER + " that begins with STREAMING");
        }
        if (request.headers().contains("content-md5")
                && !MD5.matcher(request.header("content-md5")).matches()) {
            throw S3Error.INVALID_DIGEST.because("Content-MD5 must be 16 bytes in base64");
        }
        String trailer = request.header("x-amz-trailer");
        checksum =
                !hasChecksum ? null : trailer.isEmpty() ? Algorithm.in(request).orElse(null) : Algorithm.named(trailer);
        if (hasChecksum && !trailer.isEmpty() && Algorithm.in(request).isPresent()) {
            throw S3Error.INVALID_REQUEST.because("a request has one checksum, in a header or in the trailer");
        }
        String field = chunks == null ? "content-length" : DECODED_LENGTH;
        announced = request.headers().contains(field) ? S3Request.number(field, request.header(field)) : -1;
        sums.put(Algorithm.MD5, Algorithm.MD5.start());
        if (sha256 != null) {
            sums.put(Algorithm.SHA256, Algorithm.SHA256.start());
        }
        if (checksum != null) {
            sums.computeIfAbsent(checksum, Algorithm::start);
        }
    }

    /** Content-Encoding doesn't tell: MinIO's clients leave it out. */
    private static @Nullable AwsChunks chunks(Signature signature) {
        return switch (signature.payloadHash()) {
            case Signature.UNSIGNED -> null;
            case "STREAMING-UNSIGNED-PAYLOAD-TRAILER" -> new AwsChunks(null);
            case "STREAMING-AWS4-HMAC-SHA256-PAYLOAD", "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER" ->
                new AwsChunks(signature);
            default ->
                throw S3Error.INVALID_ARGUMENT.because(
                        "unknown " + Signature.HASH_HEADER + ": " + signature.payloadHash());
        };
    }

    /** The length of the content; -1 if the client doesn't say. */
    long announced() {
        return announced;
    }

    /** The content in the next bytes of the body. */
    Buffer decode(Buffer piece) {
        Buffer content = chunks == null ? piece : chunks.decode(piece);
        length += content.length();
        requireLength(length <= announced);
        sums.values().forEach(sum -> sum.update().accept(Buffers.view(content)));
        return content;
    }

    private void requireLength(boolean fits) {
        if (announced >= 0 && !fits) {
            throw S3Error.INCOMPLETE_BODY.because("the content doesn't have the announced " + announced + " bytes");
        }
    }

    /** Checks everything at the end of the body. */
    void finish() {
        Map<String, String> trailer = chunks == null ? Map.of() : chunks.finish();
        requireLength(length == announced);
        Map<Algorithm, byte[]> values = new EnumMap<>(Algorithm.class);
        sums.forEach((algorithm, sum) -> values.put(algorithm, sum.value().get()));
        if (sha256 != null && !Arrays.equals(HexFormat.of().parseHex(sha256), values.get(Algorithm.SHA256))) {
            throw S3Error.SHA256_MISMATCH.because("the content is not what " + Signature.HASH_HEADER + " says");
        }
        byte[] md5 = Objects.requireNonNull(values.get(Algorithm.MD5));
        if (request.headers().contains("content-md5")) {
            new ObjectChecksum(Algorithm.MD5, md5).require(request.header("content-md5"));
        }
        if (!trailer.keySet().stream().allMatch(request.header("x-amz-trailer")::equalsIgnoreCase)) {
            throw S3Error.INVALID_REQUEST.because("x-amz-trailer doesn't announce " + trailer.keySet());
        }
        String stored = "";
        if (checksum != null) {
            ObjectChecksum computed = new ObjectChecksum(checksum, Objects.requireNonNull(values.get(checksum)));
            computed.require(trailer.getOrDefault(checksum.header(), request.header(checksum.header())));
            stored = computed.stored();
        }
        info = new ObjectInfo(HexFormat.of().formatHex(md5), stored, "", 0, Map.of());
    }

    /** The tag and checksum of the content, once it has passed {@link #finish}. */
    ObjectInfo info() {
        return Objects.requireNonNull(info);
    }
}
