package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.extent.ExtentKey;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.extent.PieceNode;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Checks that the rows of the tree are consistent, and helps the checks of other tables. Whether two tables refer to the same objects is
 * checked by sums of hashes with a random salt, so crafted rows can't pass by collisions. Each sum must end at zero. Needs 20 bytes of
 * memory for each directory, up to 4 for each other inode, and 8 more for each name of a file that has several.
 */
public final class TreeCheck implements SnapshotReader.RowCheck {
    private final long salt = ThreadLocalRandom.current().nextLong();
    private final DistinctNumbers inodes = new DistinctNumbers();
    private final Numbers holders = new Numbers();
    private final Numbers directories = new Numbers();
    private final Numbers parents = new Numbers();

    /** The files with several names, once for each. Sorted when all names were read. */
    private final Numbers linked = new Numbers();

    private boolean linkedSorted;
    private long links;
    private long names;
    private long dependentRows;
    private long chunks;
    private Usage usage = Usage.NONE;
    private long lastInode;
    private boolean embedsInodes;

    /** A growing array of numbers. */
    private static final class Numbers {
        private long[] values = new long[64];
        private int size;

        void add(long value) {
            values = size == values.length ? Arrays.copyOf(values, 2 * size) : values;
            values[size++] = value;
        }

        int count(long value) {
            int index = indexOf(value);
            int first = index;
            int last = index;
            while (first > 0 && values[first - 1] == value) {
                first--;
            }
            while (last >= 0 && last + 1 < size && values[last + 1] == value) {
                last++;
            }
            return index < 0 ? 0 : last - first + 1;
        }

