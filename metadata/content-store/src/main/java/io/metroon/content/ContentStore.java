package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stores chunks of files. A chunk never changes: a name always stands for the same bytes, so puts can safely be
 * repeated, delayed or duplicated.
 *
 * <p>Thread-safe. {@link #put} and {@link #read} don't block; their stages complete on a thread of the store and fail
 * only with {@link ContentStoreException}. {@link #sweep} and {@link #scrub} block, and one maintenance thread calls
 * them.
 */
public interface ContentStore extends AutoCloseable {
    /** The most bytes of one {@link #read}. */
    int READ_BYTES_MAX = 1 << 20;

    /** The most chunks of one {@link #readAhead}. */
    int AHEAD_MAX = 8;

    /**
     * Stores a chunk. When the stage completes, the chunk is durable and survives the loss of any minority of its
     * replicas. Only then may a command refer to it.
     *
     * @param bytes the whole chunk; the caller must not change the array afterwards
     */
    CompletionStage<Void> put(Chunk chunk, byte[] bytes);

    /** The same for bytes in several arrays. A store that overrides it saves a copy. */
    default CompletionStage<Void> putParts(Chunk chunk, ChunkBytes bytes) {
        return put(chunk, bytes.toArray());
    }

    /** A number that changes with the replicas that a put counts, such as the members of the cluster. Blocks. */
    default long generation() {
        return 0;
    }

    /**
     * Stores chunks again if their replicas have changed. Nothing else keeps up the copies of a chunk that no command has named yet, so a
     * writer calls this before it sends that command, and again before it reports success.
     *
     * @param generation from before the first put of these chunks
     * @return the generation for which they are durable now
     */
    default CompletionStage<Long> confirm(List<Chunk> chunks, long generation) {
        return CompletableFuture.completedFuture(generation);
    }

    /**
     * Takes the place of the second {@link #confirm} for a retry whose command was executed before. That attempt has named the same bytes
     * otherwise, and may not have lived to confirm them.
     *
     * @param repeated the chunks that the retry has stored, from which missing copies are made
     * @param revision at which the command was executed
     */
    default CompletionStage<Void> confirmRetry(List<Chunk> repeated, long revision) {
        return CompletableFuture.allOf();
    }

    /**
     * Reads bytes of a chunk and verifies them.
     *
     * @param offset of the first byte, 0 or more
     * @param length number of bytes, 1 to {@link #READ_BYTES_MAX}, not beyond the end of the chunk
     */
    CompletionStage<byte[]> read(Chunk chunk, int offset, int length);

    /** Reads a whole chunk. Blocks. */
    default byte[] readWhole(Chunk chunk) throws ContentStoreException {
        ByteBuffer all = ByteBuffer.allocate(chunk.length());
        while (all.hasRemaining()) {
            all.put(Transfers.await(read(chunk, all.position(), Math.min(READ_BYTES_MAX, all.remaining()))));
        }
        return all.array();
    }

    /** Tells a store that is far away which chunks will be read next, in this order. Never blocks. */
    default void readAhead(List<Chunk> chunks) {}

    /** Whether such a store has fetched a chunk, or is fetching it. Never blocks. */
    default boolean isCached(Chunk chunk) {
        return false;
    }

    /**
     * Compares the stored chunks with those in use: deletes garbage and restores missing copies. Covers only names with
     * the given first byte, so 256 calls cover all.
     *
     * @param firstByte 0 to 255
     */
    Sweep sweep(int firstByte, Holdings holdings) throws IOException;

    /**
     * Verifies the stored chunks with the given first byte and repairs damaged ones from another copy.
     *
     * @param pace called before each chunk with its length; sleeps to limit the disk load
     */
    Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws IOException;

    /** What the operator has to know about the store, a sentence each. Never blocks. */
    default List<String> alarms() {
        return List.of();
    }

    /** Ends all requests in flight. */
    @Override
    void close();

    /** The chunks that the namespace uses. Thread-safe. */
    interface Holdings {
        /** Whether a file, retained content or an upload uses the chunk. */
        boolean holds(Chunk chunk);

        /** At most {@code chunksMax} chunks in use after a given one, in order of hash and deadline. */
        List<Chunk> held(Chunk after, int chunksMax);

        /**
         * Whether a chunk is garbage and can be deleted: at one revision, it is unused and the log clock is past its
         * deadline. Once true, it stays true. Also false while this node's state isn't trustworthy, or while something
         * else on this node needs the chunk.
         */
        boolean isGarbage(Chunk chunk);

        /** Whether this node is the leader. Only the leader maintains a store that all nodes share. */
        boolean leads();
    }

    /** Limits the rate of a scrub. */
    @FunctionalInterface
    interface Pace {
        /** Waits until this many more bytes may be read. */
        void before(int bytes) throws InterruptedException;

        /** Chunks that were written within this time may be left to a later scrub, unless they are known to be damaged. */
        default long freshMillis() {
            return 0;
        }
    }

    /**
     * The result of a sweep: numbers of chunks on this node or in the shared store.
     *
     * @param kept present and in use
     * @param deleted garbage, deleted
     * @param waiting present and unused, but before their deadline
     * @param fetched copies restored
     * @param lacking in use, and still without a copy, including missing ones
     * @param missing in use, and without a sound copy on any node that should have one
     * @param nextDeadlineMillis log time at which the first waiting chunk can be deleted
     */
    record Sweep(
            long kept, long deleted, long waiting, long fetched, long lacking, long missing, long nextDeadlineMillis) {
        /** No chunks. */
        public static final Sweep NONE = new Sweep(0, 0, 0, 0, 0, 0, Long.MAX_VALUE);

        /** One chunk in use. */
        public static final Sweep KEPT = new Sweep(1, 0, 0, 0, 0, 0, Long.MAX_VALUE);

        /** One deleted chunk. */
        public static final Sweep DELETED = new Sweep(0, 1, 0, 0, 0, 0, Long.MAX_VALUE);

        /** One restored copy. */
        public static final Sweep FETCHED = new Sweep(0, 0, 0, 1, 0, 0, Long.MAX_VALUE);

        /** One chunk without a copy here. Other nodes may have one. */
        public static final Sweep LACKING = new Sweep(0, 0, 0, 0, 1, 0, Long.MAX_VALUE);

        /** One chunk without a sound copy anywhere. */
        public static final Sweep MISSING = new Sweep(0, 0, 0, 0, 1, 1, Long.MAX_VALUE);

        /** One unused chunk before its deadline. */
        public static Sweep waiting(Chunk chunk) {
            return new Sweep(0, 0, 1, 0, 0, 0, chunk.deadlineMillis());
        }

        /** The sum of both. */
        public Sweep plus(Sweep other) {
            return new Sweep(
                    kept + other.kept,
                    deleted + other.deleted,
                    waiting + other.waiting,
                    fetched + other.fetched,
                    lacking + other.lacking,
                    missing + other.missing,
                    Math.min(nextDeadlineMillis, other.nextDeadlineMillis));
        }
    }

    /**
     * The result of a scrub: numbers of chunks.
     *
     * @param sound undamaged
     * @param repaired damaged, and repaired
     * @param damaged still damaged, because there is no sound copy
     * @param unread that the store refused to deliver, and that may be damaged
     */
    record Scrub(long sound, long repaired, long damaged, long unread) {
        /** No chunks. */
        public static final Scrub NONE = new Scrub(0, 0, 0);

        /** Of chunks that were all read. */
        public Scrub(long sound, long repaired, long damaged) {
            this(sound, repaired, damaged, 0);
        }

        /** The sum of both. */
        public Scrub plus(Scrub other) {
            return new Scrub(
                    sound + other.sound, repaired + other.repaired, damaged + other.damaged, unread + other.unread);
        }
    }
}
