package io.metroon.namespace;

import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.version.VersionChange;
import java.util.function.ToLongFunction;

/**
 * Which commands are accepted while disk space is low: those that free space or lead up to that, and those by which clients keep and
 * release their leases and locks. This decides what is proposed, not how it is applied, so it needs no feature level.
 *
 * @param sizes the size of the entry at a path, or {@link #ABSENT}. The same command can shorten one file and extend another
 */
public record LowDiskRules(ToLongFunction<FilePath> sizes) implements Command.Handler<Boolean> {
    public static final long ABSENT = -1;

    /** Accepts what is accepted in every state. */
    public static final LowDiskRules ALWAYS = new LowDiskRules(path -> ABSENT);

    /** Accepts what is accepted in some state. */
    public static final LowDiskRules AT_BEST = new LowDiskRules(path -> Long.MAX_VALUE);

    public boolean accepts(Command command) {
        return command.dispatch(this);
    }

    @Override
    public Boolean handle(Command.Create command) {
        return false;
    }

    @Override
    public Boolean handle(Command.PutContent command) {
        return addsNothing(command.attributes()) && sizes.applyAsLong(command.path()) > command.content().length;
    }

    @Override
    public Boolean handle(Command.SetAttributes command) {
        Attributes set = command.attributes();
        Long size = set.size();
        return addsNothing(set)
                && (size == null
                        ? set.layout() != null || !set.xattrs().isEmpty()
                        : size == 0 || sizes.applyAsLong(command.path()) >= size);
    }

    @Override
    public Boolean handle(Command.Delete command) {
        return true;
    }

    @Override
    public Boolean handle(Command.Rename command) {
        return switch (command.mode()) {
            case REPLACE, OVERWRITE -> exists(command.to());
            case NOREPLACE, EXCHANGE -> false;
        };
    }

    @Override
    public Boolean handle(Command.Batch command) {
        for (Command.Keyed item : command.items()) {
            if (item.operation() instanceof Command part && !accepts(part)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Boolean handle(Command.Reclaim command) {
        return true;
    }

    @Override
    public Boolean handle(Command.Lock command) {
        return false;
    }

    @Override
    public Boolean handle(Command.RefreshLock command) {
        return true;
    }

    @Override
    public Boolean handle(Command.Unlock command) {
        return true;
    }

    @Override
    public Boolean handle(Command.Copy command) {
        return false;
    }

    @Override
    public Boolean handle(Command.Guarded command) {
        return accepts(command.command());
    }

    @Override
    public Boolean handle(Command.StageChunks command) {
        return false;
    }

    @Override
    public Boolean handle(Command.PutChunks command) {
        return false;
    }

    @Override
    public Boolean handle(Command.Transaction command) {
        return command.commands().stream().allMatch(this::accepts);
    }

    @Override
    public Boolean handle(Command.RaiseLevel command) {
        return true;
    }

    @Override
    public Boolean handle(Command.Account command) {
        return switch (command.change()) {
            case AccountChange.DeleteUser _, AccountChange.RevokeToken _ -> true;
            // Rights must be taken away also now, and a login through an identity provider stores the user's groups.
            case AccountChange.PutUser put -> !put.create();
            case AccountChange.CreateToken _ -> false;
        };
    }

    @Override
    public Boolean handle(Command.Snapshot command) {
        return switch (command.change()) {
            case SnapshotChange.Schedule schedule -> schedule.everyMillis() == 0;
            // A held snapshot must be released before it can be deleted.
            case SnapshotChange.Delete _, SnapshotChange.Alter _ -> true;
            case SnapshotChange.Create _, SnapshotChange.Rollback _, SnapshotChange.Restore _ -> false;
        };
    }

    @Override
    public Boolean handle(Command.OnObjects command) {
        // A legal hold must be lifted before its version can go.
        return command.change().removes() || command.change() instanceof ObjectChange.Lock;
    }

    @Override
    public Boolean handle(Command.OnVersions command) {
        return !(command.change() instanceof VersionChange.Restore);
    }

    @Override
    public Boolean handle(Command.Trash command) {
        return switch (command.change()) {
            case TrashChange.Undelete _ -> false;
            case TrashChange.Empty _, TrashChange.SetLimits _, TrashChange.MakeRoom _ -> true;
        };
    }

    @Override
    public Boolean handle(Command.As command) {
        return accepts(command.command());
    }

    @Override
    public Boolean handle(Command.Link command) {
        return false;
    }

    @Override
    public Boolean handle(Command.Write command) {
        return switch (command.data()) {
            case Command.Data.Hole _ -> addsNothing(command.attributes());
            case Command.Data.Bytes _, Command.Data.Chunks _ -> false;
        };
    }

    @Override
    public Boolean handle(Command.Lease command) {
        return switch (command.change()) {
            case LeaseChange.Open open ->
                open.access() != LeaseChange.Access.TEMPORARY && (open.create() == null || exists(open.path()));
            case LeaseChange.Delegate _ -> false;
            case LeaseChange.Acquire _,
                    LeaseChange.Renew _,
                    LeaseChange.End _,
                    LeaseChange.Close _,
                    LeaseChange.Recover _,
                    LeaseChange.Lock _,
                    LeaseChange.Wait _,
                    LeaseChange.Stamp _,
                    LeaseChange.Recall _ -> true;
        };
    }

    @Override
    public Boolean handle(Command.Content command) {
        return true;
    }

    @Override
    public Boolean handle(Command.SetQuota command) {
        return true;
    }

    private boolean exists(FilePath path) {
        return sizes.applyAsLong(path) != ABSENT;
    }

    private static boolean addsNothing(Attributes attributes) {
        return (attributes.layout() == null || attributes.layout().value() == null)
                && attributes.xattrs().values().stream().allMatch(setting -> setting.value() == null);
    }
}
