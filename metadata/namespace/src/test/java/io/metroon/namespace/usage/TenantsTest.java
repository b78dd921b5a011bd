package io.metroon.namespace.usage;

import static io.metroon.namespace.machine.Tester.change;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.emptyTrash;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.quota;
import static io.metroon.namespace.machine.Tester.rename;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.machine.Tester.truncate;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Inode;
import io.metroon.namespace.version.History;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a superuser's token for a directory can store, and whom it can stop. */
class TenantsTest {
    private static final Caller ROOT = new Caller("root", List.of());
    private static final int QUOTA = 20_000;

    private Tester tester = cluster(FeatureLevel.NEWEST);

    private static Tester cluster(int level) {
        // A restore of more than two entries is large.
        return cluster(level, new Limits(64 << 10, 64 << 10, 32, 5, 2, 100, 86_400_000));
    }

    private static Tester cluster(int level, Limits limits) {
        Tester tester = new Tester(NamespaceStore.inMemory(), limits, level);
        tester.must(directory("/v"), directory("/v/a"), directory("/v/b"), directory("/w"));
        tester.run(quota("/v/a", 1_000, QUOTA));
        tester.run(new Command.Account(new AccountChange.PutUser("root", true, List.of(), new byte[1])));
        return tester;
    }

    private Reply must(Caller caller, Command command) {
        Reply reply = tester.run(new Command.As(caller, command));
        assertThat(reply).isNotInstanceOf(Refusal.class);
        return reply;
    }

    private boolean may(Caller caller, Command command) {
        return !(tester.run(new Command.As(caller, command)) instanceof Refusal);
    }

    private Caller token(Caller maker, String directory) {
        must(maker, new Command.Account(new AccountChange.CreateToken(new byte[32], path(directory), false, 0, "")));
        return new Caller("root", List.of(), 0, tester.namespace.revision());
    }

    private long lease(Caller caller) {
        return ((Reply.Leases) must(caller, new Command.Lease(new LeaseChange.Acquire(""))))
                .leases()
                .get(0)
                .id();
    }

    private static Command revoke(Caller token) {
        return new Command.Account(new AccountChange.RevokeToken(token.credential()));
    }

    private static Command end(long lease) {
        return new Command.Lease(new LeaseChange.End(lease));
    }

