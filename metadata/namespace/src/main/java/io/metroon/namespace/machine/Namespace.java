package io.metroon.namespace.machine;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.account.Accounts;
import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.delegation.DelegationHandler;
import io.metroon.namespace.dump.DamagedSnapshotException;
import io.metroon.namespace.dump.SnapshotReader;
import io.metroon.namespace.dump.SnapshotWriter;
import io.metroon.namespace.extent.ChunkListener;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.extent.DeadChunks;
import io.metroon.namespace.extent.ExtentKey;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.idempotency.IdempotencyTable;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.lock.LockView;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.model.version.VersionTotals;
import io.metroon.namespace.object.Uploads;
import io.metroon.namespace.query.Queries;
import io.metroon.namespace.query.QueryBatch;
import io.metroon.namespace.query.ShortRead;
import io.metroon.namespace.restore.Restores;
import io.metroon.namespace.run.Lookahead;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.CopyOnWrite;
import io.metroon.namespace.snapshot.NewNames;
import io.metroon.namespace.snapshot.PreimageSum;
import io.metroon.namespace.snapshot.Schedules;
import io.metroon.namespace.snapshot.Snapshots;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.SavedState;
import io.metroon.namespace.store.StateDigest;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.trash.TrashView;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.PathBoundsKeeper;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.tree.UsageCounter;
import io.metroon.namespace.usage.Standings;
import io.metroon.namespace.usage.SumKeeper;
import io.metroon.namespace.usage.UpgradeHold;
import io.metroon.namespace.version.PathHistory;
import io.metroon.namespace.version.VersionExpiry;
import io.metroon.namespace.version.VersionKeeper;
import io.metroon.namespace.version.VersionStore;
import io.metroon.namespace.version.Versions;
import io.metroon.namespace.watch.ChangeFeed;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.DoubleSummaryStatistics;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of the file namespace: applies log entries in order and answers queries. Its state
 * depends only on the entries: inode numbers, times and expiry come from them. Two namespaces that applied the same
 * entries, or loaded a snapshot of them, have equal digests.
 *
 * <p>Threads: call {@link #apply}, {@link #prepare}, {@link #advance}, {@link #loadSnapshot}, {@link #close} and what says so from one
 * thread, the apply thread. All other methods are thread-safe, never wait, and see only the state between entries.
 *
 * <p>Errors: an invalid request gets a {@link Refusal}, an ordinary reply that is equal on every replica. A
 * {@link CommandFailedException} leaves the namespace as it was. Any other exception from a method of the apply thread means a failed disk
 * or an entry of a newer release: don't use the namespace any further.
 */
public final class Namespace implements AutoCloseable {
    private final NamespaceStore store;
    private final Limits limits;
    private final Rows rows;
    private final Tree tree;
    private final CopyOnWrite copyOnWrite;
    private final SumKeeper sums;
    private final DelegationHandler delegations;
    private final IdempotencyTable keys;
    private final CommandHandler commands;
    private final LogClock clock;
    private final Queries reads;
    private final ChangeFeed changes;
    private volatile NamespaceState state;
    private final UnpublishedChunks unpublishedChunks = new UnpublishedChunks();
    private ChunkListener chunks = ChunkListener.NONE;

    /** The entry that is executed and not published. Whatever else saves the rows must first {@link #dropPrepared drop} it. */
    private @Nullable Prepared prepared;

    /** Whether the handlers and observers still remember a prepared entry that was dropped. */
    private boolean needsReset;

    private record Prepared(
            long revision, long stampMillis, byte[] command, CommandCodec.Request request, RevisionedReply answer) {
        boolean is(long otherRevision, long otherStampMillis, byte[] otherCommand) {
            return revision == otherRevision && stampMillis == otherStampMillis && Arrays.equals(command, otherCommand);
        }
    }

    /** A namespace on an empty or sealed store, with the machine's monotonic clock. */
    public Namespace(NamespaceStore store, Limits limits) {
        this(store, limits, System::nanoTime);
    }

    /**
     * A namespace on an empty or sealed store.
     *
     * @param nanoTime monotonic clock in nanoseconds, for the life of cursors and for {@link #nowMillis}
     */
    public Namespace(NamespaceStore store, Limits limits, LongSupplier nanoTime) {
        this.store = store;
        this.limits = limits;
        rows = new Rows(store);
        tree = new Tree(rows, limits, this::overlay);
        copyOnWrite = new CopyOnWrite(tree);
        keys = new IdempotencyTable(rows, limits, tree::clockMillis);
        sums = new SumKeeper(tree);
        changes = new ChangeFeed(tree);
        delegations = new DelegationHandler(tree, changes::nudge);
        PathHistory history = new PathHistory(tree, new VersionStore(tree, sums));
        VersionKeeper versions = new VersionKeeper(tree, sums, history);
        commands = new CommandHandler(tree, copyOnWrite, sums, keys, delegations, history, versions);
        clock = new LogClock(nanoTime);

        tree.observe(
                versions,
                copyOnWrite,
                new NewNames(rows, copyOnWrite),
                new PathBoundsKeeper(tree),
                new UsageCounter(rows),
                new Uploads.Returns(tree),
                sums,
                sums.hidden(),
                delegations,
                changes.observer());
        tree.extents().listen(unpublishedChunks);
        reads = new Queries(limits, changes, history.store()::knownTops, this::clockMillis, nanoTime);
        state = store.publish(store.reopened().map(this::resume).orElseGet(this::format));
        changes.reset(state.revision());
    }

    /** A restore needs a snapshot, so most clusters pay no lookup. */
    private Overlay overlay() {
        return copyOnWrite.count() == 0 ? Overlay.NONE : Restores.of(rows);
    }

    private StateHeader format() {
        rows.reset(StateHeader.EMPTY);
        commands.accounts().reset();
        tree.reset();
        tree.format();
        return new StateHeader(0, 0, rows.counters(), rows.digest());
    }

    private StateHeader resume(StateHeader stored) {
        reset(stored);
        clock.read(stored.logClockMillis());
        return stored;
    }

    /** Forgets all that is derived from the rows, which are those of this header again. */
    private void reset(StateHeader stored) {
        rows.reset(stored);
        // Refuses a restore that this release can't finish.
        Restores.of(rows);
        keys.reset();
        commands.accounts().reset();
        tree.reset();
        changes.dropNudges();
        unpublishedChunks.clear();
        needsReset = false;
    }

    /**
     * Applies the next log entry.
     *
     * @param revision its log slot, greater than that of every earlier entry
     * @param stampMillis its time stamp, in milliseconds since 1970
     * @param command encoded by {@link CommandCodec#encode}
     * @return the reply and its revision, which is an earlier one if an idempotency key replays it
     * @throws CommandFailedException if the rules threw; the entry is then not applied
     */
    public RevisionedReply apply(long revision, long stampMillis, byte[] command) {
        Prepared ahead = prepared;
        if (ahead != null && ahead.is(revision, stampMillis, command)) {
            prepared = null;
            return finish(ahead.request(), ahead.answer());
        }
        takeBack();
        CommandCodec.Request request;
        try {
            request = decode(command);
        } catch (RefusedException unknown) {
            advance(revision, stampMillis);
            return new RevisionedReply(revision, Refusal.of(unknown), false);
        }
        return finish(request, execute(revision, stampMillis, request));
    }

    /**
     * Executes an entry that will probably be the next, and publishes nothing. If it is, {@link #apply} only has to publish it. Otherwise
     * its changes are taken back, which costs as much as reading the list of snapshots again. Fails as {@link #apply} does, but only by
     * the disk.
     */
    public void prepare(long revision, long stampMillis, byte[] command) {
        takeBack();
        try {
            CommandCodec.Request request = decode(command);
            if (isHiddenUntilPublished(request.command())) {
                prepared =
                        new Prepared(revision, stampMillis, command, request, execute(revision, stampMillis, request));
            }
        } catch (RefusedException | CommandFailedException leftToApply) {
            // Nothing has changed.
        }
    }

    /**
     * The operations that a batch can have, for which clients wait most often. Other commands change what readers ask beside their state, such as
     * {@link #hasUsers}.
     */
    private static boolean isHiddenUntilPublished(Command command) {
        return switch (command) {
            case Command.As as -> isHiddenUntilPublished(as.command());
            case Command.Guarded guarded -> isHiddenUntilPublished(guarded.command());
            case Command.Transaction transaction ->
                transaction.commands().stream().allMatch(Operation.class::isInstance);
            default -> command instanceof Operation || command instanceof Command.Batch;
        };
    }

    /** Reads no row, so it works on a damaged disk too. */
    private void dropPrepared() {
        if (prepared != null) {
            prepared = null;
            store.discard();
            needsReset = true;
        }
    }

    /** Precedes the execution of an entry. */
    private void takeBack() {
        dropPrepared();
        if (needsReset) {
            reset(state.head());
        }
    }

    private CommandCodec.Request decode(byte[] command) {
        CommandCodec.Request request = CommandCodec.decode(command);
        // As a release that supports only the level in force refuses it.
        if (request.command().featureLevel() > featureLevel()) {
            throw Checks.invalid(
                    "this command needs feature level " + request.command().featureLevel());
        }
        return request;
    }

    private RevisionedReply finish(CommandCodec.Request request, RevisionedReply answer) {
        // At the first level the stamp moves the clock, also for the entry that raises the level.
        boolean tellsTime = request.clockMillis() > 0 || !Feature.LOG_CLOCK.isIn(featureLevel());
        publish();
        if (tellsTime) {
            clock.read(logClockMillis());
        }
        return answer;
    }

    /** Whether the store can't write a file, for which commands will wait. On any thread. */
    public boolean isShortOfSpace() {
        return !store.shortage().isEmpty();
    }

    /** Lets a command go on although its rows can't be written, so that a node with a full disk can stop. On any thread. */
    public void stopWaitingForSpace() {
        store.stopWaiting();
    }

    /** Whether a command has {@linkplain #stopWaitingForSpace gone on without space}. Apply no further one then. Apply thread. */
    public boolean isOverfull() {
        return store.isOverfull();
    }

    private RevisionedReply execute(long revision, long stampMillis, CommandCodec.Request request) {
        // Raising the feature level writes no rows. So an empty cluster needn't reserve space in each table for it.
        if (!(request.command() instanceof Command.RaiseLevel)) {
            store.awaitRoom();
        }
        begin(revision, stampMillis, clockAt(stampMillis, request));
        try {
            RevisionedReply answer = commands.execute(request.command(), request.key());
            sums.flush();
            return answer;
        } catch (UncheckedIOException | UnknownFormatException ofThisNode) {
            throw ofThisNode;
        } catch (RuntimeException e) {
            store.discard();
            reset(state.head());
            throw new CommandFailedException(revision, e);
        }
    }

    /** Applies a log entry without a command: advances the revision and, at the first feature level, the log clock. */
    public void advance(long revision, long stampMillis) {
        takeBack();
        begin(revision, stampMillis, clockAt(stampMillis, null));
        publish();
    }

    private long clockAt(long stampMillis, CommandCodec.@Nullable Request request) {
        if (!rows.has(Feature.LOG_CLOCK)) {
            boolean catchUp = request != null && request.command() instanceof Command.Reclaim;
            return LogClock.after(logClockMillis(), stampMillis, catchUp);
        }
        return Math.max(logClockMillis(), request == null ? 0 : request.clockMillis());
    }

    private void begin(long revision, long stampMillis, long clockMillis) {
        if (revision <= revision()) {
            throw new IllegalStateException("entry " + revision + " after entry " + revision());
        }
        rows.begin(revision);
        tree.begin(stampMillis, clockMillis);
    }

    private void publish() {
        // First the changes: a reader of the new state may ask for all changes up to its revision.
        changes.add(rows.revision());
        unpublishedChunks.passTo(chunks);
        state = store.publish(new StateHeader(rows.revision(), tree.clockMillis(), rows.counters(), rows.digest()));
        chunks.applied(state.revision());
        changes.published();
    }

    /**
     * Answers a query from the current state, or with a cursor from the state in which the listing started. Runs on the
     * caller's thread.
     */
    public RevisionedReply query(Query query) {
        return query(query, state);
    }

    /**
     * The same for a read at a level.
     *
     * @throws DelegatedException if it must wait for delegations
     */
    public RevisionedReply query(Query query, ReadMode mode) {
        return query(query, mode.recalls(), state);
    }

    /** Answers several queries from the current state, on the caller's thread. */
    public RevisionedReply query(List<Query> queries) {
        return query(queries, new ReadMode.Stale());
    }

    /** The same for a read at a level. */
    public RevisionedReply query(List<Query> queries, ReadMode mode) {
        Deque<Runnable> turns = new ArrayDeque<>();
        CompletableFuture<RevisionedReply> done = query(queries, mode, turns::add);
        while (!turns.isEmpty()) {
            turns.remove().run();
        }
        return done.join();
    }

    /**
     * Answers several queries from the current state, in turns of a few milliseconds.
     *
     * @throws RejectedExecutionException if the executor rejects the first turn
     */
    public CompletableFuture<RevisionedReply> query(List<Query> queries, ReadMode mode, Executor executor) {
        NamespaceState now = state;
        QueryBatch batch = new QueryBatch(
                queries, query -> query(query, mode.recalls(), now).reply(), now.revision(), executor);
        executor.execute(batch);
        return batch.done();
    }

    /** Tries reads at a level on the current state, for a thread that must not wait. */
    public ShortRead shortRead(ReadMode mode) {
        return new ShortRead(state, changes(), (query, at) -> query(query, mode.recalls(), at));
    }

    /** Answers a query from a state. With a cursor, that of the listing counts instead. */
    public RevisionedReply query(Query query, NamespaceState at) {
        return query(query, false, at);
    }

    private RevisionedReply query(Query query, boolean recalls, NamespaceState at) {
        return query instanceof Query.As as
                ? query(as.query(), as.caller(), recalls, at)
                : query(query, null, recalls, at);
    }

    private RevisionedReply query(Query query, @Nullable Caller caller, boolean recalls, NamespaceState at) {
        try {
            Principal principal = admit(query, caller, at);
            if (recalls && delegations.mayExistAt(at.revision())) {
                reads.checkDelegations(query, principal, at);
            }
            return reads.answer(query, principal, at);
        } catch (RefusedException e) {
            return new RevisionedReply(at.revision(), Refusal.of(e), false);
        }
    }

    private Principal admit(Query query, @Nullable Caller caller, NamespaceState at) {
        // Read after the state: if that has users, this says so.
        boolean open = !hasUsers() || (query instanceof Query.Account account && account.isOfSystem());
        return open ? new Principal(caller, null) : new Accounts(at.view()).admit(caller, clockMillis(at));
    }

    /** The log clock now: it moves only with commands, but tokens expire also while there are none. */
    private long clockMillis(NamespaceState at) {
        return Math.max(at.head().logClockMillis(), nowMillis());
    }

    /** Whether the current state has users, so that every request needs a caller. */
    public boolean hasUsers() {
        return commands.accounts().any();
    }

    /** See {@code NamespaceService.accountsRevision}. */
    public long accountsRevision() {
        // The state first: a change that it has is then known here.
        long published = revision();
        return Math.min(published, commands.accounts().changedRevision());
    }

    /** False only if the current state has no quota. Reads no row. */
    public boolean mayHaveQuotas() {
        return sums.mayHaveQuotas();
    }

    /** The newest changes, and who waits for more. */
    public ChangeFeed changes() {
        return changes;
    }

    /** The state after the last applied entry. */
    public NamespaceState state() {
        return state;
    }

    /** The last applied log slot; 0 before the first. */
    public long revision() {
        return state.revision();
    }

    /** The log clock at the last applied entry, in milliseconds since 1970. Never goes back. Keys and locks expire by it. */
    public long logClockMillis() {
        return state.head().logClockMillis();
    }

    /**
     * The current time of the log clock: its value at the last entry plus the time since on this node. Commands carry
     * it to all replicas.
     */
    public long nowMillis() {
        return clock.nowMillis();
    }

    /** The {@link FeatureLevel} in force. */
    public int featureLevel() {
        return state.head().counters().level();
    }

    /** The digest of the current state, with its revision. */
    public StateDigest digest() {
        return state.digest();
    }

    /** What snapshots, the trash and readers keep of the past. Reads two rows. */
    public Retained retained() {
        View view = state.view();
        PreimageSum preimages = PreimageSum.of(view);
        TrashView.Sum trash = new TrashView(view).total();
        return new Retained(
                copyOnWrite.count(),
                preimages.entries(),
                preimages.bytes(),
                trash.items(),
                trash.usage().entries(),
                trash.usage().bytes(),
                reads.pins());
    }

    /** How many snapshots are locked at a time of the wall clock. Reads a row for each snapshot. */
    public long lockedSnapshots(long wallMillis) {
        NamespaceState now = state;
        return new Snapshots(now.view())
                .locked(wallMillis, clockMillis(now)).values().stream()
                        .mapToLong(Set::size)
                        .sum();
    }

    /** What old versions take. Reads a row for each directory that keeps any. */
    public VersionTotals versions() {
        return new Versions(new TreeView(state.view())).totals();
    }

    /** Whether the current state has an {@link UpgradeHold}. Reads a row. */
    public boolean isUpgradeHeld() {
        return UpgradeHold.isIn(state.view());
    }

    /** How full the quotas are, as {@link Standings#fullness} tells. Reads a few rows for each. */
    public DoubleSummaryStatistics quotas() {
        return Standings.fullness(state.view());
    }

    /** The usage of the current state, with the trash. */
    public Usage usage() {
        return state.head().counters().usage().capped();
    }

    /** The limits in force. */
    public Limits limits() {
        return limits;
    }

    /**
     * Whether a {@link Command.Reclaim} would do something at a given time: free a deleted subtree or snapshot, or expired keys, locks,
     * leases or contents, or store the time for the sake of a token. The log clock itself may be behind, since it moves only with commands.
     *
     * @param nowMillis the time, from {@link #nowMillis}
     * @param retentionMillis the retention of the command
     */
    public boolean hasReclaimable(long nowMillis, long retentionMillis) {
        View view = state.view();
        Restores restores = Restores.of(view);
        return ReclaimHandler.firstDetached(restores).isPresent()
                || IdempotencyTable.hasExpired(view, nowMillis)
                || Uploads.isAnyExpired(view, nowMillis)
                || LockView.firstExpired(view, nowMillis) != null
                || new Leases(view).hasWork(nowMillis)
                || Standings.isCounting(view)
                || VersionExpiry.firstDue(view, nowMillis) != 0
                || new TrashView(view)
                        .hasWork(nowMillis, featureLevel(), restores.unwritten().isEmpty())
                || Snapshots.firstDeleted(view).isPresent()
                || Extents.hasReclaimable(view, nowMillis, retentionMillis)
                || new Accounts(view).isClockDue(logClockMillis(), nowMillis);
    }

    /**
     * Whether a {@link Command.Reclaim} would take a snapshot for a schedule.
     *
     * @param nowMillis the time, from {@link #nowMillis}
     * @param stampMillis the time stamp that its entry would get
     */
    public boolean hasDueSnapshot(long nowMillis, long stampMillis) {
        return new Schedules(state.view()).firstDue(Schedules.nowMillis(featureLevel(), nowMillis, stampMillis))
                != null;
    }

    /** What the last entry has read and written. Apply thread. */
    Budget spent() {
        return rows.spent();
    }

    /** Whether a restore waits for {@link Command.Reclaim#restores} to write its rows. */
    public boolean isRestoring() {
        return Restores.of(state.view()).isPending();
    }

    /** Sets who is told of chunks. Call it before the first entry is applied. */
    public void listen(ChunkListener listener) {
        chunks = listener;
        listener.replaced(revision());
    }

    /** Whether a file, retained content or an upload uses a chunk in the current state. */
    public boolean holds(Chunk chunk) {
        return state.view().contains(new ExtentKey.References(chunk));
    }

    /**
     * Whether a chunk can be deleted: see {@link DeadChunks}. No later state uses it.
     */
    public boolean isGarbage(Chunk chunk) {
        NamespaceState now = state;
        return DeadChunks.isGarbage(now.view(), chunk, now.head().logClockMillis());
    }

    /** Whether a chunk is in use, or dead and still listed. */
    public boolean knows(Chunk chunk) {
        return DeadChunks.isKnown(state.view(), chunk);
    }

    /** The bucket that the state of a snapshot names. */
    public static Optional<ContentChange.UseBucket> bucketIn(InputStream snapshot) throws IOException {
        return ChunkSpace.bucketIn(new SnapshotReader(snapshot).rows(Table.SPACE));
    }

    /**
     * The chunks in use in the current state, in order of hash and deadline.
     *
     * @param after return only chunks after this one
     * @param chunksMax the most chunks to return
     */
    public List<Chunk> held(Chunk after, int chunksMax) {
        return Extents.held(state.view(), after, chunksMax);
    }

    /** See {@link Extents#namedAlike}. */
    public List<Chunk> namedAlike(Chunk chunk, long revision) {
        return Extents.namedAlike(state.view(), chunk, revision);
    }

    /**
     * Writes a snapshot of a state, in the format of {@link SnapshotWriter}. Runs concurrently with the apply thread.
     *
     * @throws IOException if writing fails
     * @throws java.io.UncheckedIOException if the rows don't match the state's digest: the store is damaged
     */
    public static void writeSnapshot(NamespaceState state, OutputStream out) throws IOException {
        new SnapshotWriter(state, out).write();
    }

    /**
     * The chunks in use in the state of a snapshot, in order of hash and deadline. Reads the stream lazily, so its
     * errors are {@link java.io.UncheckedIOException}s. The caller closes the stream.
     *
     * @throws DamagedSnapshotException if the snapshot is damaged before the chunks
     */
    public static Iterator<Chunk> heldIn(InputStream snapshot) throws IOException {
        Iterator<Row> rows = new SnapshotReader(snapshot).rows(Table.CHUNK);
        return new Lookahead<>() {
            @Override
            protected @Nullable Chunk advance() {
                return rows.hasNext() ? Extents.heldChunk(rows.next()) : null;
            }
        };
    }

    /**
     * Checks a snapshot as {@link #loadSnapshot} does, without loading it.
     *
     * @return the header of its state
     * @throws DamagedSnapshotException if it is damaged or its state inconsistent
     */
    public static StateHeader checkSnapshot(InputStream in) throws IOException {
        return new SnapshotReader(in).check(new StateCheck());
    }

    /**
     * Replaces the state by that of a snapshot. All cursors become stale. After an error the state is empty, at
     * revision 0, and another snapshot can be loaded.
     *
     * @throws IOException if reading fails
     * @throws DamagedSnapshotException if the snapshot is damaged
     */
    public void loadSnapshot(InputStream in) throws IOException {
        boolean whole = false;
        try {
            clear();
            state = store.publish(resume(new SnapshotReader(in).load(store, new StateCheck())));
            whole = true;
        } finally {
            if (!whole) {
                clear();
                state = store.publish(format());
            }
            changes.reset(state.revision());
            chunks.replaced(state.revision());
        }
    }

    private void clear() {
        dropPrepared();
        reads.clear();
        store.clear();
    }

    // ---- checkpoints ----

    /** The metadata of the checkpoint from which this namespace started; empty if there is none. */
    public byte[] metadata() {
        return store.note();
    }

    /** Sets the source of the metadata of checkpoints; it is called on the apply thread. */
    public void metadataFrom(Supplier<byte[]> source) {
        store.noteWith(source);
    }

    /** Writes a checkpoint of the state after the last entry; see {@link NamespaceStore#keep}. Apply thread. */
    public CompletableFuture<Void> checkpoint() {
        dropPrepared();
        return store.keep();
    }

    /** The checkpoints, newest first. */
    public List<SavedState> checkpoints() {
        return store.kept();
    }

    /** Forgets the checkpoints at other revisions. */
    public void retain(LongPredicate revisions) {
        store.retain(revisions);
    }

    /** Returns to a checkpoint. All cursors become stale. Apply thread. */
    public void restore(SavedState checkpoint) {
        continueAt(store.restore(checkpoint));
    }

    private void continueAt(StateHeader head) {
        dropPrepared();
        reads.clear();
        // First the changes, or a reader of the new state would miss the gap.
        changes.reset(head.revision());
        state = store.publish(resume(head));
        chunks.replaced(state.revision());
    }

    /** Checks a snapshot and writes it beside the state, which stays in use; on any thread. The result is installed or discarded. */
    public SavedState receive(byte[] metadata, InputStream snapshot) throws IOException {
        return new SnapshotReader(snapshot).receive(store, metadata, new StateCheck());
    }

    /** Replaces the state and all checkpoints by a received state, durably. */
    public void install(SavedState received) {
        continueAt(store.install(received));
    }

    /** Deletes a received state; on any thread. */
    public void discard(SavedState received) {
        store.deleteAside(received.newestFirst());
    }

    /** Closes the store without saving the newest changes, as a crash would. Call nothing afterwards. */
    public void closeUnsaved() {
        store.close();
    }

    /**
     * Deletes the state, but not the checkpoints, and closes the store, because the state may be wrong. Call nothing
     * afterwards.
     */
    public void abandon() {
        store.abandon();
    }

    /**
     * Makes the state durable and closes the store, so that it opens again at this revision. Call nothing afterwards.
     */
    @Override
    public void close() {
        reads.clear();
        dropPrepared();
        store.seal();
    }
}
