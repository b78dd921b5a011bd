package io.metroon.namespace.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.tree.UserOperations.Step;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the same random operations of several users on a directory of this machine and on the namespace. Error codes and
 * trees must be equal, or the difference is listed in {@link #REASONS}. A failure is shortened to few operations. To repeat
 * one seed: {@code -Dpermissions.seed=N}; more sequences: {@code -Dpermissions.sequences=N}.
 */
class KernelPermissionsTest {
    private static final int SEQUENCES = Effort.of(40, 150, 150);
    private static final int STEPS = 60;
    private static final int DIFFERENCES_MAX = 5;
    /** Generators with consecutive seeds begin alike. */
    private static final long MIX = 0x9E3779B97F4A7C15L;

    /** Operation, error of Linux, error of the namespace: why they may differ. */
    private static final Map<String, String> REASONS = Map.ofEntries(
            Map.entry("truncate EISDIR EINVAL", "only a regular file has a size to set"),
            Map.entry("default EACCES EINVAL", "only a directory has a default list"),
            Map.entry("default EACCES EPERM", "the same, and only the owner may set one"),
            Map.entry("default done EPERM", "the same, though there is none to remove"),
            Map.entry("write EISDIR ENOENT", "a symlink with a trailing slash leads nowhere"),
            Map.entry("rename EEXIST EBUSY", "the root stays where it is, whatever the mode"),
            Map.entry("rename ENOTDIR EACCES", "a directory that may not move would replace a file: both are errors"),
            Map.entry("rename ENOTEMPTY EACCES", "an entry that may not move would replace a directory above it"),
            Map.entry("rename ENOTEMPTY EPERM", "the same"),
            Map.entry("rename ENOTEMPTY EISDIR", "the same with a file that may move"));

    /** Which entry rm -r fails on first depends on the order of the entries. */
    private static final Set<String> DENIED = Set.of("EACCES", "EPERM");

    private final Map<String, Integer> seen = new TreeMap<>();

    @Tag(Effort.SCALED)
    @Test
    void randomOperationsOfSeveralUsers_haveTheSameEffectAsOnLinux() throws IOException {
        assumeTrue(
                Files.isReadable(Path.of("/proc/self/status")) && isRoot() && hasPython(),
                "skipped: comparing permissions with Linux needs root and python3");
        Long one = Long.getLong("permissions.seed");
        long base = Seeds.one("permissions");
        int sequences = one != null ? 1 : Integer.getInteger("permissions.sequences", SEQUENCES);
        List<String> differences = new ArrayList<>();
        try (KernelTree kernel = new KernelTree()) {
            for (long seed = base; seed < base + sequences; seed++) {
                List<Step> steps = new UserOperations(new Random(seed * MIX), !protectsLinks()).sequence(STEPS);
                if (differences.size() < DIFFERENCES_MAX && difference(kernel, steps, true) != null) {
                    List<Step> shortest = shortened(kernel, steps);
                    differences.add(
                            "seed " + seed + "\n" + text(shortest) + "\n" + difference(kernel, shortest, false));
                }
            }
        }
        print(seen);
        assertThat(differences).isEmpty();
        assertThat(seen.getOrDefault("EACCES", 0)).isGreaterThan(sequences);
        assertThat(seen.getOrDefault("done", 0)).isGreaterThan(sequences);
    }

    private static boolean isRoot() throws IOException {
        return Files.getOwner(Path.of("/proc/self")).getName().equals("root");
    }

    private static boolean hasPython() {
        return Arrays.stream(String.valueOf(System.getenv("PATH")).split(":", -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "python3")));
    }

    /** Whether the kernel has further rules for symlinks in directories that are sticky and writable by all. */
    private static boolean protectsLinks() throws IOException {
        Path setting = Path.of("/proc/sys/fs/protected_symlinks");
        return Files.isReadable(setting) && !Files.readString(setting).strip().equals("0");
    }

    private static String text(List<Step> steps) {
        return steps.stream().map(Step::toString).collect(Collectors.joining("\n"));
    }

    /** Leaves out operations as long as there is a difference, first many at once. */
    private List<Step> shortened(KernelTree kernel, List<Step> steps) {
        List<Step> shortest = steps;
        for (int count = steps.size() / 2; count > 0; count /= 2) {
            for (int from = 0; from < shortest.size(); ) {
                List<Step> fewer = new ArrayList<>(shortest);
                fewer.subList(from, Math.min(fewer.size(), from + count)).clear();
                if (difference(kernel, fewer, false) != null) {
                    shortest = fewer;
                } else {
                    from += count;
                }
            }
        }
        return shortest;
    }

    /** The first difference; null if there is none. */
    private @Nullable String difference(KernelTree kernel, List<Step> steps, boolean count) {
        KernelTree.Outcome expected =
                kernel.run(steps.stream().map(Step::kernel).toList());
        Tester tester = new Tester();
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            String linux = expected.outcomes().get(i);
            String found = outcome(tester, step);
            if (count) {
                seen.merge(linux.startsWith("E") ? linux : "done", 1, Integer::sum);
            }
            if (!linux.equals(found) && !isListed(step, linux, found)) {
                return step + ": Linux says " + linux + ", the namespace " + found;
            }
        }
        List<String> tree = new ArrayList<>();
        addLines(tester, FilePath.ROOT, tree);
        return tree.equals(expected.tree()) ? null : "Linux has " + expected.tree() + ", the namespace " + tree;
    }

    private static boolean isListed(Step step, String linux, String found) {
        return REASONS.containsKey(step.name() + " " + linux + " " + found)
                || (step.name().equals("remove") && DENIED.contains(linux) && DENIED.contains(found));
    }

    private static String outcome(Tester tester, Step step) {
        Reply reply = step.run(tester);
        if (reply instanceof Refusal refusal) {
            return refusal.code().name();
        }
        if (reply instanceof Reply.Listed listed) {
            return listed.entries().stream()
                    .map(entry -> entry.name().toString())
                    .toList()
                    .toString();
        }
        return step.name().equals("stat") ? line(((Reply.Stated) reply).stat()) : "done";
    }

    private static void addLines(Tester tester, FilePath path, List<String> lines) {
        Stat stat = ((Reply.Stated) tester.ask(new Query.GetStat(path, false, false))).stat();
        lines.add(path + " " + line(stat));
        if (stat.type() == EntryType.DIRECTORY) {
            Reply.Listed listed = (Reply.Listed) tester.ask(new Query.GetPage(path, 100, null, null));
            listed.entries().forEach(entry -> addLines(tester, path.child(entry.name()), lines));
        }
    }

    private static String line(Stat stat) {
        boolean directory = stat.type() == EntryType.DIRECTORY;
        byte[] target = stat.target();
        return String.join(
                " ",
                stat.type().name(),
                Integer.toOctalString(stat.mode()),
                stat.owner(),
                stat.group(),
                directory ? "-" : Long.toString(stat.size()),
                directory ? "-" : Integer.toString(stat.nlink()),
                target == null ? "-" : new String(target, StandardCharsets.UTF_8),
                value(stat, "user.a"),
                value(stat, Acl.ACCESS),
                value(stat, Acl.DEFAULT));
    }

    private static String value(Stat stat, String xattr) {
        byte[] value = stat.xattrs().get(xattr);
        return value == null
                ? "-"
                : new String(value, StandardCharsets.UTF_8).strip().replace('\n', ',');
    }

    @SuppressWarnings("SystemOut") // What was compared belongs on the console of the build.
    private static void print(Map<String, Integer> outcomes) {
        System.out.println("compared with Linux: " + outcomes);
    }
}
