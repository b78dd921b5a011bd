package io.metroon.benchmarks.peers;

import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * One measurement.
 *
 * @param value in the unit of its {@link Measure}
 * @param micros latencies in microseconds; empty if no load was measured
 * @param processorMicros processor time per operation, in microseconds, by process; empty if no load was measured
 * @param failures number of failed operations
 */
record Trial(double value, Histogram micros, Map<String, Double> processorMicros, long failures) {
    /** A measurement without a load. */
    static Trial of(double value) {
        return new Trial(value, new Histogram(1), Map.of(), 0);
    }

    /** Processor time per operation of all processes together, in microseconds; 0 if no load was measured. */
    double processorMicrosSum() {
        return processorMicros.values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }
}
