package io.metroon.node.archive;

import io.metroon.content.LackingChunks;
import io.metroon.content.Transfers;
import io.metroon.namespace.Feature;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.RetentionSettings;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.archive.Lineage.Relation;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.content.AgreedRetention;
import io.metroon.node.content.NodeContent;
import io.metroon.node.status.ArchiveStatus;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the archive during one term of a leader. The log is written by the one thread that calls {@link #step}. Bases and retention,
 * which may take hours, run in the background. What it reports may be read on any thread.
 *
 * <p>It continues the history that is the cluster's past, and begins a new one if there is none. It signs the history after each segment.
 * Another signature means that somebody else has written, a deposed leader or a copy of the cluster, and then it compares again.
 */
final class ArchiveWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveWriter.class);
    private static final long SEGMENT_BYTES = 2 << 20;
    /** Less log than this is replayed too quickly to be worth a base. */
    private static final long LOG_BYTES_PER_BASE_MIN = 256 << 20;

    private static final long MAINTENANCE_MILLIS = TimeUnit.HOURS.toMillis(1);
    /** Requests to a bucket cost money, so it is read and listed less often while nothing is due. */
    private static final long IDLE_BUCKET_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private static final long BUCKET_MAINTENANCE_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final long RETRY_MILLIS = TimeUnit.MINUTES.toMillis(1);
    /** So long after a history was last written, it raises an alarm in clusters that write another. */
    private static final long RIVAL_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static final Pattern SIGNATURE = Pattern.compile("([0-9]{1,18}) .*", Pattern.DOTALL);

    private final ArchiveSettings settings;
    private final Namespace namespace;
    private final Tail tail;
    private final Source source;
    private final Executor background;
    private final BucketReference reference = new BucketReference();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong lostChunks = new AtomicLong();
    private final String name = UUID.randomUUID().toString();
    /** The history that is written. */
    private volatile Archive archive;

    private int histories;
    private boolean continued;
    private String head = "";
    /** Nothing shows that the log of the history leads to this cluster's state, so only a base makes its next revisions safe. */
    private volatile boolean needsBase;

    private long rivalsReadMillis;
    private @Nullable Catalog catalog;
    private @Nullable CompletableFuture<Void> maintenance;
    private long maintainedMillis;
    private boolean failing;
    private boolean lookedForPlain;
    private long steppedMillis;
    private volatile AgreedRetention retention;
    private volatile long copiedRevision;
    private volatile String deletionAlarm = "";
    private volatile boolean stopped;
    private volatile boolean followsPlain;
    /** Whether an earlier history has revisions within the time of retention. */
    private volatile boolean retainsEarlier;

    private volatile long completeMillis;
    private volatile List<ArchiveStatus.Range> ranges = List.of();
    private volatile Optional<DrillResult> drill = Optional.empty();
    private volatile String logAlarm = "";
    private volatile String maintenanceAlarm = "";
    private volatile String historyAlarm = "";
    private volatile String drillAlarm = "";

    /** The node whose history is archived. Thread-safe. */
    interface Source {
        String cluster();

        long epoch();

        /** Returns when this node has applied everything that the cluster had chosen at the call. Blocks. */
        void catchUp() throws IOException;

        /** The first revision that may be wrong here; {@link Long#MAX_VALUE} for none. Ask after reading what is to be archived. */
        default long doubtedFrom() {
            return Long.MAX_VALUE;
        }

        /** The bytes of a chunk; empty if no copy is left. Blocks. */
        Optional<byte[]> read(Chunk chunk) throws IOException;

        /** The bucket in which chunks stay for as long as the archive needs them; empty if they must be copied. */
        default Optional<String> bucket() {
            return Optional.empty();
        }

        /** The settings of the other members, which count where they keep more. */
        default SortedMap<Integer, RetentionSettings> otherMembers() {
            return new TreeMap<>();
        }

        /** Puts the place of the archive into the log. Blocks. */
        default void recordArchive(String place) throws IOException {}

        /** Keeps the node from deleting chunks; on low disks only for a while. */
        NodeContent.Hold hold();

        /** The wall clock. */
        long nowMillis();

        /** A clock that nobody sets. A lag lets nodes with low disks delete chunks, so it is measured by this one. */
        default long steadyMillis() {
            return nowMillis();
        }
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
        retention =
                new AgreedRetention(AgreedRetention.settings(ContentSettings.DEFAULT, settings), source.otherMembers());
        completeMillis = source.steadyMillis();
    }

    /** Writes the entries that the archive lacks, and starts what else is due. A failure becomes an alarm until a step succeeds. */
    void step() {
        try {
            agree();
            long nowMillis = source.nowMillis();
            long steadyMillis = source.steadyMillis();
            if (isIdle(nowMillis)) {
                completeMillis = steadyMillis;
                return;
            }
            steppedMillis = nowMillis;
            Catalog known = refresh(true).orElseThrow();
            recordPlace();
            noteRivals(nowMillis);
            followsPlain = (followsPlain || !lookedForPlain) && archive.followsPlain();
            lookedForPlain = true;
            try {
                append(known);
            } finally {
                // Also after a failure, since the store may be full.
                maintain(needsBase || !known.isWhole() || isBaseDue(known, nowMillis), nowMillis);
                ranges = known.ranges();
                copiedRevision = known.logEnd();
            }
            boolean whole = known.isWhole();
            if (whole) {
                completeMillis = steadyMillis;
            }
            readDrill();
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

    /** Another user may have left the result. The archive can be written without it. */
    private void readDrill() {
        try {
            Optional<DrillResult> last = archive.lastDrill();
            Optional<Long> other = histories > 1 && last.isPresent()
                    ? archive.historyOf(last.get()).filter(number -> number != archive.history())
                    : Optional.empty();
            drill = other.isPresent() ? Optional.empty() : last;
            drillAlarm = logged(
                    drillAlarm,
                    other.map(number -> "the last drill checked history " + number
                                    + " of the archive, but this cluster writes number " + archive.history())
                            .orElse(""));
        } catch (IOException e) {
            drill = Optional.empty();
            drillAlarm = logged(drillAlarm, "the result of the archive's last drill can't be read: " + reason(e));
        }
    }

    /** An encrypted archive has a place of its own, beside the plain one. */
    private String place() {
        return retention.own().archive() + (archive.isEncrypted() ? "/encrypted" : "");
    }

    private boolean isRecorded(String place) {
        return new ChunkSpace(namespace.state().view()).hasArchive(source.cluster(), place);
    }

    /** Whether this archive, or the plain one that it is to follow, has been at the location and is not there now. */
    private boolean hasVanished() throws IOException {
        return continued || isRecorded(place()) || (isRecorded(retention.own().archive()) && !archive.followsPlain());
    }

    /** Only the log can tell the next leader that there must be an archive. */
    private void recordPlace() {
        try {
            if (Feature.RECORDED_ARCHIVE.isIn(namespace.featureLevel()) && !isRecorded(place())) {
                source.recordArchive(place());
            }
        } catch (IOException e) {
            // A cluster that takes no changes still needs its last ones archived.
            LOG.debug("the place of the archive is not in the log yet", e);
        }
    }

    private AgreedRetention agree() {
        retention = new AgreedRetention(retention.own(), source.otherMembers());
        return retention;
    }

    private boolean isInBucket() {
        return settings.location().contains("://");
    }

    private boolean isIdle(long nowMillis) {
        return isInBucket()
                && !failing
                && !lacksCopies()
                && maintenance == null
                && maintenanceAlarm.isEmpty()
                && !ranges.isEmpty()
                && ranges.get(ranges.size() - 1).to() == namespace.revision()
                && Math.abs(nowMillis - steppedMillis) < IDLE_BUCKET_MILLIS;
    }

    /** See {@code ArchiveProgress}. Another history may need any chunk, if it was written lately or is retained. */
    long oldestRevision() {
        List<ArchiveStatus.Range> offered = ranges;
        return offered.isEmpty() || !historyAlarm.isEmpty() || retainsEarlier || isPlainRetained(offered.get(0))
                ? 0
                : offered.get(0).from();
    }

    /** Whether the plain archive has revisions within the time of retention, which may need any chunk too. */
    private boolean isPlainRetained(ArchiveStatus.Range first) {
        return followsPlain
                && Math.min(source.nowMillis(), namespace.nowMillis())
                                - first.fromTime().toEpochMilli()
                        < retention.archiveKeepMillis();
    }

    long copiedRevision() {
        return copiedRevision;
    }

    /** Whether a step is worth taking before its time. For the thread that takes them. */
    boolean hasWork() {
        return !failing && (tail.isFilling() || (maintenance != null && maintenance.isDone()));
    }

    /** Only writes the entries that the archive lacks, and only to a history that is this node's past. Needs no quorum. */
    void flush() throws IOException {
        Optional<Catalog> known = refresh(false);
        if (known.isPresent()) {
            append(known.get());
        }
    }

    /** A writer for {@link #flush} that knows what this one has listed, and is not stopped. This one must take no more steps. */
    ArchiveWriter successor() {
        ArchiveWriter next = new ArchiveWriter(archive, settings, namespace, tail, source, background);
        next.histories = histories;
        next.continued = continued;
        next.head = head;
        next.catalog = catalog;
        return next;
    }

    /** What the history has that is to be continued; empty if there is none and none may be begun. */
    private Optional<Catalog> refresh(boolean mayBranch) throws IOException {
        int count = archive.claim(source.cluster(), source.epoch());
        if (count == 0 && !mayBranch) {
            return Optional.empty();
        } else if (count == 0) {
            source.catchUp();
            archive.begin(source.cluster(), source.epoch(), hasVanished());
            LOG.info("a new archive begins at {}", settings.location());
        }
        if (maintenance != null && maintenance.isDone()) {
            maintenance = null;
            catalog = null;
        }
        if (catalog == null || count != histories || !archive.head().equals(head)) {
            catalog = null;
            rivalsReadMillis = 0;
            histories = Math.max(1, count);
            catalog = choose(mayBranch);
        }
        return Optional.ofNullable(catalog);
    }

    private @Nullable Catalog choose(boolean mayBranch) throws IOException {
        Lineage lineage = new Lineage(namespace, tail);
        for (int number = histories; number > 0; number--) {
            Archive candidate = archive.history(number);
            // Before the listing: whoever writes later changes it.
            String signed = candidate.head();
            Catalog known = candidate.catalog();
            Relation relation = lineage.of(candidate, known);
            if (relation == Relation.AHEAD && mayBranch) {
                source.catchUp();
                relation = lineage.of(candidate, known);
            }
            boolean untouched = continued && number == archive.history() && signed.equals(head);
            if (relation == Relation.PAST || (relation == Relation.UNKNOWN && (histories == 1 || untouched))) {
                needsBase |= relation == Relation.UNKNOWN
                        && !untouched
                        && !known.segments().isEmpty();
                return continueWith(candidate, signed, known);
            }
        }
        if (!mayBranch) {
            return null;
        }
        source.catchUp();
        requireConfirmed(namespace.revision());
        Archive next = archive.branch();
        histories = next.history();
        LOG.error(
                "no history of the archive is the past of this cluster; history {} begins at revision {}",
                histories,
                namespace.revision());
        return continueWith(next, "", next.catalog());
    }

    private void requireConfirmed(long revision) throws IOException {
        if (revision >= source.doubtedFrom()) {
            throw new IOException("the state of this node is in doubt after a failed command");
        }
    }

    private Catalog continueWith(Archive history, String signed, Catalog known) throws IOException {
        reference.read(history);
        archive = history;
        head = signed;
        continued = true;
        return known;
    }

    private void noteRivals(long nowMillis) throws IOException {
        if (histories == 1) {
            historyAlarm = "";
            retainsEarlier = false;
        } else if (Math.abs(nowMillis - rivalsReadMillis) >= RETRY_MILLIS) {
            Archive.Moment now = new Archive.Moment(nowMillis, namespace.nowMillis());
            Archive.Moment began =
                    archive.history() == 1 ? new Archive.Moment(0, 0) : archive.began(now, nowMillis + RIVAL_MILLIS);
            long ageMillis = Math.min(now.wallMillis() - began.wallMillis(), now.logMillis() - began.logMillis());
            retainsEarlier = ageMillis < retention.archiveKeepMillis() && hasEarlierBases();
            // The beginning of this history counts too: the other may have been idle for long.
            long lastMillis = began.wallMillis();
            for (int number = 1; number <= histories; number++) {
                Matcher signed = SIGNATURE.matcher(archive.history(number).head());
                if (number != archive.history() && signed.matches()) {
                    lastMillis = Math.max(lastMillis, Long.parseLong(signed.group(1)));
                }
            }
            rivalsReadMillis = nowMillis;
            historyAlarm = logged(
                    historyAlarm,
                    nowMillis - lastMillis >= RIVAL_MILLIS
                            ? ""
                            : "the archive has " + histories + " histories, and this cluster writes number "
                                    + archive.history()
                                    + ": it was set back, or a copy of it has used the same archive.location. Give each copy its own");
        }
    }

    private boolean hasEarlierBases() throws IOException {
        for (int number = archive.history() - 1; number > 0; number--) {
            if (!archive.history(number).bases().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private void append(Catalog known) throws IOException {
        if (archive.isEncrypted() && head.isEmpty()) {
            // Before the first base, so that a reader can require it.
            sign(known.logEnd());
        }
        long applied = namespace.revision();
        List<ArchivedEntry> batch = confirmedAfter(known.logEnd());
        while (!batch.isEmpty() && batch.get(0).revision() <= applied) {
            List<ArchivedEntry> complete = withChunks(batch);
            if (complete.isEmpty()) {
                // A gap, rather than revisions that can't be read.
                batch = confirmedAfter(batch.get(0).revision());
                continue;
            }
            Segment segment = archive.append(complete);
            if (!archive.head().equals(head)) {
                // The next step compares. The segment doesn't count, since it may lie below the mount point of a share
                // that is away.
                return;
            }
            copiedRevision = segment.last();
            known.segments().add(segment);
            bytes.addAndGet(segment.bytes());
            sign(segment.last());
            batch = confirmedAfter(segment.last());
        }
    }

    /** The entries of the next segment. A command that failed here is noted as an empty entry, though others may have applied it. */
    private List<ArchivedEntry> confirmedAfter(long revision) {
        List<ArchivedEntry> batch = tail.after(revision, SEGMENT_BYTES);
        long doubtedFrom = source.doubtedFrom();
        return batch.stream().takeWhile(entry -> entry.revision() < doubtedFrom).toList();
    }

    private void sign(long revision) throws IOException {
        String signature = source.nowMillis() + " " + name + " " + revision + '\n';
        archive.setHead(signature);
        head = signature;
    }

    /** Copies the chunks of entries. Returns the entries before the first one whose chunks the cluster has deleted already. */
    private List<ArchivedEntry> withChunks(List<ArchivedEntry> batch) throws IOException {
        Archive into = archive;
        if (refers(into)) {
            return batch;
        }
        AtomicLong gap = new AtomicLong(Long.MAX_VALUE);
        Set<Chunk> seen = new HashSet<>();
        try (Transfers copies = Transfers.ofChunks()) {
            for (ArchivedEntry entry : batch) {
                for (Chunk chunk : entry.chunks()) {
                    if (entry.revision() < gap.get() && seen.add(chunk)) {
                        copies.start(() -> {
                            if (into.store().has(Archive.name(Archive.CHUNKS, chunk)) || copy(chunk, into)) {
                                return;
                            }
                            if (namespace.isGarbage(chunk)) {
                                gap.accumulateAndGet(entry.revision(), Math::min);
                            } else {
                                markLost(chunk, into);
                            }
                        });
                    }
                }
            }
            copies.finish();
        }
        return batch.stream().takeWhile(entry -> entry.revision() < gap.get()).toList();
    }

    private void copyChunks(List<ArchivedEntry> entries, Archive into, Transfers copies) throws IOException {
        for (Chunk chunk : entries.stream()
                .flatMap(entry -> entry.chunks().stream())
                .distinct()
                .toList()) {
            copies.start(() -> {
                if (!into.store().has(Archive.name(Archive.CHUNKS, chunk))
                        && !copy(chunk, into)
                        && !namespace.isGarbage(chunk)) {
                    markLost(chunk, into);
                }
            });
        }
    }

    /** A new base is given up if one of its chunks was collected. A base that is committed can only go without it. */
    private void copyChunks(Base base, Archive into, boolean committed) throws IOException {
        try (Transfers copies = Transfers.ofChunks()) {
            LackingChunks lacking = new LackingChunks(
                    Namespace.heldIn(into.snapshot(base)),
                    Chunk::length,
                    chunk -> copies.start(() -> {
                        if (refers(into) || copy(chunk, into)) {
                            return;
                        }
                        if (!committed && namespace.isGarbage(chunk)) {
                            throw new IOException(
                                    "a chunk was deleted before it was copied, as on low disks; another base follows");
                        }
                        markLost(chunk, into);
                    }));
            into.store().list(Archive.CHUNKS, lacking);
            lacking.finish();
            copies.finish();
        }
    }

    private boolean lacksCopies() {
        return retention.copiesBucket() && reference.exists();
    }

    /** Copies the chunks that were left in the bucket, for all revisions that the history offers. The newest base comes first. */
    private void copyReferred(Archive history) throws IOException {
        Catalog known = history.catalog();
        List<ArchiveStatus.Range> offered = known.ranges();
        for (int index = known.bases().size() - 1; index >= 0; index--) {
            copyChunks(known.bases().get(index), history, true);
        }
        try (Transfers copies = Transfers.ofChunks()) {
            for (Segment segment : known.segments()) {
                requireRunning();
                if (offered.stream()
                        .anyMatch(range -> segment.last() > range.from() && segment.first() <= range.to())) {
                    copyChunks(history.entries(segment), history, copies);
                }
            }
            copies.finish();
        }
    }

    /** Whether chunks stay in the cluster's bucket instead of being copied. The history then names it. */
    private boolean refers(Archive history) throws IOException {
        String location = retention.copiesBucket() ? "" : source.bucket().orElse("");
        if (!location.isEmpty()) {
            reference.use(history, location);
        }
        return !location.isEmpty();
    }

    /** False if no copy is left. */
    private boolean copy(Chunk chunk, Archive into) throws IOException {
        requireRunning();
        Optional<byte[]> content = source.read(chunk);
        if (content.isPresent()) {
            requirePresent(into);
            into.store().put(Archive.name(Archive.CHUNKS, chunk), content.get());
            requirePresent(into);
            bytes.addAndGet(chunk.length());
        } else {
            requireRunning();
        }
        return content.isPresent();
    }

    /** A share can be unmounted at any moment, and what is written then lands below its mount point. */
    private void requirePresent(Archive history) throws IOException {
        if (!isInBucket() && history.histories() == 0) {
            throw new IOException("it has vanished from archive.location");
        }
    }

    /** One unreadable file must not end the archiving of all others. */
    private void markLost(Chunk chunk, Archive into) throws IOException {
        into.markLost(chunk);
        lostChunks.incrementAndGet();
    }

    private boolean isBaseDue(Catalog known, long nowMillis) {
        Base base = known.baseOf(known.newest());
        long logBytes = known.logBytesAfter(base.revision());
        // A base may be from a leader whose clock was ahead.
        long ageMillis = Math.abs(nowMillis - base.timeMillis());
        return logBytes > Math.max(base.bytes(), Math.min(LOG_BYTES_PER_BASE_MIN, retention.archiveBytesMax() / 4))
                || (logBytes > 0
                        && ageMillis
                                >= (isTooLarge() ? MAINTENANCE_MILLIS : TimeUnit.HOURS.toMillis(settings.baseHours())));
    }

    private boolean isTooLarge() {
        return bytes.get() > retention.archiveBytesMax();
    }

    private void maintain(boolean withBase, long nowMillis) {
        long pauseMillis = isInBucket() ? BUCKET_MAINTENANCE_MILLIS : MAINTENANCE_MILLIS;
        if ((withBase || lacksCopies()) && maintenanceAlarm.isEmpty()) {
            pauseMillis = 0;
        } else if (isTooLarge() || !maintenanceAlarm.isEmpty()) {
            pauseMillis = RETRY_MILLIS;
        }
        if (maintenance == null && Math.abs(nowMillis - maintainedMillis) >= pauseMillis) {
            maintainedMillis = nowMillis;
            Archive history = archive;
            // On this thread, so that no segment without its chunks is on its way.
            long uses = reference.uses();
            maintenance = CompletableFuture.runAsync(() -> maintainNow(history, withBase, uses), background);
        }
    }

    private void maintainNow(Archive history, boolean withBase, long referenceUses) {
        try {
            requireRunning();
            try {
                if (withBase) {
                    writeBase(history);
                    needsBase = false;
                }
                if (lacksCopies()) {
                    copyReferred(history);
                    requireRunning();
                    reference.end(history, referenceUses);
                }
            } finally {
                Retention.Totals left = new Retention(history, agree()).run(source.nowMillis(), namespace.nowMillis());
                deletionAlarm = logged(
                        deletionAlarm,
                        left.skipped().map(alarm -> "in the archive, " + alarm).orElse(""));
                bytes.set(left.bytes());
                lostChunks.set(left.lostChunks());
            }
            maintenanceAlarm = "";
        } catch (IOException | RuntimeException e) {
            maintenanceAlarm =
                    logged(maintenanceAlarm, "a base of the archive can't be written or deleted: " + reason(e));
        }
    }

    private void writeBase(Archive history) throws IOException {
        NodeContent.Hold hold = source.hold();
        NamespaceState state = namespace.state();
        long timeMillis = source.nowMillis();
        Base base;
        try (hold) {
            requireConfirmed(state.revision());
            base = history.writeParts(state, timeMillis, () -> {
                requireRunning();
                requirePresent(history);
            });
            if (!refers(history)) {
                copyChunks(base, history, false);
            }
            requireRunning();
            requirePresent(history);
        } catch (IOException | RuntimeException e) {
            history.discardParts(state.revision(), timeMillis);
            throw e;
        }
        history.commit(base);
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

    /** The number of the history that it writes. For the thread that takes the steps. */
    int history() {
        return archive.history();
    }

    boolean isEncrypted() {
        return archive.isEncrypted();
    }

    ArchiveStatus status() {
        return new ArchiveStatus(ranges, bytes.get());
    }

    /** The time since the archive was last seen to have all that was applied, or since this writer began. */
    long lagMillis() {
        return source.steadyMillis() - completeMillis;
    }

    /** The last drill, if it passed. */
    Optional<DrillResult> passedDrill() {
        return drill.filter(DrillResult::passed);
    }

    List<String> alarms() {
        List<String> alarms =
                new ArrayList<>(List.of(logAlarm, maintenanceAlarm, historyAlarm, deletionAlarm, drillAlarm));
        alarms.removeIf(String::isEmpty);
        archive.keysAlarm().ifPresent(alarms::add);
        if (followsPlain && ranges.isEmpty()) {
            alarms.add(
                    "the encrypted archive has no base yet, so new changes can't be restored; keep the plain archive");
        } else if (followsPlain) {
            alarms.add(
                    "archive.location still has the plain archive from before the encryption; when you no longer need it, delete all there but \"encrypted\"");
        }
        if (lacksCopies()) {
            alarms.add(
                    "archive.copyBucket doesn't count yet: the archive needs the bucket until all earlier chunks are copied");
        }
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
