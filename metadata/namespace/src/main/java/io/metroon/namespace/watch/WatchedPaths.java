package io.metroon.namespace.watch;

import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.watch.ChangeEvent.Spot;
import io.metroon.namespace.watch.ChangeLog.LoggedRevision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The paths that somebody watches, as a tree of names. For a change only the watchers of its path, of the directories above it
 * and, if a directory came, went or got other rights, of paths below it are looked up, so the others cost nothing. Thread-safe.
 */
final class WatchedPaths {
    private static final int SLICE = 256;
    /** So many are told in less time than it takes to wake another thread. */
    private static final int FEW_WATCHERS = 8;

    private final ChangeLog log;
    private final Node root = new Node(null, null);
    private final AtomicBoolean looking = new AtomicBoolean();
    private volatile int watchers;

    /** A nudge only saves time, so those that don't fit are dropped. */
    private final Queue<List<Name>> nudges = new ArrayBlockingQueue<>(1_024);
    /** All changes up to this revision were looked up. */
    private volatile long through;

    WatchedPaths(ChangeLog log) {
        this.log = log;
    }

    /** A watched path, or a part of one. */
    private static final class Node {
        private final @Nullable Node above;
        private final @Nullable Name name;
        private final Map<Name, Node> below = new HashMap<>(2);
        private final List<Watcher> watchers = new ArrayList<>(1);

        Node(@Nullable Node above, @Nullable Name name) {
            this.above = above;
            this.name = name;
        }

        @Nullable Node at(byte[] next) {
            return below.isEmpty() ? null : below.get(Name.of(next));
        }

        void tell(long revision) {
            for (Watcher watcher : watchers) {
                watcher.tell(revision);
            }
        }

        void tellBelow(long revision) {
            for (Node node : below.values()) {
                node.tell(revision);
                node.tellBelow(revision);
            }
        }

        boolean isUnused() {
            return watchers.isEmpty() && below.isEmpty();
        }
    }

    private final class Watcher implements ChangeWatch {
        private static final long NONE = Long.MAX_VALUE;

        private final Node node;
        private final Runnable onChange;
        private final AtomicBoolean nudged = new AtomicBoolean();
        private volatile long changed = NONE;

        Watcher(Node node, Runnable onChange) {
            this.node = node;
            this.onChange = onChange;
        }

        void tell(long revision) {
            if (changed == NONE) {
                changed = revision;
                onChange.run();
            }
        }

        @Override
        public long quietUntil() {
            // In this order: a change is noted before its revision counts as looked up.
            long lookedUp = through;
            return Math.min(lookedUp, changed - 1);
        }

        void nudge() {
            if (!nudged.getAndSet(true)) {
                onChange.run();
            }
        }

        @Override
        public boolean takeNudge() {
            return nudged.getAndSet(false);
        }

        @Override
        public void rearm() {
            changed = NONE;
        }

        @Override
        public void close() {
            remove(this);
        }
    }

    synchronized ChangeWatch add(FilePath path, Runnable onChange) {
        if (watchers == 0) {
            through = log.newest();
        }
        Node node = root;
        for (Name name : path.names()) {
            Node above = node;
            node = above.below.computeIfAbsent(name, added -> new Node(above, added));
        }
        Watcher watcher = new Watcher(node, onChange);
        node.watchers.add(watcher);
        watchers++;
        return watcher;
    }

    private synchronized void remove(Watcher watcher) {
        if (!watcher.node.watchers.remove(watcher)) {
            return;
        }
        watchers--;
        for (Node node = watcher.node; node.above != null && node.isUnused(); node = node.above) {
            node.above.below.remove(node.name);
        }
    }

    /** Looks up the new changes if anybody watches anything: with the executor, unless the watchers are few. */
    void tell(Executor executor) {
        if (watchers > 0 && looking.compareAndSet(false, true)) {
            if (watchers <= FEW_WATCHERS) {
                look();
                return;
            }
            try {
                executor.execute(this::look);
            } catch (RejectedExecutionException busy) {
                // Nobody else would do it if this was the last change for long.
                look();
            }
        }
    }

    private void look() {
        looking.set(false);
        while (through < log.newest()) {
            lookFurther();
        }
        for (List<Name> path = nudges.poll(); path != null; path = nudges.poll()) {
            nudgeAlong(path.iterator());
        }
    }

    void nudge(List<Name> path) {
        if (watchers > 0) {
            nudges.offer(path);
        }
    }

    private synchronized void nudgeAlong(Iterator<Name> names) {
        for (Node node = root; node != null; node = names.hasNext() ? node.below.get(names.next()) : null) {
            node.watchers.forEach(Watcher::nudge);
        }
    }

    /** A part at a time, so that nobody who comes or goes waits for long. */
    private synchronized void lookFurther() {
        long newest = log.newest();
        List<LoggedRevision> revisions = log.after(through, SLICE);
        if (revisions == null) {
            root.tell(through + 1);
            root.tellBelow(through + 1);
            through = newest;
            return;
        }
        for (LoggedRevision revision : revisions) {
            if (!revision.rights().isEmpty()) {
                root.tell(revision.number());
                root.tellBelow(revision.number());
            }
            for (ChangeEvent change : revision.changes()) {
                lookUp(change, change.from(), revision.number());
                if (change.kind() != Change.Kind.UPDATED) {
                    lookUp(change, change.to(), revision.number());
                }
            }
        }
        through = revisions.size() < SLICE
                ? Math.max(through, newest)
                : revisions.get(SLICE - 1).number();
    }

    private void lookUp(ChangeEvent change, @Nullable Spot spot, long revision) {
        if (spot == null) {
            return;
        }
        DirectoryPath directory = spot.directory();
        Node above = directory == null ? null : tellAbove(directory, revision);
        Node entry = directory == null ? root : above == null ? null : above.at(spot.name());
        if (entry != null) {
            entry.tell(revision);
            if (change.concernsEntriesBelow() || change.formerRights() != null) {
                entry.tellBelow(revision);
            }
        }
    }

    /** Tells those who watch a directory or one above it. Returns its node, if a watched path leads there. */
    private @Nullable Node tellAbove(DirectoryPath directory, long revision) {
        DirectoryPath above = directory.above();
        Node parent = above == null ? null : tellAbove(above, revision);
        Node node = above == null ? root : parent == null ? null : parent.below.get(directory.name());
        if (node != null) {
            node.tell(revision);
        }
        return node;
    }
}
