package io.metroon.cli.file;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Attributes;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Stat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mknod}. */
@Command(name = "mknod", description = "Create a FIFO, a socket or a device. Only superusers may create devices.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class Mknod implements Runnable {
    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "-m",
            paramLabel = "MODE",
            description = "Permissions in octal.",
            converter = ModeChange.OctalConverter.class)
    private @Nullable Integer mode;

    @Parameters(index = "0", paramLabel = "PATH", description = "The entry to create.")
    private MetroonPath path;

    @Parameters(
            index = "1",
            paramLabel = "TYPE",
            description = "p for a FIFO, s for a socket, b for a block device, c for a character device.")
    private String letter;

    @Parameters(index = "2..*", paramLabel = "NUMBER", description = "Of a device: its major and its minor number.")
    private List<Long> numbers = List.of();

    @Override
    public void run() {
        EntryType type = TypeLetter.special(letter)
                .orElseThrow(
                        () -> new ParameterException(spec.commandLine(), "the type is p, s, b or c, not " + letter));
        Operation.Create create = Operation.Create.special(path, type, device(type))
                .with(mode == null ? Attributes.NONE : Attributes.NONE.mode(mode));
        try (MetroonClient client = cluster.connect()) {
            Stat made = client.blocking().execute(create).entry();
            print.json(json -> StatText.fill(json, made));
        }
    }

    private long device(EntryType type) {
        if (!StatText.isDevice(type)) {
            if (!numbers.isEmpty()) {
                throw new ParameterException(spec.commandLine(), "only a device has numbers");
            }
            return 0;
        }
        if (numbers.size() != 2 || numbers.stream().anyMatch(number -> number >>> 32 != 0)) {
            throw new ParameterException(
                    spec.commandLine(), "a device needs a major and a minor number, each from 0 to 4294967295");
        }
        return numbers.get(0) << 32 | numbers.get(1);
    }
}
