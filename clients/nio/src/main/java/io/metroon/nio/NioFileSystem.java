package io.metroon.nio;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.Interrupts;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.RealPaths;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.Transaction;
import io.metroon.files.Fence;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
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
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One client of a cluster, with all that is open through it. */
final class NioFileSystem extends FileSystem {

    private static final Duration URI_TIMEOUT = Duration.ofSeconds(5);

    private final MetroonFileSystemProvider provider;
    private final String authority;
    private final boolean readOnly;
    private final MetroonClient client;
    private final OpenFiles files;
    private final Set<Closeable> resources = ConcurrentHashMap.newKeySet();
    /** The channels that only read, held weakly: programs forget to close them. */
    private final Set<NioChannel> readers = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final AtomicBoolean open = new AtomicBoolean(true);
    private final ChannelLocks locks = new ChannelLocks();
    private final WatchStreams watches;

    NioFileSystem(MetroonFileSystemProvider provider, String authority, boolean readOnly, MetroonClient client) {
        this.provider = provider;
        this.authority = authority;
        this.readOnly = readOnly;
        this.client = client;
        this.files = OpenFiles.over(
                client,
                OpenFiles.Settings.of(
                        "java.nio, process " + ProcessHandle.current().pid()));
        files.flushAtExit();
        watches = new WatchStreams(client);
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

    WatchStreams watches() {
        return watches;
    }

    /** Calls the cluster about a path. As on a local disk, an interrupt doesn't end the call. */
    <T> T call(NioPath path, Function<MetroonPath, T> call) throws IOException {
        requireOpen();
        try {
            return Interrupts.deferred(() -> call.apply(locate(path)));
        } catch (MetroonException failure) {
            throw Failures.of(failure, path);
        }
    }

    /** The path without dots. As in Unix, {@code ..} behind a symlink leads to the parent of its target. */
    MetroonPath locate(NioPath path) {
        MetroonPath at = path.base();
        for (Iterator<Octets> names = path.names().iterator(); names.hasNext(); ) {
            Octets name = names.next();
            if (name.equals(NioPath.DOT_DOT)) {
                at = realDirectory(at).parent();
            } else if (!name.equals(NioPath.DOT)) {
                at = at.resolve(name);
            } else if (!names.hasNext() && !at.equals(path.base())) {
                at = realDirectory(at);
            }
        }
        return at;
    }

    private MetroonPath realDirectory(MetroonPath path) {
        if (!path.isRoot() && !cluster().stat(path).isDirectory()) {
            throw Failures.refusal(ErrorCode.ENOTDIR, path, "not a directory");
        }
        return real(path);
    }

    /** For a URI, which programs also make for the message about an outage: false if the cluster doesn't tell soon. */
    boolean isKnownDirectory(NioPath path) {
        try {
            return isOpen()
                    && call(
                            path.normalize(),
                            at -> client.within(URI_TIMEOUT).blocking().stat(at).isDirectory());
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Makes changes together or not at all, unless a lock is lost. */
    void commit(NioPath path, Function<MetroonPath, List<Operation>> changes) throws IOException {
        requireWritable();
        call(path, at -> {
            List<Operation> all = changes.apply(at);
            Optional<Fence> fence = locks.fence();
            if (fence.isPresent()) {
                fence.get().commit(all);
            } else if (all.size() == 1) {
                Outcome.Done unused = cluster().execute(all.get(0));
            } else {
                Transaction together = cluster().transaction();
                all.forEach(together::add);
                var unused = together.commit();
            }
            return at;
        });
    }

    /** Opens a file for writing, unless a lock is lost. */
    OpenFile open(MetroonPath path, OpenOptions how) {
        return locks.fence().map(fence -> fence.open(path, how)).orElseGet(() -> files.open(path, how));
    }

    /** The path without symlinks. */
    MetroonPath real(MetroonPath path) {
        return RealPaths.of(cluster(), path);
    }

    /** The attributes of an entry, with what this program has written and not yet sent. */
    Stat stat(NioPath path, boolean follow) throws IOException {
        return call(path, at -> {
            Stat stat = cluster().stat(at, follow);
            return stat.isInSnapshot() ? stat : files.settle(stat);
        });
    }

    /** Changes attributes, behind the buffered writes. */
    void change(NioPath path, boolean follow, Attributes attributes) throws IOException {
        commit(path, at -> {
            flush(at);
            return List.of(new Operation.SetAttributes(at, follow, attributes, Precondition.NONE));
        });
    }

    /** Sends what is buffered for a file. */
    void flush(MetroonPath path) {
        if (resources.stream().anyMatch(NioChannel.class::isInstance)) {
            find(path, true).ifPresent(stat -> files.flush(stat.inode()));
        }
    }

    /** Lets the channels that read at or below a path go on when it is moved or deleted. Writers have a handle already. */
    void keepReaders(MetroonPath path, boolean below) {
        List<Long> read = readers().stream().map(NioChannel::inode).toList();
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

    private List<NioChannel> readers() {
        return List.copyOf(readers);
    }

    /** Closes it with the file system, unless it is {@linkplain #forget forgotten} before. */
    <T extends Closeable> T track(T resource) {
        if (resource instanceof NioChannel channel && !channel.writes()) {
            readers.add(channel);
        } else {
            resources.add(resource);
        }
        return resource;
    }

    void forget(Closeable resource) {
        resources.remove(resource);
        if (resource instanceof NioChannel channel) {
            readers.remove(channel);
        }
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
        Optional<IOException> failure = Interrupts.deferred(this::closeAll);
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /** Returns the first failure. */
    private Optional<IOException> closeAll() {
        IOException first = null;
        resources.addAll(readers());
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
        return Optional.ofNullable(first);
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
