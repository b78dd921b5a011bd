package io.metroon.namespace.object;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectLock;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.operation.ContentHandler;
import io.metroon.namespace.operation.CreateHandler;
import io.metroon.namespace.operation.DeleteHandler;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.version.PathHistory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts and copies objects, and passes the other changes on. Apply thread only. */
public record ObjectHandler(Tree tree, LockRules locks, DeleteHandler deletes, PathHistory history) {
    public Reply handle(Command.OnObjects command) {
        if (command.granted() != null) {
            String publisher =
                    new PublicObjects(VisibleTree.of(tree), tree.level()).requirePublisher(command.granted());
            Permissions caller = tree.permissions();
            caller.require(
                    command.change().path(),
                    caller.caller() == null || caller.user().equals(publisher));
        }
        history.showsNull(command.change() instanceof ObjectChange.OfKey change && versioned(change.key()) != null);
        return handle(command.change());
    }

    private Reply handle(ObjectChange change) {
        switch (change) {
            case ObjectChange.Put put -> {
                return handle(put);
            }
            case ObjectChange.Copy copy -> {
                return handle(copy);
            }
            case ObjectChange.Begin begin -> {
                return handle(begin);
            }
            case ObjectChange.Delete delete -> {
                VersionedKey versioned = open(delete.key());
                if (versioned != null) {
                    return new VersionDeletes(tree, locks, deletes, history).delete(versioned, delete);
                }
                new ObjectDeletes(tree, locks, deletes).delete(delete.key(), delete.match());
            }
            case ObjectChange.ExpireVersion expire ->
                new VersionDeletes(tree, locks, deletes, history).expire(open(expire.key()), expire);
            case ObjectChange.Lock lock -> {
                return new ObjectLocks(tree, history.store()).change(open(lock.key()), lock);
            }
            case ObjectChange.Expire expire -> new ObjectDeletes(tree, locks, deletes).expire(expire);
            case ObjectChange.Label label -> {
                return handle(label);
            }
            case ObjectChange.Configure configure -> new ObjectSettings(tree, locks).handle(configure);
            case ObjectChange.Abort abort -> uploads().abort(abort.path());
            case ObjectChange.DeleteBucket delete -> {
                FilePath bucket = delete.path();
                uploads().abortAllIn(bucket);
                new ObjectDeletes(tree, locks, deletes).deleteBucket(bucket, history.store());
            }
        }
        return new Reply.Done();
    }

    public Uploads uploads() {
        return new Uploads(tree, locks, deletes);
    }

    /** Null unless the bucket of a key keeps versions. Reads no row in a cluster without any. */
    private @Nullable VersionedBucket versioned(ObjectKey key) {
        return VersionedBucket.find(tree, key.bucket(), history.store().knownTops());
    }

    private @Nullable VersionedKey open(ObjectKey key) {
        return VersionedKey.find(key, versioned(key), path -> tree.openLiteral(tree, path, UnaryOperator.identity()));
    }

    private Reply handle(ObjectChange.Begin begin) {
        Reply begun = uploads().begin(begin);
        ObjectLock.in(begin.headers()).ifPresent(lock -> {
            ObjectLocks.requireLockable(begin.key(), versioned(begin.key()));
            // Refused now, and not after the last part.
            if (lock.untilMillis() != null) {
                RetentionLocks.requireWithinBound(tree.rows(), lock.untilMillis() - tree.stampMillis());
            }
        });
        return begun;
    }

    private Reply handle(ObjectChange.Label label) {
        VersionedKey key = open(label.key());
        Inode file = key == null ? null : key.namedFile();
        if (key != null && file == null) {
            return new ObjectSettings(tree, locks).labelOld(key, label, history.store());
        }
        if (key != null && file != null && label.labels().containsKey(ObjectInfo.TAGS)) {
            // A tag can make a lifecycle rule remove the version.
            key.requireManageable(key.describe(file).info(), file);
        }
        new ObjectSettings(tree, locks).handle(label);
        return key == null || file == null ? new Reply.Done() : key.reply(key.describe(file));
    }

