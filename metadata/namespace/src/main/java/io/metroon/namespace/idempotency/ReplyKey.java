package io.metroon.namespace.idempotency;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of idempotency keys. The first two bytes of a key are the length of a user's name, or a greater number that tells the kind. */
public interface ReplyKey {
    int LOST = 0xFFFD;
    int LANE = 0xFFFE;
    int SHARE = 0xFFFF;

    /** The first reply to a request with an ordinary key. */
    record Plain(String user, String key) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(new ByteWriter(64).string(user).string(key));
        }
    }

    /** The reply to the last request of a lane, and its number. */
    record Lane(long begun, String user, String lane) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(
                    new ByteWriter(64).int16(LANE).int64(begun).string(user).string(lane));
        }
    }

    /** The last beginning of a session that has lost a lane. */
    record Lost() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(new ByteWriter(2).int16(LOST));
        }
    }

    /** How many keys and lanes a client holds. */
    record Share(byte[] client) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(
                    new ByteWriter(2 + client.length).int16(SHARE).raw(client));
        }
    }

    /** The {@link Expiry} at which the search for a client's oldest key goes on. */
    record Searched(byte[] client) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.COUNTER.keyOf(
                    new ByteWriter(1 + client.length).int8('k').raw(client));
        }
    }

    /** When the row of a key or lane expires → the client that holds it. */
    record Expiry(long expiryMillis, byte[] rowKey) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.EXPIRY.keyOf(expiryMillis, rowKey);
        }
    }

    static int kind(byte[] rowKey) {
        return new ByteReader(rowKey, 0).int16();
    }
}
