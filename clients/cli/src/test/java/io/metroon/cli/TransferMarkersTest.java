package io.metroon.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.LocalTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void unfinishedImport_isContinuedOnlyFromItsSource() throws IOException {
        Path one = Files.createDirectory(home.resolve("one"));
        Files.createFile(one.resolve("kept"));
        Files.createFile(one.resolve("refused"));
        metroon.cluster().tree().deny("/in/refused", true);
        exits(ExitCode.REFUSED, "import", one, "/in");
        metroon.cluster().tree().deny("/in/refused", false);

        exits(ExitCode.REFUSED, "import", Files.createDirectory(home.resolve("two")), "/in");

        assertThat(metroon.err()).contains("unfinished import of " + one.toRealPath());
        exits(ExitCode.DONE, "import", home.resolve("two/../one"), "/in");
        assertThat(metroon.out()).contains("1 resumed");
    }

    private void unfinishedExport() {
        exits(ExitCode.DONE, "mkdir", "-p", "/one/gone", "/two");
        metroon.input(new byte[] {1});
        exits(ExitCode.DONE, "put", "-", "/one/f");
        metroon.cluster().tree().deleteWhenListed("/one/gone");
        exits(ExitCode.REFUSED, "export", "/one", target);
    }

    @Test
    void unfinishedExport_isContinuedOnlyFromItsSource() {
        unfinishedExport();

        exits(ExitCode.REFUSED, "export", "/two", target);
        exits(ExitCode.REFUSED, "export", "/two", target);

        assertThat(metroon.err()).contains("unfinished export of /two");
        exits(ExitCode.DONE, "export", "/one", target);
        assertThat(metroon.out()).contains("1 resumed");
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

        // The paths of pinned directories end with a dot. Calls of syncfs are no events.
        assertThat(RecordingFile.readAllEvents(events).stream()
                        .filter(event -> event.getEventType().getName().equals("jdk.FileForce"))
                        .filter(event -> Thread.currentThread()
                                .getName()
                                .equals(event.getThread().getJavaName()))
                        .map(event -> String.valueOf(event.getString("path")))
                        .filter(path -> path.endsWith("/."))
                        .distinct())
                .hasSize(2);
    }
}
