package io.metroon.cli.transfer;

import io.metroon.cli.console.LocalPaths;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The local directory that an export writes to. Until the export is complete, only the user who runs it can enter the
 * directory: other users can't read a file before its permissions are set, or place a symlink where the next file goes.
 * The file {@code DIR.unfinished} next to it marks an unfinished export. Its first line names the source. If the directory can
 * be tagged, a second line has the tag, since the marker may outlive the directory. Releases up to 0.2.0 left it empty, which fits any
 * source and directory.
 */
final class ExportTarget implements AutoCloseable {
    private static final Set<PosixFilePermission> OWNER_ONLY = EnumSet.of(
            PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

    /** Tells the directory from a later one with its inode number. {@link LocalWriter#attributes} removes it in the end. */
    private static final Octets TAG = Octets.of("user.metroon.export");

    /** The first line of the marker once a second source has written to the directory. */
    private static final String SEVERAL_SOURCES = "from several sources\n";

    private static final int MARKER_BYTES_MAX = 1 << 20;

    private final Path shown;
    private final Octets name;
    private final PinnedDirectory parent;
    private final PinnedDirectory directory;
    private final boolean continued;
    private final boolean mixed;

    private ExportTarget(
            Path shown,
            Octets name,
            PinnedDirectory parent,
            PinnedDirectory directory,
            boolean continued,
            boolean mixed) {
        this.shown = shown;
        this.name = name;
        this.parent = parent;
        this.directory = directory;
        this.continued = continued;
        this.mixed = mixed;
    }

    /**
     * Opens a directory that is new, empty or an unfinished export.
     *
     * @throws IOException if it is none of these
     */
    static ExportTarget claim(Path target, Stat source) throws IOException {
        Path shown = target.toAbsolutePath().normalize();
        if (shown.getParent() == null) {
            throw occupied(shown);
        }
        PinnedDirectory parent = PinnedDirectory.open(shown.getParent());
        try {
            // The next marker. The one that is there stays as it is if the directory is refused.
            Path draft = Files.createTempFile(parent.path(), ".metroon-", ".unfinished");
            try {
                return claim(shown, source, parent, draft);
            } finally {
                Files.deleteIfExists(draft);
            }
        } catch (IOException refused) {
            parent.close();
            throw refused;
        }
    }

    private static ExportTarget claim(Path shown, Stat source, PinnedDirectory parent, Path draft) throws IOException {
        UserPrincipal self = Files.getOwner(draft, LinkOption.NOFOLLOW_LINKS);
        Octets name = LocalPaths.name(shown);
        Path marker = nextTo(parent, name, ".unfinished");
        Path path = LocalPaths.child(parent.path(), name);
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(path, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        }
        PinnedDirectory directory = open(shown, name, parent);
        try {
            String found = isPrivate(directory.path(), self) && !isEmpty(directory.path()) ? read(marker, self) : null;
            boolean continued = found != null;
            String from = "from " + source.path().encoded() + " inode " + source.inode() + "\n";
            boolean mixed = found != null && !found.isEmpty() && !found.startsWith(from);
            if (found != null && !fits(found, directory.path())) {
                throw new FileSystemException(
                        shown.toString(),
                        null,
                        "lacks the tag of the unfinished export of that name. Export to another directory, or, to continue"
                                + " in this one and overwrite its files, empty the file " + shown + ".unfinished");
            }
            if (!continued && isEmpty(directory.path())) {
                makePrivate(directory.path(), self);
            }
            // Check again: others may have been able to write here until now.
            if (!continued && !isEmpty(directory.path())) {
                throw occupied(shown);
            }
            if (!continued) {
                tag(directory.path());
            }
            String mark = (mixed ? SEVERAL_SOURCES : from) + tagLine(directory.path());
            try (FileChannel out = FileChannel.open(draft, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                Channels.newOutputStream(out).write(mark.getBytes(StandardCharsets.US_ASCII));
                out.force(true);
            }
            Files.move(draft, marker, StandardCopyOption.ATOMIC_MOVE);
            return new ExportTarget(shown, name, parent, directory, continued, mixed);
        } catch (IOException refused) {
            directory.close();
            throw refused;
        }
    }

    /** The second line of the marker; empty if the directory has no tag. */
    private static String tagLine(Path directory) throws IOException {
        boolean tagged = LibC.missing().isEmpty() && LibC.xattrNames(directory).contains(TAG);
        return tagged ? "to tag " + Octets.of(LibC.xattr(directory, TAG)).encoded() + "\n" : "";
    }

    private static boolean fits(String mark, Path directory) throws IOException {
        String wanted = mark.substring(mark.indexOf('\n') + 1);
        return wanted.isEmpty() || wanted.equals(tagLine(directory));
    }

    /** The content of the marker; null if this user has left none. */
    private static @Nullable String read(Path marker, UserPrincipal self) throws IOException {
        if (!Files.isRegularFile(marker, LinkOption.NOFOLLOW_LINKS)
                || !Files.getOwner(marker, LinkOption.NOFOLLOW_LINKS).equals(self)) {
            return null;
        }
        try (InputStream in = Files.newInputStream(marker, LinkOption.NOFOLLOW_LINKS)) {
            return new String(in.readNBytes(MARKER_BYTES_MAX), StandardCharsets.US_ASCII);
        }
    }

    private static void tag(Path directory) {
        try {
            if (LibC.missing().isEmpty()) {
                LibC.setXattr(directory, TAG, UUID.randomUUID().toString().getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException withoutXattrs) {
            // Then the marker fits any directory. An inode number is no substitute: on sshfs and exFAT it changes with
            // each mount.
        }
    }

    private static PinnedDirectory open(Path shown, Octets name, PinnedDirectory parent) throws IOException {
        try {
            return parent.child(name);
        } catch (NotDirectoryException other) {
            throw new IOException(
                    shown + ": not a directory, or a symbolic link; give the path of the directory itself", other);
        }
    }

    private static IOException occupied(Path shown) {
        return new FileSystemException(shown.toString(), null, "must be new, empty or an unfinished export");
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.findAny().isEmpty();
        }
    }

    /** Whether only this user could write to the directory. */
    private static boolean isPrivate(Path directory, UserPrincipal self) throws IOException {
        return Files.getOwner(directory).equals(self)
                && Files.getPosixFilePermissions(directory).equals(OWNER_ONLY);
    }

    private static void makePrivate(Path directory, UserPrincipal self) throws IOException {
        if (!Files.getOwner(directory).equals(self)) {
            Files.setOwner(directory, self);
        }
        Files.setPosixFilePermissions(directory, OWNER_ONLY);
    }

    /** A path that leads to this directory until {@link #close}, even if its name is reused meanwhile. */
    Path path() {
        return directory.path();
    }

    /** Whether this continues an earlier run. */
    boolean isContinued() {
        return continued;
    }

    /** Whether files in the directory may be from another source, so that size and time tell nothing. */
    boolean isMixed() {
        return mixed;
    }

    /** Replaces {@link #path} in a message by the path that the user gave. */
    String readable(String sentence) {
        return sentence.replace(path().toString(), shown.toString());
    }

    /** Creates {@code DIR.absent}, the list of files without content. */
    OutputStream absentList() throws IOException {
        return new BufferedOutputStream(replace(nextTo(parent, name, ".absent")));
    }

    /** Deletes {@code DIR.absent}; called if it is empty. */
    void deleteAbsentList() throws IOException {
        Files.delete(nextTo(parent, name, ".absent"));
    }

    /** Puts what was exported on disk. The system reports lost pages only once, so after a failure the next run must copy all files again. */
    void sync() throws IOException {
        try {
            if (LibC.missing().isEmpty()) {
                LibC.syncFileSystem(path());
            } else {
                runSync();
            }
        } catch (IOException lost) {
            // In place, which needs no room. The marker then names no source.
            try (FileChannel marker = FileChannel.open(
                    nextTo(parent, name, ".unfinished"), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                Channels.newOutputStream(marker).write("redo".getBytes(StandardCharsets.US_ASCII));
                marker.force(true);
            } catch (IOException unmarked) {
                lost.addSuppressed(unmarked);
            }
            throw lost;
        }
        force(nextTo(parent, name, ".absent"));
    }

    private static void runSync() throws IOException {
        Process sync;
        try {
            sync = new ProcessBuilder("sync")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException notInstalled) {
            return; // as in an image that has only Java
        }
        int code = sync.onExit().join().exitValue();
        if (code != 0) {
            throw new IOException("the program sync exited with " + code);
        }
    }

    /** Marks the export as complete, on disk. */
    void finish() throws IOException {
        forceDirectory(path());
        Files.delete(nextTo(parent, name, ".unfinished"));
        forceDirectory(parent.path());
    }

    static void forceDirectory(Path directory) {
        try {
            force(directory);
        } catch (IOException unsupported) {
            // Some shares of CIFS and WSL force only files.
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, LinkOption.NOFOLLOW_LINKS)) {
            channel.force(true);
        }
    }

    /** Creates a new file. An existing one is deleted, not written to: it could be another user's symlink. */
    private static OutputStream replace(Path file) throws IOException {
        Files.deleteIfExists(file);
        return Channels.newOutputStream(
                Files.newByteChannel(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)));
    }

    private static Path nextTo(PinnedDirectory parent, Octets name, String suffix) {
        ByteArrayOutputStream longer = new ByteArrayOutputStream();
        longer.writeBytes(name.toBytes());
        longer.writeBytes(Octets.of(suffix).toBytes());
        return LocalPaths.child(parent.path(), Octets.of(longer.toByteArray()));
    }

    @Override
    public void close() throws IOException {
        directory.close();
        parent.close();
    }
}
