package io.metroon.content.s3;

import io.metroon.content.ContentStoreException;
import io.metroon.namespace.model.Chunk;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The chunks whose objects the store refuses to read, or cuts off, while it delivers others. They are not lost, and must stop no work on the rest.
 * Thread-safe; blocks.
 */
final class UnreadableChunks {
    private static final int REMEMBERED_MAX = 1_000;
    private static final int RETRIES_MAX = 16;

    private final BucketChunks chunks;
    private final BucketOwnership ownership;

    /** The reason for each chunk, the one that was tried longest ago first. */
    private final Map<Chunk, String> reasons = new LinkedHashMap<>();

    UnreadableChunks(BucketChunks chunks, BucketOwnership ownership) {
        this.chunks = chunks;
        this.ownership = ownership;
    }

    /** Returns whether the failure of a read concerns only this chunk, which the alarm then counts. */
    boolean note(Chunk chunk, ContentStoreException failure) {
        if (!(S3Errors.isRefusal(failure) || S3Errors.isCutOff(failure)) || !ownership.isDelivered()) {
            return false;
        }
        synchronized (this) {
            reasons.remove(chunk);
            if (reasons.size() < REMEMBERED_MAX) {
                reasons.put(chunk, String.valueOf(failure.getMessage()));
            }
        }
        return true;
    }

    /** Reads them again, until a few have failed. */
    void retry() {
        int failures = 0;
        for (Chunk chunk : noted()) {
            try {
                chunks.file(chunk);
                forget(chunk);
            } catch (ContentStoreException e) {
                if (e.isLoss()) {
                    // It was deleted. If it is in use, a sweep or a scrub tells.
                    forget(chunk);
                } else if (!note(chunk, e) || ++failures == RETRIES_MAX) {
                    return;
                }
            }
        }
    }

    private synchronized List<Chunk> noted() {
        return List.copyOf(reasons.keySet());
    }

    private synchronized void forget(Chunk chunk) {
        reasons.remove(chunk);
    }

    /** A sentence for the operator, if there are such chunks. Never waits for the store. */
    synchronized Optional<String> alarm() {
        String count = (reasons.size() == REMEMBERED_MAX ? "at least " : "") + reasons.size();
        return reasons.values().stream()
                .findFirst()
                .map(reason -> count + " chunks can't be read, although the bucket answers: " + reason);
    }
}
