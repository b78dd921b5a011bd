package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.node.config.ArchiveSettings;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.TlsFiles;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.MetaFile;
import io.metroon.replica.transport.CertifiedNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The table of {@code docs/operations/metrics.md}, {@code /metrics}, and the files that use metrics agree. */
@ExtendWith(VertxExtension.class)
@Tag("full")
class MetricsDocumentTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Path OPERATIONS = ROOT.resolve("docs/operations");
    private static final Path MONITORING = ROOT.resolve("deploy/monitoring");
    private static final Pattern ROW = Pattern.compile("\\| `(metroon_\\w+)` \\| (\\w+) \\|(.*?)\\| .+ \\|");
    private static final Pattern CODE = Pattern.compile("`(\\w+)`");
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");
    // Not the volumes of Compose, such as metroon_files-3.
    private static final Pattern METRIC = Pattern.compile("(?<!network |-v )\\bmetroon_[a-z][a-z_]*[a-z]\\b(?!-\\d)");
    private static final Pattern RUNBOOK = Pattern.compile("runbooks\\.md#([a-z-]+)");

    /** The type and labels of each metric in the table. */
    private static Map<String, Set<String>> documented() throws IOException {
        Map<String, Set<String>> metrics = new TreeMap<>();
        ROW.matcher(Files.readString(OPERATIONS.resolve("metrics.md")))
                .results()
                .forEach(row -> {
                    Set<String> about = words(CODE, row.group(3));
                    about.add(row.group(2));
                    metrics.put(row.group(1), about);
                });
        return metrics;
    }

    /** The type and labels of each metric in the text format of Prometheus. */
    private static Map<String, Set<String>> served(String text) {
        Map<String, Set<String>> metrics = new TreeMap<>();
        Set<String> about = new TreeSet<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith("# TYPE ")) {
                List<String> words = List.of(line.split(" ", -1));
                about = new TreeSet<>(Set.of(words.get(3)));
                metrics.put(words.get(2), about);
            } else if (!line.startsWith("#")) {
                about.addAll(words(LABEL, line));
            }
        }
        return metrics;
    }

    private static Set<String> words(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(found -> found.group(found.groupCount()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void theTable_hasExactlyTheMetricsOfANode(@TempDir Path temporary, Vertx vertx) throws Exception {
        InProcessNodes nodes = new InProcessNodes(vertx, temporary);
        NodeConfig node = nodes.found(1).get(0);
        Authority authority = new Authority(temporary.resolve("certs"));
        Authority.Issued unused = authority.create(Life.OF_AUTHORITY);
        String name = new CertifiedNode(
                        MetaFile.load(new RealDisk(node.data()))
                                .meta()
                                .identity()
                                .cluster(),
                        1)
                .toString();
        Authority.Issued own =
                authority.issue("node-1", Subject.server("node", name, List.of("127.0.0.1")), Life.OF_CERTIFICATE);
        nodes.deploy(node.with(new TlsFiles(own.certificate(), own.key(), authority.certificate()))
                .withArchive(ArchiveSettings.at(temporary.resolve("archive").toString())));

        HttpClient client =
                HttpClient.newBuilder().sslContext(authority.context()).build();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> get(client, node, "/health/ready").statusCode() == 200);
        String text = get(client, node, "/metrics").body();
        assertThat(served(text)).isEqualTo(documented());
        assertThat(text.lines().filter(line -> line.startsWith("metroon_disk_free_bytes")))
                .singleElement()
                .asString()
                .doesNotEndWith(" 0.0")
                .doesNotEndWith("NaN");
    }

    private static HttpResponse<String> get(HttpClient client, NodeConfig node, String path) throws Exception {
        URI url = URI.create("https://" + node.own().http() + path);
        return client.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
    }

    @Test
    void dashboardAlertsAndDocuments_useOnlyMetricsOfTheTable() throws Exception {
        Set<String> series = new TreeSet<>();
        documented().forEach((name, about) -> {
            series.add(name);
            if (about.contains("summary")) {
                series.addAll(List.of(name + "_count", name + "_sum"));
            }
        });
        for (Path file : files()) {
            assertThat(METRIC.matcher(Files.readString(file)).results().map(MatchResult::group))
                    .as("%s", file)
                    .isSubsetOf(series);
        }
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
                Stream<Path> monitoring = Files.list(MONITORING)) {
            return Stream.concat(docs.filter(file -> file.toString().endsWith(".md")), monitoring)
                    .toList();
        }
    }

    @Test
    void eachAlert_namesARunbookThatExists() throws Exception {
        String alerts = Files.readString(MONITORING.resolve("alerts.yml"));
        Set<String> runbooks = Files.readAllLines(OPERATIONS.resolve("runbooks.md")).stream()
                .filter(line -> line.startsWith("## "))
                .map(line -> line.substring(3)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z ]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
        assertThat(words(RUNBOOK, alerts)).isNotEmpty().isSubsetOf(runbooks);
        assertThat(RUNBOOK.matcher(alerts).results())
                .hasSameSizeAs(alerts.lines()
                        .filter(line -> line.contains("- alert: "))
                        .toList());
    }

    @Test
    void theDashboard_isJson_andEachPanelHasAQuery() throws Exception {
        assertThat(new ObjectMapper()
                        .readTree(MONITORING.resolve("dashboard.json").toFile())
                        .get("panels"))
                .isNotEmpty()
                .allSatisfy(panel -> assertThat(panel.at("/targets/0/expr").asText())
                        .as("%s", panel.get("title"))
                        .isNotEmpty());
    }
}
