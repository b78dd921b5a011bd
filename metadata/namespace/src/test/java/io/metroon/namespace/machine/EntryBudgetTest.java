package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.by;
import static io.metroon.namespace.machine.Tester.chmod;
import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.deleteAll;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.emptyTrash;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.take;
import static io.metroon.namespace.restore.RestoreTest.restore;
import static io.metroon.namespace.restore.RollbackTest.back;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.restore.RollbackTest;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.Table;
import io.metroon.namespace.tree.Checks;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What one log entry reads and writes, and how that grows with the job. Costs are counted in rows, so they don't depend on the machine. */
@Tag("full")
@Tag("budgets")
class EntryBudgetTest {
    private static final String LARGE = "x".repeat(64 << 10);

    private Tester tester = new Tester();

    private static Command batch(int count, IntFunction<Operation> operation) {
        return new Command.Batch(IntStream.range(0, count)
                .mapToObj(i -> new Command.Keyed(operation.apply(i), null))
                .toList());
    }

    private void create(int count, IntFunction<Command> command) {
        IntStream.range(0, count).mapToObj(command).forEach(tester::run);
    }

    private Budget costOf(Command command) {
        assertThat(tester.run(command)).isNotInstanceOf(Refusal.class);
        return tester.namespace.spent();
    }

    /** The cost of a job at ten times the size, as a multiple. */
    private double growth(int size, IntToLongFunction cost) {
        tester = new Tester();
        long usual = cost.applyAsLong(size);
        tester = new Tester();
        return (double) cost.applyAsLong(10 * size) / usual;
    }

    /** The rows that a restore reads, with its steps. */
    private long rowsOfRestore(Command restore) {
        long rows = costOf(restore).rows();
        while (tester.namespace.isRestoring()) {
            rows += costOf(new Command.Reclaim(200)).rows();
        }
        return rows;
    }

    @Test
    void aBatch_endsWhenItsCopiesForASnapshotHaveUsedUpTheBudget() {
        create(200, i -> content("/" + i, LARGE));
        tester.must(take("/", "s"));

        List<Reply.Result> results =
                ((Reply.Results) tester.run(batch(200, i -> (Operation) chmod("/" + i, 0600)))).items();

        assertThat(tester.namespace.spent().bytes())
                .isBetween(Budget.STEP.bytes(), Budget.STEP.bytes() + 2L * LARGE.length());
        int done = results.size() - 1;
        assertThat(SplitBatch.isPostponed(results.get(done))).isTrue();
        assertThat(tester.stat("/" + (done - 1)).mode()).isEqualTo(0600);
        assertThat(tester.stat("/" + done).mode()).isEqualTo(0644);
    }

    @Test
    void aBatch_endsWhenItsReadsHaveUsedUpTheBudget() {
        tester.must(directory("/d"), take("/d", "s"));
        create(2_000, i -> file("/d/" + i));

        Reply reply = tester.run(batch(999, i -> new Query.GetPage(path("/d/.snapshot/s"), 10, null, null)));

        assertThat(((Reply.Results) reply).items()).hasSizeLessThan(60);
        assertThat(tester.namespace.spent().rows()).isLessThan(2 * Budget.STEP.rows());
    }

    @Test
    void theLargestTransaction_atTheGreatestDepth_isWithinTheBudget() {
        String deep = "/a".repeat(FilePath.DEPTH_MAX - 1);
        create(FilePath.DEPTH_MAX - 1, i -> directory("/a".repeat(i + 1)));

        assertThat(costOf(new Command.Transaction(IntStream.range(0, 1_000)
                                .<Command>mapToObj(i -> file(deep + "/" + i))
                                .toList()))
                        .rows())
                .isLessThan(Budget.COMMAND.rows());
        assertThat(costOf(new Command.Transaction(IntStream.range(0, 1_000)
                                .<Command>mapToObj(i -> new Command.Rename(
                                        path(deep + "/" + i),
                                        path(deep + "/to" + i),
                                        Command.RenameMode.NOREPLACE,
                                        null,
                                        null))
                                .toList()))
                        .rows())
                .isLessThan(Budget.COMMAND.rows());
    }

