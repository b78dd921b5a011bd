package io.metroon.cli.cluster;

import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code install}. */
@Command(
        name = "install",
        description = {
            "Link this command into ~/.local/bin and install completion for bash.",
            "To uninstall it, remove ~/.local/bin/metroon."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class InstallVerb implements Callable<Integer> {
    private final Terminal terminal;

    @Spec
    private CommandSpec spec;

    @Mixin
    private Output print;

    @Option(
            names = "--mount-helpers",
            arity = "0..1",
            fallbackValue = "/sbin",
            paramLabel = "DIR",
            description = "Instead link the helpers of mount(8) and umount(8) into DIR, /sbin by default. Needs root.")
    private @Nullable Path helpers;

    InstallVerb(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        if (helpers != null) {
            return linkHelpers(helpers);
        }
        Path directory = terminal.home().resolve(".local/bin");
        Path link = link(directory.resolve("metroon"), launcher());
        Path completion = Files.createDirectories(data().resolve("bash-completion/completions"))
                .resolve("metroon");
        Files.writeString(completion, AutoComplete.bash("metroon", spec.root().commandLine()));
        print.json(json -> json.put("command", link.toString()).put("completion", completion.toString()));
        print.line("Installed " + link + "; completion works in new shells");
        String path = terminal.environment().getOrDefault("PATH", "");
        if (!Arrays.asList(path.split(":", -1)).contains(directory.toString())) {
            print.line("It is not on your PATH yet. Add to your profile: export PATH=\"$HOME/.local/bin:$PATH\"");
        }
        if (Files.exists(Path.of("/dev/fuse")) && !Files.exists(Path.of("/sbin/umount.fuse.metroon"))) {
            print.line("For /etc/fstab, and so that umount waits for a mount's last changes, run as root: " + launcher()
                    + " install --mount-helpers");
        }
        return 0;
    }

    private int linkHelpers(Path directory) throws IOException {
        for (String name : List.of("mount.metroon", "umount.fuse.metroon")) {
            Path beside = launcher().resolveSibling(name);
            Path helper = Files.exists(beside)
                    ? beside
                    : launcher().resolveSibling("distribution").resolve(name);
            print.line("Installed " + link(directory.resolve(name), helper.toRealPath()));
        }
        print.json(json -> json.put("helpers", directory.toString()));
        return 0;
    }

    private static Path launcher() throws IOException {
        String launcher = System.getProperty("metroon.launcher", "");
        if (launcher.isEmpty()) {
            throw new IOException("can't find the launcher: run \"deploy/metroon install\" or \"bin/metroon install\"");
        }
        return Path.of(launcher);
    }

    private static Path link(Path link, Path target) throws IOException {
        if (Files.exists(link, LinkOption.NOFOLLOW_LINKS) && !Files.isSymbolicLink(link)) {
            throw new FileAlreadyExistsException(link.toString());
        }
        Files.createDirectories(link.resolveSibling(""));
        Files.deleteIfExists(link);
        return Files.createSymbolicLink(link, target);
    }

    private Path data() {
        String named = terminal.environment().getOrDefault("XDG_DATA_HOME", "");
        return named.isEmpty() ? terminal.home().resolve(".local/share") : Path.of(named);
    }
}
