package io.metroon.namespace.idempotency;

import io.metroon.namespace.Feature;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowFormat;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Stores the first reply for each idempotency key, and returns it for every later use. Apply thread only. */
public final class IdempotencyTable {
    private static final int KEY_CHARS_MAX = 255;
    private static final int EXPIRED_AT_ONCE = 4;
    /** The minimum time for which a reply is stored, and the maximum for a refusal. */
    static final long STORED_MILLIS_MIN = 600_000;

    /**
     * How many keys a client may hold for each one that is free. Alone it gets three quarters of the table, and each
     * further client that wants as much lowers the shares of all.
     */
    static final int HELD_FOR_EACH_FREE = 3;

    /** A client with more than this part of the table makes room only among its own keys. */
    private static final int LARGE_PART = 10;

    /** Keys of others that one request passes in search of its client's oldest. */
    private static final int PASSED_MAX = 10_000;

    private static final byte[] NOBODY = {};

    /** How often the expiry of a lane in use is moved during the life of a key. */
    private static final int EXPIRY_MOVES = 16;

    private final Rows rows;
    private final Limits limits;
    private final LongSupplier clock;
    private final LargeReplies large;
    /** No stored key expires before. */
    private long firstExpiryMillis;

    public IdempotencyTable(Rows rows, Limits limits, LongSupplier clock) {
        this.clock = clock;
        this.rows = rows;
        this.limits = limits;
        large = new LargeReplies(rows);
    }

    /** The rows were replaced. */
    public void reset() {
        firstExpiryMillis = 0;
    }

    /**
     * Executes a request unless its key was used. Then returns the stored reply, or refuses another request with
     * EKEYREUSED.
     */
    public RevisionedReply once(IdempotencyKey key, Supplier<Reply> decide) {
        requireKey(key);
        expire(EXPIRED_AT_ONCE);
        byte[] rowKey = new ReplyKey.Plain(key.user(), key.key()).bytes();
        byte[] value = rows.get(Table.KEY, rowKey);
        if (value != null) {
            KeyRow used = KeyRow.decode(value);
            if (used.expiryMillis() > clock.getAsLong()) {
                return replay(key, used);
            }
            remove(expiry(used.expiryMillis(), rowKey));
        }
        LaneKey numbered = rows.has(Feature.SESSIONS) ? LaneKey.parse(key.key()) : null;
        return numbered == null ? execute(key, 0, rowKey, null, decide) : once(key, numbered, decide);
    }

