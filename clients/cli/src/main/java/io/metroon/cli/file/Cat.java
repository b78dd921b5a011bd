package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.PathArguments;
import io.metroon.cli.console.Terminal;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code cat}. */
@Command(name = "cat", description = "Print the content of files.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Cat implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private AtRevision at;

    @Parameters(
            paramLabel = "PATH",
            arity = "1..*",
            description = "The files to print, or - for standard input.",
            converter = InputConverter.class)
    private List<Input> inputs;

    /**
     * What to print.
     *
     * @param path a file; absent for standard input
     */
    record Input(@Nullable MetroonPath path) {}

    /** Converts an argument. */
    static final class InputConverter implements ITypeConverter<Input> {
        @Override
        public Input convert(String argument) {
            return new Input(argument.equals("-") ? null : PathArguments.remote(argument));
        }
    }

    Cat(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        try (MetroonClient client = at.connect(cluster)) {
            for (Input input : inputs) {
                if (input.path() == null) {
                    terminal.in().transferTo(terminal.out());
                } else {
                    terminal.show(out -> client.blocking().getContent(Objects.requireNonNull(input.path()), out));
                }
            }
        }
        return 0;
    }
}
