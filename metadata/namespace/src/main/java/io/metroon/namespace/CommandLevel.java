package io.metroon.namespace;

import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectLock;

/** The first {@link FeatureLevel} that knows a command. Replicas refuse by it, so the answers for released commands never change. */
final class CommandLevel implements Command.Handler<Integer> {
    @Override
    public Integer handle(Command.Create command) {
        return command.type().isSpecial() || command.device() != 0 ? posix(command.path()) : of(command.path());
    }

    @Override
    public Integer handle(Command.PutContent command) {
        return of(command.path());
    }

    @Override
    public Integer handle(Command.SetAttributes command) {
        return of(command.path());
    }

    @Override
    public Integer handle(Command.Delete command) {
        return command.freesQuota() ? with(Feature.FREEING_DELETES, command.path()) : of(command.path());
    }

    @Override
    public Integer handle(Command.Rename command) {
        return Math.max(of(command.from()), of(command.to()));
    }

    @Override
    public Integer handle(Command.Batch command) {
        int level = FeatureLevel.FIRST;
        for (Command.Keyed item : command.items()) {
            level = Math.max(level, of(item.operation()));
        }
        return level;
    }

    @Override
    public Integer handle(Command.Reclaim command) {
        return FeatureLevel.FIRST;
    }

    @Override
    public Integer handle(Command.Lock command) {
        return FeatureLevel.FIRST;
    }

    @Override
    public Integer handle(Command.RefreshLock command) {
        return FeatureLevel.FIRST;
    }

    @Override
    public Integer handle(Command.Unlock command) {
        return FeatureLevel.FIRST;
    }

    @Override
    public Integer handle(Command.Copy command) {
        return Math.max(of(command.from()), of(command.to()));
    }

    @Override
    public Integer handle(Command.Guarded command) {
        int level = command.command().dispatch(this);
        return command.guard().required() == null ? level : Math.max(level, Feature.JOINT_CONDITIONS.level());
    }

    @Override
    public Integer handle(Command.StageChunks command) {
        return FeatureLevel.FIRST;
    }

    @Override
    public Integer handle(Command.PutChunks command) {
        return of(command.path());
    }

    @Override
    public Integer handle(Command.Transaction command) {
        int level = FeatureLevel.FIRST;
        for (Command part : command.commands()) {
            // Other parts are refused at every level, and that refusal is stored under the idempotency key.
            if (part instanceof Operation
                    || part instanceof Command.PutChunks
                    || part instanceof Command.OnVersions
                    || part instanceof Command.Batch
                    || part instanceof Command.Transaction) {
                level = Math.max(level, part.dispatch(this));
            }
        }
        return level;
    }

    @Override
    public Integer handle(Command.RaiseLevel command) {
        return FeatureLevel.FIRST;
    }

    @Override
    public Integer handle(Command.Account command) {
        Feature needed = switch (command.change()) {
            case AccountChange.CreateToken token when token.given() != null -> Feature.CHOSEN_KEYS;
            case AccountChange.CreateToken token when token.literal() -> Feature.NESTED_TOKENS;
            case AccountChange.CreateToken token -> token.job() ? Feature.PROXY_USERS : Feature.USERS;
            case AccountChange.PutUser put when put.passwordRevision() != 0 -> Feature.CONDITIONAL_USERS;
            case AccountChange.PutUser put -> put.actsFor() != null ? Feature.PROXY_USERS : Feature.USERS;
            case AccountChange.DeleteUser _, AccountChange.RevokeToken _ -> Feature.USERS;
        };
        return needed.level();
    }

    @Override
    public Integer handle(Command.Snapshot command) {
        return switch (command.change()) {
            case SnapshotChange.Create _,
                    SnapshotChange.Alter _,
                    SnapshotChange.Delete _,
                    SnapshotChange.Rollback _,
                    SnapshotChange.Restore _,
                    SnapshotChange.Schedule _ ->
                (command.change().lockMillis() == 0 ? Feature.SNAPSHOTS : Feature.RETENTION_LOCKS).level();
        };
    }

    @Override
    public Integer handle(Command.OnObjects command) {
        ObjectChange change = command.change();
        if (concernsVersions(change)) {
            return Feature.VERSIONS.level();
        }
        if (command.granted() != null
                || (change instanceof ObjectChange.Configure set
                        && set.value() != null
                        && set.value().isExtended())) {
            return Feature.POLICIES.level();
        }
        boolean later = change instanceof ObjectChange.Label
                || change instanceof ObjectChange.Configure
                || change instanceof ObjectChange.Expire
                || (change instanceof ObjectChange.Copy copy && !copy.labels().isEmpty());
        return (later ? Feature.SHARED_OBJECTS : Feature.OBJECTS).level();
    }

