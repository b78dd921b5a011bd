package io.metroon.namespace.mapdb;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Query;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.StateDigest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * A benchmark of commands, queries and snapshots, in memory and on MapDB, and of the disk that files take. Not a test:
 * run {@link #main} with the number of files as argument. Files are two levels deep, 1,000 in each directory.
 */
public final class SpeedMeasurement {
    private static final int FILES_IN_DIRECTORY = 1_000;
    private static final int MEMORY_BYTES = 16 << 20;
    private static final int BATCH = 100;
    private static final int LANES = 4;

    private final Namespace namespace;
    private final String name;
    private final int files;
    private long revision;

    private SpeedMeasurement(String name, NamespaceStore store, int files) {
        this.name = name;
        this.namespace = new Namespace(store, Limits.DEFAULT);
        this.files = files;
        apply(new Command.RaiseLevel(FeatureLevel.NEWEST), null);
    }

    /** How a client protects its creates against a second effect. */
    private enum Keys {
        /** Not at all. */
        NONE,
        /** By a key for each create. */
        EACH,
        /** By a number for each batch, in a few lanes. */
        NUMBERED
    }

    public static void main(String[] arguments) throws IOException {
        int files = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 200_000;
        new SpeedMeasurement("warm-up", NamespaceStore.inMemory(), files / 4).run();
        new SpeedMeasurement("memory", NamespaceStore.inMemory(), files).run();
        Path directory = Files.createTempDirectory("metroon-speed");
        ExecutorService background = Executors.newFixedThreadPool(2);
        try {
            NamespaceStore store = new NamespaceStore(
                    MapDbRunFiles.open(directory.resolve("a"), failure -> false, damage -> {}),
                    background,
                    MEMORY_BYTES);
            new SpeedMeasurement("mapdb", store, files).run();
            for (Keys keys : Keys.values()) {
                measureDisk(directory.resolve(keys.name()), background, keys, files);
            }
        } finally {
            background.shutdown();
            delete(directory);
        }
    }

    private static void measureDisk(Path directory, ExecutorService background, Keys keys, int files)
            throws IOException {
        NamespaceStore store = new NamespaceStore(
                MapDbRunFiles.open(directory, failure -> false, damage -> {}), background, MEMORY_BYTES);
        SpeedMeasurement batches = new SpeedMeasurement("mapdb", store, files);
        batches.report("creates in batches of " + BATCH + ", keys " + keys, files, () -> batches.createAll(keys));
        Path snapshot = Files.createFile(directory.resolveSibling(keys + ".snapshot"));
        batches.write(snapshot);
        batches.namespace.close();
        long bytes = 0;
        try (var left = Files.list(directory)) {
            for (Path file : left.toList()) {
                bytes += Files.size(file);
            }
        }
        System.out.println("mapdb: keys " + keys + ": " + bytes / files + " bytes a file on disk, "
                + Files.size(snapshot) / files + " in a snapshot");
    }

    private void run() throws IOException {
        report("creates", files, () -> create(null));
        report("stats", files, this::stat);
        report("lists of 1,000", files / FILES_IN_DIRECTORY, this::list);
        report("renames", files / 2, this::rename);
        report("keyed creates", files / 4, () -> create("key"));
        report("numbered creates", files / 4, () -> create("session:1.AAAAAAAAAAAAAAAA/0/"));
        Path snapshot = Files.createTempFile("metroon", ".snapshot");
        try {
            report("files written to a snapshot", files, () -> write(snapshot));
            StateDigest before = namespace.digest();
            report("files loaded from a snapshot of " + Files.size(snapshot) + " bytes", files, () -> load(snapshot));
            if (!namespace.digest().equals(before)) {
                throw new IllegalStateException("digests differ");
            }
        } finally {
            Files.delete(snapshot);
            namespace.close();
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    private void report(String what, int count, Work work) throws IOException {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long start = System.nanoTime();
        long cpuStart = threads.getCurrentThreadCpuTime();
        work.run();
        double seconds = (System.nanoTime() - start) / 1e9;
        double cpuSeconds = (threads.getCurrentThreadCpuTime() - cpuStart) / 1e9;
        System.out.println(String.format(
                Locale.ROOT,
                "%s: %s: %,.0f a second, %,.0f a second of processor time",
                name,
                what,
                count / seconds,
                count / cpuSeconds));
    }

    private static FilePath path(String top, int i) {
        String text = String.format(Locale.ROOT, "/%s/d%05d/file-%07d.txt", top, i / FILES_IN_DIRECTORY, i);
        return FilePath.parse(text);
    }

    private void apply(Command command, @Nullable IdempotencyKey key) {
        revision++;
        namespace.apply(revision, 1_700_000_000_000L + revision / 50, CommandCodec.encode(command, key));
    }

    private void create(@Nullable String key) {
        int count = key == null ? files : files / 4;
        String top = key == null ? "top" : key.substring(0, 3);
        for (int i = 0; i < count; i++) {
            apply(create(top, i), key == null ? null : key(key + (i + 1)));
        }
    }

    private static Command.Create create(String top, int i) {
        return new Command.Create(
                path(top, i),
                EntryType.FILE,
                null,
                i % FILES_IN_DIRECTORY == 0,
                Attributes.NONE,
                Command.IfExists.REFUSE,
                Condition.NONE);
    }

    private static IdempotencyKey key(String text) {
        return new IdempotencyKey("", text, new byte[32], "127.0.0.1");
    }

    private void createAll(Keys keys) {
        for (int batch = 0; batch < files / BATCH; batch++) {
            List<Command.Keyed> items = new ArrayList<>(BATCH);
            for (int i = batch * BATCH; i < (batch + 1) * BATCH; i++) {
                items.add(new Command.Keyed(
                        create("top", i), keys == Keys.EACH ? key("AAAAAAAAAAAAAAAA." + (10_000 + i)) : null));
            }
            String numbered = "session:1.AAAAAAAAAAAAAAAA/" + batch % LANES + "/" + (batch + 1);
            apply(new Command.Batch(items), keys == Keys.NUMBERED ? key(numbered) : null);
        }
    }

    private void stat() {
        for (int i = 0; i < files; i++) {
            namespace.query(new Query.GetStat(path("top", (int) (i * 7_919L % files)), true, false));
        }
    }

    private void list() {
        for (int i = 0; i < files; i += FILES_IN_DIRECTORY) {
            namespace.query(new Query.GetPage(path("top", i).parent(), 1_000, null, null));
        }
    }

    private void rename() {
        for (int i = 0; i < files / 2; i++) {
            FilePath from = path("top", i);
            FilePath to = path("top", i + files / 2).parent().child(Name.of("renamed-" + i));
            apply(new Command.Rename(from, to, Command.RenameMode.NOREPLACE, null, null), null);
        }
    }

    private void write(Path snapshot) throws IOException {
        try (OutputStream out = Files.newOutputStream(snapshot)) {
            Namespace.writeSnapshot(namespace.state(), out);
        }
    }

    private void load(Path snapshot) throws IOException {
        try (InputStream in = Files.newInputStream(snapshot)) {
            namespace.loadSnapshot(in);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
