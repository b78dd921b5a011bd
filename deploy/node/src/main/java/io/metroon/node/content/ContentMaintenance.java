package io.metroon.node.content;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the content store, with a thread for each duty. One compares the store with the namespace, at the start and at each interval.
 * One reads chunks back at a limited rate to find damage, again and again. Others are added by {@link #repeat}. Thread-safe.
 */
public final class ContentMaintenance implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ContentMaintenance.class);
    private static final int FIRST_BYTES = 256;
    private static final long SOON_MILLIS = 1_000;
    private static final int LOW_DISK_SECONDS = 5;
    private static final long POSITION_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long CLOSE_MILLIS = 5_000;

    private final NodeConfig config;
    private final ContentStore store;
    private final BucketControl bucket;
    private final NodeState holdings;
    private final ContentRedundancy holders;
    private final ContentSettings settings;
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicLong collected = new AtomicLong();
    private final AtomicLong fetched = new AtomicLong();
    private final AtomicLong repaired = new AtomicLong();
    private volatile Sweep lastSweep = Sweep.NONE;
    private volatile Scrub lastScrub = Scrub.NONE;
    private volatile @Nullable Compared compared;
    private volatile long missing;

    /** The chunks of the namespace, and the state of this node. */
    interface NodeState extends ContentStore.Holdings {
        /** The newest revision applied here. */
        long revision();

        /** Whether this node is a member that has caught up, with a trusted state. */
        boolean isSettled();

        /** Whether the disk is so low that deleted content must go now. */
        boolean freesAtOnce();
    }

    /**
     * The result of comparing the store with the namespace.
     *
     * @param revision at which it began
     * @param lacking chunks of files that were not here when it ended
     */
    public record Compared(long revision, long lacking) {}

    ContentMaintenance(
            NodeConfig config,
            ContentStore store,
            BucketControl bucket,
            NodeState holdings,
            ContentRedundancy holders) {
        this.config = config;
        this.store = store;
        this.bucket = bucket;
        this.holdings = holdings;
        this.holders = holders;
        settings = config.content();
        threads.add(start("metroon-" + config.node() + "-sweep", this::sweep));
        if (settings.scrubBytesPerSecond() > 0) {
            repeat("scrub", settings.sweepMillis(), this::scrubOnce);
        }
    }

    /** One round of a duty. */
    interface Round {
        void run() throws IOException, InterruptedException;
    }

    /** Runs rounds with a pause before each. After failures the pause grows to {@code sweepMillis}, since requests may cost money. */
    void repeat(String name, long pauseMillis, Round round) {
        threads.add(start("metroon-" + config.node() + '-' + name, () -> {
            long pause = pauseMillis;
            while (!closing.await(pause, TimeUnit.MILLISECONDS)) {
                pause = attempt(name, round) ? pauseMillis : Math.min(2 * pause, settings.sweepMillis());
            }
        }));
    }

    private boolean attempt(String name, Round round) throws InterruptedException {
        try {
            round.run();
            return true;
        } catch (ContentStoreException e) {
            if (closing.getCount() > 0 && store.alarms().isEmpty()) {
                LOG.warn("a {} of the content store failed and will be repeated: {}", name, e.getMessage());
            }
        } catch (IOException | RuntimeException e) {
            if (closing.getCount() > 0) {
                LOG.warn("a {} of the content store failed and will be repeated", name, e);
            }
        }
        return false;
    }

    void deleted(int chunks) {
        collected.addAndGet(chunks);
    }

    private interface Duty {
        void run() throws InterruptedException;
    }

    private static Thread start(String name, Duty duty) {
        Thread thread = new Thread(
                () -> {
                    try {
                        duty.run();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void sweep() throws InterruptedException {
        do {
            attempt("sweep", () -> {
                sweepOnce();
                look();
            });
        } while (awaitNextSweep());
    }

    /** False if the node is closing. */
    private boolean awaitNextSweep() throws InterruptedException {
        int seconds = 0;
        for (long left = pauseMillis(); left > 0; left -= SOON_MILLIS) {
            if (closing.await(Math.min(left, SOON_MILLIS), TimeUnit.MILLISECONDS)) {
                return false;
            }
            if (bucket.isMoving() || (++seconds >= LOW_DISK_SECONDS && holdings.freesAtOnce())) {
                break;
            }
        }
        return true;
    }

    // Sweep again soon if this node just joined or still lacks chunks.
    private long pauseMillis() {
        boolean soon = compared == null || lastSweep.lacking() > 0;
        return soon ? Math.min(SOON_MILLIS, settings.sweepMillis()) : settings.sweepMillis();
    }

    private void look() throws InterruptedException {
        if (holdings.leads() && !bucket.isMoving()) {
            holders.look();
        } else {
            holders.lookAway();
        }
    }

    private void sweepOnce() throws IOException {
        boolean settled = holdings.isSettled();
        long revision = holdings.revision();
        Sweep round = Sweep.NONE;
        for (int firstByte = 0; firstByte < FIRST_BYTES && !bucket.isActive() && closing.getCount() > 0; firstByte++) {
            round = round.plus(store.sweep(firstByte, holdings));
        }
        if (bucket.isActive()) {
            round = bucket.round();
        }
        // An interrupted sweep has not seen everything.
        compared = settled && closing.getCount() > 0 ? new Compared(revision, round.lacking()) : null;
        collected.addAndGet(round.deleted());
        fetched.addAndGet(round.fetched());
        lost(Math.min(round.missing(), lastSweep.missing()));
        if (round.deleted() + round.fetched() > 0) {
            LOG.info(
                    "deleted {} chunks that no file has, fetched {} from other nodes",
                    round.deleted(),
                    round.fetched());
        }
        lastSweep = round;
    }

    // Only two sweeps in a row count: another node may have applied a deletion that this one has not.
    private void lost(long inTwoSweeps) {
        if (inTwoSweeps > missing) {
            LOG.error("{} chunks of files are on no node; reading such a file fails and names the chunk", inTwoSweeps);
        }
        missing = inTwoSweeps;
    }

    /** A scrub of many terabytes takes longer than a node runs, so it notes its place. */
    private void scrubOnce() throws IOException {
        Path position = new NodeDirectory(config.data()).scrubPosition();
        byte[] noted = Files.exists(position) ? Files.readAllBytes(position) : new byte[0];
        long notedNanos = System.nanoTime();
        Scrub round = Scrub.NONE;
        for (int firstByte = noted.length == 1 ? noted[0] & 0xFF : 0; firstByte < FIRST_BYTES; firstByte++) {
            if (System.nanoTime() - notedNanos > POSITION_NANOS) {
                Files.write(position, new byte[] {(byte) firstByte});
                notedNanos = System.nanoTime();
            }
            round = round.plus(store.scrub(firstByte, holdings, new ScrubPace()));
            if (closing.getCount() == 0) {
                return;
            }
        }
        Files.deleteIfExists(position);
        repaired.addAndGet(round.repaired());
        if (round.repaired() + round.damaged() > 0) {
            LOG.error(
                    "scrub: {} chunks that were damaged or not here yet were fetched, {} could not be repaired",
                    round.repaired(),
                    round.damaged());
        }
        lastScrub = round;
    }

    private final class ScrubPace implements ContentStore.Pace {
        private static final int FRESH_SWEEPS = 5;

        @Override
        public void before(int bytes) throws InterruptedException {
            long nanos = TimeUnit.SECONDS.toNanos(1) * bytes / settings.scrubBytesPerSecond();
            if (closing.await(nanos, TimeUnit.NANOSECONDS)) {
                throw new InterruptedException("the node is closing");
            }
        }

        @Override
        public long freshMillis() {
            return FRESH_SWEEPS * settings.sweepMillis();
        }
    }

    /** Alarms for the operator, a sentence each. */
    List<String> alarms() {
        List<String> alarms = new ArrayList<>(holders.alarms());
        alarms.addAll(store.alarms());
        alarms.addAll(bucket.alarms());
        if (missing > 0) {
            alarms.add(missing + " chunks of files are " + (bucket.isActive() ? "not in the bucket" : "on no node"));
        }
        if (lastScrub.damaged() > 0) {
            alarms.add(lastScrub.damaged() + " chunks on this node are damaged and could not be repaired");
        }
        return alarms;
    }

    /** Chunks deleted since the start because no file had them. */
    public long collected() {
        return collected.get();
    }

    /** Chunks fetched from other nodes since the start. */
    public long fetched() {
        return fetched.get();
    }

    /** Damaged chunks repaired since the start. */
    public long repaired() {
        return repaired.get();
    }

    /** The result of the last sweep; empty until this node has caught up as a member. */
    public Optional<Compared> compared() {
        return Optional.ofNullable(compared).filter(last -> last.lacking() > 0 || !bucket.isMoving());
    }

    /** Chunks of files that two sweeps in a row found on no node. */
    public long missing() {
        return missing;
    }

    /** The result of the last complete sweep. */
    Sweep lastSweep() {
        return lastSweep;
    }

    /** The result of the last complete scrub. */
    public Scrub lastScrub() {
        return lastScrub;
    }

    /** Stops all threads, within a few seconds. */
    @Override
    public void close() {
        closing.countDown();
        threads.forEach(Thread::interrupt);
        try {
            for (Thread thread : threads) {
                thread.join(CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
