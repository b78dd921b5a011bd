package io.metroon.namespace.tree;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Lookahead;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows of entries as they will be when a {@link PendingRestore} is written: below its directory they come from the snapshot,
 * unless they have {@link RestoreMarks}. An entry that has no row of its own yet gets a provisional inode number, since its old one
 * may be in use elsewhere. For one query.
 */
final class RestoredView implements View {
    /** Added to the number in the snapshot. The sum is still exact in JavaScript. */
    private static final long PROVISIONAL = 1L << 52;

    private final PendingRestore restore;
    private final TreeView now;
    private final PastView then;
    private final RestoreMarks marks;
    private final Map<Long, Boolean> kept = new HashMap<>();

    RestoredView(View current, PendingRestore restore) {
        this.restore = restore;
        now = new TreeView(current);
        marks = new RestoreMarks(current);
        then = new PastView(current, restore.revision());
    }

    private boolean isRestored(long inode) {
        return inode >= PROVISIONAL || kept.computeIfAbsent(inode, directory -> restore.keeps(now, directory));
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        long inode = ByteWriter.int64At(key, 0);
        long source = restore.sourceOfOpen(now.view(), inode);
        byte[] name = Dentry.name(key);
        // Of an open directory, only the names without a mark come from the snapshot.
        boolean fromSnapshot = source == 0 ? isRestored(inode) : table == Table.DENTRY && !marks.has(inode, name);
        if (!fromSnapshot) {
            return now.view().get(table, key);
        }
        byte[] value = then.get(table, Dentry.key(source == 0 ? inode % PROVISIONAL : source, name));
        // A reader of an earlier restore may ask for any provisional number. The way up from there must end.
        if (value == null || inode == PROVISIONAL + TreeView.ROOT) {
            return null;
        }
        return switch (table) {
            case DENTRY -> renumbered(key, value);
            case INODE -> withParentNow(inode, value);
            default -> value;
        };
    }

    /** Only for the names of one directory. */
    @Override
    public Iterator<Row> scan(Table table, byte[] from) {
        long directory = ByteWriter.int64At(from, 0);
        byte[] name = Dentry.name(from);
        long source = restore.sourceOfOpen(now.view(), directory);
        if (source != 0) {
            return withMarked(directory, restored(directory, source, name), now.children(directory, name));
        }
        return isRestored(directory)
                ? restored(directory, directory % PROVISIONAL, name)
                : now.view().scan(table, from);
    }

    private Iterator<Row> withMarked(long directory, Lookahead<Row> restored, Lookahead<Row> current) {
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                Row shown = null;
                while (shown == null && (restored.hasNext() || current.hasNext())) {
                    byte[] name = RestoreWriter.firstName(restored, current);
                    Row old = RestoreWriter.takeRow(restored, name);
                    Row own = RestoreWriter.takeRow(current, name);
                    shown = marks.has(directory, name) ? own : old;
                }
                return shown;
            }
        };
    }

    private Lookahead<Row> restored(long directory, long source, byte[] from) {
        Iterator<Row> rows = then.scan(Table.DENTRY, Dentry.key(source, from));
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                if (!rows.hasNext()) {
                    return null;
                }
                Row row = rows.next();
                byte[] key = Dentry.key(directory, Dentry.name(row.key()));
                return new Row(key, renumbered(key, row.value()));
            }
        };
    }

    private byte[] renumbered(byte[] key, byte[] value) {
        Dentry before = Dentry.decode(value);
        byte[] current = now.view().get(Table.DENTRY, key);
        boolean stays = before.isDirectory()
                ? current != null && Dentry.decode(current).inode() == before.inode()
                : before.embedded() != null && Arrays.equals(current, value);
        return stays
                ? value
                : new Dentry(PROVISIONAL + before.inode(), before.type(), before.embedded())
                        .encode(RowFormat.revision(value));
    }

    private byte[] withParentNow(long number, byte[] value) {
        Inode inode = Inode.decode(number, value);
        if (!inode.isDirectory() || isRestored(inode.parent())) {
            return value;
        }
        long open = inode.parent() == restore.source() ? restore.target() : marks.openedFrom(inode.parent());
        return inode.below(open == 0 ? PROVISIONAL + inode.parent() : open).encode(RowFormat.revision(value));
    }
}
