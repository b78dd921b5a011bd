package io.metroon.node.admin;

import io.metroon.certificates.Authority;
import io.metroon.certificates.Authority.Issued;
import io.metroon.certificates.Authority.Life;
import io.metroon.certificates.Subject;
import io.metroon.gateway.auth.IdentityProvider;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.TlsFiles;
import io.metroon.node.tls.CertifiedUser;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.transport.CertifiedNode;
import io.vertx.core.Vertx;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Certificates of a cluster that doesn't run, a gateway that knows them, and clients that show them. */
final class Identities {
    private static final String CLUSTER = "0123456789abcdef0123456789abcdef";

    private final Vertx vertx;
    private final Authority authority;
    private final Issued node;
    private final NodeCertificates certificates;

    Identities(Vertx vertx, Path directory) throws IOException {
        this.vertx = vertx;
        authority = new Authority(directory.resolve("certs"));
        Issued unused = authority.create(Life.OF_AUTHORITY);
        String uri = CertifiedNode.of(CLUSTER, 1).toString();
        node = issue("node-1", Subject.server("node", uri, List.of("127.0.0.1")));
        NodeConfig.Addresses own = new NodeConfig.Addresses(1, Address.loopback(1), Address.loopback(2));
        TlsFiles files = new TlsFiles(node.certificate(), node.key(), authority.certificate());
        certificates = NodeCertificates.of(vertx, new NodeConfig(1, directory, List.of(own)).with(files));
    }

    GatewayConfig gateway(IdentityProvider provider) throws IOException {
        GatewayConfig plain = GatewayConfig.loopback("0.1.0-test", 0);
        return new GatewayConfig(
                plain.version(),
                plain.host(),
                plain.port(),
                plain.eventLoops(),
                plain.bounds(),
                plain.origins(),
                new GatewayConfig.Access(
                        certificates.forClients(),
                        false,
                        Set.of(),
                        provider,
                        session -> certificates.user(session, CLUSTER)));
    }

    Issued node() {
        return node;
    }

    Issued user(String name) throws IOException {
        return issue("user-" + name, Subject.client(name, new CertifiedUser(CLUSTER, name).toString()));
    }

    Issued issue(String file, Subject subject) throws IOException {
        return authority.issue(file, subject, Life.OF_CERTIFICATE);
    }

    /** TLS of a client with this certificate, or without one. */
    SSLContext client(@Nullable Issued own) throws Exception {
        KeyManager[] keys = own == null
                ? new KeyManager[0]
                : new PemKeyCertOptions()
                        .addCertPath(own.certificate().toString())
                        .addKeyPath(own.key().toString())
                        .getKeyManagerFactory(vertx)
                        .getKeyManagers();
        PemTrustOptions trust =
                new PemTrustOptions().addCertPath(authority.certificate().toString());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust.getTrustManagerFactory(vertx).getTrustManagers(), null);
        return context;
    }
}
