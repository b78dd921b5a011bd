package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.cli.console.ExitCode;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.embedded.InMemoryNode;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers whose source or target changes while they run. */
@Tag("full")
@Tag("cli")
class TransferChangesTest {
    @TempDir
    private Path home;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient fs = node.client().blocking();
    private CommandLineTester metroon;
    private Path source;
    private Path target;

    private interface Change {
        void make() throws IOException;
    }

    @BeforeEach
    void start() throws IOException {
        metroon = new CommandLineTester(home);
        source = Files.createDirectory(home.resolve("source"));
        target = home.resolve("target");
    }

    @AfterEach
    void stop() {
        metroon.close();
        node.close();
    }

    private int run(String url, Object... args) {
        return metroon.runWith(
                Map.of("METROON_ENDPOINTS", url),
                Stream.of(args).map(String::valueOf).toArray(String[]::new));
    }

    private void done(Object... args) {
        assertThat(run(node.url(), args)).as(metroon.out() + metroon.err()).isZero();
    }

    private void failsAfter(Change change, String held, Object... args) throws Exception {
        exitsAfter(ExitCode.REFUSED, change, held, args);
    }

    /** Runs a command, and makes a change while its first request with this text is held. */
    private void exitsAfter(int code, Change change, String held, Object... args) throws Exception {
        try (Relay relay = new Relay(node.url())) {
            relay.holdWith(held);
            FutureTask<Integer> command = new FutureTask<>(() -> run(relay.url(), args));
            new Thread(command).start();
            await().atMost(Duration.ofMinutes(1)).until(relay::holds);
            change.make();
            relay.release();
            assertThat(command.get(1, TimeUnit.MINUTES))
                    .as(metroon.out() + metroon.err())
                    .isEqualTo(code);
        }
    }

    private Path oldFile(String name, int bytes) throws IOException {
        return Files.setLastModifiedTime(Files.write(source.resolve(name), new byte[bytes]), FileTime.fromMillis(0));
    }

