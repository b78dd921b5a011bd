package io.metroon.namespace.operation;

import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Reply;
import io.metroon.namespace.lock.LockRules;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat.ContentState;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.tree.AttributeRules;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.OwnerRules;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeView;
import org.jspecify.annotations.Nullable;

/** Copies single entries. Callers copy a tree entry by entry, which keeps log entries small. */
public record CopyHandler(Tree tree, LockRules locks) {
    /** Without {@link Feature#POSIX} a copy adds a reference to every chunk, at about 3 microseconds each. */
    private static final long BYTES_MAX = 1L << 36;

    public Reply handle(Command.Copy copy) {
        if (tree.has(Feature.COPIED_CONTENT) && copy.to().anchor() instanceof Anchor.Handle) {
            return copyContent(copy);
        }
        PathWalk.Found from = VisibleTree.openSource(tree, copy.from(), copy.follow());
        Inode source = from.inode();
        from.tree().permissions().require(copy.from(), source, source.target() == null ? Permissions.READ : 0);
        requireBytes(copy.from(), source);
        LookupResult to = tree.open(copy.to(), false);
        Inode result = to.dentry() == null ? create(from.tree(), source, to) : replace(copy, from, source, to);
        return new Reply.Stated(tree.stat(copy.to(), result), to.dentry() == null);
    }

    private Reply copyContent(Command.Copy copy) {
        PathWalk.Found from = copy.from().anchor() instanceof Anchor.Handle
                ? new PathWalk.Found(tree, tree.openFile(copy.from(), false))
                : VisibleTree.openSource(tree, copy.from(), copy.follow());
        Inode source = from.inode();
        from.tree().permissions().requireContent(copy.from(), source, Permissions.READ);
        if (!source.isFile()) {
            throw Checks.refused(ErrorCode.EINVAL, copy.from(), "is no regular file");
        }
        requireBytes(copy.from(), source);
        LookupResult to = tree.openFile(copy.to(), false);
        Inode existing = tree.inode(Checks.requireDentry(to));
        Attributes given = new OwnerRules(tree).ofWrite(copy.to(), existing, Attributes.NONE);
        locks.requireUnlocked(to);
        if (existing.size() > 0 || !AttributeRules.isWritable(existing)) {
            throw Checks.refused(ErrorCode.EEXIST, copy.to(), "has content already");
        }
        Inode filled = tree.update(to, existing, draft -> setContent(copy.to(), from.tree(), source, given, draft));
        return new Reply.Stated(tree.stat(copy.to(), filled), false);
    }

    private static void requireBytes(FilePath path, Inode source) {
        if (source.content() == ContentState.ABSENT) {
            throw Checks.refused(ErrorCode.ENODATA, path, "the bytes are not kept here");
        }
    }

    private Inode create(TreeView there, Inode source, LookupResult to) {
        Attributes given = new OwnerRules(tree).ofCopy(to, source);
        locks.requireNamesUnlocked(to.path(), to.directory());
        Inode.Draft draft = tree.create(source.type());
        draft.target = source.target();
        draft.device = source.device();
        fill(to.path(), there, source, given, draft, null);
        return tree.link(to, draft);
    }

    private Inode replace(Command.Copy copy, PathWalk.Found from, Inode source, LookupResult to) {
        Inode existing = tree.inode(Checks.requireDentry(to));
        if (!copy.overwrite() || !source.isFile() || !existing.isFile()) {
            throw Checks.refused(ErrorCode.EEXIST, copy.to(), "exists already");
        }
        Attributes given = new OwnerRules(tree).ofWrite(copy.to(), existing, Attributes.NONE);
        locks.requireUnlocked(to);
        return !from.isInSnapshot() && source.number() == existing.number()
                ? existing
                : tree.update(to, existing, draft -> fill(copy.to(), from.tree(), source, given, draft, existing));
    }

    private void setContent(FilePath path, TreeView there, Inode source, Attributes given, Inode.Draft draft) {
        AttributeRules rules = new AttributeRules(tree);
        rules.apply(path, draft, given);
        if (source.isChunked() && source.size() > BYTES_MAX && !tree.has(Feature.POSIX)) {
            throw Checks.refused(ErrorCode.EFBIG, path, "at most " + BYTES_MAX + " bytes are copied in one step");
        }
        if (source.isChunked()) {
            rules.setChunked(draft, tree.extents().copy(source.chunks()));
        } else if (source.isFile()) {
            rules.setContent(path, draft, there.content(source));
        }
    }

    private void fill(
            FilePath path,
            TreeView there,
            Inode source,
            Attributes given,
            Inode.Draft draft,
            @Nullable Inode replaced) {
        setContent(path, there, source, given, draft);
        draft.setXattrs(new OwnerRules(tree).ofCopy(there.xattrs(source), replaced));
        if (replaced == null || tree.permissions().isOwner(replaced)) {
            draft.atimeNanos = source.atimeNanos();
            draft.mtimeNanos = source.mtimeNanos();
        }
    }
}