    private Reply handle(ObjectChange.Put put) {
        ObjectInfo info = put.info();
        if (!info.upload().isEmpty()
                && uploads().complete(put.key(), info.upload())
                && ObjectAcl.in(info.headers()) != ObjectAcl.PUBLIC_READ) {
            info = info.amended(ObjectAcl.OWNER_ONLY.asHeaders());
        }
        if (put.staged() == null && put.chunks().isEmpty()) {
            return put(put.key(), info, put.match(), put.bytes(), null, Source.NONE);
        }
        ContentHandler.requireChunks(put.chunks(), 0);
        return put(
                put.key(),
                info,
                put.match(),
                put.bytes(),
                tree.extents().complete(put.staged(), put.chunks()),
                Source.NONE);
    }

    /**
     * What a copy takes from its source besides the content.
     *
     * @param closed its rights, unless everybody may read it
     * @param xattrs its {@code user.} attributes
     * @param version absent if its bucket keeps none
     */
    private record Source(
            ObjectRights.@Nullable Model closed,
            Map<String, byte[]> xattrs,
            @Nullable ObjectVersion version) {
        static final Source NONE = new Source(null, Map.of(), null);

        static Source of(TreeView tree, Inode file, @Nullable ObjectVersion version) {
            ObjectRights.Model rights = ObjectRights.Model.of(tree, file);
            return new Source(
                    rights.isClosed() ? rights : null, tree.xattrs(file).subMap("user.", "user/"), version);
        }
    }

    private Reply handle(ObjectChange.Copy copy) {
        VisibleTree shown = VisibleTree.of(tree);
        ReadableObject from = ReadableObject.find(
                shown,
                tree.level(),
                history.store().knownTops(),
                copy.source(),
                path -> tree.openLiteral(shown, path, UnaryOperator.identity()));
        Inode source = from.inode();
        Stat stat = from.stat();
        ObjectVersion version = ObjectVersion.of(stat).orElse(null);
        if (version != null && version.isMarker()) {
            throw ObjectRules.marker(copy.source());
        }
        ObjectRules.requireBytes(copy.source(), source);
        ObjectRules.require(copy.ofSource(), stat);
        ObjectInfo old = ObjectInfo.of(stat);
        ObjectInfo info = new ObjectInfo(
                old.etag(), old.checksum(), "", 0, Objects.requireNonNullElse(copy.headers(), old.headers()));
        info = info.amended(Map.of(ObjectInfo.TAGS, old.headers().getOrDefault(ObjectInfo.TAGS, "")))
                .amended(copy.labels());
        // The content is taken first, since the source may be what the copy replaces.
        return put(
                copy.key(),
                info,
                copy.match(),
                from.tree().content(source),
                source.isChunked() ? tree.extents().copy(source.chunks()) : null,
                tree.has(Feature.SHARED_OBJECTS) ? Source.of(from.tree(), source, version) : Source.NONE);
    }

