package io.metroon.gateway.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.s3.SigningClient.Reply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.model.object.ObjectKey;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.checksums.spi.ChecksumAlgorithm;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** S3 over the real namespace. */
@ExtendWith(VertxExtension.class)
class S3Test {
    private static final String[] ROOT = {
        "Authorization", "Basic " + Base64.getEncoder().encodeToString(ObjectKey.bytes("root:long password"))
    };
    private static final String LARGE = "0123456789".repeat(14_000);

    @AutoClose
    private final RunningGateway gateway;

    private final Path chunks;
    private final SigningClient s3;

    S3Test(Vertx vertx, @TempDir Path chunks) {
        this.chunks = chunks;
        gateway = new RunningGateway(vertx, new DirectoryContentStore(chunks), ContentConfig.CHUNK_LIFE_MILLIS);
        gateway.service.raiseLevel();
        s3 = key("{}");
        s3.ask("PUT /bucket").ok();
    }

    private SigningClient key(String limits, String... login) {
        JsonNode key = gateway.sendJson("POST", "/v1/s3/keys", limits, login).json();
        return new SigningClient(
                URI.create(key.path("endpoint").asText()).getPort(),
                key.path("accessKeyId").asText(),
                key.path("secretAccessKey").asText());
    }

    private long storedBytes() throws IOException {
        try (Stream<Path> files = Files.walk(chunks)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Test
    void everyCodingOfABody_storesItsContent_andNothingIfAByteHasChanged() {
        for (ChecksumAlgorithm checksum : Arrays.asList(
                null,
                DefaultChecksumAlgorithm.CRC32,
                DefaultChecksumAlgorithm.CRC32C,
                DefaultChecksumAlgorithm.SHA1,
                DefaultChecksumAlgorithm.SHA256)) {
            for (int form = checksum == null ? 2 : 0; form < 4; form++) {
                String request =
                        s3.sign("PUT /bucket/f", LARGE, SigningClient.coding(form >= 2, form % 2 == 1, checksum));
                int last = request.lastIndexOf("0123456789");
                assertThat(s3.send(request.substring(0, last) + 'x' + request.substring(last + 1))
                                .outcome())
                        .isEqualTo(List.of(
                                        "400 BadDigest",
                                        "400 BadDigest",
                                        "400 XAmzContentSHA256Mismatch",
                                        "403 SignatureDoesNotMatch")
                                .get(form));
                assertThat(s3.ask("HEAD /bucket/f").status()).isEqualTo(404);

                s3.send(request).ok();
                assertThat(gateway.send("GET", "/v1/content/bucket/f").text().equals(LARGE))
                        .isTrue();
                assertThat(s3.ask("HEAD /bucket/f").headers()).doesNotContainKeys("content-encoding", "cache-control");
                s3.ask("DELETE /bucket/f").ok();
            }
        }
    }

    @Test
    void chunks_decodeAtEverySplit_andAreRefusedIfCutOrOverlong() {
        String body = "3\r\nabc\r\n2\r\nde\r\n0\r\nx-amz-checksum-crc32:hYfYZQ==\r\n\r\n";
        for (int split = 0; split <= body.length(); split++) {
            AwsChunks decoder = new AwsChunks(null);
            String first =
                    decoder.decode(Buffer.buffer(body.substring(0, split))).toString();
            if (split < body.indexOf('x')) {
                assertThatThrownBy(decoder::finish).hasMessageContaining("ends early");
            }
            assertThat(first + decoder.decode(Buffer.buffer(body.substring(split))))
                    .isEqualTo("abcde");
            assertThat(decoder.finish()).containsOnlyKeys("x-amz-checksum-crc32");
        }
        for (String bad : List.of(
                "2\r\nabc\r\n", "-1\r\n", "f".repeat(16) + "\r\n", "0".repeat(300), "0\r\n" + "a:b\r\n".repeat(9))) {
            assertThatThrownBy(() -> new AwsChunks(null).decode(Buffer.buffer(bad)))
                    .hasMessageContaining("IncompleteBody");
        }
    }

    @ParameterizedTest
    @CsvSource({"CRC32, cbf43926", "CRC32C, e3069283", "CRC64NVME, ae8b14860a799888"})
    void aCrc_hasItsCheckValue_alsoFromParts(Algorithm algorithm, String check) {
        for (int split = 0; split <= 9; split++) {
            assertThat(HexFormat.of()
                            .formatHex(algorithm.concatenate(
                                    sum(algorithm, "123456789".substring(0, split)),
                                    sum(algorithm, "123456789".substring(split)),
                                    9 - split)))
                    .isEqualTo(check);
        }
    }

    private static byte[] sum(Algorithm algorithm, String text) {
        Algorithm.Running sum = algorithm.start();
        sum.update().accept(ByteBuffer.wrap(ObjectKey.bytes(text)));
        return sum.value().get();
    }

    private static String crc32(String text) {
        return Base64.getEncoder().encodeToString(sum(Algorithm.CRC32, text));
    }

    @Test
    void aPresignedUrl_allowsOnlyItsRequest_untilItEnds() {
        LongFunction<String> signedAgo = minutes -> s3.sign(
                "PUT bucket.localhost/a%20b%2B%C3%A4",
                "<script>",
                SigningClient.coding(false, false, null)
                        .andThen(options -> options.putProperty(
                                        AwsV4HttpSigner.AUTH_LOCATION, AwsV4FamilyHttpSigner.AuthLocation.QUERY_STRING)
                                .putProperty(AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofHours(1))
                                .putProperty(
                                        AwsV4HttpSigner.SIGNING_CLOCK,
                                        Clock.offset(Clock.systemUTC(), Duration.ofMinutes(-minutes)))),
                "Content-Type",
                "text/html");
        String request = signedAgo.apply(30);
        assertThat(s3.send(signedAgo.apply(61)).outcome()).isEqualTo("403 AccessDenied");
        assertThat(s3.send(request.replace("/a%20b", "/c")).outcome()).isEqualTo("403 SignatureDoesNotMatch");
        assertThat(s3.send(request.replace("Connection:", "x-amz-copy-source: bucket/x\r\nConnection:"))
                        .outcome())
                .isEqualTo("403 AccessDenied");
        assertThat(s3.send("GET /bucket HTTP/1.1\r\nHost: localhost\r\n\r\n").outcome())
                .isEqualTo("403 AccessDenied");
        s3.send(request).ok();

        assertThat(s3.ask("GET /bucket/a%20b%2B%C3%A4").ok().headers())
                .containsEntry("content-type", "text/html")
                .containsEntry("content-security-policy", "sandbox");
        assertThat(gateway.send("GET", "/v1/content/bucket/a%20b%2B%C3%A4").header("content-type"))
                .isEqualTo("application/octet-stream");
    }

    @Test
    void aKey_hasTheLimitsOfItsToken() throws IOException {
        s3.send("PUT /bucket/ada/f", "text").ok();
        assertThat(gateway.sendJson("POST", "/v1/s3/keys", "{\"readOnly\":true}")
                        .problem())
                .isEqualTo("400 EINVAL");
        gateway.sendJson("POST", "/v1/users", "{\"name\":\"root\",\"password\":\"long password\"}");
        assertThat(s3.ask("GET /").outcome()).isEqualTo("403 InvalidAccessKeyId");

        SigningClient reader = key("{\"readOnly\":true}", ROOT);
        SigningClient ada = key("{\"path\":\"/bucket/ada\"}", ROOT);
        assertThat(reader.ask("GET /bucket/ada/f").body()).isEqualTo("text");
        assertThat(new SigningClient(s3.port(), ada.id(), reader.secret())
                        .ask("GET /bucket/ada/f")
                        .outcome())
                .isEqualTo("403 SignatureDoesNotMatch");
        assertThat(Stream.of(
                        reader.send("PUT /bucket/g", LARGE),
                        ada.send("PUT /bucket/new/g", LARGE),
                        ada.ask("GET /bucket"),
                        ada.ask("GET /bucket/absent"),
                        ada.ask("PUT /bucket/ada/g", "x-amz-copy-source", "bucket/g")))
                .map(Reply::outcome)
                .containsOnly("403 AccessDenied");
        assertThat(storedBytes()).isZero();
        String upload =
                ada.ask("POST /bucket/ada/g?uploads").ok().all("UploadId").get(0);
        assertThat(ada.ask("GET /bucket?uploads&prefix=ada/").all("UploadId")).containsExactly(upload);
        assertThat(ada.ask("GET /bucket?prefix=ada/").all("Key")).containsExactly("ada/f");

        ada.ask("HEAD /bucket").ok();
        ada.ask("PUT /bucket").ok();
        assertThat(ada.ask("GET /").all("Name")).containsExactly("bucket");
        assertThat(Stream.of("GET /other?location", "PUT /other", "GET /bucket?policy", "DELETE /bucket?lifecycle"))
                .map(request -> ada.ask(request).outcome())
                .containsOnly("403 AccessDenied");

        gateway.send("DELETE", "/v1/s3/keys/" + ada.id(), ROOT);
        assertThat(ada.ask("GET /bucket/ada/f").outcome()).isEqualTo("403 InvalidAccessKeyId");
    }

    @Test
    void whatATreeCantHold_andWhatIsNotOffered_changesNothing() {
        s3.send("PUT /bucket/d/f", "text").ok();
        Map.of(
                        "d",
                        "InvalidRequest",
                        "d/f/g",
                        "InvalidRequest",
                        "e/",
                        "InvalidRequest",
                        "d//f",
                        "InvalidArgument",
                        "d/%2E%2E/f",
                        "InvalidArgument",
                        "%FF",
                        "InvalidArgument",
                        "n".repeat(256),
                        "KeyTooLongError",
                        ".snapshot/s",
                        "AccessDenied",
                        "d/f?annotation",
                        "NotImplemented",
                        "d/f?partNumber=1",
                        "NotImplemented")
                .forEach((key, code) -> assertThat(
                                s3.send("PUT /bucket/" + key, "other").all("Code"))
                        .as(key)
                        .containsExactly(code));
        for (String header : List.of(
                "meta-snowball-auto-extract",
                "server-side-encryption",
                "object-lock-token",
                "write-offset-bytes",
                "acl",
                "grant-read",
                "if-match-size",
                "checksum-xxhash3")) {
            assertThat(s3.send("PUT /bucket/d/f", "other", "x-amz-" + header, "4")
                            .outcome())
                    .isEqualTo("501 NotImplemented");
        }
        assertThat(s3.ask("DELETE /bucket/d/f?versionId=7").outcome()).isEqualTo("400 InvalidArgument");
        assertThat(s3.ask("GET other.example.org/bucket/d/f").body()).isEqualTo("text");
        assertThat(s3.send("PUT /absent/f", "other").outcome()).isEqualTo("404 NoSuchBucket");
        assertThat(s3.ask("GET /bucket/d/f/g").outcome()).isEqualTo("404 NoSuchKey");
        String object = "<Object><Key>d/f</Key></Object>";
        for (String xml : List.of(
                "",
                "<Delete>" + object,
                "<Delete>" + object.repeat(1001) + "</Delete>",
                "<Delete>" + object + "<a>".repeat(5_000),
                "<!DOCTYPE Delete [<!ENTITY e \"d/f\">]><Delete><Object><Key>&e;</Key></Object></Delete>")) {
            assertThat(s3.send("POST /bucket?delete", xml).outcome()).isEqualTo("400 MalformedXML");
        }
        assertThat(s3.ask("GET /bucket").all("ETag")).containsExactly("\"1cb251ec0d568de6a929b520c4aed8d1\"");
    }

    @Test
    void aThousandKeysFullOfEscapes_areDeleted() {
        String escapes = "&amp;&quot;".repeat(100);
        s3.send("PUT /bucket/" + "%26%22".repeat(100) + 999, "text").ok();
        StringBuilder xml = new StringBuilder("<Delete><Quiet>true</Quiet>");
        for (int i = 0; i < 1_000; i++) {
            xml.append("<Object><Key>").append(escapes).append(i).append("</Key></Object>");
        }

        assertThat(s3.send("POST /bucket?delete", xml + "</Delete>").all("Code"))
                .isEmpty();
        assertThat(s3.ask("GET /bucket").all("Key")).isEmpty();
    }

    @Test
    void whatIsUnknown_isIgnored_unlessItMayBeASubresource() {
        s3.send(
                        "PUT /bucket/a%20b.CSS?hint=1",
                        "text", "x-amz-new-hint", "1", "x-amz-storage-class", "REDUCED_REDUNDANCY")
                .ok();
        s3.ask(
                        "PUT /bucket//d/copy",
                        "x-amz-copy-source",
                        "bucket/a+b.CSS",
                        "x-amz-object-annotation-directive",
                        "EXCLUDE")
                .ok();
        Map.of(
                        "PUT /bucket/d/copy?novelty",
                        "501 NotImplemented",
                        "DELETE /bucket?metrics&id=1",
                        "501 NotImplemented",
                        "DELETE /bucket?cors",
                        "204",
                        "GET /bucket?cors",
                        "404 NoSuchCORSConfiguration",
                        "GET /absent?cors",
                        "404 NoSuchBucket",
                        "GET /bucket?notification",
                        "200",
                        "GET /bucket/d//copy",
                        "404 NoSuchKey",
                        "DELETE /bucket//",
                        "400 InvalidArgument")
                .forEach((request, outcome) ->
                        assertThat(s3.ask(request).outcome()).as(request).isEqualTo(outcome));
        assertThat(s3.ask("GET /bucket/d/copy").body()).isEqualTo("text");
        assertThat(s3.ask("GET /bucket?prefix=/d/").all("Key")).containsExactly("/d/copy");
        assertThat(s3.ask("GET /bucket/a%20b.CSS?response-set-cookie=a").headers())
                .containsEntry("content-type", "text/css")
                .containsKey("x-amz-request-id")
                .doesNotContainKey("set-cookie");
    }

    @Test
    void aNameThatIsNotUtf8_costsOnlyItself() {
        List.of("a", "b%E9", "b%EA%B0%80", "c").forEach(name -> gateway.send("PUT", "/v1/fs/bucket/" + name));
        assertThat(s3.ask("GET /bucket?list-type=2").ok().all("Key")).hasSize(4);
        assertThat(s3.ask("GET /bucket?max-keys=2").all("NextMarker")).containsExactly("a");
        assertThat(s3.ask("GET /bucket?max-keys=1&marker=a").all("Key"))
                .containsExactly(S3Request.decode("b%EA%B0%80"));
    }

    @Test
    void tags_goWithACopy_andLeaveTheETag() {
        String etag = s3.send("PUT /bucket/f", "text", "x-amz-tagging", "b=2+3&a")
                .ok()
                .header("etag");
        s3.ask("PUT /bucket/kept", "x-amz-copy-source", "bucket/f", "x-amz-metadata-directive", "REPLACE")
                .ok();
        s3.ask("PUT /bucket/none", "x-amz-copy-source", "bucket/f", "x-amz-tagging-directive", "REPLACE")
                .ok();
        s3.send("PUT /bucket/f?tagging", "<Tagging><TagSet><Tag><Key>c</Key><Value>4</Value></Tag></TagSet></Tagging>")
                .ok();
        assertThat(s3.ask("GET /bucket/kept?tagging").all("Value")).containsExactly("", "2 3");
        assertThat(s3.ask("GET /bucket/none?tagging").ok().all("Key")).isEmpty();
        assertThat(s3.ask("HEAD /bucket/f").headers())
                .containsEntry("etag", etag)
                .containsEntry("x-amz-tagging-count", "1")
                .doesNotContainKey("x-amz-tagging");
        assertThat(s3.ask("PUT /bucket/f", "x-amz-tagging", "a=1&a=2").outcome())
                .isEqualTo("400 InvalidTag");
    }

    @Test
    void keys_stayTextInXml() {
        String encoded = "%20%3C/Key%3E%26amp%3B%0D%0A%2B%20";
        s3.ask("PUT /bucket/" + encoded).ok();
        assertThat(s3.ask("GET /bucket?list-type=2&encoding-type=url").all("Key"))
                .containsExactly(encoded);
        String listed = s3.ask("GET /bucket").all("Key").get(0);
        assertThat(s3.send("POST /bucket?delete", "<Delete><Object><Key>" + listed + "</Key></Object></Delete>")
                        .all("Key"))
                .containsExactly(listed);
        s3.ask("DELETE /bucket").ok();
    }

    @Test
    void aWinnerWhoseAnswerWasLost_isNotToldThatItLost() {
        gateway.service.loseAnswers(2);
        String tag =
                s3.send("PUT /bucket/lock", "first", "If-None-Match", "*").ok().header("etag");
        assertThat(s3.send("PUT /bucket/lock", "first", "If-None-Match", "*").outcome())
                .isEqualTo("412 PreconditionFailed");

        String[] retried = {
            "If-Match", tag, "amz-sdk-invocation-id", UUID.randomUUID().toString()
        };
        s3.send("PUT /bucket/lock", "second", retried).ok();
        s3.send("PUT /bucket/lock", "third").ok();
        s3.send("PUT /bucket/lock", "second", retried).ok();
        assertThat(s3.ask("GET /bucket/lock").body()).isEqualTo("third");

        gateway.service.fail(ServiceException.Kind.OUTCOME_UNKNOWN);
        assertThat(s3.ask("DELETE /bucket/lock", "Prefer", "wait=0").body())
                .contains("InternalError", "outcome is unknown");
        gateway.service.fail(ServiceException.Kind.OVERLOADED);
        assertThat(s3.ask("DELETE /bucket/lock").outcome()).isEqualTo("503 SlowDown");
    }

    @Test
    void aRetriedLargePutWithACondition_getsItsFirstAnswer_thoughTheQuotaIsNowFull() {
        String[] retried = {
            "If-None-Match", "*", "amz-sdk-invocation-id", UUID.randomUUID().toString()
        };
        s3.send("PUT /bucket/f", LARGE, retried).ok();
        gateway.send("MOVE", "/dav/bucket/f", "Destination", "/dav/bucket/moved");
        gateway.sendJson("PUT", "/v1/quota/bucket", "{\"bytes\":150000}");

        s3.send("PUT /bucket/f", LARGE, retried).ok();
    }

    @Test
    void aRetriedDeleteOfSeveralWithACondition_getsItsFirstAnswer() {
        String delete = "<Delete><Object><Key>g</Key></Object><Object><Key>f</Key><ETag>"
                + s3.send("PUT /bucket/f", "same").ok().header("etag") + "</ETag></Object></Delete>";
        String[] retried = {"amz-sdk-invocation-id", UUID.randomUUID().toString()};
        String first = s3.send("POST /bucket?delete", delete, retried).ok().body();
        for (String later : List.of("same", "other")) {
            s3.send("PUT /bucket/f", later).ok();
            assertThat(s3.send("POST /bucket?delete", delete, retried).body()).isEqualTo(first);
            assertThat(s3.ask("GET /bucket/f").body()).isEqualTo(later);
        }
        assertThat(s3.send("POST /bucket?delete", delete.replace(">g<", ">h<"), retried)
                        .status())
                .isEqualTo(400);

        // One without a condition takes none of the cluster's idempotency keys.
        s3.send("POST /bucket?delete", "<Delete><Object><Key>f</Key></Object></Delete>", retried)
                .ok();
        assertThat(s3.ask("HEAD /bucket/f").status()).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, 0", "PUT, 1"})
    void aChangeWhoseClientHasLeft_isNotSentAgain(String method, int size) throws IOException, InterruptedException {
        s3.send("PUT /bucket/f", "kept").ok();
        gateway.service.fail(ServiceException.Kind.OUTCOME_UNKNOWN);
        int seen = gateway.service.commandsSeen();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), s3.port())) {
            socket.getOutputStream()
                    .write(ObjectKey.bytes(s3.sign(method + " /bucket/f", "x".repeat(size), options -> {})));
            for (int waits = 0; gateway.service.commandsSeen() < seen + 2; waits++) {
                assertThat(waits).as("waits for a second attempt").isLessThan(1000);
                Thread.sleep(10);
            }
        }
        for (int waits = 0; gateway.service.commandsSeen() > seen; waits++) {
            assertThat(waits).as("waits for the last attempt").isLessThan(10);
            seen = gateway.service.commandsSeen();
            Thread.sleep(300);
        }
        gateway.service.fail(null);
        assertThat(s3.ask("GET /bucket/f").body()).isEqualTo("kept");
    }

