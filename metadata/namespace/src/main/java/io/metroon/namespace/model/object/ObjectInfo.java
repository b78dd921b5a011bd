package io.metroon.namespace.model.object;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Stat;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/**
 * What S3 stores with an object, in a hidden extended attribute. The attribute names the content version that it describes. So a write
 * through any other protocol makes all but the headers void, without knowing about them. So does a restore, whose headers are still right:
 * those that describe the content are therefore removed by the write itself.
 *
 * @param etag without quotes; empty if it is not known
 * @param checksum as {@code ALGORITHM:VALUE}; empty for none
 * @param upload the id of the multipart upload that made the object; empty for none
 * @param partBytes the size of each part but the last; 0 if they differ, or there are none
 * @param headers content type, user metadata and the like, by their names in lower case
 */
public record ObjectInfo(String etag, String checksum, String upload, long partBytes, Map<String, String> headers) {
    public static final String XATTR = "metroon.s3.object";
    public static final ObjectInfo NONE = new ObjectInfo("", "", "", 0, Map.of());

    /** The header that holds the tags, as a URL's query. */
    public static final String TAGS = "x-amz-tagging";

    /** The prefix of user metadata. */
    public static final String METADATA = "x-amz-meta-";

    private static final String MD5_OF_NOTHING = "d41d8cd98f00b204e9800998ecf8427e";

    public ObjectInfo {
        headers = Map.copyOf(headers);
    }

    /** That of an entry. Without a known MD5 the tag looks like that of a multipart upload, which clients don't compare with one. */
    public static ObjectInfo of(Stat stat) {
        byte[] xattr = stat.xattrs().get(XATTR);
        ObjectInfo stored = xattr == null ? NONE : decode(xattr, stat.contentVersion());
        if (!stored.etag.isEmpty()) {
            return stored;
        }
        HexFormat hex = HexFormat.of();
        String etag = stat.size() == 0
                ? MD5_OF_NOTHING
                : hex.toHexDigits(stat.inode()) + hex.toHexDigits(stat.contentVersion()) + "-1";
        return new ObjectInfo(etag, "", "", 0, stored.headers);
    }

    public ObjectInfo with(Map<String, String> otherHeaders) {
        return new ObjectInfo(etag, checksum, upload, partBytes, otherHeaders);
    }

    /** With these headers changed. An empty value removes one. */
    public ObjectInfo amended(Map<String, String> changes) {
        Map<String, String> all = new HashMap<>(headers);
        changes.forEach((name, value) -> all.compute(name, (same, old) -> value.isEmpty() ? null : value));
        return with(all);
    }

    /** What holds for other content. Sync tools keep the MD5 and the time of a file in its metadata, and trust them. */
    public ObjectInfo afterWrite() {
        Map<String, String> lasting = new HashMap<>(headers);
        lasting.keySet().removeIf(name -> name.startsWith(METADATA) || name.equals("content-encoding"));
        return NONE.with(lasting);
    }

    public byte[] encode(long contentVersion) {
        ByteWriter bytes = new ByteWriter(128)
                .varint(contentVersion)
                .string(etag)
                .string(checksum)
                .string(upload)
                .varint(partBytes);
        new TreeMap<>(headers).forEach((name, value) -> bytes.string(name).string(value));
        return bytes.toBytes();
    }

    /** What still holds at a content version. */
    public static ObjectInfo decode(byte[] bytes, long contentVersion) {
        try {
            ByteReader in = new ByteReader(bytes, 0);
            boolean current = in.varint() == contentVersion;
            ObjectInfo info = new ObjectInfo(in.string(), in.string(), in.string(), in.varint(), Map.of());
            Map<String, String> headers = new HashMap<>();
            while (!in.atEnd()) {
                headers.put(in.string(), in.string());
            }
            return (current ? info : NONE).with(headers);
        } catch (IndexOutOfBoundsException notOurs) {
            // Only the gateway reserves the attribute's name.
            return NONE;
        }
    }
}
