package io.metroon.gateway.rest;

import io.metroon.gateway.admission.Admission;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.Bounds;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The open streams of changes of a gateway. One timer serves all of them, a part at each tick. They share the memory for
 * messages that their clients have not read yet. Thread-safe.
 */
final class ChangeStreams {
    /** How often a client hears of a stream without changes; more often if idle connections are closed soon. */
    static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);
    /** The longest message, approximately. */
    static final long MESSAGE_BYTES_MAX = 4 << 20;

    private static final int HEAP_SHARE = 16;
    private static final int PARTS = 15;

    private final Admission admission;
    private final Counter slow;
    private final long tickMillis;
    /** By the tick at which they hear of progress. */
    private final List<Set<ChangeStream>> streams = IntStream.range(0, PARTS)
            .<Set<ChangeStream>>mapToObj(tick -> ConcurrentHashMap.newKeySet())
            .toList();

    private final Queue<ChangeStream> waiting = new ArrayDeque<>();
    private long bytesFree =
            Math.max(2 * MESSAGE_BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    private int added;
    private int open;
    private int ticks;
    private long timer = -1;
    private boolean ended;

    ChangeStreams(Bounds bounds, MeterRegistry registry) {
        Bounds.Shares shares = bounds.shares();
        long interval =
                Math.min(PROGRESS_INTERVAL.toMillis(), bounds.idleTimeout().toMillis() / 5);
        tickMillis = Math.max(1, interval / PARTS);
        admission = new Admission(
                "watchers",
                "http.watchers",
                shares.watchersMax(),
                shares.watchersOfClientMax(),
                new HeapBudget(bytesFree));
        Gauge.builder("metroon.http.watchers", admission, Admission::acquired)
                .description("Open streams of changes")
                .register(registry);
        slow = Counter.builder("metroon.http.watchers.slow")
                .description("Streams of changes ended because the client did not read them")
                .register(registry);
    }

    Admission admission() {
        return admission;
    }

    /** Adds a stream; returns whether the gateway still serves any. */
    synchronized boolean add(ChangeStream stream, Vertx vertx) {
        if (ended) {
            return false;
        }
        streams.get(Math.floorMod(added++, PARTS)).add(stream);
        open++;
        if (timer < 0) {
            timer = vertx.setPeriodic(tickMillis, id -> tick());
        }
        return true;
    }

    synchronized void remove(ChangeStream stream, Vertx vertx) {
        if (streams.stream().anyMatch(some -> some.remove(stream)) && --open == 0) {
            vertx.cancelTimer(timer);
            timer = -1;
        }
    }

    private void tick() {
        Set<ChangeStream> due = streams.get(ticks++ % PARTS);
        due.stream()
                .findFirst()
                .ifPresent(any -> any.checkNode(cutOff -> cutOff.ifPresentOrElse(
                        reason -> due.forEach(stream -> stream.endSoon(reason)),
                        () -> due.forEach(ChangeStream::progressSoon))));
    }

    /** Ends all streams, and those to come. */
    void end(String reason) {
        synchronized (this) {
            ended = true;
        }
        streams.forEach(some -> some.forEach(stream -> stream.endSoon(reason)));
    }

    /** Notes that a client was too slow. */
    void countSlow() {
        slow.increment();
    }

    /** Lets a stream read changes when there is memory for the longest message: now or later. */
    void enter(ChangeStream stream) {
        synchronized (this) {
            if (bytesFree < MESSAGE_BYTES_MAX) {
                waiting.add(stream);
                return;
            }
            bytesFree -= MESSAGE_BYTES_MAX;
        }
        stream.read();
    }

    /** Gives memory back. */
    void release(long bytes) {
        List<ChangeStream> next = new ArrayList<>();
        synchronized (this) {
            bytesFree += bytes;
            while (bytesFree >= MESSAGE_BYTES_MAX && !waiting.isEmpty()) {
                bytesFree -= MESSAGE_BYTES_MAX;
                next.add(waiting.remove());
            }
        }
        next.forEach(ChangeStream::readSoon);
    }
}
