package io.metroon.namespace.object;

import io.metroon.namespace.Reply;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.usage.Standings;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Answers the queries about objects from one state. */
public record ObjectReader(VisibleTree tree) {
    private static final int LIMIT_MAX = 1_000;

    /** Uploads are stored by id and listed by key, so a page reads all of a directory. */
    private static final int UPLOADS_MAX = 50_000;

    public Reply answer(ObjectQuery query) {
        if (query instanceof ObjectQuery.Get get) {
            return answer(get);
        } else if (query instanceof ObjectQuery.Keys keys) {
            return answer(keys);
        }
        return query instanceof ObjectQuery.Uploads uploads ? answer(uploads) : answer((ObjectQuery.CheckPut) query);
    }

    private PathWalk.Found find(FilePath path) {
        return PathWalk.find(tree, path, false, 0);
    }

    private Reply answer(ObjectQuery.Get get) {
        PathWalk.Found found = find(get.path());
        Inode object = ObjectRules.requireReadable(found, get.key());
        Stat stat = found.tree().stat(get.path(), object);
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
        LookupResult place = ObjectRules.requirePuttable(tree, check.key(), path -> {
            PathWalk.Found found = find(path);
            if (found.isInSnapshot()) {
                throw Checks.refused(ErrorCode.EPERM, path, "snapshots are read-only");
            }
            return found.place();
        });
        new Standings(tree).requireRoom(place, check.size());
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

    private Reply answer(ObjectQuery.Keys query) {
        requireLimit(query.limit());
        FilePath path = query.path();
        PathWalk.Found top = findDirectory(query.bucket(), path);
        boolean impossible = path.equals(query.bucket()) && query.prefix().contains("/");
        return top == null || impossible ? new Reply.ObjectPage(List.of(), null) : new KeyPage(query).read(top);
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
        return upload.key() + '\0' + Objects.requireNonNull(upload.info()).upload();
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

    /** Null for an entry that is no upload, or whose attributes the caller may not read. */
    private @Nullable ObjectEntry upload(int bucketDepth, FilePath directory, Row row) {
        FilePath path = directory.child(Name.owning(Dentry.name(row.key())));
        Stat stat = tree.stat(path, tree.inode(Dentry.decode(row.value())));
        if (!Uploads.isUpload(path, stat.xattrs())) {
            return null;
        }
        String above = directory.names().size() == bucketDepth
                ? ""
                : new ObjectKey(directory, bucketDepth, true).below(bucketDepth);
        String key = above
                + ObjectKey.text(Objects.requireNonNull(stat.xattrs().get(Uploads.XATTR)))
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
