package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.Ports;
import io.metroon.testing.StackTraces;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.hadoop.conf.Configuration;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** A cluster of real processes on loopback, started by the distribution's {@code metroon up}; closing it deletes it. */
final class Cluster implements AutoCloseable {
    private static final Path METROON = Path.of(
                    System.getProperty("metroon.distribution", "../../deploy/distribution/target/metroon"))
            .toAbsolutePath()
            .normalize()
            .resolve("bin/metroon");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PASSWORD = "a long password";
    private static final Pattern LEADER = Pattern.compile("\"leader\":\"(\\d+)\"");
    private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
    private static final Pattern PID = Pattern.compile("\"pid\"\\s*:\\s*(\\d+)");

    private final Map<String, String> tokens = new HashMap<>();
    private @Nullable HttpClient http;
    private final Path home;
    private final int nodes;
    private final int port;

    private Cluster(Path home, int nodes, int port) {
        this.home = home;
        this.nodes = nodes;
        this.port = port;
    }

    /** Starts a cluster and waits until each node is ready. */
    static Cluster start(int nodes, String... options) throws IOException {
        Path parent = Path.of(System.getProperty("test.memory", System.getProperty("java.io.tmpdir")));
        Cluster cluster =
                new Cluster(Files.createTempDirectory(parent, "metroon-hadoop"), nodes, Ports.freeBlock(nodes));
        try {
            cluster.up(options);
            return cluster;
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts the nodes that don't run. */
    void up(String... options) throws IOException {
        List<String> words = new ArrayList<>(List.of("up", "--nodes", "" + nodes, "--http-port", "" + port));
        words.addAll(List.of(options));
        metroon(words.toArray(String[]::new));
    }

    /** Host and port of each node, the first node first. */
    List<String> addresses() {
        return IntStream.range(port, port + nodes)
                .mapToObj(each -> "127.0.0.1:" + each)
                .toList();
    }

    /** For the plugin, with all nodes. */
    URI uri() {
        return URI.create("metroon://" + String.join("+", addresses()));
    }

    /** The plugin's jar, as it is shipped. */
    static Path plugin() {
        return METROON.resolveSibling("../lib/hadoop/metroon-hadoop.jar").normalize();
    }

    /** The settings with which the plugin acts as a user, who is added if necessary. */
    Configuration login(String name) throws IOException {
        Configuration settings = anonymous();
        settings.set("fs.metroon." + uri().getAuthority() + ".token", token(name));
        return settings;
    }

    Configuration anonymous() {
        Configuration settings = new Configuration();
        if (Files.exists(authority())) {
            settings.set("fs.metroon.ca", authority().toString());
        }
        return settings;
    }

    Path authority() {
        return data().resolve("certs/ca.crt");
    }

    /** The token of a user, who is added if necessary. */
    String token(String name) throws IOException {
        String token = tokens.get(name);
        if (token == null) {
            send(
                    0,
                    "POST",
                    "/v1/users",
                    "{'name':'" + name + "','password':'" + PASSWORD + "'}",
                    name.equals("root") ? null : "root:" + token("root"));
            token = newToken(name, "{}");
            tokens.put(name, token);
        }
        return token;
    }

    String newToken(String name, String limits) throws IOException {
        return send(0, "POST", "/v1/tokens", limits, name + ':' + PASSWORD)
                .replaceFirst("(?s).*\"(metroon_[^\"]+).*", "$1");
    }

    void addProxy(String service, String user) throws IOException {
        token(service);
        token(user);
        send(0, "PATCH", "/v1/users/" + service, "{'actsFor':['" + user + "']}", "root:" + token("root"));
    }

    /** Saves the JVM of a command. {@code json} has single quotes. */
    private String send(int node, String method, String target, String json, @Nullable String login)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create((Files.exists(authority()) ? "https://" : "http://")
                                + addresses().get(node)
                                + target))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        if (login != null) {
            request.header(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
        }
        try {
            HttpResponse<String> response = http().send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= 300) {
                throw new IOException(response.body());
            }
            return response.body();
        } catch (InterruptedException | GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private HttpClient http() throws IOException, GeneralSecurityException {
        if (http == null) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            if (Files.exists(authority())) {
                trusted.setCertificateEntry(
                        "ca",
                        CertificateFactory.getInstance("X.509")
                                .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(authority()))));
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(trusted);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(tls)
                    .build();
        }
        return http;
    }

