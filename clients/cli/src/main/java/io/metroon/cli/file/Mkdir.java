package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Attributes;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Stat;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mkdir}. */
@Command(name = "mkdir", description = "Create directories.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Mkdir implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(names = "-p", description = "Create missing parents too, and accept existing directories.")
    private boolean parents;

    @Option(
            names = "-m",
            paramLabel = "MODE",
            description = "Permissions in octal.",
            converter = ModeChange.OctalConverter.class)
    private @Nullable Integer mode;

    @Parameters(paramLabel = "PATH", arity = "1..*", description = "The directories to create.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        Steps steps = new Steps(print);
        try (MetroonClient client = cluster.connect()) {
            return steps.run(paths, path -> {
                Stat made = client.blocking().execute(operation(path)).stat().orElseThrow();
                steps.changed();
                print.json(json -> StatText.fill(json, made));
            });
        }
    }

    private Operation operation(MetroonPath path) {
        Operation.Create create = Operation.Create.directory(path);
        if (mode != null) {
            create = create.with(Attributes.NONE.mode(mode));
        }
        return parents ? create.withParents().orExisting() : create;
    }
}
