package io.metroon.node;

import io.metroon.gateway.auth.AccessKeys;
import io.metroon.gateway.s3.S3Config;
import io.metroon.namespace.model.FilePath;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.S3ServerSettings;
import io.metroon.node.config.SecretFile;
import io.metroon.replica.transport.PeerSecret;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a node's settings for S3 into those of its gateway. */
final class NodeS3 {
    private NodeS3() {}

    /** Null if the node serves no S3. {@code certifiedHosts} is not copied, since a renewal changes it. */
    static @Nullable S3Config of(
            NodeConfig config, PeerSecret shared, AccessKeys.@Nullable RootKey root, Set<String> certifiedHosts)
            throws IOException {
        S3ServerSettings s3 = config.s3();
        if (s3 == null) {
            return null;
        }
        PeerSecret secret = s3.keyFile() == null ? shared : read(s3.keyFile());
        if (secret.isNone()) {
            throw new IOException("S3 needs s3.keyFile, or the file \"secret\" in " + config.data());
        }
        Set<String> domains = lowerCase(Stream.of(
                        List.of("localhost", config.own().http().host()),
                        config.http().origins().publicUrls().stream()
                                .map(URI::getHost)
                                .toList(),
                        Objects.requireNonNullElse(s3.domains(), List.<String>of()))
                .flatMap(Collection::stream)
                .map(name -> name.replace("*.", "")));
        return new S3Config(
                s3.port(),
                FilePath.parse(s3.rootPath()),
                domains,
                certifiedHosts,
                new AccessKeys(secret::sign, root),
                Objects.requireNonNullElse(s3.privateBuckets(), false),
                Objects.requireNonNullElse(s3.publicReads(), true),
                Objects.requireNonNullElse(s3.publicWrites(), false));
    }

    private static Set<String> lowerCase(Stream<String> names) {
        return names.map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    private static PeerSecret read(Path file) throws IOException {
        try {
            return PeerSecret.of(bytes(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("s3.keyFile " + file + " can't be used: " + e, e);
        }
    }

    private static byte[] bytes(Path keyFile) throws IOException {
        return Files.readString(keyFile, StandardCharsets.ISO_8859_1)
                .stripTrailing()
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    /** From which the keys for S3 are derived, also on other nodes; empty if there is none. */
    static byte[] secret(NodeConfig config) throws IOException {
        if (config.s3() != null && config.s3().keyFile() != null) {
            return bytes(config.s3().keyFile());
        }
        SecretFile shared = new SecretFile(new NodeDirectory(config.data()));
        return shared.exists() ? shared.text().getBytes(StandardCharsets.UTF_8) : new byte[0];
    }
}
