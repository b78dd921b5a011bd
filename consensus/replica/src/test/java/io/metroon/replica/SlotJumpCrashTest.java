package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.MemoryDisk;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.log.WriteAheadLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Power fails while a survivor moves to a much later slot, and replaces its log for that. */
class SlotJumpCrashTest {
    private static final int BLOCK = 128;
    private static final LogSettings SMALL = new LogSettings(48 * BLOCK, BLOCK, true);
    private static final long FAR = 1L << 40;

    @Test
    @Tag("full")
    void atAnyOperation_aStartFindsAllCommands_andASecondAttemptJumps() throws IOException {
        MemoryDisk whole = survivor();
        int before = whole.operations();
        jump(whole, FAR);
        int operations = whole.operations() - before;
        assertThat(operations).isGreaterThan(20);

        for (int at = 0; at <= operations; at++) {
            for (boolean keepsUnsynced : List.of(true, false)) {
                MemoryDisk disk = survivor();
                disk.failAfter(at);
                try {
                    jump(disk, FAR);
                } catch (MemoryDisk.PowerFailure e) {
                    // the disk stays as it was at that moment
                }
                MemoryDisk left = disk.afterCrash(block -> keepsUnsynced, keepsUnsynced);

                assertThat(start(left.copy()).commands()).as("at %d", at).containsExactly("a", "b");
                jump(left, 2 * FAR);
                Ledger after = start(left);
                assertThat(after.commands()).as("at %d", at).containsExactly("a", "b");
                assertThat(after.appliedSlot()).as("at %d", at).isEqualTo(2 * FAR);
            }
        }
    }

    private static MemoryDisk survivor() throws IOException {
        List<Member> members = IntStream.of(1, 2, 3)
                .mapToObj(node -> new Member(
                        node, new StoreId(node, node), Member.Role.VOTER, 0, "127.0.0.1:" + node, "127.0.0.1:1" + node))
                .toList();
        Meta meta = Meta.fresh(
                new NodeIdentity(new ClusterId(1, 2), 1, new StoreId(1, 1)),
                EpochConfig.ofMajorities(1, EpochConfig.Engine.PAXOS, members));
        MemoryDisk disk = new MemoryDisk(BLOCK);
        WriteAheadLog.format(disk, "log", SMALL, meta);
        MetaFile.format(disk, meta);
        try (WriteAheadLog log = WriteAheadLog.open(disk, "log", SMALL, meta, 0).log()) {
            log.append(
                    List.of(chosen(1, SessionCall.opening(7)), chosen(2, call(1, "a")), chosen(3, call(2, "b"))), 3, 3);
            log.sync();
        }
        return disk;
    }

    /** In the session that slot 1 opens. */
    private static SessionCall call(long sequence, String command) {
        return new SessionCall(1, sequence, sequence, command.getBytes(StandardCharsets.UTF_8));
    }

    private static LogRecord chosen(long slot, SessionCall call) {
        return new LogRecord.Chosen(1, Entry.of(slot, new Ballot(1, 1), EntryKind.COMMAND, slot, call.encode()));
    }

    private static void jump(MemoryDisk disk, long slot) throws IOException {
        LossOfQuorumRecovery lost = LossOfQuorumRecovery.of(disk, SMALL);
        lost.proceed(lost.assess(), new Ledger(), slot);
    }

    private static Ledger start(MemoryDisk disk) throws IOException {
        Ledger ledger = new Ledger();
        ReplicaRecovery.run(
                        disk,
                        new ReplicaSettings(ConsensusSettings.DEFAULT, SMALL, 100, 1_000, 1 << 20, 20),
                        ledger,
                        Observer.NONE)
                .log()
                .log()
                .close();
        return ledger;
    }
}
