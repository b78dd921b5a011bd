package io.metroon.namespace.model.object;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.version.VersionInfo;
import java.util.Optional;

/**
 * Which version an object is. In a bucket with versions, replies have it as an extended attribute, which is not stored.
 *
 * @param lockable whether the bucket has locks
 */
public record ObjectVersion(VersionInfo info, boolean isMarker, boolean lockable) {
    public static final String XATTR = "metroon.s3.version";

    /** In the reply to a copy, that of its source. */
    public static final String SOURCE_XATTR = "metroon.s3.source";

    /** Takes the place of {@link #XATTR} in a bucket with locks, while the version and its lock are not known. */
    public static final String UNWRITTEN_XATTR = "metroon.s3.unwritten";

    public static Optional<ObjectVersion> of(Stat object) {
        return of(object, XATTR);
    }

    public static Optional<ObjectVersion> of(Stat object, String xattr) {
        return Optional.ofNullable(object.xattrs().get(xattr))
                .map(bytes -> new ByteReader(bytes, 0))
                .map(in -> new ObjectVersion(VersionInfo.read(in), in.bool(), in.bool()));
    }

    /** The id that S3 shows. */
    public String id() {
        return info.isNull() ? "null" : Long.toString(info.id());
    }

    public byte[] encode() {
        return info.write(new ByteWriter(48)).bool(isMarker).bool(lockable).toBytes();
    }
}
