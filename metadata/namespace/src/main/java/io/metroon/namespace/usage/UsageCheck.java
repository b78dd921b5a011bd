package io.metroon.namespace.usage;

import io.metroon.namespace.Feature;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.TreeCheck;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Recounts all sums, unless housekeeping is still counting. Each entry adds its usage with a random weight for its directory and for its
 * owners, and each sum takes away what it claims, so the total must be zero. Needs 16 bytes of memory for each directory, and 32 for each
 * file of the first feature level.
 */
public final class UsageCheck implements SnapshotReader.RowCheck {
    private final TreeCheck tree;

    /** The directories of the files whose inodes have rows of their own. */
    private final LongPairs directoryOfFile = new LongPairs();

    /** The weights of the owners of directories, which count only for those with a name. */
    private final LongPairs ownersOfDirectory = new LongPairs();

    /** How many names of a file are still to come. */
    private final Map<Long, Integer> namesLeft = new HashMap<>();

    /** What the names of files after their first would add to the sums of owners. */
    private long furtherNames;

    private long unmatched;
    private long quotas;
    private long hidden;
    private boolean counting;
    private boolean any;

    /** A map that is filled first and read afterwards. */
    private static final class LongPairs {
        private long[] keys = new long[16];
        private long[] values = new long[16];
        private int size;
        private boolean sorted = true;

        void put(long key, long value) {
            keys = size == keys.length ? Arrays.copyOf(keys, 2 * size) : keys;
            values = size == values.length ? Arrays.copyOf(values, 2 * size) : values;
            sorted &= size == 0 || keys[size - 1] < key;
            keys[size] = key;
            values[size++] = value;
        }

        long get(long key) {
            if (!sorted) {
                long[] unsorted = keys;
                keys = Arrays.copyOf(keys, size);
                Arrays.sort(keys);
                long[] placed = new long[size];
                for (int i = 0; i < size; i++) {
                    placed[Arrays.binarySearch(keys, unsorted[i])] = values[i];
                }
                values = placed;
                sorted = true;
            }
            int index = Arrays.binarySearch(keys, 0, size, key);
            return index < 0 ? 0 : values[index];
        }
    }

    public UsageCheck(TreeCheck tree) {
        this.tree = tree;
    }

    private long weight(Usage usage) {
        return tree.hash(1) * usage.files()
                + tree.hash(2) * usage.directories()
                + tree.hash(3) * usage.symlinks()
                + tree.hash(4) * usage.bytes();
    }

    private long ofDirectory(long directory) {
        return directory == 0 ? 0 : tree.hash(UsageKey.DIRECTORY, directory);
    }

    private long ofOwner(boolean group, String name) {
        return tree.hash(group ? UsageKey.GROUP : UsageKey.USER, tree.hash(name.getBytes(StandardCharsets.UTF_8)));
    }

    private long ofOwners(Inode inode) {
        return ofOwner(false, inode.owner()) + ofOwner(true, inode.group());
    }

    @Override
    public void add(Table table, Row row) {
        switch (table) {
            case DENTRY -> addName(row.keyNumber(0), Dentry.decode(row.value()));
            case INODE -> addInode(Inode.decode(row.keyNumber(0), row.value()));
            case USAGE -> addUsage(row);
            case HIDDEN_USAGE -> addHidden(row);
            default -> {}
        }
    }

    private void addName(long directory, Dentry dentry) {
        if (dentry.embedded() != null) {
            addFile(directory, dentry.embedded());
        } else if (dentry.isDirectory()) {
            unmatched += tree.hash(dentry.inode(), directory);
        } else {
            directoryOfFile.put(dentry.inode(), directory);
        }
    }

    private void addInode(Inode inode) {
        if (inode.isDirectory()) {
            ownersOfDirectory.put(inode.number(), ofOwners(inode));
        } else {
            addFile(directoryOfFile.get(inode.number()), inode);
        }
    }

    private void addFile(long directory, Inode file) {
        unmatched += (ofDirectory(directory) + ofOwners(file)) * weight(Usage.of(file.type(), file.size()));
        if (file.isLinked()) {
            furtherNames += namesLeft.containsKey(file.number())
                    ? ofOwners(file) * weight(Usage.of(file.type(), file.size()))
                    : 0;
            namesLeft.merge(file.number(), file.nlink() - 1, (left, first) -> left == 1 ? null : left - 1);
        }
    }

    /** What counts in the sum of a directory besides its entries. */
    public void addKept(long directory, Usage usage) {
        unmatched += ofDirectory(directory) * weight(usage);
    }

    /** What counts for the owners of an inode besides their entries. */
    public void addKept(Inode owned, Usage usage) {
        unmatched += ofOwners(owned) * weight(usage);
    }

    private void addHidden(Row row) {
        HiddenUsage.Charge charge = HiddenUsage.Charge.decode(row.value());
        hidden += (row.key()[0] == HiddenUsage.TOTAL ? -1 : 1)
                * charge.payers().stream().mapToLong(this::ofDirectory).sum()
                * weight(charge.usage());
    }

    private void addUsage(Row row) {
        any = true;
        switch ((char) row.key()[0]) {
            case UsageKey.COUNTING, UsageKey.LINKS -> counting = true;
            case UsageKey.QUOTAS -> quotas -= RowFormat.payload(row.value()).int64() * tree.hash(UsageKey.QUOTAS);
            case UsageKey.QUOTA -> quotas += tree.hash(UsageKey.QUOTAS) - tree.hash(UsageKey.ofSum(row.key(), 1));
            default -> addSum(UsageKey.ofSum(row.key(), 0), Sum.decode(row.value()));
        }
    }

    private void addSum(RowKey key, Sum sum) {
        quotas += sum.isLimited() ? tree.hash(key) : 0;
        if (key instanceof UsageKey.OfOwner owner) {
            unmatched -= ofOwner(owner.group(), owner.name()) * weight(sum.usage());
            return;
        }
        long directory = ((UsageKey.OfDirectory) key).directory();
        tree.requireDirectory(directory);
        unmatched += (ofDirectory(sum.parent()) - ofDirectory(directory)) * weight(sum.usage());
        if (sum.parent() != 0) {
            unmatched += (ofDirectory(sum.parent()) + ownersOfDirectory.get(directory)) * weight(Usage.ROOT_ONLY)
                    - tree.hash(directory, sum.parent());
        }
    }

    @Override
    public void requireSound(Counters counters) {
        boolean kept = Feature.QUOTAS.isIn(counters.level());
        TreeCheck.require(kept || !any, "there are sums of usage at feature level " + counters.level());
        TreeCheck.require(
                !kept || counting || unmatched == (Feature.LINKED_FILES.isIn(counters.level()) ? furtherNames : 0),
                "the usage of a directory, user or group differs from a recount");
        TreeCheck.require(hidden == 0, "the hidden usage of a directory is not the sum of its charges");
        TreeCheck.require(quotas == 0, "the index of quotas doesn't match them");
    }
}
