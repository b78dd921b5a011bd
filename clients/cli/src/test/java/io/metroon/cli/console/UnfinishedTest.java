package io.metroon.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnfinishedTest {
    @TempDir
    private Path directory;

    @Test
    void leftoversOfDeadProcesses_areDeleted_thoseOfLiveOnesAreNot() throws Exception {
        Process ended = new ProcessBuilder("true").start();
        assertThat(ended.waitFor(1, TimeUnit.MINUTES)).isTrue();
        Path left = directory.resolve(".cluster.unfinished-" + ended.pid());
        Files.createDirectories(left.resolve("node-1"));
        Process running = new ProcessBuilder("sleep", "600").start();
        try {
            Path made = Files.createDirectory(directory.resolve(".cluster.unfinished-" + running.pid()));
            Path other = Files.createDirectory(directory.resolve(".other.unfinished-" + ended.pid()));
            try (Unfinished next = Unfinished.nextTo(directory.resolve("cluster"))) {
                Files.createFile(next.createDirectory().resolve("file"));
                assertThat(left).doesNotExist();
                assertThat(made).exists();
                assertThat(other).exists();
                next.finish();
            }
            assertThat(directory.resolve("cluster/file")).exists();
        } finally {
            running.destroyForcibly();
        }
    }

    /** As in two containers on one volume. */
    @Test
    void thePartOfAnotherProcessWithTheSameId_neverBecomesTheTarget() throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "before");

        assertThatThrownBy(() -> Unfinished.file(
                        file,
                        false,
                        out -> Files.writeString(Unfinished.nextTo(file).path(), "a part")))
                .isInstanceOf(IOException.class);

        assertThat(file).hasContent("before");
        Unfinished.file(file, false, out -> out.write('x'));
        assertThat(directory.toFile().list()).containsExactly("f");
    }

    @Test
    void failedWrite_keepsTheOldFile() throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "before");
        assertThatThrownBy(() -> Unfinished.file(file, false, out -> {
                    out.write(1);
                    throw new IOException("broken");
                }))
                .hasMessage("broken");
        assertThat(file).hasContent("before");
        try (var all = Files.list(directory)) {
            assertThat(all).containsExactly(file);
        }
    }

    @Test
    void replacedFile_keepsItsPermissions_alsoThroughALink_unlessSecret() throws IOException {
        Path file = Files.createFile(directory.resolve("f"));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-xr--"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        Unfinished.file(link, false, out -> out.write('x'));
        assertThat(link).isSymbolicLink();
        assertThat(file).hasContent("x");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-xr--");
        Unfinished.file(file, true, out -> out.write('y'));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void replacedFile_isPrivateUntilItIsComplete_andKeepsItsOwnerWhereThatIsAllowed() throws IOException {
        Path file = Files.createFile(directory.resolve("f"));
        if (Files.getAttribute(file, "unix:uid").equals(0)) {
            Files.setAttribute(file, "unix:uid", 4711);
            Files.setAttribute(file, "unix:gid", 4712);
        }
        Files.setAttribute(file, "unix:mode", 0440);
        Map<String, Object> before = Files.readAttributes(file, "unix:uid,gid,mode");

        Unfinished.file(file, false, out -> {
            Path part = directory
                    .toFile()
                    .listFiles((unused, name) -> name.startsWith(".f."))[0]
                    .toPath();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(part)))
                    .isEqualTo("rw-------");
            out.write('x');
        });

        assertThat(Files.readAttributes(file, "unix:uid,gid,mode")).isEqualTo(before);
        assertThat(file).hasContent("x");
    }

    @Test
    void pipe_isWrittenTo_notReplaced() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process reader = new ProcessBuilder("cat", pipe.toString()).start();
        Unfinished.file(pipe, false, out -> out.write('x'));
        assertThat(reader.getInputStream().readAllBytes()).containsExactly('x');
        assertThat(Files.isRegularFile(pipe)).isFalse();
    }

    @Test
    void longestPossibleName_works() throws IOException {
        Path file = directory.resolve("n".repeat(255));
        Unfinished.file(file, false, out -> out.write('x'));
        assertThat(file).hasContent("x");
    }
}
