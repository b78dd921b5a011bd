package io.metroon.consensus.paxos;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.Entry;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.SlotRange;
import io.metroon.consensus.TraceEvent;
import io.metroon.consensus.Vote;
import io.metroon.consensus.engine.CoreContext;
import io.metroon.consensus.paxos.PaxosRules.Choice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Phase 1 of one ballot, for all open slots at once. Collects promises until a quorum is complete, and determines the
 * value for each slot.
 */
final class Phase1 {
    private final CoreContext context;
    private final PaxosRules rules;
    private final Ballot ballot;
    private final MissingValues values;
    private final Map<Integer, Report> reports = new TreeMap<>();
    private final long preparedAt;
    private long progressAt;

    Phase1(CoreContext context, PaxosRules rules, MissingValues values, Ballot ballot) {
        this.context = context;
        this.rules = rules;
        this.values = values;
        this.ballot = ballot;
        this.preparedAt = context.now();
        this.progressAt = preparedAt;
    }

    Ballot ballot() {
        return ballot;
    }

    void onPromise(int from, PaxosMessage.Promise promise) {
        Report report = reports.computeIfAbsent(from, node -> new Report());
        if (!report.isComplete()) {
            progressAt = context.now();
        }
        report.add(promise);
    }

    /** A value has arrived that a report contained only as a hash. */
    void onValue(Entry entry) {
        if (values.found(entry)) {
            progressAt = context.now();
        }
    }

    /** The start of the candidate's timeout. */
    long waitsSince() {
        return rules.waitsSince(preparedAt, progressAt);
    }

    /**
     * The start of phase 2, after a quorum has promised and every slot is decided.
     *
     * @param startSlot the first slot to propose in: all below are known to be chosen
     * @param values the values to propose there, in consecutive slots, in this ballot
     * @param held the votes that each node reported
     */
    record Outcome(long startSlot, List<Entry> values, Map<Integer, Map<Long, Vote>> held) {}

    Optional<Outcome> decide() {
        Map<Integer, Report> complete = new TreeMap<>();
        reports.forEach((node, report) -> {
            if (report.isComplete() && context.epoch().isVoter(node)) {
                complete.put(node, report);
            }
        });
        if (!rules.isPhase1Quorum(complete.keySet(), context.epoch())) {
            return Optional.empty();
        }
        long start = start(complete.values());
        long last = lastMentioned(complete.values(), start - 1);
        if (isBlockedBeyond(complete.values(), last)) {
            return Optional.empty();
        }
        List<Entry> decided = new ArrayList<>();
        for (long slot = start; slot <= last; slot++) {
            Optional<Entry> value = decide(slot, complete);
            if (value.isEmpty()) {
                askForValuesAbove(slot, complete);
                return Optional.empty();
            }
            decided.add(value.get());
        }
        Map<Integer, Map<Long, Vote>> held = new TreeMap<>();
        reports.forEach((node, report) -> held.put(node, report.votes));
        return Optional.of(new Outcome(start, decided, held));
    }

    /** Visits only slots with a vote: a fault may span the trillions of slots that a restored cluster has skipped. */
    private void askForValuesAbove(long blocked, Map<Integer, Report> complete) {
        TreeSet<Long> voted = new TreeSet<>();
        complete.values()
                .forEach(report ->
                        voted.addAll(report.votes.tailMap(blocked, false).keySet()));
        for (long slot : voted) {
            Optional<Entry> unused = decide(slot, complete);
        }
    }

    /**
     * The first slot after the longest chosen prefix that any node reports. Slots below it can be fetched and need no
     * ballot.
     */
    private static long start(Collection<Report> complete) {
        return 1
                + complete.stream().mapToLong(report -> report.chosenUpTo).max().orElse(0);
    }

    private static long lastMentioned(Collection<Report> complete, long least) {
        return complete.stream().mapToLong(Report::lastMentioned).reduce(least, Math::max);
    }

