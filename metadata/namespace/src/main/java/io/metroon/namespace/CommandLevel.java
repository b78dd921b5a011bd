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
        return command.freesQuota() ? Feature.FREEING_DELETES.level() : of(command.path());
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
        Kinds.requireAmong(
                command.change(),
                AccountChange.PutUser.class,
                AccountChange.DeleteUser.class,
                AccountChange.CreateToken.class,
                AccountChange.RevokeToken.class);
        if (command.change() instanceof AccountChange.CreateToken token && token.given() != null) {
            return Feature.CHOSEN_KEYS.level();
        }
        if (command.change() instanceof AccountChange.CreateToken token && token.literal()) {
            return Feature.NESTED_TOKENS.level();
        }
        if (command.change() instanceof AccountChange.PutUser put && put.passwordRevision() != 0) {
            return Feature.CONDITIONAL_USERS.level();
        }
        boolean newer = (command.change() instanceof AccountChange.PutUser put && put.actsFor() != null)
                || (command.change() instanceof AccountChange.CreateToken create && create.job());
        return (newer ? Feature.PROXY_USERS : Feature.USERS).level();
    }

    @Override
    public Integer handle(Command.Snapshot command) {
        Kinds.requireAmong(
                command.change(),
                SnapshotChange.Create.class,
                SnapshotChange.Alter.class,
                SnapshotChange.Delete.class,
                SnapshotChange.Rollback.class,
                SnapshotChange.Restore.class,
                SnapshotChange.Schedule.class);
        return (command.change().lockMillis() == 0 ? Feature.SNAPSHOTS : Feature.RETENTION_LOCKS).level();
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
        Kinds.requireAmong(
                command.change(),
                TrashChange.Undelete.class,
                TrashChange.Empty.class,
                TrashChange.SetLimits.class,
                TrashChange.MakeRoom.class);
        return Feature.TRASH.level();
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
        Kinds.requireAmong(
                command.data(), Command.Data.Bytes.class, Command.Data.Chunks.class, Command.Data.Hole.class);
        return posix(command.path());
    }

    @Override
    public Integer handle(Command.Lease command) {
        Kinds.requireAmong(
                command.change(),
                LeaseChange.Acquire.class,
                LeaseChange.Renew.class,
                LeaseChange.End.class,
                LeaseChange.Open.class,
                LeaseChange.Close.class,
                LeaseChange.Recover.class,
                LeaseChange.Lock.class,
                LeaseChange.Wait.class,
                LeaseChange.Delegate.class,
                LeaseChange.Stamp.class,
                LeaseChange.Recall.class);
        if (command.change() instanceof LeaseChange.Open open) {
            return open.access() == LeaseChange.Access.TEMPORARY ? Feature.TEMPORARY_FILES.level() : posix(open.path());
        } else if (command.change() instanceof LeaseChange.Delegate delegate) {
            if (delegate.readOnly()) {
                return Feature.READ_DELEGATIONS.level();
            }
            return delegate.wide() ? Feature.WIDE_DELEGATIONS.level() : posix(delegate.path());
        } else if (command.change() instanceof LeaseChange.Recover recover) {
            return posix(recover.path());
        }
        return command.change() instanceof LeaseChange.Wait ? Feature.LOCK_WAITS.level() : Feature.POSIX.level();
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
        if (operation instanceof Command command) {
            return command.dispatch(this);
        }
        if (operation instanceof Query.GetStat
                || operation instanceof Query.GetPage
                || operation instanceof Query.GetContent) {
            return of(((Operation.OnPath) operation).path());
        }
        Kinds.requireAmong(
                operation, Query.GetRange.class, Query.GetConflict.class, Query.GetWriter.class, Query.GetLease.class);
        return operation instanceof Operation.OnPath one ? posix(one.path()) : Feature.POSIX.level();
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
