package io.metroon.cli.file;

import io.metroon.cli.console.ByteSize;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.LocalPaths;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.PathArguments;
import io.metroon.cli.console.Progress;
import io.metroon.cli.console.Terminal;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.UnavailableException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code put}. */
@Command(
        name = "put",
        description = {
            "Copy a local file of any size into the namespace.",
            "Creates or replaces the target atomically, when all content is stored.",
            "With --append or --offset it changes the target in place, 4 MiB in each step."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Put implements Callable<Integer> {
    private static final int STEP_BYTES = 4 << 20;

    private final Terminal terminal;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Spec
    private CommandSpec spec;

    @Option(names = "--append", description = "Write at the end. What others append meanwhile is kept.")
    private boolean append;

    @Option(
            names = "--offset",
            paramLabel = "SIZE",
            converter = ByteSize.Converter.class,
            description = "Write from this byte on, and keep the rest. Behind the end, this leaves a hole.")
    private @Nullable Long offset;

    @Parameters(index = "0", paramLabel = "FILE", description = "A local file, or - for standard input.")
    private Path file;

    @Parameters(index = "1", paramLabel = "PATH", description = "The target file, or a directory to copy FILE into.")
    private MetroonPath path;

    Put(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        if (append && offset != null) {
            throw new ParameterException(spec.commandLine(), "give either --append or --offset");
        }
        // Opened before the first request, and a pipe only once: its writer would end with the first close.
        try (InputStream opened = isStandardInput() ? null : Files.newInputStream(file);
                MetroonClient client = cluster.connect();
                Progress progress = print.progress("put", Progress.Unit.BYTES)) {
            boolean regular = opened != null && Files.isRegularFile(file);
            progress.at(0, regular ? Files.size(file) : -1);
            InputStream in = progress.counting(opened == null ? terminal.in() : opened);
            BlockingMetroonClient blocking = client.blocking();
            MetroonPath target = target(blocking);
            Stat written;
            if (append || offset != null) {
                written = inPlace(blocking, target, in);
            } else if (regular) {
                written = blocking.putContent(target, () -> progress.counting(Files.newInputStream(file)));
            } else {
                written = blocking.putContent(target, new PipedContent(in));
            }
            print.json(json -> StatText.fill(json, written));
        }
        return 0;
    }

    private Stat inPlace(BlockingMetroonClient client, MetroonPath target, InputStream in) throws IOException {
        boolean created = createIfMissing(client, target);
        long done = 0;
        try {
            Stat written;
            byte[] step = in.readNBytes(STEP_BYTES);
            do {
                written = offset == null ? client.append(target, step) : client.write(target, offset + done, step);
                done += step.length;
                step = in.readNBytes(STEP_BYTES);
            } while (step.length > 0);
            return written;
        } catch (RefusedException | UnavailableException failed) {
            // A refusal of the first step is final, whether or not it leaves an empty file.
            if (done == 0 && (!created || failed instanceof RefusedException)) {
                throw failed;
            }
            throw ErrorReporter.afterChanges("only the first " + done + " bytes were written", failed);
        }
    }

    /** Creates an empty file unless the name exists, which may be a symlink. Returns whether it did. */
    static boolean createIfMissing(BlockingMetroonClient client, MetroonPath path) {
        return !client.exists(path)
                && client.execute(Operation.Create.file(path).orExisting()).created();
    }

    private boolean isStandardInput() {
        return file.toString().equals("-");
    }

    private MetroonPath target(BlockingMetroonClient client) {
        if (PathArguments.lastEndsWithSlash(spec) && !Destination.isDirectory(client, path)) {
            throw Destination.notADirectory(path);
        }
        try {
            boolean inside = !isStandardInput() && client.stat(path).isDirectory();
            return inside ? path.resolve(LocalPaths.name(file)) : path;
        } catch (RefusedException absent) {
            return path;
        }
    }
}
