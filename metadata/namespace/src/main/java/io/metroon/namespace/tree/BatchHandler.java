package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.store.Rows;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes the operations of a batch separately. Their replies together are limited, since the reply to a batch is kept
 * in memory and may be stored: after {@link SplitBatch#REPLY_BYTES_MAX} the remaining operations are refused with E2BIG.
 * Idempotency keys of queries are ignored.
 *
 * <p>Once the entry has used up {@link Budget#STEP}, the results end with one EAGAIN, and {@link SplitBatch} takes care of the rest.
 */
final class BatchHandler {
    private static final Refusal NOT_YET = new Refusal(ErrorCode.EAGAIN, ErrorCode.EAGAIN.sentence(null), null);

    private final Rows rows;

    private final CommandHandler commands;
    private final QueryHandler queries;
    private final Limits limits;

    BatchHandler(Rows rows, CommandHandler commands, QueryHandler queries, Limits limits) {
        this.rows = rows;
        this.commands = commands;
        this.queries = queries;
        this.limits = limits;
    }

    Reply handle(Command.Batch batch) {
        Checks.requireBatchBound(batch, limits);
        List<Reply.Result> results = new ArrayList<>(batch.items().size());
        long replyBytes = 0;
        for (Command.Keyed item : batch.items()) {
            Reply.Result result = decide(item, replyBytes);
            replyBytes += ReplyCodec.bytes(result.reply(), rows.counters().level());
            results.add(result);
            if (SplitBatch.isPostponed(result)) {
                break;
            }
        }
        return new Reply.Results(results);
    }

    private Reply.Result decide(Command.Keyed item, long replyBytes) {
        if (replyBytes >= SplitBatch.REPLY_BYTES_MAX) {
            return SplitBatch.TOO_MANY_BYTES;
        }
        if (rows.isSpent()) {
            return new Reply.Result(NOT_YET, false);
        }
        if (item.operation() instanceof Command command) {
            RevisionedReply answer = commands.decide(command, item.key());
            return new Reply.Result(answer.reply(), answer.replayed());
        }
        try {
            return new Reply.Result(rows.within(Budget.STEP, () -> queries.answer((Query) item.operation())), false);
        } catch (OverBudgetException e) {
            return new Reply.Result(NOT_YET, false);
        }
    }
}
