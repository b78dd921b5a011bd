package io.metroon.namespace.usage;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.FileNames;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tells a caller about usage and quotas at one revision. As thread-safe as its tree. */
public record Standings(TreeView tree) {
    private static final int PAGE_MAX = 1_000;

    /** The heap that the paths of a reply may take. */
    private static final int BYTES_MAX = 2 << 20;

    /** Rows that a page reads at most, also those that it leaves out. */
    private static final int ROWS_MAX = 20_000;

    /** Whether housekeeping has entries of an earlier release left to count. */
    public static boolean isCounting(View view) {
        return view.contains(new UsageKey.Counting()) || view.contains(new UsageKey.CountingLinks());
    }

    /** How full each quota is, by its tighter limit: 1 if it is used up. Without those of deleted directories. */
    public static DoubleSummaryStatistics fullness(View view) {
        return view.scan(Table.USAGE.tagged(UsageKey.QUOTA), 1).stream()
                .map(row -> UsageKey.ofSum(row.key(), 1))
                .filter(key -> !(key instanceof UsageKey.OfDirectory of)
                        || new TreeView(view).isAttached(of.directory(), TreeView.ROOT))
                .mapToDouble(key -> Sum.of(view, key).fullness())
                .summaryStatistics();
    }

    /** Whether the sums agree with what readers see. */
    public boolean isExact() {
        return !isCounting(tree.view()) && !tree.overlay().isWriting(Overlay.NOW);
    }

    private Sum sum(RowKey key) {
        return Sum.of(tree.view(), key);
    }

    /** A sum as its quota counts it. */
    Sum withHidden(RowKey key, Sum sum) {
        return sum.isLimited() && key instanceof UsageKey.OfDirectory of
                ? sum.plus(HiddenUsage.of(tree, of.directory()))
                : sum;
    }

    private static Quota.Standing standing(Quota.Subject subject, Sum sum) {
        return new Quota.Standing(subject, sum.usage().capped(), sum.quota());
    }

    /** The usage below a directory. */
    public Usage below(long directory) {
        return sum(new UsageKey.OfDirectory(directory)).usage();
    }

    /** A directory, and those above it that have a quota. A token that is limited to a directory learns of these too: they limit it. */
    public Reply ofDirectory(FilePath path, long directory) {
        Sum own = sum(new UsageKey.OfDirectory(directory));
        List<Quota.Standing> all = new ArrayList<>(List.of(standing(new Quota.Directory(path.with(null)), own)));
        long bytes = 0;
        for (long at = directory; at != TreeView.ROOT && bytes < BYTES_MAX; ) {
            at = tree.parent(at);
            Sum above = sum(new UsageKey.OfDirectory(at));
            FilePath place = above.isLimited() ? pathOf(at) : null;
            if (place != null) {
                all.add(standing(new Quota.Directory(place), above));
                bytes += place.heapBytes();
            }
        }
        return new Reply.Standings(all, isExact(), null);
    }

    /** A page of the subdirectories that the caller may list. */
    public Reply ofSubdirectories(FilePath path, long directory, @Nullable String cursor) {
        return page(tree.children(directory, after(cursor)), Long.BYTES, row -> {
            Dentry dentry = Dentry.isDirectory(row.value()) ? Dentry.decode(row.value()) : null;
            Name name = Name.of(Dentry.name(row.key()));
            return dentry == null
                            || !path.hasRoomFor(name)
                            || !tree.permissions().mayList(tree.inode(dentry))
                    ? null
                    : standing(new Quota.Directory(path.child(name)), sum(new UsageKey.OfDirectory(dentry.inode())));
        });
    }

    public Reply ofOwners(Query.GetOwnerUsage query) {
        if (query.only() != null) {
            UsageKey.OfOwner key = new UsageKey.OfOwner(query.group(), query.only());
            if (!maySee(key)) {
                throw new RefusedException(ErrorCode.EPERM, "only superusers see the usage of other users and groups");
            }
            return new Reply.Standings(
                    List.of(standing(new Quota.Owner(key.group(), key.name()), sum(key))), isExact(), null);
        }
        return page(
                scan(query.group() ? UsageKey.GROUP : UsageKey.USER, query.cursor()),
                1,
                row -> visible(UsageKey.ofSum(row.key(), 0)));
    }

    public Reply quotas(@Nullable String cursor) {
        return page(scan(UsageKey.QUOTA, cursor), 1, row -> visible(UsageKey.ofSum(row.key(), 1)));
    }

    private Iterator<Row> scan(char kind, @Nullable String cursor) {
        return tree.view()
                .scan(
                        Table.USAGE,
                        new ByteWriter(32).int8(kind).raw(after(cursor)).toBytes(),
                        1);
    }

