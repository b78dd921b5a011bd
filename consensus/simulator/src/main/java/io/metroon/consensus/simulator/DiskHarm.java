package io.metroon.consensus.simulator;

import io.metroon.consensus.simulator.disk.DiskFaults;
import io.metroon.consensus.simulator.disk.SimulatedDisk;
import java.util.Optional;

/** Disk faults: temporary ones on all disks, permanent ones on a single disk. */
final class DiskHarm {
    private final Nemesis nemesis;
    private final SimulatedCluster<?, ?> cluster;
    private final EventQueue events;
    private final NetworkHarm network;
    private final int damaged;

    DiskHarm(Nemesis nemesis, SimulatedCluster<?, ?> cluster, NetworkHarm network, SeededRandom random) {
        this.nemesis = nemesis;
        this.cluster = cluster;
        this.events = cluster.events();
        this.network = network;
        this.damaged = random.between(1, cluster.swarm().nodes());
    }

    void spoil(SeededRandom random) {
        SimulatedHost<?, ?> host = nemesis.anyHost(random);
        DiskFaults faults = host.disk().faults();
        switch (random.below(6)) {
            case 0, 1 -> failSync(host, "");
            case 2 -> failSync(host, random.oneOf("log/spare", "snapshots/", "meta."));
            case 3 -> {
                nemesis.note("no room for snapshots", host.node());
                faults.refuseRoomFor("snapshots/");
                events.after(nemesis.aWhile(random), () -> faults.refuseRoomFor(DiskFaults.NOTHING));
            }
            default -> {
                nemesis.note("disk full", host.node());
                faults.reserve(Long.MAX_VALUE / 2);
                events.after(nemesis.aWhile(random), () -> faults.reserve(0));
            }
        }
    }

    private void failSync(SimulatedHost<?, ?> host, String of) {
        nemesis.note("next sync fails" + (of.isEmpty() ? "" : " of " + of), host.node());
        host.disk().faults().failNextSync(of);
    }

    void stall(SeededRandom random) {
        SimulatedHost<?, ?> host =
                random.chance(0.4) ? cluster.host(nemesis.leaderOrAny(random)) : nemesis.anyHost(random);
        nemesis.note("disk stalls", host.node());
        host.disk().faults().stallNextSync(nemesis.aWhile(random));
    }

    void rot(SeededRandom random) {
        SimulatedDisk disk = cluster.host(damaged).disk();
        switch (random.below(9)) {
            case 0 -> damage("disk rots", disk.rot("", false));
            case 1 -> damage("disk rots", disk.rot("", true));
            case 2 -> rotTail(random);
            case 3 -> rotSnapshots(random);
            case 4 -> damage("sector can't be read", disk.spoilSector(""));
            case 5 -> inSealedSegment(random, "write was lost", SimulatedDisk.Loss.LOST);
            case 6 -> inSealedSegment(random, "write was torn", SimulatedDisk.Loss.TORN);
            case 7 -> inSealedSegment(random, "write went elsewhere", SimulatedDisk.Loss.MISDIRECTED);
            default -> rotWhatOneOtherHolds(random);
        }
    }

    /**
     * Loses a write in a sealed segment, where later writes prove that it was synced. Nothing could prove that for the
     * end of the log (docs/testing/simulation.md).
     */
    private void inSealedSegment(SeededRandom random, String situation, SimulatedDisk.Loss loss) {
        SimulatedHost<?, ?> host = cluster.host(damaged);
        host.crash(random.chance(0.5), nemesis.aWhile(random) / 4);
        damage(situation, host.disk().lose("log/0", loss));
    }

    /** Damages the newest part of the log while the node is down. */
    private void rotTail(SeededRandom random) {
        SimulatedHost<?, ?> host = cluster.host(damaged);
        host.crash(random.chance(0.5), nemesis.aWhile(random) / 4);
        damage("disk rots", host.disk().rotTail("log/"));
    }

    /** Damages all snapshots while the node is down, preferably when the log no longer goes back to the first slot. */
    private void rotSnapshots(SeededRandom random) {
        SimulatedHost<?, ?> host = cluster.host(damaged);
        if (host.disk().holds("log/0000000000000001") && random.chance(0.8)) {
            events.after(nemesis.aWhile(random), () -> {
                if (!nemesis.isOver()) {
                    rotSnapshots(random);
                }
            });
            return;
        }
        host.crash(random.chance(0.5), nemesis.aWhile(random) / 4);
        String states =
                Optional.ofNullable(host.store()).map(cluster.machines()::rot).orElse("");
        damage("all snapshots rot", host.disk().rotEach("/chunk-") + states);
    }

    /**
     * The leader can reach only the node whose log will be damaged, and then goes down. What they chose is then only on
     * the leader's disk, and nobody may decide anything else before it is back.
     */
    private void rotWhatOneOtherHolds(SeededRandom random) {
        int leader = cluster.leader();
        if (leader == 0 || leader == damaged) {
            rotTail(random);
            return;
        }
        nemesis.note("leader reaches one node only", leader);
        network.shuffled(random).stream()
                .filter(node -> node != leader && node != damaged)
                .forEach(node -> cluster.network().cutBothWays(leader, node));
        long turn = network.beginTurn();
        events.after(5_000_000 + random.exponential(30_000_000), () -> {
            if (!nemesis.isOver() && network.isTurn(turn)) {
                cluster.host(leader).crash(true, nemesis.aWhile(random));
                rotTail(random);
                cluster.network().heal();
            }
        });
    }

    private void damage(String situation, String what) {
        if (!what.isEmpty()) {
            nemesis.note(situation, damaged, what);
            cluster.guard(() -> cluster.checker().damaged(damaged));
        }
    }
}
