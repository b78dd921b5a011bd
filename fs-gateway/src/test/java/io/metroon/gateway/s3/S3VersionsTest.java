package io.metroon.gateway.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.Answer;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.s3.SigningClient.Reply;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionSettings;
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
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Versions and locks in a bucket of ada, which bob may write too. */
@Tag("full")
@ExtendWith(VertxExtension.class)
class S3VersionsTest {
    private static final String ENABLE = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
    private static final String LOCKS =
            "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>";
    private static final String DENIED = "403 AccessDenied";
    private static final String BYPASS = "x-amz-bypass-governance-retention";
    private static final String MODE = "x-amz-object-lock-mode";
    private static final String UNTIL = "x-amz-object-lock-retain-until-date";
    private static final String HOLD = "x-amz-object-lock-legal-hold";
    private static final String DATE = "2040-01-02T03:04:05.006Z";

    private final Vertx vertx;

    @AutoClose
    private final RunningGateway gateway;

    private final SigningClient ada;
    private final SigningClient bob;

    S3VersionsTest(Vertx vertx, @TempDir Path chunks) {
        this.vertx = vertx;
        gateway = new RunningGateway(vertx, new DirectoryContentStore(chunks), ContentConfig.CHUNK_LIFE_MILLIS);
        run(new Command.RaiseLevel(Feature.VERSIONS.level() - 1));
        gateway.sendJson("POST", "/v1/users", "{\"name\":\"root\",\"password\":\"long password\"}");
        chmod("/", "1777");
        ada = user("ada");
        bob = user("bob");
        ada.ask("PUT /web").ok();
        chmod("/web", "0777");
    }

    private void run(Command command) {
        assertThat(gateway.service
                        .execute(command, null, Duration.ofSeconds(30))
                        .toCompletableFuture()
                        .join()
                        .reply())
                .isNotInstanceOf(Refusal.class);
    }

    private JsonNode as(String user, String method, String target, String json) {
        Answer answer = gateway.sendJson(
                method,
                target,
                json.replace('\'', '"'),
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(ObjectKey.bytes(user + ":long password")));
        assertThat(answer.status()).as(answer.text()).isLessThan(300);
        return answer.json();
    }

    private void chmod(String path, String mode) {
        as("root", "PATCH", "/v1/fs" + path, "{'mode':'" + mode + "'}");
    }

    private SigningClient user(String name) {
        as("root", "POST", "/v1/users", "{'name':'" + name + "','password':'long password'}");
        return key(name, "{}");
    }

    private SigningClient key(String user, String limits) {
        JsonNode key = as(user, "POST", "/v1/s3/keys", limits);
        return new SigningClient(
                URI.create(key.path("endpoint").asText()).getPort(),
                key.path("accessKeyId").asText(),
                key.path("secretAccessKey").asText());
    }

    @Test
    void aDisabledRuleWithATag_waitsForTheUpgrade() {
        String rules =
                "<LifecycleConfiguration><Rule><Status>Disabled</Status><Filter><Tag><Key>a</Key><Value>b</Value></Tag></Filter>"
                        + "<Expiration><Days>2</Days></Expiration></Rule></LifecycleConfiguration>";

        assertThat(ada.send("PUT /web?lifecycle", rules).body()).contains("rules with tags");
        gateway.service.raiseLevel();
        ada.send("PUT /web?lifecycle", rules).ok();
    }

    private void enable() {
        gateway.service.raiseLevel();
        ada.send("PUT /web?versioning", ENABLE).ok();
    }

    private static String id(Reply reply) {
        assertThat(reply.ok().headers()).containsKey(VersionIds.HEADER);
        return reply.header(VersionIds.HEADER);
    }

    /** Returns the target of the new version. */
    private String put(String key, String text, String... headers) {
        return "/web/" + key + "?versionId=" + id(ada.send("PUT /web/" + key, text, headers));
    }

    private String delete(String key) {
        return "/web/" + key + "?versionId=" + id(ada.ask("DELETE /web/" + key));
    }

