package io.metroon.node.status;

import java.time.Duration;
import java.util.function.LongSupplier;

/** How long a caller waits for members that count their chunks. A count of large disks takes hours, so its progress decides. Not thread-safe. */
public final class CountWait {
    private static final Duration STALL = Duration.ofMinutes(5);

    /** For a count that begins again and again. */
    private static final Duration WHOLE = Duration.ofHours(24);

    private final LongSupplier nanoClock;
    private final long beganNanos;
    private long advancedNanos;
    private String last = "";

    public CountWait(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        beganNanos = nanoClock.getAsLong();
        advancedNanos = beganNanos;
    }

    /** Whether to ask again after this answer, which changes as the count gets on. */
    public boolean goesOn(String answer) {
        long now = nanoClock.getAsLong();
        if (!answer.equals(last)) {
            last = answer;
            advancedNanos = now;
        }
        return now - advancedNanos < STALL.toNanos() && now - beganNanos < WHOLE.toNanos();
    }
}
