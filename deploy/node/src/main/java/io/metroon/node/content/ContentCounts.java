package io.metroon.node.content;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.PartCounts;
import java.nio.file.Path;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the maintenance of a node's content has done and found. Thread-safe. */
public final class ContentCounts {
    private static final Logger LOG = LoggerFactory.getLogger(ContentCounts.class);

    private final long[] missingOnce = new long[Backlog.PARTS];
    private final long[] missingTwice = new long[Backlog.PARTS];
    private final long[] deadlinesMillis = new long[Backlog.PARTS];
    private final PartCounts damaged = new PartCounts("damaged chunks");
    private long collected;
    private long fetched;
    private long repaired;

    ContentCounts() {
        Arrays.fill(deadlinesMillis, Long.MAX_VALUE);
    }

    synchronized void deleted(long chunks) {
        collected += chunks;
    }

    synchronized void swept(int part, Sweep found) {
        collected += found.deleted();
        fetched += found.fetched();
        deadlinesMillis[part] = found.nextDeadlineMillis();
    }

    /** Only a scrub of the whole part can tell that earlier damage is gone. For the scrub's thread, and blocks. */
    void scrubbed(int part, ContentStore.Scrub found, boolean whole) {
        if (found.repaired() > 0 || found.damaged() > damaged.get(part)) {
            LOG.error(
                    "scrub of part {}: {} chunks that were damaged or not here yet were fetched, {} could not be repaired",
                    part,
                    found.repaired(),
                    found.damaged());
        }
        synchronized (this) {
            repaired += found.repaired();
        }
        long unrefuted = whole ? Math.min(damaged.get(part), found.damaged() + found.unread()) : damaged.get(part);
        // Without the lock, which event loops take.
        damaged.set(part, Math.max(unrefuted, found.damaged()));
    }

    /** Forgets the damage, also in its former file, and goes on with the counts of this one. For the scrub's thread, and blocks. */
    void keepDamageIn(Path file) {
        for (int part = 0; part < Backlog.PARTS; part++) {
            damaged.set(part, 0);
        }
        damaged.keepIn(file, LOG::warn);
    }

    /** Whether a sweep has seen an unused chunk whose deadline is in this span of the log clock. */
    synchronized boolean hasDeadline(long fromMillis, long beforeMillis) {
        return Arrays.stream(deadlinesMillis).anyMatch(deadline -> fromMillis <= deadline && deadline < beforeMillis);
    }

    /** Only two attempts in a row count: another node may have applied a deletion that this one has not. */
    synchronized void missing(int part, long chunks) {
        lost(part, Math.min(chunks, missingOnce[part]));
        missingOnce[part] = chunks;
    }

    /** So many chunks of a part are known to be nowhere. */
    synchronized void lost(int part, long chunks) {
        if (chunks > 0 && missing() == 0) {
            LOG.error("chunks of files are on no node; \"metroon fsck\" names the files");
        }
        missingTwice[part] = chunks;
    }

    synchronized long missing() {
        return Arrays.stream(missingTwice).sum();
    }

    /** Chunks deleted since the start because no file had them. */
    public synchronized long collected() {
        return collected;
    }

    synchronized void fetched(long chunks) {
        fetched += chunks;
    }

    /** Chunks fetched from other nodes since the start. */
    public synchronized long fetched() {
        return fetched;
    }

    /** Damaged chunks that scrubs have repaired since the start. */
    public synchronized long repaired() {
        return repaired;
    }

    boolean hasDamageIn(int part) {
        return damaged.get(part) > 0;
    }

    /** Chunks that the last scrub of each part could not repair. */
    public long damaged() {
        return damaged.sum();
    }
}
