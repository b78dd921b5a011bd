package io.metroon.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
    void aFileThatIsLongerThanItsSize_isReadToItsEnd() throws IOException {
        Path file = Path.of("/proc/version");
        try (InputStream in = open(file)) {
            assertThat(in.readAllBytes()).isNotEmpty().isEqualTo(Files.readAllBytes(file));
        }
    }
}
