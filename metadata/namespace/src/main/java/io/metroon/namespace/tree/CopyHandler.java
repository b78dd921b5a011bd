package io.metroon.namespace.tree;

import io.metroon.namespace.Attributes;
import io.metroon.namespace.Command;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Stat.ContentState;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Copies single entries. Callers copy a tree entry by entry, which keeps log entries small. */
final class CopyHandler {
    private final Tree tree;
    private final AttributeRules attributeRules;
    private final OwnerRules ownerRules;
    private final LockRules lockRules;
    private final Limits limits;

    CopyHandler(Tree tree, AttributeRules attributeRules, OwnerRules ownerRules, LockRules lockRules, Limits limits) {
        this.tree = tree;
        this.attributeRules = attributeRules;
        this.ownerRules = ownerRules;
        this.lockRules = lockRules;
        this.limits = limits;
    }

    Reply handle(Command.Copy copy) {
        PathWalk.Found from = PathWalk.findWritten(tree, copy.from(), copy.follow(), limits.linksFollowedMax());
        Inode source = from.inode();
        from.tree().permissions().require(copy.from(), source, source.target() == null ? Permissions.READ : 0);
        if (source.content() == ContentState.ABSENT) {
            throw Checks.refused(ErrorCode.ENODATA, copy.from(), "the bytes are not kept here");
        }
        LookupResult to = PathWalk.resolve(tree, copy.to(), false, limits.linksFollowedMax());
        return to.dentry() == null ? create(copy, from.tree(), source, to) : replace(copy, from.tree(), source, to);
    }

    private Reply create(Command.Copy copy, TreeView there, Inode source, LookupResult to) {
        Attributes given = ownerRules.ofCopy(to, source);
        lockRules.requireNamesUnlocked(copy.to(), to.directory());
        Inode.Draft draft = tree.create(source.type());
        draft.parent = source.isDirectory() ? to.directory() : 0;
        draft.target = source.target();
        attributeRules.apply(copy.to(), draft, given);
        Inode made = fill(copy.to(), there, source, draft, null);
        tree.link(to, made);
        tree.extendPaths(to, made);
        tree.namesChanged(to.directory());
        tree.changes().created(to, made);
        return new Reply.Stated(tree.stat(copy.to(), made), true);
    }

    private Reply replace(Command.Copy copy, TreeView there, Inode source, LookupResult to) {
        Inode existing = tree.inode(Checks.requireDentry(to));
        if (!copy.overwrite() || !source.isFile() || !existing.isFile()) {
            throw Checks.refused(ErrorCode.EEXIST, copy.to(), "exists already");
        }
        Attributes given = ownerRules.ofWrite(copy.to(), existing, Attributes.NONE);
        lockRules.requireUnlocked(to);
        if (there.view() == tree.view() && source.number() == existing.number()) {
            return new Reply.Stated(tree.stat(copy.to(), existing), false);
        }
        Inode.Draft draft = tree.change(to, existing);
        attributeRules.apply(copy.to(), draft, given);
        Inode replaced = fill(copy.to(), there, source, draft, existing);
        tree.save(to, replaced);
        tree.changes().updated(to, replaced);
        return new Reply.Stated(tree.stat(copy.to(), replaced), false);
    }

    private Inode fill(FilePath path, TreeView there, Inode source, Inode.Draft draft, @Nullable Inode replaced) {
        if (source.isChunked()) {
            Checks.requireCopyable(path, source);
            attributeRules.setChunked(draft, tree.extents().copy(source.contentNumber()));
        } else if (source.isFile()) {
            attributeRules.setContent(path, draft, there.content(source));
        }
        SortedMap<String, byte[]> xattrs = ownerRules.ofCopy(there.xattrs(source), replaced);
        if (!xattrs.isEmpty() || draft.hasXattrs) {
            tree.putXattrs(draft.number(), xattrs);
        }
        draft.hasXattrs = !xattrs.isEmpty();
        if (replaced == null || tree.permissions().isOwner(replaced)) {
            draft.atimeNanos = source.atimeNanos();
            draft.mtimeNanos = source.mtimeNanos();
        }
        return draft.done();
    }
}
