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
import io.metroon.consensus.epoch.EpochConfigCodec;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.HealthReport;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.StateChecksum;
import io.metroon.replica.snapshot.SnapshotMessage;
import io.metroon.replica.transport.Envelope.Body;
import io.metroon.replica.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Converts messages from Protocol Buffers. Invalid ones cause an {@link IllegalArgumentException}. */
final class FromWire {
    private FromWire() {}

    static Body body(Wire.Envelope wire) {
        return switch (wire.getBodyCase()) {
            case MANIFEST_REQUEST ->
                snapshot(new SnapshotMessage.ManifestRequest(
                        wire.getManifestRequest().getSlot()));
            case MANIFEST_REPLY ->
                snapshot(
                        wire.getManifestReply().getBusy()
                                ? new SnapshotMessage.Busy()
                                : new SnapshotMessage.ManifestReply(
                                        wire.getManifestReply().getSlot(),
                                        wire.getManifestReply().getEncoded().toByteArray()));
            case CHUNK_REQUEST ->
                snapshot(new SnapshotMessage.ChunkRequest(
                        wire.getChunkRequest().getSlot(), wire.getChunkRequest().getChunk()));
            case CHUNK_REPLY ->
                snapshot(new SnapshotMessage.ChunkReply(
                        wire.getChunkReply().getSlot(),
                        wire.getChunkReply().getChunk(),
                        wire.getChunkReply().getContent().toByteArray()));
            case CONDITION -> new Body.Status(condition(wire.getCondition()));
            default -> new Body.Consensus(message(wire));
        };
    }

    private static Body snapshot(SnapshotMessage message) {
        return new Body.Snapshot(message);
    }

    private static HealthReport condition(Wire.Condition wire) {
        if (wire.getMarksCount() > HealthReport.MARKS_MAX) {
            throw new IllegalArgumentException("too many state checksums: " + wire.getMarksCount());
        }
        List<StateChecksum> marks = wire.getMarksList().stream()
                .map(mark -> new StateChecksum(mark.getSlot(), hash(mark.getDigest())))
                .toList();
        MachineReport machine = new MachineReport(wire.getFeatureLevel(), wire.getClockMillis());
        long durableLsn = wire.hasDurableLsn() ? wire.getDurableLsn() : PeerPositions.UNKNOWN;
        return new HealthReport(
                DiskSpace.ofCode(wire.getRoom()),
                wire.getQuarantined(),
                marks,
                machine,
                durableLsn,
                wire.getNeedsLogAfter());
    }

