package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {
    @TempDir
    private Path directory;

    @Test
    void sentences_areWithoutStackTraces() throws IOException {
        Path log = Files.writeString(directory.resolve("log"), """
                one
                two
                java.io.IOException: broken
                \tat io.metroon.X.y(X.java:1)
                Caused by: java.io.IOException: worse
                \t... 3 more

                three
                """);
        assertThat(new LogTail(log).sentences(2)).containsExactly("java.io.IOException: broken", "three");
    }
}
