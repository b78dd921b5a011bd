package io.metroon.files;

import io.metroon.client.Bytes;
import io.metroon.client.CallingThread;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.files.ReadCache.Block;
import io.metroon.files.WriteBuffer.Range;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The reads of one open. Each chooses its blocks and copies the unstored bytes in one step, and then waits without the monitor. */
final class FileReader {
    private static final int FETCH_BYTES_MAX = 4 << 20;
    private static final byte[] ZEROS = new byte[16 << 10];

    private final Calls calls;
    private final ReadCache cache;
    private final SharedFile file;
    private final ReadAhead ahead;
    private long emptied;

    /** What a read is made of. {@code requested} is the first block that it has asked for itself. */
    private record Plan(
            long offset,
            long end,
            List<Block> blocks,
            List<Range> unstored,
            long unstoredEnd,
            boolean borrows,
            CompletableFuture<?> requested) {}

    FileReader(Calls calls, ReadCache cache, SharedFile file) {
        this.calls = calls;
        this.cache = cache;
        this.file = file;
        this.ahead = new ReadAhead(cache);
        this.emptied = file.emptied();
    }

    void close() {
        ahead.restart();
    }

    /** Call it without the monitor. */
    int read(MetroonPath path, long offset, ByteBuffer into) {
        Plan plan = CallingThread.run(() -> plan(path, offset, into.remaining()), Plan::requested);
        try {
            return assemble(plan, into);
        } catch (RefusedException refused) {
            if (!plan.borrows()) {
                throw refused;
            }
            // The block was asked for by an older path, or through an open that has been closed.
            synchronized (calls.monitor) {
                file.cache.clear();
            }
            return assemble(plan(path, offset, into.remaining()), into);
        }
    }

    private Plan plan(MetroonPath path, long offset, int length) {
        synchronized (calls.monitor) {
            long unstoredEnd = file.queue.end();
            long end = Math.max(offset, Math.min(offset + length, Math.max(file.storedEnd(), unstoredEnd)));
            List<Range> unstored = file.queue.unstored(offset, end);
            boolean covered = unstored.stream().anyMatch(range -> range.length == end - offset);
            long fetchEnd = covered ? offset : Math.min(end, file.storedEnd());
            List<Block> blocks = new ArrayList<>();
            List<Block> missing = new ArrayList<>();
            for (long at = offset;
                    at < fetchEnd;
                    at = blocks.get(blocks.size() - 1).end()) {
                Block block = file.cache.at(at);
                if (block == null) {
                    long last = Math.min(fetchEnd, file.cache.gapEnd(at));
                    block = new Block(at, (int) Math.min(FETCH_BYTES_MAX, last - at));
                    missing.add(block);
                } else {
                    file.cache.read(block, Math.min(end, block.end()) - at);
                }
                block.retain();
                blocks.add(block);
            }
            missing.forEach(block -> fetch(path, block));
            readAhead(path, offset, length);
            return new Plan(
                    offset,
                    end,
                    blocks,
                    unstored,
                    unstoredEnd,
                    blocks.size() > missing.size(),
                    missing.isEmpty() ? Calls.NOTHING : missing.get(0).fetched);
        }
    }

    private void readAhead(MetroonPath path, long offset, int length) {
        if (emptied != file.emptied()) {
            emptied = file.emptied();
            ahead.restart();
        }
        ahead.saw(offset, length);
        long size = file.known().size();
        long windowEnd = Math.min(size, ahead.next() + ahead.window());
        for (long at = ahead.next(); at < windowEnd; ) {
            Block block = file.cache.at(at);
            if (block == null) {
                block = new Block(at, (int) Math.min(ahead.blockBytes(at), Math.min(size, file.cache.gapEnd(at)) - at));
                if (!file.cache.add(block)) {
                    return;
                }
                fetch(path, block);
            }
            block.sequence = ahead.identity();
            at = block.end();
        }
    }

    private void fetch(MetroonPath path, Block block) {
        long invalidations = file.invalidations();
        long seen = calls.client.revisionSeen();
        block.ownsBytes = true;

        calls.start(() -> request(path, block).thenApply(this::ofThisFile), (answer, failure) -> {
            if (answer == null) {
                cache.remove(block);
                block.fetched.completeExceptionally(failure);
            } else {
                Bytes fetched = answer.bytes();
                file.checkForRestore(answer, seen);
                file.learn(fetched.stat(), invalidations);
                if (fetched.stat().contentVersion() != file.known().contentVersion()) {
                    cache.remove(block);
                }
                block.fetched.complete(fetched);
            }
        });
    }

    private Outcome.Done ofThisFile(Outcome.Done answer) {
        file.requireSame(answer.bytes().stat());
        return answer;
    }

    /**
     * A block of the known version is as good as one from the cache. So one node answers alone, without a round among the nodes,
     * unless that version is in doubt or the node turns out to lag.
     */
    private CompletableFuture<Outcome.Done> request(MetroonPath path, Block block) {
        MetroonClient sure = file.isWritten() ? calls.client.reading(ReadMode.LINEARIZABLE) : calls.client;
        if (file.isInDoubt()) {
            return fetch(sure, path, block.start, block.length);
        }
        long version = file.known().version();
        CompletableFuture<Outcome.Done> quick =
                fetch(calls.client.reading(ReadMode.STALE), path, block.start, block.length);
        return quick.handle((answer, failure) -> failure == null
                        ? answer.entry().version() < version
                        : Waits.cause(failure) instanceof RefusedException)
                .thenCompose(mayLag -> mayLag ? fetch(sure, path, block.start, block.length) : quick);
    }

    static CompletableFuture<Outcome.Done> fetch(MetroonClient client, MetroonPath path, long offset, int length) {
        return client.execute(new Operation.Read(path, offset, length));
    }

    private int assemble(Plan plan, ByteBuffer into) {
        try {
            return copy(plan, into);
        } finally {
            synchronized (calls.monitor) {
                plan.blocks().forEach(Block::release);
            }
        }
    }

    private static int copy(Plan plan, ByteBuffer into) {
        int base = into.position();
        long end = plan.end();
        long filled = plan.offset();
        for (Block block : plan.blocks()) {
            ByteBuffer bytes = Waits.repeatable(block.fetched).buffer();
            long last = Math.min(end, block.start + bytes.remaining());
            if (last > filled) {
                into.put(
                        base + (int) (filled - plan.offset()),
                        bytes,
                        bytes.position() + (int) (filled - block.start),
                        (int) (last - filled));
                filled = last;
            }
            if (bytes.remaining() < block.length) {
                end = Math.min(end, Math.max(filled, plan.unstoredEnd()));
                break;
            }
        }
        for (; filled < end; filled += ZEROS.length) {
            into.put(base + (int) (filled - plan.offset()), ZEROS, 0, (int) Math.min(ZEROS.length, end - filled));
        }
        for (Range range : plan.unstored()) {
            into.put(base + (int) (range.start - plan.offset()), range.bytes, 0, range.length);
        }
        int length = (int) (end - plan.offset());
        into.position(base + length);
        return length;
    }
}
