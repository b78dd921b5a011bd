package io.metroon.cli.console;

import io.metroon.client.Octets;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A file or directory that is created under a temporary name next to its target and renamed when it is complete, so
 * that a failure never leaves a part under the target's name. The temporary name has the process id, so that what a
 * killed process left is deleted by the next one that creates the same target. It ends with a random number: processes in two containers
 * can have the same id, and one must not rename the other's part.
 */
public final class Unfinished implements AutoCloseable {
    private static final int NAME_BYTES_MAX = 200;

    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path target;
    private final Path path;

    private Unfinished(Path target, Path path) {
        this.target = target;
        this.path = path;
    }

    /**
     * An unused temporary name next to a target.
     *
     * @throws IOException if the target's directory can't be read
     */
    public static Unfinished nextTo(Path target) throws IOException {
        Path absolute = target.toAbsolutePath().normalize();
        Path parent = absolute.getParent();
        if (parent == null) {
            throw new FileSystemException(target.toString(), null, "can't be replaced");
        }
        Octets name = LocalPaths.name(absolute);
        String readable = name.encoded();
        String label =
                readable.length() <= NAME_BYTES_MAX ? readable : HexFormat.of().toHexDigits(name.hashCode());
        String prefix = "." + label + ".unfinished-";
        long self = ProcessHandle.current().pid();
        sweep(parent, prefix, self);
        return new Unfinished(
                absolute,
                parent.resolve(prefix + self + "-" + ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE)));
    }

    private static void sweep(Path parent, String prefix, long self) throws IOException {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(
                parent, entry -> String.valueOf(entry.getFileName()).startsWith(prefix))) {
            for (Path entry : left) {
                String pid = String.valueOf(entry.getFileName())
                        .substring(prefix.length())
                        .replaceFirst("-[0-9]+$", "");
                if (pid.matches("[0-9]{1,9}") && (Long.parseLong(pid) == self || !isAlive(Long.parseLong(pid)))) {
                    LocalTrees.delete(entry);
                }
            }
        }
    }

    private static boolean isAlive(long pid) {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
    }

    /** Writes the content of a file. */
    public interface Filling {
        /** Writes all of the content. */
        void fill(OutputStream out) throws IOException;
    }

    /**
     * Creates a file, or replaces one and keeps its permissions, and its owner and group if that is allowed. Anything else, such as a
     * pipe or {@code /dev/null}, is written to directly.
     *
     * @param secret whether only the owner may read the file, whatever the umask or the permissions of the replaced
     *     file
     */
    public static void file(Path target, boolean secret, Filling filling) throws IOException {
        file(target, secret, filling, Optional::empty);
    }

    /** The same, but once the file is filled it may get another name in the same directory. */
    public static void file(Path target, boolean secret, Filling filling, Supplier<Optional<Path>> instead)
            throws IOException {
        boolean exists = Files.exists(target);
        if (exists && !Files.isRegularFile(target)) {
            try (OutputStream out = Files.newOutputStream(target)) {
                filling.fill(out);
            }
            return;
        }
        // Replaces the file that a symlink leads to, not the symlink.
        try (Unfinished file = nextTo(exists ? target.toRealPath() : target)) {
            try (OutputStream out = secret || exists ? file.create(OWNER_ONLY) : file.create()) {
                filling.fill(out);
            }
            // First, since the permissions may forbid it.
            sync(file.path, StandardOpenOption.WRITE);
            if (exists && !secret) {
                file.takeRightsOfTarget();
            }
            new Unfinished(instead.get().orElse(file.target), file.path).rename();
        }
    }

    private void takeRightsOfTarget() throws IOException {
        PosixFileAttributes old = Files.readAttributes(target, PosixFileAttributes.class);
        // The owner of the directory could have put a symlink in its place.
        PosixFileAttributeView made =
                Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try {
            made.setGroup(old.group());
            made.setOwner(old.owner());
        } catch (FileSystemException notAllowed) {
            // Only root can give a file away.
        }
        made.setPermissions(old.permissions());
    }

    /** The temporary path. */
    public Path path() {
        return path;
    }

    private OutputStream create(FileAttribute<?>... permissions) throws IOException {
        return Channels.newOutputStream(Files.newByteChannel(
                path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), permissions));
    }

    /** Creates a directory at the temporary path that only its owner can enter. */
    public Path createDirectory() throws IOException {
        return Files.createDirectory(
                path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Renames it to the target atomically, replacing a file or an empty directory. It is on disk when this returns. */
    public void finish() throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Iterator<Path> entries = all.iterator(); entries.hasNext(); ) {
                Path entry = entries.next();
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    sync(entry, StandardOpenOption.READ);
                } else if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                    sync(entry, StandardOpenOption.WRITE);
                }
            }
        }
        rename();
    }

    private void rename() throws IOException {
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        Path parent = target.getParent();
        if (parent != null) {
            sync(parent, StandardOpenOption.READ);
        }
    }

    private static void sync(Path path, StandardOpenOption how) throws IOException {
        try (FileChannel channel = FileChannel.open(path, how)) {
            channel.force(true);
        }
    }

    /** Deletes the temporary file or directory if it was not finished. */
    @Override
    public void close() throws IOException {
        LocalTrees.delete(path);
    }
}
