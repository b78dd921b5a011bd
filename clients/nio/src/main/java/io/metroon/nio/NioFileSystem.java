package io.metroon.nio;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.files.OpenFiles;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.ClosedFileSystemException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.WatchService;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One client of a cluster, with all that is open through it. */
final class NioFileSystem extends FileSystem {
    private static final int LINKS_MAX = 40;

    private final MetroonFileSystemProvider provider;
    private final String authority;
    private final boolean readOnly;
    private final MetroonClient client;
    private final OpenFiles files;
    private final Set<Closeable> resources = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean open = new AtomicBoolean(true);
    private final ChannelLocks locks = new ChannelLocks();

    NioFileSystem(MetroonFileSystemProvider provider, String authority, boolean readOnly, MetroonClient client) {
        this.provider = provider;
        this.authority = authority;
        this.readOnly = readOnly;
        this.client = client;
        this.files = OpenFiles.over(
                client,
                OpenFiles.Settings.of(
                        "java.nio, process " + ProcessHandle.current().pid()));
    }

    String authority() {
        return authority;
    }

    MetroonClient client() {
        return client;
    }

    BlockingMetroonClient cluster() {
        return client.blocking();
    }

    OpenFiles files() {
        return files;
    }

    ChannelLocks locks() {
        return locks;
    }

    /** Calls the cluster about a path. */
    <T> T call(NioPath path, Function<MetroonPath, T> call) throws IOException {
        requireOpen();
        try {
            return call.apply(locate(path));
        } catch (MetroonException failure) {
            throw Failures.of(failure, path);
        }
    }

    /** The path without dots. As in Unix, {@code ..} behind a symlink leads to the parent of its target. */
    MetroonPath locate(NioPath path) {
        MetroonPath at = MetroonPath.ROOT;
        for (Octets name : path.names()) {
            if (name.equals(NioPath.DOT_DOT)) {
                at = real(at).parent();
            } else if (!name.equals(NioPath.DOT)) {
                at = at.resolve(name);
            }
        }
        return at;
    }

    /** The path without symlinks. */
    MetroonPath real(MetroonPath path) {
        Deque<Octets> ahead = new ArrayDeque<>(path.names());
        MetroonPath at = MetroonPath.ROOT;
        int links = 0;
        while (!ahead.isEmpty()) {
            Octets name = ahead.remove();
            MetroonPath next =
                    name.equals(NioPath.DOT) ? at : name.equals(NioPath.DOT_DOT) ? at.parent() : at.resolve(name);
            Octets target = target(next, !ahead.isEmpty() && !NioPath.DOT_DOT.equals(ahead.peek()));
            if (target == null) {
                at = next;
            } else if (++links > LINKS_MAX) {
                throw Failures.refusal(ErrorCode.ELOOP, path, "too many levels of symbolic links");
            } else {
                NioPath way = NioPath.ofBytes(this, target);
                at = way.absolute() ? MetroonPath.ROOT : at;
                new ArrayDeque<>(way.names()).descendingIterator().forEachRemaining(ahead::addFirst);
            }
        }
        return at;
    }

    /** A token may be limited to a directory, and see none of those above it. Then the answer for a name further down decides. */
    private @Nullable Octets target(MetroonPath path, boolean onTheWayDown) {
        try {
            return cluster().stat(path, false).target();
        } catch (RefusedException refused) {
            if (onTheWayDown && refused.isForbidden()) {
                return null;
            }
            throw refused;
        }
    }

    /** The attributes of an entry, with what this program has written and not yet sent. */
    Stat stat(NioPath path, boolean follow) throws IOException {
        return call(path, at -> {
            Stat stat = cluster().stat(at, follow);
            return at.isInSnapshot() ? stat : files.settle(stat);
        });
    }

    /** Changes attributes, behind the buffered writes. */
    void change(NioPath path, boolean follow, Attributes attributes) throws IOException {
        requireWritable();
        call(path, at -> {
            flush(at);
            return cluster().execute(new Operation.SetAttributes(at, follow, attributes, Precondition.NONE));
        });
    }

    /** Sends what is buffered for a file. */
    void flush(MetroonPath path) {
        if (channels().anyMatch(NioChannel::writes)) {
            find(path, true).ifPresent(stat -> files.flush(stat.inode()));
        }
    }

    /** Lets the channels that read at or below a path go on when it is moved or deleted. Writers have a handle already. */
    void keepReaders(MetroonPath path, boolean below) {
        List<Long> read = channels()
                .filter(channel -> !channel.writes())
                .map(NioChannel::inode)
                .toList();
        if (!read.isEmpty()) {
            find(path, false)
                    .ifPresent(stat -> read.stream()
                            .filter(inode -> inode == stat.inode() || (below && stat.type() != EntryType.FILE))
                            .forEach(files::keep));
        }
    }

    Optional<Stat> find(MetroonPath path, boolean follow) {
        try {
            return Optional.of(cluster().stat(path, follow));
        } catch (RefusedException refused) {
            if (refused.isNotFound()) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private Stream<NioChannel> channels() {
        return resources.stream().filter(NioChannel.class::isInstance).map(NioChannel.class::cast);
    }

    /** Closes it with the file system, unless it is {@linkplain #forget forgotten} before. */
    <T extends Closeable> T track(T resource) {
        resources.add(resource);
        return resource;
    }

    void forget(Closeable resource) {
        resources.remove(resource);
    }

    void requireOpen() {
        if (!isOpen()) {
            throw new ClosedFileSystemException();
        }
    }

    void requireWritable() {
        requireOpen();
        if (readOnly) {
            throw new ReadOnlyFileSystemException();
        }
    }

    @Override
    public void close() throws IOException {
        if (!open.getAndSet(false)) {
            return;
        }
        provider.forget(this);
        IOException first = null;
        try (client;
                files) {
            for (Closeable resource : resources) {
                try {
                    resource.close();
                } catch (IOException failure) {
                    first = first == null ? failure : first;
                }
            }
        } catch (MetroonException failure) {
            first = first == null ? Failures.of(failure, "/") : first;
        }
        if (first != null) {
            throw first;
        }
    }

    @Override
    public MetroonFileSystemProvider provider() {
        return provider;
    }

    @Override
    public boolean isOpen() {
        return open.get();
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    @Override
    public String getSeparator() {
        return "/";
    }

    @Override
    public Iterable<Path> getRootDirectories() {
        return List.of(getPath("/"));
    }

    @Override
    public Iterable<FileStore> getFileStores() {
        requireOpen();
        return List.of(new NioFileStore(this, MetroonPath.ROOT));
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
        return NamedAttributes.VIEWS;
    }

    @Override
    public NioPath getPath(String first, String... more) {
        return NioPath.parse(
                this,
                Stream.concat(Stream.of(first), Stream.of(more))
                        .filter(part -> !part.isEmpty())
                        .collect(Collectors.joining("/")));
    }

    /** The JDK's file system of modules matches the text of any path, with "/" as the separator on every platform. */
    @Override
    public PathMatcher getPathMatcher(String syntaxAndPattern) {
        return FileSystems.getFileSystem(URI.create("jrt:/")).getPathMatcher(syntaxAndPattern);
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
        return new Principals();
    }

    @Override
    public WatchService newWatchService() {
        requireOpen();
        return track(new NioWatchService(this));
    }
}
