package io.metroon.namespace.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A change of where bytes are stored. It changes no file, and only nodes send it. */
public sealed interface ContentChange {
    /** The most chunks or contents of one change. */
    int ITEMS_MAX = 512;

    /** Gives up an upload, with the chunks that it has stored and not staged. Those that are in use stay. */
    record Abandon(@Nullable UploadId upload, List<Chunk> chunks) implements ContentChange {}

    /** Takes dead chunks off the waiting list, which lets every node delete them. */
    record Collect(List<Chunk> chunks) implements ContentChange {}

    /**
     * Lets pieces of a content refer to a new chunk with the same bytes. Pieces that were written since are left alone.
     *
     * @param revision at which the bytes were read
     * @param runs in the order of their offsets; the chunk is their concatenation
     */
    record Pack(long content, long revision, List<Run> runs, Chunk chunk) implements ContentChange {
        public static final int RUNS_MAX = 2_048;
    }

    /**
     * Consecutive bytes of a content, and where they are.
     *
     * @param chunk absent for bytes in the namespace
     */
    record Run(long start, int length, @Nullable Chunk chunk, int chunkOffset) {
        public long end() {
            return start + length;
        }
    }

    /** These contents need no more packing, unless they were written after the revision. */
    record Packed(List<Long> contents, long revision) implements ContentChange {}

    /**
     * From now on a cluster stores chunks in a bucket.
     *
     * @param cluster its identity. A cluster that is restored from this state has another, and doesn't use the bucket by itself
     * @param location a URL without secrets
     * @param replaces whether this is a new address of the same objects. Otherwise a cluster that has another bucket refuses: EEXIST
     */
    record UseBucket(String cluster, String location, boolean replaces) implements ContentChange {}

    /** The bucket of a cluster has every chunk that its disks had. */
    record EndMove(String cluster) implements ContentChange {}

    /**
     * The archive of a cluster exists.
     *
     * @param place its location without parameters
     */
    record UseArchive(String cluster, String place) implements ContentChange {}

    /** Records how long a member lets retention locks hold. */
    record DeclareLockBound(String cluster, int node, long millis) implements ContentChange {}

    /** Sets the bound of all retention locks: the highest that a member has. */
    record BoundLocks(long millis) implements ContentChange {}

    /** Records the settings of a member, so that they count also while it is down. */
    record Declare(String cluster, int node, RetentionSettings settings) implements ContentChange {}

    /** Gives a cluster its first keys, or more. Of two such changes at once, the second would drop a key, and is refused: ESTALE. */
    record SetKeys(String cluster, Keyring keys) implements ContentChange {}
}
