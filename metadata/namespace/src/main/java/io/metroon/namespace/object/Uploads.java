package io.metroon.namespace.object;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.delegation.DelegatedException;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.operation.CreateHandler;
import io.metroon.namespace.operation.DeleteHandler;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.store.RowKey;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.usage.Standings;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Begins and ends multipart uploads. An upload is a private directory whose files are the parts, so quotas, failover and backups need
 * no rules of their own. It is in the first directory from the bucket to the key in which the caller may create entries: usually the
 * bucket, and for a token that is limited to a directory that one. Apply thread only, apart from the static methods.
 */
public record Uploads(Tree tree, LockRules locks, DeleteHandler deletes) {
    public static final long LIFE_MILLIS = Duration.ofDays(7).toMillis();

    private static final long RETRY_MILLIS = Duration.ofHours(1).toMillis();
    private static final int PARTS_MAX = 10_000;
    private static final int EXPIRED_MAX = 100;

    /** Marks the directory of an upload. The row outlasts a directory that was deleted through another protocol. */
    private record Expiry(long clockMillis, long directory) implements RowKey {
        @Override
        public Encoded encode() {
            return Table.MULTIPART.keyOf(clockMillis, directory);
        }
    }

    /** Marks each directory that gets the name of an upload: a restore gives it a new inode, and one that was renamed may have lost its row. */
    public record Returns(Tree tree) implements TreeObserver {
        @Override
        public void link(LookupResult to, @Nullable Inode before, Inode.Draft after) {
            if (after.type == EntryType.DIRECTORY
                    && after.hasXattrs
                    && tree.has(Feature.RETURNED_UPLOADS)
                    && ObjectKey.text(Checks.requireName(to)).startsWith(ObjectKey.UPLOAD_PREFIX)) {
                byte[] upload = tree.xattrsAfter(after).getOrDefault(ObjectKey.UPLOAD_XATTR, new byte[0]);
                if (upload.length > Long.BYTES) {
                    tree.rows().mark(new Expiry(ByteWriter.int64At(upload, 0), after.number()));
                }
            }
        }

        @Override
        public void move(LookupResult from, Inode before, LookupResult to, Inode.Draft after) {
            link(to, before, after);
        }
    }

    Reply begin(ObjectChange.Begin begin) {
        ObjectKey key = begin.key();
        int last = ObjectRules.requirePuttable(tree, tree.permissions(), key, tree::openLiteral)
                        .path()
                        .names()
                        .size()
                - 1;
        for (int depth = key.bucketDepth(); ; depth++) {
            try {
                return begin(begin, depth);
            } catch (RefusedException refusal) {
                if (refusal.code() != ErrorCode.EACCES || depth == last) {
                    throw refusal;
                }
            }
        }
    }

    private Reply begin(ObjectChange.Begin begin, int depth) {
        FilePath path = directory(begin.key(), (depth - begin.key().bucketDepth()) + "." + begin.drawn());
        LookupResult place = tree.openLiteral(path);
        if (place.dentry() != null) {
            throw Checks.refused(ErrorCode.EEXIST, path, "exists already");
        }
        long expiry = tree.clockMillis() + LIFE_MILLIS;
        Attributes attributes = ObjectRules.attributes(
                0700,
                Map.of(
                        ObjectKey.UPLOAD_XATTR,
                        new ByteWriter(64)
                                .int64(expiry)
                                .raw(ObjectKey.bytes(begin.key().below(depth)))
                                .toBytes(),
                        ObjectInfo.XATTR,
                        ObjectInfo.NONE.with(begin.headers()).encode(0)));
        Inode made = new CreateHandler(tree, locks).make(place, EntryType.DIRECTORY, attributes, draft -> {});
        tree.rows().mark(new Expiry(expiry, made.number()));
        return new Reply.Stated(tree.stat(path, made), true);
    }

    private static FilePath directory(ObjectKey key, String id) {
        FilePath directory = key.upload(id);
        if (directory == null) {
            throw Checks.invalid("the id of the upload is malformed");
        }
        return directory;
    }

    /** Deletes the parts one by one: the entries of a detached directory would count for their owner's quota beside the object. Returns whether one was copied from a closed file. */
    boolean complete(ObjectKey key, String id) {
        boolean closed = false;
        FilePath path = directory(key, id);
        for (Row part : tree.withOverlay().children(open(path).number(), new byte[0], PARTS_MAX)) {
            closed = closed || (tree.has(Feature.SHARED_OBJECTS) && isClosed(Dentry.decode(part.value())));
            deletes.handle(
                    new Command.Delete(path.child(Name.owning(Dentry.name(part.key()))), false, false, Condition.NONE));
        }
        abort(path);
        return closed;
    }

