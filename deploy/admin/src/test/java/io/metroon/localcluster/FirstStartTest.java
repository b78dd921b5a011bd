package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.certificates.Authority;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.NodeExit;
import io.metroon.node.NodeRun;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.config.SecretFile;
import io.metroon.node.config.TlsFiles;
import io.metroon.replica.log.Meta;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that {@code metroon config new} makes, and what {@code metroon node init} does with them. */
class FirstStartTest {
    @TempDir
    static Path made;

    @TempDir
    Path machine;

    @BeforeAll
    static void make() throws Exception {
        plan().create(
                        List.of("files-1.example", "192.0.2.2"),
                        8420,
                        EpochConfig.Engine.RAFT,
                        List.of(),
                        SecretFile.draw());
        assertThat(plan().add("files-3.example")).isEqualTo(3);
    }

    private static ClusterPlan plan() {
        return new ClusterPlan(made.resolve("plan"));
    }

    @Test
    void aFurtherNode_refusesTheRevokedCertificates() throws Exception {
        ClusterPlan plan = new ClusterPlan(machine.resolve("plan"));
        plan.create(List.of("files-1.example"), 8420, EpochConfig.Engine.PAXOS, List.of(), SecretFile.draw());
        Authority authority = new Authority(plan.directory());
        authority.revoke(List.of("node-1/node"));

        Path home = plan.directory().resolve("node-" + plan.add("files-2.example"));

        assertThat(Objects.requireNonNull(
                                NodeConfigFile.read(home.resolve("node.yaml")).tls())
                        .revoked())
                .hasParent(home)
                .hasSameTextualContentAs(authority.revoked());
    }

    /** Copies the files of a node to its machine, with a data directory there. */
    private FirstStart copied(int node) throws Exception {
        Path settings = Files.createDirectories(machine.resolve("etc-" + node));
        for (String name : List.of("node.yaml", Founding.NAME)) {
            String text =
                    Files.readString(plan().directory().resolve("node-" + node).resolve(name));
            Files.writeString(
                    settings.resolve(name),
                    text.replace("/var/lib/metroon", data(node).toString()));
        }
        return new FirstStart(NodeSettings.read(settings.resolve("node.yaml")));
    }

    private Path data(int node) {
        return machine.resolve("data-" + node);
    }

    private void format(int node) throws Exception {
        Founding.read(machine.resolve("etc-" + node).resolve(Founding.NAME))
                .cluster()
                .format(node, data(node));
    }

    private Meta meta(int node) throws IOException {
        return new NodeStore(new NodeDirectory(data(node))).meta().orElseThrow();
    }

    private static void refuses(FirstStart start, String reason) {
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> start.init())
                .withMessageContaining(reason);
    }

    @Test
    void theFilesOfANode_nameItsCertificateAndAllMembers() throws Exception {
        Path settings = plan().directory().resolve("node-2");
        NodeConfig config = NodeConfigFile.read(settings.resolve("node.yaml"));
        assertThat(config.own().peer()).hasToString("192.0.2.2:8520");
        assertThat(config.members()).hasSize(2);
        assertThat(config.tls())
                .isEqualTo(new TlsFiles(
                        settings.resolve("node.crt"), settings.resolve("node.key"), settings.resolve("ca.crt")));
        assertThat(settings).isDirectoryContaining("glob:**/node.key").isDirectoryContaining("glob:**/node.crt");
        assertThat(settings.resolve("ca.crt"))
                .hasSameTextualContentAs(plan().directory().resolve("ca.crt"));
        assertThat(settings.resolve("ca.key")).doesNotExist();
    }

    @Test
    void init_afterARefusedStartOnTheEmptyDisk_formatsIt() throws Exception {
        FirstStart start = copied(1);
        Files.createDirectories(data(1).resolve("lost+found"));
        Path settings = machine.resolve("etc-1/node.yaml");
        assertThat(new NodeRun(() -> NodeSettings.read(settings), true).untilStopped())
                .isEqualTo(NodeExit.REFUSED);
        assertThat(data(1).toFile().list()).containsExactly("lost+found");

        Files.createFile(data(1).resolve("lock"));
        Files.createFile(data(1).resolve("place"));
        start.init();
        assertThat(start.isDone()).isTrue();
    }

    @Test
    void init_again_isRefused() throws Exception {
        FirstStart start = copied(1);
        assertThat(start.isDone()).isFalse();
        start.init();
        refuses(start, "is prepared already");
        format(1);
        Meta before = meta(1);
        refuses(start, "has the data of node 1 of cluster");
        assertThat(start.isDone()).isTrue();
        assertThat(meta(1)).isEqualTo(before);
    }

    @Test
    void init_inADirectoryThatLostItsIdentity_isRefused() throws Exception {
        FirstStart start = copied(1);
        format(1);
        Files.delete(data(1).resolve("meta.a"));
        Files.delete(data(1).resolve("meta.b"));
        refuses(start, "is not empty");
        assertThat(data(1).resolve("log")).exists();
    }

    @Test
    void init_whenTheClusterWasFoundedLongAgo_isRefused() throws Exception {
        copied(1);
        Path founding = machine.resolve("etc-1").resolve(Founding.NAME);
        Files.writeString(
                founding, Files.readString(founding).replaceFirst("initUntil: .*", "initUntil: 2026-01-01T00:00:00Z"));
        refuses(
                new FirstStart(NodeSettings.read(founding.resolveSibling("node.yaml"))),
                "metroon node join --replace 1");
        assertThat(data(1)).doesNotExist();
    }

    @Test
    void init_ofANodeThatWasAddedLater_isRefused() throws Exception {
        refuses(copied(3), "node 3 is not among the first members");
    }

    @Test
    void create_overAnExistingPlan_isRefused() {
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(
                        () -> plan().create(List.of("a"), 8420, EpochConfig.Engine.PAXOS, List.of(), SecretFile.draw()))
                .withMessageContaining("exists already");
    }
}
