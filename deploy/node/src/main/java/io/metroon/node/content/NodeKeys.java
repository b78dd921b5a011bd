package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.KeySource;
import io.metroon.content.ObjectCipher;
import io.metroon.content.SharedStore;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Feature;
import io.metroon.namespace.extent.StoredKeys;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.Keyring;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.encryption.KeyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The cluster's keys on one node, and their changes. The log has keys and recipients, so no missing setting ends the encryption. Each
 * change of recipients, and each restore, adds a key that those before don't know. Thread-safe.
 */
final class NodeKeys implements KeySource {
    /** The rest is for new recipients and restores. */
    private static final int ROTATIONS_MAX = Keyring.KEYS_MAX - 200;

    /** So many at once, and then one an hour, so that a stolen token doesn't use them up. */
    private static final int ROTATIONS_BURST = 100;

    private static final long ROTATION_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Namespace namespace;
    private final OwnReplica replica;
    private final ContentLog log;
    private final List<String> configured;
    private final Path restoredFile;
    private final Supplier<Optional<SharedStore>> bucket;
    private volatile Optional<Keyring> restored;

    /** Stands in while the state is rebuilt or closed. */
    private volatile Optional<ContentChange.SetKeys> lastLogged = Optional.empty();

    private volatile boolean closed;

    /** When the whole burst is allowed again. */
    private long restedNanos = System.nanoTime();

    /** {@code bucket} is the one to which new chunks go. */
    NodeKeys(
            NodeConfig config,
            Namespace namespace,
            OwnReplica replica,
            ContentLog log,
            Supplier<Optional<SharedStore>> bucket)
            throws IOException {
        this.namespace = namespace;
        this.replica = replica;
        this.log = log;
        this.bucket = bucket;
        configured =
                config.encryption() == null ? List.of() : config.encryption().recipients();
        restoredFile = new NodeDirectory(config.data()).firstKeys();
        restored = Files.exists(restoredFile)
                ? Optional.of(Keyring.decode(Files.readAllBytes(restoredFile)))
                : Optional.empty();
    }

    /** The recipients of this node's settings; empty for none. */
    List<String> configured() {
        return configured;
    }

    /** Whether nothing plain may leave this node. */
    boolean encrypts() {
        return !configured.isEmpty() || keys().isPresent();
    }

    boolean hasPlainChunks() {
        return keys().filter(Keyring::plainChunks).isPresent();
    }

    private Optional<ContentChange.SetKeys> logged() {
        Optional<ContentChange.SetKeys> now =
                closed ? Optional.empty() : StoredKeys.in(namespace.state().view());
        if (now.isPresent()) {
            lastLogged = now;
        }
        return now.or(() -> lastLogged);
    }

    private Optional<Keyring> own() {
        return logged().filter(row -> row.cluster().equals(replica.cluster())).map(ContentChange.SetKeys::keys);
    }

    @Override
    public Optional<Keyring> keys() {
        Optional<Keyring> found = restored;
        return found.isEmpty()
                ? logged().map(ContentChange.SetKeys::keys)
                : own().map(keys -> keys.plus(found.get().keys())).or(() -> found);
    }

    @Override
    public Optional<Keyring> newest() throws ContentStoreException {
        if (!replica.catchUp() && encrypts()) {
            throw unavailable("this node can't reach a majority, and may lack a key");
        }
        return keys();
    }

    /** Whether the log has all that settings and restore ask for. */
    boolean isSettled() {
        return !encrypts() || (own().isPresent() && own().equals(keys()));
    }

    /** A node that was down may have missed the first key. */
    @Override
    public Optional<Keyring> forWriting() throws ContentStoreException {
        if (!encrypts() && !replica.hasCaughtUp() && !replica.catchUp()) {
            throw unavailable("this node has not reached a majority since its start");
        }
        if (!isSettled()) {
            settle();
        }
        return keys();
    }

    private synchronized void settle() throws ContentStoreException {
        Optional<Keyring> known = newest();
        try {
            if (!isSettled()) {
                set(
                        known.isEmpty()
                                ? first()
                                : next(
                                        known.get(),
                                        configured.isEmpty() ? known.get().recipients() : configured));
            }
        } catch (IOException e) {
            // Another node may have been faster.
            if (newest().isEmpty() || !isSettled()) {
                throw unavailable("the encryption can't begin: " + e.getMessage());
            }
        }
    }

    private Keyring first() throws IOException {
        Optional<SharedStore> used = bucket.get();
        if (used.isPresent() && !KeyFiles.of(used.get()).ids().isEmpty()) {
            throw new IOException(
                    "the bucket has keys that this cluster lacks. If it was set back, restore a backup of it with --identity; if they are of a cluster that is gone, delete the directory \"keys\"");
        }
        return new Keyring(List.of(ObjectCipher.newKey()), configured, used.isPresent());
    }

    private static Keyring next(Keyring keys, List<String> recipients) {
        return keys.plus(List.of(ObjectCipher.newKey())).withRecipients(recipients);
    }

    private void set(Keyring keys) throws ContentStoreException {
        if (!log.has(Feature.ENCRYPTION)) {
            throw unavailable("it needs feature level " + Feature.ENCRYPTION.level()
                    + "; upgrade all nodes, and end a hold with \"metroon upgrade finalize\"");
        }
        log.apply(new ContentChange.SetKeys(replica.cluster(), keys));
    }

    /** Adds a key for new objects. */
    synchronized void rotate() throws ContentStoreException {
        newest();
        Keyring keys = forWriting()
                .orElseThrow(() -> HttpErrors.invalid("nothing is encrypted: set encryption.recipients first"));
        if (keys.keys().size() >= ROTATIONS_MAX) {
            throw HttpErrors.invalid(
                    "the cluster has had " + ROTATIONS_MAX + " keys; only new recipients still get another");
        }
        long now = System.nanoTime();
        long owedNanos = Math.max(0, restedNanos - now) + ROTATION_NANOS;
        if (owedNanos > ROTATIONS_BURST * ROTATION_NANOS) {
            throw HttpErrors.invalid(
                    "after " + ROTATIONS_BURST + " new keys, a node makes only one an hour until it restarts");
        }
        set(next(keys, keys.recipients()));
        restedNanos = now + owedNanos;
    }

    /** Gives the cluster the recipients of this node, unless the keys have changed since. */
    void changeRecipients(Keyring seen) throws ContentStoreException {
        set(next(seen, configured));
    }

    /** Records that the bucket has only encrypted chunks. */
    synchronized void endPlainChunks() throws ContentStoreException {
        set(newest().orElseThrow().withPlainChunks(false));
    }

    /** Deletes the file of a restore, once the log has its keys. */
    void forgetRestored() throws IOException {
        if (restored.isPresent() && isSettled()) {
            Files.deleteIfExists(restoredFile);
            restored = Optional.empty();
        }
    }

    private static ContentStoreException unavailable(String why) {
        return new ContentStoreException(ContentStoreException.Kind.UNAVAILABLE, why);
    }

    void close() {
        closed = true;
    }
}
