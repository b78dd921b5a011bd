package io.metroon.node.admin;

import io.metroon.content.Transfers;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.node.content.DepartureCensus;
import io.metroon.node.content.NodeContent;
import io.metroon.node.damage.Departure;
import io.metroon.node.damage.Pages;
import io.metroon.node.status.ClusterView;
import io.metroon.node.status.Copies;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets a member leave or stop voting only after a new look at the disks of all: see {@link Departure}. What is acknowledged between that look
 * and the change is on a majority of the voters, so one of its copies stays, and the look before the next change covers it.
 *
 * <p>A look may outlast the request that starts it, which is told to come again. Later requests are told so at once, so that no client runs out
 * of time while it waits, and is left with an unknown outcome. All that may be slow is part of the look. One runs at a time, and its result
 * serves one request. Thread-safe.
 */
public final class DepartureGuard {
    /** Enough to fetch the chunks that a node has just missed. */
    private static final long SETTLE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    private static final long SETTLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** After a count, which is too costly to discard for a pause, silent voters have so long to answer. */
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** So long a result waits for its request, and a look that nobody asks for keeps others from starting. */
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** So long a result that waits for its request keeps other looks from starting. */
    private static final long CLAIM_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Whoever accepts any loss waits so long for the names of the files. */
    private static final long NAMING_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** A request with less time keeps most of it for the change. */
    private static final Duration AMPLE = Duration.ofSeconds(3);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The fewest that survive the loss of one. */
    private static final int VOTERS_FOR_LOCKS = 3;

    private final ClusterView cluster;
    private final NodeContent content;
    private @Nullable Look last;
    private long askedNanos;

    /**
     * What the operator accepts.
     *
     * @param anyLoss whatever it is
     * @param lossId that of one list; empty for none
     * @param byNode whether it comes with the keys of a node, which no retention lock stops
     */
    record Consent(boolean anyLoss, String lossId, boolean byNode) {
        static final Consent OF_NODE = new Consent(false, "", true);
    }

    private record Question(int leaving, long epoch, boolean anyLoss) {}

    private record Look(Question question, CompletableFuture<Seen> result, AtomicLong progress) {
        /** Its text changes for as long as the look gets on. */
        ProblemException inProgress() {
            return HttpErrors.inProgress(Copies.STILL_COUNTING + ", after " + progress + " chunks and entries");
        }
    }

    /** {@code byReports} is why the reports of the members don't let it leave, where only they can tell. */
    private record Seen(
            Departure departure, Copies copies, Optional<String> byReports, Optional<String> riskToLocks, long nanos) {}

    public DepartureGuard(ClusterView cluster, NodeContent content) {
        this.cluster = cluster;
        this.content = content;
    }

    /** As {@link ClusterAdmin.Check#require}. */
    synchronized CompletionStage<String> require(
            int leaving, Consent consent, long epoch, long revision, Duration timeout) {
        long now = System.nanoTime();
        Question question = new Question(leaving, epoch, consent.anyLoss);
        Look known = last;
        if (known != null && !known.result.isDone()) {
            if (known.question.equals(question)) {
                askedNanos = now;
            }
            if (known.question.epoch >= epoch && now - askedNanos < KEEP_NANOS) {
                return CompletableFuture.failedFuture(known.inProgress());
            }
            known.result.cancel(false);
        } else if (known != null && known.question.equals(question) && isRecent(known, now)) {
            last = null;
            return known.result.thenApply(seen -> judge(seen, leaving, consent));
        } else if (known != null && known.question.epoch >= epoch && awaitsClaim(known, now)) {
            return CompletableFuture.failedFuture(known.inProgress());
        }
        Look look = new Look(question, new CompletableFuture<>(), new AtomicLong());
        last = look;
        askedNanos = now;
        long settled = now + Math.max(SETTLE_NANOS_MIN, Math.min(SETTLE_NANOS_MAX, timeout.toNanos() / 2));
        Transfers.threads("departure")
                .newThread(() -> take(look, revision, settled))
                .start();
        return look.result
                .handle((seen, failure) -> true)
                .completeOnTimeout(
                        false, timeout.toNanos() / 4 * (timeout.compareTo(AMPLE) < 0 ? 1 : 3), TimeUnit.NANOSECONDS)
                .thenCompose(isDone -> {
                    if (!isDone || !claim(look)) {
                        throw look.inProgress();
                    }
                    return look.result.thenApply(seen -> judge(seen, leaving, consent));
                });
    }

