package io.metroon.replica.transport;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.Position;
import io.metroon.consensus.RaftMessage;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.Vote;
import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.HealthReport;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.StateChecksum;
import io.metroon.replica.snapshot.SnapshotMessage;
import java.util.ArrayList;
import java.util.List;

/** One message of each kind. */
final class Messages {
    static final Ballot BALLOT = new Ballot(7, 2);
    static final Hash128 HASH = new Hash128(-1, 5);
    static final Entry ENTRY = Entry.of(9, BALLOT, EntryKind.COMMAND, 1_700_000_000_123L, new byte[] {1, 0, -1});

    static final EpochConfig CONFIG = EpochConfig.ofMajorities(
                    4,
                    EpochConfig.Engine.PAXOS,
                    List.of(new Member(1, new StoreId(1, 2), Member.Role.VOTER, 7, "h\u00e9:1", "[::1]:2")))
            .ledFirstBy(1)
            .startingAfter(88);

    private Messages() {}

    static List<Message> consensus() {
        return List.of(
                new EngineMessage.Probe(3, 8),
                new EngineMessage.ProbeReply(3, true, Ballot.NONE, 8),
                new PaxosMessage.Prepare(BALLOT, 9),
                new PaxosMessage.Promise(
                        BALLOT,
                        1,
                        2,
                        8,
                        List.of(Vote.of(ENTRY), Vote.chosen(ENTRY), Vote.idOnly(10, BALLOT, HASH), Vote.fault(11)),
                        List.of(new SlotRange(12, Long.MAX_VALUE))),
                new PaxosMessage.Reject(BALLOT, new Ballot(8, 1)),
                new PaxosMessage.Accept(BALLOT, 9, List.of(ENTRY, Entry.noop(10, BALLOT)), 8, 77),
                new PaxosMessage.Accept(BALLOT, 9, List.of(new Message.ValueId(8, HASH)), List.of(ENTRY), 8, 77),
                new CommonMessage.LogHash(64, HASH, true),
                new PaxosMessage.Accepted(BALLOT, 9, 77, 8),
                new PaxosMessage.Heartbeat(BALLOT, 9, 10, 8, 77, true, 64, HASH),
                new PaxosMessage.HeartbeatAck(BALLOT, 77, 9, 8),
                new EpochMessage.LearnRequest(9, 12, List.of(new Message.ValueId(9, HASH))),
                new EpochMessage.LearnResponse(9, List.of(ENTRY), List.of(new Message.ValueId(10, HASH)), 12),
                new EpochMessage.SnapshotOffer(64),
                new EngineMessage.ValueRequest(9, BALLOT, HASH),
                new EngineMessage.ValueResponse(ENTRY),
                new CommonMessage.ReadIndexRequest(5),
                new CommonMessage.ReadIndexResponse(5, -1),
                new CommonMessage.QuorumReadRequest(11),
                new CommonMessage.QuorumReadResponse(11, -1),
                new CommonMessage.Pulse(BALLOT, 12, 8, 1L << 61, true, true),
                new CommonMessage.PulseAck(BALLOT, 12, 1L << 61, 450_000_000, true),
                new CommonMessage.Wake(),
                new CommonMessage.Forward(6, new byte[] {4, 5}),
                new CommonMessage.ForwardRefused(6, true),
                new EngineMessage.Transfer(BALLOT, 4, 9),
                new EpochMessage.Sealed(CONFIG, 9, HASH),
                new EpochMessage.EpochQuery(3),
                new CommonMessage.AdminRequest(7, new Admin.Reconfigure(CONFIG)),
                new CommonMessage.AdminRequest(8, new Admin.Transfer(2)),
                new EngineMessage.Probe(3, 8, new Position(9, Position.BEFORE)),
                new RaftMessage.RequestVote(BALLOT, 8, new Position(9, 6)),
                new RaftMessage.VoteReply(BALLOT, true, new Ballot(7, 0), 8),
                new RaftMessage.AppendEntries(BALLOT, new Position(8, 5), List.of(ENTRY), 7, 77, true, 64, HASH),
                new RaftMessage.AppendReply(BALLOT, new Ballot(8, 1), true, 8, 9, 77, 6),
                new EpochMessage.AdminReply(
                        8, new AdminOutcome(AdminOutcome.Verdict.NOT_CAUGHT_UP, "wait until it has caught up")));
    }

    /** All messages in envelopes, with those that transfer snapshots. */
    static List<Envelope> envelopes() {
        List<Envelope> all = new ArrayList<>();
        consensus().forEach(message -> all.add(envelope(new Envelope.Body.Consensus(message))));
        return all;
    }

    /** A health report. */
    static Envelope healthReport() {
        return envelope(new Envelope.Body.Status(new HealthReport(
                DiskSpace.LOW,
                true,
                List.of(new StateChecksum(64, HASH), new StateChecksum(128, HASH)),
                new MachineReport(2, 1_700_000_000_000L),
                4_096,
                200)));
    }

    static Envelope envelope(Message message) {
        return envelope(new Envelope.Body.Consensus(message));
    }

    static Envelope envelope(SnapshotMessage message) {
        return envelope(new Envelope.Body.Snapshot(message));
    }

    private static Envelope envelope(Envelope.Body body) {
        return new Envelope(new ClusterId(-1, 2), 3, 1, new StoreId(4, -5), 2, body);
    }
}
