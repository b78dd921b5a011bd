package io.metroon.cli.console;

import static java.util.Map.entry;

import java.util.Collection;
import java.util.List;
import java.util.Map;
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
                .mapToInt(command -> mistakes(typed, command, allowed))
                .min()
                .orElse(Integer.MAX_VALUE);
        return commands.stream()
                .filter(command -> fewest <= allowed && mistakes(typed, command, allowed) == fewest)
                .limit(SHOWN_MAX)
                .toList();
    }

    /**
     * How many letters are missing, extra, wrong, or swapped with their neighbour: the optimal string alignment
     * distance. More than {@code interesting} if the lengths differ by more.
     */
    private static int mistakes(String typed, String command, int interesting) {
        if (Math.abs(typed.length() - command.length()) > interesting) {
            return interesting + 1;
        }
        int[][] fewest = new int[typed.length() + 1][command.length() + 1];
        for (int i = 0; i <= typed.length(); i++) {
            for (int j = 0; j <= command.length(); j++) {
                fewest[i][j] = i == 0 || j == 0 ? i + j : next(fewest, typed, command, i, j);
            }
        }
        return fewest[typed.length()][command.length()];
    }

    private static int next(int[][] fewest, String typed, String command, int i, int j) {
        char letter = typed.charAt(i - 1);
        char wanted = command.charAt(j - 1);
        int replaced = fewest[i - 1][j - 1] + (letter == wanted ? 0 : 1);
        int best = Math.min(replaced, 1 + Math.min(fewest[i - 1][j], fewest[i][j - 1]));
        boolean swapped = i > 1 && j > 1 && letter == command.charAt(j - 2) && wanted == typed.charAt(i - 2);
        return swapped ? Math.min(best, fewest[i - 2][j - 2] + 1) : best;
    }
}
