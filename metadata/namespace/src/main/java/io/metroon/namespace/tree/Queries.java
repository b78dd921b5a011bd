package io.metroon.namespace.tree;

import io.metroon.namespace.Limits;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.Usage;
import io.metroon.namespace.store.NamespaceState;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** Hands each query of a caller who was let in to the class that answers it. Thread-safe. */
final class Queries {
    private final Limits limits;
    private final ChangeFeed changes;
    private final ToLongFunction<NamespaceState> clockMillis;
    private final HeldStates held;
    private final Listings listings;
    private final PastReads past;

    /** {@code clockMillis} gives the log clock, by which tokens expire. */
    Queries(Limits limits, ChangeFeed changes, ToLongFunction<NamespaceState> clockMillis, LongSupplier nanoTime) {
        this.limits = limits;
        this.changes = changes;
        this.clockMillis = clockMillis;
        held = new HeldStates(nanoTime);
        listings = new Listings(limits, held);
        past = new PastReads(held, this::answer);
    }

    /** The answer from a state. A refusal may also be thrown. */
    RevisionedReply answer(Query query, Admission admission, NamespaceState at) {
        if (query instanceof Query.GetPage page) {
            return listings.answer(page, admission, at);
        }
        if (query instanceof Query.GetEncodedPage page) {
            return listings.answer(page, admission, at);
        }
        if (query instanceof Query.GetDifferences differences) {
            return listings.answer(differences, admission, at);
        }
        if (query instanceof Query.At earlier) {
            return past.answer(earlier, admission, at);
        }
        if (query instanceof Query.GetUsage) {
            Usage trash = new TrashView(at.view()).total().usage();
            return new RevisionedReply(
                    at.revision(),
                    new Reply.Counted(at.head().counters().usage().minus(trash).capped()),
                    false);
        }
        TreeView newest = new TreeView(at.view());
        newest.serve(admission);
        if (query instanceof Query.Account account) {
            Reply reply = new Accounts(at.view())
                    .answer(account.about(), admission, newest.permissions(), clockMillis.applyAsLong(at));
            return new RevisionedReply(at.revision(), reply, false);
        }
        if (query instanceof Query.GetChanges wanted) {
            return new RevisionedReply(
                    at.revision(), changes.answer(wanted, newest.forReading(), at.revision()), false);
        }
        LockView locks = new LockView(at.view(), newest, at.head()::logClockMillis);
        Reply reply = new QueryHandler(newest, locks, limits, at::revision).answer(query);
        return new RevisionedReply(at.revision(), reply, false);
    }

    /** How many earlier states are held. */
    int pins() {
        return held.size();
    }

    /** Releases them, and makes all cursors stale. */
    void clear() {
        listings.clear();
    }
}
