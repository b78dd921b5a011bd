package io.metroon.replica.snapshot;

import io.metroon.replica.disk.SerialExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches one snapshot from peers, a few chunks at a time. Chunks are equal on all replicas, so each can come from any peer.
 * On the loop; disk work runs on the snapshot lane.
 *
 * <p>Often only one peer still has the state, and a failed fetch loses all its chunks. So a silent peer is waited for as long as the fetch has
 * taken, which at most doubles its time. After a failure of this node's disk, the next fetch pauses in proportion to the state,
 * all of which its sender reads for each attempt.
 */
public final class SnapshotFetch {
    /** Only so many chunks from the first unwritten one on are requested. That bounds those in memory when the disk is slow. */
    static final int WINDOW = 8;

    private static final int IN_FLIGHT_MAX = 4;
    private static final int RETRY_TICKS = 100;
    /** Requests in a row without a sound answer, after which the fetch may fail. */
    private static final int FRUITLESS_MAX = 30;

    /** How long to wait for a silent peer at most. */
    private static final int SILENT_TICKS_MAX = 12_000;

    private static final int PAUSE_TICKS_A_CHUNK = 10;
    private static final int PAUSE_TICKS_MAX = 60_000;

    /** How long to wait for a peer that says it is busy: its disk may hang. */
    private static final int BUSY_TICKS_MAX = 60_000;

    /** How long to wait for a peer whose frames arrive slowly: they may all be of another kind. */
    private static final int RECEIVING_TICKS_MAX = 6_000;

    private final Target target;
    private final SerialExecutor loop;
    private final SerialExecutor snapshotLane;
    private final Supplier<List<Integer>> members;
    private List<Integer> peers = List.of();
    private final BiConsumer<Integer, SnapshotMessage> send;
    private final Listener listener;
    private final NavigableSet<Integer> missing = new TreeSet<>();
    private final NavigableSet<Integer> unwritten = new TreeSet<>();
    private final Map<Integer, Long> inFlight = new HashMap<>();
    private @Nullable SnapshotManifest manifest;
    private boolean active;
    private boolean staged;
    private long wanted;
    private int source;
    private int attempt;
    private int fruitless;

    /** Those of them that were answered, since the last that was not. */
    private int denied;

    private long beganAt;
    private long lastChunkAt;
    private long pausedUntil;
    private long ticks;
    private long progressAt;
    private long turnedAt;

    /** Tasks on the snapshot lane. While this node's disk works, its peers owe nothing. */
    private int diskWork;

    /** Where the chunks go; on the snapshot lane. */
    public interface Target {
        /** Begins with a snapshot, and returns the numbers of the chunks that it lacks. */
        List<Integer> stage(SnapshotManifest manifest) throws IOException;

        /** Takes a checked chunk; they come in any order. */
        void put(SnapshotManifest manifest, int number, byte[] bytes) throws IOException;

        /** All chunks were put. */
        FetchedState complete(SnapshotManifest manifest) throws IOException;

        /** No further chunks of this snapshot come. */
        default void abandon() {}

        /** The node stops; on any thread. */
        default void close() {}
    }

    /** Receives the progress and the end of a fetch; on the loop. */
    public interface Listener {
        /** The snapshot is complete. */
        void fetched(FetchedState state);

        /** The fetch continues from another peer. */
        void moved(long slot, int from, int to);

        /** No peer supplied it. */
        void failed(long slot);

        /** The disk failed. */
        void broken(IOException e);
    }

    /**
     * Creates the fetcher of one node.
     *
     * @param members other nodes to ask besides the one that offered the snapshot; read when a fetch starts
     * @param send sends to a peer; may fail silently; on the loop
     */
    public SnapshotFetch(
            Target target,
            SerialExecutor loop,
            SerialExecutor snapshotLane,
            Supplier<List<Integer>> members,
            BiConsumer<Integer, SnapshotMessage> send,
            Listener listener) {
        this.target = target;
        this.loop = loop;
        this.snapshotLane = snapshotLane;
        this.members = members;
        this.send = send;
        this.listener = listener;
    }

    /** Fetches a snapshot at this slot or later, unless a fetch is under way. */
    public void start(int from, long slot) {
        if (active) {
            return;
        }
        active = true;
        staged = false;
        manifest = null;
        missing.clear();
        unwritten.clear();
        inFlight.clear();
        wanted = slot;
        peers = new ArrayList<>(members.get());
        if (!peers.contains(from)) {
            peers.add(from);
        }
        source = peers.indexOf(from);
        fruitless = 0;
        denied = 0;
        if (!isPaused()) {
            begin();
        }
    }

    /** Whether a fetch has to wait before it asks any peer. */
    public boolean isPaused() {
        return ticks < pausedUntil;
    }

    private void begin() {
        beganAt = ticks;
        lastChunkAt = ticks;
        turnedAt = ticks;
        askForManifest();
    }

    private void askForManifest() {
        progressAt = ticks;
        send.accept(peer(), new SnapshotMessage.ManifestRequest(wanted));
    }

    private int peer() {
        return peers.get(source % peers.size());
    }

    /** The part that is fetched, 0 to 1; negative if no fetch is running. */
    public double fetched() {
        SnapshotManifest known = manifest;
        if (!active) {
            return -1;
        }
        return known == null || !staged || known.chunks().isEmpty()
                ? 0
                : 1 - (double) unwritten.size() / known.chunks().size();
    }

    /** The slot of the snapshot, or the least that it will have; only while a fetch is under way. */
    public long slot() {
        SnapshotManifest known = manifest;
        return known == null ? wanted : known.slot();
    }

