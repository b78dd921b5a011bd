package io.metroon.namespace.snapshot;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeCheck;
import io.metroon.namespace.tree.TreeView;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks that snapshots belong to directories, preimages to snapshots, and that the index matches them. */
public final class SnapshotCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;
    private final Set<Long> snapshots = new HashSet<>();
    private final Set<Long> directories = new HashSet<>();

    /** Whether each is indexed, by the hash of its key. */
    private final Map<Long, Boolean> preimageDirectories = new HashMap<>();

    private long unindexed;

    private long lastDirectory;
    private long unmatched;

    public SnapshotCheck(TreeCheck tree) {
        this.tree = tree;
    }

    @Override
    public void add(Table table, Row row) {
        switch (table) {
            case SNAPSHOT -> addSnapshot(row);
            case PREIMAGE_DIRECTORY -> {
                TreeCheck.require(
                        has(row.keyNumber(0)),
                        "rows are kept for revision " + row.keyNumber(0) + ", without a snapshot");
                preimageDirectories.put(
                        tree.hash(table, row),
                        PreimageDirectory.decode(row.value()).isIndexed());
            }
            case PREIMAGE -> addPreimage(SnapshotKey.Preimage.of(row), row.value());
            case PREIMAGE_INDEX -> unindexed -= tree.hash(table, row);
            case PREIMAGE_SUM -> PreimageSum.decode(row.value());
            case NEW_NAME -> tree.requireDirectory(row.keyNumber(0));
            case SNAPSHOT_BELOW -> unmatched -= tree.hash(table, row);
            default -> {}
        }
    }

    public boolean has(long snapshot) {
        return snapshots.contains(snapshot);
    }

    private void addSnapshot(Row row) {
        long directory = row.keyNumber(0);
        if (Snapshots.isSnapshot(row)) {
            tree.requireDirectory(directory);
            TreeCheck.require(lastDirectory == directory, "the snapshots of directory " + directory + " have no time");
            snapshots.add(Snapshots.decode(row).revision());
            directories.add(directory);
        } else if (directory == SnapshotKey.DELETED) {
            snapshots.add(row.lastKeyNumber());
        } else if (directory == SnapshotKey.SCHEDULE) {
            Schedules.decode(row);
        }
        lastDirectory = directory;
    }

    private void addPreimage(SnapshotKey.Preimage key, byte[] value) {
        long number = ByteWriter.int64At(key.key(), 0);
        if (key.table() == Table.DENTRY) {
            Name.of(Dentry.name(key.key()));
            Dentry.decode(value);
            if (preimageDirectories.getOrDefault(tree.hash(new SnapshotKey.Directory(key.snapshot(), number)), false)) {
                unindexed += tree.hash(new SnapshotKey.Indexed(key.snapshot(), key.key()));
            }
        }
        if (key.table() == Table.DENTRY
                || (key.table() == Table.INODE && Inode.decode(number, value).isDirectory())) {
            TreeCheck.require(
                    preimageDirectories.containsKey(tree.hash(new SnapshotKey.Directory(key.snapshot(), number))),
                    "a row of directory " + number + " is kept for no snapshot");
        }
    }

    @Override
    public void requireSound(Counters counters) {
        TreeCheck.require(
                snapshots.isEmpty() || Feature.SNAPSHOTS.isIn(counters.level()),
                "there are snapshots at feature level " + counters.level());
        TreeCheck.require(unindexed == 0, "the index of preimages doesn't match them");
        BitSet indexed = new BitSet();
        for (long directory : directories) {
            for (long at = directory;
                    at != TreeView.ROOT && !indexed.get(tree.requireDirectory(at));
                    at = tree.parent(at)) {
                indexed.set(tree.requireDirectory(at));
                unmatched += tree.hash(new SnapshotKey.Branch(tree.parent(at), at));
            }
        }
        TreeCheck.require(
                unmatched == 0 || !Feature.INDEXES.isIn(counters.level()),
                "the index of directories with snapshots doesn't match them");
    }
}
