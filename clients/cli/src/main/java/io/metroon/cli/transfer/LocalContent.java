package io.metroon.cli.transfer;

import io.metroon.cli.console.ErrorReporter;
import io.metroon.client.ContentSource;
import io.metroon.client.EntryType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The content of a local file whose attributes were read before. Opening it fails if another file has taken its name.
 *
 * @param key the {@linkplain BasicFileAttributes#fileKey identity} of the file
 */
record LocalContent(Path path, EntryType type, @Nullable Object key, long size, FileTime mtime)
        implements ContentSource {
    /**
     * Reports the file if it has changed since its attributes were read. Its copy still gets the mtime from before the change, so a
     * continued run does not keep it.
     */
    void reportChange(TransferStats tally) {
        if (!isUnchanged()) {
            tally.change(path.toString());
        }
    }

    private boolean isUnchanged() {
        try {
            BasicFileAttributes now = now();
            return equals(new LocalContent(path, type, now.fileKey(), now.size(), now.lastModifiedTime()));
        } catch (IOException gone) {
            return false;
        }
    }

    private BasicFileAttributes now() throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    }

    /** Fails if the path leads to another file now. */
    void requireSameFile() throws IOException {
        require(now());
    }

    /** Fails if these are the attributes of another file. That may have got the number of this one, so the kind counts too. */
    void require(BasicFileAttributes found) throws IOException {
        if (!Objects.equals(key, found.fileKey()) || !isOfType(found)) {
            throw new FileSystemException(path.toString(), null, "was replaced by another file");
        }
    }

    private boolean isOfType(BasicFileAttributes found) {
        return switch (type) {
            case FILE -> found.isRegularFile();
            case DIRECTORY -> found.isDirectory();
            case SYMLINK -> found.isSymbolicLink();
            default -> found.isOther();
        };
    }

    FileChannel channel() throws IOException {
        // Without the dot, a FIFO in place of the directory would wait for a writer.
        try (DirectoryStream<Path> directory = Files.newDirectoryStream(path.resolveSibling("."))) {
            return channelIn(directory);
        } catch (FileSystemException failure) {
            throw withPath(failure);
        }
    }

    /** The checks and the open go through one open directory. By the path, each could lead to another. */
    private FileChannel channelIn(DirectoryStream<Path> directory) throws IOException {
        try {
            requireIn(directory); // to open a FIFO in its place would wait for a writer
            FileChannel channel = directory instanceof SecureDirectoryStream<Path> secure
                    ? (FileChannel) secure.newByteChannel(path.getFileName(), Set.of(LinkOption.NOFOLLOW_LINKS))
                    : FileChannel.open(path, LinkOption.NOFOLLOW_LINKS);
            try {
                requireIn(directory);
                return channel;
            } catch (IOException replaced) {
                channel.close();
                throw replaced;
            }
        } catch (FileSystemException failure) {
            throw withPath(failure);
        }
    }

    /** Fails unless an open directory has this file under its name. Where the system can't tell, the path decides. */
    void requireIn(DirectoryStream<Path> directory) throws IOException {
        try {
            require(
                    directory instanceof SecureDirectoryStream<Path> secure
                            ? secure.getFileAttributeView(
                                            path.getFileName(), BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                                    .readAttributes()
                            : now());
        } catch (FileSystemException failure) {
            throw withPath(failure);
        }
    }

    /** An open directory names only the last part of the path. */
    private IOException withPath(FileSystemException failure) {
        IOException named = new FileSystemException(path.toString(), null, ErrorReporter.reason(failure));
        named.initCause(failure);
        return named;
    }

    byte[] bytesIn(DirectoryStream<Path> directory) throws IOException {
        try (InputStream in = bounded(channelIn(directory))) {
            return in.readAllBytes();
        }
    }

    @Override
    public InputStream open() throws IOException {
        return bounded(channel());
    }

    /** A stream that ends even if the file keeps growing: at the size that it has now. */
    private static InputStream bounded(FileChannel channel) throws IOException {
        long end;
        try {
            end = channel.size();
        } catch (IOException unreadable) {
            channel.close();
            throw unreadable;
        }
        return new InputStream() {
            private long count;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] into, int offset, int wanted) throws IOException {
                // Files in /proc are longer than their size, which stays the same.
                if (count >= end && channel.size() > end) {
                    return -1;
                }
                int most = count < end ? (int) Math.min(wanted, end - count) : wanted;
                int length = channel.read(ByteBuffer.wrap(into, offset, most));
                count += Math.max(0, length);
                return length;
            }

            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }
}
