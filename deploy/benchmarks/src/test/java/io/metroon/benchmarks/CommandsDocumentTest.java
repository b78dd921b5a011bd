package io.metroon.benchmarks;

import static io.metroon.testing.GeneratedPage.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.Main;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.Terminal;
import io.metroon.testing.GeneratedPage;
import java.io.IOException;
import java.lang.reflect.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates {@code docs/commands.md} from picocli's model of {@code metroon}. To regenerate the page, run this test with
 * {@code -Ddocs.rewrite}. It is in this module because only its class path has all commands.
 */
class CommandsDocumentTest {
    private static final Path CHECKOUT = Path.of("../..");
    private static final Pattern GROUP = Pattern.compile("(?m)^(\\w.*):\\R((?:  .*\\R)+)");
    private static final Pattern COMMAND_OF_GROUP = Pattern.compile("(?m)^  (\\S+)");
    private static final Pattern SHELL_BLOCK = Pattern.compile("(?ms)^```sh$.*?^```$");
    private static final String ARGUMENTS = "\n| Argument | Meaning |\n|---|---|\n";

    private final CommandLine metroon = Main.commandLine(Terminal.ofProcess());

    @Test
    void thePage_describesEveryCommand() throws IOException {
        Map<String, List<CommandLine>> groups = groups();
        assertThat(groups.values().stream().flatMap(List::stream))
                .containsExactlyInAnyOrderElementsOf(metroon.getSubcommands().values());

        StringBuilder page = new StringBuilder("\n| Subject | Commands |\n|---|---|\n");
        groups.forEach((title, commands) -> page.append(row(
                title,
                commands.stream()
                        .map(command -> "[%1$s](#metroon-%1$s)".formatted(command.getCommandName()))
                        .collect(Collectors.joining(", ")))));
        page.append(paragraph(metroon.getCommandSpec().usageMessage().footer()));
        page.append("\n## Connection options\n\nCommands with `[CONNECTION]` in their synopsis take these options.\n");
        page.append(table(sharedOptions(ClusterOptions.class)));
        page.append("\n## Output option\n").append(table(sharedOptions(Output.class)));
        groups.forEach((title, commands) -> {
            page.append("\n## ").append(title).append('\n');
            commands.stream()
                    .flatMap(CommandsDocumentTest::withSubcommands)
                    .forEach(command -> page.append(section(command)));
        });
        GeneratedPage.requireCurrent(
                CHECKOUT.resolve("docs/commands.md"), page.toString(), "deploy/benchmarks", getClass());
    }

    @Test
    void everyCommand_hasAnExample() throws IOException {
        StringBuilder examples = new StringBuilder();
        try (Stream<Path> docs = Files.walk(CHECKOUT.resolve("docs"))) {
            for (Path page : Stream.concat(Stream.of(CHECKOUT.resolve("README.md")), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList()) {
                SHELL_BLOCK
                        .matcher(Files.readString(page))
                        .results()
                        .map(MatchResult::group)
                        .forEach(examples::append);
            }
        }
        assertThat(withSubcommands(metroon).map(CommandSpec::qualifiedName))
                .filteredOn(name ->
                        !Pattern.compile(name + "[\\s)]").matcher(examples).find())
                .as("commands that are in no block marked sh")
                .isEmpty();
    }

    /** The commands as the help page groups them. */
    private Map<String, List<CommandLine>> groups() {
        Map<String, List<CommandLine>> groups = new LinkedHashMap<>();
        GROUP.matcher(metroon.getUsageMessage(Ansi.OFF))
                .results()
                .forEach(group -> groups.put(
                        group.group(1),
                        COMMAND_OF_GROUP
                                .matcher(group.group(2))
                                .results()
                                .map(name -> Objects.requireNonNull(
                                        metroon.getSubcommands().get(name.group(1))))
                                .toList()));
        return groups;
    }

    private static Stream<CommandSpec> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().flatMap(CommandsDocumentTest::withSubcommands));
    }

    private List<OptionSpec> sharedOptions(Class<?> mixin) {
        return Objects.requireNonNull(metroon.getSubcommands().get("ls")).getCommandSpec().options().stream()
                .filter(option -> isOf(mixin, option))
                .toList();
    }

    private static boolean isOf(Class<?> mixin, ArgSpec argument) {
        return argument.userObject() instanceof Member member && member.getDeclaringClass() == mixin;
    }

    private static String section(CommandSpec command) {
        List<ArgSpec> own = Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream().filter(option -> !option.usageHelp()))
                .filter(argument -> !argument.hidden())
                .filter(argument -> !isOf(ClusterOptions.class, argument) && !isOf(Output.class, argument))
                .toList();
        String exitCodes = command.usageMessage().exitCodeList().entrySet().stream()
                .map(code -> row(code.getKey().strip(), text(code.getValue())))
                .collect(Collectors.joining());
        return "\n### " + command.qualifiedName() + "\n\n`" + synopsis(command, own) + "`\n"
                + paragraph(command.usageMessage().header())
                + paragraph(command.usageMessage().description())
                + table(own)
                + paragraph(command.usageMessage().footer())
                + (exitCodes.isEmpty() ? "" : "\n| Exit code | Meaning |\n|---|---|\n" + exitCodes);
    }

    private static String synopsis(CommandSpec command, List<ArgSpec> own) {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName()));
        if (command.options().stream().anyMatch(option -> isOf(ClusterOptions.class, option))) {
            words.add("[CONNECTION]");
        }
        if (command.options().stream().anyMatch(option -> isOf(Output.class, option))) {
            words.add("[--json]");
        }
        List<ArgSpec> ungrouped =
                own.stream().filter(argument -> argument.group() == null).toList();
        if (ungrouped.stream().anyMatch(argument -> argument.isOption() && !argument.required())) {
            words.add("[OPTIONS]");
        }
        command.argGroups().forEach(group -> words.add(group.synopsis().strip()));
        ungrouped.stream()
                .filter(argument -> argument.isOption() && argument.required())
                .forEach(option -> words.add(label(option)));
        for (ArgSpec parameter :
                ungrouped.stream().filter(ArgSpec::isPositional).toList()) {
            String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
            words.add(parameter.required() ? label : "[" + label + "]");
        }
        if (!command.subcommands().isEmpty()) {
            words.add("[COMMAND]");
        }
        return String.join(" ", words);
    }

    private static String table(List<? extends ArgSpec> arguments) {
        return arguments.isEmpty()
                ? ""
                : arguments.stream()
                        .map(argument -> row("`" + label(argument) + "`", text(argument.description())))
                        .collect(Collectors.joining("", ARGUMENTS, ""));
    }

    private static String label(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel();
        }
        String names = String.join(", ", option.names());
        return (option.negatable() ? names.replace("--", "--[no-]") : names)
                + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
    }

    private static String paragraph(String... lines) {
        String text = text(lines);
        return text.isEmpty() ? "" : "\n" + text + "\n";
    }

    /** Lines of a help page, which are format strings, as one line of Markdown. */
    private static String text(String... lines) {
        return String.format(Locale.ROOT, String.join(" ", lines))
                .replaceAll("\\s+", " ")
                .replaceAll("[*<~]", "\\\\$0")
                .strip();
    }
}
