package io.metroon.node.disk;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.status.DiskStatus;
import io.metroon.node.status.DiskStatus.State;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disks of a node: that of its log, and those with its chunks.
 *
 * <p>A chunk may be on any disk. Rendezvous hashing, weighted by size, gives each chunk an order of the disks. A write takes the first that
 * has room and works, and a read tries them in the same order. So no table says where a chunk is, and nothing moves when a disk comes or goes.
 * Draining disks are read first, since their chunks reach another disk before they leave. They are written only when no other disk takes
 * a chunk, so a wrong list stops no write.
 *
 * <p>A chunk that is found nowhere is missing only if every disk has answered. Thread-safe. Methods on chunks block.
 */
public final class NodeDisks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeDisks.class);
    private static final long PROOF_TICKS = 8;
    private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    private final NodeDirectory home;
    private final DiskMark mark;
    private final long headroomBytes;
    private final Runnable onLoss;
    private final DiskThreads threads;
    private final DiskRoom logRoom;
    private final DiskWatch logWatch;
    private final @Nullable ContentDisk besideLog;
    private final boolean hasMissedDisk;

    private volatile List<ContentDisk> disks = List.of();
    private volatile LongSupplier logSyncs = () -> 0;
    private volatile Runnable onListed = () -> {};
    private volatile Optional<String> drainAlarm = Optional.empty();

    // For the thread that tends the disks.
    private List<KnownDisks.Entry> recorded;
    private List<ContentDisk> counted = List.of();
    private @Nullable DiskDrain drain;
    private long nextPassNanos = System.nanoTime();

    /**
     * Opens the disks, and waits for the first probe of each that is marked. One that fails is an alarm.
     *
     * @param onLoss runs when chunks that this node had may be gone
     */
    public NodeDisks(NodeConfig config, String cluster, Runnable onLoss) throws IOException {
        this(config, cluster, onLoss, Duration.ofSeconds(1));
    }

    NodeDisks(NodeConfig config, String cluster, Runnable onLoss, Duration tick) throws IOException {
        this.onLoss = onLoss;
        home = new NodeDirectory(config.data());
        mark = new DiskMark(cluster, config.node());
        headroomBytes = config.diskHeadroomBytes();
        threads = new DiskThreads(config.node(), tick);
        logRoom = new DiskRoom(home.root().toFile()::getUsableSpace, headroomBytes);
        logWatch = new DiskWatch(threads, new DiskProbe(home.root())::run, this::syncsBesideLog, this::logChanged);
        recorded = new KnownDisks(home).read();
        List<Path> named = config.content().directories();
        List<ContentDisk> all = recorded.stream()
                .filter(entry -> entry.kind() != KnownDisks.Kind.BESIDE_LOG)
                .map(this::marked)
                .collect(Collectors.toCollection(ArrayList::new));
        List<ContentDisk> expected = all.stream()
                .filter(disk -> disk.entry().kind() == KnownDisks.Kind.MARKED
                        && !disk.path().equals(home.content()))
                .toList();
        Optional<KnownDisks.Entry> ofHome = recorded.stream()
                .filter(entry -> entry.path().equals(home.content()))
                .findFirst();
        boolean usesHome = recorded.isEmpty() ? named.isEmpty() || Files.exists(home.content()) : ofHome.isPresent();
        boolean isHomeListed = all.stream().anyMatch(disk -> disk.path().equals(home.content()));
        besideLog = isHomeListed || DiskMark.isApart(home.content())
                ? null
                : new ContentDisk(home.content(), threads, logWatch, logRoom);
        if (!isHomeListed) {
            ContentDisk own = added(home.content());
            own.drain(ofHome.map(KnownDisks.Entry::isDraining).orElse(false));
            if (!usesHome) {
                // It is still searched: an earlier release may have run in between.
                own.close();
            }
            all.add(own);
        }
        disks = List.copyOf(all);
        use(named);
        probeMarked(disks);
        record(disks);
        hasMissedDisk = expected.stream().anyMatch(disk -> disk.isClaimed() || !disk.counts());
    }

    private ContentDisk marked(KnownDisks.Entry known) {
        return new ContentDisk(known, known.path().equals(home.content()), mark, threads, headroomBytes, onLoss);
    }

    private ContentDisk added(Path path) {
        return besideLog != null && path.equals(besideLog.path())
                ? besideLog
                : marked(new KnownDisks.Entry(path, KnownDisks.Kind.NEW, false));
    }

    /** Whether a disk that the node had was away or replaced when it started. */
    public boolean hasMissedDisk() {
        return hasMissedDisk;
    }

    private static void probeMarked(List<ContentDisk> some) {
        some.stream()
                .filter(ContentDisk::isMarked)
                .map(disk -> disk.watch().probe())
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Begins to probe the disk of the log. {@code syncs} changes with each of its syncs. */
    public void watchLog(LongSupplier syncs) {
        logSyncs = syncs;
        CompletableFuture<?> unused = logWatch.probe();
    }

    private long syncsBesideLog() {
        return logSyncs.getAsLong() + (besideLog == null ? 0 : besideLog.written());
    }

    private void logChanged() {
        logFailure().ifPresent(LOG::error);
    }

    /** Runs a task now, and whenever a disk comes or goes. */
    public void onListed(Runnable task) {
        onListed = task;
        task.run();
    }

    // ---- which disks: for one thread ----

    /** Stores new chunks in these directories, and drains all others. An empty list changes nothing: a lost setting must not fill the log's disk. */
    public void use(List<Path> directories) throws IOException {
        if (directories.isEmpty()
                || Set.copyOf(directories)
                        .equals(disks.stream()
                                .filter(disk -> !disk.isDraining())
                                .map(ContentDisk::path)
                                .collect(Collectors.toSet()))) {
            record(disks);
            return;
        }
        List<ContentDisk> added = directories.stream()
                .filter(path -> disks.stream().noneMatch(disk -> disk.path().equals(path)))
                .map(this::added)
                .toList();
        List<ContentDisk> all = Stream.concat(disks.stream(), added.stream()).toList();
        record(all);
        probeMarked(added);
        disks = all;
        all.stream().filter(disk -> directories.contains(disk.path())).forEach(disk -> disk.drain(false));
        all.stream().filter(disk -> !directories.contains(disk.path())).forEach(disk -> disk.drain(true));
        record(all);
        drain = null;
        nextPassNanos = System.nanoTime();
        onListed.run();
    }

    private void record(List<ContentDisk> all) throws IOException {
        List<KnownDisks.Entry> entries = all.stream().noneMatch(ContentDisk::isMarked)
                ? List.of()
                : all.stream()
                        .filter(disk -> disk.isMarked() || !disk.isClosed())
                        .map(ContentDisk::entry)
                        .toList();
        if (!entries.equals(recorded)) {
            new KnownDisks(home).write(entries);
            recorded = entries;
        }
    }

    /**
     * Does a part of what drains and returned disks need, and returns whether more is due at once.
     *
     * @param lacksNothing whether the disks that count have all content. Only then is one forgotten that can't be read
     * @param onDamaged has a chunk repaired
     */
    public boolean tend(BooleanSupplier lacksNothing, Consumer<Chunk> onDamaged) throws IOException {
        DiskDrain pass = drain;
        if (pass == null) {
            if (System.nanoTime() - nextPassNanos < 0) {
                return false;
            }
            List<ContentDisk> before = counted;
            counted = disks.stream().filter(ContentDisk::counts).toList();
            if (disks.stream().noneMatch(ContentDisk::isDraining)
                    && (counted.size() < 2 || before.containsAll(counted))) {
                drainAlarm = Optional.empty();
                return false;
            }
            pass = new DiskDrain(disks, new Staying(), onDamaged);
        }
        pass.step();
        drain = pass.isDone() ? null : pass;
        if (pass.isDone() || pass.alarm().isPresent()) {
            drainAlarm = pass.alarm();
        }
        if (pass.isDone()) {
            // Passes in vain take a tenth of the time.
            nextPassNanos = System.nanoTime() + Math.min(RETRY_NANOS_MAX, 10 * pass.nanos());
            for (ContentDisk disk : disks) {
                if (pass.closeIfEmptied(disk) || (disk.isDraining() && !disk.counts() && lacksNothing.getAsBoolean())) {
                    forget(disk);
                }
            }
        }
        return !pass.isDone();
    }

    private final class Staying implements DiskDrain.Target {
        @Override
        public Optional<ContentStoreException> refusal() {
            return refusalOf(ContentDisk::takesChunks, DiskRoom.Purpose.REPAIR);
        }

        @Override
        public void write(Chunk chunk, byte[] bytes) throws ContentStoreException {
            writeTo(ContentDisk::takesChunks, chunk, ChunkBytes.of(bytes), DiskRoom.Purpose.REPAIR);
        }
    }

    private void forget(ContentDisk gone) throws IOException {
        gone.close();
        List<ContentDisk> rest =
                disks.stream().filter(disk -> !disk.equals(gone)).toList();
        record(rest);
        disks = rest;
        if (gone.isMarked()) {
            gone.watch().stop();
            LOG.info("the disk {} is drained, and may be taken away", gone.path());
        }
        onListed.run();
    }

    // ---- chunks ----

    private List<ContentDisk> order(Chunk chunk) {
        List<ContentDisk> all = disks;
        if (all.size() == 1) {
            return all;
        }
        record Ranked(ContentDisk disk, boolean stays, double distance) {}
        return all.stream()
                .map(disk -> new Ranked(disk, !disk.isDraining(), distance(chunk, disk)))
                .sorted(Comparator.comparing(Ranked::stays).thenComparingDouble(Ranked::distance))
                .map(Ranked::disk)
                .toList();
    }

    /** Exponentially distributed, so that a disk has the least in proportion to its size. */
    private static double distance(Chunk chunk, ContentDisk disk) {
        long seed =
                ByteBuffer.wrap(chunk.hash()).getLong() + disk.path().toString().hashCode();
        return -Math.log(1 - new SplittableRandom(seed).nextDouble()) / Math.max(1, disk.sizeBytes());
    }

    private boolean onAny(Chunk chunk, ContentDisk.Access<Boolean> test) {
        return order(chunk).stream().anyMatch(disk -> disk.counts() && disk.callOr(false, test));
    }

    /** Whether a disk that counts has a file of the right length, without known damage. */
    public boolean has(Chunk chunk) {
        return onAny(chunk, chunks -> chunks.has(chunk));
    }

    /** The same, but it reads and verifies the file. */
    public boolean isSound(Chunk chunk) {
        return onAny(chunk, chunks -> chunks.isSound(chunk));
    }

    public boolean isFresh(Chunk chunk, long millis) {
        return onAny(chunk, chunks -> chunks.isFresh(chunk, millis));
    }

    /** Whether this node has a damaged file of a chunk, and no other. */
    public boolean isKnownDamaged(Chunk chunk) {
        return disks.stream().anyMatch(disk -> disk.isKnownDamaged(chunk)) && !has(chunk);
    }

    /** A number that changes with each write. */
    public long writes() {
        return disks.stream().mapToLong(ContentDisk::written).sum();
    }

    /** Stores a chunk durably. Fails with NO_SPACE if that is all that is wrong with one of the disks. */
    public void write(Chunk chunk, ChunkBytes bytes, DiskRoom.Purpose purpose) throws ContentStoreException {
        writeTo(ContentDisk::isWritable, chunk, bytes, purpose);
    }

    /** Asks no disk whether it has the chunk, or each write would wait for all. A second copy does no harm. */
    private void writeTo(Predicate<ContentDisk> eligible, Chunk chunk, ChunkBytes bytes, DiskRoom.Purpose purpose)
            throws ContentStoreException {
        List<ContentDisk> candidates = order(chunk).stream()
                .filter(eligible)
                .sorted(Comparator.comparing(ContentDisk::isDraining)
                        .thenComparing(disk -> !disk.isKnownDamaged(chunk)))
                .toList();
        ContentStoreException failure = null;
        for (ContentDisk disk : candidates) {
            try {
                disk.write(chunk, bytes, purpose);
                return;
            } catch (ContentStoreException e) {
                failure = failure != null && failure.kind() == Kind.NO_SPACE ? failure : e;
            }
        }
        throw failure != null ? failure : noDisk();
    }

    private static ContentStoreException noDisk() {
        return new ContentStoreException(Kind.UNAVAILABLE, "this node has no working disk for content");
    }

    /** As {@link ChunkDirectory#read}. */
    public byte[] read(Chunk chunk, int offset, int length) throws ContentStoreException {
        return read(chunk, chunks -> chunks.read(chunk, offset, length));
    }

    /** As {@link ChunkDirectory#readFromMemory}. Does not block. */
    public byte @Nullable [] readFromMemory(Chunk chunk, int offset, int length) {
        for (ContentDisk disk : disks) {
            byte[] bytes = disk.readFromMemory(chunk, offset, length);
            if (bytes != null) {
                return bytes;
            }
        }
        return null;
    }

    /** As {@link ChunkDirectory#readWhole}. Also a failed disk may deliver it. */
    public byte[] readWhole(Chunk chunk) throws ContentStoreException {
        return read(chunk, chunks -> chunks.readWhole(chunk));
    }

    private byte[] read(Chunk chunk, ContentDisk.Access<byte[]> reading) throws ContentStoreException {
        ContentStoreException worst = null;
        List<ContentDisk> all = order(chunk);
        for (ContentDisk disk : all) {
            try {
                return disk.call(reading);
            } catch (ContentStoreException e) {
                boolean isWorse = worst == null || worst.kind() == Kind.MISSING || !e.isLoss();
                worst = isWorse ? e : worst;
            }
        }
        for (ContentDisk disk : all) {
            if (!disk.counts()) {
                throw disk.unavailable("can't be used, and may have chunk " + chunk);
            } else if (disk.isMarked()) {
                disk.call(chunks -> {
                    disk.requireMounted();
                    return true;
                });
            }
        }
        throw worst != null ? worst : noDisk();
    }

    /** Deletes a chunk from all disks, and returns whether one had it. An error leaves it to a later sweep. */
    public boolean delete(Chunk chunk) {
        boolean deleted = false;
        for (ContentDisk disk : order(chunk)) {
            deleted |= disk.counts() && disk.delete(chunk);
        }
        return deleted;
    }

    /** Deletes a chunk from all disks that count, and returns the error of one that keeps its file. */
    public Optional<String> tryDelete(Chunk chunk) {
        Optional<String> error = Optional.empty();
        for (ContentDisk disk : order(chunk)) {
            try {
                boolean unused = disk.counts() && disk.deleteOrFail(chunk);
            } catch (ContentStoreException e) {
                // The message of some errors is only the name of the file.
                error = Optional.of(
                        e.getCause() == null
                                ? String.valueOf(e.getMessage())
                                : e.getCause().toString());
            }
        }
        return error;
    }

    /** The chunks of the disks that count, as {@link ChunkDirectory#list}. A folder that can't be read has none. */
    public List<Chunk> list(int firstByte) {
        return disks.stream()
                .filter(ContentDisk::counts)
                .flatMap(disk -> disk.callOr(List.<Chunk>of(), chunks -> chunks.list(firstByte)).stream())
                .distinct()
                .toList();
    }

    /** Whether every disk counts. Otherwise this node may have chunks that it doesn't find. */
    public boolean areAllThere() {
        return disks.stream().allMatch(ContentDisk::counts);
    }

    /** Whether the listings of the last seconds have left nothing out. */
    public boolean listsAll() {
        return areAllThere() && disks.stream().noneMatch(ContentDisk::hasRecentError);
    }

    // ---- room ----

    public DiskRoom logRoom() {
        return logRoom;
    }

    /** Whether new chunks go to other disks than that of the log. */
    public boolean areApartFromLog() {
        return disks.stream().anyMatch(disk -> disk.isMarked() && !disk.isDraining());
    }

    /** Whether a disk for new chunks works, full or not. */
    public boolean takeChunks() {
        return disks.stream().anyMatch(ContentDisk::isWritable);
    }

    /** Why no disk takes a chunk; empty if one does. */
    public Optional<ContentStoreException> refusal(DiskRoom.Purpose purpose) {
        return refusalOf(ContentDisk::isWritable, purpose);
    }

    private Optional<ContentStoreException> refusalOf(Predicate<ContentDisk> eligible, DiskRoom.Purpose purpose) {
        List<ContentDisk> working = disks.stream().filter(eligible).toList();
        return working.stream().anyMatch(disk -> disk.room().allows(purpose))
                ? Optional.empty()
                : Optional.of(working.isEmpty() ? noDisk() : DiskRoom.full());
    }

    /** The space for chunks above the headroom; negative if no disk has any. */
    public long bytesFree() {
        return disks.stream()
                .filter(ContentDisk::isWritable)
                .mapToLong(disk -> disk.room().bytesFree())
                .reduce((one, other) -> one > 0 && other > 0 ? one + other : Math.max(one, other))
                .orElse(-1);
    }

    // ---- health ----

    /** Probes all disks now. Completes with what is wrong with that of the log, within a few seconds. */
    public CompletableFuture<Optional<String>> prove() {
        long syncs = syncsBesideLog();
        CompletableFuture<DiskWatch.Verdict> log = logWatch.probe();
        return CompletableFuture.allOf(Stream.concat(
                                Stream.of(log),
                                disks.stream()
                                        .filter(disk -> disk.isMarked() && disk.counts())
                                        .map(disk -> disk.watch().probe()))
                        .toArray(CompletableFuture<?>[]::new))
                .orTimeout(PROOF_TICKS * threads.tickNanos(), TimeUnit.NANOSECONDS)
                .handleAsync(
                        (done, late) -> log.isDone() || syncsBesideLog() != syncs
                                ? logFailure()
                                : Optional.of("the disk of " + home.root() + " does not answer"),
                        threads);
    }

    /** Why this node can't vote. Does no I/O. */
    public Optional<String> logFailure() {
        DiskWatch.Verdict now = logWatch.verdict();
        return now.state() == State.FAILED
                ? Optional.of("the disk of " + home.root() + ' ' + now.reason())
                : Optional.empty();
    }

    /** The disk of the log first. */
    public List<DiskStatus> status() {
        List<ContentDisk> all = disks;
        ContentDisk shared = besideLog != null && all.contains(besideLog) ? besideLog : null;
        State state = logWatch.verdict().state();
        File root = home.root().toFile();
        long free = state == State.FAILED ? 0 : root.getUsableSpace();
        boolean needsLastResort = state != State.FAILED
                && all.stream().anyMatch(ContentDisk::isDraining)
                && refusalOf(ContentDisk::takesChunks, DiskRoom.Purpose.UPLOAD).isPresent();
        Predicate<ContentDisk> takesNew = disk -> !disk.isDraining() || (needsLastResort && disk.isWritable());
        DiskStatus log = new DiskStatus(
                root.toString(),
                true,
                shared != null && takesNew.test(shared),
                shared != null && shared.isDraining(),
                state == State.SOUND && free < headroomBytes ? State.FULL : state,
                state == State.FAILED ? 0 : root.getTotalSpace(),
                free,
                besideLog == null ? 0 : besideLog.errors(),
                logWatch.proofAgeSeconds());
        return Stream.concat(
                        Stream.of(log),
                        all.stream().filter(ContentDisk::isMarked).map(disk -> disk.status(takesNew.test(disk))))
                .toList();
    }

    /** Alarms for the operator, a sentence each. A low disk of the log is the replica's. */
    public List<String> alarms() {
        List<String> alarms = new ArrayList<>();
        trouble(logWatch, logRoom).ifPresent(reason -> alarms.add("the disk of " + home.root() + ' ' + reason));
        for (ContentDisk disk : disks) {
            if (disk.isMarked()) {
                trouble(disk.watch(), disk.room())
                        .ifPresent(reason -> alarms.add("the disk " + disk.path() + ' ' + reason));
            }
            disk.errorAlarm().ifPresent(alarms::add);
        }
        if (areApartFromLog()
                && refusal(DiskRoom.Purpose.UPLOAD)
                        .filter(why -> why.kind() == Kind.NO_SPACE)
                        .isPresent()) {
            alarms.add("the disks for content are full: each has only its headroom left");
        }
        drainAlarm.ifPresent(alarms::add);
        return alarms;
    }

    private static Optional<String> trouble(DiskWatch watch, DiskRoom room) {
        DiskWatch.Verdict now = watch.verdict();
        boolean lacksBytes = now.state() == State.FULL && !room.allows(DiskRoom.Purpose.UPLOAD);
        return now.reason().isEmpty() || lacksBytes ? Optional.empty() : Optional.of(now.reason());
    }

    /** Closes, and empties the marks that it has written, for a node that will never start. */
    public void abandon() {
        close();
        for (ContentDisk disk : disks) {
            try {
                if (disk.isClaimed() && disk.answers()) {
                    mark.release(disk.path());
                }
            } catch (IOException e) {
                LOG.warn("the disk {} keeps its mark: {}", disk.path(), e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
