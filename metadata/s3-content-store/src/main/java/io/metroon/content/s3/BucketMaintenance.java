package io.metroon.content.s3;

import io.metroon.content.ChunkFormat;
import io.metroon.content.ContentStore.Holdings;
import io.metroon.content.ContentStore.Pace;
import io.metroon.content.ContentStore.Scrub;
import io.metroon.content.ContentStore.Sweep;
import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.Deletions;
import io.metroon.content.HeldChunks;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.Keyring;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The leader's maintenance of the bucket. A sweep merges the list of objects with that of chunks in use, both sorted
 * and read in pages. A scrub reads and verifies the chunks. A former leader that continues does no harm, since garbage
 * stays garbage. Blocks.
 */
final class BucketMaintenance {
    private static final int PAGE_CHUNKS = 1_024;

    private final BucketChunks chunks;
    private final PlainChunks plain;
    private final BucketOwnership ownership;
    private final Deletions deletions;
    private final UnreadableChunks unreadable;

    BucketMaintenance(
            BucketChunks chunks,
            PlainChunks plain,
            BucketOwnership ownership,
            Deletions deletions,
            UnreadableChunks unreadable) {
        this.unreadable = unreadable;
        this.plain = plain;
        this.deletions = deletions;
        this.chunks = chunks;
        this.ownership = ownership;
    }

    /** Call it right after a check of the ownership. */
    Sweep sweep(int firstByte, Holdings holdings) throws ContentStoreException {
        Keyring keys = chunks.keys().orElse(null);
        return keys == null ? sweepPlain(firstByte, holdings) : sweepEncrypted(firstByte, holdings, keys);
    }

    private Sweep sweepEncrypted(int firstByte, Holdings holdings, Keyring keys) throws ContentStoreException {
        ChunkObjects objects = chunks.encrypted(keys);
        // Until all chunks are encrypted, many are rightly absent.
        Set<Chunk> unseen = keys.plainChunks() ? new HashSet<>() : heldIn(firstByte, objects, holdings);
        Sweep sweep = Sweep.NONE;
        for (Listing listing = objects.list(firstByte); listing.hasNext(); ) {
            S3Object object = listing.next();
            Chunk chunk = objects.named(object).orElse(null);
            if (chunk == null) {
                encryptStraggler(object, keys, holdings);
            } else if (objects.isWhole(chunk, object) && unseen.remove(chunk)) {
                sweep = sweep.plus(Sweep.KEPT);
            } else if (!holdings.holds(chunk)) {
                sweep = sweep.plus(sweepUnused(chunk, objects, holdings));
            }
        }
        return unseen.stream().map(chunk -> unlisted(chunk, holdings)).reduce(sweep, Sweep::plus);
    }

    /** The chunks in use whose hidden names start with a byte. Any hash can have such a name, so this reads all. */
    private static Set<Chunk> heldIn(int firstByte, ChunkObjects objects, Holdings holdings) {
        String directory = HexFormat.of().toHexDigits((byte) firstByte);
        Set<Chunk> found = new HashSet<>();
        List<Chunk> page = holdings.held(new Chunk(new byte[Chunk.HASH_BYTES], 1, 0), PAGE_CHUNKS);
        while (!page.isEmpty()) {
            page.stream()
                    .filter(chunk -> objects.name(chunk).startsWith(directory))
                    .forEach(found::add);
            page = holdings.held(page.get(page.size() - 1), PAGE_CHUNKS);
        }
        return found;
    }

    /** A node that died while the keys came, or a cluster that shared the bucket, may have left a plain chunk. */
    private void encryptStraggler(S3Object object, Keyring keys, Holdings holdings) throws ContentStoreException {
        Chunk chunk = chunks.plain().named(object).orElse(null);
        if (chunk != null && !keys.plainChunks() && ownership.others().isEmpty()) {
            plain.encrypt(chunk, keys, holdings);
        }
    }

    private Sweep sweepPlain(int firstByte, Holdings holdings) throws ContentStoreException {

        HeldChunks held = new HeldChunks(firstByte, holdings);
        Sweep sweep = Sweep.NONE;
        for (Listing listing = chunks.plain().list(firstByte); listing.hasNext(); ) {
            S3Object object = listing.next();
            Chunk chunk = chunks.plain().named(object).orElse(null);
            if (chunk != null) {
                sweep = sweep.plus(unlistedBefore(chunk, held, holdings))
                        .plus(sweepListed(chunk, object, held, holdings));
            }
        }
        return sweep.plus(unlistedBefore(null, held, holdings));
    }

    private Sweep sweepListed(Chunk listed, S3Object object, HeldChunks held, Holdings holdings)
            throws ContentStoreException {
        Chunk own = held.peek();
        if (own != null && own.name().equals(listed.name())) {
            held.next();
            boolean whole = object.size() == ChunkFormat.fileBytes(own.length());
            return whole ? Sweep.KEPT : unlisted(own, holdings);
        }
        return holdings.holds(listed) ? Sweep.KEPT : sweepUnused(listed, chunks.plain(), holdings);
    }

    private Sweep sweepUnused(Chunk listed, ChunkObjects objects, Holdings holdings) throws ContentStoreException {
        if (!ownership.others().isEmpty() || !holdings.isGarbage(listed)) {
            return Sweep.waiting(listed);
        }
        return deletions.delete(objects.name(listed)) ? Sweep.DELETED : Sweep.waiting(listed);
    }

    private Sweep unlistedBefore(@Nullable Chunk listed, HeldChunks held, Holdings holdings) {
        Sweep sweep = Sweep.NONE;
        for (Chunk chunk = held.peek(); chunk != null && isBefore(chunk, listed); chunk = held.peek()) {
            held.next();
            sweep = sweep.plus(unlisted(chunk, holdings));
        }
        return sweep;
    }

    private static boolean isBefore(Chunk chunk, @Nullable Chunk listed) {
        return listed == null || chunk.name().compareTo(listed.name()) < 0;
    }

    // The chunk may have been stored after the page was listed, or released and deleted since.
    private Sweep unlisted(Chunk chunk, Holdings holdings) {
        try {
            chunks.firstByte(chunk);
            return Sweep.KEPT;
        } catch (ContentStoreException e) {
            if (!holdings.holds(chunk)) {
                return Sweep.NONE;
            }
            return e.kind() == Kind.MISSING || e.kind() == Kind.DAMAGED ? Sweep.MISSING : Sweep.LACKING;
        }
    }

    Scrub scrub(int firstByte, Holdings holdings, Pace pace) throws ContentStoreException {
        HeldChunks held = new HeldChunks(firstByte, holdings);
        Scrub scrub = Scrub.NONE;
        while (holdings.leads()) {
            Chunk chunk = held.next();
            if (chunk == null) {
                return scrub;
            }
            try {
                pace.before(chunk.length());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return scrub;
            }
            scrub = scrub.plus(check(chunk, holdings));
        }
        return scrub;
    }

    private Scrub check(Chunk chunk, Holdings holdings) throws ContentStoreException {
        try {
            ChunkFormat.decodeWhole(chunk, chunks.file(chunk));
            return new Scrub(1, 0, 0);
        } catch (ContentStoreException e) {
            if (unreadable.note(chunk, e)) {
                return new Scrub(0, 0, 0, 1);
            } else if (!e.isLoss()) {
                throw e;
            }
            return holdings.holds(chunk) ? new Scrub(0, 0, 1) : Scrub.NONE;
        }
    }
}
