package io.metroon.consensus;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;

/**
 * The first 128 bits of a SHA-256 hash.
 *
 * @param high bits 0 to 63
 * @param low bits 64 to 127
 */
public record Hash128(long high, long low) {
    /** The start of a hash chain. */
    public static final Hash128 ZERO = new Hash128(0, 0);

    private static final MessageDigest EMPTY_SHA_256 = newSha256();

    /** The hash of a value: of kind, stamp and payload, without slot and ballot. */
    public static Hash128 of(EntryKind kind, long stamp, byte[] payload) {
        MessageDigest digest = sha256();
        digest.update((byte) kind.code());
        update(digest, stamp);
        digest.update(payload);
        return truncated(digest);
    }

    /** The next link of a hash chain: the hash of this hash and another. */
    public Hash128 then(Hash128 next) {
        MessageDigest digest = sha256();
        update(digest, high);
        update(digest, low);
        update(digest, next.high);
        update(digest, next.low);
        return truncated(digest);
    }

    /** A copy costs much less than a search among the providers, and each entry takes two hashes on each node. */
    private static MessageDigest sha256() {
        try {
            return (MessageDigest) EMPTY_SHA_256.clone();
        } catch (CloneNotSupportedException e) {
            return newSha256();
        }
    }

    private static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private static void update(MessageDigest digest, long value) {
        byte[] bytes = new byte[Long.BYTES];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (value >>> (56 - 8 * i));
        }
        digest.update(bytes);
    }

    private static Hash128 truncated(MessageDigest digest) {
        byte[] full = digest.digest();
        return new Hash128(bigEndian(full, 0), bigEndian(full, 8));
    }

    private static long bigEndian(byte[] bytes, int from) {
        long value = 0;
        for (int i = from; i < from + 8; i++) {
            value = (value << 8) | (bytes[i] & 0xff);
        }
        return value;
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x%016x", high, low);
    }
}
