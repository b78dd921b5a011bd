package io.metroon.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.cli.CommandLineTester;
import io.metroon.client.Accounts;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.PosixAcl;
import io.metroon.client.PosixAcl.Use;
import io.metroon.client.Stat;
import io.metroon.gateway.RunningGateway;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Owners, access control lists and extended attributes between this machine's file system and a real namespace. */
class TransferRightsTest {
    private static final Vertx VERTX = Vertx.vertx();
    /** As Linux stores user::rw-, user:54321:rw-, group::---, mask::rw-, other::---. */
    private static final byte[] ONE_MORE_USER = HexFormat.of()
            .parseHex("02000000" + "01000600ffffffff" + "0200060031d40000" + "04000000ffffffff" + "10000600ffffffff"
                    + "20000000ffffffff");

    @TempDir
    private Path home;

    private final Map<String, String> environment = new HashMap<>();
    private CommandLineTester metroon;
    private RunningGateway gateway;
    private BlockingMetroonClient client;
    private Path source;

    @BeforeEach
    void start() throws IOException {
        metroon = new CommandLineTester(home);
        gateway = new RunningGateway(VERTX);
        gateway.service.raiseLevel();
        environment.put("METROON_ENDPOINTS", "127.0.0.1:" + gateway.port);
        client = builder().build().blocking();
        source = Files.createDirectory(home.resolve("source"));
        assertThat(LibC.missing()).isEmpty();
    }

    private MetroonClient.Builder builder() {
        return MetroonClient.builder().endpoints("127.0.0.1:" + gateway.port);
    }

    @AfterEach
    void stop() {
        client.close();
        metroon.close();
        gateway.close();
    }

    @AfterAll
    static void closeVertx() {
        VERTX.close().await();
    }

    private String done(Object... args) {
        int code = metroon.runWith(
                environment, List.of(args).stream().map(String::valueOf).toArray(String[]::new));
        assertThat(code).as(metroon.out() + metroon.err()).isZero();
        return metroon.out();
    }

    private Path file(String name, int bytes, int mode) throws IOException {
        return Files.setAttribute(Files.write(source.resolve(name), new byte[bytes]), "unix:mode", mode);
    }

    private static int mode(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:mode") & 07777;
    }

    private static Octets acl(String entries) {
        return Octets.of(entries.replace(' ', '\n') + '\n');
    }

    @Test
    void listsAndAttributes_goBothWays() throws IOException {
        Path file = file("f", 3, 0600);
        LibC.setXattr(file, Octets.of(Use.ACCESS.inLinux), ONE_MORE_USER);
        LibC.setXattr(file, Octets.of("user.origin"), new byte[] {0, -1});
        LibC.setXattr(source, Octets.of(Use.DEFAULT.inLinux), ONE_MORE_USER);
        Octets list = acl("user::rw- user:54321:rw- group::--- mask::rw- other::---");

        done("import", source, "/in");
        assertThat(client.stat("/in/f").xattrs())
                .isEqualTo(Map.of("system.acl", list, "user.origin", Octets.of(new byte[] {0, -1})));
        assertThat(client.stat("/in").xattrs()).isEqualTo(Map.of("system.acl.default", list));

        Path back = home.resolve("back");
        done("export", "/in", back);
        assertThat(LibC.xattr(back.resolve("f"), Octets.of(Use.ACCESS.inLinux))).isEqualTo(ONE_MORE_USER);
        assertThat(LibC.xattr(back.resolve("f"), Octets.of("user.origin"))).containsExactly(0, -1);
        assertThat(LibC.xattr(back, Octets.of(Use.DEFAULT.inLinux))).isEqualTo(ONE_MORE_USER);
    }