    private List<String> versions(Reply page) {
        List<String> keys = page.ok().all("Key");
        return IntStream.range(0, keys.size())
                .mapToObj(at -> "/web/" + keys.get(at) + "?versionId="
                        + page.all("VersionId").get(at))
                .toList();
    }

    private Reply unsigned(String request, String... lines) {
        return ada.send(request + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n"
                + Stream.of(lines).map(line -> line + "\r\n").collect(Collectors.joining()) + "\r\n");
    }

    private void publish(String actions) {
        ada.send(
                        "PUT /web?policy",
                        ("{'Statement':{'Effect':'Allow','Principal':'*','Resource':['arn:aws:s3:::web','arn:aws:s3:::web/*'],'Action':["
                                        + actions + "]}}")
                                .replace('\'', '"'))
                .ok();
    }

    private Reply setRule(String actions) {
        return ada.send(
                "PUT /web?lifecycle",
                "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>" + actions
                        + "</Rule></LifecycleConfiguration>");
    }

    private static String noncurrent(int days, int kept) {
        return "<NoncurrentVersionExpiration><NoncurrentDays>" + days + "</NoncurrentDays><NewerNoncurrentVersions>"
                + kept + "</NewerNoncurrentVersions></NoncurrentVersionExpiration>";
    }

    private void daysAgo(int days) {
        gateway.clockMillis.set(
                RunningGateway.START_MILLIS - Duration.ofDays(days).toMillis());
    }

    private List<String> expire() {
        new Lifecycle(vertx, gateway.service, FilePath.ROOT, Clock.systemUTC())
                .round()
                .await();
        return versions(ada.ask("GET /web?versions"));
    }

    @Test
    void aHeldUpgrade_answersAsBefore_andItsRulesWorkAfterwards() {
        daysAgo(9);
        ada.ask("PUT /web/f").ok();
        daysAgo(0);
        assertThat(List.of(
                        ada.send("PUT /web?versioning", ENABLE),
                        ada.send("PUT /web?object-lock", LOCKS),
                        ada.ask("PUT /new", Versioning.LOCK_HEADER, "true"),
                        ada.ask("PUT /web/f", HOLD, "ON"),
                        ada.ask("PUT /web/f?retention")))
                .map(Reply::outcome)
                .containsOnly("501 NotImplemented");
        assertThat(ada.ask("GET /web/f?versionId=7").outcome()).isEqualTo("400 InvalidArgument");
        assertThat(versions(ada.ask("GET /web?versions"))).containsExactly("/web/f?versionId=null");
        ada.ask("DELETE /web/other?versionId=null", BYPASS, "true").ok();
        publish("'s3:GetObject','s3:GetObjectVersion'");
        setRule("<Expiration><Days>1</Days></Expiration>" + noncurrent(0, 0)).ok();

        gateway.service.raiseLevel();
        assertThat(unsigned("GET /web/f?versionId=null").ok().headers()).doesNotContainKey(VersionIds.HEADER);
        assertThat(expire()).isEmpty();
        assertThat(setRule(noncurrent(0, 0)).outcome()).isEqualTo("400 InvalidArgument");
    }

    @Test
    void aMarker_hidesItsKey_untilItIsRemoved() {
        enable();
        String large = "x".repeat(200_000);
        String old = put("d/f", large, "x-amz-meta-a", "1");
        String marker = delete("d/f");
        assertThat(ada.ask("GET /web/d/f").outcome()).isEqualTo("404 NoSuchKey");
        assertThat(ada.ask("HEAD /web/d/f").headers()).containsEntry("x-amz-delete-marker", "true");
        assertThat(ada.ask("GET " + marker).outcome()).isEqualTo("405 MethodNotAllowed");
        assertThat(ada.ask("GET /web/d/f?versionId=99999").outcome()).isEqualTo("404 NoSuchVersion");
        assertThat(ada.ask("DELETE /web/d/f", "If-Match", "other").outcome()).isEqualTo("412 PreconditionFailed");
        assertThat(ada.ask("PUT " + old).outcome()).isEqualTo("400 InvalidArgument");
        assertThat(ada.ask("DELETE /web").outcome()).isEqualTo("409 BucketNotEmpty");
        assertThat(ada.ask("GET " + old).body().equals(large)).isTrue();

        assertThat(ada.ask("DELETE " + marker).ok().headers()).containsEntry("x-amz-delete-marker", "true");
        assertThat(ada.ask("HEAD /web/d/f").ok().headers()).containsEntry("x-amz-meta-a", "1");
        ada.ask("DELETE " + old).ok();
        ada.ask("DELETE /web").ok();
    }

