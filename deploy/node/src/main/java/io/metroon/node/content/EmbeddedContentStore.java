package io.metroon.node.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Holdings;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.content.HeldChunks;
import io.metroon.content.Transfers;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.facade.Facade;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.disk.DiskRoom;
import io.metroon.node.disk.NodeDisks;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stores chunks on the disks of each node. A put completes when a majority of the voters has the chunk on disk. The
 * other members get it too, and fetch what they missed: see {@link ChunkRepair}. A read of a chunk that is missing or damaged
 * here fetches it from another node, and doesn't wait until it is stored. Thread-safe.
 */
final class EmbeddedContentStore implements ContentStore {
    /** Chunks that are fetched for repairs at a time. */
    static final int REPAIRS_MAX = 8;

    private static final int DISK_THREADS = 4;
    /** While chunks are being written the scrub is so many times slower, but it never stops. */
    private static final int SCRUB_TURNS_MAX = 8;

    private static final int CONNECTIONS_MAX = 8;
    private static final int PEER_THREADS = 2 * CONNECTIONS_MAX;
    // Long enough for all chunks in flight on a slow disk, and less than a client waits. A majority of faster nodes
    // does not wait for it.
    private static final long TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(55);

    private static final long SLOW_PUT_MILLIS = 1_000;

    private final Vertx vertx;
    private final OwnDisk disk;
    private final NodeDisks disks;
    private final PeerChunks peerChunks;
    private final Supplier<Members> members;
    private final WorkerExecutor writeThreads;
    /** Apart from those that write, which mostly wait for syncs. */
    private final WorkerExecutor readThreads;

    private final WorkerExecutor repairThreads;
    private final WorkerExecutor peerThreads;
    private final ChunkFacade facade;
    private final ChunkFetches reads;
    private final ChunkFetches repairs;
    private final Map<Target, Holder> holders = new ConcurrentHashMap<>();

    /** Another member, or this one. */
    private record Target(@Nullable Peer peer, DiskRoom.Purpose purpose) {}

    /**
     * The store of a node. Repairs have their own connections, threads and memory, so that no client waits behind them.
     *
     * @param keys what it shows other nodes
     * @param guard checks what they show
     * @param members supplies the current members
     * @param heapBytes limit for chunks on the heap that other nodes send or ask for, and the same for those that this node fetches.
     *     At most half as much again is for fetched ones that it can't store
     */
    EmbeddedContentStore(
            Vertx vertx, OwnDisk disk, PeerKeys keys, PeerGuard guard, Supplier<Members> members, long heapBytes) {
        this.vertx = vertx;
        this.disk = disk;
        this.members = members;
        disks = disk.disks();
        peerChunks =
                new PeerChunks(vertx, new PeerClient(vertx, keys, CONNECTIONS_MAX, TIMEOUT_MILLIS), System::nanoTime);
        PeerChunks forRepairs =
                new PeerChunks(vertx, new PeerClient(vertx, keys, REPAIRS_MAX, TIMEOUT_MILLIS), System::nanoTime);
        String name = "metroon-" + keys.node();
        writeThreads = vertx.createSharedWorkerExecutor(name + "-content", DISK_THREADS, 1, TimeUnit.MINUTES);
        readThreads = vertx.createSharedWorkerExecutor(name + "-content-reads", DISK_THREADS, 1, TimeUnit.MINUTES);
        repairThreads = vertx.createSharedWorkerExecutor(name + "-repair", REPAIRS_MAX, 1, TimeUnit.MINUTES);
        peerThreads = vertx.createSharedWorkerExecutor(name + "-peer-content", PEER_THREADS, 1, TimeUnit.MINUTES);
        facade = new ChunkFacade(disk, guard, new HeapBudget(heapBytes), peerThreads);
        reads = new ChunkFetches(
                vertx, (peer, chunk) -> get(peerChunks, peer, chunk), heapBytes / 2, ChunkFetches.Mode.READ);
        repairs = new ChunkFetches(
                vertx, (peer, chunk) -> get(forRepairs, peer, chunk), heapBytes / 2, ChunkFetches.Mode.REPAIR);
    }

