package io.metroon.localcluster;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.namespace.dump.RevisionJump;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.DirectoryLock;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.content.StoppedChunks;
import io.metroon.node.damage.LossList;
import io.metroon.node.disk.DiskMark;
import io.metroon.node.namespace.KeptNamespaces;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.node.namespace.Suspicion;
import io.metroon.replica.LossOfQuorumRecovery;
import io.metroon.replica.LossOfQuorumRecovery.Assessment;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A stopped node that may continue without the others. Both methods prevent it from starting meanwhile, and fail while it runs.
 *
 * @param home its directory
 */
record SurvivingNode(NodeDirectory home) {
    /** Reads the section {@code content} of the node's settings. */
    interface Settings {
        ContentSettings read() throws ConfigException, IOException;
    }

    /** What is kept and lost by continuing with this node. */
    QuorumRecovery.Survivor assess(Settings settings) throws IOException {
        NodeIdentity identity = new NodeStore(home)
                .meta()
                .orElseThrow(() -> new IOException(home.root() + " can't be read"))
                .identity();
        return locked(survivor -> {
            Assessment assessment = survivor.assess();
            String step = identity.node() + "-" + assessment.epoch().epoch() + "-" + assessment.keptUpTo();
            try (ScratchNamespace scratch = new ScratchNamespace(home.store())) {
                survivor.replay(assessment, new ReplicatedNamespace(scratch.namespace(), Runnable::run, nanos -> {}));
                return new QuorumRecovery.Survivor(
                        identity.node(),
                        assessment,
                        lacking(scratch.namespace().state(), identity, settings.read(), step));
            } catch (ConfigException | IOException | RuntimeException e) {
                // It may only lack the room for a second namespace, which continuing doesn't need.
                return new QuorumRecovery.Survivor(
                        identity.node(),
                        assessment,
                        new QuorumRecovery.Lacking(0, null, "unchecked-" + step, List.of(), e.toString()));
            }
        });
    }

    /** Looks for the file of each chunk, as fsck does. */
    private QuorumRecovery.Lacking lacking(
            NamespaceState state, NodeIdentity identity, ContentSettings settings, String step) throws IOException {
        DiskMark owner = new DiskMark(identity.cluster().toString(), identity.node());
        try (StoppedChunks chunks = new StoppedChunks(home, settings, owner, state)) {
            LossList list = new LossList(state, step, chunks);
            List<Chunk> batch = new ArrayList<>();
            for (Iterator<Chunk> held = new ChunkSpace(state.view()).held().iterator(); held.hasNext(); ) {
                batch.add(held.next());
                if (batch.size() == LossList.BATCH_CHUNKS || !held.hasNext()) {
                    chunks.lostOf(batch).forEach(list::add);
                    batch.clear();
                }
            }
            Path lines = spool(list);
            return new QuorumRecovery.Lacking(list.chunks(), lines, list.id(), chunks.unusable(), "");
        }
    }

    private Path spool(LossList list) throws IOException {
        Path file = Files.createTempFile(home.root(), "metroon-lost-", ".txt");
        file.toFile().deleteOnExit();
        while (!list.isDone()) {
            Files.write(file, list.nextLines(), StandardOpenOption.APPEND);
        }
        return file;
    }

    /** Begins an epoch with this node as its only member, after a {@link RevisionJump}. */
    EpochConfig proceed(Assessment agreed) throws IOException {
        EpochConfig alone = locked(survivor -> {
            // The state to continue with is a snapshot now. Any other may lack an entry that takes effect with the new
            // epoch.
            home.deleteStore();
            try (ScratchNamespace scratch = new ScratchNamespace(home.store())) {
                EpochConfig begun = survivor.proceed(
                        agreed,
                        new ReplicatedNamespace(scratch.namespace(), Runnable::run, nanos -> {}),
                        RevisionJump.after(agreed.keptUpTo() + 1, Instant.now()));
                suspicion().accepted();
                return begun;
            }
        });
        new DirectoryMark(home).write();
        return alone;
    }

    /** What speaks against its state. */
    Suspicion suspicion() throws IOException {
        return new Suspicion(new RealDisk(home.root()));
    }

    private List<String> caveats() throws IOException {
        Suspicion suspicion = suspicion();
        if (!suspicion.isInDoubt()) {
            return List.of();
        }
        String finding = suspicion.isWrong()
                ? "the state of this node was found to be wrong"
                : "the state of this node may be wrong, and no majority has confirmed it";
        return List.of(
                "perhaps earlier changes: " + finding
                        + ". It is rebuilt as far back as the log reaches, which may not be far enough, so prefer another survivor");
    }

    private interface Work<T> {
        T with(LossOfQuorumRecovery survivor) throws IOException;
    }

    private <T> T locked(Work<T> work) throws IOException {
        DirectoryLock lock = DirectoryLock.take(home.lock());
        try {
            KeptNamespaces.writeSnapshot(home);
            return work.with(LossOfQuorumRecovery.of(new RealDisk(home.root()), LogSettings.DEFAULT, caveats()));
        } finally {
            lock.close();
        }
    }
}
