package io.metroon.content.s3;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.LackingChunks;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The object {@code cluster}, which names the clusters that use a prefix, one on each line. Each knows only its own chunks, so one may
 * delete only while it is alone. Thread-safe; blocks.
 */
final class BucketOwnership {
    private static final String NAME = "cluster";
    private static final int BYTES_MAX = 1 << 20;

    /** Stands for whoever has left chunks in a prefix without an owner. */
    private static final String UNKNOWN = "unknown";

    private final Bucket bucket;
    private final String cluster;
    private volatile List<String> others = List.of();
    private volatile boolean excluded;

    BucketOwnership(Bucket bucket, String cluster) {
        this.bucket = bucket;
        this.cluster = cluster;
    }

    /** Claims the prefix, if no cluster owns it. One that is {@code inUse} must not be empty. */
    void take(boolean inUse) throws ContentStoreException {
        if (owners().isEmpty()) {
            boolean hasChunks = hasChunks();
            if (inUse && !hasChunks) {
                throw refused(
                        "is empty, but this cluster has its content in a bucket: correct the bucket or the prefix");
            }
            // Another node may have claimed it, and written these chunks.
            if (owners().isEmpty()) {
                write(hasChunks ? List.of(UNKNOWN, cluster) : List.of(cluster));
            }
        }
        check();
    }

    private boolean hasChunks() throws ContentStoreException {
        for (Listing all = bucket.list(""); all.hasNext(); ) {
            S3Object object = all.next();
            if (ChunkObjects.named(object)
                    .filter(chunk -> object.key().equals(bucket.prefix() + LackingChunks.name(chunk)))
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Checks that this cluster may still use the prefix.
     *
     * @return whether it is alone
     */
    boolean check() throws ContentStoreException {
        List<String> owners = owners();
        if (owners.isEmpty()) {
            throw refused("has lost its object \"" + NAME + "\"; a node writes it again when it starts");
        }
        excluded = !owners.contains(cluster);
        if (excluded) {
            throw refused("belongs to cluster " + String.join(" and ", owners)
                    + "; choose another prefix, or, if that cluster no longer exists, delete the object \""
                    + bucket.prefix() + NAME + '"');
        }
        owners.remove(cluster);
        others = owners;
        return owners.isEmpty();
    }

    /** The other clusters at the last check. */
    List<String> others() {
        return others;
    }

    /** Whether the last check found that another cluster has taken over. It would delete what this one writes. */
    boolean isExcluded() {
        return excluded;
    }

    boolean join() throws ContentStoreException {
        List<String> owners = owners();
        boolean isNew = !owners.contains(cluster);
        if (isNew && !owners.isEmpty()) {
            owners.add(cluster);
            write(owners);
        }
        take(false);
        return isNew;
    }

    void leave() throws ContentStoreException {
        List<String> owners = owners();
        owners.remove(cluster);
        if (owners.isEmpty()) {
            bucket.delete(NAME);
        } else {
            write(owners);
        }
    }

    void takeOver() throws ContentStoreException {
        if (!check()) {
            write(List.of(cluster));
            check();
        }
    }

    private List<String> owners() throws ContentStoreException {
        try {
            return new ArrayList<>(new String(bucket.get(NAME, BYTES_MAX), StandardCharsets.UTF_8)
                    .lines()
                    .toList());
        } catch (ContentStoreException e) {
            if (e.kind() != Kind.MISSING) {
                throw e;
            }
            return new ArrayList<>();
        }
    }

    private void write(List<String> owners) throws ContentStoreException {
        bucket.put(NAME, String.join("\n", owners).getBytes(StandardCharsets.UTF_8));
    }

    private ContentStoreException refused(String why) {
        return new ContentStoreException(
                Kind.UNAVAILABLE, bucket.place() + ": the prefix \"" + bucket.prefix() + "\" " + why);
    }
}