    @Test
    void aTransactionAboveTheBudget_isRefusedWhole() {
        Attributes heavy = new Attributes(
                null, null, null, null, null, null, Map.of("user.a", new Attributes.Setting(new byte[60_000])), null);
        create(700, i -> new Command.PutContent(path("/" + i), Tester.bytes(LARGE), heavy, Condition.NONE));
        tester.must(take("/", "s"));
        List<Command> deletes =
                IntStream.range(0, 700).<Command>mapToObj(i -> delete("/" + i)).toList();

        assertThat(tester.refused(new Command.Transaction(deletes)).code()).isEqualTo(ErrorCode.E2BIG);
        tester.must(new Command.Transaction(deletes.subList(0, 100)));
    }

    @Test
    void aStepThatFreesASnapshot_staysWithinTheBudget() {
        create(300, i -> content("/" + i, LARGE));
        tester.must(take("/", "older"), take("/", "newer"));
        create(300, i -> delete("/" + i));
        tester.must(new Command.Snapshot(new SnapshotChange.Delete(FilePath.ROOT, Name.of("newer"))));

        assertThat(costOf(new Command.Reclaim(1_000)).bytes()).isLessThan(Budget.STEP.bytes() + 2L * LARGE.length());
        tester.reclaim();
        assertThat(tester.read("/.snapshot/older/99")).isEqualTo(LARGE);
    }

    @Test
    void removingADirectory_costsTheSameBesideManySnapshots() {
        assertThat(growth(20, homes -> {
                    create(homes, i -> directory("/home" + i));
                    create(homes, i -> take("/home" + i, "s"));
                    tester.must(directory("/tmp"));
                    return costOf(delete("/tmp")).rows();
                }))
                .isEqualTo(1);
    }

    @Test
    void aRollbackOfNewNames_growsWithTheirNumber() {
        assertThat(growth(1_500, names -> {
                    tester.must(directory("/d"), take("/d", "s"));
                    create(names, i -> file("/d/" + i));
                    return rowsOfRestore(back("/d", "s", "undo"));
                }))
                .isLessThan(12);
    }

    @Test
    void restoresOfADeepChain_growWithItsDepth() {
        IntConsumer chain = depth -> {
            create(depth, i -> directory("/d".repeat(i + 1)));
            tester.must(take("/", "s"));
        };
        assertThat(growth(45, depth -> {
                    chain.accept(depth);
                    return rowsOfRestore(restore("/.snapshot/s/d", "/copy"));
                }))
                .isLessThan(12);
        assertThat(growth(45, depth -> {
                    chain.accept(depth);
                    create(depth, i -> chmod("/d".repeat(i + 1), 0700));
                    return rowsOfRestore(back("/", "s", "undo"));
                }))
                .isLessThan(12);
    }

    @Test
    void aDiffOfADeepChain_growsWithItsDepth() {
        assertThat(growth(45, depth -> {
                    create(depth, i -> directory("/d".repeat(i + 1)));
                    tester.must(take("/", "s"));
                    create(depth, i -> chmod("/d".repeat(i + 1), 0700));
                    return ReadCostTest.lookups(
                            tester, new Query.GetDifferences(FilePath.ROOT, Name.of("s"), null, 10_000, null));
                }))
                .isLessThan(12);
    }

    @Test
    void oneUserOrToken_costsTheSameBesideMany() {
        assertThat(growth(20, users -> {
                    tester.run(addUser("root"));
                    create(users, i -> addUser("u" + i));
                    create(users, i -> addToken("u" + i));
                    return costOf(addUser("ada")).rows()
                            + costOf(addToken("ada")).rows()
                            + costOf(by(
                                            "ada",
                                            new Command.Account(
                                                    new AccountChange.RevokeToken(tester.namespace.revision()))))
                                    .rows()
                            + costOf(by("root", new Command.Account(new AccountChange.DeleteUser("u1"))))
                                    .rows();
                }))
                .isEqualTo(1);
    }

    private static Command addUser(String name) {
        return by("root", new Command.Account(new AccountChange.PutUser(name, true, List.of("all"), new byte[1])));
    }

    private static Command addToken(String user) {
        return by(
                user,
                new Command.Account(new AccountChange.CreateToken(new byte[32], FilePath.ROOT, false, 60_000, "")));
    }

