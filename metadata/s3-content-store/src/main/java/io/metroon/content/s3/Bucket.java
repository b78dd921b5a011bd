package io.metroon.content.s3;

import io.metroon.content.ContentStoreException;
import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.BinaryUtils;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * The objects under a prefix of a bucket. Thread-safe. Every method blocks and fails only with
 * {@link ContentStoreException}.
 */
final class Bucket implements AutoCloseable {
    /** For deletions and listings, beside those for chunks. */
    static final int SPARE_CONNECTIONS = 16;

    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration SILENCE = Duration.ofSeconds(30);
    /** Sixteen chunks that share 1 MiB/s take over a minute. */
    private static final Duration CALL = Duration.ofMinutes(2);

    private static final long RETRY_MILLIS = 500;

    private final S3Client client;
    private final S3Settings settings;

    private final LongAdder requests = new LongAdder();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Always the same, so that probes don't pile up where they can't be deleted. */
    private final String probeName = "probe-" + UUID.randomUUID();

    /** One or more requests that can be repeated. */
    interface Request<T> {
        T send() throws ContentStoreException;
    }

    private Bucket(S3Settings settings) {
        this.settings = settings;
        client = client(
                settings,
                settings.role() == null
                        ? Credentials.from(settings.source(), settings.credentialsFile())
                        : Credentials.ofRole(settings.role()),
                new Counting(requests));
    }

    private record Counting(LongAdder requests) implements ExecutionInterceptor {
        @Override
        public void beforeTransmission(Context.BeforeTransmission request, ExecutionAttributes attributes) {
            requests.increment();
        }
    }

    long requests() {
        return requests.sum();
    }

    /** Creates a client. Sends no request yet. */
    static Bucket open(S3Settings settings) {
        return new Bucket(settings);
    }

