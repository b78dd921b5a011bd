package io.metroon.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Whom a client trusts behind {@code https://}, and the certificate that it shows. The host name of a server is always
 * compared with its certificate. The files are read with the first request over TLS, and again when they have changed. While they
 * can't be used, as in the middle of a renewal, their last usable content counts. Thread-safe.
 */
final class Tls {
    /** Trusts the authorities of the JVM, and shows no certificate. */
    static final Tls USUAL = new Tls(null, null, null);

    /** By the algorithm of a key. */
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

    private final @Nullable Path authorities;
    private final @Nullable Path certificate;
    private final @Nullable Path key;
    private @Nullable Loaded loaded;

    /** The content of the files, absent for those that are not given, and what is made of it. The JDK reuses a connection only with the same {@code sockets}. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Loaded(
            String version,
            byte @Nullable [] authorities,
            byte @Nullable [] certificate,
            byte @Nullable [] key,
            SSLContext context,
            SSLSocketFactory sockets) {}

    private Tls(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
        this.authorities = authorities;
        this.certificate = certificate;
        this.key = key;
    }

    Tls trusting(Path file) {
        return new Tls(readable(file), certificate, key);
    }

    Tls showing(Path ownCertificate, Path ownKey) {
        return new Tls(authorities, readable(ownCertificate), readable(ownKey));
    }

    boolean showsCertificate() {
        return certificate != null;
    }

    private static Path readable(Path file) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException(file + " can't be read");
        }
        return file.toAbsolutePath();
    }

    /** Names the files, and changes with them. */
    String version() {
        return version(authorities) + '\n' + version(certificate) + '\n' + version(key);
    }

    private static String version(@Nullable Path file) {
        return file == null
                ? ""
                : file + " " + file.toFile().lastModified() + " "
                        + file.toFile().length();
    }

    /** Fails only if the files have never been usable. */
    synchronized Loaded current() throws IOException {
        String version = version();
        Loaded last = loaded;
        if (last != null && last.version.equals(version)) {
            return last;
        }
        try {
            loaded = load(version, last != null);
            return loaded;
        } catch (IOException | UncheckedIOException unusable) {
            if (last == null) {
                throw unusable;
            }
            return last;
        }
    }

    /** The engine for a new connection. */
    SSLEngine engine(String host, int port) throws IOException {
        SSLEngine engine = current().context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    private Loaded load(String version, boolean checksPair) throws IOException {
        byte[] trusted = read(authorities);
        byte[] shown = read(certificate);
        byte[] secret = read(key);
        try {
            // Not the JVM's default context, which any library can replace by one that trusts everybody.
            SSLContext own = SSLContext.getInstance("TLS");
            KeyManager[] keys = shown == null || secret == null
                    ? null
                    : VertxStreams.keyManagers(shown, secret, certificate + " and " + key);
            if (checksPair && keys != null && !isPair((X509KeyManager) keys[0])) {
                throw new IOException(key + " is not the key of " + certificate);
            }
            own.init(keys, trusted == null ? null : trustManagers(trusted), null);
            return new Loaded(version, trusted, shown, secret, own, own.getSocketFactory());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** A renewal replaces two files, one after the other. */
    private static boolean isPair(X509KeyManager keys) throws GeneralSecurityException {
        for (Map.Entry<String, String> kind : SIGNATURES.entrySet()) {
            String alias = keys.chooseClientAlias(new String[] {kind.getKey()}, null, null);
            if (alias != null) {
                Signature signature = Signature.getInstance(kind.getValue());
                signature.initSign(keys.getPrivateKey(alias));
                byte[] signed = signature.sign();
                signature.initVerify(keys.getCertificateChain(alias)[0].getPublicKey());
                return signature.verify(signed);
            }
        }
        return true;
    }

    private static byte @Nullable [] read(@Nullable Path file) throws IOException {
        return file == null ? null : Files.readAllBytes(file);
    }

    private TrustManager[] trustManagers(byte[] pem) throws IOException {
        // The JDK refuses a file that also has a key.
        String text = new String(pem, StandardCharsets.ISO_8859_1)
                .replaceAll("(?s)-----BEGIN (?!CERTIFICATE-).*?-----END [^-]*-----\\s*", "");
        try (InputStream in = new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1))) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry("authority-" + trusted.size(), authority);
            }
            if (trusted.size() == 0) {
                throw new CertificateException("none found");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            return trust.getTrustManagers();
        } catch (GeneralSecurityException e) {
            throw new UncheckedIOException(new IOException(authorities + " contains no certificate in PEM format", e));
        }
    }
}
