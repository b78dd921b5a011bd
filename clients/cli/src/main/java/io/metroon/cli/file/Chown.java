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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code chown}. */
@Command(name = "chown", description = "Change owner and group.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Chown implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Spec
    private CommandSpec spec;

    @Option(names = "-R", description = "Change everything below directories too, except symbolic links.")
    private boolean recursive;

    @Parameters(
            index = "0",
            paramLabel = "OWNER[:GROUP]",
            description = "Names or decimal ids; \":GROUP\" changes only the group.")
    private String ownership;

    @Parameters(
            index = "1..*",
            paramLabel = "PATH",
            arity = "1..*",
            description = "The files and directories to change.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        Attributes change = change();
        try (MetroonClient client = cluster.connect()) {
            return new AttributeChange(client, print, stat -> change).apply(paths, recursive);
        }
    }

    private Attributes change() {
        int colon = ownership.indexOf(':');
        String owner = colon < 0 ? ownership : ownership.substring(0, colon);
        String group = colon < 0 ? "" : ownership.substring(colon + 1);
        if (owner.isEmpty() && group.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "no owner and no group in \"" + ownership + "\"");
        }
        Attributes change = owner.isEmpty() ? Attributes.NONE : Attributes.NONE.owner(owner);
        return group.isEmpty() ? change : change.group(group);
    }
}
