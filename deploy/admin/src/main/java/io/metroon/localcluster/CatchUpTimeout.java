package io.metroon.localcluster;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Ends the wait for a new member after ten minutes without progress. A state transfer may take hours, and one that fails starts
 * again, so only getting further than ever before counts.
 */
final class CatchUpTimeout {
    private static final Duration STALL = Duration.ofMinutes(10);
    private static final Pattern FETCHED = Pattern.compile("(\\d+) of \\d+ MiB");
    private static final Pattern LACKING = Pattern.compile("lacks (\\d+) revisions");

    private final LongSupplier nanoClock;
    private long advancedNanos;
    private long mostFetched = -1;
    private long leastLacking = Long.MAX_VALUE;

    CatchUpTimeout(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        advancedNanos = nanoClock.getAsLong();
    }

    /** Takes what the node's status says of its state transfer. */
    void saw(String transfer) {
        long fetched = number(FETCHED, transfer, mostFetched);
        long lacking = number(LACKING, transfer, leastLacking);
        if (fetched > mostFetched || lacking < leastLacking) {
            mostFetched = fetched;
            leastLacking = lacking;
            advancedNanos = nanoClock.getAsLong();
        }
    }

    private static long number(Pattern pattern, String text, long otherwise) {
        Matcher found = pattern.matcher(text);
        return found.find() ? Long.parseLong(found.group(1)) : otherwise;
    }

    boolean isOver() {
        return nanoClock.getAsLong() - advancedNanos >= STALL.toNanos();
    }
}
