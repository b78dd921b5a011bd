package io.metroon.namespace.store;

import io.metroon.namespace.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Caches the hashes and lengths of large rows of {@link Table#CONTENT}. That is all that the digest and the budget need of a removed row, so
 * a young file is freed without reading and hashing up to 64 KiB. Takes 2 MiB. Not thread-safe.
 *
 * <p>An entry always describes the current row, so {@link Rows} tells of each change and rollback. Inode numbers count up, and their low bits choose
 * the slot: a file stays until {@value #SLOTS} more numbers are taken.
 */
final class ContentHashes {
    static final int SLOTS = 1 << 16;

    /** A smaller row shares its page with others, and is quickly hashed. */
    static final int ROW_BYTES_MIN = 1_024;

    private static final int INODE = 0;
    private static final int BYTES = 1;
    private static final int HIGH = 2;
    private static final int LOW = 3;
    private static final int FIELDS = 4;

    /** Null until the first large row. A free slot has 0 bytes. */
    private long @Nullable [] slots;

    private final List<byte[]> addedSinceSavepoint = new ArrayList<>();

    record Hashed(Digest hash, int bytes) {}

    private static int slot(long inode) {
        return FIELDS * (int) (inode & (SLOTS - 1));
    }

    /** Notes the new value of a row of any table. */
    void put(Table table, byte[] key, Digest hash, int bytes) {
        if (table != Table.CONTENT || bytes < ROW_BYTES_MIN) {
            remove(table, key);
            return;
        }
        if (slots == null) {
            slots = new long[FIELDS * SLOTS];
        }
        long inode = ByteWriter.int64At(key, 0);
        int at = slot(inode);
        slots[at + INODE] = inode;
        slots[at + BYTES] = bytes;
        slots[at + HIGH] = hash.high();
        slots[at + LOW] = hash.low();
        addedSinceSavepoint.add(key);
    }

    /** Forgets a row of any table. Returns what was known of it, or null. */
    @Nullable Hashed remove(Table table, byte[] key) {
        if (table != Table.CONTENT || slots == null) {
            return null;
        }
        long inode = ByteWriter.int64At(key, 0);
        int at = slot(inode);
        int bytes = (int) slots[at + BYTES];
        if (slots[at + INODE] != inode || bytes == 0) {
            return null;
        }
        slots[at + BYTES] = 0;
        return new Hashed(new Digest(slots[at + HIGH], slots[at + LOW]), bytes);
    }

    void savepoint() {
        addedSinceSavepoint.clear();
    }

    void rollback() {
        addedSinceSavepoint.forEach(key -> remove(Table.CONTENT, key));
        addedSinceSavepoint.clear();
    }

    void clear() {
        slots = null;
    }
}
