package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.log.LogSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ApplierTest {
    private static final ReplicaSettings EVERY_FIVE_SLOTS =
            new ReplicaSettings(ConsensusSettings.DEFAULT, LogSettings.DEFAULT, 10, 5, Long.MAX_VALUE, 20);

    private static final EpochConfig ALONE = EpochConfig.ofMajorities(
            1,
            EpochConfig.Engine.PAXOS,
            List.of(new Member(1, new StoreId(1, 1), Member.Role.VOTER, 0, "127.0.0.1:1", "127.0.0.1:2")));

    /** A state machine that counts its slots, and keeps its states in memory, which serves as its disk. */
    static final class Counter implements StateMachine<Long>, KeptStates {
        private record Saved(long slot, byte[] note) implements Kept {
            @Override
            public void writeTo(OutputStream out) {}

            @Override
            public void close() {}
        }

        private final List<Kept> kept = new ArrayList<>();
        private final byte[] opened;
        private Supplier<byte[]> notes = () -> new byte[0];
        private final List<Long> prepared = new ArrayList<>();
        private long slot;
        private long doubtedFrom = Long.MAX_VALUE;

        Counter(long slot, byte[] note, List<Kept> kept) {
            this.slot = slot;
            this.opened = note;
            this.kept.addAll(kept);
        }

        /** The same after a clean stop. */
        Counter reopened() {
            return new Counter(slot, notes.get(), kept);
        }

        Counter inDoubt() {
            doubtedFrom = 0;
            return this;
        }

        @Override
        public long doubtedFrom() {
            return doubtedFrom;
        }

        @Override
        public Long apply(long at, long stampMillis, byte[] command) {
            slot = at;
            return at;
        }

        @Override
        public void prepare(long at, long stampMillis, byte[] command) {
            prepared.add(at);
        }

        @Override
        public void skip(long at, long stampMillis) {
            slot = at;
        }

        @Override
        public long appliedSlot() {
            return slot;
        }

        @Override
        public Frozen freeze() {
            return new Saved(slot, new byte[0]);
        }

        @Override
        public void load(InputStream snapshot) {}

        @Override
        public Optional<KeptStates> keeps() {
            return Optional.of(this);
        }

        @Override
        public byte[] note() {
            return opened;
        }

        @Override
        public void noteWith(Supplier<byte[]> source) {
            notes = source;
        }

        @Override
        public CompletableFuture<Void> keep() {
            kept.add(0, new Saved(slot, notes.get()));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public List<Kept> kept() {
            return kept;
        }

        @Override
        public void retain(LongPredicate slots) {
            kept.removeIf(state -> !slots.test(state.slot()));
        }

        @Override
        public Received receive(byte[] note, InputStream state) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restore(Kept state) {
            slot = state.slot();
        }
    }

    private static List<Entry> entries(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(slot -> Entry.noop(slot, new Ballot(1, 1)))
                .toList();
    }

    private static Applier<Long> applier(Counter machine) {
        return new Applier<>(machine, EVERY_FIVE_SLOTS, Observer.NONE, ALONE);
    }

    @Test
    void onlyTheCommandOfTheNextSlot_isPrepared() {
        Counter machine = new Counter(0, new byte[0], List.of());
        Applier<Long> applier = applier(machine);
        applier.apply(entries(1, 2), () -> {});
        byte[] command = new SessionCall(1, 1, 1, new byte[1]).encode();

        for (long slot = 2; slot <= 4; slot++) {
            applier.prepare(Entry.noop(slot, new Ballot(1, 1)));
            applier.prepare(Entry.of(
                    slot,
                    new Ballot(1, 1),
                    EntryKind.COMMAND,
                    0,
                    SessionCall.opening(7).encode()));
            applier.prepare(Entry.of(slot, new Ballot(1, 1), EntryKind.COMMAND, 0, command));
        }

        assertThat(machine.prepared).containsExactly(3L);
    }

    @Test
    void aSavedState_isContinued_asIfTheNodeHadNotStopped() throws IOException {
        Counter machine = new Counter(0, new byte[0], List.of());
        Applier<Long> first = applier(machine);
        first.apply(entries(1, 12), first::keep);
        Counter reopened = machine.reopened();
        Applier<Long> again = applier(reopened);

        assertThat(again.resume(13)).isFalse();
        assertThat(again.slot()).isZero();
        assertThat(again.resume(1)).isTrue();
        assertThat(again.runningHash()).isEqualTo(first.runningHash());
        again.apply(entries(13, 21), again::keep);
        first.apply(entries(13, 21), first::keep);
        assertThat(reopened.kept()).extracting(KeptStates.Kept::slot).containsExactly(20L, 15L, 10L, 5L);
        assertThat(again.runningHash()).isEqualTo(first.runningHash());
    }

    @Test
    void aWrongState_isLeftForTheNewestKeptOneThatWasRight() throws IOException {
        Counter machine = new Counter(0, new byte[0], List.of());
        Applier<Long> applier = applier(machine);
        applier.apply(entries(1, 22), applier::keep);

        assertThat(applier.returnTo(16, 19)).isFalse();
        assertThat(applier.slot()).isEqualTo(22);
        assertThat(applier.returnTo(1, 17)).isTrue();
        assertThat(applier.slot()).isEqualTo(15);
        assertThat(machine.appliedSlot()).isEqualTo(15);
        applier.retain(slot -> slot <= 17);
        assertThat(machine.kept()).extracting(KeptStates.Kept::slot).containsExactly(15L, 10L, 5L);
    }

    @Test
    void snapshotDue_whileTheStateMachineIsAhead_isSkipped() {
        Ledger closedCleanly = new Ledger();
        closedCleanly.skip(7, 0);
        Applier<Long> applier = new Applier<>(closedCleanly, EVERY_FIVE_SLOTS, Observer.NONE, ALONE);
        List<Long> due = new ArrayList<>();

        List<Entry> entries = LongStream.rangeClosed(1, 10)
                .mapToObj(slot -> Entry.noop(slot, new Ballot(1, 1)))
                .toList();
        applier.apply(entries, () -> due.add(applier.slot()));

        assertThat(due).as("at slot 5 the state is already that of slot 7").containsExactly(10L);
    }
}
