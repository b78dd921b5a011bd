package io.metroon.benchmarks.compare;

import io.metroon.consensus.simulator.LinkTrial;
import io.metroon.replica.ReadLevel;
import java.time.Duration;

/** What is timed on each kind of slow links. The writes are last, since they go on beside the reads. */
enum Latency {
    LINEARIZABLE("linearizable read at the leader"),
    FOLLOWER_LINEARIZABLE("linearizable read at a follower"),
    LEASE("lease read at the leader"),
    QUORUM("quorum read at a follower"),
    AT_LEAST("read of at least the last write at a follower"),
    BOUNDED("read bounded by a second at a follower"),
    STALE("stale read at a follower"),
    WRITE("write at the leader"),
    FOLLOWER_WRITE("write at a follower");

    static final String LOAD =
            " Two clients at each node write 4 KiB, with pauses of 50 ms. Means, at the leader and at its farthest follower.";

    final String title;

    Latency(String title) {
        this.title = title;
    }

    double millis(LinkTrial trial) {
        return switch (this) {
            case LINEARIZABLE -> trial.readMillis(LinkTrial.LEADER, slot -> new ReadLevel.Linearizable());
            case FOLLOWER_LINEARIZABLE -> trial.readMillis(LinkTrial.FOLLOWER, slot -> new ReadLevel.Linearizable());
            case LEASE -> trial.readMillis(LinkTrial.LEADER, slot -> new ReadLevel.Lease());
            case QUORUM -> trial.readMillis(LinkTrial.FOLLOWER, slot -> new ReadLevel.Quorum());
            case AT_LEAST -> trial.readMillis(LinkTrial.FOLLOWER, ReadLevel.AtLeast::new);
            case BOUNDED -> trial.readMillis(LinkTrial.FOLLOWER, slot -> new ReadLevel.Bounded(Duration.ofSeconds(1)));
            case STALE -> trial.readMillis(LinkTrial.FOLLOWER, slot -> new ReadLevel.Stale());
            case WRITE -> trial.writeMillis(LinkTrial.LEADER);
            case FOLLOWER_WRITE -> trial.writeMillis(LinkTrial.FOLLOWER);
        };
    }
}
