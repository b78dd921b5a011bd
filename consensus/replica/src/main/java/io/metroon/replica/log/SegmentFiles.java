package io.metroon.replica.log;

import io.metroon.replica.disk.Disk;
import io.metroon.replica.disk.DiskFile;
import io.metroon.replica.disk.NoSpaceException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The files of a log directory. A new segment is filled with zeros and synced as {@code spare.tmp} and renamed to
 * {@code spare}. When it is needed, its head is written and synced, and it is renamed to its number. So a numbered file
 * always has its full size and a head, and writes to it need no new space.
 */
final class SegmentFiles {
    private static final String SUFFIX = ".segment";
    private static final String DAMAGED = ".damaged";
    private static final String SPARE = "spare";
    private static final String TEMPORARY = ".tmp";
    private static final int SLICE = 1 << 20;
    /**
     * Linux caches a file in units (folios) as large as the writes that filled it, and each sync of a record visits all blocks of its
     * unit. With 1 MiB, a sync took 30 % more processor time.
     */
    private static final int FILL_BYTES = 16 << 10;
    /** Outside the heap, from where it is written without a copy. */
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(FILL_BYTES).asReadOnlyBuffer();

    private final Disk disk;
    private final String directory;
    private final LogSettings settings;
    private @Nullable DiskFile spareInProgress;
    private int spareFilled;
    private boolean spareReady;

    SegmentFiles(Disk disk, String directory, LogSettings settings) {
        this.disk = disk;
        this.directory = directory;
        this.settings = settings;
    }

    /** How much of the spare is filled at a time. */
    int sliceBytes() {
        return Math.min(SLICE, Math.max(64 << 10, settings.segmentBytes() / 16));
    }

    /** Numbers of the segments, ascending. */
    List<Long> numbers() throws IOException {
        List<Long> numbers = new ArrayList<>();
        for (String name : disk.list(directory)) {
            if (name.matches("\\d{16}\\.segment")) {
                numbers.add(Long.valueOf(name.substring(0, name.length() - SUFFIX.length())));
            }
        }
        return numbers;
    }

    /** Deletes unfinished files of an earlier run, and keeps its spare segment. */
    void adoptLeftovers() throws IOException {
        for (String name : disk.list(directory)) {
            if (name.endsWith(TEMPORARY)) {
                disk.delete(path(name));
            }
        }
        spareReady = disk.exists(path(SPARE)) && isUsableSpare();
        if (!spareReady) {
            disk.delete(path(SPARE));
        }
    }

    private boolean isUsableSpare() throws IOException {
        try (DiskFile spare = disk.openForReading(path(SPARE))) {
            SegmentReader reader = new SegmentReader(spare, 0, settings.segmentBytes());
            return spare.size() == settings.segmentBytes() && reader.isZero(0, settings.segmentBytes());
        }
    }

    DiskFile openForReading(long number) throws IOException {
        return disk.openForReading(path(name(number)));
    }

    DiskFile openForWriting(long number) throws IOException {
        return disk.openForWriting(path(name(number)));
    }

    /** Copies a segment to a name that the log neither reads nor deletes. An earlier copy has more, and stays. */
    void keepAsDamaged(long number) throws IOException {
        String copy = path(name(number) + DAMAGED);
        if (disk.exists(copy)) {
            return;
        }
        try (DiskFile from = openForReading(number);
                DiskFile to = disk.create(copy + TEMPORARY)) {
            ByteBuffer slice = ByteBuffer.allocate(SLICE);
            for (long at = 0; from.read(at, slice.clear()) > 0; at += slice.limit()) {
                to.write(at, slice.flip());
            }
            to.sync();
        }
        disk.rename(copy + TEMPORARY, copy);
        disk.syncDirectory(directory);
    }

    void delete(long number) throws IOException {
        disk.delete(path(name(number)));
        disk.syncDirectory(directory);
    }

    /**
     * Fills a slice of the next spare.
     *
     * @return whether there is more to do
     * @throws NoSpaceException if the disk is full; the unfinished spare is then deleted
     */
    boolean extendSpare() throws IOException {
        return extendSpareTo(spareInProgress == null ? 1 : spareFilled + 1L);
    }

    /** The same up to this size, in whole slices and with one sync: one batch of records can take several. */
    boolean extendSpareTo(long bytes) throws IOException {
        if (spareReady) {
            return false;
        }
        try {
            DiskFile spare = spareInProgress != null ? spareInProgress : startSpare();
            if (spareFilled >= bytes) {
                return true;
            }
            long slices = (bytes + sliceBytes() - 1) / sliceBytes();
            spareFilled = fill(spare, spareFilled, (int) Math.min(settings.segmentBytes(), slices * sliceBytes()));
            spare.sync(); // in slices: one sync of a whole segment would delay the next votes
            if (spareFilled == settings.segmentBytes()) {
                finishSpare(spare);
            }
        } catch (NoSpaceException e) {
            abandonSpare();
            throw e;
        }
        return !spareReady;
    }

    boolean hasSpare() {
        return spareReady;
    }

    private DiskFile startSpare() throws IOException {
        DiskFile started = disk.create(path(SPARE + TEMPORARY));
        spareInProgress = started;
        spareFilled = 0;
        return started;
    }

    private void finishSpare(DiskFile spare) throws IOException {
        spare.close();
        spareInProgress = null;
        disk.rename(path(SPARE + TEMPORARY), path(SPARE));
        spareReady = true;
    }

    private void abandonSpare() throws IOException {
        if (spareInProgress != null) {
            spareInProgress.close();
            spareInProgress = null;
        }
        disk.delete(path(SPARE + TEMPORARY));
    }

    private static int fill(DiskFile file, int from, int to) throws IOException {
        for (int at = from; at < to; at += FILL_BYTES) {
            file.write(at, ZEROS.slice(0, Math.min(FILL_BYTES, to - at)));
        }
        return to;
    }

    /** Writes the content of a new segment before it gets its number. */
    interface Content {
        /** Adds the head and all records. */
        void addTo(Segment segment) throws IOException;
    }

    /**
     * Creates a segment, or replaces the one with this number, atomically.
     *
     * @param size at least that of the settings
     * @throws NoSpaceException if there is no spare and no space for one; nothing was changed
     */
    Segment create(long number, int size, Content content) throws IOException {
        boolean fromSpare = size == settings.segmentBytes() && (spareReady || spareInProgress != null);
        String source = fromSpare ? takeSpare() : filled(size);
        DiskFile file = disk.openForWriting(path(source));
        Segment segment = new Segment(number, file, size, settings, 0, 0, 0);
        try (file) {
            content.addTo(segment);
            segment.flush();
            file.sync();
        }
        disk.rename(path(source), path(name(number)));
        disk.syncDirectory(directory);
        return segment.reopened(openForWriting(number));
    }

    private String takeSpare() throws IOException {
        // Only if records were written faster than prepareSpare ran. The writer waits for the disk.
        extendSpareTo(settings.segmentBytes());
        spareReady = false;
        return SPARE;
    }

    private String filled(int size) throws IOException {
        String name = "new" + TEMPORARY;
        try (DiskFile file = disk.create(path(name))) {
            fill(file, 0, size);
            file.sync();
        } catch (NoSpaceException e) {
            disk.delete(path(name));
            throw e;
        }
        return name;
    }

    void close() throws IOException {
        if (spareInProgress != null) {
            spareInProgress.close();
        }
    }

    private String path(String name) {
        return directory + "/" + name;
    }

    static String name(long number) {
        return String.format(Locale.ROOT, "%016d%s", number, SUFFIX);
    }
}