    @Test
    void theLargestDelete_tellsOfEachMarker() {
        enable();
        String body = IntStream.range(0, Listing.ENTRIES_MAX)
                .mapToObj(n -> "<Object><Key>" + ("k".repeat(250) + '/').repeat(4) + n + "</Key></Object>")
                .collect(Collectors.joining("", "<Delete>", "</Delete>"));
        List<String> markers = ada.send("POST /web?delete", body).ok().all("DeleteMarkerVersionId");
        assertThat(Set.copyOf(markers))
                .hasSize(Listing.ENTRIES_MAX)
                .isEqualTo(Set.copyOf(ada.ask("GET /web?versions").all("VersionId")));
    }

    @Test
    void aVersionWithAnEntryInItsWay_staysOld() {
        enable();
        String file = put("d", "file");
        String marker = delete("d");
        put("d/f", "below");
        ada.ask("DELETE " + marker).ok();
        assertThat(ada.ask("GET /web").all("Key")).containsExactly("d/f");
        assertThat(ada.ask("GET " + file).body()).isEqualTo("file");
    }

    @Test
    void pagesOfOneEntry_haveEachVersionAndPrefixOnce_withAnyDelimiter() {
        ada.ask("PUT /web/a").ok();
        enable();
        List.of("a", "a", "b-1", "b-1", "b-2", "c/1", "d").forEach(key -> put(key, ""));
        delete("c/1");
        Map.of("/", "a a a b-1 b-1 b-2 c/ d", "-", "a a a b- c/1 c/1 d", "1", "a a a b-1 b-2 c/1 d")
                .forEach((delimiter, expected) -> {
                    List<String> found = new ArrayList<>();
                    for (String from = ""; from != null; ) {
                        Reply page = ada.ask("GET /web?versions&max-keys=1&delimiter=" + delimiter + from)
                                .ok();
                        found.add(String.join("", page.all("Key")) + String.join("", page.all("Prefix")));
                        from = page.all("NextKeyMarker").isEmpty()
                                ? null
                                : "&key-marker=" + page.all("NextKeyMarker").get(0) + "&version-id-marker="
                                        + page.all("NextVersionIdMarker").get(0);
                    }
                    assertThat(String.join(" ", found)).isEqualTo(expected);
                });
    }

    @Test
    void anotherWriter_addsToTheHistory_andRemovesOnlyWhatItAdded() {
        enable();
        String open = put("f", "ada's");
        String closed = put("closed/f", "secret");
        chmod("/web/closed", "0700");
        String unreadable = put("g", "secret", "x-amz-acl", "private");
        List.of("g", "closed/f").forEach(this::delete);
        assertThat(bob.ask("DELETE /web/f?tagging").outcome()).isEqualTo(DENIED);
        String marker = id(bob.ask("DELETE /web/f"));
        assertThat(List.of(
                        bob.ask("DELETE " + open),
                        bob.ask("DELETE " + open + "&tagging"),
                        bob.ask("GET " + closed),
                        bob.ask("GET " + unreadable),
                        bob.ask("PUT /web/copy", "x-amz-copy-source", unreadable),
                        bob.send("PUT /web?versioning", ENABLE.replace("Enabled", "Suspended"))))
                .map(Reply::outcome)
                .containsOnly(DENIED);
        chmod("/web", "0755");
        assertThat(List.of(bob.ask("DELETE /web/f?versionId=" + marker), bob.ask("DELETE /web/absent")))
                .map(Reply::outcome)
                .containsOnly(DENIED);
        chmod("/web", "0777");
        bob.ask("DELETE /web/f?versionId=" + marker).ok();
        assertThat(ada.ask("GET /web/f?acl").all("ID")).containsOnly("ada");
    }

