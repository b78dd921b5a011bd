package io.metroon.benchmarks.peers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.metroon.cli.bench.FileTree;
import io.metroon.cli.bench.MetroonTree;
import io.metroon.client.MetroonClient;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A cluster of Metroon, started by the launcher as a user would. */
final class MetroonEnsemble implements Ensemble {
    private static final int NODES = 3;

    private final Path launcher;
    private final String name;
    /** The ways to the leader besides the Java client. One that has the name of the cluster takes that client's place. */
    private final Map<String, ? extends Function<String, ? extends FileTree>> ways;

    private final Path data;
    private final int port;
    private final Map<String, FileTree> trees = new LinkedHashMap<>();
    private final boolean secured;
    private @Nullable MetroonClient client;
    private JsonNode nodes = MissingNode.getInstance();

    private MetroonEnsemble(
            Path launcher,
            String name,
            Map<String, ? extends Function<String, ? extends FileTree>> ways,
            boolean secured,
            Path data,
            int port) {
        this.launcher = launcher;
        this.name = name;
        this.ways = ways;
        this.data = data;
        this.port = port;
        this.secured = secured;
    }

    private MetroonClient connect() throws IOException, InterruptedException {
        // Completions run on the transport's thread: they are so short that a change of thread would cost more.
        MetroonClient.Builder builder = MetroonClient.builder()
                .endpoints(nodes.findValuesAsText("http").toArray(String[]::new))
                .executor(Runnable::run);
        if (secured) {
            run("user", "add", "root");
            run("chmod", "777", "/");
            String password = new ObjectMapper()
                    .readTree(run("user", "add", "load", "--json"))
                    .path("password")
                    .asText();
            builder.trust(data.resolve("certs/ca.crt")).user("load", password);
        }
        return builder.build();
    }

    /** A cluster with TLS and users, and so with an audit log. The Java client is that of a user who isn't root. */
    static Factory secured(Path launcher) {
        return (data, port) -> new MetroonEnsemble(launcher, "TLS and user", Map.of(), true, data, port);
    }

    /** A cluster that is reached through the Java client, through plain HTTP requests, and perhaps through WebHDFS and HTTP/2. */
    static Factory factory(Path launcher, boolean webHdfs, boolean http2) {
        Map<String, Function<String, HttpTree>> ways = new LinkedHashMap<>();
        ways.put("plain HTTP", url -> new RestTree(url, HttpVersion.HTTP_1_1));
        if (http2) {
            ways.put("HTTP/2", url -> new RestTree(url, HttpVersion.HTTP_2));
        }
        if (webHdfs) {
            ways.put("WebHDFS", WebHdfsTree::new);
        }
        return (data, port) -> new MetroonEnsemble(launcher, "Metroon", ways, false, data, port);
    }

    /** A cluster that is reached only through a plugin, which gets the URL of the leader. */
    static Factory factory(Path launcher, Function<String, ContentTree> plugin) {
        return (data, port) -> new MetroonEnsemble(launcher, "Metroon", Map.of("Metroon", plugin), false, data, port);
    }

    /** A cluster of another build, which is reached through the Java client of this one. */
    static Factory factory(Path launcher, String name) {
        return (data, port) -> new MetroonEnsemble(launcher, name, Map.of(), false, data, port);
    }

    @Override
    public void start() throws IOException, InterruptedException {
        nodes = up();
        if (trees.isEmpty()) {
            client = connect();
            trees.put(name, new MetroonTree(client));
            String leader = leaderUrl();
            ways.forEach((way, tree) -> trees.put(way, tree.apply(leader)));
        }
    }

    /** Stops all nodes, and starts them again. */
    void restart() throws IOException, InterruptedException {
        run("down");
        start();
    }

    private JsonNode up() throws IOException, InterruptedException {
        List<String> up = new ArrayList<>(
                List.of("up", "--json", "--nodes", Integer.toString(NODES), "--http-port", Integer.toString(port)));
        if (secured) {
            up.add("--tls");
        }
        return new ObjectMapper().readTree(run(up.toArray(String[]::new))).path("nodes");
    }

    private byte[] run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--data", data.toString()));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        process.getOutputStream().close();
        byte[] output = process.getInputStream().readAllBytes();
        if (process.waitFor() != 0) {
            throw new IOException("\"" + String.join(" ", command) + "\" failed");
        }
        return output;
    }

    private String leaderUrl() throws IOException {
        for (JsonNode node : nodes) {
            if (node.path("leader").asBoolean()) {
                return node.path("http").asText();
            }
        }
        throw new IOException("the cluster in " + data + " has no leader");
    }

    @Override
    public Map<String, FileTree> trees() {
        return trees;
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        Map<String, ProcessHandle> processes = new LinkedHashMap<>();
        nodes.forEach(node -> ProcessHandle.of(node.path("pid").asLong())
                .ifPresent(process -> processes.put("node " + node.path("id").asText(), process)));
        return processes;
    }

    @Override
    public Optional<ProcessHandle> leader() {
        return Objects.requireNonNull(client)
                .blocking()
                .cluster()
                .leader()
                .map(id -> processes().get("node " + id));
    }

    @Override
    public void close() throws IOException {
        for (FileTree tree : trees.values()) {
            if (tree instanceof HttpTree http) {
                http.close();
            } else if (tree instanceof ContentTree plugin) {
                plugin.close();
            }
        }
        if (client != null) {
            client.close();
        }
        try {
            run("down", "--purge");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while stopping the cluster in " + data, stopped);
        }
    }
}
