package io.metroon.replica;

import io.metroon.consensus.Input;
import io.metroon.replica.ReplicaException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads that wait for a position, and then until the state machine has applied it. Reads of the same kind that gather in one turn of
 * the loop share a token. An answer of the leader also serves the reads of all earlier tokens, since they began before it was
 * asked for. So an unanswered request is repeated without giving up the first, whose answer may only be slow. On the loop.
 */
final class PendingReads {
    private final Environment.Clock clock;
    private final ReplicaSettings settings;
    private final Consumer<Input> ask;
    private final LongSupplier epoch;
    private final Map<Ask, List<Waiting>> gathered = new EnumMap<>(Ask.class);
    private final TreeMap<Long, Batch> asked = new TreeMap<>();
    private final TreeMap<Long, List<Waiting>> forApply = new TreeMap<>();
    private long token;
    private long applied;
    private int count;
    private long ticks;
    private long remindedAt;
    private long leaderAskedAt = Long.MIN_VALUE / 2;

    /** The nodes that are asked for a position. */
    enum Ask {
        /** The leader, after a quorum confirmed that it still leads. */
        LEADER,
        /** A phase-1 quorum. */
        QUORUM;

        private Input with(long token) {
            return switch (this) {
                case LEADER -> new Input.Read(token);
                case QUORUM -> new Input.QuorumRead(token);
            };
        }
    }

    /** One read; {@code placed} is set when its position is known. */
    private record Waiting(
            long deadlineNanos,
            CompletableFuture<Long> future,
            @Nullable Placed placed) {
        Waiting placed(Placed now) {
            return new Waiting(deadlineNanos, future, now);
        }

        Waiting unplaced() {
            return new Waiting(deadlineNanos, future, null);
        }
    }

    /** Where a position came from, in which epoch, and at which tick. */
    private record Placed(Ask by, long epoch, long tick) {}

    private record Batch(Ask whom, long askedAtTick, long epoch, List<Waiting> reads) {
        /** Whether the request failed, rather than being unanswered. */
        boolean hasFailed() {
            return askedAtTick < 0;
        }

        boolean awaitsLeader() {
            return whom == Ask.LEADER && !hasFailed();
        }
    }

    /**
     * Tokens are numbered from {@code firstToken}, which is random for each process: a late answer to an earlier process of this node must
     * not match a read of this one.
     */
    PendingReads(
            Environment.Clock clock,
            ReplicaSettings settings,
            long applied,
            long firstToken,
            LongSupplier epoch,
            Consumer<Input> ask) {
        this.token = firstToken;
        this.clock = clock;
        this.settings = settings;
        this.applied = applied;
        this.epoch = epoch;
        this.ask = ask;
    }

    boolean isEmpty() {
        return count == 0;
    }

    void add(Ask whom, Duration timeout, CompletableFuture<Long> future) {
        Waiting read = admit(timeout, future);
        if (read != null) {
            gather(whom, List.of(read));
        }
    }

    private void gather(Ask whom, List<Waiting> reads) {
        gathered.computeIfAbsent(whom, none -> new ArrayList<>()).addAll(reads);
    }

    void awaitApplied(long slot, Duration timeout, CompletableFuture<Long> future) {
        if (slot <= applied) {
            future.complete(applied);
            return;
        }
        Waiting read = admit(timeout, future);
        if (read != null) {
            awaitApplied(slot, List.of(read));
        }
    }

    private void awaitApplied(long slot, List<Waiting> reads) {
        if (slot <= applied) {
            reads.forEach(this::complete);
        } else {
            forApply.computeIfAbsent(slot, none -> new ArrayList<>()).addAll(reads);
        }
    }

    private @Nullable Waiting admit(Duration timeout, CompletableFuture<Long> future) {
        if (count >= settings.pendingMax()) {
            future.completeExceptionally(new ReplicaException(
                    Kind.OVERLOADED, settings.pendingMax() + " reads are waiting at this node already"));
            return null;
        }
        count++;
        return new Waiting(clock.monotonicNanos() + timeout.toNanos(), future, null);
    }

    /** Requests positions for the reads that gathered in this turn. */
    void flush() {
        for (Ask whom : Ask.values()) {
            List<Waiting> reads = gathered.remove(whom);
            if (reads != null && !reads.isEmpty()) {
                asked.put(++token, new Batch(whom, ticks, epoch.getAsLong(), List.copyOf(reads)));
                leaderAskedAt = whom == Ask.LEADER ? ticks : leaderAskedAt;
                ask.accept(whom.with(token));
            }
        }
        if (!forApply.isEmpty() && ticks - leaderAskedAt > settings.consensus().electionTimeoutTicks() / 2) {
            // Nobody needs the answer. A leader tells a member that asks what is chosen at once, and the others
            // later.
            leaderAskedAt = ticks;
            ask.accept(new Input.Read(++token));
        }
    }

