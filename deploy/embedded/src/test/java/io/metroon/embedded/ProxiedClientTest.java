package io.metroon.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** For a proxy the JDK writes the requests, with headers of its own. The node is its own proxy here, since it also takes whole URLs. */
@Isolated
class ProxiedClientTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final ProxySelector usual = ProxySelector.getDefault();

    @AfterEach
    void stop() {
        ProxySelector.setDefault(usual);
        node.close();
    }

    @Test
    void aNode_takesTheRequestsOfTheJdk() {
        URI address = URI.create(node.url());
        ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(address.getHost(), address.getPort())));

        try (MetroonClient client = MetroonClient.builder()
                .endpoints(node.url())
                .discovery(false)
                .quickStart(true)
                .build()) {
            BlockingMetroonClient calls = client.blocking();
            calls.createDirectory("/d");
            calls.createFile("/d/empty");
            calls.putContent("/d/none", new byte[0]);
            calls.putContent("/d/a b", "text");
            calls.snapshots().create(MetroonPath.of("/d"));
            calls.rename("/d/a b", "/d/b");
            calls.delete("/d/empty");

            assertThat(calls.getContent("/d/b")).asString().isEqualTo("text");
            assertThat(calls.stat("/d/none").size()).isZero();
            assertThat(calls.exists("/d/empty")).isFalse();
            assertThat(calls.snapshots().list(MetroonPath.of("/d"))).hasSize(1);
        }
    }
}