    /** The lines of all nodes. */
    List<String> auditLog() throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> logs = Files.list(data())) {
            for (Path log : logs.map(node -> node.resolve("audit.log"))
                    .filter(Files::exists)
                    .toList()) {
                lines.addAll(Files.readAllLines(log));
            }
        }
        return lines;
    }

    /** Runs a program, and kills the leader once it has made some changes. Then starts that node again. */
    <T> T killingTheLeaderAfter(int changes, Callable<T> program) throws Exception {
        long before = Awaitility.await().atMost(TIMEOUT).until(this::revision, revision -> revision > 0);
        FutureTask<T> running = new FutureTask<>(program);
        new Thread(running, "program").start();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(50))
                .atMost(Duration.ofMinutes(10))
                .until(() -> running.isDone() || revision() > before + changes);
        boolean early = running.isDone();
        killLeader();
        T result;
        try {
            result = running.get();
        } finally {
            up();
        }
        assertThat(early).as("ended before the kill: %s", result).isFalse();
        return result;
    }

    /** Kills the leader with {@code kill -9}. */
    void killLeader() throws IOException {
        int leader = Awaitility.await().atMost(TIMEOUT).until(this::leader, number -> number > 0);
        Matcher pid = PID.matcher(Files.readString(data().resolve("cluster.json")));
        for (int node = 0; node < leader; node++) {
            assertThat(pid.find()).as("pid of node %s", leader).isTrue();
        }
        ProcessHandle process = ProcessHandle.of(Long.parseLong(pid.group(1))).orElseThrow();
        process.destroyForcibly();
        Awaitility.await().atMost(TIMEOUT).until(() -> !process.isAlive());
    }

    /** Waits until another change was committed. */
    void awaitChange() {
        long before = Awaitility.await().atMost(TIMEOUT).until(this::revision, revision -> revision > 0);
        Awaitility.await().atMost(TIMEOUT).until(() -> revision() > before);
    }

    private long revision() {
        return number(REVISION);
    }

    private int leader() {
        return (int) number(LEADER);
    }

    /** The leader according to the first node that answers; 0 if unknown. */
    private long number(Pattern member) {
        for (int node = 0; node < nodes; node++) {
            try {
                Matcher found = member.matcher(send(
                        node,
                        "GET",
                        member.equals(REVISION) ? "/v1/cluster?self" : "/v1/cluster",
                        "",
                        tokens.isEmpty() ? null : "root:" + token("root")));
                if (found.find()) {
                    return Long.parseLong(found.group(1));
                }
            } catch (IOException e) {
                // Another node may know.
            }
        }
        return 0;
    }

    @Override
    public void close() throws IOException {
        metroon("down");
        List<String> traces = StackTraces.inLogsBelow(data());
        metroon("down", "--purge");
        Files.deleteIfExists(home);
        StackTraces.requireNone(traces);
    }

    Path data() {
        return home.resolve("data");
    }

    /** Runs a command on this cluster, and returns what it printed. */
    String metroon(String... words) throws IOException {

        List<String> command = new ArrayList<>(List.of(METROON.toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--data", data().toString()));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .putIfAbsent(
                        "METROON_JAVA_OPTS", "-Xmx192m -XX:TieredStopAtLevel=1 -Dmetroon.password.iterations=1000");

        Program.Result result = Program.run(builder);
        assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
        return result.output();
    }
}
