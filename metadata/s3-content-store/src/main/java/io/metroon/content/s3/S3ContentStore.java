package io.metroon.content.s3;

import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.LackingChunks;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Stores chunks as objects {@code PREFIX/ab/NAME} in a bucket that all nodes share, where {@code ab} is the start of
 * the name. Objects have the {@link ChunkFormat}, so every read is verified. Chunks are as durable as the bucket: there
 * are no other copies for repairs.
 *
 * <p>Nothing is read, written or deleted before {@link #check} has succeeded once. Reads and writes are retried while
 * their failure is temporary. A failure raises an alarm, which ends when a check succeeds.
 * Thread-safe.
 */
final class S3ContentStore implements SharedStore {
    private static final int WAITING_MAX = 1_024;
    private static final long IDLE_SECONDS = 60;
    private static final long RETRY_MILLIS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(S3ContentStore.class);

    private final Bucket bucket;
    private final ChunkObjects chunks;
    private final BucketMaintenance maintenance;
    private final S3Settings settings;
    private final boolean inUse;
    private final ThreadPoolExecutor uploads;
    private final ThreadPoolExecutor downloads;
    private final BucketOwnership ownership;
    private final Duration patience;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicReference<String> alarm = new AtomicReference<>("");
    private volatile boolean verified;

    S3ContentStore(S3Settings settings, boolean inUse, Duration patience) {
        this.settings = settings;
        this.inUse = inUse;
        this.patience = patience;
        bucket = Bucket.open(settings);
        ownership = new BucketOwnership(bucket, settings.cluster());
        chunks = new ChunkObjects(bucket);
        maintenance = new BucketMaintenance(chunks, ownership);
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
        try {
            if (verified) {
                ownership.check();
            } else {
                ownership.take(inUse);
            }
            if (!verified || isFailing()) {
                bucket.probe();
            }
        } catch (ContentStoreException e) {
            raise(e);
            throw e;
        }
        verified = true;
        if (!alarm.getAndSet("").isEmpty()) {
            LOG.info("{} can be used again", bucket.place());
        }
    }

    private void raise(ContentStoreException failure) {
        String sentence = "large content can't be read or written: " + failure.getMessage();
        if (closed.getCount() > 0 && alarm.getAndSet(sentence).isEmpty()) {
            LOG.warn("{}", sentence);
        }
    }

    @Override
    public List<String> alarms() {
        if (isFailing()) {
            return List.of(String.valueOf(alarm.get()));
        }
        return ownership.others().isEmpty()
                ? List.of()
                : List.of("no chunk is deleted: since a restore, cluster " + String.join(" and ", ownership.others())
                        + " may need the bucket too. Run \"metroon space take-over\" on the cluster that is to stay");
    }

    @Override
    public boolean isFailing() {
        return !"".equals(alarm.get());
    }

    @Override
    public String location() {
        return settings.location();
    }

    @Override
    public long requests() {
        return bucket.requests();
    }

    @Override
    public boolean join() throws ContentStoreException {
        return ownership.join();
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
    public CompletionStage<byte[]> fetch(Chunk chunk) {
        return on(downloads, chunk, () -> chunks.file(chunk));
    }

    @Override
    public byte[] readWhole(Chunk chunk) throws ContentStoreException {
        return ChunkFormat.decodeWhole(chunk, Transfers.await(fetch(chunk)));
    }

    @Override
    public boolean isSound(Chunk chunk, byte @Nullable [] bytes) throws ContentStoreException {
        return Transfers.await(on(uploads, chunk, () -> chunks.isSound(chunk, bytes)));
    }

    @Override
    public void findLacking(Iterator<Chunk> wanted, LackingChunks.Receiver receiver) throws IOException {
        // Not every store lists in the order of the names, so each one that seems to lack is looked up.
        LackingChunks lacking = new LackingChunks(wanted, chunk -> ChunkFormat.fileBytes(chunk.length()), chunk -> {
            if (!chunks.isSound(chunk, null)) {
                receiver.accept(chunk);
            }
        });
        for (Listing all = bucket.list(""); all.hasNext(); ) {
            S3Object object = all.next();
            if (ChunkObjects.named(object).isPresent()) {
                lacking.visit(object.key().substring(bucket.prefix().length()), object.size());
            }
        }
        lacking.finish();
    }

    @Override
    public boolean delete(List<Chunk> dead) throws ContentStoreException {
        try (Transfers deletions = new Transfers(Bucket.SPARE_CONNECTIONS - 2)) {
            if (!ownership.others().isEmpty() || !ownership.check()) {
                return false;
            }
            for (Chunk chunk : dead) {
                deletions.start(() -> chunks.delete(chunk));
            }
            deletions.finish();
            return true;
        } catch (ContentStoreException e) {
            raise(e);
            throw e;
        }
    }

    @Override
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        return on(uploads, chunk, () -> {
            chunks.put(chunk, bytes);
            return null;
        });
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        return on(downloads, chunk, () -> chunks.read(chunk, offset, length));
    }

    private <T> CompletionStage<T> on(Executor workers, Chunk chunk, Callable<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        try {
            workers.execute(() -> run(chunk, () -> retried(work, deadlineNanos), done));
        } catch (RejectedExecutionException e) {
            done.completeExceptionally(unavailable(chunk, "too many requests in flight, or the store is closed", e));
        }
        return done;
    }

    private <T> T retried(Callable<T> work, long deadlineNanos) throws Exception {
        while (true) {
            try {
                if (!verified || ownership.isExcluded()) {
                    check();
                }
                return work.call();
            } catch (ContentStoreException e) {
                boolean temporary = S3Errors.isTemporary(e);
                if (!temporary
                        || System.nanoTime() - deadlineNanos >= 0
                        || closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                    raiseUnlessAboutAChunk(e);
                    throw e;
                }
            }
        }
    }

    private void raiseUnlessAboutAChunk(ContentStoreException failure) {
        if (!failure.isLoss()) {
            raise(failure);
        }
    }

    private static <T> void run(Chunk chunk, Callable<T> work, CompletableFuture<T> done) {
        try {
            done.complete(work.call());
        } catch (ContentStoreException e) {
            done.completeExceptionally(e);
        } catch (Exception e) {
            done.completeExceptionally(unavailable(chunk, "the request failed: " + e, e));
        }
    }

    private static ContentStoreException unavailable(Chunk chunk, String what, Exception cause) {
        return new ContentStoreException(Kind.UNAVAILABLE, "chunk " + chunk + ": " + what, cause);
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) throws IOException {
        try {
            if (!verified || isFailing()) {
                check();
            }
            return maintenance.sweep(firstByte, holdings);
        } catch (ContentStoreException e) {
            raise(e);
            throw e;
        }
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws IOException {
        return verified ? maintenance.scrub(firstByte, holdings, pace) : Scrub.NONE;
    }

    @Override
    public void close() {
        // Waiting requests fail, because the client is closed.
        closed.countDown();
        bucket.close();
        uploads.shutdown();
        downloads.shutdown();
    }
}