    private static Message message(Wire.Envelope wire) {
        return switch (wire.getBodyCase()) {
            case PROBE -> probe(wire.getProbe());
            case PROBE_REPLY -> probeReply(wire.getProbeReply());
            case PREPARE ->
                new PaxosMessage.Prepare(
                        ballot(wire.getPrepare().getBallot()), wire.getPrepare().getFromSlot());
            case PROMISE -> promise(wire.getPromise());
            case REJECT ->
                new PaxosMessage.Reject(
                        ballot(wire.getReject().getBallot()),
                        ballot(wire.getReject().getPromised()));
            case ACCEPT -> accept(wire.getAccept());
            case ACCEPTED -> accepted(wire.getAccepted());
            case HEARTBEAT -> heartbeat(wire.getHeartbeat());
            case HEARTBEAT_ACK -> heartbeatAck(wire.getHeartbeatAck());
            case LEARN_REQUEST -> learnRequest(wire.getLearnRequest());
            case LEARN_RESPONSE -> learnResponse(wire.getLearnResponse());
            case SNAPSHOT_OFFER ->
                new EpochMessage.SnapshotOffer(wire.getSnapshotOffer().getSlot());
            case VALUE_REQUEST -> valueRequest(wire.getValueRequest());
            case VALUE_RESPONSE ->
                new EngineMessage.ValueResponse(entry(wire.getValueResponse().getEntry()));
            case READ_INDEX_REQUEST ->
                new CommonMessage.ReadIndexRequest(wire.getReadIndexRequest().getToken());
            case READ_INDEX_RESPONSE ->
                new CommonMessage.ReadIndexResponse(
                        wire.getReadIndexResponse().getToken(),
                        wire.getReadIndexResponse().getIndex());
            case QUORUM_READ_REQUEST ->
                new CommonMessage.QuorumReadRequest(wire.getQuorumReadRequest().getToken());
            case QUORUM_READ_RESPONSE ->
                new CommonMessage.QuorumReadResponse(
                        wire.getQuorumReadResponse().getToken(),
                        wire.getQuorumReadResponse().getHighest());
            case PULSE -> pulse(wire.getPulse());
            case PULSE_ACK -> pulseAck(wire.getPulseAck());
            case WAKE -> new CommonMessage.Wake();
            case LOG_HASH ->
                new CommonMessage.LogHash(
                        wire.getLogHash().getSlot(),
                        hash(wire.getLogHash().getRunningHash()),
                        wire.getLogHash().getAsked());
            case FORWARD ->
                new CommonMessage.Forward(
                        wire.getForward().getTicket(),
                        wire.getForward().getPayload().toByteArray());
            case FORWARD_REFUSED ->
                new CommonMessage.ForwardRefused(
                        wire.getForwardRefused().getTicket(),
                        wire.getForwardRefused().getOverloaded());
            case TRANSFER ->
                new EngineMessage.Transfer(
                        ballot(wire.getTransfer().getBallot()),
                        wire.getTransfer().getToken(),
                        wire.getTransfer().getLastSlot());
            case SEALED ->
                new EpochMessage.Sealed(
                        EpochConfigCodec.decode(wire.getSealed().getConfig().toByteArray()),
                        wire.getSealed().getChosenUpTo(),
                        hash(wire.getSealed().getHash()));
            case EPOCH_QUERY -> new EpochMessage.EpochQuery(wire.getEpochQuery().getEpoch());
            case ADMIN_REQUEST -> adminRequest(wire.getAdminRequest());
            case ADMIN_REPLY ->
                new EpochMessage.AdminReply(
                        wire.getAdminReply().getTicket(),
                        new AdminOutcome(
                                AdminOutcome.Verdict.ofCode(wire.getAdminReply().getVerdict()),
                                wire.getAdminReply().getDetail()));
            case REQUEST_VOTE ->
                new RaftMessage.RequestVote(
                        ballot(wire.getRequestVote().getBallot()),
                        wire.getRequestVote().getChosenUpTo(),
                        position(wire.getRequestVote().getLast()));
            case VOTE_REPLY ->
                new RaftMessage.VoteReply(
                        ballot(wire.getVoteReply().getBallot()),
                        wire.getVoteReply().getGranted(),
                        ballot(wire.getVoteReply().getPromised()),
                        wire.getVoteReply().getChosenUpTo());
            case APPEND_ENTRIES -> appendEntries(wire.getAppendEntries());
            case APPEND_REPLY -> appendReply(wire.getAppendReply());
            default -> throw new IllegalArgumentException("unknown content of an envelope");
        };
    }

    private static Message adminRequest(Wire.AdminRequest wire) {
        return switch (wire.getRequestCase()) {
            case RECONFIGURE ->
                new CommonMessage.AdminRequest(
                        wire.getTicket(),
                        new Admin.Reconfigure(
                                EpochConfigCodec.decode(wire.getReconfigure().toByteArray())));
            case TRANSFER -> new CommonMessage.AdminRequest(wire.getTicket(), new Admin.Transfer(wire.getTransfer()));
            case REQUEST_NOT_SET -> throw new IllegalArgumentException("unknown content of a request");
        };
    }

    private static Message probe(Wire.Probe wire) {
        Position last = wire.hasLast() ? position(wire.getLast()) : Position.UNSAID;
        return new EngineMessage.Probe(wire.getAttempt(), wire.getChosenUpTo(), last);
    }

    private static Position position(Wire.Position wire) {
        return new Position(wire.getSlot(), wire.getTerm());
    }

    private static Message appendEntries(Wire.AppendEntries wire) {
        return new RaftMessage.AppendEntries(
                ballot(wire.getBallot()),
                position(wire.getPrev()),
                list(wire.getEntriesList(), FromWire::entry),
                wire.getCommitUpTo(),
                wire.getReadPosition(),
                wire.getHappy(),
                wire.getHashSlot(),
                hash(wire.getRunningHash()));
    }

    private static Message appendReply(Wire.AppendReply wire) {
        return new RaftMessage.AppendReply(
                ballot(wire.getBallot()),
                ballot(wire.getPromised()),
                wire.getMatched(),
                wire.getAckUpTo(),
                wire.getReceivedUpTo(),
                wire.getReadPosition(),
                wire.getApplied());
    }

    private static Message probeReply(Wire.ProbeReply wire) {
        return new EngineMessage.ProbeReply(
                wire.getAttempt(), wire.getOk(), ballot(wire.getPromised()), wire.getChosenUpTo());
    }

