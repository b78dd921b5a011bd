package io.metroon.namespace.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.ModelTree;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random changes and locks, compared with a simple model: a tree and a list of locked paths. The same commands must be
 * refused and the same locks remain. To repeat one seed: {@code -Dnamespace.seed=N}.
 */
@Tag(Effort.SCALED)
class LockModelTest {
    private static final int STEPS = 1_500;
    private static final List<RenameMode> MODES = List.of(RenameMode.values());
    private static final String[] NAMES = {"a", "b", "c"};
    private static final List<String> USERS = List.of("ada", "ada", "ada", "ada", "bob", "bob", "bob", Caller.ROOT);
    /** Has as many entries as a user may delete at once. */
    private static final String LARGE = "/a/b/large";

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 6, 60));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void locks_behaveAsAListOfLockedPaths(long seed) throws IOException {
        new Run(seed, FeatureLevel.NEWEST).run();
    }

    static LongStream largeSeeds() {
        return Seeds.of("namespace", Effort.of(1, 3));
    }

    @ParameterizedTest
    @MethodSource("largeSeeds")
    @Tag("full")
    void aTreeThatIsTooLargeForOneDelete_isRefusedForItsLocksFirst(long seed) throws IOException {
        new Run(seed, FeatureLevel.THIRTEENTH).runAroundALargeTree();
    }

    private record Locked(
            FilePath path, String token, String user, boolean exclusive, boolean infinite, long expiryMillis) {
        boolean covers(FilePath other) {
            return other.equals(path) || (infinite && isBelow(other, path));
        }
    }

    private static boolean isBelow(FilePath path, FilePath above) {
        int depth = above.names().size();
        return path.names().size() > depth && path.prefix(depth).equals(above);
    }

    private static final class Run {
        private final long seed;
        private final Random random;
        private final int level;
        private final Tester tester;
        private final ModelTree tree = new ModelTree(Limits.DEFAULT);
        private final List<byte[]> log = new ArrayList<>();
        private final List<Long> stamps = new ArrayList<>();
        private List<Locked> locks = new ArrayList<>();
        private int tokens;
        /** Who sends the commands; empty for the system. */
        private String user = "";

        private int refusedForSize;
        private int refusedForLocksFirst;

        Run(long seed, int level) {
            this.seed = seed;
            this.level = level;
            random = new Random(seed);
            tester = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, level).preparing();
            tree.run(new Command.RaiseLevel(level));
        }

        /** Users delete the directories above a large one, which also gets snapshots, is restored, and comes back from the trash. */
        void runAroundALargeTree() throws IOException {
            change(Tester.chmod("/", 0777));
            for (String directory : List.of("/a", "/a/a", "/a/b", "/a/b/c", LARGE)) {
                change(Tester.directory(directory));
                change(Tester.chmod(directory, 0777));
            }
            for (int part = 0; part < 10; part++) {
                Command files = new Command.Transaction(IntStream.range(1_000 * part, 1_000 * (part + 1))
                        .<Command>mapToObj(i -> Tester.file(LARGE + "/" + i))
                        .toList());
                assertThat(code(apply(files))).isEqualTo(tree.run(files));
            }
            change(Tester.take("/", "whole"));
            for (int step = 0; step < 200 || refusedForSize < 5 || refusedForLocksFirst < 5; step++) {
                assertThat(step)
                        .as("seed %d: %d for size, %d for locks", seed, refusedForSize, refusedForLocksFirst)
                        .isLessThan(3_000);
                tester.stampMillis += random.nextInt(4_000);
                user = "";
                if (step == 80) {
                    Command raise = new Command.RaiseLevel(FeatureLevel.NEWEST);
                    assertThat(code(apply(raise))).isEqualTo(tree.run(raise));
                }
                // Closed directories pile up, and would refuse every delete for its permissions.
                if (!exists(Tester.path(LARGE + "/0")) || random.nextInt(25) == 0) {
                    bringBack();
                } else {
                    user = USERS.get(random.nextInt(USERS.size()));
                    stepAroundTheLargeTree();
                }
                compareLocks();
            }
            compareReplicas();
        }

        private void stepAroundTheLargeTree() {
            FilePath above = Tester.path(LARGE).prefix(random.nextInt(10) == 0 ? 3 : 1 + random.nextInt(2));
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> change(Tester.deleteAll(above.toString()));
                case 4, 5, 6 ->
                    lockOrUnlock(random.nextInt(3) == 0 ? above : random.nextBoolean() ? path() : inLarge());
                case 7 -> {
                    user = "";
                    change(Tester.chmod(
                            above.toString(), random.nextInt(4) > 0 ? 0777 : random.nextBoolean() ? 01777 : 0733));
                }
                case 8 -> {
                    user = "";
                    Command delete = new Command.Snapshot(new SnapshotChange.Delete(Tester.path("/a"), Name.of("s")));
                    change(random.nextInt(4) == 0 ? Tester.take("/a", "s") : delete);
                }
                case 9 -> {
                    user = "";
                    assertThat(apply(new Command.Reclaim(1_000))).isInstanceOf(Reply.Done.class);
                }
                default -> change(command());
            }
        }

        private FilePath inLarge() {
            return Tester.path(LARGE + "/" + random.nextInt(10_000));
        }

        private void bringBack() {
            if (random.nextBoolean()) {
                user = Caller.ROOT;
                FilePath above = Tester.path(LARGE).prefix(1 + random.nextInt(3));
                change(new Command.Trash(new TrashChange.Undelete(above, TrashChange.NO_ID, above)));
                return;
            }
            // Only eight restores can be pending.
            while (tester.namespace.isRestoring() && random.nextInt(20) > 0) {
                assertThat(apply(new Command.Reclaim(1_000))).isInstanceOf(Reply.Done.class);
            }
            change(new Command.Snapshot(new SnapshotChange.Delete(Tester.path("/a"), Name.of("s"))));
            change(new Command.Snapshot(new SnapshotChange.Restore(
                    FilePath.ROOT, Name.of("whole"), Tester.path("/a"), null, Name.of("kept"))));
            change(new Command.Snapshot(new SnapshotChange.Delete(FilePath.ROOT, Name.of("kept"))));
        }

        void run() throws IOException {
            for (int step = 0; step < STEPS; step++) {
                tester.stampMillis += random.nextInt(400);
                if (random.nextInt(4) == 0) {
                    lockOrUnlock(path());
                } else {
                    change(command());
                }
                compareLocks();
            }
            compareReplicas();
            compareEmptied();
        }

        private Reply apply(Command command) {
            byte[] bytes = CommandCodec.encode(ofUser(command), null, tester.stampMillis);
            log.add(bytes);
            stamps.add(tester.stampMillis);
            long revision = tester.namespace.revision() + 1;
            tree.at(revision, tester.stampMillis);
            Reply reply =
                    tester.namespace.apply(revision, tester.stampMillis, bytes).reply();
            long clock = tester.namespace.logClockMillis();
            locks.removeIf(lock -> lock.expiryMillis() <= clock);
            tree.expect(reply);
            return reply;
        }

        private Command ofUser(Command command) {
            return user.isEmpty() ? command : Tester.by(user, command);
        }

        private static String code(Reply reply) {
            return reply instanceof Refusal refusal ? refusal.code().name() : ModelTree.DONE;
        }

        private boolean mayUse(Locked lock) {
            return user.isEmpty() || user.equals(Caller.ROOT) || lock.user().equals(user);
        }

        private void change(Command command) {
            List<String> named = new ArrayList<>();
            locks.stream().filter(lock -> random.nextInt(2) == 0).forEach(lock -> named.add(lock.token()));
            String code = code(apply(new Guard(named, List.of()).around(command)));
            locks.stream().filter(lock -> !mayUse(lock)).forEach(lock -> named.remove(lock.token()));
            boolean refusedByLock = isLocked(command, named);
            if (command instanceof Command.Delete) {
                assertThat(code).as("seed %d: %s", seed, command).isEqualTo(ofDelete(command, refusedByLock));
            }
            if (code.equals("ELOCKED")) {
                assertThat(refusedByLock).as("seed %d: %s", seed, command).isTrue();
                return;
            }
            assertThat(code).as("seed %d: %s", seed, command).isEqualTo(tree.run(ofUser(command)));
            if (code.equals(ModelTree.DONE)) {
                assertThat(refusedByLock)
                        .as("seed %d: %s went through", seed, command)
                        .isFalse();
                forget(command);
            }
        }

        /** Locks are the last reason to refuse a delete, but for its size. */
        private String ofDelete(Command delete, boolean locked) {
            String unlocked = tree.predict(ofUser(delete));
            if (!unlocked.equals("E2BIG")) {
                return locked && unlocked.equals(ModelTree.DONE) ? "ELOCKED" : unlocked;
            }
            if (locked && Feature.LOCKED_LARGE_TREES.isIn(tester.namespace.featureLevel())) {
                refusedForLocksFirst++;
                return "ELOCKED";
            }
            refusedForSize++;
            return unlocked;
        }

        private Command command() {
            FilePath path = path();
            return switch (random.nextInt(7)) {
                case 0, 1 ->
                    new Command.Create(
                            path,
                            random.nextInt(3) == 0 ? EntryType.FILE : EntryType.DIRECTORY,
                            null,
                            false,
                            Attributes.NONE,
                            IfExists.REFUSE,
                            Condition.NONE);
                case 2 -> new Command.PutContent(path, new byte[3], Attributes.NONE, Condition.NONE);
                case 3 ->
                    new Command.SetAttributes(
                            path,
                            true,
                            false,
                            new Attributes(0600, null, null, null, null, null, Map.of(), null),
                            Condition.NONE);
                case 4 -> new Command.Delete(path, random.nextBoolean(), false, Condition.NONE);
                case 5 -> new Command.Copy(path, true, path(), true);
                default -> new Command.Rename(path, path(), MODES.get(random.nextInt(MODES.size())), null, null);
            };
        }

        private FilePath path() {
            List<Name> names = new ArrayList<>();
            for (int depth = 1 + random.nextInt(3); depth > 0; depth--) {
                names.add(Name.of(NAMES[random.nextInt(NAMES.length)]));
            }
            return new FilePath(names);
        }

        private boolean exists(FilePath path) {
            return tree.stat(path, false).contains(" ");
        }

        private boolean isLocked(Command command, List<String> named) {
            if (command instanceof Command.Rename rename) {
                boolean nothing = rename.from().equals(rename.to());
                return !nothing
                        && (isRemovalLocked(rename.from(), named)
                                || isCovered(rename.to().parent(), named)
                                || (exists(rename.to()) && isRemovalLocked(rename.to(), named)));
            }
            if (command instanceof Command.Delete delete) {
                return isRemovalLocked(delete.path(), named);
            }
            if (command instanceof Command.Snapshot snapshot) {
                return snapshot.change() instanceof SnapshotChange.Restore restore
                        && isRemovalLocked(restore.target(), named);
            }
            if (command instanceof Command.Trash trash) {
                return isCovered(((TrashChange.Undelete) trash.change()).to().parent(), named);
            }
            FilePath path = command instanceof Command.Copy copy
                    ? copy.to()
                    : command instanceof Command.Create create
                            ? create.path()
                            : command instanceof Command.PutContent put
                                    ? put.path()
                                    : ((Command.SetAttributes) command).path();
            return isCovered(exists(path) ? path : path.parent(), named);
        }

        private boolean isRemovalLocked(FilePath path, List<String> named) {
            boolean below = locks.stream()
                    .filter(lock -> isBelow(lock.path(), path))
                    .anyMatch(lock -> locks.stream()
                            .filter(other -> other.path().equals(lock.path()))
                            .noneMatch(other -> named.contains(other.token())));
            return below || isCovered(path, named) || isCovered(path.parent(), named);
        }

        private boolean isCovered(FilePath path, List<String> named) {
            List<Locked> covering =
                    locks.stream().filter(lock -> lock.covers(path)).toList();
            return !covering.isEmpty() && covering.stream().noneMatch(lock -> named.contains(lock.token()));
        }

        private void forget(Command command) {
            if (command instanceof Command.Delete delete) {
                forget(delete.path());
            } else if (command instanceof Command.Snapshot snapshot
                    && snapshot.change() instanceof SnapshotChange.Restore restore) {
                forget(restore.target());
            } else if (command instanceof Command.Rename rename
                    && !rename.from().equals(rename.to())) {
                forget(rename.from());
                forget(rename.to());
            }
        }

        private void forget(FilePath path) {
            locks.removeIf(lock -> lock.path().equals(path) || isBelow(lock.path(), path));
        }

        private void lockOrUnlock(FilePath path) {
            if (!locks.isEmpty() && random.nextInt(3) == 0) {
                Locked lock = locks.get(random.nextInt(locks.size()));
                user = "";
                Reply reply = apply(new Command.Unlock(lock.path(), lock.token()));
                // The lock may have expired just now.
                assertThat(reply instanceof Reply.Done).isEqualTo(locks.remove(lock));
                return;
            }
            boolean missing = !exists(path);
            boolean exclusive = random.nextBoolean();
            boolean infinite = random.nextBoolean();
            String token = "token-" + tokens++;
            long life = 1_000L + random.nextInt(60_000);
            Reply reply = apply(new Command.Lock(path, token, exclusive, infinite, new byte[0], life));
            if (reply instanceof Reply.Locked locked) {
                assertThat(conflicts(path, exclusive, infinite))
                        .as("seed %d", seed)
                        .isFalse();
                if (missing) {
                    tree.run(ofUser(Tester.file(path.toString())));
                }
                boolean directory = locked.stat().type() == EntryType.DIRECTORY;
                locks.add(new Locked(
                        path, token, user, exclusive, infinite && directory, tester.namespace.logClockMillis() + life));
            } else if (((Refusal) reply).code() == ErrorCode.ELOCKED) {
                boolean names = missing && isCovered(path.parent(), List.of());
                assertThat(names || conflicts(path, exclusive, infinite))
                        .as("seed %d", seed)
                        .isTrue();
            }
        }

        private boolean conflicts(FilePath path, boolean exclusive, boolean infinite) {
            return locks.stream()
                    .filter(lock -> lock.covers(path) || (infinite && isBelow(lock.path(), path)))
                    .anyMatch(lock -> exclusive || lock.exclusive());
        }

        private void compareLocks() {
            Reply.Locks found = (Reply.Locks) tester.ask(new Query.GetLocks(FilePath.ROOT));
            assertThat(found.below())
                    .extracting(LockState::token)
                    .as("seed %d", seed)
                    .containsExactlyInAnyOrderElementsOf(
                            locks.stream().map(Locked::token).toList());
        }

        private void compareReplicas() throws IOException {
            Tester replayed = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, level);
            for (int i = 0; i < log.size(); i++) {
                replayed.namespace.apply(i + 2, stamps.get(i), log.get(i));
            }
            assertThat(replayed.namespace.digest()).as("seed %d", seed).isEqualTo(tester.namespace.digest());
            Tester loaded = new Tester();
            loaded.load(tester.snapshot());
            assertThat(loaded.namespace.digest()).isEqualTo(tester.namespace.digest());
        }

        /** After deleting everything, no lock rows are left. */
        private void compareEmptied() {
            List<String> all = locks.stream().map(Locked::token).toList();
            for (String name : tester.names("/")) {
                tester.must(new Guard(all, List.of()).around(Tester.deleteAll("/" + name)));
            }
            NamespaceState state = tester.namespace.state();
            assertThat(state.view().scan(Table.LOCK, new byte[0]).hasNext())
                    .as("seed %d", seed)
                    .isFalse();
        }
    }
}
