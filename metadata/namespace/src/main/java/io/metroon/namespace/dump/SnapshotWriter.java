package io.metroon.namespace.dump;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.DamagedStoreException;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.RowDigest;
import io.metroon.namespace.store.Table;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Writes a state as a stream. Equal states give equal bytes on every replica.
 *
 * <pre>
 * snapshot = header section* trailer
 * header   = "METROONS" format(2) head crc          head: revision, log clock, counters, row digest (81); from
 *                                                   format 2 on the feature level (4)
 * section  = table(1) row* 0(4) rows(8) crc         one for each replicated table, in the order of Table; one for
 *                                                   {@link Table#optional} tables only when they have rows
 * row      = keyLength(4) key valueLength(4) value  in unsigned order of keys
 * trailer  = 0(1) rows(8) crc                       of all sections together
 * crc      = CRC32C(4) of the part that it ends
 * </pre>
 *
 * Integers are big-endian.
 */
public final class SnapshotWriter {
    static final byte[] MAGIC = {'M', 'E', 'T', 'R', 'O', 'O', 'N', 'S'};

    private static final int BUFFER_BYTES = 1 << 16;

    private final NamespaceState state;
    private final RowDigest digest = new RowDigest();
    private final CRC32C crc = new CRC32C();
    private final DataOutputStream out;
    private long rows;

    public SnapshotWriter(NamespaceState state, OutputStream out) {
        this.state = state;
        this.out = new DataOutputStream(new CheckedOutputStream(new BufferedOutputStream(out, BUFFER_BYTES), crc));
    }

    /**
     * Writes and flushes the snapshot.
     *
     * @throws DamagedStoreException if the rows can't be read, or don't match the digest
     */
    public void write() throws IOException {
        out.write(MAGIC);
        out.writeShort(state.head().format());
        out.write(state.head().encode());
        writeCrc();
        for (Table table : Table.values()) {
            Iterator<Row> found = state.view().scan(table, new byte[0]);
            if (table.replicated() && !(table.optional() && !found.hasNext())) {
                writeSection(table, found);
            }
        }
        requireDigest();
        out.writeByte(0);
        out.writeLong(rows);
        writeCrc();
        out.flush();
    }

    private void writeSection(Table table, Iterator<Row> found) throws IOException {
        long before = rows;
        out.writeByte(table.code());
        while (found.hasNext()) {
            writeRow(table, found.next());
        }
        out.writeInt(0);
        out.writeLong(rows - before);
        writeCrc();
    }

    private void writeRow(Table table, Row row) throws IOException {
        out.writeInt(row.key().length);
        out.write(row.key());
        out.writeInt(row.value().length);
        out.write(row.value());
        digest.add(table, row.key(), row.value());
        rows++;
    }

    private void writeCrc() throws IOException {
        int value = (int) crc.getValue();
        out.writeInt(value);
        crc.reset();
    }

    private void requireDigest() {
        if (!digest.total().equals(state.head().rows())) {
            throw new DamagedStoreException(
                    "the rows at revision " + state.revision() + " have digest " + digest.total() + " instead of "
                            + state.head().rows(),
                    null);
        }
    }
}
