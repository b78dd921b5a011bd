package io.metroon.cli.transfer;

import io.metroon.cli.console.LocalPaths;
import io.metroon.cli.transfer.TransferStats.Count;
import io.metroon.client.EntryType;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.client.PosixAcl.Use;
import io.metroon.client.Stat;
import io.metroon.fuse.linux.LocalIds;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates local copies of entries in the namespace. Until its attributes are set, only the current user can access a
 * copy. Only root can set owners; an owner that this machine doesn't know is reported, and the copy belongs to root.
 * A copy that can't have the group or the access control list of its original allows nobody more than the original.
 * Replaces nothing: on a disk that ignores case, what has the name may be another copy.
 * Thread-safe.
 */
final class LocalWriter {
    /**
     * The set-user-id and set-group-id bits. A program with them runs as its owner; on directories they are harmless.
     */
    private static final int SET_ID = 06000;

    private final Map<String, Optional<UserPrincipal>> users = new ConcurrentHashMap<>();
    private final Map<String, Optional<GroupPrincipal>> groups = new ConcurrentHashMap<>();
    private final TransferStats tally;
    private final boolean root;
    private final boolean setIdKept;

    /**
     * A writer.
     *
     * @param tally counts what is left out
     * @param root whether to set owners
     * @param setIdKept whether to set what gives programs privileges: set-id bits, {@code security.*} and {@code trusted.*}
     */
    LocalWriter(TransferStats tally, boolean root, boolean setIdKept) {
        this.tally = tally;
        this.root = root;
        this.setIdKept = setIdKept;
        LibC.missing().ifPresent(tally::withoutXattrs);
    }

    /** A writer with the rights of this process. */
    static LocalWriter ofProcess(TransferStats tally, boolean setIdKept) throws IOException {
        Path self = Path.of("/proc/self");
        boolean root = Files.exists(self) && Objects.equals(0, Files.getAttribute(self, "unix:uid"));
        return new LocalWriter(tally, root, setIdKept);
    }

