package io.metroon.nio;

import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.ProviderMismatchException;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A path as in Unix. It keeps names as bytes, so that a listed name that is not UTF-8 still leads to its entry.
 *
 * @param base where the names begin: the root, except within the calls of a {@link NioDirectoryStream}
 */
record NioPath(NioFileSystem fileSystem, boolean absolute, List<Octets> names, MetroonPath base) implements Path {
    static final Octets DOT = Octets.of(".");
    static final Octets DOT_DOT = Octets.of("..");

    NioPath(NioFileSystem fileSystem, boolean absolute, List<Octets> names) {
        this(fileSystem, absolute, names, MetroonPath.ROOT);
    }

    static NioPath parse(NioFileSystem fileSystem, String text) {
        if (text.indexOf(0) >= 0 || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new InvalidPathException(text, "a path has no NUL and no unpaired surrogate");
        }
        return new NioPath(
                fileSystem, text.startsWith("/"), split(text).map(Octets::of).toList());
    }

    static NioPath ofEncoded(NioFileSystem fileSystem, String text) {
        return new NioPath(
                fileSystem,
                text.startsWith("/"),
                split(text).map(Octets::ofEncoded).toList());
    }

    /** The target of a symlink. */
    static NioPath ofBytes(NioFileSystem fileSystem, Octets bytes) {
        return ofEncoded(fileSystem, bytes.encoded().replace("%2F", "/"));
    }

    private static Stream<String> split(String text) {
        return Stream.of(text.split("/", -1)).filter(name -> !name.isEmpty());
    }

    static NioPath of(Path path) {
        if (Objects.requireNonNull(path) instanceof NioPath own) {
            return own;
        }
        throw new ProviderMismatchException(path + " is no path of Metroon");
    }

    Octets bytes() {
        return Octets.ofEncoded(join(Octets::encoded));
    }

    private String join(Function<Octets, String> text) {
        return names.stream().map(text).collect(Collectors.joining("/", absolute ? "/" : "", ""));
    }

    private boolean isEmpty() {
        return !absolute && names.isEmpty();
    }

    private NioPath with(boolean fromRoot, List<Octets> others) {
        return new NioPath(fileSystem, fromRoot, List.copyOf(others));
    }

    /** As in Unix, an entry can't be deleted or moved by a path that ends with a dot or two. */
    void requireOwnName() throws IOException {
        if (endsWithDots()) {
            Stat unused = fileSystem.stat(this, false);
            throw new FileSystemException(toString(), null, "the path ends with . or ..");
        }
    }

    private boolean endsWithDots() {
        return !names.isEmpty() && List.of(DOT, DOT_DOT).contains(names.get(names.size() - 1));
    }

    NioPath child(Octets name) {
        return resolve(with(false, List.of(name)));
    }

    @Override
    public NioFileSystem getFileSystem() {
        return fileSystem;
    }

    @Override
    public boolean isAbsolute() {
        return absolute;
    }

    @Override
    public @Nullable Path getRoot() {
        return absolute ? with(true, List.of()) : null;
    }

    @Override
    public @Nullable Path getFileName() {
        return getNameCount() == 0 ? null : getName(getNameCount() - 1);
    }

    @Override
    public @Nullable Path getParent() {
        return names.size() < (absolute ? 1 : 2) ? null : with(absolute, names.subList(0, names.size() - 1));
    }

    @Override
    public int getNameCount() {
        return isEmpty() ? 1 : names.size();
    }

    @Override
    public Path getName(int index) {
        return subpath(index, index + 1);
    }

    @Override
    public Path subpath(int begin, int end) {
        if (begin < 0 || end <= begin || end > getNameCount()) {
            throw new IllegalArgumentException(this + " has no names " + begin + " to " + end);
        }
        return isEmpty() ? this : with(false, names.subList(begin, end));
    }

    @Override
    public boolean startsWith(Path other) {
        return Objects.requireNonNull(other) instanceof NioPath start
                && start.names.size() <= names.size()
                && start.equals(start.isEmpty() ? this : with(absolute, names.subList(0, start.names.size())));
    }

    @Override
    public boolean endsWith(Path other) {
        return Objects.requireNonNull(other) instanceof NioPath end
                && end.names.size() <= names.size()
                && end.equals(
                        end.absolute || end.isEmpty()
                                ? this
                                : with(false, names.subList(names.size() - end.names.size(), names.size())));
    }

    @Override
    public NioPath normalize() {
        List<Octets> kept = new ArrayList<>();
        for (Octets name : names) {
            if (name.equals(DOT_DOT)
                    && !kept.isEmpty()
                    && !kept.get(kept.size() - 1).equals(DOT_DOT)) {
                kept.remove(kept.size() - 1);
            } else if (!name.equals(DOT) && !(absolute && name.equals(DOT_DOT))) {
                kept.add(name);
            }
        }
        return with(absolute, kept);
    }

    @Override
    public NioPath resolve(Path other) {
        NioPath below = of(other);
        return below.absolute
                ? below
                : with(
                        absolute,
                        Stream.concat(names.stream(), below.names.stream()).toList());
    }

    @Override
    public Path relativize(Path other) {
        NioPath target = of(other);
        if (!target.fileSystem.equals(fileSystem)) {
            throw new ProviderMismatchException(other + " is in another file system");
        }
        if (target.absolute != absolute) {
            throw new IllegalArgumentException("only one of " + this + " and " + other + " is absolute");
        }
        if (isEmpty()) {
            return target;
        }
        List<Octets> from = normalize().names;
        List<Octets> to = target.normalize().names;
        int common = 0;
        while (common < Math.min(from.size(), to.size()) && from.get(common).equals(to.get(common))) {
            common++;
        }
        if (from.subList(common, from.size()).contains(DOT_DOT)) {
            throw new IllegalArgumentException("no path is known to lead from " + this + " to " + other);
        }
        List<Octets> way = new ArrayList<>(Collections.nCopies(from.size() - common, DOT_DOT));
        way.addAll(to.subList(common, to.size()));
        return with(false, way);
    }

    @Override
    public URI toUri() {
        return URI.create(MetroonFileSystemProvider.SCHEME + "://" + fileSystem.authority()
                + toAbsolutePath().join(Octets::encoded)
                + (!names.isEmpty() && fileSystem.isKnownDirectory(this) ? "/" : ""));
    }

    @Override
    public NioPath toAbsolutePath() {
        return with(true, names);
    }

    @Override
    public Path toRealPath(LinkOption... options) throws IOException {
        MetroonPath real = fileSystem.call(this, path -> {
            if (MetroonFileSystemProvider.follows(options)) {
                return fileSystem.real(path);
            }
            return fileSystem.cluster().stat(path, false).path();
        });
        return with(true, real.names());
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers)
            throws IOException {
        if (!(Objects.requireNonNull(watcher) instanceof NioWatchService own) || !own.watches(fileSystem)) {
            throw new ProviderMismatchException("the watch service is of another file system");
        }
        if (modifiers.length > 0) {
            throw new UnsupportedOperationException("watches have no modifier " + Objects.requireNonNull(modifiers[0]));
        }
        return own.register(this, List.of(events));
    }

    @Override
    public int compareTo(Path other) {
        NioPath own = (NioPath) other;
        int order = bytes().compareTo(own.bytes());
        return order != 0 ? order : fileSystem.authority().compareTo(own.fileSystem.authority());
    }

    @Override
    public String toString() {
        return join(Octets::toString);
    }
}