    private boolean isRecent(Look done, long nowNanos) {
        return nowNanos - (done.result.isCompletedExceptionally() ? askedNanos : done.result.join().nanos) < KEEP_NANOS;
    }

    private static boolean awaitsClaim(Look done, long nowNanos) {
        return !done.result.isCompletedExceptionally() && nowNanos - done.result.join().nanos < CLAIM_NANOS;
    }

    private synchronized boolean claim(Look look) {
        boolean isFree = look.equals(last);
        last = isFree ? null : last;
        return isFree;
    }

    private void take(Look look, long revision, long settledNanos) {
        try {
            look.result.complete(see(look, revision, settledNanos));
        } catch (IOException | RuntimeException e) {
            look.result.completeExceptionally(HttpErrors.busy("the chunks could not be counted: " + e.getMessage()));
        }
    }

    private Seen see(Look look, long revision, long settledNanos) throws IOException {
        int leaving = look.question.leaving;
        boolean anyLoss = look.question.anyLoss;
        Copies copies = copiesFor(leaving, settledNanos);
        if (copies.cannotLeave(leaving)) {
            return new Seen(Departure.FREE, copies, Optional.empty(), Optional.empty(), System.nanoTime());
        }
        DepartureCensus census = content.census(copies, leaving, revision);
        Departure found = census.againstQuorum()
                .map(Departure::noQuorum)
                .orElseGet(() -> content.isOnDisks() ? weigh(census, look, settledNanos) : Departure.FREE);
        if (found.noQuorum().isEmpty() && content.isOnDisks()) {
            // The count may have taken hours.
            found = content.census(copiesFor(leaving, System.nanoTime() + RECHECK_NANOS), leaving, revision)
                    .againstQuorum()
                    .map(Departure::noQuorum)
                    .orElse(found);
        }
        if (found.noQuorum().isEmpty() && content.isOnDisks()) {
            found = againstCount(copies, leaving, anyLoss ? 0 : RECHECK_NANOS)
                    .map(Departure::uncounted)
                    .orElse(found);
        }
        Optional<String> byReports = Optional.empty();
        if (!anyLoss && found.noQuorum().isEmpty() && !content.isOnDisks()) {
            // While chunks move to a bucket, any disk may have the only copy of one.
            byReports = copies.againstLeaving(leaving, revision);
            while (byReports.isPresent() && System.nanoTime() - settledNanos < 0) {
                LockSupport.parkNanos(POLL_NANOS);
                copies = copies();
                byReports = copies.againstLeaving(leaving, revision);
            }
        } else if (!anyLoss && found.scarceChunks() > 0) {
            copies = copies();
        }
        return new Seen(found, copies, byReports, riskToLocks(leaving, found, copies, revision), System.nanoTime());
    }

    /**
     * Why the count may no longer hold, after the last probes. A node with a further disk can still write, but may have lost chunks that were
     * counted. So may a voter that has fallen silent.
     */
    private Optional<String> againstCount(Copies before, int leaving, long waitNanos) {
        long began = System.nanoTime();
        Copies now = copies();
        while (now.silentSince(before, leaving).isPresent() && System.nanoTime() - began < waitNanos) {
            LockSupport.parkNanos(POLL_NANOS);
            now = copies();
        }
        Optional<String> silent = now.silentSince(before, leaving).map(node -> "node " + node + " stopped answering");
        return now.lostDiskSince(before, leaving)
                .map(node -> "a disk of node " + node + " has failed meanwhile")
                .or(() -> silent);
    }

    /** How a departure could cost locked bytes; empty if it can't, or if the operator allows that. */
    private Optional<String> riskToLocks(int leaving, Departure found, Copies copies, long revision) {
        if (!content.locked().isGuarded()) {
            return Optional.empty();
        }
        if (found.scarceChunks() > 0
                || !found.uncounted().isEmpty()
                || (!content.isOnDisks()
                        && copies.againstLeaving(leaving, revision).isPresent())) {
            return Optional.of("too few others are known to have the content of node " + leaving);
        }
        if (content.locked().boundRestsOn(leaving)) {
            return Optional.of("without node " + leaving + " a lower content.lockDaysMax would count");
        }
        return copies.member(leaving)
                .filter(node ->
                        node.votes() && node.answers() && copies.voters().size() <= VOTERS_FOR_LOCKS)
                .map(node -> "node " + leaving + " is a running voter, without which fewer than " + VOTERS_FOR_LOCKS
                        + " would have them");
    }

