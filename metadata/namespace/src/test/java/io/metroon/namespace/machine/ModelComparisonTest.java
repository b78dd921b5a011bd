package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Guard;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.extent.ExtentReader;
import io.metroon.namespace.extent.Extents;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs random commands on the namespace and on {@link ModelTree}. Replies and trees must be equal, at the current
 * revision and at earlier ones. The feature level is raised on the way. Replicas that replay the log or load a snapshot must have the same digest. To repeat one
 * seed: {@code -Dnamespace.seed=N}.
 */
@Tag(Effort.SCALED)
public class ModelComparisonTest {
    /** With such large batches every restore is written at once, as in the model. */
    private static final Limits LIMITS = new Limits(64, 40, 32, 5, 100_000, 50, 20_000);

    private static final int STEPS = 2_000;
    private static final int LANES = 3;

    private record Entry(long revision, long stampMillis, byte[] command) {}

    private record Kept(NamespaceState state, Map<String, String> lines) {}

    private record Used(Command command, IdempotencyKey key, RevisionedReply answer, long expiryMillis) {}

    private record Numbered(Command command, IdempotencyKey key, String lane, long number, long revision) {}

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(2, 8));
    }

    /** With so little memory that most rows are in runs, for half of the seeds. */
    protected NamespaceStore store(long seed) throws IOException {
        return new NamespaceStore(new MemoryRunFiles(), Runnable::run, seed % 2 == 0 ? Long.MAX_VALUE : 10_000);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomCommands_haveTheSameEffectAsOnTheModel(long seed) throws Exception {
        new Run(seed, store(seed)).run();
    }

    private static final class Run {
        private final long seed;
        private final RandomCommands commands;
        private final Random random;
        private final Tester tester;
        private final int level;
        private final int raisedAt;
        private final ModelTree model = new ModelTree(LIMITS);
        private final List<Entry> log = new ArrayList<>();
        private final List<Kept> kept = new ArrayList<>();
        private final List<Used> used = new ArrayList<>();
        private int keys;
        private final List<Numbered> numbered = new ArrayList<>();
        private final Map<String, Long> newest = new HashMap<>();
        private long begun;
        /** What each path has led to so far. */
        private final Map<FilePath, List<Stat>> seen = new HashMap<>();

        Run(long seed, NamespaceStore store) {
            this.seed = seed;
            random = new Random(seed);
            commands = new RandomCommands(random);
            level = List.of(
                            FeatureLevel.FIRST,
                            FeatureLevel.TENTH,
                            FeatureLevel.ELEVENTH,
                            FeatureLevel.TWELFTH,
                            FeatureLevel.THIRTEENTH,
                            FeatureLevel.NEWEST)
                    .get(random.nextInt(6));
            raisedAt = random.nextInt(STEPS);
            tester = new Tester(store, LIMITS, level).preparing();
            model.run(new Command.RaiseLevel(level));
        }

        void run() throws IOException {
            single(Tester.change("/", new Attributes(0777, null, null, null, null, null, Map.of(), null)), null);
            for (int step = 0; step < STEPS; step++) {
                tester.stampMillis += random.nextInt(200);
                step();
                if (step == raisedAt) {
                    single(new Command.RaiseLevel(FeatureLevel.NEWEST), null);
                }
                if (step % 100 == 0) {
                    compareTrees();
                    checkStates();
                }
            }
            compareTrees();
            compareReplicas();
            compareEmptied();
        }

        private void step() {
            switch (random.nextInt(43)) {
                case 0 -> batch();
                case 1, 2 -> keyed();
                case 3 -> repeat();
                case 4 -> single(new Command.Reclaim(1 + random.nextInt(5)), null);
                case 5 -> kept.add(new Kept(tester.namespace.state(), model.lines()));
                case 6, 7 -> single(ofSomebody(commands.chunks(tester.stampMillis)), null);
                case 8, 9 -> single(ofSomebody(commands.transaction()), null);
                case 10, 11 -> numbered();
                case 12, 13 -> repeatNumbered();
                case 14, 15, 16 -> snapshot();
                case 17, 18, 19, 20 -> recovery();
                case 21, 22, 23 -> conditional();
                case 24, 25 -> guarded();
                case 26 -> linkIntoSnapshot();
                case 27, 28 -> readThroughLinks();
                default -> single(ofSomebody(commands.next()), null);
            }
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        /** The paths of all entries. Remembers which inodes they lead to. */
        private List<FilePath> look() {
            List<FilePath> paths = new ArrayList<>();
            for (String line : model.lines().keySet()) {
                Stat stat = tester.linkStat(line.equals("/") ? line : line.substring(0, line.length() - 1));
                model.learnNumber(stat);
                List<Stat> earlier = seen.computeIfAbsent(stat.path(), path -> new ArrayList<>());
                if (earlier.stream().noneMatch(one -> one.inode() == stat.inode() && one.version() == stat.version())) {
                    earlier.add(stat);
                }
                paths.add(stat.path());
            }
            return paths;
        }

        /** Mostly of an entry that has or had this path: it may have been replaced, restored or undeleted since. */
        private Condition.Tag tag(FilePath path, List<FilePath> paths) {
            List<Stat> earlier = Objects.requireNonNull(seen.get(random.nextInt(8) == 0 ? pick(paths) : path));
            return commands.tag(random.nextBoolean() ? earlier.get(earlier.size() - 1) : pick(earlier));
        }

        private void conditional() {
            List<FilePath> paths = look();
            FilePath path = pick(paths);
            single(ofSomebody(commands.conditional(path, tag(path, paths))), null);
        }

        private void guarded() {
            List<FilePath> paths = look();
            boolean joint = Feature.JOINT_CONDITIONS.isIn(tester.namespace.featureLevel());
            Guard guard = new Guard(
                    List.of(),
                    Stream.generate(() -> alternative(paths))
                            .limit(random.nextInt(3))
                            .toList(),
                    joint ? alternative(paths) : null);
            Command command = joint && random.nextBoolean() ? commands.recovery() : commands.next();
            single(ofSomebody(guard.around(command)), null);
            model.adoptVersions(tester.namespace);
        }

        private Guard.Alternative alternative(List<FilePath> paths) {
            FilePath path = pick(paths);
            return new Guard.Alternative(
                    random.nextInt(10) == 0 ? commands.somewhere() : path,
                    Stream.generate(() -> new Guard.Term(random.nextInt(3) == 0, null, tag(path, paths)))
                            .limit(random.nextInt(4) == 0 ? 2 : 1)
                            .toList());
        }

        private void linkIntoSnapshot() {
            if (Feature.SNAPSHOTS.isIn(tester.namespace.featureLevel())) {
                single(ofSomebody(commands.linkIntoSnapshot()), null);
            }
        }

        /** Reads at and behind each symlink, in a batch. Its stored reply must say the same. */
        private void readThroughLinks() {
            List<Command.Keyed> reads = new ArrayList<>();
            for (FilePath link : look()) {
                if (tester.linkStat(link.toString()).type() == EntryType.SYMLINK) {
                    for (FilePath path : List.of(link, path(link + pick(List.of("/a", "/b", "/c/d", "/.snapshot"))))) {
                        reads.add(new Command.Keyed(new Query.GetStat(path, random.nextInt(4) > 0, false), null));
                        reads.add(new Command.Keyed(new Query.GetContent(path), null));
                    }
                }
            }
            Command batch = ofSomebody(new Command.Batch(reads));
            Caller caller = batch instanceof Command.As as ? as.caller() : null;
            IdempotencyKey key = Tester.key("key-" + keys++);
            RevisionedReply first = apply(batch, key);
            if (isRefused(first, ErrorCode.EKEYSFULL)) {
                return;
            }
            List<String> expected = reads.stream()
                    .map(read -> model.ask(caller, tree -> expected(read.operation())))
                    .toList();
            assertThat(shown(first)).as("seed %d: %s", seed, batch).isEqualTo(expected);
            assertThat(shown(apply(batch, key))).as("seed %d: %s", seed, batch).isEqualTo(expected);
        }

        private String expected(Operation read) {
            FilePath path = ((Operation.OnPath) read).path();
            boolean follow = !(read instanceof Query.GetStat stat) || stat.follow();
            String content = read instanceof Query.GetContent ? model.content(path) : "";
            String line = model.stat(path, follow);
            // Of a file in chunks, the model has no bytes.
            if (content.startsWith("E") && !(content.equals("ENODATA") && model.isChunked(path))) {
                return content;
            }
            return line.contains(" ") ? line + " " + model.isLinkedIntoSnapshot(path, follow) : line;
        }

        private List<String> shown(RevisionedReply batch) {
            return ((Reply.Results) batch.reply())
                    .items().stream().map(item -> shown(item.reply())).toList();
        }

        private String shown(Reply reply) {
            if (reply instanceof Refusal refusal) {
                return refusal.code().name();
            }
            Stat stat = reply instanceof Reply.Content content
                    ? content.stat()
                    : reply instanceof Reply.Chunked chunked ? chunked.stat() : ((Reply.Stated) reply).stat();
            return ModelTree.line(stat) + " " + stat.linkedIntoSnapshot();
        }

        private void snapshot() {
            if (Feature.SNAPSHOTS.isIn(tester.namespace.featureLevel())) {
                single(ofSomebody(commands.snapshot()), null);
            }
        }

        private void recovery() {
            if (Feature.TRASH.isIn(tester.namespace.featureLevel())) {
                single(ofSomebody(commands.recovery()), null);
                model.adoptVersions(tester.namespace);
            }
        }

        private Command ofSomebody(Command command) {
            return Feature.USERS.isIn(tester.namespace.featureLevel()) ? commands.ofSomebody(command) : command;
        }

        private RevisionedReply apply(Command command, @Nullable IdempotencyKey key) {
            byte[] bytes = CommandCodec.encode(command, key, tester.stampMillis);
            long revision = tester.namespace.revision() + 1 + random.nextInt(2);
            log.add(new Entry(revision, tester.stampMillis, bytes));
            model.at(revision, tester.stampMillis);
            model.clock(tester.stampMillis);
            return tester.namespace.apply(revision, tester.stampMillis, bytes);
        }

        private RevisionedReply single(Command command, @Nullable IdempotencyKey key) {
            RevisionedReply answer = apply(command, key);
            compare(command, answer.reply(), model.run(command));
            return answer;
        }

        private void compare(Command command, Reply reply, String expected) {
            String code = reply instanceof Refusal refusal ? refusal.code().name() : ModelTree.DONE;
            assertThat(code).as("seed %d: %s → %s", seed, command, reply).isEqualTo(expected);
        }

        private void batch() {
            List<Command.Keyed> items = new ArrayList<>();
            for (int i = 0; i < 1 + random.nextInt(6); i++) {
                items.add(new Command.Keyed((Operation) commands.next(), null));
            }
            Command batch = ofSomebody(new Command.Batch(items));
            Reply.Results results = (Reply.Results) apply(batch, null).reply();
            for (int i = 0; i < items.size(); i++) {
                Command item = (Command) items.get(i).operation();
                Command command = batch instanceof Command.As as ? new Command.As(as.caller(), item) : item;
                compare(command, results.items().get(i).reply(), model.run(command));
            }
        }

        private void keyed() {
            Command command = ofSomebody(commands.next());
            IdempotencyKey key = Tester.key("key-" + keys++);
            RevisionedReply answer = apply(command, key);
            if (answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EKEYSFULL) {
                assertThat(tester.keys()).isEqualTo(LIMITS.idempotencyKeysMax());
                return;
            }
            compare(command, answer.reply(), model.run(command));
            long expiry = tester.namespace.logClockMillis() + LIMITS.idempotencyKeyLifeMillis();
            used.add(new Used(command, key, answer, expiry));
        }

        private void repeat() {
            if (used.isEmpty()) {
                return;
            }
            Used first = used.get(random.nextInt(used.size()));
            long clock = tester.namespace.featureLevel() == FeatureLevel.FIRST
                    ? LogClock.after(tester.namespace.logClockMillis(), tester.stampMillis, false)
                    : tester.stampMillis;
            if (clock < first.expiryMillis()) {
                RevisionedReply again = apply(first.command(), first.key());
                assertThat(again.replayed()).as("seed %d", seed).isTrue();
                assertThat(again.revision()).isEqualTo(first.answer().revision());
                boolean withheld = first.command() instanceof Command.As
                        && again.reply() instanceof Refusal refusal
                        && refusal.code() == ErrorCode.EACCES;
                assertThat(withheld
                                || Arrays.equals(
                                        ReplyCodec.encode(again.reply(), FeatureLevel.NEWEST),
                                        ReplyCodec.encode(first.answer().reply(), FeatureLevel.NEWEST)))
                        .as("seed %d: %s", seed, again)
                        .isTrue();
            }
        }

        /** The next request in a lane of the session, or in a new session if that was lost. */
        private void numbered() {
            if (!Feature.SESSIONS.isIn(level)) {
                return;
            }
            Command command = ofSomebody(commands.next());
            String lane = "session:" + begun + ".AAAAAAAAAAAAAAAA/" + random.nextInt(LANES);
            // Each user has separate lanes.
            String own = (command instanceof Command.As as ? as.caller().user() : "") + lane;
            long number = newest.getOrDefault(own, 0L) + 1;
            IdempotencyKey key = Tester.key(lane + "/" + number);
            RevisionedReply answer = apply(command, key);
            if (isRefused(answer, ErrorCode.EKEYSFULL)) {
                assertThat(tester.keys()).isEqualTo(LIMITS.idempotencyKeysMax());
            } else if (isRefused(answer, ErrorCode.EKEYEXPIRED)) {
                begun = tester.namespace.revision();
            } else {
                compare(command, answer.reply(), model.run(command));
                newest.put(own, number);
                numbered.add(new Numbered(command, key, own, number, answer.revision()));
            }
        }

        /** Any earlier request again, which must have no effect on the tree. */
        private void repeatNumbered() {
            if (numbered.isEmpty()) {
                return;
            }
            Numbered first = numbered.get(random.nextInt(numbered.size()));
            RevisionedReply again = apply(first.command(), first.key());
            if (again.replayed()) {
                assertThat(first.number()).as("seed %d", seed).isEqualTo(newest.get(first.lane()));
                assertThat(again.revision()).isEqualTo(first.revision());
            } else {
                assertThat(isRefused(again, ErrorCode.EKEYEXPIRED))
                        .as("seed %d", seed)
                        .isTrue();
            }
        }

        private static boolean isRefused(RevisionedReply answer, ErrorCode code) {
            return answer.reply() instanceof Refusal refusal && refusal.code() == code;
        }

        private void compareTrees() {
            assertThat(lines(tester.namespace, null)).as("seed %d", seed).isEqualTo(model.lines());
            compareSnapshots(tester.namespace);
        }

        private void compareSnapshots(Namespace namespace) {
            model.snapshotLines().forEach((path, expected) -> {
                assertThat(linesBelow(namespace, path))
                        .as("seed %d: %s", seed, path)
                        .isEqualTo(expected);
            });
            model.differences().forEach((path, expected) -> {
                FilePath directory = path(path).parent().parent();
                Query query = new Query.GetDifferences(directory, path(path).name(), null, 10_000, null);
                Reply.Differences page = (Reply.Differences) ask(namespace, null, query);
                assertThat(page.differences())
                        .as("seed %d: since %s", seed, path)
                        .extracting(one -> one.kind() + " " + one.from() + " " + one.to())
                        .containsExactlyInAnyOrderElementsOf(expected);
            });
        }

        private void checkStates() {
            for (Kept earlier : kept) {
                assertThat(lines(tester.namespace, earlier.state()))
                        .as("seed %d at revision %d", seed, earlier.state().revision())
                        .isEqualTo(earlier.lines());
            }
            while (kept.size() > 5 || (!kept.isEmpty() && random.nextInt(3) == 0)) {
                kept.remove(random.nextInt(kept.size()));
            }
        }

        private void compareReplicas() throws IOException {
            Tester replayed = new Tester(NamespaceStore.inMemory(), LIMITS, level);
            log.forEach(entry -> replayed.namespace.apply(entry.revision(), entry.stampMillis(), entry.command()));
            assertThat(replayed.namespace.digest()).as("seed %d", seed).isEqualTo(tester.namespace.digest());

            Tester loaded = new Tester(LIMITS);
            loaded.load(tester.snapshot());
            assertThat(loaded.namespace.digest()).as("seed %d", seed).isEqualTo(tester.namespace.digest());
            assertThat(loaded.namespace.usage()).isEqualTo(tester.namespace.usage());
            assertThat(lines(loaded.namespace, null)).as("seed %d", seed).isEqualTo(model.lines());
            assertThat(loaded.snapshot()).isEqualTo(replayed.snapshot());
            compareSnapshots(loaded.namespace);

            for (Kept earlier : kept) {
                Tester old = new Tester(LIMITS);
                old.load(Tester.snapshot(earlier.state()));
                assertThat(old.namespace.digest()).isEqualTo(earlier.state().digest());
                assertThat(lines(old.namespace, null)).as("seed %d", seed).isEqualTo(earlier.lines());
            }
        }

        /** After deleting and reclaiming everything, only the root is left. */
        private void compareEmptied() {
            for (String snapshot : model.snapshotLines().keySet()) {
                FilePath path = path(snapshot);
                FilePath directory = path.parent().parent();
                tester.must(
                        new Command.Snapshot(new SnapshotChange.Alter(directory, path.name(), null, false)),
                        new Command.Snapshot(new SnapshotChange.Delete(directory, path.name())));
            }
            for (String name : tester.names("/")) {
                tester.must(Tester.deleteAll("/" + name));
            }
            // The retention of content begins when its file is freed.
            for (int times = 0; times < 2; times++) {
                tester.stampMillis += TrashLimits.DEFAULT.keepMillis();
                tester.reclaim();
            }
            assertThat(tester.namespace.usage()).as("seed %d", seed).isEqualTo(new Usage(0, 1, 0, 0));
            assertThat(tester.keys()).isZero();
            // Reads have pinned states.
            tester.nanos.addAndGet(Duration.ofHours(1).toNanos());
            assertThat(tester.namespace.retained()).as("seed %d", seed).isEqualTo(Retained.NONE);
            assertThat(tester.held()).as("seed %d", seed).isEmpty();
            for (Table table : List.of(Table.SNAPSHOT, Table.PREIMAGE, Table.PREIMAGE_DIRECTORY, Table.SHARED)) {
                assertThat(tester.namespace.state().view().scan(table, new byte[0]))
                        .as("seed %d: %s", seed, table)
                        .isExhausted();
            }
        }
    }

    private static Map<String, String> lines(Namespace namespace, @Nullable NamespaceState state) {
        Map<String, String> lines = new TreeMap<>();
        addLines(namespace, state, FilePath.ROOT, lines);
        return lines;
    }

    /** A line for a directory and each entry below it, as the model has them. */
    public static Map<String, String> linesBelow(Namespace namespace, String path) {
        Map<String, String> lines = new TreeMap<>();
        addLines(namespace, null, path(path), lines);
        return lines;
    }

    private static Reply ask(Namespace namespace, @Nullable NamespaceState state, Query query) {
        return (state == null ? namespace.query(query) : namespace.query(query, state)).reply();
    }

    private static void addLines(
            Namespace namespace, @Nullable NamespaceState state, FilePath path, Map<String, String> lines) {
        Stat stat = ((Reply.Stated) ask(namespace, state, new Query.GetStat(path, false, false))).stat();
        lines.put(path.isRoot() ? "/" : path + "/", ModelTree.line(stat) + " " + bytes(namespace, state, stat));
        if (stat.type() == EntryType.DIRECTORY) {
            Reply.Listed listed = (Reply.Listed) ask(namespace, state, new Query.GetPage(path, 10_000, null, null));
            listed.entries().forEach(entry -> addLines(namespace, state, path.child(entry.name()), lines));
        }
    }

    private static String bytes(Namespace namespace, @Nullable NamespaceState state, Stat stat) {
        if (stat.type() != EntryType.FILE) {
            return "";
        }
        Reply reply = ask(namespace, state, new Query.GetContent(stat.path()));
        if (reply instanceof Reply.Chunked file) {
            byte[] bytes = ExtentReader.inline(
                    (state == null ? namespace.state() : state).view(),
                    new Extents.Whole(file.number(), stat.size(), 0));
            return bytes == null ? "absent" : Arrays.toString(bytes);
        }
        return reply instanceof Reply.Content content ? Arrays.toString(content.bytes()) : "absent";
    }
}