    @Test
    void aKeyForADirectory_hasOnlyTheVersionsThere() {
        enable();
        String outside = put("f", "");
        String inside = put("own/d/f", "");
        SigningClient limited = key("ada", "{'path':'/web/own'}");
        delete("f");
        String marker = delete("own/d/f");
        assertThat(limited.ask("GET /web?versioning").all("Status")).containsExactly("Enabled");
        assertThat(versions(limited.ask("GET /web?versions&prefix=own/"))).containsExactly(marker, inside);
        assertThat(Stream.of("GET " + outside, "DELETE " + outside, "GET /web?versions"))
                .map(request -> limited.ask(request).outcome())
                .containsOnly(DENIED);
        limited.ask("DELETE " + marker).ok();
        limited.ask("GET /web/own/d/f").ok();
    }

    @Test
    void strangers_reachVersionsOnlyThroughActionsThatAPolicyNames() {
        enable();
        ada.send("PUT /web?object-lock", LOCKS).ok();
        String old = put("f", "old", "x-amz-acl", "public-read");
        String locked = put("f", "new", "x-amz-acl", "public-read", MODE, "GOVERNANCE", UNTIL, DATE);
        String closed = put("g", "secret");
        chmod("/web/g", "0600");
        String opened = put("g", "", "x-amz-acl", "public-read");
        String hidden = put("d/f", "secret");
        chmod("/web/d", "0700");
        delete("d/f");
        chmod("/web/d", "0755");
        String moved = put("e/f", "secret");
        put("e/f", "newer");
        chmod("/web/e", "0700");
        as("ada", "POST", "/v1/rename", "{\"from\":\"/web/e\",\"to\":\"/web/e2\"}");
        ada.ask("PUT /web?acl", "x-amz-acl", "public-read").ok();
        publish("'s3:*'");
        assertThat(unsigned("GET /web/f").ok().headers()).doesNotContainKey(MODE);
        assertThat(List.of(
                        unsigned("GET " + old),
                        unsigned("DELETE " + old),
                        unsigned("GET " + old + "&tagging"),
                        unsigned("GET /web?versions"),
                        unsigned("PUT /web/f", HOLD + ": ON")))
                .map(Reply::outcome)
                .containsOnly(DENIED);
        String many =
                "<Delete><Object><Key>f</Key><VersionId>" + old.split("=", 2)[1] + "</VersionId></Object></Delete>";
        assertThat(ada.send("POST /web?delete HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + many.length()
                                + "\r\n\r\n" + many)
                        .outcome())
                .isEqualTo(DENIED);

        publish("'s3:GetObjectVersion','s3:DeleteObjectVersion','s3:ListBucketVersions'");
        assertThat(versions(unsigned("GET /web?versions"))).containsExactly(locked, old, opened);
        assertThat(unsigned("GET " + old).body()).isEqualTo("old");
        assertThat(List.of(
                        unsigned("GET " + closed),
                        unsigned("GET " + hidden),
                        unsigned("GET " + moved),
                        unsigned("DELETE " + closed),
                        unsigned("DELETE " + locked, BYPASS + ": true")))
                .map(Reply::outcome)
                .containsOnly(DENIED);
        unsigned("DELETE " + old).ok();
    }

