package io.metroon.namespace.mapdb;

import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
import io.metroon.namespace.store.RunFiles;
import io.metroon.namespace.store.SavedState;
import io.metroon.namespace.store.StateHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps runs in memory-mapped MapDB files, one directory a store. Deleted files take disk space until the garbage
 * collector finds that no reader uses them.
 *
 * <p>The files may be the last copy of a namespace, so only three things delete one: a commit, the runs that it replaces; opening, files
 * that were never committed; and {@link #deleteLeftovers}, all that belongs to no whole state.
 */
public final class MapDbRunFiles implements RunFiles {
    private static final Logger LOG = LoggerFactory.getLogger(MapDbRunFiles.class);
    private static final String SUFFIX = ".run";
    private static final Pattern RUN = Pattern.compile("([0-9]{1,18})\\.run.*");

    /** A merge leaves this much of the disk to the log and the manifest, unless it is as small as {@link #SMALL_BYTES}. */
    private static final long SPARED_BYTES = 32 << 20;

    private static final long SMALL_BYTES = 4 << 20;

    private static final long WARNING_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Path directory;
    private final DirectoryLock lock;
    private final BufferedVolume.Writes writes;
    private final Predicate<IOException> isFull;
    private final Consumer<String> onDamage;
    private final ReadCache cache = new ReadCache();
    private final DeletedMappings deletedMappings = new DeletedMappings();
    private final AtomicLong names = new AtomicLong();
    private volatile long warnedNanos = System.nanoTime() - WARNING_PAUSE_NANOS;
    private Saved saved = Saved.NOTHING;
    /** The runs of {@link #saved} and of the manifest on the disk, which differ only during a {@link #hold}, and those that could not be deleted. */
    private Set<RunFile> runs = Set.of();

    private Set<RunFile> durable = Set.of();
    private final Set<Path> leftovers = new HashSet<>();

    /** The manifest as it was found, if it names a state that is damaged. */
    private @Nullable Manifest ofDamaged;

    private boolean held;

    /** Whether a file of the manifest lacks the states of {@link #saved}. */
    private boolean stale;

    private long deleted;

    private MapDbRunFiles(
            Path directory,
            DirectoryLock lock,
            BufferedVolume.Writes writes,
            Predicate<IOException> isFull,
            Consumer<String> onDamage)
            throws IOException {
        this.directory = directory;
        this.lock = lock;
        this.writes = writes;
        this.isFull = isFull;
        this.onDamage = onDamage;
        Optional<Manifest> first = Manifest.read(directory.resolve(Manifest.FILE));
        Optional<Manifest> manifest = first.isPresent() ? first : Manifest.read(directory.resolve(Manifest.COPY));
        manifest.ifPresent(this::open);
        findLeftovers();
        if (first.isEmpty() && (manifest.isPresent() || !leftovers.isEmpty())) {
            LOG.warn(
                    "{} is missing or damaged; {}",
                    directory.resolve(Manifest.FILE),
                    manifest.isPresent() ? "its copy is used" : "so is its copy, and the runs can't be used");
        }
        stale = manifest.isPresent() && ofDamaged == null && !areManifestsEqual();
    }

    private boolean areManifestsEqual() {
        try {
            return Files.mismatch(directory.resolve(Manifest.FILE), directory.resolve(Manifest.COPY)) < 0;
        } catch (IOException missingOrUnreadable) {
            return false;
        }
    }

    /** Opens the states whose runs are all there. */
    private void open(Manifest manifest) {
        List<Optional<RunFile>> found =
                manifest.files().stream().map(this::existing).toList();
        Map<List<?>, Run> shared = new HashMap<>();
        List<Optional<SavedState>> states = manifest.states().stream()
                .map(state -> whole(state, found, shared))
                .toList();
        SavedState current = states.get(0)
                .filter(state -> !state.head().equals(StateHeader.EMPTY))
                .orElse(SavedState.EMPTY);
        List<SavedState> kept =
                states.stream().skip(1).flatMap(Optional::stream).toList();
        saved = new Saved(current, kept);
        runs = runsOf(saved);
        durable = runs;
        ofDamaged = states.stream().anyMatch(Optional::isEmpty) ? manifest : null;
    }

    private Optional<SavedState> whole(Manifest.State state, List<Optional<RunFile>> found, Map<List<?>, Run> shared) {
        if (!state.newestFirst().stream()
                .flatMap(List::stream)
                .allMatch(part -> found.get(part.file()).isPresent())) {
            LOG.warn(
                    "the namespace's state at slot {} in {} is damaged",
                    state.head().revision(),
                    directory);
            return Optional.empty();
        }
        List<Run> newestFirst = new ArrayList<>();
        for (List<Manifest.Part> parts : state.newestFirst()) {
            // A merge replaces its runs in every state that has the same objects.
            List<?> identity = parts.stream()
                    .map(part -> Map.entry(part.file(), ByteBuffer.wrap(part.first())))
                    .toList();
            newestFirst.add(shared.computeIfAbsent(
                    identity,
                    absent -> new Run(parts.stream()
                            .map(part -> new Run.Part(
                                    found.get(part.file()).orElseThrow(), part.first(), part.last(), part.hasGarbage()))
                            .toList())));
        }
        return Optional.of(new SavedState(state.head(), state.note(), newestFirst));
    }

    private Optional<RunFile> existing(Manifest.File run) {
        Path path = directory.resolve(run.name());
        try {
            avoidName(run.name());
            return Optional.of(RunFile.existing(path, run.checksums(), cache, onDamage));
        } catch (IOException e) {
            LOG.warn("can't open {}: {}", path, e.toString());
            return Optional.empty();
        }
    }

    private void avoidName(String name) {
        Matcher run = RUN.matcher(name);
        if (run.matches()) {
            names.accumulateAndGet(Long.parseLong(run.group(1)), Math::max);
        }
    }

    private void findLeftovers() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                avoidName(name);
                if (name.endsWith(RunFile.UNFINISHED)) {
                    Files.delete(file);
                } else if (!name.equals(DirectoryLock.FILE)
                        && !Manifest.FILES.contains(name)
                        && Files.isRegularFile(file)) {
                    leftovers.add(file);
                }
            }
        }
        runs.forEach(run -> leftovers.remove(run.path()));
    }

    /**
     * Opens a directory, which is created if it doesn't exist. Leaves out states of which a file is missing; damage inside
     * a file is found when that part is read.
     *
     * @param isFull whether a write failed because the disk is full
     * @param onDamage receives a message when a read finds damage, on any thread, once for each file. When the
     *     directory is next opened, the states with that file are missing
     * @throws UnknownFormatException if a newer release wrote the files; they stay unchanged
     * @throws UncheckedIOException if the directory can't be used
     */
    public static MapDbRunFiles open(Path directory, Predicate<IOException> isFull, Consumer<String> onDamage) {
        return open(directory, BufferedVolume.Writes.ORDINARY, isFull, onDamage);
    }

    static MapDbRunFiles open(
            Path directory, BufferedVolume.Writes writes, Predicate<IOException> isFull, Consumer<String> onDamage) {
        try {
            Files.createDirectories(directory);
            DirectoryLock lock = DirectoryLock.take(directory);
            boolean opened = false;
            try {
                MapDbRunFiles files = new MapDbRunFiles(directory, lock, writes, isFull, onDamage);
                opened = true;
                return files;
            } finally {
                if (!opened) {
                    lock.release();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("can't open the namespace store in " + directory, e);
        }
    }

    @Override
    public synchronized Saved saved() {
        return saved;
    }

    @Override
    public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) throws IOException {
        Path path = directory.resolve(names.incrementAndGet() + SUFFIX);
        try {
            return RunFile.write(
                    path,
                    rows,
                    awaitsRoom.getAsBoolean() ? writes : sparing(),
                    failure -> isFull.test(failure) && awaitsRoom.getAsBoolean(),
                    cache,
                    onDamage);
        } catch (UncheckedIOException e) {
            LOG.warn("can't write {}: {}", path, String.valueOf(e.getCause()));
            throw e.getCause();
        } catch (IOException e) {
            // The store tries again ten times a second, also during a start, when no alarm can be seen yet.
            long now = System.nanoTime();
            if (isShortage(e) && now - warnedNanos >= WARNING_PAUSE_NANOS) {
                warnedNanos = now;
                LOG.warn("the store can't write a file: {}", String.valueOf(e));
            }
            throw e;
        }
    }

    private BufferedVolume.Writes sparing() {
        return (channel, bytes, position) -> {
            if (position >= SMALL_BYTES && directory.toFile().getUsableSpace() < SPARED_BYTES) {
                throw new IOException("the disk is nearly full");
            }
            return writes.write(channel, bytes, position);
        };
    }

    @Override
    public boolean isShortage(IOException failure) {
        // Too many open files share this type with a disk that refuses to open or rename a file. Such a disk
        // soon stops the node through its log. A failed write or sync has another type, and is not repeated.
        return isFull.test(failure) || failure.getClass() == FileSystemException.class;
    }

    @Override
    public void discard(SortedRows run) throws IOException {
        delete((RunFile) run);
    }

    /** Leaves the directory as it is until {@link #release}, but for new runs: a commit is not durable. For a start that may be refused. */
    public synchronized void hold() {
        held = true;
    }

    /** Ends a {@link #hold}: makes the last commit durable, and replaces a damaged file of the manifest. */
    public synchronized void release() throws IOException {
        held = false;
        if (stale) {
            commit(saved);
        }
    }

    @Override
    public synchronized void commit(Saved states) throws IOException {
        Set<RunFile> listed = runsOf(states);
        for (RunFile file : listed) {
            file.finish();
        }
        stale = true;
        if (!held) {
            setManifestAside();
            manifestOf(states, List.copyOf(listed)).write(directory, Manifest.FILES);
            durable = Set.copyOf(listed);
            stale = false;
        }
        listed.addAll(durable);
        List<RunFile> unused =
                runs.stream().filter(run -> !listed.contains(run)).toList();
        runs = listed;
        saved = states;
        // This must not fail: the caller would go on with the old runs, of which some are gone.
        runs.addAll(deleteIfPossible(unused));
    }

    /** Returns the runs that are left. */
    private List<RunFile> deleteIfPossible(List<RunFile> unused) {
        List<RunFile> left = new ArrayList<>();
        for (RunFile run : unused) {
            try {
                delete(run);
            } catch (IOException logged) {
                left.add(run);
            }
        }
        return left;
    }

    private static List<SavedState> all(Saved states) {
        List<SavedState> all = new ArrayList<>(List.of(states.current()));
        all.addAll(states.kept());
        return all;
    }

    private static Set<RunFile> runsOf(Saved states) {
        Set<RunFile> listed = new LinkedHashSet<>();
        all(states).stream()
                .flatMap(state -> state.newestFirst().stream())
                .flatMap(run -> run.parts().stream())
                .forEach(part -> listed.add((RunFile) part.file()));
        return listed;
    }

    private static Manifest manifestOf(Saved states, List<RunFile> order) {
        Map<SortedRows, Integer> places = new HashMap<>();
        order.forEach(file -> places.put(file, places.size()));
        Function<Run, List<Manifest.Part>> parts = run -> run.parts().stream()
                .map(part -> new Manifest.Part(
                        Objects.requireNonNull(places.get(part.file())), part.first(), part.last(), part.hasGarbage()))
                .toList();
        return new Manifest(
                order.stream()
                        .map(run -> new Manifest.File(String.valueOf(run.path().getFileName()), run.checksums()))
                        .toList(),
                all(states).stream()
                        .map(state -> new Manifest.State(
                                state.head(),
                                state.note(),
                                state.newestFirst().stream().map(parts).toList()))
                        .toList());
    }

    /** Before the first commit replaces it: it may be all that tells how the leftovers fit together. */
    private void setManifestAside() throws IOException {
        Path aside = directory.resolve(Manifest.FILE + RunFile.DAMAGED);
        if (leftovers.isEmpty() || !leftovers.add(aside)) {
            return;
        }
        Path first = directory.resolve(Manifest.FILE);
        if (ofDamaged != null) {
            ofDamaged.write(directory, List.of(Manifest.FILE + RunFile.DAMAGED));
        } else if (Files.exists(first) && Manifest.read(first).isEmpty()) {
            Files.move(first, aside, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Logs a failure, since merges and commits go on without telling anybody. */
    private synchronized void delete(RunFile run) throws IOException {
        try {
            run.delete();
        } catch (IOException e) {
            LOG.warn("can't delete {}: {}", run.path(), String.valueOf(e));
            throw e;
        }
        deleted++;
        deletedMappings.add(run, run.bytes());
        if (Files.exists(run.aside())) {
            leftovers.add(run.aside());
        }
    }

    /** How many runs were deleted since the directory was opened. */
    public synchronized long deleted() {
        return deleted;
    }

    public DeletedMappings deletedMappings() {
        return deletedMappings;
    }

    /** Whether there are files of no whole state: damaged ones, the others of their states, or what a crash left. */
    public synchronized boolean hasLeftovers() {
        return !leftovers.isEmpty();
    }

    /** Deletes these files. Call it only when the node is known to have everything without them. */
    public synchronized void deleteLeftovers() throws IOException {
        if (stale || ofDamaged != null) {
            commit(saved);
            ofDamaged = null;
        }
        for (Path file : leftovers) {
            try {
                if (Files.deleteIfExists(file)) {
                    LOG.info("deleted {}, which belongs to no state", file);
                }
            } catch (IOException e) {
                LOG.warn("can't delete {}, which stays until the next start: {}", file, String.valueOf(e));
            }
        }
        leftovers.clear();
    }

    /**
     * Compares the runs of all states with their checksums, and writes the manifest again if one of its files is damaged.
     *
     * @param pace runs after each MiB
     * @return the first damage in a run; empty if there is none
     * @throws IOException if a file can't be opened, or the manifest can't be written
     */
    public Optional<String> scrub(Runnable pace) throws IOException {
        for (RunFile run : withWholeManifest()) {
            Optional<String> damage = run.scrub(pace);
            if (damage.isPresent()) {
                return damage;
            }
        }
        return Optional.empty();
    }

    private synchronized List<RunFile> withWholeManifest() throws IOException {
        if (!runs.isEmpty()
                && !(areManifestsEqual()
                        && Manifest.read(directory.resolve(Manifest.FILE)).isPresent())) {
            LOG.warn("a file of the manifest in {} is missing or damaged, and is written again", directory);
            commit(saved);
        }
        return List.copyOf(runs);
    }

    @Override
    public synchronized void close() {
        runs.forEach(RunFile::close);
        try {
            // What a refused start wrote.
            deleteIfPossible(runs.stream().filter(run -> !durable.contains(run)).toList());
            lock.release();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
