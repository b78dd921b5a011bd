package io.metroon.namespace.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Cuts sorted rows into files, and remembers these until a state has them. Not thread-safe. */
public final class PartWriter {
    /** What a row takes in a file besides its key and value, roughly. */
    private static final int ROW_BYTES = 16;

    private final Output output;
    private final List<SortedRows> written = new ArrayList<>();

    /** Writes one file. */
    @FunctionalInterface
    public interface Output {
        /** Takes all rows. If it fails, nothing is left of the file. */
        SortedRows write(Iterator<Row> rows) throws IOException;
    }

    public PartWriter(Output output) {
        this.output = output;
    }

    /**
     * Writes all rows.
     *
     * @param cuts ascending keys at which a new file begins
     * @param fileBytes a file ends with the row that reaches this size
     */
    public Run write(Lookahead<Row> rows, List<byte[]> cuts, long fileBytes) throws IOException {
        List<Run.Part> parts = new ArrayList<>();
        while (rows.hasNext()) {
            parts.add(writeOne(rows, cuts, fileBytes));
        }
        return new Run(parts);
    }

    /** Writes the next file, of at least one row. */
    Run.Part writeOne(Lookahead<Row> rows, List<byte[]> cuts, long fileBytes) throws IOException {
        byte[] first = Objects.requireNonNull(rows.peek()).key();
        byte[] end = cuts.stream()
                .filter(cut -> Arrays.compareUnsigned(cut, first) > 0)
                .findFirst()
                .orElse(null);
        var taken = new Lookahead<Row>() {
            byte[] last = first;
            long bytes;
            boolean hasRemoved;

            @Override
            protected @Nullable Row advance() {
                Row row = bytes < fileBytes ? rows.peek() : null;
                if (row == null || (end != null && Arrays.compareUnsigned(row.key(), end) >= 0)) {
                    return null;
                }
                last = row.key();
                bytes += ROW_BYTES + row.key().length + row.value().length;
                hasRemoved |= row.value().length == 0;
                return rows.next();
            }
        };
        SortedRows file = output.write(taken);
        written.add(file);
        return new Run.Part(file, first, taken.last, taken.hasRemoved);
    }

    /** The files that were written since the last call. */
    public List<SortedRows> takeWritten() {
        List<SortedRows> files = List.copyOf(written);
        written.clear();
        return files;
    }
}
