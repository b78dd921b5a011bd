package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.metroon.cli.console.ProductVersion;
import io.metroon.node.config.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeProbeTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | true",
                "{'release':{'version':'VERSION','commit':'other'}} | true",
                "{'release':{'version':'VERSION','commit':'COMMIT'}} | false"
            })
    void aNode_runsAnotherBuild_unlessItReportsThisOne(String node, boolean other, @TempDir Path data)
            throws IOException {
        byte[] status = ("{'nodes':[" + node + "]}")
                .replace('\'', '"')
                .replace("VERSION", ProductVersion.current())
                .replace("COMMIT", ProductVersion.commit())
                .getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/cluster", exchange -> {
            exchange.sendResponseHeaders(200, status.length);
            exchange.getResponseBody().write(status);
            exchange.close();
        });
        server.start();
        try {
            assertThat(new NodeProbe(ClusterDirectory.of(data))
                            .runsAnotherBuild(
                                    new Address("127.0.0.1", server.getAddress().getPort())))
                    .isEqualTo(other);
        } finally {
            server.stop(0);
        }
    }
}