    private static void writeBothEnds(Path file) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.write(1);
            open.seek(open.length() - 1);
            open.write(1);
        }
    }

    @Test
    void import_storesAFileThatGrowsMeanwhile_andNamesIt() throws Exception {
        oldFile("small", 1);
        Path file = oldFile("medium", 100_000);
        Change append = () -> Files.writeString(file, "more", StandardOpenOption.APPEND);

        exitsAfter(ExitCode.DONE, append, "small", "import", source, "/in");

        assertThat(metroon.out()).contains(" 1 changed", "changed while it was copied: " + file);
        assertThat(fs.getContent("/in/medium")).isEqualTo(Files.readAllBytes(file));
    }

    @Test
    void continuedImport_copiesAFileAgainThatWasWrittenMeanwhile() throws Exception {
        oldFile("small", 1);
        Path file = oldFile("medium", 100_000);
        Path gone = oldFile("gone", 100_000);
        Change writeAndFail = () -> {
            writeBothEnds(file);
            Files.delete(gone);
        };
        failsAfter(writeAndFail, "small", "import", source, "/in");
        assertThat(fs.stat("/in/medium").mtime()).isEqualTo(Instant.EPOCH);

        done("import", source, "/in");

        assertThat(metroon.out()).contains(" 1 resumed").doesNotContain("changed");
        assertThat(fs.stat("/in/medium").mtime())
                .isEqualTo(Files.getLastModifiedTime(file).toInstant());
    }

    @Test
    void import_storesAFileWithHolesThatIsWrittenMeanwhile_andNamesIt() throws Exception {
        Path file = oldFile("sparse", 10);
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.setLength(8 << 20);
        }
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));

        exitsAfter(ExitCode.DONE, () -> writeBothEnds(file), "sparse", "import", source, "/in");

        assertThat(metroon.out()).contains("changed while it was copied: " + file);
        assertThat(fs.getContent("/in/sparse", 0, 1)).containsExactly(1);
        assertThat(fs.stat("/in/sparse").mtime()).isEqualTo(Instant.EPOCH);
    }

    @Test
    void import_addsNoZerosToAFileWithHolesThatShrinks() throws Exception {
        try (RandomAccessFile open = new RandomAccessFile(oldFile("sparse", 10).toFile(), "rw")) {
            open.setLength(8 << 20);

            exitsAfter(ExitCode.DONE, () -> open.setLength(5), "sparse", "import", source, "/in");
        }

        assertThat(fs.stat("/in/sparse").size()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void import_storesNoOtherFileThatTakesTheName(boolean bySymlink) throws Exception {
        oldFile("small", 1);
        Path other = Files.move(oldFile("other", 100_000), home.resolve("other"));
        Path file = oldFile("medium", 100_000);
        Change replace = () -> {
            Files.delete(file);
            Path unused = bySymlink ? Files.createSymbolicLink(file, other) : Files.move(other, file);
        };

        failsAfter(replace, "small", "import", source, "/in");

        assertThat(fs.exists("/in/medium")).isFalse();
    }

    /** Links in /proc lead elsewhere than their text says, as that to the root of a container does. */
    @Test
    void import_ofALinkInProc_readsWhatItLeadsTo() throws Exception {
        Process inside =
                new ProcessBuilder("sleep", "60").directory(source.toFile()).start();
        try {
            Files.delete(source);
            Path link = Path.of("/proc/" + inside.pid() + "/cwd");
            Files.createFile(Files.createDirectory(Files.readSymbolicLink(link)).resolve("other"));

            done("import", link, "/in");
        } finally {
            inside.destroy();
        }

        assertThat(fs.exists("/in/other")).isFalse();
    }

    /** A continued run lists each directory of the target between its look at the local one and the copy. */
    @ParameterizedTest
    @ValueSource(strings = {"outer/inner", "outer"})
    void import_followsNoSymlinkThatTakesTheNameOfADirectory(String replaced) throws Exception {
        Path foreign = home.resolve("foreign");
        Files.writeString(
                Files.createDirectories(foreign.resolve("outer/inner")).resolve("f"), "secret");
        Files.writeString(Files.createDirectories(source.resolve("outer/inner")).resolve("f"), "own");
        fs.createDirectories("/in/outer/inner");
        done("xattr", "set", "/in", "user.metroon.import", "unfinished");
        Change replace = () -> {
            Files.move(source.resolve(replaced), home.resolve("away"));
            Files.createSymbolicLink(source.resolve(replaced), foreign.resolve(replaced));
        };

        failsAfter(replace, "/in/outer/inner", "import", source, "/in");

        assertThat(metroon.out()).contains(source.resolve("outer/inner") + ": was replaced");
        assertThat(fs.exists("/in/outer/inner/f")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 100_000})
    void export_fetchesAFileThatHasGrownSinceItsListing(int bytes) throws Exception {
        fs.createDirectory("/d");
        fs.putContent("/d/f", new byte[bytes]);
        Change grow = () -> fs.putContent("/d/f", new byte[bytes + 1]);

        exitsAfter(ExitCode.DONE, grow, "/v1/content", "export", "/d", target);

        assertThat(target.resolve("f")).hasSize(bytes + 1L);
    }

    @ParameterizedTest
    @CsvSource({"3,other", "3,''", "100000,other"})
    void export_fetchesNoOtherFileThanItHasListed(int bytes, String other) throws Exception {
        fs.createDirectory("/d");
        fs.putContent("/d/f", new byte[bytes]);
        fs.putContent("/other", other);
        Change replace = () -> {
            fs.delete("/d/f");
            fs.createSymlink("/d/f", "/other");
        };

        failsAfter(replace, "/v1/content", "export", "/d", target);

        assertThat(metroon.out()).contains("/d/f", "(ECONDITION)");
        assertThat(target.resolve("f").toFile().length()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void export_listsNoOtherDirectoryThanItHasSeen(boolean bySymlink) throws Exception {
        fs.createDirectories("/d/sub");
        fs.createDirectory("/private");
        fs.putContent("/private/secret", "x");
        Change replace = () -> {
            fs.delete("/d/sub");
            if (bySymlink) {
                fs.createSymlink("/d/sub", "/private");
            } else {
                fs.rename("/private", "/d/sub");
            }
        };

        failsAfter(replace, "/d/sub?list", "export", "/d", target);

        assertThat(metroon.out()).contains("/d/sub");
        assertThat(target.resolve("sub")).isEmptyDirectory();
    }

    /** With the mode 0600 the directory is listed only after its change. */
    @ParameterizedTest
    @CsvSource({
        "/d, 0755, /d/sub?list",
        "/d, 0755, /v1/batch",
        "/d, 0600, /v1/batch",
        "/d/sub, 0755, /d/sub?list",
        "/d/sub, 0755, /v1/batch"
    })
    void aRecursiveChmod_changesNoOtherDirectoryThanItHasSeen(String top, String mode, String held) throws Exception {
        fs.createDirectories("/d/sub");
        fs.putContent("/d/sub/f", "");
        fs.createDirectory("/private");
        fs.putContent("/private/f", "secret");
        done("chmod", mode, "/d/sub");
        done("chmod", "-R", "0700", "/private");
        Change replace = () -> {
            fs.rename("/d/sub", "/away");
            fs.rename("/private", "/d/sub");
        };

        failsAfter(replace, held, "chmod", "-R", "0777", top);

        assertThat(fs.stat("/d/sub").mode()).isEqualTo(0700);
        assertThat(fs.stat("/d/sub/f").mode()).isEqualTo(0700);
    }

    @Test
    void aRecursiveChmod_givesNoFileTheModeOfTheOneThatItHasReplaced() throws Exception {
        fs.createDirectory("/d");
        fs.createSymlink("/link", "/d");
        fs.putContent("/d/f", "");
        fs.putContent("/private", "secret");
        done("chmod", "0600", "/private");
        Change replace = () -> {
            fs.delete("/d/f");
            fs.rename("/private", "/d/f");
        };

        failsAfter(replace, "/v1/batch", "chmod", "-R", "g+w", "/link");

        assertThat(fs.stat("/d").mode()).isEqualTo(0775);
        assertThat(fs.stat("/d/f").mode()).isEqualTo(0600);
    }

    @Test
    void export_listsWithoutAnchors_atANodeThatRefusesThem() throws IOException {
        fs.createDirectories("/d/a");
        fs.createDirectories("/d/b/c");
        try (Relay relay = new Relay(node.url())) {
            relay.refuses =
                    request -> Optional.of(new Relay.Refusal(400, "EINVAL")).filter(any -> request.contains("anchor="));

            assertThat(run(relay.url(), "export", "/d", target))
                    .as(metroon.out())
                    .isZero();
        }
        assertThat(target.resolve("b/c")).isDirectory();
    }

    @Test
    void aContinuedImport_closesWhatTheSourceHasLost() {
        fs.createDirectories("/in/private");
        fs.putContent("/in/large", "x");
        done("xattr", "set", "/in", "user.metroon.import", "unfinished");

        done("import", source, "/in");

        assertThat(fs.stat("/in/private").mode()).isEqualTo(0700);
        assertThat(fs.stat("/in/large").mode()).isEqualTo(0600);
    }

    @Test
    void exportOfASnapshot_fetchesItsContent() {
        fs.createDirectories("/d/sub/gone");
        fs.putContent("/d/f", "then");
        done("snapshot", "create", "/d", "s");
        fs.putContent("/d/f", "now");
        fs.delete("/d/sub/gone");

        done("export", "/d/.snapshot/s", target);

        assertThat(target.resolve("f")).hasContent("then");
        assertThat(target.resolve("sub/gone")).isDirectory();
    }

    /** On a disk that ignores case, another entry of the same export takes the name in this way. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void export_replacesNothingThatHasTakenANameDuringTheRun(boolean continued) throws Exception {
        fs.createDirectory("/d");
        fs.putContent("/d/a", "file");
        if (continued) {
            Files.createDirectory(
                    target, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.createFile(target.resolve("earlier"));
            Files.createFile(home.resolve("target.unfinished"));
        }

        failsAfter(() -> Files.createDirectories(target.resolve("a/kept")), "/v1/content", "export", "/d", target);

        assertThat(metroon.out()).contains(target.resolve("a") + ": already exists");
        assertThat(target.resolve("a/kept")).isDirectory();
    }

    @Test
    void export_writesNothingBelowADirectoryWhoseNameIsTaken() throws Exception {
        fs.createDirectories("/d/first");
        fs.createDirectories("/d/second/below");
        Change take = () -> Files.createSymbolicLink(target.resolve("second"), source);

        failsAfter(take, "/d/first", "export", "/d", target);

        assertThat(target.resolve("second")).isSymbolicLink();
        assertThat(source).isEmptyDirectory();
    }
}
