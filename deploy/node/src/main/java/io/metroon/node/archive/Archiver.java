package io.metroon.node.archive;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ObjectStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.RetentionSettings;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.content.ArchiveProgress;
import io.metroon.node.content.NodeContent;
import io.metroon.node.encryption.PublishedKeys;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.status.ArchiveStatus;
import io.metroon.replica.ReadLevel;
import io.metroon.replica.Replica;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archiving of one node: it notes each applied entry, and writes the archive while the node leads. Only a node with the section
 * {@code archive} has one. Thread-safe.
 */
public final class Archiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    private static final long TICK_MILLIS = 100;
    private static final long CLOSE_SECONDS = 5;
    private static final Duration CATCH_UP_WITHIN = Duration.ofSeconds(4);
    private static final int HEAP_TO_TAIL = 16;

    private final ArchiveSettings settings;
    private final Namespace namespace;
    private final NodeContent content;
    private final ObjectStore location;
    private final byte[] secret;
    private final Tail tail = new Tail(Runtime.getRuntime().maxMemory() / HEAP_TO_TAIL);
    private final ScheduledExecutorService logThread =
            Executors.newSingleThreadScheduledExecutor(Transfers.threads("archive"));
    private final ExecutorService baseThread = Executors.newSingleThreadExecutor(Transfers.threads("archive-base"));
    private volatile @Nullable Replica<?> replica;
    private volatile @Nullable ArchiveWriter writer;
    /** The newest writer, also after its term: a node that stops gives up the lead first. For the log's thread. */
    private @Nullable ArchiveWriter lastWriter;

    private volatile String failure = "";
    private long steppedNanos;

    /**
     * Begins to note entries; call it before the log is replayed. The store need not be reachable.
     *
     * @param secret from which S3's keys are derived. Only an encrypted archive gets it
     * @throws IOException if the location is invalid
     */
    public Archiver(
            ArchiveSettings settings,
            Namespace namespace,
            ReplicatedNamespace machine,
            NodeContent content,
            byte[] secret)
            throws IOException {
        this.secret = secret;
        this.settings = settings;
        this.namespace = namespace;
        this.content = content;
        location = ObjectStore.open(settings.location());
        machine.listen(tail.noting(namespace));
        content.keepFor(this::progress);
    }

    private ArchiveProgress progress() {
        return writer().map(leading ->
                        new ArchiveProgress(leading.oldestRevision(), leading.copiedRevision(), leading.lagMillis()))
                .orElse(new ArchiveProgress(0, 0, 0));
    }

    /** Starts writing whenever the replica leads, and adds the metrics. */
    public void serve(Replica<?> opened, MeterRegistry registry) {
        replica = opened;
        Future<?> unused = logThread.scheduleWithFixedDelay(() -> tick(opened), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        gauge(registry, "bytes", "size of the archive", now -> now.status().bytes());
        gauge(registry, "lag.seconds", "time since the archive had every change", now -> now.lagMillis() / 1e3);
        gauge(
                registry,
                "unbroken.since.seconds",
                "from this time on the archive has no gap",
                now -> now.status().ranges().stream()
                        .mapToDouble(range -> range.fromTime().toEpochMilli() / 1e3)
                        .max()
                        .orElse(Double.NaN));
        gauge(
                registry,
                "gaps",
                "spans of revisions that can't be restored",
                now -> Math.max(0, now.status().ranges().size() - 1));
        gauge(
                registry,
                "drill.passed.seconds",
                "when the last drill ended; 0 unless it passed",
                now -> now.passedDrill().map(DrillResult::endMillis).orElse(0L) / 1e3);
        gauge(
                registry,
                "drill.duration.seconds",
                "how long the last drill took; 0 unless it passed",
                now -> now.passedDrill().map(DrillResult::durationMillis).orElse(0L) / 1e3);
    }

    private void gauge(MeterRegistry registry, String name, String description, ToDoubleFunction<ArchiveWriter> value) {
        Gauge.builder(
                        "metroon.archive." + name,
                        () -> writer().map(value::applyAsDouble).orElse(Double.NaN))
                .description(description + "; only on the leader")
                .register(registry);
    }

    private Optional<ArchiveWriter> writer() {
        return Optional.ofNullable(writer);
    }

    /** An exception would end all further ticks. A damaged store throws one, and can be rebuilt while the node runs. */
    private void tick(Replica<?> serving) {
        try {
            stepIfDue(serving);
            failure = "";
        } catch (RuntimeException e) {
            if (failure.isEmpty()) {
                LOG.error("the archive can't be written", e);
            }
            failure = "the archive can't be written: " + e;
        }
    }

    private void stepIfDue(Replica<?> serving) {
        if (!content.leads() || serving.isQuarantined() || namespace.revision() == 0 || mustSwitch()) {
            writer().ifPresent(ArchiveWriter::stop);
            writer = null;
        } else if (!serving.isInDoubt() && isStepDue()) {
            // Most doubts end at once, so the writer stays, and with it a base that may have taken hours.
            ArchiveWriter leading = writer().orElseGet(() -> newWriter(serving));
            writer = leading;
            lastWriter = leading;
            steppedNanos = System.nanoTime();
            leading.step();
        }
    }

    private boolean isStepDue() {
        return writer().map(ArchiveWriter::hasWork).orElse(true)
                || System.nanoTime() - steppedNanos >= TimeUnit.SECONDS.toNanos(settings.flushSeconds());
    }

    /** Whether the plain archive has ended, and its writer is still there or the keys are not. */
    private boolean mustSwitch() {
        return content.encrypts()
                && writer().map(leading -> !leading.isEncrypted())
                        .orElseGet(() -> content.keys().keys().isEmpty());
    }

    private Archive archive(String cluster) {
        return content.keys().keys().isEmpty()
                ? new Archive(new PlainObjects(location, content::encrypts))
                : Archive.encrypted(
                        location,
                        cluster,
                        new PublishedKeys(content.keys(), Archive.keyFiles(location), cluster, secret));
    }

    private ArchiveWriter newWriter(Replica<?> serving) {
        // A thread that outlasts the close must not read the closed namespace.
        Predicate<Chunk> isGarbage = chunk -> !baseThread.isShutdown() && namespace.isGarbage(chunk);
        ThisNode node = new ThisNode(serving, isGarbage, content);
        return new ArchiveWriter(archive(node.cluster()), settings, namespace, tail, node, baseThread);
    }

    private record ThisNode(Replica<?> replica, Predicate<Chunk> isGarbage, NodeContent content)
            implements ArchiveWriter.Source {
        @Override
        public String cluster() {
            return replica.meta().identity().cluster().toString();
        }

        @Override
        public long epoch() {
            return replica.epoch().epoch();
        }

        @Override
        public void catchUp() throws IOException {
            try {
                replica.position(ReadLevel.DEFAULT, CATCH_UP_WITHIN).get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("the node stops", e);
            } catch (ExecutionException e) {
                throw new IOException("this node can't confirm that it is up to date", e);
            }
        }

        @Override
        public long doubtedFrom() {
            return replica.doubtedFrom();
        }

        @Override
        public Optional<byte[]> read(Chunk chunk) throws IOException {
            try {
                return Optional.of(content.store().readWhole(chunk));
            } catch (ContentStoreException e) {
                // A node that doesn't answer deletes garbage when it returns, so waiting for it is of no use.
                if (e.isLoss() || isGarbage.test(chunk) || content.isKnownLost(chunk)) {
                    return Optional.empty();
                }
                throw e;
            }
        }

        @Override
        public Optional<String> bucket() {
            return content.completeBucket();
        }

        @Override
        public SortedMap<Integer, RetentionSettings> otherMembers() {
            return content.retention().others();
        }

        @Override
        public void recordArchive(String place) throws IOException {
            content.recordArchive(place);
        }

        @Override
        public NodeContent.Hold hold() {
            long beganMillis = steadyMillis();
            return content.holdForBase(() -> steadyMillis() - beganMillis);
        }

        @Override
        public long nowMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long steadyMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }
    }

    /** What this node knows of the archive. */
    public ArchiveStatus status() {
        return writer().map(ArchiveWriter::status).orElse(ArchiveStatus.UNKNOWN);
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        String ofTick = failure;
        return ofTick.isEmpty() ? writer().map(ArchiveWriter::alarms).orElse(List.of()) : List.of(ofTick);
    }

    /**
     * Writes the last entries, for five seconds at most; call it when no more are applied. Followers do so too: when a whole cluster
     * stops, no node may lead at the end, and none applies these entries again.
     */
    @Override
    public void close() {
        Replica<?> serving = replica;
        writer().ifPresent(ArchiveWriter::stop);
        try {
            if (serving != null && !serving.isQuarantined()) {
                Future<?> flushed = logThread.submit(() -> {
                    closingWriter(serving).flush();
                    return null;
                });
                logThread.shutdown();
                flushed.get(CLOSE_SECONDS, TimeUnit.SECONDS);
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the last entries were not archived; unless another node has them, the archive gets a gap", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            stopThreads();
            location.close();
        }
    }

    /** Listing a long log can take more time than a stop has. */
    private ArchiveWriter closingWriter(Replica<?> serving) {
        ArchiveWriter last = lastWriter;
        return last != null && last.isEncrypted() == content.keys().keys().isPresent()
                ? last.successor()
                : newWriter(serving);
    }

    private void stopThreads() {
        // No interrupt: it would close a file of the namespace that the thread is reading.
        logThread.shutdown();
        writer().ifPresent(ArchiveWriter::stop);
        baseThread.shutdown();
        try {
            if (!baseThread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("the archive's store doesn't answer; an unfinished base stays there");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
