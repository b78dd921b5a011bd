package io.metroon.benchmarks.compare;

import io.metroon.consensus.simulator.Links;

/** The measures, in the order of the report. */
enum Measure {
    SIM_MESSAGES_ALONE(Group.SIMULATOR, "messages per operation, few at a time", "", false),
    SIM_SYNCS_ALONE(Group.SIMULATOR, "syncs per operation, few at a time", "", false),
    SIM_OCTETS_ALONE(Group.SIMULATOR, "bytes on the wire per operation, few at a time", "B", false),
    SIM_MESSAGES(Group.SIMULATOR, "messages per operation, 48 at a time", "", false),
    SIM_SYNCS(Group.SIMULATOR, "syncs per operation, 48 at a time", "", false),
    SIM_OCTETS(Group.SIMULATOR, "bytes on the wire per operation, 48 at a time", "B", false),
    SIM_LATENCY(Group.SIMULATOR, "latency, few at a time, median", "ms", false),
    SIM_LATENCY_99(Group.SIMULATOR, "latency, few at a time, 99 %", "ms", false),
    SIM_LEADER(Group.SIMULATOR, "kill of the leader to the next leader that serves", "ms", false),
    SIM_WRITE(Group.SIMULATOR, "kill of the leader to the next acknowledged write", "ms", false),
    SIM_SILENT(Group.SIMULATOR, "leader cut off silently to the next acknowledged write", "ms", false),
    SIM_ELECTION_MESSAGES(Group.SIMULATOR, "election over a half-full window: messages", "", false),
    SIM_ELECTION_OCTETS(Group.SIMULATOR, "election over a half-full window: bytes", "B", false),
    SIM_ELECTION_TIME(Group.SIMULATOR, "election over a half-full window: kill to a serving leader", "ms", false),
    SIM_CATCH_UP_OCTETS(Group.SIMULATOR, "bytes to a node that missed 1,000 slots, per slot", "B", false),
    SIM_CATCH_UP_TIME(Group.SIMULATOR, "time for it to catch up", "ms", false),
    SIM_QUORUM_LOSS(Group.SIMULATOR_SHAPES, "quorum loss: longest time without a write", "ms", false),
    SIM_CONSTRAINED(Group.SIMULATOR_SHAPES, "constrained election: longest time without a write", "ms", false),
    SIM_CHAINED(Group.SIMULATOR_SHAPES, "chained: longest time without a write", "ms", false),
    NARROW_WRITE(Group.NARROW, Latency.WRITE),
    NARROW_FOLLOWER_WRITE(Group.NARROW, Latency.FOLLOWER_WRITE),
    NARROW_LINEARIZABLE(Group.NARROW, Latency.LINEARIZABLE),
    NARROW_FOLLOWER_LINEARIZABLE(Group.NARROW, Latency.FOLLOWER_LINEARIZABLE),
    NARROW_LEASE(Group.NARROW, Latency.LEASE),
    NARROW_QUORUM(Group.NARROW, Latency.QUORUM),
    NARROW_AT_LEAST(Group.NARROW, Latency.AT_LEAST),
    NARROW_BOUNDED(Group.NARROW, Latency.BOUNDED),
    NARROW_STALE(Group.NARROW, Latency.STALE),
    LOSSY_WRITE(Group.LOSSY, Latency.WRITE),
    LOSSY_FOLLOWER_WRITE(Group.LOSSY, Latency.FOLLOWER_WRITE),
    LOSSY_LINEARIZABLE(Group.LOSSY, Latency.LINEARIZABLE),
    LOSSY_FOLLOWER_LINEARIZABLE(Group.LOSSY, Latency.FOLLOWER_LINEARIZABLE),
    LOSSY_LEASE(Group.LOSSY, Latency.LEASE),
    LOSSY_QUORUM(Group.LOSSY, Latency.QUORUM),
    LOSSY_AT_LEAST(Group.LOSSY, Latency.AT_LEAST),
    LOSSY_BOUNDED(Group.LOSSY, Latency.BOUNDED),
    LOSSY_STALE(Group.LOSSY, Latency.STALE),
    REGIONS_WRITE(Group.REGIONS, Latency.WRITE),
    REGIONS_FOLLOWER_WRITE(Group.REGIONS, Latency.FOLLOWER_WRITE),
    REGIONS_LINEARIZABLE(Group.REGIONS, Latency.LINEARIZABLE),
    REGIONS_FOLLOWER_LINEARIZABLE(Group.REGIONS, Latency.FOLLOWER_LINEARIZABLE),
    REGIONS_LEASE(Group.REGIONS, Latency.LEASE),
    REGIONS_QUORUM(Group.REGIONS, Latency.QUORUM),
    REGIONS_AT_LEAST(Group.REGIONS, Latency.AT_LEAST),
    REGIONS_BOUNDED(Group.REGIONS, Latency.BOUNDED),
    REGIONS_STALE(Group.REGIONS, Latency.STALE),

