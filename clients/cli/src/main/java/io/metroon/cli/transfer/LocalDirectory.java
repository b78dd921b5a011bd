package io.metroon.cli.transfer;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;

/**
 * An open directory that is being imported. Java reads an entry's attributes by its whole path, in which another user may have replaced a
 * directory by a symlink. So each entry is compared with the one that the open directory has, where the system can tell.
 */
final class LocalDirectory implements Closeable {
    private final DirectoryStream<Path> stream;

    /** Fails if another file has taken the name since the attributes were read. */
    @SuppressWarnings("StreamResourceLeak") // the stream is closed with the directory
    LocalDirectory(LocalEntry directory) throws IOException {
        directory.content().requireSameFile(); // to open a FIFO in its place would wait for a writer
        stream = Files.newDirectoryStream(directory.path());
        try {
            if (stream instanceof SecureDirectoryStream<Path> secure) {
                directory
                        .content()
                        .require(secure.getFileAttributeView(BasicFileAttributeView.class)
                                .readAttributes());
            }
        } catch (IOException replaced) {
            stream.close();
            throw replaced;
        }
    }

    /** Can be iterated once. */
    Iterable<Path> children() {
        return stream;
    }

    /** Reads the attributes of one of the {@link #children}. */
    LocalEntry read(Path child, OwnerNames owners) throws IOException {
        LocalEntry entry = LocalEntry.read(child, owners, LinkOption.NOFOLLOW_LINKS);
        entry.content().requireIn(stream);
        return entry;
    }

    /** The content of a file that {@link #read} has returned. */
    byte[] bytes(LocalEntry file) throws IOException {
        return file.content().bytesIn(stream);
    }

    @Override
    public void close() throws IOException {
        stream.close();
    }
}