    /** Bytes for a damaged file are checked by their hash: the other copies may have got the same wrong bytes, with right checksums. */
    private Future<byte[]> get(PeerChunks link, Peer peer, Chunk chunk) {
        return link.get(peer, chunk, () -> disks.isKnownDamaged(chunk));
    }

    NodeDisks disks() {
        return disks;
    }

    /** See {@link PeerChunks#bytesFreeOfMajority}. */
    long bytesFreeOfMajority(long own) {
        return peerChunks.bytesFreeOfMajority(members.get(), own);
    }

    /** The routes for other nodes. */
    Facade facade() {
        return facade;
    }

    @Override
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        return putParts(chunk, ChunkBytes.of(bytes));
    }

    @Override
    public CompletionStage<Void> putParts(Chunk chunk, ChunkBytes bytes) {
        return put(chunk, bytes, DiskRoom.Purpose.UPLOAD);
    }

    CompletionStage<Void> put(Chunk chunk, ChunkBytes bytes, DiskRoom.Purpose purpose) {
        Members now = members.get();
        List<Holder> voters = holders(now.voters(), purpose);
        List<Holder> learners = holders(now.learners(), purpose);
        // This node first: its copy serves the next read here.
        (now.votes() ? voters : learners).add(0, holder(null, purpose));
        return MajorityPut.start(new OutgoingChunk(chunk, bytes), voters, now.needed(), learners, this::ifSlow)
                .toCompletionStage();
    }

    private void ifSlow(Future<?> result, Runnable task) {
        long timer = vertx.setTimer(SLOW_PUT_MILLIS, id -> task.run());
        result.onComplete(done -> vertx.cancelTimer(timer));
    }

    private List<Holder> holders(List<Peer> peers, DiskRoom.Purpose purpose) {
        return peers.stream().map(peer -> holder(peer, purpose)).collect(Collectors.toCollection(ArrayList::new));
    }

    private Holder holder(@Nullable Peer peer, DiskRoom.Purpose purpose) {
        return holders.computeIfAbsent(
                new Target(peer, purpose),
                target -> new Holder(sent -> peer == null
                        ? write(writeThreads, sent.chunk(), sent.bytes(), purpose)
                        : peerChunks.put(peer, sent, purpose)));
    }

    private Future<Void> write(WorkerExecutor threads, Chunk chunk, ChunkBytes bytes, DiskRoom.Purpose purpose) {
        return threads.executeBlocking(
                () -> {
                    disk.write(chunk, bytes, purpose);
                    return null;
                },
                false);
    }

    private Future<byte[]> keepFetched(WorkerExecutor threads, Chunk chunk, byte[] bytes) {
        return write(threads, chunk, ChunkBytes.of(bytes), DiskRoom.Purpose.REPAIR)
                .map(bytes);
    }

    /** Reads from this node's disk alone. */
    Future<byte[]> readHere(Chunk chunk, int offset, int length) {
        byte[] inMemory = disks.readFromMemory(chunk, offset, length);
        return inMemory != null
                ? Future.succeededFuture(inMemory)
                : readThreads.executeBlocking(() -> disk.read(chunk, offset, length), false);
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        return readHere(chunk, offset, length)
                .recover(here -> fetch(chunk)
                        .map(whole -> Arrays.copyOfRange(whole, offset, offset + length))
                        .recover(elsewhere -> Future.failedFuture(
                                Transfers.failure(elsewhere).isLoss()
                                                && !Transfers.failure(here).isLoss()
                                        ? here
                                        : elsewhere)))
                .toCompletionStage();
    }

    private Future<byte[]> fetch(Chunk chunk) {
        return reads.fetch(chunk, members.get(), bytes -> keepFetched(writeThreads, chunk, bytes));
    }

    /** Verifies this node's copy. If it is damaged, it gets repaired, and reads take that of another node. Blocks. */
    void check(Chunk chunk) {
        boolean unused = disk.isSound(chunk);
    }

    /** Gives this node a sound copy of a chunk. Blocks on its disks, but not on other nodes. */
    Future<Void> repair(Chunk chunk) {
        boolean hasFile = disks.isKnownDamaged(chunk);
        Optional<ContentStoreException> refusal = disks.refusal(DiskRoom.Purpose.REPAIR);
        if (hasFile && disks.isSound(chunk)) {
            // The error of the read has passed.
            return Future.succeededFuture();
        } else if (!hasFile && refusal.isPresent()) {
            return Future.failedFuture(refusal.get());
        }
        return repairs.fetch(chunk, members.get(), bytes -> keepFetched(repairThreads, chunk, bytes))
                .recover(failure -> disks.areAllThere() ? Future.failedFuture(failure) : salvage(chunk, failure))
                .mapEmpty();
    }

    /** A failed disk may have the last copy. While it doesn't deliver that, the chunk is not known to be lost. */
    private Future<byte[]> salvage(Chunk chunk, Throwable ofOthers) {
        return repairThreads
                .executeBlocking(() -> disks.readWhole(chunk), false)
                .recover(here -> Future.failedFuture(Transfers.failure(ofOthers).isLoss() ? here : ofOthers))
                .compose(bytes -> keepFetched(repairThreads, chunk, bytes));
    }

    private static Sweep outcome(AsyncResult<Void> repair) {
        if (repair.succeeded()) {
            return Sweep.FETCHED;
        }
        return Transfers.failure(repair.cause()).isLoss() ? Sweep.MISSING : Sweep.LACKING;
    }

    private Sweep repairIfUnsound(Chunk chunk) throws IOException {
        return disk.isSound(chunk)
                ? Sweep.KEPT
                : Transfers.await(repair(chunk)
                        .transform(done -> Future.succeededFuture(outcome(done)))
                        .toCompletionStage());
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) throws IOException {
        return compare(firstByte, holdings, this::repairIfUnsound);
    }

    /** Deals with a chunk in use that had no good file when its folder was listed. */
    interface Absent {
        Sweep found(Chunk chunk) throws IOException;
    }

    /** Compares a folder with the chunks in use, and deletes its garbage. */
    Sweep compare(int firstByte, Holdings holdings, Absent absent) throws IOException {
        Set<Chunk> files = new HashSet<>(disks.list(firstByte));
        Sweep sweep = Sweep.NONE;
        HeldChunks held = new HeldChunks(firstByte, holdings);
        for (Chunk chunk = held.next(); chunk != null; chunk = held.next()) {
            sweep = sweep.plus(files.remove(chunk) && !disks.isKnownDamaged(chunk) ? Sweep.KEPT : absent.found(chunk));
        }
        for (Chunk chunk : files) {
            sweep = sweep.plus(collect(chunk, holdings));
        }
        return sweep;
    }

    private Sweep collect(Chunk chunk, Holdings holdings) throws IOException {
        if (holdings.isGarbage(chunk)) {
            return disks.delete(chunk) ? Sweep.DELETED : Sweep.NONE;
        }
        return holdings.holds(chunk) ? Sweep.NONE : Sweep.waiting(chunk);
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws IOException {
        Scrub scrub = Scrub.NONE;
        HeldChunks held = new HeldChunks(firstByte, holdings);
        for (Chunk chunk = held.next(); chunk != null; chunk = held.next()) {
            if (disks.isFresh(chunk, pace.freshMillis()) && !disks.isKnownDamaged(chunk)) {
                continue;
            }
            try {
                int turns = 0;
                long writes;
                do {
                    writes = disks.writes();
                    pace.before(chunk.length());
                } while (disks.writes() != writes && ++turns < SCRUB_TURNS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return scrub;
            }
            Sweep found = holdings.holds(chunk) ? repairIfUnsound(chunk) : Sweep.NONE;
            scrub = scrub.plus(
                    new Scrub(found.kept(), found.fetched(), disks.isKnownDamaged(chunk) ? 1 : found.missing()));
        }
        return scrub;
    }

    @Override
    public void close() {
        writeThreads.close();
        readThreads.close();
        repairThreads.close();
        peerThreads.close();
    }
}
