package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.ApplierTest.Counter;
import io.metroon.replica.disk.MemoryDisk;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.log.WriteAheadLog;
import io.metroon.replica.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** From which state the recovery of a quorum rebuilds a survivor that is in doubt. */
class SuspectBaseTest {
    private static final LogSettings SMALL = LogSettings.ofSegments(64 << 10);
    private static final ClusterId CLUSTER = new ClusterId(1, 2);

    private final MemoryDisk disk = new MemoryDisk(SMALL.blockBytes());

    @Test
    void votesBelowTheStateOfAPeer_leadNowhere_soThatStateIsTheBase() throws IOException {
        Meta meta = format(3);
        try (WriteAheadLog log = WriteAheadLog.open(disk, "log", SMALL, meta, 0).log()) {
            vote(log, 1, 5, 0);
            log.jump(5);
            vote(log, 6, 8, 8);
        }

        LossOfQuorumRecovery.writeKeptState(disk, SMALL, suspect(meta, 5, 8));

        assertThat(LossOfQuorumRecovery.of(disk, SMALL).assess().certainUpTo()).isEqualTo(8);
        assertThat(base()).isEqualTo(5);
    }

    @Test
    void theCutLogOfAClusterOfOne_isNotKeptAsDamaged() throws IOException {
        Meta meta = format(1);
        try (WriteAheadLog log = WriteAheadLog.open(disk, "log", SMALL, meta, 0).log()) {
            vote(log, 1, 1_000, 1_000);
            log.release(1_000);
            vote(log, 1_001, 1_003, 1_003);
        }
        assertThat(disk.exists("log/0000000000000001.segment")).isFalse();

        LossOfQuorumRecovery.writeKeptState(disk, SMALL, suspect(meta, 1_000, 1_003));

        assertThat(LossOfQuorumRecovery.of(disk, SMALL).assess().certainUpTo()).isEqualTo(1_003);
        assertThat(base()).isEqualTo(1_000);
        assertThat(disk.list("log")).noneMatch(name -> name.endsWith(".damaged"));
    }

    private Meta format(int size) throws IOException {
        List<Member> members = IntStream.rangeClosed(1, size)
                .mapToObj(node -> new Member(
                        node, new StoreId(node, node), Member.Role.VOTER, 0, "127.0.0.1:" + node, "127.0.0.1:1" + node))
                .toList();
        Meta meta = Meta.fresh(
                new NodeIdentity(CLUSTER, 1, new StoreId(1, 1)),
                EpochConfig.ofMajorities(1, EpochConfig.Engine.PAXOS, members));
        WriteAheadLog.format(disk, "log", SMALL, meta);
        MetaFile.format(disk, meta);
        return meta;
    }

    private static List<Entry> entries(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(slot -> Entry.noop(slot, new Ballot(1, 1)))
                .toList();
    }

    private static void vote(WriteAheadLog log, long from, long to, long chosenUpTo) throws IOException {
        List<LogRecord> votes = entries(from, to).stream()
                .<LogRecord>map(entry -> new LogRecord.Accepted(1, entry))
                .toList();
        log.append(votes, to, chosenUpTo);
        log.sync();
    }

    /** A state machine that was stopped in doubt, and has one checkpoint. */
    private static Counter suspect(Meta meta, long checkpoint, long applied) {
        Counter machine = new Counter(0, new byte[0], List.of());
        Applier<Long> applier = new Applier<>(machine, ReplicaSettings.DEFAULT, Observer.NONE, meta.initial());
        applier.apply(entries(1, checkpoint), () -> {});
        assertThat(machine.keep()).isCompleted();
        applier.apply(entries(checkpoint + 1, applied), () -> {});
        return machine.reopened().inDoubt();
    }

    private long base() throws IOException {
        return SnapshotStore.open(disk, "snapshots", CLUSTER)
                .newestWhole()
                .orElseThrow()
                .slot();
    }
}