    private static Departure weigh(DepartureCensus census, Look look, long settledNanos) {
        long began = System.nanoTime();
        try {
            return census.weigh(settledNanos, progress -> {
                look.progress.set(progress);
                return !look.result.isDone() && !(look.question.anyLoss && System.nanoTime() - began > NAMING_NANOS);
            });
        } catch (IOException e) {
            return Departure.uncounted(String.valueOf(e.getMessage()));
        }
    }

    /** Begins the whole list of what the departure of a member would lose. {@code revision} is applied here. Blocks. */
    Pages list(int leaving, long revision) {
        Copies copies = copies();
        DepartureCensus census = content.census(copies, leaving, revision);
        if (copies.member(leaving).isEmpty()) {
            throw HttpErrors.absent("node " + leaving + " is no member");
        } else if (!content.isOnDisks()) {
            throw HttpErrors.unsupported("the content is in another store than the disks, or on its way there");
        }
        return new LossPages(() -> census.count(System.nanoTime() + SETTLE_NANOS_MIN, progress -> true));
    }

    private Copies copies() {
        return new Copies(cluster.status().toCompletableFuture().join().nodes());
    }

    /** Asks again while too few of the others have answered: a sound node may miss the short deadline of one status. */
    private Copies copiesFor(int leaving, long untilNanos) {
        Copies copies = copies();
        if (copies.member(leaving)
                .filter(node -> node.votes() && !node.answers())
                .isPresent()) {
            // Fewer rules hold for a lost voter, so one missed status must not make it one.
            copies = copies();
        }
        while (!copies.cannotLeave(leaving)
                && copies.lacksAnswersWithout(leaving)
                && System.nanoTime() - untilNanos < 0) {
            LockSupport.parkNanos(POLL_NANOS);
            Copies again = copies();
            // Nor does that make the member itself a lost one.
            copies = again.isRunningVoter(leaving) ? again : copies;
        }
        return copies;
    }

    private String judge(Seen seen, int leaving, Consent consent) {
        String cost = judgeCopies(seen, leaving, consent);
        if (seen.riskToLocks.isPresent() && !consent.byNode) {
            throw content.locked().refusal(seen.riskToLocks.get());
        }
        return cost;
    }

    private static String judgeCopies(Seen seen, int leaving, Consent consent) {
        Departure found = seen.departure;
        Copies others = seen.copies.without(leaving);
        if (!found.noQuorum().isEmpty()) {
            throw HttpErrors.busy(
                    found.noQuorum() + ". Repair or replace that node first. Of the others, " + others.describe());
        } else if (seen.byReports.isPresent()) {
            throw seen.copies.isCounting()
                    ? HttpErrors.notReady(seen.byReports.get())
                    : HttpErrors.busy(seen.byReports.get()
                            + ". Start the others and wait until they have it, or give up what only node " + leaving
                            + " may have (--give-up-content, giveUpContent=true)");
        } else if (!found.uncounted().isEmpty()) {
            if (consent.anyLoss) {
                return "what it loses is not known, since " + found.uncounted() + ": \"metroon fsck\" names it";
            }
            throw HttpErrors.busy("the chunks could not be counted, since " + found.uncounted() + ". Try again");
        } else if (found.scarceChunks() == 0 || consent.anyLoss || consent.lossId.equals(found.lossId())) {
            return found.lostChunks() == 0 ? "" : "it " + found.describeLoss();
        }
        String why = (consent.lossId.isEmpty() ? "" : "this is not the loss that was accepted: ") + "without node "
                + leaving
                + (found.lostChunks() > 0
                        ? " the cluster " + found.describeLoss()
                        : " too few voters have " + found.scarceChunks() + " chunks, but no file is lost")
                + ". Of the others, " + others.describe();
        String override = found.moreFiles() == 0
                ? "accept this (--accept-loss " + found.lossId() + ", acceptLoss=" + found.lossId() + ")"
                : "get the whole list, and the id that accepts it (\"metroon members loss " + leaving
                        + "\", /v1/cluster/loss?node=" + leaving + ")";
        throw others.isCounting()
                ? HttpErrors.notReady(why)
                : HttpErrors.busy(why + ". Start them and wait until they have everything, or " + override);
    }
}
