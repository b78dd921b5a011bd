package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.client.loopback.Fault;
import io.metroon.client.loopback.LoopbackNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Exit codes, endpoints, help, and commands for the whole cluster. */
class CommandLineTest {
    @TempDir
    private Path home;

    private CommandLineTester metroon;

    @BeforeEach
    void start() {
        metroon = new CommandLineTester(home);
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    @Test
    void eachCommand_isRegisteredUnderItsOwnName() {
        Metroon.COMMANDS.forEach((name, command) -> assertThat(
                        command.getAnnotation(picocli.CommandLine.Command.class).name())
                .isEqualTo(name));
    }

    @Test
    void missingCommandUnknownCommandAndBadPath_areUsageErrors() {
        assertThat(metroon.run()).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.run("frobnicate")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.run("ls", "relative")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.err()).contains("a path in the namespace starts with \"/\": relative");
        assertThat(metroon.run("ls", "--endpoints", "ftp://x", "/")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void mistypedCommandsAndOptions_areAnsweredWithWhatIsSimilar() {
        assertThat(metroon.run("sl", "/")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.err()).startsWith("metroon: there is no command \"sl\"; did you mean ls or s3?\n");
        assertThat(metroon.run("members", "promot", "3")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.err()).contains("there is no command \"members promot\"; did you mean promote?");
        assertThat(metroon.run("ls", "--jsn", "/")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.err()).contains("'--jsn'; did you mean --json?");
    }

    @Test
    void failures_areJsonToo() {
        assertThat(metroon.run("ls", "--json", "/none")).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err())
                .startsWith("{\"code\":\"ENOENT\",\"detail\":\"")
                .hasLineCount(1);
        assertThat(metroon.run("ls", "--json", "none")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.err())
                .startsWith("{\"code\":\"EINVAL\",\"detail\":\"")
                .hasLineCount(1);
    }

    @Test
    void noNodeListening_isUnavailable_andSaysWhatToDo() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        assertThat(metroon.run("ls", "--endpoints", "127.0.0.1:" + port, "/")).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(metroon.err())
                .contains("nothing listens at http://127.0.0.1:" + port, "start a cluster with \"metroon up\"")
                .hasLineCount(1);
    }