    @Test
    void aCompletionAndACopy_moveNoBytes_andTheCompletionCanBeRepeated() throws IOException {
        List<String> parts = List.of("x".repeat(5 << 20), LARGE);
        String upload = "/bucket/d/f?uploadId="
                + s3.ask(
                                "POST /bucket/d/f?uploads",
                                "x-amz-meta-a",
                                "b",
                                "x-amz-checksum-algorithm",
                                "CRC32",
                                "x-amz-checksum-type",
                                "FULL_OBJECT")
                        .ok()
                        .all("UploadId")
                        .get(0);
        StringBuilder xml = new StringBuilder("<CompleteMultipartUpload>");
        for (int number = 1; number <= 2; number++) {
            String part = s3.sign(
                    "PUT " + upload + "&partNumber=" + number,
                    parts.get(number - 1),
                    SigningClient.coding(false, false, DefaultChecksumAlgorithm.CRC32));
            xml.append("<Part><PartNumber>" + number + "</PartNumber><ETag>"
                    + s3.send(part).ok().header("etag") + "</ETag></Part>");
        }
        String complete = xml + "</CompleteMultipartUpload>";
        long stored = storedBytes();
        String crc = crc32(String.join("", parts));
        assertThat(s3.send("POST " + upload.replace("d/f", "d/g"), complete).outcome())
                .isEqualTo("404 NoSuchUpload");
        assertThat(s3.send("POST " + upload, complete.replace(">2<", ">3<")).outcome())
                .isEqualTo("400 InvalidPart");
        assertThat(s3.send("POST " + upload, complete, "x-amz-checksum-crc32", crc32("other"))
                        .outcome())
                .isEqualTo("400 BadDigest");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(s3.send("POST " + upload, complete, "If-None-Match", "*")
                            .ok()
                            .all("ChecksumCRC32"))
                    .containsExactly(crc);
        }
        s3.ask("PUT /bucket/copy", "x-amz-copy-source", "/bucket/d/f").ok();

