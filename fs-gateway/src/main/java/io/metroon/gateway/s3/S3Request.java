package io.metroon.gateway.s3;

import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpDate;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The head of a request, decoded.
 *
 * @param bucket empty for the service itself
 * @param key empty for the bucket itself
 * @param headers as they were sent, with the {@code x-amz-} parameters of a presigned URL
 */
record S3Request(
        HttpMethod method,
        String rawPath,
        S3Config config,
        String bucket,
        String key,
        Map<String, String> query,
        MultiMap headers) {
    static final String AMZ = "x-amz-";
    static final Set<String> CONDITIONS =
            Set.of("if-match", "if-none-match", "if-unmodified-since", "if-modified-since");

    private static final int KEY_BYTES_MAX = 1024;
    private static final Pattern HEADER_NAME = Pattern.compile("[\\w.-]+");
    private static final Pattern INVOCATION = Pattern.compile("[\\w-]{32,64}");
    private static final Set<String> SUBRESOURCES = Set.of(
            ("abac accelerate acl analytics annotation attributes cors delete encryption intelligent-tiering inventory "
                            + "legal-hold lifecycle list-type location logging metadataAnnotationTable metadataConfiguration "
                            + "metadataInventoryTable metadataJournalTable metadataTable metrics notification object-lock "
                            + "ownershipControls policy policyStatus publicAccessBlock renameObject replication requestPayment "
                            + "restore retention select session tagging torrent uploadId uploads versioning versions website "
                            // Those of MinIO and Ceph.
                            + "append events")
                    .split(" "));

    /** With the bucket in the path. {@link BucketHosts} decides whether that is meant. */
    static S3Request of(HttpServerRequest request, S3Config config) {
        String rawPath = request.path();
        if (rawPath == null
                || !rawPath.startsWith("/")
                || request.headers().getAll(HttpHeaders.HOST).size() != 1) {
            throw S3Error.INVALID_REQUEST.because("a request has a path and exactly one Host");
        }
        Map<String, String> query = query(request.query());
        MultiMap headers = HttpHeaders.headers().addAll(request.headers());
        query.forEach((name, value) -> hoist(name, value, headers));
        if (query.containsKey(SignatureV2.KEY_ID)) {
            // boto3 repeats these signed headers in the link.
            for (String name : List.of("content-type", "content-md5")) {
                if (query.containsKey(name) && !headers.contains(name)) {
                    headers.set(name, requireHeader(name, query.get(name)));
                }
            }
        }
        String[] parts = decode(rawPath).substring(1).split("/", 2);
        return new S3Request(
                request.method(), rawPath, config, parts[0], parts.length > 1 ? parts[1] : "", query, headers);
    }

    private static void hoist(String name, String value, MultiMap headers) {
        // The JavaScript SDK presigns the checksum of an empty body, which AWS ignores.
        boolean placeholder = name.equals("x-amz-checksum-crc32") && value.equals("AAAAAA==");
        if (name.regionMatches(true, 0, AMZ, 0, AMZ.length()) && !placeholder && !headers.contains(name)) {
            headers.set(name, requireHeader(name, value));
        }
    }

    /** Returns a parameter's value if it can be that of a header. */
    static String requireHeader(String name, String value) {
        if (!HEADER_NAME.matcher(name).matches() || value.chars().anyMatch(c -> c < ' ' || c == 0x7F)) {
            throw S3Error.INVALID_ARGUMENT.because("the parameter " + name + " has characters that no header can have");
        }
        return value.strip();
    }

    /** The same request, with its whole path as a key of a bucket. */
    S3Request inBucket(String name) {
        return new S3Request(method, rawPath, config, name, decode(rawPath).substring(1), query, headers);
    }

    private static Map<String, String> query(@Nullable String raw) {
        Map<String, String> query = new HashMap<>();
        for (String pair : raw == null ? new String[0] : raw.replace('+', ' ').split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (!pair.isEmpty() && query.put(decode(parts[0]), parts.length > 1 ? decode(parts[1]) : "") != null) {
                throw S3Error.INVALID_ARGUMENT.because("the parameter " + parts[0] + " is repeated");
            }
        }
        return query;
    }

    static String decode(String raw) {
        return raw.indexOf('%') < 0 ? raw : ObjectKey.text(PercentCoding.decode(raw));
    }

    static String encode(String bytes) {
        return PercentCoding.encode(ObjectKey.bytes(bytes));
    }

    static String encodePath(String bytes) {
        return encode(bytes).replace("%2F", "/");
    }

    /** A text in UTF-8, with one character for each byte. */
    static String bytesOf(String text) {
        return ObjectKey.text(text.getBytes(StandardCharsets.UTF_8));
    }

    static boolean isUtf8(String key) {
        return bytesOf(new String(ObjectKey.bytes(key), StandardCharsets.UTF_8)).equals(key);
    }

    /** The text of a key. */
    static String requireUtf8(String key, String advice) {
        if (!isUtf8(key)) {
            throw S3Error.INVALID_ARGUMENT.because("the key " + encodePath(key) + " is not UTF-8: " + advice);
        }
        return new String(ObjectKey.bytes(key), StandardCharsets.UTF_8);
    }

    /** The parameter that says what the request is about; empty for the bucket or object itself. */
    String subresource() {
        String found = "";
        for (String name : query.keySet()) {
            if (SUBRESOURCES.contains(name)) {
                if (!found.isEmpty()) {
                    throw S3Error.INVALID_ARGUMENT.because("a request can't have both ?" + found + " and ?" + name);
                }
                found = name;
            }
        }
        return found;
    }

    boolean isSigned() {
        return headers.contains(HttpHeaders.AUTHORIZATION)
                || Stream.of("X-Amz-Algorithm", "X-Amz-Signature", SignatureV2.KEY_ID)
                        .anyMatch(query::containsKey);
    }

    /**
     * Makes the id that AWS's SDKs keep in their retries the idempotency key of the exchange. Without it, the winner of a race whose node died would be told that
     * it lost, and the sender of a completion that there is no such upload.
     */
    void setIdempotencyKey(MultiMap ofExchange) {
        String invocation = header("amz-sdk-invocation-id");
        if (INVOCATION.matcher(invocation).matches()) {
            ofExchange.set(HeaderNames.IDEMPOTENCY_KEY, "s3:" + invocation);
        }
    }

    /** Programs join an empty prefix and a name to {@code /name}. As in MinIO, that is the key {@code name}. */
    static String withoutLeadingSlash(String key) {
        return key.length() > 1 && key.charAt(0) == '/' ? key.substring(1) : key;
    }

    /** The object that the request reads. A key that a tree can't hold is absent. */
    ObjectKey existingObject() {
        try {
            return ObjectKey.of(bucketPath(), withoutLeadingSlash(key));
        } catch (RefusedException impossible) {
            throw S3Error.NO_SUCH_KEY.because("no file can have this key: " + impossible.detail());
        }
    }

    FilePath root() {
        return config.root();
    }

    FilePath bucketPath() {
        return bucketPath(bucket);
    }

    FilePath bucketPath(String name) {
        try {
            return root().child(Name.owning(ObjectKey.bytes(name)));
        } catch (RefusedException impossible) {
            throw S3Error.INVALID_BUCKET_NAME.because("a bucket is a directory, and " + impossible.detail());
        }
    }

    ObjectKey object() {
        return object(bucket, key);
    }

    ObjectKey object(String inBucket, String withKey) {
        try {
            return ObjectKey.of(bucketPath(inBucket), withoutLeadingSlash(withKey));
        } catch (RefusedException impossible) {
            throw S3Error.of(HttpErrors.of(impossible))
                    .because("the parts of a key between slashes are names of files, and " + impossible.detail());
        }
    }

    /** The object that the request writes. Files with other keys can be read and deleted. */
    ObjectKey newObject() {
        if (key.length() > KEY_BYTES_MAX) {
            throw S3Error.KEY_TOO_LONG.because("a key has at most " + KEY_BYTES_MAX + " bytes");
        }
        String unused = requireUtf8(key, "S3 can't create it");
        return object();
    }

    /** The object in {@code x-amz-copy-source}, where AWS reads a plus as a space. */
    ObjectKey source() {
        String[] named = header("x-amz-copy-source").replaceFirst("^/", "").split("\\?versionId=", 2);

        String[] parts =
                decode(named[0].replace('+', ' ')).replaceFirst("^/", "").split("/", 2);
        if (parts.length < 2 || parts[1].isEmpty()) {
            throw S3Error.INVALID_ARGUMENT.because("x-amz-copy-source must be BUCKET/KEY");
        }
        return object(parts[0], parts[1]);
    }

    /** The id of the version in {@code x-amz-copy-source}; empty if it names none. */
    String sourceVersion() {
        String[] named = header("x-amz-copy-source").split("\\?versionId=", 2);
        return named.length > 1 ? named[1] : "";
    }

    /** All values of a header; empty without one. */
    String header(String name) {
        return headers.contains(name) ? String.join(",", headers.getAll(name)) : "";
    }

    /** Empty if it is absent. */
    String parameter(String name) {
        return query.getOrDefault(name, "");
    }

    long number(String parameter, long byDefault) {
        return query.containsKey(parameter) ? number(parameter, parameter(parameter)) : byDefault;
    }

    static long number(String name, String text) {
        if (text.isEmpty() || text.length() > 18 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw S3Error.INVALID_ARGUMENT.because(name + " must be a number from 0 on, not \"" + text + '"');
        }
        return Long.parseLong(text);
    }

    /** The conditions in the headers with a prefix. */
    ObjectMatch match(String prefix) {
        return match(conditions(prefix));
    }

    /** The values of those headers, by their names without the prefix. */
    Map<String, String> conditions(String prefix) {
        Map<String, String> found = new HashMap<>();
        for (String name : CONDITIONS) {
            if (headers.contains(prefix + name)) {
                found.put(name, header(prefix + name));
            }
        }
        return found;
    }

    /** The conditions among headers that are named in lower case. */
    static ObjectMatch match(Map<String, String> headers) {
        return new ObjectMatch(
                tags(headers.get("if-match")),
                tags(headers.get("if-none-match")),
                Objects.requireNonNullElse(
                        HttpDate.parse(headers.getOrDefault("if-unmodified-since", "")), Long.MAX_VALUE),
                Objects.requireNonNullElse(
                        HttpDate.parse(headers.getOrDefault("if-modified-since", "")), Long.MIN_VALUE));
    }

    static List<String> tags(@Nullable String list) {
        return list == null
                ? List.of()
                : Stream.of(list.split(",", 64))
                        .map(tag -> tag.strip().replace("\"", ""))
                        .toList();
    }
}
