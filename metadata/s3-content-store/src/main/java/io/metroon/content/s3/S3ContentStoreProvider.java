package io.metroon.content.s3;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreProvider;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Provides the store {@code s3}: a bucket that all nodes of a cluster share. */
public final class S3ContentStoreProvider implements ContentStoreProvider {
    /** Outlasts a restart of the store, and ends before an idle connection of a client is closed. */
    private static final Duration PATIENCE = Duration.ofSeconds(50);

    private final Duration patience;

    /** Called by the service loader. */
    public S3ContentStoreProvider() {
        this(PATIENCE);
    }

    /** With another time for which reads and writes are retried. */
    S3ContentStoreProvider(Duration patience) {
        this.patience = patience;
    }

    @Override
    public String name() {
        return "s3";
    }

    @Override
    public ContentStore open(Map<String, String> settings) throws IOException {
        S3Settings read = S3Settings.of("content.settings.", settings);
        Bucket bucket = Bucket.open(read);
        S3ContentStore store = new S3ContentStore(bucket, new BucketOwnership(bucket, read.cluster()), patience);
        try {
            store.verify();
        } catch (ContentStoreException e) {
            // After a power cut the store may come up later than the node, which serves the namespace meanwhile.
            if (!S3Errors.isTemporary(e)) {
                store.close();
                throw e;
            }
        }
        return store;
    }
}
