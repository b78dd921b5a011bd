package io.metroon.namespace.machine;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.account.AccountHandler;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.delegation.DelegatedException;
import io.metroon.namespace.delegation.DelegationHandler;
import io.metroon.namespace.idempotency.IdempotencyTable;
import io.metroon.namespace.lock.LockHandler;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.lock.LockTable;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.object.ImplicitParents;
import io.metroon.namespace.object.ObjectHandler;
import io.metroon.namespace.operation.ContentHandler;
import io.metroon.namespace.operation.CopyHandler;
import io.metroon.namespace.operation.CreateHandler;
import io.metroon.namespace.operation.DeleteHandler;
import io.metroon.namespace.operation.LeaseHandler;
import io.metroon.namespace.operation.RenameHandler;
import io.metroon.namespace.operation.SetAttributesHandler;
import io.metroon.namespace.restore.RestoreHandler;
import io.metroon.namespace.restore.VersionRestore;
import io.metroon.namespace.snapshot.CopyOnWrite;
import io.metroon.namespace.snapshot.PreimageReclaimer;
import io.metroon.namespace.snapshot.SnapshotHandler;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.trash.TrashHandler;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.QuotaHandler;
import io.metroon.namespace.usage.SumKeeper;
import io.metroon.namespace.version.PathHistory;
import io.metroon.namespace.version.VersionExpiry;
import io.metroon.namespace.version.VersionHandler;
import io.metroon.namespace.version.VersionKeeper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes commands atomically: a refusal rolls back the changes made before it. Apply thread only. */
final class CommandHandler implements Command.Handler<Reply> {
    private final Rows rows;
    private final Tree tree;
    private final IdempotencyTable keys;

    private final ReclaimHandler reclaim;
    private final LockHandler lock;

    private final LockRules lockRules;
    private final AccountHandler accounts;
    private final SnapshotHandler snapshots;
    private final TrashHandler trash;

    private final RestoreHandler restores;
    private final CopyOnWrite copyOnWrite;
    private final LeaseHandler leases;
    private final SumKeeper sums;
    private final PathHistory history;
    private final VersionKeeper keeper;
    private final DelegationHandler delegations;

    CommandHandler(
            Tree tree,
            CopyOnWrite copyOnWrite,
            SumKeeper sums,
            IdempotencyTable keys,
            DelegationHandler delegations,
            PathHistory history,
            VersionKeeper keeper) {
        this.history = history;
        this.keeper = keeper;
        this.delegations = delegations;
        this.sums = sums;
        this.tree = tree;
        this.copyOnWrite = copyOnWrite;
        this.keys = keys;
        rows = tree.rows();
        LockTable locks = new LockTable(tree);
        lockRules = new LockRules(tree, locks);
        accounts = new AccountHandler(tree);
        snapshots = new SnapshotHandler(tree, copyOnWrite);
        restores = new RestoreHandler(
                tree, snapshots, copyOnWrite, lockRules, new QuotaHandler(tree, sums), this::freeNow);
        trash = new TrashHandler(tree, lockRules, sums);

        lock = new LockHandler(tree, locks, new CreateHandler(tree, lockRules)::makeFile);
        leases = new LeaseHandler(tree, lockRules, delegations);
        reclaim = new ReclaimHandler(
                tree,
                keys,
                locks,
                leases,
                sums,
                snapshots,
                restores,
                trash,
                new PreimageReclaimer(rows, copyOnWrite, tree.extents()),
                new VersionExpiry(tree, history.store()));
    }

    /** Executes the command of a log entry with the rights of its caller, once for each idempotency key. */
    RevisionedReply execute(Command command, @Nullable IdempotencyKey key) {
        try {
            tree.serve(accounts.admit(command));
            return decide(command instanceof Command.As as ? as.command() : command, key);
        } catch (RefusedException notAdmitted) {
            return new RevisionedReply(rows.revision(), Refusal.of(notAdmitted), false);
        } catch (DelegatedException stopped) {
            return new RevisionedReply(rows.revision(), new Reply.Delegated(stopped.recall()), false);
        } finally {
            tree.serve(Principal.SYSTEM);
        }
    }

    /** The users. */
    AccountHandler accounts() {
        return accounts;
    }

    /** Executes a command of the current caller, once for each idempotency key. */
    RevisionedReply decide(Command command, @Nullable IdempotencyKey key) {
        if (key == null) {
            return new RevisionedReply(rows.revision(), decide(command), false);
        }
        try {
            // Which rows the table of keys reads depends on what this replica has read before.
            return new Replays(tree)
                    .checked(rows.counted(false, () -> keys.once(ofCaller(key), () -> decide(command))));
        } catch (RefusedException e) {
            return new RevisionedReply(rows.revision(), Refusal.of(e), false);
        }
    }

