package io.metroon.content.s3;

import io.metroon.content.ContentStoreException;
import io.metroon.content.ContentStoreException.Kind;
import io.metroon.content.HiddenNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * The object {@code cluster}, which names the clusters that use a prefix, one on each line. Each knows only its own chunks, so one may
 * delete only while it is alone.
 *
 * <p>An object {@code alive-CLUSTER-NODE} has the time, in milliseconds since 1970, until which that node counts as running. Thread-safe; blocks.
 */
final class BucketOwnership {
    private static final String NAME = "cluster";
    private static final int BYTES_MAX = 1 << 20;
    private static final int SIGN_BYTES_MAX = 32;
    private static final int WRITES_MAX = 10;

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
            List<String> first = hasChunks ? List.of(UNKNOWN, cluster) : List.of(cluster);
            update(owners -> owners.isEmpty() ? first : owners);
        }
        check();
    }

    private boolean hasChunks() throws ContentStoreException {
        for (Listing all = bucket.list(""); all.hasNext(); ) {
            S3Object object = all.next();
            String name = object.key().substring(bucket.prefix().length());
            if (HiddenNames.isHidden(name)
                    || ChunkForm.Plain.FORM.named(name, object.size()).isPresent()) {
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
                    + ". If this cluster has its content there, \"metroon space take-over\" takes it back. Otherwise"
                    + " choose another prefix, or, if that cluster no longer exists, delete the object \""
                    + bucket.prefix() + NAME + '"');
        }
        owners.remove(cluster);
        others = owners;
        return owners.isEmpty();
    }

    /** Whether the store delivers the object now, which shows that it doesn't refuse all reads. */
    boolean isDelivered() {
        try {
            return !owners().isEmpty();
        } catch (ContentStoreException ofAll) {
            return false;
        }
    }

    /** The other clusters at the last check. */
    List<String> others() {
        return others;
    }

    /** Whether the last check found that another cluster has taken over. It would delete what this one writes. */
    boolean isExcluded() {
        return excluded;
    }

    boolean join(boolean inUse) throws ContentStoreException {
        boolean isNew = !owners().contains(cluster);
        update(owners -> owners.isEmpty()
                ? owners
                : Stream.concat(owners.stream(), Stream.of(cluster)).distinct().toList());
        take(inUse);
        return isNew;
    }

    void leave() throws ContentStoreException {
        update(owners -> owners.stream().filter(owner -> !owner.equals(cluster)).toList());
    }

    /** Puts out the clusters of the last check. One that has joined since stays, and of two that take over at once, one fails. */
    void takeOver() throws ContentStoreException {
        List<String> known = others;
        update(owners -> owners.contains(cluster)
                ? owners.stream().filter(owner -> !known.contains(owner)).toList()
                : owners);
        if (!check()) {
            throw refused("was joined by cluster " + String.join(" and ", others) + " just now");
        }
    }

    private static String signsOf(String owner) {
        return "alive-" + owner + '-';
    }

    void showLife(int node, Duration valid) throws ContentStoreException {
        if (valid.isZero()) {
            bucket.delete(signsOf(cluster) + node);
        } else {
            String until = Long.toString(Instant.now().plus(valid).toEpochMilli());
            bucket.put(signsOf(cluster) + node, until.getBytes(StandardCharsets.UTF_8));
        }
    }

    Map<String, Instant> othersAlive() throws ContentStoreException {
        check();
        Map<String, Instant> alive = new TreeMap<>();
        for (String other : others) {
            for (Listing signs = bucket.list(signsOf(other)); signs.hasNext(); ) {
                Instant until =
                        expiry(signs.next().key().substring(bucket.prefix().length()));
                if (until.isAfter(alive.getOrDefault(other, Instant.now()))) {
                    alive.put(other, until);
                }
            }
        }
        return alive;
    }

    private Instant expiry(String sign) throws ContentStoreException {
        String text =
                bucket.find(sign, SIGN_BYTES_MAX).map(BucketOwnership::text).orElse("0");
        if (!text.matches("[0-9]{1,18}")) {
            throw refused("has a damaged object \"" + sign + "\"; delete it if that cluster has stopped");
        }
        return Instant.ofEpochMilli(Long.parseLong(text));
    }

    private List<String> owners() throws ContentStoreException {
        return lines(bucket.find(NAME, BYTES_MAX));
    }

    private static List<String> lines(Optional<ObjectPart> object) {
        return new ArrayList<>(
                object.map(BucketOwnership::text).orElse("").lines().toList());
    }

    private static String text(ObjectPart object) {
        return new String(object.bytes(), StandardCharsets.UTF_8);
    }

    /** Applies a change until the object shows it. Reading it back also helps with a store that ignores conditions. */
    private void update(UnaryOperator<List<String>> change) throws ContentStoreException {
        List<Optional<String>> refusedTags = new ArrayList<>();
        for (int attempt = 0; attempt < WRITES_MAX; attempt++) {
            Optional<ObjectPart> object = bucket.find(NAME, BYTES_MAX);
            List<String> next = change.apply(lines(object));
            if (next.equals(lines(object))) {
                return;
            }
            Optional<String> tag = object.map(ObjectPart::tag);
            byte[] bytes = String.join("\n", next).getBytes(StandardCharsets.UTF_8);
            if (next.isEmpty()) {
                bucket.delete(NAME);
            } else if (Collections.frequency(refusedTags, tag) >= WRITES_MAX / 2) {
                // The object doesn't change, so this store refuses conditions that are true.
                bucket.put(NAME, bytes);
            } else if (!bucket.replace(NAME, tag.orElse(null), bytes)) {
                refusedTags.add(tag);
            }
        }
        throw refused("has an object \"" + NAME + "\" that others keep changing");
    }

    private ContentStoreException refused(String why) {
        return new ContentStoreException(
                Kind.UNAVAILABLE, bucket.place() + ": the prefix \"" + bucket.prefix() + "\" " + why);
    }
}
