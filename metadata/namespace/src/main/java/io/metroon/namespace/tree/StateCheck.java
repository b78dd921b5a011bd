package io.metroon.namespace.tree;

import io.metroon.namespace.Caller;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Name;
import io.metroon.namespace.Token;
import io.metroon.namespace.TrashItem;
import io.metroon.namespace.Usage;
import io.metroon.namespace.User;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Counters;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.SnapshotReader;
import io.metroon.namespace.store.Table;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Checks that the rows of a snapshot form a consistent state; checksums only show that they are unchanged. Reads each
 * row once, in the order of the snapshot, and needs 20 bytes of memory for each directory and 4 for each other inode.
 * Whether two tables refer to the same objects is checked by sums of hashes with a random salt, so a crafted snapshot
 * can't pass by collisions.
 *
 * <p>Checks the invariants of {@link Tree}, {@link Extents}, {@link IdempotencyTable} and {@link LockTable}: names are
 * legal and lead to inodes of their type; no two inodes have the same number; link counts are right; the directories
 * form a tree; the counts of chunks, keys and locks are right; tokens belong to users; kept rows belong to snapshots. Any method may throw a {@link RuntimeException} that says what is wrong.
 */
final class StateCheck implements SnapshotReader.RowCheck {
    private final long salt = ThreadLocalRandom.current().nextLong();
    private final DistinctNumbers inodes = new DistinctNumbers();
    private final Numbers holders = new Numbers();
    private final Numbers directories = new Numbers();
    private final Numbers parents = new Numbers();
    private final Map<Long, LockView.LockRow> locks = new HashMap<>();
    private final Set<String> users = new HashSet<>();
    private final Set<Long> snapshots = new HashSet<>();
    private final Set<Long> pastDirectories = new HashSet<>();
    private final Set<Integer> restores = new HashSet<>();
    private final Set<Long> snapshotDirectories = new HashSet<>();
    private final Map<Byte, Long> counted = new HashMap<>();

    /** Each sum is zero at the end if the references in one table match the rows of another. */
    private long names;

    private long content;
    private long xattrs;
    private long layouts;
    private long chunks;
    private long expiries;
    private long shares;
    private long lockRows;
    private long trashRows;
    private long accountRows;
    private long tokens;

    private Usage usage = new Usage(0, 0, 0, 0);
    private long keys;
    private long locksCounted;
    private long snapshotBranches;
    private long snapshotDirectory;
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

        int indexOf(long value) {
            return Arrays.binarySearch(values, 0, size, value);
        }
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private long hash(long... values) {
        long hash = salt;
        for (long value : values) {
            hash ^= value;
            hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
            hash = (hash ^ (hash >>> 27)) * 0x94D049BB133111EBL;
            hash ^= hash >>> 31;
        }
        return hash;
    }

    private long hash(byte[] bytes) {
        long[] values = new long[bytes.length / 8 + 2];
        byte[] padded = Arrays.copyOf(bytes, 8 * (values.length - 1));
        for (int i = 0; i < values.length - 1; i++) {
            values[i] = ByteWriter.int64At(padded, 8 * i);
        }
        values[values.length - 1] = bytes.length;
        return hash(values);
    }

    /** The next row of a snapshot. */
    @Override
    public void add(Table table, Row row) {
        switch (table) {
            case DENTRY -> addName(row);
            case INODE -> addInode(Inode.decode(ByteWriter.int64At(row.key(), 0), row.value()));
            case CONTENT -> content -= hash(row.key());
            case XATTR -> xattrs -= hash(row.key());
            case LAYOUT -> layouts -= hash(row.key());
            case KEY -> addKey(row);
            case EXPIRY -> {
                expiries -= hash(row.key());
                byte[] client = IdempotencyTable.client(row);
                shares += client.length == 0 ? 0 : hash(IdempotencyTable.shareKey(client));
            }
            case DETACHED -> addDetached(ByteWriter.int64At(row.key(), 0));
            case EXTENT -> Extents.chunks(row.value()).forEach(chunk -> chunks += hash(chunk.key()));
            case CHUNK ->
                chunks -= hash(row.key()) * RowFormat.payload(row.value()).int64();
            case LOCK -> addLock(row);
            case USER -> {
                User user = Accounts.user(row);
                users.add(user.name());
                AccountIndex.keys(user).forEach(key -> accountRows += hash(key));
            }
            case TOKEN -> {
                Token token = Accounts.token(row);
                require(users.contains(token.user()), "token " + token.number() + " belongs to no user");
                tokens++;
                AccountIndex.keys(token).forEach(key -> accountRows += hash(key));
            }
            case SNAPSHOT -> addSnapshot(row);
            case PAST_DIRECTORY -> {
                long snapshot = ByteWriter.int64At(row.key(), 0);
                require(
                        snapshots.contains(snapshot),
                        "rows are kept for revision " + snapshot + ", without a snapshot");
                Past.KeptDirectory.decode(row.value());
                pastDirectories.add(hash(snapshot, ByteWriter.int64At(row.key(), 8)));
            }
            case PAST -> addPast(row);
            case SHARED -> require(RowFormat.payload(row.value()).int64() > 0, "a shared content has no further owner");
            case TRASH -> addTrash(row);
            case PAST_SUM -> PastSum.decode(row.value());
            case NEW_NAME -> requireDirectory(ByteWriter.int64At(row.key(), 0));
            case RESTORE -> addRestore(row);
            case RESTORE_MARK -> requireRestore(row);
            case SNAPSHOT_BELOW -> snapshotBranches -= hash(row.key());
            case ACCOUNT_INDEX -> accountRows -= hash(row.key());
            case COUNTER ->
                counted.put(row.key()[0], RowFormat.payload(row.value()).int64());
            case UPLOAD, DOOMED, META -> {}
        }
    }

