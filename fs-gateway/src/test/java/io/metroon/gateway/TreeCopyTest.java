package io.metroon.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that walk a tree tell what they have left out. */
@ExtendWith(VertxExtension.class)
final class TreeCopyTest {
    private RunningGateway metroon;

    @BeforeEach
    void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        metroon.service.raiseLevel();
        metroon.send("MKCOL", "/dav/d");
        metroon.send("MKCOL", "/dav/d/sub");
        metroon.sendBytes("PUT", "/dav/d/sub/f", "hello".getBytes(UTF_8));
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    private static Command rename(String from, String to) {
        return new Command.Rename(FilePath.parse(from), FilePath.parse(to), Command.RenameMode.NOREPLACE, null, null);
    }

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":correct horse").getBytes(UTF_8));
    }

    /** Adds a user who may do everything, but in one directory. Returns the login. */
    private String userWith(String mode, String directory) {
        for (String open : List.of("/", "/d", "/d/sub")) {
            metroon.sendJson("PATCH", "/v1/fs" + open, "{\"mode\":\"0777\"}");
        }
        metroon.sendJson("PATCH", "/v1/fs" + directory, "{\"mode\":\"" + mode + "\"}");
        for (String name : List.of("root", "ada")) {
            String user = "{\"name\":\"" + name + "\",\"password\":\"correct horse\"}";
            assertThat(metroon.sendJson("POST", "/v1/users", user, "Authorization", basic("root"))
                            .status())
                    .isEqualTo(201);
        }
        return basic("ada");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0744", "0700"})
    void aSubdirectoryThatCantBeListed_isAFailureOfACopy_andHasNoMembersInAPropfind(String mode) {
        String ada = userWith(mode, "/d/sub");

        Answer copy = metroon.send("COPY", "/dav/d", "Destination", "/dav/c", "Authorization", ada);

        assertThat(copy.status()).isEqualTo(207);
        assertThat(copy.text()).containsOnlyOnce("<D:href>").contains("/dav/c/sub<", "403 Forbidden");
        assertThat(metroon.send("PROPFIND", "/dav/d", "Authorization", ada).text())
                .contains("/dav/d/sub/<", "</D:multistatus>")
                .doesNotContain("/dav/d/sub/f");
    }

    @Test
    void aSourceThatCantBeListed_replacesNothing() {
        metroon.sendBytes("PUT", "/dav/c", "kept".getBytes(UTF_8));
        String ada = userWith("0744", "/d");

        assertThat(metroon.send("COPY", "/dav/d", "Destination", "/dav/c", "Authorization", ada)
                        .status())
                .isEqualTo(403);
        assertThat(metroon.send("GET", "/dav/c", "Authorization", ada).text()).isEqualTo("kept");
    }

    @Test
    void aSummary_thatWalks_isRefusedRatherThanTooSmall() {
        metroon.send("PUT", "/webhdfs/v1/d?op=CREATESNAPSHOT&snapshotname=s");
        String ada = userWith("0700", "/d/sub");

        Answer summary = metroon.send("GET", "/webhdfs/v1/d/.snapshot/s?op=GETCONTENTSUMMARY", "Authorization", ada);

        assertThat(summary.text()).contains("AccessControlException");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/c", "/d", "/c/sub"})
    void aSourceOrDestinationThatIsRenamedMeanwhile_isAFailure(String renamed) {
        metroon.service.precede(3, rename(renamed, "/elsewhere"));

        Answer copy = metroon.send("COPY", "/dav/d", "Destination", "/dav/c");

        assertThat(copy.status()).isEqualTo(207);
        assertThat(copy.text()).containsOnlyOnce("<D:href>");
    }

    @Test
    void aDirectoryThatTakesThePlaceOfTheDestination_getsNoEntries() {
        metroon.send("MKCOL", "/dav/other");
        metroon.service.precede(2, new Command.Transaction(List.of(rename("/c", "/mine"), rename("/other", "/c"))));

        assertThat(metroon.send("COPY", "/dav/d", "Destination", "/dav/c").status())
                .isEqualTo(207);
        assertThat(metroon.send("HEAD", "/dav/c/sub").status()).isEqualTo(404);
    }

    @Test
    void aDestinationThatGetsIntoTheSourceAfterTheCheck_endsTheCopy() {
        metroon.send("MKCOL", "/dav/other");
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=other");
        metroon.send("PUT", "/v1/fs/next?type=symlink&target=d");
        metroon.service.precede(new Command.Transaction(List.of(rename("/link", "/old"), rename("/next", "/link"))));

        assertThat(metroon.send("COPY", "/dav/d", "Destination", "/dav/link/c").status())
                .isEqualTo(207);
        assertThat(metroon.send("HEAD", "/dav/d/c/c").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDirectoryThatTakesThePlaceOfTheSource_isAFailure(int step) {
        metroon.send("MKCOL", "/dav/other");
        metroon.send("MKCOL", "/dav/other/sub");
        metroon.service.precede(step, new Command.Transaction(List.of(rename("/d", "/old"), rename("/other", "/d"))));

        Answer copy = metroon.send("COPY", "/dav/d", "Destination", "/dav/c");

        assertThat(copy.status()).isEqualTo(207);
        assertThat(copy.text()).containsOnlyOnce("<D:href>").contains("/dav/c<");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aSubdirectoryThatIsRenamedMeanwhile_isOneFailure(int step) {
        metroon.send("PUT", "/dav/d/sub/g");
        metroon.service.precede(step, rename("/d/sub", "/d/other"));

        Answer copy = metroon.send("COPY", "/dav/d", "Destination", "/dav/c");

        assertThat(copy.status()).isEqualTo(207);
        assertThat(copy.text()).containsOnlyOnce("<D:href>").contains("/dav/c/sub<");
    }

    @Test
    void aFileThatIsDeletedMeanwhile_isNoFailure() {
        metroon.service.precede(3, new Command.Delete(FilePath.parse("/d/sub/f"), false, false, Condition.NONE));

        assertThat(metroon.send("COPY", "/dav/d", "Destination", "/dav/c").status())
                .isEqualTo(201);
        assertThat(metroon.send("HEAD", "/dav/c/sub/f").status()).isEqualTo(404);
    }

    @Test
    void aCopyOfAFile_asksTheOtherNodesOnlyForItsCheck() {
        int before = metroon.service.linearizableReads();

        assertThat(metroon.send("COPY", "/dav/d/sub/f", "Destination", "/dav/c").status())
                .isEqualTo(201);

        assertThat(metroon.service.linearizableReads() - before).isEqualTo(1);
    }

    /** Makes {@code /d} and its two subdirectories read-only. Returns the login of a user. */
    private String readOnlyTree() {
        metroon.send("MKCOL", "/dav/d/then");
        metroon.send("PUT", "/dav/d/then/g");
        metroon.send("PUT", "/dav/d/z");
        String ada = userWith("0555", "/d");
        metroon.sendJson("PATCH", "/v1/fs/d/sub", "{\"mode\":\"0055\"}", "Authorization", basic("root"));
        metroon.sendJson("PATCH", "/v1/fs/d/then", "{\"mode\":\"0505\"}", "Authorization", basic("root"));
        return ada;
    }

    private void assertThatTheReadOnlyTreeIsCopied() {
        assertThat(List.of("", "/sub", "/sub/f", "/then", "/then/g", "/z"))
                .map(path -> metroon.send("GET", "/v1/fs/c" + path, "Authorization", basic("root"))
                        .json()
                        .path("mode")
                        .asText())
                .containsExactly("0555", "0055", "0644", "0505", "0644", "0644");
    }

    @Test
    void readOnlyDirectories_areCopiedWithTheirMembers_andKeepTheirModes() {
        Answer copy = metroon.send("COPY", "/dav/d", "Destination", "/dav/c", "Authorization", readOnlyTree());

        assertThat(copy.status()).as(copy.text()).isEqualTo(201);
        assertThatTheReadOnlyTreeIsCopied();
    }

    private long entriesOfACopyByRoot(String destination) {
        long before = metroon.service.revision();
        Answer copy = metroon.send("COPY", "/dav/d", "Destination", destination, "Authorization", basic("root"));
        assertThat(copy.status()).as(copy.text()).isEqualTo(201);
        return metroon.service.revision() - before;
    }

    @Test
    void aSuperuser_opensNoReadOnlyDirectory() {
        readOnlyTree();
        long ofReadOnly = entriesOfACopyByRoot("/dav/c");
        assertThatTheReadOnlyTreeIsCopied();
        for (String directory : List.of("/d", "/d/sub", "/d/then")) {
            metroon.sendJson("PATCH", "/v1/fs" + directory, "{\"mode\":\"0755\"}", "Authorization", basic("root"));
        }

        assertThat(ofReadOnly).isEqualTo(entriesOfACopyByRoot("/dav/e"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 5, 6})
    void aRetry_completesACopyOfReadOnlyDirectories(int step) {
        String[] headers = {"Destination", "/dav/c", "Idempotency-Key", "k", "Authorization", readOnlyTree()};
        metroon.service.failFrom(step, ServiceException.Kind.UNAVAILABLE);
        assertThat(metroon.send("COPY", "/dav/d", headers).text()).contains(">same-key<");
        metroon.service.fail(null);

        assertThat(metroon.send("COPY", "/dav/d", headers).status()).isEqualTo(201);
        assertThatTheReadOnlyTreeIsCopied();
    }

    @ParameterizedTest
    @CsvSource({
        "1, UNAVAILABLE, 503, later",
        "2, UNAVAILABLE, 504, no",
        "2, NO_SPACE, 504, no",
        "3, OVERLOADED, 504, no"
    })
    void aFailure_saysThatNothingHappened_onlyBeforeTheFirstChange(
            int step, ServiceException.Kind kind, int status, String retry) {
        metroon.send("MKCOL", "/dav/c");
        metroon.service.failFrom(step, kind);

        Answer copy = metroon.send("COPY", "/dav/d", "Destination", "/dav/c");

        assertThat(copy.status()).isEqualTo(status);
        assertThat(copy.text()).contains(">" + retry + "<");
    }

    // ---- retries ----

    private Answer keyedCopy() {
        return metroon.send("COPY", "/dav/d", "Destination", "/dav/c", "Idempotency-Key", "k");
    }

    @ParameterizedTest
    @ValueSource(ints = {201, 204})
    void aRetry_getsTheFirstAnswer_andReplacesNothing(int status) {
        if (status == 204) {
            metroon.send("MKCOL", "/dav/c");
        }
        assertThat(keyedCopy().status()).isEqualTo(status);
        metroon.sendBytes("PUT", "/dav/c/sub/f", "later".getBytes(UTF_8));

        Answer again = keyedCopy();

        assertThat(metroon.send("GET", "/dav/c/sub/f").text()).isEqualTo("later");
        assertThat(again.status()).isEqualTo(status);
        assertThat(again.header("idempotency-replayed")).isEqualTo("true");
    }

    @Test
    void aRetry_completesACopyThatWasCutOff() {
        metroon.send("MKCOL", "/dav/c");
        metroon.service.loseAnswers(1);
        assertThat(keyedCopy().status()).isEqualTo(504);

        assertThat(keyedCopy().status()).isEqualTo(204);
        assertThat(metroon.send("GET", "/dav/c/sub/f").text()).isEqualTo("hello");
    }

    @Test
    void aRetry_getsTheFirstAnswer_alsoIfTheCopyWouldNowBeRefused() {
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=d/sub/f");
        metroon.send("MKCOL", "/dav/c");
        String[] headers = {"Destination", "/dav/c", "Idempotency-Key", "k"};
        assertThat(metroon.send("COPY", "/dav/link", headers).status()).isEqualTo(204);
        metroon.send("DELETE", "/dav/link");

        assertThat(metroon.send("COPY", "/dav/link", headers).status()).isEqualTo(204);
    }

    @Test
    void aRetry_getsTheFirstAnswer_alsoIfItsSourceNowLeadsToItsDestination() {
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=d");
        String[] headers = {"Destination", "/dav/c", "Idempotency-Key", "k"};
        assertThat(metroon.send("COPY", "/dav/link", headers).status()).isEqualTo(201);
        metroon.send("DELETE", "/dav/link");
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=c");

        assertThat(metroon.send("COPY", "/dav/link", headers).status()).isEqualTo(201);
        headers[3] = "new";
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(metroon.send("COPY", "/dav/link", headers).status()).isEqualTo(403);
        }
    }

    private void link(String target) {
        metroon.send("DELETE", "/v1/fs/link");
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=" + target);
    }

    private Answer keyedCopyThroughLink(String condition) {
        return metroon.send("COPY", "/dav/d", "Destination", "/dav/link/c", "Idempotency-Key", "k", "If", condition);
    }

    @ParameterizedTest
    @CsvSource({"d, other, (Not <urn:x>), 403", "other, d, (<urn:x>), 412"})
    void aRetryOfARefusal_getsIt_whereverItsDestinationNowLeads(
            String before, String after, String condition, int status) {
        metroon.send("MKCOL", "/dav/other");
        link(before);
        Answer first = keyedCopyThroughLink(condition);
        assertThat(first.status()).isEqualTo(status);
        link(after);

        Answer again = keyedCopyThroughLink(condition);

        assertThat(again.status()).isEqualTo(status);
        assertThat(again.header("metroon-revision")).isNotNull().isEqualTo(first.header("metroon-revision"));
        assertThat(metroon.send("HEAD", "/dav/link/c").status()).isEqualTo(404);
    }

    @Test
    void aRetryOfARefusal_getsIt_alsoIfItsSourceCanNowBeListed() {
        String[] headers = {"Destination", "/dav/c", "Idempotency-Key", "k", "Authorization", userWith("0744", "/d")};
        for (int attempt = 0; attempt < 2; attempt++) {
            Answer refused = metroon.send("COPY", "/dav/d", headers);
            assertThat(refused.status()).isEqualTo(403);
            assertThat(refused.text()).contains("EACCES");
        }
        metroon.sendJson("PATCH", "/v1/fs/d", "{\"mode\":\"0777\"}", "Authorization", basic("root"));

        assertThat(metroon.send("COPY", "/dav/d", headers).status()).isEqualTo(403);
        headers[3] = "new";
        assertThat(metroon.send("COPY", "/dav/d", headers).status()).isEqualTo(201);
    }

    @Test
    void aKey_isNotForAnotherDestination() {
        metroon.send("MKCOL", "/dav/other");
        assertThat(keyedCopy().status()).isEqualTo(201);

        assertThat(metroon.send("COPY", "/dav/d", "Destination", "/dav/other", "Idempotency-Key", "k")
                        .text())
                .contains("EKEYREUSED");
        assertThat(metroon.send("HEAD", "/dav/other/sub").status()).isEqualTo(404);
    }
}
