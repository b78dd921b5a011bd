package io.metroon.namespace.query;

import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.extent.ExtentReader;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.restore.Restores;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.snapshot.SnapshotKey;
import io.metroon.namespace.snapshot.SnapshotView;
import io.metroon.namespace.snapshot.Snapshots;
import io.metroon.namespace.snapshot.VisibleTree;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Principal;
import io.metroon.namespace.tree.TreeView;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens the tree of a state, and finds the state for a {@link Query.At}. Thread-safe. */
final class RevisionReads {
    private final PinnedRevisions pinned;
    private final Limits limits;
    private final Reader reader;

    /** Answers a query from a state. */
    interface Reader {
        RevisionedReply answer(Query query, Principal principal, NamespaceState state);
    }

    RevisionReads(PinnedRevisions pinned, Limits limits, Reader reader) {
        this.limits = limits;
        this.pinned = pinned;
        this.reader = reader;
    }

    /** The rows of a snapshot of the root. It has only the tree and its content: no locks, and no snapshots of its own. */
    record TreeOnly(SnapshotView past) implements View {
        private static final List<Table> TABLES = SnapshotKey.Preimage.TABLES;

        @Override
        public byte @Nullable [] get(Table table, byte[] key) {
            return TABLES.contains(table)
                    ? past.get(table, key)
                    : isContent(table) ? past.now().get(table, key) : null;
        }

        @Override
        public Iterator<Row> scan(Table table, byte[] from) {
            if (isContent(table)) {
                return past.now().scan(table, from);
            }
            return TABLES.contains(table) ? past.scan(table, from) : Collections.emptyIterator();
        }

        /** Content that a snapshot shares doesn't change. */
        private static boolean isContent(Table table) {
            return table == Table.EXTENT || table == Table.PIECE || table == Table.SPAN;
        }
    }

    static VisibleTree tree(NamespaceState state, Limits limits, Principal principal) {
        View view = state.view();
        if (view instanceof TreeOnly only) {
            View entries = Restores.of(only.past.now()).entries(view, only.past.revision());
            return new VisibleTree(view, entries, Overlay.NONE, limits, principal);
        }
        Overlay overlay = Restores.of(view);
        return new VisibleTree(view, overlay.entries(view, Overlay.NOW), overlay, limits, principal);
    }

    /** Answers a caller whom the newest state has let in. */
    RevisionedReply answer(Query.At at, Principal principal, NamespaceState newest) {
        NamespaceState state = find(at.revision(), newest);
        pinned.pin(
                state,
                principal,
                at.revision() == Query.At.NOW ? PinnedRevisions.AT_NOW : PinnedRevisions.AT_REVISION,
                0);
        if (state.view() instanceof TreeOnly && needsMoreThanTheTree(at.query())) {
            throw new RefusedException(
                    ErrorCode.ESTALE, "of revision " + at.revision() + " only the entries are kept, in a snapshot");
        }
        TreeView today = tree(newest, limits, Principal.SYSTEM);
        RevisionedReply answer =
                reader.answer(at.query(), new Principal(principal.caller(), principal.token(), today), state);
        if (answer.revision() != state.revision()) {
            throw Checks.invalid("the cursor belongs to revision " + answer.revision() + ", not " + state.revision());
        }
        // Other nodes don't know what this one holds, so it doesn't keep chunks.
        if (answer.reply() instanceof Reply.Chunked file
                && ExtentReader.changed(state.view(), file.number()) == 0
                && Extents.extentAt(newest.view(), file.number(), 0) == null) {
            throw Checks.refused(
                    ErrorCode.ESTALE,
                    file.stat().path(),
                    "this content is no longer kept: take a snapshot to keep content");
        }
        if (answer.reply() instanceof Reply.Range range) {
            ExtentReader.requireKept(newest.view(), range.extent());
        }
        return answer;
    }

    /** Reads content from the newest state, or from the pinned one if it was changed in place since. */
    Reply.Extent answer(Query.GetExtent wanted, NamespaceState state) {
        View newest = state.view();
        long changed = ExtentReader.changed(newest, wanted.number());
        NamespaceState then =
                changed == 0 || changed > wanted.revision() ? pinned.of(wanted.pin(), wanted.revision()) : null;
        long to = wanted.offset() + wanted.length();
        if (then != null && ExtentReader.changed(then.view(), wanted.number()) != 0) {
            Reply.Extent extent = ExtentReader.read(then.view(), wanted.number(), wanted.offset(), to);
            ExtentReader.requireKept(newest, extent);
            return extent;
        }
        if (changed > wanted.revision()) {
            throw ExtentReader.gone();
        }
        pinned.advance(wanted.pin(), state);
        return ExtentReader.read(newest, wanted.number(), wanted.offset(), to);
    }

    private static boolean needsMoreThanTheTree(Query query) {
        return switch (query) {
            case Query.GetUsage _,
                    Query.GetDirectoryUsage _,
                    Query.GetSubdirectoryUsage _,
                    Query.GetOwnerUsage _,
                    Query.GetQuotas _,
                    Query.GetRoom _,
                    Query.CheckQuota _,
                    Query.CheckUpload _,
                    Query.GetTrash _,
                    Query.OnVersions _,
                    Query.GetLeases _,
                    Query.GetLease _,
                    Query.GetSnapshots _,
                    Query.GetSnapshotCost _,
                    Query.GetDifferences _ -> true;
            case Query.GetStat _,
                    Query.GetPage _,
                    Query.GetEncodedPage _,
                    Query.GetContent _,
                    Query.GetRange _,
                    Query.GetExtent _,
                    Query.GetConflict _,
                    Query.GetWriter _,
                    Query.GetLocks _,
                    Query.CheckAccess _,
                    Query.CheckCopy _,
                    Query.GetSuccessor _,
                    Query.OnObjects _,
                    Query.Find _ -> false;
            case Query.As _, Query.At _, Query.Account _, Query.GetChanges _ ->
                throw new IllegalStateException(
                        "Query.At refuses " + query.getClass().getName());
        };
    }

    private NamespaceState find(long revision, NamespaceState newest) {
        if (revision == Query.At.NOW || revision == newest.revision()) {
            return newest;
        }
        if (revision > newest.revision()) {
            throw Checks.invalid("revision " + revision + " is ahead of this node, which is at " + newest.revision());
        }
        NamespaceState known = pinned.at(revision);
        if (known != null) {
            return known;
        }
        if (new Snapshots(newest.view()).of(TreeView.ROOT).stream().noneMatch(one -> one.revision() == revision)) {
            throw new RefusedException(
                    ErrorCode.ESTALE,
                    "this node doesn't hold revision " + revision
                            + ": read at \"now\", or at the revision of a snapshot of /");
        }
        StateHeader head = newest.head();
        return new NamespaceState(
                new StateHeader(revision, head.logClockMillis(), head.counters(), head.rows()),
                new TreeOnly(new SnapshotView(newest.view(), revision)),
                newest.changes());
    }
}
