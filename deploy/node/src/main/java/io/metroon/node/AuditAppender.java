package io.metroon.node;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the audit log of a node's process to a file that only its owner can read, and keeps some older ones. Thread-safe. */
final class AuditAppender extends QueuedAppender {
    private static final Logger LOG = LoggerFactory.getLogger(AuditAppender.class);
    private static final long FILE_BYTES_MAX = 32 << 20;
    private static final int OLD_FILES = 8;
    private static final int WAITING_CHARS_MAX = 4 << 20;

    /** Each change has a line, which would otherwise wake the writer. */
    private static final Duration PAUSE = Duration.ofMillis(10);

    /** A file that only its owner can read. It stops when a write fails; Logback's own stream hides that. */
    private static final class OwnersFile extends RollingFileAppender<String> {
        @Override
        public void openFile(String name) throws IOException {
            setOutputStream(Channels.newOutputStream(Files.newByteChannel(
                    Path.of(name),
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))));
        }
    }

    AuditAppender(LoggerContext log, Path path) {
        super(
                log,
                "metroon-audit",
                NodeLog.roll(new OwnersFile(), log, path.toString(), FILE_BYTES_MAX, OLD_FILES),
                WAITING_CHARS_MAX,
                PAUSE);
    }

    @Override
    String format(ILoggingEvent event) {
        return event.getFormattedMessage() + '\n';
    }

    @Override
    boolean reportDropped(long lines) {
        boolean written = write("{\"time\":\"" + Instant.now() + "\",\"dropped\":" + lines + "}\n");
        if (written) {
            LOG.warn("lines missing in the audit log, since the disk was full or too slow: {}", lines);
        }
        return written;
    }
}
