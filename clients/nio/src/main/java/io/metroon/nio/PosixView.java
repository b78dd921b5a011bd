package io.metroon.nio;

import io.metroon.client.Attributes;
import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The views "basic", "owner" and "posix". */
record PosixView(String name, NioPath path, boolean follow) implements PosixFileAttributeView {
    private static final Instant EARLIEST = Instant.EPOCH.plusNanos(Long.MIN_VALUE + 2);
    private static final Instant LATEST = Instant.EPOCH.plusNanos(Long.MAX_VALUE - 1);

    @Override
    public NioAttributes readAttributes() throws IOException {
        return new NioAttributes(path.fileSystem().stat(path, follow));
    }

    @Override
    public void setTimes(@Nullable FileTime modified, @Nullable FileTime accessed, @Nullable FileTime created)
            throws IOException {
        Attributes times = modified == null ? Attributes.NONE : Attributes.NONE.mtime(stored(modified));
        if (modified != null || accessed != null) {
            change(accessed == null ? times : times.atime(stored(accessed)));
        }
    }

    /** Like a local file system, this one moves a time into its range. */
    private static Instant stored(FileTime time) {
        Instant wanted = time.toInstant();
        return wanted.isBefore(EARLIEST) ? EARLIEST : wanted.isAfter(LATEST) ? LATEST : wanted;
    }

    @Override
    public void setPermissions(Set<PosixFilePermission> permissions) throws IOException {
        change(Attributes.NONE.mode(NioAttributes.mode(permissions)));
    }

    @Override
    public UserPrincipal getOwner() throws IOException {
        return readAttributes().owner();
    }

    @Override
    public void setOwner(UserPrincipal owner) throws IOException {
        change(Attributes.NONE.owner(owner.getName()));
    }

    @Override
    public void setGroup(GroupPrincipal group) throws IOException {
        change(Attributes.NONE.group(group.getName()));
    }

    private void change(Attributes attributes) throws IOException {
        path.fileSystem().change(path, follow, attributes);
    }
}
