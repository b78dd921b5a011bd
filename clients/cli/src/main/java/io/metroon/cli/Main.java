package io.metroon.cli;

import io.metroon.cli.console.Arguments;
import io.metroon.cli.console.ErrorReporter;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.NextCommand;
import io.metroon.cli.console.PathArguments;
import io.metroon.cli.console.Terminal;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The command {@code metroon}. */
public final class Main {
    /** Commands whose subcommand {@code list} can be left out. */
    private static final Set<String> LISTING = Set.of("members", "user", "group", "token");

    /** Commands that need the full list of commands. */
    private static final Set<String> OF_SEVERAL = Set.of("help", "completion", "install");

    /** Commands that pass arguments on, which picocli must not replace by a file's content if they begin with {@code @}. */
    private static final Set<String> WITH_FREE_TEXT = Set.of("lock", "xattr");

    private Main() {}

    /** Runs the command and ends the process with its {@link ExitCode}. */
    public static void main(String[] args) {
        // No option has these types, and loading their converters takes time.
        System.setProperty("picocli.converters.excludes", "java.sql.*,java.time.(?!Duration|Instant).*");
        Terminal terminal = Terminal.ofProcess();
        int code = run(terminal, Arguments.exact(args));
        terminal.out().flush();
        Optional<IOException> lost = terminal.outFailure();
        if (code == ExitCode.DONE && lost.isPresent() && !terminal.hasReaderLeft()) {
            new ErrorReporter(terminal).say(lost.get(), List.of(args).contains("--json"));
            // Not a refusal, after which a script might repeat a change that has taken effect.
            code = ExitCode.UNKNOWN;
        }
        System.exit(code);
    }

    /** Runs the command in this process. */
    public static int run(Terminal terminal, String... typed) {
        String[] args = withList(typed);
        return commandLine(terminal, args).execute(args);
    }

    /** The parser for these arguments. Without any, it has all commands. */
    public static CommandLine commandLine(Terminal terminal, String... args) {
        CommandLine metroon = new CommandLine(new Metroon(terminal), new TerminalFactory(terminal));
        if (!addNamed(metroon, args)) {
            Metroon.COMMANDS.values().forEach(metroon::addSubcommand);
            ServiceLoader.load(MetroonCommand.class)
                    .forEach(other -> parent(metroon, other.below()).addSubcommand(other));
        }
        return configured(metroon, terminal).setExpandAtFiles(args.length == 0 || !WITH_FREE_TEXT.contains(args[0]));
    }

    /** Turns {@code members --json} into {@code members list --json}. */
    private static String[] withList(String... typed) {
        boolean listing = typed.length > 0 && LISTING.contains(typed[0]);
        boolean alone =
                typed.length == 1 || (typed.length > 1 && typed[1].startsWith("--") && !typed[1].equals("--help"));
        if (!listing || !alone) {
            return typed;
        }
        List<String> args = new ArrayList<>(List.of(typed));
        args.add(1, "list");
        return args.toArray(new String[0]);
    }

    /**
     * Adds only the command that the arguments name, because reading the annotations of all of them takes longer than
     * most commands run. Returns false, and adds nothing, if they don't name a single one.
     */
    private static boolean addNamed(CommandLine metroon, String... args) {
        if (args.length == 0 || OF_SEVERAL.contains(args[0])) {
            return false;
        }
        @Nullable Class<?> own = Metroon.COMMANDS.get(args[0]);
        if (own != null) {
            CommandLine command = new CommandLine(own, metroon.getFactory());
            Set<String> subcommands = command.getSubcommands().keySet();
            // Other modules add subcommands to those of this one.
            boolean whole = subcommands.isEmpty() || (args.length > 1 && subcommands.contains(args[1]));
            if (whole) {
                metroon.addSubcommand(args[0], command);
            }
            return whole;
        }
        Optional<MetroonCommand> other = ServiceLoader.load(MetroonCommand.class).stream()
                .filter(found ->
                        found.type().getAnnotation(Command.class).name().equals(args[0]))
                .map(ServiceLoader.Provider::get)
                .filter(found -> found.below().isEmpty())
                .findFirst();
        other.ifPresent(metroon::addSubcommand);
        return other.isPresent();
    }

    private static CommandLine parent(CommandLine metroon, String below) {
        return below.isEmpty()
                ? metroon
                : Objects.requireNonNull(metroon.getSubcommands().get(below), below);
    }

    private static CommandLine configured(CommandLine metroon, Terminal terminal) {
        hideHelp(metroon);
        metroon.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandGroups());
        ErrorReporter failures = new ErrorReporter(terminal);
        Optional.ofNullable(metroon.getSubcommands().get("lock"))
                // What follows the path is another command, with options of its own.
                .ifPresent(lock -> lock.setStopAtPositional(true));
        return metroon.setOut(writer(terminal.out()))
                .setErr(writer(terminal.err()))
                .setParameterExceptionHandler(failures)
                .setExecutionExceptionHandler(failures)
                .setExecutionStrategy(new NextCommand(terminal))
                .setUsageHelpAutoWidth(true)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(io.metroon.client.MetroonPath.class, new Converter<>(PathArguments::remote))
                .registerConverter(io.metroon.client.Octets.class, new Converter<>(PathArguments::bytes))
                .registerConverter(java.nio.file.Path.class, new Converter<>(PathArguments::local))
                .setAbbreviatedOptionsAllowed(false);
    }

    private static PrintWriter writer(PrintStream to) {
        return new PrintWriter(to, true, StandardCharsets.UTF_8);
    }

    /** Adds {@code --help} to every command, and hides it on the help pages of the commands. */
    private static void hideHelp(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        if (spec.findOption("--help") == null) {
            // "ls -h" and "du -h" print sizes for people, as everywhere.
            boolean taken = spec.findOption("-h") != null;
            spec.addOption(CommandLine.Model.OptionSpec.builder(
                            taken ? new String[] {"--help"} : new String[] {"-h", "--help"})
                    .usageHelp(true)
                    .description("Show this help.")
                    .hidden(spec.parent() != null)
                    .type(boolean.class)
                    .build());
        }
        command.getSubcommands().values().forEach(Main::hideHelp);
    }

    /** A lambda of picocli's interface would keep that and all its built-in converters out of the class data archive. */
    private record Converter<T>(Function<String, T> parser) implements CommandLine.ITypeConverter<T> {
        @Override
        public T convert(String argument) {
            return parser.apply(argument);
        }
    }

    /** Passes the terminal to commands and mixins whose constructor takes one. */
    private record TerminalFactory(Terminal terminal) implements IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            for (var constructor : type.getDeclaredConstructors()) {
                if (constructor.getParameterCount() == 1 && constructor.getParameterTypes()[0] == Terminal.class) {
                    constructor.setAccessible(true);
                    return type.cast(constructor.newInstance(terminal));
                }
            }
            return CommandLine.defaultFactory().create(type);
        }
    }
}
