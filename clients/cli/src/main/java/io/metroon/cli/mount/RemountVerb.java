package io.metroon.cli.mount;

import com.fasterxml.jackson.databind.node.ArrayNode;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
            printJson(List.of(target), Map.of());
            return ExitCode.DONE;
        }
        List<Path> remounted = new ArrayList<>();
        Map<Path, String> errors = new LinkedHashMap<>();
        for (Path target : all()) {
            try {
                restart(target);
                remounted.add(target);
            } catch (IOException | UnavailableException failed) {
                terminal.err().println("metroon: " + failed.getMessage());
                errors.put(target, String.valueOf(failed.getMessage()));
            }
        }
        printJson(remounted, errors);
        return errors.isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private void printJson(List<Path> remounted, Map<Path, String> errors) {
        print.json(json -> {
            remounted.stream().map(Path::toString).forEach(json.putArray("remounted")::add);
            ArrayNode failed = json.putArray("failed");
            errors.forEach((target, error) ->
                    failed.addObject().put("directory", target.toString()).put("error", error));
        });
    }

    private void restart(Path target) throws IOException, InterruptedException {
        new MountProcess(new MountPoint(target), MountState.of(terminal.home(), target)).restart();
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
