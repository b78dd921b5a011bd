package io.metroon.node.namespace;

import io.metroon.consensus.Hash128;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.LowDiskRules;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.delegation.Recalls;
import io.metroon.namespace.dump.SnapshotWriter;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.DamagedStoreException;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.replica.KeptStates;
import io.metroon.replica.ReadLevel;
import io.metroon.replica.ReadPermit;
import io.metroon.replica.Replica;
import io.metroon.replica.ReplicaException;
import io.metroon.replica.StateMachine;
import io.metroon.replica.health.MachineReport;
import io.metroon.replica.health.SpaceEffect;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the gateway and the log, which don't know each other: a namespace service to the gateway, a state machine to
 * the log. Encodes commands and translates failures; {@link FailedCommands} deals with commands that throw.
 *
 * <p>Until {@link #serve}, every request is refused as unavailable, since the log is still being replayed.
 */
public final class ReplicatedNamespace implements NamespaceService, StateMachine<RevisionedReply> {
    /** How long a new node waits for the feature level. A member that is down or of an older release prevents the raise. */
    private static final Duration LEVEL_WAIT = Duration.ofSeconds(5);

    /** The same when all members are known to allow the raise, so that only a slow machine delays it. */
    private static final Duration RAISE_WAIT = Duration.ofSeconds(30);

    private final Namespace namespace;
    private final Executor readers;
    private final Recalls recalls;
    private final boolean isNew;
    private final LongConsumer onCommitted;
    private final EarlyAnswers earlyAnswers = new EarlyAnswers();
    private final LongAdder withoutEntries = new LongAdder();
    private final Suspicion suspicion;
    private final FailedCommands failures;
    private volatile @Nullable Replica<RevisionedReply> replica;
    private volatile long servedSinceNanos = System.nanoTime() - RAISE_WAIT.toNanos();
    private @Nullable Listener listener;

    /** Is told of each entry after it was applied, on the apply thread. Must be quick. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Receives an entry.
         *
         * @param command empty if it has none
         * @param executed whether the command was neither refused nor answered from an idempotency key
         */
        void applied(long stampMillis, byte[] command, boolean executed);

        /** A snapshot has replaced a suspect state. What was received from this revision on may be wrong, and may not come again. */
        default void retracted(long fromRevision) {}
    }

    /**
     * A service over a namespace as its store was left.
     *
     * @param readers runs queries; a query that it rejects is refused as overload
     * @param onCommitted receives, for each command that took effect, the nanoseconds since it arrived
     */
    public ReplicatedNamespace(Namespace namespace, Executor readers, LongConsumer onCommitted) {
        this(namespace, readers, onCommitted, Suspicion.UNRECORDED);
    }

    /** A service whose doubts about the state outlast a restart. */
    public ReplicatedNamespace(Namespace namespace, Executor readers, LongConsumer onCommitted, Suspicion suspicion) {
        this.namespace = namespace;
        this.suspicion = suspicion;
        failures = new FailedCommands(System.getProperty(FailedCommands.REFUSE, ""), suspicion, readers);
        this.readers = readers;
        this.onCommitted = onCommitted;
        isNew = namespace.revision() == 0;
        recalls = new Recalls(this::append, namespace::state, readers);
    }

    /** Sets the listener; call it before the replica is opened. */
    public void listen(Listener next) {
        listener = next;
    }

    /** Starts answering requests. */
    public void serve(Replica<RevisionedReply> opened) {
        failures.serve(opened);
        servedSinceNanos = System.nanoTime();
        replica = opened;
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        return failures.alarms();
    }

    /** Whether this node answers nothing until states are compared again, which takes further log entries. */
    public boolean isInDoubt() {
        return failures.isInDoubt();
    }

    // ---- for the gateway ----

    @Override
    public CompletionStage<RevisionedReply> execute(Command command, @Nullable IdempotencyKey key, Duration timeout) {
        return SplitBatch.execute(this, recalls::append, command, key, timeout);
    }

    private CompletionStage<RevisionedReply> append(Command command, @Nullable IdempotencyKey key, Duration timeout) {
        Replica<RevisionedReply> serving = replica;
        if (serving == null) {
            return recovering();
        }
        if (command.featureLevel() > namespace.featureLevel()) {
            return CompletableFuture.failedFuture(
                    new ServiceException(
                            ServiceException.Kind.UNAVAILABLE,
                            "this needs feature level " + command.featureLevel()
                                    + ", which is in force when every member of the cluster has this release and the upgrade is not held"));
        }
        if ((command instanceof Command.As as ? as.command() : command) instanceof Command.Batch batch) {
            withoutEntries.add(batch.items().size() - 1L);
        }
        long began = System.nanoTime();
        Supplier<CompletableFuture<RevisionedReply>> proposal =
                () -> propose(serving, command, key, timeout).thenApply(reply -> {
                    onCommitted.accept(System.nanoTime() - began);
                    return reply;
                });
        return translated(failures.confirmed(proposal, timeout, ServiceException.Kind.OUTCOME_UNKNOWN));
    }

    /** How many operations at this node had no log entry of their own: reads, and further items of batches. */
    long operationsWithoutEntries() {
        return withoutEntries.sum();
    }

    /** Encodes a command for the log, with what every member supports. */
    byte[] encode(Command command, @Nullable IdempotencyKey key) {
        int level = namespace.featureLevel();
        long clockMillis = Feature.LOG_CLOCK.isIn(level) ? nowMillis() : 0;
        return CommandCodec.encode(command, key, clockMillis, level);
    }

    /** Whether a command frees space may depend on the state. That is read only after a low disk has refused the command. */
    private CompletableFuture<RevisionedReply> propose(
            Replica<RevisionedReply> serving, Command command, @Nullable IdempotencyKey key, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean frees = LowDiskRules.ALWAYS.accepts(command);
        return serving.propose(encode(command, key), frees ? SpaceEffect.SHRINKS : SpaceEffect.GROWS, timeout)
                .exceptionallyCompose(failure -> {
                    if (frees || !isNoSpace(failure) || !LowDiskRules.AT_BEST.accepts(command)) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    return serving.position(ReadLevel.DEFAULT, until(deadline))
                            .thenApplyAsync(
                                    current -> new LowDiskRules(path -> sizeOf(path, command)).accepts(command),
                                    readers)
                            .exceptionally(unread -> false)
                            .thenCompose(accepted -> accepted
                                    ? serving.propose(encode(command, key), SpaceEffect.SHRINKS, until(deadline))
                                    : CompletableFuture.failedFuture(failure));
                })
                .thenApply(committed -> committed.reply());
    }

    private static boolean isNoSpace(Throwable failure) {
        return translate(failure) instanceof ServiceException refused
                && refused.kind() == ServiceException.Kind.NO_SPACE;
    }

    /** The size of an entry as the sender of a command sees it. */
    private long sizeOf(FilePath path, Command command) {
        Query stat = new Query.GetStat(path, true, false);
        Reply reply = namespace
                .query(command instanceof Command.As as ? new Query.As(as.caller(), stat) : stat)
                .reply();
        return reply instanceof Reply.Stated found ? found.stat().size() : LowDiskRules.ABSENT;
    }

    private static Duration until(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    @Override
    public CompletionStage<RevisionedReply> query(Query query, ReadMode mode, Duration timeout) {
        Read read = new Read(
                () -> namespace.shortRead(mode).areShort(List.of(query)),
                () -> namespace.shortRead(mode).of(query),
                () -> CompletableFuture.supplyAsync(() -> namespace.query(query, mode), readers));
        return recalls.read(left -> read(read, mode, left), timeout);
    }

    @Override
    public CompletionStage<RevisionedReply> query(List<Query> queries, ReadMode mode, Duration timeout) {
        Read read = new Read(
                () -> namespace.shortRead(mode).areShort(queries),
                () -> namespace.shortRead(mode).of(queries),
                () -> namespace.query(queries, mode, readers));
        return recalls.read(left -> read(read, mode, left), timeout);
    }

    /** The two ways to evaluate a read: on the calling thread if that needs no disk and little time, and on a query thread. */
    private record Read(
            BooleanSupplier isShort,
            Supplier<Optional<RevisionedReply>> atOnce,
            Supplier<CompletableFuture<RevisionedReply>> byReader) {}

    private CompletionStage<RevisionedReply> read(Read read, ReadMode mode, Duration timeout) {
        Replica<RevisionedReply> serving = replica;
        if (serving == null) {
            return recovering();
        }
        withoutEntries.increment();
        long deadline = System.nanoTime() + timeout.toNanos();
        return translated(failures.confirmed(
                () -> evaluate(serving, read, level(mode), deadline), timeout, ServiceException.Kind.UNAVAILABLE));
    }

    /** The replica's read level for a read mode. */
    static ReadLevel level(ReadMode mode) {
        return switch (mode) {
            case ReadMode.Lease _ -> new ReadLevel.Lease();
            case ReadMode.Quorum _ -> new ReadLevel.Quorum();
            case ReadMode.Bounded bounded -> new ReadLevel.Bounded(bounded.staleness());
            case ReadMode.AtLeast atLeast -> new ReadLevel.AtLeast(atLeast.revision());
            case ReadMode.Stale _ -> new ReadLevel.Stale();
            case ReadMode.Linearizable _ -> ReadLevel.DEFAULT;
        };
    }

    /**
     * Evaluates a read once the state is fresh enough, and repeats it if that no longer held at the end: a permit that
     * rests on a clock may expire while the read waits for a thread or a page.
     *
     * <p>A short read is evaluated while the permit is on its way: by the event loop itself if its rows are on the heap. That answer counts if
     * its state turns out to be fresh enough: it is a state of the log, and was current after the read began.
     */
    private CompletableFuture<RevisionedReply> evaluate(
            Replica<RevisionedReply> serving, Read read, ReadLevel level, long deadline) {
        CompletableFuture<ReadPermit> permit = serving.position(level, until(deadline));
        Context caller = Context.isOnEventLoopThread() ? Vertx.currentContext() : null;
        if (caller == null || serving.isQuarantined()) {
            return permit.thenCompose(position -> byReader(serving, read, level, deadline, position));
        }
        // After the call, and so after this thread's turn that asks for the permit.
        // Within it, a caller that reads in a loop would also nest without bound.
        CompletableFuture<Optional<RevisionedReply>> evaluated = CompletableFuture.supplyAsync(
                        read.atOnce(), task -> caller.runOnContext(later -> task.run()))
                .thenCompose(early ->
                        early.isPresent() || permit.isDone() || !read.isShort().getAsBoolean()
                                ? CompletableFuture.completedFuture(early)
                                : earlyAnswers.byReader(() -> evaluate(serving, read.byReader())))
                .thenApply(early -> early.filter(answer -> earlyAnswers.keep(answer, permit)));
        return permit.thenCompose(position -> evaluated.thenCompose(
                early -> early.isPresent() && early.get().revision() >= position.slot() && position.stillHolds()
                        ? CompletableFuture.completedFuture(early.get())
                        : byReader(serving, read, level, deadline, position)));
    }

    private CompletableFuture<RevisionedReply> byReader(
            Replica<RevisionedReply> serving, Read read, ReadLevel level, long deadline, ReadPermit position) {
        return evaluate(serving, read.byReader())
                .thenCompose(answer -> position.stillHolds()
                        ? CompletableFuture.completedFuture(answer)
                        : again(serving, read, level, deadline));
    }

    private CompletableFuture<RevisionedReply> again(
            Replica<RevisionedReply> serving, Read read, ReadLevel level, long deadline) {
        return System.nanoTime() - deadline < 0
                ? evaluate(serving, read, level, deadline)
                : CompletableFuture.failedFuture(new ServiceException(
                        ServiceException.Kind.UNAVAILABLE,
                        "the permit for this read expired before it was evaluated, and no time is left for another"
                                + " attempt"));
    }

    // On a query thread: a page fault in the store must block neither an event loop nor the apply thread.
    private CompletableFuture<RevisionedReply> evaluate(
            Replica<RevisionedReply> serving, Supplier<CompletableFuture<RevisionedReply>> read) {
        if (serving.isQuarantined()) {
            return CompletableFuture.failedFuture(new ServiceException(
                    ServiceException.Kind.UNAVAILABLE, serving.status().quarantined()));
        }
        try {
            return read.get();
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(
                    new ServiceException(ServiceException.Kind.OVERLOADED, "too many reads wait on this node"));
        }
    }

    private static CompletableFuture<RevisionedReply> recovering() {
        return CompletableFuture.failedFuture(new ServiceException(
                ServiceException.Kind.UNAVAILABLE, "this node is still reading its snapshot and log"));
    }

    private static CompletionStage<RevisionedReply> translated(CompletableFuture<RevisionedReply> stage) {
        return stage.exceptionallyCompose(failure -> CompletableFuture.failedFuture(translate(failure)));
    }

    public static Throwable translate(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof ReplicaException refused) {
            return new ServiceException(kind(refused.kind()), String.valueOf(refused.getMessage()));
        }
        if (cause instanceof DamagedStoreException) {
            return new ServiceException(
                    ServiceException.Kind.UNAVAILABLE, "the files of this node are damaged; ask another node");
        }
        return cause;
    }

    private static ServiceException.Kind kind(ReplicaException.Kind kind) {
        return switch (kind) {
            case UNAVAILABLE -> ServiceException.Kind.UNAVAILABLE;
            case OVERLOADED -> ServiceException.Kind.OVERLOADED;
            case NO_SPACE -> ServiceException.Kind.NO_SPACE;
            case OUTCOME_UNKNOWN -> ServiceException.Kind.OUTCOME_UNKNOWN;
        };
    }

    @Override
    public ChangeWatch watch(FilePath path, Runnable onChange) {
        return namespace.changes().watch(path, onChange);
    }

    @Override
    public long revision() {
        return namespace.revision();
    }

    @Override
    public long epoch() {
        Replica<RevisionedReply> serving = replica;
        return serving == null ? 1 : serving.epoch().epoch();
    }

    @Override
    public boolean mayHaveQuotas() {
        return namespace.mayHaveQuotas();
    }

    @Override
    public long accountsRevision() {
        return namespace.accountsRevision();
    }

    @Override
    public boolean hasUsers() {
        return namespace.hasUsers();
    }

    @Override
    public Limits limits() {
        return namespace.limits();
    }

    @Override
    public int featureLevel() {
        return namespace.featureLevel();
    }

    @Override
    public boolean awaitsFeatureLevel() {
        return isNew
                && namespace.featureLevel() == FeatureLevel.FIRST
                && System.nanoTime() - servedSinceNanos
                        < (commonFeatureLevel() > FeatureLevel.FIRST ? RAISE_WAIT : LEVEL_WAIT).toNanos();
    }

    // ---- clock and feature level of all members ----

    /**
     * The log clock now. At the first feature level it follows the leader's wall clock, and stands still without
     * writes.
     */
    public long clockMillis() {
        return !Feature.LOG_CLOCK.isIn(namespace.featureLevel())
                ? Math.max(namespace.logClockMillis(), System.currentTimeMillis())
                : nowMillis();
    }

    /**
     * The log clock now, as estimated by this node, but no later than a majority of the voters has reached: the
     * monotonic clock of one machine may be wrong. With reports from fewer voters, the earliest one. Ignores nodes
     * whose clock has not started.
     */
    private long nowMillis() {
        Replica<RevisionedReply> serving = replica;
        List<Long> clocks = new ArrayList<>(List.of(namespace.nowMillis()));
        if (serving == null || serving.epoch().voterCount() == 1) {
            return clocks.get(0);
        }
        EpochConfig epoch = serving.epoch();
        serving.machines().forEach((node, machine) -> {
            if (epoch.isVoter(node) && machine.clockMillis() > 0) {
                clocks.add(machine.clockMillis());
            }
        });
        return ofMajority(clocks, epoch.voterCount());
    }

    /**
     * The latest time that a majority of the voters has reached; the earliest reported time while fewer have reported.
     */
    static long ofMajority(List<Long> clocks, int voters) {
        List<Long> latestFirst = new ArrayList<>(clocks);
        latestFirst.sort(Comparator.reverseOrder());
        return latestFirst.get(Math.min(voters / 2, latestFirst.size() - 1));
    }

    /** The highest {@link FeatureLevel} that every member supports; the current one until all have reported. */
    int commonFeatureLevel() {
        Replica<RevisionedReply> serving = replica;
        if (serving == null) {
            return namespace.featureLevel();
        }
        int self = serving.meta().identity().node();
        int common = serving.epoch().members().stream()
                .filter(member -> member.node() != self)
                .map(member -> serving.machines().getOrDefault(member.node(), MachineReport.NONE))
                .mapToInt(MachineReport::featureLevel)
                .reduce(FeatureLevel.NEWEST, Math::min);
        return Math.max(FeatureLevel.isKnown(common) ? common : FeatureLevel.FIRST, namespace.featureLevel());
    }

    // ---- for the log ----

    @Override
    public MachineReport report() {
        return new MachineReport(FeatureLevel.NEWEST, namespace.nowMillis());
    }

    @Override
    public boolean isShortOfSpace() {
        return namespace.isShortOfSpace();
    }

    @Override
    public boolean hasStopped() {
        return namespace.isOverfull();
    }

    @Override
    public RevisionedReply apply(long slot, long stampMillis, byte[] command) {
        RevisionedReply reply = failures.attempt(slot, () -> namespace.apply(slot, stampMillis, command))
                .orElse(null);
        if (reply == null) {
            // The listener gets no command either: a later release might apply it.
            skip(slot, stampMillis);
            String detail =
                    "the command failed at revision " + slot + " and has changed nothing; see the log of a node";
            return new RevisionedReply(slot, new Refusal(ErrorCode.EIO, detail, null), false);
        }
        if (listener != null) {
            listener.applied(
                    stampMillis,
                    command,
                    !reply.replayed()
                            && !(reply.reply() instanceof Refusal || reply.reply() instanceof Reply.Delegated));
        }
        namespace.changes().tell(readers);
        return reply;
    }

    @Override
    public void prepare(long slot, long stampMillis, byte[] command) {
        if (!failures.isIsolatingEntry()) {
            namespace.prepare(slot, stampMillis, command);
        }
    }

    @Override
    public void skip(long slot, long stampMillis) {
        namespace.advance(slot, stampMillis);
        if (listener != null) {
            listener.applied(stampMillis, new byte[0], false);
        }
        namespace.changes().tell(readers);
    }

    @Override
    public long appliedSlot() {
        return namespace.revision();
    }

    @Override
    public long failedSlot() {
        return failures.revision();
    }

    @Override
    public long doubtedFrom() {
        return failures.doubtedFrom();
    }

    @Override
    public void foundWrong() {
        suspicion.foundWrong();
    }

    @Override
    public void rebuilt() {
        failures.rebuilt();
    }

    @Override
    public Hash128 digest() {
        Digest digest = namespace.digest().digest();
        return new Hash128(digest.high(), digest.low());
    }

    @Override
    public Optional<KeptStates> keeps() {
        return Optional.of(new KeptNamespaces(namespace, this::replaced));
    }

    @Override
    public Frozen freeze() {
        return new FrozenNamespace(namespace.state());
    }

    @Override
    public void load(InputStream snapshot) throws IOException {
        namespace.loadSnapshot(snapshot);
        replaced();
    }

    /** The agreement that ends a doubt from now on is about the new state, and says nothing of the entries that led to the old one. */
    private void replaced() {
        long suspectFrom = suspicion.isWrong() ? 0 : failures.doubtedFrom();
        if (listener != null && suspectFrom != Long.MAX_VALUE) {
            listener.retracted(suspectFrom);
        }
        namespace.changes().tell(readers);
    }

    private record FrozenNamespace(NamespaceState state) implements Frozen {
        @Override
        public long slot() {
            return state.revision();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            Namespace.writeSnapshot(state, out);
        }

        @Override
        public InputStream open() {
            return SnapshotWriter.open(state);
        }

        @Override
        public void close() {
            // Nothing to release.
        }
    }
}
