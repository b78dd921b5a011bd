package io.metroon.namespace.model.object;

import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Stat;
import java.util.Optional;

/**
 * What tells when an object expires. Replies about an object in a bucket with lifecycle rules have it as an extended attribute, which is not stored.
 *
 * @param rules the revision of those rules
 * @param sinceNanos from when its age counts
 */
public record ObjectAge(long rules, long sinceNanos) {
    public static final String XATTR = "metroon.s3.age";

    public static Optional<ObjectAge> of(Stat object) {
        return Optional.ofNullable(object.xattrs().get(XATTR))
                .map(bytes -> new ObjectAge(ByteWriter.int64At(bytes, 0), ByteWriter.int64At(bytes, Long.BYTES)));
    }

    public byte[] encode() {
        return new ByteWriter(2 * Long.BYTES).int64(rules).int64(sinceNanos).toBytes();
    }
}
