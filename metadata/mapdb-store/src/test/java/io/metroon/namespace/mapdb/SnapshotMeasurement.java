package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.store.NamespaceStore;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures snapshots, differences, rollback and the trash on a million files in MapDB, as processor time of the calling thread. Not part of
 * the tests; run it with {@code -Dtest=SnapshotMeasurement}.
 */
@SuppressWarnings("SystemOut") // The figures are its result.
class SnapshotMeasurement {
    private static final int FILES = 1_000_000;
    private static final int ROUNDS = 3;
    private static final FilePath TOP = FilePath.parse("/top");

    private final Map<String, List<Long>> nanos = new LinkedHashMap<>();

    @ParameterizedTest
    @ValueSource(ints = {FILES, 1_000})
    void measure(int perDirectory, @TempDir Path directory) {
        ExecutorService background = Executors.newFixedThreadPool(2);
        NamespaceStore store =
                new NamespaceStore(MapDbRunFiles.open(directory, failure -> false, damage -> {}), background, 16 << 20);
        try (Namespace namespace = new Namespace(store, Limits.DEFAULT)) {
            Tester tester = new Tester(namespace);
            tester.must(
                    new Command.RaiseLevel(FeatureLevel.NEWEST), Tester.directory("/top"), Tester.directory("/top/d"));
            IntFunction<String> file = i -> "/top/d/" + i / perDirectory + "/" + (FILES + i);
            for (int i = 0; i < FILES; i++) {
                if (i % perDirectory == 0) {
                    tester.must(Tester.directory("/top/d/" + i / perDirectory));
                }
                tester.run(Tester.file(file.apply(i)));
            }
            assertThat(namespace.usage().files()).isEqualTo(FILES);
            for (int round = 0; round < ROUNDS; round++) {
                round(tester, file, Name.of("s" + round));
            }
        } finally {
            background.shutdown();
        }
        nanos.forEach((what, all) -> {
            Collections.sort(all);
            System.out.printf(
                    Locale.ROOT,
                    "MEASURED %,d a directory, %s: median %.3f ms, worst %.2f ms%n",
                    perDirectory,
                    what,
                    all.get(all.size() / 2) / 1e6,
                    all.get(all.size() - 1) / 1e6);
        });
    }

    private void round(Tester tester, IntFunction<String> file, Name name) {
        Supplier<Reply> diff = () -> tester.namespace
                .query(new Query.GetDifferences(TOP, name, null, 10_000, null))
                .reply();
        time("snapshot", () -> tester.run(Tester.take("/top", name.toString())));
        for (int changes : List.of(100, 1_000, 10_000)) {
            for (int i = 0; i < changes; i++) {
                tester.must(Tester.content(file.apply(i * (FILES / changes)), "changed"));
            }
            time("diff of " + changes + " changed files", diff);
        }
        time(
                "rollback of these",
                () -> tester.run(new Command.Snapshot(new SnapshotChange.Rollback(TOP, name, Name.of("kept")))));
        tester.reclaim();
        drop(tester, name);
        drop(tester, Name.of("kept"));
        tester.must(Tester.take("/top", name.toString()), Tester.file(file.apply(0) + name));
        time("diff of one new name", diff);
        drop(tester, name);
        if (name.equals(Name.of("s" + (ROUNDS - 1)))) {
            restoreAll(tester, file, name);
        }
        time("delete of all", () -> tester.run(Tester.deleteAll("/top/d")));
        time("one step of counting", () -> tester.run(new Command.Reclaim(1_000)));
        time("undelete", () -> tester.run(Tester.undelete("/top/d", "/top/d")));
    }

    private void restoreAll(Tester tester, IntFunction<String> file, Name name) {
        tester.must(Tester.take("/top", name.toString()), Tester.deleteAll("/top/d"), Tester.emptyTrash());
        tester.reclaim();
        time(
                "rollback of all",
                () -> tester.run(new Command.Snapshot(new SnapshotChange.Rollback(TOP, name, Name.of("kept")))));
        read(tester, file, "through the snapshot");
        while (tester.namespace.isRestoring()) {
            time("one step of writing it", () -> tester.run(new Command.Reclaim(250)));
        }
        read(tester, file, "from its own rows");
        assertThat(tester.namespace.usage().files()).isEqualTo(FILES + ROUNDS);
    }

    private void read(Tester tester, IntFunction<String> file, String how) {
        for (int i = 0; i < FILES; i += 500) {
            FilePath path = FilePath.parse(file.apply(i));
            time(
                    "stat " + how,
                    () -> tester.namespace
                            .query(new Query.GetStat(path, true, false))
                            .reply());
            time(
                    "list of 1,000 " + how,
                    () -> tester.namespace
                            .query(new Query.GetPage(path.parent(), 1_000, null, null))
                            .reply());
        }
    }

    private static void drop(Tester tester, Name name) {
        tester.must(new Command.Snapshot(new SnapshotChange.Delete(TOP, name)));
        tester.reclaim();
    }

    private void time(String what, Supplier<Reply> step) {
        long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Reply reply = step.get();
        long took = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began;
        assertThat(reply).as(what).isNotInstanceOf(Refusal.class);
        nanos.computeIfAbsent(what, first -> new ArrayList<>()).add(took);
    }
}
