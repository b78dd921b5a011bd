package io.metroon.content.s3;

import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Deletions;
import io.metroon.content.KeySource;
import io.metroon.content.LackingChunks;
import io.metroon.content.ObjectStore;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Keyring;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores chunks as objects {@code PREFIX/ab/NAME} in a bucket that all nodes share, where {@code ab} is the start of
 * the name. Objects have the {@link ChunkFormat} or the {@link EncryptedForm}, so every read is verified. Chunks are as durable as the bucket: there
 * are no other copies for repairs.
 *
 * <p>Nothing is written, deleted or called missing before the bucket has named this cluster as an owner. Reads need neither that nor
 * room in the bucket. Requests are retried while their failure is temporary. A failure raises an alarm, which ends when a check succeeds.
 * Thread-safe.
 */
final class S3ContentStore implements SharedStore {
    private static final int WAITING_MAX = 1_024;
    private static final long IDLE_SECONDS = 60;
    private static final String NO_ACCESS = "large content can't be read or written: ";
    private static final String NO_WRITES = "large content can't be written: ";

    /** Other deletions wait for one that fails, so it gets only a part of the patience. */
    private static final int PATIENCE_TO_DELETION = 10;

    private static final Logger LOG = LoggerFactory.getLogger(S3ContentStore.class);

    private final Bucket bucket;
    private final BucketChunks chunks;
    private final PlainChunks plain;
    private final BucketMaintenance maintenance;
    private final S3Settings settings;
    private final boolean inUse;
    private final ThreadPoolExecutor uploads;
    private final ThreadPoolExecutor downloads;
    private final BucketOwnership ownership;
    private final UnreadableChunks unreadable;
    private final Duration patience;
    private final Deletions deletions = new Deletions(this::deleteObject);
    private final AtomicReference<String> accessAlarm = new AtomicReference<>("");

    /** About a bucket that may still be read. */
    private final AtomicReference<String> changeAlarm = new AtomicReference<>("");

    private final AtomicInteger transfers = new AtomicInteger();

    private volatile boolean probed;
    private volatile boolean verified;

    S3ContentStore(S3Settings settings, boolean inUse, Duration patience) {
        this.settings = settings;
        this.inUse = inUse;
        this.patience = patience;
        bucket = Bucket.open(settings);
        ownership = new BucketOwnership(bucket, settings.cluster());
        chunks = new BucketChunks(bucket);
        unreadable = new UnreadableChunks(chunks, ownership);
        plain = new PlainChunks(bucket, chunks, ownership, deletions, unreadable);
        maintenance = new BucketMaintenance(chunks, plain, ownership, deletions, unreadable);
        // Each has a chunk on the heap.
        int threads = (int) Math.max(
                1, Math.min(settings.connections() / 2, Runtime.getRuntime().maxMemory() / 7 / Chunk.BYTES_MAX));
        uploads = pool(threads);
        downloads = pool(threads);
        verified = settings.cluster().isEmpty();
    }

