package io.metroon.namespace.restore;

import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RestoreTest.restore;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.ModelTree;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.store.Table;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Nobody can tell a restore that is still being written from one that is finished, and its inode numbers stay. Two namespaces get the same
 * random commands at the same revisions. One finishes each restore at once, the other lags behind by up to eight. To repeat one seed:
 * {@code -Dnamespace.seed=N}.
 */
@Tag(Effort.SCALED)
class RestoreComparisonTest {
    /** Restores of more than two entries are large. */
    private static final Limits LIMITS = new Limits(64 << 10, 40, 32, 5, 2, 50, 20_000);

    /** Leaves revisions for housekeeping between two commands. */
    private static final int REVISIONS_APART = 1_000;

    private static final int ENTRIES_MAX = 80;
    private static final int SNAPSHOTS_MAX = 6;

    private final Tester lagging = new Tester(LIMITS);
    private final Tester finished = new Tester(LIMITS);
    private final Tester replica = new Tester(LIMITS);
    private Random random = new Random(0);
    private long revision;
    /** Entries as they were some steps ago. */
    private final List<Stat> remembered = new ArrayList<>();

    private record Taken(FilePath directory, DirectorySnapshot snapshot) {
        FilePath root() {
            return directory.child(Name.of(".snapshot")).child(snapshot.name());
        }

