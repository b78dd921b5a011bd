package io.metroon.namespace.idempotency;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;

/** Counts the bytes of large stored replies, in all and for each client, and tells which one has to make room. Apply thread only. */
record LargeReplies(Rows rows) {
    /** A reply of up to this size is small. So is that to a mount's transaction of 1,000 delegated changes, which it must not lose. */
    static final int SMALL_BYTES_MAX = 2048;

    void add(ReplyKey.Large reply, int bytes) {
        rows.putNumber(reply, bytes);
        count(reply.client(), bytes);
    }

    /** Does nothing for a reply that was stored before they were counted. */
    void remove(ReplyKey.Large reply) {
        long bytes = rows.number(reply);
        if (bytes > 0) {
            rows.remove(reply);
            count(reply.client(), -bytes);
        }
    }

    long bytes() {
        return rows.number(new ReplyKey.AllBytes());
    }

    /**
     * The oldest reply of the client that holds the most bytes. There must be one. The search begins where that client's last one ended, since
     * removed rows stay in the store's files until these are merged.
     */
    ReplyKey.Large next() {
        byte[] client = ReplyKey.Rank.client(first(ReplyKey.Rank.prefix(), ReplyKey.Rank.prefix()));
        Holding holding = holding(client);
        byte[] prefix = ReplyKey.Large.prefix(client);
        byte[] from = new ByteWriter(64).raw(prefix).int64(holding.fromRevision).toBytes();
        ReplyKey.Large oldest = ReplyKey.Large.decode(first(from, prefix));
        put(client, new Holding(holding.bytes, oldest.revision()));
        return oldest;
    }

    private byte[] first(byte[] from, byte[] prefix) {
        return rows.scan(Table.KEY, from, prefix.length).next().key();
    }

    private void count(byte[] client, long change) {
        Holding before = holding(client);
        long bytes = before.bytes + change;
        rows.add(new ReplyKey.AllBytes(), change);
        if (before.bytes > 0) {
            rows.remove(new ReplyKey.Rank(before.bytes, client));
        }
        if (bytes > 0) {
            put(client, new Holding(bytes, before.fromRevision));
            rows.mark(new ReplyKey.Rank(bytes, client));
        } else {
            rows.remove(new ReplyKey.HeldBytes(client));
        }
    }

    /** The bytes of a client's large replies, none of which is older than the revision. */
    private record Holding(long bytes, long fromRevision) {}

    private Holding holding(byte[] client) {
        byte[] value = rows.get(new ReplyKey.HeldBytes(client));
        if (value == null) {
            return new Holding(0, rows.revision());
        }
        ByteReader in = RowFormat.payload(value);
        return new Holding(in.int64(), in.int64());
    }

    private void put(byte[] client, Holding holding) {
        rows.putPayload(
                new ReplyKey.HeldBytes(client),
                new ByteWriter(16)
                        .int64(holding.bytes)
                        .int64(holding.fromRevision)
                        .toBytes());
    }
}
