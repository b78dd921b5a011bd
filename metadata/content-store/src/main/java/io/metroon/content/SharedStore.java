package io.metroon.content;

import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Keyring;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A store that all nodes share and where each request costs time and money: a bucket. Nodes cache its chunks, delete from a list, and
 * compare it with the namespace only slowly.
 *
 * <p>It names the clusters that use it. A restored cluster joins the one it comes from, and while there are several, none deletes
 * anything. Methods that return no stage block.
 */
public interface SharedStore extends ContentStore {
    /**
     * Opens a store without contacting it.
     *
     * @param cluster empty for a tool that only reads
     * @param inUse whether the cluster has used it before, so that an empty one must be the wrong one
     * @throws IOException naming the invalid part of the location
     */
    static SharedStore open(String location, String cluster, boolean inUse) throws IOException {
        return ObjectStoreProvider.at(location, (provider, url) -> provider.openChunks(url, cluster, inUse));
    }

    /** The same for a store that may be encrypted. */
    static SharedStore open(String location, String cluster, boolean inUse, KeySource keys) throws IOException {
        SharedStore store = open(location, cluster, inUse);
        store.encryptWith(keys);
        return store;
    }

    /** A location without its parameters. */
    static String place(String location) {
        return location.replaceFirst("/?(\\?.*)?$", "");
    }

    /** The URL for {@link #open}. It has no secrets. */
    String location();

    /** The whole file of a chunk in {@link ChunkFormat}. Only its length is verified. */
    CompletionStage<byte[]> fetch(Chunk chunk);

    /** Whether there is a sound copy. With the chunk's bytes, that is mostly known without a download. */
    boolean isSound(Chunk chunk, byte @Nullable [] bytes) throws ContentStoreException;

    /** Finds those of some chunks, in the order of their names, that have no object of their length. Lists a thousand at a time. */
    void findLacking(Iterator<Chunk> chunks, LackingChunks.Receiver lacking) throws IOException;

    /**
     * Those of about a thousand chunks that have no object of their length.
     *
     * @param read whether an object must also have the right bytes
     */
    default Set<Chunk> lacking(List<Chunk> chunks, boolean read) throws ContentStoreException {
        Set<Chunk> lacking = new HashSet<>();
        for (Chunk chunk : chunks) {
            if (!isSound(chunk, null)) {
                lacking.add(chunk);
            }
        }
        return lacking;
    }

    /** Deletes chunks; one that the store won't delete is skipped with an alarm. Returns false, and deletes none, while another cluster uses the store. */
    boolean delete(List<Chunk> chunks) throws ContentStoreException;

    /** Checks that this cluster may use the store: with one request, or with one of each kind at first and after a failure. */
    void check() throws ContentStoreException;

    /** Whether the last request that tells about the whole store has failed. */
    boolean isFailing();

    /** Adds this cluster to those that use the store. Returns false if it was among them. */
    boolean join() throws ContentStoreException;

    /** Takes back a {@link #join}. */
    void leave() throws ContentStoreException;

    /** Makes this cluster the only one. The others lose their content. */
    void takeOver() throws ContentStoreException;

    /** Tells other clusters that a node of this one runs, until a time has passed. A time of zero takes that back. */
    default void showLife(int node, Duration valid) throws ContentStoreException {}

    /** The other clusters that use the store and {@linkplain #showLife show life}, with the times at which their signs expire. */
    default Map<String, Instant> othersAlive() throws ContentStoreException {
        return Map.of();
    }

    /** Whether no read or write of a chunk runs or waits, so that {@link #close} would fail none. Never blocks. */
    default boolean isIdle() {
        return true;
    }

    /** Requests sent so far, with repetitions. Never blocks. */
    long requests();

    /** From now on it encrypts whenever there are keys. Call it before the first request for a chunk. */
    void encryptWith(KeySource keys);

    /** Whether another cluster used it too at the last check. Fails unless this one may write to it. */
    boolean isShared() throws ContentStoreException;

    /** The other objects below its prefix, as they are. They are closed with this store. */
    ObjectStore objects();

    /** The same chunks in the order in which {@link #lacking} needs the fewest requests. */
    Iterator<Chunk> inListingOrder(Iterator<Chunk> chunks) throws IOException;

    /**
     * Replaces each plain chunk by an encrypted one, while this node leads and no other cluster uses the store.
     *
     * @param progress is told the length of each, on any thread
     * @throws ContentStoreException unless none is left
     */
    void encryptPlain(Keyring keys, Holdings holdings, LongConsumer progress) throws ContentStoreException;
}
