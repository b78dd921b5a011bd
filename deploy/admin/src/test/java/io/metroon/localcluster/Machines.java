package io.metroon.localcluster;

import io.metroon.client.MetroonClient;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.node.MetroonNode;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.Founding;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeSettings;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Machines with one node each, which only share the network. Here the nodes run in this process. */
final class Machines implements AutoCloseable {
    /** Below the system's range for outgoing connections. */
    private static final int FIRST_PORT = 15_000;

    private static final int LAST_PORT = 32_000;

    private final Path root;
    private final List<NodeConfig.Addresses> members = new ArrayList<>();
    private final Set<Integer> ports = new HashSet<>();
    private final Vertx vertx = Vertx.vertx();
    private final Map<Integer, String> running = new HashMap<>();

    /** Makes the files of a new cluster, as {@code metroon config new} does, but without TLS. */
    Machines(Path root, int count) throws IOException {
        this.root = root;
        for (int node = 1; node <= count; node++) {
            members.add(new NodeConfig.Addresses(node, Address.loopback(freePort()), Address.loopback(freePort())));
        }
        Founding founding = new Founding(
                new ClusterBootstrap(members, EpochConfig.Engine.PAXOS),
                Instant.now().plus(Founding.INIT_WITHIN));
        for (int node = 1; node <= count; node++) {
            Files.createDirectories(config(node).resolveSibling("."));
            NodeConfigFile.write(config(node), new NodeConfig(node, data(node), members));
            founding.write(config(node).resolveSibling(Founding.NAME));
        }
    }

    /** Makes the files of one more machine, as {@code metroon config add} does. */
    int add() throws IOException {
        int node = members.size() + 1;
        members.add(new NodeConfig.Addresses(node, Address.loopback(freePort()), Address.loopback(freePort())));
        Files.createDirectories(config(node).resolveSibling("."));
        NodeConfigFile.write(config(node), new NodeConfig(node, data(node), members));
        Files.copy(config(1).resolveSibling(Founding.NAME), config(node).resolveSibling(Founding.NAME));
        return node;
    }

    /** Gives a machine other addresses, which only its own files name. */
    void move(int node) throws IOException {
        members.set(
                node - 1, new NodeConfig.Addresses(node, Address.loopback(freePort()), Address.loopback(freePort())));
        Files.delete(config(node));
        NodeConfigFile.write(config(node), new NodeConfig(node, data(node), members));
    }

    /** A port stays free until its node starts, so each is given out only once. */
    private int freePort() throws IOException {
        for (; ; ) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                if (ports.add(socket.getLocalPort())) {
                    return port;
                }
            } catch (IOException taken) {
                // Another one.
            }
        }
    }

    Path config(int node) {
        return root.resolve("etc-" + node).resolve("node.yaml");
    }

    FirstStart firstStart(int node) throws Exception {
        return new FirstStart(NodeSettings.read(config(node)));
    }

    Path data(int node) {
        return root.resolve("data-" + node);
    }

    String url(int node) {
        return "http://" + members.get(node - 1).http();
    }

    Address peer(int node) {
        return members.get(node - 1).peer();
    }

    /** The nodes of a new cluster wait for each other, so they must start in one call. */
    void start(int... nodes) throws Exception {
        Map<Integer, Future<String>> starting = new HashMap<>();
        for (int node : nodes) {
            starting.put(node, vertx.deployVerticle(new MetroonNode(NodeConfigFile.read(config(node)))));
        }
        for (int node : nodes) {
            running.put(node, Objects.requireNonNull(starting.get(node)).await(3, TimeUnit.MINUTES));
        }
    }

    void stop(int node) {
        vertx.undeploy(Objects.requireNonNull(running.remove(node))).await();
    }

    /** Stops a node and deletes its data. */
    void wipe(int node) throws IOException {
        if (running.containsKey(node)) {
            stop(node);
        }
        new ClusterDirectory(data(node)).delete();
    }

    /** A client of one node. */
    MetroonClient client(int node) {
        return MetroonClient.builder()
                .endpoints(url(node))
                .discovery(false)
                .timeout(Duration.ofSeconds(30))
                .build();
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
