package io.metroon.replica;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * States that a state machine has on its own disk. A snapshot then needn't be written: the state at its slot is kept, and its bytes
 * are produced when somebody asks for them. On the apply lane unless a method says otherwise.
 *
 * <p>The state machine also saves its current state from time to time and when it is closed, always after a whole entry, and
 * continues with the last saved one. Each saved state has a note of the replica, so that the log before it isn't needed.
 */
public interface KeptStates {
    /** A state on the disk. {@link #close} does nothing. */
    interface Kept extends StateMachine.Frozen {
        /** Its note. */
        byte[] note();
    }

    /** The note of the state with which the state machine was opened; empty if it has none. */
    byte[] note();

    /**
     * Sets the source of the notes. The state machine takes one while it applies or skips the entry after which it saves its state,
     * and when it is closed.
     */
    void noteWith(Supplier<byte[]> notes);

    /**
     * Keeps the state after the last slot until {@link #retain}, in the background.
     *
     * @return completes on any thread when the state is durable. Fails if it isn't kept, because earlier ones are still being written
     *     or because the state was replaced; that is no fault
     */
    CompletableFuture<Void> keep();

    /** The kept states, newest first; on any lane. */
    List<Kept> kept();

    /** Deletes the kept states at other slots; on any lane. */
    void retain(LongPredicate slots);

    /** Returns to a kept state. */
    void restore(Kept state);

    /** The state of a peer on this disk, beside the own ones. A restart forgets it. */
    interface Received {
        /** Makes it the current state and the only kept one, durably and in one step. */
        void install();

        /** Deletes it instead; on any thread. */
        void discard();
    }

    /**
     * Writes the state of a peer to the disk; on any thread, while commands are applied. If that fails, nothing is left of it.
     *
     * @param state as {@link StateMachine#load} reads it
     */
    Received receive(byte[] note, InputStream state) throws IOException;
}