    private static ThreadPoolExecutor pool(int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(WAITING_MAX),
                Transfers.threads("s3"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public void check() throws ContentStoreException {
        boolean needsProbe = !probed || isFailing();
        boolean alone;
        try {
            alone = checkOwners();
        } catch (ContentStoreException e) {
            throw raise(e);
        }
        unreadable.retry();
        if (needsProbe) {
            probe();
        }
        if (alone) {
            deletions.retry();
        }
    }

    /** Returns whether this cluster is the only owner. */
    private boolean checkOwners() throws ContentStoreException {
        if (verified) {
            ownership.check();
        } else {
            ownership.take(inUse);
        }
        verified = true;
        clear(accessAlarm);
        return ownership.others().isEmpty();
    }

    private void probe() throws ContentStoreException {
        try {
            bucket.probe();
        } catch (ContentStoreException e) {
            throw raise(changeAlarm, e.kind() == Kind.NO_SPACE ? NO_WRITES : "a test of the bucket failed: ", e);
        }
        probed = true;
        clear(changeAlarm);
    }

    /** Whether the bucket has told who owns it, so that it can at least be read. */
    boolean isReadable() {
        return verified || ownership.isExcluded();
    }

    private ContentStoreException raise(ContentStoreException failure) {
        boolean putOut = ownership.isExcluded() && failure.getCause() == null;
        return putOut || failure.kind() == Kind.NO_SPACE
                ? raise(changeAlarm, NO_WRITES, failure)
                : raise(accessAlarm, NO_ACCESS, failure);
    }

    private ContentStoreException raise(
            AtomicReference<String> alarm, String consequence, ContentStoreException failure) {
        String sentence = consequence + failure.getMessage();
        if (!failure.isLoss() && !bucket.isClosed() && alarm.getAndSet(sentence).isEmpty()) {
            LOG.warn("{}", sentence);
        }
        return failure;
    }

    private void clear(AtomicReference<String> alarm) {
        if (!alarm.getAndSet("").isEmpty() && !isFailing()) {
            LOG.info("{} can be used again", bucket.place());
        }
    }

    private Optional<String> failure() {
        return Stream.of(accessAlarm, changeAlarm)
                .map(alarm -> String.valueOf(alarm.get()))
                .filter(sentence -> !sentence.isEmpty())
                .findFirst();
    }

    @Override
    public List<String> alarms() {
        return Stream.of(failure().or(this::sharing), deletions.alarm(), unreadable.alarm())
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<String> sharing() {
        return ownership.others().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "no chunk is deleted: since a restore, cluster " + String.join(" and ", ownership.others())
                                + " may need the bucket too. Stop one, and run \"metroon space take-over\" on the one that is to stay");
    }

    @Override
    public boolean isFailing() {
        return failure().isPresent();
    }

    @Override
    public String location() {
        return settings.location();
    }

    @Override
    public boolean isIdle() {
        return transfers.get() == 0;
    }

    @Override
    public long requests() {
        return bucket.requests();
    }

    @Override
    public boolean join() throws ContentStoreException {
        return ownership.join(inUse);
    }

    @Override
    public void leave() throws ContentStoreException {
        ownership.leave();
    }

    @Override
    public void takeOver() throws ContentStoreException {
        ownership.takeOver();
    }

    @Override
    public void showLife(int node, Duration valid) throws ContentStoreException {
        requireOwner();
        ownership.showLife(node, valid);
    }

    @Override
    public Map<String, Instant> othersAlive() throws ContentStoreException {
        return ownership.othersAlive();
    }

    @Override
    public CompletionStage<byte[]> fetch(Chunk chunk) {
        return download(chunk, () -> chunks.file(chunk));
    }

    @Override
    public byte[] readWhole(Chunk chunk) throws ContentStoreException {
        return ChunkFormat.decodeWhole(chunk, Transfers.await(fetch(chunk)));
    }

    @Override
    public boolean isSound(Chunk chunk, byte @Nullable [] bytes) throws ContentStoreException {
        return Transfers.await(asOwner(
                chunk,
                failure -> unreadable.note(chunk, failure) ? failure : raise(changeAlarm, NO_WRITES, failure),
                () -> chunks.isSound(chunk, bytes)));
    }

    @Override
    public void findLacking(Iterator<Chunk> wanted, LackingChunks.Receiver receiver) throws IOException {
        chunks.findLacking(wanted, receiver);
    }

    @Override
    public Iterator<Chunk> inListingOrder(Iterator<Chunk> wanted) throws IOException {
        return chunks.inListingOrder(wanted);
    }

    @Override
    public void encryptWith(KeySource keys) {
        chunks.encryptWith(keys);
    }

    @Override
    public void encryptPlain(Keyring keys, Holdings holdings, LongConsumer progress) throws ContentStoreException {
        plain.encryptAll(keys, holdings, progress);
    }

    @Override
    public boolean isShared() throws ContentStoreException {
        requireOwner();
        return !ownership.others().isEmpty();
    }

    @Override
    public ObjectStore objects() {
        return new BucketObjects(bucket);
    }

    @Override
    public Set<Chunk> lacking(List<Chunk> wanted, boolean read) throws ContentStoreException {
        Set<Chunk> lacking = ConcurrentHashMap.newKeySet();
        try (Transfers lookups = Transfers.ofChunks()) {
            for (Chunk chunk : read ? wanted : retried(() -> chunks.current().unlisted(wanted), patience)) {
                lookups.start(() -> {
                    if (!has(chunk, read)) {
                        lacking.add(chunk);
                    }
                });
            }
            lookups.finish();
        }
        return lacking;
    }

    private boolean has(Chunk chunk, boolean read) throws ContentStoreException {
        try {
            byte[] unused = read ? readWhole(chunk) : Transfers.await(download(chunk, () -> chunks.firstByte(chunk)));
            return true;
        } catch (ContentStoreException e) {
            if (!e.isLoss()) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public boolean delete(List<Chunk> dead) throws ContentStoreException {
        try (Transfers requests = new Transfers(Bucket.SPARE_CONNECTIONS - 2)) {
            if (ownership.isExcluded() || !ownership.others().isEmpty() || !retried(ownership::check, patience)) {
                return false;
            }
            for (Chunk chunk : dead) {
                requests.start(() -> deletions.delete(chunks.current().name(chunk)));
            }
            requests.finish();
            return true;
        } catch (ContentStoreException e) {
            throw raise(changeAlarm, "unused chunks can't be deleted: ", e);
        }
    }

    private void deleteObject(String name) throws ContentStoreException {
        String unused = retried(
                () -> {
                    bucket.delete(name);
                    return name;
                },
                patience.dividedBy(PATIENCE_TO_DELETION));
    }

    @Override
    @SuppressWarnings("NullAway") // Void has no other value
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        return asOwner(chunk, failure -> raise(changeAlarm, NO_WRITES, failure), () -> {
            chunks.put(chunk, bytes);
            return null;
        });
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        return download(chunk, () -> chunks.read(chunk, offset, length));
    }

    private void requireOwner() throws ContentStoreException {
        if (!verified || ownership.isExcluded()) {
            checkOwners();
        }
    }

    /** For requests after which the cluster relies on an object. Another owner would delete it. */
    private <T> CompletionStage<T> asOwner(
            Chunk chunk, UnaryOperator<ContentStoreException> failed, Bucket.Request<T> request) {
        return on(uploads, chunk, failed, () -> {
            requireOwner();
            return request.send();
        });
    }

    private <T> CompletionStage<T> download(Chunk chunk, Bucket.Request<T> request) {
        return on(downloads, chunk, failure -> unreadable.note(chunk, failure) ? failure : raise(failure), () -> {
            try {
                return request.send();
            } catch (ContentStoreException e) {
                if (e.isLoss() && !verified) {
                    // It may be the wrong bucket.
                    checkOwners();
                }
                throw e;
            }
        });
    }

    private <T> CompletionStage<T> on(
            Executor workers, Chunk chunk, UnaryOperator<ContentStoreException> raise, Bucket.Request<T> request) {
        CompletableFuture<T> done = new CompletableFuture<>();
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        transfers.incrementAndGet();
        try {
            workers.execute(() -> {
                try {
                    done.complete(bucket.retry(request, S3Errors::isTemporary, deadlineNanos));
                } catch (ContentStoreException e) {
                    done.completeExceptionally(raise.apply(e));
                } catch (RuntimeException e) {
                    done.completeExceptionally(unavailable(chunk, "the request failed: " + e, e));
                } finally {
                    transfers.decrementAndGet();
                }
            });
        } catch (RejectedExecutionException e) {
            transfers.decrementAndGet();
            done.completeExceptionally(unavailable(chunk, "too many requests in flight, or the store is closed", e));
        }
        return done;
    }

    private <T> T retried(Bucket.Request<T> request, Duration time) throws ContentStoreException {
        return bucket.retry(request, S3Errors::isTemporary, System.nanoTime() + time.toNanos());
    }

    private static ContentStoreException unavailable(Chunk chunk, String what, Exception cause) {
        return new ContentStoreException(Kind.UNAVAILABLE, "chunk " + chunk + ": " + what, cause);
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) throws IOException {
        if (!holdings.leads()) {
            return Sweep.NONE;
        }
        try {
            boolean unused = retried(this::checkOwners, patience.dividedBy(PATIENCE_TO_DELETION));
            return maintenance.sweep(firstByte, holdings);
        } catch (ContentStoreException e) {
            throw raise(changeAlarm, "the bucket can't be swept: ", e);
        }
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws IOException {
        return verified ? maintenance.scrub(firstByte, holdings, pace) : Scrub.NONE;
    }

    @Override
    public void close() {
        // Waiting requests fail, because the client is closed.
        bucket.close();
        uploads.shutdown();
        downloads.shutdown();
    }
}
