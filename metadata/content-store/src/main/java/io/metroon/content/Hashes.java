package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** SHA-256, which names chunks. */
public final class Hashes {
    private Hashes() {}

    /** A new SHA-256 digest. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** The SHA-256 of bytes. */
    public static byte[] of(byte[] bytes) {
        return sha256().digest(bytes);
    }

    /** Whether bytes have the hash and the length of a chunk. */
    public static boolean match(Chunk chunk, byte[] bytes) {
        return bytes.length == chunk.length() && MessageDigest.isEqual(of(bytes), chunk.hash());
    }
}
