package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.Ports;
import io.metroon.testing.StackTraces;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.awaitility.Awaitility;

/** A cluster of real processes on loopback, started by the distribution's {@code metroon up}; closing it deletes it. */
final class Cluster implements AutoCloseable {
    private static final Path METROON = Path.of(
                    System.getProperty("metroon.distribution", "../../deploy/distribution/target/metroon"))
            .toAbsolutePath()
            .normalize()
            .resolve("bin/metroon");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern LEADER = Pattern.compile("\"leader\":\"(\\d+)\"");
    private static final Pattern REVISION = Pattern.compile("\"revision\":(\\d+)");
    private static final Pattern PID = Pattern.compile("\"pid\"\\s*:\\s*(\\d+)");

    private final HttpClient http =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();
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
        Cluster cluster = new Cluster(Files.createTempDirectory("metroon-hadoop"), nodes, Ports.freeBlock(nodes));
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

    /** Adds a user, first root, and returns the settings with which the plugin acts as that user. */
    Configuration addUser(String name) throws IOException {
        String own = "fs.metroon." + uri().getAuthority();
        Configuration settings = new Configuration();
        if (name.equals("root")) {
            metroon("user", "add", name, "--timeout", "60");
            settings.set(own + ".token.file", data().resolve("root.token").toString());
        } else {
            String password = metroon("user", "add", name).replaceFirst("(?s).*password (\\S+).*", "$1");
            settings.set(
                    own + ".token",
                    metroon(Map.of("METROON_USER", name + ":" + password), "token", "create")
                            .replaceFirst("(?s).*(metroon_\\S+).*", "$1"));
        }
        if (Files.exists(data().resolve("certs/ca.crt"))) {
            settings.set("fs.metroon.ca", data().resolve("certs/ca.crt").toString());
        }
        return settings;
    }

    /** Runs a program, and kills the leader once it has made some changes. Then starts that node again. */
    <T> T killingTheLeaderAfter(int changes, Callable<T> program) throws Exception {
        long before = Awaitility.await().atMost(TIMEOUT).until(this::revision, revision -> revision > 0);
        FutureTask<T> running = new FutureTask<>(program);
        new Thread(running, "program").start();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(5))
                .until(() -> running.isDone() || revision() > before + changes);
        boolean early = running.isDone();
        killLeader();
        T result = running.get();
        up();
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

    private long revision() throws InterruptedException {
        return number(REVISION);
    }

    private int leader() throws InterruptedException {
        return (int) number(LEADER);
    }

    /** The leader according to the first node that answers; 0 if unknown. */
    private long number(Pattern member) throws InterruptedException {
        for (String address : addresses()) {
            try {
                HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + "/v1/cluster"))
                        .timeout(Duration.ofSeconds(5))
                        .build();
                Matcher found = member.matcher(
                        http.send(request, HttpResponse.BodyHandlers.ofString()).body());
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
        return metroon(Map.of(), words);
    }

    private String metroon(Map<String, String> variables, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(METROON.toString()));
        command.addAll(List.of(words));
        command.addAll(List.of("--data", data().toString()));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putIfAbsent("METROON_JAVA_OPTS", "-Xmx192m -XX:TieredStopAtLevel=1");
        builder.environment().putAll(variables);
        Program.Result result = Program.run(builder);
        assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
        return result.output();
    }
}
