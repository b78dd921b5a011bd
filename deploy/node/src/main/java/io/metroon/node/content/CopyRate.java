package io.metroon.node.content;

import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The bytes a second that were copied in the last ten seconds. Thread-safe. */
final class CopyRate {
    private static final int SECONDS = 10;

    private final NavigableMap<Long, Long> bytesBySecond = new TreeMap<>();

    synchronized void add(long bytes) {
        bytesBySecond.merge(advance(), bytes, Long::sum);
    }

    synchronized long bytesPerSecond() {
        long now = advance();
        SortedMap<Long, Long> past = bytesBySecond.headMap(now);
        return past.isEmpty()
                ? 0
                : past.values().stream().mapToLong(Long::longValue).sum() / (now - past.firstKey());
    }

    private long advance() {
        long now = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        bytesBySecond.headMap(now - SECONDS).clear();
        return now;
    }
}
