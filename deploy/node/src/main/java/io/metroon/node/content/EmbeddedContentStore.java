package io.metroon.node.content;

import io.metroon.content.ChunkDirectory;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.HeldChunks;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.facade.Facade;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.replica.disk.NoSpaceException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Stores chunks in a directory of each node. A put completes when a majority of the voters has the chunk on disk. The
 * other members get it too, and fetch what they missed when they sweep. A read of a chunk that is missing or damaged
 * here fetches it from another node and stores it. Thread-safe.
 */
public final class EmbeddedContentStore implements ContentStore {
    private static final int DISK_THREADS = 4;
    /** While chunks are being written the scrub is so many times slower, but it never stops. */
    private static final int SCRUB_TURNS_MAX = 8;

    private static final long FETCH_SECONDS = 120;
    private static final int CONNECTIONS_MAX = 8;
    // Long enough for all chunks in flight on a slow disk, and less than a client waits. A majority of faster nodes
    // does not wait for it.
    private static final long TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(55);

    private final ChunkDirectory directory;
    private final PeerChunks peerChunks;
    private final Supplier<Members> members;
    private final WorkerExecutor disk;
    private final ChunkFacade facade;
    private final ChunkFetches fetches;
    private final Holder own;
    private final Map<Peer, Holder> holders = new ConcurrentHashMap<>();

    private EmbeddedContentStore(
            Vertx vertx,
            ChunkDirectory directory,
            PeerKeys keys,
            PeerGuard guard,
            Supplier<Members> members,
            long heapBytes) {
        this.directory = directory;
        this.members = members;
        peerChunks = new PeerChunks(vertx, new PeerClient(vertx, keys, CONNECTIONS_MAX, TIMEOUT_MILLIS));
        disk = vertx.createSharedWorkerExecutor(
                "metroon-" + keys.node() + "-content", DISK_THREADS, 1, TimeUnit.MINUTES);
        facade = new ChunkFacade(directory, guard, new HeapBudget(heapBytes));
        fetches = new ChunkFetches(vertx, peerChunks, heapBytes);
        own = new Holder((chunk, bytes) -> write(chunk, bytes).mapEmpty());
    }

    /**
     * Opens the store of a node.
     *
     * @param content its directory, created if missing
     * @param keys what it shows other nodes
     * @param guard checks what they show
     * @param members supplies the current members
     * @param heapBytes limit for chunks on the heap that are exchanged with other nodes
     */
    public static EmbeddedContentStore open(
            Vertx vertx, Path content, PeerKeys keys, PeerGuard guard, Supplier<Members> members, long heapBytes)
            throws IOException {
        return new EmbeddedContentStore(vertx, ChunkDirectory.open(content), keys, guard, members, heapBytes);
    }

    ChunkDirectory directory() {
        return directory;
    }

    /** Reads from this node's disk alone. */
    CompletionStage<byte[]> readHere(Chunk chunk, int offset, int length) {
        return onDisk(() -> directory.read(chunk, offset, length)).toCompletionStage();
    }

    /** The routes for other nodes. */
    public Facade facade() {
        return facade;
    }

    @Override
    public CompletionStage<Void> put(Chunk chunk, byte[] bytes) {
        Members now = members.get();
        List<Holder> voters = holders(now.voters());
        List<Holder> learners = holders(now.learners());
        // This node first: its copy serves the next read here.
        (now.votes() ? voters : learners).add(0, own);
        return MajorityPut.start(chunk, bytes, voters, now.needed(), learners).toCompletionStage();
    }

    private List<Holder> holders(List<Peer> peers) {
        List<Holder> found = new ArrayList<>();
        peers.forEach(peer -> found.add(holders.computeIfAbsent(
                peer, made -> new Holder((chunk, bytes) -> peerChunks.put(made, chunk, bytes)))));
        return found;
    }

    private Future<byte[]> write(Chunk chunk, byte[] bytes) {
        return onDisk(() -> {
            directory.write(chunk, bytes);
            return bytes;
        });
    }

