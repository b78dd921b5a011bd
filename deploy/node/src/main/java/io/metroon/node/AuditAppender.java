package io.metroon.node;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log of a node's process to a file that only its owner can read, and keeps some older ones. Requests never wait for
 * the disk: lines wait in memory, up to 8 MiB. If the disk is too slow or full, further lines are dropped. Their number is written
 * before the next line, and to the node's log. Thread-safe.
 */
final class AuditAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(AuditAppender.class);
    private static final long FILE_BYTES_MAX = 32 << 20;
    private static final int OLD_FILES = 8;
    /** A character takes at most two bytes. */
    private static final int WAITING_CHARS_MAX = 4 << 20;

    private static final int WRITTEN_CHARS = 32 << 10;

    private final BlockingQueue<String> waiting = new LinkedBlockingQueue<>();
    private final Semaphore room = new Semaphore(WAITING_CHARS_MAX);
    private final AtomicLong dropped = new AtomicLong();
    private final OwnersFile file = new OwnersFile();
    private final Thread writer = new Thread(this::write, "metroon-audit");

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

    private static final class Lines extends EncoderBase<String> {
        @Override
        public byte[] headerBytes() {
            return new byte[0];
        }

        @Override
        public byte[] encode(String line) {
            return (line + '\n').getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] footerBytes() {
            return new byte[0];
        }
    }

    AuditAppender(LoggerContext log, Path path) {
        setContext(log);
        Lines lines = new Lines();
        lines.setContext(log);
        lines.start();
        file.setContext(log);
        file.setEncoder(lines);
        NodeLog.roll(file, log, path.toString(), FILE_BYTES_MAX, OLD_FILES);
        writer.setDaemon(true);
    }

    @Override
    public void start() {
        super.start();
        writer.start();
    }

    @Override
    public void stop() {
        super.stop();
        writer.interrupt();
    }

    @Override
    protected void append(ILoggingEvent event) {
        String line = event.getFormattedMessage();
        if (room.tryAcquire(line.length())) {
            waiting.add(line);
        } else {
            dropped.incrementAndGet();
        }
    }

    private void write() {
        try {
            while (isStarted()) {
                // The lines of a batch take one system call.
                StringBuilder text = new StringBuilder(waiting.take());
                int lines = 1;
                for (; text.length() < WRITTEN_CHARS && !waiting.isEmpty(); lines++) {
                    text.append('\n').append(waiting.remove());
                }
                reportDropped();
                if (!write(text.toString())) {
                    dropped.addAndGet(lines);
                }
                room.release(text.length() - (lines - 1));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        file.stop();
    }

    private void reportDropped() {
        long lines = dropped.get();
        if (lines > 0 && write("{\"time\":\"" + Instant.now() + "\",\"dropped\":" + lines + '}')) {
            dropped.addAndGet(-lines);
            LOG.warn("lines missing in the audit log, since the disk was full or too slow: {}", lines);
        }
    }

    /** Whether the line is in the file. Opens it if it isn't open: the first time, and after a failure. */
    private boolean write(String line) {
        if (!file.isStarted() || file.getOutputStream() == null) {
            file.start();
        }
        file.doAppend(line);
        return file.isStarted() && file.getOutputStream() != null;
    }
}
