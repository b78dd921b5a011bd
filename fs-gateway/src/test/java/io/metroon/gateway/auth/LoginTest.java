package io.metroon.gateway.auth;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.metroon.gateway.Answer;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/** Passwords and tokens in the header {@code Authorization}. */
@ExtendWith(VertxExtension.class)
class LoginTest {
    private static final String PASSWORD = "correct horse";

    private final List<Answer> answers = new ArrayList<>();
    private RunningGateway metroon;

    /** A gateway with a resource that shows the headers, and the user {@code root}. */
    @BeforeEach
    void start(Vertx vertx) {
        Resource mirror = Resource.at(Access.USERS, "/mirror")
                .serves(
                        HttpMethod.GET,
                        call -> Future.succeededFuture(Response.whole(
                                Response.OK, "text/plain", Buffer.buffer(call.user() + '\n' + call.headers()))));
        metroon = new RunningGateway(vertx, () -> List.of(mirror));
        metroon.service
                .execute(new Command.RaiseLevel(FeatureLevel.NEWEST), null, Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
    }

    @AfterEach
    void stop() {
        metroon.close();
    }

    private void addRoot() {
        String root = "{\"name\":\"root\",\"password\":\"" + PASSWORD + "\"}";
        assertThat(metroon.sendJson("POST", "/v1/users", root).status()).isEqualTo(201);
    }

    private static String basic(String user, String password) {
        byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private Answer get(String authorization) {
        Answer answer = metroon.send("GET", "/mirror", "Authorization", authorization, "X-Kept", "kept");
        answers.add(answer);
        return answer;
    }

    @Test
    void credentialsThatNobodyNeeds_areIgnored() {
        assertThat(get(basic("anybody", "anything")).text()).startsWith("\n").contains("kept");
    }

    @Test
    void credentials_areTakenOutOfTheHeaders_alsoOverHttp2() throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metroon.port + "/mirror"))
                .header("Authorization", basic("anybody", "anything"))
                .build();
        for (int i = 0; i < 2; i++) {
            HttpResponse<String> answer = client.send(request, BodyHandlers.ofString());

            assertThat(answer.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(answer.body()).containsIgnoringCase("user-agent").doesNotContainIgnoringCase("authorization");
        }
    }

