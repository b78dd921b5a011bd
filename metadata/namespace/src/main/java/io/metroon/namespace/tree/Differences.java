package io.metroon.namespace.tree;

import io.metroon.namespace.Difference;
import io.metroon.namespace.Difference.Kind;
import io.metroon.namespace.EntryType;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Name;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares two states of a directory, of which at least one is a snapshot. Reads only the directories in which something has changed:
 * {@link Past} has kept a row of each. There it looks at the rows that were kept, and at {@link NewNames}. A directory that the caller
 * may not list is left out.
 */
final class Differences {
    /** In place of the last name of a page that ended before the first name. No name has a zero. */
    static final byte[] START = {0};

    /** Directories and names that are held in memory at once. */
    private static final int HELD_MAX = 10_000;

    private final View now;
    private final FilePath path;
    private final long top;
    private final Side from;
    private final Side to;
    private final Side older;
    private final Side newer;
    /** Changes after this revision are looked at: that of the older state, unless an unwritten rollback goes further back. */
    private final long since;

    private final boolean rolledBack;
    private final int limit;
    private final List<Found> found = new ArrayList<>();

    /**
     * One of the states.
     *
     * @param revision that it shows; the greatest number for the current state
     */
    record Side(TreeView tree, long revision) {}

    private record Found(Difference difference, long contentVersion) {}

    /**
     * A comparison.
     *
     * @param now the current rows
     * @param path of the directory, as requested
     * @param top its inode
     */
    Differences(View now, FilePath path, long top, Side from, Side to, int limit) {
        this.now = now;
        this.path = path;
        this.top = top;
        this.from = from;
        this.to = to;
        this.limit = limit;
        boolean forward = from.revision() <= to.revision();
        older = forward ? from : to;
        newer = forward ? to : from;
        long restored = Restores.unwritten(now).upTo(newer.revision()).rolledBackTo(older.revision());
        rolledBack = restored != Restores.NOW;
        since = Math.min(older.revision(), restored);
    }

    /** A page, from a name in a directory on. */
    Reply.Differences page(long revision, long firstDirectory, byte[] after) {
        long next = firstDirectory;
        byte[] last = after;
        NavigableSet<Long> directories = changedFrom(next);
        while (!directories.isEmpty()) {
            for (long directory : directories) {
                byte[] stop = compare(directory, directory == next ? last : START);
                if (stop != null) {
                    return new Reply.Differences(matched(), new Cursor(revision, directory, stop).encode());
                }
            }
            next = directories.last() + 1;
            last = START;
            directories = changedFrom(next);
        }
        return new Reply.Differences(matched(), null);
    }

    /** The next directories in which something has changed, by number. */
    private NavigableSet<Long> changedFrom(long first) {
        NavigableSet<Long> changed = new TreeSet<>();
        Iterator<Row> rows = now.scan(Table.PAST_DIRECTORY, ByteWriter.key(since));
        while (rows.hasNext()) {
            Row row = rows.next();
            if (ByteWriter.int64At(row.key(), 0) >= newer.revision()) {
                break;
            }
            long directory = ByteWriter.int64At(row.key(), 8);
            Holders holders = Past.KeptDirectory.decode(row.value()).holders();
            if (directory >= first && (rolledBack || holders.revisions().containsKey(top))) {
                addBounded(changed, directory);
            }
        }
        return changed;
    }

    private static <T> void addBounded(NavigableSet<T> lowest, T value) {
        lowest.add(value);
        if (lowest.size() > HELD_MAX) {
            lowest.pollLast();
        }
    }

    /** Compares the entries of a directory after a name. Returns the last name if the page is full, and null at the end. */
    private byte @Nullable [] compare(long directory, byte[] after) {
        FilePath source = pathOf(from.tree(), directory);
        FilePath target = pathOf(to.tree(), directory);
        if (source == null || target == null) {
            // It was created, deleted or moved away with all that is in it.
            return null;
        }
        if (Arrays.equals(after, START)) {
            compareAttributes(directory, source, target);
        }
        byte[] last = after;
        NavigableSet<Name> names = changedNames(directory, last);
        while (!names.isEmpty()) {
            for (Name name : names) {
                last = name.bytes();
                compare(directory, name, child(source, name), child(target, name));
                if (found.size() >= limit) {
                    return last;
                }
            }
            names = names.size() < HELD_MAX ? new TreeSet<>() : changedNames(directory, last);
        }
        return null;
    }

    private NavigableSet<Name> changedNames(long directory, byte[] after) {
        byte[] first = Arrays.copyOf(after, after.length + 1);
        NavigableSet<Name> names = keptNames(directory, first);
        // A new name changes the version of its directory.
        if (older.tree().directory(directory).version()
                != newer.tree().directory(directory).version()) {
            newNames(directory, first).forEach(name -> addBounded(names, Name.of(name)));
        }
        return names;
    }

    /** The first names that were changed or removed after the older state, and those of the newer one that were so later. */
    private NavigableSet<Name> keptNames(long directory, byte[] first) {
        NavigableSet<Name> names = new TreeSet<>();
        Iterator<Row> kept = Past.keptRows(now, Table.DENTRY, Dentry.key(directory, first));
        while (kept.hasNext() && names.size() < HELD_MAX) {
            Row row = kept.next();
            long snapshot = Past.snapshotOf(row.key());
            boolean differs = snapshot < newer.revision() ? snapshot >= since : isNew(row);
            byte[] name = Dentry.name(Past.keyOf(row.key()));
            if (differs && Arrays.compareUnsigned(name, first) >= 0) {
                names.add(Name.of(name));
            }
        }
        return names;
    }

