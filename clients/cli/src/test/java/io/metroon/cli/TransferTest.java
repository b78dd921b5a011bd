package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.LocalPaths;
import io.metroon.client.Attributes;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.client.loopback.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Import and export of real directories. */
@Tag("full")
@Tag("cli")
class TransferTest {
    private static final Octets ODD = Octets.of(new byte[] {(byte) 0xFF, ' ', (byte) 0xE9, '%', '\n', '\''});

    @TempDir
    private Path home;

    private CommandLineTester metroon;
    private Path source;

    @BeforeEach
    void start() throws IOException {
        metroon = new CommandLineTester(home);
        source = Files.createDirectory(home.resolve("source"));
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    private void fill() throws IOException {
        Path sub = Files.createDirectories(source.resolve("sub/deeper"));
        Files.write(source.resolve("empty"), new byte[0]);
        Files.write(source.resolve("small"), new byte[] {1, 2, 3});
        Files.write(LocalPaths.child(sub, ODD), new byte[] {4});
        Files.createDirectory(LocalPaths.child(source, ODD));
        Files.write(LocalPaths.child(LocalPaths.child(source, ODD), Octets.of("é")), new byte[] {5});
        LocalPaths.createLink(source.resolve("link"), Octets.of("../nowhere"));
        LocalPaths.createLink(LocalPaths.child(sub, Octets.of("oddlink")), ODD);
        LocalPaths.createLink(source.resolve("slashes"), Octets.of("a//b/"));
        Files.setAttribute(source.resolve("small"), "unix:mode", 06751);
        Files.setAttribute(sub, "unix:mode", 01700);
        time(source.resolve("small"), "2001-02-03T04:05:06.123456789Z");
        time(sub, "2002-02-03T04:05:06.123456789Z");
        time(source, "2003-02-03T04:05:06.123456789Z");
    }

    private static void time(Path path, String time) throws IOException {
        Files.setLastModifiedTime(path, FileTime.from(Instant.parse(time)));
    }

    /** Each entry with everything that a transfer keeps. */
    private static Map<String, String> look(Path top) throws IOException {
        Map<String, String> seen = new TreeMap<>();
        try (Stream<Path> all = Files.walk(top)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Map<String, Object> stat =
                        new TreeMap<>(Files.readAttributes(path, "unix:mode,uid,gid", LinkOption.NOFOLLOW_LINKS));
                boolean link = Files.isSymbolicLink(path);
                FileTime time = Files.getLastModifiedTime(path, LinkOption.NOFOLLOW_LINKS);
                String content = link
                        ? LocalPaths.linkTarget(path).encoded()
                        : Files.isDirectory(path)
                                ? ""
                                : Octets.of(Files.readAllBytes(path)).encoded();
                String name = path.toUri()
                        .getRawPath()
                        .substring(top.toUri().getRawPath().length());
                seen.put(name, stat + content + " " + time.to(TimeUnit.NANOSECONDS));
            }
        }
        return seen;
    }

    @Test
    void importedTree_isExportedUnchanged() throws IOException {
        fill();
        assertThat(metroon.run("import", source.toString(), "/in/here"))
                .as(metroon.out() + metroon.err())
                .isZero();
        assertThat(metroon.out()).contains("Imported 11 entries");
        Path target = home.resolve("target");
        assertThat(metroon.run("export", "--preserve-setid", "/in/here", target.toString()))
                .as(metroon.out() + metroon.err())
                .isZero();
        assertThat(look(target)).isEqualTo(look(source));
        assertThat(home.resolve("target.unfinished")).doesNotExist();
        assertThat(home.resolve("target.absent")).doesNotExist();
    }

    @Test
    void anImport_isBackgroundWork_unlessItIsToldOtherwise() throws IOException {
        fill();

        metroon.run("import", "--foreground", source.toString(), "/first");
        assertThat(requests()).isNotEmpty().noneMatch(request -> request.endsWith(" u=7"));

        metroon.run("import", source.toString(), "/second");
        assertThat(requests()).contains("POST /v1/batch u=7");
    }

    private Stream<String> requests() {
        return Stream.of(1, 2).flatMap(node -> metroon.cluster().node(node).requests().stream());
    }

    @Test
    void setIdBits_areExportedOnlyOnRequest() throws IOException {
        fill();
        Files.setAttribute(source.resolve("sub"), "unix:mode", 02755);
        metroon.run("import", source.toString(), "/in");
        Path target = home.resolve("target");
        assertThat(metroon.run("export", "/in", target.toString())).isZero();
        assertThat(metroon.out()).contains("1 without set id");
        assertThat((int) Files.getAttribute(target.resolve("small"), "unix:mode") & 07777)
                .isEqualTo(0751);
        assertThat((int) Files.getAttribute(target.resolve("sub"), "unix:mode") & 07777)
                .isEqualTo(02755);
    }

