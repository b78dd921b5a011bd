package io.metroon.cli.transfer;

import io.metroon.client.ContentSource;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import org.jspecify.annotations.Nullable;

/**
 * The content that a local file had when its attributes were read. Reading it fails if the file has been written or replaced since, as
 * far as these attributes tell.
 *
 * @param key the {@linkplain BasicFileAttributes#fileKey identity} of the file
 */
record LocalContent(Path path, @Nullable Object key, long size, FileTime mtime) implements ContentSource {
    /** Throws if the path has another file now, or the file another size or time. */
    void requireUnchanged() throws IOException {
        BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (!equals(new LocalContent(path, now.fileKey(), now.size(), now.lastModifiedTime()))) {
            throw changed();
        }
    }

    private IOException changed() {
        return new FileSystemException(path.toString(), null, "changed while it was copied");
    }

    /** Opens the file. The caller calls {@link #requireUnchanged} after the last read. */
    FileChannel channel() throws IOException {
        requireUnchanged(); // to open a FIFO in its place would wait for a writer
        return FileChannel.open(path, LinkOption.NOFOLLOW_LINKS);
    }

    /** All bytes. Throws if there are more than so many. */
    byte[] bytes(int bytesMax) throws IOException {
        try (InputStream in = open()) {
            byte[] bytes = in.readNBytes(bytesMax + 1);
            if (bytes.length > bytesMax) {
                throw changed();
            }
            return bytes;
        }
    }

    /** A stream that throws instead of ending if the file has changed, so that an upload stores nothing. */
    @Override
    public InputStream open() throws IOException {
        return new FilterInputStream(Channels.newInputStream(channel())) {
            private long count;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int offset, int wanted) throws IOException {
                int length = in.read(into, offset, wanted);
                count += Math.max(0, length);
                // A file that grows may never end. Those in /proc are longer than their size without a change.
                if (length < 0 || count > size) {
                    requireUnchanged();
                }
                return length;
            }
        };
    }
}
