package io.metroon.namespace.object;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.VersionPosition;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionTotals;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.usage.Standings;
import io.metroon.namespace.version.KnownTops;
import io.metroon.namespace.version.VersionedPath;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Answers the queries about objects from one state, by the rules of its feature level. */
public record ObjectReader(VisibleTree tree, int level, KnownTops tops) {
    private static final int LIMIT_MAX = 1_000;

    /** Uploads are stored by id and listed by key, so a page reads all of a directory. */
    private static final int UPLOADS_MAX = 50_000;

    public Reply answer(ObjectQuery query) {
        return switch (query) {
            case ObjectQuery.Get get -> answer(get);
            case ObjectQuery.Keys keys -> {
                requireLimit(keys.limit());
                yield answer(keys);
            }
            case ObjectQuery.Versions versions -> versions(versions.keys());
            case ObjectQuery.Versioning _ -> versioning(query.path());
            case ObjectQuery.Bucket bucket -> answer(bucket);
            case ObjectQuery.Publisher wanted -> {
                tree.permissions().requireOperator();
                yield new Reply.ObjectPage(
                        List.of(new ObjectEntry(
                                wanted.key(), 0, 0, new PublicObjects(tree, level).requirePublisher(wanted), null)),
                        null);
            }
            case ObjectQuery.Uploads uploads -> answer(uploads);
            case ObjectQuery.CheckPut check -> answer(check);
        };
    }

    private PathWalk.Found find(FilePath path) {
        return PathWalk.find(tree, path, false, 0);
    }

    /** The bucket in a directory to which, or to a part of which, the caller's token is limited. */
    private @Nullable Stat bucketOfToken(FilePath root) {
        Token token = tree.principal().token();
        if (token == null) {
            return null;
        }
        Inode scope = tree.find(token.scope().inode());
        FilePath path = scope == null || !scope.isDirectory()
                ? token.scope().path()
                : new Standings(tree).pathOf(scope.number());
        int depth = root.names().size();
        if (path == null || path.names().size() <= depth || !path.prefix(depth).equals(root)) {
            return null;
        }
        // Refuses a token that no longer leads there.
        LookupResult place = find(path).place();
        for (int below = path.names().size() - depth - 1; below > 0; below--) {
            place = Objects.requireNonNull(place.above());
        }
        Dentry bucket = tree.lookup(place.directory(), Checks.requireName(place));
        return bucket == null || !bucket.isDirectory()
                ? null
                : tree.inode(bucket).stat(path.prefix(depth + 1), Map.of(), null);
    }

    private Reply answer(ObjectQuery.Bucket query) {
        try {
            PathWalk.Found found = find(query.path());
            Inode bucket = found.tree().inode(Checks.requireDirectory(found.place()));
            found.tree()
                    .permissions()
                    .require(
                            query.path(),
                            bucket,
                            switch (query.use()) {
                                case FIND -> 0;
                                case READ, PEEK -> Permissions.READ;
                                case WRITE -> Permissions.WRITE;
                            });
            return new Reply.Stated(found.tree().stat(query.path(), bucket), false);
        } catch (RefusedException refusal) {
            Stat own = refusal.code() == ErrorCode.EACCES
                            && query.use() != ObjectQuery.Bucket.Use.READ
                            && query.use() != ObjectQuery.Bucket.Use.PEEK
                            && !query.path().isRoot()
                    ? bucketOfToken(query.path().parent())
                    : null;
            if (own == null || !own.path().equals(query.path())) {
                throw refusal;
            }
            return new Reply.Stated(own, false);
        }
    }

    private void requireStill(ObjectQuery.@Nullable Publisher granted) {
        if (granted != null) {
            new PublicObjects(tree, level).requirePublisher(granted);
        }
    }

    private Reply answer(ObjectQuery.Get get) {
        requireStill(get.granted());
        ReadableObject found = ReadableObject.find(tree, level, tops, get.key(), this::find);
        Inode object = found.inode();
        Stat stat = found.stat();
        if (!get.content()) {
            return new Reply.Stated(stat, false);
        }
        ObjectRules.requireBytes(get.key(), object);
        return object.isChunked()
                ? new Reply.Chunked(stat, object.contentNumber())
                : new Reply.Content(stat, found.tree().content(object));
    }

    private Reply answer(ObjectQuery.CheckPut check) {
        if (tree.principal().isReadOnly()) {
            throw new RefusedException(ErrorCode.EACCES, "the token only reads");
        }
        Permissions caller =
                Feature.SHARED_PARENTS.isIn(level) ? tree.permissions().forObjects() : tree.permissions();
        LookupResult place = ObjectRules.requirePuttable(tree, caller, check.key(), path -> {
            PathWalk.Found found = find(path);
            if (found.isInSnapshot()) {
                throw Checks.refused(ErrorCode.EPERM, path, "snapshots are read-only");
            }
            return found.place();
        });
        new Standings(tree).requireRoomForObject(place, check.size());
        return new Reply.Done();
    }

    /** Null if the bucket exists, but no directory is at the path. */
    private PathWalk.@Nullable Found findDirectory(FilePath bucket, FilePath path) {
        try {
            PathWalk.Found found = find(path);
            Checks.requireDirectory(found.place());
            return found;
        } catch (RefusedException refusal) {
            if (ObjectRules.leadsNowhere(refusal, bucket.names().size())) {
                return null;
            }
            throw refusal;
        }
    }

