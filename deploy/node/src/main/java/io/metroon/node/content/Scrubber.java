package io.metroon.node.content;

import io.metroon.content.ContentStore;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads chunks back at a limited rate to find damage. Many terabytes take longer than a node runs, so it notes its place. For one thread. */
record Scrubber(NodeConfig config, ContentStore store, ContentStore.Holdings holdings, ContentCounts counts)
        implements ContentStore.Pace {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long POSITION_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int FRESH_SWEEPS = 5;

    /** The pause after a round, as a multiple of the time that it took. */
    private static final int PAUSE_ROUNDS = 20;

    private static final int PAUSE_SWEEPS_MAX = 60;

    /**
     * The pause after a round. With a short one, a small store costs as much processor time as a large one. But a disk that has damaged chunks may
     * damage more, and only the next round ends the alarm.
     */
    static long pauseMillis(ContentStore.Scrub round, long roundMillis, long sweepMillis) {
        return foundDamage(round)
                ? sweepMillis
                : Math.max(sweepMillis, Math.min(PAUSE_ROUNDS * roundMillis, PAUSE_SWEEPS_MAX * sweepMillis));
    }

    private static boolean foundDamage(ContentStore.Scrub round) {
        return round.repaired() + round.damaged() > 0;
    }

    void round() throws IOException {
        Path position = new NodeDirectory(config.data()).scrubPosition();
        byte[] noted = Files.exists(position) ? Files.readAllBytes(position) : new byte[0];
        long notedNanos = System.nanoTime();
        ContentStore.Scrub round = ContentStore.Scrub.NONE;
        for (int firstByte = noted.length == 1 ? noted[0] & 0xFF : 0; firstByte < Backlog.PARTS; firstByte++) {
            if (System.nanoTime() - notedNanos > POSITION_NANOS) {
                Files.write(position, new byte[] {(byte) firstByte});
                notedNanos = System.nanoTime();
            }
            round = round.plus(store.scrub(firstByte, holdings, this));
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
        }
        Files.deleteIfExists(position);
        counts.scrubbed(round);
        if (foundDamage(round)) {
            LOG.error(
                    "scrub: {} chunks that were damaged or not here yet were fetched, {} could not be repaired",
                    round.repaired(),
                    round.damaged());
        }
    }

    @Override
    public void before(int bytes) throws InterruptedException {
        // Unlike a sleep, this keeps times below a millisecond.
        LockSupport.parkNanos(
                TimeUnit.SECONDS.toNanos(1) * bytes / config.content().scrubBytesPerSecond());
        if (Thread.interrupted()) {
            throw new InterruptedException("the node is closing");
        }
    }

    @Override
    public long freshMillis() {
        return FRESH_SWEEPS * config.content().sweepMillis();
    }
}
