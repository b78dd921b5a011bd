package io.metroon.replica.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A state of many chunks goes from a stream to a reader, and touches no snapshot store. */
class StreamedTransferTest implements SnapshotFetch.Listener {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final int CHUNKS = 20;
    private static final EpochConfig EPOCH = EpochConfig.ofMajorities(
            1,
            EpochConfig.Engine.PAXOS,
            List.of(new Member(1, new StoreId(1, 1), Member.Role.VOTER, 0, "127.0.0.1:1", "127.0.0.1:2")));

    private final Random random = new Random(3);
    private final byte[] state = new byte[CHUNKS * SnapshotStore.CHUNK_BYTES - 5];
    private final StreamedSnapshot sender = new StreamedSnapshot(this::open);
    private final StreamedFetch target = new StreamedFetch(this::read);
    private final List<SnapshotMessage> requests = new ArrayList<>();
    private final Deque<Runnable> disk = new ArrayDeque<>();
    private final SnapshotFetch fetch = new SnapshotFetch(
            target, Runnable::run, disk::add, () -> List.of(2), (to, message) -> requests.add(message), this);
    private final BlockingQueue<String> reader = new LinkedBlockingQueue<>();
    private final List<String> ends = new ArrayList<>();
    private volatile int roomBytes = Integer.MAX_VALUE;
    private int passes;

    StreamedTransferTest() {
        random.nextBytes(state);
    }

    private InputStream open() {
        passes++;
        return new ByteArrayInputStream(state);
    }

    private FetchedState read(SnapshotManifest manifest, InputStream content) throws IOException {
        String outcome = "failed";
        try {
            byte[] bytes = content.readNBytes(roomBytes);
            if (bytes.length == roomBytes) {
                throw new IOException("disk full");
            }
            outcome = Arrays.equals(bytes, state) ? "equal" : "different";
            return new FetchedState(manifest, replaces -> {}, () -> {});
        } finally {
            reader.add(outcome);
        }
    }

    @Override
    public void fetched(FetchedState whole) {
        ends.add("fetched");
    }

    @Override
    public void moved(long slot, int from, int to) {
        ends.add("moved");
    }

    @Override
    public void failed(long slot) {
        ends.add("failed");
    }

    @Override
    public void broken(IOException e) {
        ends.add(String.valueOf(e.getMessage()));
    }

    /** The network reorders, loses a fifth of the chunks, and is faster than the disk. */
    private void run(int diskTasks) throws IOException {
        ends.clear();
        fetch.start(2, 10);
        for (int done = 0; done < diskTasks && ends.isEmpty(); ) {
            assertThat(disk).as("chunks in memory").hasSizeLessThanOrEqualTo(SnapshotFetch.WINDOW + 2);
            if (!requests.isEmpty()) {
                answer(requests.remove(random.nextInt(requests.size())));
            } else if (!disk.isEmpty()) {
                disk.remove().run();
                done++;
            } else {
                fetch.tick();
            }
        }
    }

    private void answer(SnapshotMessage message) throws IOException {
        if (!(message instanceof SnapshotMessage.ChunkRequest request)) {
            SnapshotManifest manifest = new SnapshotManifest(CLUSTER, 10, Hash128.ZERO, EPOCH, sender.describe());
            fetch.onManifest(new SnapshotMessage.ManifestReply(10, manifest.encode()), CLUSTER);
        } else if (random.nextInt(5) > 0) {
            fetch.onChunk(2, new SnapshotMessage.ChunkReply(10, request.chunk(), sender.chunk(request.chunk())));
        }
    }

    @Test
    @Tag("full")
    void lostAndReorderedChunks_arriveInOrder_andCostNoFurtherPass() throws IOException {
        run(Integer.MAX_VALUE);

        assertThat(ends).containsExactly("fetched");
        assertThat(reader).containsExactly("equal");
        assertThat(passes).as("for the manifest, and for the chunks").isEqualTo(2);
        assertThat(sender.chunk(CHUNKS)).isEmpty();
        assertThat(sender.chunk(-1)).isEmpty();
    }

    @Test
    @Tag("full")
    void aFullDisk_endsTheFetch_andTheNextOneSucceeds() throws IOException {
        roomBytes = 3 * SnapshotStore.CHUNK_BYTES;
        run(Integer.MAX_VALUE);
        assertThat(ends).containsExactly("disk full");

        roomBytes = Integer.MAX_VALUE;
        run(Integer.MAX_VALUE);
        assertThat(ends).containsExactly("fetched");
        assertThat(reader).containsExactly("failed", "equal");
    }

    @Test
    @Tag("full")
    void afterAFullDisk_theNextFetchWaits() throws IOException {
        roomBytes = 3 * SnapshotStore.CHUNK_BYTES;
        run(Integer.MAX_VALUE);
        assertThat(ends).containsExactly("disk full");
        requests.clear();

        fetch.start(2, 10);
        for (int tick = 0; tick < 20; tick++) {
            fetch.tick();
        }
        assertThat(requests).isEmpty();
        assertThat(fetch.progress()).contains("its disk could not take the state");

        roomBytes = Integer.MAX_VALUE;
        run(Integer.MAX_VALUE);
        assertThat(ends).containsExactly("fetched");
    }

    @Test
    void aStop_endsTheReader() throws Exception {
        run(CHUNKS / 2);
        target.close();

        assertThat(reader.poll(1, TimeUnit.MINUTES)).isEqualTo("failed");
    }
}
