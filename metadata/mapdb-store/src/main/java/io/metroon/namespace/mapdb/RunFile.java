package io.metroon.namespace.mapdb;

import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import io.metroon.namespace.store.DamagedStoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.mapdb.DB;
import org.mapdb.DBMaker;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * Rows of a run in a memory-mapped MapDB file that was written once. It is opened with the first read. A read that finds damage renames the
 * file, so that no state with it is opened again, reports it, and throws a {@link DamagedStoreException}.
 */
final class RunFile implements SortedRows {
    /** Ends the name of a file that was set aside. */
    static final String DAMAGED = ".damaged";

    /** Ends the name of a file until a state has it, so that a start can delete what a crash has left. */
    static final String UNFINISHED = ".new";

    private static final String ROOT = "root";
    private static final String FILTER_RECORD = "filterRecord";
    private static final String FILTER_BLOCKS = "filterBlocks";
    private static final String HEAP_FILTER = "filter";

    private final Path path;
    private final int[] checksums;
    private final Consumer<String> onDamage;
    private final CheckedVolume volume;
    private final ReadCache.OfFile cache;

    /** Whether the file was set aside or deleted. Damage is then no news. */
    private final AtomicBoolean gone = new AtomicBoolean();

    /** Differs from {@link #path} until {@link #finish}. */
    private volatile Path now;

    private volatile @Nullable Content content;

    /** An open file. */
    private record Content(Store store, StoredRows rows, KeyFilter filter) {}

    private RunFile(Path path, Path now, int[] checksums, ReadCache cache, Consumer<String> onDamage)
            throws IOException {
        this.cache = cache.ofNewFile();
        this.now = now;
        volume = new CheckedVolume(now, checksums);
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
            BufferedVolume.Writes writes,
            Predicate<IOException> isFull,
            ReadCache cache,
            Consumer<String> onDamage)
            throws IOException {
        Path unfinished = path.resolveSibling(path.getFileName() + UNFINISHED);
        try {
            try (FileChannel channel = FileChannel.open(
                    unfinished, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW)) {
                fill(rows, new BufferedVolume(unfinished, channel, writes, isFull));
            }
            return new RunFile(path, unfinished, CheckedVolume.checksums(unfinished), cache, onDamage);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(unfinished);
            throw e;
        }
    }

