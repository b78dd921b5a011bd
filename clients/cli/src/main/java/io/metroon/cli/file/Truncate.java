package io.metroon.cli.file;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Attributes;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code truncate}. */
@Command(
        name = "truncate",
        description = "Cut files, or extend them with a hole, which reads as zeros and takes no space.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Truncate implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(
            names = {"-s", "--size"},
            required = true,
            paramLabel = "SIZE",
            converter = ByteSize.Converter.class,
            description = "The new size, such as 0, 100 or 10G.")
    private long size;

    @Option(names = "-c", description = "Don't create files.")
    private boolean noCreate;

    @Parameters(paramLabel = "PATH", arity = "1..*", description = "The files.")
    private List<MetroonPath> paths;

    @Override
    public Integer call() {
        Steps steps = new Steps(print);
        try (MetroonClient client = cluster.connect()) {
            return steps.run(paths, path -> {
                if (!noCreate && Put.createIfMissing(client.blocking(), path)) {
                    steps.changed();
                }
                boolean hadContent = !client.blocking().stat(path).contentAbsent();
                Operation resize =
                        new Operation.SetAttributes(path, true, Attributes.NONE.size(size), Precondition.NONE);
                // As a batch, for the reason that Touch gives.
                Stat resized = steps.batch(client, List.of(resize)).get(0).entry();
                if (hadContent && resized.contentAbsent()) {
                    // An older cluster has taken the empty file for one whose content is stored elsewhere.
                    client.blocking()
                            .execute(new Operation.PutContent(
                                    path, Octets.of(""), Attributes.NONE, Precondition.contentUnchanged(resized)));
                    throw new RefusedException(
                            ErrorCode.EINVAL, 400, path, "holes need feature level 11: upgrade all nodes");
                }
                print.json(json -> StatText.fill(json, resized));
            });
        }
    }
}
