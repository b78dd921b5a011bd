package io.metroon.namespace.restore;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.undelete;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.ModelTree;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.TrashItem;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Directories that are set back to a snapshot. To repeat one seed: {@code -Dnamespace.seed=N}. */
public class RollbackTest {
    private final Tester tester = new Tester();

    public static Command back(String path, String name, String kept) {
        return new Command.Snapshot(new SnapshotChange.Rollback(path(path), Name.of(name), Name.of(kept)));
    }

    @Test
    void everythingIsAsItWas_andWhatWasThereIsInASnapshot() {
        tester.must(directory("/d"), directory("/d/a"), directory("/d/a/deep"), content("/d/a/deep/f", "1"));
        tester.must(content("/d/g", "1"), directory("/d/gone"), content("/d/gone/h", "1"), take("/d", "s"));
        long inode = tester.stat("/d/a/deep").inode();
        tester.must(rename("/d/a/deep", "/d/deep", RenameMode.REPLACE), content("/d/deep/f", "2"));
        tester.must(content("/d/g", "2"), deleteAll("/d/gone"), directory("/d/new"), file("/d/new/x"));
        tester.reclaim();
        tester.must(back("/d", "s", "undo"));

        assertThat(tester.names("/d")).containsExactly("a", "g", "gone");
        assertThat(tester.read("/d/a/deep/f") + tester.read("/d/g") + tester.read("/d/gone/h"))
                .isEqualTo("111");
        assertThat(tester.stat("/d/a/deep").inode()).isEqualTo(inode);
        assertThat(tester.read("/d/.snapshot/undo/deep/f")).isEqualTo("2");
        tester.must(back("/d", "undo", "redo"));
        assertThat(tester.names("/d")).containsExactly("a", "deep", "g", "new");
        assertThat(tester.read("/d/deep/f")).isEqualTo("2");
    }

    @Test
    void whatIsRefused_changesNothing() {
        tester.must(directory("/d"), directory("/d/nested"), take("/d", "s"), delete("/d/nested"));
        tester.must(directory("/d/nested"), take("/d/nested", "t"));
        assertThat(tester.refused(back("/d", "s", "undo")).code()).isEqualTo(ErrorCode.EBUSY);
        assertThat(tester.refused(back("/d", "s", "s")).code()).isEqualTo(ErrorCode.EEXIST);
        assertThat(tester.refused(back("/d", "none", "undo")).code()).isEqualTo(ErrorCode.ENOENT);

        Caller ada = new Caller("ada", List.of());
        Reply reply = tester.run(new Command.As(ada, back("/d", "s", "undo")));
        assertThat(((Refusal) reply).code()).isEqualTo(ErrorCode.EPERM);
        tester.must(file("/d/after"));
        assertThat(tester.names("/d/.snapshot")).containsExactly("s");
    }

    @Test
    void directoriesThatSwappedPlaces_belowADeletedOne_formNoCycle() {
        tester.must(directory("/d"), directory("/d/p"), directory("/d/p/x"), directory("/d/p/x/y"), take("/d", "s"));
        tester.must(
                rename("/d/p/x/y", "/d/y", RenameMode.REPLACE),
                rename("/d/p/x", "/d/y/x", RenameMode.REPLACE),
                delete("/d/p"));

        assertTimeoutPreemptively(Duration.ofMinutes(1), () -> tester.must(back("/d", "s", "undo")));

        assertThat(lines(tester, path("/d"))).isEqualTo(lines(tester, path("/d/.snapshot/s")));
    }

    @Test
    void aHardLinkInADirectoryThatHasLeftADeletedOne_comesBackOnlyInItsCopy() {
        tester.must(directory("/d"), directory("/d/p"), directory("/d/p/x"), file("/d/p/x/f"));
        tester.must(link("/d/p/x/f", "/d/g"), take("/d", "s"));
        tester.must(rename("/d/p/x", "/d/x", RenameMode.REPLACE), delete("/d/p"), delete("/d/x/f"));

        tester.must(back("/d", "s", "undo"));

        assertThat(lines(tester, path("/d"))).isEqualTo(lines(tester, path("/d/.snapshot/s")));
    }

