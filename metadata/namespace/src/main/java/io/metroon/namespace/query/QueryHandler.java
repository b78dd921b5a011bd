package io.metroon.namespace.query;

import io.metroon.namespace.Feature;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.delegation.Delegations;
import io.metroon.namespace.extent.ExtentReader;
import io.metroon.namespace.extent.PackPlan;
import io.metroon.namespace.lease.FileLocks;
import io.metroon.namespace.lease.LeaseRow;
import io.metroon.namespace.lease.Leases;
import io.metroon.namespace.lock.LockPage;
import io.metroon.namespace.lock.LockView;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Stat.ContentState;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.object.ObjectReader;
import io.metroon.namespace.restore.Restores;
import io.metroon.namespace.retention.RetentionLocks;
import io.metroon.namespace.snapshot.Schedules;
import io.metroon.namespace.snapshot.SnapshotCost;
import io.metroon.namespace.snapshot.Snapshots;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.trash.TrashView;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.version.KnownTops;
import io.metroon.namespace.version.VersionReader;
import java.util.List;

/**
 * Answers queries from one view. A listing must fit into one page, otherwise it is refused with E2BIG; {@link Listings}
 * handles listings of several pages.
 */
public record QueryHandler(VisibleTree tree, long revision, long clockMillis, int level, KnownTops tops) {
    public QueryHandler(VisibleTree tree, long revision, long clockMillis, int level) {
        this(tree, revision, clockMillis, level, KnownTops.UNKNOWN);
    }

    /** The reply, or the refusal. */
    public Reply answer(Query query) {
        try {
            return dispatch(query);
        } catch (RefusedException e) {
            return Refusal.of(e);
        }
    }

    private Reply dispatch(Query query) {
        return switch (query) {
            case Query.GetStat stat -> handle(stat);
            case Query.GetContent content -> handle(content);
            case Query.GetRange range -> handle(range);
            case Query.GetConflict wanted -> {
                long inode = tree.permissions().requireHandle(wanted.handle()).inode();
                FileLocks locks = FileLocks.of(tree.view(), inode);
                FileLocks.Held lock = new FileLocks.Held(wanted.handle().lease(), wanted.lock());
                List<Long> lapsed =
                        tree.has(Feature.LAPSED_LEASES) ? locks.yieldingTo(lock, new Leases(tree.view())) : List.of();
                yield new Reply.Conflict(locks.without(lapsed).conflict(lock));
            }
            case Query.GetLease asked -> {
                LeaseRow lease = new Leases(tree.view())
                        .require(
                                asked.id(),
                                tree.permissions().user(),
                                tree.permissions().scope());
                yield new Reply.Leases(
                        List.of(new Delegations(tree.view()).shownToHolder(lease.at(clockMillis), tree)), false);
            }
            case Query.GetWriter writer -> handle(writer);
            case Query.GetPage page -> handle(page);
            case Query.CheckAccess check -> handle(check);
            case Query.CheckCopy copy -> new CopyCheck(tree, copy).answer();
            case Query.GetSuccessor successor -> handle(successor);
            case Query.OnObjects objects ->
                objects.about() instanceof ObjectQuery.CheckPut put && UploadCheck.repeats(tree, put.idempotencyKey())
                        ? new Reply.Done()
                        : new ObjectReader(tree, level, tops).answer(objects.about());
            case Query.OnVersions versions -> new VersionReader(tree).answer(versions.about());
            case Query.GetLocks locks -> handle(locks);
            case Query.GetSnapshots snapshots -> handle(snapshots);
            case Query.GetSnapshotCost cost -> SnapshotCost.of(tree, cost).count();
            case Query.GetTrash trash -> new TrashView(tree.view()).page(tree.permissions(), trash.after());
            default -> throw new IllegalArgumentException(query + " needs a whole state");
        };
    }

    private Reply handle(Query.GetStat getStat) {
        PathWalk.Found found = tree.findFile(getStat.path(), getStat.follow());
        if (getStat.mustBeDirectory()) {
            Checks.requireDirectory(found.place());
        }
        return new Reply.Stated(found.stat(getStat.path(), found.inode()), false);
    }

    private Reply handle(Query.GetContent getContent) {
        PathWalk.Found found = findReadable(getContent.path());
        Inode file = found.inode();
        Stat stat = found.stat(getContent.path(), file);
        // With its bytes, as a small file that was written whole: a second query could find it changed.
        byte[] small = file.isChunked() && file.size() <= PackPlan.INLINE_BYTES_MAX && tree.has(Feature.SMALL_WRITES)
                ? ExtentReader.inline(tree.view(), file.chunks())
                : null;
        if (small != null) {
            return new Reply.Content(stat, small);
        }
        return file.isChunked()
                ? new Reply.Chunked(stat, file.contentNumber())
                : new Reply.Content(stat, found.tree().content(file));
    }

