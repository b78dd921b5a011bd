package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of a cluster from {@code metroon up --tls} that has users. All but curl log in as a user without special rights. */
@Tag("full")
@Tag("webdav")
@ResourceLock("davfs2")
class SecuredClientsTest {
    private static final String PASSWORD = "correct-horse";
    private static final String CURL_HOME = "export CURL_HOME=~/.metroon/default\n";

    @AutoClose
    private static ReadersHome home;

    private static String token;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        Program.require("curl");
        home = new ReadersHome(temporary);
        run("deploy/metroon up --tls; deploy/metroon user add root --timeout 60");
        run(Document.section("docs/operations/users.md", "Examples with curl", "sh")
                .get(0));
        run(CURL_HOME + """
                echo http1.1 >>"$CURL_HOME/.curlrc" # as the README shows its responses
                curl -f 127.0.0.1:8420/v1/users --json '{"name":"ada","password":"PASSWORD"}'
                curl -f -X PUT '127.0.0.1:8420/v1/fs/ada?type=directory' --json '{"owner":"ada"}'
                curl -f -X PUT '127.0.0.1:8420/v1/fs/ada/many?type=directory'
                for batch in $(seq BATCHES); do
                    creates=$(seq -s , -f '{"op":"create","exists":"ok","path":"/ada/many/'$batch'-%g"}' 500)
                    curl -f --retry 5 -o /dev/null 127.0.0.1:8420/v1/batch --json '{"operations":['$creates']}'
                done
                """.replace("PASSWORD", PASSWORD).replace("BATCHES", "" + WebDavClientsTest.MANY / 500));
        token = run("METROON_USER=ada:" + PASSWORD + " deploy/metroon token create --timeout 60")
                .strip();
    }

    private static String run(String commands) throws Exception {
        Launcher.Result result = home.run(commands);
        assertThat(result.exit())
                .as("%s%n%s%s", commands, result.out(), result.err())
                .isZero();
        return result.out();
    }

    @Test
    void theCurlLinesOfTheReadme_printWhatItShows_andAreRefusedWithoutTheToken() throws Exception {
        Document readme = Document.read(DocumentsTest.CHECKOUT.resolve("README.md"));
        List<Document.Block> blocks = readme.blocks().stream()
                .filter(block -> block.commands().startsWith("curl "))
                .toList();
        assertThat(blocks).isNotEmpty();
        for (Document.Block block : blocks) {
            DocumentsTest.require(readme.place(block), block, home.run(CURL_HOME + block.commands()));
        }
        assertThat(run("curl --cacert ~/.metroon/default/certs/ca.crt https://127.0.0.1:8420/v1/fs"))
                .contains("EAUTH");
    }

    @Test
    void theAuditLog_hasAChangeAsSoonAsItIsAnswered() throws Exception {
        // On one connection, so that the search comes before the writer of the log wakes by itself.
        String found = run(CURL_HOME + """
                for i in $(seq 200); do
                    set -- "$@" --next -K "$CURL_HOME/.curlrc" --retry 5 -o /dev/null -X PUT "127.0.0.1:8420/v1/fs/audited-$i" \\
                        --next -K "$CURL_HOME/.curlrc" "127.0.0.1:8420/v1/audit/audited-$i"
                done
                shift
                curl -q "$@"
                """);

        assertThat(found).contains("\"/audited-200\"").doesNotContain("\"changes\":[]");
    }

    @Test
    void theJavaClient_logsInByPasswordAndToken() throws Exception {
        try (Program round = new Program("java")) {
            assertThat(round.run(
                            3,
                            System.getProperty("java.home") + "/bin/java",
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            Launcher.home() + "/lib/*",
                            Program.script("sdk/Round.java"),
                            url(2),
                            authority(),
                            PASSWORD,
                            token))
                    .contains("owner: ada", "equal: true", "outside: EACCES", "stranger: EAUTH");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rclone", "davfs2"})
    void aWebDavClient_completesItsRound(String client) throws Exception {
        Program.require(client.equals("davfs2") ? "mount.davfs" : client);
        if (client.equals("davfs2")) {
            Program.requireMounts();
        }
        try (Program round = new Program("client")) {
            // davfs2 reads the authority as a user of its own.
            round.run(1, "sh", "-c", "chmod 711 . && install -m 644 \"$0\" .", authority());
            Map<String, String> login =
                    Map.of("DAV_CA", round.work() + "/ca.crt", "DAV_TOKEN", token, "MANY", "" + WebDavClientsTest.MANY);
            round.ended(
                    round.start(
                            login,
                            Program.script("webdav/" + client + ".sh"),
                            url(3) + "/dav/ada/",
                            round.work().toString()),
                    5);
        }
    }

    private static String url(int node) {
        return home.cluster().url(node).replace("http:", "https:");
    }

    private static String authority() {
        return home.cluster().directory().resolve("certs/ca.crt").toString();
    }
}
