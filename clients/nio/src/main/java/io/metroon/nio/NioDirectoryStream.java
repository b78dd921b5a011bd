package io.metroon.nio;

import io.metroon.client.Entry;
import io.metroon.client.ErrorCode;
import io.metroon.client.Interrupts;
import io.metroon.client.Listing;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Stat;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.ClosedDirectoryStreamException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a directory, fetched page by page. Calls with a relative path are anchored to the directory's inode. So they fail if it has been moved, and
 * never reach what has taken its place.
 */
final class NioDirectoryStream implements SecureDirectoryStream<Path> {
    private final MetroonPath anchored;
    private final NioPath directory;
    private final Filter<? super Path> filter;
    private final Iterator<Entry> entries;
    private volatile boolean closed;
    private boolean iterated;
    private @Nullable Path next;

    /** {@code directory} is how the entries show {@code located}. */
    NioDirectoryStream(NioPath directory, NioPath located, boolean follow, Filter<? super Path> filter)
            throws IOException {
        this.directory = directory;
        this.filter = Objects.requireNonNull(filter);
        try {
            anchored = located.fileSystem().call(located, path -> anchor(located.fileSystem(), path, follow));
            MetroonPath found = anchored;
            entries = directory.fileSystem().call(located, path -> {
                Iterator<Entry> listed = directory
                        .fileSystem()
                        .cluster()
                        .entries(found, Listing.FIRST)
                        .iterator();
                // Fetches the first page, so that the open fails if there is none.
                boolean unused = listed.hasNext();
                return listed;
            });
        } catch (FileSystemException failure) {
            throw switch (Failures.code(failure.getCause())) {
                case ENOTDIR -> new NotDirectoryException(directory.toString());
                case ESTALE -> new NoSuchFileException(directory.toString());
                default -> failure;
            };
        }
    }

    @Override
    public synchronized Iterator<Path> iterator() {
        if (closed || iterated) {
            throw new IllegalStateException(closed ? "the stream is closed" : "the stream has one iterator");
        }
        iterated = true;
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return advance();
            }

            @Override
            public Path next() {
                return take();
            }
        };
    }

    private synchronized boolean advance() {
        if (!closed && !directory.fileSystem().isOpen()) {
            throw new ClosedDirectoryStreamException();
        }
        try {
            while (next == null && !closed && Interrupts.deferred(entries::hasNext)) {
                Path entry = directory.child(entries.next().name());
                next = filter.accept(entry) ? entry : null;
            }
        } catch (MetroonException failure) {
            throw new DirectoryIteratorException(Failures.of(failure, directory));
        } catch (IOException failure) {
            throw new DirectoryIteratorException(failure);
        }
        return next != null;
    }

    private synchronized Path take() {
        if (!advance() || next == null) {
            throw new NoSuchElementException();
        }
        Path entry = next;
        next = null;
        return entry;
    }

    @Override
    public void close() {
        closed = true;
    }

    private static MetroonPath anchor(NioFileSystem fileSystem, MetroonPath path, boolean follow) {
        Stat stat = fileSystem.cluster().stat(path, false);
        if (stat.isSymlink() && follow) {
            return anchor(fileSystem, fileSystem.real(path), false);
        } else if (!stat.isDirectory()) {
            throw Failures.refusal(ErrorCode.ENOTDIR, path, "not a directory");
        }
        return path.isInSnapshot() ? path : path.ofInode(stat.inode());
    }

    private NioPath below(Path path) {
        NioPath own = NioPath.of(path);
        if (closed) {
            throw new ClosedDirectoryStreamException();
        }
        return own.absolute() ? own : new NioPath(directory.fileSystem(), false, own.names(), anchored);
    }

    @Override
    public SecureDirectoryStream<Path> newDirectoryStream(Path path, LinkOption... options) throws IOException {
        return new NioDirectoryStream(
                directory.resolve(path), below(path), MetroonFileSystemProvider.follows(options), entry -> true);
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return Files.newByteChannel(below(path), options, attributes);
    }

    @Override
    public void deleteFile(Path path) throws IOException {
        delete(below(path), false);
    }

    @Override
    public void deleteDirectory(Path path) throws IOException {
        delete(below(path), true);
    }

    private static void delete(NioPath path, boolean directory) throws IOException {
        path.requireOwnName();
        if (path.names().isEmpty() || path.fileSystem().stat(path, false).isDirectory() != directory) {
            throw new FileSystemException(path.toString(), null, "it is no " + (directory ? "subdirectory" : "file"));
        }
        Files.delete(path);
    }

    @Override
    public void move(Path from, SecureDirectoryStream<Path> target, Path to) throws IOException {
        if (!(Objects.requireNonNull(target) instanceof NioDirectoryStream own)) {
            throw new ProviderMismatchException();
        }
        Files.move(below(from), own.below(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(Class<V> type) {
        return getFileAttributeView(directory.fileSystem().getPath(""), type);
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return Files.getFileAttributeView(below(path), type, options);
    }
}
