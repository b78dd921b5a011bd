package io.metroon.cli.file;

import io.metroon.cli.console.Output;
import io.metroon.client.Attributes;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.Stat;
import io.metroon.client.TreeWalk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Changes attributes of entries, and of everything below them if asked to, in batches. */
final class AttributeChange {
    private static final int BATCH = 500;
    /** What the owner of a directory needs to reach its entries. */
    private static final int SEARCHABLE = 0500;

    private final MetroonClient client;
    private final Output print;
    private final Steps steps;
    private final Function<Stat, Attributes> change;
    private final List<Operation> batch = new ArrayList<>();
    private @Nullable Boolean anchors;

    /**
     * A change of one or more entries.
     *
     * @param print receives each entry after its change, and each refusal
     * @param change the attributes to set for an entry
     */
    AttributeChange(MetroonClient client, Output print, Function<Stat, Attributes> change) {
        this.client = client;
        this.print = print;
        this.steps = new Steps(print);
        this.change = change;
    }

    /** Returns the exit code. */
    int apply(List<MetroonPath> paths, boolean recursive) {
        return steps.run(() -> {
            paths.forEach(path -> steps.attempt(() -> argument(path, recursive)));
            flush();
        });
    }

    private void argument(MetroonPath path, boolean recursive) {
        Stat stat = client.blocking().stat(path, !recursive);
        if (recursive) {
            // An anchor follows no symlink.
            stat = stat.isSymlink() ? client.blocking().stat(path) : tied(stat);
        }
        add(stat, true);
        if (recursive && stat.isDirectory()) {
            below(stat);
        }
    }

    /** Skips symlinks, like the Unix commands. */
    private void below(Stat directory) {
        if (opens(directory)) {
            flush();
        }
        TreeWalk walk = new TreeWalk(client, directory);
        walk.onUnlisted((unlisted, refusal) -> steps.refused(refusal));
        while (walk.hasNext()) {
            Stat stat = tied(walk.next());
            if (!stat.isSymlink()) {
                add(stat, false);
            }
            if (stat.isDirectory() && !walk.isLoop() && opens(stat)) {
                walk.skip(); // the walk has asked for its entries before the change
                steps.attempt(() -> below(stat));
            }
        }
    }

    /** With a path that leads only to this entry, since another may take its name before the change. */
    private Stat tied(Stat stat) {
        return takesAnchors()
                ? stat.with(
                        stat.path().ofInode(stat.inode()),
                        Attributes.NONE,
                        stat.ctime(),
                        stat.nlink(),
                        stat.holeBytes())
                : stat;
    }

    /** Nodes list "anchors" also at a feature level that refuses them. */
    private boolean takesAnchors() {
        if (anchors == null) {
            anchors = client.blocking().features().contains("anchor-rights");
        }
        return anchors;
    }

    /** Whether the change gives the owner of a directory a right that is needed to reach its entries. */
    private boolean opens(Stat directory) {
        Integer mode = change.apply(directory).mode();
        return mode != null && (mode & ~directory.mode() & SEARCHABLE) != 0;
    }

    private void add(Stat stat, boolean follow) {
        batch.add(new Operation.SetAttributes(stat.path(), follow, change.apply(stat), Precondition.NONE));
        if (batch.size() == BATCH) {
            flush();
        }
    }

    private void flush() {
        if (!batch.isEmpty()) {
            List<Operation> sent = List.copyOf(batch);
            batch.clear();
            steps.attempt(() -> steps.batch(client, sent).forEach(this::report));
        }
    }

    private void report(Outcome outcome) {
        steps.attempt(() -> {
            Stat changed = outcome.entry();
            print.json(json -> StatText.fill(json, changed));
        });
    }
}
