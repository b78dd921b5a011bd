package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.ReadMode;
import io.metroon.client.Stat;
import io.metroon.client.UnavailableException;
import io.metroon.client.WatchEvent;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.snapshot.BackupFile;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that a client remembers of a history that was given up means something else in the new one. */
@Tag("full")
class GoingBackTest {
    @TempDir
    Path temporary;

    @Test
    void afterEachRestoreOfABackup_revisionsAreNew() throws Exception {
        Path backup = temporary.resolve("backup");
        Stat lost;
        try (Machines origin = new Machines(temporary.resolve("origin"), 1)) {
            origin.firstStart(1).init();
            origin.start(1);
            try (MetroonClient client = origin.client(1);
                    OutputStream out = Files.newOutputStream(backup)) {
                client.blocking().putContent("/kept", "kept");
                client.blocking().backup(out, true);
                lost = write(client.blocking());
            }
        }
        for (String name : new String[] {"first", "second"}) {
            try (Machines machines = new Machines(temporary.resolve(name), 1)) {
                machines.firstStart(1).restore(new Restore(backup, false, BackupFile.Progress.NONE));
                machines.start(1);
                lost = requireAllNew(machines, lost);
                Path again = temporary.resolve(name + ".backup");
                try (MetroonClient client = machines.client(1);
                        OutputStream out = Files.newOutputStream(again)) {
                    client.blocking().backup(out, true);
                }
                assertThat(BackupCheck.check(again, BackupFile.Progress.NONE)
                                .usage()
                                .files())
                        .isEqualTo(2);
            }
        }
    }

    private Path emptyBackup() throws Exception {
        Path backup = temporary.resolve("backup");
        try (Machines origin = new Machines(temporary.resolve("origin"), 1)) {
            origin.firstStart(1).init();
            origin.start(1);
            try (MetroonClient client = origin.client(1);
                    OutputStream out = Files.newOutputStream(backup)) {
                client.blocking().backup(out, true);
            }
        }
        return backup;
    }

    @Test
    void aRestore_deletesNothingThatComesIntoItsDirectoryMeanwhile() throws Exception {
        Path backup = emptyBackup();
        Path data = Files.createDirectory(temporary.resolve("data"));
        Restore restore = new Restore(backup, false, (done, total) -> {
            boolean unused = data.resolve("precious").toFile().mkdir();
        });

        assertThatThrownBy(() -> restore.create(ClusterDirectory.of(data), 1)).hasMessageContaining("is not empty");
        assertThat(data.resolve("precious")).exists();
    }

    @Test
    void nodesOfARestoredCluster_thatLoseTheirState_getItFromTheLastThatHasIt() throws Exception {
        Path backup = emptyBackup();
        try (Machines machines = new Machines(temporary.resolve("restored"), 3)) {
            for (int node = 1; node <= 3; node++) {
                machines.firstStart(node).restore(new Restore(backup, false, BackupFile.Progress.NONE));
            }
            machines.start(1, 2, 3);
            try (MetroonClient client = machines.client(1)) {
                client.blocking().putContent("/kept", "kept");
            }
            for (int node = 1; node <= 3; node++) {
                machines.stop(node);
            }
            for (String state : new String[] {"store", "snapshots"}) {
                new ClusterDirectory(machines.data(1).resolve(state)).delete();
                new ClusterDirectory(machines.data(2).resolve(state)).delete();
            }

            // Meanwhile they try to elect one of themselves.
            machines.start(1, 2);
            try (MetroonClient client = machines.client(1)) {
                assertThatThrownBy(() ->
                                client.within(Duration.ofSeconds(5)).blocking().stat("/kept"))
                        .isInstanceOf(UnavailableException.class);
            }
            machines.start(3);

            for (int node = 1; node <= 3; node++) {
                try (MetroonClient client = machines.client(node)) {
                    assertThat(client.blocking().readString("/kept")).isEqualTo("kept");
                }
            }
        }
    }

    /** The steps of {@code docs/operations/backup.md}. */
    @Test
    void afterADiskWasSetBack_aBackupAndARestoreMakeRevisionsNew() throws Exception {
        Path backup = temporary.resolve("backup");
        Path image = temporary.resolve("image");
        Stat lost;
        try (Machines origin = new Machines(temporary.resolve("origin"), 1)) {
            origin.firstStart(1).init();
            origin.start(1);
            try (MetroonClient client = origin.client(1)) {
                client.blocking().putContent("/kept", "kept");
            }
            origin.stop(1);
            Path disk = NodeConfigFile.read(origin.config(1)).data();
            try (Stream<Path> files = Files.walk(disk)) {
                for (Path file : files.toList()) {
                    Files.copy(file, image.resolve(disk.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
            origin.start(1);
            try (MetroonClient client = origin.client(1)) {
                lost = write(client.blocking());
            }
            origin.stop(1);
            Files.move(disk, temporary.resolve("given up"));
            Files.move(image, disk);
            // A node refuses a copy of its files, but a snapshot of a disk keeps the mark valid.
            new DirectoryMark(new NodeDirectory(disk)).write();
            origin.start(1);
            try (MetroonClient client = origin.client(1);
                    OutputStream out = Files.newOutputStream(backup)) {
                client.blocking().backup(out, true);
            }
        }
        try (Machines machines = new Machines(temporary.resolve("restored"), 1)) {
            machines.firstStart(1).restore(new Restore(backup, false, BackupFile.Progress.NONE));
            machines.start(1);
            requireAllNew(machines, lost);
        }
    }

    @Test
    void afterTheRecoveryOfAQuorum_revisionsAreNew() throws Exception {
        try (Machines machines = new Machines(temporary, 3)) {
            for (int node = 1; node <= 3; node++) {
                machines.firstStart(node).init();
            }
            machines.start(1, 2, 3);
            try (MetroonClient client = machines.client(1)) {
                client.blocking().putContent("/kept", "kept");
            }
            machines.stop(1);
            Stat lost;
            try (MetroonClient client = machines.client(2)) {
                lost = write(client.blocking());
            }
            machines.wipe(2);
            machines.wipe(3);

            QuorumRecovery recovery = new HostQuorumRecovery(NodeConfigFile.read(machines.config(1)));
            recovery.proceed(recovery.survivors().get(0));
            machines.start(1);

            Stat newest = requireAllNew(machines, lost);
            machines.stop(1);
            machines.start(1);
            try (MetroonClient client = machines.client(1)) {
                assertThat(client.blocking().stat("/file").version()).isEqualTo(newest.version());
            }
        }
    }

    private static Stat write(BlockingMetroonClient fs) {
        for (int i = 0; i < 10; i++) {
            fs.putContent("/file", "version " + i);
        }
        return fs.stat("/file");
    }

    private static Stat requireAllNew(Machines machines, Stat lost) {
        try (MetroonClient client = machines.client(1)) {
            BlockingMetroonClient fs = client.blocking();
            assertThat(client.reading(ReadMode.atLeast(lost.version()))
                            .blocking()
                            .exists("/file"))
                    .isFalse();
            assertThat(fs.getContent("/kept")).asString().isEqualTo("kept");
            Stat first = fs.createFile("/file");
            assertThat(first.version()).isGreaterThan(lost.version()).isLessThan(1L << 53);
            assertThat(first.inode()).isGreaterThan(lost.inode());
            Stat newest = write(fs);
            try (var watch = fs.watch("/", lost.version())) {
                assertThat(watch.next()).isInstanceOf(WatchEvent.Gap.class);
            }
            return newest;
        }
    }
}
