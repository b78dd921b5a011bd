package io.metroon.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StackTracesTest {
    @Test
    void anUncaughtException_failsTheTest_unlessItIsListed() throws Exception {
        endAThreadWith("thrown on purpose");
        StackTraces.requireNoneReported();

        endAThreadWith("a bug");
        assertThatThrownBy(StackTraces::requireNoneReported).hasMessageContaining("IllegalStateException: a bug");
    }

    private static void endAThreadWith(String message) throws InterruptedException {
        Thread thread = new Thread(() -> {
            throw new IllegalStateException(message);
        });
        thread.start();
        thread.join();
    }

    @Test
    void aLog_hasItsUnexpectedTracesFound_alsoThoseThatOnlyAnotherClassExpects(@TempDir Path cluster) throws Exception {
        Files.writeString(Files.createDirectory(cluster.resolve("node-1")).resolve("node.log.1"), """
                INFO  started
                ERROR first
                java.lang.IllegalStateException: outer
                \tat a.B.c(B.java:1)
                Caused by: java.io.IOException: thrown on purpose
                \tat a.B.d(B.java:2)
                ERROR second
                java.io.IOException: No space left on device
                \tat a.B.e(B.java:3)
                INFO  stopped
                """);
        assertThat(StackTraces.inLogsBelow(cluster))
                .singleElement()
                .asString()
                .endsWith(
                        "node.log.1:\nERROR second\njava.io.IOException: No space left on device\n\tat a.B.e(B.java:3)");
    }
}
