package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.LogRecord;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.disk.MemoryDisk;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.HealthReport;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.StateChecksum;
import io.metroon.replica.log.LogSettings;
import io.metroon.replica.log.Meta;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.log.NodeIdentity;
import io.metroon.replica.log.WriteAheadLog;
import io.metroon.replica.snapshot.SnapshotMessage;
import io.metroon.replica.transport.BadFrameException;
import io.metroon.replica.transport.Envelope;
import io.metroon.replica.transport.Envelope.Body;
import io.metroon.replica.transport.PeerCodec;
import io.metroon.replica.transport.PeerNetwork;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 1 of two is in doubt. The test plays node 2, which asks for its state, and runs all lanes. */
class LastStateTest implements PeerNetwork {
    private static final LogSettings SMALL = LogSettings.ofSegments(64 << 10);
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final long FAILED = 2;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<byte[]> sent = new ArrayList<>();
    private final List<Receiver> receivers = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        List<Member> members = IntStream.of(1, 2)
                .mapToObj(node -> new Member(
                        node, new StoreId(node, node), Member.Role.VOTER, 0, "127.0.0.1:" + node, "127.0.0.1:1" + node))
                .toList();
        Meta meta = Meta.fresh(
                new NodeIdentity(CLUSTER, 1, new StoreId(1, 1)),
                EpochConfig.ofMajorities(1, EpochConfig.Engine.PAXOS, members));
        MemoryDisk disk = new MemoryDisk(SMALL.blockBytes());
        WriteAheadLog.format(disk, "log", SMALL, meta);
        MetaFile.format(disk, meta);
        try (WriteAheadLog log = WriteAheadLog.open(disk, "log", SMALL, meta, 0).log()) {
            SessionCall call = new SessionCall(1, 1, 1, "fails".getBytes(StandardCharsets.UTF_8));
            log.append(List.of(chosen(1, SessionCall.opening(7)), chosen(FAILED, call)), FAILED, FAILED);
            log.sync();
        }
        Replica<Long> replica = Replica.open(
                new ReplicaSettings(ConsensusSettings.DEFAULT, SMALL, 100, 1_000, 1 << 20, 20),
                1,
                disk,
                this,
                new Environment(tasks::add, tasks::add, tasks::add, tasks::add, new ManualClock(), (reason, cause) -> {
                    throw new AssertionError(reason, cause);
                }),
                new Ledger().failing("fails"),
                Observer.NONE,
                CoreFactory.ENGINES);
        runTasks();
        assertThat(replica.doubtedFrom()).isEqualTo(FAILED);
    }

    @Test
    void aMemberThatAsksInVain_getsTheStateTheNextTime() throws BadFrameException {
        assertThat(askForState()).isEmpty();
        assertThat(askForState()).isNotEmpty();
    }

    @Test
    void aMemberThatHadAnotherState_doesNotGetTheOneInDoubt() throws BadFrameException {
        List<StateChecksum> marks = List.of(new StateChecksum(FAILED, new Hash128(7, 7)));
        deliver(new Body.Status(new HealthReport(DiskSpace.AMPLE, false, marks, MachineReport.NONE, 0, 0)));

        assertThat(askForState()).isEmpty();
        assertThat(askForState()).isEmpty();
    }

    private static LogRecord chosen(long slot, SessionCall call) {
        return new LogRecord.Chosen(1, Entry.of(slot, new Ballot(1, 1), EntryKind.COMMAND, slot, call.encode()));
    }

    /** Returns the manifest of the answer. */
    private byte[] askForState() throws BadFrameException {
        sent.clear();
        deliver(new Body.Snapshot(new SnapshotMessage.ManifestRequest(0)));
        for (byte[] frame : sent) {
            if (PeerCodec.decode(frame).body() instanceof Body.Snapshot snapshot
                    && snapshot.message() instanceof SnapshotMessage.ManifestReply reply) {
                return reply.encoded();
            }
        }
        throw new AssertionError("no answer");
    }

    private void deliver(Body body) {
        receivers
                .get(0)
                .onFrames(2, List.of(PeerCodec.encode(new Envelope(CLUSTER, 1, 2, new StoreId(2, 2), 1, body))));
        runTasks();
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Override
    public void send(int node, byte[] frame) {
        sent.add(frame);
    }

    @Override
    public void flush() {}

    @Override
    public void listen(Receiver receiver) {
        receivers.add(receiver);
    }
}
