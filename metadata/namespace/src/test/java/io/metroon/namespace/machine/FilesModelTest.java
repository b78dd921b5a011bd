package io.metroon.namespace.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Usage;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Links, writes in place, handles and locks at random, with snapshots, small and large restores, the trash, the feed and diffs, against
 * {@link ModelFiles}. To repeat one seed: {@code -Dnamespace.seed=N}; for more seeds: {@code -Dnamespace.seeds=N}.
 */
@Tag(Effort.SCALED)
class FilesModelTest {
    private static final int STEPS = 500;
    private static final List<String> KINDS = List.of("Link", "Write", "Open", "Lock", "Delete");
    private static final int QUOTA_ENTRIES = 22;
    private static final int QUOTA_BYTES = 600;

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(1, 6));
    }

    /** In the last two, a large restore removes entries before it adds others. */
    static LongStream quotaSeeds() {
        return LongStream.concat(seeds(), LongStream.of(289, 741));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everythingReadsAsInTheModel_andNothingIsLeftInTheEnd(long seed) throws IOException {
        Random random = new Random(seed);
        Tester tester = new Tester(new NamespaceStore(new MemoryRunFiles(), Runnable::run, 20_000), ModelFiles.LIMITS)
                .preparing();
        Tester replica = new Tester(ModelFiles.LIMITS);
        ModelFiles model = new ModelFiles(tester);
        RandomFiles commands = new RandomFiles(random, model);
        for (int step = 0; step < STEPS || !model.successes().keySet().containsAll(KINDS); step++) {
            assertThat(step).as("steps for %s", model.successes()).isLessThan(20 * STEPS);
            tester.stampMillis += random.nextInt(1_500);
            Command command = commands.next(tester.stampMillis);
            boolean reloaded = random.nextInt(5) == 0;
            if (reloaded) {
                replica.load(tester.snapshot());
                replica.stampMillis = tester.stampMillis;
                replica.run(command);
            }
            model.follow(command, tester.run(command));
            assertThat(!reloaded || replica.namespace.digest().equals(tester.namespace.digest()))
                    .as("%s", command)
                    .isTrue();
            while (step % 100 == 99 && tester.hasReclaimable()) {
                model.follow(new Command.Reclaim(20), tester.run(new Command.Reclaim(20)));
            }
        }

        for (String snapshot : model.snapshots.keySet()) {
            FilePath path = Tester.path(snapshot);
            tester.must(
                    new Command.Snapshot(new SnapshotChange.Delete(path.parent().parent(), path.name())));
        }
        tester.must(Tester.deleteAll("/a"), Tester.deleteAll("/b"), Tester.emptyTrash());
        for (int times = 0; times < 5; times++) {
            tester.pass(Lease.LAPSED_MILLIS);
        }
        tester.pass(Chunk.LIFE_MILLIS_MAX);
        while (tester.bytesIn(Table.SPACE) > 0) {
            assertThat(tester.collect()).isNotEmpty();
        }
        assertThat(tester.namespace.usage()).isEqualTo(Usage.ROOT_ONLY);
        assertThat(Stream.of(Table.values()).filter(table -> table.replicated() && tester.bytesIn(table) > 0))
                .isSubsetOf(Table.INODE, Table.PREIMAGE_SUM, Table.COUNTER);
        replica.load(tester.snapshot());
    }

    /** Among all commands, locks and waits are too few to form circles. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("full")
    void aWait_isRefusedExactlyIfItClosesACircle(long seed) throws IOException {
        Random random = new Random(seed);
        Tester tester = new Tester(ModelFiles.LIMITS);
        ModelFiles model = new ModelFiles(tester);
        RandomFiles commands = new RandomFiles(random, model);
        for (int step = 0; model.successes().getOrDefault("deadlock", 0) < 10; step++) {
            assertThat(step).as("steps for %s", model.successes()).isLessThan(100 * STEPS);
            tester.stampMillis += random.nextInt(300);
            Command command = model.handles.size() < 2 || random.nextInt(8) == 0
                    ? commands.next(tester.stampMillis)
                    : new Command.Lease(commands.lockChange(random.nextBoolean()));
            model.follow(command, tester.run(command));
        }
        new Tester(ModelFiles.LIMITS).load(tester.snapshot());
    }

    @ParameterizedTest
    @Tag("full")
    @MethodSource("quotaSeeds")
    void aQuota_isNeverExceeded_andRefusesOnlyWhatWouldExceedIt(long seed) throws IOException {
        Random random = new Random(seed);
        Tester tester = new Tester(ModelFiles.LIMITS);
        Tester unlimited = new Tester(ModelFiles.LIMITS);
        ModelFiles model = new ModelFiles(tester);
        // Further draws would take the kept seeds elsewhere.
        RandomFiles commands = new RandomFiles(random, model, false);
        Command limit = Tester.quota("/", QUOTA_ENTRIES, QUOTA_BYTES);
        model.follow(limit, tester.run(limit));
        int refused = 0;
        for (int step = 0; step < STEPS || refused == 0; step++) {
            Command command = commands.next(tester.stampMillis);
            Reply reply = tester.run(command);
            if (reply instanceof Refusal refusal && refusal.code() == ErrorCode.EDQUOT) {
                refused++;
                unlimited.load(tester.snapshot());
                unlimited.stampMillis = tester.stampMillis;
                unlimited.must(Tester.quota("/", Quota.UNLIMITED, Quota.UNLIMITED), command);
                // What a large restore will free is not free until it is written.
                assertThat(unlimited.namespace.isRestoring() || !fits(unlimited))
                        .as("%s: %s", command, reply)
                        .isTrue();
            } else {
                model.follow(command, reply);
                assertThat(tester.namespace.isRestoring() || fits(tester))
                        .as("%s", command)
                        .isTrue();
            }
        }
        assertThat(fitsInTheEnd(tester)).isTrue();
    }

    private static boolean fitsInTheEnd(Tester tester) {
        while (tester.namespace.isRestoring()) {
            tester.must(new Command.Reclaim(20));
        }
        return fits(tester);
    }

    private static boolean fits(Tester tester) {
        Usage usage = tester.usage("/").standings().get(0).usage();
        return usage.entries() <= QUOTA_ENTRIES && usage.bytes() <= QUOTA_BYTES;
    }
}
