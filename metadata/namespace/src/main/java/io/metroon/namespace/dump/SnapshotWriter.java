package io.metroon.namespace.dump;

import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.DamagedStoreException;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.RowDigest;
import io.metroon.namespace.store.Table;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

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
    private final Iterator<Table> tables =
            Arrays.stream(Table.values()).filter(Table::replicated).iterator();
    private @Nullable Section section;
    private boolean begun;
    private long rows;

    private record Section(Table table, Iterator<Row> rest, long rowsBefore) {}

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
        boolean more = true;
        while (more) {
            more = writeNext();
        }
    }

    /** The snapshot of a state, made while it is read. Reads throw what {@link #write} does. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes only an Enumeration
    public static InputStream open(NamespaceState state) {
        ByteArrayOutputStream made = new ByteArrayOutputStream();
        SnapshotWriter writer = new SnapshotWriter(state, made);
        return new SequenceInputStream(new Enumeration<InputStream>() {
            private boolean more = true;

            @Override
            public boolean hasMoreElements() {
                return more;
            }

            @Override
            public InputStream nextElement() {
                made.reset();
                try {
                    while (more && made.size() == 0) {
                        more = writer.writeNext();
                    }
                } catch (IOException e) {
                    throw new IllegalStateException("writing to memory failed", e);
                }
                return new ByteArrayInputStream(made.toByteArray());
            }
        }) {
            @Override
            public void close() {
                // The inherited method would make all that is left.
            }
        };
    }

    /** Writes one row, or what stands between rows. Returns false after the trailer. */
    private boolean writeNext() throws IOException {
        if (!begun) {
            begun = true;
            out.write(MAGIC);
            out.writeShort(state.head().format());
            out.write(state.head().encode());
            writeCrc();
        } else if (section != null && section.rest().hasNext()) {
            writeRow(section.table(), section.rest().next());
        } else if (section != null) {
            out.writeInt(0);
            out.writeLong(rows - section.rowsBefore());
            writeCrc();
            section = null;
        } else if (tables.hasNext()) {
            Table table = tables.next();
            Iterator<Row> found = state.view().scan(table, new byte[0]);
            if (found.hasNext() || !table.optional()) {
                out.writeByte(table.code());
                section = new Section(table, found, rows);
            }
        } else {
            requireDigest();
            out.writeByte(0);
            out.writeLong(rows);
            writeCrc();
            out.flush();
            return false;
        }
        return true;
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
