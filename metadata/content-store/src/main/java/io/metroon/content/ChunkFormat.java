package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.zip.CRC32C;

/**
 * The format of a chunk in a file or object. Every block has a checksum, so parts can be read and verified separately.
 *
 * <pre>
 * file   = "METROONC" format(2) 0(2) length(4) block*
 * block  = bytes(65,536, the last one what is left) crc(4)
 * crc    = CRC32C over hash(32), index of the block(4), bytes
 * </pre>
 *
 * Integers are big-endian. The checksums include the hash, so they detect a file with the name of another chunk.
 */
public final class ChunkFormat {
    /** The bytes of a full block. */
    public static final int BLOCK_BYTES = 1 << 16;

    static final int FORMAT = 1;
    static final int HEADER_BYTES = 16;
    private static final byte[] MAGIC = {'M', 'E', 'T', 'R', 'O', 'O', 'N', 'C'};
    private static final int CRC_BYTES = 4;

    private ChunkFormat() {}

    /** The length of the file of a chunk, in bytes. */
    public static long fileBytes(int length) {
        return HEADER_BYTES + length + blocks(length) * CRC_BYTES;
    }

    /** The length of the chunk in a file of this length; negative if no chunk has such a file. */
    public static int lengthIn(long fileBytes) {
        long body = fileBytes - HEADER_BYTES;
        long blocks = (body + BLOCK_BYTES + CRC_BYTES - 1) / (BLOCK_BYTES + CRC_BYTES);
        long length = body - blocks * CRC_BYTES;
        return length > 0 && length <= Chunk.BYTES_MAX && blocks(length) == blocks ? (int) length : -1;
    }

    private static long blocks(long length) {
        return (length + BLOCK_BYTES - 1) / BLOCK_BYTES;
    }

    /** Encodes a chunk as a file. */
    public static byte[] encode(Chunk chunk, byte[] bytes) {
        ByteBuffer file = ByteBuffer.allocate((int) fileBytes(bytes.length));
        new Encoder(chunk, ChunkBytes.of(bytes)).fill(file);
        return file.array();
    }

    /** Puts the bytes of a block into an array. */
    public interface Blocks {
        void copy(int block, byte[] into, int at) throws ContentStoreException;
    }

    /** As {@link #encode}, without an array of the whole chunk. Asks for the blocks in their order. */
    public static byte[] assemble(Chunk chunk, Blocks source) throws ContentStoreException {
        ByteBuffer file = ByteBuffer.allocate((int) fileBytes(chunk.length()));
        file.put(MAGIC).putShort((short) FORMAT).putShort((short) 0).putInt(chunk.length());
        for (int block = 0; file.hasRemaining(); block++) {
            int at = file.position();
            int length = Math.min(BLOCK_BYTES, file.remaining() - CRC_BYTES);
            source.copy(block, file.array(), at);
            file.position(at + length).putInt(crc(chunk, block, file.slice(at, length)));
        }
        return file.array();
    }

    /** Writes a chunk as a file, through a buffer of at least two blocks. */
    static void write(Chunk chunk, ChunkBytes bytes, ByteBuffer some, WritableByteChannel file) throws IOException {
        for (Encoder encoder = new Encoder(chunk, bytes); encoder.left > 0; ) {
            encoder.fill(some.clear());
            for (some.flip(); some.hasRemaining(); ) {
                file.write(some);
            }
        }
    }

    private static final class Encoder {
        private final Chunk chunk;
        private final Iterator<byte[]> parts;
        private ByteBuffer part = ByteBuffer.allocate(0);
        private int block;
        private int left;

        Encoder(Chunk chunk, ChunkBytes bytes) {
            this.chunk = chunk;
            parts = bytes.parts().iterator();
            left = bytes.length();
        }

        /** Encodes as many blocks as fit, and the header before the first one. */
        void fill(ByteBuffer into) {
            if (block == 0) {
                into.put(MAGIC).putShort((short) FORMAT).putShort((short) 0).putInt(left);
            }
            while (left > 0 && into.remaining() >= Math.min(BLOCK_BYTES, left) + CRC_BYTES) {
                ByteBuffer bytes = into.slice(into.position(), Math.min(BLOCK_BYTES, left));
                copyTo(bytes);
                left -= bytes.limit();
                into.position(into.position() + bytes.limit()).putInt(crc(chunk, block++, bytes.flip()));
            }
        }

        private void copyTo(ByteBuffer bytes) {
            while (bytes.hasRemaining()) {
                part = part.hasRemaining() ? part : ByteBuffer.wrap(parts.next());
                int length = Math.min(part.remaining(), bytes.remaining());
                bytes.put(part.array(), part.position(), length);
                part.position(part.position() + length);
            }
        }
    }

    private static int crc(Chunk chunk, int block, ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(chunk.hash());
        crc.update(ByteBuffer.allocate(4).putInt(0, block));
        crc.update(bytes);
        return (int) crc.getValue();
    }

    /**
     * The part of a file that contains a part of its chunk.
     *
     * @param block index of the first block
     * @param position in the file
     * @param bytes length of the part
     */
    public record Span(int block, long position, int bytes) {}

