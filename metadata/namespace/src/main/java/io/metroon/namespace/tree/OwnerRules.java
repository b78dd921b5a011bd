package io.metroon.namespace.tree;

import static io.metroon.namespace.tree.Permissions.GROUP_EXECUTES;
import static io.metroon.namespace.tree.Permissions.SET_GROUP;
import static io.metroon.namespace.tree.Permissions.SET_USER;

import io.metroon.namespace.Feature;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectSetting;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the attributes that a request wants to set into those that it sets, which {@link AttributeRules} then applies.
 * Refuses what the caller may not set; gives new entries owner, group and mode; clears set-id bits after a change of
 * content or owner; keeps the mode and the access control list in step. The rules are those of Linux, in chmod(2),
 * chown(2), mkdir(2), open(2) and acl(5). Without {@link Feature#USERS} every request sets what it wants.
 *
 * <p>Apply thread only.
 */
public record OwnerRules(Tree tree) {

    // New entries

    /** Requires that the caller may create an entry, and returns its attributes. */
    public Attributes ofNew(LookupResult place, EntryType type, Attributes wanted) {
        if (!tree.has(Feature.USERS)) {
            return wanted;
        }
        Permissions permissions = tree.permissions();
        permissions.requireAddable(place);
        permissions.require(place.path(), !type.isDevice() || permissions.isSuperuser());
        Inode directory = tree.directory(place.directory());
        Acl inherited = type == EntryType.SYMLINK ? null : Acl.of(tree, directory, Acl.DEFAULT);
        Attributes owned = permissions.caller() == null
                ? wanted
                : owned(permissions.caller(), place.path(), directory, type, inherited != null, wanted);
        if (inherited == null) {
            return inStep(place.path(), type, modeOf(type, false, owned), null, owned);
        }
        int mode = modeOf(type, true, owned);
        Acl acl = inherited.within(mode);
        Map<String, Setting> xattrs = new TreeMap<>();
        if (!acl.isMinimal()) {
            xattrs.put(Acl.ACCESS, new Setting(acl.text()));
        }
        if (type == EntryType.DIRECTORY) {
            xattrs.put(Acl.DEFAULT, new Setting(inherited.text()));
        }
        xattrs.putAll(wanted.xattrs());
        Attributes listed = with(owned, acl.mode(mode), owned.owner(), owned.group(), xattrs);
        return inStep(place.path(), type, acl.mode(mode), acl.isMinimal() ? null : acl, listed);
    }

    private static int modeOf(EntryType type, boolean listed, Attributes wanted) {
        if (wanted.mode() != null) {
            return wanted.mode();
        }
        return switch (type) {
            case FILE, FIFO, SOCKET, BLOCK_DEVICE, CHARACTER_DEVICE -> listed ? 0666 : 0644;
            case DIRECTORY -> listed ? 0777 : 0755;
            case SYMLINK -> 0777;
        };
    }

    private Attributes owned(
            Caller caller, FilePath path, Inode directory, EntryType type, boolean listed, Attributes wanted) {
        Permissions permissions = tree.permissions();
        boolean handsOn = (directory.mode() & SET_GROUP) != 0;
        String own = handsOn ? directory.group() : caller.group();
        String owner = wanted.owner() == null ? caller.user() : wanted.owner();
        String group = wanted.group() == null ? own : wanted.group();
        permissions.require(path, owner.equals(caller.user()) || permissions.isSuperuser());
        permissions.require(path, group.equals(own) || permissions.isMember(group));
        for (String xattr : wanted.xattrs().keySet()) {
            permissions.require(path, !Permissions.isPrivileged(xattr) || permissions.isSuperuser());
        }
        int mode = modeOf(type, listed, wanted);
        if (type == EntryType.SYMLINK) {
            return with(wanted, mode, owner, group, wanted.xattrs());
        }
        // As in Linux, before the umask.
        boolean ineffective = type != EntryType.DIRECTORY && (mode & GROUP_EXECUTES) == 0;
        if (!ineffective && !permissions.isMember(group)) {
            mode &= ~SET_GROUP;
        }
        mode &= listed ? ~0 : ~caller.umask();
        mode |= handsOn && type == EntryType.DIRECTORY ? SET_GROUP : 0;
        return with(wanted, mode, owner, group, wanted.xattrs());
    }

    /** Requires that the caller may create a copy, and returns its mode, owner and group. */
    public Attributes ofCopy(LookupResult place, Inode source) {
        Permissions permissions = tree.permissions();
        permissions.requireAddable(place);
        permissions.require(place.path(), !source.type().isDevice() || permissions.isSuperuser());
        Caller caller = permissions.caller();
        if (caller == null || permissions.isSuperuser()) {
            return with(Attributes.NONE, source.mode(), source.owner(), source.group(), Map.of());
        }
        Inode directory = tree.directory(place.directory());
        boolean handsOn = (directory.mode() & SET_GROUP) != 0;
        int mode = source.mode() & ~(SET_USER | SET_GROUP);
        mode |= handsOn && source.isDirectory() ? SET_GROUP : 0;
        return with(Attributes.NONE, mode, caller.user(), handsOn ? directory.group() : caller.group(), Map.of());
    }

    /**
     * The extended attributes of a copy. Those that the caller could not set are not copied, and an overwritten file keeps
     * its own, and its access control list.
     *
     * @param replaced the overwritten file, absent for a new entry
     */
    public SortedMap<String, byte[]> ofCopy(SortedMap<String, byte[]> xattrs, @Nullable Inode replaced) {
        if (!tree.has(Feature.USERS)) {
            return xattrs;
        }
        if (tree.has(Feature.CLOSED_OBJECTS)) {
            xattrs.remove(ObjectAcl.PRIVATE_MARK);
        }
        boolean privileged = tree.permissions().isSuperuser();
        xattrs.keySet().removeIf(name -> stays(name, privileged, replaced != null));
        if (replaced != null) {
            tree.xattrs(replaced).forEach((name, value) -> {
                if (stays(name, privileged, true)) {
                    xattrs.put(name, value);
                }
            });
        }
        return xattrs;
    }

    private static boolean stays(String xattr, boolean privileged, boolean replaces) {
        return (replaces && Acl.isAcl(xattr))
                || ObjectSetting.isStoredIn(xattr)
                || (!privileged && Permissions.isPrivileged(xattr));
    }

    // Changes

    /** Requires that the caller may write a file and set these attributes with it; returns what is set. */
    public Attributes ofWrite(FilePath path, Inode file, Attributes wanted) {
        tree.permissions().requireContent(path, file, Permissions.WRITE);
        return changed(path, file, wanted, true);
    }

    /** Requires that the caller may set these attributes; returns what is set. */
    public Attributes ofChange(FilePath path, Inode inode, Attributes wanted) {
        return changed(path, inode, wanted, wanted.size() != null || wanted.layout() != null);
    }

    private Attributes changed(FilePath path, Inode inode, Attributes wanted, boolean written) {
        if (!tree.has(Feature.USERS)) {
            return wanted;
        }
        Permissions permissions = tree.permissions();
        if (wanted.size() != null && path.anchor() instanceof Anchor.Handle) {
            permissions.requireContent(path, inode, Permissions.WRITE);
        }
        if (permissions.caller() != null) {
            requireSettable(permissions, permissions.caller(), path, inode, wanted);
        }
        if (written && tree.has(Feature.POSIX)) {
            Leases.requireNoWriter(tree.rows(), path, inode.number(), path.anchor());
        }
        Attributes set = inStep(path, inode.type(), inode.mode(), Acl.of(tree, inode, Acl.ACCESS), wanted);
        Integer mode = permissions.caller() == null ? set.mode() : modeAfter(permissions, inode, set, written);
        return with(set, mode, set.owner(), set.group(), new ObjectMarks(tree).after(inode, wanted, set, written));
    }

    private static void requireSettable(
            Permissions permissions, Caller caller, FilePath path, Inode inode, Attributes wanted) {
        boolean owner = caller.user().equals(inode.owner());
        if (wanted.owner() != null) {
            permissions.require(path, (owner && wanted.owner().equals(inode.owner())) || permissions.isSuperuser());
        }
        if (wanted.group() != null) {
            boolean member = caller.isIn(wanted.group()) || wanted.group().equals(inode.group());
            permissions.require(path, (owner && member) || permissions.isSuperuser());
        }
        boolean timed = wanted.atimeNanos() != null || wanted.mtimeNanos() != null;
        boolean touched = isNow(wanted.atimeNanos()) && isNow(wanted.mtimeNanos());
        if (wanted.mode() != null || wanted.layout() != null || (timed && !touched)) {
            permissions.requireOwner(path, inode);
        }
        if (touched && !permissions.isOwner(inode)) {
            permissions.require(path, inode, Permissions.WRITE);
        }
        if (wanted.size() != null) {
            permissions.requireContent(path, inode, Permissions.WRITE);
        }
        wanted.xattrs().keySet().forEach(name -> permissions.requireSettable(path, inode, name));
    }

    /** The mode after a change by a caller: its set-id bits must not serve a program or a group of the caller's choice. */
    private static @Nullable Integer modeAfter(Permissions permissions, Inode inode, Attributes set, boolean written) {
        Integer mode = set.mode();
        boolean given = set.owner() != null || set.group() != null;
        if (mode == null && !inode.isDirectory() && (given || (written && !permissions.isSuperuser()))) {
            boolean effective = (inode.mode() & GROUP_EXECUTES) != 0;
            boolean kept = !effective && permissions.isMember(inode.group());
            mode = inode.mode() & ~(kept ? SET_USER : SET_USER | SET_GROUP);
        }
        String group = set.group() == null ? inode.group() : set.group();
        if (mode == null || (mode & SET_GROUP) == 0 || permissions.isMember(group)) {
            return mode;
        }
        return mode & ~SET_GROUP;
    }

    // Both

    /**
     * Lets a new access control list change the mode, and a new mode change the list.
     *
     * @param mode of the entry before
     * @param acl of the entry before, absent if it has none
     */
    private Attributes inStep(FilePath path, EntryType type, int mode, @Nullable Acl acl, Attributes wanted) {
        boolean timed = isNow(wanted.atimeNanos()) || isNow(wanted.mtimeNanos());
        if (acl == null && wanted.xattrs().isEmpty() && !timed) {
            return wanted;
        }
        Map<String, Setting> xattrs = new TreeMap<>(wanted.xattrs());
        Integer changed = wanted.mode();
        if (xattrs.containsKey(Acl.ACCESS)) {
            Acl next = acl(path, type != EntryType.SYMLINK, xattrs, Acl.ACCESS);
            if (next != null) {
                Acl kept = changed == null ? next : next.after(changed);
                changed = kept.mode(changed == null ? mode : changed);
                xattrs.put(Acl.ACCESS, new Setting(kept.isMinimal() ? null : kept.text()));
            } else if (changed == null && acl != null) {
                changed = acl.modeWithout(mode);
            }
        } else if (changed != null && acl != null) {
            xattrs.put(Acl.ACCESS, new Setting(acl.after(changed).text()));
        }
        Acl inherited = acl(path, type == EntryType.DIRECTORY, xattrs, Acl.DEFAULT);
        if (inherited != null) {
            xattrs.put(Acl.DEFAULT, new Setting(inherited.text()));
        }
        return with(wanted, changed, wanted.owner(), wanted.group(), xattrs);
    }

    private static @Nullable Acl acl(FilePath path, boolean possible, Map<String, Setting> xattrs, String name) {
        Setting setting = xattrs.get(name);
        byte[] text = setting == null ? null : setting.value();
        if (text == null) {
            return null;
        }
        if (!possible) {
            throw Checks.refused(ErrorCode.EINVAL, path, "this type of entry has no " + name);
        }
        return Acl.parse(text);
    }

    private static boolean isNow(@Nullable Long nanos) {
        return nanos != null && nanos == Attributes.NOW;
    }

    private Attributes with(
            Attributes base,
            @Nullable Integer mode,
            @Nullable String owner,
            @Nullable String group,
            Map<String, Setting> xattrs) {
        return new Attributes(
                mode,
                owner,
                group,
                isNow(base.atimeNanos()) ? Long.valueOf(tree.nowNanos()) : base.atimeNanos(),
                isNow(base.mtimeNanos()) ? Long.valueOf(tree.nowNanos()) : base.mtimeNanos(),
                base.size(),
                xattrs,
                base.layout());
    }
}