        assertThat(storedBytes()).isEqualTo(stored);
        assertThat(s3.ask("HEAD /bucket/copy", "x-amz-checksum-mode", "ENABLED").headers())
                .containsEntry("x-amz-checksum-crc32", crc)
                .containsEntry("x-amz-meta-a", "b");
        String asS3cmd = s3.sign("HEAD /bucket/copy", "", options -> {}).replace(", Sign", ",Sign");
        assertThat(s3.send(asS3cmd).header("x-amz-meta-s3cmd-attrs"))
                .isEqualTo("md5:" + HexFormat.of().formatHex(sum(Algorithm.MD5, String.join("", parts))));
        assertThat(List.of(
                        s3.ask("HEAD /bucket/copy"),
                        s3.send(asS3cmd.replace("Connection:", "User-Agent: other\r\nConnection:"))))
                .allSatisfy(head -> assertThat(head.ok().headers()).doesNotContainKey("x-amz-meta-s3cmd-attrs"));
        assertThat(s3.ask(
                                "GET /bucket/d/f?attributes",
                                "x-amz-object-attributes",
                                "ObjectParts",
                                "x-amz-max-parts",
                                "1")
                        .body())
                .contains("<Size>5242880<", "<IsTruncated>true<", "<NextPartNumberMarker>1<");
        assertThat(s3.ask(
                                "GET /bucket/d/f?attributes",
                                "x-amz-object-attributes",
                                "ObjectParts",
                                "x-amz-part-number-marker",
                                "1")
                        .all("Size"))
                .containsExactly("140000");
        assertThat(s3.ask("GET /bucket/copy", "Range", "bytes=5242879-5242881").body())
                .isEqualTo("x01");
        assertThat(s3.ask("GET /bucket/d/f?partNumber=2").body().equals(LARGE)).isTrue();
        assertThat(s3.ask("GET " + upload).outcome()).isEqualTo("404 NoSuchUpload");
    }

    @ParameterizedTest
    @CsvSource({"1, If-None-Match", "200000, If-None-Match", "200000, x-other"})
    void aRetriedCompletion_getsItsFirstAnswer_whateverHasBecomeOfItsKey(int size, String header) {
        String upload = "/bucket/f?uploadId="
                + s3.ask("POST /bucket/f?uploads").ok().all("UploadId").get(0);
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                + s3.send("PUT " + upload + "&partNumber=1", "x".repeat(size))
                        .ok()
                        .header("etag")
                + "</ETag></Part></CompleteMultipartUpload>";
        String[] retried = {
            header, "*", "amz-sdk-invocation-id", UUID.randomUUID().toString()
        };
        String first = s3.send("POST " + upload, parts, retried).ok().body();
        for (String later : List.of("PUT", "DELETE")) {
            s3.ask(later + " /bucket/f").ok();
            assertThat(s3.send("POST " + upload, parts, retried).ok().body()).isEqualTo(first);
            assertThat(s3.send(
                                    "POST " + upload,
                                    parts,
                                    "amz-sdk-invocation-id",
                                    UUID.randomUUID().toString())
                            .outcome())
                    .isEqualTo("404 NoSuchUpload");
            assertThat(s3.ask("GET /bucket").all("Size")).isEqualTo(later.equals("PUT") ? List.of("0") : List.of());
        }
    }

    @Test
    void theRequestsOfAnUpload_mayShareAConditionAndAnInvocationId() {
        String[] shared = {
            "If-Match",
            s3.ask("PUT /bucket/f").ok().header("etag"),
            "amz-sdk-invocation-id",
            UUID.randomUUID().toString()
        };
        Supplier<String> begin = () -> "/bucket/f?uploadId="
                + s3.ask("POST /bucket/f?uploads", shared).ok().all("UploadId").get(0);
        s3.ask("DELETE " + begin.get(), shared).ok();
        String upload = begin.get();
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                + s3.send("PUT " + upload + "&partNumber=1", "part", shared)
                        .ok()
                        .header("etag")
                + "</ETag></Part></CompleteMultipartUpload>";
        s3.send("POST " + upload, parts, shared).ok();
        assertThat(s3.ask("GET /bucket/f").body()).isEqualTo("part");
    }

    @ParameterizedTest
    @CsvSource({
        "CRC32, CRC32, part, 200",
        "CRC32, CRC32, other, 400 InvalidPart",
        "CRC32, none, other, 400 InvalidPart",
        "CRC32, SHA1, other, 400 InvalidPart",
        "CRC32, none, '', 200",
        "CRC32, copy, '', 200",
        "CRC32, copy, part, 200",
        "'', none, part, 200"
    })
    void aCompletion_namesNoChecksumOfItsUploadThatASentPartLacks(
            String begunWith, String sentWith, String named, String outcome) {
        s3.send("PUT /bucket/source", "part", "x-amz-checksum-crc32", crc32("part"))
                .ok();
        String upload = "/bucket/f?uploadId="
                + s3.ask("POST /bucket/f?uploads", "x-amz-checksum-algorithm", begunWith)
                        .ok()
                        .all("UploadId")
                        .get(0);
        String put = "PUT " + upload + "&partNumber=1";
        Reply part = switch (sentWith) {
            case "none" -> s3.send(put, "part");
            case "copy" -> s3.ask(put, "x-amz-copy-source", "bucket/source");
            default ->
                s3.send(
                        put,
                        "part",
                        "x-amz-checksum-" + sentWith,
                        Base64.getEncoder().encodeToString(sum(Algorithm.named(sentWith), "part")));
        };
        assertThat(part.ok().all("ChecksumCRC32")).isEmpty();
        String parts = "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"
                + s3.ask("GET " + upload).all("ETag").get(0) + "</ETag>"
                + (named.isEmpty() ? "" : "<ChecksumCRC32>" + crc32(named) + "</ChecksumCRC32>")
                + "</Part></CompleteMultipartUpload>";
        assertThat(s3.send("POST " + upload, parts).outcome()).isEqualTo(outcome);
    }

    @Test
    void uploads_areListedByKeyAndTime_andEndWithTheirBucket() {
        List<String> ids = new ArrayList<>();
        for (String key : List.of("b", "a/x", "b")) {
            ids.add(s3.ask("POST /bucket/" + key + "?uploads")
                    .ok()
                    .all("UploadId")
                    .get(0));
        }
        Reply first = s3.ask("GET /bucket?uploads&max-uploads=2");
        assertThat(first.all("UploadId")).containsExactly(ids.get(1), ids.get(0));
        assertThat(s3.ask("GET /bucket?uploads&key-marker=b&upload-id-marker="
                                + first.all("NextUploadIdMarker").get(0))
                        .all("UploadId"))
                .containsExactly(ids.get(2));
        s3.ask("DELETE /bucket").ok();
    }

    @Test
    void aPrefixWithALeadingSlash_listsUploadsWithOne() {
        Stream.of("/d/a", "/d/b", "/d/e/f", "other")
                .forEach(key -> s3.ask("POST /bucket/" + key + "?uploads").ok());

        Reply first = s3.ask("GET /bucket?uploads&prefix=/d/&max-uploads=1");
        assertThat(first.all("Key")).containsExactly("/d/a").isEqualTo(first.all("NextKeyMarker"));
        Reply rest = s3.ask("GET /bucket?uploads&prefix=/d/&delimiter=/&key-marker=/d/a");
        assertThat(rest.all("Key")).containsExactly("/d/b");
        assertThat(rest.all("Prefix")).containsExactly("/d/", "/d/e/");
    }

    @Test
    void aNameBelowOneOfTheCertificate_isABucket_unlessItIsTheEndpoint() {
        for (String name : List.of("named", "both", "wild")) {
            s3.ask("PUT " + name + "." + name + ".test/").ok();
            s3.send("PUT " + name + "." + name + ".test/d/f", name).ok();
            assertThat(s3.ask("GET s3.wild.test/" + name + "/d/f").body()).isEqualTo(name);
        }
        s3.ask("PUT bucket.both.test/wild/f").ok();
        assertThat(s3.ask("PUT bucket.wild.test/wild/g").outcome()).isEqualTo("400 InvalidRequest");
        assertThat(s3.ask("PUT absent.named.test/bucket/g").outcome()).isEqualTo("404 NoSuchBucket");
        assertThat(s3.ask("GET absent.wild.test/?list-type=2").outcome()).isEqualTo("404 NoSuchBucket");
        assertThat(s3.ask("GET bucket.wild.test/").all("Key")).containsExactly("wild/f");
        assertThat(s3.ask("GET s3.both.test/").all("Name")).containsExactly("both", "bucket", "named", "wild");
    }

    @Test
    void aPutBelowAnUnknownName_isNotTakenForANewBucket() {
        assertThat(s3.send("PUT bucket.unknown.test/notes.txt", "text").outcome())
                .isEqualTo("400 MalformedXML");
        s3.send(
                        "PUT unknown.test/other",
                        "<CreateBucketConfiguration><LocationConstraint>eu</LocationConstraint></CreateBucketConfiguration>")
                .ok();
        assertThat(s3.ask("GET /").all("Name")).containsExactly("bucket", "other");
    }

    @Test
    void anyDelimiter_joinsKeys_overPagesOfEverySize() {
        List.of("a-1", "a-2/x", "a-3", "b", "c/d-1", "c/d-2", "c/e", "f-")
                .forEach(key -> s3.ask("PUT /bucket/" + key).ok());

        for (int most = 1; most <= 6; most++) {
            List<String> listed = new ArrayList<>();
            for (List<String> marker = List.of(""); !marker.isEmpty(); ) {
                Reply page = s3.ask("GET /bucket?delimiter=-&max-keys=" + most + "&marker=" + marker.get(0))
                        .ok();
                Stream.concat(
                                page.all("Key").stream(),
                                page.all("Prefix").stream().skip(1))
                        .sorted()
                        .forEach(listed::add);
                marker = page.all("NextMarker");
                assertThat(marker.isEmpty() || listed.size() % most == 0).isTrue();
            }
            assertThat(listed).containsExactly("a-", "b", "c/d-", "c/e", "f-");
        }
    }

    @Test
    void headersThatNameOwners_areChecked() {
        s3.send(
                        "PUT /bucket/f",
                        LARGE,
                        "x-amz-grant-full-control",
                        "id=\"root\"",
                        "x-amz-expected-bucket-owner",
                        "root")
                .ok();

        assertThat(Stream.of(
                        s3.send("PUT /bucket/f", "other", "x-amz-expected-bucket-owner", "ada"),
                        s3.ask(
                                "PUT /bucket/g",
                                "x-amz-copy-source",
                                "bucket/f",
                                "x-amz-source-expected-bucket-owner",
                                "ada")))
                .map(Reply::outcome)
                .containsOnly("403 AccessDenied");
        assertThat(s3.ask("DELETE /bucket/f", "x-minio-force-delete", "true").outcome())
                .isEqualTo("501 NotImplemented");
        assertThat(s3.ask("GET /bucket/f").body().equals(LARGE)).isTrue();
    }

    @Test
    void aHeaderOfSignatureVersion2_isGoodForItsRequestAndTime() {
        LongFunction<String> signedAgo = minutes -> {
            String date = DateTimeFormatter.RFC_1123_DATE_TIME.format(
                    Instant.now().minusSeconds(60 * minutes).atOffset(ZoneOffset.ofHours(2)));
            byte[] signature = Proof.hmac("HmacSHA1", ObjectKey.bytes(s3.secret()), "PUT\n\n\n" + date + "\n/bucket/f");
            return "PUT /bucket/f HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\nDate: " + date
                    + "\r\nAuthorization: AWS " + s3.id() + ':'
                    + Base64.getEncoder().encodeToString(signature) + "\r\n\r\n";
        };

        s3.send(signedAgo.apply(0)).ok();
        assertThat(s3.send(signedAgo.apply(20)).outcome()).isEqualTo("403 RequestTimeTooSkewed");
        assertThat(s3.send(signedAgo.apply(0).replace("/f ", "/g ")).outcome()).isEqualTo("403 SignatureDoesNotMatch");
    }

    @Test
    void miniosHealthChecks_failWithoutAQuorum() {
        Function<String, Integer> status =
                name -> s3.send("GET /minio/health/" + name + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                        .status();
        assertThat(Stream.of("live", "ready", "cluster").map(status)).containsOnly(200);

        gateway.service.fail(ServiceException.Kind.UNAVAILABLE);

        assertThat(Stream.of("live", "ready", "cluster").map(status)).containsExactly(200, 503, 503);
    }
}
