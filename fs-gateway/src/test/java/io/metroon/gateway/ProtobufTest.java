package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.metroon.gateway.wire.AttributesMessage;
import io.metroon.gateway.wire.BatchMessage;
import io.metroon.gateway.wire.CreateMessage;
import io.metroon.gateway.wire.GetPageMessage;
import io.metroon.gateway.wire.GetStatMessage;
import io.metroon.gateway.wire.OperationMessage;
import io.metroon.gateway.wire.PageMessage;
import io.metroon.gateway.wire.PatchMessage;
import io.metroon.gateway.wire.RenameMessage;
import io.metroon.gateway.wire.ResultMessage;
import io.metroon.gateway.wire.ResultsMessage;
import io.metroon.gateway.wire.StatMessage;
import io.metroon.gateway.wire.TypeMessage;
import io.metroon.gateway.wire.XattrMessage;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients choose between JSON and protobuf; see {@code metroon.proto}. */
@ExtendWith(VertxExtension.class)
final class ProtobufTest {
    private static final String PROTOBUF = "application/x-protobuf";

    private static RunningGateway metroon;

    /** A batch that is refused as a whole, and words of the reason. */
    private record Bad(String reason, byte[] body) {
        Bad(String reason, OperationMessage operation) {
            this(reason, batch(operation));
        }

        @Override
        public String toString() {
            return reason;
        }
    }

