package io.metroon.namespace.model;

import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The name of a piece of a file's content that a content store keeps. A name never stands for other bytes, and no
 * command can add a chunk to the namespace after its deadline. So once the log clock has passed the deadline, a chunk
 * that the namespace doesn't hold is garbage and can be deleted.
 *
 * @param hash SHA-256 of its bytes, 32 bytes
 * @param length in bytes, 1 to {@link #BYTES_MAX}
 * @param deadlineMillis log time after which commands can't add the chunk, unless the namespace holds it already
 */
public record Chunk(byte[] hash, int length, long deadlineMillis) {
    /** The largest chunk, bytes. */
    public static final int BYTES_MAX = 4 << 20;

    /** How far ahead a deadline may be. Bounds how long unused chunks stay in the store. */
    public static final long LIFE_MILLIS_MAX = 7 * 86_400_000L;

    public static final int HASH_BYTES = 32;
    private static final int KEY_BYTES = HASH_BYTES + 8;
    private static final int ENTRY_BYTES = KEY_BYTES + 4;

    /** The name of its file or object: the hash in hexadecimal, a hyphen, the deadline in 16 hexadecimal digits. */
    public String name() {
        HexFormat hex = HexFormat.of();
        return hex.formatHex(hash) + '-' + hex.toHexDigits(deadlineMillis);
    }

    /**
     * Parses a {@link #name}.
     *
     * @throws IllegalArgumentException if it is no chunk name
     */
    public static Chunk named(String name, int length) {
        if (name.length() != 2 * HASH_BYTES + 17 || name.charAt(2 * HASH_BYTES) != '-') {
            throw new IllegalArgumentException("not the name of a chunk: " + name);
        }
        byte[] hash = HexFormat.of().parseHex(name, 0, 2 * HASH_BYTES);
        Chunk chunk = new Chunk(hash, length, HexFormat.fromHexDigitsToLong(name, 2 * HASH_BYTES + 1, name.length()));
        if (!chunk.name().equals(name)) {
            throw new IllegalArgumentException("not the name of a chunk: " + name);
        }
        return chunk;
    }

    /** Its key in the table of chunks. */
    public byte[] key() {
        return new ByteWriter(KEY_BYTES).raw(hash).int64(deadlineMillis).toBytes();
    }

    public static Chunk ofKey(byte[] key, int length) {
        return new Chunk(Arrays.copyOf(key, HASH_BYTES), length, ByteWriter.int64At(key, HASH_BYTES));
    }

    /** Writes it as an entry of an extent. */
    public void write(ByteWriter bytes) {
        bytes.raw(hash).int64(deadlineMillis).int32(length);
    }

    public static Chunk read(ByteReader in) {
        byte[] hash = in.raw(HASH_BYTES);
        long deadlineMillis = in.int64();
        return new Chunk(hash, in.int32(), deadlineMillis);
    }

    /** The encoded length of a list of chunks, in bytes. */
    public static int entryBytes(int chunks) {
        return chunks * ENTRY_BYTES;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Chunk chunk
                && Arrays.equals(hash, chunk.hash)
                && length == chunk.length
                && deadlineMillis == chunk.deadlineMillis;
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(hash) * 31 + Long.hashCode(deadlineMillis);
    }

    @Override
    public String toString() {
        return name();
    }
}
