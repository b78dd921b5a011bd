package io.metroon.fuse.kernel;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts the kernel's requests, and logs the slow ones or all. Thread-safe. */
public final class Activity {
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<Opcode, Counts> counts = new EnumMap<>(Opcode.class);
    private final Map<Long, Request> running = new ConcurrentHashMap<>();
    private final BiFunction<Long, byte[], String> paths;
    private final Consumer<String> log;
    private final boolean traces;
    private final LongSupplier nanoClock;

    private record Counts(LongAdder requests, LongAdder errors, LongAdder nanos) {}

    /**
     * No requests yet.
     *
     * @param paths shows a node, or a name in it unless that is empty
     * @param traces whether to log every request
     */
    public Activity(
            BiFunction<Long, byte[], String> paths, Consumer<String> log, boolean traces, LongSupplier nanoClock) {
        this.paths = paths;
        this.log = log;
        this.traces = traces;
        this.nanoClock = nanoClock;
        for (Opcode opcode : Opcode.values()) {
            counts.put(opcode, new Counts(new LongAdder(), new LongAdder(), new LongAdder()));
        }
    }

    /** A request that is being served. */
    final class Request {
        private final Header header;
        private final byte[] name;
        private final long beganNanos = nanoClock.getAsLong();
        private volatile boolean logged;

        private Request(Header header, byte[] name) {
            this.header = header;
            this.name = name;
        }

        void end(@Nullable Errno error) {
            running.remove(header.unique());
            long nanos = nanoClock.getAsLong() - beganNanos;
            Counts all = Objects.requireNonNull(counts.get(header.opcode()));
            all.requests.increment();
            all.errors.add(error == null ? 0 : 1);
            all.nanos.add(nanos);
            if (traces || nanos >= SLOW_NANOS) {
                log(error == null ? "ok" : error.name(), nanos);
            }
        }

        private void log(String result, long nanos) {
            logged = true;
            log.accept(String.format(
                    Locale.ROOT,
                    "%s%s %s uid=%s pid=%d: %s, %.3f ms",
                    nanos >= SLOW_NANOS ? "slow: " : "",
                    header.opcode(),
                    paths.apply(header.node(), name),
                    Integer.toUnsignedString(header.caller().uid()),
                    header.caller().pid(),
                    result,
                    nanos / 1e6));
        }
    }

    Request begin(Header header, byte[] name) {
        Request request = new Request(header, name);
        running.put(header.unique(), request);
        return request;
    }

    /** Logs, once each, the slow requests that have no answer yet. */
    void logWaiting() {
        for (Request request : running.values()) {
            long nanos = nanoClock.getAsLong() - request.beganNanos;
            if (nanos >= SLOW_NANOS && !request.logged) {
                request.log("still waiting", nanos);
            }
        }
    }

    /** The counters, by names in the syntax of Prometheus. */
    public Map<String, Number> counters() {
        Map<String, Number> all = new TreeMap<>();
        counts.forEach((opcode, its) -> {
            if (its.requests.sum() > 0) {
                String label = "{request=\"" + opcode + "\"}";
                all.put("requests_total" + label, its.requests.sum());
                all.put("request_errors_total" + label, its.errors.sum());
                all.put("request_seconds_total" + label, its.nanos.sum() / 1e9);
            }
        });
        all.put("requests_waiting", running.size());
        return all;
    }
}
