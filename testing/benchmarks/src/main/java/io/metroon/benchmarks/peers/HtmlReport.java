package io.metroon.benchmarks.peers;

import io.metroon.benchmarks.report.Circumstances;
import io.metroon.benchmarks.report.Page;
import io.metroon.benchmarks.report.Samples;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The results as one HTML page: tables with the spread of the rounds, and latencies by percentile. */
final class HtmlReport {
    private final Figures figures;
    private final StringBuilder out = new StringBuilder();

    private HtmlReport(Figures figures) {
        this.figures = figures;
    }

    /**
     * The page.
     *
     * @throws IOException when a part of the page is missing from the class path
     */
    static String of(Figures figures, Circumstances circumstances) throws IOException {
        HtmlReport report = new HtmlReport(figures);
        figures.measures().stream()
                .map(measure -> measure.value.unit)
                .distinct()
                .forEach(report::table);
        String head = "<p>" + Page.escape(circumstances.command()) + "<br>" + Page.escape(circumstances.at())
                + ", Metroon " + Page.escape(circumstances.version()) + ", " + Page.escape(circumstances.machine())
                + "</p>";
        return Page.of(
                HtmlReport.class,
                Map.of(
                        "HEAD", head,
                        "TABLES", report.out.toString(),
                        "FIGURES", JsonReport.of(figures, circumstances).replace("<", "\\u003c")));
    }

    private void table(String unit) {
        out.append("<section><h2>").append(Page.escape(unit)).append("</h2><table><thead><tr><th></th>");
        figures.trees()
                .forEach(tree -> out.append("<th>").append(Page.escape(tree)).append("</th>"));
        out.append("</tr></thead><tbody>");
        figures.measures().stream()
                .filter(measure -> measure.value.unit.equals(unit))
                .forEach(this::row);
        out.append("</tbody></table></section>\n");
    }

    private void row(Measure measure) {
        double most = figures.trees().stream()
                .flatMap(tree -> figures.values(measure, tree).stream())
                .mapToDouble(Samples::greatest)
                .max()
                .orElse(0);
        out.append("<tr><th scope=\"row\">").append(Page.escape(measure.title)).append("</th>");
        for (String tree : figures.trees()) {
            out.append("<td>");
            figures.values(measure, tree)
                    .ifPresent(samples -> out.append(Page.bar(samples, most)).append(ratios(measure, tree)));
            out.append("</td>");
        }
        out.append("</tr>\n");
    }

    /** How this tree compares with each peer, if it is one of Metroon's. */
    private String ratios(Measure measure, String tree) {
        if (!figures.own().contains(tree)) {
            return "";
        }
        return figures.peers().stream()
                .map(peer -> ratio(measure, tree, peer))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("<br>", "<small>", "</small>"));
    }

    private Optional<String> ratio(Measure measure, String tree, String peer) {
        return figures.ratio(measure, tree, peer)
                .map(ratio -> Samples.number(ratio.median()) + " × " + Page.escape(peer));
    }
}
