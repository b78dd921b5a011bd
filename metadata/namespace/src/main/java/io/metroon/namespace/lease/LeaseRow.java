package io.metroon.namespace.lease;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;

/**
 * A lease as it is stored.
 *
 * @param scope that of the token with which it was taken. Its handles may lead anywhere below, so a narrower token can't use it
 * @param expiryMillis the end of its life by the log clock, or that of its grace if it is {@code overdue}
 * @param readOnly whether that token only reads. Such a token can use no other lease
 */
public record LeaseRow(
        long id,
        String user,
        long scope,
        String label,
        long expiryMillis,
        boolean overdue,
        long handles,
        boolean readOnly) {
    public static LeaseRow decode(long id, byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new LeaseRow(
                id, in.string(), in.int64(), in.string(), in.int64(), in.bool(), in.int64(), !in.atEnd() && in.bool());
    }

    public byte[] encode(long revision) {
        ByteWriter bytes = RowFormat.begin(revision, 96)
                .string(user)
                .int64(scope)
                .string(label)
                .int64(expiryMillis)
                .bool(overdue)
                .int64(handles);
        return (readOnly ? bytes.bool(true) : bytes).toBytes();
    }

    public RowKey expiryKey() {
        return new LeaseKey.Expiry(expiryMillis, id);
    }

    public LeaseRow until(long millis, boolean late) {
        return new LeaseRow(id, user, scope, label, millis, late, handles, readOnly);
    }

    public LeaseRow withHandles(long count) {
        return new LeaseRow(id, user, scope, label, expiryMillis, overdue, count, readOnly);
    }

    /** The lease for a reply. */
    public Lease at(long clockMillis) {
        return new Lease(id, user, label, handles, overdue ? 0 : Math.max(0, expiryMillis - clockMillis));
    }
}
