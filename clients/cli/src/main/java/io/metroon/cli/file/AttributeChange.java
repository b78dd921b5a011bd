package io.metroon.cli.file;

import io.metroon.client.Attributes;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.Precondition;
import io.metroon.client.Stat;
import io.metroon.client.TreeWalk;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Changes attributes of entries, and of everything below them if asked to, in batches. */
final class AttributeChange {
    private static final int BATCH = 500;

    private final MetroonClient client;
    private final Function<Stat, Attributes> change;
    private final Consumer<Stat> changed;
    private final List<Operation> batch = new ArrayList<>();

    /**
     * A change of one or more entries.
     *
     * @param change the attributes to set for an entry
     * @param changed receives each entry after its change
     */
    AttributeChange(MetroonClient client, Function<Stat, Attributes> change, Consumer<Stat> changed) {
        this.client = client;
        this.change = change;
        this.changed = changed;
    }

    void apply(List<MetroonPath> paths, boolean recursive) {
        for (MetroonPath path : paths) {
            Stat stat = client.blocking().stat(path);
            add(stat, true);
            if (recursive && stat.isDirectory()) {
                below(stat);
            }
        }
        flush();
    }

    /** Skips symlinks, like the Unix commands. */
    private void below(Stat directory) {
        Iterator<Stat> walk = new TreeWalk(client, directory);
        while (walk.hasNext()) {
            Stat stat = walk.next();
            if (!stat.isSymlink()) {
                add(stat, false);
            }
        }
    }

    private void add(Stat stat, boolean follow) {
        batch.add(new Operation.SetAttributes(stat.path(), follow, change.apply(stat), Precondition.NONE));
        if (batch.size() == BATCH) {
            flush();
        }
    }

    private void flush() {
        if (!batch.isEmpty()) {
            client.blocking().batch(batch).stream().map(Outcome::entry).forEach(changed);
            batch.clear();
        }
    }
}
