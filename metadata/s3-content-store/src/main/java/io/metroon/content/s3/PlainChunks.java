package io.metroon.content.s3;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.Deletions;
import io.metroon.content.SharedStore;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Keyring;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/** Encrypts the chunks from before there were keys. The bucket is the only record of progress, so a restart loses none. Blocks. */
final class PlainChunks {
    /** A restored cluster that joins meanwhile gets the keys, so this only has to notice one that takes over. */
    private static final int CHUNKS_PER_CHECK = 512;

    /** If so many in a row stay plain, the rest would too, and trying could download the whole bucket. */
    private static final int LEFT_IN_A_ROW_MAX = 200;

    private final Bucket bucket;
    private final BucketChunks chunks;
    private final BucketOwnership ownership;
    private final Deletions deletions;
    private final UnreadableChunks unreadable;

    /** The name at which the last search has given up; else empty. The next begins there, or the same objects would end each. */
    private volatile String givenUpAt = "";

    PlainChunks(
            Bucket bucket,
            BucketChunks chunks,
            BucketOwnership ownership,
            Deletions deletions,
            UnreadableChunks unreadable) {
        this.bucket = bucket;
        this.chunks = chunks;
        this.ownership = ownership;
        this.deletions = deletions;
        this.unreadable = unreadable;
    }

    /** See {@link SharedStore#encryptPlain}. */
    void encryptAll(Keyring keys, ContentStore.Holdings holdings, LongConsumer progress) throws ContentStoreException {
        AtomicLong left = new AtomicLong();
        AtomicLong leftInARow = new AtomicLong();
        AtomicReference<String> reason = new AtomicReference<>("those that the last search has tried");
        String first = givenUpAt;
        givenUpAt = "";
        try (Transfers transfers = Transfers.ofChunks()) {
            long found = 0;
            for (Listing all = bucket.list(""); all.hasNext(); ) {
                Chunk chunk = chunks.plain().named(all.next()).orElse(null);
                if (chunk != null && chunk.name().compareTo(first) < 0) {
                    left.incrementAndGet();
                } else if (chunk != null) {
                    require(holdings.leads(), "this node no longer leads");
                    require(
                            found++ % CHUNKS_PER_CHECK != 0 || ownership.check(),
                            "another cluster may need them, until \"metroon space take-over\"");
                    boolean givesUp = leftInARow.get() >= LEFT_IN_A_ROW_MAX;
                    givenUpAt = givesUp ? chunk.name() : "";
                    require(
                            !givesUp,
                            "the search ended after " + LEFT_IN_A_ROW_MAX + " in a row were left, such as " + reason);
                    transfers.start(() -> encrypt(chunk, keys, holdings)
                            .ifPresentOrElse(
                                    why -> {
                                        left.incrementAndGet();
                                        reason.set(why);
                                        leftInARow.incrementAndGet();
                                    },
                                    () -> {
                                        leftInARow.set(0);
                                        progress.accept(chunk.length());
                                    }));
                }
            }
            transfers.finish();
        }
        require(left.get() == 0, left + " are left, such as " + reason);
    }

    private static void require(boolean condition, String otherwise) throws ContentStoreException {
        if (!condition) {
            throw new ContentStoreException(ContentStoreException.Kind.UNAVAILABLE, otherwise);
        }
    }

    /** Returns why the plain object stays. One bad object must not keep the others plain. */
    Optional<String> encrypt(Chunk chunk, Keyring keys, ContentStore.Holdings holdings) throws ContentStoreException {
        byte[] bytes = null;
        try {
            if (!holdings.isGarbage(chunk)) {
                bytes = chunks.plain().check(chunk);
            }
        } catch (ContentStoreException e) {
            if (unreadable.note(chunk, e)) {
                return Optional.of(String.valueOf(e.getMessage()));
            } else if (!e.isLoss()) {
                throw e;
            } else if (e.kind() == ContentStoreException.Kind.DAMAGED) {
                return Optional.of(e.getMessage() + ". \"metroon fsck --read\" names its files");
            }
        }
        try {
            if (bytes != null) {
                chunks.encrypted(keys).put(chunk, bytes);
            }
        } catch (ContentStoreException e) {
            if (!S3Errors.isRefusal(e)) {
                throw e;
            }
            // Fails if the store takes no object at all.
            bucket.probe();
            return Optional.of(String.valueOf(e.getMessage()));
        }
        String name = chunks.plain().name(chunk);
        return deletions.delete(name) ? Optional.empty() : Optional.of(name + ", which the store doesn't delete");
    }
}
