package io.metroon.consensus;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** Formats messages, votes and entries as one line, for traces. */
public final class Wording {
    private Wording() {}

    /** A message. */
    public static String of(Message message) {
        return switch (message) {
            case PaxosMessage.Promise promise ->
                "Promise " + promise.ballot() + " after " + promise.afterSlot() + votes(promise.votes())
                        + (promise.faults().isEmpty() ? "" : " in doubt " + ranges(promise.faults()));
            case PaxosMessage.Accept accept ->
                "Accept " + accept.ballot() + again(accept.again()) + entries(accept.entries())
                        + commit(accept.commitUpTo());
            case PaxosMessage.Accepted accepted -> "Accepted " + accepted.ballot() + " up to " + accepted.ackUpTo();
            case PaxosMessage.Heartbeat beat -> "Heartbeat " + beat.ballot() + commit(beat.commitUpTo());
            case PaxosMessage.HeartbeatAck ack -> "HeartbeatAck " + ack.ballot() + " has up to " + ack.receivedUpTo();
            case RaftMessage.AppendEntries append ->
                "AppendEntries " + append.ballot() + " after " + of(append.prev()) + entries(append.entries())
                        + commit(append.commitUpTo());
            case EpochMessage.LearnResponse response ->
                "LearnResponse" + entries(response.entries()) + " confirmed "
                        + response.confirmed().size() + commit(response.chosenUpTo());
            default -> ofShort(message);
        };
    }

    private static String ofShort(Message message) {
        return switch (message) {
            case EngineMessage.Probe probe -> "Probe, chosen up to " + probe.chosenUpTo() + end(probe.last());
            case EngineMessage.ProbeReply reply -> "ProbeReply " + (reply.ok() ? "yes" : "no");
            case PaxosMessage.Prepare prepare -> "Prepare " + prepare.ballot() + " from slot " + prepare.fromSlot();
            case PaxosMessage.Reject reject -> "Reject " + reject.ballot() + ", promised " + reject.promised();
            case RaftMessage.RequestVote request -> "RequestVote " + request.ballot() + end(request.last());
            case RaftMessage.VoteReply reply ->
                "VoteReply " + reply.ballot() + (reply.granted() ? " granted" : " refused, in " + reply.promised());
            case RaftMessage.AppendReply reply ->
                "AppendReply " + reply.ballot()
                        + (reply.matched()
                                ? " durable up to " + reply.ackUpTo()
                                : " no match, in " + reply.promised() + ", perhaps up to " + reply.receivedUpTo());
            case EpochMessage.LearnRequest request ->
                "LearnRequest from " + request.fromSlot() + " to " + request.toSlot();
            case EngineMessage.ValueRequest request ->
                "ValueRequest slot " + request.slot() + " of " + request.ballot();
            case EngineMessage.ValueResponse response -> "ValueResponse " + of(response.entry());
            case CommonMessage.Forward forward -> "Forward " + text(forward.payload());
            case EngineMessage.Transfer transfer ->
                "Transfer " + transfer.ballot() + ", log ends at " + transfer.lastSlot();
            case EpochMessage.Sealed sealed ->
                "Sealed, epoch " + sealed.config().epoch() + " begins after "
                        + sealed.config().startsAfter();
            case CommonMessage.AdminRequest _ -> "AdminRequest";
            case EpochMessage.AdminReply reply ->
                "AdminReply " + reply.outcome().verdict();
            default -> message.toString();
        };
    }

    private static String end(Position last) {
        return last.equals(Position.UNSAID) ? "" : ", log ends at " + of(last);
    }

    /** The position of an entry. */
    public static String of(Position position) {
        return position.slot() == 0 ? "0" : position.slot() + "/" + (position.isKnown() ? position.term() : "?");
    }

    private static String commit(long upTo) {
        return upTo > 0 ? ", chosen up to " + upTo : "";
    }

    private static String entries(List<Entry> entries) {
        return entries.stream().map(Wording::of).collect(Collectors.joining(", ", entries.isEmpty() ? "" : ": ", ""));
    }

    private static String again(List<Message.ValueId> values) {
        return values.stream().map(value -> " " + value.slot() + " as reported").collect(Collectors.joining());
    }

    private static String votes(List<Vote> votes) {
        return votes.isEmpty()
                ? ": no votes"
                : votes.stream().map(Wording::of).collect(Collectors.joining(", ", ": ", ""));
    }

    private static String ranges(List<SlotRange> ranges) {
        return ranges.stream()
                .map(range -> range.from() + "-" + (range.to() == Long.MAX_VALUE ? "" : range.to()))
                .collect(Collectors.joining(" "));
    }

    /** A log record. */
    public static String of(LogRecord record) {
        return switch (record) {
            case LogRecord.Promised promised -> "promise " + promised.ballot();
            case LogRecord.Accepted accepted -> "vote " + of(accepted.entry());
            case LogRecord.Chosen chosen -> "chosen " + of(chosen.entry());
            case LogRecord.Truncated truncated -> "end of log at " + truncated.slot();
            default -> "epoch " + record.epoch();
        };
    }

    /** A vote. */
    public static String of(Vote vote) {
        Entry entry = vote.entry();
        String value = entry == null ? vote.slot() + " " + vote.state() + " of " + vote.ballot() : of(entry);
        return vote.state() == Vote.State.CHOSEN ? value + " chosen" : value;
    }

    /** An entry, with its slot and ballot. */
    public static String of(Entry entry) {
        return entry.slot() + "=" + value(entry) + " of " + entry.ballot();
    }

    /** The value of an entry. */
    public static String value(Entry entry) {
        return entry.kind() == EntryKind.COMMAND
                ? text(entry.payload())
                : entry.kind().toString();
    }

    private static String text(byte[] payload) {
        return "\"" + new String(payload, StandardCharsets.UTF_8) + "\"";
    }
}
