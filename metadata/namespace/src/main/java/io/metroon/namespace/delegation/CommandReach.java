package io.metroon.namespace.delegation;

import io.metroon.namespace.Command;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.delegation.Barrier.Reach;
import io.metroon.namespace.model.object.ObjectChange;

/** The delegations that a command concerns below its own paths. Each command in a wrapper gets a {@link Barrier} of its own. */
final class CommandReach implements Command.Handler<Reach> {
    @Override
    public Reach handle(Command.Create command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.PutContent command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.SetAttributes command) {
        // Other permissions above could refuse what the holder has answered.
        return Reach.BELOW;
    }

    @Override
    public Reach handle(Command.Delete command) {
        return Reach.WHOLE;
    }

    @Override
    public Reach handle(Command.Rename command) {
        return Reach.WHOLE;
    }

    @Override
    public Reach handle(Command.Batch command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Reclaim command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Lock command) {
        return Reach.WHOLE;
    }

    @Override
    public Reach handle(Command.RefreshLock command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Unlock command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Copy command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Guarded command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.StageChunks command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.PutChunks command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Transaction command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.RaiseLevel command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Account command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Snapshot command) {
        return switch (command.change()) {
            case SnapshotChange.Alter _, SnapshotChange.Delete _ -> Reach.NONE;
            case SnapshotChange.Create _, SnapshotChange.Schedule _ -> Reach.ANSWERING;
            case SnapshotChange.Rollback _, SnapshotChange.Restore _ -> Reach.WHOLE;
        };
    }

    @Override
    public Reach handle(Command.OnObjects command) {
        return command.change() instanceof ObjectChange.OfKey ? Reach.NONE : Reach.WHOLE;
    }

    @Override
    public Reach handle(Command.OnVersions command) {
        return Reach.WHOLE;
    }

    @Override
    public Reach handle(Command.Trash command) {
        return switch (command.change()) {
            case TrashChange.Undelete _, TrashChange.Empty _, TrashChange.SetLimits _, TrashChange.MakeRoom _ ->
                Reach.NONE;
        };
    }

    @Override
    public Reach handle(Command.As command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Link command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Write command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.Lease command) {
        return switch (command.change()) {
            case LeaseChange.Open _ -> Reach.OTHER_NAMES;
            case LeaseChange.Acquire _,
                    LeaseChange.Renew _,
                    LeaseChange.End _,
                    LeaseChange.Close _,
                    LeaseChange.Recover _,
                    LeaseChange.Lock _,
                    LeaseChange.Wait _,
                    LeaseChange.Delegate _,
                    LeaseChange.Stamp _,
                    LeaseChange.Recall _ -> Reach.NONE;
        };
    }

    @Override
    public Reach handle(Command.Content command) {
        return Reach.NONE;
    }

    @Override
    public Reach handle(Command.SetQuota command) {
        return Reach.ANSWERING;
    }
}
