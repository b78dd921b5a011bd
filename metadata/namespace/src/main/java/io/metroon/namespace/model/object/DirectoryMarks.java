package io.metroon.namespace.model.object;

import io.metroon.namespace.bytes.ByteWriter;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32;

/** The hidden attributes in which S3 notes what it did to a directory. All end when another protocol moves it or changes its names. */
public final class DirectoryMarks {
    /** S3 has made the directory. Holds a checksum of its rights and attributes at that time. */
    public static final String MADE = "metroon.s3.parent";

    /** S3 has deleted the directory or an object in it, so it is no object while it is empty. */
    public static final String DELETED = "metroon.s3.deleted";

    /** A directory that S3 has made stays when it is empty. From level 14 on; before, it lost {@link #MADE}. */
    public static final String KEPT = "metroon.s3.kept";

    public static final Set<String> ALL = Set.of(MADE, DELETED, KEPT);

    private DirectoryMarks() {}

    /** The value of {@link #MADE} for a directory with these rights and attributes. */
    public static byte[] checksum(int mode, String owner, String group, Map<String, byte[]> xattrs) {
        ByteWriter all = new ByteWriter(64).int16(mode).string(owner).string(group);
        SortedMap<String, byte[]> others = new TreeMap<>(xattrs);
        others.keySet().removeAll(ALL);
        others.remove(ObjectInfo.XATTR);
        others.forEach((name, value) -> all.string(name).bytes(value));
        CRC32 sum = new CRC32();
        sum.update(all.toBytes());
        return new ByteWriter(Integer.BYTES).int32((int) sum.getValue()).toBytes();
    }
}
