package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.Arguments;
import io.metroon.cli.console.ExitCode;
import io.metroon.client.loopback.Fault;
import io.metroon.client.loopback.LoopbackNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file commands, such as {@code ls} and {@code mv}. */
class FileCommandsTest {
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

    private void done(String... args) {
        assertThat(metroon.run(args)).as(metroon.out() + metroon.err()).isEqualTo(ExitCode.DONE);
    }

    private void refused(String code, String... args) {
        assertThat(metroon.run(args)).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err())
                .startsWith("metroon: ")
                .endsWith("(" + code + ")\n")
                .hasLineCount(1);
    }

    private void tree() {
        done("mkdir", "-p", "/a/b/c");
        done("touch", "/a/x", "/a/b/y");
        done("ln", "-s", "../nowhere", "/a/link");
    }

    @Test
    void ls_listsDirectoriesInOrder_andFilesByPath() {
        tree();
        done("ls", "/a");
        assertThat(metroon.out()).isEqualTo("b\nlink\nx\n");
        done("ls", "/a/x");
        assertThat(metroon.out()).isEqualTo("/a/x\n");
        done("ls", "-R", "/a");
        assertThat(metroon.out()).isEqualTo("/a:\nb\nlink\nx\n\n/a/b:\nc\ny\n\n/a/b/c:\n");
    }

    @Test
    void lsLong_showsModeOwnerSizeAndTarget() {
        tree();
        done("ls", "-l", "/a");
        assertThat(metroon.out().lines())
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("drwxr-xr-x 1 root root")
                                .endsWith(" b"),
                        line -> assertThat(line).startsWith("lrw").endsWith(" link -> ../nowhere"),
                        line -> assertThat(line).startsWith("-rw-r--r--").endsWith(" x"));
    }

    @Test
    void json_isOneDocumentPerLine() {
        tree();
        done("ls", "--json", "/a");
        assertThat(metroon.out().lines()).hasSize(3).allMatch(line -> line.startsWith("{\"path\":\"/a/"));
        done("stat", "--json", "/a/link");
        assertThat(metroon.out()).contains("\"type\":\"symlink\"", "\"target\":\"../nowhere\"");
        done("chmod", "--json", "-R", "0700", "/a/b");
        assertThat(metroon.out().lines()).hasSize(3).allMatch(line -> line.contains("\"mode\":\"0700\""));
        done("chown", "--json", "ada", "/a/x");
        assertThat(metroon.out()).contains("\"owner\":\"ada\"");
        done("rm", "--json", "-r", "/a/b");
        assertThat(metroon.out()).isEqualTo("{\"path\":\"/a/b\"}\n");
    }

    @Test
    void stat_showsAllAttributes() {
        tree();
        done("stat", "/a/x");
        assertThat(metroon.out()).contains("Path: /a/x", "Type: file", "Mode: 0644/-rw-r--r--", "Modify: 2026-");
    }

    @Test
    void mkdir_refusesExistingDirectories_exceptWithParents() {
        done("mkdir", "/a");
        refused("EEXIST", "mkdir", "/a");
        done("mkdir", "-p", "/a");
        refused("ENOENT", "mkdir", "/x/y");
        done("mkdir", "-m", "0700", "/m");
        done("stat", "/m");
        assertThat(metroon.out()).contains("0700/drwx------");
    }

    @Test
    void touch_setsTheTimesOfExistingFiles() {
        done("touch", "/f");
        done("touch", "/f");
        done("stat", "/f");
        assertThat(metroon.out()).doesNotContain("Modify: 2026-01-02T03:04:05");
        refused("ENOENT", "touch", "-c", "/g");
    }

    @Test
    void mv_replacesRefusesExchangesAndMovesIntoDirectories() {
        tree();
        done("touch", "/f");
        done("mv", "/f", "/a");
        done("ls", "/a/f");
        done("mv", "/a/f", "/a/x");
        refused("ENOENT", "ls", "/a/f");
        done("touch", "/f");
        refused("EEXIST", "mv", "-n", "/f", "/a/x");
        done("mv", "-x", "/a/b", "/f");
        done("ls", "/f");
        assertThat(metroon.out()).isEqualTo("c\ny\n");
        assertThat(metroon.run("mv", "/a", "/f", "/nodir")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.run("mv", "-n", "-x", "/a", "/b")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void rm_deletesInParts_whatIsTooMuchForOneRequest() {
        tree();
        done("touch", "/a/b/z", "/kept");
        metroon.cluster().tree().limitDeletes(2);
        refused("ENOTEMPTY", "rm", "/a");

        done("rm", "-r", "/a");

        done("ls", "/");
        assertThat(metroon.out()).isEqualTo("kept\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a/x", "/a/b/c"})
    void rm_inParts_goesOnWhenAnotherClientDeletesOne(String gone) {
        tree();
        done("touch", "/a/b/z");
        metroon.cluster().tree().limitDeletes(2);
        metroon.cluster().tree().deleteWhenListed(gone);

        done("rm", "-rf", "/a");

        assertThat(metroon.cluster().tree().size()).isZero();
    }

    @Test
    void aDirectoryThatLeavesDuringAWalk_failsAnExport_whichGoesOn() {
        tree();
        metroon.cluster().tree().deleteWhenListed("/a/b");

        assertThat(metroon.run("export", "/a", home.resolve("out").toString())).isEqualTo(ExitCode.REFUSED);

        assertThat(metroon.out() + metroon.err()).contains("/a/b");
        assertThat(home.resolve("out/x")).exists();
        assertThat(home.resolve("out.unfinished")).exists();
    }

    @Test
    void aContinuedExport_callsNothingLeftOverInADirectoryThatItCouldNotList() throws IOException {
        tree();
        Path out = home.resolve("out");
        done("export", "/a", out.toString());
        Files.setPosixFilePermissions(out, PosixFilePermissions.fromString("rwx------"));
        Files.createFile(home.resolve("out.unfinished"));
        Files.createFile(out.resolve("gone"));
        metroon.cluster().tree().deleteWhenListed("/a/b");

        assertThat(metroon.run("export", "/a", out.toString())).isEqualTo(ExitCode.REFUSED);

        assertThat(metroon.out()).contains("not deleted: " + out.resolve("gone"));
        assertThat(metroon.out()).doesNotContain(out.resolve("b/c").toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
    void put_fromAPipe_sendsAllOfItAgainAfterAFailedAttempt(boolean named) throws Exception {
        byte[] bytes = new byte[200_000];
        new Random(1).nextBytes(bytes);
        Path pipe = named ? pipeWith(bytes) : Path.of("-");
        LoopbackNode node = metroon.cluster().node(1);
        node.failUploads(Fault.DROP_BEFORE);

        assertThat(metroon.input(bytes).runWith(Map.of("METROON_ENDPOINTS", node.url()), "put", pipe.toString(), "/f"))
                .as(metroon.err())
                .isEqualTo(ExitCode.DONE);

        done("cat", "/f");
        assertThat(metroon.outBytes()).hasSameSizeAs(bytes).isEqualTo(bytes);
    }

    @Test
    void put_ofALongPipeWhoseAnswerIsLost_callsTheOutcomeUnknown() {
        metroon.cluster().node(1).failUploads(Fault.DROP_AFTER);

        assertThat(metroon.input(new byte[3 << 20])
                        .runWith(
                                Map.of(
                                        "METROON_ENDPOINTS",
                                        metroon.cluster().node(1).url()),
                                "put",
                                "-",
                                "/f"))
                .as(metroon.err())
                .isEqualTo(ExitCode.UNKNOWN);
    }

    private Path pipeWith(byte[] bytes) throws IOException, InterruptedException {
        Path pipe = home.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Thread writer = new Thread(new FutureTask<>(() -> Files.write(pipe, bytes)));
        writer.setDaemon(true);
        writer.start();
        return pipe;
    }

    @Test
    void rm_deletesFullDirectoriesOnlyWithRecursion() {
        tree();
        refused("ENOTEMPTY", "rm", "/a");
        done("rm", "-r", "/a");
        refused("ENOENT", "rm", "/a");
        done("rm", "-f", "/a");
        assertThat(metroon.cluster().tree().size()).isZero();
    }

    @Test
    void chmod_takesOctalAndSymbolicModes_recursively() {
        tree();
        done("chmod", "-R", "u=rwX,go-rw", "/a");
        done("stat", "/a/x");
        assertThat(metroon.out()).contains("0600/");
        done("stat", "/a/b");
        assertThat(metroon.out()).contains("0711/");
        done("chmod", "4755", "/a/x");
        done("stat", "/a/x");
        assertThat(metroon.out()).contains("4755/-rwsr-xr-x");
        done("chmod", "g+s,o+t,u-s", "/a/x");
        done("stat", "/a/x");
        assertThat(metroon.out()).contains("3755/-rwxr-sr-t");
        assertThat(metroon.run("chmod", "9", "/a")).isEqualTo(ExitCode.USAGE);
        assertThat(metroon.run("chmod", "u+q", "/a")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void chown_takesOwnerAndGroup() {
        tree();
        done("chown", "-R", "alice:staff", "/a");
        done("chown", ":1234", "/a/x");
        done("stat", "/a/x");
        assertThat(metroon.out()).contains("Owner: alice  Group: 1234");
        assertThat(metroon.run("chown", ":", "/a")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void xattr_keepsBytes_alsoFromStandardInput() {
        byte[] value = {0, (byte) 0xFF, '\n'};
        done("touch", "/f");
        done("xattr", "set", "/f", "user.b", "text");
        metroon.input(value);
        done("xattr", "set", "/f", "user.a", "-");
        done("xattr", "list", "/f");
        assertThat(metroon.out()).isEqualTo("user.a\nuser.b\n");
        done("xattr", "get", "/f", "user.a");
        assertThat(metroon.outBytes()).isEqualTo(value);
        done("xattr", "get", "--json", "/f", "user.b");
        assertThat(metroon.out()).isEqualTo("{\"name\":\"user.b\",\"value\":\"dGV4dA==\"}\n");
        done("xattr", "remove", "/f", "user.a");
        refused("ENODATA", "xattr", "get", "/f", "user.a");
        refused("ENODATA", "xattr", "remove", "/f", "user.a");
        assertThat(metroon.run("xattr")).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void find_filtersByNameTypeDepthAndSize() {
        tree();
        done("find", "/a");
        assertThat(metroon.out()).isEqualTo("/a\n/a/b\n/a/b/c\n/a/b/y\n/a/link\n/a/x\n");
        done("find", "/a", "-type", "d", "-maxdepth", "1");
        assertThat(metroon.out()).isEqualTo("/a\n/a/b\n");
        done("find", "/", "-name", "[x-z]");
        assertThat(metroon.out()).isEqualTo("/a/b/y\n/a/x\n");
        done("find", "/a", "-size", "+5");
        assertThat(metroon.out()).isEqualTo("/a/link\n");
    }

    @Test
    void find_matchesCharacters_andTakesBothNegations() {
        done("touch", "/a", "/\u00e4", "/^", "/[^a]");
        done("find", "/", "-name", "?");
        assertThat(metroon.out()).isEqualTo("/^\n/a\n/\u00e4\n");
        for (String negated : new String[] {"[!a]", "[^a]"}) {
            done("find", "/", "-name", negated);
            assertThat(metroon.out()).isEqualTo("/^\n/\u00e4\n");
        }
        done("find", "/", "-name", "\\[^a]");
        assertThat(metroon.out()).isEqualTo("/[^a]\n");
    }

    @Test
    void du_printsTotalsBottomUp() {
        done("mkdir", "-p", "/a/b");
        metroon.input(new byte[1000]);
        done("put", "-", "/a/b/f");
        done("put", "-", "/a/g");
        done("du", "/a");
        assertThat(metroon.out()).isEqualTo("1000\t2\t/a/b\n2000\t4\t/a\n");
        done("du", "-sh", "/a");
        assertThat(metroon.out()).isEqualTo("2.0K\t4\t/a\n");
        done("ls", "-lh", "/a/b");
        assertThat(metroon.out()).contains(" 1000 ").endsWith(" f\n");
    }

    @Test
    void tree_showsBranches() {
        tree();
        done("tree", "/a");
        assertThat(metroon.out())
                .isEqualTo(
                        "/a\n├── b\n│   ├── c\n│   └── y\n├── link -> ../nowhere\n└── x\n\n2 directories, 3 other entries\n");
        done("tree", "-L", "1", "/a");
        assertThat(metroon.out()).doesNotContain("y\n");
    }

    @Test
    void putCatAndGet_copyExactBytes() throws IOException {
        byte[] content = {0, (byte) 0xFF, 10};
        Path file = Files.write(home.resolve("local"), content);
        done("mkdir", "/d");
        done("put", file.toString(), "/d");
        done("cat", "/d/local");
        assertThat(metroon.outBytes()).isEqualTo(content);
        metroon.input(new byte[] {1});
        done("cat", "-", "/d/local");
        assertThat(metroon.outBytes()).containsExactly(1, 0, 0xFF, 10);
        done("get", "/d/local", "-");
        assertThat(metroon.outBytes()).isEqualTo(content);
        done("get", "/d/local", home.resolve("copy").toString());
        assertThat(home.resolve("copy")).hasBinaryContent(content);
        Files.write(file, new byte[(16 << 20) + 1]);
        refused("EFBIG", "put", file.toString(), "/big");
    }

    @Test
    void namesThatAreNotUtf8_keepTheirBytes() {
        String argument = "/" + Arguments.escaped(new byte[] {(byte) 0xFF, 'a'});
        done("touch", argument);
        done("ls", "/");
        assertThat(metroon.outBytes()).isEqualTo(new byte[] {(byte) 0xFF, 'a', '\n'});
        done("ls", "--json", "/");
        assertThat(metroon.out()).contains("\"pathBytes\":\"/%FFa\"");
        done("rm", argument);
        done("touch", "/é%41");
        done("ls", "/");
        assertThat(metroon.outBytes()).isEqualTo("é%41\n".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void putAndGet_copyFilesOfSeveralChunks() throws IOException {
        byte[] content = new byte[9_000_001];
        new Random(2).nextBytes(content);
        Path from = Files.write(home.resolve("from"), content);
        Path to = home.resolve("to");
        done("put", from.toString(), "/large");
        done("get", "/large", to.toString());
        assertThat(to).hasBinaryContent(content);
        done("get", "/large", to.toString());
        try (var left = Files.list(home)) {
            assertThat(left).containsExactlyInAnyOrder(from, to);
        }
    }

    @Test
    void watch_printsChanges_andGaps_untilItIsUpToDate() {
        String stat = "\"stat\":{\"path\":\"/a\",\"inode\":2,\"type\":\"directory\"}";
        String changes =
                "event: change\ndata: {\"revision\":4,\"time\":\"2026-01-02T03:04:05.000000000Z\",\"changes\":["
                        + "{\"kind\":\"created\",\"from\":null,\"to\":\"/a\"," + stat + "},"
                        + "{\"kind\":\"moved\",\"from\":\"/a\",\"to\":\"/b\"," + stat + "},"
                        + "{\"kind\":\"moved\",\"from\":null,\"to\":\"/a\",\"unlisted\":true," + stat + "}]}\n\n"
                        + "event: gap\ndata: {\"revision\":7}\n\nevent: progress\ndata: {\"revision\":7}\n\n";
        metroon.cluster().stream(changes, changes);

        done("watch", "--after", "3", "--once", "/");
        assertThat(metroon.out()).isEqualTo("""
                        created /a
                        moved   /a -> /b
                        moved   /a came from elsewhere
                        gap: the changes up to revision 7 are no longer known; list again
                        """);
        // The first command may have connected again before it ended, and taken the second stream.
        metroon.cluster().stream(changes, changes);
        done("watch", "--json", "--once", "/");
        assertThat(metroon.out().lines())
                .satisfiesExactly(
                        line -> assertThat(line)
                                .startsWith("{\"event\":\"change\",\"revision\":4,\"time\":\"2026-01-02T03:04:05Z\",")
                                .contains("{\"kind\":\"created\",\"from\":null,\"to\":\"/a\",\"stat\":{")
                                .endsWith("\"unlisted\":true}]}"),
                        line -> assertThat(line).isEqualTo("{\"event\":\"gap\",\"revision\":7}"),
                        line -> assertThat(line).isEqualTo("{\"event\":\"progress\",\"revision\":7}"));
    }
}
