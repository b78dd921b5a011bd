package io.metroon.namespace.machine;

import static io.metroon.namespace.machine.Tester.content;
import static io.metroon.namespace.machine.Tester.delete;
import static io.metroon.namespace.machine.Tester.directory;
import static io.metroon.namespace.machine.Tester.file;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.extent.ChunkListener;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Entries that are executed before they are chosen. The models mix these with all commands: see {@link Tester#preparing}. */
class PreparedEntryTest {
    private final NamespaceStore store = new NamespaceStore(new MemoryRunFiles(), Runnable::run, 1 << 20);
    private final Tester tester = new Tester(store, Limits.DEFAULT);
    private final Namespace namespace = tester.namespace;

    /** A replica that is offered nothing. */
    private final Tester other = new Tester();

    @BeforeEach
    void plant() {
        both(directory("/d"));
        both(content("/d/old", "text"));
    }

    private void both(Command command) {
        assertThat(tester.run(command)).usingRecursiveComparison().isEqualTo(other.run(command));
        assertThat(namespace.digest()).isEqualTo(other.namespace.digest());
    }

    private void prepare(Command command) {
        namespace.prepare(
                namespace.revision() + 1, tester.stampMillis, CommandCodec.encode(command, null, tester.stampMillis));
    }

    private List<?> changesAfter(long revision) {
        return ((Reply.Changes) tester.ask(new Query.GetChanges(FilePath.ROOT, revision))).revisions();
    }

    @Test
    void isExecuted_butSeenByNoReaderAndNoWatcher_untilItIsApplied() {
        long revision = namespace.revision();
        Command batch = new Command.Transaction(List.of(file("/d/new"), delete("/d/old")));
        var spentBefore = namespace.spent();

        prepare(batch);

        assertThat(namespace.spent()).isNotEqualTo(spentBefore);
        assertThat(tester.names("/d")).containsExactly("old");
        assertThat(changesAfter(revision)).isEmpty();
        assertThat(namespace.digest()).isEqualTo(other.namespace.digest());
        both(batch);
        assertThat(changesAfter(revision)).hasSize(1);
    }

    /** Taking an entry back counts as a change of the accounts, after which a node looks all logins up again. */
    @Test
    void isOnlyPublished_whenItIsChosen() {
        long accounts = namespace.accountsRevision();

        prepare(file("/d/a"));
        both(file("/d/a"));
        assertThat(namespace.accountsRevision()).isEqualTo(accounts);

        prepare(file("/d/b"));
        both(file("/d/c"));
        assertThat(namespace.accountsRevision()).isGreaterThan(accounts);
    }

    @Test
    void namesItsChunks_onlyIfItIsChosen() {
        List<Chunk> named = new ArrayList<>();
        namespace.listen(new ChunkListener() {
            @Override
            public void named(long revision, Chunk chunk) {
                named.add(chunk);
            }
        });
        Chunk dropped = Tester.chunk(1, 100_000, tester.stampMillis + 60_000);
        Chunk chosen = Tester.chunk(2, 100_000, tester.stampMillis + 60_000);

        prepare(write(dropped));
        prepare(write(chosen));
        assertThat(named).isEmpty();

        both(write(chosen));
        assertThat(named).containsExactly(chosen);
    }

    private static Command write(Chunk chunk) {
        return Tester.write(Tester.path("/d/old"), 0, new Command.Data.Chunks(null, List.of(chunk)));
    }

    @Test
    void theLastQuota_countsUntilItsRemovalIsChosen() {
        both(directory("/limited"));
        both(Tester.quota("/limited", 10, 10));

        prepare(delete("/limited"));

        assertThat(namespace.mayHaveQuotas()).isTrue();
    }

    @Test
    void leavesNoTrace_ifTheSlotGetsAnotherCommand_anotherStamp_orNone() {
        prepare(delete("/d/old"));
        both(file("/d/a"));

        prepare(file("/d/b"));
        tester.stampMillis++;
        other.stampMillis++;
        both(file("/d/b"));

        long revision = namespace.revision();
        prepare(delete("/d/old"));
        namespace.advance(revision + 1, tester.stampMillis);
        other.namespace.advance(revision + 1, tester.stampMillis);
        assertThat(changesAfter(revision)).isEmpty();

        both(file("/d/c"));
        assertThat(tester.names("/d")).containsExactly("a", "b", "c", "old");
    }

    @Test
    void isNotInACheckpoint_andCanStillBeApplied() {
        prepare(delete("/d/old"));
        namespace.checkpoint().join();
        both(delete("/d/old"));

        namespace.restore(namespace.checkpoints().get(0));

        assertThat(tester.names("/d")).containsExactly("old");
    }

    @Test
    void isNotSaved_byAClose() {
        prepare(delete("/d/old"));

        namespace.close();

        Query stat = new Query.GetStat(Tester.path("/d/old"), false, false);
        assertThat(namespace.query(stat, store.saved().state()).reply()).isInstanceOf(Reply.Stated.class);
    }

    @Test
    void isExecutedAgain_afterTheStateWasReplaced() throws IOException {
        namespace.checkpoint().join();
        prepare(file("/d/a"));
        namespace.restore(namespace.checkpoints().get(0));
        both(file("/d/a"));

        prepare(file("/d/b"));
        tester.load(other.snapshot());
        both(file("/d/b"));

        assertThat(tester.names("/d")).containsExactly("a", "b", "old");
    }

    @Test
    void theFirstUser_locksNobodyOutBeforeItIsChosen() {
        prepare(new Command.Account(new AccountChange.PutUser("root", true, List.of("root"), new byte[1])));

        assertThat(namespace.hasUsers()).isFalse();
    }

    @Test
    void takingItBack_doesNotSetBackTheClockOfAQuietCluster() {
        tester.nanos.addAndGet(Duration.ofHours(1).toNanos());
        long now = namespace.nowMillis();
        prepare(file("/d/a"));

        namespace.advance(namespace.revision() + 1, tester.stampMillis);

        assertThat(namespace.nowMillis()).isEqualTo(now);
    }
}
