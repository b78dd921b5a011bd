package io.metroon.namespace.version;

import io.metroon.namespace.Command;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives old versions at and below a path their entries back, as new inodes. For one command; apply thread only. */
public record VersionWriter(Tree tree, PathHistory history, LockRules locks, VersionedPath root) {
    /**
     * The place of a version. Directories that are missing on the way are made.
     *
     * @param clear removes what has the name of such a directory, or refuses
     */
    public LookupResult open(OldVersion version, Consumer<LookupResult> clear) {
        FilePath path = Objects.requireNonNull(root.pathOf(version));
        LookupResult place = current(root.place());
        int depth = root.depth() - root.rest().size();
        for (Name name : Stream.concat(root.rest().stream(), root.namesTo(version).stream())
                .toList()) {
            if (place.dentry() == null || !place.dentry().isDirectory()) {
                if (place.dentry() != null) {
                    clear.accept(place);
                }
                place = place.with(makeParent(current(place), version, depth).dentry());
            }
            place = child(path, place, name.bytes());
            depth++;
        }
        return place;
    }

    /** A name in the directory at a place. */
    public LookupResult child(FilePath path, LookupResult directory, byte[] name) {
        long number = Checks.requireDirectory(directory).inode();
        tree.overlay().copyUp(tree, number, name);
        return new LookupResult(path, number, name, tree.lookup(number, name), directory.named());
    }

    /** A place with the entry that it has by now. */
    public LookupResult current(LookupResult place) {
        return place.name() == null
                ? place
                : new LookupResult(
                        place.path(),
                        place.directory(),
                        place.name(),
                        tree.lookup(place.directory(), place.name()),
                        place.above());
    }

    /** It has the rights that kept others from the version; without any, those of the last directory there, or of its parent. That one gives the default ACL too. */
    private Inode makeParent(LookupResult place, OldVersion version, int depth) {
        requireAddable(place);
        String key = Stream.of(version.key().split("/", -1)).limit(depth).collect(Collectors.joining("/", "", "/"));
        OldVersion last = new Versions(tree).of(version.top(), key).peek();
        TreeView view = last == null ? tree : last.in(tree);
        Inode model = last == null ? tree.directory(place.directory()) : last.inode();
        Inode.Draft draft = tree.create(EntryType.DIRECTORY);
        version.closed()
                .at(depth)
                .orElseGet(() -> ClosedParents.Rights.of(view, model, depth))
                .applyTo(draft, view.xattrs(model).get(Acl.DEFAULT));
        draft.owner = tree.permissions().isSuperuser()
                ? draft.owner
                : tree.permissions().user();
        return tree.link(place, draft);
    }

    /** Whether the caller owns the directory of a place. It may have come back read-only, and its owner could change that. */
    public boolean isInOwnDirectory(LookupResult place) {
        Permissions caller = tree.permissions();
        return caller.isOwner(tree.directory(place.directory()))
                && (caller.scope() == TreeView.ROOT || tree.isWithin(place.directory(), caller.scope()));
    }

    private void requireAddable(LookupResult place) {
        if (!isInOwnDirectory(place)) {
            tree.permissions().requireAddable(place);
        }
        locks.requireNamesUnlocked(place.path(), place.directory());
    }

    /** Gives a free name the entry of an old version, as a new version. Names of one file are linked again. */
    public void copy(OldVersion version, LookupResult place, SortedMap<String, byte[]> xattrs) {
        requireAddable(place);
        Inode old = version.inode();
        HardLinks links = new HardLinks(tree, version.top());
        LookupResult other = version.storage().linked() ? links.find(place.path(), old) : null;
        Inode made = other != null && isLinkable(other, old)
                ? tree.link(other, tree.inode(Checks.requireDentry(other)), place)
                : tree.link(place, draft(version, place.path(), xattrs));
        if (version.storage().linked()) {
            links.note(old, place, made);
        }
        if (old.isDirectory()) {
            history.store().restoreQuota(version, made.number());
        }
        noteSource(version, place, made);
    }

    private boolean isLinkable(LookupResult other, Inode old) {
        Inode file = tree.inode(Checks.requireDentry(other));
        return file.nlink() < Command.Link.NAMES_MAX
                && file.owner().equals(old.owner())
                && tree.isWithin(other.directory(), tree.permissions().scope());
    }

    /** Gives the directory that has taken the place of an old one its attributes. */
    public void copyAttributes(OldVersion version, LookupResult place, SortedMap<String, byte[]> xattrs) {
        Inode directory = tree.inode(Checks.requireDirectory(place));
        tree.permissions().requireOwner(place.path(), directory);
        locks.requireUnlocked(place);
        Position position = Objects.requireNonNull(Position.of(tree, place, history.store()::isTop));
        history.end(position, place, directory, Tree.Fate.UNDECIDED);
        history.begin(position, place, EntryType.DIRECTORY);
        // A quota of today stays, since an owner must not raise it.
        if (!new Standings(tree).isLimited(directory.number())) {
            history.store().restoreQuota(version, directory.number());
        }
        noteSource(
                version, place, tree.update(place, directory, draft -> setAttributes(draft, version.inode(), xattrs)));
    }

    private void noteSource(OldVersion version, LookupResult place, Inode made) {
        VersionInfo info = new Versions(tree).head(version.top(), place, made).info();
        history.store()
                .saveHead(
                        version.top(),
                        place,
                        new Head(info, 0, false, version.info().sinceNanos(), version.untilNanos()));
    }

    /** Makes an old version of a file the current one of a free name, with its id, time and lock, as S3 does when the newer ones are removed. */
    public void revive(OldVersion version, LookupResult place, SortedMap<String, byte[]> xattrs) {
        requireAddable(place);
        Inode.Draft draft = draft(version, place.path(), xattrs);
        if (!tree.permissions().isSuperuser()) {
            // It may be another's program that was replaced for a flaw.
            draft.mode &= 0777;
            xattrs.remove("security.capability");
            draft.setXattrs(xattrs);
        }
        draft.arrivedNanos = version.info().writtenNanos();
        history.revive(version, place, () -> tree.link(place, draft));
    }

    private Inode.Draft draft(OldVersion version, FilePath path, SortedMap<String, byte[]> xattrs) {
        Inode old = version.inode();
        TreeView then = version.in(tree);
        Inode.Draft draft = tree.create(old.type());
        draft.target = old.target();
        draft.device = old.device();
        if (old.isChunked()) {
            new AttributeRules(tree).setChunked(draft, tree.extents().copy(old.chunks()));
        } else if (old.isFile()) {
            new AttributeRules(tree).restore(path, draft, old, then.content(old));
        }
        draft.setLayout(then.layout(old));
        xattrs.computeIfPresent(
                ObjectInfo.XATTR,
                (name, info) -> ObjectInfo.decode(info, old.contentVersion()).encode(draft.contentVersion));
        setAttributes(draft, old, xattrs);
        return draft;
    }

    private static void setAttributes(Inode.Draft draft, Inode old, SortedMap<String, byte[]> xattrs) {
        draft.mode = old.mode();
        draft.owner = old.owner();
        draft.group = old.group();
        draft.atimeNanos = old.atimeNanos();
        draft.mtimeNanos = old.mtimeNanos();
        draft.setXattrs(xattrs);
    }
}
