package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.store.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a path as POSIX does. Symlinks among the parents are followed, relative ones from their directory. In the
 * text of a symlink {@code .} and {@code ..} work as usual, {@code ..} of the root is the root, and a trailing slash
 * requires a directory. The caller needs the right to search every directory on the way. If the token is limited to a
 * directory, the way may lead outside, but what it ends at must be below.
 *
 * <p>The name {@code .snapshot} leads to the snapshots of a directory. There a relative symlink stays in its snapshot, while an absolute
 * one, and {@code ..} at the top, lead to the current tree.
 * <p>A path with an {@link Anchor.Inode} is stale unless it passes that inode. One with an {@link Anchor.Handle} is not walked at all.
 *
 * <p>Follows at most {@link Limits#linksFollowedMax()} symlinks. Without {@code Feature.PATH_BOUNDS} entries can get
 * deeper than {@link FilePath#DEPTH_MAX}; such entries are reachable only through a symlink, or after a move.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class PathWalk {
    private static final byte[] SNAPSHOTS = ".snapshot".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] DOT = {'.'};
    private static final byte[] DOT_DOT = {'.', '.'};

    private final FilePath path;
    private final int linksMax;
    private final BeforeLookup beforeLookup;
    private final UnaryOperator<LookupResult> missing;
    private final @Nullable PathRights rights;
    private PathGuard guard = PathGuard.NONE;
    private int linksFollowed;
    private int linkNesting;
    private int depth;
    /** Compared by identity, since a symlink's text may have an equal name. */
    private byte[] nameAtDepth = {};

    private TreeView tree;

    private Permissions permissions;
    private Found last;

    /** Lets a command prepare each name on the way. */
    interface BeforeLookup {
        void accept(long directory, byte[] name);
    }

    PathWalk(
            TreeView tree,
            FilePath path,
            int linksMax,
            BeforeLookup beforeLookup,
            UnaryOperator<LookupResult> missing) {
        this.tree = tree;
        this.permissions = tree.permissions();
        this.path = path;
        this.linksMax = linksMax;
        this.beforeLookup = beforeLookup;
        this.missing = missing;
        rights = path.anchor() instanceof Anchor.Inode anchor && anchor.rights() != 0
                ? new PathRights(anchor.rights())
                : null;
        last = new Found(tree, LookupResult.itself(path, TreeView.ROOT));
    }

    /**
     * Where a path leads.
     *
     * @param tree the current one, or that of a snapshot; for all further questions about the entry
     */
    public record Found(TreeView tree, LookupResult place) {
        /** The inode of the entry, which must exist. */
        public Inode inode() {
            return tree.inode(Checks.requireDentry(place));
        }

        /** The number of the entry, which must exist. */
        public long number() {
            return Checks.requireDentry(place).inode();
        }

        public boolean isInSnapshot() {
            return tree != tree.today();
        }

        /** The attributes of the entry, which must exist. A snapshot shows the live numbers, so they tell if only a symlink has led there. */
        public Stat stat(FilePath path, Inode entry) {
            Stat stat = tree.stat(path, entry);
            boolean linked = isInSnapshot()
                    && tree.today().has(Feature.SNAPSHOT_LINKS)
                    && path.names().stream().noneMatch(name -> Arrays.equals(name.bytes(), SNAPSHOTS));
            return linked ? stat.asLinkedIntoSnapshot() : stat;
        }
    }

    /**
     * Resolves a path for reading.
     *
     * @param follow whether to follow a symlink in the last component
     * @throws RefusedException ENOENT, ENOTDIR, ELOOP or ENAMETOOLONG with the component that failed; the last
     *     component may be missing
     */
    public static Found find(TreeView tree, FilePath path, boolean follow, int linksMax) {
        return new PathWalk(tree, path, linksMax, (directory, name) -> {}, UnaryOperator.identity()).walk(follow);
    }

    /** The same under a guard. */
    public static Found find(TreeView tree, FilePath path, boolean follow, int linksMax, PathGuard guard) {
        return new PathWalk(tree, path, linksMax, (directory, name) -> {}, UnaryOperator.identity())
                .walk(follow, guard);
    }

    /** The same, or the file of a handle. */
    public static Found findFile(TreeView tree, FilePath path, boolean follow, int linksMax) {
        if (!(path.anchor() instanceof Anchor.Handle handle)) {
            return find(tree, path, follow, linksMax);
        }
        long number = tree.permissions().requireHandle(handle).inode();
        LookupResult place = new FileNames(tree.view()).first(path, number);
        Dentry shown = place.name() == null ? null : tree.lookup(place.directory(), place.name());
        if (shown != null && shown.inode() == number) {
            return new Found(tree, place.with(shown));
        }
        // It has no name, or a pending restore takes that away. An earlier one may have changed it before.
        for (View entries :
                place.name() == null ? List.<View>of() : tree.overlay().entriesBefore(tree.view())) {
            TreeView earlier = new TreeView(tree.view(), entries);
            earlier.serve(tree.principal());
            Dentry last = earlier.find(place.directory()) == null
                    ? null
                    : earlier.lookup(place.directory(), Checks.requireName(place));
            if (last != null && last.inode() == number) {
                return new Found(earlier, place.with(last));
            }
        }
        TreeView stored = new TreeView(tree.view());
        stored.serve(tree.principal());
        return new Found(stored, place);
    }

    Found walk(boolean follow, PathGuard told) {
        guard = told;
        Found found = walk(follow);
        if (!found.isInSnapshot()) {
            guard.ended(found.place());
        }
        return found;
    }

    /** Outside the caller's scope nothing tells whether a name exists. */
    Found walk(boolean follow) {
        if (path.anchor() instanceof Anchor.Handle) {
            throw Checks.invalid("this operation needs a path, not a handle");
        }
        try {
            LookupResult place = walkPath(follow);
            if (permissions.cover(place)) {
                return new Found(tree, place);
            }
        } catch (RefusedException e) {
            if (last.tree().permissions().cover(last.place())) {
                throw e;
            }
        }
        throw permissions.denied(path);
    }

    private void enter(TreeView next) {
        if (next != tree) {
            tree = next;
            permissions = next.permissions();
        }
    }

    private LookupResult walkPath(boolean follow) {
        LookupResult place = anchored(LookupResult.itself(path, TreeView.ROOT));
        List<Name> names = path.names();
        for (int i = 0; i < names.size(); i++) {
            long directory = enter(place);
            depth = i + 1;
            nameAtDepth = names.get(i).bytes();
            place = anchored(step(directory, nameAtDepth, false, place.named()));
            if (place.isSymlink() && (follow || depth < names.size())) {
                place = followLink(place);
            }
        }
        return place;
    }

    /** Requires that the names so far agree with the anchor. */
    private LookupResult anchored(LookupResult place) {
        if (path.anchor() instanceof Anchor.Inode anchor && depth <= anchor.depth()) {
            Dentry dentry = place.dentry();
            if (dentry == null
                    || !(depth < anchor.depth()
                            ? dentry.isDirectory() || place.isSymlink()
                            : isInode(dentry, anchor.number()))) {
                throw refused(ErrorCode.ESTALE, "the path doesn't lead to inode " + anchor.number());
            }
            if (rights != null
                    && !(rights.endWithin(anchor.depth()) && rights.pass(depth, tree.inode(dentry), this::aclOf))) {
                throw refused(ErrorCode.ECONDITION, "the rights on the path are not those of the anchor");
            }
        }
        return place;
    }

    private byte[] aclOf(Inode entry) {
        return tree.xattrs(entry).getOrDefault(Acl.ACCESS, new byte[0]);
    }

    private boolean isInode(Dentry dentry, long number) {
        return tree.inode(dentry).shownNumber() == number;
    }

    private LookupResult step(long directory, byte[] name, boolean follow, @Nullable LookupResult above) {
        beforeLookup.accept(directory, name);
        LookupResult place = new LookupResult(path, directory, name, tree.lookup(directory, name), above);
        if (place.dentry() == null) {
            return Arrays.equals(name, SNAPSHOTS) ? enterSnapshots(place) : place;
        }
        enter(tree.below(name));
        if (place.dentry().isDirectory() && tree == tree.today()) {
            guard.reached(path, place.dentry().inode());
        }
        return follow && place.isSymlink() ? followLink(place) : place;
    }

    private LookupResult enterSnapshots(LookupResult place) {
        if (tree.reservesSnapshots()) {
            throw refused(ErrorCode.EPERM, "snapshots are read-only, and \".snapshot\" is reserved for them");
        }
        long directory = place.directory();
        TreeView snapshots = tree.snapshotsOf(directory);
        if (snapshots == null) {
            return place;
        }
        enter(snapshots);
        return place.with(new Dentry(directory, EntryType.DIRECTORY));
    }

    private LookupResult followLink(LookupResult link) {
        if (++linksFollowed > linksMax) {
            throw refused(
                    ErrorCode.ELOOP, linksMax == 0 ? "is a symlink" : "more than " + linksMax + " symlinks on the way");
        }
        byte[] text = Checks.requireTarget(tree.inode(Checks.requireDentry(link)));
        boolean absolute = text[0] == '/';
        enter(absolute ? tree.today() : tree);
        LookupResult place = absolute
                ? LookupResult.itself(path, TreeView.ROOT)
                : LookupResult.itself(path, link.directory(), link.above());
        linkNesting++;
        for (byte[] component : split(text)) {
            place = linkStep(enter(place), component, place.named());
        }
        if (text[text.length - 1] == '/') {
            place = LookupResult.itself(path, requireDirectory(place), place.named());
        }
        linkNesting--;
        return place;
    }

    private LookupResult linkStep(long directory, byte[] component, @Nullable LookupResult above) {
        if (Arrays.equals(component, DOT)) {
            return LookupResult.itself(path, directory, above);
        }
        if (Arrays.equals(component, DOT_DOT)) {
            long parent = tree.parent(directory);
            enter(tree.above(directory));
            return LookupResult.itself(path, parent, above == null ? null : above.above());
        }
        if (component.length > Name.BYTES_MAX) {
            throw refused(ErrorCode.ENAMETOOLONG, "a symlink leads through a name of " + component.length + " bytes");
        }
        return step(directory, component, true, above);
    }

    /** The directory in which the next name is looked up. Without the right to, nothing tells whether the name exists. */
    private long enter(LookupResult place) {
        long directory = requireDirectory(place);
        if (!permissions.maySearch(directory)) {
            throw permissions.denied(path.prefix(depth));
        }
        last = new Found(tree, place);
        return directory;
    }

    private long requireDirectory(LookupResult place) {
        // Creates only parents that are in the path itself, not the missing target of a symlink.
        Dentry dentry = isMissingParent(place) ? missing.apply(place).dentry() : place.dentry();
        if (dentry == null) {
            throw refused(ErrorCode.ENOENT, "no such directory");
        }
        if (!dentry.isDirectory()) {
            throw refused(ErrorCode.ENOTDIR, "not a directory");
        }
        return dentry.inode();
    }

    private boolean isMissingParent(LookupResult place) {
        return place.dentry() == null && linkNesting == 0 && place.name() == nameAtDepth;
    }

    private RefusedException refused(ErrorCode code, String detail) {
        FilePath failed = path.prefix(depth);
        return RefusedException.at(code, failed, failed + ": " + detail);
    }

    /** The components of a symlink's text. */
    private static List<byte[]> split(byte[] text) {
        List<byte[]> components = new ArrayList<>();
        int start = 0;
        for (int i = 0; i <= text.length; i++) {
            if (i == text.length || text[i] == '/') {
                if (i > start) {
                    components.add(Arrays.copyOfRange(text, start, i));
                }
                start = i + 1;
            }
        }
        return components;
    }
}
