package io.metroon.replica;

import io.metroon.consensus.Hash128;
import io.metroon.replica.health.MachineReport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * The application that the log is applied to. Deterministic: the same commands at the same slots with the same timestamps give the
 * same state and the same replies on every replica. All methods run on the apply lane unless they say otherwise.
 *
 * @param <R> a reply
 */
public interface StateMachine<R> {
    /**
     * Applies a command.
     *
     * @param slot higher than every slot applied before
     * @param stampMillis wall clock of the leader that proposed it
     * @param command its bytes
     * @throws RuntimeException only if an invariant is broken; the node then stops
     */
    R apply(long slot, long stampMillis, byte[] command);

    /**
     * Offers the command that will probably be applied next, while the log is still syncing it. The machine may execute it now, so that
     * {@link #apply} has little left to do. The command is not chosen, and may never be: no reader and no other method may see its effects.
     *
     * @param slot the one after {@link #appliedSlot}
     */
    default void prepare(long slot, long stampMillis, byte[] command) {}

    /**
     * Passes a slot without a command.
     *
     * @param slot higher than every slot applied before
     */
    void skip(long slot, long stampMillis);

    /** The last slot applied or skipped; 0 for a new one. */
    long appliedSlot();

    /**
     * A digest of the current state, in constant time. Equal states have equal digests, and different states almost certainly have
     * different ones. Replicas compare them at equal slots.
     *
     * @return {@link Hash128#ZERO} if the state machine has no digest and is not to be compared
     */
    default Hash128 digest() {
        return Hash128.ZERO;
    }

    /**
     * The last slot whose command failed unexpectedly, and was refused; 0 for none. Replicas compare their states there at once: see
     * {@link Replica#agreement}. On any thread.
     */
    default long failedSlot() {
        return 0;
    }

    /**
     * The first slot whose state is in doubt: a command failed there, perhaps only on this node, and no {@link Replica#agreement} has
     * confirmed the state since. It changes before such a state can be read. On any thread.
     *
     * @return {@link Long#MAX_VALUE} if there is no doubt; 0 if the slot is unknown
     */
    default long doubtedFrom() {
        return Long.MAX_VALUE;
    }

    /** Whether its state waits for room on the disk, so that {@link #apply} blocks or soon will. Such a node should not lead. On any thread. */
    default boolean isShortOfSpace() {
        return false;
    }

    /**
     * Whether it takes no more entries, because the node stops. They stay in the log for the next start. Never true before the replica
     * has opened, and never false again.
     */
    default boolean hasStopped() {
        return false;
    }

    /** A majority has another state. Until {@link #rebuilt}, a restart must not continue with this one, however the process ends. */
    default void foundWrong() {}

    /** A wrong or damaged state was replaced, also on the disk. */
    default void rebuilt() {}

    /**
     * A report for the other nodes. Called several times a second, on any lane.
     *
     * @return {@link MachineReport#NONE} if there is nothing to report
     */
    default MachineReport report() {
        return MachineReport.NONE;
    }

    /** The states that it keeps on its own disk; empty if it keeps none, and its snapshots are written. */
    default Optional<KeptStates> keeps() {
        return Optional.empty();
    }

    /** A read-only view of the current state, in constant time. */
    Frozen freeze();

    /**
     * Replaces the state by one that {@link Frozen#writeTo} wrote.
     *
     * @throws IOException if the stream is damaged; the state is then unusable until another load succeeds
     */
    void load(InputStream snapshot) throws IOException;

    /** The state at one slot, valid until it is closed. */
    interface Frozen extends AutoCloseable {
        /** Its slot. */
        long slot();

        /** Writes the state; equal states give equal bytes. Runs on the snapshot lane while commands are applied. */
        void writeTo(OutputStream out) throws IOException;

        /** The same bytes as a stream that needs no closing. A state that doesn't fit into memory makes them as they are read. */
        default InputStream open() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            writeTo(bytes);
            return new ByteArrayInputStream(bytes.toByteArray());
        }

        @Override
        void close();
    }
}