    /** If a disk lost records of unknown slots, nothing is certain about slots after those that it still lists. */
    private boolean isBlockedBeyond(Collection<Report> complete, long last) {
        long certain = complete.stream()
                .filter(report -> report.faults.stream().noneMatch(range -> range.to() == Long.MAX_VALUE))
                .count();
        boolean blocked = certain < context.epoch().phase1Quorum();
        if (blocked) {
            context.trace(TraceEvent.RECOVERY_BLOCKED, last + 1);
        }
        return blocked;
    }

    private Optional<Entry> decide(long slot, Map<Integer, Report> complete) {
        List<Optional<Vote>> votes = complete.values().stream()
                .map(report -> report.at(slot).map(this::withValue))
                .toList();
        Choice choice = rules.choose(votes, context.epoch());
        if (choice.withoutDamaged() && choice.kind() != Choice.Kind.BLOCKED) {
            context.trace(TraceEvent.DECIDED_WITHOUT_DAMAGED, slot);
        }
        return switch (choice.kind()) {
            case PROPOSE -> {
                context.trace(TraceEvent.REPROPOSED, slot);
                yield choice.entry().map(entry -> entry.under(ballot));
            }
            case NOTHING -> {
                context.trace(TraceEvent.FILLED_GAP, slot);
                yield Optional.of(Entry.noop(slot, ballot));
            }
            case BLOCKED -> {
                context.trace(TraceEvent.RECOVERY_BLOCKED, slot);
                complete.forEach((node, report) -> report.at(slot)
                        .map(this::withValue)
                        .filter(vote -> vote.state() == Vote.State.ID_ONLY)
                        .ifPresent(vote -> values.ask(node, vote)));
                yield Optional.empty();
            }
        };
    }

    /** The same vote with its value, if known from this node's own copy or from a peer. */
    private Vote withValue(Vote vote) {
        if (vote.state() != Vote.State.ID_ONLY) {
            return vote;
        }
        Entry value = Stream.concat(
                        reports.values().stream()
                                .flatMap(report -> report.at(vote.slot()).stream())
                                .map(Vote::entry),
                        Stream.ofNullable(values.valueOf(vote)))
                .filter(entry -> entry != null && entry.hash().equals(vote.hash()))
                .findFirst()
                .orElse(null);
        return value == null ? vote : Vote.of(value.under(vote.ballot()));
    }

    /** The promise of one node, from the parts that have arrived. */
    private static final class Report {
        private final TreeMap<Long, Long> stretches = new TreeMap<>();
        private final TreeMap<Long, Vote> votes = new TreeMap<>();
        private List<SlotRange> faults = List.of();
        private long chosenUpTo;

        void add(PaxosMessage.Promise part) {
            chosenUpTo = Math.max(chosenUpTo, part.chosenUpTo());
            faults = part.faults();
            stretches.merge(part.afterSlot(), part.throughSlot(), Math::max);
            part.votes().forEach(vote -> votes.put(vote.slot(), vote));
        }

        /** Whether the parts cover every slot after the chosen prefix. */
        boolean isComplete() {
            long covered = chosenUpTo;
            for (Map.Entry<Long, Long> stretch : stretches.entrySet()) {
                if (stretch.getKey() <= covered) {
                    covered = Math.max(covered, stretch.getValue());
                }
            }
            return covered == Long.MAX_VALUE;
        }

        Optional<Vote> at(long slot) {
            Vote vote = votes.get(slot);
            if (vote != null) {
                return Optional.of(vote);
            }
            boolean faulty = faults.stream().anyMatch(range -> range.contains(slot));
            return faulty ? Optional.of(Vote.fault(slot)) : Optional.empty();
        }

        long lastMentioned() {
            long lastVote = votes.isEmpty() ? 0 : votes.lastKey();
            return faults.stream()
                    .mapToLong(SlotRange::to)
                    .filter(to -> to != Long.MAX_VALUE)
                    .reduce(lastVote, Math::max);
        }
    }
}
