package io.metroon.namespace.object;

import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectLock;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.version.History;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A superuser changes a bucket at random, through S3 and other protocols, tries to weaken and remove locked versions, and has a clock that jumps. The
 * model is S3's stack of versions for each key. To repeat one seed: {@code -Dnamespace.seed=N}; for more seeds: {@code -Dnamespace.seeds=N}.
 */
@Tag(Effort.SCALED)
class ObjectVersionsModelTest {
    private static final FilePath BUCKET = path("/top/b");
    private static final List<String> KEYS = List.of("a", "a-", "d-e", "d/e/x", "d/y", "d0");
    private static final int STEPS = Effort.of(100, 500);
    private static final long STEP_MILLIS = 61_000;
    private static final long YEAR_MILLIS = Duration.ofDays(366).toMillis();

    private final Tester tester = new Tester().preparing();
    private final SortedMap<String, List<Version>> stacks = new TreeMap<>();
    private Random random = new Random(0);
    private String top = "";
    private boolean suspended = true;
    private boolean lockable;
    private long defaultMillis;
    /** Until when a default that was lowered still counts. */
    private long formerUntilMillis;

    private static final class Version {
        /** Absent for a marker. */
        final @Nullable String text;

        boolean isNull;
        boolean byS3;
        /** The end of a default lock beside one of the mode governance. */
        long alsoUntilMillis;

        String tags = "";
        VersionLock.Mode mode = VersionLock.Mode.COMPLIANCE;
        long untilMillis;
        boolean held;

        /** Id, ETag and time are learned from the first listing, and never change. */
        @Nullable String first;

        long id;

