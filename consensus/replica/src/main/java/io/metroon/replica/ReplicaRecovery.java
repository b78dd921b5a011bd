package io.metroon.replica;

import io.metroon.consensus.RecoveredState;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.replica.disk.Disk;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.RecoveredLog;
import io.metroon.replica.log.RecoveryFinding;
import io.metroon.replica.log.StoreRefusedException;
import io.metroon.replica.log.WriteAheadLog;
import io.metroon.replica.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A node as its disk left it: the newest state that is whole, and the log after it.
 *
 * @param metaFile of the data directory
 * @param log open for appending
 * @param snapshots in the directory
 * @param applier of the state machine, which has applied all that the log shows to be chosen
 * @param state for the core
 * @param <R> a reply of the state machine
 */
record ReplicaRecovery<R>(
        MetaFile metaFile, RecoveredLog log, SnapshotStore snapshots, Applier<R> applier, RecoveredState state) {
    private static final String LOG = "log";
    private static final String SNAPSHOTS = "snapshots";

    private record Damaged(SnapshotStore.Snapshot snapshot, String what) {}

    /**
     * Reads the data directory; blocks while it does.
     *
     * @throws IOException naming what is wrong with the directory
     */
    static <R> ReplicaRecovery<R> run(Disk disk, ReplicaSettings settings, StateMachine<R> machine, Observer observer)
            throws IOException {
        MetaFile metaFile = MetaFile.load(disk);
        Meta meta = metaFile.meta();
        Applier<R> applier = new Applier<>(machine, settings, observer, meta.initial());
        SnapshotStore snapshots =
                SnapshotStore.open(disk, SNAPSHOTS, meta.identity().cluster());
        List<Damaged> damaged = loadNewest(snapshots, applier);
        long snapshotSlot = applier.slot();
        // A state machine that was closed cleanly may have a newer state than any snapshot that is left.
        long stateSlot = Math.max(snapshots.stateSlot(), machine.appliedSlot());
        RecoveredLog log = WriteAheadLog.open(
                disk,
                LOG,
                settings.log(),
                meta,
                snapshotSlot,
                stateSlot,
                settings.consensus().backlogBytes());
        requireRepairable(log, damaged);
        for (Damaged each : damaged) {
            snapshots.setAside(each.snapshot(), each.what());
        }
        long newest = Math.max(
                snapshots.newest().map(SnapshotStore.Snapshot::slot).orElse(0L),
                applier.kept().stream().findFirst().map(Applier.Content::slot).orElse(0L));
        while (applier.slot() < log.chosenMark()) {
            applier.apply(log.chosenFrom(applier.slot() + 1), () -> takeMissed(snapshots, applier, observer));
        }
        Optional<EpochConfig> epochThere = applier.slot() == 0 ? Optional.empty() : Optional.of(applier.epoch());
        // Peers get a snapshot instead of entries up to the slot of the newest one. If the state was saved before the
        // log marked its entries as chosen, the log may have other values below it: then they must get this state.
        boolean saved = newest < log.chosenAbove() && log.chosenAbove() <= applier.slot();
        if (saved && applier.hasState()) {
            Optional<CompletableFuture<Void>> unused = applier.keep();
        }
        RecoveredState state =
                log.onTopOf(saved ? applier.slot() : newest, applier.slot(), applier.runningHash(), epochThere);
        return new ReplicaRecovery<>(metaFile, log, snapshots, applier, state);
    }

    /**
     * Continues with the newest state on the disk that is whole: one that the state machine saved, or a snapshot. Without one the
     * state machine stays as it is, and a peer supplies what the log lacks.
     *
     * @return the snapshots found damaged
     */
    private static List<Damaged> loadNewest(SnapshotStore snapshots, Applier<?> applier) throws IOException {
        List<Damaged> damaged = new ArrayList<>();
        for (SnapshotStore.Snapshot snapshot : snapshots.newestFirst()) {
            if (applier.resume(snapshot.slot())) {
                return damaged;
            }
            try (InputStream content = snapshot.openStream()) {
                applier.check(snapshot.slot(), content);
            } catch (IOException e) {
                damaged.add(new Damaged(snapshot, String.valueOf(e.getMessage())));
                continue;
            }
            try (InputStream content = snapshot.openStream()) {
                applier.load(snapshot.manifest(), content);
            }
            return damaged;
        }
        applier.resume(1);
        return damaged;
    }

    /** A node without peers can't repair what is damaged here: nobody else has it. */
    private static void requireRepairable(RecoveredLog log, List<Damaged> damaged) throws IOException {
        if (log.config().members().size() > 1 || !log.needsPeers()) {
            return;
        }
        log.log().close();
        throw new StoreRefusedException(
                StoreRefusedException.Reason.UNREPAIRABLE,
                log.damage() + ", and this cluster has no other member that could supply them: restore a backup into"
                        + " a new data directory. Damaged snapshots: "
                        + damaged.stream().map(Damaged::what).toList() + ", and in the log: " + log.findings());
    }

    /** Takes a snapshot that was due before the node stopped, unless it was taken. */
    private static void takeMissed(SnapshotStore snapshots, Applier<?> applier, Observer observer) {
        if (snapshots.at(applier.slot()).isPresent() || applier.keep().isPresent()) {
            return;
        }
        Applier.Content content = applier.freeze();
        try {
            snapshots.write(content.slot(), content.runningHash(), applier.epoch(), content::writeTo);
        } catch (IOException e) {
            observer.onSnapshotFailed(e);
        } finally {
            content.state().close();
        }
    }

    /** What is damaged or was dropped, for the operator. */
    List<RecoveryFinding> findings() {
        return Stream.of(snapshots.findings(), log.findings())
                .flatMap(List::stream)
                .toList();
    }
}
