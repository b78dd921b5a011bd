package io.metroon.certificates;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A certificate authority in a directory: {@code ca.crt} and {@code ca.key}, and {@code NAME.crt} with {@code NAME.key} for each
 * certificate that it signed. Keys are readable only by their owner. Existing files are replaced only by {@link #renew}.
 *
 * @param directory with the files
 */
public record Authority(Path directory) {
    private static final String OWN = "ca";

    /**
     * How long a certificate is valid.
     *
     * @param days from its start on
     * @param startedDaysAgo 0 for now. It starts an hour earlier than that, since clocks differ
     */
    public record Life(int days, int startedDaysAgo) {
        /** Ten years. */
        public static final Life OF_AUTHORITY = new Life(3_650, 0);

        /** A year. */
        public static final Life OF_CERTIFICATE = new Life(365, 0);
    }

    /**
     * A certificate and its key.
     *
     * @param certificate file
     * @param key file
     * @param until last day of its life, UTC
     */
    public record Issued(Path certificate, Path key, LocalDate until) {}

    /**
     * Creates the authority and, if missing, its directory.
     *
     * @throws FileAlreadyExistsException if there is one
     */
    public Issued create(Life life) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        requireFree(OWN);
        try (Keytool keytool = Keytool.open()) {
            // Two authorities of one name are confused: whoever trusts one reports a wrong signature of the other.
            String number = Integer.toHexString(new SecureRandom().nextInt());
            return write(OWN, keytool.selfSigned(new Subject("Metroon authority " + number, List.of()), life));
        }
    }

    /** Whether there is an authority in the directory. */
    public boolean exists() {
        return Files.exists(certificate());
    }

    /** The file with the certificate of the authority, which everyone may have. */
    public Path certificate() {
        return directory.resolve(OWN + ".crt");
    }

    /** TLS for clients that trust only this authority. */
    public SSLContext context() throws IOException {
        try {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry(OWN, Pem.certificate(certificate()));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    /** All certificates in the directory, that of the authority included, by name. */
    public List<Issued> issued() throws IOException {
        List<Issued> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.crt")) {
            for (Path file : files) {
                String key = file.getFileName().toString().replaceAll("crt$", "key");
                all.add(new Issued(file, file.resolveSibling(key), until(Pem.certificate(file))));
            }
        }
        all.sort(Comparator.comparing(Issued::certificate));
        return all;
    }

    /**
     * Signs a certificate with a new key.
     *
     * @param name of its files
     * @throws FileAlreadyExistsException if there is one of this name
     */
    public Issued issue(String name, Subject subject, Life life) throws IOException {
        requireFree(name);
        return sign(name, subject, life);
    }

    /**
     * Makes sure that the files {@code NAME.crt} and {@code NAME.key}, which may be in another directory, are signed by this authority, are
     * for these names, and have more than half of their life left.
     */
    public void keepCurrent(Path name, Subject subject, Life life) throws IOException {
        if (!isCurrent(name, subject, life)) {
            Issued unused = sign(name.toAbsolutePath().toString(), subject, life);
        }
    }

    private boolean isCurrent(Path name, Subject subject, Life life) throws IOException {
        X509Certificate own = Pem.certificate(certificate());
        try {
            X509Certificate found = Pem.certificate(Path.of(name + ".crt"));
            found.verify(own.getPublicKey());
            found.checkValidity();
            // A crash may have come between the two files.
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(Pem.key(Path.of(name + ".key"), found));
            byte[] signed = signature.sign();
            signature.initVerify(found.getPublicKey());
            return signature.verify(signed)
                    && Subject.of(found).equals(subject)
                    && until(found).isAfter(LocalDate.now(ZoneOffset.UTC).plusDays(life.days() / 2));
        } catch (IOException | GeneralSecurityException unusable) {
            return false;
        }
    }

    /** Replaces a certificate and its key by new ones for the same names. Copies of the old one stay valid, so {@code NAME.former} keeps its number. */
    public Issued renew(String name, Life life) throws IOException {
        X509Certificate old = Pem.certificate(directory.resolve(name + ".crt"));
        Stream<BigInteger> numbers = Stream.concat(formerNumbers(name).stream(), Stream.of(old.getSerialNumber()));
        Pem.replace(
                former(name),
                Files.write(
                        directory.resolve(name + ".former.new"),
                        numbers.distinct().map(number -> number.toString(16)).toList()));
        try {
            return sign(name, Subject.of(old), life);
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private Path former(String name) {
        return directory.resolve(name + ".former");
    }

    private List<BigInteger> formerNumbers(String name) throws IOException {
        try {
            return Files.readAllLines(former(name)).stream()
                    .filter(line -> !line.isBlank())
                    .map(line -> new BigInteger(line.strip(), 16))
                    .toList();
        } catch (NoSuchFileException neverRenewed) {
            return List.of();
        } catch (NumberFormatException e) {
            throw new IOException(former(name) + " must have a hexadecimal serial number on each line", e);
        }
    }

    /** The file with the list of revoked certificates, for servers. It exists once there is one. */
    public Path revoked() {
        return directory.resolve("revoked.crl");
    }

    /**
     * Adds certificates to the list of revoked ones, with those that {@link #renew} has replaced by them.
     *
     * @param names of their files
     */
    public void revoke(List<String> names) throws IOException {
        X509Certificate own = Pem.certificate(certificate());
        Set<BigInteger> numbers = new LinkedHashSet<>(Files.exists(revoked()) ? Pem.revoked(revoked()) : Set.of());
        for (String name : names) {
            numbers.add(Pem.certificate(directory.resolve(name + ".crt")).getSerialNumber());
            numbers.addAll(formerNumbers(name));
        }
        try (Keytool keytool = Keytool.open()) {
            keytool.load(own, Pem.key(directory.resolve(OWN + ".key"), own));
            Path made = directory.resolve("revoked.new");
            keytool.list(numbers, made);
            Pem.replace(revoked(), made);
        }
    }

    private Issued sign(String name, Subject subject, Life life) throws IOException {
        X509Certificate own = Pem.certificate(certificate());
        try (Keytool keytool = Keytool.open()) {
            keytool.load(own, Pem.key(directory.resolve(OWN + ".key"), own));
            return write(name, keytool.signed(subject, life));
        }
    }

    private void requireFree(String name) throws FileAlreadyExistsException {
        for (String end : List.of(".crt", ".key")) {
            if (Files.exists(directory.resolve(name + end))) {
                throw new FileAlreadyExistsException(
                        directory.resolve(name + end) + " exists already and is not overwritten");
            }
        }
    }

    private Issued write(String name, Keytool.Made made) throws IOException {
        Path certificate = directory.resolve(name + ".crt");
        Path key = directory.resolve(name + ".key");
        try {
            Pem.write(key, made.key());
            Pem.write(certificate, made.certificate());
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
        return new Issued(certificate, key, until(made.certificate()));
    }

    /** The last day of a certificate that {@link #issue} wrote under this name. */
    public LocalDate until(String name) throws IOException {
        return until(Pem.certificate(directory.resolve(name + ".crt")));
    }

    private static LocalDate until(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant().atZone(ZoneOffset.UTC).toLocalDate();
    }
}