    CREATE_ALONE(Group.PROCESSES, "creates per second, one at a time", "/s", true),
    CREATE_ALONE_MEDIAN(Group.PROCESSES, "latency of a create, one at a time, median", "ms", false),
    CREATE_ALONE_99(Group.PROCESSES, "latency of a create, one at a time, 99 %", "ms", false),
    MESSAGES_ALONE(Group.PROCESSES, "messages per create, one at a time", "", false),
    SYNCS_ALONE(Group.PROCESSES, "syncs per create, one at a time", "", false),
    OCTETS_ALONE(Group.PROCESSES, "bytes on the wire per create, one at a time", "B", false),
    CREATE(Group.PROCESSES, "creates per second, 64 at a time", "/s", true),
    CREATE_MEDIAN(Group.PROCESSES, "latency of a create, 64 at a time, median", "ms", false),
    CREATE_99(Group.PROCESSES, "latency of a create, 64 at a time, 99 %", "ms", false),
    MESSAGES(Group.PROCESSES, "messages per create, 64 at a time", "", false),
    SYNCS(Group.PROCESSES, "syncs per create, 64 at a time", "", false),
    OCTETS(Group.PROCESSES, "bytes on the wire per create, 64 at a time", "B", false),
    STAT(Group.PROCESSES, "linearizable stats per second, 64 at a time", "/s", true),
    LEADER(Group.PROCESSES, "kill -9 of the leader to the next leader", "ms", false),
    WRITE(Group.PROCESSES, "kill -9 of the leader to the next acknowledged write", "ms", false),
    CATCH_UP_OCTETS(Group.PROCESSES, "bytes to a node that missed 5,000 creates, per create", "B", false),
    CATCH_UP_TIME(Group.PROCESSES, "start of its process until it has caught up", "ms", false),
    QUORUM_LOSS(Group.PROCESS_SHAPES, "quorum loss: longest time without a write", "ms", false),
    CONSTRAINED(Group.PROCESS_SHAPES, "constrained election: longest time without a write", "ms", false),
    CHAINED(Group.PROCESS_SHAPES, "chained: longest time without a write", "ms", false);

    /** Where the measurements were made. */
    enum Group {
        SIMULATOR(
                "In the simulator",
                "Three nodes; links of 0.1 ms, syncs of 0.2 ms on average; writes of 128 bytes. Virtual time,"
                        + " independent of this machine. Includes heartbeats."),
        SIMULATOR_SHAPES(
                "Partial connectivity, in the simulator",
                "Five nodes, or three for chained; clients write at all of them. The links are cut for twelve"
                        + " election timeouts, 6,000 ms: that value in a row means that no write succeeded."),
        NARROW("A narrow link, in the simulator", "10 Mbit/s, and round trips of 2 ms." + Latency.LOAD),
        LOSSY("A lossy link, in the simulator", "TCP repeats 2 % of the packets; round trips of 10 ms." + Latency.LOAD),
        REGIONS(
                "Three regions, in the simulator",
                "Round trips of 60 and 80 ms from the leader, and 140 ms between the followers." + Latency.LOAD),
        PROCESSES(
                "On real processes",
                "Three nodes and the load generator on this machine, over loopback. Every write is synced to disk"
                        + " before it is acknowledged."),
        PROCESS_SHAPES(
                "Partial connectivity, on real processes",
                "Five nodes, or three for chained, through a network in user space that holds back data on cut"
                        + " links. A client writes at each node. The links are cut for 6,000 ms.");

        final String title;
        final String explanation;

        Group(String title, String explanation) {
            this.title = title;
            this.explanation = explanation;
        }
    }

    final Group group;
    final String title;
    final String unit;
    final boolean moreIsBetter;

    Measure(Group group, Latency latency) {
        this(group, latency.title, "ms", false);
    }

    Measure(Group group, String title, String unit, boolean moreIsBetter) {
        this.group = group;
        this.title = title;
        this.unit = unit;
        this.moreIsBetter = moreIsBetter;
    }

    static Measure of(Links links, Latency latency) {
        return valueOf(links.name() + "_" + latency.name());
    }
}
