package io.metroon.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.benchmarks.report.Circumstances;
import io.metroon.benchmarks.report.Samples;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The reports of a run in which the machine became slower from round to round. */
class ReportTest {
    private static final Circumstances CIRCUMSTANCES =
            new Circumstances("peers.sh --with zookeeper", "2026-01-01T00:00:00Z", "<a machine>", "0.1.0");

    private final Figures figures = new Figures(Set.of("Metroon"));

    @BeforeEach
    void measure() {
        for (int perSecond : List.of(4_000, 2_000, 1_000)) {
            figures.add(Measure.CREATE, "Metroon", trial(perSecond));
            figures.add(Measure.CREATE, "ZooKeeper", trial(perSecond / 2.0));
        }
        figures.add(Measure.FIRST_WRITE, "Metroon", Trial.of(150));
    }

    private static Trial trial(double perSecond) {
        Histogram micros = new Histogram(3);
        micros.recordValueWithCount(1_000, 99);
        micros.recordValue(70_000);
        return new Trial(perSecond, micros, Map.of("load generator", 30.0), 1);
    }

    @Test
    void aRatio_comparesTrialsOfTheSameRound() {
        assertThat(figures.ratio(Measure.CREATE, "Metroon", "ZooKeeper")).contains(new Samples(List.of(2.0, 2.0, 2.0)));
        assertThat(figures.ratio(Measure.FIRST_WRITE, "Metroon", "ZooKeeper")).isEmpty();
    }

    @Test
    void theTables_showFiguresRatiosProcessorTimesAndFailures() {
        StringWriter text = new StringWriter();
        TextReport.print(figures, new PrintWriter(text, true));
        assertThat(text.toString().lines())
                .anyMatch(line -> line.matches(" *create +2,000 \\(1,000 to 4,000\\) +1,000 \\(500 to 2,000\\)"))
                .anyMatch(line -> line.matches(" *create +2.00"))
                .anyMatch(line -> line.matches(" *create +1.00"))
                .anyMatch(line -> line.matches(" *create +30 +30"))
                .anyMatch(line -> line.matches(" *kill -9 of the leader to the next write +150"))
                .contains("FAILED: 3 operations of ZooKeeper, create");
    }

    @Test
    void thePage_isSelfContained() throws IOException {
        String page = HtmlReport.of(figures, CIRCUMSTANCES);
        assertThat(page).contains("uPlot", "&lt;a machine&gt;", "2.00 × ZooKeeper");
        assertThat(page).doesNotContain("@SCRIPT@", "<script src", "<link", "@import", "<a machine>");
    }

    @Test
    void json_containsTheLatenciesOfAllRounds() {
        assertThat(JsonReport.of(figures, CIRCUMSTANCES))
                .contains("\"trials\":[4000.0,2000.0,1000.0]")
                .contains("\"percentiles\":[0.0,25.0,50.0,75.0,90.0,95.0,99.0,99.9,100.0]");
    }
}