    private static S3Client client(S3Settings settings, AwsCredentialsProvider credentials, Counting counting) {
        S3ClientBuilder builder = S3Client.builder()
                .credentialsProvider(credentials)
                .region(Region.of(settings.region()))
                .forcePathStyle(settings.pathStyle())
                // Send Content-MD5, which every S3 store supports. Some refuse the SDK's trailing checksums.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(S3Configuration.builder()
                        .chunkedEncodingEnabled(false)
                        .expectContinueEnabled(false)
                        .build())
                .overrideConfiguration(override -> override.apiCallTimeout(CALL).addExecutionInterceptor(counting))
                .httpClientBuilder(Apache5HttpClient.builder()
                        .maxConnections(settings.connections() + SPARE_CONNECTIONS)

                        // Asking first would cost a round trip for each chunk.
                        .expectContinueEnabled(false)
                        .connectionTimeout(CONNECT)
                        .socketTimeout(SILENCE));
        return settings.endpoint() == null
                ? builder.build()
                : builder.endpointOverride(settings.endpoint()).build();
    }

    /** Bucket and endpoint, for messages. */
    String place() {
        return settings.place();
    }

    /** The prefix of every key. */
    String prefix() {
        return settings.prefix();
    }

    /** Checks that objects can be written, listed and deleted, by doing so. */
    synchronized void probe() throws ContentStoreException {
        put(probeName, new byte[] {1});
        boolean listed = list(probeName).hasNext();
        delete(probeName);
        if (!listed) {
            throw new ContentStoreException(
                    ContentStoreException.Kind.UNAVAILABLE,
                    place() + " doesn't list an object that was just written; the store must be strongly consistent");
        }
    }

    /** Writes an object, replacing any of that name. Returns after the store has acknowledged it. */
    void put(String name, byte[] bytes) throws ContentStoreException {
        put(name, bytes, request -> {});
    }

    /**
     * Writes an object unless it has changed. A store without conditions writes it anyway.
     *
     * @param tag its ETag; absent if it must not exist
     * @return false if it has changed
     */
    boolean replace(String name, @Nullable String tag, byte[] bytes) throws ContentStoreException {
        try {
            put(name, bytes, request -> request.ifMatch(tag).ifNoneMatch(tag == null ? "*" : null));
        } catch (ContentStoreException e) {
            if (S3Errors.isConflict(e)) {
                return false;
            }
            if (!S3Errors.isUnsupported(e)) {
                throw e;
            }
            put(name, bytes);
        }
        return true;
    }

    private void put(String name, byte[] bytes, Consumer<PutObjectRequest.Builder> condition)
            throws ContentStoreException {
        String md5 = BinaryUtils.toBase64(Md5Utils.computeMD5Hash(bytes));
        call(
                "write",
                name,
                () -> client.putObject(
                        request -> request.bucket(settings.bucket())
                                .key(settings.prefix() + name)
                                .contentLength((long) bytes.length)
                                .contentMD5(md5)
                                .applyMutation(condition),
                        RequestBody.fromContentProvider(
                                () -> new ByteArrayInputStream(bytes), bytes.length, "application/octet-stream")));
    }

    /** As {@link #get(String, int)}, with the ETag; empty if there is no such object. */
    Optional<ObjectPart> find(String name, int bytesMax) throws ContentStoreException {
        try {
            return Optional.of(get(name, null, bytesMax));
        } catch (ContentStoreException e) {
            if (e.kind() != ContentStoreException.Kind.MISSING) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Reads an object, at most its first {@code bytesMax} bytes. */
    byte[] get(String name, int bytesMax) throws ContentStoreException {
        return get(name, null, bytesMax).bytes();
    }

    /**
     * Reads a part of an object.
     *
     * @param position of the first byte
     * @param bytes the length; the result is shorter if the object ends before
     */
    ObjectPart get(String name, long position, int bytes) throws ContentStoreException {
        return get(name, "bytes=" + position + '-' + (position + bytes - 1), bytes);
    }

    private ObjectPart get(String name, @Nullable String range, int bytesMax) throws ContentStoreException {
        GetObjectRequest request = GetObjectRequest.builder()
                .bucket(settings.bucket())
                .key(settings.prefix() + name)
                .range(range)
                .build();
        return call(
                "read", name, () -> client.getObject(request, (head, body) -> ObjectPart.read(head, body, bytesMax)));
    }

    /** Deletes an object, if it exists. */
    void delete(String name) throws ContentStoreException {
        try {
            callWithinRate(
                    "delete",
                    name,
                    () -> client.deleteObject(
                            request -> request.bucket(settings.bucket()).key(settings.prefix() + name)));
        } catch (ContentStoreException e) {
            // AWS reports success for a missing object, Google Cloud Storage NoSuchKey.
            if (e.kind() != ContentStoreException.Kind.MISSING) {
                throw e;
            }
        }
    }

    /** The objects whose names start with a text, in order of their keys. Requests pages of a thousand. */
    Listing list(String begin) throws ContentStoreException {
        return list(begin, null);
    }

    /** The same for the names after one. */
    Listing list(String begin, @Nullable String after) throws ContentStoreException {
        String all = settings.prefix() + begin;
        Iterator<S3Object> objects = callWithinRate(
                "list",
                begin,
                () -> client.listObjectsV2Paginator(request -> request.bucket(settings.bucket())
                                .prefix(all)
                                .startAfter(after == null ? null : settings.prefix() + after))
                        .contents()
                        .iterator());
        return new Listing(this, begin, objects);
    }

    /** For listings and deletions, which come in long series and would start again after a failure. */
    <T> T callWithinRate(String verb, String name, Supplier<T> request) throws ContentStoreException {
        return retry(() -> call(verb, name, request), S3Errors::isRateLimit, System.nanoTime() + SILENCE.toNanos());
    }

    /** Repeats a request after some kinds of failure, until a deadline. */
    <T> T retry(Request<T> request, Predicate<ContentStoreException> passes, long deadlineNanos)
            throws ContentStoreException {
        while (true) {
            try {
                return request.send();
            } catch (ContentStoreException e) {
                if (!passes.test(e) || System.nanoTime() - deadlineNanos >= 0 || !pause()) {
                    throw e;
                }
            }
        }
    }

    private boolean pause() {
        try {
            return !closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    boolean isClosed() {
        return closed.getCount() == 0;
    }

    private <T> T call(String verb, String name, Supplier<T> request) throws ContentStoreException {
        try {
            return request.get();
        } catch (SdkException e) {
            throw S3Errors.of(settings, verb, name, e);
        } catch (IllegalStateException | RejectedExecutionException | UncheckedIOException e) {
            throw S3Errors.unusable(settings, verb, name, e);
        }
    }

    @Override
    public void close() {
        closed.countDown();
        client.close();
    }
}