    @Test
    void aRestoreEnds_althoughTheSizesOfAllFilesPass63Bits() throws IOException {
        Attributes huge = new Attributes(null, null, null, null, null, Checks.SIZE_MAX, Map.of(), null);
        tester.must(directory("/d"));
        create(1_001, i -> file("/d/a" + i));
        create(600, i -> Tester.create("/d/z" + i, EntryType.FILE, huge));
        long bytes = tester.namespace.usage().bytes();
        tester.must(take("/d", "s"), restore("/d/.snapshot/s", "/copy"));

        tester.reclaim();

        assertThat(tester.namespace.usage().bytes()).isEqualTo(Long.MAX_VALUE);
        tester.load(tester.snapshot());
        tester.must(deleteAll("/copy"));
        tester.pass(TrashLimits.DEFAULT.keepMillis());
        assertThat(tester.namespace.usage().bytes()).isEqualTo(bytes);
    }

    @Test
    void aLargeRollback_costsItsCommandInProportionToTheLinkedNames_andNothingForOtherFiles() {
        assertThat(rowsOfRollback(1_000, 20_000)).isEqualTo(rowsOfRollback(1_000, 2_000));
        assertThat(rowsOfRollback(10_000, 2_000)).isLessThan(11 * rowsOfRollback(1_000, 2_000));
    }

    private long rowsOfRollback(int linkedFiles, int otherFiles) {
        tester = new Tester();
        tester.must(directory("/d"), directory("/d/links"), directory("/d/plain"));
        create(otherFiles, i -> Tester.file("/d/plain/" + i));
        create(linkedFiles, i -> Tester.file("/d/links/" + i));
        create(linkedFiles, i -> Tester.hardLink("/d/links/" + i, "/d/links/too" + i));
        tester.must(take("/d", "s"), Tester.deleteAll("/d/links"), Tester.deleteAll("/d/plain"));
        long rows = costOf(RollbackTest.back("/d", "s", "kept")).rows();
        assertThat(tester.stat("/d/links/too7").nlink()).isEqualTo(2);
        return rows;
    }

    @Test
    void freeingASnapshot_costsTheSameBesideManyOthers() {
        assertThat(growth(100, others -> {
                    for (int i = 0; i <= others; i++) {
                        tester.must(batch(100, name -> content("/" + name, "x")), take("/", "s" + i));
                    }
                    tester.must(new Command.Snapshot(new SnapshotChange.Delete(FilePath.ROOT, Name.of("s50"))));
                    long rows = costOf(new Command.Reclaim(200)).rows();
                    assertThat(tester.hasReclaimable()).isFalse();
                    return rows;
                }))
                .isEqualTo(1);
    }

    @Test
    void aStepFreesSomething_evenIfItsNamesAloneExceedTheBudget() {
        tester.must(directory("/d"));
        create(7_000, i -> Tester.link("/d/" + i, "x".repeat(4_000)));
        tester.must(deleteAll("/d"), emptyTrash(), new Command.Reclaim(10_000));

        assertThat(tester.namespace.usage().entries()).isLessThan(7_000);
    }

    @Test
    void largeStoredReplies_expireWithinTheBudget() {
        tester.must(content("/f", LARGE));
        for (int i = 0; i < 20; i++) {
            tester.apply(batch(40, item -> new Query.GetContent(path("/f"))), Tester.key("k" + i));
        }
        tester.stampMillis += Limits.DEFAULT.idempotencyKeyLifeMillis() + 1;

        tester.must(new Command.Reclaim(200));
        assertThat(tester.keys()).isBetween(1L, 19L);
        tester.reclaim();
        assertThat(tester.keys()).isZero();
    }

    @Test
    void leasesThatExpireTogether_endInBoundedSteps() {
        create(2_000, i -> new Command.Lease(new LeaseChange.Acquire("")));
        int steps = 0;
        for (long millis : List.of(Lease.LIFE_MILLIS, Lease.GRACE_MILLIS)) {
            for (tester.stampMillis += millis + 1; tester.hasReclaimable(); steps++) {
                assertThat(costOf(new Command.Reclaim(200)).rows()).isLessThan(5_000);
            }
        }

        assertThat(steps).isLessThan(40);
        assertThat(tester.bytesIn(Table.LEASE)).isZero();
    }
}
