package io.metroon.gateway.facade;

import io.metroon.gateway.admission.HeapSize;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Walks a directory tree, a slice of entries at a time, each directory before its content. Each directory is shown at
 * one revision, at least the one at which the walk began. Memory holds one page for each level. Symlinks are listed,
 * not followed. A subdirectory that is deleted before it is read has no entries; any other refusal ends the walk, but
 * see {@link #skipping}. Confined to one event loop; one slice at a time.
 */
public final class TreeWalk {
    private static final int SLICE_ENTRIES = 256;
    private static final int SLICE_BYTES = 512 << 10;
    /** Whoever shows a symlink may read the attributes of its target. */
    private static final int SYMLINK_BYTES = 16 << 10;
    /** After a larger page the next one has fewer entries. */
    private static final int PAGE_BYTES = 1 << 20;

    private static final int PAGE_ENTRIES = 1_000;
    private static final int PAGE_ENTRIES_BELOW = 256;
    // With pages of this size even the deepest path takes only a few megabytes.
    private static final int PAGE_ENTRIES_DEEP = 16;
    private static final int DEEP_LEVELS = 16;

    private final Exchange exchange;
    private final Function<RevisionedReply, Reply> found;
    private final FilePath top;
    private final boolean infinite;
    private final ReadMode freshness;
    private final Deque<Level> levels = new ArrayDeque<>();
    private BiPredicate<FilePath, Refusal> skips = (directory, refusal) -> false;
    private long entryBytes = 1;

    /**
     * Starts a walk.
     *
     * @param found returns the reply, or throws a refusal in the format of the façade
     * @param infinite whether subdirectories are entered
     * @param revision least revision of each page
     */
    public TreeWalk(
            Exchange exchange,
            Function<RevisionedReply, Reply> found,
            FilePath directory,
            boolean infinite,
            long revision) {
        this.exchange = exchange;
        this.found = found;
        this.top = directory;
        this.infinite = infinite;
        this.freshness = exchange.readMode().from(revision);
        levels.push(new Level(directory));
    }

    /** Goes on after a directory that can't be listed to its end, if {@code skips} says so. It is asked about deleted ones too. */
    public TreeWalk skipping(BiPredicate<FilePath, Refusal> skips) {
        this.skips = skips;
        return this;
    }

    /** Whether a refusal says only that an entry below the top is gone. If the top itself is, the walk is incomplete. */
    private boolean isDeleted(Refusal refusal) {
        FilePath missing = refusal.path();
        int depth = top.names().size();
        return (refusal.code() == ErrorCode.ENOENT || refusal.code() == ErrorCode.ENOTDIR)
                && missing != null
                && missing.names().size() > depth
                && missing.names().subList(0, depth).equals(top.names());
    }

    /**
     * An entry of the tree.
     *
     * @param path its path
     * @param stat its attributes
     */
    public record Entry(FilePath path, Stat stat) {}

    private static final class Level {
        private final FilePath directory;
        private List<Reply.Entry> entries = List.of();
        private long bytes;
        private int next;
        private boolean begun;
        private @Nullable String cursor;

        Level(FilePath directory) {
            this.directory = directory;
        }

        boolean isRead() {
            return begun && cursor == null;
        }
    }

    /** Reads the first page, so that a directory that can't be listed is refused before a status is sent. */
    public Future<TreeWalk> begun() {
        return read(levels.element()).map(this);
    }

    /** The next entries; empty only at the end. */
    public Future<List<Entry>> next() {
        while (!levels.isEmpty()) {
            Level level = levels.element();
            if (level.next < level.entries.size()) {
                return Future.succeededFuture(slice(level));
            }
            if (!level.isRead()) {
                return read(level).compose(read -> next());
            }
            forget(levels.pop());
        }
        return Future.succeededFuture(List.of());
    }

    private List<Entry> slice(Level level) {
        List<Entry> slice = new ArrayList<>();
        long bytes = 0;
        while (slice.size() < SLICE_ENTRIES && bytes < SLICE_BYTES && level.next < level.entries.size()) {
            Reply.Entry entry = level.entries.get(level.next++);
            bytes += entry.stat().type() == EntryType.SYMLINK ? SYMLINK_BYTES : HeapSize.of(entry);
            if (!level.directory.hasRoomFor(entry.name())) {
                continue;
            }
            FilePath path = level.directory.child(entry.name());
            slice.add(new Entry(path, entry.stat()));
            if (infinite && entry.stat().type() == EntryType.DIRECTORY) {
                levels.push(new Level(path));
                break;
            }
        }
        return slice;
    }

    private void forget(Level level) {
        exchange.keep(-level.bytes);
        level.bytes = 0;
        level.entries = List.of();
    }

    private Future<Void> read(Level level) {
        forget(level);
        int limit = (int) Math.max(1, Math.min(pageEntries(), PAGE_BYTES / entryBytes));
        Query.GetPage query = new Query.GetPage(level.directory, limit, level.cursor, null);
        return exchange.query(query, freshness, exchange.timeout()).map(answer -> {
            if (answer.reply() instanceof Refusal refusal
                    && (skips.test(level.directory, refusal) || (!level.begun && isDeleted(refusal)))) {
                level.cursor = null;
            } else {
                Reply.Listed page = (Reply.Listed) found.apply(answer);
                long bytes = HeapSize.of(page);
                exchange.keep(bytes);
                level.bytes = bytes;
                entryBytes = Math.max(1, bytes / Math.max(1, page.entries().size()));
                level.entries = page.entries();
                level.cursor = page.cursor();
            }
            level.next = 0;
            level.begun = true;
            return null;
        });
    }

    private int pageEntries() {
        if (levels.size() > DEEP_LEVELS) {
            return PAGE_ENTRIES_DEEP;
        }
        return levels.size() > 1 ? PAGE_ENTRIES_BELOW : PAGE_ENTRIES;
    }
}
