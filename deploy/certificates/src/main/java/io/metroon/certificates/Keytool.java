package io.metroon.certificates;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The program {@code keytool} of the JDK, with a temporary key store. Java can sign certificates only through it, and a library for
 * that would be larger than Metroon. Takes half a second for each certificate.
 */
final class Keytool implements AutoCloseable {
    /** The store is in a private directory for a second, and then deleted: its password protects nothing. */
    private static final String PASSWORD = "temporary";

    /** PKCS12 would derive several keys from that password, which takes longer than making the certificate. */
    private static final String STORE_TYPE = "JKS";

    private static final String AUTHORITY = "authority";
    private static final String MADE = "made";
    private static final int LIST_DAYS = 36_500;

    private final Path directory;
    private final Path store;

    private Keytool(Path directory) {
        this.directory = directory;
        this.store = directory.resolve("store.jks");
    }

    /**
     * A new certificate.
     *
     * @param certificate without that of the authority
     * @param key its key
     */
    record Made(X509Certificate certificate, PrivateKey key) {}

    static Keytool open() throws IOException {
        return new Keytool(Files.createTempDirectory("metroon-certificates"));
    }

    /** Sets the authority that signs. */
    void load(Certificate certificate, PrivateKey key) throws IOException {
        try (OutputStream out = Files.newOutputStream(store)) {
            KeyStore keys = KeyStore.getInstance(STORE_TYPE);
            keys.load(null, null);
            keys.setKeyEntry(AUTHORITY, key, PASSWORD.toCharArray(), new Certificate[] {certificate});
            keys.store(out, PASSWORD.toCharArray());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    Made selfSigned(Subject subject, Authority.Life life) throws IOException {
        return make(subject, life, List.of("-ext", "bc:c=ca:true,pathlen:0", "-ext", "ku:c=keyCertSign,cRLSign"));
    }

    Made signed(Subject subject, Authority.Life life) throws IOException {
        List<String> options = new ArrayList<>(List.of("-signer", AUTHORITY, "-ext", "ku:c=digitalSignature"));
        options.addAll(List.of("-ext", subject.isServer() ? "eku=serverAuth,clientAuth" : "eku=clientAuth"));
        if (!subject.alternatives().isEmpty()) {
            options.addAll(List.of("-ext", "san=" + String.join(",", subject.alternatives())));
        }
        return make(subject, life, options);
    }

    /** Writes a list of revoked certificates. It doesn't end, since its readers would then have to refuse everybody. */
    void list(Set<BigInteger> numbers, Path file) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                program(),
                "-J-Duser.language=en",
                "-gencrl",
                "-rfc",
                "-alias",
                AUTHORITY,
                "-validity",
                Integer.toString(LIST_DAYS),
                "-file",
                file.toString(),
                "-storetype",
                STORE_TYPE,
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
        numbers.forEach(number -> command.addAll(List.of("-id", number.toString())));
        run(command);
    }

    private static String program() {
        return Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    }

    private Made make(Subject subject, Authority.Life life, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                program(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-J-Duser.language=en",
                "-genkeypair",
                "-alias",
                MADE,
                "-keypass",
                PASSWORD,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-dname",
                "CN=" + subject.name(),
                "-startdate",
                "-" + life.startedDaysAgo() + "d-1H",
                "-validity",
                Integer.toString(life.days()),
                "-storetype",
                STORE_TYPE,
                "-keystore",
                store.toString(),
                "-storepass",
                PASSWORD));
        command.addAll(options);
        run(command);
        return made();
    }

    private static void run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command.get(0) + " failed: " + said.strip());
        }
    }

    private Made made() throws IOException {
        try (InputStream in = Files.newInputStream(store)) {
            KeyStore keys = KeyStore.getInstance(STORE_TYPE);
            keys.load(in, PASSWORD.toCharArray());
            return new Made((X509Certificate) keys.getCertificate(MADE), (PrivateKey)
                    keys.getKey(MADE, PASSWORD.toCharArray()));
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(store);
        Files.delete(directory);
    }
}
