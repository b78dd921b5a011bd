package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes in place, holes, special files, anchors and leases, on the routes of all façades. */
@ExtendWith(VertxExtension.class)
final class InPlaceTest {
    private static final int MIB = 1 << 20;
    private static final String[] BYTES = {"Content-Type", "application/octet-stream"};
    private static final String HDFS = "/webhdfs/v1";

    private static DirectoryContentStore store;
    private static RunningGateway metroon;

    private final Random random = new Random(25);

    @BeforeAll
    static void start(Vertx vertx, @TempDir Path root) {
        store = new DirectoryContentStore(root.resolve("chunks"));
        metroon = new RunningGateway(vertx, store, 3_600_000);
        metroon.service.raiseLevel();
        metroon.send("PUT", "/v1/fs/witness");
    }

    @AfterAll
    static void stop() {
        metroon.close();
        store.close();
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static Answer served(Answer answer) {
        assertThat(answer.status()).as(answer.text()).isBetween(200, 299);
        return answer;
    }

    private static Answer part(String target, long first, byte[] bytes, String... more) {
        List<String> headers = new ArrayList<>(List.of(more));
        headers.addAll(List.of("Content-Range", "bytes " + first + '-' + (first + bytes.length - 1) + "/*"));
        return metroon.sendBytes("PUT", target, bytes, headers.toArray(String[]::new));
    }

    /** In the operations ' stands for a quote. */
    private static Answer batch(String operations) {
        return metroon.sendJson("POST", "/v1/batch", ("{'operations':[" + operations + "]}").replace('\'', '"'));
    }

    /** Makes a file of a hole, cut chunks, small pieces, a punched hole and a hole at the end, and returns its bytes. */
    private byte[] patchwork(String path) {
        byte[] model = new byte[6 * MIB];
        int[][] writes = {{1_000, 5 * MIB}, {2_000, 10}, {70_000, 60_000}, {MIB, 200_000}, {5 * MIB + 9_000, 1}};
        for (int[] write : writes) {
            byte[] part = bytes(write[1]);
            served(part("/v1/content" + path, write[0], part));
            System.arraycopy(part, 0, model, write[0], part.length);
        }
        served(metroon.send("PATCH", "/v1/content" + path + "?offset=300000&hole=400000"));
        Arrays.fill(model, 300_000, 700_000, (byte) 0);
        served(metroon.sendJson("PATCH", "/v1/fs" + path, "{\"size\":" + model.length + "}"));
        return model;
    }

    @Test
    void piecesAndHoles_readTheSameOnEveryRoute() {
        byte[] model = patchwork("/patchwork");
        byte[] middle = Arrays.copyOfRange(model, 1_990, 800_000);

        assertThat(metroon.send("GET", "/v1/content/patchwork").bytes()).isEqualTo(model);
        assertThat(metroon.send("GET", "/dav/patchwork", "Range", "bytes=1990-799999")
                        .bytes())
                .isEqualTo(middle);
        assertThat(metroon.send("GET", "/v1/content/patchwork?offset=1990&length=798010")
                        .bytes())
                .isEqualTo(middle);
        assertThat(metroon.send("GET", HDFS + "/patchwork?op=OPEN&data=true&offset=1990&length=798010")
                        .bytes())
                .isEqualTo(middle);
        assertThat(batch("{'op':'read','path':'/patchwork','offset':1990,'length':100}")
                        .json()
                        .at("/results/0/content")
                        .asText())
                .isEqualTo(Base64.getEncoder().encodeToString(Arrays.copyOf(middle, 100)));
        assertThat(metroon.send("GET", "/v1/content/patchwork?ranges&offset=200000")
                        .json()
                        .path("ranges")
                        .toString())
                .isEqualTo(
                        "{'data':[{'offset':200000,'length':100000},{'offset':700000,'length':4543880},{'offset':5251880,'length':1}],'end':6291456}"
                                .replace('\'', '"'));
    }

    @Test
    void copyAndConcat_keepTheBytesOfPiecesAndHoles() {
        byte[] model = patchwork("/joined");
        served(metroon.send("COPY", "/dav/joined", "Destination", "/dav/copy"));
        served(metroon.send("POST", HDFS + "/joined?op=CONCAT&sources=/copy"));

        assertThat(metroon.send("GET", "/v1/content/joined").bytes())
                .isEqualTo(ByteBuffer.allocate(2 * model.length)
                        .put(model)
                        .put(model)
                        .array());
    }

    @Test
    void smallAppendsAndATruncateOfALargeFile_storeNoChunk() {
        byte[] model = bytes(100_000 + 25 * 40);
        served(metroon.sendBytes("PUT", "/v1/content/log", Arrays.copyOf(model, 100_000), BYTES));
        int chunks = store.puts();

        for (int at = 100_000; at < model.length; at += 25) {
            byte[] line = Arrays.copyOfRange(model, at, at + 25);
            served(
                    at % 2 == 0
                            ? part("/dav/log", at, line)
                            : metroon.sendBytes("POST", HDFS + "/log?op=APPEND&data=true", line));
        }
        assertThat(metroon.send("GET", "/v1/content/log").bytes()).isEqualTo(model);
        served(metroon.send("POST", HDFS + "/log?op=TRUNCATE&newlength=10"));

        assertThat(batch("{'op':'read','path':'/log'}")
                        .json()
                        .at("/results/0/content")
                        .asText())
                .isEqualTo(Base64.getEncoder().encodeToString(Arrays.copyOf(model, 10)));
        assertThat(store.puts()).isEqualTo(chunks);
    }

    @Test
    void aPartOfAMissingFile_createsIt_unlessItMustExist() {
        assertThat(part("/v1/content/new", 5, new byte[] {1}, "If-Match", "*").status())
                .isEqualTo(412);
        assertThat(part("/v1/content/new", 2, new byte[] {1}, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(201);
        assertThat(part("/v1/content/new", 2, new byte[] {1}, "Idempotency-Key", "k")
                        .status())
                .isEqualTo(201);
        assertThat(part("/v1/content/new", 0, new byte[] {1}, "If-None-Match", "*")
                        .status())
                .isEqualTo(412);
        assertThat(part("/v1/content/new", 1L << 30, new byte[] {1}).problem()).isEqualTo("413 EFBIG");
        assertThat(metroon.send("GET", "/v1/content/new").bytes()).containsExactly(0, 0, 1);

        served(metroon.send("PUT", "/v1/fs/dangling?type=symlink&target=target"));
        assertThat(part("/v1/content/dangling", 0, new byte[] {1}).status()).isEqualTo(201);
    }

    @Test
    void aSpecialFile_isAnEmptyFileToClientsThatKnowNone() {
        JsonNode stat = served(metroon.send("PUT", "/v1/fs/pipe?type=fifo")).json();

        assertThat(stat.path("type").asText() + ' ' + stat.path("special").asText())
                .isEqualTo("file fifo");
        assertThat(metroon.send("GET", HDFS + "/pipe?op=GETFILESTATUS")
                        .json()
                        .at("/FileStatus/type")
                        .asText())
                .isEqualTo("FILE");
        for (String target : List.of("/v1/content/pipe", "/dav/pipe", HDFS + "/pipe?op=OPEN&data=true")) {
            assertThat(served(metroon.send("GET", target)).bytes()).isEmpty();
        }
        assertThat(metroon.sendBytes("PUT", "/v1/content/pipe", new byte[1], BYTES)
                        .problem())
                .isEqualTo("400 EINVAL");
    }

    @Test
    void aSoleWriter_isNamedAndRecoveredInJson() {
        long lease = metroon.send("POST", "/v1/leases").json().path("id").asLong();
        String append = "{'op':'writeAt','path':'/sole','append':true,'content':'YWJj'";
        String byWriter = append + ",'anchor':'handle:" + lease + ":1'}";
        String byOther = append + "}";
        String writer = "{'op':'writer','path':'/sole'}";

        JsonNode results = batch(String.join(
                        ",",
                        "{'op':'open','lease':" + lease
                                + ",'handle':1,'path':'/sole','access':'sole-write','create':{}}",
                        byWriter,
                        byOther,
                        writer,
                        "{'op':'recover','path':'/sole'}",
                        writer,
                        byWriter,
                        byOther,
                        "{'op':'end','lease':" + lease + "}"))
                .json()
                .path("results");

        assertThat(results)
                .extracting(result -> result.path("status").asInt())
                .containsExactly(201, 200, 423, 200, 200, 204, 409, 200, 204);
        assertThat(results.at("/3/lease/id").asLong()).isEqualTo(lease);
        assertThat(results.at("/7/stat/size").asLong()).isEqualTo(6);
    }

    @Test
    void handlesAndLocks_workInJson() {
        long lease = metroon.send("POST", "/v1/leases").json().path("id").asLong();
        String handle = "'lease':" + lease + ",'handle':1";
        String open = "'path':'/open','anchor':'handle:" + lease + ":1'";

        JsonNode results = batch(String.join(
                        ",",
                        "{'op':'open'," + handle + ",'path':'/open','access':'read-write','create':{'mode':'0400'}}",
                        "{'op':'delete','path':'/open'}",
                        "{'op':'writeAt'," + open + ",'append':true,'content':'YWJj'}",
                        "{'op':'punch'," + open + ",'offset':0,'length':1}",
                        "{'op':'read'," + open + ",'length':9}",
                        "{'op':'lock'," + handle + ",'type':'shared','owner':1,'start':3,'end':4,'pid':9}",
                        "{'op':'conflict'," + handle + ",'type':'exclusive','owner':2}",
                        "{'op':'conflict'," + handle + ",'type':'shared','owner':2}",
                        "{'op':'renew','lease':" + lease + "}",
                        "{'op':'close'," + handle + "}",
                        "{'op':'stat'," + open + "}"))
                .json()
                .path("results");

        assertThat(results)
                .extracting(result -> result.path("status").asInt())
                .containsExactly(201, 204, 200, 200, 200, 204, 200, 204, 200, 204, 409);
        assertThat(results.at("/4/content").asText()).isEqualTo("AGJj");
        assertThat(results.at("/6/conflict").toString())
                .isEqualTo("{'owner':1,'flock':false,'type':'shared','start':3,'end':4,'pid':9}".replace('\'', '"'));
        assertThat(metroon.send("POST", "/v1/leases/" + lease).json().path("id").asLong())
                .isEqualTo(lease);
        assertThat(metroon.send("DELETE", "/v1/leases/" + lease).status()).isEqualTo(204);
        assertThat(metroon.send("POST", "/v1/leases/" + lease).problem()).isEqualTo("410 EFENCED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PATCH /v1/content/witness",
                "PATCH /v1/content/witness?offset=1&append",
                "PATCH /v1/content/witness?offset=-1",
                "PATCH /v1/content/witness?offset=9007199254740992",
                "PATCH /v1/content/witness?append&hole=1",
                "PATCH /v1/content/witness?append&attributes=%7B",
                "PATCH /v1/content/witness?append&anchor=inode:2:1",
                "GET /v1/content/witness?stat",
                "GET /v1/content/witness?ranges&length=1",
                "GET /v1/fs/witness?anchor=handle:1",
                "PUT /v1/fs/bad?type=block-device&major=1",
                "PUT /v1/fs/bad?type=fifo&major=1&minor=1",
                "PUT /v1/fs/bad?type=block-device&major=1&minor=4294967296",
                "DELETE /v1/leases/first",
                "{'op':'read','path':'/witness','offset':1}",
                "{'op':'read','path':'/witness','length':65537}",
                "{'op':'writeAt','path':'/witness','content':''}",
                "{'op':'punch','path':'/witness','offset':0}",
                "{'op':'close','lease':1}",
                "{'op':'open','lease':1,'handle':1,'path':'/witness','access':'all'}",
                "{'op':'lock','lease':1,'handle':1}",
                "{'op':'lock','lease':1,'handle':1,'type':'shared','start':2,'end':1}",
                "{'op':'acquire','anchor':'inode:0:1'}"
            })
    void aBadRequest_isRefusedBeforeTheLog(String request) {
        int commands = metroon.service.commandsSeen();
        String[] words = request.split(" ", 2);

        Answer answer = words.length == 1 ? batch(request) : metroon.sendJson(words[0], words[1], "");

        assertThat(answer.problem()).isEqualTo("400 EINVAL");
        assertThat(metroon.service.commandsSeen()).isEqualTo(commands);
    }

    @Test
    void belowLevel11_aWriteInPlaceIsRefused_andAPartIsRead(Vertx vertx) {
        try (RunningGateway old = new RunningGateway(vertx)) {
            served(old.sendBytes("PUT", "/v1/content/f", new byte[] {1, 2, 3}, BYTES));

            assertThat(old.sendBytes("PATCH", "/v1/content/f?append", new byte[1], BYTES)
                            .problem())
                    .isEqualTo("400 EINVAL");
            assertThat(old.send("GET", "/v1/content/f?offset=1&length=9").bytes())
                    .containsExactly(2, 3);
        }
    }
}
