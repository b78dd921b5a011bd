package io.metroon.nio;

import io.metroon.client.ConnectionSettings;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.Stat;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotLinkException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.nio.file.spi.FileSystemProvider;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves URIs such as {@code metroon://node1:8420,node2:8420/path}. The service loader finds it. There is one file system for each authority.
 * {@link #getPath} makes it if necessary; {@link #newFileSystem(URI, Map)} makes it with settings.
 */
public final class MetroonFileSystemProvider extends FileSystemProvider {
    static final String SCHEME = "metroon";

    private final Map<String, NioFileSystem> fileSystems = new HashMap<>();

    /** For the service loader. */
    public MetroonFileSystemProvider() {}

    static boolean follows(LinkOption... options) {
        return !List.of(options).contains(LinkOption.NOFOLLOW_LINKS);
    }

    private static String authority(URI uri) {
        if (!SCHEME.equalsIgnoreCase(uri.getScheme())
                || uri.isOpaque()
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw new IllegalArgumentException(
                    "the URI must be like metroon://host:8420/path, with ? and # percent-encoded");
        }
        return Objects.requireNonNullElse(uri.getRawAuthority(), "");
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public synchronized FileSystem newFileSystem(URI uri, Map<String, ?> settings) {
        if (fileSystems.containsKey(authority(uri))) {
            throw new FileSystemAlreadyExistsException(uri.toString());
        }
        return open(authority(uri), settings);
    }

    private synchronized NioFileSystem open(String authority, Map<String, ?> settings) {
        return fileSystems.computeIfAbsent(
                authority,
                none -> new NioFileSystem(
                        this,
                        authority,
                        ConnectionSettings.flag(settings, "readOnly", false),
                        Connection.open(authority, settings, System.getenv())));
    }

    synchronized void forget(NioFileSystem closed) {
        fileSystems.remove(closed.authority(), closed);
    }

    @Override
    public synchronized FileSystem getFileSystem(URI uri) {
        NioFileSystem known = fileSystems.get(authority(uri));
        if (known == null) {
            throw new FileSystemNotFoundException(uri.toString());
        }
        return known;
    }

    @Override
    public Path getPath(URI uri) {
        return NioPath.ofEncoded(
                open(authority(uri), Map.of()),
                "/" + URI.create(uri.toASCIIString()).getRawPath());
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        return NioChannel.open(NioPath.of(path), options, attributes);
    }

    @Override
    public AsynchronousFileChannel newAsynchronousFileChannel(
            Path path,
            Set<? extends OpenOption> options,
            @Nullable ExecutorService executor,
            FileAttribute<?>... attributes)
            throws IOException {
        return new NioAsynchronousChannel(NioPath.of(path), options, executor, attributes);
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        // Files.readAllBytes comes here too, and can shield only the JDK's own channels from interrupts.
        return NioChannel.open(NioPath.of(path), options, attributes).uninterruptible();
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path directory, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        return new NioDirectoryStream(NioPath.of(directory), NioPath.of(directory), true, filter);
    }

    private static void execute(Path path, Function<MetroonPath, Operation> operation) throws IOException {
        NioPath own = NioPath.of(path);
        own.fileSystem().commit(own, at -> List.of(operation.apply(at)));
    }

    private static Stat stat(Path path, boolean follow) throws IOException {
        NioPath own = NioPath.of(path);
        return own.fileSystem().stat(own, follow);
    }

    @Override
    public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        execute(directory, path -> Operation.Create.directory(path).with(NioAttributes.initial(attributes)));
    }

    @Override
    public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes) throws IOException {
        if (attributes.length > 0) {
            throw new UnsupportedOperationException("a symbolic link is created without attributes");
        }
        execute(link, path -> Operation.Create.symlink(path, NioPath.of(target).bytes()));
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        if (!NioPath.of(link).fileSystem().equals(NioPath.of(existing).fileSystem())) {
            throw new FileSystemException(link.toString(), existing.toString(), "they are in two file systems");
        }
        try {
            execute(
                    link,
                    path -> new Operation.Link(NioPath.of(link).fileSystem().locate(NioPath.of(existing)), path));
        } catch (NoSuchFileException missing) {
            IOException both = new NoSuchFileException(link.toString(), existing.toString(), null);
            both.initCause(missing.getCause());
            throw both;
        }
    }

    @Override
    public Path readSymbolicLink(Path link) throws IOException {
        Octets target = stat(link, false).target();
        if (target == null) {
            throw new NotLinkException(link.toString());
        }
        return NioPath.ofBytes(NioPath.of(link).fileSystem(), target);
    }

    @Override
    public void delete(Path path) throws IOException {
        NioPath.of(path).requireOwnName();
        execute(path, at -> {
            NioPath.of(path).fileSystem().keepReaders(at, false);
            return new Operation.Delete(at, false, Precondition.NONE);
        });
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        Transfer.of(from, to, options).copy();
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        Transfer.of(from, to, options).move();
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        if (one.equals(other)) {
            return true;
        }
        if (!(Objects.requireNonNull(other) instanceof NioPath second) || !(one instanceof NioPath first)) {
            return false;
        }
        try {
            return SameFile.is(first, stat(first, true), second, stat(second, true));
        } catch (NoSuchFileException missing) {
            if (one.getFileSystem().equals(other.getFileSystem())) {
                throw missing;
            }
            return false;
        }
    }

    @Override
    public boolean isHidden(Path path) {
        NioPath.of(path).fileSystem().requireOpen();
        return String.valueOf(NioPath.of(path).getFileName()).startsWith(".");
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        NioPath own = NioPath.of(path);
        MetroonPath real = own.fileSystem().call(own, own.fileSystem()::real);
        return new NioFileStore(own.fileSystem(), stat(path, true).isDirectory() ? real : real.parent());
    }

    /** Asks the cluster, which knows access control lists and the limits of the token. */
    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        Stat stat = stat(path, true);
        List<AccessMode> wanted = List.of(modes);
        NioPath own = NioPath.of(path);
        boolean writes = wanted.contains(AccessMode.WRITE);
        boolean executes = wanted.contains(AccessMode.EXECUTE);
        // Not even a superuser executes a file without any such bit.
        if ((writes && own.fileSystem().isReadOnly())
                || (executes && !stat.isDirectory() && (stat.mode() & 0111) == 0)) {
            throw new AccessDeniedException(path.toString());
        }
        String rights = (wanted.contains(AccessMode.READ) ? "r" : "-") + (writes ? "w" : "-") + (executes ? "x" : "-");
        if (!wanted.isEmpty()
                && !own.fileSystem()
                        .call(own, at -> own.fileSystem().cluster().webHdfs().allows(at, rights))) {
            throw new AccessDeniedException(path.toString());
        }
    }

    @Override
    public <V extends FileAttributeView> @Nullable V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        NioPath own = NioPath.of(path);
        own.fileSystem().requireOpen();
        if (type.equals(UserDefinedFileAttributeView.class)) {
            return type.cast(new UserView(own, follows(options)));
        }
        String name = Map.of(
                        BasicFileAttributeView.class,
                        "basic",
                        FileOwnerAttributeView.class,
                        "owner",
                        PosixFileAttributeView.class,
                        "posix")
                .get(type);
        return name == null ? null : type.cast(new PosixView(name, own, follows(options)));
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        if (!type.isAssignableFrom(NioAttributes.class)) {
            throw new UnsupportedOperationException("there are no " + type.getSimpleName());
        }
        return type.cast(new NioAttributes(stat(path, follows(options))));
    }

    @Override
    public Map<String, @Nullable Object> readAttributes(Path path, String attributes, LinkOption... options)
            throws IOException {
        return NamedAttributes.parse(NioPath.of(path), follows(options), attributes)
                .read();
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) throws IOException {
        NamedAttributes.parse(NioPath.of(path), follows(options), attribute).write(value);
    }
}
