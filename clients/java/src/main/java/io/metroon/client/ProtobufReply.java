package io.metroon.client;

import io.metroon.client.wire.ProblemMessage;
import io.metroon.client.wire.ResultMessage;
import io.metroon.client.wire.ResultsMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A body in protobuf: one of the messages of {@code metroon.proto}.
 *
 * @param message the encoded message; empty for none
 */
record ProtobufReply(byte[] message) implements ReplyBody {
    private static final byte[] NONE = {};

    @Override
    public @Nullable Stat stat() {
        return message.length == 0 ? null : new StatProtobuf(new MessageReader(message)).stat();
    }

    @Override
    public Page page() {
        return new StatProtobuf(new MessageReader(message)).page();
    }

    @Override
    public List<OperationReply> results() {
        List<OperationReply> results = new ArrayList<>();
        MessageReader in = new MessageReader(message);
        try {
            for (int field = in.next(); field != 0; field = in.next()) {
                if (field == ResultsMessage.RESULTS_FIELD_NUMBER) {
                    results.add(result(in));
                } else {
                    in.skip();
                }
            }
        } catch (UnavailableException malformed) {
            return results; // the caller knows what a missing result means for an operation
        }
        return results;
    }

    private static OperationReply result(MessageReader in) {
        int status = 0;
        boolean replayed = false;
        byte[] content = NONE;
        int outer = in.enter();
        for (int field = in.next(); field != 0; field = in.next()) {
            switch (field) {
                case ResultMessage.STATUS_FIELD_NUMBER -> status = (int) in.number();
                case ResultMessage.REPLAYED_FIELD_NUMBER -> replayed = in.number() != 0;
                case ResultMessage.STAT_FIELD_NUMBER, ResultMessage.PROBLEM_FIELD_NUMBER -> content = in.bytes();
                default -> in.skip();
            }
        }
        in.leave(outer);
        return new OperationReply(status, replayed, new ProtobufReply(content));
    }

    @Override
    public Problem problem() {
        String code = null;
        String detail = null;
        MetroonPath path = null;
        MessageReader in = new MessageReader(message);
        for (int field = in.next(); field != 0; field = in.next()) {
            switch (field) {
                case ProblemMessage.CODE_FIELD_NUMBER -> code = in.text("");
                case ProblemMessage.DETAIL_FIELD_NUMBER -> detail = in.text("");
                case ProblemMessage.PATH_FIELD_NUMBER -> path = MetroonPath.ofBytes(in.bytes());
                default -> in.skip();
            }
        }
        return new Problem(code, path, detail);
    }
}
