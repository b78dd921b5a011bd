package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Hashes;
import io.metroon.content.SharedStore;
import io.metroon.namespace.model.Keyring;
import io.metroon.node.encryption.PublishedKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Brings this node's recipients into the log. On the leader, gives the bucket its file of keys, and encrypts its plain chunks. Thread-safe. */
final class KeyDuties {
    /** A search for plain chunks lists the whole bucket, so after a failure it rests this much longer than it took. */
    private static final int REST_TO_SEARCH = 10;

    private static final long REST_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private final NodeKeys keys;
    private final OwnReplica replica;
    private final NodeChunks chunks;
    private final BucketPeers peers;
    private final FormerEndpoint former;
    private final NodeHoldings holdings;
    private final AtomicLong encryptedBytes = new AtomicLong();
    private volatile String settingsAlarm = "";
    private volatile String bucketAlarm = "";
    private volatile @Nullable Publisher publisher;
    private long nextSearchNanos = System.nanoTime();
    private boolean searched;

    private record Publisher(SharedStore bucket, boolean shared, PublishedKeys keys) {}

    KeyDuties(
            NodeKeys keys,
            OwnReplica replica,
            NodeChunks chunks,
            BucketPeers peers,
            FormerEndpoint former,
            NodeHoldings holdings) {
        this.former = former;
        this.keys = keys;
        this.replica = replica;
        this.chunks = chunks;
        this.peers = peers;
        this.holdings = holdings;
    }

    /** What nodes compare of their recipients. */
    static String fingerprint(List<String> recipients) {
        return HexFormat.of().formatHex(Hashes.of(String.join(" ", recipients).getBytes(StandardCharsets.UTF_8)));
    }

    /** For one thread. A failure becomes an alarm. Blocks. */
    void declare() throws IOException {
        if (!replica.hasCaughtUp()) {
            return;
        }
        try {
            Keyring now = keys.forWriting().orElse(null);
            keys.forgetRestored();
            settingsAlarm = now == null ? "" : adoptRecipients(now);
            if (now != null
                    && replica.leads()
                    && chunks.placement().isInBucket()
                    && !chunks.requireBucket().isFailing()) {
                publish();
            }
        } catch (IOException e) {
            settingsAlarm = (keys.isSettled()
                            ? "the keys can't be updated: "
                            : "this node writes to neither bucket nor archive, since ")
                    + e.getMessage();
            throw e;
        }
    }

    /** Returns an alarm, or nothing. */
    private String adoptRecipients(Keyring now) throws ContentStoreException {
        if (!keys.configured().isEmpty() && !keys.configured().equals(now.recipients())) {
            if (!peers.agreeOn(BucketPeers.Step.AGREE_ON_RECIPIENTS, fingerprint(keys.configured()))) {
                return "encryption.recipients of this node is not used until a majority of the voters has it; give all nodes the same";
            }
            keys.changeRecipients(now);
        }
        return chunks.placement().kind() == Placement.Kind.EXTERNAL
                ? "the chunks in the store of content.store are not encrypted"
                : "";
    }

    private synchronized Keyring publish() throws ContentStoreException {
        SharedStore bucket = chunks.requireBucket();
        boolean shared = bucket.isShared();
        Publisher current = publisher;
        if (current == null || !current.bucket.equals(bucket) || current.shared != shared) {
            current = new Publisher(bucket, shared, PublishedKeys.inBucket(keys, bucket, replica.cluster(), shared));
            publisher = current;
        }
        return current.keys.forWriting().orElseThrow();
    }

    /** For one thread. May block for days. */
    void encryptBucket() throws ContentStoreException {
        if (!replica.leads() || !replica.hasCaughtUp() || !keys.hasPlainChunks() || !keys.isSettled()) {
            bucketAlarm = "";
            encryptedBytes.set(0);
            return;
        }
        try {
            if (System.nanoTime() - nextSearchNanos >= 0) {
                encryptAndEnd();
            }
        } catch (ContentStoreException e) {
            bucketAlarm = "the bucket may still have plain chunks: " + e.getMessage();
            throw e;
        }
    }

    /** A member that has not heard of the keys may write plain chunks. So only a search after all have answered is the last. */
    private void encryptAndEnd() throws ContentStoreException {
        try {
            peers.require(BucketPeers.Step.FOLLOW, "");
            requireNoCopy();
        } catch (ContentStoreException silent) {
            if (!searched) {
                search();
            }
            throw silent;
        }
        search();
        requireNoCopy();
        keys.endPlainChunks();
    }

    /** A former endpoint may have plain chunks, and after the end nobody asks for their names. */
    private void requireNoCopy() throws ContentStoreException {
        former.requireEnded();
        peers.require(BucketPeers.Step.END_COPY, "");
    }

    private void search() throws ContentStoreException {
        long began = System.nanoTime();
        try {
            if (chunks.follow().isInBucket()) {
                // Earlier backups find these chunks only through the bucket's file of keys.
                SharedStore bucket = chunks.requireBucket();
                bucket.encryptPlain(publish(), holdings, bytes -> {
                    bucketAlarm = "the plain chunks of the bucket are being encrypted: "
                            + encryptedBytes.addAndGet(bytes) + " bytes so far";
                });
                // The former client stays open for a while, and may have searched another endpoint.
                if (!bucket.equals(chunks.requireBucket())) {
                    throw new ContentStoreException(
                            ContentStoreException.Kind.UNAVAILABLE, "its parameters changed during the search");
                }
            }
            searched = true;
        } catch (ContentStoreException e) {
            nextSearchNanos =
                    System.nanoTime() + Math.min(REST_NANOS_MAX, REST_TO_SEARCH * (System.nanoTime() - began));
            throw e;
        }
    }

    List<String> alarms() {
        String ofFiles = Optional.ofNullable(publisher)
                .filter(any -> replica.leads())
                .flatMap(known -> known.keys.alarm())
                .orElse("");
        return Stream.of(settingsAlarm, bucketAlarm, ofFiles)
                .filter(alarm -> !alarm.isEmpty())
                .toList();
    }
}