    private Reply versioning(FilePath path) {
        Reply unused = answer(new ObjectQuery.Bucket(path, ObjectQuery.Bucket.Use.FIND));
        VersionedBucket bucket = VersionedBucket.find(tree, path);
        return new Reply.VersionStatus(
                bucket == null ? null : path.prefix(bucket.topDepth()),
                bucket == null ? VersionSettings.OFF : bucket.settings(),
                VersionTotals.NONE,
                0);
    }

    private Reply versions(ObjectQuery.Keys query) {
        requireLimit(query.limit());
        VersionedBucket bucket = VersionedBucket.find(tree, query.bucket());
        VersionedPath root = bucket == null ? null : VersionedPath.find(query.path(), this::find);
        BiFunction<String, Integer, Reply.ObjectPage> keys =
                (after, limit) -> query.selection().isForExpiry()
                        ? new Reply.ObjectPage(List.of(), null)
                        : answer(new ObjectQuery.Keys(
                                query.bucket(),
                                query.prefix(),
                                query.delimited(),
                                after,
                                limit,
                                query.selection(),
                                query.granted()));
        return bucket == null || root == null
                ? keys.apply(VersionPosition.parse(query.after()).key(), query.limit())
                : new VersionPage(query, bucket, root, level).read(keys);
    }

    private Reply.ObjectPage answer(ObjectQuery.Keys query) {
        requireStill(query.granted());
        Stat only = query.selection() == ObjectQuery.Selection.BUCKETS ? bucketOfToken(query.bucket()) : null;
        if (only != null) {
            String key = ObjectKey.text(only.path().name().bytes()) + '/';
            boolean wanted = key.startsWith(query.prefix()) && key.compareTo(query.after()) > 0;
            return new Reply.ObjectPage(
                    wanted ? List.of(new ObjectEntry(key, 0, only.mtimeNanos(), only.owner(), null)) : List.of(), null);
        }
        FilePath path = query.path();
        PathWalk.Found top = findDirectory(query.bucket(), path);
        boolean impossible = path.equals(query.bucket()) && query.prefix().contains("/");
        return top == null || impossible ? new Reply.ObjectPage(List.of(), null) : new KeyPage(query, level).read(top);
    }

    private static void requireLimit(int limit) {
        if (limit < 1 || limit > LIMIT_MAX) {
            throw Checks.invalid("a page has 1 to " + LIMIT_MAX + " entries");
        }
    }

    private Reply answer(ObjectQuery.Uploads query) {
        requireLimit(query.limit());
        FilePath path = query.path();
        // For its refusals. The directories above may be closed to a caller who reaches this one.
        PathWalk.Found unused = findDirectory(query.bucket(), path);
        String after = query.afterKey() + (query.afterId().isEmpty() ? "\1" : '\0' + query.afterId());
        TreeMap<String, ObjectEntry> first = new TreeMap<>();
        int visited = 0;
        for (int depth = query.bucket().names().size(); depth <= path.names().size(); depth++) {
            for (Iterator<Row> rows = uploadsIn(path.prefix(depth)); rows.hasNext(); ) {
                if (++visited > UPLOADS_MAX) {
                    throw Checks.refused(
                            ErrorCode.E2BIG, path, "more than " + UPLOADS_MAX + " uploads are too many to list");
                }
                ObjectEntry upload = upload(query.bucket().names().size(), path.prefix(depth), rows.next());
                if (upload != null
                        && (!query.ofStrangers() || ObjectKey.isOfStranger(id(upload)))
                        && upload.key().startsWith(query.prefix())
                        && order(upload).compareTo(after) > 0) {
                    first.put(order(upload), upload);
                }
                if (first.size() > query.limit() + 1) {
                    first.pollLastEntry();
                }
            }
        }
        List<ObjectEntry> page = first.values().stream().limit(query.limit()).toList();
        return new Reply.ObjectPage(
                page, first.size() > page.size() ? page.get(page.size() - 1).key() : null);
    }

    private static String order(ObjectEntry upload) {
        return upload.key() + '\0' + id(upload);
    }

    private static String id(ObjectEntry upload) {
        return Objects.requireNonNull(upload.info()).upload();
    }

    private Iterator<Row> uploadsIn(FilePath directory) {
        try {
            PathWalk.Found found = find(directory);
            boolean open = !found.isInSnapshot() && tree.permissions().mayList(found.inode());
            return open ? Uploads.in(tree, found.number()).iterator() : Collections.emptyIterator();
        } catch (RefusedException closedOrMissing) {
            return Collections.emptyIterator();
        }
    }

    /** Null for an entry that is no upload, or that the caller can neither read nor abort. */
    private @Nullable ObjectEntry upload(int bucketDepth, FilePath directory, Row row) {
        FilePath path = directory.child(Name.owning(Dentry.name(row.key())));
        Inode entry = tree.inode(Dentry.decode(row.value()));
        Stat stat = entry.isDirectory() && tree.permissions().isOwner(tree.directory(entry.parent()))
                ? entry.stat(path, tree.xattrs(entry), null)
                : tree.stat(path, entry);
        if (!Uploads.isUpload(path, stat.xattrs())) {
            return null;
        }
        String above = directory.names().size() == bucketDepth
                ? ""
                : new ObjectKey(directory, bucketDepth, true).below(bucketDepth);
        String key = above
                + ObjectKey.text(Objects.requireNonNull(stat.xattrs().get(ObjectKey.UPLOAD_XATTR)))
                        .substring(Long.BYTES);
        // Nothing sets the access time after the creation.
        return new ObjectEntry(
                key,
                0,
                stat.atimeNanos(),
                stat.owner(),
                new ObjectInfo("", "", ObjectKey.uploadId(bucketDepth, path), 0, Map.of()));
    }
}
