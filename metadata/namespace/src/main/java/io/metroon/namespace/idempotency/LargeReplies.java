package io.metroon.namespace.idempotency;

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

    /** The oldest reply of the client that holds the most bytes. There must be one. */
    ReplyKey.Large next() {
        byte[] client = ReplyKey.Rank.client(first(ReplyKey.Rank.prefix()));
        byte[] prefix = ReplyKey.Large.prefix(client);
        return ReplyKey.Large.decode(first(prefix));
    }

    private byte[] first(byte[] prefix) {
        return rows.scan(Table.KEY, prefix, prefix.length).next().key();
    }

    private void count(byte[] client, long change) {
        ReplyKey.HeldBytes held = new ReplyKey.HeldBytes(client);
        long before = rows.number(held);
        rows.putNumber(held, before + change);
        rows.add(new ReplyKey.AllBytes(), change);
        if (before > 0) {
            rows.remove(new ReplyKey.Rank(before, client));
        }
        if (before + change > 0) {
            rows.mark(new ReplyKey.Rank(before + change, client));
        }
    }
}