    @Test
    void symlinksNextToTheTarget_areReplaced_notFollowed() throws IOException {
        Files.write(source.resolve("large"), new byte[(16 << 20) + 1]);
        metroon.run("import", source.toString(), "/in");
        Path precious = Files.writeString(home.resolve("precious"), "mine");
        Files.createSymbolicLink(home.resolve("target.absent"), precious);
        Files.createSymbolicLink(home.resolve("target.unfinished"), precious);
        assertThat(metroon.run("export", "/in", home.resolve("target").toString()))
                .isZero();
        assertThat(precious).hasContent("mine");
        assertThat(home.resolve("target.absent")).isRegularFile().hasContent("/in/large");
        Path elsewhere = Files.createDirectory(home.resolve("elsewhere"));
        Files.createSymbolicLink(home.resolve("link"), elsewhere);
        assertThat(metroon.run("export", "/in", home.resolve("link").toString()))
                .isEqualTo(ExitCode.REFUSED);
        assertThat(elsewhere).isEmptyDirectory();
    }

    @Test
    void unfinishedExportThatOthersCouldWriteTo_isNotContinued() throws IOException {
        fill();
        metroon.run("import", source.toString(), "/in");
        Path target = Files.createDirectory(home.resolve("target"));
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwxrwxrwx"));
        Files.createSymbolicLink(target.resolve("sub"), source);
        Files.write(home.resolve("target.unfinished"), new byte[0]);
        assertThat(metroon.run("export", "/in", target.toString())).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void importWithFailures_isCompletedByTheSameCommand() throws IOException {
        fill();
        metroon.cluster().tree().deny("/in/small", true);
        assertThat(metroon.run("import", source.toString(), "/in")).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.out()).contains("1 failed", "Not complete");
        assertThat(metroon.err()).isEqualTo("To continue: metroon import " + source + " /in\n");
        metroon.cluster().tree().deny("/in/small", false);
        assertThat(metroon.run("import", source.toString(), "/in"))
                .as(metroon.out() + metroon.err())
                .isZero();
        assertThat(metroon.run("cat", "/in/small")).isZero();
        assertThat(metroon.outBytes()).containsExactly(1, 2, 3);
        assertThat(metroon.run("import", source.toString(), "/in")).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void changesBetweenTwoImportRuns_areApplied() throws IOException {
        fill();
        Files.writeString(source.resolve("gone"), "x");
        metroon.cluster().tree().deny("/in/empty", true);
        assertThat(metroon.run("import", source.toString(), "/in")).isEqualTo(ExitCode.REFUSED);
        metroon.cluster().tree().deny("/in/empty", false);
        Files.delete(source.resolve("gone"));
        Files.delete(source.resolve("link"));
        Files.createDirectory(source.resolve("link"));
        Files.delete(source.resolve("slashes"));
        Files.createSymbolicLink(source.resolve("slashes"), Path.of("elsewhere"));
        Files.setAttribute(source.resolve("small"), "unix:mode", 0600);
        assertThat(metroon.run("import", source.toString(), "/in"))
                .as(metroon.out() + metroon.err())
                .isZero();
        assertThat(metroon.out()).contains("no longer in the source, not deleted: /in/gone");
        metroon.run("rm", "/in/gone");
        Path target = home.resolve("target");
        assertThat(metroon.run("export", "/in", target.toString())).isZero();
        assertThat(look(target)).isEqualTo(look(source));
    }

    @Test
    void import_keepsTimesModesAndLinkTargets() throws IOException {
        fill();
        metroon.run("import", source.toString(), "/in");
        try (MetroonClient client = client()) {
            Stat small = client.blocking().stat("/in/small");
            assertThat(small.mode()).isEqualTo(06751);
            assertThat(small.mtime()).isEqualTo(Instant.parse("2001-02-03T04:05:06.123456789Z"));
            Stat deeper = client.blocking().stat("/in/sub/deeper");
            assertThat(deeper.mode()).isEqualTo(01700);
            assertThat(deeper.mtime()).isEqualTo(Instant.parse("2002-02-03T04:05:06.123456789Z"));
            assertThat(client.blocking().stat("/in/slashes").target()).isEqualTo(Octets.of("a//b/"));
            assertThat(client.blocking().stat("/in").xattrs()).isEmpty();
        }
    }

    @Test
    void contentAboveTheLimit_isLeftOut_andListedOnExport() throws IOException {
        Files.write(source.resolve("large"), new byte[(16 << 20) + 1]);
        Files.write(source.resolve("atTheLimit"), new byte[65_536]);
        assertThat(metroon.run("import", source.toString(), "/in")).isZero();
        assertThat(metroon.out()).contains("1 without content");
        assertThat(metroon.run("stat", "/in/large")).isZero();
        assertThat(metroon.out()).contains("Size: 16777217", "(content absent)");
        Path target = home.resolve("target");
        assertThat(metroon.run("export", "/in", target.toString())).isZero();
        assertThat(target.resolve("large")).isEmptyFile();
        assertThat(target.resolve("atTheLimit")).hasSize(65_536);
        assertThat(home.resolve("target.absent")).hasContent("/in/large");
    }

    @Test
    void inAnOlderCluster_hardLinksBecomeFiles_andSpecialFilesAreSkipped() throws IOException, InterruptedException {
        Path file = Files.write(source.resolve("one"), new byte[] {1});
        Files.createLink(source.resolve("two"), file);
        new ProcessBuilder("mkfifo", source.resolve("fifo").toString()).start().waitFor();
        assertThat(metroon.run("import", source.toString(), "/in")).isZero();
        assertThat(metroon.out()).contains("2 hard links not kept", "1 skipped", "skipped: " + source.resolve("fifo"));
        assertThat(metroon.run("ls", "/in")).isZero();
        assertThat(metroon.out()).isEqualTo("one\ntwo\n");
    }

    @Test
    void entryNamedSnapshot_isSkipped_andTheImportEnds() throws IOException {
        Files.createDirectories(source.resolve(".snapshot/hourly.0"));
        Files.writeString(source.resolve("kept"), "x");
        assertThat(metroon.run("import", source.toString(), "/in")).isZero();
        assertThat(metroon.out()).contains("Imported 2 entries", "skipped: " + source.resolve(".snapshot"));
    }

    @Test
    void continuedImport_bringsContentThatWasLeftOut_andALinkThatChangedWithinItsTime() throws IOException {
        Files.write(source.resolve("big"), new byte[5_000]);
        Files.write(source.resolve("refused"), new byte[0]);
        linkAtTheEpoch("v1");
        metroon.cluster().tree().deny("/in/refused", true);
        metroon.run("import", "--content-max", "1000", source.toString(), "/in");
        metroon.cluster().tree().deny("/in/refused", false);
        linkAtTheEpoch("v2");
        try (MetroonClient client = client()) {
            assertThat(client.blocking().stat("/in").mode())
                    .as("while unfinished")
                    .isEqualTo(0700);

            assertThat(metroon.run("import", source.toString(), "/in")).isZero();

            assertThat(client.blocking().getContent("/in/big")).hasSize(5_000);
            assertThat(client.blocking().stat("/in/link", false).target()).isEqualTo(Octets.of("v2"));
        }
    }

    private void linkAtTheEpoch(String target) throws IOException {
        Path link = source.resolve("link");
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, Path.of(target));
        Files.getFileAttributeView(link, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setTimes(FileTime.from(Instant.EPOCH), null, null);
    }

    @Test
    void importWithoutACluster_saysWhichCommandContinues() throws IOException {
        fill();
        assertThat(metroon.runWith(Map.of("METROON_ENDPOINTS", "127.0.0.1:1"), "import", source.toString(), "/in here"))
                .isEqualTo(ExitCode.UNAVAILABLE);
        assertThat(metroon.err()).endsWith("To continue: metroon import " + source + " '/in here'\n");
        assertThat(metroon.run("import", home.resolve("none").toString(), "/in"))
                .isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).doesNotContain("To continue");
    }

