package io.metroon.gateway.webhdfs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.Answer;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.Http2Connection;
import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.namespace.model.Chunk;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** APPEND, TRUNCATE and CONCAT, with inline content and chunks. */
@ExtendWith(VertxExtension.class)
final class WebHdfsContentTest {
    private static final long CHUNK_LIFE_MILLIS = 5_000;
    private static final int INLINE_MAX = 64 << 10;
    private static final String SLOW_APPEND = """
            POST /webhdfs/v1/f?op=APPEND&data=true HTTP/1.1
            Host: localhost
            Content-Type: application/octet-stream
            Content-Length: 10
            Expect: 100-continue

            """;

    @TempDir
    private Path root;

    private final Random random = new Random(7);
    private DirectoryContentStore store;
    private RunningGateway metroon;

    @BeforeEach
    void start(Vertx vertx) {
        store = new DirectoryContentStore(root.resolve("chunks"));
        metroon = new RunningGateway(vertx, store, CHUNK_LIFE_MILLIS);
    }

    @AfterEach
    void stop() {
        metroon.close();
        store.close();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] joined(byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        byte[] all = Arrays.copyOf(parts[0], length);
        int at = parts[0].length;
        for (int i = 1; i < parts.length; i++) {
            System.arraycopy(parts[i], 0, all, at, parts[i].length);
            at += parts[i].length;
        }
        return all;
    }

    private Answer put(String path, byte[] bytes) {
        return metroon.sendBytes("PUT", "/webhdfs/v1" + path + "?op=CREATE&overwrite=true&data=true", bytes);
    }

    private Answer append(String path, byte[] bytes) {
        Answer first = metroon.send("POST", "/webhdfs/v1" + path + "?op=APPEND");
        if (first.status() != 307) {
            return first;
        }
        URI there = URI.create(first.header("location"));
        return metroon.sendBytes("POST", there.getRawPath() + "?" + there.getRawQuery(), bytes);
    }

    private Answer truncate(String path, long length) {
        return metroon.send("POST", "/webhdfs/v1" + path + "?op=TRUNCATE&newlength=" + length);
    }

    private Answer concat(String path, String... sources) {
        String joined = URLEncoder.encode(String.join(",", sources), UTF_8);
        return metroon.send("POST", "/webhdfs/v1" + path + "?op=CONCAT&sources=" + joined);
    }

    private byte[] read(String path) {
        return metroon.send("GET", "/webhdfs/v1" + path + "?op=OPEN&data=true").bytes();
    }

    private static String thrown(Answer answer) {
        return answer.status() + " "
                + answer.json().at("/RemoteException/exception").asText();
    }

    /** Moves the log's clock past the deadlines of all chunks. */
    private void passDeadlines() {
        for (int i = 0; i < 20; i++) {
            metroon.clockMillis.addAndGet(2_000);
            metroon.send("PUT", "/v1/fs/tick?exists=ok");
        }
    }

    @ParameterizedTest
    @CsvSource({"TRUNCATE&newlength=1, a", "CONCAT&sources=/g, abc"})
    void anOperationWithoutABody_needsNoLengthOverHttp2(String operation, String content, Vertx vertx) {
        put("/f", "ab".getBytes(UTF_8));
        put("/g", "c".getBytes(UTF_8));
        try (Http2Connection connection = new Http2Connection(vertx, metroon.port)) {
            Answer answer =
                    connection.send("POST", "/webhdfs/v1/f?op=" + operation).await();

            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
            assertThat(read("/f")).asString(UTF_8).isEqualTo(content);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /webhdfs/v1/f?op=CREATE&overwrite=true&data=true, 201, ''",
        "POST, /webhdfs/v1/f?op=APPEND&data=true, 200, ab"
    })
    void anEmptyBodyWithACondition_isWrittenOverHttp2(
            String method, String target, int status, String content, Vertx vertx) {
        put("/f", "ab".getBytes(UTF_8));
        try (Http2Connection connection = new Http2Connection(vertx, metroon.port)) {
            Answer answer = connection
                    .sendBytes(method, target, Buffer.buffer(), "Content-Length", "0", "If-Match", "*")
                    .await();

            assertThat(answer.status()).as(answer.text()).isEqualTo(status);
            assertThat(read("/f")).asString(UTF_8).isEqualTo(content);
        }
    }