    private <T> Future<T> onDisk(Callable<T> task) {
        return disk.executeBlocking(
                () -> {
                    try {
                        return task.call();
                    } catch (IOException e) {
                        throw diskFailure(e);
                    }
                },
                false);
    }

    /** Distinguishes a full disk from a failed one, for the sender of the chunk. */
    static ContentStoreException diskFailure(IOException e) {
        if (e instanceof ContentStoreException known) {
            return known;
        }
        Kind kind = NoSpaceException.isCauseOf(e) ? Kind.NO_SPACE : Kind.UNAVAILABLE;
        return new ContentStoreException(kind, "the disk of this node failed: " + e.getMessage(), e);
    }

    @Override
    public CompletionStage<byte[]> read(Chunk chunk, int offset, int length) {
        return onDisk(() -> directory.read(chunk, offset, length))
                .recover(lost -> fetch(chunk).map(whole -> Arrays.copyOfRange(whole, offset, offset + length)))
                .toCompletionStage();
    }

    private Future<byte[]> fetch(Chunk chunk) {
        // A chunk that can't be stored here can still be read.
        return fetches.fetch(
                chunk, members.get().others(), bytes -> write(chunk, bytes).otherwise(bytes));
    }

    @Override
    public Sweep sweep(int firstByte, Holdings holdings) throws IOException {
        Sweep sweep = Sweep.NONE;
        for (Chunk chunk : directory.list(firstByte)) {
            sweep = sweep.plus(collect(chunk, holdings));
        }
        HeldChunks held = new HeldChunks(firstByte, holdings);
        for (Chunk chunk = held.next(); chunk != null; chunk = held.next()) {
            sweep = sweep.plus(fetchIfMissing(chunk));
        }
        return sweep;
    }

    private Sweep collect(Chunk chunk, Holdings holdings) throws IOException {
        if (holdings.holds(chunk)) {
            return Sweep.KEPT;
        }
        if (!holdings.isGarbage(chunk)) {
            return Sweep.waiting(chunk);
        }
        return directory.delete(chunk) ? Sweep.DELETED : Sweep.NONE;
    }

    private Sweep fetchIfMissing(Chunk chunk) throws IOException {
        if (directory.has(chunk)) {
            return Sweep.NONE;
        }
        try {
            fetch(chunk).toCompletionStage().toCompletableFuture().get(FETCH_SECONDS, TimeUnit.SECONDS);
            return directory.has(chunk) ? Sweep.FETCHED : Sweep.LACKING;
        } catch (ExecutionException e) {
            boolean nowhere = e.getCause() instanceof ContentStoreException known && known.kind() == Kind.MISSING;
            return nowhere ? Sweep.MISSING : Sweep.LACKING;
        } catch (TimeoutException e) {
            return Sweep.LACKING;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Sweep.LACKING;
        }
    }

    @Override
    public Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws IOException {
        Scrub scrub = Scrub.NONE;
        HeldChunks held = new HeldChunks(firstByte, holdings);
        for (Chunk chunk = held.next(); chunk != null; chunk = held.next()) {
            if (directory.isFresh(chunk, pace.freshMillis())) {
                continue;
            }
            try {
                int turns = 0;
                long writes;
                do {
                    writes = directory.writes();
                    pace.before(chunk.length());
                } while (directory.writes() != writes && ++turns < SCRUB_TURNS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return scrub;
            }
            scrub = scrub.plus(check(chunk));
        }
        return scrub;
    }

    private Scrub check(Chunk chunk) throws IOException {
        if (directory.isSound(chunk)) {
            return new Scrub(1, 0, 0);
        }
        repair(chunk);
        return directory.isSound(chunk) ? new Scrub(0, 1, 0) : new Scrub(0, 0, 1);
    }

    private void repair(Chunk chunk) {
        try {
            fetch(chunk).toCompletionStage().toCompletableFuture().get(FETCH_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // It stays damaged, and is counted.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        disk.close();
    }
}