    private void addRestore(Row row) {
        if (!Arrays.equals(row.key(), Restores.KEY)) {
            requireRestore(row);
            requireDirectory(PendingRestore.inode(row.key()));
            return;
        }
        for (PendingRestore pending : Restores.decode(row.value())) {
            require(restores.add(pending.slot()), "two restores have the same slot");
            require(snapshots.contains(pending.revision()), "a restore reads a snapshot that doesn't exist");
        }
    }

    private void requireRestore(Row row) {
        int slot = Math.max(row.key()[0], ~row.key()[0]);
        require(restores.contains(slot), "a restore that has ended has left rows");
    }

    private void addTrash(Row row) {
        switch (row.key()[0]) {
            case TrashView.ITEM -> {
                TrashItem item = TrashView.decode(TrashView.lastNumber(row), row.value());
                addDetached(item.inode());
                trashRows += hash(TrashView.key(TrashView.DIRECTORY, item.inode()))
                        + hash(TrashView.key(TrashView.OF_USER, item.user(), item.id()));
                long sums = hash(TrashView.key(TrashView.SUM, item.user())) + hash(TrashView.key(TrashView.TOTAL));
                trashRows += sums * weight(new TrashView.Sum(1, item.usage()));
            }
            case TrashView.DIRECTORY, TrashView.OF_USER -> trashRows -= hash(row.key());
            case TrashView.SUM, TrashView.TOTAL ->
                trashRows -= hash(row.key()) * weight(TrashView.Sum.decode(row.value()));
            case TrashView.UNCOUNTED, TrashView.LIMITS -> {}
            default -> throw new IllegalArgumentException("unknown kind of trash row");
        }
    }

    /** A hash that adds up as the sums do. */
    private long weight(TrashView.Sum sum) {
        return hash(1) * sum.items()
                + hash(2) * sum.usage().entries()
                + hash(3) * sum.usage().bytes();
    }

    private void addSnapshot(Row row) {
        long directory = Snapshots.directory(row);
        if (Snapshots.isSnapshot(row)) {
            requireDirectory(directory);
            require(snapshotDirectory == directory, "the snapshots of directory " + directory + " have no time");
            snapshots.add(Snapshots.decode(row).revision());
            snapshotDirectories.add(directory);
        } else if (directory == Snapshots.DELETED) {
            snapshots.add(ByteWriter.int64At(row.key(), 8));
        } else if (Schedules.isSchedule(row)) {
            Schedules.decode(row);
        }
        snapshotDirectory = directory;
    }

    private void addPast(Row row) {
        byte[] key = Past.keyOf(row.key());
        long number = ByteWriter.int64At(key, 0);
        boolean name = Past.isOf(Table.DENTRY, row.key());
        if (name) {
            Name.of(Dentry.name(key));
            Dentry.decode(row.value());
        }
        if (name
                || (Past.isOf(Table.INODE, row.key())
                        && Inode.decode(number, row.value()).isDirectory())) {
            require(
                    pastDirectories.contains(hash(Past.snapshotOf(row.key()), number)),
                    "a row of directory " + number + " is kept for no snapshot");
        }
    }

    private void addKey(Row row) {
        if (IdempotencyTable.isShare(row)) {
            shares -= hash(row.key()) * RowFormat.payload(row.value()).int64();
            return;
        }
        if (IdempotencyTable.isLost(row)) {
            return;
        }
        keys++;
        expiries += hash(new ByteWriter(8 + row.key().length)
                .int64(RowFormat.payload(row.value()).int64())
                .raw(row.key())
                .toBytes());
    }

    private void addName(Row row) {
        long directory = ByteWriter.int64At(row.key(), 0);
        Name name = Name.of(Dentry.name(row.key()));
        Dentry dentry = Dentry.decode(row.value());
        require(dentry.inode() != TreeView.ROOT, "the name \"" + name + "\" leads to the root");
        if (holders.size == 0 || holders.values[holders.size - 1] != directory) {
            holders.add(directory);
        }
        names += dentry.isDirectory()
                ? hash(dentry.inode(), directory)
                : hash(dentry.inode(), -dentry.type().code());
        Inode embedded = dentry.embedded();
        if (embedded != null) {
            require(!embedded.isDirectory(), "directory " + embedded.number() + " is embedded in a name");
            embedsInodes = true;
            addInode(embedded);
        }
    }

