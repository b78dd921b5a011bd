package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.LocalPaths;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Progress;
import io.metroon.cli.console.Terminal;
import io.metroon.cli.console.Unfinished;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code get}. */
@Command(name = "get", description = "Copy a file from the namespace to this machine.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Get implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private AtRevision at;

    @Mixin
    private Output print;

    @Parameters(index = "0", paramLabel = "PATH", description = "The file.")
    private MetroonPath path;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            arity = "0..1",
            description = "Local file or directory, or - for standard output. Default: the current directory.")
    private Path file = Path.of("");

    Get(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        try (MetroonClient client = at.connect(cluster);
                Progress progress = print.progress("get", Progress.Unit.BYTES)) {
            if (Terminal.isOut(file)) {
                client.blocking().getContent(path, terminal.content());
            } else {
                Path target = Files.isDirectory(file) ? LocalPaths.child(file, path.name()) : file;
                Unfinished.file(target, false, out -> client.blocking().getContent(path, progress.counting(out)));
                print.json(json -> StatText.put(json.put("file", target.toString()), "path", StatText.bytes(path)));
            }
        }
        return 0;
    }
}
