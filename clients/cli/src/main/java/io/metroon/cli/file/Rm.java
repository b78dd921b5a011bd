package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.ErrorCode;
import io.metroon.client.Listing;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code rm}. */
@Command(name = "rm", description = "Remove files, symbolic links and empty directories.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Rm implements Callable<Integer> {
    private static final int BATCH = 500;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(
            names = "-r",
            description = {
                "Remove directories with everything in them, each atomically. \"undelete\" gives one back.",
                "One with more than 10,000 entries is removed in parts, unless you are a superuser."
            })
    private boolean recursive;

    @Option(names = "-f", description = "Ignore entries that don't exist.")
    private boolean force;

    @Parameters(paramLabel = "PATH", arity = "1..*", description = "What to remove.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        Steps steps = new Steps(print);
        try (MetroonClient client = cluster.connect()) {
            return steps.run(paths, path -> remove(client, steps, path));
        }
    }

    private void remove(MetroonClient client, Steps steps, MetroonPath path) {
        try {
            removeAll(client, steps, path);
            print.json(json -> StatText.put(json, "path", StatText.bytes(path)));
        } catch (RefusedException refused) {
            if (!force || !refused.is(ErrorCode.ENOENT)) {
                throw refused;
            }
        }
    }

    /** The cluster checks the permissions of a limited number of entries at once. In a larger directory, its parts go first. */
    private void removeAll(MetroonClient client, Steps steps, MetroonPath path) {
        try {
            client.blocking().delete(path, recursive);
        } catch (RefusedException refused) {
            if (!recursive || !refused.is(ErrorCode.E2BIG)) {
                throw refused;
            }
            removeParts(client, steps, path);
            client.blocking().delete(path, true);
        }
        steps.changed();
    }

    private void removeParts(MetroonClient client, Steps steps, MetroonPath directory) {
        List<MetroonPath> directories = new ArrayList<>();
        List<Operation> others = new ArrayList<>();
        // The whole listing shows the directory as it was at its first page.
        client.blocking().entries(directory, Listing.FIRST).forEach(entry -> {
            if (entry.stat().isDirectory()) {
                directories.add(entry.stat().path());
                return;
            }
            others.add(new Operation.Delete(entry.stat().path(), false, Precondition.NONE));
            if (others.size() == BATCH) {
                steps.batch(client, others).forEach(outcome -> unlessGone(outcome::done));
                others.clear();
            }
        });
        if (!others.isEmpty()) {
            steps.batch(client, others).forEach(outcome -> unlessGone(outcome::done));
        }
        directories.forEach(each -> unlessGone(() -> removeAll(client, steps, each)));
    }

    /** Another client may delete or move a part meanwhile. */
    private static void unlessGone(Runnable removal) {
        try {
            removal.run();
        } catch (RefusedException refused) {
            if (!refused.is(ErrorCode.ENOENT)) {
                throw refused;
            }
        }
    }
}
