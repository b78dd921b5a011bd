package io.metroon.client;

import java.util.Optional;

/** The outcome of one operation of a batch. */
public sealed interface Outcome {

    /**
     * The operation succeeded.
     *
     * @param stat attributes of the entry after the operation; empty for a delete
     * @param created whether the operation created the entry
     * @param replayed whether the server had already executed the operation and repeated its first reply
     * @param revision at which it took effect, or whose state it read; in a batch that of the last operation. -1 if it is not known
     * @param result what else it returned
     */
    record Done(Optional<Stat> stat, boolean created, boolean replayed, long revision, Optional<Result> result)
            implements Outcome {
        /** A success at an unknown revision, without another result. */
        public Done(Optional<Stat> stat, boolean created, boolean replayed) {
            this(stat, created, replayed, -1, Optional.empty());
        }

        /** The result of {@link Operation.GetPage}. */
        public Page page() {
            return result(Page.class);
        }

        /** The result of {@link Operation.Read}. */
        public Bytes bytes() {
            return result(Bytes.class);
        }

        /** The result of {@link Operation.GetRanges}. */
        public DataRanges ranges() {
            return result(DataRanges.class);
        }

        /** The result of {@link LeaseOperation.Acquire} and {@link LeaseOperation.Renew}. */
        public Lease lease() {
            return result(Lease.class);
        }

        /** The result of {@link LeaseOperation.GetWriter}: the lease of the file's sole writer. */
        public Optional<Lease> writer() {
            return result.map(unused -> lease());
        }

        /** The result of {@link LeaseOperation.GetConflict}: a lock that is in the way. */
        public Optional<RangeLock> conflict() {
            return result.map(unused -> result(RangeLock.class));
        }

        /** What an open for writing and a stat through a handle may tell, from feature level 12 on. */
        public Optional<Room> room() {
            return result.filter(Room.class::isInstance).map(Room.class::cast);
        }

        private <T extends Result> T result(Class<T> type) {
            return result.filter(type::isInstance)
                    .map(type::cast)
                    .orElseThrow(() -> new IllegalStateException("the operation returned no " + type.getSimpleName()));
        }
    }

    /**
     * The operation failed, or it is not known whether it took effect.
     *
     * @param cause the failure
     */
    record Failed(MetroonException cause) implements Outcome {}

    /**
     * The attributes of the entry after the operation.
     *
     * @throws MetroonException if the operation failed
     * @throws IllegalStateException if the operation was a delete
     */
    default Stat entry() {
        return done().stat().orElseThrow(() -> new IllegalStateException("a delete returns no entry"));
    }

    /**
     * This outcome as a success.
     *
     * @throws MetroonException if the operation failed
     */
    default Done done() {
        if (this instanceof Failed failed) {
            throw failed.cause();
        }
        return (Done) this;
    }
}
