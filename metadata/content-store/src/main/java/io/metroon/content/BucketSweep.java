package io.metroon.content;

import io.metroon.content.ContentStore.Sweep;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The requests that an idle node sends to the bucket. Each node checks its access every ten sweeps. Every sixty, and at least each hour,
 * the leader compares one of 256 parts with the namespace, which finds lost objects and those of uploads that died with their node. The
 * wall clock chooses the part, so restarts and elections don't set the comparison back.
 * A node that has missed chunks compares a few of their parts as often, in turn, whether or not it leads. One thread runs the rounds.
 *
 * <p>Encryption gives each chunk another name, and so another part. What was missed before counts until all parts have been compared again.
 */
public final class BucketSweep {
    private static final int SWEEPS_PER_CHECK = 10;
    private static final int SWEEPS_PER_PART = 60;
    private static final int PARTS = PartCounts.PARTS;

    /** Each missing chunk of a part costs a request. */
    private static final int REPEATS_MAX = 4;

    private final long sweepMillis;
    private final long partMillis;
    private final PartCounts missing = new PartCounts("lost objects");
    private final PartCounts missingEncrypted = new PartCounts("lost encrypted objects");
    private final Set<Integer> comparedEncrypted = ConcurrentHashMap.newKeySet();
    private volatile KeySource keys = KeySource.NONE;
    private long checkedMillis;
    private long comparedSlot;
    private int lastRepeated;

    private enum Names {
        PLAIN,
        /** Chunks are rightly absent under either name, so a comparison misses none. */
        MIXED,
        ENCRYPTED
    }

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
    public void keepIn(Path counts, Consumer<String> warnings) {
        missing.keepIn(counts, warnings);
    }

    /** Tells it of the bucket's keys. The rest is as in {@link #keepIn}, for the counts since the encryption. */
    public void encryptWith(KeySource source, Path counts, Consumer<String> warnings) {
        keys = source;
        missingEncrypted.keepIn(counts, warnings);
    }

    private Names names() {
        return keys.keys()
                .map(ring -> ring.plainChunks() ? Names.MIXED : Names.ENCRYPTED)
                .orElse(Names.PLAIN);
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
                .filter(part -> part != due && needsRepeat(part))
                .limit(REPEATS_MAX)
                .toArray();
        for (int part : repeats) {
            lastRepeated = part;
            found = found.plus(compare(bucket, part, holdings));
        }
        return found;
    }

    private boolean needsRepeat(int part) {
        return switch (names()) {
            case PLAIN -> missing.get(part) > 0;
            case MIXED -> false;
            case ENCRYPTED ->
                missingEncrypted.get(part) > 0 || (!comparedEncrypted.contains(part) && missing.sum() > 0);
        };
    }

    /** Lists a part, on any node. Thread-safe. */
    public Sweep compare(SharedStore bucket, int part, ContentStore.Holdings holdings) throws IOException {
        Names names = names();
        Sweep found = bucket.sweep(part, asLeader(holdings));
        if (names == names() && names != Names.MIXED) {
            count(names, part, found);
        }
        return found;
    }

    private synchronized void count(Names names, int part, Sweep found) {
        PartCounts counts = names == Names.PLAIN ? missing : missingEncrypted;
        // A chunk whose lookup has failed may still be missing.
        counts.set(part, Math.max(found.missing(), Math.min(counts.get(part), found.lacking())));
        if (names == Names.ENCRYPTED
                && found.lacking() <= found.missing()
                && comparedEncrypted.add(part)
                && comparedEncrypted.size() == PARTS) {
            IntStream.range(0, PARTS).forEach(plain -> missing.set(plain, 0));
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
        return Math.max(missing.sum(), missingEncrypted.sum());
    }
}
