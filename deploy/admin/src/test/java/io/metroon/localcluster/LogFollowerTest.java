package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFollowerTest {
    @TempDir
    private Path directory;

    private void log(String text) throws IOException {
        Files.writeString(directory.resolve("log"), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Test
    void linesAreReadOnce_whenTheyAreComplete() throws IOException {
        try (LogFollower follower = new LogFollower(directory.resolve("log"))) {
            assertThat(follower.next()).isEmpty();
            log("one\ntw");
            assertThat(follower.next()).containsExactly("one");
            assertThat(follower.next()).isEmpty();
            log("o\nthree\n");
            assertThat(follower.next()).containsExactly("two", "three");
        }
    }

    @Test
    void aRenamedLog_isReadToItsEnd_thenTheNewOneFromItsBeginning() throws IOException {
        log("one\n");
        try (LogFollower follower = new LogFollower(directory.resolve("log"))) {
            assertThat(follower.next()).containsExactly("one");
            log("two\n");
            Files.move(directory.resolve("log"), directory.resolve("log.1"));
            log("three\n");
            assertThat(follower.next()).containsExactly("two");
            assertThat(follower.next()).isEmpty();
            assertThat(follower.next()).containsExactly("three");
        }
    }

    @Test
    void ofALongLog_onlyTheEndIsRead_fromTheBeginningOfALine() throws IOException {
        log("first line\n".repeat(50_000) + "last\n");
        try (LogFollower follower = new LogFollower(directory.resolve("log"))) {
            assertThat(follower.next())
                    .hasSizeLessThan(25_000)
                    .startsWith("first line")
                    .endsWith("last");
        }
    }
}
