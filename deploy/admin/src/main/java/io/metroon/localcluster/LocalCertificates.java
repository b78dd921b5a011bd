package io.metroon.localcluster;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.TlsFiles;
import io.metroon.replica.transport.CertifiedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * The certificates of a local cluster: its own authority, and one for each node. A local cluster uses TLS if it has an
 * authority.
 *
 * @param directory of the cluster
 */
public record LocalCertificates(ClusterDirectory directory) {
    /** Commands find the authority here. */
    private static final String NAME = "certs";

    private static final int RENEWED_DAYS_BEFORE = 60;

    Authority authority() {
        return new Authority(directory.path().resolve(NAME));
    }

    /** The certificate of the authority, for clients; empty without TLS. */
    public Optional<Path> forClients() {
        return Optional.of(authority().certificate()).filter(Files::exists);
    }

    /** The URL of a node. */
    public String url(Address address) {
        return (authority().exists() ? "https://" : "http://") + address;
    }

    /** Gives a certificate to each node that has none, or one that runs out soon. */
    void share(ClusterFile cluster) throws IOException {
        if (!authority().exists()) {
            return;
        }
        for (ClusterFile.Node node : cluster.nodes()) {
            if (Files.isDirectory(NodeDirectory.of(directory.path(), node.id()).root())) {
                share(cluster, node);
            }
        }
    }

    private void share(ClusterFile cluster, ClusterFile.Node node) throws IOException {
        String name = name(node.id());
        if (!Files.exists(files(node.id()).certificate())) {
            String uri = CertifiedNode.of(cluster.id(), node.id()).toString();
            List<String> hosts = List.of("localhost", "127.0.0.1", "::1");
            authority().issue(name, Subject.server("Metroon node " + node.id(), uri, hosts), Life.OF_CERTIFICATE);
        } else if (authority()
                .until(name)
                .isBefore(LocalDate.now(ZoneOffset.UTC).plusDays(RENEWED_DAYS_BEFORE))) {
            authority().renew(name, Life.OF_CERTIFICATE);
        }
    }

    private static String name(int node) {
        return "node-" + node;
    }

    private TlsFiles files(int node) {
        Path root = authority().directory();
        return new TlsFiles(
                root.resolve(name(node) + ".crt"),
                root.resolve(name(node) + ".key"),
                authority().certificate(),
                Files.exists(authority().revoked()) ? authority().revoked() : null);
    }

    /** The setting {@code tls} of a node; empty without TLS. */
    Optional<TlsFiles> of(int node) {
        return authority().exists() ? Optional.of(files(node)) : Optional.empty();
    }
}
