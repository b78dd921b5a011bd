package io.metroon.client;

import io.metroon.client.wire.LeaseMessage;
import io.metroon.client.wire.ProblemMessage;
import io.metroon.client.wire.RangeLockMessage;
import io.metroon.client.wire.RangesMessage;
import io.metroon.client.wire.ResultMessage;
import io.metroon.client.wire.ResultsMessage;
import io.metroon.client.wire.RoomMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A body in protobuf: one of the messages of {@code metroon.proto}.
 *
 * @param message the encoded message; empty for none
 * @param otherField the field of a {@code ResultMessage} that came with the stat or instead of it; 0 for none
 * @param other the value of that field
 */
record ProtobufReply(ByteBuffer message, int otherField, ByteBuffer other) implements ReplyBody {
    private static final ByteBuffer NONE = ByteBuffer.allocate(0);

    ProtobufReply(byte[] message) {
        this(ByteBuffer.wrap(message), 0, NONE);
    }

    @Override
    public @Nullable Stat stat() {
        return message.hasRemaining() ? new StatProtobuf(new MessageReader(message)).stat() : null;
    }

    @Override
    public Page page() {
        return new StatProtobuf(new MessageReader(message)).page();
    }

    @Override
    public List<OperationReply> results(long revision) {
        List<OperationReply> results = new ArrayList<>();
        MessageReader in = new MessageReader(message);
        try {
            for (int field = in.next(); field != 0; field = in.next()) {
                if (field == ResultsMessage.RESULTS_FIELD_NUMBER) {
                    results.add(readResult(in.slice(), revision));
                } else {
                    in.skip();
                }
            }
        } catch (UnavailableException malformed) {
            return results; // the caller knows what a missing result means for an operation
        }
        return results;
    }

    /** Reads a {@code ResultMessage}, whose parts are not copied. */
    static OperationReply readResult(ByteBuffer result, long revision) {
        MessageReader in = new MessageReader(result);
        int status = 0;
        boolean replayed = false;
        ByteBuffer content = NONE;
        int otherField = 0;
        ByteBuffer other = NONE;
        for (int field = in.next(); field != 0; field = in.next()) {
            switch (field) {
                case ResultMessage.STATUS_FIELD_NUMBER -> status = (int) in.number();
                case ResultMessage.REPLAYED_FIELD_NUMBER -> replayed = in.number() != 0;
                case ResultMessage.STAT_FIELD_NUMBER, ResultMessage.PROBLEM_FIELD_NUMBER -> content = in.slice();
                case ResultMessage.LIST_FIELD_NUMBER,
                        ResultMessage.CONTENT_FIELD_NUMBER,
                        ResultMessage.RANGES_FIELD_NUMBER,
                        ResultMessage.LEASE_FIELD_NUMBER,
                        ResultMessage.ROOM_FIELD_NUMBER,
                        ResultMessage.CONFLICT_FIELD_NUMBER -> {
                    otherField = field;
                    other = in.slice();
                }
                default -> in.skip();
            }
        }
        return new OperationReply(status, replayed, revision, new ProtobufReply(content, otherField, other));
    }

    @Override
    public @Nullable Result result(@Nullable Stat stat) {
        try {
            return switch (otherField) {
                case ResultMessage.LIST_FIELD_NUMBER -> new StatProtobuf(new MessageReader(other)).page();
                case ResultMessage.CONTENT_FIELD_NUMBER -> new Bytes(required(stat), other.duplicate());
                case ResultMessage.RANGES_FIELD_NUMBER -> ranges(required(stat), RangesMessage.parseFrom(other));
                case ResultMessage.LEASE_FIELD_NUMBER -> LeaseProtobuf.lease(LeaseMessage.parseFrom(other));
                case ResultMessage.CONFLICT_FIELD_NUMBER -> LeaseProtobuf.lock(RangeLockMessage.parseFrom(other));
                case ResultMessage.ROOM_FIELD_NUMBER ->
                    new Room(RoomMessage.parseFrom(other).getBytes());
                default -> null;
            };
        } catch (IOException malformed) {
            throw MessageReader.malformed();
        }
    }

    private static Stat required(@Nullable Stat stat) {
        if (stat == null) {
            throw MessageReader.malformed();
        }
        return stat;
    }

    private static DataRanges ranges(Stat stat, RangesMessage message) {
        List<DataRanges.Range> data = message.getDataList().stream()
                .map(range -> new DataRanges.Range(range.getOffset(), range.getLength()))
                .toList();
        return new DataRanges(stat, data, message.getEnd());
    }

    @Override
    public Problem problem() {
        String code = null;
        String detail = null;
        String limit = "";
        MetroonPath path = null;
        MessageReader in = new MessageReader(message);
        for (int field = in.next(); field != 0; field = in.next()) {
            switch (field) {
                case ProblemMessage.CODE_FIELD_NUMBER -> code = in.text("");
                case ProblemMessage.DETAIL_FIELD_NUMBER -> detail = in.text("");
                case ProblemMessage.LIMIT_FIELD_NUMBER -> limit = in.text("");
                case ProblemMessage.PATH_FIELD_NUMBER -> path = MetroonPath.ofBytes(in.bytes());
                default -> in.skip();
            }
        }
        return new Problem(code, path, detail, limit);
    }
}
