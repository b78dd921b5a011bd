package io.metroon.namespace.mapdb;

import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.SortedRows;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;

/**
 * A run in a memory-mapped MapDB file that was written once. It is opened with the first read.
 */
final class RunFile implements SortedRows {
    /** With {@link #CACHED_BYTES_MAX}, the cache of a run takes at most 1.3 MiB. */
    private static final int CACHED_ROWS = 4_096;

    private static final int CACHED_BYTES_MAX = 256;

    private static final String DAMAGED = ".damaged";
    private static final String ROOT = "root";
    private static final String FILTER = "filter";

    private final Path path;
    private final int[] checksums;
    private final Consumer<String> onDamage;
    private volatile @Nullable Content content;

    /**
     * An open file.
     *
     * @param cache the row last found for each hash, since most paths lead through the same directories
     */
    private record Content(DB db, StoredRows rows, KeyFilter filter, AtomicReferenceArray<@Nullable Row> cache) {}

    private RunFile(Path path, int[] checksums, Consumer<String> onDamage) {
        this.path = path;
        this.checksums = checksums;
        this.onDamage = onDamage;
    }

    /**
     * Writes rows in ascending order of keys into a new file, and syncs it.
     *
     * @param isFull whether a write failed because the disk is full; such writes wait for free space
     * @param onDamage receives a message when a later read finds damage
     */
    static RunFile write(
            Path path,
            Iterator<Row> rows,
            ReservedVolume.Growth growth,
            Predicate<IOException> isFull,
            Consumer<String> onDamage)
            throws IOException {
        ReservedVolume volume = new ReservedVolume(path, growth, isFull);
        DB db;
        try {
            db = DBMaker.volumeDB(volume, false).make();
        } catch (RuntimeException e) {
            volume.close();
            throw e;
        }
        try {
            KeyFilter filter = new KeyFilter();
            BlockTree.Writer tree = new BlockTree.Writer(db.getStore());
            while (rows.hasNext()) {
                Row row = rows.next();
                filter.add(row.key());
                tree.add(row);
            }
            db.atomicLong(ROOT, tree.finish()).create();
            db.atomicVar(FILTER, Serializer.BYTE_ARRAY).create().set(filter.encode());
        } finally {
            db.close();
        }
        UnpackedLibrary.delete();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        return new RunFile(path, CheckedVolume.checksums(path), onDamage);
    }

    /**
     * A file that exists.
     *
     * @param checksums of its slices; an earlier release had one of the whole file, which is compared at once
     * @param onDamage receives a message when a read finds damage
     * @throws IOException if it is missing, or has another length
     */
    static RunFile existing(Path path, int[] checksums, Consumer<String> onDamage) throws IOException {
        long bytes = Files.size(path);
        if (checksums.length == 1 && bytes > 1 << CheckedVolume.SLICE_SHIFT) {
            requireWhole(path, checksums[0]);
            return new RunFile(path, CheckedVolume.checksums(path), onDamage);
        }
        if (bytes != (long) checksums.length << CheckedVolume.SLICE_SHIFT) {
            throw new IOException(path + " has " + bytes + " bytes, not " + checksums.length + " MiB");
        }
        return new RunFile(path, checksums, onDamage);
    }

    private static void requireWhole(Path path, int checksum) throws IOException {
        CRC32C crc = new CRC32C();
        try (InputStream in = new CheckedInputStream(Files.newInputStream(path), crc)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        if ((int) crc.getValue() != checksum) {
            throw new IOException(path + " is damaged");
        }
    }

    private Content content() {
        Content known = content;
        return known == null ? open() : known;
    }

    private synchronized Content open() {
        Content opened = content;
        if (opened == null) {
            CheckedVolume volume = new CheckedVolume(path, checksums, this::setAside);
            // Readers of a file that never changes need no locks.
            DB db = DBMaker.volumeDB(volume, true)
                    .readOnly()
                    .concurrencyDisable()
                    .make();
            StoredRows rows = db.exists(ROOT)
                    ? new BlockTree(db.getStore(), db.atomicLong(ROOT).open().get())
                    : new TreeMapRows(db);
            byte[] filter = db.atomicVar(FILTER, Serializer.BYTE_ARRAY).open().get();
            opened = new Content(db, rows, KeyFilter.decode(filter), new AtomicReferenceArray<>(CACHED_ROWS));
            content = opened;
            UnpackedLibrary.delete();
        }
        return opened;
    }

    /** Renames the file, so that no state with this run is opened again. */
    private void setAside() {
        try {
            Files.move(path, path.resolveSibling(path.getFileName() + DAMAGED), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) {
            // Another reader was faster, or the run was replaced.
        } catch (IOException e) {
            throw new UncheckedIOException(path + " is damaged, and can't be renamed", e);
        }
        onDamage.accept(path + " is damaged");
    }

    Path path() {
        return path;
    }

    int[] checksums() {
        return Arrays.copyOf(checksums, checksums.length);
    }

    @Override
    public long bytes() {
        return (long) checksums.length << CheckedVolume.SLICE_SHIFT;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        Content open = content();
        KeyHash hash = KeyHash.of(key);
        if (!open.filter().mayContain(key, hash)) {
            return null;
        }
        int place = (int) hash.second() & (CACHED_ROWS - 1);
        Row cached = open.cache().get(place);
        if (cached != null && Arrays.equals(cached.key(), key)) {
            return cached.value();
        }
        byte[] value = open.rows().get(key);
        if (value != null && key.length + value.length <= CACHED_BYTES_MAX) {
            open.cache().lazySet(place, new Row(key, value));
        }
        return value;
    }

    @Override
    public Iterator<Row> scan(byte[] from) {
        return content().rows().scan(from);
    }

    void close() {
        Content open = content;
        if (open != null) {
            open.db().close();
        }
    }
}
