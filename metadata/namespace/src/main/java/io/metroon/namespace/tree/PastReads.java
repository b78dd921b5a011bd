package io.metroon.namespace.tree;

import io.metroon.namespace.ErrorCode;
import io.metroon.namespace.Query;
import io.metroon.namespace.RefusedException;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.Row;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.store.View;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers {@link Query.At}. Thread-safe. */
final class PastReads {
    private final HeldStates held;
    private final Reader reader;

    /** Answers a query from a state. */
    interface Reader {
        RevisionedReply answer(Query query, Admission admission, NamespaceState state);
    }

    PastReads(HeldStates held, Reader reader) {
        this.held = held;
        this.reader = reader;
    }

    /** The rows of a snapshot of the root. It has only the tree: no locks, and no snapshots of its own. */
    record TreeOnly(PastView past) implements View {
        private static final Set<Table> TABLES =
                Set.of(Table.DENTRY, Table.INODE, Table.CONTENT, Table.XATTR, Table.LAYOUT);

        /** Its entries with the results of restores, for one query. */
        View entries() {
            Restores restores = Restores.unwritten(past.now()).upTo(past.revision());
            return restores.isEmpty() ? this : restores.entries(past.revision());
        }

        @Override
        public byte @Nullable [] get(Table table, byte[] key) {
            return TABLES.contains(table) ? past.get(table, key) : null;
        }

        @Override
        public Iterator<Row> scan(Table table, byte[] from) {
            return TABLES.contains(table) ? past.scan(table, from) : Collections.emptyIterator();
        }
    }

    /** Answers a caller whom the newest state has let in. */
    RevisionedReply answer(Query.At at, Admission admission, NamespaceState newest) {
        NamespaceState state = find(at.revision(), newest);
        held.hold(state);
        if (state.view() instanceof TreeOnly && needsMoreThanTheTree(at.query())) {
            throw new RefusedException(
                    ErrorCode.ESTALE, "of revision " + at.revision() + " only the entries are kept, in a snapshot");
        }
        TreeView today = new TreeView(newest.view()).forReading();
        RevisionedReply answer =
                reader.answer(at.query(), new Admission(admission.caller(), admission.token(), today), state);
        if (answer.revision() != state.revision()) {
            throw Checks.invalid("the cursor belongs to revision " + answer.revision() + ", not " + state.revision());
        }
        // Other nodes don't know what this one holds, so it doesn't keep chunks.
        if (answer.reply() instanceof Reply.Chunked file && Extents.extentAt(newest.view(), file.number(), 0) == null) {
            throw Checks.refused(
                    ErrorCode.ESTALE,
                    file.stat().path(),
                    "this content is no longer kept: take a snapshot to keep content");
        }
        return answer;
    }

    private static boolean needsMoreThanTheTree(Query query) {
        return query instanceof Query.GetUsage
                || query instanceof Query.GetTrash
                || query instanceof Query.GetSnapshots
                || query instanceof Query.GetSnapshotCost
                || query instanceof Query.GetDifferences;
    }

    private NamespaceState find(long revision, NamespaceState newest) {
        if (revision == Query.At.NOW || revision == newest.revision()) {
            return newest;
        }
        if (revision > newest.revision()) {
            throw Checks.invalid("revision " + revision + " is ahead of this node, which is at " + newest.revision());
        }
        NamespaceState known = held.at(revision);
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
                new TreeOnly(new PastView(newest.view(), revision)),
                newest.changes());
    }
}
