package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.DataKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts one object with AES-256-GCM, in blocks that can be read separately. See {@code docs/formats/encryption.md}.
 *
 * <p>Each object has its own key, derived from its context. Nonces only count the blocks, so <b>a context must never stand for other
 * bytes</b>: it has their hash, or a random salt. Not thread-safe.
 */
public final class ObjectCipher {
    private static final int BLOCK_BYTES = ChunkFormat.BLOCK_BYTES;
    private static final int TAG_BYTES = 16;
    private static final int OVERHEAD_BYTES = Long.BYTES + TAG_BYTES;
    private static final int STORED_BLOCK_BYTES = BLOCK_BYTES + OVERHEAD_BYTES;

    private final long keyId;
    private final SecretKeySpec key;
    private final int length;
    private final Cipher cipher = cipher("AES/GCM/NoPadding");

    /** For an object of so many plain bytes. */
    public ObjectCipher(DataKey key, String context, int length) {
        keyId = key.id();
        this.key = derive(key, context);
        this.length = length;
    }

    public static DataKey newKey() {
        byte[] random = new byte[DataKey.BYTES];
        new SecureRandom().nextBytes(random);
        return new DataKey(random);
    }

    /** HKDF-Expand of RFC 5869, for one block. */
    static SecretKeySpec derive(DataKey key, String context) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.bytes(), mac.getAlgorithm()));
            mac.update(("metroon 1 " + context).getBytes(StandardCharsets.UTF_8));
            return new SecretKeySpec(mac.doFinal(new byte[] {1}), "AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has HMAC-SHA-256", e);
        }
    }

    static Cipher cipher(String name) {
        try {
            return Cipher.getInstance(name);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK has " + name, e);
        }
    }

    /** An empty object has one, for its tag. */
    private static int blocks(int length) {
        return Math.max(1, (length + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }

    /** The length of all blocks of so many plain bytes. */
    public static int storedBytes(int length) {
        return length + blocks(length) * OVERHEAD_BYTES;
    }

    /** The opposite; negative if no object has this length. */
    public static int lengthIn(long storedBytes) {
        int length = (int) (storedBytes - (storedBytes + STORED_BLOCK_BYTES - 1) / STORED_BLOCK_BYTES * OVERHEAD_BYTES);
        return storedBytes(length) == storedBytes ? length : -1;
    }

    /** The blocks that contain bytes of a chunk. */
    public static ChunkFormat.Span span(Chunk chunk, int offset, int length) {
        int position = offset / BLOCK_BYTES * STORED_BLOCK_BYTES;
        int end = Math.min(blocks(offset + length) * STORED_BLOCK_BYTES, storedBytes(chunk.length()));
        return new ChunkFormat.Span(offset / BLOCK_BYTES, position, end - position);
    }

    /** The key of the block at the position of a buffer. */
    public static long keyId(ByteBuffer blocks) {
        return blocks.getLong(blocks.position());
    }

    /** The blocks of the object, after a header. */
    public byte[] encrypt(byte[] header, byte[] plain) {
        byte[] object = Arrays.copyOf(header, header.length + storedBytes(length));
        try {
            for (int block = 0; block < blocks(length); block++) {
                int at = header.length + block * STORED_BLOCK_BYTES;
                ByteBuffer.wrap(object).putLong(at, keyId);
                begin(Cipher.ENCRYPT_MODE, block);
                cipher.doFinal(plain, block * BLOCK_BYTES, plainBytes(block), object, at + Long.BYTES);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM has refused its own parameters", e);
        }
        return object;
    }

    /** Decrypts the remaining blocks of a buffer, the first of which has this index. */
    public byte[] decrypt(int first, ByteBuffer blocks) throws ContentStoreException {
        byte[] plain = new byte[lengthIn(blocks.remaining())];
        for (int block = first; blocks.hasRemaining(); block++) {
            decrypt(block, blocks, plain, (block - first) * BLOCK_BYTES);
        }
        return plain;
    }

    /**
     * Decrypts the next block of a buffer that has an array.
     *
     * @throws ContentStoreException DAMAGED unless it was written at this place of this object
     */
    public void decrypt(int block, ByteBuffer blocks, byte[] into, int at) throws ContentStoreException {
        try {
            if (blocks.getLong() != keyId) {
                throw new AEADBadTagException("the block names another key");
            }
            begin(Cipher.DECRYPT_MODE, block);
            int from = blocks.arrayOffset() + blocks.position();
            cipher.doFinal(blocks.array(), from, plainBytes(block) + TAG_BYTES, into, at);
            blocks.position(blocks.position() + plainBytes(block) + TAG_BYTES);
        } catch (GeneralSecurityException e) {
            throw new ContentStoreException(
                    ContentStoreException.Kind.DAMAGED, "block " + block + " is not authentic", e);
        }
    }

    private int plainBytes(int block) {
        return Math.min(BLOCK_BYTES, length - block * BLOCK_BYTES);
    }

    /** With the length in the nonce, an object can't be cut at the end of a block. */
    private void begin(int mode, int block) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(length)
                .putInt(block)
                .array();
        cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    }
}