    /** The blocks that contain bytes of a chunk. */
    public static Span span(Chunk chunk, int offset, int length) {
        int first = offset / BLOCK_BYTES;
        int last = (offset + length - 1) / BLOCK_BYTES;
        long position = HEADER_BYTES + (long) first * (BLOCK_BYTES + CRC_BYTES);
        long end = Math.min(HEADER_BYTES + (last + 1L) * (BLOCK_BYTES + CRC_BYTES), fileBytes(chunk.length()));
        return new Span(first, position, (int) (end - position));
    }

    /**
     * Decodes bytes of a chunk from the blocks of {@link #span}.
     *
     * @throws ContentStoreException DAMAGED if the checksum of a block is wrong
     */
    public static byte[] decode(Chunk chunk, int offset, int length, byte[] blocks) throws ContentStoreException {
        return decode(chunk, offset, length, ByteBuffer.wrap(blocks));
    }

    /** The same from a whole file of the right length. */
    static byte[] decodeIn(Chunk chunk, int offset, int length, byte[] file) throws ContentStoreException {
        Span span = span(chunk, offset, length);
        return decode(chunk, offset, length, ByteBuffer.wrap(file).slice((int) span.position(), span.bytes()));
    }

    static byte[] decode(Chunk chunk, int offset, int length, ByteBuffer blocks) throws ContentStoreException {
        byte[] bytes = new byte[length];
        decode(chunk, offset, length, blocks, bytes, 0);
        return bytes;
    }

    /** The same into an array, from a position in it on. */
    static void decode(Chunk chunk, int offset, int length, ByteBuffer blocks, byte[] bytes, int start)
            throws ContentStoreException {
        Span span = span(chunk, offset, length);
        for (int block = span.block(), at = 0; at < span.bytes(); block++, at += BLOCK_BYTES + CRC_BYTES) {
            int held = Math.min(BLOCK_BYTES, chunk.length() - block * BLOCK_BYTES);
            requireChecksum(chunk, block, blocks, at, held);
            int from = Math.max(offset, block * BLOCK_BYTES);
            int to = Math.min(offset + length, block * BLOCK_BYTES + held);
            blocks.get(at + from - block * BLOCK_BYTES, bytes, start + from - offset, to - from);
        }
    }

    /**
     * Decodes a whole file and verifies the chunk's hash.
     *
     * @throws ContentStoreException DAMAGED if header, length, a checksum or the hash is wrong
     */
    public static byte[] decodeWhole(Chunk chunk, byte[] file) throws ContentStoreException {
        requireHeader(chunk, file.length, ByteBuffer.wrap(file, 0, Math.min(file.length, HEADER_BYTES)));
        byte[] bytes = decode(
                chunk,
                0,
                chunk.length(),
                ByteBuffer.wrap(file).position(HEADER_BYTES).slice());
        requireHash(chunk, Hashes.of(bytes));
        return bytes;
    }

    /**
     * Makes the checks of {@link #decodeWhole} one block at a time. The scrub never ends, and arrays of whole chunks would keep the garbage
     * collector marking the heap.
     */
    static void verify(Chunk chunk, long fileBytes, InputStream file) throws IOException {
        requireHeader(chunk, fileBytes, ByteBuffer.wrap(file.readNBytes(HEADER_BYTES)));
        MessageDigest hash = Hashes.sha256();
        byte[] bytes = new byte[Math.min(BLOCK_BYTES, chunk.length()) + CRC_BYTES];
        for (int block = 0; block < blocks(chunk.length()); block++) {
            int held = Math.min(BLOCK_BYTES, chunk.length() - block * BLOCK_BYTES);
            if (file.readNBytes(bytes, 0, held + CRC_BYTES) < held + CRC_BYTES) {
                throw damaged(chunk, "the file ends in block " + block);
            }
            requireChecksum(chunk, block, ByteBuffer.wrap(bytes), 0, held);
            hash.update(bytes, 0, held);
        }
        requireHash(chunk, hash.digest());
    }

    private static void requireHeader(Chunk chunk, long fileBytes, ByteBuffer header) throws ContentStoreException {
        ByteBuffer expected = ByteBuffer.allocate(HEADER_BYTES).put(MAGIC).putShort((short) FORMAT);
        expected.putShort((short) 0).putInt(chunk.length());
        if (fileBytes != fileBytes(chunk.length()) || !header.equals(expected.flip())) {
            throw damaged(chunk, "not a file of a chunk of " + chunk.length() + " bytes");
        }
    }

    private static void requireChecksum(Chunk chunk, int block, ByteBuffer blocks, int at, int length)
            throws ContentStoreException {
        if (blocks.getInt(at + length) != crc(chunk, block, blocks.slice(at, length))) {
            throw damaged(chunk, "block " + block + " has the wrong checksum");
        }
    }

    private static void requireHash(Chunk chunk, byte[] hash) throws ContentStoreException {
        if (!MessageDigest.isEqual(hash, chunk.hash())) {
            throw new ContentStoreException(
                    ContentStoreException.Kind.DAMAGED,
                    "chunk " + chunk + ": the bytes have the wrong hash",
                    new DigestException("all checksums are right"));
        }
    }

    /** Whether only the hash has shown the damage. Then the checksum of a block says nothing. */
    static boolean isWrongHash(ContentStoreException damage) {
        return damage.getCause() instanceof DigestException;
    }

    private static ContentStoreException damaged(Chunk chunk, String detail) {
        return new ContentStoreException(ContentStoreException.Kind.DAMAGED, "chunk " + chunk + ": " + detail);
    }
}
