package io.metroon.namespace.machine;

import io.metroon.namespace.machine.ModelTree.Node;
import io.metroon.namespace.machine.ModelTree.Refused;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.tree.Acl;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The permissions of the model's entries, written a second time from the manual pages. Only what access control lists mean is
 * the namespace's own: KernelPermissionsTest compares it with Linux.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
record ModelRights(Caller caller, boolean system, ModelAccounts.@Nullable Token token) {
    static final ModelRights SYSTEM = new ModelRights(new Caller(Caller.ROOT, List.of()), true, null);

    private static final int SET_IDS = 06000;
    private static final int SET_GROUP = 02000;
    private static final int STICKY = 01000;
    private static final int GROUP_CLASS = 070;

    boolean all() {
        return caller.user().equals(Caller.ROOT);
    }

    private boolean in(String group) {
        return all() || caller.isIn(group);
    }

    boolean owns(Node node) {
        return all() || caller.user().equals(node.owner);
    }

    /** Of a directory in a snapshot both count: the permissions of then, and those of today. */
    boolean may(Node node, String rights) {
        return all() || (has(node, rights) && (node.today == null || has(node.today, rights)));
    }

    private boolean has(Node node, String rights) {
        int wanted = rights.chars()
                .map(right -> right == 'r' ? 4 : right == 'w' ? 2 : 1)
                .sum();
        boolean owner = caller.user().equals(node.owner);
        String list = node.xattrs.get(Acl.ACCESS);
        if (!owner && list != null && (node.mode & GROUP_CLASS) != 0) {
            return Acl.parse(Tester.bytes(list)).grants(caller, node.group, wanted);
        }
        int shift = owner ? 6 : caller.isIn(node.group) ? 3 : 0;
        return (node.mode >> shift & wanted) == wanted;
    }

    /** Whether a place is below the entry to which the token is limited, or that entry. */
    boolean covers(Node directory, @Nullable Node node) {
        Object top = token == null ? null : token.top();
        Node at = directory;
        while (at.identity != top && at.parent != at) {
            at = at.parent;
        }
        return top == null || at.identity == top || (node != null && node.identity == top);
    }

    /** Requires that the caller may add and remove names. */
    void needNames(Node directory) {
        if (!covers(directory, null)) {
            throw new Refused(ErrorCode.EACCES);
        }
        need(directory, "wx");
    }

    /** Requires both rights. Different entries of an access control list may give them. */
    void needList(Node directory) {
        need(directory, "r");
        need(directory, "x");
    }

    void need(Node node, String rights) {
        if (!may(node, rights)) {
            throw new Refused(ErrorCode.EACCES);
        }
    }

    private static void permitted(boolean condition) {
        if (!condition) {
            throw new Refused(ErrorCode.EPERM);
        }
    }

    void needWholeTree() {
        permitted(token == null || token.top() == null);
    }

    void restore(Node node) {
        permitted(owns(node) && ((node.mode & SET_GROUP) == 0 || in(node.group)));
        if (node.isDirectory()) {
            needList(node);
        }
    }

    void remove(Node directory, Node node) {
        needNames(directory);
        permitted((directory.mode & STICKY) == 0 || owns(node) || owns(directory));
    }

    /** As rm -r: what is in a directory goes before it. Only a superuser removes more than 10,000 entries at once. */
    void removeBelow(Node directory) {
        removeBelow(directory, all() ? Integer.MAX_VALUE : 10_000);
    }

    /** Returns how many more may follow. */
    private int removeBelow(Node directory, int entriesMax) {
        if (!directory.children.isEmpty()) {
            needList(directory);
        }
        int left = entriesMax;
        for (Node child : directory.children.values()) {
            ModelSnapshots.require(left > 0, ErrorCode.E2BIG);
            left = removeBelow(child, left - 1);
            remove(directory, child);
        }
        return left;
    }

