package io.metroon.node.content;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.HeldChunks;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads chunks back at a limited rate to find damage. Many terabytes take longer than a node runs, so it notes its place and what it has found. For one thread. */
final class Scrubber implements ContentStore.Pace {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final int UNKNOWN = -1;
    private static final long POSITION_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int FRESH_SWEEPS = 5;

    /** The pause after a round, as a multiple of the time that it took. */
    private static final int PAUSE_ROUNDS = 20;

    private static final int PAUSE_SWEEPS_MAX = 60;
    private static final long PAUSE_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    private final NodeDirectory home;
    private final Path position;
    private final ContentSettings settings;
    private final ContentStore store;
    private final Supplier<Placement.Kind> place;
    private final ContentStore.Holdings holdings;
    private final ContentCounts counts;

    /** Whether the holdings have all chunks that an earlier process may have counted. A part whose chunks they lack would look sound. */
    private final BooleanSupplier knowsChunks;

    /** Whether the last round has covered all chunks, and found no damage. */
    private boolean allSound;

    /** The part to read next. */
    private int next = UNKNOWN;

    /** The part at which a restart would begin. */
    private int noted;

    private long notedNanos = System.nanoTime();
    private Placement.Kind scrubbedPlace;
    private int rechecked;

    Scrubber(
            NodeDirectory home,
            ContentSettings settings,
            ContentStore store,
            Supplier<Placement.Kind> place,
            ContentStore.Holdings holdings,
            BooleanSupplier knowsChunks,
            ContentCounts counts) {
        this.home = home;
        position = home.scrubPosition();
        this.settings = settings;
        this.store = store;
        this.place = place;
        scrubbedPlace = place.get();
        this.holdings = holdings;
        this.knowsChunks = knowsChunks;
        this.counts = counts;
        counts.keepDamageIn(damageFile());
    }

    /** One for each place, since the content may move while this node is down. */
    private Path damageFile() {
        return home.scrubDamage(scrubbedPlace.name().toLowerCase(Locale.ROOT));
    }

    /**
     * The pause after a round. With a short one, a small store costs as much processor time as a large one. But a disk that has damaged chunks may
     * damage more, and only the next round ends the alarm.
     */
    long pauseMillis(long roundMillis) {
        long longest = Math.min(PAUSE_SWEEPS_MAX * settings.sweepMillis(), PAUSE_MILLIS_MAX);
        return Math.max(settings.sweepMillis(), allSound ? Math.min(PAUSE_ROUNDS * roundMillis, longest) : 0);
    }

    /** Goes on to the last part. It stops earlier at a part that this node can't read now, and the next round begins there. */
    void round() throws IOException {
        if (next == UNKNOWN) {
            withPosition(() -> {
                byte[] bytes = Files.exists(position) ? Files.readAllBytes(position) : new byte[0];
                noted = bytes.length == 1 ? bytes[0] & 0xFF : 0;
            });
            next = noted;
        }
        allSound = false;
        boolean sound = next == 0;
        for (; next < Backlog.PARTS; next++) {
            if (!recheck()) {
                return;
            }
            notePosition();
            followPlace();
            Optional<Scrub> found = scrub(next, false);
            if (found.isEmpty()) {
                return;
            }
            sound &= found.get().repaired() + found.get().damaged() == 0;
        }
        next = 0;
        allSound = sound;
        withPosition(() -> Files.deleteIfExists(position));
        noted = 0;
    }

    /**
     * Reads the parts in which an earlier process has found damage, also on a node that doesn't lead. An operator may have repaired them, and the
     * round can take weeks to get there. Returns false if the store can't be read now.
     */
    private boolean recheck() throws IOException {
        for (; rechecked < Backlog.PARTS && knowsChunks.getAsBoolean(); rechecked++) {
            followPlace();
            if (counts.hasDamageIn(rechecked) && scrub(rechecked, true).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Empty if the store has not read the whole part. */
    private Optional<Scrub> scrub(int part, boolean onAnyNode) throws IOException {
        Reading reading = new Reading(part, onAnyNode);
        boolean knew = knowsChunks.getAsBoolean();
        Scrub found = store.scrub(part, reading, this);
        boolean whole = reading.wasWhole(found);
        counts.scrubbed(part, found, whole && knew && knowsChunks.getAsBoolean());
        return whole ? Optional.of(found) : Optional.empty();
    }

    private void notePosition() {
        if (next != noted && System.nanoTime() - notedNanos > POSITION_NANOS) {
            notedNanos = System.nanoTime();
            withPosition(() -> {
                Files.write(position, new byte[] {(byte) next});
                noted = next;
            });
        }
    }

    /** The file is on the disk of the log, which may be full while those of the chunks are sound. */
    private void withPosition(Transfers.Transfer access) {
        try {
            access.run();
        } catch (IOException e) {
            LOG.warn(
                    "{} can't be used ({}), so after a restart the scrub may read chunks again",
                    position,
                    e.toString());
        }
    }

    /** Damage on the disks says nothing about the bucket that takes their place, and no scrub would ever clear it. */
    private void followPlace() {
        Placement.Kind now = place.get();
        if (now != scrubbedPlace) {
            scrubbedPlace = now;
            counts.keepDamageIn(damageFile());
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

    /** The holdings for the scrub of one part. A store doesn't say that it has left chunks out, but its questions show it. */
    private final class Reading implements ContentStore.Holdings {
        private final int part;
        private final boolean onAnyNode;
        private volatile boolean listed;
        private volatile boolean toldToStop;

        Reading(int part, boolean onAnyNode) {
            this.part = part;
            this.onAnyNode = onAnyNode;
        }

        /** A shared store stops when this node doesn't lead. One that is not ready doesn't even ask for its chunks. */
        boolean wasWhole(Scrub found) {
            return !toldToStop
                    && !Thread.currentThread().isInterrupted()
                    && (listed || !found.equals(Scrub.NONE) || new HeldChunks(part, holdings).peek() == null);
        }

        @Override
        public boolean holds(Chunk chunk) {
            return holdings.holds(chunk);
        }

        @Override
        public List<Chunk> held(Chunk after, int chunksMax) {
            listed = true;
            return holdings.held(after, chunksMax);
        }

        @Override
        public boolean isGarbage(Chunk chunk) {
            return holdings.isGarbage(chunk);
        }

        @Override
        public boolean leads() {
            boolean leads = onAnyNode || holdings.leads();
            if (!leads) {
                toldToStop = true;
            }
            return leads;
        }
    }
}
