package io.metroon.cli.transfer;

import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.Progress;
import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.Attributes;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends operations in batches, several at a time. Batches may be applied in any order: each first creates the
 * directories that it needs, and creating one twice does no harm. Memory is bounded by the batches in flight. For use
 * by one thread.
 */
final class ImportPipeline {
    /** Other clients wait while the batches in flight are applied. */
    private static final int OPERATIONS_MAX = 100;
    /** A batch is one log entry on every node, and a large one delays the others. */
    private static final long BYTES_MAX = 1L << 20;

    /** Up to this size a file's requests cost more than its bytes, so its directory and attributes go with batches. */
    private static final long MEDIUM_BYTES_MAX = 1L << 20;

    private final MetroonClient client;
    private final TransferStats tally;
    private final Progress progress;
    private final int batchesMax;
    private final Semaphore places;
    private final AtomicReference<@Nullable RuntimeException> fatal = new AtomicReference<>();
    private List<Operation> batch = new ArrayList<>();
    private Optional<MetroonPath> parentInBatch = Optional.empty();
    private long bytes;
    private long entries;
    private final List<Upload> medium = new ArrayList<>();

    private record Upload(MetroonPath path, LocalEntry local, Attributes attributes) {}

    ImportPipeline(MetroonClient client, TransferStats tally, Progress progress, int batchesMax) {
        this.client = client;
        this.tally = tally;
        this.progress = progress;
        this.batchesMax = batchesMax;
        this.places = new Semaphore(batchesMax);
    }

    /**
     * Adds an operation to the current batch.
     *
     * @param contentBytes bytes of content in the operation
     */
    void add(Operation operation, long contentBytes) {
        long size = contentBytes + xattrBytes(operation);
        if (batch.size() >= OPERATIONS_MAX || bytes + size > BYTES_MAX) {
            flush();
        }
        MetroonPath parent = target(operation).parent();
        boolean needsParent = !(operation instanceof Operation.SetAttributes);
        if (needsParent && parentInBatch.filter(parent::equals).isEmpty()) {
            batch.add(directory(parent));
            parentInBatch = Optional.of(parent);
        }
        batch.add(operation);
        bytes += size;
        entries++;
    }

    private static MetroonPath target(Operation operation) {
        return operation instanceof Operation.Link link ? link.to() : operation.path();
    }

    private static long xattrBytes(Operation operation) {
        Attributes attributes = Attributes.NONE;
        if (operation instanceof Operation.Create create) {
            attributes = create.attributes();
        } else if (operation instanceof Operation.PutContent put) {
            attributes = put.attributes();
        } else if (operation instanceof Operation.SetAttributes set) {
            attributes = set.attributes();
        }
        long bytes = 0;
        for (Map.Entry<String, Attributes.Setting> xattr : attributes.xattrs().entrySet()) {
            Octets value = xattr.getValue().value();
            bytes += xattr.getKey().length() + (value == null ? 0L : value.toBytes().length);
        }
        return bytes;
    }

    static Operation directory(MetroonPath path) {
        return Operation.Create.directory(path).withParents().orExisting();
    }

    /** Sends the current batch. Waits while too many are in flight. */
    void flush() {
        if (batch.isEmpty()) {
            return;
        }
        List<Operation> sent = batch;
        long carried = entries;
        batch = new ArrayList<>();
        parentInBatch = Optional.empty();
        bytes = 0;
        entries = 0;
        takePlace();
        client.batch(sent)
                .whenComplete((outcomes, failure) -> {
                    settle(sent, outcomes, failure);
                    progress.advance(carried);
                    places.release();
                })
                .exceptionally(shown -> List.of());
    }

