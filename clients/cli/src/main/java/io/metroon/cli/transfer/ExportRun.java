package io.metroon.cli.transfer;

import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.LocalPaths;
import io.metroon.cli.console.LocalTrees;
import io.metroon.cli.console.Progress;
import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.TreeWalk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One export. Fetches several files at a time, and sets the attributes of a directory when everything below it is
 * complete. Files that exist with the right size and time are not fetched again, so that a second run continues an
 * interrupted one. Further names of a file wait until its first name is complete.
 */
final class ExportRun implements AutoCloseable {
    private static final int FETCHES_MAX = 64;

    /** Larger files are streamed to disk. */
    private static final long WHOLE_BYTES_MAX = 64 << 10;

    /** If a write fails with less free space than this, the disk is full and the run ends. */
    private static final long ROOM_MIN = 1 << 20;

    private static final int LINKS_WAITING_MAX = 10_000;

    private final MetroonClient client;
    private final TransferStats tally;
    private final Progress progress;
    private final LocalWriter writer;
    private final ExportTarget target;
    private final OutputStream absent;
    private final Semaphore places = new Semaphore(FETCHES_MAX);
    private final AtomicReference<@Nullable RuntimeException> fatal = new AtomicReference<>();

    private final LinkTable<Long, Path> linked = new LinkTable<>(LinkTable.BYTES_MAX);
    private final List<Link> links = new ArrayList<>();

    /** The open directories whose listing was refused. What an earlier run has put there may still be in the source. */
    private final Set<MetroonPath> unlisted = new HashSet<>();

    /** A further name of a file. */
    private record Link(Stat stat, Path first, Path path) {}

    /**
     * A directory that is being exported.
     *
     * @param earlier the names that an earlier run has left in it, without those that this run has met. Only these are kept or
     *     replaced: on a disk that ignores case, a path also leads to an entry of another name
     */
    private record Open(Stat stat, Path path, Set<Octets> earlier) {}

    /** A directory below which everything was requested. Its attributes are set last. */
    private record Ended(Stat stat, Path path) {}

    ExportRun(MetroonClient client, TransferStats tally, Progress progress, LocalWriter writer, ExportTarget target)
            throws IOException {
        this.client = client;
        this.tally = tally;
        this.progress = progress;
        this.writer = writer;
        this.target = target;
        this.absent = target.absentList();
    }

    /**
     * Exports everything below a directory. Sets the attributes of the directory itself last, and only if nothing
     * failed.
     *
     * @throws IOException if the local disk is full or broken; failures of single entries are counted
     */
    void run(Stat source) throws IOException {
        Deque<Open> open = new ArrayDeque<>();
        List<Ended> ended = new ArrayList<>();
        open.push(new Open(source, target.path(), target.isContinued() ? names(target.path()) : new HashSet<>()));
        tally.one(Count.DIRECTORIES);
        TreeWalk walk = new TreeWalk(client, source);
        walk.onUnlisted((directory, refused) -> {
            unlisted.add(directory);
            tally.fail(directory + ": " + ErrorReporter.sentence(refused));
        });
        while (walk.hasNext()) {
            Stat stat = walk.next();
            while (open.size() > walk.depth()) {
                ended.add(end(open.pop()));
            }
            if (walk.isLoop()) {
                tally.fail(stat.path() + ": this directory contains itself; the namespace is damaged");
            }
            try {
                take(stat, open);
            } catch (IOException unwritable) {
                fail(unwritable);
                walk.skip();
            }
            progress.advance(1);
            throwFatal();
        }
        while (!open.isEmpty()) {
            ended.add(end(open.pop()));
        }
        link();
        Ended top = ended.remove(ended.size() - 1);
        ended.forEach(this::attributes);
        if (tally.isComplete()) {
            finish(top);
        }
    }

    /** Syncs first, which may take long: with its own attributes, the directory can no longer be continued. */
    private void finish(Ended top) {
        try {
            absent.flush();
            target.sync();
            writer.attributes(top.path(), top.stat());
        } catch (IOException unwritable) {
            fail(unwritable);
        }
    }

