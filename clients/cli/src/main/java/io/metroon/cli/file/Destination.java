package io.metroon.cli.file;

import io.metroon.cli.console.PathArguments;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonPath;
import io.metroon.client.RealPaths;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Where {@code mv} and {@code cp} put their sources, and the targets that they refuse. */
final class Destination {
    private final MetroonPath path;
    private final boolean inside;
    /** The source of each target so far: at most one for each argument. */
    private final Map<MetroonPath, MetroonPath> sources = new HashMap<>();

    /**
     * A destination.
     *
     * @param path the last path of the command
     * @param inside whether the sources go into it, under their own names, and not in its place
     */
    private Destination(MetroonPath path, boolean inside) {
        this.path = path;
        this.inside = inside;
    }

    /**
     * Inside the last path if it is a directory, else in its place. Refused if that would put anything but a directory at a path that
     * ends with a slash.
     *
     * @param paths one or more sources, then the target
     * @throws ParameterException if several sources would go to the same place
     */
    static Destination of(CommandSpec command, BlockingMetroonClient client, List<MetroonPath> paths) {
        MetroonPath target = paths.get(paths.size() - 1);
        if (isDirectory(client, target)) {
            return new Destination(target, true);
        }
        Destination inPlace = inPlace(command, paths);
        if (PathArguments.lastEndsWithSlash(command)
                && !client.stat(paths.get(0), false).isDirectory()) {
            throw notADirectory(target);
        }
        return inPlace;
    }

    /** The refusal of a target that ends with a slash. */
    static RefusedException notADirectory(MetroonPath target) {
        return new RefusedException(ErrorCode.ENOTDIR, 409, target, target + "/ is not a directory");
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

    static boolean isDirectory(BlockingMetroonClient client, MetroonPath path) {
        try {
            return client.stat(path).isDirectory();
        } catch (RefusedException absent) {
            if (absent.is(ErrorCode.ENOENT)) {
                return false;
            }
            throw absent;
        }
    }

    /** The new path of a source. Refused if a file would replace what another source has {@link #arrived} as. Directories merge. */
    MetroonPath of(Stat source) {
        MetroonPath from = source.path();
        MetroonPath to = inside && !from.isRoot() ? path.resolve(from.name()) : path;
        MetroonPath earlier = sources.getOrDefault(to, from);
        if (!source.isDirectory() && !earlier.equals(from)) {
            throw new RefusedException(
                    ErrorCode.EEXIST, 409, to, from + " would replace " + to + ", which has just come from " + earlier);
        }
        return to;
    }

    /** Notes that a source is at its new path. */
    void arrived(Stat source, MetroonPath to) {
        sources.put(to, source.path());
    }

    /** Refuses to let a symlink replace the entry to which it leads. Another name of that entry may be replaced. */
    static void requireNotItsTarget(BlockingMetroonClient client, MetroonPath symlink, MetroonPath to) {
        try {
            if (client.stat(to, false).inode() != client.stat(symlink).inode()) {
                return;
            }
        } catch (RefusedException absentOrDangling) {
            return;
        }
        if (RealPaths.of(client, symlink).equals(RealPaths.of(client, to))) {
            throw new RefusedException(
                    ErrorCode.EINVAL, 400, to, symlink + " is a symbolic link to " + to + ", which it would replace");
        }
    }
}