        Command delete() {
            return new Command.Snapshot(new SnapshotChange.Delete(directory, snapshot.name()));
        }
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 3, 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void commandsSnapshotsAndDiffs_areTheSameAsIfEachRestoreWereFinished(long seed) throws IOException {
        random = new Random(seed);
        RandomCommands commands = new RandomCommands(random, "/d");
        int stepsPerWrite = 1 + random.nextInt(6);
        applyToBoth(directory("/d"));
        applyToBoth(take("/d", "first"));
        for (int step = 0; step < 300; step++) {
            applyToBoth(next(commands));
            if (random.nextInt(stepsPerWrite) == 0) {
                writeSome();
            }
            if (lagging.namespace.isRestoring()) {
                compare();
                changeIfUnchanged();
            }
            changeIfSameInode();
        }
        lagging.reclaim();
        compare();
        for (Taken taken : snapshots()) {
            applyToBoth(taken.delete());
        }
        for (Tester one : List.of(lagging, finished)) {
            one.pass(2 * TrashLimits.DEFAULT.keepMillis());
            one.pass(2 * Command.Reclaim.RETENTION_MILLIS);
            for (Table table : List.of(Table.PREIMAGE, Table.SNAPSHOT, Table.RESTORE, Table.RESTORE_MARK)) {
                assertThat(one.namespace.state().view().scan(table, new byte[0]))
                        .isExhausted();
            }
        }
        assertThat(lagging.namespace.usage()).isEqualTo(finished.namespace.usage());
        assertThat(lagging.held()).hasSameSizeAs(finished.held());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Command next(RandomCommands commands) {
        List<Stat> entries = entries(finished, FilePath.ROOT);
        List<Taken> snapshots = snapshots();
        FilePath some = pick(entries).path();
        String below = some.child(Name.of("f" + random.nextInt(3))).toString();
        if (snapshots.size() > SNAPSHOTS_MAX) {
            return pick(snapshots).delete();
        }
        return switch (random.nextInt(20)) {
            case 0, 1 -> take(random.nextBoolean() ? "/d" : some.toString(), "s" + revision);
            case 2, 3, 4 ->
                snapshots.isEmpty() || entries.size() > ENTRIES_MAX
                        ? Tester.deleteAll(some.toString())
                        : recovery(pick(snapshots), some);
            case 5 -> Tester.content(some.toString(), "r" + revision);
            case 6 -> Tester.chmod(some.toString(), 0700 + random.nextInt(64));
            case 7 -> finished.chunked(random.nextBoolean() ? some.toString() : below, 1 + random.nextInt(100));
            case 8 -> Tester.by("ada", Tester.deleteAll(some.toString()));
            case 9 -> some.toString().equals("/d") ? Tester.file("/d/f") : Tester.delete(some.toString());
            case 10, 11 -> Tester.content(below, "r" + revision);
            case 12, 13 -> commands.next();
            default -> entries.size() == 1 ? directory("/d") : RollbackTest.shuffle(finished, random);
        };
    }

    private Command recovery(Taken taken, FilePath somewhere) {
        String kept = "kept" + revision;
        List<Name> names = pick(entries(finished, taken.root())).path().names();
        FilePath entry = random.nextInt(3) == 0
                ? FilePath.ROOT
                : new FilePath(names.subList(taken.root().names().size(), names.size()));
        Name name = taken.snapshot().name();
        return switch (random.nextInt(4)) {
            case 0, 1 -> back(taken.directory().toString(), name.toString(), kept);
            case 2 ->
                new Command.Snapshot(new SnapshotChange.Restore(taken.directory(), name, entry, null, Name.of(kept)));
            default ->
                restore(
                        taken.root() + (entry.isRoot() ? "" : entry.toString()),
                        somewhere.child(Name.of("copy")).toString());
        };
    }

    private void applyToBoth(Command command) throws IOException {
        revision += REVISIONS_APART;
        Reply reply = apply(lagging, command);
        // Only one more restore may have to wait, or find that a moved directory has snapshots.
        if (isRestore(command) && result(reply).equals("EBUSY")) {
            return;
        }
        Reply expected = apply(finished, command);
        if (isRestore(command) && isLarge(reply) != isLarge(expected)) {
            // A small rollback moves directories back that a large one copies.
            if (!(expected instanceof Refusal)) {
                assertThat(RollbackTest.lines(lagging, FilePath.ROOT))
                        .isEqualTo(RollbackTest.lines(finished, FilePath.ROOT));
            }
            finished.load(lagging.snapshot());
        } else {
            assertThat(result(reply)).as("%s", command).isEqualTo(result(expected));
        }
        finished.reclaim();
    }

    private Reply apply(Tester one, Command command) {
        one.stampMillis = Tester.STAMP + revision / REVISIONS_APART;
        return one.namespace
                .apply(revision, one.stampMillis, CommandCodec.encode(command, null, one.stampMillis))
                .reply();
    }

    private static boolean isRestore(Command command) {
        return command instanceof Command.Snapshot snapshot
                && (snapshot.change() instanceof SnapshotChange.Restore
                        || snapshot.change() instanceof SnapshotChange.Rollback);
    }

    private static boolean isLarge(Reply reply) {
        return reply instanceof Reply.Snapshots snapshots && snapshots.restoring() != null;
    }

    private static String result(Reply reply) {
        return reply instanceof Refusal refusal ? refusal.code().name() : "done";
    }

    /** One step of housekeeping, perhaps on a low disk, which a replica that has only the rows must take in the same way. */
    private void writeSome() throws IOException {
        replica.load(lagging.snapshot());
        replica.stampMillis = lagging.stampMillis;
        Command step = new Command.Reclaim(1 + random.nextInt(12), 0, random.nextInt(5) > 0);
        Map<FilePath, Long> numbers = inodeNumbers();
        lagging.must(step);
        assertThat(inodeNumbers()).isEqualTo(numbers);
        replica.must(step);
        assertThat(replica.rowsDigest()).isEqualTo(lagging.rowsDigest());
    }

    private Map<FilePath, Long> inodeNumbers() {
        Map<FilePath, Long> numbers = new HashMap<>();
        entries(lagging, FilePath.ROOT).forEach(stat -> numbers.put(stat.path(), stat.inode()));
        snapshots()
                .forEach(taken ->
                        entries(lagging, taken.root()).forEach(stat -> numbers.put(stat.path(), stat.inode())));
        return numbers;
    }

    private void changeIfUnchanged() throws IOException {
        if (random.nextInt(5) > 0) {
            return;
        }
        Stat seen = pick(entries(lagging, FilePath.ROOT));
        Condition unchanged = new Condition(List.of(new Condition.Tag(seen.inode(), seen.version(), false)), null);
        revision += REVISIONS_APART;
        assertThat(apply(lagging, new Command.SetAttributes(seen.path(), false, false, Attributes.NONE, unchanged)))
                .isInstanceOf(Reply.Stated.class);
        apply(finished, new Command.SetAttributes(seen.path(), false, false, Attributes.NONE, Condition.NONE));
        assertThat(lagging.linkStat(seen.path().toString()).inode()).isEqualTo(seen.inode());
    }

    /** A condition on an inode holds as long as a stat shows its number, whether or not the rows are written. */
    private void changeIfSameInode() {
        List<Stat> entries = entries(lagging, FilePath.ROOT);
        remembered.add(pick(entries));
        Stat seen = remembered.size() > 10 ? remembered.remove(random.nextInt(10)) : pick(remembered);
        boolean same = entries.stream().anyMatch(now -> now.path().equals(seen.path()) && now.inode() == seen.inode());
        if (entries.stream().noneMatch(now -> now.path().equals(seen.path()))) {
            return;
        }
        Condition.Tag inode = new Condition.Tag(seen.inode(), Condition.Tag.ANY_VERSION, false);
        Command change = new Command.SetAttributes(
                seen.path(), false, false, Attributes.NONE, new Condition(List.of(inode), null));
        revision += REVISIONS_APART;
        assertThat(result(apply(lagging, change))).as("%s", change).isEqualTo(same ? "done" : "ECONDITION");
        apply(finished, new Command.SetAttributes(seen.path(), false, false, Attributes.NONE, Condition.NONE));
    }

    private void compare() {
        assertThat(lines(lagging, FilePath.ROOT)).isEqualTo(lines(finished, FilePath.ROOT));
        assertThat(entries(lagging, FilePath.ROOT)).extracting(Stat::inode).doesNotHaveDuplicates();
        List<Taken> snapshots = snapshots();
        if (snapshots.isEmpty()) {
            return;
        }
        Taken one = pick(snapshots);
        assertThat(lines(lagging, one.root())).isEqualTo(lines(finished, one.root()));
        for (FilePath top : List.of(FilePath.ROOT, one.root())) {
            FilePath some = pick(entries(finished, top)).path();
            Query list = new Query.As(new Caller("ada", List.of()), new Query.GetPage(some, 1, null, null));
            assertThat(result(lagging.ask(list))).as("%s", list).isEqualTo(result(finished.ask(list)));
        }
        Taken other = pick(snapshots);
        Name to = other.directory().equals(one.directory()) ? other.snapshot().name() : null;
        Query diff = new Query.GetDifferences(one.directory(), one.snapshot().name(), to, 10_000, null);
        assertThat(differences(lagging, diff)).as("%s", diff).isEqualTo(differences(finished, diff));
        if (one.directory().isRoot()) {
            Query names = new Query.At(one.snapshot().revision(), new Query.GetPage(FilePath.ROOT, 100, null, null));
            assertThat(names(lagging.ask(names))).isEqualTo(names(finished.ask(names)));
        }
    }

    private static List<Name> names(Reply page) {
        return ((Reply.Listed) page).entries().stream().map(Reply.Entry::name).toList();
    }

    private static List<String> differences(Tester one, Query diff) {
        return ((Reply.Differences) one.ask(diff))
                .differences().stream()
                        .map(found -> found.kind() + " " + found.from() + " " + found.to())
                        .sorted()
                        .toList();
    }

    private List<Taken> snapshots() {
        List<Taken> all = new ArrayList<>();
        for (Stat entry : entries(finished, FilePath.ROOT)) {
            if (entry.type() == EntryType.DIRECTORY) {
                ((Reply.Snapshots) finished.ask(new Query.GetSnapshots(entry.path())))
                        .snapshots()
                        .forEach(snapshot -> all.add(new Taken(entry.path(), snapshot)));
            }
        }
        return all;
    }

    private static List<Stat> entries(Tester one, FilePath top) {
        List<Stat> all = new ArrayList<>(List.of(one.linkStat(top.toString())));
        if (all.get(0).type() == EntryType.DIRECTORY) {
            one.names(top.toString()).forEach(name -> all.addAll(entries(one, top.child(Name.of(name)))));
        }
        return all;
    }

    /** Everything but inode numbers. */
    private static Map<String, String> lines(Tester one, FilePath top) {
        Map<String, String> lines = new TreeMap<>();
        for (Stat stat : entries(one, top)) {
            Reply content = stat.type() == EntryType.FILE ? one.ask(new Query.GetContent(stat.path())) : null;
            String bytes = content instanceof Reply.Content inline ? Arrays.toString(inline.bytes()) : "";
            lines.put(stat.path().toString(), ModelTree.line(stat) + " " + stat.ctimeNanos() + " " + bytes);
        }
        return lines;
    }
}
