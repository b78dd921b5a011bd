package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator.ExecutionStatus;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

class NodeLogTest {
    @Test
    void aLine_hasTimeLevelAndClass_andAnExceptionItsTrace(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("node.log");
        LoggerContext log = new LoggerContext();
        log.setMDCAdapter(new LogbackMDCAdapter());
        NodeLog.write(log, file.toString());
        log.getLogger("io.metroon.Some").debug("unseen");
        log.getLogger("io.metroon.Some").warn("port {}", 7, new IllegalStateException("odd"));
        NodeLog.flush(log.getLogger(Logger.ROOT_LOGGER_NAME), Duration.ofMinutes(1));
        log.stop();

        assertThat(Files.readAllLines(file).get(0))
                .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}\\S+ WARN  Some: port 7");
        assertThat(file).content().contains("java.lang.IllegalStateException: odd", "\tat ");
    }

    @Test
    void aFullFile_isRenamed_andTwoOldOnesAreKept(@TempDir Path directory) throws Exception {
        LoggerContext log = new LoggerContext();
        RollingFileAppender<String> files =
                NodeLog.rolling(log, directory.resolve("node.log").toString());
        files.setEncoder(new EchoEncoder<>());
        files.start();
        for (int i = 0; i < 4; i++) {
            files.rollover();
        }
        files.stop();

        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("node.log", "node.log.1", "node.log.2");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void whileTheOutputHangs_nobodyWaits_andEveryMessageIsWrittenOrCounted(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("node.log");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        LoggerContext log = new LoggerContext();
        log.setMDCAdapter(new LogbackMDCAdapter());
        NodeLog.write(log, pipe.toString());
        String text = "x".repeat(100_000);

        for (int i = 0; i < 25; i++) {
            log.getLogger("io.metroon.Some").info(text);
        }

        try (BufferedReader reader = Files.newBufferedReader(pipe)) {
            int written = 0;
            int dropped = 0;
            while (written + dropped < 25) {
                String line = reader.readLine();
                if (line.endsWith(text)) {
                    written++;
                } else {
                    assertThat(line).contains("WARN  NodeLog: messages missing");
                    dropped += Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
                }
            }
            assertThat(List.of(written, dropped)).containsExactly(10, 15);
        } finally {
            log.stop();
        }
    }

    @Test
    void otherPrograms_keepTheirOwnLog() {
        assertThat(new NodeLog().configure(new LoggerContext())).isEqualTo(ExecutionStatus.INVOKE_NEXT_IF_ANY);
    }
}
