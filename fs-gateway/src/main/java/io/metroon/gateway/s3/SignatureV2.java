package io.metroon.gateway.s3;

import io.metroon.namespace.model.object.ObjectKey;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * AWS's Signature Version 2, which boto3 makes by default for links and forms, and shell scripts in a header. It covers a body only through Content-MD5.
 *
 * @param texts one of which was signed
 */
record SignatureV2(String keyId, String signature, List<String> texts) implements Proof {
    static final String KEY_ID = "AWSAccessKeyId";

    private static final Set<String> SIGNED =
            Set.of(("acl cors delete lifecycle location logging notification partNumber policy requestPayment tagging "
                            + "uploadId uploads versionId versioning versions website " + ObjectHeaders.OVERRIDES)
                    .split(" "));

    private static final Pattern HEADER = Pattern.compile("AWS ([^: ]++):(\\S++)");

    static boolean signs(S3Request request) {
        return request.query().containsKey(KEY_ID)
                || request.header("authorization").startsWith("AWS ");
    }

    /** Reads the signature of a request, and checks all that needs no secret. */
    static SignatureV2 of(S3Request request, Instant now) {
        return request.query().containsKey(KEY_ID) ? inUrl(request, now) : inHeader(request, now);
    }

    private static SignatureV2 inHeader(S3Request request, Instant now) {
        Matcher parts = HEADER.matcher(request.header("authorization"));
        if (!parts.matches()) {
            throw S3Error.AUTHORIZATION_MALFORMED.because(
                    "with Signature Version 2, Authorization is AWS KEY:SIGNATURE");
        }
        boolean ownDate = request.headers().contains("x-amz-date");
        Signature.requireRecent(time(request.header(ownDate ? "x-amz-date" : "date")), now);
        return new SignatureV2(parts.group(1), parts.group(2), texts(request, ownDate ? "" : request.header("date")));
    }

    /** Also with an offset, as {@code date -R} prints it. As in MinIO, the weekday is not checked. */
    private static Instant time(String date) {
        try {
            return DateTimeFormatter.RFC_1123_DATE_TIME.parse(
                    date.replaceFirst("^\\w+, ", "").replace("UTC", "GMT"), Instant::from);
        } catch (DateTimeException e) {
            throw S3Error.ACCESS_DENIED.because("Date must be a time such as Fri, 02 Jan 2026 03:04:05 GMT");
        }
    }

    private static SignatureV2 inUrl(S3Request request, Instant now) {
        String expires = request.parameter("Expires");
        if (!expires.matches("\\d{1,18}") || Long.parseLong(expires) < now.getEpochSecond()) {
            throw S3Error.ACCESS_DENIED.because("the URL has expired, or has no Expires");
        }
        return new SignatureV2(
                request.parameter(KEY_ID), request.parameter("Signature").replace(' ', '+'), texts(request, expires));
    }

    private static List<String> texts(S3Request request, String time) {
        String subresource = request.subresource();
        if (!subresource.isEmpty() && !subresource.equals("list-type") && !SIGNED.contains(subresource)) {
            throw S3Error.ACCESS_DENIED.because("Signature Version 2 doesn't cover ?" + subresource);
        }
        StringJoiner head = new StringJoiner("\n", "", "\n")
                .add(request.method().name())
                .add(request.header("content-md5"))
                .add(request.header("content-type"))
                .add(time);
        request.headers().names().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> name.startsWith(S3Request.AMZ))
                .distinct()
                .sorted()
                .forEach(name -> head.add(name + ':' + request.header(name)));
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        new TreeMap<>(request.query()).forEach((name, value) -> {
            if (SIGNED.contains(name)) {
                query.add(value.isEmpty() ? name : name + '=' + value);
            }
        });
        return paths(request).map(path -> head + path + query).toList();
    }

    /** The Host is not signed, so each path names the bucket that the request means. */
    private static Stream<String> paths(S3Request request) {
        String bucket = '/' + request.bucket();
        String meant = request.bucket().isEmpty() ? "/" : bucket + '/' + request.key();
        return Stream.of(request.rawPath(), bucket + request.rawPath(), S3Request.encodePath(meant))
                .filter(path ->
                        S3Request.decode(path).equals(meant) || (request.key().isEmpty() && path.equals(bucket)));
    }

    @Override
    public boolean isBy(String secret) {
        return texts.stream()
                .anyMatch(text -> MessageDigest.isEqual(
                        Base64.getEncoder().encode(Proof.hmac("HmacSHA1", ObjectKey.bytes(secret), text)),
                        ObjectKey.bytes(signature)));
    }
}
