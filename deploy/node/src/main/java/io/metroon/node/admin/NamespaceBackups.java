package io.metroon.node.admin;

import io.metroon.content.Transfers;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.machine.Namespace;
import io.metroon.node.backup.ContentWriter;
import io.metroon.node.content.NodeContent;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.status.EncryptionStatus;
import io.metroon.replica.Replica;
import io.metroon.replica.snapshot.BackupFile;
import io.metroon.replica.snapshot.SnapshotStore.Snapshot;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Online backups: a new snapshot, with everything acknowledged before, followed by the chunks that it refers to, sent
 * as one file while the node serves requests. Until the last byte is sent, the snapshot stays on disk and this node
 * deletes no chunk.
 */
public final class NamespaceBackups implements BackupSource {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceBackups.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int PIECE_BYTES = 1 << 20;

    private final Vertx vertx;
    private final NodeContent content;
    private final Namespace namespace;
    private final SharedSnapshots snapshots = new SharedSnapshots();
    private volatile @Nullable Replica<RevisionedReply> replica;

    public NamespaceBackups(Vertx vertx, NodeContent content, Namespace namespace) {
        this.namespace = namespace;
        this.vertx = vertx;
        this.content = content;
    }

    public void serve(Replica<RevisionedReply> opened) {
        replica = opened;
    }

    @Override
    public CompletionStage<Backup> open(boolean withContent, boolean skipLost) {
        Replica<RevisionedReply> serving = replica;
        if (serving == null) {
            return CompletableFuture.failedFuture(
                    new ServiceException(ServiceException.Kind.UNAVAILABLE, "this node is still reading its log"));
        }
        // Before the snapshot, so that none of its chunks is deleted here.
        NodeContent.Hold hold = content.hold();
        Instant began = Instant.now();
        return serving.readIndex(TIMEOUT)
                .thenCompose(index -> snapshots.since(index, serving::takeSnapshot))
                .<Backup>thenApply(snapshot -> new SnapshotBackup(snapshot, withContent, skipLost, began, hold))
                .whenComplete((backup, failure) -> {
                    if (failure != null) {
                        hold.close();
                    }
                })
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(ReplicatedNamespace.translate(failure)));
    }

    private final class SnapshotBackup implements Backup {
        private final Snapshot snapshot;
        private final boolean withContent;
        private final boolean skipLost;
        private final Instant began;
        private final NodeContent.Hold hold;
        private final InputStream bytes;
        private final AtomicBoolean closed = new AtomicBoolean();
        private @Nullable ContentWriter chunks;

        SnapshotBackup(Snapshot pinned, boolean withContent, boolean skipLost, Instant began, NodeContent.Hold hold) {
            this.began = began;
            snapshot = pinned;
            this.withContent = withContent;
            this.skipLost = skipLost;
            this.hold = hold;
            bytes = BackupFile.openStream(pinned);
        }

        @Override
        public long revision() {
            return snapshot.slot();
        }

        @Override
        public Optional<String> keyId() {
            return content.encryption().map(EncryptionStatus::keyId);
        }

        @Override
        public CompletionStage<byte[]> next() {
            return vertx.executeBlocking(this::read, false)
                    .onFailure(failure -> LOG.error(
                            "the backup of revision {} failed: {}",
                            revision(),
                            Transfers.failure(failure).getMessage()))
                    .toCompletionStage();
        }

        private byte[] read() throws IOException {
            if (chunks == null) {
                byte[] piece = bytes.readNBytes(PIECE_BYTES);
                if (piece.length > 0) {
                    return piece;
                }
                chunks = withContent ? carried() : ContentWriter.referring(content.store(), keptUntil());
            }
            try {
                return chunks.next();
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        private Instant keptUntil() {
            long promisedMillis = content.promisedMillis();
            return promisedMillis == 0 ? Instant.EPOCH : began.plusMillis(promisedMillis);
        }

        private ContentWriter carried() throws IOException {
            InputStream state = Replica.stateIn(snapshot.openStream());
            ContentWriter writer = ContentWriter.carrying(Namespace.heldIn(state), content.store());
            return skipLost ? writer.skippingLost(namespace::state) : writer;
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                snapshot.unpin();
                hold.close();
            }
        }
    }
}
