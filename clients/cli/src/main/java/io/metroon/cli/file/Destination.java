package io.metroon.cli.file;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Where {@code mv} and {@code cp} put their sources.
 *
 * @param path the last path of the command
 * @param inside whether they go into it, under their own names, and not in its place
 */
record Destination(MetroonPath path, boolean inside) {
    /**
     * Inside the last path if it is a directory, else in its place.
     *
     * @param paths one or more sources, then the target
     * @throws ParameterException if several sources would go to the same place
     */
    static Destination of(CommandSpec command, BlockingMetroonClient client, List<MetroonPath> paths) {
        return isDirectory(client, paths.get(paths.size() - 1))
                ? new Destination(paths.get(paths.size() - 1), true)
                : inPlace(command, paths);
    }

    /** In the place of the last path, even if it is a directory. Throws as {@link #of}. */
    static Destination inPlace(CommandSpec command, List<MetroonPath> paths) {
        MetroonPath target = paths.get(paths.size() - 1);
        if (paths.size() > 2) {
            throw new ParameterException(
                    command.commandLine(),
                    "to " + command.name() + " several entries, the last path must be a directory: " + target);
        }
        return new Destination(target, false);
    }

    private static boolean isDirectory(BlockingMetroonClient client, MetroonPath path) {
        try {
            return client.stat(path).isDirectory();
        } catch (RefusedException absent) {
            if (absent.is(ErrorCode.ENOENT)) {
                return false;
            }
            throw absent;
        }
    }

    /** The new path of a source. */
    MetroonPath of(MetroonPath source) {
        return inside ? path.resolve(source.name()) : path;
    }
}