    /** Exports an entry of the innermost open directory. A directory is then the innermost. */
    private void take(Stat stat, Deque<Open> open) throws IOException {
        Octets name = stat.path().name();
        Path path = LocalPaths.child(open.element().path(), name);
        boolean earlier = open.element().earlier().remove(name);
        if (stat.isDirectory()) {
            open.push(new Open(stat, path, directory(path, earlier)));
            tally.one(Count.DIRECTORIES);
        } else {
            entry(stat, path, earlier);
        }
    }

    /** Creates a directory, or keeps that of the earlier run. Returns the names in it. */
    private Set<Octets> directory(Path path, boolean earlier) throws IOException {
        if (earlier && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            writer.restrict(path);
            return names(path);
        }
        if (earlier) {
            LocalTrees.delete(path);
        }
        writer.directory(path);
        return new HashSet<>();
    }

    private static Set<Octets> names(Path directory) throws IOException {
        Set<Octets> names = new HashSet<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            children.forEach(child -> names.add(LocalPaths.name(child)));
        } catch (DirectoryIteratorException unreadable) {
            throw new IOException(ErrorReporter.sentence(unreadable), unreadable);
        }
        return names;
    }

    private Ended end(Open directory) {
        if (!unlisted.remove(directory.stat().path())) {
            for (Octets name : directory.earlier()) {
                tally.leaveOver(
                        target.readable(LocalPaths.child(directory.path(), name).toString()));
            }
        }
        return new Ended(directory.stat(), directory.path());
    }

    private void attributes(Ended directory) {
        try {
            writer.attributes(directory.path(), directory.stat());
        } catch (IOException refused) {
            fail(refused);
        }
    }

    /** Exports anything but a directory. */
    private void entry(Stat stat, Path path, boolean earlier) throws IOException {
        boolean several = stat.nlink() > 1;
        Path first = several ? linked.meet(stat.inode()) : null;
        boolean kept = earlier && !target.isMixed() && first == null && isSame(stat, path);
        if (earlier && !kept) {
            LocalTrees.delete(path);
        }
        if (first != null) {
            links.add(new Link(stat, first, path));
        } else if (kept) {
            tally.one(Count.RESUMED);
            writer.attributes(path, stat); // they may have changed since
        } else if (!create(stat, path)) {
            tally.skip(stat.path().toString());
            return;
        }
        if (several
                && first == null
                && !linked.remember(
                        stat.inode(), path, stat.nlink(), path.toString().length())) {
            tally.one(Count.HARD_LINKS_NOT_KEPT);
        }
        tally.entry(stat.type());
        tally.add(Count.HARD_LINKS, several ? 1 : 0);
        if (stat.contentAbsent()) {
            tally.one(Count.WITHOUT_CONTENT);
            absent.write((stat.path().encoded() + "\n").getBytes(StandardCharsets.US_ASCII));
        }
        if (links.size() >= LINKS_WAITING_MAX) {
            link();
        }
    }

    /** Returns false if such an entry can't be created. */
    private boolean create(Stat stat, Path path) throws IOException {
        switch (stat.type()) {
            case DIRECTORY -> writer.directory(path);
            case SYMLINK -> symlink(stat, path);
            case FILE -> file(stat, path);
            case FIFO, SOCKET, BLOCK_DEVICE, CHARACTER_DEVICE -> {
                if (!writer.special(path, stat)) {
                    return false;
                }
                writer.attributes(path, stat);
            }
        }
        return true;
    }

    /** Waits for the fetches in flight, and then creates the further names. */
    private void link() {
        settle();
        throwFatal();
        for (Link link : links) {
            try {
                link(link);
            } catch (IOException unwritable) {
                fail(unwritable);
            }
        }
        links.clear();
    }

    private void link(Link link) throws IOException {
        try {
            Files.createLink(link.path(), link.first());
        } catch (FileSystemException refused) {
            if (refused instanceof NoSuchFileException
                    || refused instanceof FileAlreadyExistsException
                    || link.stat().type().isSpecial()) {
                throw refused;
            }
            // Some file systems have no hard links.
            tally.one(Count.HARD_LINKS_NOT_KEPT);
            boolean unused = create(link.stat(), link.path());
            settle();
        }
    }

    private void symlink(Stat stat, Path path) throws IOException {

        if (stat.target() != null) {
            writer.symlink(path, stat.target());
            writer.attributes(path, stat);
        }
    }

    private void file(Stat stat, Path path) throws IOException {
        if (stat.contentAbsent() || stat.size() == 0) {
            write(stat, path, new byte[0]);
        } else if (stat.holeBytes() > 0) {
            fetchSparse(stat, path);
        } else {
            fetch(stat, path);
        }
    }

    /** Whether a local file has content that need not be fetched again. */
    private static boolean isSame(Stat stat, Path path) throws IOException {
        return stat.type() == EntryType.FILE
                && !stat.contentAbsent()
                && stat.size() > 0
                && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && Files.size(path) == stat.size()
                && (int) Files.getAttribute(path, "unix:nlink") <= stat.nlink()
                && Files.getLastModifiedTime(path).toInstant().equals(stat.mtime());
    }

    private void fetch(Stat stat, Path path) throws IOException {
        if (stat.size() > WHOLE_BYTES_MAX) {
            fetchStream(stat, path);
            return;
        }
        places.acquireUninterruptibly();
        ByteArrayOutputStream content = new ByteArrayOutputStream((int) stat.size());
        CompletableFuture<Void> unused = client.getContent(stat, content)
                .thenAccept(bytes -> received(stat, path, content.toByteArray()))
                .exceptionally(failure -> failed(stat.path(), failure))
                .thenRun(places::release);
    }

    private void fetchSparse(Stat stat, Path path) throws IOException {
        long bytes;
        try (FileChannel out = writer.channel(path)) {
            bytes = SparseExport.copy(client.blocking(), stat, out);
        } catch (RefusedException refused) {
            tally.fail(stat.path() + ": " + ErrorReporter.sentence(refused));
            return;
        }
        received(stat, path, bytes);
    }

    private void fetchStream(Stat stat, Path path) throws IOException {
        OutputStream out = writer.file(path);
        places.acquireUninterruptibly();
        CompletableFuture<Void> unused = client.getContent(stat, out)
                .whenComplete((bytes, failure) -> close(out))
                .thenAccept(bytes -> received(stat, path, bytes))
                .exceptionally(failure -> failed(stat.path(), failure))
                .thenRun(places::release);
    }

    /** A file whose close fails must not get its mtime, or the next run would keep it. */
    private static void close(OutputStream out) {
        try {
            out.close();
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    private void received(Stat stat, Path path, long bytes) {
        try {
            writer.attributes(path, stat);
            tally.add(Count.BYTES, bytes);
        } catch (IOException unwritable) {
            fail(unwritable);
        }
    }

    private void received(Stat stat, Path path, byte[] content) {
        try {
            write(stat, path, content);
            tally.add(Count.BYTES, content.length);
        } catch (IOException unwritable) {
            fail(unwritable);
        }
    }

    private void write(Stat stat, Path path, byte[] content) throws IOException {
        try (OutputStream out = writer.file(path)) {
            out.write(content);
        }
        writer.attributes(path, stat);
    }

    private @Nullable Void failed(MetroonPath path, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        switch (cause) {
            case RefusedException refused -> tally.fail(path + ": " + ErrorReporter.sentence(refused));
            case UncheckedIOException unwritable -> fail(Objects.requireNonNull(unwritable.getCause()));
            case MetroonException unavailable -> fatal.set(unavailable);
            case null, default -> fatal.set(new IllegalStateException(cause));
        }
        return null;
    }

    /** Counts an entry that can't be written. If the disk is full, ends the run, which can be continued later. */
    private void fail(IOException unwritable) {
        String sentence = target.readable(ErrorReporter.sentence(unwritable));
        tally.fail(sentence);
        try {
            long room = Files.getFileStore(target.path()).getUsableSpace();
            if (room < ROOM_MIN) {
                fatal.set(new UncheckedIOException(
                        new IOException(sentence + "; the disk has " + (room >> 10) + " KiB left")));
            }
        } catch (IOException unknown) {
            // Then count only this entry.
            return;
        }
    }

    private void throwFatal() {
        RuntimeException failure = fatal.get();
        if (failure != null) {
            throw failure;
        }
    }

    /** Waits for the fetches in flight. */
    private void settle() {
        places.acquireUninterruptibly(FETCHES_MAX);
        places.release(FETCHES_MAX);
    }

    /** Returns when nothing writes to the directory any more. */
    @Override
    public void close() throws IOException {
        settle();
        absent.close();
    }
}