    private static byte[] after(@Nullable String cursor) {
        try {
            byte[] last = cursor == null ? null : Base64.getUrlDecoder().decode(cursor);
            return last == null ? new byte[0] : Arrays.copyOf(last, last.length + 1);
        } catch (IllegalArgumentException e) {
            throw Checks.invalid("invalid cursor; list again without one");
        }
    }

    private Reply page(Iterator<Row> rows, int prefixBytes, Function<Row, Quota.@Nullable Standing> standingOf) {
        List<Quota.Standing> found = new ArrayList<>();
        byte[] last = {};
        long bytes = 0;
        for (int visited = 0;
                visited < ROWS_MAX && bytes < BYTES_MAX && found.size() < PAGE_MAX && rows.hasNext();
                visited++) {
            Row row = rows.next();
            Quota.Standing standing = standingOf.apply(row);
            if (standing != null) {
                found.add(standing);
                bytes += standing.subject() instanceof Quota.Directory directory
                        ? directory.path().heapBytes()
                        : 0;
            }
            last = row.key();
        }
        String cursor = rows.hasNext()
                ? Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(Arrays.copyOfRange(last, prefixBytes, last.length))
                : null;
        return new Reply.Standings(found, isExact(), cursor);
    }

    private Quota.@Nullable Standing visible(RowKey key) {
        if (key instanceof UsageKey.OfOwner owner) {
            return maySee(owner) ? standing(new Quota.Owner(owner.group(), owner.name()), sum(key)) : null;
        }
        long directory = ((UsageKey.OfDirectory) key).directory();
        FilePath path = pathOf(directory);
        Permissions permissions = tree.permissions();
        boolean known = path != null
                && tree.isWithin(directory, permissions.scope())
                && permissions.mayList(directory, permissions.scope());
        return path != null && known ? standing(new Quota.Directory(path), sum(key)) : null;
    }

    private boolean maySee(UsageKey.OfOwner owner) {
        Caller caller = tree.permissions().caller();
        return caller == null
                || tree.permissions().isOperator()
                || (owner.group() ? caller.isIn(owner.name()) : caller.user().equals(owner.name()));
    }

    /** Null for a directory that is deleted, or deeper than a path can name. */
    public @Nullable FilePath pathOf(long directory) {
        Deque<Name> names = new ArrayDeque<>();
        int bytes = 0;
        for (long at = directory; at != TreeView.ROOT; ) {
            Inode inode = tree.find(at);
            byte[] name = inode == null ? null : tree.nameOf(inode);
            if (inode == null || name == null) {
                return null;
            }
            names.push(Name.of(name));
            bytes += name.length + 1;
            at = inode.parent();
        }
        return names.size() > FilePath.DEPTH_MAX || bytes > FilePath.BYTES_MAX
                ? null
                : new FilePath(List.copyOf(names));
    }

    /** Requires that a file of a size would exceed no quota at a place: EDQUOT. Leaves to the write what it can't be sure of. */
    public void requireRoom(LookupResult place, long size) {
        requireRoom(place, size, false);
    }

    /** The same for an object. It is a new file, with the owner and group of the old one only if the caller may give these. */
    public void requireRoomForObject(LookupResult place, long size) {
        requireRoom(place, size, true);
    }

    private void requireRoom(LookupResult place, long size, boolean isNew) {
        Inode file = place.dentry() == null ? null : tree.inode(place.dentry());
        Usage whole = Usage.of(EntryType.FILE, size);
        Usage growth = file == null ? whole : Usage.NONE.plusBytes(size - file.size());
        // The place of a file with several names may be one of its ForeignNames.
        for (long at = file != null && file.isLinked() && !isNew ? 0 : place.directory(); at != 0; ) {
            RowKey key = new UsageKey.OfDirectory(at);
            requireRoomIn(key, growth);
            at = sum(key).parent();
        }
        Permissions caller = tree.permissions();
        if (file != null && (!isNew || caller.isOwner(file))) {
            requireRoomIn(new UsageKey.OfOwner(false, file.owner()), growth);
        } else if (!caller.isSuperuser()) {
            // The request may name another group, and that of a superuser another owner.
            requireRoomIn(new UsageKey.OfOwner(false, caller.user()), whole);
        }
        if (file != null && (!isNew || caller.isMember(file.group()))) {
            requireRoomIn(new UsageKey.OfOwner(true, file.group()), growth);
        }
    }

    private void requireRoomIn(RowKey key, Usage growth) {
        requireWithin(key, sum(key).plus(growth), growth);
    }

