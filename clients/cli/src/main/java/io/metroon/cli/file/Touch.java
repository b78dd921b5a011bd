package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code touch}. */
@Command(name = "touch", description = "Create empty files, and set the times of existing entries to now.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Touch implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(names = "-c", description = "Don't create files.")
    private boolean noCreate;

    @Parameters(paramLabel = "PATH", arity = "1..*", description = "The files.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        Steps steps = new Steps(print);
        try (MetroonClient client = cluster.connect()) {
            return steps.run(paths, path -> {
                Stat touched = touch(client.blocking(), path);
                steps.changed();
                print.json(json -> StatText.fill(json, touched));
            });
        }
    }

    private Stat touch(BlockingMetroonClient client, MetroonPath path) {
        if (!noCreate) {
            try {
                return client.createFile(path);
            } catch (RefusedException exists) {
                if (!exists.is(ErrorCode.EEXIST)) {
                    throw exists;
                }
            }
        }
        Instant now = Instant.now();
        Operation times = new Operation.SetAttributes(
                path, true, Attributes.NONE.atime(now).mtime(now), io.metroon.client.Precondition.NONE);
        // As a batch, because the client starts slower for a PATCH, which the JDK's simplest client can't send.
        return client.batch(List.of(times)).get(0).done().stat().orElseThrow();
    }
}
