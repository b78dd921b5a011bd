package io.metroon.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Batches at {@code /v1/batch}. */
@ExtendWith(VertxExtension.class)
final class BatchTest {
    private static RunningGateway metroon;

    @BeforeAll
    static void start(Vertx vertx) {
        metroon = new RunningGateway(vertx);
    }

    @AfterAll
    static void stop() {
        metroon.close();
    }

    private static Answer batch(String operations) {
        return metroon.sendJson("POST", "/v1/batch", "{\"operations\":[" + operations + "]}");
    }

    @Test
    void operations_haveTheirOwnResults_inOrder_atOneRevision() {
        Answer answer = batch("""
                {"op":"create","path":"/batch","type":"directory"},
                {"op":"create","path":"/batch"},
                {"op":"write","path":"/batch/file","content":"aGVsbG8=","attributes":{"mode":"0600"}},
                {"op":"read","path":"/batch/file"},
                {"op":"patch","path":"/batch/file","attributes":{"owner":"maria"}},
                {"op":"stat","path":"/batch/file"},
                {"op":"rename","from":"/batch/file","to":"/batch/moved"},
                {"op":"list","path":"/batch"},
                {"op":"delete","path":"/batch","recursive":true}""");

        JsonNode results = answer.json().path("results");
        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("metroon-revision"))
                .isEqualTo(answer.json().path("revision").asText());
        assertThat(results.findValuesAsText("status"))
                .containsExactly("201", "409", "409", "201", "200", "200", "200", "200", "200", "204");
        assertThat(results.get(1).path("problem").path("code").asText()).isEqualTo("EEXIST");
        assertThat(results.get(2).path("stat").path("mode").asText()).isEqualTo("0600");
        assertThat(results.get(3).path("content").asText()).isEqualTo("aGVsbG8=");
        assertThat(results.get(5).path("stat").path("owner").asText()).isEqualTo("maria");
        assertThat(results.get(7)
                        .path("list")
                        .path("entries")
                        .get(0)
                        .path("name")
                        .asText())
                .isEqualTo("moved");
    }

    @Test
    void anOperationWithItsOwnKey_takesEffectOnceEvenInAnotherBatch() {
        String keyed = "{\"op\":\"create\",\"path\":\"/keyed\",\"key\":\"k-1\"}";
        JsonNode first = batch(keyed).json().path("results").get(0);

        JsonNode second = batch("{\"op\":\"stat\",\"path\":\"/\"}," + keyed)
                .json()
                .path("results")
                .get(1);

        assertThat(first.has("replayed")).isFalse();
        assertThat(second.path("replayed").asBoolean()).isTrue();
        assertThat(second.path("status").asInt()).isEqualTo(201);
        assertThat(second.path("stat")).isEqualTo(first.path("stat"));
    }

    @Test
    void aKeyReusedForAnotherOperation_refusesThatOperation() {
        batch("{\"op\":\"create\",\"path\":\"/one\",\"key\":\"k-2\"}");

        JsonNode result = batch("{\"op\":\"create\",\"path\":\"/two\",\"key\":\"k-2\"}")
                .json()
                .path("results")
                .get(0);

        assertThat(result.path("status").asInt()).isEqualTo(422);
        assertThat(result.path("problem").path("code").asText()).isEqualTo("EKEYREUSED");
    }

    @Test
    void conditions_applyToTheirOperationOnly() {
        batch("{\"op\":\"create\",\"path\":\"/conditional\"}");

        JsonNode results = batch("{\"op\":\"create\",\"path\":\"/conditional\",\"ifNoneMatch\":\"*\"},"
                        + "{\"op\":\"delete\",\"path\":\"/conditional\",\"ifMatch\":\"\\\"1-1\\\"\"}")
                .json()
                .path("results");

        assertThat(results.get(0).path("status").asInt()).isEqualTo(412);
        assertThat(results.get(0).path("problem").path("code").asText()).isEqualTo("EEXIST");
        assertThat(results.get(1).path("status").asInt()).isEqualTo(412);
    }

    @Test
    void aBatchOfReads_usesNoLogEntry() {
        metroon.send("PUT", "/v1/fs/read-me");
        int commands = metroon.service.commandsSeen();

        Answer answer = batch("""
                {"op":"stat","path":"/read-me"},{"op":"stat","path":"/absent"},{"op":"list","path":"/"}""");

        assertThat(answer.json().path("results").findValuesAsText("status"))
                .containsExactly("200", "404", "404", "200");
        assertThat(answer.header("metroon-revision"))
                .isEqualTo(answer.json().path("revision").asText());
        assertThat(metroon.service.commandsSeen()).isEqualTo(commands);
        assertThat(metroon.sendJson(
                                "POST",
                                "/v1/batch",
                                "{\"operations\":[{\"op\":\"stat\",\"path\":\"/\"}]}",
                                "Metroon-Read",
                                "at-least=999999999")
                        .problem())
                .isEqualTo("503 EAGAIN");
    }

    @Test
    void aThousandOperations_areAccepted_andNoMore() {
        String create = "{\"op\":\"stat\",\"path\":\"/\"}";

        assertThat(batch((create + ",").repeat(999) + create).json().path("results"))
                .hasSize(1_000);
        assertThat(batch((create + ",").repeat(1_000) + create).problem()).isEqualTo("413 E2BIG");
    }

    @Test
    void aBatchWhoseResponseWouldBeTooLarge_isRefused() {
        String page = "{\"op\":\"list\",\"path\":\"/\",\"limit\":6000}";

        assertThat(batch(page + "," + page).problem()).isEqualTo("413 E2BIG");
    }

    @Test
    @Tag("full")
    void aBatchOfDeepPathsAndManyAttributes_isExecutedWhole() {
        String xattrs =
                IntStream.range(0, 160).mapToObj(i -> "\"user." + i + "\":\"\"").collect(Collectors.joining(","));

        Answer answer = batch(IntStream.range(0, 300)
                .mapToObj(i -> "{\"op\":\"create\",\"parents\":true,\"path\":\"" + "/é".repeat(400) + "/" + i
                        + "\",\"attributes\":{\"xattrs\":{" + xattrs + "}}}")
                .collect(Collectors.joining(",")));

        assertThat(answer.json().path("results").findValuesAsText("status"))
                .hasSize(300)
                .containsOnly("201");
    }

    @Test
    @Tag("full")
    void aLargeBody_isAsStrictAsASmallOne() {
        String stat = "{\"op\":\"stat\",\"path\":\"/é\"}";
        String padded = stat + " ".repeat(8_000_000) + ",";

        assertThat(batch(padded + stat).json().path("results")).hasSize(2);
        for (String wrong : List.of(
                "7", "{\"op\":\"stat\",\"path\":\"/\",\"path\":\"/\"}", stat + "],\"x\":[", stat + "]} [", "{")) {
            assertThat(batch(padded + wrong).status()).as(wrong).isEqualTo(400);
        }
    }
}
