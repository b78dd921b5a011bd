package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.node.config.Address;
import io.metroon.node.config.DirectoryLock;
import io.metroon.node.config.NodeDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code up} and {@code down} refuse before they start or stop anything. */
class LocalClusterTest {
    @TempDir
    Path parent;

    private Path data() {
        return parent.resolve("data");
    }

    private LocalCluster cluster() {
        return new LocalCluster(ClusterDirectory.of(data()), line -> {});
    }

    private void store(int format, String engine, int nodes) throws IOException {
        Files.createDirectories(data());
        List<ClusterFile.Node> all = java.util.stream.IntStream.rangeClosed(1, nodes)
                .mapToObj(id -> new ClusterFile.Node(id, Address.loopback(id), Address.loopback(100 + id), null, null))
                .toList();
        new ClusterFile(format, "00", engine, true, all).write(data());
    }

    private void refuses(UpRequest request, LocalClusterException.Kind kind, String message) {
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> cluster().up(request))
                .withMessageContaining(message)
                .matches(refusal -> refusal.kind() == kind);
    }

    @Test
    void up_inAnotherProgramsDirectory_isRefusedAndChangesNothing() throws Exception {
        Files.createDirectories(data());
        Files.writeString(data().resolve("thesis.txt"), "mine");
        refuses(
                new UpRequest(null, null, null),
                LocalClusterException.Kind.REFUSED,
                "not empty and not a Metroon cluster");
        try (var entries = Files.list(data())) {
            assertThat(entries).containsExactly(data().resolve("thesis.txt"));
        }
    }

    @Test
    void down_inAnotherProgramsDirectory_isRefusedAndDeletesNothing() throws Exception {
        Files.createDirectories(data());
        Files.writeString(data().resolve("thesis.txt"), "mine");
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> cluster().down(true));
        assertThat(data().resolve("thesis.txt")).hasContent("mine");
    }

    @Test
    void up_withADifferentNumberOfNodes_isAUsageErrorThatNamesBoth() throws Exception {
        store(1, "paxos", 3);
        refuses(new UpRequest(1, null, null), LocalClusterException.Kind.USAGE, "--nodes 1 was asked for, but");
        refuses(new UpRequest(1, null, null), LocalClusterException.Kind.USAGE, "has 3");
    }

    @Test
    void up_withADifferentEngine_isAUsageErrorThatNamesBoth() throws Exception {
        store(1, "raft", 3);
        refuses(
                new UpRequest(null, null, "paxos"),
                LocalClusterException.Kind.USAGE,
                "--engine paxos was asked for, but");
        refuses(new UpRequest(null, null, "paxos"), LocalClusterException.Kind.USAGE, "has raft");
    }

    @Test
    void up_withAnUnknownEngine_isAUsageErrorThatNamesTheKnownOnes() {
        refuses(
                new UpRequest(null, null, "zab"),
                LocalClusterException.Kind.USAGE,
                "--engine takes paxos or raft, not zab");
    }

    @Test
    void up_inADirectoryOfANewerFormat_isRefusedWithBothVersions() throws Exception {
        store(7, "paxos", 3);
        refuses(
                new UpRequest(null, null, null),
                LocalClusterException.Kind.REFUSED,
                "has format 7; this version of Metroon knows formats up to 1");
    }

    @Test
    void up_onATakenPort_isRefusedWithItsOwnerAndLeavesNoDirectory() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            refuses(
                    new UpRequest(1, port, null),
                    LocalClusterException.Kind.REFUSED,
                    "port " + port + ", which node 1 needs, is taken by");
        }
        assertThat(data()).doesNotExist();
    }

    @Test
    void up_withNodesOutOfRange_isAUsageError() {
        refuses(new UpRequest(0, null, null), LocalClusterException.Kind.USAGE, "--nodes takes 1 to 9, not 0");
    }

    @Test
    void down_whereNothingRuns_saysSoAndSucceeds() throws Exception {
        assertThat(cluster().down(false)).singleElement().asString().startsWith("Nothing is running");
        store(1, "paxos", 3);
        assertThat(cluster().down(false)).singleElement().asString().startsWith("Nothing is running");
    }

    @Test
    void down_withPurge_deletesTheDirectory() throws Exception {
        store(1, "paxos", 3);
        cluster().down(true);
        assertThat(data()).doesNotExist();
    }

    /** Creates a file that everybody may read. */
    private Path put(String name) throws IOException {
        Path file = data().resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(file, name), PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void down_withPurge_deletesWhatAnyReleaseHasWritten() throws Exception {
        store(1, "paxos", 1);
        for (String name : List.of(
                "node-1/log/1.segment",
                "node-1.old/secret",
                "node-1.old.old/secret",
                "node-12.lost/secret",
                "certs/ca.key",
                "root.token",
                ".curlrc",
                ".root.token.unfinished-123",
                "archive-location",
                "s3-port",
                "s3.key",
                "cluster.json.new",
                "cluster.json.tmp")) {
            put(name);
        }
        assertThat(cluster().down(true)).endsWith("Deleted " + data());
        assertThat(data()).doesNotExist();
    }

    @Test
    void down_withPurge_keepsOtherFiles_andUpNamesThem() throws Exception {
        store(1, "paxos", 1);
        put("node-1/secret");
        put("archive/base");
        put("node-1.tar");

        assertThat(cluster().down(true)).last().asString().contains("kept", "archive, node-1.tar");

        assertThat(data().toFile().list()).containsExactlyInAnyOrder("archive", "node-1.tar");
        assertThat(data().resolve("archive/base")).exists();
        refuses(new UpRequest(null, null, null), LocalClusterException.Kind.REFUSED, "holds archive, node-1.tar");
    }

    @Test
    void down_withPurge_throughASymlink_deletesTheCluster() throws Exception {
        Path real = Files.createDirectory(parent.resolve("real"));
        Files.createSymbolicLink(data(), real);
        store(1, "paxos", 1);
        put("certs/ca.key");
        cluster().down(true);
        assertThat(real).isEmptyDirectory();
        assertThat(data()).isSymbolicLink();
    }

    @Test
    void down_changesTheModesOfTheClustersFilesOnly() throws Exception {
        store(1, "paxos", 1);
        List<Path> own = List.of(put("root.token"), put("node-1/secret"));
        List<Path> others = List.of(put("notes"), put("archive/base"));
        cluster().down(false);
        assertThat(own).allSatisfy(file -> assertThat(mode(file)).isEqualTo("rw-------"));
        assertThat(others).allSatisfy(file -> assertThat(mode(file)).isEqualTo("rw-r--r--"));
    }

    @Test
    void down_whileANodeRunsThatTheFileDoesNotList_failsAndDeletesNothing() throws Exception {
        store(1, "paxos", 1);
        Path secret = put("node-1/secret");
        DirectoryLock lock = DirectoryLock.take(NodeDirectory.of(data(), 4).lock());
        try (lock) {
            assertThatExceptionOfType(LocalClusterException.class)
                    .isThrownBy(() -> cluster().down(true))
                    .withMessageContaining("node-4")
                    .matches(refusal -> refusal.code().equals("EBUSY"));
        }
        assertThat(secret).exists();
    }

    /** After a move to another file system, after a restore of files into the node's directory, and with a damaged mark. */
    @ParameterizedTest
    @CsvSource({"true, 1 2001-01-01T00:00:00Z", "false, 1 2001-01-01T00:00:00Z", "false, \u00ff"})
    void down_stopsANodeThatHasNoOtherDirectory_whateverItsMarkSays(boolean moved, String mark) throws Exception {
        Files.writeString(put("node-1/place"), mark, StandardCharsets.ISO_8859_1);
        Path config =
                NodeDirectory.of(moved ? parent.resolve("gone") : data(), 1).config();
        Process process = new ProcessBuilder("sh", "-c", "read line", "sh", config.toString()).start();
        try {
            ClusterFile.Node node = new ClusterFile.Node(1, Address.loopback(1), Address.loopback(2), null, null)
                    .ranBy(ProcessIdentity.of(process.pid()).orElseThrow());
            new ClusterFile(1, "00", "paxos", true, List.of(node)).write(data());

            assertThat(cluster().down(false)).singleElement().asString().startsWith("Stopped node 1");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void down_doesNotStopAProcessThatOnlyHasTheSamePid() throws Exception {
        Process stranger = new ProcessBuilder("sleep", "600").start();
        try {
            store(1, "paxos", 1);
            ClusterFile.Node node =
                    new ClusterFile.Node(1, Address.loopback(1), Address.loopback(2), stranger.pid(), "1@another boot");
            new ClusterFile(1, "00", "paxos", true, List.of(node)).write(data());
            cluster().down(false);
            assertThat(stranger.isAlive()).isTrue();
        } finally {
            stranger.destroyForcibly();
        }
    }
}
