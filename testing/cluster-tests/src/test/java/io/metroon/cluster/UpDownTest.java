package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** {@code metroon up} and {@code metroon down}, with three real processes. */
@Tag("full")
@Tag("commands")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UpDownTest {
    private static final long EMPTY_BYTES_MAX = 500L << 20;

    /** Each test leaves it running. The two that need it empty come first. */
    @AutoClose
    private static TestCluster three;

    @TempDir
    Path temporary;

    @BeforeAll
    static void start() {
        three = TestCluster.start(3);
    }

    @Test
    @Order(2)
    void up_startsThreeNodes_thatAllAcceptEveryRequest() throws Exception {
        for (int node : three.nodes()) {
            String url = three.url(node);
            assertThat(three.http().send("PUT", url + "/v1/fs/from-" + node).status())
                    .isEqualTo(201);
            assertThat(three.http()
                            .send(
                                    "POST",
                                    url + "/v1/rename",
                                    "{\"from\":\"/from-" + node + "\",\"to\":\"/renamed-" + node + "\"}",
                                    java.util.Map.of())
                            .status())
                    .isEqualTo(200);
        }
        for (int node : three.nodes()) {
            assertThat(three.http()
                            .send("GET", three.url(node) + "/v1/fs/?list")
                            .json()
                            .findValuesAsText("name"))
                    .containsExactly("renamed-1", "renamed-2", "renamed-3");
        }
        assertThat(othersMayUse(three.directory())).isEmpty();
    }

    /** Files in a directory that others than the owner can access. */
    private static List<Path> othersMayUse(Path directory) throws IOException {
        List<Path> open = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path path, BasicFileAttributes attributes) throws IOException {
                return visitFile(path, attributes);
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) throws IOException {
                String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
                if (!mode.endsWith("------")) {
                    open.add(path);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path path, IOException failure) {
                return FileVisitResult.CONTINUE; // a running node removes files
            }
        });
        return open;
    }

    @Test
    void up_printsTheDocumentedLines_alsoTheSecondTime() {
        try (TestCluster cluster = TestCluster.in(temporary.resolve("data"), 3)) {
            Launcher.Result first = cluster.up();
            long pid = cluster.pid(1);
            List<String> lines = first.out().lines().toList();
            assertThat(lines).hasSize(5);
            assertThat(Launcher.run("--version").out())
                    .startsWith(lines.get(0).substring(0, lines.get(0).indexOf(',')) + ", Java ");
            assertThat(lines.get(0))
                    .matches("Metroon \\d+\\.\\d+\\.\\d+, 3 nodes, paxos, data in " + cluster.directory());
            assertThat(lines.subList(1, 4)).allMatch(line -> line.matches("  http://127\\.0\\.0\\.1:\\d+(  leader)?"));
            assertThat(lines.subList(1, 4))
                    .filteredOn(line -> line.endsWith("  leader"))
                    .hasSize(1);
            assertThat(lines.get(4))
                    .startsWith("Try: curl -X PUT '127.0.0.1:" + cluster.port() + "/v1/fs/hello'    Stop: "
                            + Launcher.home().resolve("bin/metroon") + " down");

            Launcher.Result second =
                    Launcher.run("up", "--data", cluster.directory().toString());
            assertThat(second.exit()).isZero();
            assertThat(second.out()).isEqualTo(first.out());
            assertThat(cluster.pid(1)).isEqualTo(pid);
        }
    }

    @Test
    void up_onARunningCluster_refusesADifferentSizeOrPort() {
        try (TestCluster cluster = TestCluster.start(1)) {
            String data = cluster.directory().toString();
            Launcher.Result nodes = Launcher.run("up", "--data", data, "--nodes", "3");
            assertThat(nodes.exit()).isEqualTo(2);
            assertThat(nodes.err()).contains("--nodes 3 was asked for").contains("has 1");
            Launcher.Result engine = Launcher.run("up", "--data", data, "--engine", "raft");
            assertThat(engine.exit()).isEqualTo(2);
            assertThat(engine.err()).contains("--engine");
            Launcher.Result port = Launcher.run("up", "--data", data, "--http-port", "9");
            assertThat(port.exit()).isEqualTo(2);
            assertThat(port.err())
                    .contains("--http-port 9 was asked for")
                    .contains("run on ports from " + cluster.port());
        }
    }

    @Test
    void up_onATakenPort_namesThePidOfItsOwner() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Launcher.Result result = Launcher.run(
                    "up",
                    "--nodes",
                    "1",
                    "--data",
                    temporary.resolve("d").toString(),
                    "--http-port",
                    "" + taken.getLocalPort());
            assertThat(result.exit()).isEqualTo(1);
            assertThat(result.err())
                    .contains("port " + taken.getLocalPort())
                    .contains("process " + ProcessHandle.current().pid());
            assertThat(temporary.resolve("d")).doesNotExist();
        }
    }

    @Test
    void up_afterOneNodeDied_startsOnlyThatOne() {
        long first = three.pid(1);
        long second = three.pid(2);
        three.kill(2);
        three.up();
        assertThat(three.pid(1)).isEqualTo(first);
        assertThat(three.pid(2)).isNotEqualTo(second);
        three.awaitEqualDigests();
    }

    @Test
    void up_whenANodeCantStart_showsTheEndOfItsLogAndExitsWithThree() throws Exception {
        try (TestCluster cluster = TestCluster.start(1)) {
            cluster.down();
            // As if another node's directory was mounted here.
            for (String copy : List.of("meta.a", "meta.b")) {
                Files.writeString(cluster.directory().resolve("node-1").resolve(copy), "not a meta file");
            }
            Launcher.Result result =
                    Launcher.run("up", "--data", cluster.directory().toString(), "--http-port", "" + cluster.port());
            assertThat(result.exit()).isEqualTo(3);
            assertThat(result.err())
                    .contains("node 1 ended at its start with exit code 1")
                    .contains("the end of");
        }
    }

    @Test
    void down_stopsTheCluster_andKeepsTheData() throws Exception {
        assertThat(three.http().send("PUT", three.url(1) + "/v1/fs/kept").status())
                .isEqualTo(201);
        Launcher.Result down = three.down();
        assertThat(down.exit()).isZero();
        assertThat(down.out().lines()).hasSize(3).allMatch(line -> line.startsWith("Stopped node "));
        assertThat(three.nodes()).noneMatch(three::isRunning);
        assertThat(three.down().out()).startsWith("Nothing is running");
        // On its previous ports; asking for others would be refused.
        assertThat(Launcher.run("up", "--data", three.directory().toString()).exit())
                .isZero();
        three.up();
        assertThat(three.http().send("GET", three.url(3) + "/v1/fs/kept").status())
                .isEqualTo(200);
    }

    @Test
    void down_withPurge_deletesTheDirectory() {
        try (TestCluster cluster = TestCluster.start(1)) {
            Launcher.Result down = Launcher.run(
                    "down", "--purge", "--data", cluster.directory().toString());
            assertThat(down.exit()).isZero();
            assertThat(cluster.directory()).doesNotExist();
        }
    }

    private static TestCluster copyOf(TestCluster original) {
        Path copy = TestCluster.temporaryDirectory();
        // A running node may delete a file before cp has read it, so the exit code says nothing.
        Launcher.run(Path.of("/bin/cp"), List.of("-a", original.directory().toString(), copy.toString()));
        assertThat(copy.resolve("cluster.json")).exists();
        return TestCluster.in(copy, 1);
    }

    @Test
    void aCopyOfARunningCluster_doesNotControlItsProcesses() {
        try (TestCluster original = TestCluster.start(1);
                TestCluster copy = copyOf(original)) {
            String data = "--data=" + copy.directory();
            assertThat(Launcher.run("up", data).err()).contains("which node 1 needs, is taken");
            assertThat(Launcher.run("up", "--moved", data).err()).contains("which node 1 needs, is taken");
            assertThat(Launcher.run("down", "--purge", data).out()).startsWith("Nothing is running");
            assertThat(original.isRunning(1)).isTrue();
        }
    }

    @Test
    void up_ofAWholeCopy_startsItAndWarns() {
        try (TestCluster original = TestCluster.start(1)) {
            original.down();
            try (TestCluster copy = copyOf(original)) {
                assertThat(copy.up().err()).contains("while all nodes were stopped", "must never run again");
            }
        }
    }

    @Test
    void down_inADirectoryThatWasRenamed_stopsItsNodes() throws Exception {
        try (TestCluster cluster = TestCluster.start(1)) {
            Path renamed = Files.move(cluster.directory(), cluster.directory().resolveSibling("renamed"));
            assertThat(Launcher.run("down", "--data", renamed.toString()).out()).startsWith("Stopped node 1");
        }
    }

    @Test
    void down_withoutTheClusterFile_failsWhileANodeRuns() throws Exception {
        try (TestCluster cluster = TestCluster.start(1)) {
            Path file = cluster.directory().resolve("cluster.json");
            Path aside = Files.move(file, temporary.resolve("aside"));
            Launcher.Result down = cluster.down();
            Files.move(aside, file);
            assertThat(down.exit()).isEqualTo(1);
            assertThat(down.err())
                    .contains("still runs in " + cluster.directory().resolve("node-1"));
        }
    }

    @Test
    @Order(1)
    void up_ofAnEmptyCluster_takesAtMostFiveHundredMebibytesOfDisk() throws Exception {
        AtomicLong bytes = new AtomicLong();
        Files.walkFileTree(three.directory(), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                bytes.addAndGet(attributes.size());
                return FileVisitResult.CONTINUE;
            }
        });
        Report.line("empty cluster of three: %d MiB of disk", bytes.get() >> 20);
        assertThat(bytes.get()).isLessThanOrEqualTo(EMPTY_BYTES_MAX);
    }

    @Test
    void up_withOneNode_servesAlone() throws Exception {
        try (TestCluster cluster = TestCluster.start(1)) {
            assertThat(cluster.http()
                            .send("PUT", cluster.url(1) + "/v1/fs/alone")
                            .status())
                    .isEqualTo(201);
            assertThat(cluster.http()
                            .send("GET", cluster.url(1) + "/v1/fs/alone")
                            .status())
                    .isEqualTo(200);
            cluster.killAll();
            cluster.up();
            assertThat(cluster.http()
                            .send("GET", cluster.url(1) + "/v1/fs/alone")
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void node_thatIsKilled_leavesNoTemporaryFiles() {
        try (TestCluster cluster = TestCluster.start(1)) {
            cluster.killAll();
            cluster.addOption("-Djava.io.tmpdir=" + temporary);
            cluster.reviveAll();
            cluster.awaitReady();

            cluster.killAll();

            assertThat(temporary).isEmptyDirectory();
        }
    }

    @Test
    void node_help_listsTheExitCodes() {
        Launcher.Result help = Launcher.run("node", "--help");
        assertThat(help.exit()).isZero();
        assertThat(help.out())
                .containsPattern("Exit codes:\\s+0 +told to stop")
                .containsPattern("\\n +1 +not allowed to start")
                .containsPattern("\\n +2 +the command line")
                .containsPattern("\\n +3 +out of memory")
                .containsPattern("\\n +70 +had to stop");
    }

    @Test
    void node_withoutItsConfigurationFile_exitsWithOne() {
        assertThat(Launcher.run(
                                "node",
                                "--config",
                                temporary.resolve("none.yaml").toString())
                        .exit())
                .isEqualTo(1);
        assertThat(Launcher.run("node", "--speed").exit()).isEqualTo(2);
    }

    @Test
    void launcher_worksThroughASymbolicLink_fromAnyDirectory() throws IOException {
        Path link = temporary.resolve("metroon");
        Files.createSymbolicLink(link, Launcher.home().resolve("bin/metroon"));
        Launcher.Result result = Launcher.run(link, List.of("version"));
        assertThat(result.exit()).as(result.err()).isZero();
        assertThat(result.out()).containsPattern("Metroon [0-9.]+, ");
    }
}
