package io.metroon.cli.mount;

import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import io.metroon.client.UnavailableException;
import io.metroon.fuse.keeper.Keepers;
import io.metroon.fuse.kernel.MountPoint;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code remount}. */
@Command(
        name = "remount",
        description = {
            "Hand a mount over to a new process of this release.",
            "Programs pause for a moment, and keep their open files and locks."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RemountVerb implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private Output print;

    @Parameters(
            paramLabel = "DIR",
            arity = "0..1",
            description = "The local directory. Default: each of this user's mounts that can be handed over.")
    private @Nullable Path directory;

    RemountVerb(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (directory != null) {
            Path target = MountTable.place(directory);
            if (!MountTable.typeAt(target).equals(Optional.of(MountPoint.TYPE))) {
                throw new IOException(target + ": \"metroon mount\" has not mounted it by FUSE");
            }
            restart(target);
            return ExitCode.DONE;
        }
        int code = ExitCode.DONE;
        for (Path target : all()) {
            try {
                restart(target);
            } catch (IOException | UnavailableException failed) {
                terminal.err().println("metroon: " + failed.getMessage());
                code = ExitCode.REFUSED;
            }
        }
        return code;
    }

    private void restart(Path target) throws IOException, InterruptedException {
        new MountProcess(new MountPoint(target), MountState.of(terminal.home(), target)).restart();
        print.json(json -> json.put("directory", target.toString()));
        print.line(target + " has a new process");
    }

    private List<Path> all() throws IOException {
        List<Path> all = new ArrayList<>();
        for (File state : Objects.requireNonNullElse(
                MountState.parent(terminal.home()).toFile().listFiles(), new File[0])) {
            Optional<Keepers> keepers = new KeeperDirectories(state.toPath()).newest();
            if (keepers.isPresent()) {
                KeeperDirectories.mountPoint(keepers.get()).ifPresent(all::add);
            }
        }
        return all;
    }
}
