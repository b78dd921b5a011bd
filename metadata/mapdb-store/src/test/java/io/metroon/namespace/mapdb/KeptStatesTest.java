package io.metroon.namespace.mapdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.namespace.dump.SnapshotWriter;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.Run;
import io.metroon.namespace.run.SortedRows;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RunFiles;
import io.metroon.namespace.store.SavedState;
import io.metroon.namespace.store.StateDigest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** States that are kept on the disk while the store changes. */
class KeptStatesTest {
    @TempDir
    Path directory;

    @TempDir
    Path copies;

    private NamespaceStore open() {
        return open(Long.MAX_VALUE);
    }

    private NamespaceStore open(long memoryBytes) {
        return new NamespaceStore(
                MapDbRunFiles.open(directory, failure -> false, damage -> {}), Runnable::run, memoryBytes);
    }

    private long runs() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".run")).count();
        }
    }

    private static StateDigest digest(SavedState state) {
        return state.head().digest();
    }

    @Test
    void aKeptState_survivesChanges_mergesAndARestart() throws IOException {
        NamespaceStore store = open(20_000);
        Namespace namespace = new Namespace(store, Limits.DEFAULT);
        namespace.metadataFrom(() -> new byte[] {7, (byte) namespace.revision()});
        List<StateDigest> kept = new ArrayList<>();
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        for (int i = 0; i < 2_000; i++) {
            ReopenTest.create(namespace, "/d/f" + i);
            if (i % 500 == 100) {
                namespace.checkpoint().join();
                kept.add(0, namespace.digest());
            }
        }
        Namespace.writeSnapshot(namespace.checkpoints().get(3).state(), expected);
        store.close();

        Namespace reopened = new Namespace(open(), Limits.DEFAULT);
        assertThat(reopened.metadata()).hasSize(2);
        assertThat(reopened.checkpoints()).extracting(KeptStatesTest::digest).isEqualTo(kept);
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        Namespace.writeSnapshot(reopened.checkpoints().get(3).state(), snapshot);
        assertThat(snapshot.toByteArray()).isEqualTo(expected.toByteArray());

        ReopenTest.create(reopened, "/after");
        reopened.restore(reopened.checkpoints().get(1));
        assertThat(reopened.digest()).isEqualTo(kept.get(1));
        assertThat(ReopenTest.exists(reopened, "/after")).isFalse();
        reopened.retain(revision -> revision == kept.get(1).revision());
        reopened.close();
        assertThat(runs()).isLessThanOrEqualTo(kept.size());

        Namespace last = new Namespace(open(), Limits.DEFAULT);
        assertThat(last.digest()).isEqualTo(kept.get(1));
        assertThat(last.checkpoints()).extracting(KeptStatesTest::digest).containsExactly(kept.get(1));
        last.close();
    }

    @Test
    void aReceivedState_leavesNothingUnlessItIsInstalled_andThenSurvivesACrash() throws IOException {
        Namespace peer = new Namespace(NamespaceStore.inMemory(), Limits.DEFAULT);
        ReopenTest.create(peer, "/theirs");
        byte[] snapshot = SnapshotWriter.open(peer.state()).readAllBytes();
        byte[] note = {7};
        Namespace crashing = new Namespace(open(), Limits.DEFAULT);
        ReopenTest.create(crashing, "/own");
        crashing.checkpoint().join();
        String[] files = directory.toFile().list();

        assertThatThrownBy(() -> crashing.receive(note, new ByteArrayInputStream(snapshot, 0, snapshot.length - 1)))
                .hasMessageContaining("truncated");
        crashing.discard(crashing.receive(note, new ByteArrayInputStream(snapshot)));
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder(files);
        crashing.receive(note, new ByteArrayInputStream(snapshot));
        crashing.closeUnsaved();

        Namespace again = new Namespace(open(), Limits.DEFAULT);
        assertThat(ReopenTest.exists(again, "/own")).isTrue();
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder(files);
        again.install(again.receive(note, new ByteArrayInputStream(snapshot)));
        again.closeUnsaved();

        try (Namespace last = new Namespace(open(), Limits.DEFAULT)) {
            assertThat(last.digest()).isEqualTo(peer.digest());
            assertThat(last.metadata()).isEqualTo(note);
            assertThat(last.checkpoints()).extracting(KeptStatesTest::digest).containsExactly(peer.digest());
            assertThat(runs()).isOne();
        }
    }

    @Test
    void anAbandonedStore_stillHasItsKeptStates() {
        Namespace namespace = new Namespace(open(), Limits.DEFAULT);
        ReopenTest.create(namespace, "/right");
        namespace.checkpoint().join();
        StateDigest right = namespace.digest();
        ReopenTest.create(namespace, "/wrong");
        namespace.abandon();

        Namespace reopened = new Namespace(open(), Limits.DEFAULT);
        assertThat(reopened.revision()).isZero();
        reopened.restore(reopened.checkpoints().get(0));
        assertThat(reopened.digest()).isEqualTo(right);
        reopened.close();
    }

    /** Copies the directory before each change that the store makes to it. */
    @Test
    void aKillBetweenAnyTwoSteps_leavesTheOldOrTheNewStates() throws IOException {
        MapDbRunFiles files = MapDbRunFiles.open(directory, failure -> false, damage -> {});
        List<StateDigest> states = new ArrayList<>();
        List<Path> killed = new ArrayList<>();
        RunFiles copying = new CopyingRunFiles(files, () -> killed.add(copy(killed.size())));
        Namespace namespace = new Namespace(new NamespaceStore(copying, Runnable::run, 20_000), Limits.DEFAULT);
        for (int i = 0; i < 300; i++) {
            ReopenTest.create(namespace, "/d/f" + i);
            states.add(namespace.digest());
            if (i % 100 == 50) {
                namespace.checkpoint().join();
                namespace.retain(revision -> revision > namespace.revision() - 150);
            }
        }
        namespace.close();
        assertThat(killed).hasSizeGreaterThan(10);
        long revision = 0;
        for (Path copy : killed) {
            Namespace left = new Namespace(
                    new NamespaceStore(
                            MapDbRunFiles.open(copy, failure -> false, damage -> {}), Runnable::run, Long.MAX_VALUE),
                    Limits.DEFAULT);
            assertThat(left.revision()).isGreaterThanOrEqualTo(revision);
            revision = left.revision();
            if (revision > 0) {
                assertThat(left.digest()).isEqualTo(states.get((int) revision - 1));
                Namespace.writeSnapshot(left.state(), OutputStream.nullOutputStream());
            }
            for (SavedState kept : left.checkpoints()) {
                assertThat(digest(kept)).isEqualTo(states.get((int) kept.revision() - 1));
                Namespace.writeSnapshot(kept.state(), OutputStream.nullOutputStream());
            }
            left.closeUnsaved();
        }
        assertThat(revision).isGreaterThan(200);
    }

    /** Creates files while one commit, that of the first merge, goes through a fault. Then nothing may be lost or left over. */
    private void assertWholeAfter(Commit faulty) {
        MapDbRunFiles files = MapDbRunFiles.open(directory, failure -> false, damage -> {});
        AtomicInteger merges = new AtomicInteger();
        RunFiles withFault = new RunFiles() {
            private boolean merging;

            @Override
            public Saved saved() {
                return files.saved();
            }

            @Override
            public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) throws IOException {
                merging = !awaitsRoom.getAsBoolean();
                return files.write(rows, awaitsRoom);
            }

            @Override
            public void commit(Saved states) throws IOException {
                if (merging && merges.incrementAndGet() == 1) {
                    faulty.run(files, states);
                } else {
                    files.commit(states);
                }
            }

            @Override
            public void discard(SortedRows run) throws IOException {
                files.discard(run);
            }

            @Override
            public void close() {
                files.close();
            }
        };
        StateDigest last;
        try (Namespace namespace =
                new Namespace(new NamespaceStore(withFault, Runnable::run, 20_000), Limits.DEFAULT)) {
            for (int i = 0; merges.get() < 2; i++) {
                ReopenTest.create(namespace, "/d/f" + i);
            }
            last = namespace.digest();
        }

        MapDbRunFiles again = MapDbRunFiles.open(directory, failure -> false, damage -> {});
        try (Namespace namespace = new Namespace(new NamespaceStore(again, Runnable::run, 20_000), Limits.DEFAULT)) {
            assertThat(namespace.digest()).isEqualTo(last);
            assertThat(again.hasLeftovers()).isFalse();
        }
    }

    private interface Commit {
        void run(RunFiles files, RunFiles.Saved states) throws IOException;
    }

    @Test
    void aMergeWhoseManifestCantBeWritten_leavesNoFiles() {
        assertWholeAfter((files, states) -> {
            Path obstacle = Files.createDirectory(directory.resolve(Manifest.FILE + RunFile.UNFINISHED));
            try {
                files.commit(states);
            } finally {
                Files.delete(obstacle);
            }
        });
    }

    /** If it failed, the store would go on with the runs that it has partly deleted. */
    @Test
    void aCommitThatCantDeleteARun_succeeds_andALaterOneDeletesIt() {
        AtomicBoolean succeeded = new AtomicBoolean();
        assertWholeAfter((files, states) -> {
            List<Run> replaced = files.saved().current().newestFirst();
            Path oldest =
                    ((RunFile) replaced.get(replaced.size() - 1).parts().get(0).file()).path();
            Path aside = Files.move(oldest, copies.resolve("aside"));
            Path obstacle = Files.createDirectories(oldest.resolve("inner"));
            try {
                files.commit(states);
                succeeded.set(true);
            } finally {
                Files.delete(obstacle);
                Files.move(aside, oldest, StandardCopyOption.REPLACE_EXISTING);
            }
        });

        assertThat(succeeded).isTrue();
    }

    @Test
    void aFileThatCanNeverBeDeleted_failsNeitherTheCloseNorTheCleanUp() throws IOException {
        Namespace first = new Namespace(open(), Limits.DEFAULT);
        ReopenTest.create(first, "/f");
        first.close();
        Path stray = Files.createFile(directory.resolve("99.run"));
        MapDbRunFiles files = MapDbRunFiles.open(directory, failure -> false, damage -> {});
        NamespaceStore store = new NamespaceStore(files, Runnable::run, Long.MAX_VALUE);
        Path run = ((RunFile) files.saved()
                        .current()
                        .newestFirst()
                        .get(0)
                        .parts()
                        .get(0)
                        .file())
                .path();
        for (Path file : List.of(stray, run)) {
            Files.delete(file);
            Files.createDirectories(file.resolve("inner"));
        }

        files.deleteLeftovers();
        store.abandon();

        assertThat(files.hasLeftovers()).isFalse();
        assertThat(files.saved().current().newestFirst()).isEmpty();
    }

    private Path copy(int number) {
        Path copy = copies.resolve(String.valueOf(number));
        try (Stream<Path> files = Files.list(directory)) {
            Files.createDirectories(copy);
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record CopyingRunFiles(RunFiles files, Runnable copy) implements RunFiles {
        @Override
        public Saved saved() {
            return files.saved();
        }

        @Override
        public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) throws IOException {
            copy.run();
            SortedRows run = files.write(rows, awaitsRoom);
            copy.run();
            return run;
        }

        @Override
        public void commit(Saved states) throws IOException {
            files.commit(states);
            copy.run();
        }

        @Override
        public void close() {
            files.close();
        }
    }
}
