package io.metroon.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The methods of {@link BlockingMetroonClient} for the content of files, each for paths as text and as bytes. */
abstract sealed class BlockingContent extends BlockingFiles permits BlockingMetroonClient {
    /** Each attempt that fails means that another client has appended something. */
    private static final int APPENDS_MAX = 100;

    BlockingContent(ClientOperations operations) {
        super(operations);
    }

    /** As {@link MetroonClient#putContent(MetroonPath, byte[])}. */
    public Stat putContent(MetroonPath path, byte[] content) {
        return operations.putContent(path, content).await();
    }

    /** Same as {@link #putContent(MetroonPath, byte[])}. */
    public Stat putContent(String path, byte[] content) {
        return putContent(MetroonPath.of(path), content);
    }

    /** Creates a file with this text in UTF-8, or atomically replaces the content of an existing file. */
    public Stat putContent(MetroonPath path, String text) {
        return putContent(path, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Same as {@link #putContent(MetroonPath, String)}. */
    public Stat putContent(String path, String text) {
        return putContent(MetroonPath.of(path), text);
    }

    /** As {@link MetroonClient#putContent(MetroonPath, ContentSource)}. */
    public Stat putContent(MetroonPath path, ContentSource source) {
        return operations.putContent(path, source).await();
    }

    /** Same as {@link #putContent(MetroonPath, ContentSource)}. */
    public Stat putContent(String path, ContentSource source) {
        return putContent(MetroonPath.of(path), source);
    }

    /**
     * Stores a local file of any size; otherwise as {@link #putContent(MetroonPath, ContentSource)}.
     *
     * @throws java.io.UncheckedIOException if the local file can't be read. Then nothing is stored
     */
    public Stat upload(Path file, MetroonPath path) {
        return putContent(path, ContentSource.of(file));
    }

    /** Same as {@link #upload(Path, MetroonPath)}. */
    public Stat upload(Path file, String path) {
        return upload(file, MetroonPath.of(path));
    }

    /**
     * A stream that creates a file, or atomically replaces the content of an existing one. What is written becomes visible when
     * the stream is closed, which also sends it: until then it is in memory, and beyond 1 MiB in a temporary file. {@code close}
     * throws an {@link IOException} with the {@link MetroonException} as its cause if it could not be stored.
     *
     * <p>try-with-resources closes the stream also after an exception of your own, and so stores a part. To store all or nothing,
     * use {@link #create(MetroonPath, ContentWriter)}.
     */
    public OutputStream create(MetroonPath path) {
        return new ContentOutput(operations, path, true);
    }

    /** Same as {@link #create(MetroonPath)}. */
    public OutputStream create(String path) {
        return create(MetroonPath.of(path));
    }

    /**
     * Creates a file, or atomically replaces the content of an existing one, when {@code writer} returns. If it throws, nothing
     * changes.
     *
     * @throws UncheckedIOException if the writer throws an {@link IOException}
     */
    public Stat create(MetroonPath path, ContentWriter writer) {
        ContentOutput out = new ContentOutput(operations, path, false);
        try {
            try {
                writer.writeTo(out);
                return out.store();
            } finally {
                out.discard();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Same as {@link #create(MetroonPath, ContentWriter)}. */
    public Stat create(String path, ContentWriter writer) {
        return create(MetroonPath.of(path), writer);
    }

    /**
     * Adds bytes at the end of a file. If others append at the same time, all parts are kept, one after the other. Refused with
     * {@code ENOENT} if there is no file. The servers know no idempotency key for this, so after an
     * {@link OutcomeUnknownException} look at the file before you append again.
     */
    public Stat append(MetroonPath path, byte[] bytes) {
        for (int tries = 1; ; tries++) {
            Stat file = operations
                    .reading(ReadMode.LINEARIZABLE)
                    .stated(new Operation.GetStat(path, true))
                    .await();
            try {
                return bytes.length == 0 ? file : operations.append(file, bytes).await();
            } catch (RefusedException refused) {
                boolean changedMeanwhile = refused.isConditionFailed()
                        || (refused.status() == 409 && refused.code().equals("EPROTO"));
                if (!changedMeanwhile || tries == APPENDS_MAX) {
                    throw refused;
                }
            }
        }
    }

    /** Same as {@link #append(MetroonPath, byte[])}. */
    public Stat append(String path, byte[] bytes) {
        return append(MetroonPath.of(path), bytes);
    }

    /** As {@link MetroonClient#getContent(MetroonPath)}. */
    public byte[] getContent(MetroonPath path) {
        return operations.getContent(path, 0, Download.TO_THE_END).await();
    }

    /** Same as {@link #getContent(MetroonPath)}. */
    public byte[] getContent(String path) {
        return getContent(MetroonPath.of(path));
    }

    /** Reads a whole file into memory, as UTF-8. Malformed bytes become U+FFFD. */
    public String readString(MetroonPath path) {
        return new String(getContent(path), StandardCharsets.UTF_8);
    }

    /** Same as {@link #readString(MetroonPath)}. */
    public String readString(String path) {
        return readString(MetroonPath.of(path));
    }

    /** Reads {@code length} bytes of a file, beginning with byte {@code from}; fewer if the file ends before. */
    public byte[] getContent(MetroonPath path, long from, int length) {
        return operations.getContent(path, from, length).await();
    }

    /** Same as {@link #getContent(MetroonPath, long, int)}. */
    public byte[] getContent(String path, long from, int length) {
        return getContent(MetroonPath.of(path), from, length);
    }

    /** As {@link MetroonClient#getContent(MetroonPath, OutputStream)}. */
    public long getContent(MetroonPath path, OutputStream out) {
        return operations.getContent(path, out).await();
    }

    /** Same as {@link #getContent(MetroonPath, OutputStream)}. */
    public long getContent(String path, OutputStream out) {
        return getContent(MetroonPath.of(path), out);
    }

    /**
     * Writes the content to a local file, which is created or replaced when all bytes are there, and returns their number.
     *
     * @throws UncheckedIOException if the local file can't be written
     */
    public long download(MetroonPath path, Path file) {
        return LocalFile.replace(file, out -> getContent(path, out));
    }

    /** Same as {@link #download(MetroonPath, Path)}. */
    public long download(String path, Path file) {
        return download(MetroonPath.of(path), file);
    }

    /**
     * Opens a file for reading. The content arrives while it is read, with at most a few MiB in advance. Reads continue at
     * another node when a connection breaks. They throw an {@link IOException} with the {@link MetroonException} as its cause.
     * Close the stream, or the client waits for it when it is closed.
     *
     * @throws RefusedException if the file can't be read, for example {@code ENOENT}
     */
    public InputStream open(MetroonPath path) {
        return open(path, 0, Download.TO_THE_END);
    }

    /** Same as {@link #open(MetroonPath)}. */
    public InputStream open(String path) {
        return open(MetroonPath.of(path));
    }

    /** Opens {@code length} bytes of a file, beginning with byte {@code from}; fewer if the file ends before. */
    public InputStream open(MetroonPath path, long from, long length) {
        return operations.open(path, from, length);
    }

    /** Same as {@link #open(MetroonPath, long, long)}. */
    public InputStream open(String path, long from, long length) {
        return open(MetroonPath.of(path), from, length);
    }
}