    @Test
    void aVersionThatBecomesCurrentAgain_isNotPublicIfItsKeyWasClosedSince() {
        enable();
        put("acl", "old", "x-amz-acl", "public-read");
        ada.ask("DELETE " + put("acl", "new")).ok();
        assertThat(unsigned("GET /web/acl").outcome()).isEqualTo(DENIED);

        publish("'s3:GetObject'");
        put("f", "old");
        String newer = put("f", "new");
        chmod("/web/f", "0600");
        ada.ask("DELETE " + newer).ok();
        assertThat(unsigned("GET /web/f").outcome()).isEqualTo(DENIED);

        chmod("/web", "0700");
        put("d/open", "text");
        ada.ask("DELETE " + delete("d/open")).ok();
        assertThat(unsigned("GET /web/d/open").body()).isEqualTo("text");
    }

    @Test
    void copiesAndUploads_getTheirOwnLock_orTheDefault() {
        enable();
        String source = put("f", "old");
        delete("f");
        assertThat(List.of(ada.ask("PUT /web/g", HOLD, "ON"), ada.ask("POST /web/g?uploads", HOLD, "ON")))
                .map(Reply::outcome)
                .containsOnly("400 InvalidRequest");
        for (String unit : List.of("Days", "Years")) {
            ada.send(
                            "PUT /web?object-lock",
                            LOCKS.replace(
                                    "</ObjectLockEnabled>",
                                    "</ObjectLockEnabled><Rule><DefaultRetention><Mode>GOVERNANCE</Mode><" + unit
                                            + ">4</" + unit + "></DefaultRetention></Rule>"))
                    .ok();
            assertThat(ada.ask("GET /web?object-lock").all(unit)).containsExactly("4");
        }
        String copy = put("copy", "", "x-amz-copy-source", source, MODE, "COMPLIANCE", UNTIL, DATE);
        String upload = "/web/parts?uploadId="
                + ada.ask("POST /web/parts?uploads", MODE, "COMPLIANCE", UNTIL, DATE)
                        .ok()
                        .all("UploadId")
                        .get(0);
        Reply part = ada.ask("PUT " + upload + "&partNumber=1", "x-amz-copy-source", source)
                .ok();
        assertThat(source).endsWith("=" + part.header("x-amz-copy-source-version-id"));
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                + part.all("ETag").get(0) + "</ETag></Part></CompleteMultipartUpload>";
        String joined = id(ada.send("POST " + upload, parts));
        assertThat(id(ada.send("POST " + upload, parts))).isEqualTo(joined);
        for (String version : List.of(copy, "/web/parts?versionId=" + joined)) {
            assertThat(ada.ask("DELETE " + version, BYPASS, "true").outcome()).isEqualTo(DENIED);
            assertThat(ada.ask("GET " + version).headers())
                    .containsEntry(MODE, "COMPLIANCE")
                    .containsEntry(UNTIL, DATE);
        }

        String bobs = "/web/b?versionId=" + id(bob.ask("PUT /web/b", "x-amz-copy-source", copy, HOLD, "ON"));
        String lift = "<LegalHold><Status>OFF</Status></LegalHold>";
        assertThat(List.of(bob.send("PUT /web/b?legal-hold", lift), ada.ask("DELETE " + bobs, BYPASS, "true")))
                .map(Reply::outcome)
                .containsOnly(DENIED);
        ada.send("PUT /web/b?legal-hold", lift).ok();
        assertThat(List.of(bob.ask("DELETE " + bobs, BYPASS, "true"), ada.ask("DELETE " + bobs)))
                .map(Reply::outcome)
                .containsOnly(DENIED);
        ada.ask("DELETE " + bobs, BYPASS, "true").ok();
    }

    /** Begins an upload of one part. The result completes it, with further headers. */
    private static Function<List<String>, Reply> upload(SigningClient user, String target, String... headers) {
        String upload = target + "?uploadId="
                + user.ask("POST " + target + "?uploads", headers)
                        .ok()
                        .all("UploadId")
                        .get(0);
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                + user.send("PUT " + upload + "&partNumber=1", "part").ok().header("etag")
                + "</ETag></Part></CompleteMultipartUpload>";
        return more -> user.send("POST " + upload, parts, more.toArray(String[]::new));
    }

