package io.metroon.namespace.query;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delegate;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static io.metroon.namespace.machine.Tester.path;
import static io.metroon.namespace.machine.Tester.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.machine.RandomCommands;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.run.Row;
import io.metroon.namespace.run.SortedRows;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.RunFiles;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An event loop may answer a read only if that touches no file and few rows. */
class ShortReadTest {
    private final CountedFiles files = new CountedFiles();
    private final Tester tester =
            new Tester(new NamespaceStore(files, Runnable::run, 8 << 10), Limits.DEFAULT, FeatureLevel.NEWEST);

    @Test
    void theCredentialsOfALogin_needNoOtherThread() {
        tester.run(new Command.Account(new AccountChange.PutUser(Caller.ROOT, true, List.of(), Tester.bytes("hash"))));

        assertThat(atOnce(new Query.Account(new AccountQuery.Credentials(Caller.ROOT, 0))))
                .hasValueSatisfying(found ->
                        assertThat(((Reply.Accounts) found.reply()).users()).hasSize(1));
    }

    static LongStream seeds() {
        return Seeds.of("namespace", Effort.of(2, 50));
    }

    @Tag(Effort.SCALED)
    @ParameterizedTest
    @MethodSource("seeds")
    void itGivesTheUsualAnswerOrNone_andReadsNoFile(long seed) {
        Random random = new Random(seed);
        RandomCommands commands = new RandomCommands(random);
        int answered = 0;
        int steps = 1_000;
        for (int step = 0; step < steps; step++) {
            tester.run(random.nextInt(20) == 0 ? commands.snapshot() : commands.next());
            FilePath path = commands.anywhere();
            Query query = random.nextBoolean() ? new Query.GetStat(path, true, false) : new Query.GetContent(path);
            Optional<RevisionedReply> reply = atOnce(query);
            Reply usual = tester.ask(query);
            if (reply.isPresent()) {
                answered++;
                assertThat(reply.get().reply())
                        .usingRecursiveComparison()
                        .withEqualsForType(FilePath::equals, FilePath.class)
                        .isEqualTo(usual);
            }
        }
        assertThat(answered).isBetween(1, steps - 1);
    }

    @Test
    void aRowInAFile_isAnsweredAtOnce_afterItWasReadOnce() {
        tester.must(file("/f"));
        tester.namespace.checkpoint().join();
        assertThat(atOnce(stat("/f"))).isEmpty();

        tester.ask(stat("/f"));

        assertThat(atOnce(stat("/f"))).isPresent();
        assertThat(tester.namespace.shortRead(new ReadMode.Stale()).of(List.of(stat("/f"), stat("/"))))
                .isPresent();
    }

    @Test
    void aMissingName_isAnsweredAtOnce_inADirectoryThatIsNewerThanTheFiles() {
        tester.must(file("/f"));
        tester.namespace.checkpoint().join();
        tester.must(directory("/new"));
        tester.ask(stat("/new/first"));

        assertThat(atOnce(stat("/new/second"))).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartOfAnOpenFile_isAnsweredAtOnce_afterAnEarlierPart(boolean changedInPlace) {
        tester.must(tester.chunked("/f", 1 << 20));
        if (changedInPlace) {
            tester.must(write("/f", 500_000, "x".repeat(1_000)));
        }
        Reply.Leases lease = (Reply.Leases) tester.run(new Command.Lease(new LeaseChange.Acquire("")));
        Anchor.Handle handle = new Anchor.Handle(lease.leases().get(0).id(), 1);
        tester.must(new Command.Lease(
                new LeaseChange.Open(handle, path("/f"), LeaseChange.Access.READ, null, false, false)));
        tester.namespace.checkpoint().join();
        Query later = new Query.GetRange(path("/f").with(handle), 8_192, 4_096);
        assertThat(atOnce(later)).isEmpty();

        tester.ask(new Query.GetRange(path("/f").with(handle), 0, 4_096));

        assertThat(atOnce(later).orElseThrow().reply()).isInstanceOf(Reply.Range.class);
    }

    @Test
    void longWork_aDelegationAndADownload_areLeftToAnotherThread() {
        Tester inMemory = new Tester();
        for (int depth = 1; depth <= 300; depth++) {
            inMemory.must(directory("/d".repeat(depth)));
        }
        inMemory.must(directory("/held"), delegate("/held"), content("/f", "a"), write("/f", 1 << 20, "b"));
        ShortRead read = inMemory.namespace.shortRead(new ReadMode.Linearizable());

        assertThat(read.of(stat("/d/d"))).isPresent();
        assertThat(read.of(stat("/d".repeat(300)))).isEmpty();
        assertThat(read.of(new Query.GetPage(path("/d"), 1, null, null))).isEmpty();
        assertThat(read.of(new Query.GetChanges(path("/d"), 2))).isEmpty();
        assertThat(read.of(stat("/held/f"))).isEmpty();
        assertThat(read.of(new Query.GetContent(path("/f")))).isEmpty();
    }

    @Test
    void theChangesOfOneLargeEntry_areLeftToAnotherThread() {
        Tester inMemory = new Tester();
        ReadMode mode = new ReadMode.Stale();
        Query changes = new Query.GetChanges(FilePath.ROOT, inMemory.namespace.revision());
        inMemory.must(file("/f"));
        assertThat(inMemory.namespace.shortRead(mode).of(changes)).isPresent();

        inMemory.must(new Command.Batch(IntStream.range(0, 900)
                .mapToObj(number -> new Command.Keyed(file("/" + number), null))
                .toList()));

        assertThat(inMemory.namespace.shortRead(mode).of(changes)).isEmpty();
    }

    private static Query stat(String path) {
        return new Query.GetStat(path(path), true, false);
    }

    private Optional<RevisionedReply> atOnce(Query query) {
        long before = files.reads;
        Optional<RevisionedReply> reply =
                tester.namespace.shortRead(new ReadMode.Linearizable()).of(query);
        assertThat(files.reads).as("reads of files").isEqualTo(before);
        return reply;
    }

    private static final class CountedFiles implements RunFiles {
        private final MemoryRunFiles memory = new MemoryRunFiles();
        long reads;

        @Override
        public Saved saved() {
            return memory.saved();
        }

        @Override
        public SortedRows write(Iterator<Row> rows, BooleanSupplier awaitsRoom) {
            SortedRows file = memory.write(rows, awaitsRoom);
            return new SortedRows() {
                @Override
                public byte @Nullable [] get(byte[] key) {
                    reads++;
                    return file.get(key);
                }

                @Override
                public Iterator<Row> scan(byte[] from) {
                    reads++;
                    return file.scan(from);
                }

                @Override
                public long bytes() {
                    return file.bytes();
                }
            };
        }

        @Override
        public void commit(Saved states) {}

        @Override
        public void close() {}
    }
}
