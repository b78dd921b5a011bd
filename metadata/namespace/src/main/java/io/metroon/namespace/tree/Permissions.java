package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.DirectoryMarks;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the caller of the current command or query may do: the permission checks of Linux (path_resolution(7)), decided
 * from the tree and the caller alone, so that all replicas decide alike. EACCES means that the permission bits don't
 * allow it, EPERM that only the owner may do it. The system, which is no caller, may do everything.
 *
 * <p>Superusers are {@value Caller#ROOT} and the members of the group in the extended attribute {@value #SUPERUSERS} of the
 * root directory, which only superusers can set.
 *
 * @param tree the entries
 * @param caller absent for the system
 * @param scope the inode below which everything must be that the caller reaches: that of the token
 * @param ofObjects whether the caller writes through S3, which can't change the rights of the directories that its puts make. Who may write the parent
 *     of such a directory today may then write it too, and nobody else but its owner
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public record Permissions(TreeView tree, @Nullable Caller caller, long scope, boolean ofObjects) {
    public static final int READ = 4;
    public static final int WRITE = 2;
    public static final int SEARCH = 1;

    /** The attribute of the root directory that names the group of superusers. */
    public static final String SUPERUSERS = "trusted.superusers";

    private static final String TRUSTED = "trusted.";
    private static final String SECURITY = "security.";
    static final int SET_USER = 04000;
    static final int SET_GROUP = 02000;
    static final int GROUP_EXECUTES = 010;
    private static final int STICKY = 01000;
    private static final int GROUP_CLASS = 070;

    public static boolean has(int bits, int wanted) {
        return (bits & wanted) == wanted;
    }

    /** Whether an entry's permissions allow all of the wanted: {@link #READ}, {@link #WRITE}, {@link #SEARCH}. */
    public boolean allows(Inode entry, int wanted) {
        Inode inode = has(wanted, WRITE) ? decidingWrites(entry) : entry;
        return caller == null
                || (grants(caller, tree, inode, wanted) && grantsToday(caller, inode, wanted))
                || isSuperuser();
    }

    /** The same caller, writing through S3. */
    public Permissions forObjects() {
        return new Permissions(tree, caller, scope, true);
    }

    /** The entry whose rights say who may write this one. */
    private Inode decidingWrites(Inode entry) {
        Inode at = entry;
        while (ofObjects && at.isDirectory() && !isOwner(at) && followsParent(at)) {
            at = tree.directory(at.parent());
        }
        return at;
    }

    /** Whether a put has made a directory, and nobody has chosen its rights, not by a default ACL either. */
    public boolean followsParent(Inode directory) {
        Map<String, byte[]> xattrs = tree.xattrs(directory);
        return directory.parent() != TreeView.ROOT
                && xattrs.containsKey(DirectoryMarks.MADE)
                && !xattrs.containsKey(Acl.DEFAULT)
                && Arrays.equals(
                        xattrs.get(DirectoryMarks.MADE),
                        DirectoryMarks.checksum(directory.mode(), directory.owner(), directory.group(), xattrs));
    }

    /** Whoever closes a directory closes it in its snapshots too. */
    private boolean grantsToday(Caller who, Inode inode, int wanted) {
        TreeView today = tree.newest();
        if (today == tree || !inode.isDirectory()) {
            return true;
        }
        if (tree.has(Feature.STRICT_RIGHTS)) {
            Inode successor = tree.successors().of(inode);
            return successor == null || grants(who, today, successor, wanted);
        }
        Inode now = today.find(inode.number());
        return now == null || grants(who, today, now, wanted) || !today.hasPath(now.number());
    }

    private static boolean grants(Caller who, TreeView tree, Inode inode, int wanted) {
        // An owner's rights don't depend on the list.
        Acl acl = who.user().equals(inode.owner()) ? null : effectiveAcl(tree, inode);
        return grants(who, inode, acl, wanted);
    }

    /** The list that counts for an entry. As in Linux, one whose mask is empty has no effect, not even for those whom it names. */
    public static @Nullable Acl effectiveAcl(TreeView tree, Inode inode) {
        return (inode.mode() & GROUP_CLASS) == 0 ? null : Acl.of(tree, inode, Acl.ACCESS);
    }

    /** The list that counts for an entry with this mode and this value of {@link Acl#ACCESS}. */
    public static @Nullable Acl effectiveAcl(int mode, byte @Nullable [] list) {
        return (mode & GROUP_CLASS) == 0 ? null : Acl.of(list);
    }

    /** The rights that all users but the owner have. */
    public static int ofEverybody(TreeView tree, Inode entry) {
        Acl acl = effectiveAcl(tree, entry);
        return acl == null ? entry.mode() >> 3 & entry.mode() & 7 : acl.leastRights();
    }

    /** Whether all users may read a file, or list a directory. */
    public static boolean isOpen(TreeView tree, Inode entry) {
        return has(ofEverybody(tree, entry), entry.isDirectory() ? READ | SEARCH : READ);
    }

    /** Whether an entry with this list allows somebody who is no superuser all of the wanted. */
    public static boolean grants(Caller who, Inode inode, @Nullable Acl acl, int wanted) {
        int mode = inode.mode();
        if (who.user().equals(inode.owner())) {
            return has(mode >> 6, wanted);
        }
        if (acl != null) {
            return acl.grants(who, inode.group(), wanted);
        }
        return has(who.isIn(inode.group()) ? mode >> 3 : mode, wanted);
    }

    /** Whether the caller is a superuser, or the system. */
    public boolean isSuperuser() {
        if (caller == null || caller.user().equals(Caller.ROOT)) {
            return true;
        }
        String group = superusers();
        return group != null && caller.isIn(group) && !isProxied();
    }

    /** Whether another user acts for the caller. A proxy never gets the privileges of a superuser. */
    public boolean isProxied() {
        return caller != null && caller.isProxied();
    }

    /** The group of superusers; null if there is none. */
    public @Nullable String superusers() {
        TreeView today = tree.newest();
        Inode root = today.directory(TreeView.ROOT);
        byte[] group = root.hasXattrs() ? today.xattrs(root).get(SUPERUSERS) : null;
        return group == null ? null : new String(group, StandardCharsets.UTF_8);
    }

    /** Whether the caller may operate the cluster: a superuser, without a token or with one that covers the whole tree. */
    public boolean isOperator() {
        return scope == TreeView.ROOT && isSuperuser();
    }

    /** Whether the caller may end a user's tokens and leases with a scope: as that user, a superuser, with a token for a directory above. */
    public boolean oversees(String user, long inner) {
        return tree.has(Feature.NESTED_TOKENS)
                && inner != scope
                && user().equals(user)
                && isSuperuser()
                && tree.isAttached(inner, scope);
    }

    /** Requires the right to operate the cluster: EPERM. */
    public void requireOperator() {
        if (!isOperator()) {
            throw new RefusedException(
                    ErrorCode.EPERM, "only superusers may do this, with a password or a token without --path");
        }
    }

    /** Requires that no token limits the caller to a directory: EPERM. */
    public void requireWholeTree() {
        if (scope != TreeView.ROOT) {
            throw new RefusedException(ErrorCode.EPERM, "this needs a password or a token without --path");
        }
    }

    /** Requires that the caller could have made an entry with these attributes, and may list it if it is a directory. */
    public void requireRestorable(FilePath path, Inode inode) {
        if (isSuperuser()) {
            return;
        }
        if (!isOwner(inode)
                || inode.type().isDevice()
                || (has(inode.mode(), SET_GROUP) && !isMember(inode.group()))
                || tree.xattrs(inode).keySet().stream().anyMatch(Permissions::isPrivileged)) {
            throw Checks.refused(
                    ErrorCode.EPERM,
                    path,
                    "only superusers restore entries of others, or with privileges: copy them instead");
        }
        if (inode.isDirectory()) {
            requireListable(path, inode);
        }
    }

    /** Whether a place is within the caller's scope, or the scope itself. */
    boolean cover(LookupResult place) {
        return scope == TreeView.ROOT
                || (place.dentry() != null && place.dentry().inode() == scope)
                || tree.isWithin(place.directory(), scope);
    }

    /** Requires that a directory is within the caller's scope, since the request adds or removes a name there: EACCES. */
    private void requireCovered(LookupResult place) {
        if (scope != TreeView.ROOT && !tree.isWithin(place.directory(), scope)) {
            throw denied(place.path());
        }
    }

    /** Whether the caller has the rights of an entry's owner. */
    public boolean isOwner(Inode inode) {
        return caller == null || caller.user().equals(inode.owner()) || isSuperuser();
    }

    /** Whether the caller is a member of a group, or a superuser. */
    public boolean isMember(String group) {
        return caller == null || caller.isIn(group) || isSuperuser();
    }

    /** Whether the caller may use and release a lock that a user took; an empty name stands for the system. */
    public boolean mayUseLockOf(String user) {
        return caller == null || user.isEmpty() || user.equals(caller.user()) || isSuperuser();
    }

    /** The name of the caller, empty for the system. */
    public String user() {
        return caller == null ? "" : caller.user();
    }

    /** Whether the caller may look up names in a directory. */
    boolean maySearch(long directory) {
        return caller == null || allows(tree.directory(directory), SEARCH);
    }

    /** Whether the caller may search a directory and all above it. */
    public boolean reaches(long directory) {
        long at = directory;
        while (caller != null && maySearch(at) && at != TreeView.ROOT) {
            at = tree.directory(at).parent();
        }
        return caller == null || (at == TreeView.ROOT && maySearch(at));
    }

    /** Whether the caller may list a directory that the caller has reached. */
    public boolean mayList(Inode directory) {
        return allows(directory, READ) && allows(directory, SEARCH);
    }

    /** Whether the caller may know the path of an entry of a directory, having named one at or above that. */
    public boolean mayList(long directory, long named) {
        for (long at = directory; caller != null; at = tree.parent(at)) {
            if (!allows(tree.directory(at), READ)) {
                return false;
            }
            if (at == named || at == TreeView.ROOT) {
                break;
            }
        }
        return reaches(directory);
    }

    /** Requires permission bits: EACCES. */
    public void require(FilePath path, Inode inode, int wanted) {
        if (!allows(inode, wanted)) {
            throw denied(path);
        }
    }

    /** Requires the right to {@link #READ} or {@link #WRITE} a file's content. A handle has the rights of its open: EBADF. */
    public void requireContent(FilePath path, Inode file, int wanted) {
        if (!(path.anchor() instanceof Anchor.Handle handle)) {
            require(path, file, wanted);
        } else if (!has(rights(requireHandle(handle).access()), wanted)) {
            throw Checks.refused(
                    ErrorCode.EBADF, path, wanted == READ ? "not open for reading" : "not open for writing");
        }
    }

    /** The rights that an open needs, and gives. */
    public static int rights(LeaseChange.Access access) {
        return switch (access) {
            case READ -> READ;
            case WRITE, SOLE_WRITE -> WRITE;
            case READ_WRITE, TEMPORARY -> READ | WRITE;
        };
    }

    /** Requires a handle of the caller. */
    public Leases.Opened requireHandle(Anchor.Handle handle) {
        return new Leases(tree.view()).require(handle, user(), scope);
    }

    /** Requires a further name for an inode, as Linux with {@code protected_hardlinks}: a link must not keep another's program: EPERM. */
    public void requireLinkable(FilePath path, Inode inode) {
        boolean privileged = has(inode.mode(), SET_USER) || has(inode.mode(), SET_GROUP | GROUP_EXECUTES);
        require(path, isOwner(inode) || (inode.isFile() && !privileged && allows(inode, READ | WRITE)));
    }

    RefusedException denied(FilePath path) {
        return Checks.refused(ErrorCode.EACCES, path, "permission denied for " + user());
    }

    /** Requires the rights of an entry's owner: EPERM. */
    public void requireOwner(FilePath path, Inode inode) {
        require(path, isOwner(inode));
    }

    /** Requires what only owners or superusers have: EPERM. */
    public void require(FilePath path, boolean entitled) {
        if (!entitled) {
            throw Checks.refused(ErrorCode.EPERM, path, "not permitted for " + user());
        }
    }

    /** Requires a new name in a directory. */
    public void requireAddable(LookupResult place) {
        if (caller != null) {
            requireCovered(place);
            require(place.path().parent(), tree.directory(place.directory()), WRITE | SEARCH);
        }
    }

    /** Requires the removal of a name. */
    public void requireRemovable(LookupResult place, Inode inode) {
        if (caller != null) {
            requireCovered(place);
            requireRemovable(place.path().parent(), decidingWrites(tree.directory(place.directory())), inode);
        }
    }

    /** Requires the removal of an entry from a directory; in a sticky one only by the owner of either. */
    void requireRemovable(FilePath directoryPath, Inode directory, Inode inode) {
        require(directoryPath, directory, WRITE | SEARCH);
        boolean sticky = (directory.mode() & STICKY) != 0;
        require(directoryPath, !sticky || isOwner(inode) || isOwner(directory));
    }

    /** Requires a move, or an exchange. A directory that gets another parent must be writable, since its {@code ..} changes. */
    public void requireMovable(
            LookupResult from, Inode moved, LookupResult to, @Nullable Inode other, boolean exchange) {
        if (caller == null) {
            return;
        }
        requireRemovable(from, moved);
        if (other == null) {
            requireAddable(to);
        } else {
            requireRemovable(to, other);
        }
        if (from.directory() != to.directory()) {
            requireNewParent(from.path(), moved);
            if (exchange && other != null) {
                requireNewParent(to.path(), other);
            }
        }
    }

    private void requireNewParent(FilePath path, Inode inode) {
        if (inode.isDirectory()) {
            require(path, inode, WRITE);
        }
    }

    /** Requires a lock. One on a sticky directory would keep others from entries that they share, so it is its owner's. */
    public void requireLockable(FilePath path, Inode inode) {
        require(path, inode, WRITE);
        require(path, !inode.isDirectory() || (inode.mode() & STICKY) == 0 || isOwner(inode));
    }

    /** Requires a listing. It shows the attributes of the entries, so it needs both rights. */
    public void requireListable(FilePath path, long directory) {
        if (caller != null) {
            requireListable(path, tree.directory(directory));
        }
    }

    /** As Linux, which asks for one right after the other: different entries of an access control list may give them. */
    public void requireListable(FilePath path, Inode directory) {
        require(path, directory, READ);
        require(path, directory, SEARCH);
    }

    /** Requires a change of an extended attribute. */
    void requireSettable(FilePath path, Inode inode, String xattr) {
        require(path, !isPrivileged(xattr) || isSuperuser());
        boolean sticky = inode.isDirectory() && (inode.mode() & STICKY) != 0;
        if (Acl.isAcl(xattr) || inode.target() != null || sticky) {
            requireOwner(path, inode);
        }
        if (!Acl.isAcl(xattr)) {
            require(path, inode, WRITE);
        }
    }

    /** Whether only superusers can set an extended attribute. */
    static boolean isPrivileged(String xattr) {
        return xattr.startsWith(TRUSTED) || xattr.startsWith(SECURITY);
    }

    /** Leaves the extended attributes that the caller may read. Everybody may read access control lists. */
    Map<String, byte[]> readable(Inode inode, Map<String, byte[]> xattrs) {
        if (caller != null && !isSuperuser()) {
            boolean readable = allows(inode, READ);
            xattrs.keySet().removeIf(name -> !Acl.isAcl(name) && (!readable || name.startsWith(TRUSTED)));
        }
        return xattrs;
    }
}
