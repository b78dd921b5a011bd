package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.client.Cluster;
import io.metroon.client.ClusterChange;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.localcluster.QuorumRecovery.Survivor;
import io.metroon.node.archive.Archive;
import io.metroon.node.archive.History;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.SecretFile;
import io.metroon.node.config.TlsFiles;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.testing.FaultyDisk;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disasters in a cluster whose nodes have only their own directories. */
class SeveralMachinesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final byte[] LARGE = new byte[100_000];

    @TempDir
    Path temporary;

    private Path backUp(MetroonClient client, String name) throws Exception {
        Path file = temporary.resolve(name);
        try (OutputStream out = Files.newOutputStream(file)) {
            client.blocking().backup(out);
        }
        return file;
    }

    private static void restore(Machines machines, int node, Path backup) throws Exception {
        Restore.Restored unused =
                machines.firstStart(node).restore(new Restore(backup, false, BackupFile.Progress.NONE));
    }

    private static Cluster.Node seen(MetroonClient client, int node) {
        return client.blocking().cluster().nodes().get(node - 1);
    }

    @Test
    @Tag("full")
    void aBackup_restoredOnEachMachine_makesOneCluster_whichRefusesANodeWithAnotherBackup() throws Exception {
        Path older;
        Path newer;
        try (Machines origin = new Machines(temporary.resolve("origin"), 1)) {
            origin.firstStart(1).init();
            origin.start(1);
            try (MetroonClient client = origin.client(1)) {
                client.blocking().putContent("/large", LARGE);
                older = backUp(client, "older");
                client.blocking().createDirectory("/later");
                newer = backUp(client, "newer");
            }
        }
        try (Machines machines = new Machines(temporary.resolve("restored"), 3)) {
            restore(machines, 1, newer);
            restore(machines, 2, newer);
            restore(machines, 3, older);
            for (int node = 1; node <= 3; node++) {
                machines.start(node);
            }
            try (MetroonClient client = machines.client(1)) {
                assertThat(client.blocking().exists("/later")).isTrue();
                assertThat(client.blocking().getContent("/large")).isEqualTo(LARGE);
                assertThat(seen(client, 2).ready()).isTrue();
                assertThat(seen(client, 3).role()).isEqualTo("unreachable");

                machines.wipe(3);
                assertThat(machines.firstStart(3).join(client, 3, LossConsent.NONE, false, line -> {}))
                        .hasSize(2);
                machines.start(3);
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> seen(client, 3).membership().role().equals("voter"));
            }
        }
    }

    /** The old directory, which was put aside, refers to them. */
    @Test
    @Tag("full")
    void aRestoreOnTheOldDisks_keepsLaterChunks_alsoAtNodesThatJoin_untilATakeOver() throws Exception {
        Path disk = FaultyDisk.create(temporary.resolve("disk")).path();
        String setting = "content: {directories: [" + disk + "]}\n";
        Path backup;
        try (Machines origin = new Machines(temporary.resolve("origin"), 1)) {
            Files.writeString(origin.config(1), setting, StandardOpenOption.APPEND);
            origin.firstStart(1).init();
            origin.start(1);
            try (MetroonClient client = origin.client(1)) {
                client.blocking().putContent("/large", LARGE);
                backup = backUp(client, "backup");
                client.blocking().putContent("/later", new byte[LARGE.length + 1]);
            }
        }
        try (Machines elsewhere = new Machines(temporary.resolve("elsewhere"), 1)) {
            restore(elsewhere, 1, backup);
            assertThat(new NodeDirectory(elsewhere.data(1)).keepChunks()).doesNotExist();
        }
        try (Machines machines = new Machines(temporary.resolve("restored"), 1)) {
            Files.writeString(machines.config(1), setting, StandardOpenOption.APPEND);
            Files.writeString(disk.resolve("metroon-disk"), "");
            restore(machines, 1, backup);
            machines.start(1);
            try (MetroonClient client = machines.client(1)) {
                assertThat(client.blocking().exists("/later")).isFalse();
                joinAsSecondVoter(machines, machines.add(), client);
                Awaitility.await().atMost(TIMEOUT).until(() -> keepsChunks(client, 1) && keepsChunks(client, 2));

                client.blocking().space().takeOver();

                Awaitility.await().atMost(TIMEOUT).until(() -> !keepsChunks(client, 1) && !keepsChunks(client, 2));
            }
        }
    }

    private static boolean keepsChunks(MetroonClient client, int node) {
        return seen(client, node).alarms().stream().anyMatch(alarm -> alarm.startsWith("no chunk is deleted"));
    }

    @Test
    @Tag("full")
    void aRevisionOfAnArchive_restoredOnEachMachine_makesOneCluster() throws Exception {
        String location = temporary.resolve("archive").toString();
        long revision;
        try (Machines origin = new Machines(temporary.resolve("origin"), 1)) {
            Files.writeString(
                    origin.config(1),
                    "archive: {location: '" + location + "', flushSeconds: 1}\n",
                    StandardOpenOption.APPEND);
            origin.firstStart(1).init();
            origin.start(1);
            try (MetroonClient client = origin.client(1);
                    Archive archive = Awaitility.await()
                            .atMost(TIMEOUT)
                            .ignoreExceptions()
                            .until(() -> Archive.open(location), Objects::nonNull)) {
                awaitArchived(archive, 1);
                revision = client.blocking().putContent("/large", LARGE).version();
                awaitArchived(
                        archive, client.blocking().createDirectory("/later").version());
            }
        }
        try (Machines machines = new Machines(temporary.resolve("restored"), 2);
                Archive archive = Archive.open(location)) {
            for (int node = 1; node <= 2; node++) {
                try (ArchivedState state = ArchivedState.of(History.of(archive, null), revision)) {
                    assertThat(machines.firstStart(node)
                                    .restore(state.restore(false))
                                    .revision())
                            .isEqualTo(revision);
                }
                machines.start(node);
            }
            try (MetroonClient client = machines.client(2)) {
                assertThat(client.blocking().exists("/later")).isFalse();
                assertThat(client.blocking().getContent("/large")).isEqualTo(LARGE);
            }
        }
    }

    private static void awaitArchived(Archive archive, long revision) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> History.of(archive, null).newest() >= revision);
    }

    @Test
    @Tag("full")
    void aNode_joins_afterAllFirstMembersHaveLeft() throws Exception {
        try (Machines machines = new Machines(temporary, 1)) {
            machines.firstStart(1).init();
            machines.start(1);
            try (MetroonClient client = machines.client(1)) {
                client.blocking().putContent("/large", LARGE);
                joinAsSecondVoter(machines, machines.add(), client);
                aWrongSecretIsRefused(machines, client);
            }
            try (MetroonClient client = machines.client(2)) {
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .ignoreExceptionsInstanceOf(MetroonException.class)
                        .until(() -> client.blocking().change(new ClusterChange.Remove(1)), Objects::nonNull);
                client.blocking().createDirectory("/later");
                machines.wipe(1);
                joinAsSecondVoter(machines, machines.add(), client);
                aWrongSecretIsRefused(machines, client);
            }
            try (MetroonClient client = machines.client(4)) {
                assertThat(client.blocking().getContent("/large")).isEqualTo(LARGE);
            }
        }
    }

    @Test
    @Tag("full")
    void aJoin_callsTheMembers_whereTheNodeWillCallThem() throws Exception {
        try (Machines machines = new Machines(temporary, 1);
                MetroonClient client = machines.client(1)) {
            machines.firstStart(1).init();
            machines.start(1);
            int node = machines.add();
            String elsewhere = machines.peer(machines.add()).toString();
            Path file = machines.config(node);
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replace(NodeConfigFile.read(file).member(1).http().toString(), elsewhere));

            assertThatExceptionOfType(LocalClusterException.class)
                    .isThrownBy(() -> machines.firstStart(node).join(client, null, LossConsent.NONE, false, line -> {}))
                    .withMessageContainingAll("nothing was changed", elsewhere);
        }
    }

    @Test
    @Tag("full")
    void aNodeWhoseCertificateIsNotInstalledYet_joinsThroughAFirstMember() throws Exception {
        try (Machines machines = new Machines(temporary, 1);
                MetroonClient client = machines.client(1)) {
            machines.firstStart(1).init();
            machines.start(1);
            Path file = machines.config(machines.add());
            NodeConfig plain = NodeConfigFile.read(file);
            Path missing = file.resolveSibling("missing.pem");
            NodeConfigFile.write(file, plain.with(new TlsFiles(missing, missing, missing)));

            machines.firstStart(2).join(client, null, LossConsent.NONE, false, line -> {});

            NodeConfigFile.write(file, plain);
            machines.start(2);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> seen(client, 2).membership().role().equals("voter"));
        }
    }

    private static void aWrongSecretIsRefused(Machines machines, MetroonClient client) throws Exception {
        int mistyped = machines.add();
        Path file = machines.config(mistyped).resolveSibling(Founding.NAME);
        Files.writeString(
                file, Files.readString(file).replace(Founding.read(file).secret(), SecretFile.draw()));
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> machines.firstStart(mistyped).join(client, null, LossConsent.NONE, false, line -> {}))
                .withMessageContainingAll("nothing was changed", "node 2", "can't prove it");
        assertThat(machines.data(mistyped)).doesNotExist();
        assertThat(client.blocking().cluster().nodes()).hasSize(2);
    }

    private static void joinAsSecondVoter(Machines machines, int node, MetroonClient client) throws Exception {
        machines.firstStart(node).join(client, null, LossConsent.NONE, false, line -> {});
        machines.start(node);
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> seen(client, 2).membership().role().equals("voter"));
    }

    @Test
    void aDamagedBackup_leavesTheDirectoryEmpty() throws Exception {
        Path damaged = Files.write(temporary.resolve("damaged"), LARGE);
        try (Machines machines = new Machines(temporary.resolve("machines"), 1)) {
            assertThatExceptionOfType(LocalClusterException.class)
                    .isThrownBy(() -> restore(machines, 1, damaged))
                    .withMessageContaining("damaged");
            assertThat(machines.firstStart(1).init()).contains("Formatted");
        }
    }

    @Test
    @Tag("full")
    void aSurvivor_continuesAlone_ifTheOthersAreSilent_andTheyJoinAgain() throws Exception {
        try (Machines machines = new Machines(temporary, 3)) {
            for (int node = 1; node <= 3; node++) {
                machines.firstStart(node).init();
            }
            machines.start(1, 2, 3);
            try (MetroonClient client = machines.client(1)) {
                client.blocking().createDirectory("/kept");
            }
            machines.stop(1);
            machines.wipe(2);
            machines.wipe(3);

            QuorumRecovery recovery = new HostQuorumRecovery(NodeConfigFile.read(machines.config(1)));
            try (ServerSocket second = new ServerSocket(machines.peer(2).port(), 1, InetAddress.getLoopbackAddress())) {
                assertThat(second.isBound()).isTrue();
                assertThatExceptionOfType(LocalClusterException.class)
                        .isThrownBy(recovery::survivors)
                        .withMessageContaining("other members still run: [2]");
            }
            List<Survivor> survivors = recovery.survivors();
            assertThat(survivors).hasSize(1);
            assertThat(survivors.get(0).assessment().givesUp()).isNotEmpty();
            long epoch = recovery.proceed(survivors.get(0));

            machines.start(1);
            try (MetroonClient client = machines.client(1)) {
                assertThat(client.blocking().exists("/kept")).isTrue();
                assertThat(client.blocking().cluster().epoch()).isEqualTo(epoch);
                machines.firstStart(2).join(client, null, LossConsent.NONE, false, line -> {});
                machines.start(2);
                Awaitility.await()
                        .atMost(TIMEOUT)
                        .until(() -> seen(client, 2).membership().role().equals("voter"));

                machines.firstStart(3).join(client, null, LossConsent.NONE, true, line -> {});
                client.blocking().change(new ClusterChange.SetPriority(3, 5));
                machines.wipe(3);
                machines.move(3);
                assertThat(machines.firstStart(3).join(client, 3, LossConsent.NONE, false, line -> {}))
                        .last()
                        .asString()
                        .contains("node.yaml of the other nodes");
                assertThat(seen(client, 3).membership().role()).isEqualTo("learner");
                assertThat(seen(client, 3).membership().priority()).isEqualTo(5);
            }
            machines.stop(1);
            machines.stop(2);
        }
    }
}