    private Reply handle(Query.GetRange range) {
        long from = range.offset();
        if (from < 0 || range.length() < 0) {
            throw Checks.invalid("an offset or a length must not be negative");
        }
        PathWalk.Found found = findReadable(range.path());
        Inode file = found.inode();
        long to = from + Math.max(0, Math.min(range.length(), file.size() - from));
        Reply.Extent extent;
        if (from == to) {
            extent = new Reply.Extent(List.of(), to);
        } else if (file.isChunked()) {
            extent = ExtentReader.read(tree.view(), file.contentNumber(), from, to);
        } else {
            extent = new Reply.Extent(List.of(new Piece.Bytes(0, found.tree().content(file)).within(from, to)), to);
        }
        return new Reply.Range(found.stat(range.path(), file), extent);
    }

    private Reply handle(Query.GetWriter asked) {
        PathWalk.Found found = tree.findFile(asked.path(), true);
        Checks.requireFile(found.place());
        found.tree().permissions().requireContent(asked.path(), found.inode(), Permissions.READ);
        // A file in a snapshot shows the number of the live one.
        LeaseRow writer = found.isInSnapshot() ? null : new Leases(tree.view()).writer(found.number());
        return writer == null ? new Reply.Done() : new Reply.Leases(List.of(writer.at(clockMillis)), false);
    }

    private PathWalk.Found findReadable(FilePath path) {
        PathWalk.Found found = tree.findFile(path, true);
        Checks.requireFile(found.place());
        Inode file = found.inode();
        found.tree().permissions().requireContent(path, file, Permissions.READ);
        if (file.content() == ContentState.ABSENT) {
            throw Checks.refused(ErrorCode.ENODATA, path, "the bytes are not kept here");
        }
        return found;
    }

    private Reply handle(Query.GetSuccessor query) {
        tree.permissions().require(query.path(), tree.permissions().isSuperuser());
        PathWalk.Found found = tree.find(query.path(), true);
        Checks.requireDirectory(found.place());
        return new Reply.Stated(found.tree().successorStat(query.path(), found.inode()), false);
    }

    private Reply handle(Query.CheckAccess check) {
        PathWalk.Found found = tree.find(check.path(), true);
        Inode inode = found.inode();
        Token token = tree.principal().token();
        boolean writes = Permissions.has(check.rights(), Permissions.WRITE);
        if (writes && token != null && token.scope().readOnly()) {
            throw Checks.refused(ErrorCode.EACCES, check.path(), "the token only reads");
        }
        if (writes && found.isInSnapshot()) {
            throw Checks.refused(ErrorCode.EACCES, check.path(), "snapshots are read-only");
        }
        found.tree().permissions().require(check.path(), inode, check.rights());
        return new Reply.Stated(found.tree().stat(check.path(), inode), false);
    }

    private Reply handle(Query.GetPage getPage) {
        Page.requirePage(getPage);
        if (getPage.cursor() != null) {
            throw Checks.invalid("a listing inside a batch has one page and no cursor");
        }
        PathWalk.Found found = tree.findListable(getPage.path());
        Page page = new Page(getPage, found.number());
        List<Reply.Entry> entries = page.read(found.tree());
        if (page.end() != null) {
            return SplitBatch.pageTooSmall(getPage.path());
        }
        return new Reply.Listed(getPage.path(), revision, entries, null);
    }

    private Reply handle(Query.GetLocks getLocks) {
        PathWalk.Found found = tree.find(getLocks.path(), true);
        LookupResult place = found.place();
        Checks.requireDentry(place);
        if (found.isInSnapshot()) {
            return new Reply.Locks(List.of(), List.of());
        }
        return new LockPage(new LockView(tree, this::clockMillis), getLocks.after()).read(place, tree.permissions());
    }

    private Reply handle(Query.GetSnapshots getSnapshots) {
        PathWalk.Found found = tree.findListable(getSnapshots.path());
        long directory = found.number();
        Long restoring = Restores.of(tree.view()).progress(directory);
        if (found.isInSnapshot()) {
            return new Reply.Snapshots(List.of());
        }
        List<DirectorySnapshot> snapshots = new Snapshots(tree.view()).of(directory);
        Reply.Snapshots.LockClock clock = snapshots.stream().anyMatch(snapshot -> snapshot.lock() != null)
                ? new Reply.Snapshots.LockClock(clockMillis, RetentionLocks.boundMillis(tree.view()))
                : null;
        return new Reply.Snapshots(snapshots, new Schedules(tree.view()).of(directory), restoring, clock);
    }
}
