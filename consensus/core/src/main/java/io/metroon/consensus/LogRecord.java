package io.metroon.consensus;

import io.metroon.consensus.epoch.EpochConfig;

/** A record of the write-ahead log. Records are numbered consecutively from 1: the LSN. */
public sealed interface LogRecord {
    /** The epoch that the record belongs to. */
    long epoch();

    /** Approximate size in bytes. */
    default int weight() {
        return 64;
    }

    /**
     * A promise: this node takes part in no ballot below this one.
     *
     * @param epoch the epoch
     * @param ballot the promise
     */
    record Promised(long epoch, Ballot ballot) implements LogRecord {}

    /**
     * A vote. A later record for the same slot replaces it.
     *
     * @param epoch the epoch
     * @param entry the value and the ballot it was voted for under
     */
    record Accepted(long epoch, Entry entry) implements LogRecord {
        @Override
        public int weight() {
            return entry.weight();
        }
    }

    /**
     * A chosen value that this node had not voted for.
     *
     * @param epoch the epoch
     * @param entry the value and a ballot under which it was proposed
     */
    record Chosen(long epoch, Entry entry) implements LogRecord {
        @Override
        public int weight() {
            return entry.weight();
        }
    }

    /**
     * Removes the entries above a slot that earlier records of this epoch contain; the leader's log has other entries
     * there.
     *
     * @param epoch the epoch
     * @param slot the last one that remains
     */
    record Truncated(long epoch, long slot) implements LogRecord {}

    /**
     * The start of an epoch.
     *
     * @param config of the epoch
     * @param chosenUpTo everything up to here is chosen, and the newest record of each slot has its value; 0 if unknown
     */
    record EpochStarted(EpochConfig config, long chosenUpTo) implements LogRecord {
        @Override
        public long epoch() {
            return config.epoch();
        }
    }
}