    @Test
    void aConditionAtTheBeginOfAnUpload_isCheckedThere_alsoAtLevel13() {
        String tag = ada.send("PUT /web/f", "old").ok().header("etag");
        assertThat(List.of(
                        ada.ask("POST /web/f?uploads", "If-None-Match", "*"),
                        ada.ask("POST /web/f?uploads", "If-Match", "\"other\""),
                        ada.ask("POST /web/g?uploads", "If-Match", tag),
                        ada.ask("POST /absent/g?uploads", "If-None-Match", "*")))
                .map(Reply::outcome)
                .containsExactly(
                        "412 PreconditionFailed", "412 PreconditionFailed", "404 NoSuchKey", "404 NoSuchBucket");
        assertThat(ada.ask("GET /web?uploads").all("UploadId")).isEmpty();
        chmod("/web/f", "0600");
        assertThat(bob.ask("POST /web/f?uploads", "If-None-Match", "*").outcome())
                .isEqualTo(DENIED);
        upload(ada, "/web/f", "If-Match", tag).apply(List.of()).ok();

        // It is not stored, since a node of level 13 would make it a header of the object.
        Function<List<String>, Reply> complete = upload(ada, "/web/g", "If-None-Match", "*");
        ada.send("PUT /web/g", "between").ok();
        complete.apply(List.of()).ok();
    }

    @Test
    void aConditionAtTheBeginOfAnUpload_holdsForACompletionWithoutOne() {
        enable();
        Function<List<String>, Reply> first = upload(ada, "/web/f", "If-None-Match", "*");
        Function<List<String>, Reply> second = upload(ada, "/web/f", "If-None-Match", "*");
        String tag = first.apply(List.of()).ok().all("ETag").get(0);
        first.apply(List.of()).ok();
        assertThat(second.apply(List.of()).outcome()).isEqualTo("412 PreconditionFailed");
        assertThat(ada.ask("HEAD /web/f").headers()).doesNotContainKey("if-none-match");

        Function<List<String>, Reply> stale = upload(ada, "/web/f", "If-Match", tag);
        String newer = ada.send("PUT /web/f", "newer").ok().header("etag");
        assertThat(stale.apply(List.of()).outcome()).isEqualTo("412 PreconditionFailed");
        second.apply(List.of("If-Match", newer)).ok();

        // As for a put, the right to replace the object is enough.
        chmod("/web/f", "0600");
        assertThat(upload(bob, "/web/f", "If-None-Match", "*").apply(List.of()).outcome())
                .isEqualTo("412 PreconditionFailed");
        delete("f");
        upload(ada, "/web/f", "If-None-Match", "*").apply(List.of()).ok();
    }

    @Test
    void aRetentionThatEndsDuringAnUpload_givesWayToTheDefault_andTheHoldStays() {
        enable();
        ada.send("PUT /web?object-lock", LOCKS).ok();
        String soon = Xml.millisecond(gateway.clockMillis.get() + 30_000);
        Function<List<String>, Reply> held = upload(ada, "/web/held", MODE, "COMPLIANCE", UNTIL, soon, HOLD, "ON");
        Function<List<String>, Reply> plain = upload(ada, "/web/plain", MODE, "COMPLIANCE", UNTIL, soon);
        gateway.clockMillis.addAndGet(30_000);

        held.apply(List.of()).ok();
        assertThat(ada.ask("HEAD /web/held").headers())
                .containsEntry(HOLD, "ON")
                .doesNotContainKeys(MODE, UNTIL);
        ada.send(
                        "PUT /web?object-lock",
                        LOCKS.replace(
                                "</ObjectLockEnabled>",
                                "</ObjectLockEnabled><Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days>"
                                        + "</DefaultRetention></Rule>"))
                .ok();
        String version = "/web/plain?versionId=" + id(plain.apply(List.of()));
        assertThat(ada.ask("HEAD " + version).headers()).containsEntry(MODE, "GOVERNANCE");
        assertThat(ada.ask("DELETE " + version).outcome()).isEqualTo(DENIED);
        assertThat(List.of("PUT /web/late", "POST /web/late?uploads"))
                .map(request ->
                        ada.ask(request, MODE, "COMPLIANCE", UNTIL, soon).status())
                .containsOnly(400);
    }

