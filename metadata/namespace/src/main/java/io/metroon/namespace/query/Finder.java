package io.metroon.namespace.query;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Glob;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One page of a search, depth first. It holds one open scan for each directory on the way, and decodes an entry only if its name matches
 * or it is a directory. A page ends after about a millisecond of rows, since other requests may wait for its processor.
 */
final class Finder {
    private static final int ROWS_MAX = 3_000;

    /** Entering a directory takes about as long as passing so many names. */
    private static final int ROWS_PER_DIRECTORY = 8;

    private static final int BYTES_MAX = 2 << 20;

    private final Query.Find query;
    private final Search search;
    private final @Nullable Glob glob;
    private final Deque<Level> open = new ArrayDeque<>();
    private final List<Stat> entries = new ArrayList<>();
    private final List<FilePath> denied = new ArrayList<>();
    private long bytes;
    private int visited;

    /** A directory that is being read. */
    private static final class Level {
        final TreeView tree;
        final FilePath path;
        final Iterator<Row> rows;
        byte[] last;

        Level(TreeView tree, FilePath path, long directory, byte[] last) {
            this.tree = tree;
            this.path = path;
            this.last = last;
            rows = tree.children(directory, last.length == 0 ? last : Arrays.copyOf(last, last.length + 1));
        }
    }

    Finder(Query.Find query) {
        this.query = query;
        search = query.search();
        Page.requirePage(new Query.GetPage(query.path(), query.limit(), null, search.glob()));
        glob = search.glob() == null ? null : Glob.of(search.glob());
    }

    /**
     * Reads the page.
     *
     * @param position where the previous page ended; absent for the first
     * @param cursor encodes a position
     */
    Reply.Found read(PathWalk.Found top, byte @Nullable [] position, Function<byte[], String> cursor) {
        FilePath path = query.path().with(null);
        if (position == null && query.after() != null) {
            resume(top, path, position(path, query.after()));
        } else if (position == null) {
            if (glob == null || (!path.isRoot() && glob.matches(path.name().bytes()))) {
                offer(top.tree(), path, top.inode());
            }
            enter(top.tree(), path, top.inode(), new byte[0]);
        } else {
            resume(top, path, position);
        }
        while (!open.isEmpty() && visited < ROWS_MAX && entries.size() < query.limit() && bytes < BYTES_MAX) {
            Level level = open.element();
            if (level.rows.hasNext()) {
                visit(level, level.rows.next());
            } else {
                open.pop();
            }
        }
        return new Reply.Found(entries, denied, open.isEmpty() ? null : cursor.apply(position()));
    }

    private void visit(Level level, Row row) {
        visited++;
        byte[] name = Dentry.name(row.key());
        level.last = name;
        boolean named = glob == null || glob.matches(name);
        if (!named && !Dentry.isDirectory(row.value())) {
            return;
        }
        Name child = Name.owning(name);
        if (!level.path.hasRoomFor(child)) {
            deny(level.path);
            return;
        }
        Dentry dentry = Dentry.decode(row.value());
        TreeView tree = level.tree.below(name);
        Inode inode = tree.inode(dentry);
        if (named) {
            offer(tree, level.path.child(child), inode);
        }
        if (inode.isDirectory()) {
            enter(tree, level.path.child(child), inode, new byte[0]);
        }
    }

    /** Returns whether the entry is a directory that is now being read. */
    private boolean enter(TreeView tree, FilePath path, Inode inode, byte[] after) {
        if (!inode.isDirectory() || open.size() >= search.depthMax()) {
            return false;
        }
        visited += ROWS_PER_DIRECTORY;
        if (!tree.permissions().mayList(inode)) {
            deny(path);
            return false;
        }
        open.push(new Level(tree, path, inode.number(), after));
        return true;
    }

    private void deny(FilePath directory) {
        if (denied.isEmpty() || !denied.get(denied.size() - 1).equals(directory)) {
            denied.add(directory);
            bytes += directory.heapBytes();
        }
    }

    private void offer(TreeView tree, FilePath path, Inode inode) {
        long size = inode.target() == null ? inode.size() : inode.target().length;
        if ((search.inode() != 0 && search.inode() != inode.shownNumber())
                || (!search.types().isEmpty() && !search.types().contains(inode.type()))
                || (search.owner() != null && !search.owner().equals(inode.owner()))
                || (search.group() != null && !search.group().equals(inode.group()))
                || size < search.sizeMin()
                || size > search.sizeMax()
                || inode.mtimeNanos() < search.mtimeMin()
                || inode.mtimeNanos() > search.mtimeMax()
                || (search.xattr() != null && !inode.hasXattrs())) {
            return;
        }
        Stat stat = tree.stat(path, inode);
        long statBytes = ReplyCodec.bytes(stat);
        // Large attributes take their time also if they don't match.
        visited += (int) (statBytes >> 10);
        byte[] value = search.xattr() == null ? null : stat.xattrs().get(search.xattr());
        if (search.xattr() == null
                || (value != null && (search.xattrValue() == null || Arrays.equals(value, search.xattrValue())))) {
            entries.add(stat);
            bytes += statBytes + path.heapBytes();
        }
    }

    /** The last name of each open directory, from the top down. That of the deepest is empty if it was just entered. */
    private byte[] position() {
        ByteWriter position = new ByteWriter(64);
        open.descendingIterator()
                .forEachRemaining(level -> position.int8(level.last.length).raw(level.last));
        return position.toBytes();
    }

    private static byte[] position(FilePath top, FilePath after) {
        int depth = top.names().size();
        if (after.names().size() < depth || !after.prefix(depth).equals(top)) {
            throw Checks.invalid("the path to go on after must be at or below " + top);
        }
        ByteWriter position = new ByteWriter(64);
        after.names().stream()
                .skip(depth)
                .forEach(name -> position.int8(name.length()).raw(name.bytes()));
        return position.int8(0).toBytes();
    }

    /** A cursor comes from the client, so each directory on its way is checked again. */
    private void resume(PathWalk.Found top, FilePath topPath, byte[] position) {
        TreeView tree = top.tree();
        FilePath path = topPath;
        Inode inode = top.inode();
        for (int at = 0; at < position.length; ) {
            int end = at + 1 + (position[at] & 0xFF);
            byte[] last = Arrays.copyOfRange(position, at + 1, end);
            if (end > position.length) {
                throw Checks.invalid("invalid cursor; search again without one");
            }
            if (!enter(tree, path, inode, last)) {
                break;
            }
            at = end;
            Dentry next = at == position.length ? null : tree.lookup(inode.number(), last);
            if (next != null) {
                tree = tree.below(last);
                path = path.child(Name.of(last));
                inode = tree.inode(next);
            } else {
                break;
            }
        }
        visited = 0;
    }
}