    private void settle(List<Operation> sent, @Nullable List<Outcome> outcomes, @Nullable Throwable failure) {
        if (outcomes == null) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            fatal.set(
                    cause instanceof RuntimeException known ? known : new UnavailableException(String.valueOf(cause)));
            return;
        }
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i) instanceof Outcome.Failed failed) {
                failed(sent.get(i), failed.cause());
            }
        }
    }

    private void failed(Operation operation, MetroonException cause) {
        if (!(cause instanceof RefusedException refused) || isFull(refused)) {
            fatal.set(cause);
        } else if (refused.is(ErrorCode.EFBIG) && operation instanceof Operation.PutContent put) {
            withoutContent(put.path(), put.attributes().size(put.content().length()));
        } else {
            tally.fail(target(operation) + ": " + cause.getMessage() + " (" + refused.code() + ")");
        }
    }

    /** Whether the nodes' disks or the quota are full: all further operations would be refused too. */
    private static boolean isFull(RefusedException refused) {
        return refused.status() == 507;
    }

    /** Sends a file that is too large for a batch; a medium one later, with others. Waits while too many requests are in flight. */
    void stream(MetroonPath path, LocalEntry local, Attributes attributes) {
        Upload file = new Upload(path, local, attributes);
        if (local.size() > MEDIUM_BYTES_MAX) {
            upload(
                    file,
                    () -> client.execute(directory(path.parent())),
                    set -> client.execute(set).thenRun(() -> progress.advance(1)));
            return;
        }
        medium.add(file);
        if (medium.size() >= OPERATIONS_MAX) {
            uploadMedium();
        }
    }

    private void uploadMedium() {
        awaitAll(); // the batches so far create their directories
        Queue<Operation> attributes = new ConcurrentLinkedQueue<>();
        for (Upload file : medium) {
            upload(
                    file,
                    () -> CompletableFuture.completedFuture(null),
                    set -> CompletableFuture.completedFuture(attributes.add(set)));
        }
        medium.clear();
        awaitAll();
        attributes.forEach(set -> add(set, 0));
    }

    private void upload(
            Upload file,
            Supplier<CompletableFuture<?>> first,
            Function<Operation, CompletableFuture<?>> setAttributes) {
        takePlace();
        first.get()
                .thenCompose(
                        parent -> client.putContent(file.path(), file.local().content()))
                .thenRun(() -> file.local().content().reportChange(tally))
                .thenCompose(put -> setAttributes.apply(
                        new Operation.SetAttributes(file.path(), false, file.attributes(), Precondition.NONE)))
                .whenComplete((done, failure) -> {
                    streamed(file.path(), file.attributes().size(file.local().size()), failure);
                    places.release();
                })
                .exceptionally(shown -> null);
    }

    /** Takes the end of a file that was sent on its own. */
    void streamed(MetroonPath path, Attributes sized, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof RefusedException refused && isFull(refused)) {
            fatal.set(refused);
        } else if (cause instanceof RefusedException refused && refused.is(ErrorCode.EFBIG)) {
            withoutContent(path, sized);
        } else if (cause instanceof RefusedException refused) {
            tally.fail(path + ": " + refused.getMessage() + " (" + refused.code() + ")");
        } else if (cause instanceof UncheckedIOException unreadable) {
            tally.fail(ErrorReporter.sentence(unreadable));
        } else if (cause != null) {
            fatal.set(cause instanceof RuntimeException known ? known : new UnavailableException(cause.toString()));
        }
    }

    /** Keeps only the size of a file that exceeds the server's limit. */
    private void withoutContent(MetroonPath path, Attributes sized) {
        try {
            Operation.Create create = Operation.Create.file(path).orExisting();
            if (!client.blocking().execute(create.with(sized)).created()) {
                client.blocking().setAttributes(path, sized);
            }
            tally.one(Count.WITHOUT_CONTENT);
        } catch (RefusedException refused) {
            tally.fail(path + ": " + refused.getMessage() + " (" + refused.code() + ")");
        }
    }

    /** Sends everything, and waits for all replies. */
    void drain() {
        uploadMedium();
        awaitAll();
    }

    private void awaitAll() {
        flush();
        places.acquireUninterruptibly(batchesMax);
        places.release(batchesMax);
        throwFatal();
    }

    /** Waits until another request may be sent. None may after a fatal failure. */
    private void takePlace() {
        places.acquireUninterruptibly();
        if (fatal.get() != null) {
            places.release();
            throwFatal();
        }
    }

    /** Throws the failure that ends the whole import, if there was one. */
    void throwFatal() {
        RuntimeException failure = fatal.get();
        if (failure != null) {
            throw failure;
        }
    }
}
