package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.LocalTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What marks an import or export as unfinished, and which run may continue it. */
@Tag("full")
@Tag("cli")
class TransferMarkersTest {
    @TempDir
    private Path home;

    private CommandLineTester metroon;
    private Path target;

    @BeforeEach
    void start() {
        metroon = new CommandLineTester(home);
        target = home.resolve("target");
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    private void exits(int code, Object... args) {
        assertThat(metroon.run(Stream.of(args).map(String::valueOf).toArray(String[]::new)))
                .as(metroon.out() + metroon.err())
                .isEqualTo(code);
    }

    /** A directory with files that differ from those of another such directory only in their content. */
    private Path tree(String name) throws IOException {
        Path tree = Files.createDirectory(home.resolve(name));
        for (String file : List.of("f", "late")) {
            Files.setLastModifiedTime(Files.writeString(tree.resolve(file), name), FileTime.fromMillis(0));
        }
        return tree;
    }

    private void unfinishedImport(Path source) throws IOException {
        Files.write(source.resolve("refused"), new byte[0]);
        metroon.cluster().tree().deny("/in/refused", true);
        exits(ExitCode.REFUSED, "import", source, "/in");
        metroon.cluster().tree().deny("/in/refused", false);
    }

    @Test
    void importFromTheSameSource_keepsFiles() throws IOException {
        unfinishedImport(tree("one"));

        exits(ExitCode.DONE, "import", home.resolve("one/../one"), "/in");

        assertThat(metroon.out()).contains("2 resumed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void importFromAnotherSource_copiesEveryFileAgain(boolean interrupted) throws IOException {
        Path current = Files.createSymbolicLink(home.resolve("current"), tree("one"));
        unfinishedImport(current);
        Files.delete(current);
        Files.createSymbolicLink(current, tree("two"));
        if (interrupted) {
            Path aside = Files.move(current.resolve("late"), home.resolve("aside"));
            unfinishedImport(current);
            Files.move(aside, current.resolve("late"));
        }

        exits(ExitCode.DONE, "import", current, "/in");

        exits(ExitCode.DONE, "cat", "/in/f", "/in/late");
        assertThat(metroon.out()).isEqualTo("twotwo");
    }

    private void unfinishedExport(String source) {
        exits(ExitCode.DONE, "mkdir", source + "/gone");
        metroon.cluster().tree().deleteWhenListed(source + "/gone");
        exits(ExitCode.REFUSED, "export", source, target);
    }

    private void unfinishedExport() throws IOException {
        exits(ExitCode.DONE, "import", tree("one"), "/one");
        exits(ExitCode.DONE, "import", tree("two"), "/two");
        unfinishedExport("/one");
    }

    @Test
    void exportFromTheSameSource_keepsFiles() throws IOException {
        unfinishedExport();

        exits(ExitCode.DONE, "export", "/one", target);

        assertThat(metroon.out()).contains("2 resumed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void exportFromAnotherSource_copiesEveryFileAgain(boolean interrupted) throws IOException {
        unfinishedExport();
        if (interrupted) {
            exits(ExitCode.DONE, "mv", "/two/late", "/aside");
            unfinishedExport("/two");
            exits(ExitCode.DONE, "mv", "/aside", "/two/late");
        }

        exits(ExitCode.DONE, "export", "/two", target);

        assertThat(target.resolve("f")).hasContent("two");
        assertThat(target.resolve("late")).hasContent("two");
    }

    @Test
    void exportThatHasLostItsTag_isContinuedAsTheRefusalSays() throws IOException {
        unfinishedExport();
        Files.getFileAttributeView(target, UserDefinedFileAttributeView.class).delete("metroon.export");

        exits(ExitCode.REFUSED, "export", "/one", target);

        assertThat(metroon.err()).contains("empty the file " + target + ".unfinished");
        Files.write(home.resolve("target.unfinished"), new byte[0]);
        exits(ExitCode.DONE, "export", "/one", target);
    }

    /** Exports {@code /one} in a process that can't load native code, and whose only program is this script as {@code sync}. */
    private void exportWithoutTheCLibrary(int code, String sync) throws IOException, InterruptedException {
        Path programs = Files.createTempDirectory(home, "bin");
        if (!sync.isEmpty()) {
            Files.setPosixFilePermissions(
                    Files.writeString(programs.resolve("sync"), "#!/bin/sh\n" + sync + "\n"),
                    PosixFilePermissions.fromString("rwx------"));
        }
        Path output = home.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djna.nosys=true",
                        "-Djna.noclasspath=true",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Main.class.getName(),
                        "export",
                        "/one",
                        target.toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("METROON_ENDPOINTS", metroon.cluster().endpoints());
        builder.environment().put("PATH", programs.toString());
        Process process = builder.start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isEqualTo(code);
            assertThat(output).content().contains("native code can't be loaded");
        } finally {
            process.destroy();
        }
    }

    @Test
    void exportWithoutATag_isContinuedWhenItsDirectoryHasAnotherInodeNumber() throws Exception {
        exits(ExitCode.DONE, "import", tree("one"), "/one");
        exits(ExitCode.DONE, "mkdir", "/one/gone");
        metroon.cluster().tree().deleteWhenListed("/one/gone");
        exportWithoutTheCLibrary(ExitCode.REFUSED, "");
        Path before = Files.move(target, home.resolve("before"));
        Files.copy(before, target, StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(before.resolve("f"), target.resolve("f"));

        exportWithoutTheCLibrary(ExitCode.DONE, "");

        assertThat(home.resolve("output")).content().contains("1 resumed");
    }

    @Test
    void exportWithoutTheCLibrary_runsSyncOnce_afterItsFiles_andIsUnfinishedIfThatFails() throws Exception {
        exits(ExitCode.DONE, "import", tree("one"), "/one");

        exportWithoutTheCLibrary(ExitCode.REFUSED, "exit 1");
        Files.delete(target.resolve("late"));
        Path file = target.resolve("f");
        byte[] content = Files.readAllBytes(file);
        FileTime time = Files.getLastModifiedTime(file);
        Files.setLastModifiedTime(Files.write(file, new byte[content.length]), time);
        exportWithoutTheCLibrary(ExitCode.DONE, "echo target/* target.u* >> synced");

        assertThat(file).hasBinaryContent(content);
        assertThat(home.resolve("synced")).hasContent("target/f target/late target.unfinished");
    }

    @Test
    void theMarkerOfADeletedExport_opensNoLaterDirectoryOfThatName() throws IOException {
        unfinishedExport();
        LocalTrees.delete(target);
        Files.createDirectory(
                target, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path mine = Files.writeString(target.resolve("f"), "mine");

        exits(ExitCode.REFUSED, "export", "/one", target);

        assertThat(mine).hasContent("mine");
        Files.delete(mine);
        exits(ExitCode.DONE, "export", "/two", target);
        assertThat(home.resolve("target.unfinished")).doesNotExist();
    }

    @Test
    void export_syncsItsDirectory_andTheOneThatHadTheMarker() throws IOException {
        exits(ExitCode.DONE, "mkdir", "/one");
        Path events = home.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            recording.start();
            exits(ExitCode.DONE, "export", "/one", target);
            recording.stop();
            recording.dump(events);
        }

        // Calls of syncfs are no events, but the force of the list that follows it is. Pinned directories end with a
        // dot.
        List<String> forced = RecordingFile.readAllEvents(events).stream()
                .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                .filter(event -> Thread.currentThread()
                        .getName()
                        .equals(event.getThread().getJavaName()))
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> String.valueOf(event.getString("path")))
                .toList();
        assertThat(forced)
                .doesNotHaveDuplicates()
                .map(path -> path.substring(path.lastIndexOf('.')))
                .containsExactly(".unfinished", ".absent", ".", ".");
    }
}
