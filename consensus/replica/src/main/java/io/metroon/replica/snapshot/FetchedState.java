package io.metroon.replica.snapshot;

import java.io.IOException;

/**
 * The whole state of a peer on this node's disk. It is either installed or discarded, on the apply lane.
 */
public record FetchedState(SnapshotManifest manifest, Installer installer, Runnable discard) {
    /** Gives the state to the state machine. */
    @FunctionalInterface
    public interface Installer {
        /**
         * Returns when a restart would continue with the state.
         *
         * @param replaces whether the states of this node are wrong or damaged, so that they go even if they are newer
         */
        void install(boolean replaces) throws IOException;
    }
}
