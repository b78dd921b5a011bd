package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes each request with an idempotency key take effect once. The first reply, also a refusal, is stored in replicated
 * rows and returned for every later use of the key, from any node and after any failover. Requests can be pipelined and
 * arrive in any order, and a client can retry until its key expires.
 *
 * <p>Keys expire by the log clock. At most {@link Limits#idempotencyKeysMax()} are stored. When the table is full, the
 * key that expires first makes room if it is older than {@link #KEPT_MILLIS_MIN}; otherwise a new key is refused with
 * EKEYSFULL, which is not stored. The same happens to a client that holds {@link #HELD_FOR_EACH_FREE} times as many
 * keys as are free, so that others always find room. Refusals are stored for {@link #KEPT_MILLIS_MIN} only, as long as
 * the request may still be in flight, so they don't fill the table. (At {@link FeatureLevel#FIRST} they are stored as
 * long as other replies, and no key makes room.)
 *
 * <p>A {@link LaneKey} takes the place of the key before it in its lane, whose reply the client has seen or given up.
 * So a client that numbers its requests has one row a lane, however many requests it sends. A number below the stored
 * one is refused with EKEYEXPIRED, so a request that was delayed on its way has no effect after later ones. When a lane
 * expires or makes room, its session can't begin any lane again: otherwise a late retry would be executed twice.
 *
 * <p>Before {@link FeatureLevel#THIRD} clients have no shares, and lanes are ordinary keys.
 *
 * <p>Apply thread only.
 */
final class IdempotencyTable {
    private static final int EXPIRED_AT_ONCE = 4;
    /** The minimum time for which a reply is stored, and the maximum for a refusal. */
    static final long KEPT_MILLIS_MIN = 600_000;

    /**
     * How many keys a client may hold for each one that is free. Alone it gets three quarters of the table, and each
     * further client that wants as much lowers the shares of all.
     */
    static final int HELD_FOR_EACH_FREE = 3;

    /** These begin a key of {@link Table#KEY}, in place of the length of a user, which is shorter. */
    private static final byte[] SHARE = {-1, -1};

    private static final byte[] LANE = {-1, -2};
    private static final byte[] LOST = {-1, -3};

    private static final byte[] NOBODY = {};

    /** How often the expiry of a lane in use is moved during the life of a key. */
    private static final int EXPIRY_MOVES = 16;

    private final Rows rows;
    private final Limits limits;
    private long clockMillis;
    /** No stored key expires before. */
    private long firstExpiryMillis;

    IdempotencyTable(Rows rows, Limits limits) {
        this.rows = rows;
        this.limits = limits;
    }

    /** The rows were replaced. */
    void reset() {
        firstExpiryMillis = 0;
    }

    /** Starts a log entry at a time of the log clock, by which keys expire. */
    void begin(long logClockMillis) {
        clockMillis = logClockMillis;
    }

    long clockMillis() {
        return clockMillis;
    }

    /**
     * Executes a request unless its key was used. Then returns the stored reply, or refuses another request with
     * EKEYREUSED.
     */
    RevisionedReply once(IdempotencyKey key, Supplier<Reply> decide) {
        Checks.requireKey(key);
        expire(EXPIRED_AT_ONCE);
        byte[] rowKey = rowKey(key);
        byte[] value = rows.get(Table.KEY, rowKey);
        if (value != null) {
            KeyRow used = KeyRow.decode(value);
            if (used.expiryMillis() > clockMillis) {
                return replay(key, used);
            }
            byte[] expiryKey = expiryKey(used.expiryMillis(), rowKey);
            remove(new Row(expiryKey, Objects.requireNonNull(rows.get(Table.EXPIRY, expiryKey))));
        }
        LaneKey numbered = atThirdLevel() ? LaneKey.parse(key.key()) : null;
        return numbered == null ? execute(key, 0, rowKey, null, decide) : once(key, numbered, decide);
    }

    private boolean atThirdLevel() {
        return rows.counters().level() >= FeatureLevel.THIRD;
    }

    private RevisionedReply once(IdempotencyKey key, LaneKey numbered, Supplier<Reply> decide) {
        byte[] rowKey = laneKey(key.user(), numbered);
        byte[] last = rows.get(Table.KEY, rowKey);
        if (last == null) {
            requireSession(numbered);
        } else if (KeyRow.number(last) == numbered.number()) {
            return replay(key, KeyRow.decode(last));
        } else if (KeyRow.number(last) > numbered.number()) {
            throw new RefusedException(
                    ErrorCode.EKEYEXPIRED, "the idempotency key has expired: its lane has a later request");
        }
        return execute(key, numbered.number(), rowKey, last, decide);
    }

    /** Refuses a new lane in a session that may have lost this very lane. */
    private void requireSession(LaneKey numbered) {
        byte[] lost = rows.get(Table.KEY, LOST);
        boolean mayBeLost =
                lost != null && numbered.begun() <= RowFormat.payload(lost).int64();
        if (mayBeLost || numbered.begun() >= rows.revision()) {
            throw new RefusedException(
                    ErrorCode.EKEYEXPIRED, "the session of the idempotency key has expired: begin another");
        }
    }

    /**
     * Executes a request and stores the reply.
     *
     * @param number in its lane; 0 for an ordinary key
     * @param last the row of the lane; null if there is none, and for an ordinary key
     */
    private RevisionedReply execute(
            IdempotencyKey key, long number, byte[] rowKey, byte @Nullable [] last, Supplier<Reply> decide) {
        byte[] client = atThirdLevel() ? key.client().getBytes(StandardCharsets.UTF_8) : NOBODY;
        if (last == null) {
            makeRoom(client);
        }
        Reply reply = decide.get();
        if (!isOfThisAttempt(reply)) {
            long expiryMillis = number == 0 ? clockMillis + lifeMillis(reply) : laneExpiryMillis(last);
            byte[] encoded = ReplyCodec.encode(reply, rows.counters().level());
            keep(rowKey, client, new KeyRow(expiryMillis, key.fingerprint(), rows.revision(), encoded, number));
        }
        return new RevisionedReply(rows.revision(), reply, false);
    }

    /**
     * Whether a reply applies to this attempt only: after an expired upload, a retry with the same key uploads new
     * chunks and may succeed.
     */
    private static boolean isOfThisAttempt(Reply reply) {
        return reply instanceof Refusal refusal && refusal.code() == ErrorCode.ESTALE;
    }

    private long lifeMillis(Reply reply) {
        boolean brief = rows.counters().level() > FeatureLevel.FIRST && isRefused(reply);
        return brief ? keptMillisMin() : limits.idempotencyKeyLifeMillis();
    }

    /** A lane lives a little longer than a key, so that its expiry is moved only now and then. */
    private long laneExpiryMillis(byte @Nullable [] last) {
        long needed = clockMillis + limits.idempotencyKeyLifeMillis();
        long stored = last == null ? 0 : KeyRow.expiryMillis(last);
        return stored >= needed ? stored : needed + limits.idempotencyKeyLifeMillis() / EXPIRY_MOVES;
    }

    private long keptMillisMin() {
        return Math.min(KEPT_MILLIS_MIN, limits.idempotencyKeyLifeMillis());
    }

    private static boolean isRefused(Reply reply) {
        return reply instanceof Reply.Results results
                ? results.items().stream().allMatch(item -> isRefused(item.reply()))
                : reply instanceof Refusal refusal && refusal.code() != ErrorCode.EAGAIN;
    }

    private static RevisionedReply replay(IdempotencyKey key, KeyRow used) {
        if (!Arrays.equals(used.fingerprint(), key.fingerprint())) {
            throw new RefusedException(ErrorCode.EKEYREUSED, "the idempotency key was used with another request");
        }
        return new RevisionedReply(used.revision(), ReplyCodec.decode(used.reply()), true);
    }

    private void makeRoom(byte[] client) {
        long free = limits.idempotencyKeysMax() - rows.counters().keys();
        if (held(client) < HELD_FOR_EACH_FREE * free) {
            return;
        }
        if (rows.counters().level() == FeatureLevel.FIRST) {
            // This message is part of the state at the first level: don't change it.
            throw new RefusedException(
                    ErrorCode.EKEYSFULL, "all " + limits.idempotencyKeysMax() + " idempotency keys are in use");
        }
        if (!hasExpired(rows, clockMillis + limits.idempotencyKeyLifeMillis() - keptMillisMin())) {
            String full = free > 0
                    ? "this client holds its share of the idempotency keys"
                    : "all idempotency keys are in use";
            throw new RefusedException(
                    ErrorCode.EKEYSFULL, full + ": retry in some minutes, or send fewer requests with a key");
        }
        removeFirst();
    }

    private long held(byte[] client) {
        byte[] count = client.length == 0 ? null : rows.get(Table.KEY, shareKey(client));
        return count == null ? 0 : RowFormat.payload(count).int64();
    }

    /** Stores a row, perhaps in place of another: that of the lane, or of an operation in a batch with the same key. */
    private void keep(byte[] rowKey, byte[] client, KeyRow row) {
        byte[] before = rows.put(Table.KEY, rowKey, row.encode(rows.revision()));
        byte[] holder = client;
        if (before == null || !atThirdLevel()) {
            count(client, 1);
        } else if (KeyRow.expiryMillis(before) == row.expiryMillis()) {
            return;
        } else {
            byte[] expiryKey = expiryKey(KeyRow.expiryMillis(before), rowKey);
            holder = client(new Row(expiryKey, Objects.requireNonNull(rows.get(Table.EXPIRY, expiryKey))));
            rows.remove(Table.EXPIRY, expiryKey);
        }
        rows.put(Table.EXPIRY, expiryKey(row.expiryMillis(), rowKey), RowFormat.of(rows.revision(), holder));
        firstExpiryMillis = Math.min(firstExpiryMillis, row.expiryMillis());
    }

    private void remove(Row expiry) {
        byte[] rowKey = Arrays.copyOfRange(expiry.key(), 8, expiry.key().length);
        if (isKind(LANE, rowKey)) {
            lose(ByteWriter.int64At(rowKey, LANE.length));
        }
        rows.remove(Table.KEY, rowKey);
        rows.remove(Table.EXPIRY, expiry.key());
        count(client(expiry), -1);
    }

    /** Remembers when a session began that loses a lane. */
    private void lose(long begun) {
        byte[] lost = rows.get(Table.KEY, LOST);
        if (lost == null || RowFormat.payload(lost).int64() < begun) {
            rows.put(Table.KEY, LOST, RowFormat.of(rows.revision(), ByteWriter.key(begun)));
        }
    }

    private void count(byte[] client, int change) {
        rows.count(rows.counters().withKeys(rows.counters().keys() + change));
        if (client.length == 0) {
            return;
        }
        long held = held(client) + change;
        if (held == 0) {
            rows.remove(Table.KEY, shareKey(client));
        } else {
            rows.put(Table.KEY, shareKey(client), RowFormat.of(rows.revision(), ByteWriter.key(held)));
        }
    }

    /** Removes at most {@code keysMax} expired keys. */
    void expire(int keysMax) {
        for (int i = 0; i < keysMax && firstExpiryMillis <= clockMillis; i++) {
            if (hasExpired(rows, clockMillis)) {
                removeFirst();
            } else {
                firstExpiryMillis = firstExpiry(rows);
            }
        }
    }

    private void removeFirst() {
        remove(rows.scan(Table.EXPIRY, new byte[0]).next());
    }

    /** The client that holds the key of a row of {@link Table#EXPIRY}; empty for none. */
    static byte[] client(Row expiry) {
        return RowFormat.payload(expiry.value()).rest();
    }

    private static boolean isKind(byte[] kind, byte[] rowKey) {
        return rowKey[0] == kind[0] && rowKey[1] == kind[1];
    }

    /** Whether a row of {@link Table#KEY} counts the keys of a client. */
    static boolean isShare(Row row) {
        return isKind(SHARE, row.key());
    }

    /** Whether a row of {@link Table#KEY} tells which sessions may have lost lanes. */
    static boolean isLost(Row row) {
        return isKind(LOST, row.key());
    }

    /** The key of the row that counts the keys of a client. */
    static byte[] shareKey(byte[] client) {
        return new ByteWriter(SHARE.length + client.length)
                .raw(SHARE)
                .raw(client)
                .toBytes();
    }

    /** Whether a stored key has expired at a time of the log clock. */
    static boolean hasExpired(View view, long clockMillis) {
        return firstExpiry(view) <= clockMillis;
    }

    private static long firstExpiry(View view) {
        Iterator<Row> expiries = view.scan(Table.EXPIRY, new byte[0]);
        return expiries.hasNext() ? ByteWriter.int64At(expiries.next().key(), 0) : Long.MAX_VALUE;
    }

    private static byte[] rowKey(IdempotencyKey key) {
        return new ByteWriter(64).string(key.user()).string(key.key()).toBytes();
    }

    private static byte[] laneKey(String user, LaneKey numbered) {
        return new ByteWriter(64)
                .raw(LANE)
                .int64(numbered.begun())
                .string(user)
                .string(numbered.lane())
                .toBytes();
    }

    private static byte[] expiryKey(long expiryMillis, byte[] rowKey) {
        return new ByteWriter(8 + rowKey.length).int64(expiryMillis).raw(rowKey).toBytes();
    }

    /**
     * A row of {@link Table#KEY}.
     *
     * @param expiryMillis log time from which the key is free again
     * @param fingerprint of the request
     * @param revision at which the request was executed
     * @param reply encoded
     * @param number in its lane, at the end of the row; 0 for an ordinary key, whose row ends without it
     */
    private record KeyRow(long expiryMillis, byte[] fingerprint, long revision, byte[] reply, long number) {
        byte[] encode(long writtenAt) {
            ByteWriter row = RowFormat.begin(writtenAt, 32 + fingerprint.length + reply.length)
                    .int64(expiryMillis)
                    .bytes(fingerprint)
                    .int64(revision)
                    .bytes(reply);
            return number == 0 ? row.toBytes() : row.int64(number).toBytes();
        }

        static KeyRow decode(byte[] value) {
            ByteReader in = RowFormat.payload(value);
            return new KeyRow(in.int64(), in.bytes(), in.int64(), in.bytes(), in.atEnd() ? 0 : in.int64());
        }

        static long expiryMillis(byte[] value) {
            return RowFormat.payload(value).int64();
        }

        /** The number in the row of a lane. */
        static long number(byte[] value) {
            return ByteWriter.int64At(value, value.length - 8);
        }
    }
}
