package io.metroon.namespace.object;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Reply;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.operation.ContentHandler;
import io.metroon.namespace.operation.CreateHandler;
import io.metroon.namespace.operation.DeleteHandler;
import io.metroon.namespace.operation.SetAttributesHandler;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.tree.Acl;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts, copies and deletes objects. Apply thread only. */
public record ObjectHandler(Tree tree, LockRules locks, DeleteHandler deletes) {
    public Reply handle(ObjectChange change) {
        if (change instanceof ObjectChange.Put put) {
            return handle(put);
        } else if (change instanceof ObjectChange.Copy copy) {
            return handle(copy);
        } else if (change instanceof ObjectChange.Begin begin) {
            return uploads().begin(begin);
        } else if (change instanceof ObjectChange.Delete delete) {
            delete(delete.key(), delete.match());
        } else if (change instanceof ObjectChange.Abort abort) {
            uploads().abort(abort.path());
        } else {
            FilePath bucket = ((ObjectChange.DeleteBucket) change).path();
            uploads().abortAllIn(bucket);
            remove(bucket);
        }
        return new Reply.Done();
    }

    public Uploads uploads() {
        return new Uploads(tree, locks, deletes);
    }

    private Reply handle(ObjectChange.Put put) {
        if (!put.info().upload().isEmpty()) {
            uploads().complete(put.key(), put.info().upload());
        }
        if (put.staged() == null && put.chunks().isEmpty()) {
            return put(put.key(), put.info(), put.match(), put.bytes(), null);
        }
        ContentHandler.requireChunks(put.chunks(), 0);
        return put(
                put.key(), put.info(), put.match(), put.bytes(), tree.extents().complete(put.staged(), put.chunks()));
    }

    private Reply handle(ObjectChange.Copy copy) {
        PathWalk.Found from =
                tree.openLiteral(VisibleTree.of(tree), copy.source().path(), UnaryOperator.identity());
        Inode source = ObjectRules.requireReadable(from, copy.source());
        ObjectRules.requireBytes(copy.source(), source);
        Stat stat = from.tree().stat(copy.source().path(), source);
        require(copy.ofSource(), stat);
        ObjectInfo old = ObjectInfo.of(stat);
        ObjectInfo info = new ObjectInfo(
                old.etag(), old.checksum(), "", 0, Objects.requireNonNullElse(copy.headers(), old.headers()));
        // The content is taken first, since the source may be what the copy replaces.
        return put(
                copy.key(),
                info,
                copy.match(),
                from.tree().content(source),
                source.isChunked() ? tree.extents().copy(source.chunks()) : null);
    }

    private Reply put(ObjectKey key, ObjectInfo info, ObjectMatch match, byte[] bytes, Extents.@Nullable Whole chunks) {
        FilePath path = key.path();
        LookupResult place = tree.openLiteral(tree, path, missing -> makeParent(key, missing))
                .place();
        Inode old = place.dentry() == null ? null : tree.inode(place.dentry());
        if (old != null) {
            ObjectRules.requireSameType(key, old);
        }
        if (old != null && ObjectRules.isObject(tree, old, key.directory())) {
            require(match, tree.stat(path, old));
        } else if (!match.ifMatch().isEmpty()) {
            throw ObjectRules.absent(key);
        }
        if (key.directory()) {
            if (bytes.length > 0 || chunks != null) {
                throw Checks.refused(
                        ErrorCode.EISDIR, path, "a key that ends with a slash is a directory, and has no content");
            }
            return putDirectory(place, old, info);
        }
        Attributes attributes = attributes(info, old);
        if (old != null) {
            remove(path);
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
        return new Reply.Stated(tree.stat(path, made), old == null);
    }

    /** A new file has the rights of the one that it replaces, as far as the caller may give them. */
    private Attributes attributes(ObjectInfo info, @Nullable Inode old) {
        Map<String, byte[]> xattrs =
                new TreeMap<>(Map.of(ObjectInfo.XATTR, info.encode(tree.rows().revision())));
        if (old == null) {
            return ObjectRules.attributes(null, xattrs);
        }
        Map<String, Attributes.Setting> settings =
                new TreeMap<>(ObjectRules.attributes(null, xattrs).xattrs());
        settings.put(Acl.ACCESS, new Attributes.Setting(tree.xattrs(old).get(Acl.ACCESS)));
        Permissions caller = tree.permissions();
        return new Attributes(
                old.mode() & 0777,
                caller.isSuperuser() ? old.owner() : null,
                caller.isMember(old.group()) ? old.group() : null,
                null,
                null,
                null,
                settings,
                null);
    }

    private Reply putDirectory(LookupResult place, @Nullable Inode old, ObjectInfo info) {
        if (old != null) {
            return setInfo(place.path(), info.encode(old.contentVersion()));
        }
        Inode made =
                new CreateHandler(tree, locks).make(place, EntryType.DIRECTORY, attributes(info, null), draft -> {});
        return new Reply.Stated(tree.stat(place.path(), made), true);
    }

    private Reply setInfo(FilePath directory, byte @Nullable [] info) {
        Attributes set = new Attributes(
                null, null, null, null, null, null, Map.of(ObjectInfo.XATTR, new Attributes.Setting(info)), null);
        return new SetAttributesHandler(tree, locks)
                .handle(new Command.SetAttributes(directory, false, true, set, Condition.NONE));
    }

    /** A missing bucket stays missing. */
    private LookupResult makeParent(ObjectKey key, LookupResult missing) {
        if (Stream.iterate(missing, Objects::nonNull, LookupResult::above).count() <= key.bucketDepth()) {
            return missing;
        }
        LookupResult made = new CreateHandler(tree, locks).makeParent(missing);
        new ImplicitParents(tree).mark(tree.inode(Checks.requireDentry(made)));
        return made;
    }

    private static void require(ObjectMatch match, Stat object) {
        if (!match.isExpected(object) || !match.isModified(object)) {
            throw Checks.refused(
                    ErrorCode.ECONDITION, object.path(), "the object is not in the state that the request expects");
        }
    }

    private void delete(ObjectKey key, ObjectMatch match) {
        LookupResult place;
        try {
            place = tree.openLiteral(key.path());
        } catch (RefusedException refusal) {
            if (ObjectRules.leadsNowhere(refusal, key.bucketDepth())) {
                return;
            }
            throw refusal;
        }
        Inode entry = place.dentry() == null ? null : tree.inode(place.dentry());
        if (entry == null || !ObjectRules.isObject(tree, entry, key.directory())) {
            return;
        }
        require(match, tree.stat(key.path(), entry));
        if (entry.isDirectory() && !tree.isEmpty(entry.number())) {
            setInfo(key.path(), null);
            new ImplicitParents(tree).mark(tree.directory(entry.number()));
        } else {
            remove(key.path());
            removeParents(key, place);
        }
    }

    private void removeParents(ObjectKey key, LookupResult removed) {
        LookupResult below = removed;
        for (int depth = key.path().names().size() - 1;
                depth > key.bucketDepth() && new ImplicitParents(tree).isUnused(below.directory());
                depth--) {
            try {
                remove(key.path().prefix(depth));
            } catch (RefusedException stays) {
                // Rights, a lock or a snapshot keep it. A delete checks before it changes anything.
                return;
            }
            below = Objects.requireNonNull(below.above());
        }
    }

    private void remove(FilePath path) {
        deletes.handle(new Command.Delete(path, false, false, Condition.NONE));
    }
}
