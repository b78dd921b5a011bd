package io.metroon.fuse.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.fuse.host.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Things of one kind that the kernel must drop. Thread-safe.
 *
 * <p>A drop waits in the kernel while a request about its place is open: its directory, or its file. That can last as long as the mount's
 * timeout. So one worker at a time has a place and takes all of its drops, and other places get other workers.
 */
final class Lane<T> {
    private final Setting setting;
    private final ToLongFunction<T> place;
    private final BiConsumer<T, Boolean> drop;
    private final Predicate<T> twice;

    @GuardedBy("this") private final Map<Long, Worker> workers = new HashMap<>();

    /** The drops without a worker and when each was added, the oldest first. */
    @GuardedBy("this") private final LinkedHashMap<Drop<T>, Long> waiting = new LinkedHashMap<>();

    /** How many second drops of an item are not due yet. */
    @GuardedBy("this") private final Map<T, Integer> resting = new HashMap<>();

    /**
     * What the lanes of a mount have in common.
     *
     * @param again the time between the two drops of an item
     * @param overflowed must drop everything, since the lane has given up {@code queuedMax} drops
     */
    record Setting(
            int workersMax,
            int queuedMax,
            Duration again,
            Clock clock,
            BiConsumer<Duration, Runnable> later,
            Runnable overflowed) {}

    private record Drop<T>(T item, boolean again) {}

    private final class Batch {
        final Set<Drop<T>> drops = new LinkedHashSet<>();
        /** When the oldest was added. */
        long nanos;

        void add(Drop<T> one, long addedNanos) {
            nanos = drops.isEmpty() ? addedNanos : earlier(nanos, addedNanos);
            drops.add(one);
        }
    }

    private final class Worker {
        Batch running = new Batch();
        Batch next = new Batch();
    }

    /** {@code drop} is told whether it is the second time, which only the items get that are {@code twice}. */
    Lane(Setting setting, ToLongFunction<T> place, BiConsumer<T, Boolean> drop, Predicate<T> twice) {
        this.setting = setting;
        this.place = place;
        this.drop = drop;
        this.twice = twice;
    }

    synchronized void add(T item) {
        int queued = waiting.size();
        for (Worker worker : workers.values()) {
            queued += worker.next.drops.size();
        }
        if (queued >= setting.queuedMax) {
            waiting.clear();
            workers.values().forEach(worker -> worker.next.drops.clear());
            setting.overflowed.run();
        }
        enqueue(new Drop<>(item, false));
    }

    /** All that was added before this time has been dropped once. */
    synchronized long doneUntil() {
        long until =
                waiting.isEmpty() ? setting.clock.nanos() : waiting.firstEntry().getValue();
        return batches().map(batch -> batch.nanos).reduce(until, Lane::earlier);
    }

    /** Whether a drop of the item is running or still to come. */
    synchronized boolean holds(T item) {
        if (resting.containsKey(item)) {
            return true;
        }
        Worker worker = workers.get(place.applyAsLong(item));
        for (Drop<T> one : List.of(new Drop<>(item, false), new Drop<>(item, true))) {
            if (waiting.containsKey(one)
                    || (worker != null && (worker.running.drops.contains(one) || worker.next.drops.contains(one)))) {
                return true;
            }
        }
        return false;
    }

    @GuardedBy("this") private Stream<Batch> batches() {
        return workers.values().stream()
                .flatMap(worker -> Stream.of(worker.running, worker.next))
                .filter(batch -> !batch.drops.isEmpty());
    }

    private static long earlier(long nanos, long otherNanos) {
        return nanos - otherNanos <= 0 ? nanos : otherNanos;
    }

    /** While others wait, a busy place waits behind them, or it would keep its worker for ever. */
    @GuardedBy("this") private void enqueue(Drop<T> one) {
        if (waiting.isEmpty()) {
            assign(one, setting.clock.nanos());
        } else {
            waiting.putIfAbsent(one, setting.clock.nanos());
        }
    }

    @GuardedBy("this") private void assign(Drop<T> one, long addedNanos) {
        long at = place.applyAsLong(one.item);
        Worker worker = workers.get(at);
        if (worker != null) {
            worker.next.add(one, addedNanos);
        } else if (workers.size() < setting.workersMax) {
            Worker started = new Worker();
            started.next.add(one, addedNanos);
            workers.put(at, started);
            setting.later.accept(Duration.ZERO, () -> run(at, started));
        } else {
            waiting.put(one, addedNanos);
        }
    }

    private void run(long at, Worker worker) {
        Set<Drop<T>> drops = begin(worker);
        try {
            drops.forEach(one -> drop.accept(one.item, one.again));
        } finally {
            end(
                    at,
                    worker,
                    drops.stream()
                            .filter(one -> !one.again)
                            .map(Drop::item)
                            .filter(twice)
                            .toList());
        }
    }

    private synchronized Set<Drop<T>> begin(Worker worker) {
        worker.running = worker.next;
        worker.next = new Batch();
        return worker.running.drops;
    }

    private synchronized void end(long at, Worker worker, List<T> repeated) {
        if (!repeated.isEmpty()) {
            repeated.forEach(item -> resting.merge(item, 1, Integer::sum));
            setting.later.accept(
                    setting.again,
                    () -> repeat(repeated, repeated.stream().filter(twice).toList()));
        }
        if (!worker.next.drops.isEmpty()) {
            worker.running = new Batch();
            setting.later.accept(Duration.ZERO, () -> run(at, worker));
            return;
        }
        workers.remove(at);
        while (!waiting.isEmpty() && workers.size() < setting.workersMax) {
            Map.Entry<Drop<T>, Long> oldest = waiting.pollFirstEntry();
            assign(oldest.getKey(), oldest.getValue());
        }
    }

    private synchronized void repeat(List<T> rested, List<T> stillNeeded) {
        rested.forEach(item -> resting.computeIfPresent(item, (same, count) -> count == 1 ? null : count - 1));
        stillNeeded.forEach(item -> enqueue(new Drop<>(item, true)));
    }
}
