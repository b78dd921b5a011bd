package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.node.config.ContentSettings;
import io.metroon.node.config.HttpSettings;
import io.metroon.node.config.NodeConfig;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The limit of connections, for a node embedded in a plain Vert.x. */
@ExtendWith(VertxExtension.class)
final class ConnectionLimitTest {
    private static final int CONNECTIONS_MAX = 4;

    @TempDir
    Path temporary;

    @Test
    void silentConnections_areLimited_halfOfThemForOneAddress_butHealthChecksAndNodesGetAnswers(Vertx vertx)
            throws Exception {
        List<Socket> silent = new ArrayList<>();
        try {
            InProcessNodes nodes = new InProcessNodes(vertx, temporary);
            HttpSettings http = new HttpSettings(
                    null,
                    null,
                    null,
                    CONNECTIONS_MAX,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null);
            NodeConfig formatted = nodes.found(1).get(0);
            NodeConfig node = new NodeConfig(
                    1, formatted.data(), formatted.members(), 0, null, ContentSettings.DEFAULT, http, null, false);
            nodes.deploy(node);
            int port = node.own().http().port();
            silent.addAll(List.of(connect("127.0.0.2", port), connect("127.0.0.2", port)));
            await().until(() -> ask("127.0.0.2", port, "/v1").contains("too many connections"));
            silent.addAll(List.of(connect("127.0.0.3", port), connect("127.0.0.3", port)));
            await().until(() -> ask("127.0.0.1", port, "/v1").contains("too many connections"));
            await().until(() -> ask("127.0.0.1", port, "/health/live").startsWith("HTTP/1.1 200"));
            await().until(() -> ask("127.0.0.1", port, "/peer/v1/chunks/x").startsWith("HTTP/1.1 40"));

            // One address gets one of the two spare connections, and keeps it for some seconds.
            await().until(() -> {
                silent.addAll(List.of(connect("127.0.0.4", port), connect("127.0.0.4", port)));
                return ask("127.0.0.4", port, "/health/live").isEmpty()
                        && ask("127.0.0.1", port, "/health/live").startsWith("HTTP/1.1 200");
            });
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> ask("127.0.0.4", port, "/health/live").startsWith("HTTP/1.1 200"));

            silent.get(0).close();
            await().until(() -> ask("127.0.0.1", port, "/v1").contains("\"version\""));
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    private static Socket connect(String from, int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(from), 0);
    }

    private static String ask(String from, int port, String path) throws IOException {
        try (Socket socket = connect(from, port)) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        } catch (SocketException closed) {
            return "";
        }
    }

    @Test
    void searchDomains_areThoseOfTheLastLineThatHasAny(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("resolv.conf");
        assertThat(ConnectionLimit.searchDomains(file)).isEmpty();
        Files.writeString(
                file, "domain old\nsearch default.svc.cluster.local\tcluster.local . # pod\noptions ndots:5\n");
        assertThat(ConnectionLimit.searchDomains(file)).containsExactly("default.svc.cluster.local", "cluster.local");
    }
}
