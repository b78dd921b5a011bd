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
 * The rows of entries as they will be when a {@link PendingRestore} is written: below its directory they come from the snapshot. An
 * entry that has no row of its own yet gets a provisional inode number, since its old one may be in use elsewhere. For one query.
 */
final class RestoredView implements View {
    /** Added to the number in the snapshot. The sum is still exact in JavaScript. */
    private static final long PROVISIONAL = 1L << 52;

    private final PendingRestore restore;
    private final TreeView now;
    private final PastView then;
    private final Map<Long, Boolean> kept = new HashMap<>();

    RestoredView(View current, PendingRestore restore) {
        this.restore = restore;
        now = new TreeView(current);
        then = new PastView(current, restore.revision());
    }

    private boolean isRestored(long inode) {
        return inode >= PROVISIONAL || kept.computeIfAbsent(inode, directory -> restore.keeps(now, directory));
    }

    private byte[] keyThen(byte[] key) {
        long inode = ByteWriter.int64At(key, 0);
        return Dentry.key(inode == restore.target() ? restore.source() : inode % PROVISIONAL, Dentry.name(key));
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        long inode = ByteWriter.int64At(key, 0);
        // The target got its own attributes with the command.
        if (!isRestored(inode) || (inode == restore.target() && table != Table.DENTRY)) {
            return now.view().get(table, key);
        }
        byte[] value = then.get(table, keyThen(key));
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
        if (!isRestored(directory)) {
            return now.view().scan(table, from);
        }
        Iterator<Row> rows = then.scan(table, keyThen(from));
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
        long parent = inode.parent() == restore.source() ? restore.target() : PROVISIONAL + inode.parent();
        return inode.below(parent).encode(RowFormat.revision(value));
    }
}
