package io.metroon.namespace.model.version;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;

/**
 * What a version has besides its entry, while it is current and afterwards.
 *
 * @param id greater than those of the earlier versions of its path; 0 for what was there before versions were turned on
 * @param isNull whether it is S3's version {@code null}: that one, or one that was written while versions were suspended
 * @param sinceNanos when it came to its path; 0 if that is not known
 * @param writtenNanos the same, or the time of its last write
 * @param user who made it; empty if that is not known
 * @param byS3 whether it is known that S3 has written it, and can extend its lock
 */
public record VersionInfo(
        long id, boolean isNull, long sinceNanos, long writtenNanos, String user, boolean byS3, VersionLock lock) {
    public VersionInfo with(VersionLock other) {
        return new VersionInfo(id, isNull, sinceNanos, writtenNanos, user, byS3, other);
    }

    public VersionInfo writtenAt(long nanos) {
        return new VersionInfo(id, isNull, sinceNanos, nanos, user, byS3, lock);
    }

    /** The same version, which S3 names by its id. */
    public VersionInfo notNull() {
        return new VersionInfo(id, false, sinceNanos, writtenNanos, user, byS3, lock);
    }

    public VersionInfo notByS3() {
        return new VersionInfo(id, isNull, sinceNanos, writtenNanos, user, false, lock);
    }

    public ByteWriter write(ByteWriter out) {
        lock.write(out.varint(id)
                .bool(isNull)
                .int64(sinceNanos)
                .int64(writtenNanos)
                .string(user)
                .bool(byS3));
        return out;
    }

    public static VersionInfo read(ByteReader in) {
        return new VersionInfo(
                in.varint(), in.bool(), in.int64(), in.int64(), in.string(), in.bool(), VersionLock.read(in));
    }
}
