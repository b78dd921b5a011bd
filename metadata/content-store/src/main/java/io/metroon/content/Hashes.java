package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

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

    public static byte[] of(ChunkBytes bytes) {
        MessageDigest hash = sha256();
        bytes.parts().forEach(hash::update);
        return hash.digest();
    }

    /** Whether bytes have the hash and the length of a chunk. */
    public static boolean match(Chunk chunk, byte[] bytes) {
        return bytes.length == chunk.length() && MessageDigest.isEqual(of(bytes), chunk.hash());
    }

    /** A checksum over the name and the bytes of a chunk, for their way from the node that has hashed them to another. */
    public static String checksum(Chunk chunk, ChunkBytes bytes) {
        CRC32C crc = new CRC32C();
        crc.update(chunk.key());
        bytes.parts().forEach(crc::update);
        return Long.toHexString(crc.getValue());
    }
}
