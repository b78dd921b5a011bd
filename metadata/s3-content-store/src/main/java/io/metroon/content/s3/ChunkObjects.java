package io.metroon.content.s3;

import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.namespace.model.Chunk;
import java.util.Locale;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Reads and writes chunks as objects of a bucket, and verifies them. Thread-safe. Every method blocks. */
final class ChunkObjects {
    private final Bucket bucket;

    ChunkObjects(Bucket bucket) {
        this.bucket = bucket;
    }

    private static String name(Chunk chunk) {
        return chunk.name().substring(0, 2) + '/' + chunk.name();
    }

    /** Stores a chunk, replacing any existing object, which repairs a damaged one. */
    void put(Chunk chunk, byte[] bytes) throws ContentStoreException {
        bucket.put(name(chunk), ChunkFormat.encode(chunk, bytes));
    }

    /**
     * Reads bytes of a chunk and verifies their blocks.
     *
     * @throws ContentStoreException MISSING, DAMAGED or UNAVAILABLE
     */
    byte[] read(Chunk chunk, int offset, int length) throws ContentStoreException {
        ChunkFormat.Span span = ChunkFormat.span(chunk, offset, length);
        ObjectPart part = bucket.get(name(chunk), span.position(), span.bytes());
        if (part.objectBytes() != ChunkFormat.fileBytes(chunk.length())) {
            throw new ContentStoreException(
                    Kind.DAMAGED, "chunk " + chunk + ": the object in " + bucket.place() + " has the wrong length");
        }
        if (part.position() != span.position() || part.bytes().length != span.bytes()) {
            throw new ContentStoreException(
                    Kind.UNAVAILABLE,
                    "chunk " + chunk + ": " + bucket.place() + " returned another range than requested");
        }
        return ChunkFormat.decode(chunk, offset, length, part.bytes());
    }

    /**
     * Reads and verifies a whole chunk.
     *
     * @throws ContentStoreException MISSING, DAMAGED or UNAVAILABLE
     */
    void check(Chunk chunk) throws ContentStoreException {
        int bytesMax = (int) ChunkFormat.fileBytes(Chunk.BYTES_MAX) + 1;
        ChunkFormat.decodeWhole(chunk, bucket.get(name(chunk), bytesMax));
    }

    /** Deletes a chunk, if it exists. */
    void delete(Chunk chunk) throws ContentStoreException {
        bucket.delete(name(chunk));
    }

    /** The objects of chunks whose hashes start with a byte, in order of hash and deadline. */
    Listing list(int firstByte) throws ContentStoreException {
        return bucket.list(String.format(Locale.ROOT, "%02x/", firstByte));
    }

    /** The chunk with the name of an object, whatever its content; empty if it is no chunk name. */
    static Optional<Chunk> named(S3Object object) {
        String key = object.key();
        try {
            return Optional.of(Chunk.named(
                    key.substring(key.lastIndexOf('/') + 1), Math.max(1, ChunkFormat.lengthIn(object.size()))));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
