package io.metroon.namespace.query;

import io.metroon.namespace.EntryFormat;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Glob;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One page of a listing. Bounded by entries, bytes and visited rows, since a glob may match none of millions. */
final class Page {
    private static final int GLOB_CHARS_MAX = 1024;
    private static final int PAGE_ENTRIES_MAX = 10_000;
    private static final int ROWS_MAX = 100_000;
    private static final int BYTES_MAX = 8 << 20;

    private final FilePath path;
    private final long directory;
    private final int limit;
    private final @Nullable Glob glob;
    private final byte[] from;
    private final List<Long> inodesRead = new ArrayList<>();
    private byte[] after = {};
    private boolean last;
    private boolean sameForAll = true;

    /** Takes the entries of a page. */
    private interface Entries {
        void add(Name name, Inode inode);

        long bytes();
    }

    /** The first page of a listing. */
    Page(Query.GetPage query, long directory) {
        this(query, directory, query.after() == null ? null : query.after().bytes());
    }

    /** A page that starts after a name, or at the first one if there is none. */
    Page(Query.GetPage query, long directory, byte @Nullable [] after) {
        this.path = query.path();
        this.limit = query.limit();
        this.glob = query.glob() == null ? null : Glob.of(query.glob());
        this.directory = directory;
        this.from = after == null ? new byte[0] : Arrays.copyOf(after, after.length + 1);
        inodesRead.add(directory);
    }

    /** Reads the entries. */
    List<Reply.Entry> read(TreeView tree) {
        List<Reply.Entry> entries = new ArrayList<>();
        read(tree, new Entries() {
            private long bytes;

            @Override
            public void add(Name name, Inode inode) {
                Reply.Entry entry = new Reply.Entry(name, tree.stat(childPath(name), inode));
                bytes += ReplyCodec.bytes(entry.stat(), tree.level());
                entries.add(entry);
            }

            @Override
            public long bytes() {
                return bytes;
            }
        });
        return entries;
    }

    /** Reads the entries as bytes. */
    byte[] read(TreeView tree, EntryFormat format) {
        EntryFormat.Encoder encoder = format.encoder();
        read(tree, new Entries() {
            @Override
            public void add(Name name, Inode inode) {
                encoder.add(new Reply.Entry(name, tree.stat(FilePath.ROOT, inode)));
            }

            @Override
            public long bytes() {
                return encoder.length();
            }
        });
        return encoder.toBytes();
    }

    private void read(TreeView tree, Entries entries) {
        Iterator<Row> rows = tree.children(directory, from);
        int added = 0;
        int visited = 0;
        Inode inode = null;
        while (added < limit && visited < ROWS_MAX && entries.bytes() < BYTES_MAX && rows.hasNext()) {
            Row row = rows.next();
            after = Dentry.name(row.key());
            visited++;
            if (glob == null || glob.matches(after)) {
                inode = inode(tree, after, Dentry.decode(row.value(), inode));
                entries.add(Name.owning(after), inode);
                added++;
            }
        }
        last = !rows.hasNext();
    }

    private Inode inode(TreeView tree, byte[] name, Dentry dentry) {
        Inode inode = tree.child(name, dentry);
        if (inode.hasRow()) {
            inodesRead.add(inode.number());
        }
        sameForAll &= !inode.hasXattrs() && !inode.hasLayout();
        return inode;
    }

    private FilePath childPath(Name name) {
        return path.hasRoomFor(name) ? path.child(name) : path;
    }

    /** Whether all callers see the same entries: some may not read extended attributes and layouts. */
    boolean isSameForAll() {
        return sameForAll;
    }

    /** The inodes on whose rows, and on whose names, the entries depend. */
    long[] inodesRead() {
        return inodesRead.stream().mapToLong(Long::longValue).toArray();
    }

    /** The name after which the next page starts; absent if the directory has no more entries. */
    byte @Nullable [] end() {
        return last ? null : after;
    }

    static void requirePageBound(int limit) {
        if (limit < 1 || limit > PAGE_ENTRIES_MAX) {
            throw Checks.invalid("a page has 1 to " + PAGE_ENTRIES_MAX + " entries");
        }
    }

    static void requirePage(Query.GetPage page) {
        requirePageBound(page.limit());
        String glob = page.glob();
        if (glob != null && glob.length() > GLOB_CHARS_MAX) {
            throw Checks.invalid("a glob has at most " + GLOB_CHARS_MAX + " characters");
        }
    }
}
