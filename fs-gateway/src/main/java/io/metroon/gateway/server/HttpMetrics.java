package io.metroon.gateway.server;

import io.metroon.gateway.admission.Admission;
import io.metroon.gateway.admission.FairQueue;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/** Measures requests by route, method and status, which clients can't multiply. Thread-safe. */
public final class HttpMetrics {
    private final MeterRegistry registry;
    private final ConcurrentMap<Series, Timer> timers = new ConcurrentHashMap<>();

    private record Series(String route, String method, int status) {}

    public HttpMetrics(MeterRegistry registry, Admission admission, FairQueue queue) {
        this.registry = registry;
        Gauge.builder("metroon.http.requests.in.flight", admission, Admission::acquired)
                .description("Requests in flight")
                .register(registry);
        Gauge.builder("metroon.http.requests.waiting", queue, FairQueue::waiting)
                .description("Requests in flight that wait, since their client has many")
                .register(registry);
    }

    /**
     * Records an answered request.
     *
     * @param route path of the resource, not of the request
     * @param method one that the resource has, otherwise {@code other}
     * @param nanos from the end of the request's header to the end of the response
     */
    void answered(String route, String method, int status, long nanos) {
        timers.computeIfAbsent(new Series(route, method, status), this::timer).record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(Series series) {
        return Timer.builder("metroon.http.requests")
                .description("HTTP requests answered")
                .tag("route", series.route())
                .tag("method", series.method())
                .tag("status", Integer.toString(series.status()))
                .register(registry);
    }
}
