package io.metroon.node.archive;

import io.metroon.namespace.Chunk;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.tree.Namespace;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.content.NodeContent;
import io.metroon.node.status.ArchiveStatus;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the archive during one term of a leader. The log is written by the one thread that calls {@link #step}. Bases and retention,
 * which may take hours, run in the background. What it reports may be read on any thread.
 */
final class ArchiveWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWriter.class);
    private static final long SEGMENT_BYTES = 2 << 20;
    /** Less log than this is replayed too quickly to be worth a base. */
    private static final long LOG_BYTES_PER_BASE_MIN = 256 << 20;

    private static final long MAINTENANCE_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long RETRY_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private final Archive archive;
    private final ArchiveSettings settings;
    private final Namespace namespace;
    private final Tail tail;
    private final Source source;
    private final Executor background;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong lostChunks = new AtomicLong();
    private @Nullable Catalog catalog;
    private @Nullable CompletableFuture<Void> maintenance;
    private long maintainedMillis;
    private boolean failing;
    private volatile boolean stopped;
    private volatile long completeMillis;
    private volatile List<ArchiveStatus.Range> ranges = List.of();
    private volatile Optional<DrillResult> drill = Optional.empty();
    private volatile String logAlarm = "";
    private volatile String maintenanceAlarm = "";

    /** The node whose history is archived. Thread-safe. */
    interface Source {
        String cluster();

        long epoch();

        /** The bytes of a chunk; empty if no copy is left. Blocks. */
        Optional<byte[]> read(Chunk chunk) throws IOException;

        /** Keeps the node from deleting chunks. */
        NodeContent.Hold hold();

        /** The wall clock. */
        long nowMillis();
    }

    ArchiveWriter(
            Archive archive,
            ArchiveSettings settings,
            Namespace namespace,
            Tail tail,
            Source source,
            Executor background) {
        this.archive = archive;
        this.settings = settings;
        this.namespace = namespace;
        this.tail = tail;
        this.source = source;
        this.background = background;
        completeMillis = source.nowMillis();
    }

    /** Writes the entries that the archive lacks, and starts what else is due. A failure becomes an alarm until a step succeeds. */
    void step() {
        try {
            long nowMillis = source.nowMillis();
            Catalog known = refresh();
            try {
                append(known);
            } finally {
                // Also after a failure, since the store may be full.
                maintain(!known.isWhole() || isBaseDue(known, nowMillis), nowMillis);
                ranges = known.ranges();
            }
            boolean whole = known.isWhole();
            if (whole) {
                completeMillis = nowMillis;
            }
            drill = archive.lastDrill();
            logAlarm = logged(
                    logAlarm,
                    whole || ranges.isEmpty()
                            ? ""
                            : "the archive has a gap after revision "
                                    + ranges.get(ranges.size() - 1).to() + "; it continues with the next base");
            failing = false;
        } catch (IOException | RuntimeException e) {
            logAlarm = logged(logAlarm, "the archive can't be written: " + reason(e));
            failing = true;
        }
    }

    /** Whether a step is worth taking before its time. For the thread that takes them. */
    boolean hasWork() {
        return !failing && (tail.isFilling() || (maintenance != null && maintenance.isDone()));
    }

    /** Only writes the entries that the archive lacks. */
    void flush() throws IOException {
        append(refresh());
    }

    private Catalog refresh() throws IOException {
        if (archive.claim(source.cluster(), source.epoch())) {
            LOG.info("a new archive begins at {}", settings.location());
            catalog = null;
        }
        if (maintenance != null && maintenance.isDone()) {
            maintenance = null;
            catalog = null;
        }
        if (catalog == null) {
            catalog = archive.catalog();
        }
        return catalog;
    }

    private void append(Catalog known) throws IOException {
        long applied = namespace.revision();
        List<ArchivedEntry> batch = tail.after(known.logEnd(), SEGMENT_BYTES);
        while (!batch.isEmpty() && batch.get(0).revision() <= applied) {
            for (ArchivedEntry entry : batch) {
                copy(entry.chunks().iterator());
            }
            Segment segment = archive.append(batch);
            known.segments().add(segment);
            bytes.addAndGet(segment.bytes());
            batch = tail.after(segment.last(), SEGMENT_BYTES);
        }
    }

    private void copy(Iterator<Chunk> chunks) throws IOException {
        while (chunks.hasNext()) {
            requireRunning();
            Chunk chunk = chunks.next();
            String name = Archive.name(Archive.CHUNKS, chunk);
            if (archive.store().has(name)) {
                continue;
            }
            Optional<byte[]> content = source.read(chunk);
            if (content.isPresent()) {
                archive.store().put(name, content.get());
                bytes.addAndGet(chunk.length());
            } else {
                // One unreadable file must not end the archiving of all others.
                archive.markLost(chunk);
                lostChunks.incrementAndGet();
            }
        }
    }

    private boolean isBaseDue(Catalog known, long nowMillis) {
        Base base = known.baseOf(known.newest());
        long logBytes = known.logBytesAfter(base.revision());
        long ageMillis = nowMillis - base.timeMillis();
        return logBytes > Math.max(base.bytes(), Math.min(LOG_BYTES_PER_BASE_MIN, settings.bytesMax() / 4))
                || (logBytes > 0
                        && ageMillis
                                >= (isTooLarge() ? MAINTENANCE_MILLIS : TimeUnit.HOURS.toMillis(settings.baseHours())));
    }

    private boolean isTooLarge() {
        return bytes.get() > settings.bytesMax();
    }

    private void maintain(boolean withBase, long nowMillis) {
        long pauseMillis = MAINTENANCE_MILLIS;
        if (withBase && maintenanceAlarm.isEmpty()) {
            pauseMillis = 0;
        } else if (isTooLarge() || !maintenanceAlarm.isEmpty()) {
            pauseMillis = RETRY_MILLIS;
        }
        if (maintenance == null && Math.abs(nowMillis - maintainedMillis) >= pauseMillis) {
            maintainedMillis = nowMillis;
            maintenance = CompletableFuture.runAsync(() -> maintainNow(withBase), background);
        }
    }

    private void maintainNow(boolean withBase) {
        try {
            requireRunning();
            try {
                if (withBase) {
                    writeBase();
                }
            } finally {
                Retention.Totals left = new Retention(archive, settings).run(source.nowMillis());
                bytes.set(left.bytes());
                lostChunks.set(left.lostChunks());
            }
            maintenanceAlarm = "";
        } catch (IOException | RuntimeException e) {
            maintenanceAlarm =
                    logged(maintenanceAlarm, "a base of the archive can't be written or deleted: " + reason(e));
        }
    }

    private void writeBase() throws IOException {
        NodeContent.Hold hold = source.hold();
        NamespaceState state = namespace.state();
        long timeMillis = source.nowMillis();
        Base base;
        try (hold) {
            base = archive.writeParts(state, timeMillis, () -> stopped);
            copy(Namespace.heldIn(archive.snapshot(base)));
            requireRunning();
        } catch (IOException | RuntimeException e) {
            archive.discardParts(state.revision(), timeMillis);
            throw e;
        }
        archive.commit(base);
        LOG.info("archived a base of revision {}, {} bytes", base.revision(), base.bytes());
    }

    /** Gives up a base that is being written. */
    void stop() {
        stopped = true;
    }

    private void requireRunning() throws IOException {
        if (stopped) {
            throw new IOException("this node no longer leads");
        }
    }

    private String logged(String before, String alarm) {
        if (!stopped && !alarm.isEmpty() && !alarm.equals(before)) {
            LOG.error("{}", alarm);
        }
        return alarm;
    }

    private static String reason(Exception failure) {
        // The message of some is only the name of a file.
        return failure instanceof FileSystemException || failure.getMessage() == null
                ? failure.toString()
                : failure.getMessage();
    }

    ArchiveStatus status() {
        return new ArchiveStatus(ranges, bytes.get());
    }

    /** The time since the archive was last seen to have all that was applied, or since this writer began. */
    long lagMillis() {
        return source.nowMillis() - completeMillis;
    }

    /** The last drill, if it passed. */
    Optional<DrillResult> passedDrill() {
        return drill.filter(DrillResult::passed);
    }

    List<String> alarms() {
        List<String> alarms = new ArrayList<>(List.of(logAlarm, maintenanceAlarm));
        alarms.removeIf(String::isEmpty);
        if (lostChunks.get() > 0) {
            alarms.add(lostChunks
                    + " chunks were on no node when they were to be archived; their files can't be restored");
        }
        if (isTooLarge()) {
            alarms.add("the archive has " + bytes + " bytes, more than archive.sizeMibMax; if that lasts, raise it");
        }
        if (drill.filter(last -> !last.passed()).isPresent()) {
            alarms.add("the last drill of the archive failed; \"metroon drill\" says why");
        }
        return alarms;
    }
}