    @Test
    void create_ifNoneMatches_keepsAFileThatAppearsDuringTheUpload() {
        try (RawConnection slow = metroon.connect()) {
            slow.say("""
                    PUT /webhdfs/v1/f?op=CREATE&overwrite=true&data=true HTTP/1.1
                    Host: localhost
                    If-None-Match: *
                    Content-Length: 4
                    Expect: 100-continue

                    """);
            assertThat(slow.hear().status()).isEqualTo(100);
            put("/f", "first".getBytes(UTF_8));
            slow.say("late");

            assertThat(slow.hear().status()).isEqualTo(412);
            assertThat(read("/f")).asString(UTF_8).isEqualTo("first");
        }
    }

    @Test
    void append_growsAnEmptyFileThroughInlineToChunks() {
        byte[] all = {};
        put("/f", all);
        for (int length : new int[] {0, 5, INLINE_MAX - 5, 1, 100_000, Chunk.BYTES_MAX, 3}) {
            byte[] more = bytes(length);
            passDeadlines();
            Answer answer = append("/f", more);
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.bytes()).isEmpty();
            all = joined(all, more);
            assertThat(read("/f")).isEqualTo(all);
        }
    }

    @Test
    @Tag("full")
    void append_reusesWholeChunks_andRewritesOnlyTheLast() {
        byte[] old = bytes(3 * Chunk.BYTES_MAX + 10);
        put("/f", old);
        passDeadlines();
        int puts = store.puts();

        byte[] more = bytes(1_000);
        assertThat(append("/f", more).status()).isEqualTo(200);

        assertThat(store.puts() - puts).isOne();
        assertThat(read("/f")).isEqualTo(joined(old, more));
    }

    @Test
    void append_toAMissingFileOrADirectory_orWithAKey_isRefused() {
        metroon.send("PUT", "/v1/fs/d?type=directory");

        assertThat(thrown(append("/no", bytes(1)))).isEqualTo("404 FileNotFoundException");
        assertThat(thrown(append("/d", bytes(1)))).isEqualTo("404 FileNotFoundException");
        assertThat(thrown(metroon.sendBytes("POST", "/webhdfs/v1/no?op=APPEND&data=true", bytes(9))))
                .isEqualTo("404 FileNotFoundException");
        assertThat(thrown(metroon.send("POST", "/webhdfs/v1/d?op=APPEND", "Idempotency-Key", "k")))
                .isEqualTo("400 IllegalArgumentException");
    }

    @Test
    void append_toAFileThatChangedMeanwhile_isRefused_andLosesNothing() {
        put("/f", bytes(100));
        try (RawConnection slow = metroon.connect()) {
            slow.say(SLOW_APPEND);
            // "100 Continue" is sent after the gateway has read the file's attributes.
            assertThat(slow.hear().status()).isEqualTo(100);
            byte[] other = bytes(7);
            put("/f", other);
            slow.say("0123456789");

            assertThat(thrown(slow.hear())).isEqualTo("403 AlreadyBeingCreatedException");
            assertThat(read("/f")).isEqualTo(other);
        }
    }

    @Test
    void append_toAFileThatWasMovedMeanwhile_isRefused_andDoesntChangeIt() {
        byte[] bytes = bytes(100);
        put("/f", bytes);
        try (RawConnection slow = metroon.connect()) {
            slow.say(SLOW_APPEND);
            assertThat(slow.hear().status()).isEqualTo(100);
            metroon.sendJson("POST", "/v1/rename", "{\"from\":\"/f\",\"to\":\"/g\"}");
            slow.say("0123456789");

            assertThat(thrown(slow.hear())).isEqualTo("404 FileNotFoundException");
            assertThat(read("/g")).isEqualTo(bytes);
        }
    }

    private void rename(String from, String to) {
        assertThat(metroon.send("PUT", "/webhdfs/v1" + from + "?op=RENAME&destination=" + to)
                        .text())
                .contains("true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/f", "/link"})
    void appendInPlace_followsOtherAppends_butNotIntoANewFileOfTheSameName(String path) {
        metroon.service.raiseLevel();
        put("/f", "a".getBytes(UTF_8));
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=f");
        try (RawConnection slow = metroon.connect()) {
            slow.say(SLOW_APPEND.replace("/f?", path + "?"));
            assertThat(slow.hear().status()).isEqualTo(100);
            append("/f", "b".getBytes(UTF_8));
            slow.say("0123456789");
            assertThat(slow.hear().status()).isEqualTo(200);

            slow.say(SLOW_APPEND.replace("/f?", path + "?"));
            assertThat(slow.hear().status()).isEqualTo(100);
            rename("/f", "/f.1");
            put("/f", new byte[0]);
            slow.say("0123456789");

            assertThat(thrown(slow.hear())).isEqualTo("403 AlreadyBeingCreatedException");
            assertThat(read("/f")).isEmpty();
            assertThat(read("/f.1")).asString(UTF_8).isEqualTo("ab0123456789");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, INLINE_MAX + 1})
    void theRetryOfAnAppend_getsItsFirstAnswer_alsoAfterTheFileWasMoved(int length) {
        metroon.service.raiseLevel();
        put("/f", new byte[0]);
        byte[] more = bytes(length);
        String target = "/webhdfs/v1/f?op=APPEND&data=true";
        assertThat(metroon.sendBytes("POST", target, more, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(200);

        rename("/f", "/f.1");
        assertThat(metroon.send("POST", "/webhdfs/v1/f?op=APPEND", "Idempotency-Key", "k")
                        .status())
                .isEqualTo(307);
        assertThat(metroon.sendBytes("POST", target, more, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(200);
        assertThat(thrown(metroon.sendBytes("POST", target, more, "Idempotency-Key", "other")))
                .isEqualTo("404 FileNotFoundException");
        put("/f", new byte[0]);
        assertThat(metroon.sendBytes("POST", target, more, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(200);

        assertThat(read("/f")).isEmpty();
        assertThat(read("/f.1")).isEqualTo(more);
    }

    @Test
    @Tag("full")
    void truncate_cutsAtAndInsideChunks_andDownToNothing() {
        byte[] old = bytes(2 * Chunk.BYTES_MAX + 10);
        put("/f", old);
        int[] lengths = {
            old.length,
            2 * Chunk.BYTES_MAX + 3,
            2 * Chunk.BYTES_MAX,
            Chunk.BYTES_MAX + 70_000,
            Chunk.BYTES_MAX - 1,
            INLINE_MAX + 1,
            INLINE_MAX,
            9,
            0
        };
        for (int length : lengths) {
            passDeadlines();
            assertThat(truncate("/f", length).text()).isEqualTo("{\"boolean\":true}");
            assertThat(read("/f")).isEqualTo(Arrays.copyOf(old, length));
        }
    }

    @Test
    void truncate_toAnInvalidLength_isRefused() {
        put("/f", bytes(10));

        assertThat(thrown(truncate("/f", 11))).isEqualTo("400 IllegalArgumentException");
        assertThat(thrown(truncate("/f", -1))).isEqualTo("400 IllegalArgumentException");
        assertThat(thrown(truncate("/no", 0))).isEqualTo("404 FileNotFoundException");
        assertThat(thrown(truncate("/", 0))).isEqualTo("404 FileNotFoundException");
        assertThat(read("/f")).hasSize(10);
    }

    @Test
    void concat_joinsInlineAndChunkedFiles_andDeletesTheSources() {
        byte[] target = bytes(70_000);
        byte[] small = bytes(10);
        byte[] large = bytes(Chunk.BYTES_MAX + 100_000);
        put("/d/target", target);
        put("/d/small", small);
        put("/d/large", large);
        put("/d/empty", new byte[0]);
        put("/e/last", small);
        passDeadlines();

        Answer answer = concat("/d/target", "/d/small", "/d/large", "/d/empty", "/e/last");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(read("/d/target")).isEqualTo(joined(target, small, large, small));
        assertThat(metroon.send("GET", "/v1/fs/d?list").json().path("entries")).hasSize(1);
        assertThat(metroon.send("GET", "/v1/fs/e/last").status()).isEqualTo(404);
    }

    @Test
    void concat_ofSmallFiles_staysInline() {
        put("/a", "one ".getBytes(UTF_8));
        put("/b", "two".getBytes(UTF_8));

        assertThat(concat("/a", "/b").status()).isEqualTo(200);
        assertThat(new String(read("/a"), UTF_8)).isEqualTo("one two");
        assertThat(store.puts()).isZero();
    }

    @Test
    void aRefusedConcat_changesNothing() {
        put("/a", bytes(10));
        put("/b", bytes(10));
        metroon.send("PUT", "/v1/fs/d?type=directory");
        metroon.send("PUT", "/v1/fs/link?type=symlink&target=b");

        assertThat(thrown(concat("/a"))).isEqualTo("400 IllegalArgumentException");
        assertThat(thrown(concat("/a", "/a"))).isEqualTo("400 IllegalArgumentException");
        assertThat(thrown(concat("/a", "/b", "/b"))).isEqualTo("400 IllegalArgumentException");
        assertThat(thrown(concat("/a", "/b", "/no"))).isEqualTo("404 FileNotFoundException");
        assertThat(thrown(concat("/no", "/b"))).isEqualTo("404 FileNotFoundException");
        assertThat(thrown(concat("/a", "/b", "/d"))).isEqualTo("404 FileNotFoundException");
        assertThat(thrown(concat("/a", "/link"))).isEqualTo("404 FileNotFoundException");
        String lock =
                "<lockinfo xmlns='DAV:'><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>";
        metroon.sendBytes("LOCK", "/dav/b", lock.getBytes(UTF_8));
        assertThat(thrown(concat("/a", "/b"))).isEqualTo("403 AlreadyBeingCreatedException");
        assertThat(read("/a")).hasSize(10);
        assertThat(read("/b")).hasSize(10);
    }

    /** With more chunks than fit in one command, the first ones are staged, long after their deadlines. */
    @Test
    @Tag("full")
    void aFileOfManyChunks_canBeConcatenated_appendedTo_andTruncated() {
        byte[][] parts = new byte[301][];
        String[] sources = new String[300];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = bytes(INLINE_MAX + 1 + i);
            put("/p" + i, parts[i]);
            if (i > 0) {
                sources[i - 1] = "/p" + i;
            }
        }
        passDeadlines();
        int puts = store.puts();

        assertThat(concat("/p0", sources).status()).isEqualTo(200);
        byte[] all = joined(parts);
        assertThat(read("/p0")).isEqualTo(all);
        // The first one gets a new deadline, and the last one could have been continued.
        assertThat(store.puts() - puts).isEqualTo(2);

        passDeadlines();
        byte[] more = bytes(100);
        assertThat(append("/p0", more).status()).isEqualTo(200);
        assertThat(read("/p0")).isEqualTo(joined(all, more));

        passDeadlines();
        assertThat(truncate("/p0", all.length - 50).status()).isEqualTo(200);
        assertThat(read("/p0")).isEqualTo(Arrays.copyOf(all, all.length - 50));
    }
}
