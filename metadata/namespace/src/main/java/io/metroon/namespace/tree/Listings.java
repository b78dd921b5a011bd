package io.metroon.namespace.tree;

import io.metroon.namespace.DirectorySnapshot;
import io.metroon.namespace.EntryFormat;
import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.FilePath;
import io.metroon.namespace.Limits;
import io.metroon.namespace.Name;
import io.metroon.namespace.Query;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.tree.KeptPages.EncodedEntries;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists directories in pages. All pages of a listing show the state of the first. Thread-safe. */
final class Listings {
    /** The part of the heap for encoded pages. */
    private static final int HEAP_TO_KEPT_PAGES = 64;

    private final Limits limits;
    private final HeldStates held;
    private final KeptPages kept = new KeptPages(Runtime.getRuntime().maxMemory() / HEAP_TO_KEPT_PAGES);

    Listings(Limits limits, HeldStates held) {
        this.limits = limits;
        this.held = held;
    }

    /** Where a page begins: the state that it shows, the directory, and the name before; absent for the first page. */
    private record Start(NamespaceState state, PathWalk.Found found, byte @Nullable [] after) {
        TreeView tree() {
            return found.tree();
        }

        long directory() {
            return Checks.requireDentry(found.place()).inode();
        }

        Page page(Query.GetPage query) {
            return after == null ? new Page(query, directory()) : new Page(query, directory(), after);
        }
    }

    /**
     * Answers a page, or a refusal. Without a cursor it shows the given state.
     *
     * @param admission who asks
     */
    RevisionedReply answer(Query.GetPage query, Admission admission, NamespaceState newest) {
        try {
            Start start = start(query, admission, newest);
            Page page = start.page(query);
            List<Reply.Entry> entries = page.read(start.tree());
            long revision = start.state.revision();
            return new RevisionedReply(
                    revision, new Reply.Listed(query.path(), revision, entries, cursor(start, page.end())), false);
        } catch (RefusedException e) {
            return new RevisionedReply(newest.revision(), e.refusal(), false);
        }
    }

    /** The same for a page as bytes. */
    RevisionedReply answer(Query.GetEncodedPage query, Admission admission, NamespaceState newest) {
        Query.GetPage wanted = query.page();
        try {
            Start start = start(wanted, admission, newest);
            EncodedEntries page = encoded(wanted, query.format(), start);
            long revision = start.state.revision();
            return new RevisionedReply(
                    revision,
                    new Reply.EncodedPage(wanted.path(), revision, page.entries(), cursor(start, page.end())),
                    false);
        } catch (RefusedException e) {
            return new RevisionedReply(newest.revision(), e.refusal(), false);
        }
    }

    private EncodedEntries encoded(Query.GetPage query, EntryFormat format, Start start) {
        boolean first = start.tree().isPlain() && start.after == null && query.after() == null && query.glob() == null;
        KeptPages.Key key = new KeptPages.Key(start.directory(), query.limit(), format);
        EncodedEntries known = first ? kept.at(start.state, key) : null;
        if (known != null) {
            return known;
        }
        Page page = start.page(query);
        EncodedEntries read = new EncodedEntries(page.read(start.tree(), format), page.end());
        if (first && page.isSameForAll()) {
            kept.keep(start.state, key, read, page.inodesRead());
        }
        return read;
    }

    /** Finds the directory, which the caller must be allowed to list. */
    private Start start(Query.GetPage query, Admission admission, NamespaceState newest) {
        Checks.requirePage(query);
        Cursor cursor = query.cursor() == null ? null : Cursor.decode(query.cursor());
        NamespaceState state = cursor == null ? newest : heldAt(query.path(), cursor);
        TreeView tree = new TreeView(state.view());
        tree.serve(admission);
        Start start = new Start(
                state,
                PathWalk.directory(tree, query.path(), limits.linksFollowedMax()),
                cursor == null ? null : cursor.after());
        if (cursor != null) {
            requireListable(query.path(), admission, newest);
        }
        if (cursor != null && cursor.directory() != start.directory()) {
            throw Checks.invalid("the cursor belongs to another listing");
        }
        return start;
    }

    /** The cursor for the next page, whose state is held; absent if there is none. */
    private @Nullable String cursor(Start start, byte @Nullable [] end) {
        if (end == null) {
            return null;
        }
        held.hold(start.state);
        return new Cursor(start.state.revision(), start.directory(), end).encode();
    }

    /** Answers a page of differences, or a refusal. Without a cursor the given state is the current one. */
    RevisionedReply answer(Query.GetDifferences query, Admission admission, NamespaceState newest) {
        try {
            Checks.requirePageBound(query.limit());
            Cursor cursor = query.cursor() == null ? null : Cursor.decode(query.cursor());
            NamespaceState state = cursor == null ? newest : heldAt(query.path(), cursor);
            requireListable(query.path(), admission, newest);
            TreeView tree = new TreeView(state.view());
            tree.serve(admission);
            PathWalk.Found found = PathWalk.directory(tree, query.path(), limits.linksFollowedMax());
            long directory = Checks.requireDentry(found.place()).inode();
            if (query.to() == null
                    && !found.isPast()
                    && Restores.of(state.view()).exclude(tree, directory)) {
                throw Restores.busy(query.path());
            }
            Differences.Side current = new Differences.Side(tree.forReading(), Restores.NOW);
            Differences differences = new Differences(
                    state.view(),
                    query.path(),
                    directory,
                    side(found, query.from()),
                    query.to() == null ? current : side(found, query.to()),
                    query.limit());
            Reply.Differences page = differences.page(
                    state.revision(),
                    cursor == null ? TreeView.ROOT : cursor.directory(),
                    cursor == null ? Differences.START : cursor.after());
            if (page.cursor() != null) {
                held.hold(state);
            }
            return new RevisionedReply(state.revision(), page, false);
        } catch (RefusedException e) {
            return new RevisionedReply(newest.revision(), e.refusal(), false);
        }
    }

    private static Differences.Side side(PathWalk.Found found, Name name) {
        long directory = Checks.requireDentry(found.place()).inode();
        DirectorySnapshot snapshot = Snapshots.require(found, name);
        SnapshotTree then = new SnapshotTree(found.tree(), directory, snapshot.revision());
        then.permissions().requireListable(found.place().path(), directory);
        return new Differences.Side(then, snapshot.revision());
    }

    /** A later page shows an earlier state, but only to those who may list the directory now. */
    private void requireListable(FilePath path, Admission admission, NamespaceState newest) {
        TreeView tree = new TreeView(newest.view());
        tree.serve(admission);
        try {
            PathWalk.directory(tree, path, limits.linksFollowedMax());
        } catch (RefusedException e) {
            // A directory that was moved or deleted since can be listed to the end.
            if (e.refusal().code() == ErrorCode.EACCES) {
                throw e;
            }
        }
    }

    private NamespaceState heldAt(FilePath path, Cursor cursor) {
        NamespaceState state = held.at(cursor.revision());
        if (state == null) {
            throw RefusedException.at(ErrorCode.ESTALE, path, "the cursor has expired; list again without one");
        }
        return state;
    }

    /** Makes all cursors stale. */
    void clear() {
        held.clear();
        kept.clear();
    }
}
