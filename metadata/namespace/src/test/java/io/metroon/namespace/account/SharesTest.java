package io.metroon.namespace.account;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delegate;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.hardLink;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.quota;
import static io.metroon.namespace.machine.Tester.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.restore.RestoreTest;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Rows;
import io.metroon.namespace.store.StateHeader;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Checks;
import io.metroon.namespace.tree.Overlay;
import io.metroon.namespace.tree.Tree;
import io.metroon.namespace.version.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A greedy user takes all that the cluster gives, and another still gets some. */
class SharesTest {
    private static final int RELEASED = Feature.QUOTAS.level();
    private static final Path PAGE = Path.of("../../docs/operations/shared-limits.md");

    /** A restore of more than two entries is large. */
    private static final Limits LIMITS = new Limits(64 << 10, 400, 32, 5, 2, 100, 86_400_000);

    private Tester tester = cluster(FeatureLevel.NEWEST);
    private int names;

    private static Tester cluster(int level) {
        Tester tester = new Tester(NamespaceStore.inMemory(), LIMITS, level);
        tester.must(chmod("/", 0777), file("/f"));
        for (String user : List.of("ada", "bob")) {
            tester.must(by(user, directory("/" + user)));
        }
        return tester;
    }

    private Reply must(Command command) {
        Reply reply = tester.run(command);
        assertThat(reply).isNotInstanceOf(Refusal.class);
        return reply;
    }

