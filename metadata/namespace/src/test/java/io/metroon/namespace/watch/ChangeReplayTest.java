package io.metroon.namespace.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.Command;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Change;
import io.metroon.namespace.model.Change.Kind;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random commands, and watchers who keep a copy of a part of the tree with nothing but the changes they are told, as
 * {@code docs/watching.md} says. They lag behind. When they have caught up, the copy equals the tree. To repeat one seed:
 * {@code -Dnamespace.seed=N}.
 */
@Tag(Effort.SCALED)
class ChangeReplayTest {
    private static final int STEPS = 1_500;
    private static final Caller ADA = new Caller("ada", List.of("ada", "dev"));

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(2, 10, 100));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void copiesThatFollowTheChanges_equalTheTree(long seed) {
        Random random = new Random(seed);
        Tester tester = new Tester();
        RandomCommands commands = new RandomCommands(random);
        List<Copy> copies = new ArrayList<>(List.of(new Copy(tester, FilePath.ROOT)));
        for (int i = 0; i < 6; i++) {
            copies.add(new Copy(tester, commands.somewhere()));
        }
        for (int step = 0; step < STEPS; step++) {
            tester.run(next(random, commands));
            tester.namespace.changes().tell(Runnable::run);
            for (Copy copy : copies) {
                if (random.nextInt(20) == 0) {
                    copy.catchUp(seed);
                }
            }
        }
        copies.forEach(copy -> copy.catchUp(seed));
    }

    private static Command next(Random random, RandomCommands commands) {
        return switch (random.nextInt(10)) {
            case 0 -> commands.transaction();
            case 1 -> {
                List<Command.Keyed> items = new ArrayList<>();
                for (int i = 0; i < 1 + random.nextInt(6); i++) {
                    items.add(new Command.Keyed((Operation) commands.next(), null));
                }
                yield new Command.Batch(items);
            }
            default -> commands.next();
        };
    }

    /**
     * An entry that a watcher knows.
     *
     * @param parent inode of its directory; 0 for the watched path itself
     * @param listed whether its entries are known, if it is a directory
     */
    private record Known(long parent, FilePath path, Stat stat, boolean listed) {}

    /** What a watcher knows of the tree. */
    private static final class Copy {
        private final Tester tester;
        private final FilePath top;
        private final ChangeWatch watch;
        private final Map<Long, Known> entries = new TreeMap<>();
        private long revision;
        private boolean told;
        private boolean ended;

        Copy(Tester tester, FilePath top) {
            this.tester = tester;
            this.top = top;
            watch = tester.namespace.changes().watch(top, () -> told = true);
            begin();
        }

        private void begin() {
            ended = false;
            told = false;
            watch.rearm();
            revision = tester.namespace.revision();
            entries.clear();
            list(0, top);
        }

        void catchUp(long seed) {
            long quiet = watch.quietUntil();
            if (!(ask() instanceof Reply.Changes changes)) {
                // A symlink is on the way now. The watch ends, and a new one begins when it is gone.
                ended = true;
                return;
            }
            if (ended) {
                begin();
                return;
            }
            if (!changes.revisions().isEmpty()) {
                assertThat(told).as("seed %s: called for %s", seed, changes).isTrue();
                assertThat(quiet)
                        .as("seed %s: %s", seed, changes)
                        .isLessThan(changes.revisions().get(0).number());
            }
            told = false;
            watch.rearm();
            repeat(changes);
            // A long answer comes in parts.
            while (revision < tester.namespace.revision()) {
                repeat((Reply.Changes) ask());
            }
            Map<String, String> copied = new TreeMap<>();
            show(seed, 0, "", copied);
            Copy fresh = new Copy(tester, top);
            fresh.watch.close();
            Map<String, String> expected = new TreeMap<>();
            fresh.show(seed, 0, "", expected);
            assertThat(copied).as("seed %s: %s at %d", seed, top, revision).isEqualTo(expected);
        }

        private Reply ask() {
            return tester.ask(new Query.GetChanges(top, revision));
        }

        private void repeat(Reply.Changes changes) {
            assertThat(changes.gap()).isFalse();
            for (Reply.Changes.Revision one : changes.revisions()) {
                one.changes().forEach(this::repeat);
                List.copyOf(entries.values()).stream()
                        .filter(entry -> !entry.listed())
                        .forEach(this::listEntries);
            }
            revision = changes.through();
        }

        private void repeat(Change change) {
            Stat stat = change.stat();
            FilePath to = change.to();
            if (change.from() != null && isAbove(change.from())) {
                entries.clear();
            }
            if (to != null && isAbove(to)) {
                list(0, top);
                return;
            }
            Known known = entries.get(stat.inode());
            // Whatever its version: changes below it are not told while it is elsewhere.
            if (to == null) {
                remove(stat.inode());
            } else if (known == null || change.unlisted() || known.stat().version() < stat.version()) {
                boolean listed = known == null ? change.kind() == Kind.CREATED : known.listed();
                long parent = to.equals(top) ? 0 : change.parent();
                entries.put(stat.inode(), new Known(parent, to, stat, listed && !change.unlisted()));
            }
        }

        /** With everything below. */
        private void remove(long inode) {
            entries.remove(inode);
            List.copyOf(entries.entrySet()).stream()
                    .filter(entry -> entry.getValue().parent() == inode)
                    .forEach(entry -> remove(entry.getKey()));
        }

        private boolean isAbove(FilePath path) {
            return path.names().size() < top.names().size();
        }

        /**
         * Lists a directory where it should be. If another one is there now, a later change tells why. Its own entry stays, since the same
         * path may lead to it through another parent by now, and the newer version would hide that move.
         */
        private void listEntries(Known directory) {
            FilePath path = path(directory);
            if (path != null
                    && tester.ask(new Query.GetStat(path, false, false)) instanceof Reply.Stated now
                    && now.stat().inode() == directory.stat().inode()) {
                entries.computeIfPresent(
                        now.stat().inode(), (_, known) -> new Known(known.parent(), known.path(), known.stat(), true));
                listBelow(now.stat(), path);
            }
        }

        /** Null if a directory on the way is not known. */
        private @Nullable FilePath path(Known entry) {
            Known above = entries.get(entry.parent());
            if (entry.parent() == 0 || above == null) {
                return entry.parent() == 0 ? top : null;
            }
            FilePath parent = path(above);
            return parent == null ? null : parent.child(entry.path().name());
        }

        private void list(long parent, FilePath path) {
            if (!(tester.ask(new Query.GetStat(path, false, false)) instanceof Reply.Stated found)) {
                return;
            }
            Stat stat = found.stat();
            entries.put(stat.inode(), new Known(parent, path, stat, true));
            listBelow(stat, path);
        }

        private void listBelow(Stat stat, FilePath path) {
            if (stat.type() == EntryType.DIRECTORY) {
                Reply.Listed page = (Reply.Listed) tester.ask(new Query.GetPage(path, 1_000, null, null));
                entries.values().removeIf(entry -> entry.parent() == stat.inode());
                page.entries().forEach(entry -> list(stat.inode(), path.child(entry.name())));
            }
        }

        /** The entries that can be reached, by path. */
        private void show(long seed, long parent, String path, Map<String, String> lines) {
            entries.forEach((inode, entry) -> {
                if (entry.parent() == parent) {
                    String own = parent == 0 ? path : path + "/" + entry.path().name();
                    assertThat(lines.put(own, line(entry.stat())))
                            .as("seed %s: %s twice", seed, own)
                            .isNull();
                    show(seed, inode, own, lines);
                }
            });
        }
    }

    /** Times and version of a directory change with its names, which is not told for each. */
    private static String line(Stat stat) {
        String own = stat.inode() + " " + stat.type() + " " + stat.mode() + " " + stat.owner() + " " + stat.group();
        return stat.type() == EntryType.DIRECTORY
                ? own
                : own + " " + stat.size() + " " + stat.version() + " " + stat.contentVersion() + " "
                        + stat.mtimeNanos();
    }

    /** What a user is told follows from what the user can list before and after each command. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aUser_isToldWhatTheUserCouldList(long seed) {
        Random random = new Random(seed);
        Tester tester = new Tester();
        RandomCommands commands = new RandomCommands(random);
        Command open = Tester.change("/", new Attributes(0777, null, null, null, null, null, Map.of(), null));
        tester.must(open);
        int hidden = 0;
        for (int step = 0; step < STEPS || (hidden == 0 && step < 20 * STEPS); step++) {
            NamespaceState before = tester.namespace.state();
            Command command = random.nextInt(4) == 0 ? commands.accessControl() : commands.next();
            tester.run(commands.ofSomebody(command));
            NamespaceState after = tester.namespace.state();
            Query.GetChanges query = new Query.GetChanges(FilePath.ROOT, before.revision());
            if (!(tester.ask(new Query.As(ADA, query)) instanceof Reply.Changes told)) {
                // Else the root may stay closed to the end.
                tester.must(open);
                continue;
            }
            List<String> expected = new ArrayList<>();
            for (Change change : all((Reply.Changes) tester.ask(query))) {
                FilePath from = visible(tester, change.from(), before);
                FilePath to = visible(tester, change.to(), after);
                if (from != null || to != null) {
                    expected.add(from + " " + to);
                } else {
                    hidden++;
                }
            }
            assertThat(all(told).stream().map(change -> change.from() + " " + change.to()))
                    .as("seed %s step %d: %s", seed, step, command)
                    .isEqualTo(expected);
        }
        assertThat(hidden).isPositive();
    }

    private static List<Change> all(Reply.Changes changes) {
        return changes.revisions().stream()
                .flatMap(revision -> revision.changes().stream())
                .toList();
    }

    private static @Nullable FilePath visible(Tester tester, @Nullable FilePath path, NamespaceState state) {
        if (path == null || path.isRoot()) {
            return path;
        }
        Query list = new Query.GetPage(path.parent(), 1, null, null, Name.of("zzz"));
        boolean refused = tester.namespace.query(new Query.As(ADA, list), state).reply() instanceof Refusal;
        return refused || visible(tester, path.parent(), state) == null ? null : path;
    }
}
