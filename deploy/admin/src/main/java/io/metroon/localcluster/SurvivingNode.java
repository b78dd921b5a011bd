package io.metroon.localcluster;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.namespace.dump.RevisionJump;
import io.metroon.node.config.DirectoryLock;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.namespace.KeptNamespaces;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.replica.LossOfQuorumRecovery;
import io.metroon.replica.LossOfQuorumRecovery.Assessment;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.LogSettings;
import java.io.IOException;
import java.time.Instant;

/**
 * A stopped node that may continue without the others. Both methods prevent it from starting meanwhile, and fail while it runs.
 *
 * @param home its directory
 */
record SurvivingNode(NodeDirectory home) {
    /** What is kept and lost by continuing with this node. */
    Assessment assess() throws IOException {
        return locked(LossOfQuorumRecovery::assess);
    }

    /** Begins an epoch with this node as its only member, after a {@link RevisionJump}. */
    EpochConfig proceed(Assessment agreed) throws IOException {
        EpochConfig alone = locked(survivor -> {
            // Its newest state is a snapshot now. Any other may lack an entry that takes effect with the new epoch.
            home.deleteStore();
            try (ScratchNamespace scratch = new ScratchNamespace(home.store())) {
                return survivor.proceed(
                        agreed,
                        new ReplicatedNamespace(scratch.namespace(), Runnable::run, nanos -> {}),
                        RevisionJump.after(agreed.keptUpTo() + 1, Instant.now()));
            }
        });
        new DirectoryMark(home).write();
        return alone;
    }

    private interface Work<T> {
        T with(LossOfQuorumRecovery survivor) throws IOException;
    }

    private <T> T locked(Work<T> work) throws IOException {
        DirectoryLock lock = DirectoryLock.take(home.lock());
        try {
            KeptNamespaces.writeSnapshot(home);
            return work.with(LossOfQuorumRecovery.of(new RealDisk(home.root()), LogSettings.DEFAULT));
        } finally {
            lock.close();
        }
    }
}
