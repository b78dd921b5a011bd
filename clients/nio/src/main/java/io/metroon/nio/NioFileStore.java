package io.metroon.nio;

import io.metroon.client.Usage;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import org.jspecify.annotations.Nullable;

/** The sizes of all files, and the free disk of one node. */
final class NioFileStore extends FileStore {
    private final NioFileSystem fileSystem;

    NioFileStore(NioFileSystem fileSystem) {
        this.fileSystem = fileSystem;
    }

    private Usage usage() throws IOException {
        return fileSystem.call(
                fileSystem.getPath("/"), root -> fileSystem.cluster().usage());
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
        return false;
    }

    @Override
    public long getTotalSpace() throws IOException {
        Usage usage = usage();
        return usage.bytes() + usage.freeBytes();
    }

    @Override
    public long getUsableSpace() throws IOException {
        return usage().freeBytes();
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
