package io.metroon.cli.console;

import static java.util.Map.entry;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Says what somebody may have meant by a command or an option that doesn't exist. */
final class Suggestion {
    private static final int SHOWN_MAX = 3;

    /** Names that other programs use. */
    private static final Map<String, String> ELSEWHERE = Map.ofEntries(
            entry("attr", "xattr"),
            entry("copy", "cp"),
            entry("delete", "rm"),
            entry("dir", "ls"),
            entry("download", "get"),
            entry("flock", "lock"),
            entry("getfattr", "xattr"),
            entry("list", "ls"),
            entry("ll", "ls"),
            entry("move", "mv"),
            entry("nodes", "members"),
            entry("remove", "rm"),
            entry("rename", "mv"),
            entry("rmdir", "rm"),
            entry("setfattr", "xattr"),
            entry("start", "up"),
            entry("stop", "down"),
            entry("umount", "unmount"),
            entry("upload", "put"));

    private Suggestion() {}

    /** A sentence about the argument, with what is similar. */
    static String about(UnmatchedArgumentException unmatched) {
        CommandSpec command = unmatched.getCommandLine().getCommandSpec();
        boolean isCommand = !unmatched.isUnknownOption()
                && !command.subcommands().isEmpty()
                && command.positionalParameters().isEmpty();
        if (!isCommand) {
            return with(unmatched.getSuggestions(), String.valueOf(unmatched.getMessage()));
        }
        String typed = unmatched.getUnmatched().get(0);
        String parents =
                command.qualifiedName(" ").substring(command.root().name().length());
        return with(
                similar(typed, command.subcommands().keySet()),
                "there is no command \"" + (parents + " " + typed).strip() + "\"");
    }

    private static String with(List<String> similar, String sentence) {
        return similar.isEmpty() ? sentence : sentence + "; did you mean " + String.join(" or ", similar) + "?";
    }

    /** The commands that begin like this, or else those with the fewest wrong letters. */
    static List<String> similar(String typed, Collection<String> commands) {
        String known = ELSEWHERE.getOrDefault(typed, "");
        if (commands.contains(known)) {
            return List.of(known);
        }
        List<String> longer = commands.stream()
                .filter(command -> typed.length() > 1 && command.startsWith(typed))
                .limit(SHOWN_MAX)
                .toList();
        if (!longer.isEmpty()) {
            return longer;
        }
        int allowed = typed.length() < 4 ? 1 : 2;
        int fewest = commands.stream()
                .mapToInt(command -> mistakes(typed, command))
                .min()
                .orElse(Integer.MAX_VALUE);
        return commands.stream()
                .filter(command -> fewest <= allowed && mistakes(typed, command) == fewest)
                .limit(SHOWN_MAX)
                .toList();
    }

    /** How many letters are missing, extra, wrong, or swapped with their neighbour. */
    private static int mistakes(String typed, String command) {
        return new DamerauLevenshteinDistance().apply(typed, command);
    }
}
