package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Attributes;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code chmod}. */
@Command(name = "chmod", description = "Change permissions.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Chmod implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(names = "-R", description = "Change everything below directories too, except symbolic links.")
    private boolean recursive;

    @Parameters(
            index = "0",
            paramLabel = "MODE",
            description = "Octal such as 0755, or a change such as u+x,go-w.",
            converter = ModeChange.Converter.class)
    private ModeChange mode;

    @Parameters(
            index = "1..*",
            paramLabel = "PATH",
            arity = "1..*",
            description = "The files and directories to change.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        try (MetroonClient client = cluster.connect()) {
            return new AttributeChange(client, print, stat -> Attributes.NONE.mode(mode.apply(stat)))
                    .apply(paths, recursive);
        }
    }
}
