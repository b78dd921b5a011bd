package io.metroon.consensus.simulator;

import io.metroon.consensus.Effect;
import io.metroon.consensus.RecoveredState;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.CoreFactory;
import io.metroon.replica.Observer;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaException;
import io.metroon.replica.ReplicaSettings;
import io.metroon.replica.StateMachine;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.log.RecoveryFinding;
import io.metroon.replica.log.StoreRefusedException;
import io.metroon.replica.log.WriteAheadLog;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Starts the production code of a replica in a simulated process. */
final class ReplicaLauncher {
    private ReplicaLauncher() {}

    static <R, M extends StateMachine<R>> Replica<R> open(
            SimulatedCluster<R, M> cluster, SimulatedHost<R, M> host, SimulatedProcess process, M machine)
            throws IOException {
        InjectedBug bug = cluster.options().injectedBug();
        Replica<R> replica = Replica.open(
                settings(cluster),
                host.randomSeed(),
                bug.disk(host.disk()),
                bug.network(cluster.network().endpoint(host, process)),
                host.environment(process),
                new WatchedStateMachine<>(host.node(), bug.machine(machine), machine, cluster),
                observer(cluster, host),
                coreFactory(cluster, host.node()));
        replica.findings().forEach(finding -> cluster.timeline().note(host.node(), "finds", finding));
        long aside = replica.findings().stream()
                .filter(finding -> finding.where().startsWith("snapshots/"))
                .count();
        if (aside > 0) {
            cluster.coverage().saw("damaged snapshot set aside");
        }
        boolean faulty =
                replica.findings().stream().anyMatch(finding -> finding.severity() == RecoveryFinding.Severity.FAULT);
        if (aside > 0 && replica.applied() == 0) {
            cluster.coverage()
                    .saw(
                            faulty
                                    ? "started without any snapshot and with a truncated log"
                                    : "started without any snapshot");
        }
        return replica;
    }

    /** Passes what a replica does to the checker, the meter and the timeline. */
    private static Observer observer(SimulatedCluster<?, ?> cluster, SimulatedHost<?, ?> host) {
        int node = host.node();
        return new Observer() {
            @Override
            public void onSent(Effect.Send send) {
                cluster.guard(() -> cluster.checker().sent(node, send));
                if (send.to() != node) {
                    cluster.meter().sent(send.message());
                }
            }

            @Override
            public void onSynced(long lsn, int records, long nanos) {
                cluster.meter().synced();
                cluster.guard(() -> cluster.checker().durable(node, lsn));
                if (host.disk().faults().hasRoomAgain()) {
                    cluster.coverage().saw("wrote again after the disk was full");
                }
            }

            @Override
            public void onFetchMoved(long slot, int from, int to) {
                cluster.coverage().saw("snapshot source switched midway");
                cluster.timeline().note(node, "continues a fetch from node", to, "that it began from node", from);
            }

            @Override
            public void onSnapshot(long slot) {
                cluster.coverage().saw("snapshot made");
                cluster.timeline().note(node, "has a snapshot at", slot);
            }
        };
    }

    private static CoreFactory coreFactory(SimulatedCluster<?, ?> cluster, int node) {
        CoreFactory honest = cluster.options().injectedBug().core(CoreFactory.ENGINES);
        return (self, own, epoch, settings, random, recovered) -> {
            cluster.timeline().note(node, "recovers", describe(recovered));
            cluster.guard(() -> cluster.checker().opened(node, epoch, recovered));
            if (epoch.epoch() < cluster.config().epoch() && recovered.lastLsn() > 1) {
                cluster.coverage().saw("started in an epoch that had ended");
            }
            return new CheckedCore(honest.create(self, own, epoch, settings, random, recovered), node, cluster);
        };
    }

    private static ReplicaSettings settings(SimulatedCluster<?, ?> cluster) {
        Swarm swarm = cluster.swarm();
        return new ReplicaSettings(
                cluster.readMix().applyTo(swarm.consensus()),
                new LogSettings(swarm.segmentBytes(), 4_096, true),
                64,
                swarm.snapshotSlots(),
                1 << 20,
                20);
    }

    /** Formats a data directory that contains this configuration. */
    static void format(SimulatedCluster<?, ?> cluster, SimulatedHost<?, ?> host, StoreId store, EpochConfig known) {
        Meta meta = Meta.fresh(new NodeIdentity(cluster.clusterId(), host.node(), store), known);
        cluster.checker().formatted(host.node(), store);
        try {
            WriteAheadLog.format(host.disk(), "log", settings(cluster).log(), meta);
            MetaFile.format(host.disk(), meta);
        } catch (IOException e) {
            throw new IllegalStateException("formatting an empty disk failed", e);
        }
    }

    /** Whether a node that stopped for this must not run again under its identity. */
    static boolean isFinal(@Nullable Throwable cause) {
        return cause instanceof StoreRefusedException refused
                && (refused.reason() == StoreRefusedException.Reason.AMNESIA
                        || refused.reason() == StoreRefusedException.Reason.META_DAMAGED);
    }

    /** Describes what a disk gave back, without the values. */
    static String describe(RecoveredState recovered) {
        return "lsn " + recovered.lastLsn() + ", promise " + recovered.promised() + ", snapshot "
                + recovered.snapshotSlot() + ", chosen " + recovered.chosenMark() + ", "
                + recovered.votes().size() + " votes, faults " + recovered.faults() + ", damaged "
                + recovered.votes().stream().filter(vote -> !vote.hasValue()).toList();
    }

    /** The kind of a request's failure. */
    static String kindOf(@Nullable Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ReplicaException known ? known.kind().name() : String.valueOf(cause);
    }
}