    /** Returns how many commands were granted before the first refusal. */
    private int untilRefused(ErrorCode code, IntFunction<Command> next) {
        for (int granted = 0; granted <= 10_000; granted++) {
            if (tester.run(next.apply(granted)) instanceof Refusal refusal) {
                assertThat(refusal.code()).as(refusal.detail()).isEqualTo(code);
                return granted;
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private String newDirectory(String user) {
        String path = "/" + user + "/" + names++;
        must(by(user, directory(path)));
        return path;
    }

    private static Command schedule(String directory, long everyMillis) {
        return new Command.Snapshot(new SnapshotChange.Schedule(path(directory), Name.of("m"), everyMillis, 2));
    }

    private static Command lock(String path) {
        return new Command.Lock(path(path), "t", true, true, new byte[0], 1_000);
    }

    private static Command token(String path) {
        return new Command.Account(new AccountChange.CreateToken(new byte[32], path(path), false, 0, ""));
    }

    private static Command user(String name) {
        return by("root", new Command.Account(new AccountChange.PutUser(name, true, List.of(), new byte[1])));
    }

    private static Command open(String user, Anchor.Handle handle) {
        return by(
                user,
                new Command.Lease(
                        new LeaseChange.Open(handle, path("/f"), LeaseChange.Access.READ, null, false, false)));
    }

    private long lease(String user) {
        return ((Reply.Leases) must(takeFrom(Pool.LEASES, user)))
                .leases()
                .get(0)
                .id();
    }

    /** A token of root for a directory. */
    private Caller tenant(Caller maker, String directory) {
        must(new Command.As(maker, token(directory)));
        return new Caller("root", List.of(), 0, tester.namespace.revision());
    }

    private Caller tenant(String directory) {
        return tenant(new Caller("root", List.of()), directory);
    }

    /** Prepares a command that takes from a pool. */
    private Command takeFrom(Pool pool, String user) {
        return switch (pool) {
            case LEASES -> by(user, new Command.Lease(new LeaseChange.Acquire("")));
            case HANDLES -> {
                long lease = lease(user);
                IntStream.range(1, 100).forEach(id -> must(open(user, new Anchor.Handle(lease, id))));
                yield open(user, new Anchor.Handle(lease, 0));
            }
            case DELEGATIONS, DELEGATED_NUMBERS -> by(user, delegate(newDirectory(user)));
            case LOCKS -> by(user, lock("/" + user + "/" + names++));
            case SNAPSHOTS -> by(user, take("/" + user, "s" + names++));
            case SCHEDULES -> by(user, schedule(newDirectory(user), 60_000));
            case RESTORES, RESTORED_NUMBERS -> {
                String source = newDirectory(user);
                IntStream.range(0, 4).forEach(i -> must(by(user, file(source + "/" + i))));
                must(by(user, take(source, "s")));
                yield by(user, RestoreTest.restore(source + "/.snapshot/s", source + "-back"));
            }
            case VERSIONED -> by(user, History.on(newDirectory(user)));
            case TOKENS -> by(user, token("/"));
            case JOB_TOKENS ->
                by(
                        user,
                        new Command.Account(
                                new AccountChange.CreateToken(new byte[32], FilePath.ROOT, false, 600_000, "", true)));
            case QUOTAS -> new Command.As(tenant("/" + user), quota(newDirectory(user), 1, 1));
        };
    }

    private void addUsers() {
        Stream.of("root", "ada", "bob").map(SharesTest::user).forEach(this::must);
    }

    private long used(Pool pool) {
        return tester.namespace.state().view().number(new ShareKey.Used(pool.tag));
    }

    /** Lets the only holder have so much, without the billions of commands that some pools would take. */
    private void growHolder(Pool pool, long amount) throws IOException {
        NamespaceStore store = NamespaceStore.inMemory();
        Tester copy = new Tester(store, LIMITS, FeatureLevel.NEWEST);
        copy.load(tester.snapshot());
        StateHeader head = copy.namespace.state().head();
        Rows rows = new Rows(store);
        rows.reset(head);
        String holder = Shares.holder(rows.scan(new ShareKey.Claim(pool.tag, Table.COUNTER.keyOf()), 2)
                .next()
                .value());
        new Shares(new Tree(rows, LIMITS, () -> Overlay.NONE))
                .charge(pool, new AccountKey.OfUser("many"), holder, amount - used(pool));
        tester.load(Tester.snapshot(store.publish(
                new StateHeader(head.revision(), head.logClockMillis(), rows.counters(), rows.digest()))));
    }

    @ParameterizedTest
    @EnumSource
    void aUserWithItsShare_isRefused_andAnotherIsNot(Pool pool) throws IOException {
        addUsers();
        must(takeFrom(pool, "ada"));
        growHolder(pool, (pool.size() - pool.size() / 10) * 3 / 4);

        Refusal refusal = tester.refused(takeFrom(pool, "ada"));

        assertThat(refusal.code()).isEqualTo(pool.refusal);
        assertThat(refusal.detail()).contains(pool.noun, "kept for others");
        must(takeFrom(pool, "bob"));
    }

    @ParameterizedTest
    @Tag("full")
    @EnumSource(names = {"LEASES", "DELEGATIONS", "LOCKS", "SNAPSHOTS", "SCHEDULES"})
    void aTableThatOneUserFilledBeforeTheUpgrade_hasRoomAfterIt(Pool pool) throws IOException {
        tester = cluster(RELEASED);
        assertThat(untilRefused(pool.refusal, i -> takeFrom(pool, "ada"))).isEqualTo(pool.size());
        tester.refused(takeFrom(pool, "bob"));

        must(new Command.RaiseLevel(FeatureLevel.NEWEST));

        assertThat(untilRefused(pool.refusal, i -> takeFrom(pool, "ada"))).isEqualTo(pool.size() * 675 / 1_000);
        must(takeFrom(pool, "bob"));
        new Tester().load(tester.snapshot());
    }

    @Test
    void aHundredGreedyUsers_leaveRoom() {
        long used = 0;
        for (int user = 0; user <= 100; user++) {
            long held = 0;
            while (Pool.isFair(10_000, used + held + 1, held + 1)) {
                held++;
            }
            assertThat(held).isGreaterThanOrEqualTo(10);
            used += held;
        }
    }

    @Test
    void whatEnds_goesBackToItsPool_whoeverEndsIt() throws IOException {
        addUsers();
        List<Pool> pools =
                List.of(Pool.SNAPSHOTS, Pool.QUOTAS, Pool.LEASES, Pool.HANDLES, Pool.LOCKS, Pool.DELEGATIONS);
        pools.forEach(pool -> must(takeFrom(pool, "ada")));
        must(takeFrom(Pool.TOKENS, "ada"));
        must(takeFrom(Pool.RESTORES, "bob"));
        tester.pass(Lease.LIFE_MILLIS);
        tester.pass(Lease.GRACE_MILLIS);
        tester.pass(Lease.LAPSED_MILLIS);
        must(takeFrom(Pool.SCHEDULES, "ada"));

        Stream.of(
                        new Command.Snapshot(new SnapshotChange.Delete(path("/ada"), Name.of("s0"))),
                        deleteAll("/ada"),
                        Tester.emptyTrash(),
                        new Command.Account(new AccountChange.DeleteUser("ada")))
                .forEach(command -> must(by("root", command)));
        tester.reclaim();

        // Bob's snapshot and root's token stay.
        assertThat(Stream.of(Pool.values()).filter(pool -> used(pool) != 0))
                .containsExactly(Pool.SNAPSHOTS, Pool.TOKENS, Pool.DELEGATED_NUMBERS, Pool.RESTORED_NUMBERS);
        assertThat(List.of(used(Pool.SNAPSHOTS), used(Pool.TOKENS))).containsOnly(1L);
        new Tester().load(tester.snapshot());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void scheduledSnapshots_countForTheirUser_andStillReplaceOldOnes(boolean upgraded) throws IOException {
        tester = cluster(upgraded ? RELEASED : FeatureLevel.NEWEST);
        tester.must(by("ada", schedule("/ada", 60_000)), new Command.RaiseLevel(FeatureLevel.NEWEST));
        tester.pass(60_000);
        tester.pass(60_000);
        List<String> old = tester.names("/ada/.snapshot");
        growHolder(Pool.SNAPSHOTS, 7_000);

        tester.must(by("ada", schedule(newDirectory("ada"), 60_000)), by("bob", schedule("/bob", 60_000)));
        tester.pass(60_000);

        assertThat(tester.names("/ada/.snapshot")).hasSize(2).isNotEqualTo(old);
        assertThat(tester.exists("/ada/0/.snapshot")).isFalse();
        assertThat(tester.names("/bob/.snapshot")).hasSize(1);
    }

    private static Command alter(String name, String newName, boolean held) {
        return new Command.Snapshot(new SnapshotChange.Alter(path("/ada"), Name.of(name), Name.of(newName), held));
    }

    @Test
    void withoutRoom_aScheduleBelowItsCount_replacesItsOldestThatMayGo() throws IOException {
        tester.must(new Command.Snapshot(new SnapshotChange.Schedule(path("/ada"), Name.of("m"), 60_000, 9)));
        IntStream.range(0, 4).forEach(minute -> tester.pass(60_000));
        List<String> old = tester.names("/ada/.snapshot");
        tester.must(
                alter(old.get(0), old.get(0), true),
                new Command.Snapshot(
                        new SnapshotChange.Alter(path("/ada"), Name.of(old.get(1)), null, null, 3_600_000)));
        growHolder(Pool.SNAPSHOTS, Pool.SNAPSHOTS.size());

        tester.pass(60_000);

        assertThat(tester.names("/ada/.snapshot"))
                .containsExactly(old.get(0), old.get(1), old.get(3), "m-20231114-221820");
        assertThat(used(Pool.SNAPSHOTS)).isEqualTo(Pool.SNAPSHOTS.size());
    }

    @Test
    void anOwnerWithHerWholeShare_doesNotStopTheScheduleOfAnOperator() throws IOException {
        must(takeFrom(Pool.SNAPSHOTS, "ada"));
        growHolder(Pool.SNAPSHOTS, 6_750);
        tester.refused(takeFrom(Pool.SNAPSHOTS, "ada"));

        tester.must(new Command.Snapshot(new SnapshotChange.Schedule(path("/ada"), Name.of("m"), 60_000, 1, 600_000)));
        IntStream.range(0, 3).forEach(minute -> tester.pass(60_000));

        assertThat(tester.names("/ada/.snapshot")).hasSize(4);
    }

    /** Otherwise she could fill the pool with the snapshots of an operator's schedule, and so stop it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatAnOwnerHoldsOrRenames_countsForHer(boolean holds) throws IOException {
        must(takeFrom(Pool.SNAPSHOTS, "ada"));
        growHolder(Pool.SNAPSHOTS, 6_748);
        tester.must(schedule("/ada", 60_000));
        tester.pass(60_000);
        String first = tester.names("/ada/.snapshot").get(0);
        must(by("ada", alter(first, holds ? first : "x", holds)));
        tester.pass(60_000);
        String second = "m-20231114-221520";
        must(by("ada", alter(second, second, false)));
        must(takeFrom(Pool.SNAPSHOTS, "bob"));

        assertThat(tester.run(by("ada", alter(second, holds ? second : "y", holds))))
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.detail()).contains("ada has 6749"));
    }

    @Test
    void whileAnUpgradeIsHeld_aHoldCostsNothing() {
        tester = cluster(FeatureLevel.THIRTEENTH);
        tester.must(take("/ada", "s"), by("ada", alter("s", "s", true)));

        assertThat(tester.namespace.state().view().number(new ShareKey.Held(Pool.SNAPSHOTS.tag, "ada")))
                .isZero();
    }

    @Test
    void aReader_leavesAdvisoryLocksForOthers() {
        Anchor.Handle ada = new Anchor.Handle(lease("ada"), 1);
        Anchor.Handle bob = new Anchor.Handle(lease("bob"), 1);
        tester.must(open("ada", ada), open("bob", bob));

        untilRefused(ErrorCode.ENOLCK, owner -> by("ada", sharedLock(ada, owner)));

        must(by("bob", sharedLock(bob, 1)));
    }

    private static Command sharedLock(Anchor.Handle handle, long owner) {
        return new Command.Lease(
                new LeaseChange.Lock(handle, new RangeLock(owner, false, RangeLock.Type.SHARED, 0, 0, 1)));
    }

    @Test
    void theHandlesOfOneLease_doNotDelayTheExpiryOfAnother() {
        long ada = lease("ada");
        long bob = lease("bob");
        IntStream.range(0, 500).forEach(id -> must(open("ada", new Anchor.Handle(ada, id))));
        must(new Command.Lease(new LeaseChange.End(ada)));

        for (long millis : new long[] {Lease.LIFE_MILLIS, Lease.GRACE_MILLIS}) {
            tester.stampMillis += millis;
            must(new Command.Reclaim(10));
        }

        assertThat(tester.refused(by("bob", new Command.Lease(new LeaseChange.Renew(bob))))
                        .code())
                .isEqualTo(ErrorCode.EFENCED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sparseFiles_leaveBytesForOthers(boolean upgraded) throws IOException {
        tester = cluster(upgraded ? RELEASED : FeatureLevel.NEWEST);
        for (long size : new long[] {Checks.SIZE_MAX, 1}) {
            untilRefused(
                    ErrorCode.ENOSPC,
                    i -> by(
                            "ada",
                            Tester.create(
                                    "/ada/" + names++,
                                    EntryType.FILE,
                                    new Attributes(null, null, null, null, null, size, Map.of(), null))));
        }

        tester.must(
                new Command.RaiseLevel(FeatureLevel.NEWEST),
                by("bob", content("/bob/f", "x")),
                by("bob", hardLink("/bob/f", "/bob/g")),
                content("/f", "x"));

        assertThat(tester.refused(by("ada", content("/ada/f", "x"))).code()).isEqualTo(ErrorCode.ENOSPC);
        assertThat(tester.namespace.usage().bytes()).isPositive();
        new Tester().load(tester.snapshot());
    }

    @Test
    void aClientWithManyKeys_pushesOutOnlyItsOwn() {
        tester.apply(file("/once"), Tester.key("bobs", "bob"));
        for (int i = 0; i < 200; i++) {
            tester.stampMillis += 60_000;
            assertThat(tester.apply(content("/f", "x"), Tester.key("k" + i, "ada"))
                            .reply())
                    .isInstanceOf(Reply.Stated.class);
        }

        assertThat(tester.apply(file("/once"), Tester.key("bobs", "bob")).replayed())
                .isTrue();
    }

    @Test
    void aUserWithManyAddresses_hasOneShareOfTheKeys() {
        addUsers();
        IntStream.range(0, 200)
                .forEach(i -> tester.apply(by("ada", file("/ada/" + i)), Tester.key("k" + i, "address" + i)));

        assertThat(tester.apply(by("bob", file("/bob/f")), Tester.key("k", "address0"))
                        .reply())
                .isInstanceOf(Reply.Stated.class);
    }

    @Test
    void aTenant_leavesTokensForOthers_alsoWithNarrowerTokens() {
        addUsers();
        Caller wide = tenant("/ada");
        Caller narrow = tenant(wide, newDirectory("ada"));

        untilRefused(ErrorCode.E2BIG, i -> new Command.As(wide, token("/ada")));

        tester.refused(new Command.As(narrow, token("/ada/0")));
        must(new Command.As(tenant("/bob"), token("/bob")));
    }

    @Test
    void aTenant_liftsNeitherItsQuotaNorALockAbove() {
        addUsers();
        Caller tenant = tenant("/ada");
        must(new Command.As(tenant, quota(newDirectory("ada"), 1, 1)));
        Stream.of(quota("/ada", 9, 9), Tester.link("/ada/self", "."), lock("/"))
                .forEach(command -> must(by("root", command)));

        assertThat(Stream.of(
                                quota("/ada", 10, 10),
                                quota("/ada/self", Quota.UNLIMITED, Quota.UNLIMITED),
                                new Command.SetQuota(new Quota.Owner(false, "root"), Quota.NONE),
                                new Command.Unlock(path("/ada"), "t"),
                                new Command.RefreshLock(path("/ada"), "t", 1_000))
                        .map(command ->
                                tester.refused(new Command.As(tenant, command)).code()))
                .containsOnly(ErrorCode.EPERM);
    }

    /** The line of the page that says how users share a table. A new table doesn't compile until it has one. */
    private static String lineOf(Table table) {
        return switch (table) {
            case DENTRY, INODE, CONTENT, XATTR, LAYOUT, DETACHED, EXTENT, CHUNK, DOOMED, SHARED, PIECE, SPAN, SPACE ->
                "entries and content";
            case KEY, EXPIRY -> "idempotency keys and lanes of sessions";
            case MULTIPART, VERSION, HIDDEN_USAGE -> "entries and content";
            case UPLOAD -> "unfinished uploads";
            case META -> "sum of all sizes";
            case LOCK -> Pool.LOCKS.noun;
            case USER, ACCOUNT_INDEX -> "users";
            case TOKEN -> Pool.TOKENS.noun;
            case SNAPSHOT,
                    PREIMAGE_DIRECTORY,
                    PREIMAGE,
                    PREIMAGE_SUM,
                    NEW_NAME,
                    SNAPSHOT_BELOW,
                    PREIMAGE_NAMES,
                    PREIMAGE_INDEX,
                    PREIMAGE_VERSION -> Pool.SNAPSHOTS.noun;
            case TRASH -> "trash";
            case RETENTION -> "time of retention locks";
            case RESTORE, RESTORE_MARK -> Pool.RESTORES.noun;
            case COUNTER -> Pool.RESTORED_NUMBERS.noun;
            case NAME -> "names of one file";
            case LEASE -> Pool.LEASES.noun;
            case USAGE -> Pool.QUOTAS.noun;
        };
    }

    @Test
    void everyTableAndPool_hasItsLineInTheManual() throws IOException {
        List<String> lines = Files.readAllLines(PAGE);
        for (Table table : Table.values()) {
            assertThat(lines).anyMatch(line -> line.startsWith("| " + lineOf(table) + " |"), table.name());
        }
        for (Pool pool : Pool.values()) {
            String size =
                    pool.size() > Integer.MAX_VALUE ? "2^" + Long.numberOfTrailingZeros(pool.size()) : "" + pool.size();
            assertThat(lines)
                    .anyMatch(
                            line -> line.replace(",", "").startsWith("| " + pool.noun + " | " + size + " |")
                                    && line.contains(pool.refusal.name()),
                            pool.name());
        }
    }
}
