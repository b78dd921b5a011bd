package io.metroon.namespace.object;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.TrashItem;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectEntry;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.model.object.ObjectVersion;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.version.History;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Objects under random changes through S3 and the tree, with expiry, the trash, and restores that are written at once or by housekeeping. To repeat
 * one seed: {@code -Dnamespace.seed=N}.
 */
@Tag(Effort.SCALED)
class ObjectsAndRestoresTest {
    private static final FilePath BUCKET = path("/b");
    private static final List<String> KEYS = List.of("f", "g", "h", "d/f", "d/g", "d/e/f", "e/f", "e/e/f");
    private static final ObjectSetting.Value ALL = new ObjectSetting.Value(new byte[0], List.of("d/*", "f"), List.of());

    private final Map<String, Seen> last = new HashMap<>();
    private final List<String> snapshots = new ArrayList<>();
    private Tester tester = new Tester();
    private Random random = new Random(0);

    private record Seen(String text, long millis, int mode, boolean hasAcl, boolean isPublic, List<Long> directories) {}

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(2, 20));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void newBytesHaveANewTime_noRestoreGivesAuthority_andExpiryCanBeUndone(long seed) throws IOException {
        random = new Random(seed);
        tester = new Tester(new Limits(64 << 10, 400, 32, 5, seed % 2 == 0 ? 2 : 1_000, 50, 20_000));
        tester.must(directory("/b"), take("/b", "first"));
        snapshots.add("first");
        for (int step = 0; step < 300; step++) {
            tester.stampMillis += 1_000;
            Map<String, Seen> before = look();
            switch (random.nextInt(12)) {
                case 0 -> restore(before, "s" + step);
                case 1 -> expire();
                default -> tester.run(change("s" + step));
            }
            Map<String, Seen> after = look();
            after.forEach((key, now) -> {
                Seen earlier = last.put(key, now);
                assertThat(now.millis())
                        .as(key)
                        .isGreaterThanOrEqualTo(
                                earlier == null || !earlier.text().equals(now.text()) || !before.containsKey(key)
                                        ? tester.stampMillis
                                        : earlier.millis());
                assertThat(now.isPublic() && (now.mode() & 0044) != 0044)
                        .as(key)
                        .isFalse();
            });
            tester.must(new Command.Reclaim(1 + random.nextInt(4)));
            assertThat(look()).isEqualTo(after);
        }
        tester.reclaim();
        new Tester().load(tester.snapshot());
        tester.pass(2 * TrashLimits.DEFAULT.keepMillis());
        assertThat(tester.bytesIn(Table.TRASH)).isZero();
        new Tester().load(tester.snapshot());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aVersionThatIsShownDuringALargeRestore_isFinal_andCanBeRead(long seed) throws IOException {
        random = new Random(seed);
        Limits limits = new Limits(64 << 10, 400, 32, 5, 2, 50, 20_000);
        tester = new Tester(limits);
        tester.must(directory("/b"), History.on("/b"), take("/b", "first"));
        snapshots.add("first");
        for (int step = 0, shown = 0; step < 200 || shown < 20; step++) {
            assertThat(step).as("seed %d", seed).isLessThan(3_000);
            tester.stampMillis += 1_000;
            String snapshot = random.nextInt(4) > 0 ? snapshots.get(snapshots.size() - 1) : pick(snapshots);
            tester.run(
                    switch (random.nextInt(12)) {
                        case 0 ->
                            new Command.Snapshot(
                                    new SnapshotChange.Rollback(BUCKET, Name.of(snapshot), Name.of("kept" + step)));
                        case 1, 2, 3 -> Tester.content("/b/" + pick(KEYS), "in place " + step);
                        default -> change("s" + step);
                    });
            if (tester.namespace.isRestoring()) {
                Tester written = new Tester(limits);
                written.load(tester.snapshot());
                written.stampMillis = tester.stampMillis;
                written.reclaim();
                for (String name : KEYS) {
                    ObjectKey key = ObjectKey.of(BUCKET, name);
                    Optional<ObjectVersion> version = version(tester, key);
                    if (version.isPresent() && !version.get().isMarker()) {
                        shown++;
                        assertThat(version(tester, key.at(version.get().info().id())))
                                .as("seed %d: %s", seed, name)
                                .isEqualTo(version);
                        assertThat(version(written, key))
                                .as("seed %d: %s", seed, name)
                                .isEqualTo(version);
                    }
                }
            }
            tester.must(new Command.Reclaim(1 + random.nextInt(4)));
        }
    }

    private static Optional<ObjectVersion> version(Tester in, ObjectKey key) {
        return in.ask(new Query.OnObjects(new ObjectQuery.Get(key, false))) instanceof Reply.Stated found
                ? ObjectVersion.of(found.stat())
                : Optional.empty();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Command change(String text) {
        ObjectKey key = ObjectKey.of(BUCKET, pick(KEYS));
        String file = key.path().toString();
        Map<String, String> acl = pick(List.of(ObjectAcl.DEFAULT, ObjectAcl.PUBLIC_READ, ObjectAcl.PRIVATE))
                .asHeaders();
        return switch (random.nextInt(14)) {
            case 0, 1, 2, 3 ->
                new Command.OnObjects(new ObjectChange.Put(
                        key, bytes(text), null, List.of(), ObjectInfo.NONE.with(acl), ObjectMatch.NONE));
            case 4 -> new Command.OnObjects(new ObjectChange.Label(key, acl));
            case 5 ->
                new Command.PutContent(
                        key.path(),
                        bytes(text),
                        new Attributes(null, null, null, null, 1L, null, Map.of(), null),
                        Condition.NONE);
            case 6 -> rename(file, "/b/" + pick(KEYS), pick(List.of(Command.RenameMode.values())));
            case 7 -> rename("/b/d", "/b/e", pick(List.of(Command.RenameMode.values())));
            case 8 -> chmod(file, pick(List.of(0600, 0644)));
            case 9 -> random.nextBoolean() ? Tester.hardLink(file, "/b/" + pick(KEYS)) : Tester.delete(file);
            case 11 -> chmod(pick(List.of("/b/d", "/b/e", "/b/d/e")), pick(List.of(0700, 0755, 0755)));
            case 10 -> {
                snapshots.add(text);
                yield take("/b", text);
            }
            default ->
                configure(
                        pick(List.of(ObjectSetting.Kind.POLICY, ObjectSetting.Kind.LIFECYCLE)),
                        random.nextBoolean() ? ALL : null);
        };
    }

    private static Command configure(ObjectSetting.Kind kind, ObjectSetting.@Nullable Value value) {
        return new Command.OnObjects(new ObjectChange.Configure(BUCKET, kind, value));
    }

    private List<Optional<Long>> settings() {
        return Stream.of(ObjectSetting.Kind.values())
                .map(kind -> ObjectSetting.of(kind, BUCKET, tester.stat("/b").xattrs())
                        .map(ObjectSetting::revision))
                .toList();
    }

    private void restore(Map<String, Seen> before, String kept) {
        List<Optional<Long>> settings = settings();
        String snapshot = pick(snapshots);
        tester.run(new Command.Snapshot(
                random.nextBoolean()
                        ? new SnapshotChange.Rollback(BUCKET, Name.of(snapshot), Name.of(kept))
                        : SnapshotChange.Restore.of(
                                path("/b/.snapshot/" + snapshot + '/' + pick(KEYS)), null, Name.of(kept))));
        assertThat(settings()).isEqualTo(settings);
        look().forEach((key, now) -> {
            Seen earlier = before.get(key);
            // What comes back after a delete or a move, alone or with its directory, is under the policy as any new
            // file is.
            boolean stayed = earlier != null && earlier.directories().equals(now.directories());
            boolean wasPublic = earlier != null && earlier.isPublic();
            assertThat(stayed && now.isPublic() && !wasPublic).as(key).isFalse();
            // A file that has kept another name is not restored, only linked.
            assertThat(now.hasAcl()
                            && !(earlier != null && earlier.hasAcl())
                            && (stayed || tester.stat("/b/" + key).nlink() == 1))
                    .as(key)
                    .isFalse();
        });
    }

    private void expire() {
        tester.must(configure(ObjectSetting.Kind.LIFECYCLE, ALL));
        long revision = tester.namespace.revision();
        Map<String, Seen> before = look();
        List<ObjectEntry> due = ((Reply.ObjectPage) tester.ask(new Query.OnObjects(
                        new ObjectQuery.Keys(BUCKET, "", false, "", 100, ObjectQuery.Selection.DELETABLE))))
                .entries().stream()
                        .filter(entry -> before.containsKey(entry.key())
                                && tester.stat("/b/" + entry.key()).nlink() == 1)
                        .limit(3)
                        .toList();
        for (ObjectEntry entry : due) {
            tester.must(new Command.OnObjects(new ObjectChange.Expire(
                    ObjectKey.of(BUCKET, entry.key()), revision, revision, entry.mtimeNanos())));
            assertThat(tester.exists("/b/" + entry.key())).isFalse();
        }
        for (ObjectEntry entry : due.subList(0, random.nextInt(due.size() + 1))) {
            tester.must(Tester.undelete("/b/" + entry.key(), "/b/" + entry.key()));
            assertThat(tester.read("/b/" + entry.key()))
                    .isEqualTo(Objects.requireNonNull(before.get(entry.key())).text());
        }
    }

    private Map<String, Seen> look() {
        Map<String, Seen> all = new TreeMap<>();
        Map<String, Long> listed = ((Reply.ObjectPage)
                        tester.ask(new Query.OnObjects(new ObjectQuery.Keys(BUCKET, "", false, "", 100))))
                .entries().stream().collect(Collectors.toMap(ObjectEntry::key, ObjectEntry::mtimeNanos));
        for (String key : KEYS) {
            if (tester.ask(new Query.OnObjects(new ObjectQuery.Get(ObjectKey.of(BUCKET, key), true)))
                    instanceof Reply.Content object) {
                Stat stat = object.stat();
                assertThat(listed).containsEntry(key, stat.mtimeNanos());
                Reply publisher = tester.ask(new Query.OnObjects(
                        new ObjectQuery.Publisher(BUCKET, ObjectQuery.Publisher.Action.READ, key, Map.of())));
                all.put(
                        key,
                        new Seen(
                                ObjectKey.text(object.bytes()),
                                stat.mtimeNanos() / 1_000_000,
                                stat.mode(),
                                ObjectSetting.publicAcl(stat.path(), stat.mode(), stat.xattrs())
                                        .isPresent(),
                                publisher instanceof Reply.ObjectPage,
                                Stream.iterate(stat.path().parent(), above -> !above.isRoot(), FilePath::parent)
                                        .map(above ->
                                                tester.stat(above.toString()).inode())
                                        .toList()));
            }
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 1_000})
    void whatWasClosed_staysWithheld_inSmallAndLargeRestores(int entriesMax) {
        tester = new Tester(new Limits(64 << 10, 400, 32, 5, entriesMax, 50, 20_000));
        tester.must(directory("/b"), directory("/b/d"), directory("/b/d/e"), configure(ObjectSetting.Kind.POLICY, ALL));
        List.of("f", "d/f", "d/g", "d/e/f").forEach(key -> tester.must(Tester.content("/b/" + key, key)));
        tester.must(
                Tester.hardLink("/b/d/g", "/b/g"),
                take("/b", "s"),
                Tester.delete("/b/f"),
                Tester.content("/b/f", "other"));
        List.of("f", "d/g", "d/e").forEach(key -> tester.must(chmod("/b/" + key, 0700)));

        tester.must(new Command.Snapshot(new SnapshotChange.Rollback(BUCKET, Name.of("s"), Name.of("kept"))));

        Map<String, Seen> restored = look();
        assertThat(restored)
                .hasSize(5)
                .allSatisfy((key, seen) -> assertThat(seen.isPublic()).as(key).isEqualTo(key.equals("d/f")));
        tester.reclaim();
        assertThat(look()).isEqualTo(restored);
        assertThat(((Reply.Differences) tester.ask(new Query.GetDifferences(BUCKET, Name.of("s"), null, 100, null)))
                        .differences())
                .noneMatch(found -> String.valueOf(found.to()).endsWith("d/e"));
    }

    /** A mount sends the mode with each write of its journal. */
    @Test
    void aWriteInADelegation_publishesNothing_andAChmodThereDoes() {
        tester.must(directory("/b"), directory("/b/d"), configure(ObjectSetting.Kind.POLICY, ALL));
        tester.must(Tester.content("/b/d/f", "old"), take("/b", "s"), chmod("/b/d/f", 0600));
        tester.must(new Command.Snapshot(new SnapshotChange.Rollback(BUCKET, Name.of("s"), Name.of("kept"))));
        tester.reclaim();
        FilePath file = path("/b/d/f");
        Attributes same = ((Command.SetAttributes) chmod("/b/d/f", 0644)).attributes();

        for (Command write : List.of(
                new Command.Write(file, 3, new Command.Data.Bytes(bytes("more")), same, Condition.NONE),
                new Command.PutContent(file, bytes("new"), same, Condition.NONE))) {
            assertThat(isPublicAfterDelegated(write)).isFalse();
        }
        assertThat(isPublicAfterDelegated(chmod("/b/d/f", 0644))).isTrue();
    }

    private boolean isPublicAfterDelegated(Command change) {
        long lease = ((Reply.Leases) tester.run(Tester.delegate("/b/d")))
                .leases()
                .get(0)
                .id();
        tester.must(Tester.stamped(lease, 0, 0, change), new Command.Lease(new LeaseChange.End(lease)));
        return Objects.requireNonNull(look().get("d/f")).isPublic();
    }

    @Test
    void aBucketThatMovesBack_hasNoSettings() {
        tester.must(
                directory("/b"),
                configure(ObjectSetting.Kind.POLICY, ALL),
                configure(ObjectSetting.Kind.LIFECYCLE, ALL));
        tester.must(take("/", "s"), rename("/b", "/hidden", Command.RenameMode.NOREPLACE));

        tester.must(new Command.Snapshot(new SnapshotChange.Rollback(FilePath.ROOT, Name.of("s"), Name.of("kept"))));

        assertThat(settings()).containsOnly(Optional.empty());
    }

    private void expireNow(String key) {
        tester.must(configure(ObjectSetting.Kind.LIFECYCLE, ALL));
        long revision = tester.namespace.revision();
        tester.must(new Command.OnObjects(new ObjectChange.Expire(
                ObjectKey.of(BUCKET, key),
                revision,
                revision,
                tester.stat("/b/" + key).mtimeNanos())));
    }

    @Test
    void expiredFiles_leaveAFullTrashFirst() {
        tester.must(
                directory("/b"),
                directory("/projects"),
                Tester.content("/projects/f", "work"),
                Tester.deleteAll("/projects"));
        tester.must(
                new Command.Trash(new TrashChange.SetLimits(new TrashLimits(TrashLimits.DEFAULT.keepMillis(), 1_000))));
        tester.pass(2 * TrashLimits.GRACE_MILLIS);
        tester.must(Tester.content("/b/f", "x".repeat(2_000)));

        expireNow("f");
        tester.reclaim();
        assertThat(((Reply.Trash) tester.ask(new Query.GetTrash(0))).items()).hasSize(2);
        tester.pass(TrashLimits.GRACE_MILLIS);

        assertThat(((Reply.Trash) tester.ask(new Query.GetTrash(0))).items())
                .map(TrashItem::path)
                .containsExactly(path("/projects"));
    }

    @Test
    void theExpiryOfOneName_leavesTheTimeOfTheOthers() {
        tester.must(directory("/b"), Tester.content("/b/f", "text"), Tester.hardLink("/b/f", "/b/g"));
        Seen before = look().get("g");
        tester.stampMillis += 5_000;

        expireNow("f");

        assertThat(look()).isEqualTo(Map.of("g", Objects.requireNonNull(before)));
    }

    @ParameterizedTest
    @ValueSource(ints = {-30_000, 30_000})
    void theClockOfADelegationsHolder_setsNoTimeOfAnObject(int skewMillis) {
        tester.must(directory("/b"), directory("/b/d"));
        List.of("f", "old", "d/f").forEach(key -> tester.must(Tester.content("/b/" + key, "old")));
        long lease = ((Reply.Leases) tester.run(Tester.delegate("/b")))
                .leases()
                .get(0)
                .id();
        tester.stampMillis += 1_000;
        long holdersNanos = (tester.stampMillis + skewMillis) * 1_000_000;

        Stream.of(
                        Tester.content("/b/f", "new"),
                        Tester.file("/b/g"),
                        rename("/b/old", "/b/h", Command.RenameMode.NOREPLACE),
                        rename("/b/d", "/b/e", Command.RenameMode.NOREPLACE))
                .forEach(change -> tester.must(Tester.stamped(lease, 0, holdersNanos, change)));
        tester.must(new Command.Lease(new LeaseChange.End(lease)));

        assertThat(look().values()).hasSize(4).map(Seen::millis).containsOnly(tester.stampMillis);
        assertThat(tester.stat("/b/f").mtimeNanos()).isEqualTo(holdersNanos);
    }

    @Test
    void theUpgradeFromLevel13_makesNoObjectOlder_andPublishesNoOther() {
        tester = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.THIRTEENTH);
        tester.must(directory("/b"));
        for (int step = 0; step < 100; step++) {
            tester.stampMillis += 1_000;
            tester.run(Tester.by("root", change("s" + step)));
        }
        Attributes ahead =
                new Attributes(null, null, null, null, 2 * tester.stampMillis * 1_000_000, null, Map.of(), null);
        tester.must(
                configure(ObjectSetting.Kind.POLICY, ALL),
                new Command.PutContent(path("/b/ahead"), bytes("text"), ahead, Condition.NONE));
        Map<String, Seen> before = look();
        Map<String, Long> agedSince = agedSince();
        assertThat(before.values()).map(Seen::isPublic).contains(true, false);

        tester.must(new Command.RaiseLevel(FeatureLevel.NEWEST));

        assertThat(agedSince())
                .containsOnlyKeys(agedSince.keySet())
                .allSatisfy((key, nanos) -> assertThat(nanos).as(key).isGreaterThanOrEqualTo(agedSince.get(key)));
        assertThat(look())
                .allSatisfy((key, now) -> assertThat(now.isPublic()
                                && !Objects.requireNonNull(before.get(key)).isPublic())
                        .as(key)
                        .isFalse());
    }

    private Map<String, Long> agedSince() {
        return ((Reply.ObjectPage) tester.ask(new Query.OnObjects(
                        new ObjectQuery.Keys(BUCKET, "", false, "", 100, ObjectQuery.Selection.DELETABLE))))
                .entries().stream().collect(Collectors.toMap(ObjectEntry::key, ObjectEntry::mtimeNanos));
    }

    @Test
    void whatLevel13HasPublished_staysPublic_untilItIsClosed() {
        tester = new Tester(NamespaceStore.inMemory(), Limits.DEFAULT, FeatureLevel.THIRTEENTH);
        tester.must(directory("/b"), configure(ObjectSetting.Kind.POLICY, ALL));
        List<String> keys = List.of("d/f", "d/g", "d/e/f", "f");
        keys.forEach(key -> tester.must(Tester.by(
                "root",
                new Command.OnObjects(new ObjectChange.Put(
                        ObjectKey.of(BUCKET, key),
                        new byte[0],
                        null,
                        List.of(),
                        ObjectInfo.NONE.with(ObjectAcl.PRIVATE.asHeaders()),
                        ObjectMatch.NONE)))));
        tester.must(
                new Command.OnObjects(
                        new ObjectChange.Label(ObjectKey.of(BUCKET, "f"), ObjectAcl.PUBLIC_READ.asHeaders())),
                new Command.RaiseLevel(FeatureLevel.NEWEST));
        assertThat(look().values()).hasSize(4).allMatch(seen -> seen.isPublic() && seen.mode() == 0600);

        tester.must(
                chmod("/b/f", 0600),
                chmod("/b/d/g", 0600),
                rename("/b/d/e", "/b/e", Command.RenameMode.NOREPLACE),
                rename("/b/e", "/b/d/e", Command.RenameMode.NOREPLACE));

        assertThat(look())
                .allSatisfy((key, seen) -> assertThat(seen.isPublic()).as(key).isEqualTo(key.equals("d/f")));
    }
}
