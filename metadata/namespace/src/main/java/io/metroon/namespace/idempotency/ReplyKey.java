package io.metroon.namespace.idempotency;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;

/** The rows of idempotency keys. The first two bytes of a key are the length of a user's name, or a greater number that tells the kind. */
public interface ReplyKey {
    int LARGE = 0xFFF9;
    int RANK = 0xFFFA;
    int HELD_BYTES = 0xFFFB;
    int ALL_BYTES = 0xFFFC;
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

    /** The size of a large reply, which was stored at a revision in the row of a key or lane that a client holds. */
    record Large(byte[] client, long revision, byte[] rowKey) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(
                    new ByteWriter(128).raw(prefix(client)).int64(revision).raw(rowKey));
        }

        static byte[] prefix(byte[] client) {
            return new ByteWriter(64).int16(LARGE).bytes(client).toBytes();
        }

        static Large decode(byte[] key) {
            ByteReader in = new ByteReader(key, Short.BYTES);
            return new Large(in.bytes(), in.int64(), in.rest());
        }
    }

    /** The bytes of a client's large replies. */
    record HeldBytes(byte[] client) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(
                    new ByteWriter(2 + client.length).int16(HELD_BYTES).raw(client));
        }
    }

    /** Orders the clients by their {@link HeldBytes}, the greatest first. */
    record Rank(long held, byte[] client) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(
                    new ByteWriter(64).int16(RANK).int64(Long.MAX_VALUE - held).raw(client));
        }

        static byte[] prefix() {
            return new ByteWriter(2).int16(RANK).toBytes();
        }

        static byte[] client(byte[] key) {
            return new ByteReader(key, Short.BYTES + Long.BYTES).rest();
        }
    }

    /** The bytes of all large replies. */
    record AllBytes() implements RowKey {
        @Override
        public Encoded encode() {
            return Table.KEY.keyOf(new ByteWriter(2).int16(ALL_BYTES));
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
