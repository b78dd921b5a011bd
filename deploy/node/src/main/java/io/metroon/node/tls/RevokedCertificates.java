package io.metroon.node.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The lists of revoked certificates at one moment. TLS looks at them only in a handshake, so these are for open connections. Thread-safe.
 */
final class RevokedCertificates {
    private static final String KNOWN = "metroon.revoked";

    private final List<CRL> lists = new ArrayList<>();

    /** So that a session is checked once for each change of the lists. */
    private record Checked(RevokedCertificates by, boolean revoked) {}

    RevokedCertificates(List<Credentials> trusted) throws IOException {
        for (Credentials each : trusted) {
            try {
                lists.addAll(CertificateFactory.getInstance("X.509")
                        .generateCRLs(new ByteArrayInputStream(each.revoked().getBytes())));
            } catch (GeneralSecurityException e) {
                throw new IOException(each.files().revoked() + " is damaged", e);
            }
        }
    }

    /** Whether the other end of a connection has shown one of them. */
    boolean atOtherEnd(SSLSession session) {
        if (lists.isEmpty()) {
            return false;
        }
        if (session.getValue(KNOWN) instanceof Checked checked && checked.by() == this) {
            return checked.revoked();
        }
        boolean revoked = check(session);
        session.putValue(KNOWN, new Checked(this, revoked));
        return revoked;
    }

    private boolean check(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates())
                    .anyMatch(shown -> lists.stream().anyMatch(list -> list.isRevoked(shown)));
        } catch (SSLPeerUnverifiedException noCertificate) {
            return false;
        }
    }
}
