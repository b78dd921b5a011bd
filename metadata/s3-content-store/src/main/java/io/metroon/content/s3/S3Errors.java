package io.metroon.content.s3;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;

/** Converts errors of the S3 client into {@link ContentStoreException}s with advice for the operator. */
final class S3Errors {
    private static final Set<String> FULL = Set.of(
            "XMinioStorageFull",
            "XMinioAdminBucketQuotaExceeded",
            "QuotaExceeded",
            "InsufficientCapacity",
            "StorageQuotaExceeded");
    private static final Map<String, String> ADVICE = Map.of(
            "NoSuchBucket", "; create the bucket, or correct %sbucket",
            "InvalidAccessKeyId", "; correct the credentials",
            "SignatureDoesNotMatch", "; correct the credentials",
            "ExpiredToken", "; renew the credentials",
            "AccessDenied", "; the credentials must allow to list the bucket and to read, write and delete its objects",
            "PermanentRedirect", "; correct %sregion or endpoint",
            "AuthorizationHeaderMalformed", "; correct %sregion",
            "RequestTimeTooSkewed", "; correct the clock of this machine");

    /** Refusals that end when new credentials arrive, or when the clock is set. */
    private static final Set<String> PASSING = Set.of("ExpiredToken", "RequestTimeTooSkewed", "RequestTimeout");

    private S3Errors() {}

    /** Whether the same request may succeed later without an operator: the store is away, starts, or is overloaded. */
    static boolean isTemporary(ContentStoreException failure) {
        if (failure.getCause() instanceof AwsServiceException answer) {
            int status = answer.statusCode();
            return failure.kind() == Kind.UNAVAILABLE
                    && ((status >= 500 && status != 501) || status == 429 || PASSING.contains(code(answer)));
        }
        List<Throwable> causes = Stream.iterate(failure.getCause(), Objects::nonNull, Throwable::getCause)
                .toList();
        return causes.stream().anyMatch(S3Errors::isSilence)
                && causes.stream()
                        .noneMatch(cause ->
                                cause instanceof CertificateException || cause instanceof SSLPeerUnverifiedException);
    }

    /** Whether the store asks for fewer requests. */
    static boolean isRateLimit(ContentStoreException failure) {
        return failure.getCause() instanceof AwsServiceException answer && answer.isThrottlingException();
    }

    /** Whether the store has answered with an error that may concern only one object, and doesn't say that it is lost. */
    static boolean isRefusal(ContentStoreException failure) {
        return failure.kind() == Kind.UNAVAILABLE
                && failure.getCause() instanceof AwsServiceException
                && !isRateLimit(failure);
    }

    /** Whether the store began to send an object, and stopped. */
    static boolean isCutOff(ContentStoreException failure) {
        return Stream.iterate(failure.getCause(), Objects::nonNull, Throwable::getCause)
                .anyMatch(ObjectPart.CutOff.class::isInstance);
    }

    /** Whether the condition of a write was false, or another write came in between. */
    static boolean isConflict(ContentStoreException failure) {
        return failure.kind() == Kind.MISSING || hasStatus(failure, 412) || hasStatus(failure, 409);
    }

    /** Whether the store may have refused a request for a header that it doesn't know. */
    static boolean isUnsupported(ContentStoreException failure) {
        return failure.kind() == Kind.UNAVAILABLE
                && !isTemporary(failure)
                && (hasStatus(failure, 501) || hasStatus(failure, 400));
    }

    private static boolean hasStatus(ContentStoreException failure, int status) {
        return failure.getCause() instanceof AwsServiceException answer && answer.statusCode() == status;
    }

    private static boolean isSilence(Throwable cause) {
        return cause instanceof IOException
                || cause instanceof ApiCallTimeoutException
                || cause instanceof ApiCallAttemptTimeoutException;
    }

    static ContentStoreException of(S3Settings settings, String verb, String name, SdkException failure) {
        String what = settings.place() + ": can't " + verb + " \"" + settings.prefix() + name + "\": ";
        if (failure instanceof AwsServiceException answer) {
            String code = code(answer);
            String told = code.isEmpty() ? "HTTP status " + answer.statusCode() : code;
            Kind kind = kind(answer.statusCode(), code);
            String advice = kind == Kind.NO_SPACE ? "; the bucket is full" : ADVICE.getOrDefault(code, "");
            return new ContentStoreException(kind, what + told + advice.replace("%s", settings.source()), failure);
        }
        return new ContentStoreException(Kind.UNAVAILABLE, what + failure.getMessage(), failure);
    }

    /** The client is closed, or a role lacks a variable or its token. */
    static ContentStoreException unusable(S3Settings settings, String verb, String name, RuntimeException failure) {
        return new ContentStoreException(
                Kind.UNAVAILABLE,
                settings.place() + ": can't " + verb + " \"" + settings.prefix() + name + "\": " + failure.getMessage(),
                failure);
    }

    private static String code(AwsServiceException answer) {
        String code = answer.awsErrorDetails() == null
                ? null
                : answer.awsErrorDetails().errorCode();
        return code == null ? "" : code;
    }

    // Only the store's own error code means that the object is missing. A 404 may come from a proxy.
    private static Kind kind(int status, String code) {
        if (code.equals("NoSuchKey")) {
            return Kind.MISSING;
        }
        if (code.equals("InvalidRange")) {
            return Kind.DAMAGED;
        }
        return status == 507 || FULL.contains(code) ? Kind.NO_SPACE : Kind.UNAVAILABLE;
    }
}
