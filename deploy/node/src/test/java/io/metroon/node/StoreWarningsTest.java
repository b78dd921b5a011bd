package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What the files of the namespace write to the node's log. */
class StoreWarningsTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(MapDbRunFiles.class);
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
    };

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(appender);
    }

    @Test
    void theOutputOfAFailedMerge_isNamedIfItCantBeDeleted(@TempDir Path directory) throws IOException {
        try (MapDbRunFiles files = MapDbRunFiles.open(directory, failure -> false, damage -> {})) {
            SortedRows output =
                    files.write(List.of(new Row(new byte[] {1}, new byte[] {1})).iterator(), () -> false);
            Path file = onlyRunIn(directory);
            Files.delete(file);
            Files.createDirectories(file.resolve("obstacle"));

            assertThatIOException().isThrownBy(() -> files.discard(output));

            assertThat(lines).anyMatch(line -> line.startsWith("WARN can't delete") && line.contains(file.toString()));
        }
    }

    private static Path onlyRunIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).contains(".run"))
                    .findAny()
                    .orElseThrow();
        }
    }
}
