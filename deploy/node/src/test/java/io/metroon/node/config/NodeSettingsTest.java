package io.metroon.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.node.config.NodeSettings.Shown;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Options take precedence over environment variables, and those over the file. */
class NodeSettingsTest {
    private static final String MEMBERS = "[{node: 1, http: \"127.0.0.1:8420\", peer: \"127.0.0.1:8520\"}]";

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void write() throws Exception {
        file = directory.resolve("node.yaml");
        Files.writeString(
                file, "node: 1\ndata: data\ndiskHeadroomMib: 1\nhttp: {idleSeconds: 61}\nmembers: " + MEMBERS + "\n");
    }

    private NodeSettings read(Map<String, String> options, Map<String, String> environment) throws Exception {
        return NodeSettings.read(file, options, environment);
    }

    private void refuses(Map<String, String> options, Map<String, String> environment, String message) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> read(options, environment))
                .withMessageContaining(message);
    }

    @Test
    void anOption_comesBeforeAVariable_andThatBeforeTheFile() throws Exception {
        Map<String, String> environment =
                Map.of("METROON_DISK_HEADROOM_MIB", "2", "METROON_HTTP_IDLE_SECONDS", "62", "HOME", "/root");
        NodeSettings settings = read(Map.of("http.idleSeconds", "63"), environment);
        assertThat(settings.config().diskHeadroomMib()).isEqualTo(2);
        assertThat(settings.config().http().idleSeconds()).isEqualTo(63);
        assertThat(settings.config().data()).isEqualTo(directory.resolve("data"));
        assertThat(settings.show())
                .containsExactly(
                        new Shown("node", "1", file.toString()),
                        new Shown("data", "data", file.toString()),
                        new Shown(
                                "members",
                                "[{\"node\":1,\"http\":\"127.0.0.1:8420\",\"peer\":\"127.0.0.1:8520\"}]",
                                file.toString()),
                        new Shown("diskHeadroomMib", "2", "METROON_DISK_HEADROOM_MIB"),
                        new Shown("http.idleSeconds", "63", "--set"));
    }

    @Test
    void variablesAlone_areEnough() throws Exception {
        Files.delete(file);
        NodeSettings settings = read(
                Map.of(),
                Map.of(
                        "METROON_NODE", "1",
                        "METROON_DATA", "/var/lib/metroon",
                        "METROON_MEMBERS", MEMBERS.replace("127.0.0.1", "files-1.example"),
                        "METROON_TLS_CERTIFICATE", "/c",
                        "METROON_TLS_KEY", "/k",
                        "METROON_TLS_AUTHORITY", "/a",
                        "METROON_HTTP_PUBLIC_URLS", "https://a.example, https://b.example",
                        "METROON_CONTENT_SETTINGS", "{bucket: b}"));
        assertThat(settings.config().own().peer()).hasToString("files-1.example:8520");
        assertThat(settings.config().tls()).isEqualTo(new TlsFiles(Path.of("/c"), Path.of("/k"), Path.of("/a")));
        assertThat(settings.config().http().publicUrls()).containsExactly("https://a.example", "https://b.example");
        assertThat(settings.config().content().settings()).containsEntry("bucket", "b");
        refuses(
                Map.of(),
                Map.of("METROON_NODE", "1"),
                "node.yaml, which is missing, with METROON_NODE: the key \"data\" is missing");
    }

    @Test
    void everySetting_hasAVariableOfItsOwn() {
        List<String> variables = Setting.ALL.stream().map(Setting::variable).toList();
        assertThat(variables)
                .doesNotHaveDuplicates()
                .contains("METROON_LEASE_SPAN_MILLIS", "METROON_INSECURE_ALLOW_ANYONE", "METROON_HTTP_TLS_KEY")
                .doesNotContain("METROON_KEY", "METROON_CA", "METROON_TOKEN", "METROON_USER");
    }

    @ParameterizedTest
    @CsvSource({
        "METROON_DISK_HEADROM_MIB, METROON_DISK_HEADROOM_MIB",
        "METROON_HTTP_PUBLIC_URL, METROON_HTTP_PUBLIC_URLS",
        "METROON_DISKHEADROOMMIB, METROON_DISK_HEADROOM_MIB"
    })
    void aMisspelledVariable_isRefused_withTheNearestOne(String misspelled, String meant) {
        refuses(Map.of(), Map.of(misspelled, "1"), misspelled + " sets nothing. Is " + meant + " meant?");
    }

    @Test
    void aVariableLikeNoSetting_isIgnored_andNamed() throws Exception {
        // Kubernetes sets this one for a service called metroon.
        Map<String, String> environment = Map.of("METROON_SERVICE_HOST", "10.0.0.1", "METROON_JAVA_OPTS", "-Xmx1g");
        assertThat(read(Map.of(), environment).ignored()).containsExactly("METROON_SERVICE_HOST");
    }

    @Test
    void anUnknownOption_isRefused_withTheNearestOne() {
        refuses(Map.of("http.idleSecond", "63"), Map.of(), "Is \"http.idleSeconds\" meant?");
    }

    @Test
    void anInvalidValue_isRefused_withItsSource() {
        refuses(
                Map.of(),
                Map.of("METROON_HTTP_IDLE_SECONDS", "5"),
                "node.yaml with METROON_HTTP_IDLE_SECONDS: http: http.idleSeconds is 61 or more, not 5");
        refuses(Map.of("diskHeadroomMib", "much"), Map.of(), "with --set: diskHeadroomMib: ");
    }

    @Test
    void secrets_areNotShown() throws Exception {
        NodeSettings settings = read(
                Map.of(), Map.of("METROON_CONTENT_SETTINGS", "{bucket: b, secretKey: hunter2, credentialsFile: /c}"));
        assertThat(settings.show())
                .contains(new Shown(
                        "content.settings",
                        "{\"bucket\":\"b\",\"secretKey\":\"(hidden)\",\"credentialsFile\":\"/c\"}",
                        "METROON_CONTENT_SETTINGS"));
    }
}
