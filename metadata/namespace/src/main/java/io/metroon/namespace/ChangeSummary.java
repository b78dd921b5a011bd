package io.metroon.namespace;

import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.version.VersionChange;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a command changes, for an audit log: an operation and its paths and names, never content, passwords or tokens. Immutable.
 *
 * @param operation a word such as {@code rename}
 * @param path the entry; absent if there is none
 * @param to the new name of the entry, or of its copy; absent for other operations
 * @param details what else was changed, by name: permissions, owner and group of an entry, the name of a user, the number of a token
 */
public record ChangeSummary(
        String operation, @Nullable FilePath path, @Nullable FilePath to, SortedMap<String, String> details) {
    private static final Summaries SUMMARIES = new Summaries();

    /** Copies the details. */
    public ChangeSummary {
        details = Collections.unmodifiableSortedMap(new TreeMap<>(details));
    }

    /** The summary of a command. A batch or transaction has only a name: summarize its parts. */
    public static ChangeSummary of(Command command) {
        return command.dispatch(SUMMARIES);
    }

    /** The summary of an operation on one entry. */
    public static ChangeSummary on(String operation, FilePath path) {
        return new ChangeSummary(operation, path, null, Collections.emptySortedMap());
    }

    private static ChangeSummary between(String operation, FilePath from, FilePath to) {
        return new ChangeSummary(operation, from, to, Collections.emptySortedMap());
    }

    private static ChangeSummary only(String operation) {
        return new ChangeSummary(operation, null, null, Collections.emptySortedMap());
    }

    private ChangeSummary with(String name, @Nullable Object value) {
        if (value == null) {
            return this;
        }
        SortedMap<String, String> more = new TreeMap<>(details);
        more.put(name, value.toString());
        return new ChangeSummary(operation, path, to, more);
    }

    private static final class Summaries
            implements Command.Handler<ChangeSummary>,
                    AccountChange.Handler<ChangeSummary>,
                    SnapshotChange.Handler<ChangeSummary>,
                    TrashChange.Handler<ChangeSummary> {
        @Override
        public ChangeSummary handle(Command.Create create) {
            return on("create", create.path());
        }

        @Override
        public ChangeSummary handle(Command.PutContent putContent) {
            return on("write", putContent.path());
        }

        @Override
        public ChangeSummary handle(Command.SetAttributes setAttributes) {
            Attributes set = setAttributes.attributes();
            return on("set-attributes", setAttributes.path())
                    .with("mode", set.mode() == null ? null : Integer.toOctalString(set.mode()))
                    .with("owner", set.owner())
                    .with("group", set.group());
        }

        @Override
        public ChangeSummary handle(Command.Delete delete) {
            return on(delete.recursive() ? "delete-tree" : "delete", delete.path());
        }

        @Override
        public ChangeSummary handle(Command.Rename rename) {
            return between("rename", rename.from(), rename.to());
        }

        @Override
        public ChangeSummary handle(Command.Copy copy) {
            return between("copy", copy.from(), copy.to());
        }

        @Override
        public ChangeSummary handle(Command.Link link) {
            return between("link", link.from(), link.to());
        }

        @Override
        public ChangeSummary handle(Command.Content command) {
            return only("content");
        }

        @Override
        public ChangeSummary handle(Command.SetQuota set) {
            ChangeSummary summary = set.subject() instanceof Quota.Owner owner
                    ? only("set-quota").with(owner.group() ? "group" : "owner", owner.name())
                    : on("set-quota", ((Quota.Directory) set.subject()).path());
            return summary.with("entriesMax", set.quota().entriesMax())
                    .with("bytesMax", set.quota().bytesMax());
        }

        @Override
        public ChangeSummary handle(Command.Write write) {
            return on("write", write.path());
        }

        @Override
        public ChangeSummary handle(Command.Lease lease) {
            LeaseChange change = lease.change();
            return switch (change) {
                case LeaseChange.Open open ->
                    on("open", open.path())
                            .with("lease", open.handle().lease())
                            .with("handle", open.handle().id());
                case LeaseChange.Close close ->
                    only("close")
                            .with("lease", close.handle().lease())
                            .with("handle", close.handle().id());
                case LeaseChange.Lock lock ->
                    only("lock-range")
                            .with("lease", lock.handle().lease())
                            .with("handle", lock.handle().id());
                case LeaseChange.Wait wait ->
                    only("wait-for-lock")
                            .with("lease", wait.handle().lease())
                            .with("handle", wait.handle().id());
                case LeaseChange.Recover recover -> on("recover", recover.path());
                case LeaseChange.Delegate delegate -> on("delegate", delegate.path());
                case LeaseChange.Stamp stamp -> only("stamp").with("lease", stamp.lease());
                case LeaseChange.Recall _ -> only("recall");
                case LeaseChange.End end -> only("end-lease").with("lease", end.id());
                case LeaseChange.Acquire _ -> only("acquire-lease");
                case LeaseChange.Renew _ -> only("renew-lease");
            };
        }

        @Override
        public ChangeSummary handle(Command.Lock lock) {
            return on("lock", lock.path());
        }

        @Override
        public ChangeSummary handle(Command.RefreshLock refreshLock) {
            return on("refresh-lock", refreshLock.path());
        }

        @Override
        public ChangeSummary handle(Command.Unlock unlock) {
            return on("unlock", unlock.path());
        }

        @Override
        public ChangeSummary handle(Command.PutChunks putChunks) {
            return on("write", putChunks.path());
        }

        @Override
        public ChangeSummary handle(Command.StageChunks stageChunks) {
            return only("upload");
        }

        @Override
        public ChangeSummary handle(Command.Batch batch) {
            return only("batch");
        }

        @Override
        public ChangeSummary handle(Command.Transaction transaction) {
            return only("transaction");
        }

        @Override
        public ChangeSummary handle(Command.Reclaim reclaim) {
            return only("reclaim");
        }

        @Override
        public ChangeSummary handle(Command.RaiseLevel raiseLevel) {
            return only("raise-level");
        }

        @Override
        public ChangeSummary handle(Command.Guarded guarded) {
            return of(guarded.command());
        }

        @Override
        public ChangeSummary handle(Command.As as) {
            return of(as.command());
        }

        @Override
        public ChangeSummary handle(Command.Account account) {
            return account.change().dispatch(this);
        }

        @Override
        public ChangeSummary handle(Command.Snapshot snapshot) {
            long lockMillis = snapshot.change().lockMillis();
            return snapshot.change()
                    .dispatch(this)
                    .with("snapshot", snapshot.change().name())
                    .with("lockMillis", lockMillis == 0 ? null : lockMillis);
        }

        @Override
        public ChangeSummary handle(SnapshotChange.Create create) {
            return on("create-snapshot", create.path());
        }

        @Override
        public ChangeSummary handle(SnapshotChange.Alter alter) {
            return on("change-snapshot", alter.path())
                    .with("to", alter.newName())
                    .with("held", alter.held());
        }

        @Override
        public ChangeSummary handle(SnapshotChange.Rollback rollback) {
            return on("rollback", rollback.path()).with("kept", rollback.kept());
        }

        @Override
        public ChangeSummary handle(SnapshotChange.Schedule schedule) {
            return on("schedule-snapshots", schedule.path())
                    .with("everyMillis", schedule.everyMillis())
                    .with("keep", schedule.keep());
        }

        @Override
        public ChangeSummary handle(SnapshotChange.Delete delete) {
            return on("delete-snapshot", delete.path());
        }

        @Override
        public ChangeSummary handle(SnapshotChange.Restore restore) {
            return between("restore", restore.source(), restore.target());
        }

        @Override
        public ChangeSummary handle(Command.OnObjects command) {
            ObjectChange change = command.change();
            if (change instanceof ObjectChange.Copy copy) {
                return between("copy", copy.source().path(), copy.path());
            } else if (change instanceof ObjectChange.Lock lock) {
                return on("s3-lock", change.path())
                        .with("version", version(lock.key()))
                        .with(
                                "mode",
                                lock.lock().untilMillis() == null
                                        ? null
                                        : lock.lock().mode())
                        .with("untilMillis", lock.lock().untilMillis())
                        .with("held", lock.lock().held())
                        .with("override", lock.overrides());
            } else if (change instanceof ObjectChange.OfKey one
                    && one.removes()
                    && one.key().namesVersion()) {
                return on("s3-delete-version", change.path())
                        .with("version", version(one.key()))
                        .with("override", one instanceof ObjectChange.Delete delete && delete.overrides());
            } else if (change instanceof ObjectChange.Begin) {
                return on("begin-upload", change.path());
            } else if (change instanceof ObjectChange.Label label) {
                return on(label.labels().containsKey(ObjectAcl.HEADER) ? "s3-acl" : "s3-tags", change.path());
            } else if (change instanceof ObjectChange.Configure configure) {
                return on("s3-" + configure.kind().name().toLowerCase(Locale.ROOT), change.path());
            }
            return on(change.removes() ? "delete" : "write", change.path());
        }

        private static String version(ObjectKey key) {
            return key.version() == ObjectKey.NULL_VERSION
                    ? "null"
                    : key.namesVersion() ? Long.toString(key.version()) : "current";
        }

        @Override
        public ChangeSummary handle(Command.OnVersions command) {
            VersionChange change = command.change();
            if (change instanceof VersionChange.Configure set) {
                return on("set-versions", set.path())
                        .with("state", set.state())
                        .with("keepMillis", set.keepMillis())
                        .with("keep", set.keepCount())
                        .with("lockMode", set.lockMode())
                        .with("lockMillis", set.lockMillis());
            }
            return change instanceof VersionChange.Purge purge
                    ? on("purge-versions", purge.path()).with("overrides", purge.overrides())
                    : on("restore-versions", change.path());
        }

        @Override
        public ChangeSummary handle(Command.Trash trash) {
            return trash.change().dispatch(this);
        }

        @Override
        public ChangeSummary handle(TrashChange.Undelete undelete) {
            return between("undelete", undelete.path(), undelete.to());
        }

        @Override
        public ChangeSummary handle(TrashChange.Empty empty) {
            return only("empty-trash").with("id", empty.id() == TrashChange.NO_ID ? null : empty.id());
        }

        @Override
        public ChangeSummary handle(TrashChange.SetLimits set) {
            return only("limit-trash")
                    .with("keepMillis", set.limits().keepMillis())
                    .with("bytesMax", set.limits().bytesMax());
        }

        @Override
        public ChangeSummary handle(TrashChange.MakeRoom makeRoom) {
            return only("make-room");
        }

        @Override
        public ChangeSummary handle(AccountChange.PutUser putUser) {
            return only(putUser.create() ? "create-user" : "change-user")
                    .with("name", putUser.name())
                    .with("actsFor", putUser.actsFor() == null ? null : String.join(",", putUser.actsFor()));
        }

        @Override
        public ChangeSummary handle(AccountChange.DeleteUser deleteUser) {
            return only("delete-user").with("name", deleteUser.name());
        }

        @Override
        public ChangeSummary handle(AccountChange.CreateToken createToken) {
            ChangeSummary made = on("create-token", createToken.path());
            return createToken.given() == null
                    ? made
                    : made.with("name", createToken.given().user());
        }

        @Override
        public ChangeSummary handle(AccountChange.RevokeToken revokeToken) {
            return only("revoke-token").with("token", revokeToken.number());
        }
    }
}
