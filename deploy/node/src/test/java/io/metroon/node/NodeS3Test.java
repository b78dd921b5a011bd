package io.metroon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.s3.S3Config;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.S3ServerSettings;
import io.metroon.replica.transport.PeerSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeS3Test {
    @Test
    void theNamesOfARenewedCertificate_reachTheGateway(@TempDir Path data) throws IOException {
        NodeConfig.Addresses own = new NodeConfig.Addresses(1, Address.loopback(8420), Address.loopback(8520));
        NodeConfig node = new NodeConfig(1, data, List.of(own)).withS3(new S3ServerSettings(9000, null, null, null));
        Set<String> certified = new HashSet<>();
        S3Config s3 = Objects.requireNonNull(NodeS3.of(node, PeerSecret.of(new byte[64]), null, certified));

        certified.add("*.s3.example.org");

        assertThat(s3.hosts()).containsExactly("*.s3.example.org");
    }
}