    /** In so small a tree, most directories with links are moved, emptied or deleted. Half of the runs make their rollbacks large. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Effort.SCALED)
    void afterDirectoriesWithHardLinksWereShuffled_theDirectoryIsAsInTheSnapshot(long seed) throws IOException {
        Random random = new Random(seed);
        for (int run = 0; run < 10; run++) {
            Tester any = new Tester(new Limits(64, 400, 32, 5, run % 2 == 0 ? 1_000 : 2, 50, 20_000));
            any.must(directory("/d"), directory("/d/0"), directory("/d/0/0"), directory("/d/0/0/0"));
            any.must(file("/d/0/0/1"), link("/d/0/0/1", "/d/1"), link("/d/1", "/d/0/0/0/1"));
            any.must(take("/d", "s0"));
            List<Map<String, String>> taken = new ArrayList<>(List.of(lines(any, path("/d"))));
            for (int round = 1; round <= 5; round++) {
                for (int step = random.nextInt(20); step > 0; step--) {
                    any.stampMillis++;
                    any.run(shuffleLinks(any, random));
                }
                taken.add(lines(any, path("/d")));
                int wanted = random.nextInt(round);
                any.must(back("/d", "s" + wanted, "s" + round));
                assertThat(lines(any, path("/d"))).as("seed %d", seed).isEqualTo(taken.get(wanted));
            }
            Map<String, String> shown = lines(any, path("/d"));
            any.reclaim();
            assertThat(lines(any, path("/d"))).as("seed %d", seed).isEqualTo(shown);
            for (int round = 0; round < taken.size(); round++) {
                assertThat(lines(any, path("/d/.snapshot/s" + round)))
                        .as("seed %d", seed)
                        .isEqualTo(taken.get(round));
            }
            Namespace.checkSnapshot(new ByteArrayInputStream(any.snapshot()));
        }
    }

    private static Command shuffleLinks(Tester any, Random random) {
        List<String> all = List.copyOf(lines(any, path("/d")).keySet());
        String some = "/d" + all.get(random.nextInt(all.size())).replaceFirst("/$", "");
        String other = "/d" + all.get(random.nextInt(all.size())) + random.nextInt(4);
        return switch (some.equals("/d") ? 0 : random.nextInt(12)) {
            case 0 -> directory(other);
            case 1, 2 -> link(some, other);
            case 3 -> content(random.nextBoolean() ? some : other, "at " + any.stampMillis);
            case 4 -> new Command.Reclaim(1 + random.nextInt(3), 0, true);
            case 5, 6, 7 -> delete(some);
            default -> rename(some, other, random.nextBoolean() ? RenameMode.REPLACE : RenameMode.NOREPLACE);
        };
    }

    private static Command link(String file, String name) {
        return new Command.Link(path(file), path(name));
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(5, 39, 200));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Effort.SCALED)
    void afterRandomCommands_theDirectoryIsAsInTheSnapshot(long seed) throws IOException {
        Random random = new Random(seed);
        RandomCommands commands = new RandomCommands(random);
        Tester any = new Tester(new Limits(64, 40, 32, 5, 1_000, 50, 20_000));
        any.must(directory("/a"));
        for (int round = 0; round < 4; round++) {
            change(any, commands, random);
            any.run(directory("/a"));
            if (any.linkStat("/a").type() != EntryType.DIRECTORY) {
                any.must(delete("/a"), directory("/a"));
            }
            any.must(take("/a", "s" + round));
            Map<String, String> expected = lines(any, path("/a"));
            change(any, commands, random);
            // A directory with snapshots may have moved, but not gone.
            FilePath now = find(any, FilePath.ROOT, "s" + round);
            Reply reply = any.run(back(now.toString(), "s" + round, "kept" + round));

            if (reply instanceof Refusal refusal) {
                // A directory with snapshots of its own has moved there since.
                assertThat(refusal.code()).as("seed %d", seed).isEqualTo(ErrorCode.EBUSY);
            } else {
                assertThat(lines(any, now)).as("seed %d", seed).isEqualTo(expected);
            }
            Namespace.checkSnapshot(new ByteArrayInputStream(any.snapshot()));
        }
    }

    /** Random commands seldom move directories into each other. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag(Effort.SCALED)
    void afterDirectoriesWereShuffled_everySnapshotIsAsItWas_andCanBeReturnedTo(long seed) throws IOException {
        Random random = new Random(seed);
        List<Map<String, String>> taken = new ArrayList<>();
        tester.must(directory("/d"));
        for (int round = 0; round < 12; round++) {
            for (int step = 0; step < 25; step++) {
                tester.stampMillis++;
                tester.run(shuffle(tester, random));
            }
            taken.add(lines(tester, path("/d")));
            if (round % 2 == 0) {
                tester.must(take("/d", "s" + round));
            } else {
                int wanted = random.nextInt(round);
                tester.must(back("/d", "s" + wanted, "s" + round));
                assertThat(lines(tester, path("/d"))).as("seed %d", seed).isEqualTo(taken.get(wanted));
            }
        }
        tester.pass(TrashLimits.DEFAULT.keepMillis());
        for (int round = 0; round < taken.size(); round++) {
            assertThat(lines(tester, path("/d/.snapshot/s" + round)))
                    .as("seed %d", seed)
                    .isEqualTo(taken.get(round));
        }
        Namespace.checkSnapshot(new ByteArrayInputStream(tester.snapshot()));
    }

    static Command shuffle(Tester tester, Random random) {
        List<String> all = lines(tester, FilePath.ROOT).keySet().stream()
                .filter(one -> !one.equals("/"))
                .toList();
        String some = all.get(random.nextInt(all.size())).replaceFirst("/$", "");
        String other = (random.nextInt(15) == 0 ? "/" : all.get(random.nextInt(all.size()))) + random.nextInt(4);
        List<TrashItem> trash = ((Reply.Trash) tester.ask(new Query.GetTrash(0))).items();
        return switch (some.equals("/d") ? 0 : random.nextInt(10)) {
            case 0, 1, 2 -> directory(other);
            case 3 -> deleteAll(some);
            case 4 -> undelete(trash.isEmpty() ? some : trash.get(0).path().toString(), other);
            case 5 -> random.nextInt(4) == 0 ? Tester.emptyTrash() : new Command.Reclaim(3);
            default -> rename(some, other, RenameMode.NOREPLACE);
        };
    }

    private static void change(Tester any, RandomCommands commands, Random random) {
        for (int i = 0; i < 60; i++) {
            any.stampMillis += random.nextInt(100);
            Command command = random.nextInt(6) == 0 ? commands.chunks(any.stampMillis) : commands.next();
            any.run(random.nextInt(15) == 0 ? new Command.Reclaim(3) : command);
        }
    }

    private static FilePath find(Tester any, FilePath directory, String snapshot) {
        Reply found = any.ask(new Query.GetSnapshots(directory));
        if (found instanceof Reply.Snapshots snapshots
                && snapshots.snapshots().stream()
                        .anyMatch(one -> one.name().toString().equals(snapshot))) {
            return directory;
        }
        Reply.Listed listed = (Reply.Listed) any.ask(new Query.GetPage(directory, 10_000, null, null));
        for (Reply.Entry entry : listed.entries()) {
            if (entry.stat().type() == EntryType.DIRECTORY) {
                FilePath below = find(any, directory.child(entry.name()), snapshot);
                if (!below.isRoot()) {
                    return below;
                }
            }
        }
        return FilePath.ROOT;
    }

    /** What a rollback gives back: everything but inodes, versions and the time of the last change. */
    static Map<String, String> lines(Tester any, FilePath top) {
        Map<String, String> lines = new TreeMap<>();
        addLines(any, top, "", lines);
        return lines;
    }

    private static void addLines(Tester any, FilePath path, String relative, Map<String, String> lines) {
        Stat stat = ((Reply.Stated) any.ask(new Query.GetStat(path, false, false))).stat();
        String bytes = "";
        if (stat.type() == EntryType.FILE) {
            Reply reply = any.ask(new Query.GetContent(path));
            bytes = reply instanceof Reply.Content content
                    ? Arrays.toString(content.bytes())
                    : reply.getClass().getSimpleName();
        }
        String line = ModelTree.line(stat).replaceFirst(" v\\d+ c\\d+", "");
        lines.put(relative + "/", line + " " + bytes);
        if (stat.type() == EntryType.DIRECTORY) {
            Reply.Listed listed = (Reply.Listed) any.ask(new Query.GetPage(path, 10_000, null, null));
            listed.entries()
                    .forEach(entry -> addLines(any, path.child(entry.name()), relative + "/" + entry.name(), lines));
        }
    }
}
