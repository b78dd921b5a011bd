package io.metroon.nio;

import io.metroon.client.Entry;
import io.metroon.client.ErrorCode;
import io.metroon.client.Listing;
import io.metroon.client.MetroonException;
import java.io.IOException;
import java.nio.file.ClosedDirectoryStreamException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entries of a directory, fetched page by page. */
final class NioDirectoryStream implements DirectoryStream<Path> {
    private final NioPath directory;
    private final Filter<? super Path> filter;
    private final Iterator<Entry> entries;
    private volatile boolean closed;
    private boolean iterated;
    private @Nullable Path next;

    NioDirectoryStream(NioPath directory, Filter<? super Path> filter) throws IOException {
        this.directory = directory;
        this.filter = Objects.requireNonNull(filter);
        try {
            entries = directory.fileSystem().call(directory, path -> {
                Iterator<Entry> listed = directory
                        .fileSystem()
                        .cluster()
                        .entries(path, Listing.FIRST)
                        .iterator();
                // Fetches the first page, so that the open fails if there is none.
                boolean unused = listed.hasNext();
                return listed;
            });
        } catch (FileSystemException failure) {
            throw Failures.code(failure.getCause()) == ErrorCode.ENOTDIR
                    ? new NotDirectoryException(directory.toString())
                    : failure;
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
            while (next == null && !closed && entries.hasNext()) {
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
}
