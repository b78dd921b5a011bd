package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three members of etcd with their default settings: every change is synced before it is acknowledged. */
final class EtcdEnsemble implements Ensemble {
    private static final int MEMBERS = 3;

    private final Map<String, Server> members = new LinkedHashMap<>();
    private final EtcdTree tree;

    EtcdEnsemble(Path directory, int firstPort) throws IOException {
        String program = find("etcd");
        String cluster = IntStream.range(0, MEMBERS)
                .mapToObj(member -> "m" + member + "=" + url(firstPort + MEMBERS + member))
                .collect(Collectors.joining(","));
        List<Integer> ports = new ArrayList<>();
        for (int member = 0; member < MEMBERS; member++) {
            Path home = directory.resolve("member-" + member);
            String client = url(firstPort + member);
            String peer = url(firstPort + MEMBERS + member);
            ports.add(firstPort + member);
            members.put(
                    "member " + member,
                    new Server(
                            home,
                            List.of(
                                    program,
                                    "--name=m" + member,
                                    "--data-dir=" + home.resolve("data"),
                                    "--listen-client-urls=" + client,
                                    "--advertise-client-urls=" + client,
                                    "--listen-peer-urls=" + peer,
                                    "--initial-advertise-peer-urls=" + peer,
                                    "--initial-cluster=" + cluster,
                                    "--logger=zap",
                                    "--log-level=warn")));
        }
        this.tree = new EtcdTree(ports);
    }

    @Override
    public void start() throws IOException, InterruptedException {
        for (Server member : members.values()) {
            member.start();
        }
        Server.await("etcd", () -> tree.leader().isPresent());
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static String find(String program) throws IOException {
        for (String directory : System.getenv().getOrDefault("PATH", "").split(":", -1)) {
            Path file = Path.of(directory, program);
            if (Files.isExecutable(file) && !Files.isDirectory(file)) {
                return file.toString();
            }
        }
        throw new IOException(program + " is not on the PATH; on Debian: apt-get install etcd-server");
    }

    @Override
    public Map<String, FileTree> trees() {
        return Map.of("etcd", tree);
    }

    @Override
    public Map<String, ProcessHandle> processes() {
        return Server.processes(members);
    }

    @Override
    public Optional<ProcessHandle> leader() {
        return tree.leader().map(member -> processes().get("member " + member));
    }

    @Override
    public void close() {
        tree.close();
        members.values().forEach(Server::kill);
    }
}