    /** What the fetch is doing, for the operator; only while it is under way. */
    public String progress() {
        SnapshotManifest known = manifest;
        if (isPaused()) {
            return "pauses, since its disk could not take the state";
        } else if (known == null) {
            return "waits for node " + peer() + " to compute the checksums of the state";
        }
        int all = known.chunks().size();
        return "fetches the state at revision " + known.slot() + " from node " + peer() + ": "
                + (staged ? all - unwritten.size() : 0) + " of " + all + " MiB";
    }

    /** A peer is still working on a request. Asking another one would only make that one do the same work. */
    public void onBusy(int from) {
        if (active && from == peer() && ticks - turnedAt < BUSY_TICKS_MAX) {
            progressAt = ticks;
        }
    }

    /** A long frame is still arriving, probably a chunk. Asking again would only put more bytes on a slow link. */
    public void onReceiving(int from) {
        if (ticks - turnedAt < RECEIVING_TICKS_MAX) {
            onBusy(from);
        }
    }

    /** Takes a peer's manifest. One that is damaged or of another cluster is ignored; another peer is asked later. */
    public void onManifest(SnapshotMessage.ManifestReply reply, io.metroon.consensus.epoch.ClusterId cluster) {
        if (!active || isPaused() || manifest != null || reply.encoded().length == 0) {
            return;
        }
        SnapshotManifest offered;
        try {
            offered = SnapshotManifest.decode(reply.encoded());
        } catch (IOException e) {
            return;
        }
        if (offered.slot() >= wanted && offered.cluster().equals(cluster)) {
            manifest = offered;
            onDisk(() -> target.stage(offered), this::staged);
        }
    }

    private void staged(List<Integer> missingChunks) {
        staged = true;
        progressAt = ticks;
        missing.addAll(missingChunks);
        unwritten.addAll(missingChunks);
        if (unwritten.isEmpty()) {
            complete();
        } else {
            request();
        }
    }

    private void request() {
        SnapshotManifest known = manifest;
        while (active
                && known != null
                && inFlight.size() < IN_FLIGHT_MAX
                && !missing.isEmpty()
                && missing.first() < unwritten.first() + WINDOW) {
            int chunk = missing.first();
            missing.remove(chunk);
            inFlight.put(chunk, ticks);
            send.accept(peer(), new SnapshotMessage.ChunkRequest(known.slot(), chunk));
        }
    }

    /**
     * Takes a chunk. If it is damaged or missing at its sender, this chunk and all others are requested from the next peer.
     *
     * @param from the sender
     */
    public void onChunk(int from, SnapshotMessage.ChunkReply reply) {
        SnapshotManifest known = manifest;
        if (!active || known == null || known.slot() != reply.slot() || inFlight.remove(reply.chunk()) == null) {
            return;
        }
        int number = reply.chunk();
        if (!known.chunks().get(number).isOf(reply.bytes())) {
            missing.add(number);
            if (from == peer()) {
                turnToNextPeer();
            }
            denied++;
            giveUpAfterTooMany();
            request();
            return;
        }
        progressAt = ticks;
        turnedAt = ticks;
        lastChunkAt = ticks;
        fruitless = 0;
        denied = 0;
        onDisk(
                () -> {
                    target.put(known, number, reply.bytes());
                    return number;
                },
                this::kept);
    }

    private void kept(int number) {
        unwritten.remove(number);
        if (unwritten.isEmpty()) {
            complete();
        } else {
            request();
        }
    }

    private void complete() {
        SnapshotManifest known = manifest;
        if (known != null) {
            onDisk(() -> target.complete(known), snapshot -> {
                active = false;
                listener.fetched(snapshot);
            });
        }
    }

    /** Tries another peer if nothing arrived for some time; fails after too many attempts. */
    public void tick() {
        ticks++;
        if (diskWork > 0) {
            progressAt = ticks;
        }
        if (active && ticks == pausedUntil) {
            begin();
        } else if (active && ticks > pausedUntil && ticks - progressAt >= RETRY_TICKS) {
            turnToNextPeer();
            denied = 0;
            giveUpAfterTooMany();
            if (!active) {
                return;
            }
            if (manifest == null) {
                askForManifest();
            } else if (staged) {
                progressAt = ticks;
                missing.addAll(inFlight.keySet());
                inFlight.clear();
                request();
            }
        }
    }

    private void turnToNextPeer() {
        int before = peer();
        source++;
        turnedAt = ticks;
        SnapshotManifest known = manifest;
        if (known != null && peer() != before) {
            listener.moved(known.slot(), before, peer());
        }
    }

    private void giveUpAfterTooMany() {
        boolean waitsOn = ticks - lastChunkAt < Math.min(lastChunkAt - beganAt, SILENT_TICKS_MAX);
        if ((++fruitless > FRUITLESS_MAX && !waitsOn) || denied > FRUITLESS_MAX) {
            abandon();
            listener.failed(wanted);
        }
    }

    /** Disk work that is still queued has no effect on a later fetch. */
    private void abandon() {
        active = false;
        attempt++;
        snapshotLane.execute(target::abandon);
    }

    private interface DiskWork<T> {
        T run() throws IOException;
    }

    private <T> void onDisk(DiskWork<T> work, Consumer<T> then) {
        diskWork++;
        int mine = attempt;
        snapshotLane.execute(() -> {
            try {
                T result = work.run();
                loop.execute(() -> {
                    diskWork--;
                    if (mine == attempt) {
                        then.accept(result);
                    }
                });
            } catch (IOException e) {
                loop.execute(() -> {
                    diskWork--;
                    if (mine == attempt) {
                        abandon();
                        long chunks = manifest == null ? 0 : manifest.chunks().size();
                        pausedUntil = ticks + Math.min(PAUSE_TICKS_A_CHUNK * chunks, PAUSE_TICKS_MAX);
                        listener.broken(e);
                    }
                });
            }
        });
    }
}