    @Test
    void directoryWithOtherEntries_isNoImportTarget() throws IOException {
        fill();
        metroon.run("mkdir", "-p", "/full/already");
        assertThat(metroon.run("import", source.toString(), "/full")).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).contains("(ENOTEMPTY)");
        metroon.run("mkdir", "/empty");
        assertThat(metroon.run("import", source.toString(), "/empty")).isZero();
    }

    @Test
    void interruptedImport_isContinued() throws IOException {
        fill();
        try (MetroonClient client = client()) {
            client.blocking().createDirectory("/in");
            client.blocking()
                    .setAttributes("/in", Attributes.NONE.xattr("user.metroon.import", Octets.of("unfinished")));
            client.blocking().createDirectory("/in/sub");
            client.blocking().putContent("/in/small", new byte[] {1, 2, 3});
            client.blocking()
                    .setAttributes("/in/small", Attributes.NONE.mtime(Instant.parse("2001-02-03T04:05:06.123456789Z")));
            client.blocking().putContent("/in/empty", new byte[] {9});
        }
        assertThat(metroon.run("import", source.toString(), "/in")).isZero();
        assertThat(metroon.out()).contains("1 resumed");
        Path target = home.resolve("target");
        assertThat(metroon.run("export", "/in", target.toString())).isZero();
        assertThat(look(target).keySet()).isEqualTo(look(source).keySet());
        assertThat(target.resolve("empty")).isEmptyFile();
    }

    @Test
    void importAndExport_surviveLostReplies() throws IOException {
        fill();
        for (int i = 0; i < 200; i++) {
            Files.write(source.resolve("file" + i), new byte[] {(byte) i});
        }
        metroon.cluster().node(1).fail(Fault.DROP_AFTER, Fault.TIMEOUT_AFTER, Fault.UNAVAILABLE, Fault.DROP_BEFORE);
        metroon.cluster().node(2).fail(Fault.DROP_AFTER, Fault.TIMEOUT_AFTER);
        assertThat(metroon.run("import", source.toString(), "/in"))
                .as(metroon.out() + metroon.err())
                .isZero();
        Path target = home.resolve("target");
        metroon.cluster().node(1).fail(Fault.DROP_AFTER, Fault.TIMEOUT_AFTER, Fault.UNAVAILABLE);
        assertThat(metroon.run("export", "--preserve-setid", "/in", target.toString()))
                .as(metroon.out() + metroon.err())
                .isZero();
        assertThat(look(target)).isEqualTo(look(source));
    }

    @Test
    void interruptedExport_isContinued_andOtherDirectoriesAreRefused() throws IOException {
        fill();
        metroon.run("import", source.toString(), "/in");
        Path target = Files.createDirectory(home.resolve("target"));
        Files.write(target.resolve("mine"), new byte[] {1});
        assertThat(metroon.run("export", "/in", target.toString())).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).contains("must be new, empty or an unfinished export");
        Files.delete(target.resolve("mine"));
        Files.write(home.resolve("target.unfinished"), new byte[0]);
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rwx------"));
        Files.createSymbolicLink(target.resolve("small"), source.resolve("small"));
        Files.createDirectory(target.resolve("sub"));
        Files.createDirectory(target.resolve("gone"));
        assertThat(metroon.run("export", "--preserve-setid", "/in", target.toString()))
                .isZero();
        assertThat(metroon.out()).contains("not deleted: " + target.resolve("gone"));
        Files.delete(target.resolve("gone"));
        time(target, "2003-02-03T04:05:06.123456789Z");
        assertThat(look(target)).isEqualTo(look(source));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void directoryThatContainsItself_isExportedOnce_andReported() throws IOException {
        fill();
        metroon.run("import", source.toString(), "/in");
        metroon.cluster().tree().loop("/in/sub", "again");
        metroon.cluster().tree().loop("/in", "top");
        Path target = home.resolve("target");
        assertThat(metroon.run("export", "/in", target.toString())).isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.out())
                .contains("2 failed", "/in/sub/again: this directory contains itself", "/in/top: this directory");
        assertThat(target.resolve("sub/again")).isEmptyDirectory();
        assertThat(target.resolve("sub/deeper")).isNotEmptyDirectory();
        assertThat(target.resolve("small")).hasBinaryContent(new byte[] {1, 2, 3});
        assertThat(metroon.run("ls", "-R", "/in")).isZero();
        assertThat(metroon.run("du", "/in")).isZero();
    }

    @Test
    void missingSource_isRefused_andNothingIsCreated() {
        assertThat(metroon.run("import", home.resolve("none").toString(), "/in"))
                .isEqualTo(ExitCode.REFUSED);
        assertThat(metroon.err()).contains("no such file or directory");
        assertThat(metroon.cluster().tree().size()).isZero();
    }

    @Test
    void json_containsTheCounts() throws IOException {
        fill();
        assertThat(metroon.run("import", "--json", source.toString(), "/in")).isZero();
        assertThat(metroon.out()).contains("\"entries\":11", "\"symlinks\":3").hasLineCount(1);
        assertThat(metroon.err()).isEmpty();
    }

    private MetroonClient client() {
        return MetroonClient.builder().endpoints(metroon.cluster().endpoints()).build();
    }

    @Test
    void names_keepBytesThatAreNotUtf8() {
        assertThat(MetroonPath.ROOT.resolve(ODD).name()).isEqualTo(ODD);
    }
}
