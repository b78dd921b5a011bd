package io.metroon.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.metroon.certificates.Authority.Issued;
import io.metroon.certificates.Authority.Life;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuthorityTest {
    private static final Subject NODE =
            Subject.server("Metroon node 1", "metroon:a/1", List.of("files.example", "192.0.2.1", "2001:db8::1"));

    @TempDir
    Path parent;

    @Test
    void certificates_areSigned_private_neverOverwritten_andRenewedForTheSameNames() throws Exception {
        Authority authority = new Authority(parent.resolve("new/certs"));
        Issued own = authority.create(Life.OF_AUTHORITY);
        Issued issued = authority.issue("node-1", NODE, new Life(30, 0));

        X509Certificate certificate = Pem.certificate(issued.certificate());
        certificate.verify(Pem.certificate(authority.certificate()).getPublicKey());
        assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
        assertThat(certificate.getSubjectAlternativeNames()).hasSize(4);
        assertThat(issued.until())
                .isBetween(
                        LocalDate.now(ZoneOffset.UTC).plusDays(29),
                        LocalDate.now(ZoneOffset.UTC).plusDays(30));
        for (Issued each : List.of(own, issued)) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(each.key())))
                    .isEqualTo("rw-------");
        }

        assertThatExceptionOfType(FileAlreadyExistsException.class)
                .isThrownBy(() -> authority.create(Life.OF_AUTHORITY))
                .withMessageContaining("ca.crt exists already and is not overwritten");
        assertThatExceptionOfType(FileAlreadyExistsException.class)
                .isThrownBy(() -> authority.issue("node-1", NODE, Life.OF_CERTIFICATE));

        Issued renewed = authority.renew("node-1", Life.OF_CERTIFICATE);
        assertThat(renewed.until()).isAfter(issued.until());
        assertThat(Subject.of(Pem.certificate(renewed.certificate()))).isEqualTo(Subject.of(certificate));
        assertThat(authority.issued()).extracting(Issued::until).containsExactly(own.until(), renewed.until());
    }

    @Test
    @Tag("full")
    void revokedCertificates_areAddedToTheList() throws Exception {
        Authority authority = new Authority(parent.resolve("certs"));
        Issued unused = authority.create(Life.OF_AUTHORITY);
        Issued first = authority.issue("a", Subject.client("a"), Life.OF_CERTIFICATE);
        Issued second = authority.issue("b", Subject.client("b"), Life.OF_CERTIFICATE);

        authority.revoke(List.of("a"));
        assertThat(Pem.revoked(authority.revoked())).containsExactly(number(first));
        authority.revoke(List.of("b"));
        assertThat(Pem.revoked(authority.revoked())).containsExactlyInAnyOrder(number(first), number(second));
    }

    @Test
    void aRevocation_coversTheCertificatesBeforeRenewals_andNoLaterOne() throws Exception {
        Authority authority = new Authority(parent.resolve("certs"));
        Issued unused = authority.create(Life.OF_AUTHORITY);
        List<BigInteger> all = List.of(
                number(authority.issue("a", Subject.client("a"), Life.OF_CERTIFICATE)),
                number(authority.renew("a", Life.OF_CERTIFICATE)),
                number(authority.renew("a", Life.OF_CERTIFICATE)));

        authority.revoke(List.of("a"));
        Issued later = authority.renew("a", Life.OF_CERTIFICATE);

        assertThat(Pem.revoked(authority.revoked()))
                .containsExactlyInAnyOrderElementsOf(all)
                .doesNotContain(number(later));
    }

    private static BigInteger number(Issued issued) throws IOException {
        return Pem.certificate(issued.certificate()).getSerialNumber();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,dns:evil.example", "a b", "", "a\"b"})
    void aHostThatIsNone_isRefused(String host) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Subject.server("node", "metroon:a/1", List.of(host)))
                .withMessageContaining("is no name or address of a host");
    }

    @Test
    @Tag("full")
    void keepCurrent_signsOnlyForOtherNames_anOldCertificate_orAWrongKey(@TempDir Path root) throws Exception {
        Authority own = new Authority(root.resolve("authority"));
        own.create(Authority.Life.OF_AUTHORITY);
        Path name = root.resolve("node");
        Subject first = Subject.server("node", "metroon:1", List.of("Files-1", "::1"));
        Subject second = Subject.server("node", "metroon:2", List.of("Files-1", "::1"));
        own.keepCurrent(name, first, new Authority.Life(365, 200));

        assertThat(isSignedAnew(own, name, first)).isTrue();
        assertThat(isSignedAnew(own, name, first)).isFalse();
        assertThat(isSignedAnew(own, name, second)).isTrue();
        Files.writeString(root.resolve("node.key"), Files.readString(root.resolve("authority/ca.key")));
        assertThat(isSignedAnew(own, name, second)).isTrue();
    }

    private static boolean isSignedAnew(Authority own, Path name, Subject subject) throws IOException {
        String before = Files.readString(Path.of(name + ".crt"));
        own.keepCurrent(name, subject, Authority.Life.OF_CERTIFICATE);
        return !before.equals(Files.readString(Path.of(name + ".crt")));
    }
}
