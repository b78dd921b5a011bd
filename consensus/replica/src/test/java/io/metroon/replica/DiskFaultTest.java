package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.replica.disk.NoSpaceException;
import io.metroon.replica.health.DiskSpace;
import io.metroon.replica.health.SpaceEffect;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Replicas whose disks are full, fail or hang, with real files and sockets. */
@ExtendWith(VertxExtension.class)
@Tag("full")
class DiskFaultTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SETTLE = Duration.ofSeconds(30);

    @TempDir
    Path root;

    private static CompletableFuture<Committed<Long>> propose(LiveCluster.Live node, String command, SpaceEffect need) {
        return node.replica.propose(command.getBytes(StandardCharsets.UTF_8), need, TIMEOUT);
    }

    private static ReplicaException.Kind refusal(LiveCluster.Live node, String command, SpaceEffect need) {
        CompletableFuture<Committed<Long>> asked = propose(node, command, need);
        try {
            asked.join();
            return ReplicaException.Kind.OUTCOME_UNKNOWN;
        } catch (CompletionException e) {
            return ((ReplicaException) Objects.requireNonNull(e.getCause())).kind();
        }
    }

    private static int leader(LiveCluster cluster, int asked) {
        return cluster.node(asked).replica.status().view().leader();
    }

    private static LiveCluster started(Vertx vertx, Path root, int nodes, long snapshotSlots) throws Exception {
        LiveCluster cluster = new LiveCluster(vertx, root, nodes, LiveCluster.settings(snapshotSlots));
        IntStream.rangeClosed(1, nodes).forEach(cluster::start);
        propose(cluster.node(1), "first", SpaceEffect.GROWS).join();
        return cluster;
    }

    @Test
    void aDiskThatFills_admitsOnlyWhatFreesSpace_andTakesWritesAgainWhenThereIsSpace(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1, 1_000_000)) {
            LiveCluster.Live node = cluster.node(1);
            cluster.faults(1).leave(1 << 20);
            await().atMost(SETTLE).until(() -> node.replica.status().room() == DiskSpace.LOW);

            assertThat(refusal(node, "more", SpaceEffect.GROWS)).isEqualTo(ReplicaException.Kind.NO_SPACE);
            assertThat(propose(node, "less", SpaceEffect.SHRINKS).join().reply())
                    .isEqualTo(2);
            node.replica.readIndex(TIMEOUT).join();
            await().atMost(SETTLE)
                    .untilAsserted(() -> assertThat(node.replica.status().alarms())
                            .singleElement()
                            .asString()
                            .contains("nearly full"));

            cluster.faults(1).leave(Long.MAX_VALUE);
            await().atMost(SETTLE).until(() -> node.replica.status().room() == DiskSpace.AMPLE);
            propose(node, "more", SpaceEffect.GROWS).join();
            assertThat(node.machine.commands()).containsExactly("first", "less", "more");
        }
    }

    @Test
    void aDiskThatFillsWhileTheClusterRests_isNoticed_andItsLeaderHandsOver(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3, 1_000_000)) {
            await().atMost(SETTLE)
                    .until(() -> cluster.node(1).replica.status().view().rests());
            int full = leader(cluster, 1);

            cluster.faults(full).leave(1 << 20);

            await().atMost(SETTLE).until(() -> leader(cluster, full) != 0 && leader(cluster, full) != full);
            assertThat(cluster.node(full).replica.status().room()).isEqualTo(DiskSpace.LOW);
        }
    }

    @Test
    void aLeaderWithAFullDisk_handsOver_andTheOthersStillTakeWrites(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3, 1_000_000)) {
            int full = leader(cluster, 1);
            cluster.faults(full).leave(1 << 20);
            await().atMost(SETTLE).pollInterval(Duration.ofMillis(1)).until(() -> {
                // Clients give up at NO_SPACE, and a mount then drops its buffered writes.
                assertThat(refusal(cluster.node(full), "meanwhile", SpaceEffect.GROWS))
                        .isNotEqualTo(ReplicaException.Kind.NO_SPACE);
                int now = leader(cluster, full % 3 + 1);
                return now != 0 && now != full;
            });
            // The node with the full disk accepts writes, too, and forwards them to the leader.
            await().atMost(SETTLE)
                    .ignoreExceptions()
                    .untilAsserted(() -> propose(cluster.node(full), "more", SpaceEffect.GROWS)
                            .join());
        }
    }

    @Test
    void aLeaderWhoseStateCannotBeWritten_handsOverToANodeWhoseStateCan(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3, 1_000_000)) {
            int first = leader(cluster, 1);
            int sound = first % 3 + 1;
            cluster.node(sound % 3 + 1).machine.beShortOfSpace();
            cluster.node(first).machine.beShortOfSpace();

            await().atMost(SETTLE).until(() -> leader(cluster, sound) == sound);

            await().atMost(SETTLE)
                    .ignoreExceptions()
                    .untilAsserted(() -> propose(cluster.node(sound), "more", SpaceEffect.GROWS)
                            .join());
        }
    }

    @Test
    void aLeaderThatHandsOver_passesOverAWitness(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3, 1_000_000)) {
            int first = leader(cluster, 1);
            int witness = first == 1 ? 2 : 1;
            int heir = 6 - first - witness;
            Replica<Long> replica = cluster.node(first).replica;
            cluster.node(first).requireChange(new MembershipChange.SetRole(witness, Member.Role.WITNESS));
            await().atMost(SETTLE).until(() -> !replica.epoch().mayLead(witness) && leader(cluster, first) != 0);

            int stalled = leader(cluster, first);
            int next = first + heir - stalled;

            cluster.node(stalled).machine.beShortOfSpace();

            await().atMost(SETTLE).until(() -> leader(cluster, next) == next);
        }
    }

    @Test
    void whenTheDisksOfAMajorityAreFull_writesAreRefused_butReadsAndDeletesWork(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3, 1_000_000)) {
            cluster.faults(1).leave(1 << 20);
            cluster.faults(2).leave(1 << 20);
            for (int node = 1; node <= 3; node++) {
                LiveCluster.Live asked = cluster.node(node);
                await().atMost(SETTLE)
                        .until(() -> refusal(asked, "more", SpaceEffect.GROWS) == ReplicaException.Kind.NO_SPACE);
                propose(asked, "less " + node, SpaceEffect.SHRINKS).join();
                asked.replica.readIndex(TIMEOUT).join();
            }
            cluster.faults(1).leave(Long.MAX_VALUE);
            for (int node = 1; node <= 3; node++) {
                LiveCluster.Live asked = cluster.node(node);
                await().atMost(SETTLE)
                        .ignoreExceptions()
                        .until(() ->
                                propose(asked, "more", SpaceEffect.GROWS).join().slot() > 0);
            }
        }
    }

    @Test
    void aFullDisk_stopsTheLogAtTheEndOfItsLastSegment_andNothingIsLostWhenItContinues(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1, 1_000_000)) {
            LiveCluster.Live node = cluster.node(1);
            cluster.faults(1).leave(0);
            // More than a segment holds. Each is refused, or waits for the log.
            List<CompletableFuture<Boolean>> taken = IntStream.range(0, 12)
                    .mapToObj(i -> node.replica
                            .propose(
                                    "x".repeat(100_000).getBytes(StandardCharsets.UTF_8),
                                    SpaceEffect.SHRINKS,
                                    SETTLE.multipliedBy(3))
                            .handle((committed, failure) -> failure == null))
                    .toList();
            await().atMost(SETTLE).until(() -> node.replica.status().room() == DiskSpace.FULL);
            assertThat(refusal(node, "less", SpaceEffect.SHRINKS)).isEqualTo(ReplicaException.Kind.NO_SPACE);

            cluster.faults(1).leave(Long.MAX_VALUE);
            await().atMost(SETTLE).until(() -> node.replica.status().room() == DiskSpace.AMPLE);
            int large = (int) taken.stream().filter(CompletableFuture::join).count();
            propose(node, "more", SpaceEffect.GROWS).join();
            assertThat(node.machine.commands()).hasSize(1 + large + 1);
            assertThat(node.stopped).isEmpty();
        }
    }

    /** States of which none can be deleted, since that needs space for a new list of them. */
    private static final class UndeletableStates implements KeptStates {
        private final List<Kept> newestFirst = new CopyOnWriteArrayList<>();
        private Supplier<byte[]> notes = () -> new byte[0];
        volatile CompletableFuture<Void> room = CompletableFuture.completedFuture(null);

        private record State(long slot, Supplier<byte[]> noted) implements Kept {
            @Override
            public byte[] note() {
                return noted.get();
            }

            @Override
            public void writeTo(OutputStream out) {}

            @Override
            public void close() {}
        }

        @Override
        public byte[] note() {
            return new byte[0];
        }

        @Override
        public void noteWith(Supplier<byte[]> source) {
            notes = source;
        }

        @Override
        public CompletableFuture<Void> keep() {
            room.join();
            byte[] note = notes.get();
            try {
                newestFirst.add(0, new State(StateNote.decode(note).slot(), () -> note));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public List<Kept> kept() {
            return List.copyOf(newestFirst);
        }

        @Override
        public void retain(LongPredicate slots) {
            if (!newestFirst.stream().mapToLong(Kept::slot).allMatch(slots)) {
                throw new UncheckedIOException(new NoSpaceException("no space left for the manifest"));
            }
        }

        @Override
        public void restore(Kept state) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Received receive(byte[] note, InputStream state) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void withoutSpaceToDeleteOldStates_theLogIsCutAllTheSame(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(5))) {
            LiveCluster.Live node = cluster.start(1, new Ledger(Optional.of(new UndeletableStates())));

            for (int i = 0; i < 30; i++) {
                propose(node, "x".repeat(100_000), SpaceEffect.SHRINKS).join();
            }

            await().atMost(SETTLE).until(() -> cluster.isLogCut(1));
            assertThat(node.stopped).isEmpty();
        }
    }

    @Test
    void aCheckpoint_cutsTheLog_whileTheStateMachineWaitsForSpace(Vertx vertx) throws Exception {
        try (LiveCluster cluster = new LiveCluster(vertx, root, 1, LiveCluster.settings(1_000))) {
            UndeletableStates states = new UndeletableStates();
            LiveCluster.Live node = cluster.start(1, new Ledger(Optional.of(states)));
            for (int i = 0; i < 30; i++) {
                propose(node, "x".repeat(100_000), SpaceEffect.SHRINKS).join();
            }
            node.replica.checkpoint().join();
            assertThat(cluster.isLogCut(1)).isFalse();
            states.room = new CompletableFuture<>();

            CompletableFuture<Void> second = node.replica.checkpoint();

            try {
                await().atMost(SETTLE).until(() -> cluster.isLogCut(1));
            } finally {
                states.room.complete(null);
            }
            second.join();
        }
    }

    @Test
    void aSyncThatFails_inTheLog_stopsTheNode_andNothingIsEverSyncedAgain(Vertx vertx) throws Exception {
        assertStops(vertx, "log/0000000000000001");
    }

    @Test
    void aSyncThatFails_inTheNextSegmentBeforeItIsUsed_stopsTheNode(Vertx vertx) throws Exception {
        assertStops(vertx, "log/spare");
    }

    @Test
    void aFailedSnapshot_doesNotStopTheNode_andTheNextOneIsValid(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1, 5)) {
            LiveCluster.Live node = cluster.node(1);
            for (int i = 0; i < 2; i++) {
                cluster.faults(1).failNextSync("snapshots/");
                writeUntil(node, () -> !node.replica.status().alarms().isEmpty());
                assertThat(node.replica.status().alarms())
                        .singleElement()
                        .asString()
                        .contains("the device reports an error");
                long before = node.replica.status().snapshotSlot();
                writeUntil(node, () -> node.replica.status().snapshotSlot() > before);
                assertThat(node.replica.status().alarms()).isEmpty();
            }
            assertThat(node.stopped).isEmpty();
            cluster.stop(1);
            assertThat(cluster.disk(1).list("snapshots")).hasSizeBetween(1, 3);
            int commands = node.machine.commands().size();
            LiveCluster.Live again = cluster.start(1);
            again.replica.readIndex(TIMEOUT).join();
            assertThat(again.machine.commands()).hasSize(commands);
        }
    }

    private static void writeUntil(LiveCluster.Live node, BooleanSupplier reached) {
        await().atMost(SETTLE).until(() -> {
            propose(node, "more", SpaceEffect.GROWS).join();
            return reached.getAsBoolean();
        });
    }

    private void assertStops(Vertx vertx, String file) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1, 1_000_000)) {
            LiveCluster.Live node = cluster.node(1);
            cluster.faults(1).failNextSync(file);
            String command = "x".repeat(20_000);
            for (int i = 0; i < 100 && node.stopped.isEmpty(); i++) {
                node.replica
                        .propose(command.getBytes(StandardCharsets.UTF_8), Duration.ofMillis(100))
                        .exceptionally(failure -> null)
                        .join();
            }
            await().atMost(SETTLE).until(() -> !node.stopped.isEmpty());
            assertThat(node.stopped).contains("the device reports an error");
            assertThatThrownBy(() -> propose(node, "after", SpaceEffect.SHRINKS).join())
                    .hasMessageContaining("can't be written");
            assertThat(cluster.faults(1).syncsAfterFailure.get()).isZero();
        }
    }

    @Test
    void aLeaderWithAHungDisk_isReplaced_andFollowsWhenTheDiskWorksAgain(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3, 1_000_000)) {
            int hung = leader(cluster, 1);
            int other = hung % 3 + 1;
            CountDownLatch latch = cluster.faults(hung).hang();
            try {
                CompletableFuture<?> unused = propose(cluster.node(hung), "in flight", SpaceEffect.GROWS);
                await().atMost(SETTLE).until(() -> {
                    int now = leader(cluster, other);
                    return now != 0 && now != hung;
                });
                propose(cluster.node(other), "under another", SpaceEffect.GROWS).join();
            } finally {
                latch.countDown();
            }
            long slot = cluster.node(other).replica.readIndex(TIMEOUT).join();
            cluster.node(hung).replica.awaitApplied(slot, TIMEOUT).join();
            assertThat(cluster.node(hung).machine.commands())
                    .startsWith("first")
                    .contains("under another");
            assertThat(cluster.node(hung).stopped).isEmpty();
        }
    }

    @Test
    void aCommandThatTheStateMachineCantApply_stopsTheNode_andIsNotSkipped(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1, 1_000_000)) {
            LiveCluster.Live node = cluster.node(1);
            CompletableFuture<?> unused = node.replica.propose(new byte[] {Ledger.POISON}, Duration.ofSeconds(1));
            await().atMost(SETTLE).until(() -> !node.stopped.isEmpty());
            assertThat(node.stopped).contains("a command could not be applied");
            assertThatThrownBy(() -> propose(node, "after", SpaceEffect.GROWS).join())
                    .hasMessageContaining("a command could not be applied");
            assertThat(node.machine.commands()).containsExactly("first");
        }
    }

    @Test
    void tooManyCommands_areRefusedAsOverload_andAcceptedOnesTakeEffectOnce(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 1, 1_000_000)) {
            LiveCluster.Live node = cluster.node(1);
            CountDownLatch latch = cluster.faults(1).hang();
            List<CompletableFuture<Committed<Long>>> asked = new ArrayList<>();
            for (int i = 0; i < cluster.settings.pendingMax() + 100; i++) {
                asked.add(propose(node, "c" + i, SpaceEffect.GROWS));
            }
            await().atMost(SETTLE).until(() -> asked.stream().anyMatch(CompletableFuture::isCompletedExceptionally));
            latch.countDown();
            long taken = asked.stream()
                    .map(future -> future.handle((committed, failure) -> failure == null))
                    .filter(CompletableFuture::join)
                    .count();
            assertThat(taken).isBetween(1L, (long) cluster.settings.pendingMax());
            assertThat(node.machine.commands()).doesNotHaveDuplicates().hasSize(1 + (int) taken);
            assertThat(node.stopped).isEmpty();
        }
    }

    @Test
    void aNodeThatWasDown_catchesUpUnderFullLoad(Vertx vertx) throws Exception {
        try (LiveCluster cluster = started(vertx, root, 3, 1_000_000)) {
            int away = leader(cluster, 1) % 3 + 1;
            LiveCluster.Live busy = cluster.node(leader(cluster, 1));
            cluster.stop(away);
            load(busy, 2_000);
            AtomicBoolean enough = new AtomicBoolean();
            CompletableFuture<Void> loading = CompletableFuture.runAsync(() -> {
                while (!enough.get()) {
                    load(busy, 200);
                }
            });
            LiveCluster.Live back = cluster.start(away);
            try {
                // Under load: the read waits until everything acknowledged before it is applied.
                back.replica.readIndex(SETTLE).join();
                assertThat(loading).isNotDone();
            } finally {
                enough.set(true);
                loading.join();
            }
        }
    }

    private static void load(LiveCluster.Live node, int commands) {
        List<CompletableFuture<Committed<Long>>> asked = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            asked.add(node.replica.propose(new byte[] {'x'}, SETTLE));
        }
        asked.forEach(CompletableFuture::join);
    }
}
