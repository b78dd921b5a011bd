package io.metroon.benchmarks.peers;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The processor time that processes have used since they started.
 *
 * @param micros by process
 */
record ProcessorTimes(Map<String, Double> micros) {
    /** The name of this process, which generates the load. */
    static final String CLIENT = "load generator";

    /** The times of an ensemble and of this process. */
    static ProcessorTimes now(Ensemble ensemble) {
        Map<String, Double> micros = new LinkedHashMap<>();
        micros.put(CLIENT, micros(ProcessHandle.current()));
        ensemble.processes().forEach((name, process) -> micros.put(name, micros(process)));
        return new ProcessorTimes(micros);
    }

    private static double micros(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e3;
    }

    /** What was used since an earlier moment, for each of a number of operations. */
    Map<String, Double> since(ProcessorTimes earlier, double operations) {
        Map<String, Double> each = new LinkedHashMap<>();
        micros.forEach((name, now) ->
                each.put(name, (now - earlier.micros.getOrDefault(name, now)) / Math.max(1, operations)));
        return each;
    }
}
