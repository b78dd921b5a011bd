package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;

/** One pass that copies to the bucket what only its former endpoint has: chunks in use, and those that backups may need. Blocks. */
final class FormerEndpoint {
    /** New chunks go to the new endpoint, so the second pass mostly finds nothing. */
    private static final int PASSES_MAX = 5;

    private final SharedStore former;
    private final SharedStore bucket;
    private final NodeHoldings holdings;
    private final AtomicLong copied = new AtomicLong();
    private final AtomicLong leftOfFiles = new AtomicLong();
    private final AtomicLong leftOfBackups = new AtomicLong();
    private volatile String reason = "";

    /** After an endpoint has failed as a whole, the rest is only counted. */
    private volatile boolean givenUp;

    private FormerEndpoint(SharedStore former, SharedStore bucket, NodeHoldings holdings) {
        this.former = former;
        this.bucket = bucket;
        this.holdings = holdings;
    }

    /**
     * Copies until a listing finds nothing to copy. The former endpoint gets no request if nothing is lacking.
     *
     * @throws IOException saying what is left
     */
    static void copyAll(SharedStore former, SharedStore bucket, NodeHoldings holdings) throws IOException {
        for (int passes = 0; passes < PASSES_MAX; passes++) {
            if (new FormerEndpoint(former, bucket, holdings).pass() == 0) {
                return;
            }
        }
        throw new IOException("each listing finds more chunks that are only at the former one");
    }

    /** Returns how many it has copied. */
    private long pass() throws IOException {
        try (Transfers copies = Transfers.ofChunks()) {
            holdings.findNeededAndLacking(bucket, chunk -> copies.start(() -> copy(chunk)));
            copies.finish();
        } catch (ContentStoreException e) {
            throw new IOException("it is unknown what the new one lacks: " + e.getMessage(), e);
        }
        if (leftOfFiles.get() + leftOfBackups.get() > 0) {
            throw new IOException("the new one lacks " + leftOfFiles + " chunks of files and " + leftOfBackups
                    + " of backups: " + reason);
        }
        return copied.get();
    }

    private void copy(Chunk chunk) {
        try {
            if (!givenUp) {
                Transfers.await(bucket.put(chunk, former.readWhole(chunk)));
                copied.incrementAndGet();
                return;
            }
        } catch (ContentStoreException e) {
            if (e.isLoss() && !holdings.holds(chunk)) {
                // The leader may have deleted it, or a restore never had it.
                return;
            }
            reason = String.valueOf(e.getMessage());
            if (former.isFailing() || bucket.isFailing()) {
                givenUp = true;
            }
        }
        (holdings.holds(chunk) ? leftOfFiles : leftOfBackups).incrementAndGet();
    }
}