        Version(@Nullable String text, boolean isNull) {
            this.text = text;
            this.isNull = isNull;
        }
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 3, 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aBucket_hasTheVersionsOfS3_andLosesNoLockedOne(long seed) throws IOException {
        random = new Random(seed);
        top = pick(List.of("/", "/top", "/top/b"));
        KEYS.forEach(key -> stacks.put(key, new ArrayList<>()));
        tester.must(Tester.directory("/top"), Tester.directory("/top/b"));
        put("a");
        put("d/y");
        stacks.values().forEach(stack -> stack.forEach(original -> original.byS3 = false));
        turn(false);
        for (int step = 0; step < STEPS; step++) {
            compare();
            tester.pass(STEP_MILLIS);
            if (step == STEPS / 2) {
                turn(false);
                lockable = true;
                configure();
            }
            change(pick(KEYS));
            if (step % 25 == 0) {
                tester.load(tester.snapshot());
            }
        }
        compare();
        tester.must(History.lock(top, VersionLock.Mode.COMPLIANCE, 0));
        tester.pass(YEAR_MILLIS);
        removeWhileListing();
        tester.must(new Command.OnObjects(new ObjectChange.DeleteBucket(BUCKET)));
        tester.load(tester.snapshot());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private List<Version> stack(String key) {
        return Objects.requireNonNull(stacks.get(key));
    }

    private boolean hasFile(String key) {
        return !stack(key).isEmpty() && stack(key).get(0).text != null;
    }

    private static ObjectKey key(String key, Version version) {
        return ObjectKey.of(BUCKET, key).at(version.isNull ? ObjectKey.NULL_VERSION : version.id);
    }

    /** Requires that a change is accepted or refused as expected, and returns that. */
    private boolean expect(boolean accepted, ObjectChange change) {
        Command command = Tester.by(Caller.ROOT, new Command.OnObjects(change));
        if (accepted) {
            tester.must(command);
        } else {
            tester.refused(command);
        }
        return accepted;
    }

    private void change(String key) {
        switch (random.nextInt(stack(key).isEmpty() ? 6 : 17)) {
            case 0, 1 -> put(key);
            case 2 -> {
                expect(true, new ObjectChange.Delete(ObjectKey.of(BUCKET, key), ObjectMatch.NONE));
                push(key, null);
            }
            case 3, 4 -> byOtherProtocol(key);
            case 5 -> configure();
            case 6, 7 -> remove(key, stack(key).get(0));
            case 8, 9 -> remove(key, pick(stack(key)));
            case 10 -> copy(key, pick(stack(key)), pick(KEYS));
            case 11 -> tag(key, pick(stack(key)));
            case 12, 13 -> lock(key, pick(stack(key)));
            case 14, 15 -> expire(key, pick(stack(key)));
            default -> attackWithWrongClock(key, pick(stack(key)));
        }
    }

    private void turn(boolean off) {
        tester.must(History.turn(top, off ? VersionSettings.State.SUSPENDED : VersionSettings.State.ENABLED));
        suspended = off;
    }

    private void configure() {
        if (lockable) {
            long before = defaultMillis;
            defaultMillis = random.nextInt(3) * 20L * STEP_MILLIS;
            formerUntilMillis = Math.max(formerUntilMillis, defaultMillis < before ? tester.stampMillis + before : 0);
            tester.must(History.lock(top, VersionLock.Mode.COMPLIANCE, defaultMillis));
            tester.refused(
                    History.turn(top, pick(List.of(VersionSettings.State.OFF, VersionSettings.State.SUSPENDED))));
        } else {
            turn(random.nextBoolean());
        }
    }

    private Version push(String key, @Nullable String text) {
        if (hasFile(key) && !stack(key).get(0).byS3) {
            renewLock(key);
        }
        Version version = add(key, text);
        version.byS3 = true;
        return version;
    }

    /** Other protocols replace no old version "null". */
    private Version write(String key, @Nullable String text) {
        renewLock(key);
        stack(key).stream()
                .skip(1)
                .filter(old -> suspended && old.isNull && old.text != null)
                .forEach(old -> {
                    old.isNull = false;
                    old.first = null;
                });
        return add(key, text);
    }

    private Version add(String key, @Nullable String text) {
        stack(key).removeIf(old -> suspended && old.isNull);
        Version version = new Version(text, suspended);
        version.untilMillis = text == null || defaultMillis == 0 ? 0 : tester.stampMillis + defaultMillis;
        stack(key).add(0, version);
        return version;
    }

    private ObjectLock someLock() {
        return random.nextInt(3) == 0
                ? ObjectLock.hold(random.nextBoolean())
                : new ObjectLock(
                        pick(List.of(VersionLock.Mode.values())),
                        random.nextInt(6) == 0 ? 0 : tester.stampMillis + (1 + random.nextInt(80)) * STEP_MILLIS,
                        null);
    }

    private static void apply(ObjectLock lock, Version version) {
        version.held = Objects.requireNonNullElse(lock.held(), version.held);
        if (lock.untilMillis() != null) {
            version.mode = lock.mode();
            version.untilMillis = lock.untilMillis();
        }
    }

    private void put(String key) {
        Chunk chunk = Tester.chunk(random.nextLong(), 9, tester.stampMillis + 1_000);
        byte[] bytes = Tester.bytesOf(chunk);
        boolean inline = random.nextBoolean();
        Optional<ObjectLock> lock = Optional.of(someLock()).filter(any -> random.nextInt(lockable ? 2 : 10) == 0);
        ObjectInfo info = ObjectInfo.NONE.with(
                lock.map(one -> Map.of(ObjectLock.HEADER, one.text())).orElse(Map.of()));
        if (expect(
                lockable || lock.isEmpty(),
                new ObjectChange.Put(
                        ObjectKey.of(BUCKET, key),
                        inline ? bytes : new byte[0],
                        null,
                        inline ? List.of() : List.of(chunk),
                        info,
                        ObjectMatch.NONE))) {
            Version made = push(key, ObjectKey.text(bytes));
            lock.ifPresent(one -> apply(one, made));
        }
    }

    private void copy(String key, Version source, String to) {
        if (expect(
                source.text != null,
                new ObjectChange.Copy(
                        ObjectKey.of(BUCKET, to), key(key, source), ObjectMatch.NONE, null, ObjectMatch.NONE))) {
            push(to, source.text).tags = source.tags;
        }
    }

    private void tag(String key, Version version) {
        String tags = "t=" + "x".repeat(random.nextInt(2_000));
        if (expect(version.text != null, new ObjectChange.Label(key(key, version), Map.of(ObjectInfo.TAGS, tags)))) {
            version.tags = tags;
        }
    }

    private boolean isRetained(Version version, boolean overrides) {
        return version.untilMillis > tester.stampMillis && !(overrides && version.mode == VersionLock.Mode.GOVERNANCE);
    }

    private boolean isRemovable(Version version, boolean overrides) {
        return !version.held && !isRetained(version, overrides) && version.alsoUntilMillis <= tester.stampMillis;
    }

    private void remove(String key, Version version) {
        boolean overrides = random.nextBoolean();
        if (expect(
                isRemovable(version, overrides)
                        && !(version.text != null
                                && !version.byS3
                                && version == stack(key).get(0)
                                && renewedUntil() > tester.stampMillis),
                new ObjectChange.Delete(key(key, version), ObjectMatch.NONE, overrides))) {
            stack(key).remove(version);
        }
    }

    /** As a node whose listing or rules may be out of date. */
    private void expire(String key, Version version) {
        long seen = tester.namespace.revision();
        boolean retagged = version.text != null && random.nextInt(4) == 0;
        if (retagged) {
            tag(key, version);
        }
        expect(
                true,
                new ObjectChange.Configure(BUCKET, ObjectSetting.Kind.LIFECYCLE, ObjectSetting.Value.of(new byte[0])));
        long rules = random.nextInt(5) == 0 ? seen : tester.namespace.revision();
        int rank = random.nextInt(3);
        boolean due = rank == 0
                ? version.text == null && stack(key).size() == 1
                : stack(key).indexOf(version) >= rank;
        if (expect(
                due && !retagged && rules != seen && isRemovable(version, false),
                new ObjectChange.ExpireVersion(key(key, version), rules, seen, rank))) {
            stack(key).remove(version);
        }
    }

    private void lock(String key, Version version) {
        ObjectLock lock = someLock();
        boolean overrides = random.nextBoolean();
        boolean weakens =
                lock.untilMillis() != null && (lock.untilMillis() < version.untilMillis || lock.mode() != version.mode);
        if (expect(
                lockable && version.text != null && !(weakens && isRetained(version, overrides)),
                new ObjectChange.Lock(key(key, version), lock, overrides))) {
            apply(lock, version);
        }
    }

    private void attackWithWrongClock(String key, Version version) {
        if (isRetained(version, true)) {
            tester.skewMillis = random.nextBoolean() ? YEAR_MILLIS : -YEAR_MILLIS;
            expect(false, new ObjectChange.Delete(key(key, version), ObjectMatch.NONE, true));
            expect(
                    false,
                    new ObjectChange.Lock(
                            key(key, version),
                            new ObjectLock(VersionLock.Mode.GOVERNANCE, tester.stampMillis + 2 * YEAR_MILLIS, null),
                            true));
            expect(false, new ObjectChange.DeleteBucket(BUCKET));
            tester.refused(new Command.OnVersions(
                    new VersionChange.Purge(key(key, version).path(), Long.MAX_VALUE, version.id, true, new byte[0])));
            tester.skewMillis = 0;
        }
    }

    private void byOtherProtocol(String key) {
        String file = BUCKET + "/" + key;
        if (!hasFile(key)) {
            if (tester.exists(path(file).parent().toString())) {
                tester.must(Tester.content(file, "new"));
                write(key, "new");
            }
            return;
        }
        Version old = stack(key).get(0);
        String text = Objects.requireNonNull(old.text);
        int kind = random.nextInt(4);
        if (kind == 0) {
            tester.must(Tester.write(file, 0, "w"));
            write(key, 'w' + text.substring(1)).tags = old.tags;
        } else if (kind == 1 && !key.equals("a")) {
            tester.must(Tester.rename(file, BUCKET + "/a", Command.RenameMode.OVERWRITE));
            unlinked(key);
            write("a", text).tags = old.tags;
        } else if (kind == 2 && key.startsWith("d/") && !suspended) {
            tester.must(Tester.deleteAll(BUCKET + "/d"));
            tester.reclaim();
            KEYS.stream()
                    .filter(other -> other.startsWith("d/") && hasFile(other))
                    .forEach(this::unlinked);
        } else {
            tester.must(Tester.delete(file));
            unlinked(key);
        }
    }

    private long renewedUntil() {
        return Math.max(formerUntilMillis, tester.stampMillis + defaultMillis);
    }

    /** What another protocol has written or replaces has the default from its end on. */
    private void renewLock(String key) {
        if (hasFile(key) && renewedUntil() > tester.stampMillis) {
            Version old = stack(key).get(0);
            if (old.mode == VersionLock.Mode.GOVERNANCE && isRetained(old, false)) {
                old.alsoUntilMillis = Math.max(old.alsoUntilMillis, renewedUntil());
            } else {
                old.mode = VersionLock.Mode.COMPLIANCE;
                old.untilMillis = Math.max(old.untilMillis, renewedUntil());
            }
        }
    }

    private void unlinked(String key) {
        write(key, null);
        if (stack(key).size() == 1) {
            stack(key).clear();
        }
    }

    private List<ObjectEntry> list(String prefix, boolean delimited, Consumer<ObjectEntry> each) {
        List<ObjectEntry> all = new ArrayList<>();
        for (String after = ""; after != null; ) {
            Reply.ObjectPage page = (Reply.ObjectPage) tester.ask(new Query.OnObjects(new ObjectQuery.Versions(
                    new ObjectQuery.Keys(BUCKET, prefix, delimited, after, pick(List.of(1, 2, 5, 1_000))))));
            all.addAll(page.entries());
            page.entries().forEach(each);
            after = page.next();
        }
        return all;
    }

    private void compare() {
        List<ObjectEntry> all = list("", false, entry -> {});
        Iterator<ObjectEntry> listed =
                all.stream().filter(entry -> !entry.key().endsWith("/")).iterator();
        stacks.forEach((key, stack) -> {
            stack.forEach(version -> compare(key, version, listed.next()));
            String file = BUCKET + "/" + key;
            assertThat(tester.exists(file) ? ObjectKey.text(tester.range(file)) : null)
                    .as(key)
                    .isEqualTo(stack.isEmpty() ? null : stack.get(0).text);
        });
        assertThat(listed).isExhausted();
        String prefix = pick(List.of("", "d", "d/", "d/e/", "a/"));
        assertThat(list(prefix, true, entry -> {}))
                .map(ObjectEntry::position)
                .containsExactlyElementsOf(all.stream()
                        .map(ObjectEntry::position)
                        .filter(one -> one.startsWith(prefix))
                        .map(one -> prefix + one.substring(prefix.length()).replaceFirst("/.*", "/"))
                        .distinct()
                        .toList());
    }

    private void compare(String key, Version version, ObjectEntry entry) {
        ObjectVersion shown = Objects.requireNonNull(entry.version());
        VersionLock lock = shown.info().lock();
        String lasting = shown.id() + ' ' + Objects.requireNonNull(entry.info()).etag() + ' ' + entry.mtimeNanos();
        version.first = Objects.requireNonNullElse(version.first, lasting);
        version.id = shown.info().id();
        assertThat(List.<Object>of(
                        entry.key(),
                        entry.rank(),
                        lasting,
                        shown.isMarker(),
                        shown.info().isNull(),
                        lock.held(),
                        lock.retention() == null ? 0 : lock.retention().untilMillis()))
                .containsExactly(
                        key,
                        stack(key).indexOf(version),
                        version.first,
                        version.text == null,
                        version.isNull,
                        version.held,
                        version.untilMillis);
        Stat stat =
                ((Reply.Stated) tester.ask(new Query.OnObjects(new ObjectQuery.Get(key(key, version), false)))).stat();
        assertThat(ObjectVersion.of(stat)).contains(shown);
        assertThat(stat.mtimeNanos()).isEqualTo(entry.mtimeNanos());
        assertThat(ObjectInfo.of(stat).headers())
                .isEqualTo(version.tags.isEmpty() ? Map.of() : Map.of(ObjectInfo.TAGS, version.tags));
        assertThat(read(key(key, version))).isEqualTo(Objects.requireNonNullElse(version.text, ""));
    }

    private String read(ObjectKey key) {
        Reply reply = tester.ask(new Query.OnObjects(new ObjectQuery.Get(key, true)));
        if (reply instanceof Reply.Chunked file) {
            byte[] bytes = new byte[(int) file.stat().size()];
            tester.copy(
                    (Reply.Extent) tester.ask(
                            new Query.GetExtent(file.number(), 0, bytes.length, tester.namespace.revision())),
                    bytes);
            return ObjectKey.text(bytes);
        }
        return ObjectKey.text(((Reply.Content) reply).bytes());
    }

    /** As clients empty a bucket. */
    private void removeWhileListing() {
        list("", false, entry -> {
            ObjectVersion version = entry.version();
            ObjectKey key = ObjectKey.of(BUCKET, entry.key())
                    .at(
                            version == null
                                    ? ObjectKey.NULL_VERSION
                                    : version.info().id());
            if (version != null && version.info().lock().held()) {
                expect(true, new ObjectChange.Lock(key, ObjectLock.hold(false), false));
            }
            expect(true, new ObjectChange.Delete(key, ObjectMatch.NONE));
        });
    }
}
