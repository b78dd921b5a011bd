package io.metroon.namespace.query;

import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.delegation.DelegatedException;
import io.metroon.namespace.run.NotOnHeapException;
import io.metroon.namespace.store.BoundedView;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.watch.ChangeFeed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Answers queries on a thread that must not wait, such as an event loop. That succeeds if they concern single entries or the newest
 * changes, and need few rows, all of which are on the heap. Otherwise the result is empty, and another thread has to answer.
 *
 * @param answer the usual answer from a state
 */
public record ShortRead(
        NamespaceState state, ChangeFeed feed, BiFunction<Query, NamespaceState, RevisionedReply> answer) {
    private static final int QUERIES_MAX = 16;
    private static final int ROWS_MAX = 256;
    private static final int REVISIONS_MAX = 16;
    private static final int CHANGES_BYTES_MAX = 64 << 10;

    /** The reply to one query. */
    public Optional<RevisionedReply> of(Query query) {
        return replies(List.of(query)).map(replies -> replies.get(0));
    }

    /** The results of several. */
    public Optional<RevisionedReply> of(List<Query> queries) {
        return replies(queries).map(replies -> {
            List<Reply.Result> results = new ArrayList<>(replies.size());
            replies.forEach(each -> results.add(new Reply.Result(each.reply(), false)));
            return new RevisionedReply(state.revision(), new Reply.Results(results), false);
        });
    }

    private Optional<List<RevisionedReply>> replies(List<Query> queries) {
        if (!areShort(queries)) {
            return Optional.empty();
        }
        try {
            NamespaceState onHeap = new NamespaceState(
                    state.head(), new BoundedView(state.view().onHeap(), ROWS_MAX), state.changes());
            List<RevisionedReply> replies = new ArrayList<>(queries.size());
            for (Query query : queries) {
                RevisionedReply reply = answer.apply(query, onHeap);
                // A download would go on reading from this state, which lacks the files.
                if (reply.reply() instanceof Reply.Chunked file && file.pin() != null) {
                    return Optional.empty();
                }
                replies.add(reply);
            }
            return Optional.of(replies);
        } catch (NotOnHeapException | OverBudgetException | DelegatedException e) {
            return Optional.empty();
        }
    }

    /** Whether queries are few and of these kinds, wherever their rows are. Answering them in vain costs little, and has no effect. */
    public boolean areShort(List<Query> queries) {
        if (queries.size() > QUERIES_MAX) {
            return false;
        }
        for (Query query : queries) {
            if (!isShort(query instanceof Query.As as ? as.query() : query)) {
                return false;
            }
        }
        return true;
    }

    private boolean isShort(Query query) {
        if (query instanceof Query.GetChanges changes) {
            return changes.after() == Query.GetChanges.NOW
                    || (state.revision() - changes.after() <= REVISIONS_MAX
                            && feed.heapBytesAfter(changes.after(), REVISIONS_MAX) <= CHANGES_BYTES_MAX);
        }
        return query instanceof Query.GetStat
                || query instanceof Query.GetContent
                || query instanceof Query.GetRange
                || query instanceof Query.CheckAccess
                || query instanceof Query.GetLease
                || (query instanceof Query.Account account && account.about() instanceof AccountQuery.Credentials);
    }
}