    /** Users can't use each other's keys, whatever the sender says. An ordinary user has one share, from however many addresses. */
    private IdempotencyKey ofCaller(IdempotencyKey key) {
        boolean byUser = tree.has(Feature.SHARES)
                && accounts.any()
                && !tree.permissions().isSuperuser();
        String client = byUser ? "/" + tree.permissions().user() : key.client();
        return tree.permissions().caller() == null
                ? key
                : new IdempotencyKey(tree.permissions().user(), key.key(), key.fingerprint(), client);
    }

    private Reply decide(Command command) {
        tree.savepoint();
        try {
            return endsByItself(command)
                    ? rows.counted(true, () -> run(command))
                    : rows.within(Budget.COMMAND, () -> {
                        Reply reply = run(command);
                        sums.requireWithinQuotas();
                        return reply;
                    });
        } catch (RefusedException e) {
            tree.rollback();
            return Refusal.of(e);
        } catch (OverBudgetException e) {
            tree.rollback();
            return overBudget();
        } catch (DelegatedException e) {
            // It passes the table of keys, which must not store it.
            tree.rollback();
            throw e;
        }
    }

    private Reply run(Command command) {
        Reply reply = delegations.execute(command, this);
        history.flush();
        return reply;
    }

    /** Whether a command has parts, and stops between two once its entry has done enough; or happens only once. */
    private static boolean endsByItself(Command command) {
        Command bare = command instanceof Command.Guarded guarded ? guarded.command() : command;
        return bare instanceof Command.Batch || bare instanceof Command.Reclaim || bare instanceof Command.RaiseLevel;
    }

    @Override
    public Reply handle(Command.Create command) {
        return new CreateHandler(tree, lockRules).handle(command);
    }

    @Override
    public Reply handle(Command.PutContent command) {
        return new ContentHandler(tree, lockRules).handle(command);
    }

    @Override
    public Reply handle(Command.SetAttributes command) {
        return new SetAttributesHandler(tree, lockRules).handle(command);
    }

    @Override
    public Reply handle(Command.Delete command) {
        return deletes().handle(command);
    }

    private DeleteHandler deletes() {
        return new DeleteHandler(tree, lockRules, copyOnWrite, keeper, trash, this::freeNow);
    }

    private void freeNow(long directory) {
        reclaim.freeNow(directory);
    }

    private ObjectHandler objects() {
        return new ObjectHandler(tree, lockRules, deletes(), history);
    }

    @Override
    public Reply handle(Command.Rename command) {
        return new RenameHandler(tree, lockRules, copyOnWrite, trash, this::freeNow).handle(command);
    }

    @Override
    public Reply handle(Command.Batch command) {
        return new BatchHandler(tree, this, delegations).handle(command);
    }

    @Override
    public Reply handle(Command.Reclaim command) {
        return reclaim.handle(
                command,
                () -> objects().uploads().expire(abort -> delegations.execute(new Command.OnObjects(abort), this)));
    }

    @Override
    public Reply handle(Command.Lock command) {
        return lock.handle(command);
    }

    @Override
    public Reply handle(Command.RefreshLock command) {
        return lock.handle(command);
    }

    @Override
    public Reply handle(Command.Unlock command) {
        return lock.handle(command);
    }

    @Override
    public Reply handle(Command.Copy command) {
        return new CopyHandler(tree, lockRules).handle(command);
    }

    @Override
    public Reply handle(Command.Link command) {
        return new CreateHandler(tree, lockRules).handle(command);
    }

    @Override
    public Reply handle(Command.Write command) {
        return new ContentHandler(tree, lockRules).handle(command);
    }

    @Override
    public Reply handle(Command.Lease command) {
        return leases.handle(command.change());
    }

    @Override
    public Reply handle(Command.Content command) {
        return new ContentHandler(tree, lockRules).handle(command.change());
    }

    @Override
    public Reply handle(Command.SetQuota command) {
        return new QuotaHandler(tree, sums).handle(command);
    }

    @Override
    public Reply handle(Command.Guarded command) {
        rows.within(Budget.COMMAND, () -> {
            lockRules.hold(command.guard());
            return command;
        });
        try {
            return delegations.execute(command.command(), this);
        } finally {
            lockRules.release();
        }
    }

    /** A refusal of one command rolls back all: the savepoint is before the first. */
    @Override
    public Reply handle(Command.Transaction transaction) {
        requireTransaction(transaction, tree.limits());
        if (DelegationHandler.stamp(transaction.commands().get(0)) != null) {
            delegations.executeStamped(transaction.commands(), this);
            return new Reply.Results(
                    Collections.nCopies(transaction.commands().size(), new Reply.Result(new Reply.Done(), false)));
        }
        List<Reply.Result> results = new ArrayList<>(transaction.commands().size());
        long replyBytes = 0;
        for (Command command : transaction.commands()) {
            Reply reply = delegations.execute(command, this);
            replyBytes += ReplyCodec.bytes(reply, tree.level());
            requireReplyFits(replyBytes);
            results.add(new Reply.Result(reply, false));
        }
        return new Reply.Results(results);
    }

