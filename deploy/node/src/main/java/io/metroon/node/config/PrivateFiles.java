package io.metroon.node.config;

import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.disk.SmallFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes a cluster's files accessible to their owner only: directories 0700, files 0600, whatever the umask. Node
 * processes get their own umask, {@link #withUmask}; {@link #tighten} handles everything else, and files of earlier
 * releases. Does nothing on a file system without such modes.
 */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private PrivateFiles() {}

    /** A command that runs this one with umask 077; the process id stays the same. */
    public static List<String> withUmask(List<String> command) {
        List<String> shell = new ArrayList<>(List.of("/bin/sh", "-c", "umask 077; exec \"$@\"", "sh"));
        shell.addAll(command);
        return shell;
    }

    /**
     * Creates or replaces a file, also one that a link leads to. After a power cut it has the old bytes or the new ones, and the new ones once
     * this has returned. It keeps its permissions.
     */
    public static void replace(Path file, byte[] bytes) throws IOException {
        Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
        Path next = target.resolveSibling(target.getFileName() + ".tmp");
        if (Files.exists(target)) {
            Files.copy(target, next, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
        }
        SmallFile.replace(
                new RealDisk(Objects.requireNonNull(target.getParent())),
                "",
                String.valueOf(target.getFileName()),
                bytes);
    }

    /**
     * Removes the permissions of group and others from a directory and everything below it. Links are not followed.
     * Below the given depth, a directory that is private already is skipped, with all that is in it.
     *
     * @param depth down to which commands write next to nodes; 0 for the root only
     */
    public static void tighten(Path root, int depth) throws IOException {
        tighten(root, depth, entry -> true);
    }

    /** The same for the directory and some of its entries. The others stay as they are, with all that is in them. */
    public static void tighten(Path root, int depth, Predicate<Path> entries) throws IOException {
        if (!Files.isDirectory(root) || Files.getFileAttributeView(root, PosixFileAttributeView.class) == null) {
            return;
        }
        Path top = root.toRealPath();
        Predicate<Path> leftOut = path -> top.equals(path.getParent()) && !entries.test(path);
        Files.walkFileTree(top, new Tightening(top.getNameCount() + depth, leftOut));
    }

    private static final class Tightening extends SimpleFileVisitor<Path> {
        private final int names;
        private final Predicate<Path> leftOut;

        Tightening(int names, Predicate<Path> leftOut) {
            this.names = names;
            this.leftOut = leftOut;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
            if (leftOut.test(directory)) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            if (directory.getNameCount() <= names) {
                restrict(directory, DIRECTORY);
                return FileVisitResult.CONTINUE;
            }
            return permissions(directory).equals(DIRECTORY) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            if (attributes.isRegularFile() && !leftOut.test(file)) {
                restrict(file, FILE);
            }
            return FileVisitResult.CONTINUE;
        }

        /** A running node may delete files meanwhile. */
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            if (failure instanceof NoSuchFileException || failure instanceof AccessDeniedException) {
                return FileVisitResult.CONTINUE;
            }
            throw failure;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) throws IOException {
            // Last, so that an interrupted walk is repeated.
            restrict(directory, DIRECTORY);
            return FileVisitResult.CONTINUE;
        }

        private static Set<PosixFilePermission> permissions(Path path) throws IOException {
            try {
                return Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS);
            } catch (NoSuchFileException e) {
                return Set.of();
            }
        }

        private static void restrict(Path path, Set<PosixFilePermission> wanted) throws IOException {
            if (permissions(path).equals(wanted)) {
                return;
            }
            try {
                Files.setPosixFilePermissions(path, wanted);
            } catch (FileSystemException e) {
                // Deleted meanwhile, or another user's: the directory above it is private.
            }
        }
    }
}