    /**
     * By how many bytes an open file can grow at least. 0 if there are too many directories above its names to tell.
     *
     * @param place to which its handle leads
     * @param level the feature level in force
     */
    public long room(LookupResult place, Inode file, int level) {
        if (!tree.view().contains(new UsageKey.Quotas())) {
            return Long.MAX_VALUE;
        }
        long room = Math.min(
                sum(new UsageKey.OfOwner(false, file.owner())).room(tree.overlay()),
                sum(new UsageKey.OfOwner(true, file.group())).room(tree.overlay()));
        if (Feature.HIDDEN_USAGE.isIn(level) && !place.hasPath()) {
            room = Math.min(room, HiddenUsage.room(tree, place, file, payer -> {
                RowKey key = new UsageKey.OfDirectory(payer);
                return withHidden(key, sum(key)).room(tree.overlay());
            }));
        }
        int rows = 0;
        for (LookupResult name : new FileNames(tree.view()).of(FilePath.ROOT, file.number())) {
            for (long at = name.directory(); at != 0; ) {
                if (++rows > FilePath.DEPTH_MAX) {
                    return 0;
                }
                Sum above = sum(new UsageKey.OfDirectory(at));
                // All names may be below this directory, and each counts.
                room = Math.min(
                        room, withHidden(new UsageKey.OfDirectory(at), above).room(tree.overlay()) / file.nlink());
                at = above.parent();
            }
        }
        return room;
    }

    /** Requires that a sum which has grown by so much is within its quota: EDQUOT. */
    void requireWithin(RowKey key, Sum sum, Usage growth) {
        Sum.Excess excess = sum.isLimited() ? withHidden(key, sum).excess(growth, tree.overlay()) : null;
        if (excess != null) {
            throw refused(key, excess).exceeding(excess.limit());
        }
    }

    private RefusedException refused(RowKey key, Sum.Excess excess) {
        if (key instanceof UsageKey.OfOwner owner) {
            return new RefusedException(
                    ErrorCode.EDQUOT,
                    "the quota of " + (owner.group() ? "group " : "user ") + owner.name() + " " + excess);
        }
        long directory = ((UsageKey.OfDirectory) key).directory();
        FilePath path = pathOf(directory);
        // Another name of the file may be in a directory that the caller doesn't know.
        return path != null && tree.permissions().reaches(directory)
                ? Checks.refused(ErrorCode.EDQUOT, path, "the quota of this directory " + excess)
                : new RefusedException(ErrorCode.EDQUOT, "the quota of a directory " + excess);
    }

    /** The quota of a directory itself. */
    public Quota quotaOf(long directory) {
        return sum(new UsageKey.OfDirectory(directory)).quota();
    }

    /** The quota of a user. */
    public Quota quotaOf(String user) {
        return sum(new UsageKey.OfOwner(false, user)).quota();
    }

    /** The directories that have a quota, also deleted ones. */
    public Stream<Long> limitedDirectories() {
        return tree.view().scan(new UsageKey.Limited(new UsageKey.OfDirectory(0)), 2).stream()
                .map(Row::lastKeyNumber);
    }

    /** Whether a directory has a quota of its own. */
    public boolean isLimited(long directory) {
        return sum(new UsageKey.OfDirectory(directory)).isLimited();
    }

    /** Whether a user or group has a quota. */
    public boolean isLimited(boolean group, String name) {
        return sum(new UsageKey.OfOwner(group, name)).isLimited();
    }

    /** Whether the caller could add so much below these directories, the nearest first, under any owner and group that it can name. */
    public boolean hasRoom(List<Long> directories, Usage growth) {
        if (!tree.view().contains(new UsageKey.Quotas())) {
            return true;
        }
        List<RowKey> keys = new ArrayList<>();
        directories.forEach(directory -> keys.add(new UsageKey.OfDirectory(directory)));
        Caller caller = tree.permissions().caller();
        if (caller == null || tree.permissions().isSuperuser()) {
            for (boolean group : List.of(false, true)) {
                tree.view()
                        .scan(new UsageKey.Limited(new UsageKey.OfOwner(group, "")), 2)
                        .forEachRemaining(row -> keys.add(UsageKey.ofSum(row.key(), 1)));
            }
        } else {
            keys.add(new UsageKey.OfOwner(false, caller.user()));
            keys.add(new UsageKey.OfOwner(
                    true, tree.directory(directories.get(0)).group()));
            caller.groups().forEach(group -> keys.add(new UsageKey.OfOwner(true, group)));
        }
        return keys.stream()
                .allMatch(key -> withHidden(key, sum(key)).plus(growth).excess(growth, tree.overlay()) == null);
    }
}
