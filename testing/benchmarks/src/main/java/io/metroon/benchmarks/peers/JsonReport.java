package io.metroon.benchmarks.peers;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.benchmarks.report.Circumstances;
import java.util.List;
import org.HdrHistogram.Histogram;

/** The results as JSON: every trial, and the latencies of all trials together. */
final class JsonReport {
    private static final JsonMapper JSON = new JsonMapper();
    private static final double[] PERCENTILES = {0, 25, 50, 75, 90, 95, 99, 99.9, 100};

    private JsonReport() {}

    /** One object on one line. */
    static String of(Figures figures, Circumstances circumstances) {
        ObjectNode report = JSON.createObjectNode();
        report.put("command", circumstances.command()).put("at", circumstances.at());
        report.put("machine", circumstances.machine()).put("version", circumstances.version());
        ArrayNode percentiles = report.putArray("percentiles");
        for (double percentile : PERCENTILES) {
            percentiles.add(percentile);
        }
        ArrayNode measures = report.putArray("measures");
        for (Measure measure : figures.measures()) {
            ObjectNode json = measures.addObject().put("measure", measure.toString());
            json.put("title", measure.title).put("unit", measure.value.unit);
            ObjectNode trees = json.putObject("systems");
            for (String tree : figures.trees()) {
                List<Trial> trials = figures.trials(measure, tree);
                if (!trials.isEmpty()) {
                    fill(trees.putObject(tree), trials);
                }
            }
        }
        try {
            return JSON.writeValueAsString(report);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static void fill(ObjectNode json, List<Trial> trials) {
        ArrayNode values = json.putArray("trials");
        ArrayNode processors = json.putArray("processorMicros");
        Histogram micros = new Histogram(3);
        for (Trial trial : trials) {
            values.add(trial.value());
            processors.add(JSON.valueToTree(trial.processorMicros()));
            micros.add(trial.micros());
        }
        ArrayNode latencies = json.putArray("latencyMicros");
        for (double percentile : micros.getTotalCount() == 0 ? new double[0] : PERCENTILES) {
            latencies.add(micros.getValueAtPercentile(percentile));
        }
    }
}