    @Test
    void duringALargeRestore_onlyWhatItHasYetToWrite_lacksVersionAndLock() {
        enable();
        ada.send("PUT /web?object-lock", LOCKS).ok();
        String version = put("f", "text", MODE, "COMPLIANCE", UNTIL, DATE, HOLD, "ON");
        put("f0", "first");
        Caller root = new Caller(Caller.ROOT, List.of());
        FilePath web = FilePath.parse("/web");
        run(new Command.As(root, new Command.Snapshot(new SnapshotChange.Create(web, Name.of("s"), false))));
        // Over 4 MiB of small files make a restore large.
        IntStream.range(0, 70).forEach(n -> put("f" + n, "x".repeat(64 << 10)));
        run(new Command.As(
                root, new Command.Snapshot(new SnapshotChange.Rollback(web, Name.of("s"), Name.of("kept")))));
        assertThat(Stream.of("retention", "legal-hold"))
                .map(part -> ada.ask("GET /web/f0?" + part).outcome())
                .containsOnly("503 SlowDown");
        assertThat(ada.ask("GET /web/.snapshot/s/f?retention").outcome()).isEqualTo("400 InvalidRequest");
        assertThat(ada.ask("HEAD /web/f0").ok().headers()).doesNotContainKey(VersionIds.HEADER);
        for (String request : List.of("HEAD /web/f", "GET /web/f", "GET " + version)) {
            Reply untouched = ada.ask(request).ok();
            assertThat(untouched.headers()).as(request).containsKeys(VersionIds.HEADER, MODE, UNTIL, HOLD);
            assertThat(version).endsWith("=" + id(untouched));
        }
        assertThat(ada.ask("GET /web/f?retention").ok().all("Mode")).containsExactly("COMPLIANCE");
        IntStream.range(0, 10).forEach(step -> run(new Command.Reclaim(1_000)));
        assertThat(ada.ask("HEAD /web/f0").ok().headers()).containsKey(VersionIds.HEADER);
    }

    @Test
    void aForm_tellsItsVersion_andCanLockIt() {
        enable();
        ada.send("PUT /web?object-lock", LOCKS).ok();
        String policy = Base64.getEncoder()
                .encodeToString(ObjectKey.bytes(
                        ("{'expiration':'2100-01-01T00:00:00Z','conditions':[{'bucket':'web','key':'f','" + HOLD
                                        + "':'ON'}]}")
                                .replace('\'', '"')));
        String signature =
                Base64.getEncoder().encodeToString(Proof.hmac("HmacSHA1", ObjectKey.bytes(ada.secret()), policy));
        String form = Stream.of(
                        "key:f",
                        HOLD + ":ON",
                        "policy:" + policy,
                        "AWSAccessKeyId:" + ada.id(),
                        "signature:" + signature,
                        "file:text")
                .map(field -> "--b\r\nContent-Disposition: form-data; name=" + field.replace(":", "\r\n\r\n") + "\r\n")
                .collect(Collectors.joining("", "", "--b--\r\n"));
        String id = id(ada.send("POST /web", form, "Content-Type", "multipart/form-data; boundary=b"));
        assertThat(ada.ask("DELETE /web/f?versionId=" + id).outcome()).isEqualTo(DENIED);
    }

