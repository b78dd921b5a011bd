package io.metroon.namespace.lease;

import io.metroon.namespace.Feature;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;

/**
 * A lease as it is stored.
 *
 * @param scope that of the token with which it was taken. Its handles may lead anywhere below, so a narrower token can't use it
 * @param expiryMillis the end of its phase by the log clock
 * @param readOnly whether that token only reads. Such a token can use no other lease
 * @param lapsedRevision at which it last became {@link Phase#LAPSED}; 0 if never
 * @param earlierLapse the revision of the lapse before that one; 0 if there was none
 */
@SuppressWarnings("EnumOrdinal")
public record LeaseRow(
        long id,
        String user,
        long scope,
        String label,
        long expiryMillis,
        Phase phase,
        long handles,
        boolean readOnly,
        long lapsedRevision,
        long earlierLapse) {
    /** The ordinals are stored. A renewal leads back to the first from all but the last. */
    public enum Phase {
        ACTIVE,
        /** In its grace. */
        OVERDUE,
        /** It still works, but is in nobody's way. */
        LAPSED,
        /** Another client has taken something that it held. It is fenced, and housekeeping ends it. */
        REVOKED
    }

    /** Whether other clients may take what it holds. */
    public boolean yields() {
        return phase == Phase.LAPSED || phase == Phase.REVOKED;
    }

    public static LeaseRow decode(long id, byte[] value) {
        ByteReader in = RowFormat.payload(value);
        return new LeaseRow(
                id,
                in.string(),
                in.int64(),
                in.string(),
                in.int64(),
                Phase.values()[in.int8()],
                in.int64(),
                !in.atEnd() && in.bool(),
                in.atEnd() ? 0 : in.int64(),
                in.atEnd() ? 0 : in.int64());
    }

    public byte[] encode(long revision) {
        ByteWriter bytes = RowFormat.begin(revision, 96)
                .string(user)
                .int64(scope)
                .string(label)
                .int64(expiryMillis)
                .int8(phase.ordinal())
                .int64(handles);
        if (lapsedRevision != 0) {
            bytes.bool(readOnly).int64(lapsedRevision);
            return (earlierLapse == 0 ? bytes : bytes.int64(earlierLapse)).toBytes();
        }
        return (readOnly ? bytes.bool(true) : bytes).toBytes();
    }

    public RowKey expiryKey() {
        return new LeaseKey.Expiry(expiryMillis, id);
    }

    /** Stores this lease in another phase, which lasts until a time of the log clock. */
    public LeaseRow enter(Rows rows, Phase next, long untilMillis) {
        boolean lapses = next == Phase.LAPSED && phase != next && rows.has(Feature.LATE_WRITES);
        LeaseRow changed = new LeaseRow(
                id,
                user,
                scope,
                label,
                untilMillis,
                next,
                handles,
                readOnly,
                lapses ? rows.revision() : lapsedRevision,
                lapses ? lapsedRevision : earlierLapse);
        rows.remove(expiryKey());
        rows.mark(changed.expiryKey());
        rows.put(new LeaseKey.Held(id), changed.encode(rows.revision()));
        return changed;
    }

    /** Fences it at a constant cost. */
    public void revoke(Rows rows) {
        enter(rows, Phase.REVOKED, 0);
    }

    public LeaseRow withHandles(long count) {
        return new LeaseRow(id, user, scope, label, expiryMillis, phase, count, readOnly, lapsedRevision, earlierLapse);
    }

    /** The lease for a reply. */
    public Lease at(long clockMillis) {
        return new Lease(id, user, label, handles, phase != Phase.ACTIVE ? 0 : Math.max(0, expiryMillis - clockMillis));
    }
}
