package io.metroon.node.archive;

import io.metroon.content.ObjectStore;
import java.io.IOException;
import java.util.Optional;

/**
 * The objects of a store below a prefix. Closing it leaves the store open.
 *
 * @param prefix empty, or with a slash at its end
 */
record Subdirectory(ObjectStore store, String prefix) implements ObjectStore {
    @Override
    public void put(String name, byte[] bytes) throws IOException {
        store.put(prefix + name, bytes);
    }

    @Override
    public Optional<byte[]> get(String name, int bytesMax) throws IOException {
        return store.get(prefix + name, bytesMax);
    }

    @Override
    public boolean has(String name) throws IOException {
        return store.has(prefix + name);
    }

    @Override
    public void list(String directory, Visitor visitor) throws IOException {
        store.list(prefix + directory, visitor);
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(prefix + name);
    }

    @Override
    public void close() {
        // It belongs to the archive that was opened.
    }
}
