package io.metroon.files;

import io.metroon.client.Attributes;
import io.metroon.client.Bytes;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What all opens of one inode share: the newest attributes that the cluster has told, the changes on their way there, and what was
 * read ahead.
 *
 * <p>The cache holds only the cluster's bytes, and a read lays the unstored ones over them. Whenever the content gets a new
 * version, also by an own write, the cache is emptied with the blocks in flight. So no block misses a write that has left the queue.
 */
final class SharedFile implements WriteQueue.Listener {
    final List<OpenFile> opens = new ArrayList<>();
    final WriteQueue queue;
    final ReadCache.OfFile cache;
    final FileLocks locks;

    private final boolean inSnapshot;
    private final long openedVersion;
    private Stat known;
    /** The times and the mode that go with unstored writes. */
    private Attributes shown = Attributes.NONE;

    private long invalidations;
    /** The value of {@link #invalidations} at the start of the last request that brought attributes. */
    private long validated;

    private long emptied;
    private boolean written;
    /** The content of a small file without a handle, in case it is deleted. It outlives invalidations. */
    @Nullable Bytes whole;

    SharedFile(
            Stat stat, boolean inSnapshot, Calls calls, WriteBuffer.Budget budget, ReadCache cache, FileLocks locks) {
        this.locks = locks;
        this.known = stat;
        this.openedVersion = stat.contentVersion();
        this.inSnapshot = inSnapshot;
        this.queue = new WriteQueue(calls, budget, this);
        this.cache = cache.new OfFile();
    }

    @Override
    public Stat known() {
        return known;
    }

    /** ESTALE for an answer from a later snapshot of the same name, in which the file has the same number and other content. */
    void requireSame(Stat stat) {
        if (inSnapshot && stat.contentVersion() != openedVersion) {
            throw new RefusedException(ErrorCode.ESTALE, 410, stat.path(), stat.path() + ": its snapshot was replaced");
        }
    }

    /** Takes attributes from the cluster, unless newer ones are known. */
    void learn(Stat stat) {
        if (stat.version() >= known.version()) {
            if (stat.contentVersion() != known.contentVersion()) {
                empty();
            }
            known = stat;
        }
    }

    /** The same for the answer to a request that started when {@link #invalidations()} had this value. */
    void learn(Stat stat, long invalidationsBefore) {
        learn(stat);
        validated = Math.max(validated, invalidationsBefore);
    }

    /**
     * Notices that the cluster was restored from a backup: an answer has seen the revision of the known attributes, and has an older version.
     *
     * @param seenBefore the newest revision that the client had seen when the request started. In a batch, the answer's own can be ahead of what it has read
     */
    void checkForRestore(Outcome.Done answer, long seenBefore) {
        if (known.version() <= Math.min(seenBefore, answer.revision())) {
            setBack(answer.entry());
        }
    }

    /** Takes attributes from after a restore of the cluster, which can be older than the known ones. */
    void setBack(Stat stat) {
        if (stat.version() < known.version() && !stat.isInSnapshot() && !stat.linkedIntoSnapshot()) {
            known = stat;
            invalidate();
        }
    }

    /** All bytes of the last known version; null if they are not here. */
    @Nullable ByteBuffer lastWhole() {
        return whole != null && whole.stat().contentVersion() == known.contentVersion() ? whole.buffer() : null;
    }

    void invalidate() {
        invalidations++;
        empty();
    }

    private void empty() {
        emptied++;
        cache.clear();
    }

    long invalidations() {
        return invalidations;
    }

    /** How often the cache was emptied. */
    long emptied() {
        return emptied;
    }

    /** Whether the cluster may have a newer version than the known one, which a read must see. */
    boolean isInDoubt() {
        return validated != invalidations;
    }

    /** The stored size; the largest number while it is in doubt. */
    long storedEnd() {
        return isInDoubt() ? Long.MAX_VALUE : known.size();
    }