    private boolean isNew(Row row) {
        return RowFormat.revision(row.value()) > since;
    }

    private List<byte[]> newNames(long directory, byte[] first) {
        List<byte[]> indexed = NewNames.since(now, since, directory);
        if (indexed != null) {
            return indexed.stream()
                    .filter(name -> Arrays.compareUnsigned(name, first) >= 0)
                    .toList();
        }
        List<byte[]> names = newNames(newer, directory, first);
        if (rolledBack) {
            // No row is kept yet for the names that it removes.
            names.addAll(newNames(older, directory, first));
        }
        return names;
    }

    private List<byte[]> newNames(Side side, long directory, byte[] first) {
        List<byte[]> names = new ArrayList<>();
        Iterator<Row> children = side.tree().children(directory, first);
        while (children.hasNext() && names.size() < HELD_MAX) {
            Row child = children.next();
            if (isNew(child)) {
                names.add(Dentry.name(child.key()));
            }
        }
        return names;
    }

    private void compareAttributes(long directory, FilePath before, FilePath after) {
        Inode one = from.tree().directory(directory);
        Inode other = to.tree().directory(directory);
        boolean same = one.mode() == other.mode()
                && one.owner().equals(other.owner())
                && one.group().equals(other.group())
                && haveSameXattrs(one, other);
        if (!same) {
            add(Kind.UPDATED, other, before, after);
        }
    }

    private boolean haveSameXattrs(Inode one, Inode other) {
        Map<String, byte[]> before = from.tree().xattrs(one);
        Map<String, byte[]> after = to.tree().xattrs(other);
        return before.keySet().equals(after.keySet())
                && before.entrySet().stream()
                        .allMatch(xattr -> Arrays.equals(xattr.getValue(), after.get(xattr.getKey())));
    }

    private void compare(long directory, Name name, FilePath source, FilePath target) {
        Dentry one = from.tree().lookup(directory, name.bytes());
        Dentry other = to.tree().lookup(directory, name.bytes());
        if (one != null && other != null && one.inode() == other.inode()) {
            Inode inode = to.tree().inode(other);
            if (!one.isDirectory() && from.tree().inode(one).version() != inode.version()) {
                add(Kind.UPDATED, inode, source, target);
            }
            return;
        }
        if (one != null) {
            add(Kind.DELETED, from.tree().inode(one), source, null);
        }
        if (other != null) {
            add(Kind.CREATED, to.tree().inode(other), null, target);
        }
    }

    private static FilePath child(FilePath path, Name name) {
        return path.hasRoomFor(name) ? path.child(name) : path;
    }

    private void add(Kind kind, Inode inode, @Nullable FilePath before, @Nullable FilePath after) {
        found.add(new Found(new Difference(kind, inode.type(), inode.number(), before, after), inode.contentVersion()));
    }

    /** The differences, with a move in place of a deletion and a creation of the same inode. */
    private List<Difference> matched() {
        Map<Long, Found> deleted = new HashMap<>();
        Map<Long, Found> created = new HashMap<>();
        for (Found one : found) {
            if (one.difference().kind() == Kind.DELETED) {
                deleted.put(one.difference().inode(), one);
            } else if (one.difference().kind() == Kind.CREATED) {
                created.put(one.difference().inode(), one);
            }
        }
        List<Difference> differences = new ArrayList<>();
        for (Found one : found) {
            Difference difference = one.difference();
            Found origin = deleted.get(difference.inode());
            if (difference.kind() == Kind.CREATED && origin != null) {
                FilePath source = origin.difference().from();
                differences.add(
                        new Difference(Kind.MOVED, difference.type(), difference.inode(), source, difference.to()));
                if (difference.type() != EntryType.DIRECTORY && origin.contentVersion() != one.contentVersion()) {
                    differences.add(new Difference(
                            Kind.UPDATED, difference.type(), difference.inode(), source, difference.to()));
                }
            } else if (difference.kind() != Kind.DELETED || !created.containsKey(difference.inode())) {
                differences.add(difference);
            }
        }
        return differences;
    }

    /** Where a directory is in a state; null if it isn't below the compared one, or if the caller may not list it. */
    private @Nullable FilePath pathOf(TreeView tree, long directory) {
        Deque<Name> names = new ArrayDeque<>();
        long at = directory;
        while (at != top) {
            Inode inode = at == TreeView.ROOT ? null : tree.find(at);
            byte[] name = inode == null || !mayPass(tree, inode, directory) ? null : tree.nameOf(inode);
            if (inode == null || name == null) {
                return null;
            }
            names.addFirst(Name.of(name));
            at = inode.parent();
        }
        FilePath found = path;
        for (Name name : names) {
            found = child(found, name);
        }
        return found;
    }

    private static boolean mayPass(TreeView tree, Inode inode, long listed) {
        Permissions permissions = tree.permissions();
        return permissions.allows(inode, Permissions.SEARCH)
                && (inode.number() != listed || permissions.allows(inode, Permissions.READ));
    }
}