    private RevisionedReply once(IdempotencyKey key, LaneKey numbered, Supplier<Reply> decide) {
        byte[] rowKey = new ReplyKey.Lane(numbered.begun(), key.user(), numbered.lane()).bytes();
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

    /** Whether a request with this key may have been executed. Thread-safe. */
    public static boolean mayBeUsed(View view, String user, String key) {
        LaneKey numbered = LaneKey.parse(key);
        if (numbered == null) {
            return view.contains(new ReplyKey.Plain(user, key));
        }
        byte[] last = view.get(new ReplyKey.Lane(numbered.begun(), user, numbered.lane()));
        return last == null
                ? numbered.begun() <= view.number(new ReplyKey.Lost())
                : KeyRow.number(last) >= numbered.number();
    }

    /** Refuses a new lane in a session that may have lost this very lane. */
    private void requireSession(LaneKey numbered) {
        byte[] lost = rows.get(new ReplyKey.Lost());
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
        byte[] client = rows.has(Feature.SESSIONS) ? key.client().getBytes(StandardCharsets.UTF_8) : NOBODY;
        if (last == null) {
            makeRoom(client);
        }
        Reply reply = decide.get();
        if (!isOfThisAttempt(reply)) {
            long expiryMillis = number == 0 ? clock.getAsLong() + lifeMillis(key, reply) : laneExpiryMillis(last);
            byte[] encoded = ReplyCodec.encode(reply, rows.counters().level());
            store(rowKey, client, new KeyRow(expiryMillis, key.fingerprint(), rows.revision(), encoded, number));
        }
        return new RevisionedReply(rows.revision(), reply, false);
    }

    /**
     * Whether a reply applies to this attempt only: after an expired upload, a retry with the same key uploads new
     * chunks and may succeed. The ESTALE of an anchor has a path.
     */
    private boolean isOfThisAttempt(Reply reply) {
        return reply instanceof Refusal refusal
                && refusal.code() == ErrorCode.ESTALE
                && (refusal.path() == null || !rows.has(Feature.COMPLETE_REPLAYS));
    }

    private long lifeMillis(IdempotencyKey key, Reply reply) {
        if (key.isOfPart() && rows.has(Feature.COMPLETE_REPLAYS)) {
            // A retry executes the parts that it doesn't find, so none may go before the key or lane of the batch.
            return laneMillisMax() + 1;
        }
        boolean brief = rows.has(Feature.BRIEF_REFUSALS) && isRefused(reply);
        return brief ? storedMillisMin() : limits.idempotencyKeyLifeMillis();
    }

    /** A lane lives a little longer than a key, so that its expiry is moved only now and then. */
    private long laneExpiryMillis(byte @Nullable [] last) {
        long needed = clock.getAsLong() + limits.idempotencyKeyLifeMillis();
        long stored = last == null ? 0 : KeyRow.expiryMillis(last);
        return stored >= needed ? stored : clock.getAsLong() + laneMillisMax();
    }

    private long laneMillisMax() {
        return limits.idempotencyKeyLifeMillis() + limits.idempotencyKeyLifeMillis() / EXPIRY_MOVES;
    }

    private long storedMillisMin() {
        return Math.min(STORED_MILLIS_MIN, limits.idempotencyKeyLifeMillis());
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
        if (used.reply().length == 0) {
            throw new RefusedException(
                    ErrorCode.EKEYEXPIRED,
                    "the request with this idempotency key was answered at revision " + used.revision()
                            + ", but that large answer has made room for others");
        }
        return new RevisionedReply(used.revision(), ReplyCodec.decode(used.reply()), true);
    }

    private void makeRoom(byte[] client) {
        long free = limits.idempotencyKeysMax() - rows.counters().keys();
        if (held(client) < HELD_FOR_EACH_FREE * free) {
            return;
        }
        if (!rows.has(Feature.BRIEF_REFUSALS)) {
            // This message is part of the state at the first level: don't change it.
            throw new RefusedException(
                    ErrorCode.EKEYSFULL, "all " + limits.idempotencyKeysMax() + " idempotency keys are in use");
        }
        boolean holdsMany = rows.has(Feature.SHARES) && held(client) > limits.idempotencyKeysMax() / LARGE_PART;
        Row oldest = holdsMany
                ? oldestOf(client)
                : rows.scan(Table.EXPIRY, new byte[0], 0).peek();
        if (oldest == null || !mayMakeRoom(oldest)) {
            String full = free > 0
                    ? "this client holds its share of the idempotency keys"
                    : "all idempotency keys are in use";
            throw new RefusedException(
                    ErrorCode.EKEYSFULL, full + ": retry in some minutes, or send fewer requests with a key");
        }
        remove(oldest);
    }

    private boolean mayMakeRoom(Row expiry) {
        return expiry.keyNumber(0) <= clock.getAsLong() + limits.idempotencyKeyLifeMillis() - storedMillisMin();
    }

    /**
     * The expiry of a client's oldest key; null if none that may make room is found yet. The search goes on where the last one ended, which
     * saves an index. It misses only later refusals, which expire within minutes.
     */
    private @Nullable Row oldestOf(byte[] client) {
        RowKey searched = new ReplyKey.Searched(client);
        byte[] from = rows.get(searched);
        Iterator<Row> expiries =
                rows
                        .scan(
                                Table.EXPIRY,
                                from == null
                                        ? new byte[0]
                                        : RowFormat.payload(from).rest(),
                                0)
                        .stream()
                        .limit(PASSED_MAX)
                        .takeWhile(this::mayMakeRoom)
                        .iterator();
        while (expiries.hasNext()) {
            Row expiry = expiries.next();
            boolean own = Arrays.equals(client(expiry), client);
            if (own || !expiries.hasNext()) {
                rows.putPayload(searched, expiry.key());
                return own ? expiry : null;
            }
        }
        return null;
    }

    private long held(byte[] client) {
        return client.length == 0 ? 0 : rows.number(new ReplyKey.Share(client));
    }

    /** Stores a row, perhaps in place of another: that of the lane, or of an operation in a batch with the same key. */
    private void store(byte[] rowKey, byte[] client, KeyRow row) {
        byte[] before = rows.put(Table.KEY, rowKey, row.encode(rows.revision()));
        if (before != null) {
            uncountReply(rowKey, before);
        }
        if (before == null || !rows.has(Feature.SESSIONS) || KeyRow.expiryMillis(before) != row.expiryMillis()) {
            storeExpiry(rowKey, client, row, before);
        }
        if (row.reply().length > LargeReplies.SMALL_BYTES_MAX && rows.has(Feature.BOUNDED_REPLIES)) {
            large.add(largeKey(rowKey, row), row.reply().length);
            dropLargeReplies();
        }
    }

    private void storeExpiry(byte[] rowKey, byte[] client, KeyRow row, byte @Nullable [] before) {
        byte[] holder = client;
        if (before == null || !rows.has(Feature.SESSIONS)) {
            count(client, 1);
        } else {
            Row expiry = expiry(KeyRow.expiryMillis(before), rowKey);
            holder = client(expiry);
            rows.remove(Table.EXPIRY, expiry.key());
        }
        rows.putPayload(new ReplyKey.Expiry(row.expiryMillis(), rowKey), holder);
        firstExpiryMillis = Math.min(firstExpiryMillis, row.expiryMillis());
    }

    /**
     * Large replies together get as many bytes as a full table of small ones. Their keys stay, so that no retry is executed.
     *
     * <p>The entry's budget doesn't count this work. Its replies bound it: an entry drops at most one for each 2 KiB that it stores.
     */
    private void dropLargeReplies() {
        while (large.bytes() > (long) limits.idempotencyKeysMax() * LargeReplies.SMALL_BYTES_MAX) {
            ReplyKey.Large oldest = large.next();
            KeyRow row = KeyRow.decode(Objects.requireNonNull(rows.get(Table.KEY, oldest.rowKey())));
            rows.put(Table.KEY, oldest.rowKey(), row.withoutReply().encode(rows.revision()));
            large.remove(oldest);
        }
    }

    /** For a row that is replaced or removed, and still has its expiry. */
    private void uncountReply(byte[] rowKey, byte[] value) {
        if (value.length > LargeReplies.SMALL_BYTES_MAX && rows.has(Feature.BOUNDED_REPLIES)) {
            large.remove(largeKey(rowKey, KeyRow.decode(value)));
        }
    }

    private ReplyKey.Large largeKey(byte[] rowKey, KeyRow row) {
        return new ReplyKey.Large(client(expiry(row.expiryMillis(), rowKey)), row.revision(), rowKey);
    }

    private void remove(Row expiry) {
        byte[] rowKey = Arrays.copyOfRange(expiry.key(), 8, expiry.key().length);
        if (ReplyKey.kind(rowKey) == ReplyKey.LANE) {
            lose(ByteWriter.int64At(rowKey, Short.BYTES));
        }
        byte[] value = rows.remove(Table.KEY, rowKey);
        if (value != null) {
            uncountReply(rowKey, value);
        }
        rows.remove(Table.EXPIRY, expiry.key());
        count(client(expiry), -1);
    }

    /** Remembers when a session began that loses a lane. */
    private void lose(long begun) {
        byte[] lost = rows.get(new ReplyKey.Lost());
        if (lost == null || RowFormat.payload(lost).int64() < begun) {
            rows.putPayload(new ReplyKey.Lost(), ByteWriter.key(begun));
        }
    }

    private void count(byte[] client, int change) {
        rows.count(rows.counters().withKeys(rows.counters().keys() + change));
        if (client.length > 0) {
            rows.add(new ReplyKey.Share(client), change);
            if (change < 0 && rows.has(Feature.SHARES) && held(client) == 0) {
                rows.remove(new ReplyKey.Searched(client));
            }
        }
    }

    /** Removes at most {@code keysMax} expired keys. */
    public void expire(int keysMax) {
        for (int i = 0; i < keysMax && !rows.endsDuty() && firstExpiryMillis <= clock.getAsLong(); i++) {
            if (hasExpired(rows, clock.getAsLong())) {
                // A stored reply may have megabytes. Which ones are removed depends on no cache.
                rows.counted(rows.has(Feature.BOUNDED_HOUSEKEEPING), () -> {
                    removeFirst();
                    return true;
                });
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

    /** Whether a stored key has expired at a time of the log clock. */
    public static boolean hasExpired(View view, long clockMillis) {
        return firstExpiry(view) <= clockMillis;
    }

    private static long firstExpiry(View view) {
        Iterator<Row> expiries = view.scan(Table.EXPIRY, new byte[0]);
        return expiries.hasNext() ? ByteWriter.int64At(expiries.next().key(), 0) : Long.MAX_VALUE;
    }

    private Row expiry(long expiryMillis, byte[] rowKey) {
        RowKey key = new ReplyKey.Expiry(expiryMillis, rowKey);
        return new Row(key.bytes(), Objects.requireNonNull(rows.get(key)));
    }

    /**
     * A row of {@link Table#KEY}.
     *
     * @param expiryMillis log time from which the key is free again
     * @param fingerprint of the request
     * @param revision at which the request was executed
     * @param reply encoded; empty once it has made room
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

        KeyRow withoutReply() {
            return new KeyRow(expiryMillis, fingerprint, revision, new byte[0], number);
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

    private static void requireKey(IdempotencyKey key) {
        boolean visible = true;
        for (int i = 0; i < key.key().length(); i++) {
            visible &= key.key().charAt(i) > ' ' && key.key().charAt(i) < 0x7F;
        }
        if (key.key().isEmpty() || key.key().length() > KEY_CHARS_MAX || !visible) {
            throw Checks.invalid("an idempotency key has 1 to " + KEY_CHARS_MAX + " visible ASCII characters");
        }
        if (key.user().length() > KEY_CHARS_MAX || key.fingerprint().length > KEY_CHARS_MAX) {
            throw Checks.invalid("the user and the fingerprint of an idempotency key have at most " + KEY_CHARS_MAX);
        }
    }
}
