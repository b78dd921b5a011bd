package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.PathArguments;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Stat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code ln}. */
@Command(name = "ln", description = "Give a file another name, or create a symbolic link.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Ln implements Runnable {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Spec
    private CommandSpec spec;

    @Option(names = "-s", description = "Create a symbolic link, not a hard link.")
    private boolean symbolic;

    @Parameters(
            index = "0",
            paramLabel = "TARGET",
            description = "Anything but a directory. With -s any text, which is stored exactly as given.")
    private String target;

    @Parameters(index = "1", paramLabel = "PATH", description = "The path of the link.")
    private MetroonPath link;

    @Override
    public void run() {
        try (MetroonClient client = cluster.connect()) {
            Stat made = symbolic
                    ? client.blocking().createSymlink(link, PathArguments.bytes(target))
                    : client.blocking().link(existing(), link);
            print.json(json -> StatText.fill(json, made));
        }
    }

    private MetroonPath existing() {
        try {
            return PathArguments.remote(target);
        } catch (TypeConversionException invalid) {
            throw new ParameterException(spec.commandLine(), invalid.getMessage() + "; -s creates a symbolic link");
        }
    }
}
