package io.metroon.gateway.s3;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.Answer;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.http.HttpDate;
import io.metroon.gateway.s3.SigningClient.Reply;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.namespace.Command;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectSetting;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What strangers, other users, forms and lifecycle rules can do in a bucket of ada. */
@ExtendWith(VertxExtension.class)
@Tag("full")
class S3RightsTest {
    private static final String POLICY = """
        {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::web/pub/*"},
          {"Effect": "Allow", "Principal": {"AWS": ["*"]}, "Action": ["s3:ListBucket"], "Resource": ["arn:aws:s3:::web"],
           "Condition": {"StringLike": {"s3:prefix": "pub/*"}}}]}""";
    private static final String RULE =
            "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>logs/</Prefix></Filter>"
                    + "<Expiration><Days>2</Days></Expiration></Rule></LifecycleConfiguration>";

    private final Path chunks;

    @AutoClose
    private RunningGateway gateway;

    private SigningClient ada;
    private SigningClient bob;

    S3RightsTest(Vertx vertx, @TempDir Path chunks) {
        this.chunks = chunks;
        start(new RunningGateway(vertx, new DirectoryContentStore(chunks), ContentConfig.CHUNK_LIFE_MILLIS));
    }

    private void restart(Vertx vertx, GatewayConfig.Origins origins, boolean publicReads) {
        gateway.close();
        GatewayConfig config = new GatewayConfig(
                "0.1.0-test", "127.0.0.1", 0, 1, GatewayConfig.loopback("", 0).bounds(), origins);
        start(new RunningGateway(
                vertx, new DirectoryContentStore(chunks), ContentConfig.CHUNK_LIFE_MILLIS, config, publicReads));
    }

    private void start(RunningGateway started) {
        gateway = started;
        gateway.service.raiseLevel();
        gateway.sendJson("POST", "/v1/users", "{\"name\":\"root\",\"password\":\"long password\"}");
        asRoot("PATCH /v1/fs/", "{'mode':'1777'}");
        ada = user("ada");
        bob = user("bob");
        ada.ask("PUT /web").ok();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(ObjectKey.bytes(text));
    }

    private Answer as(String user, String request, String json) {
        String[] words = request.split(" ", 2);
        String[] login = {"Authorization", "Basic " + base64(user + ":long password")};
        Answer answer = json.isEmpty()
                ? gateway.send(words[0], words[1], login)
                : gateway.sendJson(words[0], words[1], json.replace('\'', '"'), login);
        assertThat(answer.status()).as(answer.text()).isLessThan(300);
        return answer;
    }

    private Answer asRoot(String request, String json) {
        return as("root", request, json);
    }

    private SigningClient user(String name) {
        asRoot("POST /v1/users", "{'name':'" + name + "','password':'long password'}");
        JsonNode key = as(name, "POST /v1/s3/keys", "{}").json();
        return new SigningClient(
                URI.create(key.path("endpoint").asText()).getPort(),
                key.path("accessKeyId").asText(),
                key.path("secretAccessKey").asText());
    }

