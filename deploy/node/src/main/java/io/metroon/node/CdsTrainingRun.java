package io.metroon.node;

import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeConfigFile;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.config.SecretFile;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Starts two nodes in an empty directory, sends them a few requests and closes them. The launcher puts the classes that they load into
 * a class data archive. With it, nodes start in half the time.
 */
public final class CdsTrainingRun {
    private CdsTrainingRun() {}

    /** Runs in the directory given as the only argument; the exit code is 0 on success. */
    public static void main(String[] args) throws IOException, ConfigException, TimeoutException {
        NodeRun.configureLogging();
        int status = 1;
        try {
            run(Path.of(args[0]));
            status = 0;
        } finally {
            // The threads of the nodes would keep the process alive.
            System.exit(status);
        }
    }

    private static void run(Path root) throws IOException, ConfigException, TimeoutException {
        List<NodeConfig.Addresses> members = List.of(
                new NodeConfig.Addresses(1, freePort(), freePort()),
                new NodeConfig.Addresses(2, freePort(), freePort()));
        ClusterBootstrap cluster = new ClusterBootstrap(members);
        String secret = SecretFile.draw();
        List<Vertx> nodes = new ArrayList<>();
        for (NodeConfig.Addresses member : members) {
            NodeDirectory directory = NodeDirectory.of(root, member.node());
            cluster.format(member.node(), Files.createDirectories(directory.root()));
            new SecretFile(directory).write(secret);
            NodeConfigFile.write(directory.config(), new NodeConfig(member.node(), directory.root(), members));
            nodes.add(start(NodeSettings.read(directory.config()).config()));
        }
        HttpClient client = nodes.get(0).createHttpClient();
        for (NodeConfig.Addresses member : members) {
            await(ask(client, member.http().port()));
        }
        await(client.close());
        await(Future.all(nodes.stream().map(Vertx::close).toList()));
    }

    private static Address freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return Address.loopback(socket.getLocalPort());
        }
    }

    private static Vertx start(NodeConfig config) throws TimeoutException {
        NodeLog.audit(config.data());
        NodeVerticle node = new NodeVerticle(config, new Startup(config), (reason, cause) -> {});
        Vertx vertx = ConnectionLimit.vertx(config);
        await(vertx.deployVerticle(node).compose(deployed -> node.serving()));
        return vertx;
    }

    private static void await(Future<?> step) throws TimeoutException {
        step.await(1, TimeUnit.MINUTES);
    }

    private static Future<?> ask(HttpClient client, int port) {
        return send(client, port, HttpMethod.PUT, "/v1/fs/rehearsal")
                .compose(created -> client.request(HttpMethod.PUT, port, Address.LOOPBACK, "/v1/content/rehearsal"))
                .compose(upload -> upload.send(Buffer.buffer(new byte[1 << 20])))
                .compose(written -> send(client, port, HttpMethod.GET, "/v1/content/rehearsal"))
                .compose(read -> send(client, port, HttpMethod.GET, "/v1/fs?list"))
                .compose(list -> send(client, port, HttpMethod.GET, "/v1/cluster"))
                .compose(cluster -> send(client, port, HttpMethod.GET, "/health/ready"));
    }

    private static Future<?> send(HttpClient client, int port, HttpMethod method, String path) {
        return client.request(method, port, Address.LOOPBACK, path)
                .compose(HttpClientRequest::send)
                .compose(response -> response.body());
    }
}
