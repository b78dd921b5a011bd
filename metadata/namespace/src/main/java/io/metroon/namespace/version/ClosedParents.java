package io.metroon.namespace.version;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rights of the directories from a top down to an entry that not everybody may list. A version keeps them, since it outlasts those directories,
 * and somebody else may take their names.
 */
record ClosedParents(List<Rights> all) {
    static final ClosedParents NONE = new ClosedParents(List.of());

    /** Once they take this much, only superusers pass a directory with still other rights. */
    private static final int BYTES_MAX = 8 << 10;

    /**
     * The rights of the directories from one depth below the top to another.
     *
     * @param acl its text; empty for none
     */
    record Rights(int from, int to, String owner, String group, int mode, String acl) {
        static Rights of(TreeView tree, Inode directory, int depth) {
            Acl acl = Permissions.effectiveAcl(tree, directory);
            return new Rights(
                    depth,
                    depth,
                    directory.owner(),
                    directory.group(),
                    directory.mode(),
                    acl == null ? "" : ObjectKey.text(acl.text()));
        }

        private Rights at(int first, int last) {
            return new Rights(first, last, owner, group, mode, acl);
        }

        private int bytes() {
            return 16 + owner.length() + group.length() + acl.length();
        }

        private boolean grant(Caller caller, int wanted) {
            Inode.Draft directory = Inode.create(0, EntryType.DIRECTORY, 0, 0);
            applyTo(directory, null);
            return Permissions.grants(
                    caller, directory.done(), acl.isEmpty() ? null : Acl.parse(ObjectKey.bytes(acl)), wanted);
        }

        void applyTo(Inode.Draft directory, byte @Nullable [] defaultAcl) {
            directory.owner = owner;
            directory.group = group;
            directory.mode = mode;
            SortedMap<String, byte[]> xattrs = new TreeMap<>();
            if (!acl.isEmpty()) {
                xattrs.put(Acl.ACCESS, ObjectKey.bytes(acl));
            }
            if (defaultAcl != null) {
                xattrs.put(Acl.DEFAULT, defaultAcl);
            }
            if (!xattrs.isEmpty()) {
                directory.setXattrs(xattrs);
            }
        }
    }

    /** With one more directory below these. */
    ClosedParents and(TreeView tree, Inode directory, int depth) {
        if (Permissions.isOpen(tree, directory)) {
            return this;
        }
        Rights next = Rights.of(tree, directory, depth);
        int bytes = all.stream().mapToInt(Rights::bytes).sum();
        if (indexOf(next) < 0 && bytes > BYTES_MAX) {
            next = new Rights(depth, depth, Caller.ROOT, Caller.ROOT, 0700, "");
        }
        List<Rights> more = new ArrayList<>(all);
        int same = indexOf(next);
        more.add(same < 0 ? next : next.at(more.remove(same).from, depth));
        return new ClosedParents(more);
    }

    private int indexOf(Rights rights) {
        return all.stream().map(one -> one.at(0, 0)).toList().indexOf(rights.at(0, 0));
    }

    /** Whether a caller may search all of them, and list those from a depth on. */
    boolean admit(Caller caller, int listedFrom) {
        return all.stream()
                .allMatch(one -> one.grant(caller, Permissions.SEARCH)
                        && (one.to < listedFrom || one.grant(caller, Permissions.READ)));
    }

    /** Those for a depth. Where several cover it, the ones that begin last, so that each gets a directory. */
    Optional<Rights> at(int depth) {
        return all.stream()
                .filter(one -> one.from <= depth && depth <= one.to)
                .max(Comparator.comparingInt(Rights::from));
    }

    ByteWriter write(ByteWriter out) {
        out.varint(all.size());
        all.forEach(one -> out.int16(one.from)
                .int16(one.to)
                .string(one.owner)
                .string(one.group)
                .int16(one.mode)
                .string(one.acl));
        return out;
    }

    static ClosedParents read(ByteReader in) {
        List<Rights> all = new ArrayList<>();
        for (long count = in.varint(); count > 0; count--) {
            all.add(new Rights(in.int16(), in.int16(), in.string(), in.string(), in.int16(), in.string()));
        }
        return new ClosedParents(all);
    }
}