    @Override
    public Reply handle(Command.RaiseLevel command) {
        int level = FeatureLevel.requireKnown(command.level());
        boolean indexed = tree.has(Feature.INDEXES);
        boolean summed = tree.has(Feature.QUOTAS);
        boolean posix = tree.has(Feature.POSIX);
        boolean countedOnce = tree.has(Feature.LINKED_FILES);
        rows.count(rows.counters().withLevel(Math.max(level, tree.level())));
        if (!indexed && tree.has(Feature.INDEXES)) {
            copyOnWrite.buildIndex();
            accounts.buildIndex();
        }
        if (!posix && tree.has(Feature.POSIX)) {
            tree.annotate(tree.directory(TreeView.ROOT), root -> root.nlink = tree.countLinks(TreeView.ROOT));
        }
        if (!summed && tree.has(Feature.QUOTAS)) {
            sums.beginCounting(tree.limits().batchItemsMax());
        }
        if (!countedOnce && tree.has(Feature.LINKED_FILES)) {
            sums.beginCountingLinks(tree.limits().batchItemsMax());
        }
        return new Reply.Done();
    }

    @Override
    public Reply handle(Command.Account command) {
        Reply reply = command.change().dispatch(accounts);
        if (tree.has(Feature.OBJECTS) && command.change() instanceof AccountChange.CreateToken token) {
            new ImplicitParents(tree).keep(token.path());
        }
        return reply;
    }

    @Override
    public Reply handle(Command.Snapshot command) {
        SnapshotChange change = command.change();
        return switch (change) {
            case SnapshotChange.Create create -> snapshots.handle(create);
            case SnapshotChange.Alter alter -> snapshots.handle(alter);
            case SnapshotChange.Delete delete -> snapshots.handle(delete);
            case SnapshotChange.Schedule schedule -> snapshots.handle(schedule);
            case SnapshotChange.Rollback rollback -> restores.handle(rollback);
            case SnapshotChange.Restore restore -> restores.handle(restore);
        };
    }

    @Override
    public Reply handle(Command.OnObjects command) {
        return tree.asObjects(() -> objects().handle(command));
    }

    @Override
    public Reply handle(Command.OnVersions command) {
        VersionHandler versions = new VersionHandler(tree, history.store());
        if (command.change() instanceof VersionChange.Configure configure) {
            versions.handle(configure, trash::requireSmallItems);
            new ImplicitParents(tree).keep(configure.path());
            return new Reply.Done();
        }
        if (command.change() instanceof VersionChange.Restore restore) {
            sums.allowTwice(directory -> true);
            return new Reply.Stepped(new VersionRestore(tree, history, lockRules, copyOnWrite, restore).run());
        }
        return new Reply.Stepped(versions.handle((VersionChange.Purge) command.change()));
    }

    @Override
    public Reply handle(Command.Trash command) {
        return command.change().dispatch(trash);
    }

    @Override
    public Reply handle(Command.As command) {
        throw Checks.invalid("a command has one caller");
    }

    @Override
    public Reply handle(Command.StageChunks command) {
        return new ContentHandler(tree, lockRules).handle(command);
    }

    @Override
    public Reply handle(Command.PutChunks command) {
        return new ContentHandler(tree, lockRules).handle(command);
    }

    private static void requireTransaction(Command.Transaction transaction, Limits limits) {
        List<Command> commands = transaction.commands();
        if (commands.isEmpty()) {
            throw Checks.invalid("a transaction has a command");
        }
        if (commands.size() > limits.batchItemsMax()) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "a transaction has at most " + limits.batchItemsMax() + " commands");
        }
        if (!commands.stream().allMatch(CommandHandler::standsAlone)) {
            throw Checks.invalid("a transaction holds commands that change the tree and stand alone");
        }
    }

    private static boolean standsAlone(Command command) {
        return command instanceof Operation
                || command instanceof Command.PutChunks
                || (command instanceof Command.OnVersions versions
                        && versions.change() instanceof VersionChange.Configure);
    }

    private static void requireReplyFits(long replyBytes) {
        if (replyBytes > SplitBatch.REPLY_BYTES_MAX) {
            throw new RefusedException(
                    ErrorCode.E2BIG, "the replies of one transaction pass " + SplitBatch.REPLY_BYTES_MAX + " bytes");
        }
    }

    /** The refusal of a command that exceeds {@link Budget#COMMAND}. */
    private static Refusal overBudget() {
        return new Refusal(
                ErrorCode.E2BIG,
                "one step reads at most " + Budget.COMMAND.rows() + " rows and writes " + (Budget.COMMAND.bytes() >> 20)
                        + " MiB, copies for snapshots included: send this change in parts",
                null);
    }
}
