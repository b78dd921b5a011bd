package io.metroon.content;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Named objects of a few MiB in a directory or a bucket. A name consists of words with slashes between them. Thread-safe; every
 * method blocks.
 */
public interface ObjectStore extends AutoCloseable {
    /** Receives the objects of a listing. */
    @FunctionalInterface
    interface Visitor {
        /** Receives an object's name within its directory, and its length. May delete the object. */
        void visit(String name, long bytes) throws IOException;
    }

    /**
     * Opens a store without contacting it.
     *
     * @param location a directory, or a URL such as {@code s3://bucket/prefix?region=eu-west-1}
     * @throws IOException naming the invalid part of the location
     */
    static ObjectStore open(String location) throws IOException {
        if (!location.contains("://")) {
            return new DirectoryObjectStore(Path.of(location));
        }
        return ObjectStoreProvider.at(location, ObjectStoreProvider::open);
    }

    /** As {@link #open}, for a command that root may run: in a directory it writes with the mode that the umask leaves, and cleans nothing up. */
    static ObjectStore openAsGuest(String location) throws IOException {
        return location.contains("://") ? open(location) : new DirectoryObjectStore(Path.of(location), true);
    }

    /** Writes or replaces an object in one step. It is durable when this returns. */
    void put(String name, byte[] bytes) throws IOException;

    /** At most the first {@code bytesMax} bytes of an object; empty only if the store says that there is no such object. */
    Optional<byte[]> get(String name, int bytesMax) throws IOException;

    /** Whether an object exists. */
    boolean has(String name) throws IOException;

    /** Visits all objects below a directory, in the order of their names. */
    void list(String directory, Visitor visitor) throws IOException;

    /** Deletes an object, if it exists. */
    void delete(String name) throws IOException;

    @Override
    void close();
}