    private void addInode(Inode inode) {
        inodes.add(inode.number());
        lastInode = Math.max(lastInode, inode.number());
        usage = usage.plus(inode.type(), 1).plusBytes(inode.size());
        if (inode.isDirectory()) {
            require(inode.nlink() == 1, "directory " + inode.number() + " has " + inode.nlink() + " names");
            directories.add(inode.number());
            parents.add(inode.parent());
            names -= inode.number() == TreeView.ROOT ? 0 : hash(inode.number(), inode.parent());
        } else {
            require(inode.nlink() > 0, "inode " + inode.number() + " has no name");
            names -= inode.nlink() * hash(inode.number(), -inode.type().code());
        }
        byte[] key = ByteWriter.key(inode.number());
        content += inode.hasContentRow() ? hash(key) : 0;
        xattrs += inode.hasXattrs() ? hash(key) : 0;
        layouts += inode.hasLayout() ? hash(key) : 0;
    }

    /** A detached directory has no name and no parent. */
    private void addDetached(long directory) {
        int index = requireDirectory(directory);
        names += hash(directory, parents.values[index]);
        parents.values[index] = directory;
    }

    private int requireDirectory(long number) {
        int index = directories.indexOf(number);
        require(index >= 0, "inode " + number + " has entries but is no directory");
        return index;
    }

    private void addLock(Row row) {
        switch (row.key()[0]) {
            case 'C' -> locksCounted = RowFormat.payload(row.value()).int64();
            case LockView.EXPIRY -> lockRows -= hash(row.key());
            case LockView.LOCK -> {
                LockView.LockRow held = LockView.LockRow.decode(row);
                lockRows += hash(held.expiryKey());
                require(locks.put(held.fence(), held) == null, "two locks were taken at revision " + held.fence());
            }
            case LockView.BELOW -> {
                long inode = RowFormat.payload(row.value()).int64();
                lockRows -= hash(ByteWriter.int64At(row.key(), 1), ByteWriter.int64At(row.key(), 9), inode);
            }
            default -> throw new IllegalArgumentException("unknown kind of lock row");
        }
    }

    /** Checks that all rows match each other and the header of the snapshot. */
    @Override
    public void requireSound(Counters counters) {
        require(directories.indexOf(TreeView.ROOT) >= 0, "there is no root directory");
        for (int i = 0; i < holders.size; i++) {
            requireDirectory(holders.values[i]);
        }
        require(inodes.areDistinct(), "two inodes have the same number");
        require(
                !embedsInodes || counters.level() >= FeatureLevel.THIRD,
                "inodes are embedded at feature level " + counters.level());
        require(
                users.isEmpty() || (users.contains(Caller.ROOT) && counters.level() >= FeatureLevel.FOURTH),
                "there are users but no " + Caller.ROOT + ", at feature level " + counters.level());
        require(
                snapshots.isEmpty() || counters.level() >= FeatureLevel.FIFTH,
                "there are snapshots at feature level " + counters.level());
        require(names == 0, "names and inodes don't match: a name leads nowhere, or a link count is wrong");
        requireTree();
        require(
                content == 0 && xattrs == 0 && layouts == 0,
                "the rows of content, attributes or layouts don't match the inodes");
        require(trashRows == 0, "the rows of the trash don't match each other");
        require(chunks == 0, "the reference counts of chunks are wrong");
        require(
                expiries == 0 && shares == 0 && keys == counters.keys(),
                "the idempotency keys don't match their expiries or their counts");
        require(usage.equals(counters.usage()), "the counts of files, directories, symlinks and bytes are wrong");
        require(lastInode < counters.nextInode(), "the next inode number is in use");
        locks.values().forEach(this::addAbove);
        require(lockRows == 0 && locksCounted == locks.size(), "the lock rows don't match each other");
        if (counters.level() >= FeatureLevel.ELEVENTH) {
            requireIndexes();
        }
    }

    private void requireIndexes() {
        require(
                accountRows == 0 && counted(RowCounter.USERS) == users.size() && counted(RowCounter.TOKENS) == tokens,
                "the index of users and tokens doesn't match them");
        BitSet indexed = new BitSet();
        for (long directory : snapshotDirectories) {
            int at = requireDirectory(directory);
            while (directories.values[at] != TreeView.ROOT && !indexed.get(at)) {
                indexed.set(at);
                snapshotBranches += hash(SnapshotIndex.key(parents.values[at], directories.values[at]));
                at = requireDirectory(parents.values[at]);
            }
        }
        require(snapshotBranches == 0, "the index of directories with snapshots doesn't match them");
    }

    private long counted(RowCounter counter) {
        return counted.getOrDefault(counter.key()[0], 0L);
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

    private void addAbove(LockView.LockRow held) {
        long at = held.directory();
        while (at != 0) {
            lockRows += hash(at, held.fence(), held.inode());
            at = at == TreeView.ROOT ? 0 : parents.values[requireDirectory(at)];
        }
    }
}
