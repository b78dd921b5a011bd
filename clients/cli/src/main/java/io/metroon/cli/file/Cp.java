package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Progress;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code cp}. */
@Command(
        name = "cp",
        description = {
            "Copy files and directories within the namespace.",
            "The cluster copies them itself: no content passes through this machine. Keeps permissions, times and"
                    + " extended attributes. Each hard link becomes a file of its own.",
            "Replaces existing files. A regular file doesn't replace a symbolic link or a special file.",
            "If the last PATH is an existing directory, copies into it.",
            "From and to this machine: put and get, or import and export for directories."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Cp implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-r", "-R", "-a"},
            description = "Copy directories with everything in them, and symbolic links as links.")
    private boolean recursive;

    @Option(names = "-n", description = "Refuse to replace existing files.")
    private boolean keep;

    @Parameters(paramLabel = "PATH", arity = "2..*", description = "One or more entries, then the target.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        Steps steps = new Steps(print);
        try (MetroonClient client = cluster.connect();
                Progress progress = print.progress("cp", Progress.Unit.ENTRIES);
                CopyRun run = new CopyRun(client, !keep, progress, steps)) {
            Destination destination = Destination.of(spec, client.blocking(), paths);
            return steps.run(paths.subList(0, paths.size() - 1), path -> {
                Stat source = source(client, path);
                MetroonPath to = destination.of(source);
                if (to.startsWith(path)) {
                    throw new RefusedException(
                            ErrorCode.EINVAL, 400, path, path + " can't be copied to itself, or into itself");
                }
                if (run.copy(source, to)) {
                    destination.arrived(source, to);
                    print.json(json -> StatText.fill(json, client.blocking().stat(to, false)));
                }
            });
        }
    }

    private Stat source(MetroonClient client, MetroonPath path) {
        Stat source = client.blocking()
                .execute(new Operation.GetStat(path, !recursive))
                .stat()
                .orElseThrow();
        if (source.isDirectory() && !recursive) {
            throw new RefusedException(ErrorCode.EISDIR, 409, path, path + " is a directory: -r copies it");
        }
        return source;
    }
}
