package io.metroon.node.content;

import io.metroon.content.ContentStore;
import io.metroon.node.config.ContentSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads chunks back at a limited rate to find damage. Many terabytes take longer than a node runs, so it notes its place. For one thread. */
final class Scrubber implements ContentStore.Pace {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long POSITION_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int FRESH_SWEEPS = 5;

    /** The pause after a round, as a multiple of the time that it took. */
    private static final int PAUSE_ROUNDS = 20;

    private static final int PAUSE_SWEEPS_MAX = 60;
    private static final long PAUSE_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    private final Path position;
    private final ContentSettings settings;
    private final ContentStore store;
    private final ContentStore.Holdings holdings;
    private final ContentCounts counts;

    /** Whether the last round has covered all chunks, and found no damage. */
    private boolean allSound;

    Scrubber(
            Path position,
            ContentSettings settings,
            ContentStore store,
            ContentStore.Holdings holdings,
            ContentCounts counts) {
        this.position = position;
        this.settings = settings;
        this.store = store;
        this.holdings = holdings;
        this.counts = counts;
    }

    /**
     * The pause after a round. With a short one, a small store costs as much processor time as a large one. But a disk that has damaged chunks may
     * damage more, and only the next round ends the alarm.
     */
    long pauseMillis(long roundMillis) {
        long longest = Math.min(PAUSE_SWEEPS_MAX * settings.sweepMillis(), PAUSE_MILLIS_MAX);
        return Math.max(settings.sweepMillis(), allSound ? Math.min(PAUSE_ROUNDS * roundMillis, longest) : 0);
    }

    void round() throws IOException {
        byte[] noted = Files.exists(position) ? Files.readAllBytes(position) : new byte[0];
        int from = noted.length == 1 ? noted[0] & 0xFF : 0;
        long notedNanos = System.nanoTime();
        ContentStore.Scrub round = ContentStore.Scrub.NONE;
        for (int firstByte = from; firstByte < Backlog.PARTS; firstByte++) {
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
        boolean foundDamage = round.repaired() + round.damaged() > 0;
        allSound = from == 0 && !foundDamage;
        if (foundDamage) {
            LOG.error(
                    "scrub: {} chunks that were damaged or not here yet were fetched, {} could not be repaired",
                    round.repaired(),
                    round.damaged());
        }
    }

    @Override
    public void before(int bytes) throws InterruptedException {
        // Unlike a sleep, this keeps times below a millisecond.
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) * bytes / settings.scrubBytesPerSecond());
        if (Thread.interrupted()) {
            throw new InterruptedException("the node is closing");
        }
    }

    @Override
    public long freshMillis() {
        return FRESH_SWEEPS * settings.sweepMillis();
    }
}
