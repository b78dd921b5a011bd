package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Query;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Stat;
import io.metroon.namespace.Stat.ContentState;
import io.metroon.namespace.Token;
import io.metroon.namespace.batch.SplitBatch;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Answers queries from one view. A listing must fit into one page, otherwise it is refused with E2BIG; {@link Listings}
 * handles listings of several pages.
 */
final class QueryHandler implements Query.Handler<Reply> {
    private final TreeView tree;
    private final LockView locks;
    private final Limits limits;
    private final LongSupplier revision;

    /** A handler for a view; {@code revision} returns the view's revision. */
    QueryHandler(TreeView tree, LockView locks, Limits limits, LongSupplier revision) {
        this.tree = tree;
        this.locks = locks;
        this.limits = limits;
        this.revision = revision;
    }

    /** The reply, or the refusal. */
    Reply answer(Query query) {
        try {
            return query.dispatch(this);
        } catch (RefusedException e) {
            return e.refusal();
        }
    }

    @Override
    public Reply handle(Query.GetStat getStat) {
        PathWalk.Found found = PathWalk.find(tree, getStat.path(), getStat.follow(), limits.linksFollowedMax());
        if (getStat.mustBeDirectory()) {
            Checks.requireDirectory(found.place());
        }
        return new Reply.Stated(found.tree().stat(getStat.path(), found.inode()), false);
    }

    @Override
    public Reply handle(Query.GetContent getContent) {
        PathWalk.Found found = PathWalk.find(tree, getContent.path(), true, limits.linksFollowedMax());
        Checks.requireFile(found.place());
        Inode file = found.inode();
        found.tree().permissions().require(getContent.path(), file, Permissions.READ);
        if (file.content() == ContentState.ABSENT) {
            throw Checks.refused(ErrorCode.ENODATA, getContent.path(), "the bytes are not kept here");
        }
        Stat stat = found.tree().stat(getContent.path(), file);
        return file.isChunked()
                ? new Reply.Chunked(stat, file.contentNumber())
                : new Reply.Content(stat, found.tree().content(file));
    }

    @Override
    public Reply handle(Query.CheckAccess check) {
        PathWalk.Found found = PathWalk.find(tree, check.path(), true, limits.linksFollowedMax());
        Inode inode = found.inode();
        Token token = tree.admission().token();
        boolean writes = Permissions.has(check.rights(), Permissions.WRITE);
        if (writes && token != null && token.scope().readOnly()) {
            throw Checks.refused(ErrorCode.EACCES, check.path(), "the token only reads");
        }
        if (writes && found.isPast()) {
            throw Checks.refused(ErrorCode.EACCES, check.path(), "snapshots are read-only");
        }
        found.tree().permissions().require(check.path(), inode, check.rights());
        return new Reply.Stated(found.tree().stat(check.path(), inode), false);
    }

    @Override
    public Reply handle(Query.GetExtent getExtent) {
        return tree.extent(getExtent.number(), getExtent.offset());
    }

    @Override
    public Reply handle(Query.GetPage getPage) {
        Checks.requirePage(getPage);
        if (getPage.cursor() != null) {
            throw Checks.invalid("a listing inside a batch has one page and no cursor");
        }
        PathWalk.Found found = PathWalk.directory(tree, getPage.path(), limits.linksFollowedMax());
        Page page = new Page(getPage, Checks.requireDentry(found.place()).inode());
        List<Reply.Entry> entries = page.read(found.tree());
        if (page.end() != null) {
            return SplitBatch.pageTooSmall(getPage.path());
        }
        return new Reply.Listed(getPage.path(), revision.getAsLong(), entries, null);
    }

    @Override
    public Reply handle(Query.GetEncodedPage getPage) {
        throw new IllegalStateException("listings answer it");
    }

    @Override
    public Reply handle(Query.GetLocks getLocks) {
        PathWalk.Found found = PathWalk.find(tree, getLocks.path(), true, limits.linksFollowedMax());
        LookupResult place = found.place();
        Checks.requireDentry(place);
        if (found.isPast()) {
            return new Reply.Locks(List.of(), List.of());
        }
        return new LockPage(new LockView(tree.view(), found.tree(), locks::clockMillis), getLocks.after())
                .read(place, tree.permissions());
    }

    @Override
    public Reply handle(Query.GetSnapshots getSnapshots) {
        PathWalk.Found found = PathWalk.directory(tree, getSnapshots.path(), limits.linksFollowedMax());
        long directory = Checks.requireDentry(found.place()).inode();
        Long restoring = Restores.of(tree.view()).all().stream()
                .filter(restore -> restore.target() == directory)
                .map(restore -> restore.progress().entries())
                .reduce(Long::sum)
                .orElse(null);
        return found.isPast()
                ? new Reply.Snapshots(List.of())
                : new Reply.Snapshots(
                        new Snapshots(tree.view()).of(directory), new Schedules(tree.view()).of(directory), restoring);
    }

    @Override
    public Reply handle(Query.GetSnapshotCost cost) {
        PathWalk.Found found = PathWalk.directory(tree, cost.path(), limits.linksFollowedMax());
        // The sum tells about entries that others may not see.
        found.tree().permissions().requireOwner(cost.path(), found.inode());
        return new SnapshotCost(
                        tree.view(), Snapshots.require(found, cost.name()).revision())
                .count();
    }

    @Override
    public Reply handle(Query.GetTrash getTrash) {
        return new TrashView(tree.view()).page(tree.permissions(), getTrash.after());
    }

    @Override
    public Reply handle(Query.At at) {
        throw new IllegalStateException("the state is chosen before");
    }

    @Override
    public Reply handle(Query.GetDifferences getDifferences) {
        throw new IllegalStateException("a comparison needs a whole state");
    }

    @Override
    public Reply handle(Query.As as) {
        throw new IllegalStateException("the caller is set before");
    }

    @Override
    public Reply handle(Query.Account account) {
        throw new IllegalStateException("questions about users need a whole state");
    }

    @Override
    public Reply handle(Query.GetChanges getChanges) {
        throw new IllegalStateException("changes aren't part of a state");
    }

    @Override
    public Reply handle(Query.GetUsage getUsage) {
        throw Checks.invalid("the usage of an earlier revision is not available");
    }
}
