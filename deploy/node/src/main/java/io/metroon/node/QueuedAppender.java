package io.metroon.node;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes a log on a thread of its own. Event loops and the core log too, and must not wait for a disk or for the reader of a pipe. Messages for
 * which the queue has no room, or at which the output stops, are dropped, and their number is reported with the next write. Thread-safe.
 *
 * <p>Logback's {@code AsyncAppender} has no bound in bytes, and drops without telling.
 */
abstract class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final int BATCH_CHARS = 32 << 10;

    private final BlockingQueue<String> waiting = new LinkedBlockingQueue<>();
    private final Semaphore room;
    private final AtomicLong queued = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final Duration pause;
    private final OutputStreamAppender<String> out;
    private final Thread writer;

    /** How many of the queued messages were written or dropped. Guarded by this. */
    private long finished;

    private static final class Utf8 extends EncoderBase<String> {
        @Override
        public byte[] headerBytes() {
            return new byte[0];
        }

        @Override
        public byte[] encode(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public byte[] footerBytes() {
            return new byte[0];
        }
    }

    /**
     * {@code out} is started with the first message. A waiting character takes at most two bytes.
     *
     * @param pause after a write that has taken all messages. Those that come meanwhile wake no thread, and share a system call
     */
    QueuedAppender(
            LoggerContext log, String thread, OutputStreamAppender<String> out, int waitingCharsMax, Duration pause) {
        this.out = out;
        this.pause = pause;
        room = new Semaphore(waitingCharsMax);
        setContext(log);
        Utf8 encoder = new Utf8();
        encoder.setContext(log);
        encoder.start();
        out.setContext(log);
        out.setEncoder(encoder);
        writer = new Thread(this::writeUntilStopped, thread);
        writer.setDaemon(true);
    }

    /** The whole lines of a message; on the thread that logs it. */
    abstract String format(ILoggingEvent event);

    /** Tells by {@link #write} that so many messages are missing. Returns whether that has worked. */
    abstract boolean reportDropped(long messages);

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
        String text = format(event);
        if (room.tryAcquire(text.length())) {
            queued.incrementAndGet();
            waiting.add(text);
        } else {
            dropped.incrementAndGet();
        }
    }

    /** Waits for the messages so far. Also on an interrupted thread, which stays so. */
    synchronized void flush(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        long wanted = queued.get();
        boolean interrupted = false;
        while (finished < wanted && deadlineNanos - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void finish(int messages) {
        finished += messages;
        notifyAll();
    }

    private void writeUntilStopped() {
        try {
            while (isStarted()) {
                if (writeBatch() && !pause.isZero()) {
                    Thread.sleep(pause.toMillis());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        out.stop();
    }

    /** The messages of a batch take one system call. Returns whether it had room for more. */
    private boolean writeBatch() throws InterruptedException {
        StringBuilder text = new StringBuilder(waiting.take());
        int messages = 1;
        for (; text.length() < BATCH_CHARS && !waiting.isEmpty(); messages++) {
            text.append(waiting.remove());
        }
        long missing = dropped.get();
        if (missing > 0 && reportDropped(missing)) {
            dropped.addAndGet(-missing);
        }
        if (!write(text.toString())) {
            dropped.addAndGet(messages);
        }
        room.release(text.length());
        finish(messages);
        return text.length() < BATCH_CHARS;
    }

    /** Whether the output has taken the text. Opens that if it isn't open: the first time, and after a failure. */
    final boolean write(String text) {
        if (!isOpen()) {
            out.start();
        }
        out.doAppend(text);
        return isOpen();
    }

    private boolean isOpen() {
        return out.isStarted() && out.getOutputStream() != null;
    }
}
