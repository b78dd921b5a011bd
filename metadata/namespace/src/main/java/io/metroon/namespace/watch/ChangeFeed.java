package io.metroon.namespace.watch;

import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.tree.TreeObserver;
import io.metroon.namespace.tree.TreeView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Tells what changes in a namespace. Every replica applies the same log entries, so each one notes the same changes for itself.
 * The newest are kept in memory, up to a sixteenth of the heap, whether or not somebody watches: a watcher of another node may
 * come at any time and ask for those that it has missed.
 *
 * <p>{@link #watch} and {@link #tell} are thread-safe.
 */
public final class ChangeFeed {
    private static final int HEAP_SHARE = 16;

    private final Tree tree;
    private final ChangeRecorder recorder;
    private final ChangeLog log = new ChangeLog(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    private final WatchedPaths watched = new WatchedPaths(log);
    private final List<List<Name>> nudges = new ArrayList<>();

    public ChangeFeed(Tree tree) {
        this.tree = tree;
        recorder = new ChangeRecorder(tree);
    }

    /** What the tree must tell its changes. */
    public TreeObserver observer() {
        return recorder;
    }

    /** Forgets the changes up to a revision, since the tree was replaced. */
    public void reset(long revision) {

        log.reset(revision);
    }

    /** Adds the changes of the log entry that ends. */
    public void add(long revision) {

        List<ChangeEvent> changes = recorder.changes();
        if (changes == null) {
            log.reset(revision);
        } else {
            log.add(
                    revision,
                    TimeUnit.NANOSECONDS.toMillis(tree.nowNanos()),
                    changes,
                    recorder.rights(),
                    recorder.heapBytes());
        }
    }

    /** Has the watchers at and above a path told of the current log entry, although it changes nothing there. */
    public void nudge(List<Name> path) {
        nudges.add(path);
    }

    /** The current log entry is taken back. */
    public void dropNudges() {
        nudges.clear();
    }

    /** To be called when readers see the state after the entry. */
    public void published() {
        nudges.forEach(watched::nudge);
        nudges.clear();
    }

    /** Answers a question of the caller whom the newest state serves. */
    public Reply answer(Query.GetChanges query, TreeView newest, long revision) {
        return new ChangeReader(
                        newest.withOverlay(), query.path(), tree.limits().linksFollowedMax())
                .read(log, query, revision);
    }

    /** The heap that the changes of at most so many revisions after another one take. Thread-safe. */
    public long heapBytesAfter(long revision, int most) {
        List<ChangeLog.LoggedRevision> later = log.after(revision, most);
        long bytes = 0;
        for (int i = 0; later != null && i < later.size(); i++) {
            bytes += later.get(i).heapBytes();
        }
        return bytes;
    }

    /** Watches a path, which need not exist. */
    public ChangeWatch watch(FilePath path, Runnable onChange) {
        return watched.add(path, onChange);
    }

    /**
     * Tells the watchers about new changes. Never waits; costs next to nothing while there are none.
     *
     * @param executor finds the watchers, and calls them. If they are few, or it is too busy, this thread does
     */
    public void tell(Executor executor) {
        watched.tell(executor);
    }
}
