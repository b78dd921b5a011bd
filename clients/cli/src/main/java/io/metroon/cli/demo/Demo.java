package io.metroon.cli.demo;

import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import io.metroon.client.MetroonPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code demo}. */
@Command(
        name = "demo",
        description = {
            "Run a guided tour in less than three minutes.",
            "It starts three nodes in a temporary directory, imports a directory tree and measures operations. Then it"
                    + " kills the leader under load, makes a backup and restores it to another cluster.",
            "At the end it stops the nodes and deletes their files."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Demo implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private Output print;

    @Option(
            names = "--tree",
            paramLabel = "DIR",
            defaultValue = "/usr/share/doc",
            description = "A local directory to import. Default: ${DEFAULT-VALUE}.")
    private Path tree;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "First of four HTTP ports. Ports between nodes are 100 higher. Default: free ports.")
    private Optional<Integer> httpPort = Optional.empty();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "3",
            description = "Seconds to measure each kind of operation. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    Demo(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Launcher launcher = Launcher.find(terminal, line -> say("    " + line));
        int port = httpPort.isPresent() ? httpPort.get() : Ports.free(4);
        Tour tour = new Tour(launcher, this::say, port, seconds);
        Tour.Figures figures = tour.run(tree, MetroonPath.of("/tree"));
        print.json(figures::fill);
        return 0;
    }

    private void say(String line) {
        print.line(line);
        terminal.out().flush();
    }
}
