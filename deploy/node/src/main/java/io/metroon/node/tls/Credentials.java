package io.metroon.node.tls;

import io.metroon.node.config.TlsFiles;
import io.metroon.replica.transport.CertifiedNode;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * What {@link TlsFiles} contained at one moment. Checked and used as read, since the files may change in between.
 *
 * @param files the files
 * @param certificate content of the first
 * @param key content of the second
 * @param authority content of the third; empty if there is none
 * @param revoked content of the fourth; empty if there is none
 */
record Credentials(TlsFiles files, Buffer certificate, Buffer key, Buffer authority, Buffer revoked) {
    private static final Duration NOTICE = Duration.ofDays(30);
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String NO_KEY = "is not a key in PEM format without password";
    private static final String NO_AUTHORITY = "contains no certificate in PEM format";
    private static final String NO_LIST = "contains no list of revoked certificates in PEM format";
    private static final byte[] SAMPLE = {1};
    /** The type of a host name among the subject alternative names (RFC 5280, section 4.2.1.6). */
    private static final int DNS_NAME = 2;

    static Credentials read(TlsFiles files) throws IOException {
        List<Pem> chain = Pem.read(files.certificate(), CERTIFICATE, "is not a certificate in PEM format");
        Pem key = Pem.read(files.key(), "PRIVATE KEY", NO_KEY).get(0);
        if (key.isEncrypted()) {
            throw new IOException(
                    files.key() + " " + NO_KEY + ": it has a password. Remove that with \"openssl pkey\"");
        }
        Path authority = files.authority();
        Path revoked = files.revoked();
        return new Credentials(
                files,
                Pem.text(ownFirst(files.certificate(), chain)),
                Pem.text(List.of(key)),
                Pem.text(authority == null ? List.of() : Pem.read(authority, CERTIFICATE, NO_AUTHORITY)),
                revoked == null ? Buffer.buffer() : revoked(revoked));
    }

    /** The same with the revocations that their file has now. */
    Credentials withCurrentRevocations() throws IOException {
        Path list = files.revoked();
        return list == null ? this : new Credentials(files, certificate, key, authority, revoked(list));
    }

    /** Lists of revoked certificates are often binary, which Java reads as well. */
    private static Buffer revoked(Path file) throws IOException {
        try {
            return Pem.text(Pem.read(file, "CRL", NO_LIST));
        } catch (IOException noPem) {
            if (!Files.isReadable(file)) {
                throw noPem;
            }
            return Buffer.buffer(Files.readAllBytes(file));
        }
    }

    /** Some authorities deliver a chain from the root down. TLS needs it the other way. */
    private static List<Pem> ownFirst(Path file, List<Pem> chain) throws IOException {
        List<X509Certificate> parsed = new ArrayList<>();
        for (Pem block : chain) {
            parsed.add(certificate(file, Pem.text(List.of(block))));
        }
        List<Pem> ordered = new ArrayList<>(chain);
        if (parsed.size() > 1
                && parsed.get(0).getBasicConstraints() >= 0
                && parsed.get(parsed.size() - 1).getBasicConstraints() < 0) {
            Collections.reverse(ordered);
        }
        return ordered;
    }

    /** Vert.x reads keys for RSA and elliptic curves, but not for EdDSA. */
    private KeyCertOptions keyCertificate() {
        try {
            if (!own().getPublicKey().getAlgorithm().startsWith("Ed")) {
                return new PemKeyCertOptions().setCertValue(certificate).setKeyValue(key);
            }
            byte[] encoded = Base64.getMimeDecoder().decode(key.toString().replaceAll("-----.*-----", ""));
            Certificate[] chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(certificate.getBytes()))
                    .toArray(Certificate[]::new);
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry(
                    "own",
                    KeyFactory.getInstance("EdDSA").generatePrivate(new PKCS8EncodedKeySpec(encoded)),
                    new char[0],
                    chain);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, new char[0]);
            return KeyCertOptions.wrap(keys);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Checks that everything can be used, and returns the key with its certificate. Keep the result: Vert.x loads a key in PEM format through
     * an encrypted key store, which takes five runs of PBKDF2, and would do so for each new server and client.
     *
     * @throws IOException naming the file and what is wrong
     */
    KeyCertOptions load(Vertx vertx) throws IOException {
        X509Certificate own = own();
        KeyManagerFactory factory;
        try {
            factory = keyCertificate().getKeyManagerFactory(vertx);
            X509KeyManager keys = (X509KeyManager) factory.getKeyManagers()[0];
            String[] aliases = keys.getServerAliases(own.getPublicKey().getAlgorithm(), null);
            if (aliases == null || !isPair(keys.getPrivateKey(aliases[0]), own)) {
                throw new IOException(files.key() + " is not the key of " + files.certificate());
            }
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException(
                    files.key() + " is not the key of " + files.certificate() + ", which needs one for "
                            + own.getPublicKey().getAlgorithm() + ", or it is damaged",
                    e);
        }
        if (files.revoked() != null && revocations() == 0) {
            throw new IOException(files.revoked() + " " + NO_LIST);
        }
        if (files.authority() != null) {
            try {
                new PemTrustOptions().addCertValue(authority).getTrustManagerFactory(vertx);
            } catch (Exception e) {
                throw new IOException(files.authority() + " has a damaged certificate", e);
            }
        }
        return KeyCertOptions.wrap(factory);
    }