    @Test
    void aNewBucket_getsItsLocksAndItsAcl_inTheEntryThatCreatesIt() {
        gateway.service.raiseLevel();
        String[] settings = {Versioning.LOCK_HEADER, "true", "x-amz-acl", "public-read"};
        int commands = gateway.service.commandsSeen();

        ada.ask("PUT /new", settings).ok();

        assertThat(gateway.service.commandsSeen()).isEqualTo(commands + 1);
        ada.ask("GET /new?object-lock").ok();
        unsigned("GET /new").ok();
        ada.ask("PUT /new", settings).ok();
        assertThat(bob.ask("PUT /new", settings).outcome()).isEqualTo("409 BucketAlreadyExists");
        assertThat(ada.ask("PUT /web", Versioning.LOCK_HEADER, "true").outcome())
                .isEqualTo("409 InvalidBucketState");
        assertThat(ada.ask("GET /web?versioning").ok().all("Status")).isEmpty();
    }

    @Test
    void aNewBucketBelowADirectoryWithLocks_hasThose() {
        gateway.service.raiseLevel();
        run(new Command.As(
                new Caller(Caller.ROOT, List.of()),
                new Command.OnVersions(new VersionChange.Configure(
                        FilePath.ROOT, VersionSettings.State.ENABLED, null, null, null, 0L))));

        ada.ask("PUT /new", Versioning.LOCK_HEADER, "true").ok();

        ada.ask("GET /new?object-lock").ok();
    }

    @Test
    void aBucketBelowAVersionedDirectory_hasItsSettings() {
        gateway.service.raiseLevel();
        run(new Command.As(
                new Caller(Caller.ROOT, List.of()),
                new Command.OnVersions(new VersionChange.Configure(FilePath.ROOT, VersionSettings.State.ENABLED))));
        ada.send("PUT /web?versioning", ENABLE).ok();
        assertThat(List.of(
                        ada.send("PUT /web?versioning", ENABLE.replace("Enabled", "Suspended")),
                        ada.send("PUT /web?object-lock", LOCKS),
                        ada.ask("PUT /new", Versioning.LOCK_HEADER, "true")))
                .map(Reply::outcome)
                .containsOnly("409 InvalidBucketState");
        assertThat(Stream.of("GET /new?versions", "GET /new/f", "DELETE /new/f", "GET /new/f?versionId=7"))
                .map(request -> ada.ask(request).outcome())
                .containsOnly("404 NoSuchBucket");
    }

    @Test
    void rules_removeOldVersionsByAgeAndNumber_thenLoneMarkers_andSpareLocks() {
        enable();
        ada.send("PUT /web?object-lock", LOCKS).ok();
        daysAgo(9);
        put("f", "first");
        String held = put("f", "second", HOLD, "ON");
        String third = put("f", "third");
        String current = put("f", "fourth");
        String lately = put("g", "replaced today");
        String lone = delete("h");
        daysAgo(0);
        String marker = delete("g");
        setRule(noncurrent(2, 1)).ok();
        assertThat(expire()).containsExactly(current, third, held, marker, lately, lone);
        setRule(noncurrent(2, 0)
                        + "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>")
                .ok();
        assertThat(expire()).containsExactly(current, held, marker, lately);
        assertThat(ada.ask("HEAD /web/f").headers()).doesNotContainKey("x-amz-expiration");
        int commands = gateway.service.commandsSeen();
        expire();
        assertThat(gateway.service.commandsSeen()).isEqualTo(commands);

        setRule("<Expiration><Days>2</Days></Expiration>").ok();
        assertThat(expire()).hasSize(5).endsWith(current, held, marker, lately);
        assertThat(ada.ask("GET /web/f").outcome()).isEqualTo("404 NoSuchKey");
        assertThat(as("ada", "GET", "/v1/trash", "").toString()).doesNotContain("web");
    }

    @Test
    void whileSuspended_whatExpiresGoesToTheTrash() {
        enable();
        ada.send("PUT /web?versioning", ENABLE.replace("Enabled", "Suspended")).ok();
        daysAgo(9);
        ada.send("PUT /web/f", "text").ok();
        daysAgo(0);
        setRule("<Expiration><Days>2</Days></Expiration>").ok();
        assertThat(expire()).hasSize(1);
        assertThat(as("ada", "GET", "/v1/trash", "").toString()).contains("web");
    }
}
