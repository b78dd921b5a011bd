package io.metroon.gateway.s3;

import io.metroon.gateway.http.Response;
import io.vertx.core.Future;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The operations that are offered. Parameters and {@code x-amz-} headers are checked against lists of what is known: a
 * {@code PUT key?tagging} that passed for a plain PUT would overwrite the object.
 */
enum Operation {
    LIST_BUCKETS("GET /", "", "prefix max-buckets continuation-token bucket-region"),
    GET_LOCATION("GET /bucket", "location", ""),
    GET_VERSIONING("GET /bucket", "versioning", ""),
    LIST_UPLOADS("GET /bucket", "uploads", "prefix delimiter encoding-type max-uploads key-marker upload-id-marker"),
    LIST_VERSIONS("GET /bucket", "versions", "prefix delimiter encoding-type max-keys key-marker version-id-marker"),
    LIST_OBJECTS_2(
            "GET /bucket",
            "list-type",
            "prefix delimiter encoding-type max-keys continuation-token start-after fetch-owner"),
    LIST_OBJECTS("GET /bucket", "", "prefix delimiter encoding-type max-keys marker"),
    HEAD_BUCKET("HEAD /bucket", "", ""),
    CREATE_BUCKET("PUT /bucket", "", ""),
    DELETE_BUCKET("DELETE /bucket", "", ""),
    DELETE_OBJECTS("POST /bucket", "delete", ""),
    GET_TAGGING("GET /bucket/key", "tagging", "versionId"),
    LIST_PARTS("GET /bucket/key", "uploadId", "max-parts part-number-marker encoding-type"),
    GET_OBJECT("GET /bucket/key", "", "versionId partNumber " + ObjectHeaders.OVERRIDES),
    HEAD_OBJECT("HEAD /bucket/key", "", "versionId partNumber " + ObjectHeaders.OVERRIDES),
    PUT_PART("PUT /bucket/key", "uploadId", "partNumber"),
    PUT_OBJECT("PUT /bucket/key", "", ""),
    BEGIN_UPLOAD("POST /bucket/key", "uploads", ""),
    COMPLETE_UPLOAD("POST /bucket/key", "uploadId", ""),
    ABORT_UPLOAD("DELETE /bucket/key", "uploadId", ""),
    DELETE_OBJECT("DELETE /bucket/key", "", "versionId");

    /** Without their prefix: the headers that are followed, and those that ask for nothing. */
    private static final Pattern HEADERS = Pattern.compile("date|content-sha256|meta-.+|decoded-content-length|trailer"
            + "|algorithm|credential|expires|signedheaders|signature"
            + "|checksum-(mode|type|algorithm|crc32c?|crc64nvme|md5|sha1|sha256|sha512)|sdk-checksum-algorithm|mp-object-size"
            + "|copy-source(-range|-if-(none-)?match|-if-(un)?modified-since)?|(metadata|tagging)-directive"
            + "|user-agent|api-version|te|request-payer|optional-object-attributes|bypass-governance-retention");

    /** The values that clients send when their user has not asked for a feature. */
    private static final Set<String> DEFAULTS = Set.of(
            "acl:private",
            "acl:bucket-owner-full-control",
            "storage-class:standard",
            "bucket-object-lock-enabled:false");

    private final String request;
    private final String subresource;
    private final String parameters;

    Operation(String request, String subresource, String parameters) {
        this.request = request;
        this.subresource = subresource;
        this.parameters = " x-id " + subresource + ' ' + parameters + ' ';
    }

    static Operation of(S3Request request) {
        String form = request.method().name()
                + (!request.key().isEmpty() ? " /bucket/key" : request.bucket().isEmpty() ? " /" : " /bucket");
        for (Operation operation : values()) {
            if (operation.request.equals(form)
                    && (operation.subresource.isEmpty() || request.query().containsKey(operation.subresource))) {
                operation.requireKnown(request);
                return operation;
            }
        }
        throw S3Error.NOT_IMPLEMENTED.because("this kind of " + form + " is not supported");
    }

    private void requireKnown(S3Request sent) {
        for (String name : sent.query().keySet()) {
            if (name.contains(" ")
                    || !(parameters.contains(' ' + name + ' ')
                            || name.toLowerCase(Locale.ROOT).startsWith(S3Request.AMZ))) {
                throw S3Error.NOT_IMPLEMENTED.because(request + '?' + name + " is not supported");
            }
        }
        S3Request.requireNoVersion(sent.query().get("versionId"));
        sent.headers().forEach((header, value) -> {
            String name = header.toLowerCase(Locale.ROOT);
            if (name.startsWith(S3Request.AMZ)
                    ? !isKnown(name.substring(S3Request.AMZ.length()), value)
                    : name.equals("content-range")) {
                throw S3Error.NOT_IMPLEMENTED.because(
                        "the header " + name + " asks for a feature that is not supported");
            }
        });
    }

    private static boolean isKnown(String header, String value) {
        return HEADERS.matcher(header).matches()
                || value.isEmpty()
                || DEFAULTS.contains(header + ':' + value.toLowerCase(Locale.ROOT));
    }

    Future<Response> answer(S3Call call) {
        boolean copies = call.request().headers().contains("x-amz-copy-source");
        return switch (this) {
            case LIST_BUCKETS -> Buckets.list(call);
            case GET_LOCATION ->
                Buckets.head(call).map(found -> Xml.of("LocationConstraint").response());
            case GET_VERSIONING ->
                Buckets.head(call)
                        .map(found -> Xml.of("VersioningConfiguration").response());
            case HEAD_BUCKET -> Buckets.head(call);
            case CREATE_BUCKET -> Buckets.create(call);
            case DELETE_BUCKET -> Buckets.delete(call);
            case LIST_UPLOADS -> new Listing(call).uploads();
            case LIST_VERSIONS -> new Listing(call).versions();
            case LIST_OBJECTS_2 -> new Listing(call).objects2();
            case LIST_OBJECTS -> new Listing(call).objects();
            case GET_TAGGING ->
                call.stat(call.request().object())
                        .map(found -> Xml.of("Tagging").start("TagSet").response());
            case GET_OBJECT, HEAD_OBJECT -> ObjectReads.get(call);
            case PUT_OBJECT -> copies ? ObjectWrites.copy(call) : ObjectWrites.put(call);
            case DELETE_OBJECT -> ObjectWrites.delete(call);
            case DELETE_OBJECTS -> ObjectWrites.deleteMany(call);
            case BEGIN_UPLOAD -> Multipart.begin(call);
            case PUT_PART ->
                copies ? Multipart.of(call).copyPart() : Multipart.of(call).putPart();
            case LIST_PARTS -> Multipart.of(call).listParts();
            case COMPLETE_UPLOAD -> new Completion(Multipart.of(call)).run();
            case ABORT_UPLOAD -> Multipart.of(call).abort();
        };
    }
}
