package io.metroon.consensus.simulator;

import io.metroon.replica.transport.PeerNetwork;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Links between nodes. Frames may be lost, repeated, delayed, reordered or corrupted; links can be cut in one direction
 * and delayed.
 */
final class SimulatedNetwork {
    /** Receives the frames for a node. */
    interface Destination {
        void deliver(int from, byte[] frame);

        /** A frame has been arriving for so long. */
        void receiving(int from, long nanos);
    }

    private final EventQueue events;
    private final SeededRandom random;
    private final Swarm swarm;
    private final Coverage coverage;
    private final double lossRate;
    private final double duplicationRate;
    private final double corruptionRate;
    private final double stragglerRate;
    private final List<Destination> destinations = new ArrayList<>();
    private final boolean[][] cut;
    private final long[][] cloggedUntil;
    private final long[][] lastArrival;
    private final long[][] busyUntil;
    private final long[][] queuedBytes;
    private final double[][] slowness;
    private boolean healthy;
    private @Nullable Links links;
    private final long[] bytesTo;
    private long framesSent;

    SimulatedNetwork(EventQueue events, SeededRandom random, Swarm swarm, Coverage coverage, Schedule schedule) {
        this.events = events;
        this.random = random;
        this.swarm = swarm;
        this.coverage = coverage;
        lossRate = schedule.rate("loss", swarm.lossRate());
        duplicationRate = schedule.rate("repetition", swarm.duplicationRate());
        corruptionRate = schedule.rate("corruption", swarm.corruptionRate());
        stragglerRate = schedule.rate("stragglers", swarm.stragglerRate());
        int size = swarm.nodes() + swarm.spares() + 1;
        cut = new boolean[size][size];
        cloggedUntil = new long[size][size];
        lastArrival = new long[size][size];
        busyUntil = new long[size][size];
        queuedBytes = new long[size][size];
        slowness = new double[size][size];
        bytesTo = new long[size];
        for (double[] links : slowness) {
            for (int to = 0; to < size; to++) {
                links[to] = random.chance(0.3) ? swarm.slowest() : 1;
            }
        }
    }

    void attach(Destination destination) {
        destinations.add(destination);
    }

    /** Number of frames sent by nodes. */
    long framesSent() {
        return framesSent;
    }

    /** Bytes of the frames sent to this node. */
    long bytesSentTo(int node) {
        return bytesTo[node];
    }

    /** Sends a frame, which may arrive never, once, or several times. */
    void send(int from, int to, byte[] frame) {
        framesSent++;
        bytesTo[to] += frame.length;
        events.mix(Arrays.hashCode(frame) * 31L + to);
        if (cut[from][to] || (!healthy && random.chance(lossRate))) {
            coverage.saw(cut[from][to] ? "frame lost in a partition" : "frame lost");
            return;
        }
        transmit(from, to, frame);
        if (!healthy && random.chance(duplicationRate)) {
            coverage.saw("frame repeated");
            transmit(from, to, frame);
        }
    }

    private void transmit(int from, int to, byte[] frame) {
        byte[] carried = frame.clone();
        if (!healthy && frame.length > 0 && random.chance(corruptionRate)) {
            coverage.saw("frame corrupted");
            carried[random.below(frame.length)] ^= (byte) (1 << random.below(8));
        }
        if (queuedBytes[from][to] > swarm.capacity().linkQueueBytes()) {
            coverage.saw("frame lost at a full link");
            return;
        }
        queuedBytes[from][to] += frame.length;
        long begins = Math.max(Math.max(events.now(), cloggedUntil[from][to]), busyUntil[from][to]);
        busyUntil[from][to] = begins + swarm.capacity().nanosFor(frame.length);
        long arrival = busyUntil[from][to]
                + delay(from, to)
                + (links == null ? 0 : links.delayNanos(from, to, frame.length, random));
        if (swarm.inOrder() || healthy) {
            arrival = Math.max(arrival, lastArrival[from][to] + 1);
            lastArrival[from][to] = arrival;
        }
        events.at(arrival, () -> arrive(from, to, carried));
        reportSlowFrame(from, to, arrival - swarm.capacity().nanosFor(frame.length), arrival);
    }

    private void reportSlowFrame(int from, int to, long firstByte, long lastByte) {
        long step = PeerNetwork.Receiver.SLOW_FRAME_NANOS;
        for (long at = firstByte + step; at < lastByte; at += step) {
            events.at(at, () -> {
                if (!cut[from][to]) {
                    destinations.get(to - 1).receiving(from, events.now() - firstByte);
                }
            });
        }
    }

    private void arrive(int from, int to, byte[] frame) {
        queuedBytes[from][to] -= frame.length;
        if (!cut[from][to]) {
            destinations.get(to - 1).deliver(from, frame);
        }
    }

    private long delay(int from, int to) {
        if (healthy) {
            return 50_000 + random.exponential(150_000);
        }
        if (random.chance(stragglerRate)) {
            // After elections, restarts and new ballots, when nobody expects it any more.
            coverage.saw("frame arrived seconds late");
            return random.exponential(random.chance(0.5) ? swarm.electionTimeoutNanos() : 50 * swarm.delayNanosMean());
        }
        double mean = swarm.delayNanosMean() * slowness[from][to];
        return (long) (mean / 4) + random.exponential(mean);
    }

    /** Cuts the link from one node to another; the opposite direction is not affected. */
    void cut(int from, int to) {
        cut[from][to] = true;
    }

    void cutBothWays(int one, int other) {
        cut(one, other);
        cut(other, one);
    }

    /** Delays all frames from one node to another until this time has passed. */
    void clog(int from, int to, long nanos) {
        cloggedUntil[from][to] = Math.max(cloggedUntil[from][to], events.now() + nanos);
    }

    void use(Links slow) {
        links = slow;
    }

    /** Restores all links. Frames in flight are not affected. */
    void heal() {
        for (int from = 1; from < cut.length; from++) {
            for (int to = 1; to < cut.length; to++) {
                cut[from][to] = false;
                cloggedUntil[from][to] = 0;
            }
        }
    }

    /** From now on frames are lost only where links are cut, and never repeated, corrupted or reordered. */
    void becomeHealthy() {
        healthy = true;
        heal();
    }

    /** The network as one process sees it. */
    PeerNetwork endpoint(SimulatedHost<?, ?> host, SimulatedProcess process) {
        return new PeerNetwork() {
            private final List<Runnable> unflushed = new ArrayList<>();

            @Override
            public void send(int node, byte[] frame) {
                host.requireNotStopped(process);
                unflushed.add(() -> SimulatedNetwork.this.send(host.node(), node, frame));
            }

            @Override
            public void flush() {
                if (process.isAlive()) {
                    unflushed.forEach(Runnable::run);
                }
                unflushed.clear();
            }

            @Override
            public void listen(Receiver receiver) {
                host.listen(process, receiver);
            }
        };
    }
}