    private int revocations() {
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCRLs(new ByteArrayInputStream(revoked.getBytes()))
                    .size();
        } catch (GeneralSecurityException e) {
            return 0;
        }
    }

    private static boolean isPair(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        String algorithm = key.getAlgorithm();
        Signature signature = Signature.getInstance(
                algorithm.equals("RSA") ? "SHA256withRSA" : algorithm.equals("EC") ? "SHA256withECDSA" : algorithm);
        if (!algorithm.equals(certificate.getPublicKey().getAlgorithm())) {
            return false;
        }
        signature.initSign(key);
        signature.update(SAMPLE);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(SAMPLE);
        return signature.verify(signed);
    }

    boolean names(CertifiedNode node) throws IOException {
        return CertifiedNode.of(own()).equals(Optional.of(node));
    }

    /** Whether a node with the same authorities would accept the certificate now, revocations aside. */
    boolean isTrusted(Vertx vertx) {
        try {
            X509Certificate[] chain =
                    certificates(files.certificate(), certificate).toArray(X509Certificate[]::new);
            X509TrustManager trust = (X509TrustManager) new PemTrustOptions()
                    .addCertValue(authority)
                    .getTrustManagerFactory(vertx)
                    .getTrustManagers()[0];
            trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return true;
        } catch (Exception refused) {
            return false;
        }
    }

    /** When the certificate runs out, or one of its issuers. */
    Instant expiry() throws IOException {
        return withIssuers().stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** When the first of these should have been renewed: 30 days before its end, or a fifth of its life if that is less. */
    Instant due() throws IOException {
        return withIssuers().stream()
                .map(each -> {
                    Instant end = each.getNotAfter().toInstant();
                    Duration fifth = Duration.between(each.getNotBefore().toInstant(), end)
                            .dividedBy(5);
                    return end.minus(fifth.compareTo(NOTICE) < 0 ? fifth : NOTICE);
                })
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** The certificate and its issuers up to an authority, as far as the files have them. Of several for one issuer, the last to run out. */
    private List<X509Certificate> withIssuers() throws IOException {
        List<X509Certificate> authorities = certificates(files.authority(), authority);
        List<X509Certificate> left = new ArrayList<>(certificates(files.certificate(), certificate));
        List<X509Certificate> path = new ArrayList<>(List.of(left.removeFirst()));
        left.addAll(authorities);
        while (!authorities.contains(path.getLast())) {
            X500Principal name = path.getLast().getIssuerX500Principal();
            Optional<X509Certificate> issuer = left.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(name))
                    .max(Comparator.comparing(X509Certificate::getNotAfter));
            if (issuer.isEmpty()) {
                break;
            }
            left.removeIf(each -> each.getSubjectX500Principal().equals(name));
            path.add(issuer.get());
        }
        return path;
    }

    private static List<X509Certificate> certificates(@Nullable Path file, Buffer content) throws IOException {
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(content.getBytes()))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " has a damaged certificate", e);
        }
    }

    /** The host names for which the certificate is valid, in lower case. */
    Set<String> hosts() throws IOException {
        try {
            Collection<List<?>> names = own().getSubjectAlternativeNames();
            return names == null
                    ? Set.of()
                    : names.stream()
                            .filter(name -> name.get(0).equals(DNS_NAME))
                            .map(name -> String.valueOf(name.get(1)).toLowerCase(Locale.ROOT))
                            .collect(Collectors.toUnmodifiableSet());
        } catch (CertificateParsingException e) {
            throw new IOException(files.certificate() + " has invalid subject alternative names", e);
        }
    }

    private X509Certificate own() throws IOException {
        return certificate(files.certificate(), certificate);
    }

    private static X509Certificate certificate(Path file, Buffer certificate) throws IOException {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(certificate.getBytes()));
        } catch (GeneralSecurityException e) {
            throw new IOException(file + " has a damaged certificate", e);
        }
    }
}
