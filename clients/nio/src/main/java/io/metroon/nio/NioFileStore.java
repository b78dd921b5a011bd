package io.metroon.nio;

import io.metroon.client.MetroonPath;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.client.Usage;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The space below a directory: that of the tightest quota at or above it, or else the sizes of all files and the free disk of one node. All
 * stores of a file system are equal, since programs compare them to learn whether a move is atomic.
 */
final class NioFileStore extends FileStore {
    private final NioFileSystem fileSystem;
    private final MetroonPath directory;

    private record Space(long total, long free) {}

    NioFileStore(NioFileSystem fileSystem, MetroonPath directory) {
        this.fileSystem = fileSystem;
        this.directory = directory;
    }

    private Space space() throws IOException {
        return fileSystem.call(fileSystem.getPath("/"), root -> {
            Usage usage = fileSystem.cluster().usage();
            Space tightest = new Space(usage.bytes() + usage.freeBytes(), usage.freeBytes());
            for (Quota.Standing limited : quotas()) {
                long most = limited.quota().bytes().orElse(Long.MAX_VALUE);
                if (most - limited.bytes() < tightest.free()) {
                    tightest = new Space(most, Math.max(0, most - limited.bytes()));
                }
            }
            return tightest;
        });
    }

    private List<Quota.Standing> quotas() {
        try {
            return fileSystem.cluster().quotas().limiting(directory);
        } catch (RefusedException goneOrUnlistedOrInASnapshot) {
            return List.of();
        }
    }

    @Override
    public String name() {
        return fileSystem.getPath("/").toUri().toString();
    }

    @Override
    public String type() {
        return MetroonFileSystemProvider.SCHEME;
    }

    @Override
    public boolean isReadOnly() {
        return fileSystem.isReadOnly();
    }

    @Override
    public long getTotalSpace() throws IOException {
        return space().total();
    }

    @Override
    public long getUsableSpace() throws IOException {
        return space().free();
    }

    @Override
    public long getUnallocatedSpace() throws IOException {
        return getUsableSpace();
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
        return fileSystem.provider().getFileAttributeView(fileSystem.getPath("/"), type) != null;
    }

    @Override
    public boolean supportsFileAttributeView(String name) {
        return NamedAttributes.VIEWS.contains(name);
    }

    @Override
    public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
        return null;
    }

    @Override
    public Object getAttribute(String attribute) throws IOException {
        return switch (attribute) {
            case "totalSpace" -> getTotalSpace();
            case "usableSpace", "unallocatedSpace" -> getUsableSpace();
            default -> throw new UnsupportedOperationException("a file store has no attribute " + attribute);
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NioFileStore store && store.fileSystem.equals(fileSystem);
    }

    @Override
    public int hashCode() {
        return fileSystem.hashCode();
    }
}
