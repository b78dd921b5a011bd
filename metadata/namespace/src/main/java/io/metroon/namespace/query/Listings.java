package io.metroon.namespace.query;

import io.metroon.namespace.EntryFormat;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.query.ListingCache.EncodedEntries;
import io.metroon.namespace.snapshot.Differences;
import io.metroon.namespace.snapshot.SnapshotTree;
import io.metroon.namespace.snapshot.Snapshots;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.PathWalk;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.tree.TreeView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists directories in pages. All pages of a listing show the state of the first. Thread-safe. */
final class Listings {
    /** The part of the heap for encoded pages. */
    private static final int HEAP_TO_CACHE = 64;

    private final Limits limits;
    private final PinnedRevisions pinned;
    private final ListingCache cache = new ListingCache(Runtime.getRuntime().maxMemory() / HEAP_TO_CACHE);

    Listings(Limits limits, PinnedRevisions pinned) {
        this.limits = limits;
        this.pinned = pinned;
    }

    /** Where a page begins: the state that it shows, the directory, and the name before; absent for the first page. */
    private record Start(NamespaceState state, PathWalk.Found found, byte @Nullable [] after) {
        TreeView tree() {
            return found.tree();
        }

        long directory() {
            return found.number();
        }

        Page page(Query.GetPage query) {
            return after == null ? new Page(query, directory()) : new Page(query, directory(), after);
        }
    }

    /**
     * Answers a page. Without a cursor it shows the given state.
     *
     * @param principal who asks
     */
    RevisionedReply answer(Query.GetPage query, Principal principal, NamespaceState newest) {
        Start start = start(query, principal, newest);
        Page page = start.page(query);
        List<Reply.Entry> entries = page.read(start.tree());
        long revision = start.state.revision();
        return new RevisionedReply(
                revision,
                new Reply.Listed(query.path(), revision, entries, cursor(start, principal, page.end())),
                false);
    }

    /** The same for a page as bytes. */
    RevisionedReply answer(Query.GetEncodedPage query, Principal principal, NamespaceState newest) {
        Query.GetPage wanted = query.page();
        Start start = start(wanted, principal, newest);
        EncodedEntries page = encoded(wanted, query.format(), start);
        long revision = start.state.revision();
        return new RevisionedReply(
                revision,
                new Reply.EncodedPage(wanted.path(), revision, page.entries(), cursor(start, principal, page.end())),
                false);
    }

    private EncodedEntries encoded(Query.GetPage query, EntryFormat format, Start start) {
        boolean first = start.tree().isPlain() && start.after == null && query.after() == null && query.glob() == null;
        ListingCache.Key key = new ListingCache.Key(start.directory(), query.limit(), format);
        EncodedEntries known = first ? cache.at(start.state, key) : null;
        if (known != null) {
            return known;
        }
        Page page = start.page(query);
        EncodedEntries read = new EncodedEntries(page.read(start.tree(), format), page.end());
        if (first && page.isSameForAll()) {
            cache.put(start.state, key, read, page.inodesRead());
        }
        return read;
    }

    /** Finds the directory, which the caller must be allowed to list. */
    private Start start(Query.GetPage query, Principal principal, NamespaceState newest) {
        Page.requirePage(query);
        Cursor cursor = query.cursor() == null ? null : Cursor.decode(query.cursor());
        NamespaceState state = cursor == null ? newest : pinnedAt(query.path(), cursor);
        Start start = new Start(
                state,
                RevisionReads.tree(state, limits, principal).findListable(query.path()),
                cursor == null ? null : cursor.after());
        if (cursor != null) {
            requireListable(query.path(), principal, newest);
        }
        if (cursor != null && cursor.directory() != start.directory()) {
            throw Checks.invalid("the cursor belongs to another listing");
        }
        return start;
    }

    /** The cursor for the next page, whose state is pinned; absent if there is none. */
    private @Nullable String cursor(Start start, Principal principal, byte @Nullable [] end) {
        pinned.pinPage(start.state, principal, start.directory(), start.after == null, end == null);
        return end == null ? null : new Cursor(start.state.revision(), start.directory(), end).encode();
    }

    /** Answers a page of differences. Without a cursor the given state is the current one. */
    RevisionedReply answer(Query.GetDifferences query, Principal principal, NamespaceState newest) {
        Page.requirePageBound(query.limit());
        Cursor cursor = query.cursor() == null ? null : Cursor.decode(query.cursor());
        NamespaceState state = cursor == null ? newest : pinnedAt(query.path(), cursor);
        requireListable(query.path(), principal, newest);
        VisibleTree tree = RevisionReads.tree(state, limits, principal);
        PathWalk.Found found = tree.findListable(query.path());
        long directory = found.number();

        Differences.Side current = new Differences.Side(tree, Overlay.NOW);
        Differences differences = new Differences(
                tree,
                query.path(),
                directory,
                side(found, query.from()),
                query.to() == null ? current : side(found, query.to()),
                query.limit());
        Reply.Differences page = differences.page(
                cursor == null ? TreeView.ROOT : cursor.directory(),
                cursor == null ? null : cursor.after(),
                (last, name) -> new Cursor(state.revision(), last, name).encode());
        pinned.pinPage(state, principal, directory, cursor == null, page.cursor() == null);
        return new RevisionedReply(state.revision(), page, false);
    }

    /** Answers a page of a search. Without a cursor it shows the given state. */
    RevisionedReply answer(Query.Find query, Principal principal, NamespaceState newest) {
        Finder finder = new Finder(query);
        Cursor cursor = query.cursor() == null ? null : Cursor.decode(query.cursor());
        NamespaceState state = cursor == null ? newest : pinnedAt(query.path(), cursor);
        // Whoever closes a directory closes it for the later pages too.
        Principal asker = state.revision() == newest.revision() || principal.newest() != null
                ? principal
                : new Principal(
                        principal.caller(), principal.token(), RevisionReads.tree(newest, limits, Principal.SYSTEM));
        PathWalk.Found top = RevisionReads.tree(state, limits, asker).find(query.path(), false);
        if (cursor != null && cursor.directory() != top.number()) {
            throw Checks.invalid("the cursor belongs to another search");
        }
        Reply.Found page = finder.read(
                top,
                cursor == null ? null : cursor.after(),
                position -> new Cursor(state.revision(), top.number(), position).encode());
        pinned.pinPage(state, principal, top.number(), cursor == null, page.cursor() == null);
        return new RevisionedReply(state.revision(), page, false);
    }

    private static Differences.Side side(PathWalk.Found found, Name name) {
        long directory = found.number();
        DirectorySnapshot snapshot = Snapshots.require(found, name);
        SnapshotTree then = new SnapshotTree(found.tree(), directory, snapshot.revision());
        then.permissions().requireListable(found.place().path(), directory);
        return new Differences.Side(then, snapshot.revision());
    }

    /** A later page shows an earlier state, but only to those who may list the directory now. */
    private void requireListable(FilePath path, Principal principal, NamespaceState newest) {
        try {
            RevisionReads.tree(newest, limits, principal).findListable(path);
        } catch (RefusedException e) {
            // A directory that was moved or deleted since can be listed to the end.
            if (e.code() == ErrorCode.EACCES) {
                throw e;
            }
        }
    }

    private NamespaceState pinnedAt(FilePath path, Cursor cursor) {
        NamespaceState state = pinned.at(cursor.revision());
        if (state == null) {
            throw RefusedException.at(ErrorCode.ESTALE, path, "the cursor has expired; list again without one");
        }
        return state;
    }

    /** Makes all cursors stale. */
    void clear() {
        pinned.clear();
        cache.clear();
    }
}
