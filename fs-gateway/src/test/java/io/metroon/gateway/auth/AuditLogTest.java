package io.metroon.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.metroon.gateway.DirectoryContentStore;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.junit5.VertxExtension;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@ExtendWith(VertxExtension.class)
class AuditLogTest {
    /** Only this test has this client, as a proxy calls it; others may log at the same time. */
    private static final String CLIENT = "192.0.2.77";

    private static final String SECRET = "open sesame";
    private static final String ROOT = basic("root", SECRET);

    private final Logger log = (Logger) LoggerFactory.getLogger("io.metroon.audit");
    private final Lines lines = new Lines();
    private RunningGateway metroon;

    private static final class Lines extends AppenderBase<ILoggingEvent> {
        private final List<String> texts = new CopyOnWriteArrayList<>();

        @Override
        protected void append(ILoggingEvent event) {
            texts.add(event.getFormattedMessage());
        }
    }

    @BeforeEach
    void start(Vertx vertx) {
        Resource operators = Resource.under(Access.OPERATOR, "/operators")
                .serves(HttpMethod.POST, call -> Future.succeededFuture(Response.empty(Response.NO_CONTENT)));
        metroon = new RunningGateway(vertx, () -> List.of(operators));
        metroon.service
                .execute(new Command.RaiseLevel(FeatureLevel.NEWEST), null, Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
        lines.start();
        log.addAppender(lines);
        log.setAdditive(false);
        log.setLevel(Level.TRACE);
    }

    @AfterEach
    void stop() {
        log.setLevel(null);
        log.setAdditive(true);
        log.detachAppender(lines);
        metroon.close();
    }

    private static String basic(String user, String password) {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private int send(String authorization, String method, String target) {
        return metroon.send(method, target, "Authorization", authorization, "X-Forwarded-For", CLIENT)
                .status();
    }

    private int sendJson(String authorization, String method, String target, String json) {
        return metroon.sendJson(method, target, json, "Authorization", authorization, "X-Forwarded-For", CLIENT)
                .status();
    }

    /** The lines of this test, without time, client and revision. */
    private List<String> written() {
        return lines.texts.stream()
                .filter(line -> line.contains("\"client\":\"" + CLIENT + '"'))
                .map(line -> line.replaceFirst("\"time\":\"\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z\",", "")
                        .replace("\"client\":\"" + CLIENT + "\",", "")
                        .replaceFirst("\"revision\":\\d+,", "")
                        .replace('"', '\''))
                .toList();
    }

    private void addRoot() {
        assertThat(sendJson(ROOT, "POST", "/v1/users", "{\"name\":\"root\",\"password\":\"" + SECRET + "\"}"))
                .isEqualTo(201);
    }

    @Test
    void itBeginsWithTheFirstUser() {
        assertThat(send(ROOT, "PUT", "/v1/fs/early")).isEqualTo(201);
        assertThat(written()).isEmpty();
        addRoot();
        assertThat(written())
                .containsExactly(
                        "{'user':'','request':'POST /v1/users','operation':'create-user','name':'root','status':200}");
    }

    @Test
    void eachChangeThroughAnyFacade_hasALine_andReadsHaveNone() {
        addRoot();
        lines.texts.clear();
        assertThat(send(ROOT, "PUT", "/v1/fs/a")).isEqualTo(201);
        assertThat(send(ROOT, "GET", "/v1/fs/a")).isEqualTo(200);
        assertThat(send(ROOT, "DELETE", "/v1/fs/none")).isEqualTo(404);
        String batch = "{\"operations\":[{\"op\":\"stat\",\"path\":\"/a\"},"
                + "{\"op\":\"rename\",\"from\":\"/a\",\"to\":\"/b\"},{\"op\":\"delete\",\"path\":\"/a\"}]}";
        assertThat(sendJson(ROOT, "POST", "/v1/batch", batch)).isEqualTo(200);
        String transaction = "{\"do\":[{\"op\":\"create\",\"path\":\"/t\"}]}";
        assertThat(sendJson(ROOT, "POST", "/v1/transactions", transaction)).isEqualTo(200);
        assertThat(sendJson(ROOT, "PATCH", "/v1/fs/b", "{\"mode\":\"0600\"}")).isEqualTo(200);
        assertThat(send(ROOT, "PUT", "/dav/c")).isEqualTo(201);
        assertThat(send(ROOT, "MKCOL", "/dav/d")).isEqualTo(201);
        assertThat(send(ROOT, "PUT", "/webhdfs/v1/e?op=MKDIRS&delegation=sesame"))
                .isEqualTo(200);
        assertThat(sendJson(ROOT, "POST", "/v1/tokens", "{}")).isEqualTo(201);
        assertThat(send(ROOT, "POST", "/operators/3")).isEqualTo(204);

        assertThat(written())
                .containsExactly(
                        "{'user':'root','request':'PUT /v1/fs','operation':'create','path':'/a','status':200}",
                        "{'user':'root','request':'DELETE /v1/fs','operation':'delete','path':'/none','status':404,'error':'ENOENT'}",
                        "{'user':'root','request':'POST /v1/batch','operation':'rename','path':'/a','to':'/b','status':200}",
                        "{'user':'root','request':'POST /v1/batch','operation':'delete','path':'/a','status':404,'error':'ENOENT'}",
                        "{'user':'root','request':'POST /v1/transactions','operation':'create','path':'/t','status':200}",
                        "{'user':'root','request':'PATCH /v1/fs','operation':'set-attributes','path':'/b','mode':'600','status':200}",
                        "{'user':'root','request':'PUT /dav','operation':'write','path':'/c','status':200}",
                        "{'user':'root','request':'MKCOL /dav','operation':'create','path':'/d','status':200}",
                        "{'user':'root','request':'PUT /webhdfs/v1','operation':'create','path':'/e','status':200}",
                        "{'user':'root','request':'POST /v1/tokens','operation':'create-token','path':'/','status':200}",
                        "{'user':'root','request':'POST /operators/3','status':204}");
        assertThat(lines.texts).noneMatch(line -> line.contains("sesame"));
    }

    @Test
    void aTransactionWhoseChunksAreRefused_hasItsLines(Vertx vertx, @TempDir Path chunks) throws IOException {
        metroon.close();
        metroon = new RunningGateway(vertx, new DirectoryContentStore(chunks), 60_000);
        metroon.service.raiseLevel();
        addRoot();
        String reader = metroon.sendJson("POST", "/v1/tokens", "{\"readOnly\":true}", "Authorization", ROOT)
                .json()
                .get("token")
                .asText();
        lines.texts.clear();
        String changes = "{'do':[{'op':'stamp','lease':1},{'op':'writeAt','path':'/f','offset':0,'content':'"
                + Base64.getEncoder().encodeToString(new byte[100_000]) + "'}]}";

        assertThat(sendJson("Bearer " + reader, "POST", "/v1/transactions", changes.replace('\'', '"')))
                .isEqualTo(403);

        assertThat(written()).hasSize(2).last().asString().contains("'path':'/f','status':403");
    }

    @Test
    void aPreflight_hasNoLine_andTheLineOfALongRequestIsShort() {
        addRoot();
        lines.texts.clear();
        String target = "/operators/" + "x".repeat(3_000);

        assertThat(metroon.send("OPTIONS", target, "X-Forwarded-For", CLIENT).status())
                .isEqualTo(204);
        assertThat(written()).isEmpty();

        assertThat(send(ROOT, "POST", target)).isEqualTo(204);
        assertThat(written()).singleElement().asString().hasSizeLessThan(1_100).contains("POST /operators/xxx");
    }

    @Test
    void aWrongLogin_namesTheUserOnlyIfThereIsOne_andRefusedOperatorsAreNamed() {
        addRoot();
        assertThat(sendJson(ROOT, "POST", "/v1/users", "{\"name\":\"ada\",\"password\":\"" + SECRET + "\"}"))
                .isEqualTo(201);
        lines.texts.clear();
        assertThat(send(basic("ada", "wrong"), "GET", "/v1/fs")).isEqualTo(401);
        assertThat(send(basic(SECRET, ""), "GET", "/v1/fs")).isEqualTo(401);
        assertThat(send(basic("ada", SECRET), "POST", "/operators/3")).isEqualTo(403);

        assertThat(written())
                .containsExactly(
                        "{'user':'ada','request':'login','status':401,'error':'EAUTH'}",
                        "{'user':'','request':'login','status':401,'error':'EAUTH'}",
                        "{'user':'ada','request':'POST /operators/3','status':403,'error':'EPERM'}");
    }
}