    void move(Node from, Node moved, Node to, @Nullable Node other, boolean exchange) {
        remove(from, moved);
        if (other == null) {
            needNames(to);
        } else {
            remove(to, other);
        }
        if (from != to && moved.isDirectory()) {
            need(moved, "w");
        }
        if (from != to && exchange && other != null && other.isDirectory()) {
            need(other, "w");
        }
    }

    /** Sets owner, group and mode of a new entry. */
    void own(Node directory, Node node, Attributes wanted) {
        needNames(directory);
        if (system) {
            return;
        }
        permitted(wanted.owner() == null || all() || wanted.owner().equals(caller.user()));
        boolean handsOn = (directory.mode & SET_GROUP) != 0;
        node.owner = wanted.owner() == null ? caller.user() : wanted.owner();
        node.group = handsOn ? directory.group : caller.groups().get(0);
        int mode = wanted.mode() == null ? node.mode : wanted.mode();
        if (node.type != EntryType.SYMLINK) {
            boolean runs = node.isDirectory() || (mode & 010) != 0;
            mode &= runs && !in(node.group) ? ~SET_GROUP : ~0;
            mode &= ~caller.umask();
            mode |= handsOn && node.isDirectory() ? SET_GROUP : 0;
        }
        node.mode = mode;
    }

    void ownCopy(Node directory, Node node, Node source) {
        needNames(directory);
        node.owner = source.owner;
        node.group = source.group;
        node.mode = source.mode;
        if (!all()) {
            boolean handsOn = (directory.mode & SET_GROUP) != 0;
            node.owner = caller.user();
            node.group = handsOn ? directory.group : caller.groups().get(0);
            node.mode = (source.mode & ~SET_IDS) | (handsOn && source.isDirectory() ? SET_GROUP : 0);
        }
    }

    /** Checks a change of attributes. */
    void set(Node node, Attributes wanted) {
        permitted(wanted.owner() == null || all());
        permitted((wanted.mode() == null && wanted.layout() == null) || owns(node));
        if (wanted.size() != null) {
            need(node, "w");
        }
        if (wanted.xattrs().containsKey(Acl.ACCESS)) {
            permitted(owns(node));
        } else if (!wanted.xattrs().isEmpty()) {
            boolean ownersOnly = node.type == EntryType.SYMLINK || (node.isDirectory() && (node.mode & STICKY) != 0);
            permitted(!ownersOnly || owns(node));
            need(node, "w");
        }
    }

    /** What is set with these attributes: a new access control list changes the mode, and a new mode the list. */
    static Attributes inStep(Node node, Attributes wanted) {
        Attributes.Setting setting = wanted.xattrs().get(Acl.ACCESS);
        String before = node.xattrs.get(Acl.ACCESS);
        Acl list = before == null ? null : Acl.parse(Tester.bytes(before));
        Map<String, Attributes.Setting> xattrs = new TreeMap<>(wanted.xattrs());
        Integer mode = wanted.mode();
        if (setting != null && setting.value() != null) {
            mode = Acl.parse(setting.value()).mode(node.mode);
        } else if (list != null && setting != null) {
            mode = list.modeWithout(node.mode);
        } else if (list != null && mode != null) {
            xattrs.put(Acl.ACCESS, new Attributes.Setting(list.after(mode).text()));
        }
        return new Attributes(
                mode,
                wanted.owner(),
                wanted.group(),
                wanted.atimeNanos(),
                wanted.mtimeNanos(),
                wanted.size(),
                xattrs,
                wanted.layout());
    }

    /** Clears the bits that a new mode, or a change of the bytes, takes away. */
    int afterwards(Node node, int before, boolean written, boolean changed) {
        int mode = node.mode;
        if (written && !changed && !all() && !node.isDirectory()) {
            boolean kept = (before & 010) == 0 && in(node.group);
            mode &= kept ? ~04000 : ~SET_IDS;
        }
        return changed && !in(node.group) ? mode & ~SET_GROUP : mode;
    }
}
