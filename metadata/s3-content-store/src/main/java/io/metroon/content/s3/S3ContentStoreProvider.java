package io.metroon.content.s3;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreProvider;
import java.io.IOException;
import java.util.Map;

/** Provides the store {@code s3}: a bucket that all nodes of a cluster share. */
public final class S3ContentStoreProvider implements ContentStoreProvider {
    /** Called by the service loader. */
    public S3ContentStoreProvider() {}

    @Override
    public String name() {
        return "s3";
    }

    @Override
    public ContentStore open(Map<String, String> settings) throws IOException {
        S3Settings read = S3Settings.of("content.settings.", settings);
        Bucket bucket = Bucket.open(read);
        try {
            BucketOwnership ownership = new BucketOwnership(bucket, read.cluster());
            ownership.take();
            bucket.probe();
            return new S3ContentStore(bucket, ownership);
        } catch (IOException | RuntimeException e) {
            bucket.close();
            throw e;
        }
    }
}
