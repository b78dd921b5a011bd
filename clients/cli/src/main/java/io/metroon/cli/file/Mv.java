package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mv}. */
@Command(
        name = "mv",
        description = {
            "Move or rename files and directories, each atomically.",
            "Replaces an existing file. If the last PATH is an existing directory, moves entries into it."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Mv implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Spec
    private CommandSpec spec;

    @ArgGroup
    private Existing existing = new Existing();

    /** What to do with an existing target. */
    static final class Existing {
        @Option(names = "-n", description = "Refuse to replace an existing file.")
        private boolean refuse;

        @Option(names = "-x", description = "Exchange the two entries.")
        private boolean exchange;

        RenameMode mode() {
            if (exchange) {
                return RenameMode.EXCHANGE;
            }
            return refuse ? RenameMode.NOREPLACE : RenameMode.REPLACE;
        }
    }

    @Parameters(paramLabel = "PATH", arity = "2..*", description = "One or more entries, then the target.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        Steps steps = new Steps(print);
        try (MetroonClient client = cluster.connect()) {
            Destination destination = existing.exchange
                    ? Destination.inPlace(spec, paths)
                    : Destination.of(spec, client.blocking(), paths);
            return steps.run(paths.subList(0, paths.size() - 1), path -> {
                Stat source = client.blocking().stat(path, false);
                MetroonPath to = destination.of(source);
                if (source.isSymlink() && existing.mode() == RenameMode.REPLACE) {
                    Destination.requireNotItsTarget(client.blocking(), path, to);
                }
                Stat moved = client.blocking().rename(path, to, existing.mode());
                destination.arrived(source, to);
                steps.changed();
                print.json(json -> StatText.fill(json, moved));
            });
        }
    }
}
