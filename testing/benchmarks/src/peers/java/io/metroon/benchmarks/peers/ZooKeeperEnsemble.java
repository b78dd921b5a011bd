package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Three ZooKeeper servers with their default settings: every change is synced before it is acknowledged. */
final class ZooKeeperEnsemble implements Ensemble {
    private static final int SERVERS = 3;

    private final int firstPort;
    private final Map<String, Server> servers = new LinkedHashMap<>();
    private final ZooKeeperTree tree;

    ZooKeeperEnsemble(Path directory, int firstPort) throws IOException {
        this.firstPort = firstPort;
        List<String> addresses = new ArrayList<>();
        for (int server = 0; server < SERVERS; server++) {
            addresses.add("127.0.0.1:" + (firstPort + server));
            servers.put("server " + server, server(directory.resolve("server-" + server), server));
        }
        this.tree = new ZooKeeperTree(String.join(",", addresses));
    }

    private Server server(Path home, int server) throws IOException {
        Files.createDirectories(home);
        Files.writeString(home.resolve("myid"), Integer.toString(server));
        Path file = home.resolve("zoo.cfg");
        Files.writeString(file, configuration(home, server));
        return new Server(
                home, Server.java("org.apache.zookeeper.server.quorum.QuorumPeerMain", List.of(file.toString())));
    }

    /** As the sample configuration that ZooKeeper ships, with all servers on this machine. */
    private String configuration(Path home, int server) {
        StringBuilder lines = new StringBuilder("tickTime=2000\ninitLimit=10\nsyncLimit=5\n");
        lines.append("dataDir=").append(home).append("\nclientPortAddress=127.0.0.1\nclientPort=");
        lines.append(firstPort + server).append('\n');
        for (int each = 0; each < SERVERS; each++) {
            int quorumPort = firstPort + SERVERS + 2 * each;
            lines.append("server.").append(each).append("=127.0.0.1:").append(quorumPort);
            lines.append(':').append(quorumPort + 1).append('\n');
        }
        return lines.toString();
    }

    @Override
    public void start() throws IOException, InterruptedException {
        for (Server server : servers.values()) {
            server.start();
        }
        Server.await("ZooKeeper", () -> {
            int serving = 0;
            for (int server = 0; server < SERVERS; server++) {
                serving += mode(server).isEmpty() ? 0 : 1;
            }
            return serving == SERVERS;
        });
    }

    /** What a server says it is: leader or follower; empty while it is neither. */
    private String mode(int server) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), firstPort + server);
                InputStream answer = socket.getInputStream()) {
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(answer.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .map(line -> line.substring("Mode: ".length()))
                    .findFirst()
                    .orElse("");
        }
    }

    @Override
    public Map<String, FileTree> trees() {
        return Map.of("ZooKeeper", tree);
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        return Server.processes(servers);
    }

    @Override
    public Optional<ProcessHandle> leader() throws IOException {
        for (int server = 0; server < SERVERS; server++) {
            if (mode(server).equals("leader")) {
                return Optional.ofNullable(processes().get("server " + server));
            }
        }
        throw new IOException("ZooKeeper has no leader");
    }

    @Override
    public void close() {
        tree.close();
        servers.values().forEach(Server::kill);
    }
}
