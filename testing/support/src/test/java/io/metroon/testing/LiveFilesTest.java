package io.metroon.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveFilesTest {
    @Test
    void temporaryFilesThatComeAndGo_areNoChunks_andFailNoListing(@TempDir Path content) throws Exception {
        String name = "ab".repeat(32) + "-0000000000000001";
        Path chunk =
                Files.createFile(Files.createDirectory(content.resolve("ab")).resolve(name));
        Files.createFile(Files.createDirectory(content.resolve("damaged")).resolve(name));
        Path unfinished = Files.createDirectory(content.resolve("unfinished"));
        FutureTask<Boolean> writer = new FutureTask<>(() -> {
            for (int write = 0; write < 2_000; write++) {
                Files.delete(Files.createFile(unfinished.resolve(name + '.' + write)));
            }
            return true;
        });
        new Thread(writer).start();

        do {
            assertThat(LiveFiles.chunks(content)).containsExactly(chunk);
        } while (!writer.isDone());
        assertThat(writer.get()).isTrue();
    }
}