    @Test
    void defaultListAboveTheTarget_givesNobodyRights() throws IOException {
        file("f", 3, 0640);
        client.createDirectory("/shared");
        client.setXattr(
                MetroonPath.of("/shared"), "system.acl.default", acl("user::rwx user:bob:rwx group::rwx other::---"));
        done("import", source, "/shared/in");
        assertThat(client.stat("/shared/in/f").xattrs()).isEmpty();

        Path shared = Files.createDirectory(home.resolve("shared"));
        LibC.setXattr(shared, Octets.of(Use.DEFAULT.inLinux), ONE_MORE_USER);
        done("export", "/shared/in", shared.resolve("back"));
        assertThat(LibC.xattrNames(shared.resolve("back/f"))).doesNotContain(Octets.of(Use.ACCESS.inLinux));
        assertThat(mode(shared.resolve("back/f"))).isEqualTo(0640);
    }

    @Test
    void export_givesTheRightsOfAnUnknownGroupToNoOther_andLeavesPrivilegesOut() throws IOException {
        client.createDirectory("/d");
        client.createFile(
                "/d/f", Attributes.NONE.mode(0664).group("no such group").xattr("trusted.x", Octets.of("1")));

        assertThat(done("export", "/d", home.resolve("back"))).contains("with fewer rights", "/d/f: trusted.x");
        assertThat(mode(home.resolve("back/f"))).isEqualTo(0644);
    }

    @ParameterizedTest
    @CsvSource({
        "user::rw- group::r-- other::---, 600, 640",
        "user::rw- group::--- other::r--, 600, 604",
        "user::rw- user:a:rw- group::--- mask::rw- other::---, 660, 600",
        "user::rw- user:a:--- group::r-- mask::r-- other::r--, 644, 600",
        "user::rwx group::rwx group:g:r-x mask::r-- other::r-x, 744, 744"
    })
    void whatCannotBeKept_allowsNobodyMore(String entries, String forAnotherGroup, String withoutNames) {
        PosixAcl list = PosixAcl.ofText(acl(entries)).orElseThrow();

        assertThat(list.text()).isEqualTo(acl(entries));
        assertThat(Integer.toOctalString(list.forAnotherGroup().mode())).isEqualTo(forAnotherGroup);
        assertThat(Integer.toOctalString(list.withoutNames().mode())).isEqualTo(withoutNames);
    }

    @Tag("full")
    @Test
    void ordinaryUser_importsAsHerself_andContinuesInWhatIsReadOnly() throws IOException {
        Files.createDirectory(source.resolve("closed"));
        LibC.setXattr(file("closed/small", 3, 0640), Octets.of("user.a"), new byte[] {1});
        file("closed/program", 3, 04555);
        file("large", 100_000, 0444);
        Files.setAttribute(source.resolve("closed"), "unix:mode", 0555);
        client.accounts().addUser("root", List.of(), "long enough");
        client.close();
        client = builder().user("root", "long enough").build().blocking();
        client.accounts().addUser("ada", List.of(), "long enough");
        client.createDirectory("/ada");
        client.setOwner("/ada", "ada", "ada");
        try (MetroonClient ada = builder().user("ada", "long enough").build()) {
            Accounts.TokenRequest request =
                    new Accounts.TokenRequest(MetroonPath.of("/ada"), false, Optional.empty(), "");
            environment.put(
                    "METROON_TOKEN",
                    ada.blocking().accounts().createToken(request).secret());
        }

        assertThat(done("import", source, "/ada/in")).contains("5 owner or group not kept", "1 without set id");

        Stat small = client.stat("/ada/in/closed/small");
        assertThat(List.of(small.owner(), small.group(), small.mode())).containsExactly("ada", "ada", 0600);
        assertThat(client.stat("/ada/in/closed/program").mode()).isEqualTo(0555);
        assertThat(client.stat("/ada/in/large").mode()).isEqualTo(0444);

        client.setXattr("/ada/in", ImportRun.MARKER, "unfinished");
        Files.setAttribute(source.resolve("closed"), "unix:mode", 0755);
        Files.delete(source.resolve("closed/program"));
        file("closed/program", 4, 0555);
        assertThat(done("import", source, "/ada/in")).contains("1 resumed");
        assertThat(client.getContent("/ada/in/closed/program")).hasSize(4);
    }
}
