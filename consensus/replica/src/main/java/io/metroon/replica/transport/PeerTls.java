package io.metroon.replica.transport;

import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.ServerSSLOptions;
import javax.net.ssl.SSLSession;

/**
 * The certificates for connections between nodes. Each side must show one that names it, see {@link CertifiedNode}. They may be
 * replaced at any time: new connections use the newest. Thread-safe.
 */
public interface PeerTls {
    /** For connections from other nodes; must require a certificate. */
    ServerSSLOptions incoming();

    /** For connections to other nodes. Need not verify host names. */
    ClientSSLOptions outgoing();

    /** Whether the certificate at the other end of a connection is revoked by now. */
    boolean isRevoked(SSLSession session);
}
