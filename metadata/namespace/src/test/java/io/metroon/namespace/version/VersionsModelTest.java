package io.metroon.namespace.version;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.emptyTrash;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.link;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.quota;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.truncate;
import static io.metroon.namespace.machine.Tester.undelete;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.model.version.VersionStep;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Changes of every kind at random in and beside a versioned directory, with links, snapshots, small and large restores, the trash and quotas. The model is
 * what ordinary reads have shown after each command. To repeat one seed: {@code -Dnamespace.seed=N}; for more seeds: {@code -Dnamespace.seeds=N}.
 */
@Tag(Effort.SCALED)
class VersionsModelTest {
    private static final Limits LIMITS = new Limits(64, 400, 32, 5, 3, 50, 20_000);
    private static final int STEPS = Effort.of(120, 300);
    private static final int ENTRIES_MAX = 30;

    private final Tester tester = new Tester(
                    new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, 20_000), LIMITS))
            .preparing();
    private final Tester replica = new Tester(LIMITS);
    private final List<String> snapshots = new ArrayList<>();
    private Random random = new Random(0);
    private List<Stat> entries = List.of();

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 3, 20));
    }

    private void begin(long seed) {
        random = new Random(seed);
        tester.must(
                new Command.RaiseLevel(FeatureLevel.NEWEST),
                directory("/v"),
                directory("/v/d"),
                content("/v/d/old", "old"),
                hardLink("/v/d/old", "/v/link"),
                directory("/w"),
                History.on("/v"));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMoment_comesBackAsItWas_andNothingIsLeftInTheEnd(long seed) throws IOException {
        begin(seed);
        History history = new History(tester, Caller.ROOT);
        SortedMap<Long, Map<String, String>> moments = new TreeMap<>();
        for (int step = 0; step < STEPS; step++) {
            moments.put(history.moment(), picture(tester));
            tester.stampMillis += 60_000;
            long earlier = pick(List.copyOf(moments.keySet()));
            if (random.nextInt(25) == 0) {
                assertThat(history.restore("/v", earlier).complete()).isTrue();
                assertThat(picture(tester)).isEqualTo(moments.get(earlier));
                // They would set back the rights of directories, and that makes no version.
                List.copyOf(snapshots).forEach(snapshot -> tester.must(drop(snapshot)));
            } else {
                apply(change(false));
            }
            if (random.nextInt(8) == 0) {
                reload();
                assertThat(new History(replica, Caller.ROOT)
                                .restore("/v", earlier)
                                .skipped())
                        .isZero();
                assertThat(picture(replica))
                        .as("at step %d", moments.headMap(earlier).size())
                        .isEqualTo(moments.get(earlier));
                assertThat(new History(replica, Caller.ROOT).restore("/v", earlier))
                        .isEqualTo(new VersionStep(0, 0, 0, 0, true, null));
            }
        }
        tester.reclaim();
        List.copyOf(snapshots).forEach(snapshot -> tester.must(drop(snapshot)));
        tester.must(History.turn("/v", VersionSettings.State.OFF), deleteAll("/v"), deleteAll("/w"), emptyTrash());
        for (int times = 0; times < 3; times++) {
            tester.pass(Chunk.LIFE_MILLIS_MAX);
        }
        assertThat(Stream.of(Table.values()).filter(table -> table.replicated() && tester.bytesIn(table) > 0))
                .isSubsetOf(Table.INODE, Table.PREIMAGE_SUM, Table.COUNTER, Table.SPACE);
        reload();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noSuperuser_andNoWrongClock_changesALockedByte(long seed) throws IOException {
        begin(seed);
        tester.must(History.lock("/v", VersionLock.Mode.COMPLIANCE, 30 * History.DAY), content("/v/first", "first"));
        Map<Map.Entry<FilePath, Long>, String> locked = new HashMap<>();
        for (int step = 0; step < STEPS; step++) {
            if (step % 10 == 0) {
                reload();
                replica.reclaim();
                History history = new History(replica, Caller.ROOT);
                locked.forEach((version, bytes) -> assertThat(history.read(version.getKey(), version.getValue()))
                        .as("%s", version)
                        .isEqualTo(bytes));
                below(replica, "/v").stream()
                        .flatMap(entry -> history.list(entry.path().toString()).stream())
                        // The ids of what a pending restore writes are not known yet.
                        .filter(one -> !tester.namespace.isRestoring()
                                && one.stat().type() == EntryType.FILE
                                && one.info().lock().mode() == VersionLock.Mode.COMPLIANCE)
                        .forEach(one -> locked.put(
                                Map.entry(one.stat().path(), one.info().id()),
                                history.read(one.stat().path(), one.info().id())));
            }
            tester.stampMillis += random.nextInt(20_000);
            Command change = change(true);
            Command command = random.nextInt(4) == 0
                    ? History.random(random, random.nextBoolean() ? "/v" : existing(), tester.stampMillis)
                    : change;
            if (random.nextInt(5) == 0) {
                long wrong = tester.stampMillis + (random.nextBoolean() ? 366 : -366) * History.DAY;
                tester.namespace.apply(
                        tester.namespace.revision() + 1, wrong, CommandCodec.encode(command, null, tester.stampMillis));
            } else {
                apply(command);
            }
        }
        assertThat(locked).isNotEmpty();
    }

    /** No minute passes here, and both users keep the file open. */
    @ParameterizedTest
    @MethodSource("seeds")
    void whatWasPut_andWhatAUserLeftToAnother_staysAVersionOfItsWriter(long seed) {
        begin(seed);
        tester.must(content("/v/f", "first"), Tester.chmod("/v/f", 0666));
        Map<String, FilePath> handles = Map.of("ada", open("ada"), "bob", open("bob"));
        List<String> kept = new ArrayList<>();
        String writer = "";
        boolean wasPut = true;
        for (int step = 0; step < STEPS; step++) {
            String user = pick(List.of("ada", "bob"));
            if (wasPut || !user.equals(writer)) {
                kept.add(writer + " " + ObjectKey.text(tester.range("/v/f")));
            }
            // Another user's append may continue a version, and loses no byte.
            boolean appends = user.equals(writer) && random.nextBoolean();
            writer = user;
            wasPut = random.nextInt(4) == 0;
            String text = "s" + step;
            tester.must(Tester.by(
                    user,
                    wasPut
                            ? content("/v/f", text)
                            : write(
                                    random.nextInt(4) == 0 ? path("/v/f") : Objects.requireNonNull(handles.get(user)),
                                    appends ? Command.Write.APPEND : 0,
                                    new Command.Data.Bytes(bytes(text)))));
        }
        History history = new History(tester, Caller.ROOT);
        assertThat(history.list("/v/f"))
                .extracting(one -> one.info().user() + " "
                        + history.read(path("/v/f"), one.info().id()))
                .containsAll(kept);
    }

    private FilePath open(String user) {
        Reply.Leases acquired =
                (Reply.Leases) tester.run(Tester.by(user, new Command.Lease(new LeaseChange.Acquire(user))));
        Anchor.Handle handle = new Anchor.Handle(acquired.leases().get(0).id(), 1);
        tester.must(Tester.by(
                user,
                new Command.Lease(
                        new LeaseChange.Open(handle, path("/v/f"), LeaseChange.Access.WRITE, null, false, false))));
        return path("/v/f").with(handle);
    }

    private void reload() throws IOException {
        replica.load(tester.snapshot());
        replica.stampMillis = tester.stampMillis;
    }

    private void apply(Command command) throws IOException {
        boolean compared = random.nextInt(10) == 0;
        if (compared) {
            reload();
            replica.run(command);
        }
        Reply reply = tester.run(command);
        assertThat(command instanceof Command.Reclaim && reply instanceof Refusal)
                .as("%s", reply)
                .isFalse();
        if (reply instanceof Reply.Snapshots taken && command instanceof Command.Snapshot snapshot) {
            taken.snapshots()
                    .forEach(one -> snapshots.add(snapshot.change()
                            .path()
                            .child(Name.of(".snapshot"))
                            .child(one.name())
                            .toString()));
        }
        if (compared) {
            assertThat(replica.namespace.digest()).as("%s", command).isEqualTo(tester.namespace.digest());
            assertThat(replica.spent()).as("%s", command).isEqualTo(tester.spent());
        }
    }

    private static List<Stat> below(Tester of, String top) {
        return ((Reply.Found) of.ask(new Query.Find(path(top), Search.ALL, 10_000, null))).entries();
    }

    private static Map<String, String> picture(Tester of) {
        Map<String, String> all = new TreeMap<>();
        for (Stat entry : below(of, "/v")) {
            all.put(
                    entry.path().toString(),
                    entry.type() + " " + entry.owner() + " " + entry.mode() + " "
                            + entry.xattrs().containsKey("user.label") + " "
                            + Arrays.hashCode(
                                    entry.type() == EntryType.FILE ? of.range(entry.path()) : entry.target()));
        }
        return all;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String some(Predicate<Stat> wanted) {
        List<Stat> found = entries.stream().filter(wanted).toList();
        return found.isEmpty() ? "/v/none" : pick(found).path().toString();
    }

    private String existing() {
        return some(entry -> entry.path().names().size() > 1);
    }

    private String file() {
        return some(entry -> entry.type() == EntryType.FILE);
    }

    private String free() {
        return some(entry ->
                        entry.type() == EntryType.DIRECTORY && !entry.path().isRoot())
                + pick(List.of("/a", "/a-", "/b", "/c"));
    }

    private Command drop(String snapshot) {
        snapshots.remove(snapshot);
        return new Command.Snapshot(new SnapshotChange.Delete(
                path(snapshot).parent().parent(), path(snapshot).name()));
    }

    private Command change(boolean hostile) {
        entries = below(tester, "/");
        String text = "r" + tester.namespace.revision();
        Attributes own = new Attributes(
                pick(List.of(0700, 0750, 0755)),
                pick(List.of("ada", "bob")),
                null,
                null,
                null,
                null,
                random.nextBoolean() ? Map.of() : Map.of("user.label", new Attributes.Setting(new byte[1])),
                null);
        ObjectKey key = new ObjectKey(path(random.nextBoolean() ? file() : free()), 1, false);
        return switch (entries.size() > ENTRIES_MAX ? 0 : random.nextInt(hostile ? 34 : 27)) {
            case 0, 1 -> deleteAll(existing());
            case 2, 3, 4 -> Tester.create(free(), EntryType.DIRECTORY, own);
            case 5 -> Tester.create(free(), pick(List.of(EntryType.FILE, EntryType.FIFO)), own);
            case 6 -> link(free(), "/none/" + text);
            case 7, 8 -> content(key.path().toString(), text);
            case 9 -> tester.chunked(key.path().toString(), 1 + random.nextInt(200));
            case 10, 11 -> write(file(), random.nextInt(3) == 0 ? Command.Write.APPEND : random.nextInt(200), text);
            case 12 -> truncate(path(file()), random.nextInt(100));
            case 13, 14 -> hardLink(file(), free());
            case 15, 16, 17 ->
                rename(
                        existing(),
                        random.nextBoolean() ? existing() : free(),
                        pick(List.of(Command.RenameMode.values())));
            case 18 -> new Command.Copy(path(file()), false, key.path(), true);
            case 19 ->
                new Command.OnObjects(
                        hostile && random.nextBoolean()
                                ? new ObjectChange.Delete(key, ObjectMatch.NONE)
                                : new ObjectChange.Put(
                                        key, bytes(text), null, List.of(), ObjectInfo.NONE, ObjectMatch.NONE));
            case 20 -> quota(existing(), 1_000_000, Quota.UNLIMITED);
            case 21 -> undelete("/w/a", free());
            case 22, 23 -> snapshot(text);
            case 24 ->
                new Command.Transaction(List.of(
                        delete(key.path().toString()), content(key.path().toString(), text), delete(file())));
            case 25, 26 -> new Command.Reclaim(1 + random.nextInt(12), 0, random.nextBoolean());
            case 27, 28, 29, 30, 31, 32 -> new History(tester, Caller.ROOT).randomOfS3(random, "/v");
            default ->
                pick(List.of(
                        deleteAll("/v"),
                        rename("/w", "/v", Command.RenameMode.OVERWRITE),
                        new Command.OnObjects(new ObjectChange.DeleteBucket(path("/v")))));
        };
    }

    private Command snapshot(String name) {
        if (snapshots.size() > 3) {
            return drop(pick(snapshots));
        }
        if (snapshots.isEmpty() || random.nextInt(3) == 0) {
            return take(pick(List.of("/", "/v")), name);
        }
        FilePath snapshot = path(pick(snapshots));
        return new Command.Snapshot(
                random.nextBoolean()
                        ? new SnapshotChange.Rollback(snapshot.parent().parent(), snapshot.name(), Name.of(name))
                        : SnapshotChange.Restore.of(
                                pick(below(tester, snapshot.toString())).path(),
                                random.nextBoolean() ? null : path(free()),
                                Name.of(name)));
    }
}
