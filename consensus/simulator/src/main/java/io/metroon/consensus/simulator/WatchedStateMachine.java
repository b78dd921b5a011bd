package io.metroon.consensus.simulator;

import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.simulator.check.Checker;
import io.metroon.replica.KeptStates;
import io.metroon.replica.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/** Passes everything that a node's state machine does to the checker: slots applied, snapshots written and loaded. */
final class WatchedStateMachine<R, M extends StateMachine<R>> implements StateMachine<R> {
    private final int node;
    private final StateMachine<R> inner;
    private final Object nothingDigest;
    private final M machine;
    private final StateMachineFactory<R, M> factory;
    private final SimulatedCluster<R, M> cluster;
    private byte[] prepared = {};
    private long preparedSlot;

    /** Forwards to {@code inner}, which changes {@code machine}. */
    WatchedStateMachine(int node, StateMachine<R> inner, M machine, SimulatedCluster<R, M> cluster) {
        this.node = node;
        this.inner = inner;
        this.machine = machine;
        this.cluster = cluster;
        this.factory = cluster.machines();
        this.nothingDigest = factory.digest(machine);
    }

    private Checker checker() {
        return cluster.checker();
    }

    @Override
    public R apply(long slot, long stampMillis, byte[] command) {
        long before = machine.appliedSlot();
        if (preparedSlot == slot) {
            cluster.coverage()
                    .saw(Arrays.equals(prepared, command) ? "prepared command applied" : "prepared command taken back");
        }
        R reply = inner.apply(slot, stampMillis, command);
        cluster.host(node).appliedCommand();
        cluster.guard(() -> checker().applied(node, slot, before, stampMillis, command, factory.digest(machine)));
        return reply;
    }

    @Override
    public void prepare(long slot, long stampMillis, byte[] command) {
        prepared = command;
        preparedSlot = slot;
        inner.prepare(slot, stampMillis, command);
    }

    @Override
    public void skip(long slot, long stampMillis) {
        long before = machine.appliedSlot();
        if (preparedSlot == slot) {
            cluster.coverage().saw("prepared command taken back");
        }
        inner.skip(slot, stampMillis);
        Entry chosen = checker().ledger().chosen(slot);
        if (chosen != null && chosen.kind() == EntryKind.COMMAND) {
            cluster.coverage().saw("repeated command had no second effect");
        }
        cluster.guard(() -> checker().skipped(node, slot, before, stampMillis, factory.digest(machine)));
    }

    @Override
    public long appliedSlot() {
        return machine.appliedSlot();
    }

    @Override
    public Frozen freeze() {
        Frozen frozen = inner.freeze();
        return new Frozen() {
            @Override
            public long slot() {
                return frozen.slot();
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                write(frozen, out);
            }

            @Override
            public void close() {
                frozen.close();
            }
        };
    }

    private void write(Frozen frozen, OutputStream out) throws IOException {
        ByteArrayOutputStream copy = new ByteArrayOutputStream();
        frozen.writeTo(copy);
        byte[] bytes = copy.toByteArray();
        cluster.guard(() -> checker().wroteSnapshot(node, frozen.slot(), crc(bytes)));
        out.write(bytes);
        cluster.host(node).wroteState();
    }

    @Override
    public Optional<KeptStates> keeps() {
        return inner.keeps().map(WatchedStates::new);
    }

    private final class WatchedStates implements KeptStates {
        private final KeptStates states;

        WatchedStates(KeptStates states) {
            this.states = states;
        }

        @Override
        public byte[] note() {
            return states.note();
        }

        @Override
        public void noteWith(Supplier<byte[]> notes) {
            states.noteWith(notes);
        }

        @Override
        public CompletableFuture<Void> keep() {
            cluster.coverage().saw("state kept");
            return states.keep();
        }

        @Override
        public List<Kept> kept() {
            return states.kept().stream()
                    .<Kept>map(kept -> new WatchedState(kept, WatchedStateMachine.this))
                    .toList();
        }

        @Override
        public void retain(LongPredicate slots) {
            states.retain(slots);
        }

        @Override
        public Received receive(byte[] note, InputStream state) throws IOException {
            Received received = states.receive(note, state);
            return new Received() {
                @Override
                public void install() {
                    received.install();
                    loaded();
                }

                @Override
                public void discard() {
                    received.discard();
                }
            };
        }

        @Override
        public void restore(Kept state) {
            states.restore(((WatchedState) state).kept());
            cluster.coverage().saw("kept state restored");
            cluster.guard(() -> checker().loaded(node, state.slot(), factory.digest(machine)));
        }
    }

    private record WatchedState(KeptStates.Kept kept, WatchedStateMachine<?, ?> watching) implements KeptStates.Kept {
        @Override
        public long slot() {
            return kept.slot();
        }

        @Override
        public byte[] note() {
            return kept.note();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            watching.write(kept, out);
        }

        @Override
        public void close() {
            kept.close();
        }
    }

    private static Object crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return Arrays.asList(bytes.length, crc.getValue());
    }

    @Override
    public void load(InputStream snapshot) throws IOException {
        inner.load(snapshot);
        if (machine.appliedSlot() == 0 && !factory.digest(machine).equals(nothingDigest)) {
            throw new IOException("an empty snapshot left a state");
        }
        loaded();
    }

    private void loaded() {
        cluster.host(node).loadedState();
        cluster.coverage().saw("snapshot loaded");
        cluster.guard(() -> checker().loaded(node, machine.appliedSlot(), factory.digest(machine)));
    }
}
