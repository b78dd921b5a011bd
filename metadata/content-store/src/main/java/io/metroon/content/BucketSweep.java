package io.metroon.content;

import io.metroon.content.ContentStore.Sweep;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The requests that an idle node sends to the bucket. Each node checks its access every ten sweeps. Every sixty, and at least each hour,
 * the leader compares one of 256 parts with the namespace, which finds lost objects and those of uploads that died with their node. The
 * wall clock chooses the part, so restarts and elections don't set the comparison back.
 * A node that has missed chunks compares a few of their parts as often, in turn, whether or not it leads. One thread runs the rounds.
 */
public final class BucketSweep {
    private static final int SWEEPS_PER_CHECK = 10;
    private static final int SWEEPS_PER_PART = 60;
    private static final int PARTS = 256;

    /** Each missing chunk of a part costs a request. */
    private static final int REPEATS_MAX = 4;

    private final long sweepMillis;
    private final long partMillis;
    private final AtomicLongArray missing = new AtomicLongArray(PARTS);
    private @Nullable Path file;
    private Consumer<String> warnings = unheard -> {};
    private long checkedMillis;
    private long comparedSlot;
    private int lastRepeated;

    public BucketSweep(long sweepMillis, long nowMillis) {
        this.sweepMillis = sweepMillis;
        partMillis = Math.min(SWEEPS_PER_PART * sweepMillis, TimeUnit.HOURS.toMillis(1));
        comparedSlot = nowMillis / partMillis;
        lastRepeated = (int) (comparedSlot % PARTS);
    }

    /**
     * Takes the counts from a file, and keeps them there from now on. Call it before the first comparison.
     *
     * @param warnings is told if the file fails. The comparisons go on without it
     */
    public synchronized void keepIn(Path counts, Consumer<String> warnings) {
        file = counts;
        this.warnings = warnings;
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(counts));
            if (bytes.capacity() != PARTS * Long.BYTES) {
                throw new IOException("it has " + bytes.capacity() + " bytes");
            }
            IntStream.range(0, PARTS).forEach(part -> missing.set(part, Math.max(0, bytes.getLong())));
        } catch (NoSuchFileException none) {
            // No chunk has been missed yet.
        } catch (IOException e) {
            warnings.accept("the counts of lost objects in " + counts + " can't be read (" + e
                    + "); \"metroon fsck\" finds such objects");
        }
    }

    /** Does what is due. Chunks are rightly absent while they are {@code moving}. */
    public Sweep round(SharedStore bucket, ContentStore.Holdings holdings, boolean moving, long nowMillis)
            throws IOException {
        if (Math.abs(nowMillis - checkedMillis) >= (bucket.isFailing() ? 1 : SWEEPS_PER_CHECK) * sweepMillis) {
            checkedMillis = nowMillis;
            try {
                bucket.check();
            } catch (ContentStoreException e) {
                // A full bucket needs its sweep most.
                if (e.kind() != ContentStoreException.Kind.NO_SPACE) {
                    throw e;
                }
            }
        }
        if (moving || nowMillis / partMillis == comparedSlot) {
            return Sweep.NONE;
        }
        comparedSlot = nowMillis / partMillis;
        int due = holdings.leads() ? (int) (comparedSlot % PARTS) : -1;
        Sweep found = due < 0 ? Sweep.NONE : compare(bucket, due, holdings);
        int[] repeats = IntStream.rangeClosed(lastRepeated + 1, lastRepeated + PARTS)
                .map(part -> part % PARTS)
                .filter(part -> part != due && missing.get(part) > 0)
                .limit(REPEATS_MAX)
                .toArray();
        for (int part : repeats) {
            lastRepeated = part;
            found = found.plus(compare(bucket, part, holdings));
        }
        return found;
    }

    /** Lists a part, on any node. Thread-safe. */
    public Sweep compare(SharedStore bucket, int part, ContentStore.Holdings holdings) throws IOException {
        Sweep found = bucket.sweep(part, asLeader(holdings));
        count(part, found);
        return found;
    }

    private synchronized void count(int part, Sweep found) {
        long before = missing.get(part);
        // A chunk whose lookup has failed may still be missing.
        missing.set(part, Math.max(found.missing(), Math.min(before, found.lacking())));
        Path counts = file;
        if (counts != null && missing.get(part) != before) {
            ByteBuffer bytes = ByteBuffer.allocate(PARTS * Long.BYTES);
            IntStream.range(0, PARTS).mapToLong(missing::get).forEach(bytes::putLong);
            try {
                // In place, which needs no room on a full disk.
                Files.write(counts, bytes.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            } catch (IOException e) {
                warnings.accept("the counts of lost objects can't be written to " + counts + " (" + e
                        + "), so a restart will forget them");
            }
        }
    }

    /** Holdings with which a store sweeps on any node. Garbage stays garbage, so any node may delete it. */
    public static ContentStore.Holdings asLeader(ContentStore.Holdings node) {
        return new AsLeader(node);
    }

    private record AsLeader(ContentStore.Holdings node) implements ContentStore.Holdings {
        @Override
        public boolean holds(Chunk chunk) {
            return node.holds(chunk);
        }

        @Override
        public List<Chunk> held(Chunk after, int chunksMax) {
            return node.held(after, chunksMax);
        }

        @Override
        public boolean isGarbage(Chunk chunk) {
            return node.isGarbage(chunk);
        }

        @Override
        public boolean leads() {
            return true;
        }
    }

    /** The chunks that the last comparison of each part has missed. */
    public long missing() {
        return IntStream.range(0, PARTS).mapToLong(missing::get).sum();
    }
}
