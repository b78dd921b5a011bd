package io.metroon.namespace.query;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.account.Accounts;
import io.metroon.namespace.delegation.Barrier;
import io.metroon.namespace.delegation.Delegations;
import io.metroon.namespace.extent.ExtentReader;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.version.KnownTops;
import io.metroon.namespace.watch.ChangeFeed;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Hands each query of a caller who was let in to the class that answers it. Thread-safe. */
public final class Queries {
    private final Limits limits;
    private final ChangeFeed changes;
    private final Supplier<KnownTops> tops;
    private final ToLongFunction<NamespaceState> clockMillis;
    private final PinnedRevisions pinned;
    private final Listings listings;
    private final RevisionReads revisions;

    /** {@code clockMillis} gives the log clock, by which tokens expire. */
    public Queries(
            Limits limits,
            ChangeFeed changes,
            Supplier<KnownTops> tops,
            ToLongFunction<NamespaceState> clockMillis,
            LongSupplier nanoTime) {
        this.limits = limits;
        this.changes = changes;
        this.tops = tops;
        this.clockMillis = clockMillis;
        pinned = new PinnedRevisions(nanoTime);
        listings = new Listings(limits, pinned);
        revisions = new RevisionReads(pinned, limits, this::answer);
    }

    /** The answer from a state. A refusal may also be thrown. */
    public RevisionedReply answer(Query query, Principal principal, NamespaceState at) {
        if (query instanceof Query.GetPage page) {
            return listings.answer(page, principal, at);
        }
        if (query instanceof Query.GetEncodedPage page) {
            return listings.answer(page, principal, at);
        }
        if (query instanceof Query.GetDifferences differences) {
            return listings.answer(differences, principal, at);
        }
        if (query instanceof Query.At earlier) {
            return revisions.answer(earlier, principal, at);
        }
        if (query instanceof Query.GetExtent extent) {
            return new RevisionedReply(at.revision(), revisions.answer(extent, at), false);
        }
        if (query instanceof Query.Find find) {
            return listings.answer(find, principal, at);
        }
        VisibleTree newest = RevisionReads.tree(at, limits, principal);
        if (UsageQueries.answers(query)) {
            return new RevisionedReply(
                    at.revision(), new UsageQueries(newest, at.head().counters()).answer(query), false);
        }
        if (query instanceof Query.Account account) {
            Reply reply = new Accounts(at.view())
                    .answer(account.about(), principal, newest.permissions(), clockMillis.applyAsLong(at));
            return new RevisionedReply(at.revision(), reply, false);
        }
        if (query instanceof Query.GetLeases page) {
            Permissions caller = newest.permissions();
            boolean all = caller.isOperator();
            Reply.Leases leases = new Leases(at.view())
                    .page(
                            page.after(),
                            lease -> all
                                    || (lease.user().equals(caller.user()) && lease.scope() == caller.scope())
                                    || caller.oversees(lease.user(), lease.scope()),
                            clockMillis.applyAsLong(at));
            List<Lease> shown = leases.leases().stream()
                    .map(new Delegations(at.view())::shown)
                    .toList();
            return new RevisionedReply(at.revision(), new Reply.Leases(shown, leases.more()), false);
        }
        if (query instanceof Query.GetChanges wanted) {
            return new RevisionedReply(at.revision(), changes.answer(wanted, newest, at.revision()), false);
        }
        // The locks of snapshots end also while no entry moves the clock.
        long nowMillis = query instanceof Query.GetSnapshots
                ? clockMillis.applyAsLong(at)
                : at.head().logClockMillis();
        Reply reply = new QueryHandler(
                        newest,
                        at.revision(),
                        nowMillis,
                        at.head().counters().level(),
                        tops.get().at(at.revision()))
                .answer(query);
        if (reply instanceof Reply.Chunked file && ExtentReader.changed(at.view(), file.number()) != 0) {
            reply = new Reply.Chunked(file.stat(), file.number(), pinned.carry(at));
        }
        return new RevisionedReply(at.revision(), reply, false);
    }

    /** Stops a query that must wait for delegations, as {@link Barrier#check} does. */
    public void checkDelegations(Query query, Principal principal, NamespaceState at) {
        Barrier.check(query, RevisionReads.tree(at, limits, principal));
    }

    /** How many earlier states are pinned. */
    public int pins() {
        return pinned.size();
    }

    /** Releases them, and makes all cursors stale. */
    public void clear() {
        listings.clear();
    }
}
