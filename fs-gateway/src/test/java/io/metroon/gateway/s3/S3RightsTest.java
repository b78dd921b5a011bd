package io.metroon.gateway.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.Answer;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.s3.SigningClient.Reply;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.object.ObjectKey;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What strangers, other users, forms and lifecycle rules can do in a bucket of ada. */
@ExtendWith(VertxExtension.class)
class S3RightsTest {
    private static final String POLICY = """
        {"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::web/pub/*"},
          {"Effect": "Allow", "Principal": {"AWS": ["*"]}, "Action": ["s3:ListBucket"], "Resource": ["arn:aws:s3:::web"],
           "Condition": {"StringLike": {"s3:prefix": "pub/*"}}}]}""";
    private static final String RULE =
            "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>logs/</Prefix></Filter>"
                    + "<Expiration><Days>2</Days></Expiration></Rule></LifecycleConfiguration>";

    @AutoClose
    private final RunningGateway gateway;

    private final SigningClient ada;
    private final SigningClient bob;

    S3RightsTest(Vertx vertx, @TempDir Path chunks) {
        gateway = new RunningGateway(vertx, new DirectoryContentStore(chunks), ContentConfig.CHUNK_LIFE_MILLIS);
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
                        "Deny",
                        "ListBucket",
                        "PutObject",
                        "[\"*\"]",
                        "\"bob\"",
                        "s3:prefix",
                        "aws:Referer",
                        "web/pub/*",
                        "web/*.png",
                        "Condition",
                        "NotAction",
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
            ada.ask("PUT /web/" + key).ok();
            asRoot("PATCH /v1/fs/web/" + key, "{'mtime':'2001-01-01T00:00:00Z'}");
        }
        ada.ask("PUT /web/logs/new").ok();
        asRoot("PATCH /v1/fs/web/logs/closed", "{'owner':'bob','mode':'0700'}");
        asRoot("PATCH /v1/fs/web/logs/kept", "{'owner':'bob'}");
        assertThat(bob.send("PUT /web?lifecycle", RULE).outcome()).isEqualTo("403 AccessDenied");
        assertThat(ada.send("PUT /web?lifecycle", RULE.replace("Prefix", "Tag")).outcome())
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
    void whoMayListAKey_isToldThatItIsAbsent() {
        List.of("f", "closed/f").forEach(key -> ada.ask("PUT /web/" + key).ok());
        asRoot("PATCH /v1/fs/web/closed", "{'mode':'0700'}");
        ada.ask("PUT /web?acl", "x-amz-acl", "public-read").ok();
        assertThat(unsigned("GET /web/d/absent").outcome()).isEqualTo("404 NoSuchKey");
        requireDenied("GET /web/f", "GET /web/closed/absent", "GET /web/.snapshot/s/f");
    }
}
