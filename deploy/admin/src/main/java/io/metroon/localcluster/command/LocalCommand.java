package io.metroon.localcluster.command;

import io.metroon.cli.MetroonCommand;
import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.ExitCode;
import io.metroon.localcluster.ClusterDirectory;
import io.metroon.localcluster.LocalClusterException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** What the commands of this module share: output as text or JSON, and exit codes. */
abstract class LocalCommand implements Callable<Integer>, MetroonCommand {
    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private io.metroon.cli.console.@Nullable Output print;

    /**
     * Does the work.
     *
     * @throws LocalClusterException with a message for the user; its kind gives the exit code
     */
    abstract void run(Output out) throws IOException, LocalClusterException;

    @Override
    public final Integer call() throws IOException {
        if (spec == null || print == null) {
            throw new IllegalStateException("picocli sets the specification before it calls");
        }
        Output out = new Output(spec.commandLine().getOut(), spec.commandLine().getErr(), print);
        try {
            run(out);
            return ExitCode.DONE;
        } catch (LocalClusterException e) {
            tellLeftovers(e, out);
            out.failure(e);
            return exitCode(e.kind());
        } catch (IOException | RuntimeException e) {
            tellLeftovers(e, out);
            throw e;
        }
    }

    /** What a failed command could not remove may be large, or have files and keys in plain. */
    private static void tellLeftovers(Exception failure, Output out) {
        for (Throwable suppressed : failure.getSuppressed()) {
            if (suppressed instanceof IOException cleanUp) {
                out.progress("The clean-up failed too: " + ErrorReporter.oneLine(ErrorReporter.sentence(cleanUp)));
            }
        }
    }

    private static int exitCode(LocalClusterException.Kind kind) {
        return switch (kind) {
            case REFUSED -> ExitCode.REFUSED;
            case USAGE -> ExitCode.USAGE;
            case UNAVAILABLE -> ExitCode.UNAVAILABLE;
        };
    }

    static ClusterDirectory directory(@Nullable Path data) {
        return ClusterDirectory.of(data == null ? ClusterDirectory.byDefault() : data);
    }
}
