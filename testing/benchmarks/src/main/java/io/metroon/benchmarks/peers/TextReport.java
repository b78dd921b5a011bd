package io.metroon.benchmarks.peers;

import io.metroon.benchmarks.peers.Measure.Value;
import io.metroon.benchmarks.report.Samples;
import io.metroon.benchmarks.report.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The results as aligned tables for a terminal: the figures, their ratios, and processor times. */
final class TextReport {
    private final Figures figures;
    private final TextTable table = new TextTable();

    private TextReport(Figures figures) {
        this.figures = figures;
    }

    static void print(Figures figures, PrintWriter out) {
        TextReport report = new TextReport(figures);
        report.values();
        figures.own().forEach(report::ratios);
        report.processorTimes();
        report.table.print(out);
        out.println();
        out.println("Medians of the rounds (least to greatest). A ratio is taken within each round, then the median.");
        report.failures(out);
    }

    private void values() {
        table.line(line("", figures.trees(), tree -> tree.toUpperCase(Locale.ROOT)));
        @Nullable Value group = null;
        for (Measure measure : figures.measures()) {
            if (measure.value != group && (group == null || !measure.value.unit.equals(group.unit))) {
                table.heading(measure.value.unit);
            }
            group = measure.value;
            table.line(line(measure.title, figures.trees(), tree -> text(figures.values(measure, tree))));
        }
    }

    private void ratios(String own) {
        if (!figures.peers().isEmpty()) {
            table.heading(own + " divided by each peer");
            figures.measures().forEach(measure -> ratios(measure, own, figures::ratio));
            table.heading("Processor time per operation, all processes together: " + own + " divided by each peer");
            figures.measures().forEach(measure -> ratios(measure, own, figures::processorRatio));
        }
    }

    private interface Ratio {
        Optional<Samples> of(Measure measure, String own, String peer);
    }

    /** Adds a line, unless there is nothing to compare. */
    private void ratios(Measure measure, String own, Ratio ratio) {
        List<String> cells = line(
                measure.title,
                figures.trees(),
                tree -> figures.peers().contains(tree) ? text(ratio.of(measure, own, tree)) : "");
        if (cells.stream().skip(1).anyMatch(cell -> !cell.isEmpty())) {
            table.line(cells);
        }
    }

    private void processorTimes() {
        table.heading("Processor time per operation in µs: load generator + each process of the system");
        for (Measure measure : figures.measures()) {
            if (measure.kind != null) {
                table.line(line(measure.title, figures.trees(), tree -> processorTimes(measure, tree)));
            }
        }
    }

    private String processorTimes(Measure measure, String tree) {
        Map<String, List<Double>> byProcess = figures.trials(measure, tree).stream()
                .flatMap(trial -> trial.processorMicros().entrySet().stream())
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey,
                        LinkedHashMap::new,
                        Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
        return byProcess.values().stream()
                .map(micros -> String.format(Locale.ROOT, "%.0f", new Samples(micros).median()))
                .collect(Collectors.joining(" "))
                .replaceFirst(" ", " + ");
    }

    private void failures(PrintWriter out) {
        for (Measure measure : figures.measures()) {
            for (String tree : figures.trees()) {
                long failures = figures.trials(measure, tree).stream()
                        .mapToLong(Trial::failures)
                        .sum();
                if (failures > 0) {
                    out.println("FAILED: " + failures + " operations of " + tree + ", " + measure.title);
                }
            }
        }
    }

    private static List<String> line(String title, List<String> trees, Function<String, String> cell) {
        List<String> cells = new ArrayList<>(List.of(title));
        trees.forEach(tree -> cells.add(cell.apply(tree)));
        return cells;
    }

    private static String text(Optional<Samples> samples) {
        return samples.map(Samples::text).orElse("");
    }
}