    private boolean isClosed(Dentry entry) {
        TreeView shown = tree.withOverlay();
        Inode part = shown.inode(entry);
        return (part.mode() & 0077) == 0
                && ObjectAcl.in(ObjectRules.storedInfo(shown, part).headers()) == ObjectAcl.OWNER_ONLY;
    }

    /** The owner of the directory that holds an upload may abort it too, since it counts for that directory's quota. */
    void abort(FilePath path) {
        Inode directory = open(path);
        long expiry =
                ByteWriter.int64At(Objects.requireNonNull(tree.xattrs(directory).get(ObjectKey.UPLOAD_XATTR)), 0);
        Principal caller = tree.principal();
        if (tree.has(Feature.SHARED_OBJECTS)
                && !tree.permissions().isOwner(directory)
                && tree.permissions().isOwner(tree.directory(directory.parent()))) {
            tree.permissions().requireRemovable(tree.openLiteral(path), directory);
            tree.serve(Principal.SYSTEM);
        }
        try {
            deletes.pastTheTrash(new Command.Delete(path, true, true, Condition.NONE));
        } finally {
            tree.serve(caller);
        }
        tree.rows().remove(new Expiry(expiry, directory.number()));
    }

    private Inode open(FilePath path) {
        Inode directory = tree.inode(Checks.requireDirectory(tree.openLiteral(path)));
        if (!isUpload(path, tree.xattrs(directory))) {
            throw Checks.refused(ErrorCode.ENOENT, path, "no such upload");
        }
        return directory;
    }

    /** A directory that somebody has renamed is no upload any more. */
    static boolean isUpload(FilePath path, Map<String, byte[]> xattrs) {
        return !path.isRoot()
                && path.name().toString().startsWith(ObjectKey.UPLOAD_PREFIX)
                && xattrs.getOrDefault(ObjectKey.UPLOAD_XATTR, new byte[0]).length > Long.BYTES;
    }

    /** The entries of a directory that are named as uploads. */
    static Stream<Row> in(TreeView tree, long directory) {
        return tree.children(directory, ObjectKey.bytes(ObjectKey.UPLOAD_PREFIX)).stream()
                .takeWhile(row -> ObjectKey.text(Dentry.name(row.key())).startsWith(ObjectKey.UPLOAD_PREFIX));
    }

    void abortAllIn(FilePath bucket) {
        long directory = Checks.requireDirectory(tree.openLiteral(bucket)).inode();
        for (Row row : in(tree.withOverlay(), directory)
                .limit(tree.limits().batchItemsMax())
                .toList()) {
            FilePath path = bucket.child(Name.owning(Dentry.name(row.key())));
            if (isUpload(path, tree.xattrs(tree.inode(Checks.requireDentry(tree.openLiteral(path)))))) {
                abort(path);
            }
        }
    }

    public static boolean isAnyExpired(View view, long clockMillis) {
        Row first = view.scan(Table.MULTIPART.keyOf(), 0).peek();
        return first != null && first.keyNumber(0) <= clockMillis;
    }

    /** Aborts some expired uploads through {@code executor}. One that a lock, a snapshot or a delegation keeps is tried again later. */
    public void expire(Consumer<ObjectChange> executor) {
        for (int left = EXPIRED_MAX;
                left > 0
                        && tree.has(Feature.OBJECTS)
                        && !tree.rows().isSpent()
                        && isAnyExpired(tree.rows(), tree.clockMillis());
                left--) {
            expireFirst(executor);
        }
    }

    private void expireFirst(Consumer<ObjectChange> executor) {
        Row first = tree.rows().scan(Table.MULTIPART.keyOf(), 0).next();
        tree.rows().remove(Table.MULTIPART, first.key());
        long number = first.lastKeyNumber();
        FilePath path = new Standings(tree.withOverlay()).pathOf(number);
        if (path == null && tree.has(Feature.RETURNED_UPLOADS) && tree.find(number) != null) {
            // A directory above it may come back from the trash.
            tree.rows().mark(new Expiry(tree.clockMillis() + RETRY_MILLIS, number));
        }
        try {
            if (path != null && isUpload(path, tree.xattrs(tree.directory(number)))) {
                executor.accept(new ObjectChange.Abort(path));
            }
        } catch (RefusedException | DelegatedException inTheWay) {
            tree.rows().mark(new Expiry(tree.clockMillis() + RETRY_MILLIS, number));
        }
    }
}
