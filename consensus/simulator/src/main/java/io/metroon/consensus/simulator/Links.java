package io.metroon.consensus.simulator;

import java.util.concurrent.TimeUnit;

/** Links between three nodes that are slower than a switch. They carry TCP: a lost packet delays its frame, and those behind it. */
public enum Links {
    /** 10 Mbit/s, and 2 ms for a round trip. */
    NARROW(1_250_000, 0, 2, 2, 2),
    /** 2 % of the packets are lost, and 10 ms for a round trip. */
    LOSSY(0, 0.02, 10, 10, 10),
    /** Round trips of 60 ms from node 1 to 2, 80 ms from 1 to 3, and 140 ms from 2 to 3. */
    REGIONS(0, 0, 60, 80, 140);

    private static final int PACKET_BYTES = 1_448;

    private final long bytesPerSecond;
    private final double lossRate;
    private final int millis12;
    private final int millis13;
    private final int millis23;

    Links(long bytesPerSecond, double lossRate, int millis12, int millis13, int millis23) {
        this.bytesPerSecond = bytesPerSecond;
        this.lossRate = lossRate;
        this.millis12 = millis12;
        this.millis13 = millis13;
        this.millis23 = millis23;
    }

    Capacity capacity() {
        return Capacity.ofLinks(bytesPerSecond);
    }

    /** The time on the way. TCP sends a lost packet again after about two round trips, the timeout of its probe (RFC 8985). */
    long delayNanos(int from, int to, int frameBytes, SeededRandom random) {
        long roundTrip = TimeUnit.MILLISECONDS.toNanos(
                from != 3 && to != 3 ? millis12 : from != 2 && to != 2 ? millis13 : millis23);
        long delay = roundTrip / 2;
        int packets = frameBytes / PACKET_BYTES + 1;
        for (double lost = 1 - Math.pow(1 - lossRate, packets); random.chance(lost); lost = lossRate) {
            delay += 2 * roundTrip;
        }
        return delay;
    }
}