    private Reply put(
            ObjectKey key,
            ObjectInfo info,
            ObjectMatch match,
            byte[] bytes,
            Extents.@Nullable Whole chunks,
            Source source) {
        FilePath path = key.path();
        ObjectTimes times = new ObjectTimes(tree, tree.level());
        ObjectPlaces places = new ObjectPlaces(tree, locks, deletes);
        LookupResult place = places.open(key);
        Inode old = places.clear(key, place);
        boolean isPart = path.parent().name().toString().startsWith(ObjectKey.UPLOAD_PREFIX);
        VersionedBucket bucket = isPart ? null : versioned(key);
        ObjectLock.in(info.headers()).ifPresent(lock -> ObjectLocks.requireLockable(key, bucket));
        if (old != null) {
            ObjectRules.requireSameType(key, old);
        }
        if (old != null && ObjectRules.isObject(tree, old, key.directory())) {
            ObjectRules.require(match, times.stat(key, place, old));
        } else if (!match.ifMatch().isEmpty()) {
            throw ObjectRules.absent(key);
        }
        if (key.directory()) {
            if (bytes.length > 0 || chunks != null) {
                throw Checks.refused(
                        ErrorCode.EISDIR, path, "a key that ends with a slash is a directory, and has no content");
            }
            return putDirectory(place, old, withoutAclAndLock(info), source);
        }
        List<ObjectRights.Model> models = Stream.of(
                        old != null && tree.has(Feature.SHARED_OBJECTS) ? ObjectRights.Model.of(tree, old) : null,
                        source.closed())
                .filter(Objects::nonNull)
                .toList();
        ObjectRights rights = new ObjectRights(tree);
        ObjectAcl acl = tree.has(Feature.SHARED_OBJECTS)
                ? rights.ofPut(key, place, ObjectAcl.in(info.headers()))
                : ObjectAcl.DEFAULT;
        // A part keeps its ACL for the completion.
        Attributes attributes = attributes(isPart ? info : withoutAclAndLock(info), old, source, false);
        if (old != null) {
            deletes.handle(new Command.Delete(path, false, false, Condition.NONE));
        }
        AttributeRules rules = new AttributeRules(tree);
        Inode made = new CreateHandler(tree, locks)
                .make(
                        new LookupResult(path, place.directory(), place.name(), null, place.above()),
                        EntryType.FILE,
                        attributes,
                        chunks == null
                                ? draft -> rules.setContent(path, draft, bytes)
                                : draft -> rules.setChunked(draft, chunks));
        made = rights.apply(place.with(made.dentry()), made, models, acl);
        Map<String, byte[]> versions = new TreeMap<>();
        if (bucket != null) {
            versions.put(
                    ObjectVersion.XATTR,
                    new ObjectLocks(tree, history.store())
                            .ofNew(bucket, place, made, info)
                            .encode());
        } else if (!isPart) {
            history.store().hideFromS3(place, made);
        }
        if (source.version() != null) {
            versions.put(ObjectVersion.SOURCE_XATTR, source.version().encode());
        }
        return new Reply.Stated(times.stat(key, place, made, versions), old == null);
    }

    private static ObjectInfo withoutAclAndLock(ObjectInfo info) {
        return info.headers().containsKey(ObjectAcl.HEADER) || info.headers().containsKey(ObjectLock.HEADER)
                ? info.amended(Map.of(ObjectAcl.HEADER, "", ObjectLock.HEADER, ""))
                : info;
    }

    /** A new entry has the rights of the one that it replaces, or else of a closed source, as far as the caller may give them. */
    private Attributes attributes(ObjectInfo info, @Nullable Inode old, Source source, boolean directory) {
        Map<String, byte[]> xattrs = new TreeMap<>(source.xattrs());
        xattrs.put(ObjectInfo.XATTR, info.encode(tree.rows().revision()));
        ObjectRights.Model closed = source.closed();
        if (old != null) {
            return like(old, tree.xattrs(old).get(Acl.ACCESS), xattrs);
        }
        if (closed == null || closed.file().isDirectory() != directory) {
            return ObjectRules.attributes(null, xattrs);
        }
        return directory
                ? ObjectRules.attributes(0700, xattrs)
                : like(closed.file(), closed.acl() == null ? null : closed.acl().text(), xattrs);
    }

    private Attributes like(Inode file, byte @Nullable [] acl, Map<String, byte[]> xattrs) {
        Map<String, Attributes.Setting> settings =
                new TreeMap<>(ObjectRules.attributes(null, xattrs).xattrs());
        settings.put(Acl.ACCESS, new Attributes.Setting(acl));
        Permissions caller = tree.permissions();
        return new Attributes(
                file.mode() & 0777,
                caller.isSuperuser() ? file.owner() : null,
                caller.isMember(file.group()) ? file.group() : null,
                null,
                null,
                null,
                settings,
                null);
    }

    private Reply putDirectory(LookupResult place, @Nullable Inode old, ObjectInfo info, Source source) {
        if (old != null) {
            return new ObjectSettings(tree, locks).setInfo(place.path(), info.encode(old.contentVersion()));
        }
        Inode made = new CreateHandler(tree, locks)
                .make(place, EntryType.DIRECTORY, attributes(info, null, source, true), draft -> {});
        if (tree.has(Feature.SHARED_OBJECTS) && source.closed() == null) {
            made = new ImplicitParents(tree).adopt(place.with(made.dentry()), made, false);
        }
        return new Reply.Stated(tree.stat(place.path(), made), true);
    }
}
