package io.metroon.localcluster.released;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.content.ObjectStore;
import io.metroon.node.MetroonNode;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.S3ServerSettings;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The S3 store for a cluster in a bucket: another node, which ends with its Vert.x. */
public record BucketServer(String endpoint, Path credentials, S3Objects objects) implements AutoCloseable {
    public static final String PREFIX = "recorded";

    public static BucketServer start(Vertx vertx, Path directory) throws Exception {
        Gateway node = new Gateway(Gateway.freePorts(), "");
        List<NodeConfig.Addresses> members = List.of(
                new NodeConfig.Addresses(1, Address.loopback(node.port()), Address.loopback(node.port() + 100)));
        Path data = directory.resolve("bucket-server");
        new ClusterBootstrap(members).format(1, data);
        vertx.deployVerticle(new MetroonNode(
                        new NodeConfig(1, data, members).withS3(new S3ServerSettings(node.s3Port(), null, null, null))))
                .await();
        node.awaitReady();
        node.call("PUT", "/v1/fs/" + S3Objects.BUCKET + "?type=directory", "");
        JsonNode key = S3Objects.newKey(node);
        Path credentials = Files.writeString(
                directory.resolve("credentials"),
                "[default]\naws_access_key_id = " + key.get("accessKeyId").asText() + "\naws_secret_access_key = "
                        + key.get("secretAccessKey").asText() + "\n");
        return new BucketServer("http://127.0.0.1:" + node.s3Port(), credentials, S3Objects.of(node, key));
    }

    public String location() {
        return "s3://" + S3Objects.BUCKET + "/" + PREFIX + "?endpoint=" + endpoint + "&credentialsFile=" + credentials;
    }

    /** For {@code content.settings}, which take precedence over the endpoint in a recorded log. */
    public Map<String, String> settings() {
        return Map.of(
                "bucket",
                S3Objects.BUCKET,
                "prefix",
                PREFIX,
                "endpoint",
                endpoint,
                "credentialsFile",
                credentials.toString());
    }

    /** The hashes of the chunks below a prefix. */
    public Set<String> chunkHashes(String prefix) {
        Set<String> hashes = new HashSet<>();
        try (ObjectStore all = ObjectStore.open(location().replace("/" + PREFIX + "?", "?"))) {
            all.list(prefix, (name, bytes) -> {
                if (name.matches("../\\p{XDigit}{64}-.*")) {
                    hashes.add(name.substring(3, name.indexOf('-')));
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return hashes;
    }

    @Override
    public void close() {
        objects.close();
    }
}
