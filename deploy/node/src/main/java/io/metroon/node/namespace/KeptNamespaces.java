package io.metroon.node.namespace;

import io.metroon.namespace.dump.SnapshotWriter;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.mapdb.MapDbRunFiles;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.SavedState;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.KeptStates;
import io.metroon.replica.LossOfQuorumRecovery;
import io.metroon.replica.disk.NoSpaceException;
import io.metroon.replica.disk.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** The states that a namespace has on its disk, for the log. */
public final class KeptNamespaces implements KeptStates {
    private final Namespace namespace;
    private final Runnable onInstalled;

    KeptNamespaces(Namespace namespace, Runnable onInstalled) {
        this.onInstalled = onInstalled;
        this.namespace = namespace;
    }

    /**
     * Writes the state with which a stopped node would continue as a snapshot: see {@link LossOfQuorumRecovery#writeKeptState}.
     *
     * @throws IOException if the disk fails
     */
    public static void writeSnapshot(NodeDirectory home) throws IOException {
        RealDisk disk = new RealDisk(home.root());
        Suspicion suspicion = new Suspicion(disk);
        MapDbRunFiles files = MapDbRunFiles.open(home.store(), NoSpaceException::isCauseOf, damage -> {});
        files.hold();
        NamespaceStore store = new NamespaceStore(files, Runnable::run, Long.MAX_VALUE);
        Namespace namespace = new Namespace(store, Limits.DEFAULT);
        try {
            LossOfQuorumRecovery.writeKeptState(
                    disk, new ReplicatedNamespace(namespace, Runnable::run, nanos -> {}, suspicion));
        } finally {
            namespace.closeUnsaved();
        }
    }

    @Override
    public byte[] note() {
        return namespace.metadata();
    }

    @Override
    public void noteWith(Supplier<byte[]> notes) {
        namespace.metadataFrom(notes);
    }

    @Override
    public CompletableFuture<Void> keep() {
        return namespace.checkpoint();
    }

    @Override
    public List<Kept> kept() {
        return namespace.checkpoints().stream().<Kept>map(KeptNamespace::new).toList();
    }

    @Override
    public void retain(LongPredicate slots) {
        namespace.retain(slots);
    }

    @Override
    public void restore(Kept state) {
        namespace.restore(((KeptNamespace) state).state());
    }

    @Override
    public Received receive(byte[] note, InputStream snapshot) throws IOException {
        SavedState state = namespace.receive(note, snapshot);
        return new Received() {
            @Override
            public void install() {
                namespace.install(state);
                onInstalled.run();
            }

            @Override
            public void discard() {
                namespace.discard(state);
            }
        };
    }

    private record KeptNamespace(SavedState state) implements Kept {
        @Override
        public long slot() {
            return state.revision();
        }

        @Override
        public byte[] note() {
            return state.note();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            Namespace.writeSnapshot(state.state(), out);
        }

        @Override
        public InputStream open() {
            return SnapshotWriter.open(state.state());
        }

        @Override
        public void close() {
            // Nothing to release.
        }
    }
}
