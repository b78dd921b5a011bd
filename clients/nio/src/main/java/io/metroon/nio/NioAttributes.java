package io.metroon.nio;

import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.Stat;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The attributes of an entry. The namespace keeps no time of creation; as on Linux without one, it is that of the last modification. */
record NioAttributes(Stat stat) implements PosixFileAttributes {
    static final int PERMISSION_BITS = 0777;

    private static final List<PosixFilePermission> HIGHEST_FIRST = List.of(PosixFilePermission.values());

    private static int bit(PosixFilePermission permission) {
        return 0400 >> HIGHEST_FIRST.indexOf(permission);
    }

    static int mode(Set<?> permissions) {
        return permissions.stream()
                .mapToInt(one -> bit((PosixFilePermission) one))
                .sum();
    }

    /** What a new entry is created with. */
    static Attributes initial(FileAttribute<?>... attributes) {
        Attributes all = Attributes.NONE;
        for (FileAttribute<?> attribute : attributes) {
            if (!attribute.name().equals("posix:permissions")) {
                throw new UnsupportedOperationException(attribute.name() + " can't be set at creation");
            }
            all = all.mode(mode((Set<?>) attribute.value()));
        }
        return all;
    }

    @Override
    public FileTime lastModifiedTime() {
        return FileTime.from(stat.mtime());
    }

    @Override
    public FileTime lastAccessTime() {
        return FileTime.from(stat.atime());
    }

    @Override
    public FileTime creationTime() {
        return lastModifiedTime();
    }

    @Override
    public boolean isRegularFile() {
        return stat.type() == EntryType.FILE;
    }

    @Override
    public boolean isDirectory() {
        return stat.isDirectory();
    }

    @Override
    public boolean isSymbolicLink() {
        return stat.isSymlink();
    }

    @Override
    public boolean isOther() {
        return stat.type().isSpecial();
    }

    @Override
    public long size() {
        return stat.size();
    }

    /** A snapshot shows the inode numbers of the live entries, so its entries have no key. */
    @Override
    public @Nullable Object fileKey() {
        return stat.isInSnapshot() ? null : stat.inode();
    }

    @Override
    public UserPrincipal owner() {
        return new Principals.User(stat.owner());
    }

    @Override
    public GroupPrincipal group() {
        return new Principals.Group(stat.group());
    }

    @Override
    public Set<PosixFilePermission> permissions() {
        return HIGHEST_FIRST.stream()
                .filter(permission -> (stat.mode() & bit(permission)) != 0)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(PosixFilePermission.class)));
    }
}
