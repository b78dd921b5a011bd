package io.metroon.content.s3;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import java.nio.charset.StandardCharsets;

/**
 * The object {@code cluster}, which names the cluster that owns a prefix. Two clusters with the same prefix would
 * delete each other's chunks.
 */
final class BucketOwnership {
    private static final String NAME = "cluster";
    private static final int BYTES_MAX = 1_024;

    private final Bucket bucket;
    private final String cluster;

    BucketOwnership(Bucket bucket, String cluster) {
        this.bucket = bucket;
        this.cluster = cluster;
    }

    /** Claims the prefix for this cluster, if no cluster owns it. */
    void take() throws ContentStoreException {
        try {
            check();
        } catch (ContentStoreException e) {
            if (e.kind() != Kind.MISSING) {
                throw e;
            }
            bucket.put(NAME, cluster.getBytes(StandardCharsets.UTF_8));
            check();
        }
    }

    /**
     * Checks that this cluster still owns the prefix.
     *
     * @throws ContentStoreException MISSING if it has no owner, UNAVAILABLE if another cluster owns it
     */
    void check() throws ContentStoreException {
        String owner = new String(bucket.get(NAME, BYTES_MAX), StandardCharsets.UTF_8);
        if (!owner.equals(cluster)) {
            throw new ContentStoreException(
                    Kind.UNAVAILABLE,
                    bucket.place() + ": the prefix \"" + bucket.prefix() + "\" belongs to cluster " + owner
                            + "; choose another content.settings.prefix, or, if that cluster no longer exists, delete the"
                            + " object \"" + bucket.prefix() + NAME + '"');
        }
    }
}
