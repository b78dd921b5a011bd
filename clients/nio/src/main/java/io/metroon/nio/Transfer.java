package io.metroon.nio;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.ErrorCode;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A copy or a move. Within one file system a copy shares the content, and a move is atomic. */
record Transfer(NioPath from, NioPath to, Set<CopyOption> options) {
    static Transfer of(Path from, Path to, CopyOption... given) {
        Set<CopyOption> options = Set.copyOf(List.of(given));
        for (CopyOption option : options) {
            if (!(option instanceof StandardCopyOption || option instanceof LinkOption)) {
                throw new UnsupportedOperationException(option + " is not supported");
            }
        }
        NioPath.of(to).fileSystem().requireWritable();
        return new Transfer(NioPath.of(from), NioPath.of(to), options);
    }

    private boolean replaces() {
        return options.contains(StandardCopyOption.REPLACE_EXISTING);
    }

    private boolean staysInside() {
        return from.fileSystem().equals(to.fileSystem());
    }

    /** Whether the target is the source, also by another name. Then there is nothing to do. */
    private boolean isOneFile(Stat source) throws IOException {
        Optional<Stat> target = to.fileSystem().call(to, path -> to.fileSystem().find(path, false));
        return target.isPresent() && SameFile.is(from, source, to, target.get());
    }

    void copy() throws IOException {
        if (options.contains(StandardCopyOption.ATOMIC_MOVE)) {
            throw new UnsupportedOperationException("ATOMIC_MOVE is no option of a copy");
        }
        Stat source = from.fileSystem().stat(from, false);
        if (source.isSymlink() && !options.contains(LinkOption.NOFOLLOW_LINKS) && !from.equals(to)) {
            // The cluster would copy the link.
            new Transfer(NioPath.of(from.toRealPath()), to, options).copy();
        } else if (!isOneFile(source)) {
            copy(source, options.contains(StandardCopyOption.COPY_ATTRIBUTES));
        }
    }

    private void copy(Stat source, boolean withAttributes) throws IOException {
        NioFileSystem target = to.fileSystem();
        if (staysInside() || source.type() != EntryType.FILE) {
            target.commit(to, path -> {
                target.files().flush(source.inode());
                List<Operation> together = new ArrayList<>();
                if (replaces() && target.find(path, false).isPresent()) {
                    target.keepReaders(path, false);
                    together.add(new Operation.Delete(path, false, Precondition.NONE));
                }
                together.add(creation(source, path));
                return together;
            });
        } else {
            copyContent();
        }
        Attributes attributes = source.isSymlink()
                ? Attributes.NONE
                : Attributes.NONE.mode(source.mode() & NioAttributes.PERMISSION_BITS);
        if (withAttributes) {
            // The cluster's copy has them, and may have a mode that forbids setting them.
            boolean hasXattrs = staysInside() && source.type() == EntryType.FILE;
            for (Map.Entry<String, Octets> xattr : source.xattrs().entrySet()) {
                attributes = !hasXattrs && xattr.getKey().startsWith("user.")
                        ? attributes.xattr(xattr.getKey(), xattr.getValue())
                        : attributes;
            }
            target.change(to, false, attributes.mtime(source.mtime()).atime(source.atime()));
        } else if (!source.isSymlink()) {
            target.change(to, false, attributes.mtime(Attributes.NOW).atime(Attributes.NOW));
        }
    }

    /** Only its owner can read the copy until it is complete and gets its mode. */
    private void copyContent() throws IOException {
        try (InputStream content = Files.newInputStream(from)) {
            if (replaces()) {
                Files.deleteIfExists(to);
            }
            try (OutputStream copy = Channels.newOutputStream(Files.newByteChannel(
                    to,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))))) {
                content.transferTo(copy);
            }
        }
    }

    private static Operation creation(Stat like, MetroonPath path) {
        if (like.type() == EntryType.FILE) {
            return new Operation.Copy(like.path(), path);
        } else if (like.target() != null) {
            return Operation.Create.symlink(path, like.target());
        }
        return like.isDirectory()
                ? Operation.Create.directory(path)
                : Operation.Create.special(path, like.type(), like.device());
    }

    void move() throws IOException {
        from.fileSystem().requireWritable();
        from.requireOwnName();
        boolean atomic = options.contains(StandardCopyOption.ATOMIC_MOVE);
        if (options.contains(StandardCopyOption.COPY_ATTRIBUTES)) {
            throw new UnsupportedOperationException("COPY_ATTRIBUTES is no option of a move");
        }
        if (atomic && !staysInside()) {
            throw new AtomicMoveNotSupportedException(from.toString(), to.toString(), "they are in two file systems");
        }
        Stat source = from.fileSystem().stat(from, false);
        if (staysInside()) {
            rename(source, atomic);
        } else if (!isOneFile(source)) {
            if (source.isDirectory()
                    && from.fileSystem()
                            .call(
                                    from,
                                    path -> from.fileSystem()
                                            .cluster()
                                            .entries(path, Listing.FIRST.withLimit(1))
                                            .findAny())
                            .isPresent()) {
                throw new DirectoryNotEmptyException(from.toString());
            }
            copy(source, true);
            Files.delete(from);
        }
    }

    private void rename(Stat source, boolean atomic) throws IOException {
        NioFileSystem fileSystem = to.fileSystem();
        RenameMode mode = atomic || replaces() ? RenameMode.REPLACE : RenameMode.NOREPLACE;
        if (mode == RenameMode.REPLACE) {
            to.requireOwnName();
        }
        try {
            fileSystem.commit(to, path -> {
                fileSystem.keepReaders(source.path(), true);
                fileSystem.keepReaders(path, false);
                return List.of(new Operation.Rename(fileSystem.locate(from), path, mode));
            });
        } catch (FileSystemException failure) {
            ErrorCode code = Failures.code(failure.getCause());
            if (!atomic && replaces() && (code == ErrorCode.EISDIR || code == ErrorCode.ENOTDIR)) {
                // Unlike rename(2), Java lets a file and an empty directory replace each other.
                fileSystem.commit(
                        to,
                        path -> List.of(
                                new Operation.Delete(path, false, Precondition.NONE),
                                new Operation.Rename(source.path(), path, RenameMode.NOREPLACE)));
            } else if (code != ErrorCode.EEXIST || !isOneFile(source)) {
                throw failure;
            }
        }
    }
}
