package io.metroon.content.s3;

import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores chunks as objects {@code PREFIX/ab/NAME} in a bucket that all nodes share, where {@code ab} is the start of
 * the name. Objects have the {@link ChunkFormat}, so every read is verified. Chunks are as durable as the bucket: there
 * are no other copies for repairs.
 *
 * <p>Nothing is read, written or deleted before {@link #verify} has succeeded once. Reads and writes are retried while
 * their failure is temporary. A failure raises an alarm, and each sweep verifies the bucket again until that succeeds.
 * Thread-safe.
 */
final class S3ContentStore implements ContentStore {
    private static final int WAITING_MAX = 1_024;
    private static final long IDLE_SECONDS = 60;
    private static final long RETRY_MILLIS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(S3ContentStore.class);
    private static final AtomicInteger THREADS = new AtomicInteger();

    private final Bucket bucket;
    private final ChunkObjects chunks;
    private final BucketMaintenance maintenance;
    private final ThreadPoolExecutor workers;
    private final BucketOwnership ownership;
    private final Duration patience;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicReference<String> alarm = new AtomicReference<>("");
    private volatile boolean verified;

    S3ContentStore(Bucket bucket, BucketOwnership ownership, Duration patience) {
        this.ownership = ownership;
        this.patience = patience;
        this.bucket = bucket;
        chunks = new ChunkObjects(bucket);
        maintenance = new BucketMaintenance(chunks, ownership);
        workers = new ThreadPoolExecutor(
                Bucket.CONNECTIONS,
                Bucket.CONNECTIONS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(WAITING_MAX),
                S3ContentStore::thread);
        workers.allowCoreThreadTimeOut(true);
    }

    private static Thread thread(Runnable work) {
        Thread thread = new Thread(work, "metroon-s3-" + THREADS.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    }

    /** Checks that the prefix is this cluster's, and that all kinds of requests work. Ends the alarm if so. */
    void verify() throws ContentStoreException {
        try {
            if (verified) {
                ownership.check();
            } else {
                ownership.take();
            }
            bucket.probe();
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
        String sentence = String.valueOf(alarm.get());
        return sentence.isEmpty() ? List.of() : List.of(sentence);
    }

    @Override
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        return onWorker(chunk, () -> {
            chunks.put(chunk, bytes);
            return null;
        });
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        return onWorker(chunk, () -> chunks.read(chunk, offset, length));
    }

    private <T> CompletionStage<T> onWorker(Chunk chunk, Callable<T> work) {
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
                if (!verified) {
                    verify();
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
        if (failure.kind() != Kind.MISSING && failure.kind() != Kind.DAMAGED) {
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
            if ((!verified && holdings.leads()) || (firstByte == 0 && !alarms().isEmpty())) {
                verify();
            } else if (firstByte == 0 && !holdings.leads()) {
                ownership.check(); // so that an idle follower notices credentials that have ended
            }
            return maintenance.sweep(firstByte, holdings);
        } catch (ContentStoreException e) {
            raise(e);
            // A follower holds no chunks, so it lacks none.
            if (holdings.leads()) {
                throw e;
            }
            return Sweep.NONE;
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
        workers.shutdown();
    }
}