    /** Gives a new file the name by which a manifest refers to it. */
    void finish() throws IOException {
        if (!now.equals(path) && !gone.get()) {
            now = Files.move(now, path, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static void fill(Iterator<Row> rows, BufferedVolume volume) throws IOException {
        try (DB db = DBMaker.volumeDB(volume, false).concurrencyDisable().make()) {
            LongStream.Builder hashes = LongStream.builder();
            BlockTree.Writer tree = new BlockTree.Writer(db.getStore());
            int keys = 0;
            for (; rows.hasNext(); keys++) {
                Row row = rows.next();
                hashes.add(KeyHash.of(row.key()).first());
                tree.add(row);
            }
            BlockedKeyFilter filter = BlockedKeyFilter.write(db.getStore(), hashes.build(), keys);
            db.atomicLong(ROOT, tree.finish()).create();
            db.atomicLong(FILTER_RECORD, filter.firstRecord()).create();
            db.atomicInteger(FILTER_BLOCKS, filter.blocks()).create();
        }
        UnpackedLibrary.delete();
        volume.finish();
    }

    /**
     * A file that exists.
     *
     * @param checksums of its slices
     * @param onDamage receives a message when a read finds damage
     * @throws IOException if it is missing, or has another length
     */
    static RunFile existing(Path path, int[] checksums, ReadCache cache, Consumer<String> onDamage) throws IOException {
        long bytes = Files.size(path);

        if (bytes != (long) checksums.length << CheckedVolume.SLICE_SHIFT) {
            throw new IOException(path + " has " + bytes + " bytes, not " + checksums.length + " MiB");
        }
        return new RunFile(path, path, checksums, cache, onDamage);
    }

    private Content content() {
        Content known = content;
        return known == null ? open() : known;
    }

    private synchronized Content open() {
        Content opened = content;
        if (opened == null) {

            // Readers of a file that never changes need no locks.
            DB db = DBMaker.volumeDB(volume, true)
                    .readOnly()
                    .concurrencyDisable()
                    .make();
            StoredRows rows = db.exists(ROOT)
                    ? new BlockTree(db.getStore(), db.atomicLong(ROOT).open().get(), cache)
                    : new TreeMapRows(db);
            KeyFilter filter = db.exists(HEAP_FILTER)
                    ? HeapKeyFilter.decode(db.atomicVar(HEAP_FILTER, Serializer.BYTE_ARRAY)
                            .open()
                            .get())
                    : new BlockedKeyFilter(
                            db.getStore(),
                            db.atomicLong(FILTER_RECORD).open().get(),
                            db.atomicInteger(FILTER_BLOCKS).open().get());
            opened = new Content(db.getStore(), rows, filter);
            if (rows instanceof BlockTree tree && tree.checksItself()) {
                volume.leaveChecksToReader();
            }
            content = opened;
            UnpackedLibrary.delete();
        }
        return opened;
    }

    /** Nothing but the file's bytes can make a read fail. A page that can't be read (SIGBUS) is an {@link InternalError}. */
    private <T> @Nullable T read(Supplier<@Nullable T> reading) {
        try {
            try {
                return reading.get();
            } catch (RuntimeException e) {
                volume.throwIfUnreadable();
                throw e;
            }
        } catch (RuntimeException | InternalError e) {
            throw damaged(e);
        }
    }

    private DamagedStoreException damaged(Throwable cause) {

        String message =
                path + " is damaged: " + (cause instanceof InternalError ? "a page can't be read" : cause.getMessage());
        DamagedStoreException damage = new DamagedStoreException(message, cause);
        if (gone.compareAndSet(false, true)) {
            try {
                Files.move(now, aside(), StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                damage.addSuppressed(e);
            }
            onDamage.accept(message);
        }
        return damage;
    }

    /** Where the file is once it was found to be damaged. */
    Path aside() {
        return path.resolveSibling(path.getFileName() + DAMAGED);
    }

    /**
     * Compares the whole file with its checksums, and changes nothing.
     *
     * @param pace runs after each MiB
     * @return what is damaged; empty if nothing is
     * @throws IOException if the file exists and can't be opened
     */
    Optional<String> scrub(Runnable pace) throws IOException {
        String damage = "";
        try (InputStream in = Files.newInputStream(path)) {
            for (int slice = 0; slice < checksums.length && damage.isEmpty(); slice++) {
                damage = CheckedVolume.checksumOfSlice(in) == checksums[slice]
                        ? ""
                        : "MiB " + slice + " has a wrong checksum";
                pace.run();
            }
        } catch (NoSuchFileException e) {
            damage = "it is missing";
        } catch (FileSystemException e) {
            throw e; // for example, too many files are open
        } catch (IOException e) {
            damage = e.toString();
        }
        return damage.isEmpty() || gone.get() ? Optional.empty() : Optional.of(path + " is damaged: " + damage);
    }

    /** Deletes the file. Readers may go on. */
    void delete() throws IOException {
        gone.set(true);
        Files.deleteIfExists(now);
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
        return read(() -> find(key));
    }

    private byte @Nullable [] find(byte[] key) {
        Content open = content();
        return open.filter().mayContain(key, KeyHash.of(key)) ? open.rows().get(key) : null;
    }

    @Override
    public Iterator<Row> scan(byte[] from) {
        StoredRows stored = Objects.requireNonNull(read(this::content)).rows();
        if (stored instanceof BlockTree tree) {
            // A guard around each row would slow listings down.
            return tree.scan(from, block -> Objects.requireNonNull(read(block)));
        }
        Iterator<Row> rows = Objects.requireNonNull(read(() -> stored.scan(from)));
        Supplier<@Nullable Row> next = () -> rows.hasNext() ? rows.next() : null;
        return new Lookahead<>() {
            @Override
            protected @Nullable Row advance() {
                return read(next);
            }
        };
    }

    void close() {
        Content open = content;
        if (open != null) {
            open.store().close();
        }
    }
}