    /** Creates a directory that only its owner can enter. */
    void directory(Path path) throws IOException {
        Files.createDirectory(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Restricts an existing directory to its owner. */
    void restrict(Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    }

    /** Creates an empty file. */
    OutputStream file(Path path) throws IOException {
        return Channels.newOutputStream(channel(path));
    }

    /** The same, for writes at offsets. */
    FileChannel channel(Path path) throws IOException {
        return FileChannel.open(
                path,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /** Creates a symlink. */
    void symlink(Path path, Octets target) throws IOException {
        requireFree(path);
        LocalPaths.createLink(path, target);
    }

    /** Creates a FIFO, a socket or a device. Returns false if this user can't, here. */
    boolean special(Path path, Stat stat) throws IOException {
        requireFree(path);
        return LibC.missing().isEmpty()
                && LibC.createSpecial(
                        path, LocalEntry.typeBits(stat.type()) | 0600, LocalEntry.deviceForLinux(stat.device()));
    }

    /** For the ways to create an entry that don't tell when its name is taken. */
    private static void requireFree(Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(path.toString());
        }
    }

    /**
     * Sets owner, extended attributes, rights and times, in this order: a change of owner clears the set-user-id bit and
     * capabilities, and the rights may forbid to write attributes.
     */
    void attributes(Path path, Stat stat) throws IOException {
        boolean owned = root && owner(path, stat);
        boolean grouped = group(path, stat);
        if (LibC.missing().isEmpty()) {
            xattrs(path, stat);
        }
        if (!stat.isSymlink()) {
            int rights = rights(path, stat, grouped);
            Files.setAttribute(path, "unix:mode", (mode(stat, !root || (owned && grouped)) & ~0777) | rights);
        }
        if (stat.type().isSpecial()) {
            LibC.setTimes(path, stat.atime(), stat.mtime());
        } else {
            Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(FileTime.from(stat.mtime()), FileTime.from(stat.atime()), null);
        }
    }

    private int mode(Stat stat, boolean owned) {
        if (stat.isDirectory() || (stat.mode() & SET_ID) == 0 || (setIdKept && owned)) {
            return stat.mode();
        }
        tally.one(Count.WITHOUT_SET_ID);
        return stat.mode() & ~SET_ID;
    }

    /** Sets the extended attributes apart from the lists. Removes those of an earlier run, and lists that were inherited. */
    private void xattrs(Path path, Stat stat) throws IOException {
        List<Octets> old = LibC.xattrNames(path);
        if (stat.type() == EntryType.FILE && !(old.isEmpty() && stat.xattrs().isEmpty())) {
            Files.setAttribute(path, "unix:mode", 0600); // an earlier run may have made it read-only
        }
        for (Octets name : old) {
            if (name.toString().startsWith("user.") || name.toString().startsWith("system.posix_acl_")) {
                LibC.removeXattr(path, name);
            }
        }
        stat.xattrs().forEach((name, value) -> {
            boolean privileged = name.startsWith("security.") || name.startsWith("trusted.");
            if (name.startsWith("user.") || (privileged && setIdKept)) {
                boolean unused = set(path, stat, name, value.toBytes());
            } else if (!name.equals(Use.ACCESS.inNamespace) && !name.equals(Use.DEFAULT.inNamespace)) {
                tally.leaveOutXattr(stat.path() + ": " + name);
            }
        });
    }

    /** Sets an extended attribute, or reports it: file systems differ in what they hold. */
    private boolean set(Path path, Stat stat, String name, byte[] value) {
        try {
            LibC.setXattr(path, Octets.of(name), value);
            return true;
        } catch (IOException refused) {
            tally.leaveOutXattr(stat.path() + ": " + name);
            return false;
        }
    }

    /** Sets the access control lists, and returns the permission bits that go with them. */
    private int rights(Path path, Stat stat, boolean grouped) {
        PosixAcl original = acl(stat, Use.ACCESS).orElseGet(() -> PosixAcl.ofMode(stat.mode()));
        PosixAcl kept = grouped ? original : original.forAnotherGroup();
        if (!kept.isMinimal() && !set(path, stat, Use.ACCESS, kept)) {
            kept = kept.withoutNames();
        }
        tally.add(Count.WITH_FEWER_RIGHTS, kept.equals(original) ? 0 : 1);
        acl(stat, Use.DEFAULT).ifPresent(list -> set(path, stat, Use.DEFAULT, grouped ? list : list.forAnotherGroup()));
        // The mode has the last word, as in the namespace.
        return kept.mode() & stat.mode();
    }

    private boolean set(Path path, Stat stat, Use use, PosixAcl list) {
        return LibC.missing().isEmpty() && set(path, stat, use.inLinux, list.linux(LocalIds::id, tally::unknownOwner));
    }

    private static Optional<PosixAcl> acl(Stat stat, Use use) {
        return Optional.ofNullable(stat.xattrs().get(use.inNamespace)).flatMap(PosixAcl::ofText);
    }

    /** Sets the owner. Returns whether this machine knows that user. */
    private boolean owner(Path path, Stat stat) throws IOException {
        UserPrincipalLookupService names = path.getFileSystem().getUserPrincipalLookupService();
        Optional<UserPrincipal> user = known(users, stat.owner(), names::lookupPrincipalByName);
        if (user.isPresent()) {
            posix(path).setOwner(user.get());
        } else {
            tally.unknownOwner("user " + stat.owner());
        }
        return user.isPresent();
    }

    /** Sets the group. Returns whether this machine knows it, and this user is root or a member. */
    private boolean group(Path path, Stat stat) throws IOException {
        UserPrincipalLookupService names = path.getFileSystem().getUserPrincipalLookupService();
        Optional<GroupPrincipal> group = known(groups, stat.group(), names::lookupPrincipalByGroupName);
        if (group.isEmpty()) {
            // An entry counts once.
            if (root && known(users, stat.owner(), names::lookupPrincipalByName).isPresent()) {
                tally.unknownOwner("group " + stat.group());
            }
            return false;
        }
        try {
            posix(path).setGroup(group.get());
            return true;
        } catch (FileSystemException noMember) {
            if (root) {
                throw noMember;
            }
            return false;
        }
    }

    private static PosixFileAttributeView posix(Path path) {
        return Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    }

    /** A lookup of users or groups by name. */
    private interface Names<T> {
        T find(String name) throws IOException;
    }

    private static <T> Optional<T> known(Map<String, Optional<T>> cache, String name, Names<T> names)
            throws IOException {
        Optional<T> known = cache.get(name);
        if (known == null) {
            known = find(name, names);
            cache.put(name, known);
        }
        return known;
    }

    private static <T> Optional<T> find(String name, Names<T> names) throws IOException {
        try {
            return Optional.of(names.find(name));
        } catch (UserPrincipalNotFoundException unknown) {
            return Optional.empty();
        }
    }
}