    void ready(long readyToken, long index) {
        Batch batch = asked.remove(readyToken);
        if (batch == null) {
            return;
        }
        List<Batch> served = new ArrayList<>(List.of(batch));
        if (batch.whom() == Ask.LEADER && !asked.isEmpty()) {
            asked.headMap(readyToken).values().removeIf(earlier -> earlier.awaitsLeader() && served.add(earlier));
        }
        Placed placed = new Placed(batch.whom(), batch.epoch(), ticks);
        for (Batch each : served) {
            List<Waiting> reads = new ArrayList<>(each.reads());
            reads.replaceAll(read -> read.placed(placed));
            awaitApplied(index, reads);
        }
    }

    /** The request failed; it is repeated at the next tick. */
    void failed(long failedToken) {
        Batch batch = asked.remove(failedToken);
        if (batch != null) {
            asked.put(++token, new Batch(batch.whom(), Long.MIN_VALUE / 2, batch.epoch(), batch.reads()));
        }
    }

    void applied(long slot) {
        applied = Math.max(applied, slot);
        while (!forApply.isEmpty() && forApply.firstKey() <= applied) {
            forApply.pollFirstEntry().getValue().forEach(this::complete);
        }
    }

    /**
     * Completes a read, unless its epoch ended meanwhile. Then it needs a position of the next epoch: the nodes that answered may not
     * have known of the seal, and a slot after the seal now has another entry.
     */
    private void complete(Waiting read) {
        Placed placed = read.placed();
        if (placed != null && placed.epoch() != epoch.getAsLong()) {
            gather(placed.by(), List.of(read.unplaced()));
        } else {
            count--;
            read.future().complete(applied);
        }
    }

    void leaderKnown() {
        askAgain(batch -> batch.whom() == Ask.LEADER);
    }

    void tick() {
        ticks++;
        if (ticks % 5 == 0 && count > 0) {
            askAgain(batch -> !batch.awaitsLeader() && batch.askedAtTick() < ticks - settings.retryTicks());
            remindLeader();
            giveUpOnQuorums(ticks - settings.retryTicks());
            expire();
        }
    }

    /** Repeats the newest request to the leader, if it is overdue. */
    private void remindLeader() {
        asked.descendingMap().entrySet().stream()
                .filter(request -> request.getValue().awaitsLeader())
                .findFirst()
                .filter(newest -> Math.max(newest.getValue().askedAtTick(), remindedAt) < ticks - settings.retryTicks())
                .map(Map.Entry::getKey)
                .ifPresent(newest -> {
                    remindedAt = ticks;
                    ask.accept(new Input.Read(newest));
                });
    }

    /** Repeats requests with new tokens. Reads that got no answer from a quorum ask the leader from then on. */
    private void askAgain(Predicate<Batch> which) {
        List<Batch> unanswered = new ArrayList<>();
        asked.values().removeIf(batch -> which.test(batch) && unanswered.add(batch));
        unanswered.forEach(batch -> gather(batch.hasFailed() ? batch.whom() : Ask.LEADER, batch.reads()));
    }

    /** Without a leader, a slot named by a quorum may never be chosen. Such reads ask the leader after some time. */
    private void giveUpOnQuorums(long before) {
        List<Waiting> late = new ArrayList<>();
        forApply.values()
                .forEach(reads -> reads.removeIf(read -> isQuorumBefore(before, read.placed()) && late.add(read)));
        forApply.values().removeIf(List::isEmpty);
        late.forEach(read -> gather(Ask.LEADER, List.of(read.unplaced())));
    }

    private static boolean isQuorumBefore(long tick, @Nullable Placed placed) {
        return placed != null && placed.by() == Ask.QUORUM && placed.tick() < tick;
    }

    private void expire() {
        long now = clock.monotonicNanos();
        gathered.values().forEach(reads -> expire(reads, now));
        asked.replaceAll((asking, batch) -> {
            List<Waiting> left = new ArrayList<>(batch.reads());
            expire(left, now);
            return new Batch(batch.whom(), batch.askedAtTick(), batch.epoch(), left);
        });
        asked.values().removeIf(batch -> batch.reads().isEmpty());
        forApply.values().forEach(reads -> expire(reads, now));
        forApply.values().removeIf(List::isEmpty);
    }

    private void expire(List<Waiting> reads, long now) {
        for (Iterator<Waiting> each = reads.iterator(); each.hasNext(); ) {
            Waiting read = each.next();
            if (read.deadlineNanos() - now < 0) {
                each.remove();
                fail(read, "no quorum confirmed the read within the timeout");
            }
        }
    }

    private void fail(Waiting read, String detail) {
        count--;
        read.future().completeExceptionally(new ReplicaException(Kind.UNAVAILABLE, detail));
    }

    void close() {
        List<Waiting> all = new ArrayList<>();
        gathered.values().forEach(all::addAll);
        asked.values().forEach(batch -> all.addAll(batch.reads()));
        forApply.values().forEach(all::addAll);
        gathered.clear();
        asked.clear();
        forApply.clear();
        all.forEach(read -> fail(read, "the node is closing"));
    }
}
