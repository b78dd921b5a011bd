package io.metroon.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.metroon.gateway.facade.ContentDigest;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.RefusedException;
import io.metroon.testing.DecoderContract;
import io.vertx.core.MultiMap;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What all façades decode of the head of a request. */
class HttpDecodersTest extends DecoderContract {
    private static final List<Class<? extends Exception>> REFUSALS =
            List.of(ProblemException.class, RefusedException.class);

    @Override
    protected List<Decoder> decoders() {

        return List.of(
                text("a path", path -> PathDecoder.decode('/' + path), "a/b%20c/", "caf%E9"),
                text("a query", HttpDecodersTest::query, "limit=10&glob=%2A.txt&follow", "type=symlink&target=%FF"),
                text("an anchor", anchor -> Anchors.add(FilePath.ROOT, anchor), "inode:0:1:7:9", "handle:3:4"),
                text("Range", range -> ByteRange.parse(range, 100), "bytes=0-1", "bytes=-5", "bytes = 7 -"),
                text(
                        "Idempotency-Key",
                        key -> RequestHeaders.idempotencyKey("client", key, new byte[0]),
                        "8e03978e-40d5-43e8-bc93-6894a57f9324",
                        "\"a \\\" b\""),
                field("If-Match", HttpDecodersTest::conditions, "\"5-7\", W/\"6-8\"", "*", "d1-2,,\"x\""),
                field("If-None-Match", HttpDecodersTest::conditions, "\"5-7\", W/\"6-8\"", "*"),
                field("If-Modified-Since", HttpDecodersTest::conditions, "Fri, 02 Jan 2026 03:04:05 GMT"),
                field("If-Unmodified-Since", HttpDecodersTest::conditions, "Friday, 02-Jan-26 03:04:05 GMT"),
                field("Metroon-Read", RequestHeaders::readMode, "at-least=17", "bounded=500", "stale"),
                field("Metroon-Lock-Token", RequestHeaders::lockTokens, "<urn:uuid:1>, urn:uuid:2"),
                field("Prefer", fields -> RequestHeaders.timeout(fields, Duration.ZERO), "respond-async, wait=\"10\""),
                text("Accept", type -> RequestHeaders.weight(type, Json.MEDIA_TYPE), "text/*;q=0.5, */*;q=0.1"),
                field("Content-Digest", ContentDigest::of, "sha-256=:AAAA:, md5=:AAAA:"),
                field("OC-Checksum", ContentDigest::of, "SHA1:00ff", "Adler32:00000001"));
    }

    private static Decoder text(String name, Consumer<String> decoding, String... examples) {
        return Decoder.ofText(name, decoding, REFUSALS, examples);
    }

    /** A decoder that gets all header fields. Control characters don't come this far. */
    private static Decoder field(String name, Consumer<MultiMap> decoding, String... examples) {
        return text(
                name,
                value -> decoding.accept(
                        MultiMap.caseInsensitiveMultiMap().add(name, value.replaceAll("[\\x00-\\x1f\\x7f]", " "))),
                examples);
    }

    private static void conditions(MultiMap fields) {
        Preconditions.of(fields, true);
        Preconditions.of(fields, false);
    }

    private static void query(String query) {
        QueryParameters parameters = QueryParameters.parse(query);
        parameters.integer("limit", 1, 10_000, 100);
        parameters.flag("follow", true);
        parameters.entryType("type");
    }

    @Test
    void anAnchor_hasUpToFourNumbers() {
        FilePath path = FilePath.parse("/a/b");
        assertThat(Anchors.add(path, "inode:2:5").anchor()).isEqualTo(new Anchor.Inode(2, 5));
        assertThat(Anchors.add(path, "inode:1:5:7").anchor()).isEqualTo(new Anchor.Inode(1, 5, 7));
        assertThat(Anchors.add(path, "inode:01:5:0:9007199254740991").anchor())
                .isEqualTo(new Anchor.Inode(1, 5, 0, (1L << 53) - 1));
        assertThat(Anchors.add(path, "handle:3:4").anchor()).isEqualTo(new Anchor.Handle(3, 4));
        assertThat(Anchors.add(path, "handle:3:4:5").anchor()).isEqualTo(new Anchor.Handle(3, 4, 5));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "inode:1",
                "inode:1:5:",
                "inode:1:+5",
                "inode:1:-5",
                "inode:1:\u0665",
                "inode:00001:5",
                "inode:1:12345678901234567",
                "inode:1:5:0:0:0",
                "handle:3:4:5:6",
                "Handle:3:4"
            })
    void anyOtherAnchor_isRefused(String anchor) {
        assertThatExceptionOfType(ProblemException.class).isThrownBy(() -> Anchors.add(FilePath.parse("/a"), anchor));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "%2B1", "1e3", "%D9%A5", "9007199254740992", "99999999999999999999"})
    void aCount_hasOnlyDigits_andFitsIntoJson(String count) {
        assertThat(QueryParameters.parse("n=9007199254740991").count("n")).isEqualTo((1L << 53) - 1);
        assertThatExceptionOfType(ProblemException.class)
                .isThrownBy(() -> QueryParameters.parse("n=" + count).count("n"));
    }

    @Test
    void aLongField_isRefusedAtOnce() {
        String spaces = " ".repeat(8_000);
        MultiMap digest = MultiMap.caseInsensitiveMultiMap().add("Content-Digest", "a".repeat(1 << 20));

        assertTimeoutPreemptively(Duration.ofSeconds(20), () -> {
            assertThatExceptionOfType(ProblemException.class)
                    .isThrownBy(() -> Preconditions.of(spaces + "\"", null, true));
            ContentDigest.of(digest);
        });
    }

    @Test
    void aDateOfAnyLength_isIgnoredIfItIsNone() {
        assertThat(HttpDate.parse("Fri, 02 Jan 2026 03:04:05 GMT")).isEqualTo(1_767_323_045L);
        assertThat(HttpDate.parse("x".repeat(65))).isNull();
    }
}
