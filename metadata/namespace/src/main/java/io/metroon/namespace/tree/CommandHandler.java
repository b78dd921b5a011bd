package io.metroon.namespace.tree;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Limits;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.OverBudgetException;
import io.metroon.namespace.store.Rows;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes commands atomically: a refusal rolls back the changes made before it. Apply thread only. */
final class CommandHandler implements Command.Handler<Reply> {
    private final Rows rows;
    private final Tree tree;
    private final IdempotencyTable keys;
    private final Replays replays;
    private final CreateHandler create;
    private final ContentHandler content;
    private final SetAttributesHandler setAttributes;
    private final DeleteHandler delete;
    private final RenameHandler rename;
    private final BatchHandler batch;
    private final ReclaimHandler reclaim;
    private final LockHandler lock;
    private final CopyHandler copy;
    private final LockRules lockRules;
    private final AccountHandler accounts;
    private final SnapshotHandler snapshots;
    private final TrashHandler trash;
    private final Limits limits;

    CommandHandler(Rows rows, Tree tree, IdempotencyTable keys, Limits limits) {
        AttributeRules attributeRules = new AttributeRules(tree, limits);
        OwnerRules ownerRules = new OwnerRules(tree);
        this.rows = rows;
        this.tree = tree;
        this.keys = keys;
        replays = new Replays(rows, tree, limits);
        this.limits = limits;
        accounts = new AccountHandler(rows, tree, keys, limits);
        LockTable locks = new LockTable(rows, tree, keys);
        lockRules = new LockRules(tree, locks, limits);
        snapshots = new SnapshotHandler(rows, tree, attributeRules, lockRules, limits);
        create = new CreateHandler(tree, attributeRules, ownerRules, lockRules, limits);
        content = new ContentHandler(tree, attributeRules, ownerRules, lockRules, limits);
        setAttributes = new SetAttributesHandler(tree, attributeRules, ownerRules, lockRules, limits);
        trash = new TrashHandler(rows, tree, lockRules, limits);
        delete = new DeleteHandler(tree, trash, lockRules, limits);
        rename = new RenameHandler(tree, trash, lockRules, limits);
        batch = new BatchHandler(rows, this, new QueryHandler(tree, locks, limits, rows::revision), limits);
        reclaim = new ReclaimHandler(rows, tree, keys, locks, snapshots, snapshots.restores(), trash);
        lock = new LockHandler(rows, tree, locks, create, limits);
        copy = new CopyHandler(tree, attributeRules, ownerRules, lockRules, limits);
    }

    /** Executes the command of a log entry with the rights of its caller, once for each idempotency key. */
    RevisionedReply execute(Command command, @Nullable IdempotencyKey key) {
        try {
            tree.serve(accounts.admit(command));
            return decide(command instanceof Command.As as ? as.command() : command, key);
        } catch (RefusedException notAdmitted) {
            return new RevisionedReply(rows.revision(), notAdmitted.refusal(), false);
        } finally {
            tree.serve(Admission.SYSTEM);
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
            return replays.checked(rows.counted(false, () -> keys.once(ofCaller(key), () -> decide(command))));
        } catch (RefusedException e) {
            return new RevisionedReply(rows.revision(), e.refusal(), false);
        }
    }

    /** Users can't use each other's keys, whatever the sender says. */
    private IdempotencyKey ofCaller(IdempotencyKey key) {
        return tree.permissions().caller() == null
                ? key
                : new IdempotencyKey(tree.permissions().user(), key.key(), key.fingerprint(), key.client());
    }

    private Reply decide(Command command) {
        tree.savepoint();
        try {
            return endsByItself(command)
                    ? rows.counted(true, () -> command.dispatch(this))
                    : rows.within(Budget.COMMAND, () -> command.dispatch(this));
        } catch (RefusedException e) {
            tree.rollback();
            return e.refusal();
        } catch (OverBudgetException e) {
            tree.rollback();
            return Checks.overBudget();
        }
    }

    /** Whether a command has parts, and stops between two once its entry has done enough; or happens only once. */
    private static boolean endsByItself(Command command) {
        Command bare = command instanceof Command.Guarded guarded ? guarded.command() : command;
        return bare instanceof Command.Batch || bare instanceof Command.Reclaim || bare instanceof Command.RaiseLevel;
    }

    @Override
    public Reply handle(Command.Create command) {
        return create.handle(command);
    }

    @Override
    public Reply handle(Command.PutContent command) {
        return content.handle(command);
    }

    @Override
    public Reply handle(Command.SetAttributes command) {
        return setAttributes.handle(command);
    }

    @Override
    public Reply handle(Command.Delete command) {
        return delete.handle(command);
    }

    @Override
    public Reply handle(Command.Rename command) {
        return rename.handle(command);
    }

    @Override
    public Reply handle(Command.Batch command) {
        return batch.handle(command);
    }

    @Override
    public Reply handle(Command.Reclaim command) {
        return reclaim.handle(command);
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
        return copy.handle(command);
    }

    @Override
    public Reply handle(Command.Guarded command) {
        rows.within(Budget.COMMAND, () -> {
            lockRules.hold(command.guard());
            return command;
        });
        try {
            return command.command().dispatch(this);
        } finally {
            lockRules.release();
        }
    }

    /** A refusal of one command rolls back all: the savepoint is before the first. */
    @Override
    public Reply handle(Command.Transaction transaction) {
        Checks.requireTransaction(transaction, limits);
        List<Reply.Result> results = new ArrayList<>(transaction.commands().size());
        long replyBytes = 0;
        for (Command command : transaction.commands()) {
            Reply reply = command.dispatch(this);
            replyBytes += ReplyCodec.bytes(reply, tree.level());
            Checks.requireReplyFits(replyBytes);
            results.add(new Reply.Result(reply, false));
        }
        return new Reply.Results(results);
    }

    @Override
    public Reply handle(Command.RaiseLevel command) {
        int level = FeatureLevel.requireKnown(command.level());
        int before = tree.level();
        rows.count(rows.counters().withLevel(Math.max(level, before)));
        if (before < FeatureLevel.ELEVENTH && level >= FeatureLevel.ELEVENTH) {
            tree.past().buildIndex();
            accounts.buildIndex();
        }
        return new Reply.Done();
    }

    @Override
    public Reply handle(Command.Account command) {
        return command.change().dispatch(accounts);
    }

    @Override
    public Reply handle(Command.Snapshot command) {
        return command.change().dispatch(snapshots);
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
        return content.handle(command);
    }

    @Override
    public Reply handle(Command.PutChunks command) {
        return content.handle(command);
    }
}
