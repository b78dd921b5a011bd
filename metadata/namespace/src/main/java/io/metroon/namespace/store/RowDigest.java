package io.metroon.namespace.store;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Computes a {@link Digest}. The hash of a row is the first 128 bits of SHA-256 over table code (1), key length (4),
 * key and value. Adding a row costs one hash. So does removing one, unless it was added lately, as sums and directories mostly were. Not thread-safe.
 */
public final class RowDigest {
    private static final int RECENT_BITS = 10;
    private static final int RECENT_ROW_BYTES_MAX = 512;

    private record Hashed(Table table, byte[] key, byte[] value, Digest hash) {}

    private final @Nullable Hashed[] recent = new Hashed[1 << RECENT_BITS];
    private final MessageDigest sha256 = sha256();
    private final byte[] prefix = new byte[5];
    private final byte[] hash = new byte[32];
    private final ByteBuffer hashView = ByteBuffer.wrap(hash);
    private Digest total = Digest.ZERO;

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    public void add(Table table, byte[] key, byte[] value) {
        total = total.plus(hash(table, key, value));
    }

    /** Adds a row that may soon be replaced. Its arrays must not change. Returns its hash. */
    Digest addRecent(Table table, byte[] key, byte[] value) {
        Digest added = hash(table, key, value);
        total = total.plus(added);
        if (key.length + value.length <= RECENT_ROW_BYTES_MAX) {
            recent[RowCache.slot(key, RECENT_BITS)] = new Hashed(table, key, value, added);
        }
        return added;
    }

    void remove(Digest rowHash) {
        total = total.minus(rowHash);
    }

    void remove(Table table, byte[] key, byte[] value) {
        Hashed last = recent[RowCache.slot(key, RECENT_BITS)];
        total = total.minus(
                last != null
                                && last.table() == table
                                && Arrays.equals(last.key(), key)
                                && Arrays.equals(last.value(), value)
                        ? last.hash()
                        : hash(table, key, value));
    }

    public Digest total() {
        return total;
    }

    /** Continues from a known sum. */
    void reset(Digest sum) {
        total = sum;
    }

    private Digest hash(Table table, byte[] key, byte[] value) {
        prefix[0] = (byte) table.code();
        for (int i = 0; i < 4; i++) {
            prefix[1 + i] = (byte) (key.length >> (24 - 8 * i));
        }
        sha256.update(prefix);
        sha256.update(key);
        sha256.update(value);
        try {
            sha256.digest(hash, 0, hash.length);
        } catch (DigestException e) {
            throw new IllegalStateException("SHA-256 has 32 bytes", e);
        }
        return new Digest(hashView.getLong(0), hashView.getLong(8));
    }
}
