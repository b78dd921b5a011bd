package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.status.Status;
import java.io.BufferedReader;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

@Timeout(60)
class AuditAppenderTest {
    private static final Pattern DROPPED = Pattern.compile("\"dropped\":(\\d+)");

    @TempDir
    Path directory;

    private final LoggerContext log = new LoggerContext();
    private Path file;
    private Logger audit;

    @BeforeEach
    void start() {
        log.setMDCAdapter(new LogbackMDCAdapter());
        NodeLog.audit(log, directory);
        file = directory.resolve("audit.log");
        audit = log.getLogger("io.metroon.audit");
    }

    @AfterEach
    void stop() {
        log.stop();
    }

    @Test
    void linesAreWrittenAsTheyAre_toAFileThatOnlyItsOwnerCanRead() throws Exception {
        assertThat(file).doesNotExist();
        audit.trace("{}", "{\"path\":\"/ä\"}");
        audit.trace("{}", "{\"path\":\"/b\"}");
        NodeLog.flush(audit, Duration.ofMinutes(1));
        assertThat(file).content().isEqualTo("{\"path\":\"/ä\"}\n{\"path\":\"/b\"}\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void aFullFile_isRenamed_andTheNextOneIsPrivateToo() throws Exception {
        try (RandomAccessFile full = new RandomAccessFile(file.toFile(), "rw")) {
            full.setLength(33 << 20);
        }
        Path old = directory.resolve("audit.log.1");
        // The size is checked each second.
        await().until(() -> {
            audit.trace("line");
            return Files.exists(old);
        });
        await().untilAsserted(() -> assertThat(file).exists().content().endsWith("line\n"));
        assertThat(Files.size(old)).isGreaterThanOrEqualTo(33 << 20);
        assertThat(Files.size(file)).isLessThan(1_000);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void whileTheDiskIsFull_linesAreDroppedAndCounted() throws Exception {
        Files.createSymbolicLink(file, Path.of("/dev/full"));
        audit.trace("lost");
        await().until(() -> log.getStatusManager().getCopyOfStatusList().stream()
                .anyMatch(status -> status.getLevel() == Status.ERROR));
        Files.delete(file);
        audit.trace("kept");
        await().untilAsserted(() -> assertThat(file).exists().content().endsWith("kept\n"));
        assertThat(file).content().matches("\\{\"time\":\"[^\"]+\",\"dropped\":1}\nkept\n");
    }

    @Test
    void whileTheDiskHangs_nobodyWaits_andEveryLineIsWrittenOrCounted() throws Exception {
        // Opening a pipe waits until somebody reads it.
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor())
                .isZero();
        int lines = 100;
        String line = "x".repeat(100_000);
        for (int i = 0; i < lines; i++) {
            audit.trace(line);
        }
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            long written = 0;
            long dropped = 0;
            while (written + dropped < lines) {
                String next = reader.readLine();
                Matcher count = DROPPED.matcher(next);
                if (count.find()) {
                    dropped += Long.parseLong(count.group(1));
                } else {
                    assertThat(next).isEqualTo(line);
                    written++;
                }
            }
            assertThat(written).isBetween(40L, 43L);
        }
    }
}
