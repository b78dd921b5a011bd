package io.metroon.namespace.watch;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.Change.Kind;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Dentry;
import io.metroon.namespace.tree.LookupResult;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Permissions;
import io.metroon.namespace.tree.TreeView;
import io.metroon.namespace.watch.ChangeEvent.Spot;
import io.metroon.namespace.watch.ChangeLog.LoggedRevision;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Selects the changes that concern a path, and leaves of them what the caller could see when they happened: the names that
 * the caller could find by listing from the path downwards, and those of the path itself if the caller could look them up. Used by one thread.
 */
final class ChangeReader {
    /** The size of a reply as a message. It is longer only if a single revision is. */
    private static final int REPLY_BYTES = 64 << 10;
    /** Revisions that are read from the log at a time. */
    private static final int SLICE = 256;

    private final TreeView tree;
    private final List<Name> watched;
    private final long scope;
    private final @Nullable Caller caller;
    /** Whose rights count; null for those who may see everything. */
    private final @Nullable Caller limited;

    private @Nullable DirectoryPath recent;
    private boolean recentOnPath;

    /**
     * A reader for the caller of a tree.
     *
     * @param tree the newest state, which decides whether the caller may watch the path at all
     * @throws RefusedException EACCES if not; EINVAL if a symlink is on the way
     */
    ChangeReader(TreeView tree, FilePath path, int linksMax) {
        this.tree = tree;
        watched = path.names();
        Permissions permissions = tree.permissions();
        scope = permissions.scope();
        caller = permissions.caller();
        limited = permissions.isSuperuser() ? null : caller;
        requireWatchable(path, linksMax);
    }

    /** The path may be missing. But it must not lead through symlinks, since changes are told where they happen. */
    private void requireWatchable(FilePath path, int linksMax) {
        LookupResult place;
        try {
            place = PathWalk.find(tree, path, false, linksMax).place();
        } catch (RefusedException e) {
            FilePath end = e.path();
            if (end == null || (e.code() != ErrorCode.ENOENT && e.code() != ErrorCode.ENOTDIR)) {
                throw e;
            }
            // The way ends at a missing name, at a file, or at a symlink to one of these.
            LookupResult last = PathWalk.find(tree, end, false, linksMax).place();
            Dentry there = last.dentry();
            if (!isReal(end, last.named()) || (there != null && there.type() == EntryType.SYMLINK)) {
                throw throughSymlink(path);
            }
            return;
        }
        if (!isReal(path, place.named())) {
            throw throughSymlink(path);
        }
        Dentry dentry = place.dentry();
        if (dentry != null && dentry.isDirectory()) {
            tree.permissions().requireListable(path, dentry.inode());
        }
    }

    private static RefusedException throughSymlink(FilePath path) {
        return Checks.refused(ErrorCode.EINVAL, path, "a symlink is on the way: watch the real path");
    }

    private static boolean isReal(FilePath path, @Nullable LookupResult entry) {
        LookupResult real = entry;
        for (int depth = path.names().size(); depth > 0; depth--) {
            if (real == null || !Arrays.equals(path.names().get(depth - 1).bytes(), real.name())) {
                return false;
            }
            real = real.above();
        }
        return real == null;
    }

    /** The changes after a revision, up to the newest in the log at least. */
    Reply.Changes read(ChangeLog log, Query.GetChanges query, long newest) {
        List<Reply.Changes.Revision> told = new ArrayList<>();
        long through = query.after();
        // The caller has today's groups, which must not show what happened before them.
        long regrouped = caller == null || through == Query.GetChanges.NOW ? 0 : log.lastNewRights(caller, through);
        if (regrouped > 0) {
            return new Reply.Changes(List.of(), regrouped, true);
        }
        long bytes = 0;
        List<LoggedRevision> slice;
        do {
            slice = through == Query.GetChanges.NOW ? List.of() : log.after(through, SLICE);
            if (slice == null) {
                return through == query.after()
                        ? new Reply.Changes(List.of(), newest, true)
                        : new Reply.Changes(told, through, false);
            }
            for (LoggedRevision revision : slice) {
                if (changesRights(revision) || hidesAChangeAbove(revision)) {
                    // What the caller can see is now something else.
                    return told.isEmpty()
                            ? new Reply.Changes(List.of(), revision.number(), true)
                            : new Reply.Changes(told, through, false);
                }
                List<Change> changes = changes(revision);
                if (!changes.isEmpty()) {
                    told.add(new Reply.Changes.Revision(revision.number(), revision.timeMillis(), changes));
                    bytes += revision.changes().stream()
                            .mapToLong(ChangeEvent::messageBytes)
                            .sum();
                }
                through = revision.number();
                if (bytes >= REPLY_BYTES) {
                    return new Reply.Changes(told, through, false);
                }
            }
        } while (slice.size() == SLICE);
        return new Reply.Changes(told, Math.max(through, newest), false);
    }