    @Test
    void noFacade_noErrorAndNoLogLine_showsASecret() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        // Metroon, Vert.x and Netty, with every detail, and not on the console.
        Logger all = (Logger) LoggerFactory.getLogger("io");
        lines.start();
        all.addAppender(lines);
        all.setAdditive(false);
        all.setLevel(Level.TRACE);
        try {
            addRoot();
            String right = basic("root", PASSWORD);
            assertThat(get(right).text()).startsWith("root\n").contains("kept");
            Answer made = metroon.sendJson("POST", "/v1/tokens", "{}", "Authorization", right);
            String token = made.json().path("token").asText();
            assertThat(get("Bearer " + token).text()).startsWith("root\n");
            assertThat(get("bearer " + token).status()).isEqualTo(200);
            assertThat(get(basic("anybody", token)).text()).startsWith("root\n");
            for (String wrong : List.of(
                    basic("root", PASSWORD + "x"),
                    basic("ada", PASSWORD),
                    "Bearer " + token.substring(1),
                    "Bearer " + token + "x",
                    "Digest " + token,
                    "Basic " + PASSWORD,
                    PASSWORD)) {
                assertThat(get(wrong).problem()).isEqualTo("401 EAUTH");
            }
            answers.add(metroon.sendJson("POST", "/v1/users", "{\"password\":\"" + PASSWORD, "Authorization", right));
            answers.add(metroon.sendJson(
                    "PATCH", "/v1/users/ada", "{\"password\":\"" + PASSWORD + "\"}", "Authorization", right));
            assertThat(answers).noneMatch(answer -> shows(answer.text() + answer.headers(), token));
            assertThat(lines.list)
                    .isNotEmpty()
                    .noneMatch(line -> shows(
                            line.getFormattedMessage() + ThrowableProxyUtil.asString(line.getThrowableProxy()), token));
        } finally {
            all.setLevel(null);
            all.setAdditive(true);
            all.detachAppender(lines);
        }
    }

    private static boolean shows(String text, String token) {
        String encoded = basic("root", PASSWORD).substring("Basic ".length());
        return text.contains(PASSWORD) || text.contains(encoded) || text.contains(token.substring(token.length() - 43));
    }

    @Test
    void whoSendsTooManyWrongTokens_hasToWait_butRightOnesAndPasswordsWork() {
        addRoot();
        Answer made = metroon.sendJson("POST", "/v1/tokens", "{}", "Authorization", basic("root", PASSWORD));
        String token = "Bearer " + made.json().path("token").asText();
        String wrong = "Bearer metroon_7_" + "x".repeat(43);
        for (int i = 0; i < FailedLogins.FAILURES_MAX; i++) {
            assertThat(get(wrong).status()).isEqualTo(401);
        }

        Answer refused = get(wrong);
        assertThat(refused.problem()).isEqualTo("429 EAGAIN");
        assertThat(refused.header("retry-after")).isEqualTo("60");
        assertThat(refused.header("www-authenticate")).isEqualTo("Bearer realm=\"Metroon\", error=\"invalid_token\"");
        assertThat(get(token).status()).isEqualTo(200);
        assertThat(get(basic("root", PASSWORD)).status()).isEqualTo(200);
        assertThat(from("192.0.2.1", wrong)).isEqualTo(401);
    }

    @Test
    void aTokenThatThisNodeKnowsToBeWrong_costsTheClusterNothing_afterTooManyOthers() {
        addRoot();
        String wrong = "Bearer metroon_1_" + "x".repeat(43);
        for (int i = 0; i < FailedLogins.FAILURES_MAX; i++) {
            assertThat(get(wrong).status()).isEqualTo(401);
        }
        long before = metroon.service.linearizableReads();

        assertThat(get(wrong).header("www-authenticate")).contains("invalid_token");
        assertThat(metroon.service.linearizableReads()).isEqualTo(before);
    }

    @Test
    void aNewToken_worksAtANodeThatLags_alsoAfterTooManyWrongOnes() {
        addRoot();
        for (int i = 0; i <= FailedLogins.FAILURES_MAX; i++) {
            assertThat(get("Bearer metroon_7_" + "x".repeat(43)).status()).isIn(401, 429);
        }
        Answer made = metroon.sendJson("POST", "/v1/tokens", "{}", "Authorization", basic("root", PASSWORD));
        metroon.service.lagInAccounts();

        assertThat(get("Bearer " + made.json().path("token").asText()).status()).isEqualTo(200);
    }

    @Test
    void aRememberedLogin_outlastsChangesOfFiles_butNotItsRevocation() {
        addRoot();
        Answer made = metroon.sendJson("POST", "/v1/tokens", "{}", "Authorization", basic("root", PASSWORD));
        String token = "Bearer " + made.json().path("token").asText();
        long accounts = metroon.service.accountsRevision();
        assertThat(accounts).isEqualTo(metroon.service.revision());

        assertThat(metroon.send("PUT", "/v1/fs/file", "Authorization", token).status())
                .isEqualTo(201);
        assertThat(metroon.service.accountsRevision()).isEqualTo(accounts);

        String own = "/v1/tokens/" + made.json().path("id").asText();
        assertThat(metroon.send("DELETE", own, "Authorization", token).status()).isEqualTo(204);
        assertThat(metroon.service.accountsRevision()).isEqualTo(metroon.service.revision());
        assertThat(get(token).status()).isEqualTo(401);
    }

    private int from(String client, String authorization) {
        return metroon.send("GET", "/mirror", "Authorization", authorization, "X-Forwarded-For", client)
                .status();
    }

    @Test
    void whoGuessesAPassword_locksOutNobodyElse() {
        addRoot();
        String ada = "{\"name\":\"ada\",\"password\":\"" + PASSWORD + "\"}";
        String right = basic("root", PASSWORD);
        assertThat(metroon.sendJson("POST", "/v1/users", ada, "Authorization", right)
                        .status())
                .isEqualTo(201);
        for (int i = 0; i < FailedLogins.FAILURES_MAX; i++) {
            assertThat(get(basic("root", "guess " + i)).status()).isEqualTo(401);
        }

        Answer unchecked = get(basic("root", "guess"));
        assertThat(unchecked.status()).isEqualTo(429);
        assertThat(unchecked.headers()).as("it may have been right").doesNotContainKey("www-authenticate");
        assertThat(get(right).status()).as("in use when it began").isEqualTo(200);
        assertThat(get(basic("ada", PASSWORD)).status())
                .as("another user at the same address")
                .isEqualTo(200);
        assertThat(from("192.0.2.1", basic("root", "guess"))).isEqualTo(401);
    }
}
