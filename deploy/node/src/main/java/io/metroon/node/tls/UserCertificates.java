package io.metroon.node.tls;

import io.vertx.core.Vertx;
import io.vertx.core.net.PemTrustOptions;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;

/**
 * Tells which users have connected, by their certificates. Only the authority of the nodes can name users: a gateway may also let in
 * clients of other authorities, which sign any name. Thread-safe.
 */
final class UserCertificates {
    private static final String KNOWN = "metroon.user";

    private final X509TrustManager authority;

    /** What a session showed, so that it is checked once for each connection and each change of the authorities. */
    private record Shown(UserCertificates to, Optional<CertifiedUser> user, long untilMillis) {}

    UserCertificates(Vertx vertx, PemTrustOptions authority) throws IOException {
        try {
            this.authority =
                    (X509TrustManager) authority.getTrustManagerFactory(vertx).getTrustManagers()[0];
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    /** The user at the other end of a connection; empty if there is none, or if the certificate has run out. */
    Optional<CertifiedUser> atOtherEnd(SSLSession session) {
        Shown shown = known(session);
        return System.currentTimeMillis() < shown.untilMillis() ? shown.user() : Optional.empty();
    }

    /** Whether the other end was a user until its certificate ran out, or its authority was removed. */
    boolean hasRunOut(SSLSession session) {
        return known(session).user().isPresent() && atOtherEnd(session).isEmpty();
    }

    private Shown known(SSLSession session) {
        Shown last = (Shown) session.getValue(KNOWN);
        if (last != null && last.to() == this) {
            return last;
        }
        Shown now = shown(session, last == null ? Optional.empty() : last.user());
        session.putValue(KNOWN, now);
        return now;
    }

    /** A {@code former} user whom these authorities don't name has run out. */
    private Shown shown(SSLSession session, Optional<CertifiedUser> former) {
        try {
            X509Certificate[] chain = (X509Certificate[]) session.getPeerCertificates();
            Optional<CertifiedUser> user = CertifiedUser.of(chain[0]);
            long untilMillis = chain[0].getNotAfter().toInstant().toEpochMilli();
            // A resumed session may show a certificate that has run out. It gives no rights, whoever has signed it.
            if (user.isPresent() && System.currentTimeMillis() >= untilMillis) {
                return new Shown(this, user, 0);
            } else if (user.isPresent()) {
                authority.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            }
            return new Shown(this, user, untilMillis);
        } catch (SSLPeerUnverifiedException | CertificateException | ClassCastException e) {
            return new Shown(this, former, 0);
        }
    }
}
