package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Guard;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.Search;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Token;
import io.metroon.namespace.model.object.ObjectAcl;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.metroon.namespace.model.object.ObjectSetting;
import io.metroon.namespace.model.version.VersionQuery;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.version.History;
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
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * All commands and queries at random, with users, and with restores that count as large from three entries on. Nothing may throw, no step
 * of housekeeping may be refused, and a replica that has just loaded the state must read the same rows and come to the same digest. To
 * repeat one seed: {@code -Dnamespace.seed=N}; for more seeds: {@code -Dnamespace.seeds=N}.
 */
@Tag(Effort.SCALED)
class AllCommandsTest {
    private static final Limits LIMITS = new Limits(64 << 10, 400, 32, 5, 2, 50, 20_000);
    private static final int STEPS = 400;

    private static final int ENTRIES_MAX = 80;
    private static final List<String> USERS = List.of("root", "root", "root", "ada", "bob");

    private final Tester replica = new Tester(LIMITS);
    private Tester tester = new Tester(LIMITS).preparing();
    private Random random = new Random(0);
    private RandomCommands commands = new RandomCommands(random);
    private List<Stat> entries = List.of();
    private List<FilePath> snapshots = List.of();

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 2, 10));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingThrows_andAReloadedReplicaAgrees(long seed) throws IOException {
        random = new Random(seed);
        commands = new RandomCommands(random, "/d");
        int raisedAt = random.nextBoolean() ? 0 : random.nextInt(STEPS);
        int stepsPerWrite = 2 + random.nextInt(30);
        tester = new Tester(new NamespaceStore(new MemoryRunFiles(), Runnable::run, 20_000), LIMITS, FeatureLevel.TENTH)
                .preparing();
        tester.must(chmod("/", 0777), directory("/d"), chmod("/d", 0777), take("/d", "first"));
        for (String user : List.of("root", "ada", "bob")) {
            tester.run(by("root", account(new AccountChange.PutUser(user, true, List.of(user, "dev"), new byte[1]))));
        }
        for (int step = 0; step < STEPS; step++) {
            tester.stampMillis += random.nextInt(2_000);
            look();
            if (step == raisedAt) {
                apply(new Command.RaiseLevel(FeatureLevel.NEWEST), null);
            }
            IdempotencyKey key = random.nextInt(4) == 0 ? Tester.key("k" + random.nextInt(40)) : null;
            Caller caller = new Caller(pick(USERS), List.of());
            apply(
                    isNewest() && random.nextInt(12) == 0
                            ? new Command.As(caller.actingFor("ada"), command())
                            : by(caller.user(), command()),
                    key);
            if (isNewest() && random.nextInt(8) == 0) {
                apply(
                        by(
                                caller.user(),
                                History.random(random, random.nextBoolean() ? "/d" : existing(), tester.stampMillis)),
                        key);
                tester.ask(
                        new Query.As(caller, new Query.OnVersions(new VersionQuery.Page(anywhere(), 20, new byte[0]))));
            }
            if (random.nextInt(stepsPerWrite) == 0) {
                Command housekeeping = new Command.Reclaim(1 + random.nextInt(8), 0, random.nextBoolean());
                assertThat(apply(housekeeping, null)).isInstanceOf(Reply.Done.class);
            }
            for (int i = 0; i < 4; i++) {
                tester.ask(new Query.As(new Caller(pick(USERS), List.of()), query()));
            }
        }
        tester.reclaim();
        replica.load(tester.snapshot());
    }

    /** The name is copied up at the revision of the restore, for which only the replica that ran on could have something cached. */
    @Test
    void aChangeRightAfterALargeRestore_readsTheSameRowsOnAReloadedReplica() throws IOException {
        List<String> names = List.of("/d/a", "/d/b", "/d/c", "/d/e");
        tester.must(directory("/d"));
        names.forEach(name -> tester.must(Tester.file(name)));
        tester.must(take("/d", "s"), chmod("/d", 0700));
        names.forEach(name -> tester.must(chmod(name, 0700)));
        tester.must(RollbackTest.back("/d", "s", "undo"));

        assertThat(applyAlsoAfterAReload(chmod("/d/e", 0750), null)).isInstanceOf(Reply.Stated.class);
    }

    static LongStream delegationSeeds() {
        return Seeds.of("namespace", Effort.of(1, 2, 6));
    }

    /**
     * Whatever others do, they change nothing in a delegated tree, and don't make the cluster refuse its holder. A read that doesn't wait has
     * the same answer before and after the holder's changes.
     */
    @ParameterizedTest
    @MethodSource("delegationSeeds")
    @Tag("full")
    void aDelegatedTree_isItsHoldersAlone(long seed) throws IOException {
        beginWithUsers(seed);
        Map<Long, FilePath> held = new HashMap<>();
        int waits = 0;
        for (int step = 0; step < STEPS / 2 || waits < 5; step++) {
            assertThat(step).isLessThan(20 * STEPS);
            tester.stampMillis += random.nextInt(2_000);
            look();
            String user = pick(List.of("root", "ada"));
            String wanted = random.nextBoolean() ? existing() : free();
            if (delegations().size() < 2) {
                apply(by(user, directory(wanted)), null);
                Command delegate = new Command.Lease(new LeaseChange.Delegate(path(wanted), "mount", step % 2 == 0, 0));
                if (apply(by(user, delegate), null) instanceof Reply.Leases granted) {
                    held.put(granted.leases().get(0).id(), realPath(wanted));
                }
                look();
            }
            Map<FilePath, List<Stat>> before = new HashMap<>();
            delegations().forEach(lease -> before.computeIfAbsent(held.get(lease.id()), this::below));
            Command command = by(pick(USERS), withAmpleQuota(command()));
            IdempotencyKey key = random.nextInt(4) == 0 ? Tester.key("k" + step) : null;
            Reply reply = apply(command, key);
            assertThat(apply(new Command.Reclaim(1 + random.nextInt(8), 0, random.nextBoolean()), null))
                    .isInstanceOf(Reply.Done.class);
            before.forEach((top, entries) ->
                    assertThat(versions(below(top), entries)).as("%s", command).isEqualTo(versions(entries, entries)));
            for (Lease lease : delegations()) {
                changeUnseen(lease, Objects.requireNonNull(held.get(lease.id())));
            }
            for (; reply instanceof Reply.Delegated stopped; waits++) {
                assertThat(apply(new Command.Lease(stopped.recall()), null)).isInstanceOf(Reply.Done.class);
                delegations().stream()
                        .filter(lease ->
                                Objects.requireNonNull(lease.delegation()).recalled())
                        .forEach(lease ->
                                tester.run(by(lease.user(), new Command.Lease(new LeaseChange.End(lease.id())))));
                // A recall revokes a lease that has lapsed, and housekeeping ends it.
                if (delegations().stream()
                        .anyMatch(lease ->
                                Objects.requireNonNull(lease.delegation()).recalled())) {
                    tester.reclaim();
                }
                reply = apply(command, key);
                assertThat(reply).as("%s with %s", command, delegations()).isNotEqualTo(stopped);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("delegationSeeds")
    void underAReadDelegation_noNameChanges_andNoReadWaits(long seed) throws IOException {
        beginWithUsers(seed);
        for (int step = 0, waits = 0; step < STEPS / 4 || waits < 5; step++) {
            assertThat(step).isLessThan(20 * STEPS);
            look();
            String wanted = random.nextBoolean() ? "/d" : existing();
            Command command = by(pick(USERS), command());
            if (!(apply(by("root", Tester.readDelegation(wanted)), null) instanceof Reply.Leases granted)) {
                apply(command, null);
                // Nothing is delegated until a large restore is written.
                apply(new Command.Reclaim(8, 0, true), null);
                continue;
            }
            FilePath top = realPath(wanted);
            List<String> before = namesAndRights(top);
            assertThat(tester.askFresh(new Query.As(new Caller("root", List.of()), query())))
                    .isNotInstanceOf(Reply.Delegated.class);
            boolean stopped = apply(command, null) instanceof Reply.Delegated;
            apply(new Command.Reclaim(1 + random.nextInt(8), 0, random.nextBoolean()), null);
            if (!delegations().isEmpty()) {
                assertThat(namesAndRights(top)).as("%s", command).isEqualTo(before);
            }
            apply(
                    by(
                            "root",
                            new Command.Lease(
                                    new LeaseChange.End(granted.leases().get(0).id()))),
                    null);
            if (stopped) {
                waits++;
                assertThat(apply(command, null)).isNotInstanceOf(Reply.Delegated.class);
            }
        }
    }

    /** The model of a locked snapshot. */
    private record Locked(Name name, List<String> entries, long wallMillis, long logMillis) {}

    @ParameterizedTest
    @MethodSource("delegationSeeds")
    void aLockedSnapshot_outlastsASuperuser_andAClockThatJumpsByAYear(long seed) throws IOException {
        beginWithUsers(seed);
        Map<Long, Locked> locked = new HashMap<>();
        for (int step = 0, refused = 0; step < STEPS || refused < 5; step++) {
            assertThat(step).isLessThan(20 * STEPS);
            tester.stampMillis += random.nextInt(2_000);
            if (random.nextInt(20) == 0) {
                tester.skewMillis = Duration.ofDays(365).toMillis() * random.nextInt(-1, 2);
            }
            look();
            Map<Long, FilePath> now = snapshots.stream().collect(Collectors.toMap(this::revisionOf, path -> path));
            locked.forEach((revision, model) -> {
                FilePath found = Objects.requireNonNull(now.get(revision), "lost " + model);
                assertThat(found.name()).isEqualTo(model.name);
                assertThat(described(found)).isEqualTo(model.entries);
            });
            Predicate<Locked> holds = model ->
                    model.logMillis > tester.stampMillis || model.wallMillis > tester.stampMillis + tester.skewMillis;

            if (snapshots.isEmpty() || random.nextInt(5) > 0) {
                apply(by("root", command()), null);
            } else if (random.nextBoolean() && locked.size() < 5) {
                FilePath some = pick(snapshots);
                locked.compute(revisionOf(some), (revision, before) -> lockSnapshot(some, before));
            } else {
                FilePath some = pick(snapshots);
                boolean forbidden = Optional.ofNullable(locked.get(revisionOf(some)))
                        .filter(holds)
                        .isPresent();
                SnapshotChange change = random.nextBoolean()
                        ? new SnapshotChange.Delete(some.parent().parent(), some.name())
                        : new SnapshotChange.Alter(some.parent().parent(), some.name(), Name.of("r" + step), false);
                assertThat(apply(by("root", new Command.Snapshot(change)), null) instanceof Refusal)
                        .as("%s", change)
                        .isEqualTo(forbidden);
                refused += forbidden ? 1 : 0;
            }
            apply(new Command.Reclaim(1 + random.nextInt(8), 0, random.nextBoolean()), null);

            // An ended lock holds again if the clock goes back, so the model forgets only snapshots that are gone.
            look();
            Map<Long, Name> left = snapshots.stream().collect(Collectors.toMap(this::revisionOf, FilePath::name));
            locked.entrySet().removeIf(one -> !holds.test(one.getValue()) && !left.containsKey(one.getKey()));
            locked.replaceAll((revision, model) -> holds.test(model)
                    ? model
                    : new Locked(
                            left.getOrDefault(revision, model.name), model.entries, model.wallMillis, model.logMillis));
        }
    }

    private Locked lockSnapshot(FilePath snapshot, @Nullable Locked before) {
        long millis = 1L + random.nextInt(150_000);
        SnapshotChange lock = new SnapshotChange.Alter(snapshot.parent().parent(), snapshot.name(), null, null, millis);
        assertThat(tester.run(by("root", new Command.Snapshot(lock)))).isInstanceOf(Reply.Snapshots.class);
        long end = tester.stampMillis + millis;
        return new Locked(
                snapshot.name(),
                described(snapshot),
                Math.max(end + tester.skewMillis, before == null ? 0 : before.wallMillis),
                Math.max(end, before == null ? 0 : before.logMillis));
    }

    private long revisionOf(FilePath snapshot) {
        return ((Reply.Snapshots) ask(new Query.GetSnapshots(snapshot.parent().parent())))
                .snapshots().stream()
                        .filter(one -> one.name().equals(snapshot.name()))
                        .findAny()
                        .orElseThrow()
                        .revision();
    }

    /** Each entry with its rights and bytes, without the path of the snapshot, whose directory may move. */
    private List<String> described(FilePath snapshot) {
        return below(snapshot).stream()
                .map(entry -> entry.path().names().stream()
                                .skip(snapshot.names().size())
                                .toList() + " " + entry.owner() + " " + entry.mode() + " " + entry.size() + " "
                        + contentHash(entry))
                .toList();
    }

    private int contentHash(Stat entry) {
        byte[] bytes = new byte[(int) Math.min(entry.size(), 256 << 10)];
        if (entry.type() == EntryType.FILE
                && ask(new Query.GetRange(entry.path(), 0, bytes.length)) instanceof Reply.Range range) {
            tester.copy(range.extent(), bytes);
        }
        return Arrays.hashCode(bytes);
    }

    private List<String> namesAndRights(FilePath top) {
        return below(top).stream()
                .map(entry -> entry.path() + " " + entry.inode()
                        + (entry.type() == EntryType.DIRECTORY
                                ? " " + entry.owner() + ":" + entry.group() + " " + entry.mode()
                                : ""))
                .toList();
    }

    private void beginWithUsers(long seed) {
        random = new Random(seed);
        commands = new RandomCommands(random, "/d");
        tester.must(chmod("/", 0777), directory("/d"), chmod("/d", 0777), take("/d", "first"));
        for (String user : List.of("root", "ada", "bob")) {
            tester.run(by("root", account(new AccountChange.PutUser(user, true, List.of(user, "dev"), new byte[1]))));
        }
    }

    /** Near a quota nothing is delegated. */
    private static Command withAmpleQuota(Command command) {
        return command instanceof Command.SetQuota set
                ? new Command.SetQuota(set.subject(), new Quota(1L << 30, Quota.UNLIMITED))
                : command;
    }

    private FilePath realPath(String path) {
        long inode = ((Reply.Stated) ask(new Query.GetStat(path(path), false, false)))
                .stat()
                .inode();
        return below(FilePath.ROOT).stream()
                .filter(entry -> entry.inode() == inode)
                .findAny()
                .orElseThrow()
                .path();
    }

    private List<Lease> delegations() {
        return ((Reply.Leases) ask(new Query.GetLeases(0)))
                .leases().stream().filter(lease -> lease.delegation() != null).toList();
    }

    /** A file that had names outside may be changed by these. */
    private static List<String> versions(List<Stat> entries, List<Stat> before) {
        Map<Long, Long> inside = before.stream().collect(Collectors.groupingBy(Stat::inode, Collectors.counting()));
        Set<Long> shared = before.stream()
                .filter(entry ->
                        entry.type() != EntryType.DIRECTORY && entry.nlink() > inside.getOrDefault(entry.inode(), 0L))
                .map(Stat::inode)
                .collect(Collectors.toSet());
        return entries.stream()
                .map(entry -> entry.path() + " " + entry.inode() + " "
                        + (shared.contains(entry.inode()) ? 0 : entry.version()))
                .toList();
    }

    private void changeUnseen(Lease lease, FilePath top) throws IOException {
        List<Query> queries = Stream.generate(this::query)
                .filter(query -> !(query instanceof Query.At
                        || query instanceof Query.GetChanges
                        || query instanceof Query.GetUsage))
                // A common prefix has its stored time. Scans for expiry wait only when they delete.
                .filter(query -> !(query instanceof Query.OnObjects objects
                        && objects.about() instanceof ObjectQuery.Keys keys
                        && (keys.delimited()
                                || List.of(
                                                ObjectQuery.Selection.DELETABLE,
                                                ObjectQuery.Selection.DELETABLE_BY_S3,
                                                ObjectQuery.Selection.BUCKETS_WITH_LIFECYCLE)
                                        .contains(keys.selection()))))
                .limit(6)
                // The rights to a snapshot follow the stored directories, and so do sums behind closed ones.
                .<Query>map(query -> new Query.As(
                        new Caller(
                                query.toString().matches("(?s).*(\\.snapshot|Usage|GetQuotas|GetSnapshotCost).*")
                                        ? "root"
                                        : pick(USERS),
                                List.of()),
                        query))
                .toList();
        List<Reply> before = queries.stream().map(tester::askFresh).toList();
        long revision = tester.namespace.revision();
        String file = top + "/own";
        boolean exists = ask(new Query.GetStat(path(file), false, false)) instanceof Reply.Stated;
        long inode = Objects.requireNonNull(lease.delegation()).nextInode();
        for (Command change : List.of(
                Tester.stamped(lease.id(), 0, 0, chmod(top.toString(), 0700 | random.nextInt(0100))),
                Tester.stamped(
                        lease.id(),
                        inode,
                        0,
                        exists ? Tester.rename(file, file + revision, RenameMode.NOREPLACE) : content(file, "text")))) {
            assertThat(apply(by(lease.user(), change), null)).as("%s", change).isInstanceOf(Reply.Results.class);
        }
        assertThat(((Reply.Changes) ask(new Query.GetChanges(top, revision))).revisions())
                .hasSize(2);
        for (int i = 0; i < queries.size(); i++) {
            assertThat(shown(queries.get(i), tester.askFresh(queries.get(i))))
                    .as("%s", queries.get(i))
                    .isEqualTo(shown(queries.get(i), before.get(i)));
        }
    }

    /** Without what differs between any two replies: revisions, and the identities of arrays. */
    private static String shown(Query query, Reply reply) {
        if (((Query.As) query).query() instanceof Query.GetDirectoryUsage && reply instanceof Reply.Standings sums) {
            // The quotas above come along as they are stored.
            return sums.standings().get(0).toString();
        }
        return reply.toString().replaceAll("(revision|cursor)=[^,]*|@\\p{XDigit}+", "");
    }

    /** Prepares a command that is never chosen. What readers see must not change. */
    private void prepareAnother() {
        Namespace namespace = tester.namespace;
        // The last command may have removed what the next draw would pick.
        look();
        List<Long> before = entries.stream().map(Stat::version).toList();
        boolean hadQuotas = namespace.quotas().getCount() > 0;
        Command stray = by(pick(USERS), command());

        namespace.prepare(
                namespace.revision() + 1,
                tester.stampMillis + tester.skewMillis,
                CommandCodec.encode(stray, null, tester.stampMillis));

        assertThat(below(FilePath.ROOT).stream().map(Stat::version))
                .as("%s", stray)
                .containsExactlyElementsOf(before);
        assertThat(namespace.mayHaveQuotas() || !hadQuotas).as("%s", stray).isTrue();
    }

    private Reply apply(Command command, @Nullable IdempotencyKey key) throws IOException {
        if (!entries.isEmpty() && random.nextInt(3) == 0) {
            prepareAnother();
        }
        return random.nextInt(4) > 0 ? tester.apply(command, key).reply() : applyAlsoAfterAReload(command, key);
    }

    private Reply applyAlsoAfterAReload(Command command, @Nullable IdempotencyKey key) throws IOException {
        replica.load(tester.snapshot());
        replica.stampMillis = tester.stampMillis;
        replica.skewMillis = tester.skewMillis;
        replica.apply(command, key);
        Reply reply = tester.apply(command, key).reply();
        assertThat(replica.namespace.digest()).as("%s", command).isEqualTo(tester.namespace.digest());
        assertThat(replica.namespace.spent()).as("%s", command).isEqualTo(tester.namespace.spent());
        return reply;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Reply ask(Query query) {
        return tester.ask(new Query.As(new Caller("root", List.of()), query));
    }

    private void look() {
        entries = below(FilePath.ROOT);
        snapshots = new ArrayList<>();
        for (Stat entry : entries) {
            if (entry.type() == EntryType.DIRECTORY) {
                for (DirectorySnapshot one :
                        ((Reply.Snapshots) ask(new Query.GetSnapshots(entry.path()))).snapshots()) {
                    snapshots.add(entry.path().child(Name.of(".snapshot")).child(one.name()));
                }
            }
        }
        assertThat(entries.stream().filter(entry -> entry.nlink() == 1 || entry.type() == EntryType.DIRECTORY))
                .extracting(Stat::inode)
                .doesNotHaveDuplicates();
    }

    private List<Stat> below(FilePath top) {
        List<Stat> all = new ArrayList<>(List.of(((Reply.Stated) ask(new Query.GetStat(top, false, false))).stat()));
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).type() == EntryType.DIRECTORY) {
                ((Reply.Listed) ask(new Query.GetPage(all.get(i).path(), 10_000, null, null)))
                        .entries()
                        .forEach(entry -> all.add(entry.stat()));
            }
        }
        return all;
    }

    private boolean isNewest() {
        return tester.namespace.featureLevel() == FeatureLevel.NEWEST;
    }

    private String existing() {
        return pick(entries).path().toString();
    }

    private String free() {
        return pick(entries).path().child(Name.of("n" + random.nextInt(4))).toString();
    }

    /** Also in a snapshot, or a directory {@code .snapshot} itself. */
    private FilePath anywhere() {
        FilePath snapshot = snapshots.isEmpty() ? commands.anywhere() : pick(snapshots);
        return switch (random.nextInt(4)) {
            case 0 -> snapshot.parent();
            case 1 -> snapshot.child(Name.of("n" + random.nextInt(4)));
            case 2 -> snapshot;
            default -> pick(entries).path();
        };
    }

    private Command command() {
        String name = "s" + tester.namespace.revision();
        if (snapshots.size() > 8) {
            FilePath some = pick(snapshots);
            return new Command.Snapshot(new SnapshotChange.Delete(some.parent().parent(), some.name()));
        }
        return switch (random.nextInt(tester.namespace.featureLevel() < Feature.POSIX.level() ? 26 : 36)) {
            case 0, 1 -> take(existing(), name);
            case 2, 3, 4, 5 ->
                snapshots.isEmpty() || entries.size() > ENTRIES_MAX
                        ? new Command.Delete(
                                path(existing()), true, false, Condition.NONE, isNewest() && random.nextBoolean())
                        : recovery(name);
            case 6, 7 -> directory(free());
            case 8 -> content(random.nextBoolean() ? existing() : free(), name);
            case 9 -> tester.chunked(free(), 1 + random.nextInt(9));
            case 10, 11 ->
                rename(existing(), random.nextBoolean() ? existing() : free(), pick(List.of(RenameMode.values())));
            case 12, 13, 14 -> change(existing(), ((Command.SetAttributes) commands.accessControl()).attributes());
            case 15 -> change(existing(), new Attributes(0777, pick(USERS), null, null, null, null, Map.of(), null));
            case 16, 17 ->
                new Command.Batch(
                        List.of(new Command.Keyed((Operation) commands.next(), null), new Command.Keyed(read(), null)));
            case 18 -> commands.transaction();
            case 19 -> commands.recovery();
            case 20 -> lock();
            case 21 -> account(accountChange());
            case 22 ->
                new Command.Snapshot(
                        new SnapshotChange.Schedule(path(existing()), Name.of("h"), 60_000L * random.nextInt(3), 1));
            case 23 -> new Command.Copy(anywhere(), true, path(free()), true);
            case 24, 25 -> commands.next();
            case 26 ->
                new Command.SetQuota(
                        random.nextBoolean()
                                ? new Quota.Directory(path(existing()))
                                : new Quota.Owner(random.nextBoolean(), pick(USERS)),
                        random.nextInt(3) == 0 ? Quota.NONE : new Quota(random.nextInt(80), random.nextInt(900_000)));
            default -> random.nextInt(3) == 0 ? new Command.OnObjects(objectChange()) : posix();
        };
    }

    private ObjectKey key(FilePath path) {
        return new ObjectKey(path.names().size() < 2 ? path("/d/n1/n2") : path, 1, random.nextInt(5) == 0);
    }

    private ObjectChange objectSetting() {
        return switch (random.nextInt(4)) {
            case 0 ->
                new ObjectChange.Label(
                        key(path(existing())), pick(List.of(ObjectAcl.values())).asHeaders());
            case 1 -> new ObjectChange.Label(key(path(existing())), Map.of(ObjectInfo.TAGS, "a=b"));
            case 2 -> new ObjectChange.Expire(key(path(existing())), 1, 1, 0);
            default ->
                new ObjectChange.Configure(
                        path(existing()),
                        pick(List.of(ObjectSetting.Kind.values())),
                        random.nextBoolean() ? null : new ObjectSetting.Value(new byte[0], List.of("*"), List.of("*")));
        };
    }

    private ObjectChange objectChange() {
        if (random.nextInt(5) == 0) {
            return objectSetting();
        }
        ObjectKey key = key(path(pick(List.of(existing(), free(), free() + "/n0"))));
        return switch (random.nextInt(8)) {
            case 0, 1 ->
                new ObjectChange.Put(
                        key, new byte[random.nextInt(2)], null, List.of(), ObjectInfo.NONE, ObjectMatch.NONE);
            case 2, 3 -> new ObjectChange.Copy(key, key(anywhere()), ObjectMatch.NONE, null, ObjectMatch.NONE);
            case 4 -> new ObjectChange.Begin(key, "0".repeat(32), Map.of());
            case 5 ->
                random.nextBoolean()
                        ? new ObjectChange.Abort(path(existing()))
                        : new ObjectChange.DeleteBucket(path(existing()));
            default -> new ObjectChange.Delete(key(path(existing())), ObjectMatch.NONE);
        };
    }

    private Command posix() {
        List<Lease> leases = ((Reply.Leases) ask(new Query.GetLeases(0))).leases();
        if (leases.isEmpty()) {
            return new Command.Lease(new LeaseChange.Acquire("client"));
        }
        Anchor.Handle handle = new Anchor.Handle(pick(leases).id(), random.nextInt(2));
        List<Stat> files =
                entries.stream().filter(entry -> entry.type() == EntryType.FILE).toList();
        Stat some = pick(files.isEmpty() ? entries : files);
        FilePath file = some.path()
                .with(
                        random.nextInt(3) == 0
                                ? handle
                                : new Anchor.Inode(some.path().names().size(), some.inode()));
        return switch (random.nextInt(13)) {
            case 0, 1, 2 -> new Command.Link(file, path(free()));
            case 12 -> new Command.Copy(anywhere(), true, some.path().with(handle), false);
            case 10 ->
                new Command.Lease(new LeaseChange.Open(
                        handle, some.path().parent(), LeaseChange.Access.TEMPORARY, null, false, false));
            case 11 -> new Command.Link(some.path().with(handle), path(free()));
            case 3, 4 -> Tester.write(file, random.nextInt(200_000), new Command.Data.Bytes(new byte[9]));
            case 5 -> Tester.create(free(), pick(List.of(EntryType.FIFO, EntryType.BLOCK_DEVICE)), Attributes.NONE);
            case 6 -> new Command.Lease(new LeaseChange.Close(handle));
            case 7 ->
                new Command.Lease(
                        handle.id() % 2 == 0 ? new LeaseChange.Renew(handle.lease()) : new LeaseChange.Recover(file));
            default ->
                new Command.Lease(new LeaseChange.Open(
                        handle,
                        file,
                        handle.id() % 2 == 0 ? LeaseChange.Access.WRITE : LeaseChange.Access.SOLE_WRITE,
                        Attributes.NONE,
                        false,
                        random.nextBoolean()));
        };
    }

    private Command recovery(String kept) {
        FilePath snapshot = pick(snapshots);
        FilePath from = random.nextBoolean() ? snapshot : pick(below(snapshot)).path();
        return random.nextBoolean()
                ? back(snapshot.parent().parent().toString(), snapshot.name().toString(), kept)
                : new Command.Snapshot(
                        SnapshotChange.Restore.of(from, random.nextBoolean() ? null : path(free()), Name.of(kept)));
    }

    private Command lock() {
        String token = "t" + random.nextInt(3);
        FilePath some = path(existing());
        return switch (random.nextInt(4)) {
            case 0 -> new Command.RefreshLock(some, token, 5_000);
            case 1 -> new Command.Unlock(some, token);
            case 2 -> new Guard(List.of(token), List.of()).around(deleteAll(existing()));
            default -> new Command.Lock(some, token, random.nextBoolean(), random.nextBoolean(), new byte[0], 5_000);
        };
    }

    private static Command account(AccountChange change) {
        return new Command.Account(change);
    }

    private AccountChange accountChange() {
        return switch (random.nextInt(6)) {
            case 0 ->
                new AccountChange.PutUser(
                        "bob",
                        random.nextBoolean(),
                        pick(List.of(List.of(), List.of("dev", "ops"))),
                        new byte[1],
                        isNewest() ? pick(List.of(List.of("*"), List.of("@dev"), List.<String>of())) : null);
            case 1 -> new AccountChange.DeleteUser("bob");
            case 2 -> {
                List<Token> tokens = ((Reply.Accounts) ask(new Query.Account(new AccountQuery.Visible()))).tokens();
                yield new AccountChange.RevokeToken(
                        tokens.isEmpty() ? 1 : pick(tokens).number());
            }
            default ->
                new AccountChange.CreateToken(
                        new byte[32],
                        path(existing()),
                        false,
                        20_000L * random.nextInt(3),
                        "",
                        isNewest() && random.nextBoolean());
        };
    }

    private Operation read() {
        return pick(List.of(
                new Query.GetStat(anywhere(), true, false),
                new Query.GetPage(anywhere(), 5, null, null),
                new Query.GetContent(anywhere())));
    }

    private Query query() {
        FilePath snapshot = snapshots.isEmpty() ? path("/.snapshot/none") : pick(snapshots);
        FilePath directory = snapshot.parent().parent();
        return switch (random.nextInt(14)) {
            case 12 -> new Query.Find(anywhere(), Search.ALL, 1 + random.nextInt(50), null);
            case 13 ->
                pick(List.of(
                        new Query.GetDirectoryUsage(anywhere()),
                        new Query.GetSubdirectoryUsage(anywhere(), null),
                        new Query.GetOwnerUsage(true, null, null),
                        new Query.GetQuotas(null),
                        new Query.CheckQuota(anywhere(), 500_000)));
            case 11 ->
                new Query.OnObjects(pick(List.of(
                        new ObjectQuery.Get(key(anywhere()), true),
                        new ObjectQuery.Keys(
                                anywhere(),
                                "",
                                random.nextBoolean(),
                                "",
                                20,
                                pick(List.of(ObjectQuery.Selection.values()))),
                        new ObjectQuery.Bucket(anywhere(), ObjectQuery.Bucket.Use.WRITE),
                        new ObjectQuery.Uploads(anywhere(), "n1/", "", "", 5))));
            case 0 -> new Query.GetLocks(anywhere());
            case 1 -> new Query.GetDifferences(directory, snapshot.name(), null, 1 + random.nextInt(20), null);
            case 2 -> new Query.GetSnapshotCost(directory, snapshot.name());
            case 3 -> new Query.GetChanges(path(existing()), Math.max(0, tester.namespace.revision() - 5));
            case 4 -> new Query.CheckAccess(anywhere(), random.nextInt(8));
            case 5 ->
                pick(List.of(
                        new Query.GetTrash(0), new Query.GetUsage(), new Query.Account(new AccountQuery.Visible())));
            case 6 -> new Query.GetSnapshots(anywhere());
            case 7, 8 -> new Query.At(Math.max(1, tester.namespace.revision() - random.nextInt(12)), (Query) read());
            default -> (Query) read();
        };
    }
}
