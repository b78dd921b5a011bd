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
        AccountChange change = command.change();
        if (change instanceof AccountChange.DeleteUser || change instanceof AccountChange.RevokeToken) {
            return true;
        }
        // Rights must be taken away also now, and a login through an identity provider stores the user's groups.
        if (change instanceof AccountChange.PutUser put) {
            return !put.create();
        }
        Kinds.requireAmong(change, AccountChange.CreateToken.class);
        return false;
    }

    @Override
    public Boolean handle(Command.Snapshot command) {
        SnapshotChange change = command.change();
        if (change instanceof SnapshotChange.Schedule schedule) {
            return schedule.everyMillis() == 0;
        }
        // A held snapshot must be released before it can be deleted.
        if (change instanceof SnapshotChange.Delete || change instanceof SnapshotChange.Alter) {
            return true;
        }
        Kinds.requireAmong(
                change, SnapshotChange.Create.class, SnapshotChange.Rollback.class, SnapshotChange.Restore.class);
        return false;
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
        if (command.change() instanceof TrashChange.Undelete) {
            return false;
        }
        Kinds.requireAmong(
                command.change(), TrashChange.Empty.class, TrashChange.SetLimits.class, TrashChange.MakeRoom.class);
        return true;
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
        if (command.data() instanceof Command.Data.Hole) {
            return addsNothing(command.attributes());
        }
        Kinds.requireAmong(command.data(), Command.Data.Bytes.class, Command.Data.Chunks.class);
        return false;
    }

    @Override
    public Boolean handle(Command.Lease command) {
        LeaseChange change = command.change();
        if (change instanceof LeaseChange.Open open) {
            return open.access() != LeaseChange.Access.TEMPORARY && (open.create() == null || exists(open.path()));
        }
        if (change instanceof LeaseChange.Delegate) {
            return false;
        }
        Kinds.requireAmong(
                change,
                LeaseChange.Acquire.class,
                LeaseChange.Renew.class,
                LeaseChange.End.class,
                LeaseChange.Close.class,
                LeaseChange.Recover.class,
                LeaseChange.Lock.class,
                LeaseChange.Wait.class,
                LeaseChange.Stamp.class,
                LeaseChange.Recall.class);
        return true;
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