    private Reply unsigned(String request) {
        return ada.send(request + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
    }

    private void requireDenied(String... requests) {
        for (String request : requests) {
            assertThat(unsigned(request).outcome()).as(request).isEqualTo("403 AccessDenied");
        }
    }

    @Test
    void anAcl_publishesOneObject_atItsPath() {
        String large = "x".repeat(200_000);
        ada.ask("PUT /web?acl", "x-amz-acl", "private").ok();
        List.of("logo", "moved", "closed", "replaced", "revoked")
                .forEach(key -> ada.send("PUT /web/" + key, large, "x-amz-acl", "public-read")
                        .ok());
        asRoot("POST /v1/snapshots/web?name=s", "");
        asRoot("POST /v1/rename", "{'from':'/web/moved','to':'/web/away'}");
        asRoot("PATCH /v1/fs/web/closed", "{'mode':'0600'}");
        ada.ask("PUT /web/replaced").ok();
        ada.ask("PUT /web/revoked?acl", "x-amz-acl", "private").ok();
        ada.ask("PUT /web/copy", "x-amz-copy-source", "web/logo").ok();

        assertThat(unsigned("GET /web/logo").ok().body().equals(large)).isTrue();
        assertThat(bob.ask("HEAD /web/logo").ok().headers())
                .containsEntry("content-security-policy", "sandbox")
                .doesNotContainKey("x-amz-acl");
        requireDenied(
                "GET /web/away",
                "GET /web/closed",
                "GET /web/replaced",
                "GET /web/revoked",
                "GET /web/copy",
                "GET /web/absent",
                "GET /absent/f",
                "GET /web/.snapshot/s/logo",
                "GET /",
                "GET /web",
                "GET /web/logo?acl",
                "GET /web/logo?tagging",
                "PUT /web/logo",
                "DELETE /web/logo");
        assertThat(unsigned("GET /web/logo?response-content-type=text/html").outcome())
                .isEqualTo("400 InvalidRequest");
        assertThat(asRoot("GET /v1/s3/public", "").json().findValuesAsText("key"))
                .containsExactly("web/logo");
        asRoot("DELETE /v1/users/ada", "");
        requireDenied("GET /web/logo");
    }

    @Test
    void aPolicy_publishesWhatIsOpenBelowItsPrefix_orIsRefusedAsAWhole() {
        List.of("pub/a", "pub/closed", "pub/dir/f", "public")
                .forEach(key -> ada.ask("PUT /web/" + key).ok());
        ada.ask("PUT /web/pub/synced", "x-amz-acl", "private").ok();
        List.of("closed", "dir").forEach(name -> asRoot("PATCH /v1/fs/web/pub/" + name, "{'mode':'0700'}"));
        asRoot("POST /v1/snapshots/web/pub?name=s", "");
        Map.of(
                        "Allow",
                        "Permit",
                        "ListBucket",
                        "PutBucketPolicy",
                        "GetObject",
                        "GetObjekt",
                        "[\"*\"]",
                        "\"bob\"",
                        "s3:prefix",
                        "aws:SourceVpc",
                        "web/pub/*",
                        "web/${aws:userid}",
                        "StringLike",
                        "NumericEquals",
                        "Condition",
                        "NotPrincipal",
                        ":::web\"",
                        ":::webs\"")
                .forEach((word, other) -> assertThat(ada.send("PUT /web?policy", POLICY.replace(word, other))
                                .outcome())
                        .as(other)
                        .isIn("501 NotImplemented", "400 MalformedPolicy"));
        assertThat(bob.send("PUT /web?policy", POLICY).outcome()).isEqualTo("403 AccessDenied");
        assertThat(bob.ask("PUT /web/pub/a?acl", "x-amz-acl", "public-read").outcome())
                .isEqualTo("403 AccessDenied");
        requireDenied("GET /web/pub/a");

        ada.send("PUT /web?policy", POLICY).ok();
        assertThat(ada.ask("GET /web?policy").body()).isEqualTo(POLICY);
        assertThat(unsigned("GET /web?prefix=pub/").all("Key"))
                .containsExactly("pub/a", "pub/synced")
                .allSatisfy(key -> unsigned("GET /web/" + key).ok());
        assertThat(unsigned("GET /web/pub/absent").outcome()).isEqualTo("404 NoSuchKey");
        requireDenied(
                "GET /web/public",
                "GET /web/pub/closed",
                "GET /web/pub/dir/f",
                "GET /web/pub/dir/absent",
                "GET /web/pub/../public",
                "GET /web/pub/.snapshot/s/a",
                "GET /web",
                "GET /web?prefix=pub/dir/",
                "GET /web?prefix=pub/.snapshot/s/",
                "GET /web?policy");
        assertThat(asRoot("GET /v1/s3/public", "").json().findValuesAsText("key"))
                .containsExactly("web/");
        ada.ask("DELETE /web?policy").ok();
        requireDenied("GET /web/pub/a");
    }

    @Test
    void aPrivateObject_staysClosedInEveryCopy() {
        ada.send("PUT /web/secret", "text", "x-amz-acl", "private").ok();
        ada.ask("PUT /web/over").ok();
        bob.ask("GET /web/over").ok();
        List.of("new", "over")
                .forEach(key -> ada.ask("PUT /web/" + key, "x-amz-copy-source", "web/secret")
                        .ok());
        String upload = "/web/parts?uploadId="
                + ada.ask("POST /web/parts?uploads").all("UploadId").get(0);
        String etag = ada.ask("PUT " + upload + "&partNumber=1", "x-amz-copy-source", "web/secret")
                .all("ETag")
                .get(0);
        ada.send(
                        "POST " + upload,
                        "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + etag
                                + "</ETag></Part></CompleteMultipartUpload>")
                .ok();
        assertThat(Stream.of("secret", "new", "over", "parts"))
                .map(key -> bob.ask("GET /web/" + key).outcome())
                .containsOnly("403 AccessDenied");
        assertThat(Stream.of("private", "public-read"))
                .map(acl -> ada.ask("PUT /web", "x-amz-acl", acl).outcome())
                .containsOnly("409 BucketAlreadyOwnedByYou");

        asRoot("PATCH /v1/fs/web", "{'mode':'0777'}");
        String others = bob.ask("POST /web/f?uploads").all("UploadId").get(0);
        assertThat(ada.ask("GET /web?uploads").all("UploadId")).containsExactly(others);
        ada.ask("DELETE /web/f?uploadId=" + others).ok();
    }

    private String form(SigningClient signer, String year, String content, String... more) {
        String policy = base64(("{'expiration':'" + year
                        + "-01-01T00:00:00Z','conditions':[{'bucket':'web'},['starts-with','$key','up/'],"
                        + "['starts-with','$Content-Type','image/'],['content-length-range',2,300000]]}")
                .replace('\'', '"'));
        List<String> fields = new ArrayList<>(List.of(
                "key",
                "up/${filename}",
                "Content-Type",
                "image/png",
                "AWSAccessKeyId",
                signer.id(),
                "policy",
                policy,
                "signature",
                Base64.getEncoder().encodeToString(Proof.hmac("HmacSHA1", ObjectKey.bytes(signer.secret()), policy))));
        fields.addAll(List.of(more));
        fields.addAll(List.of("file\"; filename=\"C:\\dir\\f", content, "submit", "Send"));
        StringBuilder body = new StringBuilder();
        for (int i = 0; i < fields.size(); i += 2) {
            body.append("--line\r\nContent-Disposition: form-data; name=\"" + fields.get(i) + "\"\r\n\r\n"
                    + fields.get(i + 1) + "\r\n");
        }
        return body + "--line--\r\n";
    }

    /** The stream gets each chunk of the transfer coding as a piece of its own. */
    private String post(String bucket, String body, int pieceBytes) {
        StringBuilder request =
                new StringBuilder("POST /" + bucket + " HTTP/1.1\r\nHost: localhost\r\nx-amz-acl: public-read\r\n"
                        + "Content-Type: multipart/form-data; boundary=line\r\nTransfer-Encoding: chunked\r\n\r\n");
        for (int at = 0; at < body.length(); at += pieceBytes) {
            String piece = body.substring(at, Math.min(body.length(), at + pieceBytes));
            request.append(Integer.toHexString(piece.length()) + "\r\n" + piece + "\r\n");
        }
        return ada.send(request + "0\r\n\r\n").outcome();
    }

    @Test
    void aForm_storesOnlyWhatItsPolicyAllows() {
        String good = form(ada, "2999", "content");
        Map.of(
                        good.replace("up/", "down/"),
                        "403 AccessDenied",
                        good.replace("image/png", "image/png,text/html"),
                        "403 AccessDenied",
                        good.replace(ada.id(), bob.id()),
                        "403 SignatureDoesNotMatch",
                        good.substring(0, good.lastIndexOf("content") + 5),
                        "400 MalformedPOSTRequest",
                        form(ada, "2999", "content", "acl", "public-read"),
                        "403 AccessDenied",
                        form(ada, "2999", "content", "x-ignore-a", "x".repeat(40_000)),
                        "400 MalformedPOSTRequest",
                        form(ada, "2000", "content"),
                        "403 AccessDenied",
                        form(bob, "2999", "content"),
                        "403 AccessDenied",
                        form(ada, "2999", "x"),
                        "400 EntityTooSmall",
                        form(ada, "2999", "x".repeat(300_001)),
                        "400 EntityTooLarge")
                .forEach((body, outcome) -> assertThat(post("web", body, 5_000)).isEqualTo(outcome));
        assertThat(post("other", good, 5_000)).isEqualTo("403 AccessDenied");
        assertThat(ada.ask("GET /web").ok().all("Key")).isEmpty();

        for (int pieceBytes : List.of(1, 2, 7, 900, 30_000)) {
            String content = "\r\n--lin\u00ff\r\n".repeat(pieceBytes);
            assertThat(post("web", form(ada, "2999", content), pieceBytes)).isEqualTo("204");
            assertThat(ada.ask("GET /web/up/f").body().equals(content)).isTrue();
        }
        requireDenied("GET /web/up/f");
    }

    @Test
    void aRule_expiresOldObjectsThatItsUserMayDelete_whateverTheClockSays(Vertx vertx) {
        for (String key : List.of("logs/closed/f", "logs/day/old", "logs/kept/f", "logsbook")) {
            daysAgo(4, () -> ada.ask("PUT /web/" + key).ok());
        }
        ada.ask("PUT /web/logs/new").ok();
        asRoot("PATCH /v1/fs/web/logs/closed", "{'owner':'bob','mode':'0700'}");
        asRoot("PATCH /v1/fs/web/logs/kept", "{'owner':'bob'}");
        assertThat(bob.send("PUT /web?lifecycle", RULE).outcome()).isEqualTo("403 AccessDenied");
        assertThat(ada.send("PUT /web?lifecycle", RULE.replace("Expiration", "Transition"))
                        .outcome())
                .isEqualTo("501 NotImplemented");
        assertThat(ada.send("PUT /web?lifecycle", RULE.replace(">2<", ">0<")).outcome())
                .isEqualTo("400 InvalidArgument");
        Lifecycle lifecycle = new Lifecycle(
                vertx, gateway.service, FilePath.ROOT, Clock.offset(Clock.systemUTC(), Duration.ofDays(400)));

        ada.send("PUT /web?lifecycle", RULE.replace("Enabled", "Disabled")).ok();
        lifecycle.round().await();
        ada.ask("HEAD /web/logs/day/old").ok();
        ada.send("PUT /web?lifecycle", RULE).ok();
        lifecycle.round().await();
        assertThat(bob.ask("GET /web").all("Key"))
                .containsExactly("logs/closed/f", "logs/kept/f", "logs/new", "logsbook");
        int commands = gateway.service.commandsSeen();
        lifecycle.round().await();
        assertThat(gateway.service.commandsSeen()).isEqualTo(commands);
    }

    @Test
    void theRulesOfARemovedUser_areWarnedOfOnce(Vertx vertx) {
        ada.send("PUT /web?lifecycle", RULE).ok();
        asRoot("DELETE /v1/users/ada", "");
        Lifecycle lifecycle = new Lifecycle(vertx, gateway.service, FilePath.ROOT, Clock.systemUTC());
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger log = (Logger) LoggerFactory.getLogger(Lifecycle.class);
        log.addAppender(lines);
        try {
            lifecycle.round().await();
            lifecycle.round().await();
        } finally {
            log.detachAppender(lines);
        }

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("/web", "ada");
    }

    @Test
    void aRoundThatFindsNothing_recallsNoDelegation(Vertx vertx) {
        ada.send(
                        "PUT /web?lifecycle",
                        RULE.replace(
                                "</Rule>",
                                "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule>"))
                .ok();
        assertThat(asRoot("POST /v1/batch", "{'operations':[{'op':'delegate','path':'/web'}]}")
                        .text())
                .contains("\"delegation\"");
        int commands = gateway.service.commandsSeen();
        new Lifecycle(vertx, gateway.service, FilePath.ROOT, Clock.systemUTC())
                .round()
                .await();
        assertThat(gateway.service.commandsSeen()).isEqualTo(commands);
    }

    @Test
    void aRuleWithoutAnId_getsOne() {
        ada.send("PUT /web?lifecycle", RULE).ok();
        Reply stored = ada.ask("GET /web?lifecycle");
        assertThat(stored.all("ID")).singleElement().asString().isNotEmpty();
        ada.send("PUT /web?lifecycle", stored.body()).ok();
        assertThat(ada.ask("GET /web?lifecycle").body()).isEqualTo(stored.body());
    }

    @Test
    void aUsersListing_isThePublicOne_onlyIfItsOwnDirectoryIsClosedToThatUser() {
        ada.send("PUT /web?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
                .ok();
        Stream.of("d/closed/f", "d/open")
                .forEach(key -> ada.ask("PUT /web/" + key).ok());
        chmod("d/closed", "0700");
        setPolicy(statement("Allow", "ListBucket", "", ""), statement("Allow", "ListBucketVersions", "", ""));
        List<String> listings = Stream.of("prefix=", "list-type=2&prefix=d/", "prefix=/d/", "delimiter=-", "versions")
                .map(query -> "GET /web?" + query)
                .toList();

        assertThat(listings).map(listing -> bob.ask(listing).outcome()).containsOnly("403 AccessDenied");

        for (String mode : List.of("0711", "0700")) {
            chmod("", mode);
            assertThat(bob.ask("GET /web").ok().all("Key")).containsExactly("d/open");
            assertThat(bob.ask("GET /web?versions").ok().all("Key")).containsExactly("d/open");
        }
        listings.forEach(listing -> assertThat(bob.ask(listing).ok().all("Key")).hasSize(1));
    }

    @Test
    void whoMayListAKey_isToldThatItIsAbsent() {
        List.of("f", "closed/f").forEach(key -> ada.ask("PUT /web/" + key).ok());
        asRoot("PATCH /v1/fs/web/closed", "{'mode':'0700'}");
        ada.ask("PUT /web?acl", "x-amz-acl", "public-read").ok();
        assertThat(unsigned("GET /web/d/absent").outcome()).isEqualTo("404 NoSuchKey");
        requireDenied("GET /web/f", "GET /web/closed/absent", "GET /web/.snapshot/s/f");
    }

    private void daysAgo(int days, Runnable changes) {
        gateway.clockMillis.addAndGet(-Duration.ofDays(days).toMillis());
        changes.run();
        gateway.clockMillis.addAndGet(Duration.ofDays(days).toMillis());
    }

    private void expire(Vertx vertx) {
        new Lifecycle(vertx, gateway.service, FilePath.ROOT, Clock.systemUTC())
                .round()
                .await();
    }

    private void move(String from, String to) {
        asRoot("POST /v1/rename", "{'from':'/web/" + from + "','to':'/web/" + to + "'}");
    }

    private void chmod(String key, String mode) {
        asRoot("PATCH /v1/fs/web/" + key, "{'mode':'" + mode + "'}");
    }

    private void rollBack() {
        gateway.service
                .as(new Caller("root", List.of()))
                .execute(
                        new Command.Snapshot(
                                new SnapshotChange.Rollback(FilePath.parse("/web"), Name.of("s"), Name.of("kept"))),
                        null,
                        Duration.ofMinutes(1))
                .toCompletableFuture()
                .join();
    }

    @Test
    void aRollback_leavesRulesPoliciesAndAclsAsTheyAre() {
        List.of("revoked", "deleted", "replaced")
                .forEach(key -> ada.send("PUT /web/" + key, "old", "x-amz-acl", "public-read")
                        .ok());
        List.of("pub/a", "later").forEach(key -> ada.ask("PUT /web/" + key).ok());
        ada.send("PUT /web?policy", POLICY).ok();
        asRoot("POST /v1/snapshots/web?name=s", "");
        ada.ask("DELETE /web?policy").ok();
        ada.send("PUT /web?lifecycle", RULE).ok();
        ada.ask("PUT /web/revoked?acl", "x-amz-acl", "private").ok();
        ada.ask("PUT /web/later?acl", "x-amz-acl", "public-read").ok();
        ada.send("PUT /web/replaced", "new", "x-amz-acl", "public-read").ok();
        ada.ask("DELETE /web/deleted").ok();

        rollBack();

        ada.ask("GET /web/deleted").ok();
        requireDenied("GET /web/pub/a", "GET /web/revoked", "GET /web/deleted");
        ada.ask("GET /web?lifecycle").ok();
        unsigned("GET /web/later").ok();
        assertThat(unsigned("GET /web/replaced").body()).isEqualTo("old");
    }

    @Test
    void whatARemovedRuleHasDeleted_staysAfterARollback(Vertx vertx) {
        ada.ask("PUT /web/logs/invoice").ok();
        ada.send("PUT /web?lifecycle", RULE.replace("<Days>2</Days>", "<Date>2020-01-01T00:00:00Z</Date>"))
                .ok();
        asRoot("POST /v1/snapshots/web?name=s", "");
        expire(vertx);
        assertThat(ada.ask("GET /web").all("Key")).isEmpty();
        ada.ask("DELETE /web?lifecycle").ok();

        rollBack();
        expire(vertx);

        ada.ask("GET /web/logs/invoice").ok();
    }

    private String whyNotPublic(String key) {
        return asRoot("GET /v1/s3/public?key=web/" + key, "")
                .json()
                .path("reason")
                .asText();
    }

    @Test
    void aRollback_opensNothingToStrangers_untilTheOwnerDoes() {
        Stream.of("pub/chmod", "pub/labelled", "pub/open")
                .forEach(key -> ada.ask("PUT /web/" + key).ok());
        Stream.of("album/f", "moved/f")
                .forEach(key ->
                        ada.ask("PUT /web/" + key, "x-amz-acl", "public-read").ok());
        ada.send("PUT /web/report", "names").ok();
        ada.send("PUT /web?policy", POLICY).ok();
        asRoot("POST /v1/snapshots/web?name=s", "");
        chmod("pub/chmod", "0600");
        ada.ask("PUT /web/pub/labelled?acl", "x-amz-acl", "private").ok();
        chmod("album", "0700");
        move("moved", "hidden");
        asRoot("PATCH /v1/fs/web/report", "{'size':0}");
        ada.ask("PUT /web/report?acl", "x-amz-acl", "public-read").ok();

        rollBack();

        ada.ask("PUT /web/pub/labelled").ok();
        Stream.of("pub/chmod", "pub/labelled", "album/f", "moved/f", "report").forEach(key -> {
            bob.ask("GET /web/" + key).ok();
            requireDenied("GET /web/" + key);
        });
        assertThat(unsigned("GET /web?prefix=pub/").all("Key")).containsExactly("pub/open");
        assertThat(ada.ask("GET /web/moved/f?acl").all("URI")).isEmpty();
        assertThat(asRoot("GET /v1/s3/public", "").json().findValuesAsText("key"))
                .containsExactly("web/");
        assertThat(whyNotPublic("album/f")).contains("/web/album was closed before a restore");
        chmod("album", "0755");
        chmod("pub/chmod", "0644");
        ada.ask("PUT /web/moved/f?acl", "x-amz-acl", "public-read").ok();
        Stream.of("pub/chmod", "album/f", "moved/f")
                .forEach(key -> unsigned("GET /web/" + key).ok());
    }

    @Test
    void putObjectAclPrivate_closesAnObject_toEveryPresentAndLaterPolicy() {
        ada.ask("PUT /web/before").ok();
        ada.ask("PUT /web/before?acl", "x-amz-acl", "private").ok();
        chmod("", "0700");
        Stream.of("after", "open").forEach(key -> ada.ask("PUT /web/" + key).ok());
        setPolicy(
                statement("Allow", "GetObject", "/*", ",'Condition':{'Bool':{'aws:SecureTransport':false}}"),
                statement("Deny", "GetObject", "/*", ",'Condition':{'NotIpAddress':{'aws:SourceIp':'127.0.0.0/8'}}"));
        ada.ask("PUT /web/after?acl", "x-amz-acl", "private").ok();

        requireDenied("GET /web/before", "GET /web/after");
        unsigned("GET /web/open").ok();
    }

    @Test
    void aKeyThatSomeRequestsMayRead_isCalledPublic() {
        Stream.of("open", "secret").forEach(key -> ada.ask("PUT /web/" + key).ok());
        setPolicy(
                statement("Allow", "GetObject", "/*", ",'Condition':{'Bool':{'aws:SecureTransport':true}}"),
                statement("Deny", "GetObject", "/*", ",'Condition':{'NotIpAddress':{'aws:SourceIp':'10.0.0.0/8'}}"),
                statement("Deny", "GetObject", "/secret", ""));

        assertThat(whyNotPublic("open")).isEmpty();
        assertThat(whyNotPublic("secret")).contains("denies it");
    }

    private void configure(ObjectSetting.Kind kind, ObjectSetting.Value value) {
        change(new ObjectChange.Configure(FilePath.parse("/web"), kind, value));
    }

    private void change(ObjectChange change) {
        gateway.service
                .as(new Caller("ada", List.of()))
                .execute(new Command.OnObjects(change), null, Duration.ofMinutes(1))
                .toCompletableFuture()
                .join();
    }

    @Test
    void aPrivatePut_isClosed_whereThePolicyPublishesNothing(Vertx vertx) {
        ada.send("PUT /web?policy", POLICY).ok();
        ada.ask("PUT /web/pub/dir/").ok();
        chmod("pub/dir", "0711");
        ada.ask("PUT /web/pub/dir/f", "x-amz-acl", "private").ok();
        assertThat(bob.ask("GET /web/pub/dir/f").outcome()).isEqualTo("403 AccessDenied");

        restart(vertx, GatewayConfig.Origins.DEFAULT, false);
        configure(ObjectSetting.Kind.POLICY, new ObjectSetting.Value(new byte[0], List.of("*"), List.of()));
        ada.ask("PUT /web/f", "x-amz-acl", "private").ok();
        assertThat(bob.ask("GET /web/f").outcome()).isEqualTo("403 AccessDenied");
    }

    @Test
    void behindAProxyThatIsNotTrusted_noAddressOrSchemeOpensAnything(Vertx vertx) {
        restart(vertx, new GatewayConfig.Origins(List.of(URI.create("https://localhost")), List.of(), Set.of()), true);
        Stream.of("lan", "tls", "banned")
                .forEach(key -> ada.ask("PUT /web/" + key).ok());
        setPolicy(
                statement("Allow", "GetObject", "/lan", ",'Condition':{'IpAddress':{'aws:SourceIp':'127.0.0.0/8'}}"),
                statement("Allow", "GetObject", "/tls", ",'Condition':{'Bool':{'aws:SecureTransport':true}}"),
                statement("Allow", "GetObject", "/banned", ""),
                statement("Deny", "GetObject", "/banned", ",'Condition':{'IpAddress':{'aws:SourceIp':'127.0.0.0/8'}}"));

        unsigned("GET /web/lan").ok();
        assertThat(Stream.of("lan", "tls", "banned"))
                .map(key -> ada.send("GET /web/" + key
                                + " HTTP/1.1\r\nHost: localhost\r\nX-Forwarded-For: 192.0.2.7\r\n\r\n")
                        .outcome())
                .containsOnly("403 AccessDenied");
    }

    private List<String> readableWith(String header, String... keys) {
        return Stream.of(keys)
                .filter(key -> ada.send("GET /web/" + key + " HTTP/1.1\r\nHost: localhost\r\n" + header + "\r\n\r\n")
                                .status()
                        == 200)
                .toList();
    }

    @Test
    void behindATrustedProxy_onlyTheAddressOfAClientOpensAnything() {
        String[] keys = {"local", "banned", "mapped"};
        Stream.of(keys).forEach(key -> ada.ask("PUT /web/" + key).ok());
        String from = ",'Condition':{'IpAddress':{'aws:SourceIp':'%s'}}";
        setPolicy(
                statement("Allow", "GetObject", "/local", from.replace("%s", "127.0.0.0/8")),
                statement("Allow", "GetObject", "/banned", ""),
                statement("Deny", "GetObject", "/banned", from.replace("%s", "203.0.113.0/24")),
                statement("Allow", "GetObject", "/mapped", from.replace("%s", "::ffff:203.0.113.0/120")));
        Map<String, List<String>> expected = Map.of(
                "Accept: */*", List.of("local", "banned"),
                "X-Forwarded-For: 127.0.0.1", List.of("local", "banned"),
                "X-Forwarded-For: 192.0.2.7", List.of("banned"),
                "X-Forwarded-For: 203.0.113.7", List.of("mapped"),
                "X-Forwarded-For: ::ffff:203.0.113.7", List.of("mapped"),
                "Forwarded: for=unknown", List.of(),
                "Forwarded: for=_hidden", List.of(),
                "Forwarded: proto=https", List.of(),
                "X-Forwarded-Proto: https", List.of());

        assertThat(expected.entrySet())
                .allSatisfy(row -> assertThat(readableWith(row.getKey(), keys)).isEqualTo(row.getValue()));
    }

    @Test
    void strangers_reachOnlyTheUploadsOfStrangers() {
        setPolicy(statement("Allow", "*", "/*", ""), statement("Allow", "*", "", ""));
        String adas = "/web/a?uploadId="
                + ada.ask("POST /web/a?uploads").all("UploadId").get(0);
        List<String> ids = Stream.of("b", "d")
                .map(key -> unsigned("POST /web/" + key + "?uploads")
                        .all("UploadId")
                        .get(0))
                .toList();
        Stream.of("c", "e")
                .forEach(key -> ada.ask("POST /web/" + key + "?uploads").ok());

        requireDenied("PUT " + adas + "&partNumber=1", "GET " + adas, "POST " + adas, "DELETE " + adas);
        Reply first = unsigned("GET /web?uploads&max-uploads=1");
        assertThat(List.of(first.all("Key"), first.all("NextKeyMarker"), first.all("NextUploadIdMarker")))
                .containsExactly(List.of("b"), List.of("b"), ids.subList(0, 1));
        assertThat(unsigned("GET /web?uploads").all("UploadId")).isEqualTo(ids);
        unsigned("PUT /web/b?partNumber=1&uploadId=" + ids.get(0)).ok();
        unsigned("DELETE /web/b?uploadId=" + ids.get(0)).ok();
        assertThat(ada.ask("GET /web?uploads").all("Key")).containsExactly("a", "c", "d", "e");
    }

    @Test
    void aRuleOfLevel13_stillDropsTheLeadingSlashOfItsPrefix(Vertx vertx) {
        daysAgo(
                4,
                () -> Stream.of("/logs/f", "kept")
                        .forEach(key -> ada.ask("PUT /web/" + key).ok()));
        configure(
                ObjectSetting.Kind.LIFECYCLE, ObjectSetting.Value.of(ObjectKey.bytes(RULE.replace("logs/", "/logs/"))));

        expire(vertx);

        assertThat(ada.ask("GET /web").all("Key")).containsExactly("kept");
    }

    @Test
    void anAge_countsFromTheArrivalAtTheKey_andSoDoesLastModified(Vertx vertx) {
        daysAgo(
                9,
                () -> Stream.of("file", "dir/f", "logs/old", "logs/touched", "logs/rolledBack")
                        .forEach(key -> ada.send("PUT /web/" + key, "old").ok()));
        String then = ada.ask("HEAD /web/file").header("last-modified");
        asRoot("POST /v1/snapshots/web?name=s", "");
        ada.ask("PUT /web/logs/rolledBack").ok();
        rollBack();
        move("file", "logs/file");
        move("dir", "logs/dir");
        as("ada", "PUT /v1/fs/web/logs/copied", "{'mtime':'2001-01-01T00:00:00Z'}");
        ada.ask("PUT /web/logs/new").ok();
        asRoot("PATCH /v1/fs/web/logs/new", "{'mtime':'2001-01-01T00:00:00Z'}");
        as("ada", "PATCH /v1/fs/web/logs/touched", "{'mtime':'2100-01-01T00:00:00Z'}");
        chmod("logs/old", "0664");
        ada.send("PUT /web?lifecycle", RULE).ok();

        expire(vertx);

        List<String> arrived = List.of("logs/copied", "logs/dir/f", "logs/file", "logs/new", "logs/rolledBack");
        Reply listing = ada.ask("GET /web?max-keys=5");
        assertThat(listing.all("Key")).isEqualTo(arrived);
        assertThat(Set.copyOf(listing.all("LastModified"))).hasSize(1);
        arrived.forEach(key -> assertThat(
                        ada.ask("GET /web/" + key, "If-Modified-Since", then).outcome())
                .as(key)
                .isEqualTo("200"));
        assertThat(ada.ask("HEAD /web/logs/touched").header("last-modified")).isEqualTo(then);
        Instant midnight = Instant.ofEpochMilli(gateway.clockMillis.get())
                .plus(Duration.ofDays(3))
                .truncatedTo(ChronoUnit.DAYS);
        assertThat(List.of(ada.ask("HEAD /web/logs/dir/f"), ada.ask("PUT /web/logs/put")))
                .allSatisfy(reply -> assertThat(reply.header("x-amz-expiration"))
                        .startsWith("expiry-date=\"" + HttpDate.format(midnight.toEpochMilli() * 1_000_000)
                                + "\", rule-id=\""));
    }

    @Test
    void aRule_choosesByTags_andItsDeletesCanBeUndone(Vertx vertx) {
        List<String> dead = List.of("logs/a/dead", "logs/b/dead");
        daysAgo(4, () -> {
            dead.forEach(key ->
                    ada.send("PUT /web/" + key, key, "x-amz-tagging", "a=1&b=2").ok());
            ada.ask("PUT /web/logs/live", "x-amz-tagging", "a=1&b=3").ok();
        });
        String etag = ada.ask("HEAD /web/logs/a/dead").header("etag");
        ada.send("PUT /web?lifecycle", RULE.replace("logs/", "/logs/")).ok();
        expire(vertx);
        assertThat(ada.ask("GET /web").all("Key")).hasSize(3);
        ada.send(
                        "PUT /web?lifecycle",
                        RULE.replace(
                                "<Prefix>logs/</Prefix>",
                                "<And><Tag><Key>a</Key><Value>1</Value></Tag><Tag><Key>b</Key><Value>2</Value></Tag></And>"))
                .ok();

        expire(vertx);
        assertThat(ada.ask("GET /web").all("Key")).containsExactly("logs/live");
        assertThat(as("ada", "GET /v1/trash", "").json().findValuesAsText("path"))
                .containsExactly("/web/.s3-expired");
        as("ada", "POST /v1/undelete", "{'path':'/web/logs/a/dead'}");
        as("ada", "POST /v1/undelete", "{'path':'/web/.s3-expired'}");
        expire(vertx);
        setPolicy(statement("Allow", "GetObject", "/*", ""), statement("Deny", "GetObject", "/logs/*", ""));

        requireDenied("GET /web/.s3-expired/logs/b/dead");
        assertThat(ada.ask("GET /web/logs/a/dead").ok().header("etag")).isEqualTo(etag);
        assertThat(ada.ask("GET /web/.s3-expired/logs/b/dead").body()).isEqualTo("logs/b/dead");
    }

    @Test
    void whatIsClosedInAnyWay_isNotPublic_andTheAnswerIsExplained() {
        Stream.of("pub/chmod", "pub/again", "moved", "drafts/f")
                .forEach(key ->
                        ada.ask("PUT /web/" + key, "x-amz-acl", "private").ok());
        Stream.of("album/f", "listed")
                .forEach(key ->
                        ada.ask("PUT /web/" + key, "x-amz-acl", "public-read").ok());
        ada.send("PUT /web?policy", POLICY).ok();
        ada.ask("PUT /web/pub/labelled").ok();
        chmod("pub", "0777");
        bob.ask("PUT /web/pub/bobs", "x-amz-acl", "private").ok();

        chmod("pub/chmod", "0600");
        List.of("0644", "0400").forEach(mode -> chmod("pub/again", mode));
        move("moved", "pub/moved");
        move("drafts", "pub/drafts");
        chmod("album", "0700");
        asRoot(
                "PATCH /v1/fs/web/listed",
                "{'xattrs':{'system.acl':'" + base64("user::rw-\nuser:bob:---\ngroup::r--\nother::r--") + "'}}");
        ada.ask("PUT /web/pub/labelled?acl", "x-amz-acl", "private").ok();

        Stream.of("pub/chmod", "pub/again", "pub/moved", "pub/drafts/f", "album/f", "listed", "pub/labelled")
                .forEach(key -> requireDenied("GET /web/" + key));
        assertThat(unsigned("GET /web?prefix=pub/").all("Key")).containsExactly("pub/bobs");
        unsigned("GET /web/pub/bobs").ok();
        assertThat(asRoot("GET /v1/s3/public", "").json().findValuesAsText("key"))
                .containsExactly("web/");
        assertThat(asRoot("GET /v1/s3/public?key=web/album/f", "")
                        .json()
                        .path("reason")
                        .asText())
                .contains("/web/album is closed");
    }

    private void setfacl(String key, String list) {
        asRoot("PATCH /v1/fs/web/" + key, "{'xattrs':{'system.acl':'" + base64(list.replace(',', '\n')) + "'}}");
    }

    @Test
    void ofPublicReadAndAnEntryThatShutsAUserOut_theLaterOneHolds() {
        ada.ask("PUT /web/f").ok();
        setfacl("f", "user::rw-,user:bob:---,group::r--,other::r--");
        ada.ask("PUT /web/f?acl", "x-amz-acl", "public-read").ok();
        unsigned("GET /web/f").ok();

        ada.ask("PUT /web?acl", "x-amz-acl", "public-read").ok();
        setfacl("", "user::rwx,user:bob:rwx,group::r-x,other::r-x");
        unsigned("GET /web").ok();
        setfacl("", "user::rwx,user:bob:---,group::r-x,other::r-x");
        requireDenied("GET /web");
        requireDeniedToBob("GET /web");
        assertThat(ada.ask("GET /web?acl").all("URI")).isEmpty();

        ada.ask("PUT /web?acl", "x-amz-acl", "public-read").ok();
        unsigned("GET /web").ok();

        chmod("", "0700");
        ada.ask("PUT /web?acl", "x-amz-acl", "public-read").ok();
        setfacl("", "user::rwx,user:bob:rwx,group::---,other::---");
        unsigned("GET /web").ok();
    }

    @Test
    void whoMayWriteABucket_mayWriteEveryKey() {
        asRoot("PATCH /v1/users/bob", "{'groups':['bob','staff']}");
        String list = base64("user::rwx\nuser:bob:rwx\ngroup::---\nother::---");
        List<String> rights = List.of(
                "'mode':'2770','group':'staff'",
                "'mode':'0770','group':'staff'",
                "'mode':'0777'",
                "'xattrs':{'system.acl':'" + list + "'}");
        for (int i = 0; i < rights.size(); i++) {
            String bucket = "/shared" + i;
            ada.ask("PUT " + bucket).ok();
            asRoot("PATCH /v1/fs" + bucket, '{' + rights.get(i) + '}');
            for (List<SigningClient> users : List.of(List.of(ada, bob), List.of(bob, ada))) {
                String prefix = bucket + '/' + users.get(0).id();
                users.get(0).ask("PUT " + prefix + "/d/first").ok();
                users.get(0).ask("PUT " + prefix + "/folder/").ok();
                Stream.of(
                                "PUT /second",
                                "PUT /d/second",
                                "PUT /folder/f",
                                "DELETE /d/first?tagging",
                                "PUT /d/first",
                                "DELETE /d/first")
                        .forEach(request -> users.get(1)
                                .ask(request.replace(" ", " " + prefix))
                                .ok());
            }
        }
        ada.ask("PUT /web/d/f").ok();
        assertThat(Stream.of("PUT /web/d/g", "DELETE /web/d/f?tagging"))
                .map(request -> bob.ask(request).outcome())
                .containsOnly("403 AccessDenied");
    }

    @Test
    void sharingABucketLater_reachesTheDirectoriesOfEarlierPuts_andSoDoesUnsharing() {
        Stream.of("d/e/f", "d/e/g", "chosen/d/f", "used/f")
                .forEach(key -> ada.ask("PUT /web/" + key).ok());
        chmod("chosen", "0755");
        as("ada", "PUT /v1/fs/web/used/g", "{}");

        chmod("", "0777");
        Stream.of("PUT /web/d/e/f", "PUT /web/d/e/", "PUT /web/d/new/f", "DELETE /web/d/e/f", "POST /web/d/f?uploads")
                .forEach(request -> bob.ask(request).ok());
        bob.send("PUT /web/d/large", "x".repeat(200_000)).ok();
        requireDeniedToBob("PUT /web/chosen/g", "PUT /web/chosen/d/g", "PUT /web/used/h");
        ada.ask("PUT /web/later/f").ok();

        chmod("", "1777");
        bob.ask("PUT /web/d/e/bobs").ok();
        requireDeniedToBob("PUT /web/d/e/g", "DELETE /web/later/f");

        chmod("", "0755");
        requireDeniedToBob("PUT /web/d/e/h", "PUT /web/later/g", "DELETE /web/later/f");
        ada.ask("DELETE /web/d/new/f").ok();
    }

    @Test
    void aKeyForAPrefix_changesNobodysRights_andNewDirectoriesGetTodaysWriters() {
        ada.ask("PUT /web/early/f").ok();
        chmod("", "0777");
        ada.ask("PUT /web/late/f").ok();
        as("bob", "POST /v1/s3/keys", "{'path':'/web/early'}");
        as("bob", "POST /v1/s3/keys", "{'path':'/web/late'}");
        bob.ask("PUT /web/early/g").ok();

        chmod("", "0755");
        requireDeniedToBob("PUT /web/late/g");
        ada.ask("PUT /web/late/new/f").ok();
        assertThat(asRoot("GET /v1/fs/web/late/new", "").json().path("mode").asText())
                .isEqualTo("0755");
    }

    @Test
    void theDeepestKey_fitsOneEntry_alsoBelowAnotherUsersDirectories() {
        chmod("", "0777");

        ada.ask("PUT /web/" + "a/".repeat(500) + "f").ok();
        bob.ask("PUT /web/" + "a/".repeat(250) + "b/".repeat(250) + "f").ok();
        bob.ask("DELETE /web/" + "a/".repeat(500) + "f").ok();
    }

    @Test
    void theRuleOfABucketsNewOwner_reachesTheDirectoriesOfEarlierPuts(Vertx vertx) {
        ada.ask("PUT /web/logs/old").ok();
        asRoot("PATCH /v1/fs/web", "{'owner':'bob'}");
        bob.send("PUT /web?lifecycle", RULE.replace("<Days>2</Days>", "<Date>2020-01-01T00:00:00Z</Date>"))
                .ok();

        expire(vertx);

        assertThat(bob.ask("GET /web").all("Key")).isEmpty();
    }

    private void requireDeniedToBob(String... requests) {
        for (String request : requests) {
            assertThat(bob.ask(request).outcome()).as(request).isEqualTo("403 AccessDenied");
        }
    }

    private static String statement(String effect, String action, String resource, String more) {
        return ("{'Effect':'" + effect + "','Principal':'*','Action':'s3:" + action + "','Resource':'arn:aws:s3:::web"
                        + resource + "'" + more + '}')
                .replace('\'', '"');
    }

    private void setPolicy(String... statements) {
        ada.send("PUT /web?policy", "{\"Statement\":[" + String.join(",", statements) + "]}")
                .ok();
    }

    @Test
    void aPolicy_hasWildcardsConditionsAndDenials() {
        Stream.of("a/x.png", "a/x.txt", "[a]/%C3%A4", "lan/f", "local/f")
                .forEach(key ->
                        ada.ask("PUT /web/" + key.replace("[a]", "%5Ba%5D")).ok());
        ada.ask("PUT /web/secret/x.png", "x-amz-acl", "public-read").ok();

        setPolicy(
                statement("Allow", "Get*", "/*.png", ""),
                statement("Allow", "GetObject", "/[a]/?", ""),
                statement("Deny", "*", "/secret/*", ""),
                statement("Allow", "GetObject", "/lan/*", ",'Condition':{'IpAddress':{'aws:SourceIp':'10.0.0.0/8'}}"),
                statement(
                        "Allow",
                        "GetObject",
                        "/local/*",
                        ",'Condition':{'IpAddress':{'aws:SourceIp':'127.0.0.0/9'},'Bool':{'aws:SecureTransport':false}}"));

        Stream.of("a/x.png", "a/x.png?tagging", "%5Ba%5D/%C3%A4", "local/f")
                .forEach(key -> unsigned("GET /web/" + key).ok());
        requireDenied(
                "GET /web/a/x.txt",
                "GET /web/secret/x.png",
                "GET /web//secret/x.png",
                "GET /web/lan/f",
                "GET /web/local/f?tagging",
                "PUT /web/a/x.png");
        ada.ask("GET /web/secret/x.png").ok();
    }

    @Test
    void aDenialThatCouldOnlyBindUsers_isRefused() {
        assertThat(Stream.of("DeleteBucket", "BypassGovernanceRetention", "PutObjectRetention", "PutBucket*"))
                .map(action -> ada.send("PUT /web?policy", "{\"Statement\":" + statement("Deny", action, "*", "") + '}')
                        .outcome())
                .containsOnly("501 NotImplemented");

        setPolicy(
                statement("Deny", "DeleteObjectVersion", "/*", ""),
                statement("Deny", "Delete*", "*", ""),
                statement("Deny", "PutObject", "/*", "")
                        .replace("\"s3:PutObject\"", "[\"s3:PutObject\",\"s3:PutObjectAcl\"]"));
    }

    @Test
    void anAnonymousWrite_hasTheRightsAndQuotaOfThePolicysUser_andReachesNothingClosed() {
        Stream.of("in/closed", "in/old", "kept")
                .forEach(key -> ada.ask("PUT /web/" + key).ok());
        chmod("in/closed", "0600");
        setPolicy(statement("Allow", "PutObject", "/in/*", ""), statement("Allow", "DeleteObject", "/in/*", ""));
        String head = " HTTP/1.1\r\nHost: localhost\r\nx-amz-acl: public-read\r\nContent-Length: ";
        String deletes =
                "<Delete><Object><Key>in/old</Key></Object><Object><Key>kept</Key></Object><Object><Key>in/closed</Key></Object></Delete>";

        ada.send("PUT /web/in/new" + head + "4\r\n\r\ntext").ok();
        assertThat(ada.send("POST /web?delete" + head + deletes.length() + "\r\n\r\n" + deletes)
                        .all("Code"))
                .containsExactly("AccessDenied", "AccessDenied");

        assertThat(ada.ask("GET /web").all("Key")).containsExactly("in/closed", "in/new", "kept");
        assertThat(asRoot("GET /v1/fs/web/in/new", "").json().path("owner").asText())
                .isEqualTo("ada");
        requireDenied(
                "GET /web/in/new",
                "PUT /web/other",
                "PUT /web/in/closed",
                "DELETE /web/in/closed",
                "PUT /web/in/new?acl",
                "DELETE /web?policy");
        assertThat(ada.send("PUT /web/in/copy" + head + "0\r\nx-amz-copy-source: web/kept\r\n\r\n")
                        .outcome())
                .isEqualTo("403 AccessDenied");
        asRoot("PUT /v1/quota/web", "{'bytes':5}");
        assertThat(ada.send("PUT /web/in/more" + head + "4\r\n\r\ntext").outcome())
                .isEqualTo("403 QuotaExceeded");
    }

    @Test
    void anAnonymousWriteWithTags_needsTheActionOfTagging() {
        setPolicy(
                statement("Allow", "PutObject", "/*", ""),
                statement("Allow", "PutObjectTagging", "/in/*", ""),
                statement("Deny", "PutObjectTagging", "/in/denied", ""));
        Function<String, String> tagged = request -> ada.send(
                        request + " HTTP/1.1\r\nHost: localhost\r\nx-amz-tagging: a=1\r\nContent-Length: 0\r\n\r\n")
                .outcome();

        assertThat(Stream.of("PUT /web/in/denied", "POST /web/in/denied?uploads", "PUT /web/f", "POST /web/f?uploads"))
                .map(tagged)
                .containsOnly("403 AccessDenied");

        assertThat(Stream.of("PUT /web/in/f", "POST /web/in/f?uploads"))
                .map(tagged)
                .containsOnly("200");
        assertThat(ada.ask("GET /web/in/f?tagging").all("Key")).containsExactly("a");
        unsigned("PUT /web/in/denied").ok();
    }

    @Test
    void anAnonymousWrite_isRefused_ifItsKeyIsClosedBeforeItsBodyEnds() {
        String tags = "<Tagging><TagSet/></Tagging>";
        setPolicy(statement("Allow", "Put*", "/*", ""));
        ada.send("PUT /web/f", "kept", "x-amz-tagging", "a=1").ok();

        assertThat(slowly("PUT /web/open", "text", () -> {})).isEqualTo(200);
        assertThat(slowly("PUT /web/f", "text", () -> chmod("f", "0600"))).isEqualTo(403);
        chmod("f", "0644");
        assertThat(slowly("PUT /web/f?tagging", tags, () -> chmod("f", "0600"))).isEqualTo(403);
        assertThat(slowly(
                        "PUT /web/g",
                        "x".repeat(200_000),
                        () -> ada.ask("DELETE /web?policy").ok()))
                .isEqualTo(403);

        assertThat(ada.ask("GET /web").all("Key")).containsExactly("f", "open");
        assertThat(ada.ask("GET /web/f").body()).isEqualTo("kept");
    }

    /** The status of a request without a key, whose body follows after the node has let it in and something else has happened. */
    private int slowly(String request, String body, Runnable meanwhile) {
        try (RawConnection stranger = new RawConnection(ada.port())) {
            stranger.say(request + " HTTP/1.1\nHost: localhost\nExpect: 100-continue\nContent-Length: " + body.length()
                    + "\n\n");
            assertThat(stranger.hear().status()).isEqualTo(100);
            meanwhile.run();
            return stranger.say(body).hear().status();
        }
    }

    @Test
    void aRequestThatTakesTooLongToMatch_isDenied() {
        String costly = String.join("/", Collections.nCopies(4, "a".repeat(250)));
        Stream.of("short", costly).forEach(key -> ada.ask("PUT /web/" + key).ok());
        String denial = statement("Deny", "GetObject", "/*" + "?".repeat(500) + 'b', "");

        setPolicy(statement("Allow", "GetObject", "/*", ""), String.join(",", Collections.nCopies(20, denial)));
        unsigned("GET /web/short").ok();
        requireDenied("GET /web/" + costly);

        String usual = statement("Deny", "GetObject", "/*/private/*.png", "");
        setPolicy(statement("Allow", "GetObject", "/*", ""), String.join(",", Collections.nCopies(100, usual)));
        unsigned("GET /web/" + costly).ok();
    }

    @Test
    void aStrangersListOfUploads_costsNoFurtherRead_forThoseOfUsers() {
        setPolicy(statement("Allow", "*", "", ""));
        int before = gateway.service.queriesSeen();
        unsigned("GET /web?uploads").ok();
        int reads = gateway.service.queriesSeen() - before;
        ObjectKey key = ObjectKey.of(FilePath.parse("/web"), "f");
        for (int i = 0; i <= Listing.ENTRIES_MAX; i++) {
            change(new ObjectChange.Begin(key, "f".repeat(24) + HexFormat.of().toHexDigits(i), Map.of()));
        }

        before = gateway.service.queriesSeen();
        assertThat(unsigned("GET /web?uploads").ok().all("IsTruncated")).containsExactly("false");
        assertThat(gateway.service.queriesSeen() - before).isEqualTo(reads);
    }

    @Test
    void afterTenUnknownKeysOfAClient_aNodeAsksOnlyItself() {
        List<Integer> reads = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            int before = gateway.service.queriesSeen();
            assertThat(new SigningClient(ada.port(), "UNKNOWN" + i, "any secret")
                            .ask("GET /")
                            .outcome())
                    .isEqualTo("403 InvalidAccessKeyId");
            reads.add(gateway.service.queriesSeen() - before);
        }

        assertThat(reads).endsWith(2, 1, 1);
        ada.ask("GET /").ok();
    }

    @Test
    void anAclThatLimitsTheOwner_isRefused() {
        ada.ask("PUT /web/f").ok();
        String acl =
                "<AccessControlPolicy><AccessControlList><Grant><Grantee><ID>ada</ID></Grantee><Permission>READ</Permission></Grant></AccessControlList></AccessControlPolicy>";

        assertThat(ada.send("PUT /web/f?acl", acl).outcome()).isEqualTo("501 NotImplemented");
        ada.send("PUT /web/f?acl", acl.replace("READ", "FULL_CONTROL")).ok();
    }

    @Test
    void inTheDateOfSignature2_theWeekdayIsIgnored() {
        String head = "GET / HTTP/1.1\r\nHost: localhost\r\nAuthorization: AWS " + ada.id() + ":any\r\n";
        assertThat(ada.send(head + "Date: Tue, 07 Jul 2010 21:53:04 GMT\r\n\r\n")
                        .outcome())
                .isEqualTo("403 RequestTimeTooSkewed");
    }

    @Test
    void aSuperuser_choosesTheKeyAndSecretOfAnyUser() {
        String wanted = "{'user':'bob','accessKeyId':'MONITOR','secretAccessKey':'an old secret'}";
        String[] asAda = {"Authorization", "Basic " + base64("ada:long password")};
        String[] asRoot = {"Authorization", "Basic " + base64("root:long password")};
        assertThat(gateway.sendJson(
                                "POST",
                                "/v1/s3/keys",
                                wanted.replace("bob", "ada").replace('\'', '"'),
                                asAda)
                        .problem())
                .isEqualTo("403 EPERM");

        asRoot("POST /v1/s3/keys", wanted);

        SigningClient chosen = new SigningClient(ada.port(), "MONITOR", "an old secret");
        assertThat(chosen.ask("GET /").ok().all("ID")).containsExactly("bob");
        assertThat(new SigningClient(ada.port(), "MONITOR", "another secret")
                        .ask("GET /")
                        .outcome())
                .isEqualTo("403 SignatureDoesNotMatch");
        assertThat(gateway.sendJson("POST", "/v1/s3/keys", wanted.replace('\'', '"'), asRoot)
                        .problem())
                .endsWith("EEXIST");
        assertThat(as("bob", "GET /v1/tokens", "").json().findValuesAsText("accessKeyId"))
                .containsExactly("MONITOR");
        as("bob", "DELETE /v1/s3/keys/MONITOR", "");
        assertThat(chosen.ask("GET /").outcome()).isEqualTo("403 InvalidAccessKeyId");
    }

    @Test
    void aPolicyOfPrefixes_canBeSaidAtLevel13_andNoOther() {
        Function<String, Optional<ObjectSetting.Value>> older = policy ->
                BucketPolicy.asPrefixes(Objects.requireNonNull(new BucketPolicy("web").parse(ObjectKey.bytes(policy))));

        assertThat(older.apply(POLICY).map(set -> List.of(set.readable(), set.listable(), set.statements())))
                .contains(List.of(List.of("pub/*"), List.of("pub/*"), List.of()));
        Map.of(
                        "Allow",
                        "Deny",
                        "GetObject",
                        "*",
                        "web/pub/*",
                        "web/*.png",
                        "StringLike",
                        "StringNotLike",
                        "s3:prefix",
                        "aws:Referer")
                .forEach((word, other) -> assertThat(older.apply(POLICY.replace(word, other)))
                        .as(other)
                        .isEmpty());
    }
}
