package io.metroon.consensus;

/**
 * Limits and times of a core. The caller defines the length of a tick; 10 ms in production.
 *
 * @param heartbeatTicks between heartbeats
 * @param electionTimeoutTicks a node runs for leader after hearing nothing from one for a random time between one and
 *     two of these timeouts
 * @param windowSlots maximum number of slots in flight above the chosen prefix: W
 * @param windowBytes maximum bytes in flight above the chosen prefix, and to each peer; more proposals wait
 * @param queueBytes maximum bytes of waiting proposals; more are refused
 * @param backlogBytes maximum bytes of entries that a node has and has not applied, and of records that its disk has
 *     not synced; above it a leader refuses proposals, and a follower accepts no entries until it has caught up
 * @param messageBytes maximum sum of payloads in one message, which always holds at least one entry
 * @param cacheBytes applied entries kept in memory for slow peers
 * @param reads settings of bounded-staleness reads and leases
 */
public record ConsensusSettings(
        int heartbeatTicks,
        int electionTimeoutTicks,
        int windowSlots,
        int windowBytes,
        int queueBytes,
        int backlogBytes,
        int messageBytes,
        int cacheBytes,
        ReadSettings reads) {
    /** The heap size that {@link #DEFAULT} is meant for. */
    private static final long HEAP_BYTES = 256L << 20;

    /**
     * For a tick of 10 ms: a heartbeat every 50 ms, an election after 0.5 to 1 s without a leader. For a heap of 256
     * MiB.
     */
    public static final ConsensusSettings DEFAULT = new ConsensusSettings(
                    5, 50, 1_024, 8 << 20, 16 << 20, 16 << 20, 256 << 10, 16 << 20)
            .withReads(ReadSettings.DEFAULT);

    /** Settings without leases and without reads of bounded staleness. */
    public ConsensusSettings(
            int heartbeatTicks,
            int electionTimeoutTicks,
            int windowSlots,
            int windowBytes,
            int queueBytes,
            int backlogBytes,
            int messageBytes,
            int cacheBytes) {
        this(
                heartbeatTicks,
                electionTimeoutTicks,
                windowSlots,
                windowBytes,
                queueBytes,
                backlogBytes,
                messageBytes,
                cacheBytes,
                ReadSettings.NONE);
    }

    /**
     * Ticks between the heartbeats of an idle leader: two fifths of the election timeout. With leases it is the usual
     * interval, because heartbeats renew them.
     */
    public int idleHeartbeatTicks() {
        return reads.leases() ? heartbeatTicks : Math.max(heartbeatTicks, electionTimeoutTicks * 2 / 5);
    }

    /** Ticks between the heartbeats of a leader that rests: two election timeouts. */
    public int restHeartbeatTicks() {
        return 2 * electionTimeoutTicks;
    }

    /**
     * Maximum bytes of chosen entries in flight to a node that catches up. At most half of its backlog, so that it can work on one
     * half while the other arrives.
     */
    public int catchUpBytes() {
        return Math.min(windowBytes, backlogBytes / 2);
    }

    /** The same settings with other reads. */
    public ConsensusSettings withReads(ReadSettings other) {
        return new ConsensusSettings(
                heartbeatTicks,
                electionTimeoutTicks,
                windowSlots,
                windowBytes,
                queueBytes,
                backlogBytes,
                messageBytes,
                cacheBytes,
                other);
    }

    /** The same settings with byte limits reduced in proportion to a heap below 256 MiB. */
    public ConsensusSettings fitting(long heapBytes) {
        double share = Math.min(1, (double) heapBytes / HEAP_BYTES);
        return new ConsensusSettings(
                heartbeatTicks,
                electionTimeoutTicks,
                windowSlots,
                (int) (windowBytes * share),
                (int) (queueBytes * share),
                (int) (backlogBytes * share),
                messageBytes,
                (int) (cacheBytes * share),
                reads);
    }
}
