package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Action;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Guard.Alternative;
import io.metroon.namespace.Guard.Term;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.vertx.core.Future;
import java.util.Iterator;
import java.util.List;

/**
 * Evaluates the If header (RFC 4918, 10.4) of a request that only reads, at the revision of its response or later. For
 * changes the service does this, in the same step.
 */
final class IfCheck {
    private final Exchange call;
    private final ReadMode freshness;

    private IfCheck(Exchange call, long revision) {
        this.call = call;
        freshness = call.readMode().from(Math.max(0, revision));
    }

    /** Answers a read with 412 if no list of its If header is true. */
    static Action around(Action read) {
        return call -> {
            Guard guard = Requests.guard(call, PathDecoder.decode(call.tail()).path());
            Future<Response> answer = read.answer(call);
            return guard.anyOf().isEmpty()
                    ? answer
                    : answer.compose(response -> new IfCheck(call, response.revision())
                            .anyHolds(guard.anyOf().iterator())
                            .map(holds -> {
                                if (!holds) {
                                    throw HttpErrors.preconditionFailed(
                                            "the If header is false: none of its lists holds");
                                }
                                return response;
                            }));
        };
    }

    private Future<Boolean> anyHolds(Iterator<Alternative> lists) {
        return lists.hasNext()
                ? holds(lists.next()).compose(holds -> holds ? Future.succeededFuture(true) : anyHolds(lists))
                : Future.succeededFuture(false);
    }

    private Future<Boolean> holds(Alternative list) {
        return ask(new Query.GetStat(list.path(), true, false))
                .compose(entry -> LockDiscovery.read(call, list.path(), freshness, false)
                        .map(RevisionedReply::reply)
                        .map(locks ->
                                list.allOf().stream().allMatch(term -> isTrue(term, entry, locks) != term.negated())));
    }

    private Future<Reply> ask(Query query) {
        return call.query(query, freshness, call.timeout()).map(answer -> answer.reply());
    }

    /** Terms about an entry that doesn't exist are false. */
    private static boolean isTrue(Term term, Reply entry, Reply locks) {
        if (term.tag() == null) {
            return locks instanceof Reply.Locks found
                    && found.covering().stream().anyMatch(lock -> lock.token().equals(term.token()));
        }
        Condition condition = new Condition(List.of(term.tag()), null);
        return entry instanceof Reply.Stated found
                && new Preconditions(condition, null, null, true).evaluate(found.stat())
                        == Preconditions.Outcome.PROCEED;
    }
}
