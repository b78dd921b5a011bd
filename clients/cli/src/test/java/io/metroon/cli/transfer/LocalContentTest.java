package io.metroon.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalContentTest {
    @TempDir
    private Path directory;

    private static InputStream open(Path file) throws IOException {
        return LocalEntry.read(file, new OwnerNames(), LinkOption.NOFOLLOW_LINKS)
                .content()
                .open();
    }

    @Test
    void aFileThatGrows_endsWhereItEndedWhenItWasOpened() throws IOException {
        Path log = Files.writeString(directory.resolve("log"), "first");
        try (InputStream in = open(log)) {
            Files.writeString(log, "second", StandardOpenOption.APPEND);

            assertThat(in).hasContent("first");
        }
    }

    @Test
    void aFileThatIsRotatedWhileItIsOpen_isReadToItsEnd() throws IOException {
        Path log = Files.writeString(directory.resolve("log"), "first");
        try (InputStream in = open(log)) {
            Files.move(log, directory.resolve("log.1"));
            Files.writeString(log, "second");

            assertThat(in).hasContent("first");
        }
    }

    @Test
    void aPathThatLeadsToAnotherFileNowAndThen_neverGivesItsBytes() throws Exception {
        Files.writeString(Files.createDirectory(directory.resolve("own")).resolve("f"), "own");
        Files.writeString(Files.createDirectory(directory.resolve("foreign")).resolve("f"), "secret");
        Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("own"));
        LocalContent content =
                LocalEntry.read(link.resolve("f"), new OwnerNames()).content();
        FutureTask<Void> swaps = new FutureTask<>(() -> {
            for (int i = 1; i <= 20_000; i++) {
                Path next =
                        Files.createSymbolicLink(directory.resolve("next"), Path.of(i % 2 == 0 ? "own" : "foreign"));
                Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
            }
            return null;
        });
        Set<String> read = new HashSet<>();

        new Thread(swaps).start();
        while (!swaps.isDone()) {
            try (InputStream in = content.open()) {
                read.add(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            } catch (FileSystemException replaced) {
                assertThat(replaced.getFile()).isEqualTo(content.path().toString());
            }
        }

        swaps.get();
        assertThat(read).doesNotContain("secret");
        try (InputStream in = content.open()) {
            assertThat(in).hasContent("own");
        }
    }

    /** The name would count for all later files with that id. */
    @Test
    void theOwnerOfAFileThatHasTakenTheName_isNotTakenForThatOfTheFirst() throws IOException {
        int uid = (Integer) Files.getAttribute(directory, "unix:uid");
        int gid = (Integer) Files.getAttribute(directory, "unix:gid");

        assertThatThrownBy(() -> new OwnerNames().user(uid + 1, directory)).isInstanceOf(FileSystemException.class);
        assertThatThrownBy(() -> new OwnerNames().group(gid + 1, directory)).isInstanceOf(FileSystemException.class);
    }

    @Test
    void aFileThatIsLongerThanItsSize_isReadToItsEnd() throws IOException {
        Path file = Path.of("/proc/version");
        try (InputStream in = open(file)) {
            assertThat(in.readAllBytes()).isNotEmpty().isEqualTo(Files.readAllBytes(file));
        }
    }
}
