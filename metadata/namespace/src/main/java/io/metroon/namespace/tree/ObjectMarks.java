package io.metroon.namespace.tree;

import io.metroon.namespace.Feature;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.object.DirectoryMarks;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectSetting;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Keeps S3's hidden attributes of an entry true when other protocols change its rights. Apply thread only. */
record ObjectMarks(Tree tree) {
    /**
     * The extended attributes that a request sets, with the marks that follow from it.
     *
     * @param set what {@link OwnerRules} has made of the wanted attributes
     * @param written whether the request changes the content
     */
    Map<String, Setting> after(Inode file, Attributes wanted, Attributes set, boolean written) {
        // Mounts repeat the mode with the writes of a delegation.
        boolean setsMode = wanted.mode() != null && !(written && tree.isStamped() && wanted.mode() == file.mode());
        boolean setsRights = setsMode || wanted.xattrs().containsKey(Acl.ACCESS);
        if (!file.hasXattrs() || !setsRights || !tree.has(Feature.CLOSED_OBJECTS)) {
            return set.xattrs();
        }
        Map<String, Setting> xattrs = new TreeMap<>(set.xattrs());
        Map<String, byte[]> stored = tree.xattrs(file);
        if (stored.containsKey(ObjectSetting.Kind.ACL.xattr())
                && (file.isFile() ? closes(file, set) : closesBucket(file, wanted, set))) {
            xattrs.put(ObjectSetting.Kind.ACL.xattr(), new Setting(null));
        }
        Stream.of(ObjectAcl.PRIVATE_MARK, ObjectAcl.WITHHELD_MARK, DirectoryMarks.MADE)
                .filter(stored::containsKey)
                .forEach(mark -> xattrs.put(mark, new Setting(null)));
        return xattrs;
    }

    /** A {@code chmod} only suspends the ACL of a bucket. One that is closed to users can be public, and sharing it doesn't end that. */
    private boolean closesBucket(Inode bucket, Attributes wanted, Attributes set) {
        return wanted.xattrs().containsKey(Acl.ACCESS) && Permissions.isOpen(tree, bucket) && closes(bucket, set);
    }

    private static boolean closes(Inode file, Attributes set) {
        Setting list = set.xattrs().get(Acl.ACCESS);
        byte[] text = list == null ? null : list.value();
        return !Permissions.has(Objects.requireNonNullElse(set.mode(), file.mode()), 0044)
                || (text != null && !Permissions.has(Acl.parse(text).leastRights(), Permissions.READ));
    }
}
