package io.metroon.namespace.object;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.DirectoryMarks;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.snapshot.Schedules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.usage.Standings;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.zip.CRC32;

/**
 * The directories that exist only because keys lead through them. The delete that empties one removes it, unless somebody has given it a
 * purpose since: other rights or attributes, a quota, a schedule or a token, which would be lost with it; or use through another protocol.
 */
public record ImplicitParents(Tree tree) {

    void mark(Inode directory) {
        SortedMap<String, byte[]> xattrs = tree.xattrs(directory);
        xattrs.put(DirectoryMarks.MADE, checksum(directory));
        tree.annotate(directory, draft -> draft.setXattrs(xattrs));
    }

    /** Makes the entry at a path an ordinary directory, if it is an implicit one. */
    public void keep(FilePath path) {
        keep(tree.inode(Checks.requireDentry(tree.open(path, true))));
    }

    void keep(Inode entry) {
        SortedMap<String, byte[]> xattrs = tree.xattrs(entry);
        if (entry.isDirectory() && xattrs.remove(DirectoryMarks.MADE) != null) {
            tree.annotate(entry, draft -> draft.setXattrs(xattrs));
        }
    }

    boolean isUnused(long number) {
        Inode directory = tree.directory(number);
        SortedMap<String, byte[]> xattrs = tree.xattrs(directory);
        return Arrays.equals(xattrs.get(DirectoryMarks.MADE), checksum(directory))
                && !xattrs.containsKey(ObjectInfo.XATTR)
                && tree.isEmpty(number)
                && !new Standings(tree).isLimited(number)
                && new Schedules(tree.view()).of(number).isEmpty();
    }

    private byte[] checksum(Inode directory) {
        ByteWriter all = new ByteWriter(64)
                .int16(directory.mode())
                .string(directory.owner())
                .string(directory.group());
        SortedMap<String, byte[]> xattrs = tree.xattrs(directory);
        xattrs.keySet().removeAll(DirectoryMarks.ALL);
        xattrs.remove(ObjectInfo.XATTR);
        xattrs.forEach((name, value) -> all.string(name).bytes(value));
        CRC32 sum = new CRC32();
        sum.update(all.toBytes());
        return new ByteWriter(Integer.BYTES).int32((int) sum.getValue()).toBytes();
    }
}