    /** Whether the caller has other rights after a revision, and no change at or below the path tells so. */
    private boolean changesRights(LoggedRevision revision) {
        return (caller != null && revision.rights().concern(caller))
                || (limited != null && revision.changes().stream().anyMatch(this::opensOrClosesTheWay));
    }

    /** Whether a directory above a token's scope was moved or restored, which the token may not be told. */
    private boolean hidesAChangeAbove(LoggedRevision revision) {
        return scope != TreeView.ROOT
                && revision.changes().stream()
                        .anyMatch(change -> isHiddenAbove(change, change.from()) || isHiddenAbove(change, change.to()));
    }

    private boolean isHiddenAbove(ChangeEvent change, @Nullable Spot spot) {
        return spot != null
                && spot.depth() < watched.size()
                && concerns(change, spot)
                && !isInScope(change, spot.directory());
    }

    private boolean opensOrClosesTheWay(ChangeEvent change) {
        FormerRights former = change.formerRights();
        Spot spot = change.to();
        return limited != null
                && former != null
                && spot != null
                && spot.depth() < watched.size()
                && isOnPath(spot)
                && former.differInSearch(limited, change.inode());
    }

    private boolean opensOrClosesItself(ChangeEvent change) {
        FormerRights former = change.formerRights();
        return limited != null
                && (change.hidesRights() || (former != null && former.differInListing(limited, change.inode())));
    }

    private List<Change> changes(LoggedRevision revision) {
        List<Change> changes = new ArrayList<>();
        for (ChangeEvent change : revision.changes()) {
            Change told = tell(change);
            if (told != null) {
                changes.add(told);
            }
        }
        return changes;
    }

    private @Nullable Change tell(ChangeEvent change) {
        boolean left = concerns(change, change.from());
        boolean arrived = concerns(change, change.to());
        FilePath from = left ? visible(change, change.from()) : null;
        FilePath to = arrived ? visible(change, change.to()) : null;
        FilePath path = to != null ? to : from;
        if (path == null) {
            return null;
        }
        Kind kind = change.kind();
        if (from == null && left) {
            kind = Kind.CREATED;
        } else if (to == null && arrived) {
            kind = Kind.DELETED;
        }
        boolean unlisted = (from == null && change.inode().isDirectory() && change.kind() != Kind.CREATED)
                || opensOrClosesItself(change);
        DirectoryPath directory =
                to == null || change.to() == null ? null : change.to().directory();
        long parent = directory == null ? 0 : directory.inode();
        return new Change(kind, from, to, parent, change.inode().stat(path, Map.of(), null), unlisted);
    }

    /** Whether a place is at the path or below it; or above it, if the change concerns everything below. */
    private boolean concerns(ChangeEvent change, @Nullable Spot spot) {
        return spot != null && (spot.depth() >= watched.size() || change.concernsEntriesBelow()) && isOnPath(spot);
    }

    /** Whether the path leads to a place, or the place is below it. */
    private boolean isOnPath(Spot spot) {
        DirectoryPath directory = spot.directory();
        return directory == null || (matches(directory.depth(), spot.name()) && isOnPath(directory));
    }

    private boolean isOnPath(DirectoryPath directory) {
        if (directory != recent) {
            recent = directory;
            recentOnPath = true;
            for (DirectoryPath at = directory; at.name() != null && at.above() != null; at = at.above()) {
                recentOnPath &= at.depth() > watched.size() || at.name().equals(watched.get(at.depth() - 1));
            }
        }
        return recentOnPath;
    }

    private boolean matches(int depth, byte[] name) {
        return depth >= watched.size() || Arrays.equals(watched.get(depth).bytes(), name);
    }

    /** The path of a place, if the caller could know then what was there. */
    private @Nullable FilePath visible(ChangeEvent change, @Nullable Spot spot) {
        return spot != null && isInScope(change, spot.directory()) && isKnowable(spot) ? spot.path() : null;
    }

    private boolean isInScope(ChangeEvent change, @Nullable DirectoryPath directory) {
        return scope == TreeView.ROOT
                || change.inode().number() == scope
                || (directory != null && directory.isWithin(scope));
    }

    private boolean isKnowable(Spot spot) {
        DirectoryPath directory = spot.directory();
        return limited == null || directory == null || directory.allowed(limited, watched.size());
    }
}
