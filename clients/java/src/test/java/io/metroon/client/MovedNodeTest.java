package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.vertx.core.dns.AddressResolverOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class MovedNodeTest {
    /** As a pod does at each restart. */
    @Test
    void aNodeThatGetsAnotherAddress_isFoundByItsName_whileTheClientKeepsAsking(@TempDir Path directory)
            throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 node.test\n");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
        URI node = URI.create("http://node.test:" + server.getAddress().getPort());
        AddressResolverOptions names = new AddressResolverOptions().setHostsPath(hosts.toString());
        Transport transport = new SocketTransport(
                false, 1, Tls.USUAL, () -> new VertxStreams(1, Tls.USUAL, names), SocketTransport::thread);
        try {
            Callable<Boolean> answers = () -> transport
                    .send(node, HttpCall.get("/", Map.of()), Duration.ofSeconds(10))
                    .handle((reply, failure) -> reply != null)
                    .get();
            assertThat(answers.call()).isFalse();

            Files.move(
                    Files.writeString(directory.resolve("new"), "127.0.0.1 node.test\n"),
                    hosts,
                    StandardCopyOption.ATOMIC_MOVE);

            await().atMost(Duration.ofSeconds(40)).until(answers);
        } finally {
            transport.close();
            server.stop(0);
        }
    }
}
