package io.metroon.client;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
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
import java.util.Set;
import java.util.UUID;
import java.util.function.ToLongFunction;

/** Writes files of this machine. */
final class LocalFile {
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private LocalFile() {}

    /**
     * Creates or replaces a file when all its bytes are there. A failure leaves what was there before. An existing file
     * keeps its permissions, and its owner and group if that is allowed. A device or pipe is written directly.
     *
     * @param content writes the bytes and returns their number
     * @throws UncheckedIOException if the file can't be written
     */
    static long replace(Path file, ToLongFunction<OutputStream> content) {
        try {
            boolean exists = Files.exists(file);
            if (exists && !Files.isRegularFile(file)) {
                return write(Files.newOutputStream(file, StandardOpenOption.WRITE), content);
            }
            Path target = exists ? file.toRealPath() : file;
            Path part = target.resolveSibling(".metroon-" + UUID.randomUUID() + ".part");
            try {
                // Not on Windows.
                boolean hasRights = exists && Files.getFileAttributeView(target, PosixFileAttributeView.class) != null;
                long bytes = write(hasRights ? create(part, OWNER_ONLY) : create(part), content);
                if (exists) {
                    // Or a power cut might leave neither the old bytes nor the new.
                    try (FileChannel written = FileChannel.open(part, StandardOpenOption.WRITE)) {
                        written.force(true);
                    }
                }
                if (hasRights) {
                    copyRights(target, part);
                }
                Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
                return bytes;
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static OutputStream create(Path file, FileAttribute<?>... permissions) throws IOException {
        return Channels.newOutputStream(Files.newByteChannel(
                file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), permissions));
    }

    private static long write(OutputStream opened, ToLongFunction<OutputStream> content) throws IOException {
        try (OutputStream out = opened) {
            return content.applyAsLong(out);
        }
    }

    private static void copyRights(Path from, Path to) throws IOException {
        PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
        // The owner of the directory could have put a symlink in its place.
        PosixFileAttributeView made =
                Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try {
            made.setGroup(old.group());
            made.setOwner(old.owner());
        } catch (FileSystemException notAllowed) {
            // Only root can give a file away.
        }
        made.setPermissions(old.permissions());
    }
}