    /** Linux drops a connection for which the backlog has no room, as a firewall would. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aSilentNode_isNotCalledAbsent() throws IOException {
        try (ServerSocket full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket first = new Socket();
                Socket second = new Socket()) {
            first.connect(full.getLocalSocketAddress(), 10_000);
            second.connect(full.getLocalSocketAddress(), 10_000);
            String url = "http://127.0.0.1:" + full.getLocalPort();
            assertThat(metroon.run("ls", "--endpoints", url, "/")).isEqualTo(ExitCode.UNAVAILABLE);
            assertThat(metroon.err())
                    .contains("no answer within 1000 ms at " + url)
                    .hasLineCount(1);
        }
    }

    @Test
    void lostReply_isAnUnknownOutcome_andNamesTheKey() {
        metroon.cluster().node(1).fail(Fault.HANG_AFTER);
        String one = metroon.cluster().node(1).url();
        assertThat(metroon.run("touch", "--endpoints", one, "--timeout", "1", "/f"))
                .isEqualTo(ExitCode.UNKNOWN);
        assertThat(metroon.err()).contains("key ").hasLineCount(1);
    }

    @Test
    void clusterOfTheDataDirectory_isUsed_andMustExist() throws IOException {
        Path data = Files.createDirectories(home.resolve(".metroon/default"));
        String address = metroon.cluster().node(1).url().substring("http://".length());
        Files.writeString(
                data.resolve("cluster.json"),
                "{\"engine\":\"paxos\",\"nodes\":[{\"id\":1,\"http\":\"" + address + "\",\"pid\":1}]}");
        assertThat(metroon.runWith(Map.of(), "mkdir", "/there")).isZero();
        assertThat(metroon.runWith(Map.of(), "ls", "--data", data.toString(), "/"))
                .isZero();
        assertThat(metroon.out()).isEqualTo("there\n");
        assertThat(metroon.runWith(
                        Map.of(), "ls", "--data", home.resolve("none").toString(), "/"))
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void help_listsTheCommands_andExplainsEach() {
        assertThat(metroon.run("help")).isZero();
        assertThat(metroon.out())
                .contains("mkdir", "tree", "Exit codes: 0 done")
                .containsSubsequence("\n  status ", "\nFiles:\n  ls ", "\nBackups:\n  backup ", "\n  help ")
                .doesNotContain("\n  null");
        Metroon.COMMANDS
                .keySet()
                .forEach(command -> assertThat(metroon.out()).containsOnlyOnce("\n  " + command + " "));
        assertThat(metroon.run("help", "mv")).isZero();
        assertThat(metroon.out()).contains("-x", "Exchange the two");
        assertThat(metroon.run("mv", "--help")).isZero();
        assertThat(metroon.out()).contains("Exchange the two");
    }

    @Test
    void completion_printsAScript() {
        assertThat(metroon.run("completion")).isZero();
        assertThat(metroon.out()).contains("_complete_metroon");
    }

    @Test
    void statusMembersAndVersion_showTheCluster() {
        assertThat(metroon.run("status")).isZero();
        assertThat(metroon.out())
                .contains("Cluster loopback: paxos", "leader 1", "follower", "Alarm of node 2: the disk is full");
        assertThat(metroon.run("members", "list")).isZero();
        assertThat(metroon.out().lines()).hasSize(4);
        String members = metroon.out();
        assertThat(metroon.run("members")).isZero();
        assertThat(metroon.out()).isEqualTo(members);
        assertThat(metroon.run("members", "--json")).isZero();
        assertThat(metroon.out()).startsWith("{\"id\":\"loopback\"").hasLineCount(1);
        assertThat(metroon.run("engine")).isZero();
        assertThat(metroon.out()).isEqualTo("paxos\n");
        assertThat(metroon.run("engine", "raft")).isZero();
        assertThat(metroon.out()).isEqualTo("Done: epoch 2 began\n");
        assertThat(metroon.run("members", "--help")).isZero();
        assertThat(metroon.out()).contains("transfer-leader");
        assertThat(metroon.run("status", "--json")).isZero();
        assertThat(metroon.out()).contains("\"leader\":\"1\"").hasLineCount(1);
        assertThat(metroon.run("version")).isZero();
        assertThat(metroon.out()).matches("Metroon \\d+\\.\\d+\\.\\d+, Java .*\n");
        String version = metroon.out();
        assertThat(metroon.run("--version")).isZero();
        assertThat(metroon.out()).isEqualTo(version);
    }

    @Test
    void backup_appearsWhenComplete_andReplacesAFileOnlyWithForce() throws IOException {
        byte[] first = LoopbackNode.wholeBackup((byte) 1);
        byte[] second = LoopbackNode.wholeBackup((byte) 2);
        metroon.cluster().node(1).backup(first);
        Path file = home.resolve("b");
        assertThat(metroon.run("backup", file.toString())).isZero();
        assertThat(file).hasBinaryContent(first);
        assertThat(metroon.run("backup", file.toString())).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).contains("already exists");
        metroon.cluster().node(1).backup(new byte[] {2});
        assertThat(metroon.run("backup", "--force", file.toString())).isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(file).hasBinaryContent(first);
        metroon.cluster().node(1).backup(second);
        assertThat(metroon.run("backup", "--force", file.toString())).isZero();
        assertThat(file).hasBinaryContent(second);
        assertThat(metroon.run("backup", "-")).isZero();
        assertThat(metroon.outBytes()).isEqualTo(second);
        assertThat(metroon.run("backup", "--force", "--without-content", file.toString()))
                .isZero();
        assertThat(metroon.out()).contains("Without content");
        try (var left = Files.list(home)) {
            assertThat(left).containsExactly(file);
        }
    }

    @Test
    void install_linksTheLauncher_andReplacesOnlyLinks() throws IOException {
        Path launcher = Files.createFile(home.resolve("launcher"));
        System.setProperty("metroon.launcher", launcher.toString());
        try {
            assertThat(metroon.run("install")).isZero();
            assertThat(metroon.out()).contains("export PATH=");
            assertThat(home.resolve(".local/bin/metroon").toRealPath()).isEqualTo(launcher.toRealPath());
            assertThat(home.resolve(".local/share/bash-completion/completions/metroon"))
                    .content()
                    .contains("ls", "import");
            assertThat(metroon.run("install")).as("again").isZero();
            Files.delete(home.resolve(".local/bin/metroon"));
            Files.createFile(home.resolve(".local/bin/metroon"));
            assertThat(metroon.run("install")).isEqualTo(ExitCode.REFUSED);
            assertThat(metroon.err()).contains(".local/bin/metroon: already exists");
        } finally {
            System.clearProperty("metroon.launcher");
        }
    }
}
