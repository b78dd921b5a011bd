package io.metroon.content.s3;

import io.metroon.content.ContentStoreException;
import java.util.Iterator;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A lazily fetched list of objects. Not thread-safe. */
final class Listing {
    private final Bucket bucket;
    private final String begin;
    private final Iterator<S3Object> objects;

    Listing(Bucket bucket, String begin, Iterator<S3Object> objects) {
        this.bucket = bucket;
        this.begin = begin;
        this.objects = objects;
    }

    /** Whether there are more objects. May request a page. */
    boolean hasNext() throws ContentStoreException {
        return bucket.callWithinRate("list", begin, objects::hasNext);
    }

    /** The next object. */
    S3Object next() throws ContentStoreException {
        return bucket.callWithinRate("list", begin, objects::next);
    }
}