    @BeforeAll
    static void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
        metroon.send("PUT", "/v1/fs/known?type=directory");
        metroon.send("PUT", "/v1/fs/known/file");
    }

    @AfterAll
    static void stop() {
        metroon.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "                                               | application/json",
                "*/*                                            | application/json",
                "application/*                                  | application/json",
                "application/json                               | application/json",
                "application/x-protobuf                         | application/x-protobuf",
                "application/x-protobuf, application/json;q=0.9 | application/x-protobuf",
                "application/x-protobuf;q=0.9, application/json | application/json",
                "application/x-protobuf, */*                    | application/json",
                "application/x-protobuf, */*;q=0.1              | application/x-protobuf",
                "text/html                                      | 406",
                "application/x-protobuf;q=0                     | 406"
            })
    void theResponse_hasTheTypeThatTheClientPrefers(String accept, String expected) {
        String[] header = accept == null ? new String[0] : new String[] {"Accept", accept};
        List<Answer> answers = List.of(
                metroon.send("GET", "/v1/fs/known", header),
                metroon.send("GET", "/v1/fs/known?list", header),
                metroon.send("PUT", "/v1/fs/known?type=directory&exists=ok", header),
                metroon.sendJson("PATCH", "/v1/fs/known", "{\"mode\":\"0700\"}", header),
                metroon.sendJson("POST", "/v1/batch", "{\"operations\":[{\"op\":\"stat\",\"path\":\"/\"}]}", header));

        for (Answer answer : answers) {
            if (expected.equals("406")) {
                assertThat(answer.problem()).isEqualTo("406 EPROTO");
                assertThat(answer.text()).contains("application/json and application/x-protobuf");
            } else {
                assertThat(answer.status()).isEqualTo(200);
                assertThat(answer.header("content-type")).isEqualTo(expected);
            }
        }
        assertThat(answers.get(0).header("vary")).isEqualTo("accept");
        assertThat(answers.get(1).header("vary")).isEqualTo("accept");
    }

    @Test
    void errors_areProblemsInJson_andCreatedEntriesAre201() throws IOException {
        assertThat(metroon.send("GET", "/v1/fs/nobody", "Accept", PROTOBUF).problem())
                .isEqualTo("404 ENOENT");

        Answer made = metroon.send("PUT", "/v1/fs/known/made", "Accept", PROTOBUF);

        assertThat(made.status()).isEqualTo(201);
        assertThat(StatMessage.parseFrom(made.bytes()).getPath().toStringUtf8()).isEqualTo("/known/made");
        Answer written = metroon.sendBytes("PUT", "/v1/content/known/made", new byte[3], "Accept", PROTOBUF);
        assertThat(StatMessage.parseFrom(written.bytes()).getSize()).isEqualTo(3);
        assertThat(metroon.send("GET", "/v1/content/known/made", "Accept", "*/*;q=0.1, " + PROTOBUF)
                        .header("content-type"))
                .isEqualTo("application/octet-stream");
        assertThat(metroon.send("DELETE", "/v1/fs/known/made", "Accept", PROTOBUF)
                        .status())
                .isEqualTo(204);
    }

    @Test
    void conditionalReads_workWithTheTagOfTheAttributes() throws IOException {
        StatMessage stat = StatMessage.parseFrom(
                metroon.send("GET", "/v1/fs/known", "Accept", PROTOBUF).bytes());
        String tag = "\"" + stat.getInode() + "-" + stat.getVersion() + "\"";

        Answer current = metroon.send("GET", "/v1/fs/known", "Accept", PROTOBUF, "If-None-Match", tag);

        assertThat(current.status()).isEqualTo(304);
        assertThat(current.bytes()).isEmpty();
    }

    @Test
    void aPageOfThousands_isWhole() throws IOException {
        metroon.send("PUT", "/v1/fs/many?type=directory");
        for (int from = 0; from < 3_000; from += 1_000) {
            BatchMessage.Builder batch = BatchMessage.newBuilder();
            for (int i = from; i < from + 1_000; i++) {
                batch.addOperations(create("/many/f" + i));
            }
            assertThat(send(batch.build().toByteArray()).status()).isEqualTo(200);
        }

        Answer answer = metroon.send("GET", "/v1/fs/many?list&limit=2999", "Accept", PROTOBUF);

        PageMessage page = PageMessage.parseFrom(answer.bytes());
        assertThat(page.getEntriesList())
                .hasSize(2_999)
                .allMatch(entry -> entry.getPath().isEmpty() && entry.getInode() > 0);
        assertThat(page.hasCursor()).isTrue();
        assertThat(answer.header("metroon-revision")).isEqualTo(Long.toString(page.getRevision()));
        PageMessage last = PageMessage.parseFrom(metroon.send("GET", "/v1/fs/many?list&limit=3000", "Accept", PROTOBUF)
                .bytes());
        assertThat(last.getEntriesList()).hasSize(3_000);
        assertThat(last.hasCursor()).isFalse();
    }

    @Test
    void aKey_isGoodForOneOperation_whicheverBatchItIsIn() throws IOException {
        OperationMessage first =
                create("/known/keyed").toBuilder().setKey("p-1").build();
        OperationMessage other =
                create("/known/other").toBuilder().setKey("p-1").build();
        OperationMessage stat = OperationMessage.newBuilder()
                .setStat(GetStatMessage.newBuilder().setPath(bytes("/")))
                .build();

        ResultMessage made = results(first).get(0);
        ResultMessage again = results(stat, first).get(1);
        ResultMessage reused = results(other).get(0);

        assertThat(made.getStatus()).isEqualTo(201);
        assertThat(again).isEqualTo(made.toBuilder().setReplayed(true).build());
        assertThat(reused.getStatus()).isEqualTo(422);
        assertThat(reused.getProblem().getCode()).isEqualTo("EKEYREUSED");
    }

    static List<Bad> badBatches() {
        byte[] good = batch(create("/x"));
        OperationMessage create = create("/x");
        return List.of(
                new Bad("at least one operation", new byte[0]),
                new Bad("not a valid metroon.v1.BatchMessage", Arrays.copyOf(good, good.length - 1)),
                new Bad("not a valid metroon.v1.BatchMessage", new byte[] {-1, -1, -1}),
                new Bad("unknown field 15", "{\"operations\":[]}".getBytes(java.nio.charset.StandardCharsets.UTF_8)),
                new Bad("not a valid metroon.v1.OperationMessage", new byte[] {10, 2, 18, 5}),
                new Bad("operation 0 must have one of", OperationMessage.getDefaultInstance()),
                new Bad("unknown field 99 in metroon.v1.OperationMessage", with99(create)),
                new Bad(
                        "unknown field 99 in metroon.v1.CreateMessage",
                        create.toBuilder().setCreate(with99(create.getCreate())).build()),
                new Bad("must start with", create("x")),
                new Bad("must not be empty", create("/x/")),
                new Bad("\"type\" must be", created(CreateMessage.newBuilder().setTypeValue(7))),
                new Bad(
                        "\"target\" is required for a symlink",
                        created(CreateMessage.newBuilder().setType(TypeMessage.SYMLINK))),
                new Bad(
                        "\"mode\" must be 0 to 07777",
                        patched(AttributesMessage.newBuilder().setMode(010000))),
                new Bad(
                        "\"size\" must be an integer",
                        patched(AttributesMessage.newBuilder().setSize(-1))),
                new Bad(
                        "more than once",
                        patched(AttributesMessage.newBuilder()
                                .addXattrs(XattrMessage.newBuilder().setName("user.a"))
                                .addXattrs(XattrMessage.newBuilder().setName("user.a")))),
                new Bad(
                        "are reserved",
                        patched(AttributesMessage.newBuilder()
                                .addXattrs(XattrMessage.newBuilder().setName("metroon.a")))),
                new Bad(
                        "exclude each other",
                        patched(AttributesMessage.newBuilder()
                                .setLayout(ByteString.EMPTY)
                                .setRemoveLayout(true))),
                new Bad(
                        "\"mode\" must be NOREPLACE",
                        OperationMessage.newBuilder()
                                .setRename(RenameMessage.newBuilder()
                                        .setFrom(bytes("/x"))
                                        .setTo(bytes("/y"))
                                        .setModeValue(3))
                                .build()),
                new Bad(
                        "\"limit\" must be",
                        OperationMessage.newBuilder()
                                .setList(GetPageMessage.newBuilder()
                                        .setPath(bytes("/"))
                                        .setLimit(0))
                                .build()));
    }

    @ParameterizedTest
    @MethodSource("badBatches")
    void aBadBatch_isRefusedWithTheReason(Bad bad) {
        Answer answer = send(bad.body);

        assertThat(answer.problem()).isEqualTo("400 EINVAL");
        assertThat(answer.json().path("detail").asText()).contains(bad.reason);
    }

    @Test
    void theLimitsOfABatch_areThoseOfJson() {
        OperationMessage stat = OperationMessage.newBuilder()
                .setStat(GetStatMessage.newBuilder().setPath(bytes("/")))
                .build();
        OperationMessage list = OperationMessage.newBuilder()
                .setList(GetPageMessage.newBuilder().setPath(bytes("/")).setLimit(6_000))
                .build();
        OperationMessage[] many = new OperationMessage[1_001];
        Arrays.fill(many, stat);

        assertThat(send(batch(many)).problem()).isEqualTo("413 E2BIG");
        assertThat(send(batch(Arrays.copyOf(many, 1_000))).status()).isEqualTo(200);
        assertThat(send(batch(list, list)).problem()).isEqualTo("413 E2BIG");
        assertThat(send(new byte[(8 << 20) + 1]).problem()).isEqualTo("413 E2BIG");
    }

    @Test
    void onlyABatch_canBeSentInProtobuf() {
        byte[] body = AttributesMessage.newBuilder().setMode(0600).build().toByteArray();

        assertThat(metroon.sendBytes("PATCH", "/v1/fs/known", body, "Content-Type", PROTOBUF)
                        .problem())
                .isEqualTo("415 EPROTO");
        assertThat(metroon.sendBytes("POST", "/v1/batch", body, "Content-Type", "application/cbor")
                        .problem())
                .isEqualTo("415 EPROTO");
    }

    @Test
    void theMessages_areServed() {
        assertThat(metroon.send("GET", "/metroon.proto").text()).contains("package metroon.v1;");
    }

    private static Answer send(byte[] batch) {
        return metroon.sendBytes("POST", "/v1/batch", batch, "Content-Type", PROTOBUF, "Accept", PROTOBUF);
    }

    private static List<ResultMessage> results(OperationMessage... operations) throws IOException {
        return ResultsMessage.parseFrom(send(batch(operations)).bytes()).getResultsList();
    }

    private static byte[] batch(OperationMessage... operations) {
        return BatchMessage.newBuilder()
                .addAllOperations(List.of(operations))
                .build()
                .toByteArray();
    }

    private static OperationMessage create(String path) {
        return OperationMessage.newBuilder()
                .setCreate(CreateMessage.newBuilder().setPath(bytes(path)))
                .build();
    }

    private static OperationMessage created(CreateMessage.Builder create) {
        return OperationMessage.newBuilder()
                .setCreate(create.setPath(bytes("/x")))
                .build();
    }

    private static OperationMessage patched(AttributesMessage.Builder attributes) {
        return OperationMessage.newBuilder()
                .setPatch(PatchMessage.newBuilder().setPath(bytes("/x")).setAttributes(attributes))
                .build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** The same message of a later version, with one more field. */
    @SuppressWarnings("unchecked")
    private static <M extends Message> M with99(M message) {
        UnknownFieldSet later = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        return (M) message.toBuilder().setUnknownFields(later).build();
    }
}