    private static boolean concernsVersions(ObjectChange change) {
        return change instanceof ObjectChange.Lock
                || change instanceof ObjectChange.ExpireVersion
                || (change instanceof ObjectChange.OfKey one && one.key().namesVersion())
                || (change instanceof ObjectChange.Delete delete && delete.overrides())
                || (change instanceof ObjectChange.Put put
                        && put.info().headers().containsKey(ObjectLock.HEADER))
                || (change instanceof ObjectChange.Begin begin
                        && begin.headers().containsKey(ObjectLock.HEADER))
                || (change instanceof ObjectChange.Copy copy
                        && (copy.source().namesVersion() || copy.labels().containsKey(ObjectLock.HEADER)));
    }

    @Override
    public Integer handle(Command.OnVersions command) {
        return Feature.VERSIONS.level();
    }

    @Override
    public Integer handle(Command.Trash command) {
        return switch (command.change()) {
            case TrashChange.Undelete _, TrashChange.Empty _, TrashChange.SetLimits _, TrashChange.MakeRoom _ ->
                Feature.TRASH.level();
        };
    }

    @Override
    public Integer handle(Command.As command) {
        Feature needed = command.caller().isProxied() ? Feature.PROXY_USERS : Feature.USERS;
        return Math.max(needed.level(), command.command().dispatch(this));
    }

    @Override
    public Integer handle(Command.Link command) {
        return Math.max(posix(command.from()), posix(command.to()));
    }

    @Override
    public Integer handle(Command.Write command) {
        return switch (command.data()) {
            case Command.Data.Bytes _, Command.Data.Chunks _, Command.Data.Hole _ -> posix(command.path());
        };
    }

    @Override
    public Integer handle(Command.Lease command) {
        return switch (command.change()) {
            case LeaseChange.Open open ->
                with(
                        open.access() == LeaseChange.Access.TEMPORARY ? Feature.TEMPORARY_FILES : Feature.POSIX,
                        open.path());
            case LeaseChange.Delegate delegate
            when delegate.readOnly() -> with(Feature.READ_DELEGATIONS, delegate.path());
            case LeaseChange.Delegate delegate ->
                with(delegate.wide() ? Feature.WIDE_DELEGATIONS : Feature.POSIX, delegate.path());
            case LeaseChange.Recover recover -> posix(recover.path());
            case LeaseChange.Wait _ -> Feature.LOCK_WAITS.level();
            case LeaseChange.Acquire _,
                    LeaseChange.Renew _,
                    LeaseChange.End _,
                    LeaseChange.Close _,
                    LeaseChange.Lock _,
                    LeaseChange.Stamp _,
                    LeaseChange.Recall _ -> Feature.POSIX.level();
        };
    }

    @Override
    public Integer handle(Command.Content command) {
        if (command.change() instanceof ContentChange.DeclareLockBound
                || command.change() instanceof ContentChange.BoundLocks) {
            return Feature.RETENTION_LOCKS.level();
        }
        if (command.change() instanceof ContentChange.SetKeys) {
            return Feature.ENCRYPTION.level();
        }
        if (command.change() instanceof ContentChange.UseArchive) {
            return Feature.RECORDED_ARCHIVE.level();
        }
        boolean ofMembers =
                command.change() instanceof ContentChange.EndMove || command.change() instanceof ContentChange.Declare;
        return (ofMembers ? Feature.AGREED_RETENTION : Feature.DEAD_CHUNKS).level();
    }

    @Override
    public Integer handle(Command.SetQuota command) {
        return Feature.QUOTAS.level();
    }

    private int of(Operation operation) {
        return switch (operation) {
            case Command command -> command.dispatch(this);
            case Query.GetStat stat -> of(stat.path());
            case Query.GetPage page -> of(page.path());
            case Query.GetContent content -> of(content.path());
            case Query.GetRange range -> posix(range.path());
            case Query.GetWriter writer -> posix(writer.path());
            case Query.GetConflict _, Query.GetLease _ -> Feature.POSIX.level();
        };
    }

    private static int with(Feature feature, FilePath path) {
        return Math.max(feature.level(), of(path));
    }

    private static int of(FilePath path) {
        return path.anchor() == null ? FeatureLevel.FIRST : posix(path);
    }

    private static int posix(FilePath path) {
        if (path.anchor() instanceof Anchor.Handle handle && handle.seen() != 0) {
            return Feature.LATE_WRITES.level();
        }
        return (path.anchor() instanceof Anchor.Inode anchor && anchor.rights() != 0
                        ? Feature.RIGHTS_IN_ANCHORS
                        : Feature.POSIX)
                .level();
    }
}