    private static Message promise(Wire.Promise wire) {
        return new PaxosMessage.Promise(
                ballot(wire.getBallot()),
                wire.getAfterSlot(),
                wire.getThroughSlot(),
                wire.getChosenUpTo(),
                list(wire.getVotesList(), FromWire::vote),
                list(wire.getFaultsList(), range -> new SlotRange(range.getFrom(), range.getTo())));
    }

    private static Message accept(Wire.Accept wire) {
        return new PaxosMessage.Accept(
                ballot(wire.getBallot()),
                wire.getStartSlot(),
                list(wire.getAgainList(), FromWire::held),
                list(wire.getEntriesList(), FromWire::entry),
                wire.getCommitUpTo(),
                wire.getReadPosition());
    }

    private static Message accepted(Wire.Accepted wire) {
        return new PaxosMessage.Accepted(
                ballot(wire.getBallot()), wire.getAckUpTo(), wire.getReadPosition(), wire.getApplied());
    }

    private static Message heartbeat(Wire.Heartbeat wire) {
        return new PaxosMessage.Heartbeat(
                ballot(wire.getBallot()),
                wire.getStartSlot(),
                wire.getLastSlot(),
                wire.getCommitUpTo(),
                wire.getReadPosition(),
                wire.getHappy(),
                wire.getHashSlot(),
                hash(wire.getRunningHash()));
    }

    private static Message heartbeatAck(Wire.HeartbeatAck wire) {
        return new PaxosMessage.HeartbeatAck(
                ballot(wire.getBallot()), wire.getReadPosition(), wire.getReceivedUpTo(), wire.getApplied());
    }

    private static Message pulse(Wire.Pulse wire) {
        return new CommonMessage.Pulse(
                ballot(wire.getBallot()),
                wire.getRound(),
                wire.getCommitUpTo(),
                wire.getEcho(),
                wire.getLeaseFree(),
                wire.getRests());
    }

    private static Message pulseAck(Wire.PulseAck wire) {
        return new CommonMessage.PulseAck(
                ballot(wire.getBallot()), wire.getRound(), wire.getStamp(), wire.getLeaseNanos(), wire.getMayRest());
    }

    private static Message learnRequest(Wire.LearnRequest wire) {
        return new EpochMessage.LearnRequest(
                wire.getFromSlot(), wire.getToSlot(), list(wire.getHeldList(), FromWire::held));
    }

    private static Message learnResponse(Wire.LearnResponse wire) {
        return new EpochMessage.LearnResponse(
                wire.getFromSlot(),
                list(wire.getEntriesList(), FromWire::entry),
                list(wire.getConfirmedList(), FromWire::held),
                wire.getChosenUpTo());
    }

    private static Message valueRequest(Wire.ValueRequest wire) {
        return new EngineMessage.ValueRequest(wire.getSlot(), ballot(wire.getBallot()), hash(wire.getHash()));
    }

    private static Message.ValueId held(Wire.Held wire) {
        return new Message.ValueId(wire.getSlot(), hash(wire.getHash()));
    }

    private static Ballot ballot(Wire.Ballot wire) {
        return new Ballot(wire.getRound(), wire.getNode());
    }

    private static Hash128 hash(Wire.Hash wire) {
        return new Hash128(wire.getHigh(), wire.getLow());
    }

    private static Entry entry(Wire.Entry wire) {
        return new Entry(
                wire.getSlot(),
                ballot(wire.getBallot()),
                EntryKind.ofCode(wire.getKind()),
                wire.getStamp(),
                wire.getPayload().toByteArray(),
                hash(wire.getHash()));
    }

    private static Vote vote(Wire.Vote wire) {
        Vote.State state = switch (wire.getState()) {
            case VALUE -> Vote.State.VALUE;
            case ID_ONLY -> Vote.State.ID_ONLY;
            case FAULT -> Vote.State.FAULT;
            case CHOSEN -> Vote.State.CHOSEN;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown state of a vote");
        };
        return new Vote(
                wire.getSlot(),
                state,
                ballot(wire.getBallot()),
                hash(wire.getHash()),
                wire.hasEntry() ? entry(wire.getEntry()) : null);
    }

    private static <W, T> List<T> list(List<W> wire, Function<W, T> element) {
        List<T> elements = new ArrayList<>(wire.size());
        for (W each : wire) {
            elements.add(element.apply(each));
        }
        return List.copyOf(elements);
    }
}
