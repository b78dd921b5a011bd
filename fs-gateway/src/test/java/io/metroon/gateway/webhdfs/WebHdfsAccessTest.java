package io.metroon.gateway.webhdfs;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.Answer;
import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Quota;
import io.metroon.namespace.model.Caller;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** WebHDFS on a cluster with users, each of whom says to be root. */
@ExtendWith(VertxExtension.class)
final class WebHdfsAccessTest {
    private static final String PASSWORD = "long enough";

    private RunningGateway metroon;
    private String root = "";
    private String ada = "";

    @BeforeEach
    void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        metroon.service
                .execute(new Command.RaiseLevel(FeatureLevel.NEWEST), null, Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
        root = user("root", "");
        ada = user("ada", root);
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    /** Creates a user, and returns the user's login. */
    private String user(String name, String login) {
        String body = "{\"name\":\"" + name + "\",\"password\":\"" + PASSWORD + "\"}";
        String[] headers = login.isEmpty() ? new String[0] : new String[] {"Authorization", login};
        assertThat(metroon.sendJson("POST", "/v1/users", body, headers).status())
                .isEqualTo(201);
        byte[] pair = (name + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private Answer hdfs(String login, String method, String path, String query) {
        String target = "/webhdfs/v1" + path + "?user.name=root&op=" + query;
        return metroon.send(method, target, "Authorization", login);
    }

    private String access(String login, String rights) {
        Answer answer = hdfs(login, "GET", "/d", "CHECKACCESS&fsaction=" + rights);
        return answer.status() == 200
                ? "granted"
                : answer.json().at("/RemoteException/exception").asText();
    }

    @Test
    void checkAccess_answersByTheRightsOfTheUserWhoLoggedIn() {
        hdfs(root, "PUT", "/d", "MKDIRS&permission=754");

        assertThat(access(ada, "r--")).isEqualTo("granted");
        assertThat(access(ada, "---")).isEqualTo("granted");
        assertThat(access(ada, "-w-")).isEqualTo("AccessControlException");
        assertThat(access(ada, "r-x")).isEqualTo("AccessControlException");
        assertThat(access(root, "rwx")).isEqualTo("granted");
    }

    @Test
    void newEntries_belongToTheUserWhoLoggedIn() {
        hdfs(root, "PUT", "/d", "MKDIRS&permission=777");

        assertThat(hdfs(ada, "PUT", "/d/e", "MKDIRS").status()).isEqualTo(200);

        assertThat(hdfs(ada, "GET", "/d/e", "GETFILESTATUS")
                        .json()
                        .at("/FileStatus/owner")
                        .asText())
                .isEqualTo("ada");
        assertThat(hdfs(ada, "GET", "/", "GETHOMEDIRECTORY").text()).isEqualTo("{\"Path\":\"/user/ada\"}");
    }

    /** Writes the file, and returns its mode. */
    private String overwrite(String login, String mode) {
        String target = "/webhdfs/v1/d/f?op=CREATE&overwrite=true&data=true&permission=" + mode;
        Answer answer = metroon.sendBytes("PUT", target, mode.getBytes(StandardCharsets.UTF_8), "Authorization", login);
        assertThat(answer.status()).as(answer.text()).isEqualTo(201);
        assertThat(hdfs(root, "GET", "/d/f", "OPEN&data=true").text()).isEqualTo(mode);
        return hdfs(root, "GET", "/d/f", "GETFILESTATUS")
                .json()
                .at("/FileStatus/permission")
                .asText();
    }

    @Test
    void whoeverMayWriteAFile_overwritesIt_butOnlyItsOwnerAndSuperusersSetItsMode() {
        overwrite(root, "644");
        hdfs(root, "PUT", "/d/f", "SETPERMISSION&permission=666");
        assertThat(overwrite(ada, "640")).isEqualTo("666");

        hdfs(root, "PUT", "/d/f", "SETOWNER&owner=ada");
        assertThat(overwrite(ada, "640")).isEqualTo("640");
        assertThat(overwrite(root, "600")).isEqualTo("600");

        hdfs(root, "PUT", "/d/f", "SETPERMISSION&permission=666");
        Answer token = metroon.sendJson("POST", "/v1/tokens", "{\"path\":\"/d\"}", "Authorization", root);
        assertThat(token.status()).as(token.text()).isEqualTo(201);
        assertThat(overwrite("Bearer " + token.json().path("token").asText(), "600"))
                .isEqualTo("600");
    }

    @Tag("full")
    @Test
    void aPrivateUpload_makesNoReadableFile_ifTheOldOneGoesMeanwhile() {
        overwrite(root, "666");
        hdfs(root, "PUT", "/d", "SETPERMISSION&permission=777");
        try (RawConnection slow = metroon.connect()) {
            slow.say("""
                    PUT /webhdfs/v1/d/f?op=CREATE&overwrite=true&data=true&permission=600 HTTP/1.1
                    Host: localhost
                    Authorization: %s
                    Content-Length: 6
                    Expect: 100-continue

                    """.formatted(ada));
            assertThat(slow.hear().status()).isEqualTo(100);
            hdfs(root, "DELETE", "/d/f", "DELETE");
            slow.say("secret");

            assertThat(slow.hear().status()).isBetween(400, 499);
        }
        assertThat(hdfs(root, "GET", "/d/f", "GETFILESTATUS").status()).isEqualTo(404);
    }

    @Tag("full")
    @Test
    void anAccessControlList_givesRightsWithinItsMask_andOnlyTheOwnerChangesIt() {
        hdfs(root, "PUT", "/d", "MKDIRS&permission=700");
        hdfs(root, "PUT", "/d", "MODIFYACLENTRIES&aclspec=user:ada:rwx,mask::r-x");

        assertThat(access(ada, "r-x")).isEqualTo("granted");
        assertThat(access(ada, "-w-")).isEqualTo("AccessControlException");
        assertThat(hdfs(ada, "PUT", "/d", "MODIFYACLENTRIES&aclspec=mask::rwx").status())
                .isEqualTo(403);
        assertThat(hdfs(ada, "PUT", "/d", "REMOVEACL").status()).isEqualTo(403);
        for (String spec : new String[] {"", "user:ada", "user:a%0Ab:rwx", "other:ada:r--", "user:a:r--,user:a:rwx"}) {
            assertThat(hdfs(root, "PUT", "/d", "MODIFYACLENTRIES&aclspec=" + spec)
                            .status())
                    .as(spec)
                    .isEqualTo(400);
        }

        hdfs(root, "PUT", "/d", "REMOVEACLENTRIES&aclspec=user:ada");
        assertThat(access(ada, "r--")).isEqualTo("AccessControlException");
    }

    @Tag("full")
    @Test
    void aBodyThatArrivesDuringTheLogin_isWrittenWhole() {
        try (RawConnection connection = metroon.connect()) {
            for (int each = 0; each < 5; each++) {
                String path = "/new-" + each + "/f";
                connection.say(
                        "PUT /webhdfs/v1" + path + "?op=CREATE&data=true HTTP/1.1\nHost: localhost\nAuthorization: "
                                + root + "\nContent-Length: 5\n\nwhole");

                assertThat(connection.hear().status()).isEqualTo(201);
                assertThat(hdfs(root, "GET", path, "OPEN&data=true").text()).isEqualTo("whole");
            }
        }
    }

    @Test
    void doas_needsARule_andGivesOnlyTheRightsOfThatUser() {
        user("bob", root);
        hdfs(root, "PUT", "/d", "MKDIRS&permission=700");
        hdfs(root, "PUT", "/d", "SETOWNER&owner=ada");
        assertThat(access(ada, "---&doas=bob")).isEqualTo("AccessControlException");

        metroon.sendJson("PATCH", "/v1/users/ada", "{\"actsFor\":[\"*\"]}", "Authorization", root);

        assertThat(access(ada, "---&doas=bob")).isEqualTo("granted");
        assertThat(access(ada, "r--&doAs=bob")).isEqualTo("AccessControlException");
        assertThat(access(ada, "r--&doas=ada")).isEqualTo("granted");
        assertThat(access(ada, "---&doas=root")).isEqualTo("AccessControlException");
        assertThat(access(ada, "---&doas=a:b")).isEqualTo("IllegalArgumentException");
    }

    /** Makes {@code /d/e} with more entries than one delete checks, beside a small directory and a link to {@code /kept}. */
    private void largeTree() {
        hdfs(root, "PUT", "/", "SETPERMISSION&permission=777");
        for (String directory : List.of("/kept/below", "/d/a/b", "/d/e")) {
            hdfs(ada, "PUT", directory, "MKDIRS");
        }
        hdfs(ada, "PUT", "/d/b", "CREATESYMLINK&destination=/kept");
        for (int first = 0; first < 11_000; first += 1_000) {
            String creates = IntStream.range(first, first + 1_000)
                    .mapToObj(name -> "{\"op\":\"create\",\"path\":\"/d/e/" + name + "\"}")
                    .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
            assertThat(metroon.sendJson("POST", "/v1/batch", creates, "Authorization", ada)
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void aLargeTreeWithALock_losesNothing() {
        largeTree();
        assertThat(metroon.sendJson("POST", "/v1/locks/d/e/9999", "{}", "Authorization", root)
                        .status())
                .isBetween(200, 201);

        assertThat(hdfs(ada, "DELETE", "/d", "DELETE&recursive=true").text()).contains("locked");

        assertThat(hdfs(ada, "GET", "/d/e/0", "GETFILESTATUS").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/d", "/d/e"})
    void aLargeTreeWithVersions_losesNothing(String versioned) {
        largeTree();
        assertThat(metroon.sendJson(
                                "PATCH", "/v1/versioning" + versioned, "{\"state\":\"enabled\"}", "Authorization", root)
                        .status())
                .isBetween(200, 204);

        assertThat(hdfs(ada, "DELETE", "/d", "DELETE&recursive=true").text()).contains("keeps versions");

        assertThat(Stream.of("/d/a/b", "/d/e/0"))
                .map(path -> hdfs(ada, "GET", path, "GETFILESTATUS").status())
                .containsOnly(200);
    }

    @Test
    void aLargeTree_isDeletedInParts_asFarAsTheUserMay() {
        largeTree();
        hdfs(root, "PUT", "/d/z/closed", "MKDIRS");

        assertThat(hdfs(ada, "DELETE", "/d", "DELETE&recursive=true").status()).isEqualTo(403);
        assertThat(hdfs(ada, "GET", "/d/z/closed", "GETFILESTATUS").status()).isEqualTo(200);

        hdfs(root, "DELETE", "/d", "DELETE&recursive=true");
        largeTree();
        assertThat(hdfs(ada, "DELETE", "/d", "DELETE&recursive=true").text()).isEqualTo("{\"boolean\":true}");
        assertThat(hdfs(ada, "GET", "/d", "GETFILESTATUS").status()).isEqualTo(404);
        assertThat(hdfs(ada, "GET", "/kept/below", "GETFILESTATUS").status()).isEqualTo(200);
    }

    /** The plugin relies on the 413 to delete the parts itself. */
    @Test
    void aLargeTree_isRefusedWithAKey_whichTheRefusalNames_andARetrySparesANewTree() {
        largeTree();
        String target = "/webhdfs/v1/d?op=DELETE&recursive=true";
        String[] keyed = {"Authorization", ada, "Idempotency-Key", "k"};

        Answer first = metroon.send("DELETE", target, keyed);

        assertThat(first.status()).isEqualTo(413);
        assertThat(first.text()).contains("without the Idempotency-Key");
        assertThat(hdfs(ada, "GET", "/d/a/b", "GETFILESTATUS").status()).isEqualTo(200);

        hdfs(root, "DELETE", "/d", "DELETE&recursive=true");
        hdfs(ada, "PUT", "/d/new", "MKDIRS");
        assertThat(metroon.send("DELETE", target, keyed).text()).isEqualTo(first.text());
        assertThat(hdfs(ada, "GET", "/d/new", "GETFILESTATUS").status()).isEqualTo(200);
    }

    @Test
    void aDelete_freesTheQuotaOfItsUserAtOnce_andOtherwiseGoesToTheTrash() {
        hdfs(root, "PUT", "/", "SETPERMISSION&permission=777");
        metroon.service
                .as(new Caller("root", List.of()))
                .execute(
                        new Command.SetQuota(new Quota.Owner(false, "ada"), new Quota(3, Quota.UNLIMITED)),
                        null,
                        Duration.ofMinutes(1))
                .toCompletableFuture()
                .join();

        for (String login : List.of(ada, ada, root, ada)) {
            assertThat(hdfs(login, "PUT", "/table/year/month", "MKDIRS").status())
                    .isEqualTo(200);
            assertThat(hdfs(login, "DELETE", "/table", "DELETE&recursive=true").status())
                    .isEqualTo(200);
        }

        assertThat(metroon.send("GET", "/v1/trash", "Authorization", root)
                        .json()
                        .findValuesAsText("user"))
                .containsExactly("root");
    }
}
