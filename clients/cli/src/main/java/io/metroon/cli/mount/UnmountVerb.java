package io.metroon.cli.mount;

import io.metroon.cli.console.LocalTrees;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import io.metroon.fuse.kernel.MountPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code unmount}. */
@Command(
        name = "unmount",
        description = {
            "Unmount a directory that \"metroon mount\" mounted.",
            "Waits until everything written there is in the namespace."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UnmountVerb implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private Output print;

    @Parameters(paramLabel = "DIR", description = "The local directory.")
    private Path directory;

    UnmountVerb(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path target = MountTable.place(directory);
        String type =
                MountTable.typeAt(target).orElseThrow(() -> new IOException(target + ": nothing is mounted there"));
        Path state = MountState.of(terminal.home(), target);
        if (type.equals(MountPoint.TYPE)) {
            new MountProcess(new MountPoint(target), state).unmount(terminal);
        } else {
            unmountWebDav(target, type, state);
        }
        print.json(json -> json.put("directory", target.toString()));
        print.line(target + " is unmounted");
        return 0;
    }

    private static void unmountWebDav(Path target, String type, Path state) throws IOException {
        if (!Files.isDirectory(state)) {
            throw new IOException(target + ": \"metroon mount\" did not mount it; use \"umount\"");
        }
        MountDriver driver = type.equals("fuse.rclone") ? new Rclone() : new Davfs2();
        ExternalProgram.run(driver.unmount(target), Map.of(), state.resolve("output"));
        LocalTrees.delete(state);
    }
}
