package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class QueuedAppenderTest {
    private static final Duration FOR_EVER = Duration.ofHours(1);
    private static final Duration LONG = Duration.ofSeconds(20);

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private QueuedAppender appender;

    @BeforeEach
    void start() {
        OutputStreamAppender<String> out = new OutputStreamAppender<>();
        appender = new QueuedAppender(new LoggerContext(), "test", out, 1 << 20, FOR_EVER) {
            @Override
            String format(ILoggingEvent event) {
                return event.getMessage();
            }

            @Override
            boolean reportDropped(long messages) {
                return write("dropped");
            }
        };
        out.setOutputStream(written);
        appender.start();
    }

    @AfterEach
    void stop() {
        appender.stop();
    }

    @Test
    void aLoneMessage_isWrittenAtOnce_andTheNextWaitsForThePause() {
        log("first", LONG);
        log("second", Duration.ofMillis(100));

        assertThat(written).hasToString("first");
    }

    @Test
    void afterAFullBatch_thereIsNoPause() {
        String full = "x".repeat(100_000);
        log(full, LONG);
        log("next", LONG);

        assertThat(written).hasToString(full + "next");
    }

    private void log(String message, Duration wait) {
        LoggingEvent event = new LoggingEvent();
        event.setMessage(message);
        appender.doAppend(event);
        appender.flush(wait);
    }
}
