package io.metroon.node.bootstrap;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Subject;
import io.metroon.namespace.model.Caller;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.tls.CertifiedUser;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.transport.CertifiedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** The certificates that a node in a container signs for itself, and for root's commands in that container. */
final class OwnCertificates {
    private final NodeConfig config;
    private final Authority authority;
    private final Path directory;
    private final List<String> names;

    OwnCertificates(NodeConfig config, ClusterSecrets secrets, List<String> furtherNames) {
        this.config = config;
        authority = secrets.authority();
        directory = new NodeDirectory(config.data()).certificates();
        names = Stream.concat(NodeCertificates.namesFor(config).stream(), furtherNames.stream())
                .distinct()
                .toList();
    }

    /** Root's files, without the endings {@code .crt} and {@code .key}. */
    Path ofRoot() {
        return directory.resolve(Caller.ROOT);
    }

    /** Signs those that are missing, old, or for other names. {@code cluster} may be {@link PeerKeys#NO_CLUSTER}. */
    void keepCurrent(String cluster) throws IOException {
        Files.createDirectories(directory);
        PrivateFiles.tighten(directory, 0);
        Path trusted = directory.resolve("ca.crt");
        // Nothing is written without need, so that a node starts on a full disk.
        if (!Files.exists(trusted) || Files.mismatch(trusted, authority.certificate()) >= 0) {
            Files.copy(authority.certificate(), trusted, StandardCopyOption.REPLACE_EXISTING);
        }
        String node = CertifiedNode.of(cluster, config.node()).toString();
        authority.keepCurrent(
                directory.resolve("node"),
                Subject.server("Metroon node " + config.node(), node, names),
                Authority.Life.OF_CERTIFICATE);
        if (!cluster.equals(PeerKeys.NO_CLUSTER)) {
            authority.keepCurrent(
                    ofRoot(),
                    Subject.client(Caller.ROOT, new CertifiedUser(cluster, Caller.ROOT).toString()),
                    Authority.Life.OF_CERTIFICATE);
        }
    }

    /** The same while the node runs. It keeps its authority: a secret that was replaced by mistake must not part the nodes. */
    void renew(String cluster) throws IOException {
        if (Files.mismatch(directory.resolve("ca.crt"), authority.certificate()) >= 0) {
            throw new IOException(authority.certificate() + " has changed. Put the old one back, or restart all nodes");
        }
        keepCurrent(cluster);
    }
}
