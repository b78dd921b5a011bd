package io.metroon.namespace.model.object;

import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * An object's place in the tree.
 *
 * @param bucketDepth how many names of the path are those of the bucket
 * @param directory whether the key ends with a slash
 * @param version the id of the version that is meant, {@link #CURRENT} or {@link #NULL_VERSION}
 */
public record ObjectKey(FilePath path, int bucketDepth, boolean directory, long version) {
    public static final long CURRENT = -1;

    /** S3's version {@code null}. Where no versions are kept, every object is that. */
    public static final long NULL_VERSION = -2;

    /** The names of the directories that hold the parts of multipart uploads begin with this. */
    public static final String UPLOAD_PREFIX = ".s3-upload-";

    /** The hidden attribute of such a directory. It holds the time of expiry, and the key below the upload's parent. */
    public static final String UPLOAD_XATTR = "metroon.s3.upload";

    /** The depth of the upload's directory below the bucket, and the part that the sender has drawn. */
    private static final Pattern UPLOAD_ID = Pattern.compile("(0|[1-9]\\d{0,3})\\.([0-9a-f]{32})");

    public ObjectKey {
        if (bucketDepth < 1 || bucketDepth >= path.names().size() || path.anchor() != null) {
            throw new RefusedException(ErrorCode.EINVAL, "an object has a bucket and a key");
        }
    }

    public ObjectKey(FilePath path, int bucketDepth, boolean directory) {
        this(path, bucketDepth, directory, CURRENT);
    }

    public ObjectKey at(long otherVersion) {
        return new ObjectKey(path, bucketDepth, directory, otherVersion);
    }

    public boolean namesVersion() {
        return version != CURRENT;
    }

    public FilePath bucket() {
        return path.prefix(bucketDepth);
    }

    /** Refuses a key that a tree can't hold with EINVAL or ENAMETOOLONG. */
    public static ObjectKey of(FilePath bucket, String key) {
        boolean directory = key.endsWith("/");
        List<Name> names = new ArrayList<>(bucket.names());
        for (String name : key.substring(0, key.length() - (directory ? 1 : 0)).split("/", -1)) {
            if (name.startsWith(UPLOAD_PREFIX)) {
                throw new RefusedException(
                        ErrorCode.EINVAL, "names that begin with " + UPLOAD_PREFIX + " are reserved");
            }
            names.add(Name.owning(bytes(name)));
        }
        return new ObjectKey(new FilePath(names), bucket.names().size(), directory);
    }

    public static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.ISO_8859_1);
    }

    public static String text(byte[] key) {
        return new String(key, StandardCharsets.ISO_8859_1);
    }

    /** The part of the key that follows so many names of the path. */
    public String below(int depth) {
        return path.names().stream()
                .skip(depth)
                .map(name -> text(name.bytes()))
                .collect(Collectors.joining("/", "", directory ? "/" : ""));
    }

    /** The directory of an upload to this key; null for a malformed id. Its name depends on the key, so no other key finds it. */
    public @Nullable FilePath upload(String id) {
        Matcher parts = UPLOAD_ID.matcher(id);
        int depth = parts.matches() ? bucketDepth + Integer.parseInt(parts.group(1)) : Integer.MAX_VALUE;
        if (depth >= path.names().size()) {
            return null;
        }
        CRC32 sum = new CRC32();
        sum.update(bytes(below(depth)));
        return path.prefix(depth)
                .child(Name.of(UPLOAD_PREFIX + parts.group(2) + '-' + Long.toHexString(sum.getValue())));
    }

    /** An id names the directory of its upload, so it can't be changed. Its highest random bit is set if a user has begun the upload. */
    public static boolean isOfStranger(String id) {
        return id.matches("\\d+\\.[0-9a-f]{16}[0-7][0-9a-f]{15}");
    }

    /** The id of the upload that has this directory. */
    public static String uploadId(int bucketDepth, FilePath directory) {
        return (directory.names().size() - 1 - bucketDepth) + "."
                + directory.name().toString().substring(UPLOAD_PREFIX.length()).split("-", -1)[0];
    }
}
