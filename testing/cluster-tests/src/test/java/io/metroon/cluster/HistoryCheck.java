package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks a history for linearizability. Replayed on a model in the order of revisions, each request must give the
 * answer that its client got; of two requests that did not overlap in time, the earlier must come first; and at the
 * end, namespace and model must be equal. The replay is then the order that proves linearizability.
 */
final class HistoryCheck {
    /** Changes first: a read at a revision shows the state after that change. */
    private static final Comparator<Observed> BY_REVISION =
            Comparator.comparingLong(Observed::revision).thenComparing(Observed::isChange, Comparator.reverseOrder());

    private HistoryCheck() {}

    /** Checks a history in which every answer is known; returns the resulting model. */
    static Model replay(List<Observed> history) {
        Model model = new Model();
        long lastChanged = 0;
        long latestBegin = Long.MIN_VALUE;
        long latestBeginBefore = Long.MIN_VALUE;
        long revision = 0;
        for (Observed seen : history.stream().sorted(BY_REVISION).toList()) {
            if (seen.revision() > revision) {
                latestBeginBefore = latestBegin;
                revision = seen.revision();
            }
            if (seen.isChange()) {
                assertThat(seen.revision())
                        .as("one change per revision, at %s", seen)
                        .isGreaterThan(lastChanged);
                lastChanged = seen.revision();
            }
            assertThat(seen.ended())
                    .as("%s comes after requests that started only when it had been answered", seen)
                    .isGreaterThan(latestBeginBefore);
            assertThat(seen.request().on(model)).as("%s", seen).isEqualTo(seen.result());
            latestBegin = Math.max(latestBegin, seen.began());
        }
        return model;
    }

    /** Checks that a node holds exactly the entries of the model. */
    static void requireSame(Model model, TestCluster cluster, int node) throws IOException {
        Map<String, Boolean> found = new TreeMap<>();
        collect(cluster, node, "", found);
        assertThat(found).isEqualTo(model.entries());
    }

    /** Checks that a directory holds exactly the entries of the model. */
    static void requireSameBelow(String directory, Model model, TestCluster cluster) throws IOException {
        Map<String, Boolean> found = new TreeMap<>();
        collect(cluster, 1, directory, found);
        Map<String, Boolean> expected = new TreeMap<>();
        model.entries().forEach((path, isDirectory) -> expected.put(directory + path, isDirectory));
        assertThat(found).isEqualTo(expected);
    }

    private static void collect(TestCluster cluster, int node, String directory, Map<String, Boolean> into)
            throws IOException {
        Http.Answer page = cluster.http().send("GET", cluster.url(node) + "/v1/fs" + directory + "?list&limit=10000");
        assertThat(page.status()).isEqualTo(200);
        for (JsonNode entry : page.json().path("entries")) {
            String path = directory + "/" + entry.path("name").asText();
            boolean isDirectory = entry.path("type").asText().equals("directory");
            into.put(path, isDirectory);
            if (isDirectory) {
                collect(cluster, node, path, into);
            }
        }
    }
}