        int indexOf(long value) {
            return Arrays.binarySearch(values, 0, size, value);
        }
    }

    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** For checks of every name, where building the message would take longer than the check. */
    private static void require(boolean condition, Supplier<String> otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise.get());
        }
    }

    public long hash(long... values) {
        long hash = salt;
        for (long value : values) {
            hash ^= value;
            hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
            hash = (hash ^ (hash >>> 27)) * 0x94D049BB133111EBL;
            hash ^= hash >>> 31;
        }
        return hash;
    }

    public long hash(byte[] bytes) {
        long[] values = new long[bytes.length / 8 + 2];
        byte[] padded = Arrays.copyOf(bytes, 8 * (values.length - 1));
        for (int i = 0; i < values.length - 1; i++) {
            values[i] = ByteWriter.int64At(padded, 8 * i);
        }
        values[values.length - 1] = bytes.length;
        return hash(values);
    }

    public long hash(RowKey key) {
        return hash(key.encode().table().code(), hash(key.bytes()));
    }

    public long hash(Table table, Row row) {
        return hash(new RowKey.Encoded(table, row.key()));
    }

    @Override
    public void add(Table table, Row row) {
        switch (table) {
            case DENTRY -> addName(row);
            case INODE -> addInode(Inode.decode(row.keyNumber(0), row.value()));
            case CONTENT, XATTR, LAYOUT ->
                dependentRows -= Math.max(1, linkedNames(row.keyNumber(0))) * hash(table, row);
            case NAME -> links -= linkedNames(row.keyNumber(0)) == 0 ? 0 : hash(table, row);
            case PIECE ->
                PieceNode.decode(row.value())
                        .chunks()
                        .forEach(chunk -> chunks += hash(new ExtentKey.References(chunk)));
            case DETACHED -> addDetached(row.keyNumber(0));
            case EXTENT ->
                Extents.chunks(row.value()).forEach(chunk -> chunks += hash(new ExtentKey.References(chunk)));
            case CHUNK ->
                chunks -= hash(table, row) * RowFormat.payload(row.value()).int64();
            case SHARED -> require(RowFormat.payload(row.value()).int64() > 0, "a shared content has no further owner");
            default -> {}
        }
    }

    /** How many names a file has; 0 unless there are several. Only after the names were read. */
    public int linkedNames(long inode) {
        sortLinked();
        return linked.count(inode);
    }

    private void sortLinked() {
        if (!linkedSorted) {
            Arrays.sort(linked.values, 0, linked.size);
            linkedSorted = true;
        }
    }

    private void addName(Row row) {
        long directory = row.keyNumber(0);
        Name name = Name.of(Dentry.name(row.key()));
        Dentry dentry = Dentry.decode(row.value());
        require(dentry.inode() != TreeView.ROOT, () -> "the name \"" + name + "\" leads to the root");
        if (holders.size == 0 || holders.values[holders.size - 1] != directory) {
            holders.add(directory);
        }
        names += dentry.isDirectory()
                ? hash(dentry.inode(), directory)
                : hash(dentry.inode(), -dentry.type().code());
        Inode embedded = dentry.embedded();
        if (embedded != null) {
            require(!embedded.isDirectory(), () -> "directory " + embedded.number() + " is embedded in a name");
            embedsInodes = true;
            require(embedded.nlink() > 0, () -> "inode " + embedded.number() + " has a name, and counts none");
            if (embedded.isLinked()) {
                linked.add(embedded.number());
                links += hash(new TreeKey.NameOf(embedded.number(), directory, name.bytes()))
                        + hash(embedded.number(), embedded.nlink());
            }
            addInode(embedded);
        }
    }

    private void addInode(Inode inode) {
        if (inode.hasRow() || !inode.isLinked()) {
            inodes.add(inode.number());
        }
        lastInode = Math.max(lastInode, inode.number());
        usage = inode.nlink() == 0 ? usage : usage.plus(inode.type(), 1).plusBytes(inode.size());
        if (inode.isDirectory()) {
            require(inode.nlink() > 0, "directory " + inode.number() + " counts no name");
            directories.add(inode.number());
            parents.add(inode.parent());
            names -= inode.number() == TreeView.ROOT ? 0 : hash(inode.number(), inode.parent());
        } else {
            names -= (inode.hasRow() ? inode.nlink() : 1)
                    * hash(inode.number(), -inode.type().code());
        }
        inode.dependentRows().forEach(key -> dependentRows += hash(key));
    }

    /** A detached directory has no name and no parent. */
    public void addDetached(long directory) {
        int index = requireDirectory(directory);
        names += hash(directory, parents.values[index]);
        parents.values[index] = directory;
    }

    public int requireDirectory(long number) {
        int index = directories.indexOf(number);
        require(index >= 0, "inode " + number + " has entries but is no directory");
        return index;
    }

    /** Every chain of parents must end at the root or at a detached directory. */
    private void requireTree() {
        int[] seenFrom = new int[directories.size];
        for (int start = 0; start < directories.size; start++) {
            int at = start;
            while (seenFrom[at] == 0) {
                seenFrom[at] = start + 1;
                long parent = parents.values[at];
                if (parent == directories.values[at]) {
                    break;
                }
                at = requireDirectory(parent);
                require(seenFrom[at] != start + 1, "directory " + directories.values[at] + " is its own ancestor");
            }
        }
    }

    public long parent(long directory) {
        return parents.values[requireDirectory(directory)];
    }

    @Override
    public void requireSound(Counters counters) {
        require(directories.indexOf(TreeView.ROOT) >= 0, "there is no root directory");
        for (int i = 0; i < holders.size; i++) {
            requireDirectory(holders.values[i]);
        }
        sortLinked();
        for (int i = 0; i < linked.size; ) {
            int count = linked.count(linked.values[i]);
            inodes.add(linked.values[i]);
            links -= count * hash(linked.values[i], count);
            i += count;
        }
        require(links == 0, "the names of a file don't match its link count, or their index");
        require(inodes.areDistinct(), "two inodes have the same number");
        require(
                !embedsInodes || Feature.EMBEDDED_INODES.isIn(counters.level()),
                "inodes are embedded at feature level " + counters.level());
        require(names == 0, "names and inodes don't match: a name leads nowhere, or a link count is wrong");
        requireTree();
        require(dependentRows == 0, "the rows of content, attributes or layouts don't match the inodes");
        require(chunks == 0, "the reference counts of chunks are wrong");
        require(usage.equals(counters.usage()), "the counts of files, directories, symlinks and bytes are wrong");
        require(lastInode < counters.nextInode(), "the next inode number is in use");
    }
}