    /** Sets an attribute whose row has so many bytes beyond the free ones. */
    private static Command note(FilePath file, int charged) {
        int framing = Inode.encodeXattrs(new TreeMap<>(Map.of("user.n", new byte[0]))).length;
        Attributes.Setting value = new Attributes.Setting(new byte[1_024 - framing + charged]);
        Command.SetAttributes set =
                change("/", new Attributes(null, null, null, null, null, null, Map.of("user.n", value), null));
        return new Command.SetAttributes(file, set.follow(), false, set.attributes(), set.condition());
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 14})
    void aToken_endsWhatItHasMadeAndWhatIsBelow_fromLevel14On(int level) {
        tester = cluster(level);
        Caller driver = token(ROOT, "/v");
        Caller below = token(ROOT, "/v/a");
        for (Caller other : List.of(token(ROOT, "/"), token(ROOT, "/w"), token(ROOT, "/v/b"), driver)) {
            assertThat(may(below, end(lease(other)))).isFalse();
            assertThat(may(below, revoke(other))).isFalse();
        }
        assertThat(may(token(driver, "/v"), revoke(driver))).isFalse();
        assertThat(List.of(
                        may(driver, end(lease(below))),
                        may(driver, revoke(below)),
                        may(driver, revoke(token(ROOT, "/v"))),
                        may(token(token(ROOT, "/"), "/v"), revoke(token(driver, "/v"))),
                        may(driver, revoke(token(driver, "/v")))))
                .containsOnly(level == 14);
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 14})
    void largeAttributes_fillTheQuota_fromLevel14On(int level) {
        tester = cluster(level);
        must(ROOT, file("/v/a/f"));
        assertThat(may(token(ROOT, "/v/a"), note(path("/v/a/f"), QUOTA + 1))).isEqualTo(level == 13);
    }

    @Test
    void largeAttributes_fillTheNearestQuotaAboveTheToken() {
        must(ROOT, directory("/v/a/d"));
        assertThat(may(token(ROOT, "/v/a/d"), note(path("/v/a/d"), QUOTA + 1))).isFalse();
    }

    @Test
    void attributesThatAnotherHasPaidFor_growAtTheTenantsCost() throws IOException {
        must(ROOT, quota("/v", 1_000, 10 * QUOTA));
        must(ROOT, file("/v/a/f"));
        must(token(ROOT, "/v"), note(path("/v/a/f"), 1));
        Caller tenant = token(ROOT, "/v/a");
        assertThat(may(tenant, note(path("/v/a/f"), QUOTA + 1))).isFalse();
        must(tenant, note(path("/v/a/f"), QUOTA));
        tester.load(tester.snapshot());
        must(tenant, delete("/v/a/f"));
        assertThat(tester.bytesIn(Table.HIDDEN_USAGE)).isZero();
    }

    private FilePath open(Caller caller, String name, LeaseChange.Access access) {
        Anchor.Handle handle = new Anchor.Handle(lease(caller), 1);
        must(
                caller,
                new Command.Lease(new LeaseChange.Open(handle, path(name), access, Attributes.NONE, false, false)));
        return path(name).with(handle);
    }

    /** Opens or creates a file, and gives it a size. */
    private FilePath open(Caller caller, String name, long size) {
        FilePath open = open(caller, name, LeaseChange.Access.READ_WRITE);
        must(caller, truncate(open, size));
        return open;
    }

    private void exceeds(Caller caller, Command... commands) {
        Command command = commands.length == 1 ? commands[0] : new Command.Transaction(List.of(commands));
        assertThat(tester.refused(new Command.As(caller, command)).code()).isEqualTo(ErrorCode.EDQUOT);
    }

    @Test
    void anOpenFile_isDeletedInAFullVolumeWithVersions_andStaysCharged() {
        must(ROOT, History.on("/v/a"));
        Caller tenant = token(ROOT, "/v/a");
        open(tenant, "/v/a/f", QUOTA);
        must(ROOT, quota("/v/a", 1, QUOTA));
        must(tenant, delete("/v/a/f"));

        must(ROOT, quota("/v/a", 1_000, 2 * QUOTA + 1));
        exceeds(tenant, content("/v/a/g", "12"));
        must(tenant, content("/v/a/g", "1"));
    }

    @Test
    void anOpenFile_isDeletedAlthoughItsAttributesAreChargedToAFullVolumeElsewhere() {
        Caller tenant = token(ROOT, "/v/a");
        must(tenant, note(open(tenant, "/v/a/f", QUOTA - 1), 1));
        must(ROOT, rename("/v/a/f", "/w/f", Command.RenameMode.REPLACE));
        open(tenant, "/v/a/g", QUOTA - 1);
        must(ROOT, delete("/w/f"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletingAnOpenFile_makesNoRoomInItsTransaction(boolean versions) {
        tester = cluster(FeatureLevel.NEWEST, Limits.DEFAULT);
        if (versions) {
            must(ROOT, History.on("/v/a"));
        }
        Caller tenant = token(ROOT, "/v/a");
        FilePath small = open(tenant, "/v/a/small", 0);
        FilePath full = open(tenant, "/v/a/full", QUOTA);
        exceeds(tenant, truncate(small, 1), delete("/v/a/small"));
        exceeds(tenant, delete("/v/a/full"), truncate(small, 1));
        exceeds(tenant, delete("/v/a/full"), truncate(full, QUOTA + 1));
        if (versions) {
            exceeds(tenant, delete("/v/a/full"), truncate(full, 0), truncate(small, 1));
        }
    }

    @Test
    void attributesThatWereNeverCharged_shrinkForFree_andCountOnceTheyGrow() {
        Caller tenant = token(ROOT, "/v/a");
        FilePath file = open(tenant, "/v/a/f", QUOTA);
        must(ROOT, note(file.with(null), 2_000));
        must(tenant, note(file, 1_000));
        assertThat(tester.bytesIn(Table.HIDDEN_USAGE)).isZero();

        must(tenant, truncate(file, QUOTA - 1_000));
        exceeds(tenant, note(file, 1_001));
    }

    @Test
    void anOpenFileWithAttributesThatWereNeverCharged_isDeletedInAFullVolume() {
        Caller tenant = token(ROOT, "/v/a");
        open(tenant, "/v/a/f", QUOTA);
        must(ROOT, note(path("/v/a/f"), 2_000));
        must(tenant, delete("/v/a/f"));
    }

    @Test
    void aNamelessFileThatWasNeverCharged_shrinksInAFullVolume() {
        Caller tenant = token(ROOT, "/v/a");
        FilePath file = open(tenant, "/v/a/f", QUOTA);
        must(ROOT, delete("/v/a/f"));
        open(tenant, "/v/a/g", QUOTA);
        must(tenant, truncate(file, 10));
        exceeds(tenant, truncate(file, 11));
    }

    @Test
    void whatAPendingRestoreWrites_isNotChargedToTheTenantWhoPasses() {
        for (String name : List.of("/v/a/f", "/v/a/g", "/v/a/h")) {
            must(ROOT, file(name));
            must(ROOT, note(path(name), QUOTA + 1));
        }
        must(ROOT, take("/v", "s"));
        List.of("/v/a/f", "/v/a/g", "/v/a/h").forEach(name -> must(ROOT, delete(name)));
        Caller tenant = token(ROOT, "/v/a");
        must(ROOT, RollbackTest.back("/v", "s", "before"));
        assertThat(tester.namespace.isRestoring()).isTrue();

        must(tenant, Tester.chmod("/v/a/f", 0600));
        must(tenant, note(path("/v/a/g"), QUOTA));
        assertThat(tester.bytesIn(Table.HIDDEN_USAGE)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {QUOTA / 2, QUOTA})
    void anOpenFileThatARecursiveDeleteFreesAtOnce_isCharged(int bytes) {
        must(ROOT, History.on("/v/a"));
        must(ROOT, directory("/v/a/d"));
        Caller tenant = token(ROOT, "/v/a");
        open(tenant, "/v/a/d/f", bytes);
        must(tenant, deleteAll("/v/a/d"));
        exceeds(tenant, content("/v/a/g", "1"));
    }

    @Test
    void aRefusedItemOfABatch_chargesNothingToTheNext() {
        for (String top : List.of("/v/a/one", "/v/a/two")) {
            must(ROOT, directory(top));
            must(ROOT, History.on(top));
        }
        must(ROOT, directory("/v/a/two/d"));
        must(ROOT, note(path("/v/a/two/d"), QUOTA + 1));
        // The rename is refused only after it has removed its target.
        Command batch = new Command.Batch(List.of(
                new Command.Keyed(rename("/v/a/one", "/v/a/two/d", Command.RenameMode.REPLACE), null),
                new Command.Keyed(file("/v/a/f"), null)));

        assertThat(((Reply.Results) must(token(ROOT, "/v/a"), batch)).items())
                .extracting(item -> item.reply() instanceof Refusal refusal ? refusal.code() : null)
                .containsExactly(ErrorCode.EBUSY, null);
    }

    private long room(Caller caller, FilePath open) {
        Query room = new Query.GetRoom((Anchor.Handle) Objects.requireNonNull(open.anchor()));
        return ((Reply.Counted) tester.ask(new Query.As(caller, room))).usage().bytes();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 12})
    void nearerQuotas_hideNothingFromThoseAbove(int nearer) throws IOException {
        must(ROOT, quota("/v", 1_000, Quota.UNLIMITED));
        String scope = "/v/a";
        for (int depth = 0; depth < nearer; depth++) {
            scope += "/d";
            must(ROOT, directory(scope));
            must(ROOT, quota(scope, 1_000, Quota.UNLIMITED));
        }
        Caller tenant = token(ROOT, scope);
        FilePath nameless = open(tenant, scope, LeaseChange.Access.TEMPORARY);
        exceeds(tenant, truncate(nameless, QUOTA + 1));
        exceeds(tenant, note(path(scope), QUOTA + 1));
        must(tenant, truncate(nameless, QUOTA - 1));
        assertThat(room(tenant, nameless)).isOne();
        exceeds(ROOT, content("/v/a/f", "12"));

        tester.load(tester.snapshot());
        must(tenant, truncate(nameless, 0));
        must(ROOT, content("/v/a/f", "12"));
    }

    @Test
    void aTokenForAFile_paysAtTheFilesDirectory() {
        must(ROOT, file("/v/a/f"));
        Caller tenant = token(ROOT, "/v/a/f");
        exceeds(tenant, note(path("/v/a/f"), QUOTA + 1));
        must(tenant, note(path("/v/a/f"), QUOTA));
        exceeds(ROOT, content("/v/a/g", "1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v/a/d", "/v/a/d/f"})
    void aTokenForWhatIsDeleted_paysWhereItsMakerDoes(String scope) {
        must(ROOT, directory("/v/a/d"));
        must(ROOT, file("/v/a/d/f"));
        Caller made = token(token(ROOT, "/v/a"), scope);
        FilePath file = open(made, "/v/a/d/f", 0);
        must(ROOT, delete("/v/a/d/f"));
        must(ROOT, delete("/v/a/d"));
        exceeds(made, truncate(file, QUOTA + 1));
    }

    /** Opens a file of 100 bytes, whose directory then goes to the trash. */
    private FilePath openInTrash(Caller tenant) {
        must(ROOT, directory("/v/a/d"));
        must(ROOT, directory("/v/a/d/e"));
        FilePath file = open(tenant, "/v/a/d/e/f", 100);
        must(ROOT, deleteAll("/v/a/d"));
        return file;
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 14})
    void growthInTheTrash_fillsTheQuota_fromLevel14On(int level) {
        tester = cluster(level);
        Caller tenant = token(ROOT, "/v/a");
        FilePath file = openInTrash(tenant);
        assertThat(room(tenant, file)).isEqualTo(level == 13 ? Long.MAX_VALUE : QUOTA);
        assertThat(may(tenant, truncate(file, 100 + QUOTA + 1))).isEqualTo(level == 13);
    }

    @ParameterizedTest
    @ValueSource(strings = {"undeleted", "freed", "shrunk"})
    void growthInTheTrash_isChargedUntilItIs(String end) throws IOException {
        Caller tenant = token(ROOT, "/v/a");
        FilePath file = openInTrash(tenant);
        must(tenant, truncate(file, QUOTA));
        assertThat(room(tenant, file)).isEqualTo(100);
        exceeds(tenant, content("/v/a/g", "x".repeat(101)));
        tester.load(tester.snapshot());

        switch (end) {
            case "undeleted" -> must(ROOT, Tester.undelete("/v/a/d", "/v/a/d"));
            case "freed" -> must(ROOT, emptyTrash());
            default -> must(tenant, truncate(file, 0));
        }
        tester.reclaim();
        assertThat(tester.bytesIn(Table.HIDDEN_USAGE)).isZero();
    }

    @Test
    void aNamelessFileThatWasNeverCharged_hasTheRoomThatItsSizeLeaves() {
        Caller tenant = token(ROOT, "/v/a");
        FilePath file = openInTrash(tenant);
        must(ROOT, emptyTrash());
        tester.reclaim();
        assertThat(room(tenant, file)).isEqualTo(QUOTA - 100);
        exceeds(tenant, truncate(file, QUOTA + 1));
        must(tenant, truncate(file, QUOTA));
    }

    @Test
    void aFurtherNameInTheTrash_costsNothing() {
        Caller tenant = token(ROOT, "/v/a");
        FilePath file = open(tenant, "/v/a/f", 0);
        must(ROOT, directory("/v/a/d"));
        must(ROOT, Tester.hardLink("/v/a/f", "/v/a/d/f"));
        must(ROOT, deleteAll("/v/a/d"));
        must(tenant, truncate(file, QUOTA));
        assertThat(tester.bytesIn(Table.HIDDEN_USAGE)).isZero();
    }

    static LongStream seeds() {
        return Seeds.of("tenants", Effort.of(2, 50));
    }

    /** To the model, a file takes its size and its attribute until it is both deleted and closed. */
    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void aTenant_storesExactlyItsQuota_andNothingIsChargedAfterRollbackAndTrash(long seed) throws IOException {
        Random random = new Random(seed);
        Caller tenant = token(ROOT, "/v/a");
        long lease = lease(tenant);
        Map<Integer, int[]> files = new HashMap<>();
        for (int step = 0; step < 150; step++) {
            int id = 1 + random.nextInt(6);
            Anchor.Handle handle = new Anchor.Handle(lease, id);
            String name = "/v/a/" + id;
            int[] taken = files.get(id);
            int kind = random.nextInt(6);
            if (taken == null) {
                boolean nameless = kind == 0;
                must(
                        tenant,
                        new Command.Lease(new LeaseChange.Open(
                                handle,
                                path(nameless ? "/v/a" : name),
                                nameless ? LeaseChange.Access.TEMPORARY : LeaseChange.Access.READ_WRITE,
                                Attributes.NONE,
                                false,
                                false)));
                files.put(id, new int[2]);
            } else if (kind < 4) {
                int bytes = random.nextInt(QUOTA / 2);
                boolean fits =
                        files.values().stream().flatMapToInt(IntStream::of).sum() - taken[kind % 2] + bytes <= QUOTA;
                FilePath open = path(name).with(handle);
                assertThat(may(tenant, kind % 2 == 0 ? truncate(open, bytes) : note(open, bytes)))
                        .as("step %d", step)
                        .isEqualTo(fits);
                taken[kind % 2] = fits ? bytes : taken[kind % 2];
            } else {
                may(tenant, delete(name));
                if (kind == 5) {
                    must(tenant, new Command.Lease(new LeaseChange.Close(handle)));
                    files.remove(id);
                }
            }
            if (step == 75) {
                must(ROOT, take("/v", "s"));
                tester.load(tester.snapshot());
            }
        }
        // The files that a rollback removes are still open.
        must(ROOT, quota("/v/a", 1_000, 3 * QUOTA));
        for (Command command :
                List.of(RollbackTest.back("/v", "s", "before"), end(lease), deleteAll("/v/a"), emptyTrash())) {
            must(ROOT, command);
            tester.reclaim();
            tester.load(tester.snapshot());
        }
        assertThat(tester.bytesIn(Table.HIDDEN_USAGE)).isZero();
    }
}
