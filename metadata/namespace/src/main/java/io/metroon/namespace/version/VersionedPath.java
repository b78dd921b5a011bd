package io.metroon.namespace.version;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.version.VersionInfo;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A path at or below a top, which need not exist, and what the caller may do with the versions there.
 *
 * <p>A version is reached through the directories that it had, and through those that have their names today. So whoever closes a directory closes
 * its past too. For one query or command.
 *
 * @param place its entry, or the first name on its way that is no directory
 * @param rest the names behind that one
 * @param position of the directory of that place, or of the top if the path is that
 * @param key without a slash at its end; empty for the top
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public record VersionedPath(
        TreeView tree, FilePath path, LookupResult place, List<Name> rest, Position position, String key) {
    /**
     * Null if no versions are kept there.
     *
     * @param walk resolves a path without following a symlink at its end
     */
    public static @Nullable VersionedPath find(FilePath path, Function<FilePath, PathWalk.Found> walk) {
        PathWalk.Found found;
        try {
            found = walk.apply(path);
        } catch (RefusedException refusal) {
            if (!Set.of(ErrorCode.ENOENT, ErrorCode.ENOTDIR, ErrorCode.ELOOP).contains(refusal.code())) {
                throw refusal;
            }
            found = walk.apply(Objects.requireNonNull(refusal.path()));
        }
        TreeView tree = found.tree();
        LookupResult place = found.place();
        if (found.isInSnapshot() || !tree.has(Feature.VERSIONS)) {
            return null;
        }
        Versions versions = new Versions(tree);
        if (place.dentry() != null
                && place.dentry().isDirectory()
                && versions.isTop(place.dentry().inode())) {
            return new VersionedPath(
                    tree,
                    path,
                    place,
                    List.of(),
                    Position.ofTop(tree, place.dentry().inode()),
                    "");
        }
        Position position = place.name() == null ? null : Position.of(tree, place, versions::isTop);
        if (position == null) {
            return null;
        }
        List<Name> rest =
                path.names().subList(place.path().names().size(), path.names().size());
        StringBuilder key = new StringBuilder(position.key(Checks.requireName(place), EntryType.FILE));
        rest.forEach(name -> key.append('/').append(ObjectKey.text(name.bytes())));
        return new VersionedPath(tree, path, place, rest, position, key.toString());
    }

    /** As {@link #find}, but refuses with ENODATA. */
    public static VersionedPath require(FilePath path, Function<FilePath, PathWalk.Found> walk) {
        VersionedPath found = find(path, walk);
        if (found == null) {
            throw Checks.refused(ErrorCode.ENODATA, path, "no directory keeps versions here");
        }
        return found;
    }

    /** As {@link #require}, for a command. */
    public static VersionedPath open(Tree tree, FilePath path) {
        return require(path, some -> tree.open(tree, some, false, UnaryOperator.identity()));
    }

    public long top() {
        return position.top();
    }

    /** Its entry; null if it has none. */
    public @Nullable Inode entry() {
        return place.dentry() == null || !rest.isEmpty() ? null : tree.inode(place.dentry());
    }

    /** The directories below the top that it reaches through a symlink, the deepest first. */
    public List<LookupResult> linkedDirectories() {
        List<LookupResult> linked = new ArrayList<>();
        int at = place.path().names().size() - 1;
        for (LookupResult real = place; !key.isEmpty() && real.directory() != top(); ) {
            real = Objects.requireNonNull(real.above());
            at--;
            // By identity, as in the walk: a symlink's text may have an equal name.
            if (!linked.isEmpty()
                    || at < 0
                    || real.name() != path.names().get(at).bytes()) {
                linked.add(real);
            }
        }
        return linked;
    }

    /** How many names the key has. */
    int depth() {
        return key.isEmpty() ? 0 : position.depth() + 1 + rest.size();
    }

    /** The old versions at and below it, from a {@link #cursorAfter} on. */
    public Lookahead<OldVersion> versions(byte[] cursor) {
        String from = key + ObjectKey.text(cursor);
        Lookahead<OldVersion> own = new Versions(tree).scan(top(), key + '\0', from);
        Lookahead<OldVersion> below = new Versions(tree).scan(top(), key.isEmpty() ? "" : key + '/', from);
        return new Lookahead<>() {
            @Override
            protected @Nullable OldVersion advance() {
                return own.hasNext() ? own.next() : below.hasNext() ? below.next() : null;
            }
        };
    }

    public byte[] cursorAfter(OldVersion version) {
        return ObjectKey.bytes(version.successor().substring(key.length()));
    }

    /** An old version of this path that the caller reaches: ENOENT. */
    public OldVersion require(long id) {
        OldVersion version = new Versions(tree).find(top(), key, id);
        if (version == null || !reaches(version)) {
            throw Checks.refused(ErrorCode.ENOENT, path, "has no old version " + id);
        }
        return version;
    }

    /** The names from this path down to a version. */
    public List<Name> namesTo(OldVersion version) {
        return Stream.of(version.key().substring(key.length()).split("/", -1))
                .filter(name -> !name.isEmpty())
                .map(name -> Name.owning(ObjectKey.bytes(name)))
                .toList();
    }

    /** The path of a version at or below this one; null if that is too long, since the top has moved. */
    public @Nullable FilePath pathOf(OldVersion version) {
        try {
            return new FilePath(Stream.concat(path.names().stream(), namesTo(version).stream())
                    .toList());
        } catch (RefusedException tooLong) {
            return null;
        }
    }

    /** Whether the caller may know of a version at or below this path. */
    public boolean reaches(OldVersion version) {
        Permissions permissions = tree.permissions();
        Caller caller = permissions.caller();
        if (caller == null || permissions.isSuperuser()) {
            return true;
        }
        Dentry today = rest.isEmpty() && place.dentry() != null && place.name() != null
                ? tree.lookup(place.directory(), place.name())
                : place.dentry();
        for (Name name : namesTo(version)) {
            if (today == null || !today.isDirectory()) {
                break;
            }
            if (!permissions.mayList(tree.inode(today))) {
                return false;
            }
            today = tree.lookup(today.inode(), name.bytes());
        }
        return version.closed().admit(caller, depth()) && lastDirectoriesAdmit(version);
    }

    /** A directory that was closed stays so when it is deleted or moved. */
    private boolean lastDirectoriesAdmit(OldVersion version) {
        return new Versions(tree).formerParents(version).entrySet().stream().allMatch(parent -> {
            Permissions then = parent.getValue().in(tree).permissions();
            Inode directory = parent.getValue().inode();
            return parent.getKey() < depth() ? then.allows(directory, Permissions.SEARCH) : then.mayList(directory);
        });
    }

    /** Requires the right to remove or lock a version: its maker's, its owner's or that of the top's owner. Other writers can only add to the history. */
    public void requireManageable(VersionInfo info, Inode inode) {
        tree.permissions().require(path, isManageable(info, inode));
    }

    public boolean isManageable(VersionInfo info, Inode inode) {
        Permissions caller = tree.permissions();
        return caller.isOwner(inode) || caller.user().equals(info.user()) || caller.isOwner(tree.directory(top()));
    }
}