    /** The size when all writes are stored. */
    long size() {
        return Math.max(known.size(), queue.end());
    }

    /** Whether this client has changed the file, so that a node that lags must not answer its reads. */
    boolean isWritten() {
        return written;
    }

    void write(OpenHandle handle, long seen, long offset, ByteBuffer from, int length) {
        shown = (queue.holdsWrites() ? shown : Attributes.NONE).mtime(Instant.now());
        queue.write(handle, seen, offset, from, length);
    }

    /**
     * Queues a {@linkplain WriteQueue#change change}. If its outcome stays unknown and it could still land over later writes, these fail.
     *
     * @param through the lease of the open that makes it; null for a change by path
     */
    CompletableFuture<List<Outcome>> change(Operation operation, LeaseKeeper.@Nullable Held through) {
        return queue.change(List.of(operation), through).thenApply(outcomes -> {
            if (Calls.failure(outcomes.get(0)) instanceof OutcomeUnknownException unknown && overwrites(operation)) {
                opens.stream()
                        .flatMap(open -> open.writersLease().stream())
                        .distinct()
                        .forEach(lease -> queue.drop(lease, unknown));
            }
            return outcomes;
        });
    }

    /** An append does not, nor a copy, which needs an empty file, nor a change under a condition. */
    private static boolean overwrites(Operation operation) {
        if (operation instanceof Operation.SetAttributes set) {
            return set.attributes().size() != null && set.precondition().equals(Precondition.NONE);
        }
        return operation instanceof Operation.Write write
                ? write.offset() != Operation.Write.APPEND
                : operation instanceof Operation.PunchHole;
    }

    /**
     * Lets attributes wait for the buffered bytes, if the cluster will neither refuse nor adjust them: times, plain permission bits
     * and an unchanged owner, of a file that this client has just created. Archivers and copying tools set these on each file.
     */
    boolean defer(Attributes wanted) {
        boolean plainMode = wanted.mode() == null
                || (((wanted.mode() | known.mode()) & ~0777) == 0
                        && known.xattrs().isEmpty());
        boolean sameOwner = (wanted.owner() == null && wanted.group() == null)
                || ((wanted.owner() == null || wanted.owner().equals(known.owner()))
                        && (wanted.group() == null || wanted.group().equals(known.group()))
                        && (known.mode() & ~0777) == 0
                        && known.xattrs().isEmpty());
        Attributes others = new Attributes(
                wanted.mode(), wanted.owner(), wanted.group(), wanted.atime(), wanted.mtime(), null, Map.of(), null);
        if (!queue.isBuffering()
                || !plainMode
                || !sameOwner
                || !others.equals(wanted)
                || opens.stream().noneMatch(OpenFile::created)) {
            shown = Attributes.NONE;
            return false;
        }
        queue.defer(wanted);
        Instant now = Instant.now();
        shown = WriteQueue.overlaid(shown, wanted);
        shown = Attributes.NOW.equals(shown.atime()) ? shown.atime(now) : shown;
        shown = Attributes.NOW.equals(shown.mtime()) ? shown.mtime(now) : shown;
        return true;
    }

    boolean defersMode() {
        return shown.mode() != null && queue.holdsWrites();
    }

    /** The known attributes, as they will be when all writes are stored. */
    Stat stat(MetroonPath path) {
        Attributes own = queue.holdsWrites() ? shown : Attributes.NONE;
        long size = size();
        long holeBytes = Math.max(0, size - (known.size() - known.holeBytes()) - queue.bytes());
        return known.with(path, own.size(size), known.ctime(), known.nlink(), holeBytes);
    }

    @Override
    public void changed(Stat stat) {
        written = true;
        learn(stat);
    }

    @Override
    public void failed(LeaseKeeper.Held lease, MetroonException failure) {
        invalidate();
        opens.forEach(open -> open.writeFailed(lease, failure));
    }
}
