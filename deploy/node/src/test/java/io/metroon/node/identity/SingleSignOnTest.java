package io.metroon.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.metroon.gateway.Answer;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.auth.NoPassword;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.model.Caller;
import io.metroon.node.config.IdentitySettings;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users who log in with tokens of an identity provider. */
@ExtendWith(VertxExtension.class)
@Tag("full")
@Tag("logins")
class SingleSignOnTest {
    private static final String ROOT =
            "Basic " + Base64.getEncoder().encodeToString("root:long enough".getBytes(StandardCharsets.UTF_8));

    private Vertx vertx;
    private SmallProvider provider;
    private KeyPair key;
    private RunningGateway metroon;

    @BeforeEach
    void start(Vertx injected) throws Exception {
        vertx = injected;
        provider = new SmallProvider(vertx);
        key = SmallProvider.newKey();
        provider.publish("1", key);
        metroon = gateway(false);
    }

    private RunningGateway gateway(boolean addUsers) {
        return gateway(addUsers, FeatureLevel.NEWEST);
    }

    private RunningGateway gateway(boolean addUsers, int level) {
        IdentitySettings settings =
                new IdentitySettings(provider.issuer(), "metroon", null, null, null, "groups", addUsers, null, null);
        GatewayConfig usual = GatewayConfig.loopback("0.1.0-test", 0);
        GatewayConfig.Access access = new GatewayConfig.Access(
                null, false, Set.of(), new OpenIdProvider(vertx, settings, System::nanoTime), tls -> Optional.empty());
        RunningGateway gateway = new RunningGateway(
                vertx, new GatewayConfig(usual.version(), usual.host(), 0, 1, usual.bounds(), usual.origins(), access));
        gateway.service
                .execute(new Command.RaiseLevel(level), null, Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
        return gateway;
    }

    private void add(String name, String password) {
        String body = "{\"name\":\"" + name + "\",\"password\":" + password + "}";
        assertThat(metroon.sendJson("POST", "/v1/users", body, "Authorization", ROOT)
                        .status())
                .isEqualTo(201);
    }

    private void addRoot() {
        String root = "{\"name\":\"root\",\"password\":\"long enough\"}";
        assertThat(metroon.sendJson("POST", "/v1/users", root).status()).isEqualTo(201);
    }

    @AfterEach
    void stop() {
        metroon.close();
        provider.close();
    }

    private Answer send(String user, long ageSeconds, String... groups) throws Exception {
        JsonObject claims = provider.claims("metroon", user);
        claims.put("iat", claims.getLong("iat") - ageSeconds).put("groups", new JsonArray(List.of(groups)));
        return metroon.send("GET", "/v1/users", "Authorization", "Bearer " + SmallProvider.sign("1", key, claims));
    }

    private String groups(String user, long ageSeconds, String... groups) throws Exception {
        Answer answer = send(user, ageSeconds, groups);
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json().path("users").path(0).path("groups").toString();
    }

    @Test
    void whileThereAreNoUsers_nobodyNeedsAToken() throws Exception {
        metroon.close();
        metroon = gateway(true);
        provider.setDown(true);
        assertThat(send("ada", 0).status()).isEqualTo(200);
    }

    @Test
    void usersAreAddedAtTheirFirstLogin_andHaveTheGroupsOfTheNewestToken() throws Exception {
        metroon.close();
        metroon = gateway(true);
        addRoot();
        assertThat(groups("ada", 20, "staff")).isEqualTo("[\"staff\"]");
        assertThat(groups("ada", 10, "staff", "wheel")).isEqualTo("[\"staff\",\"wheel\"]");
        assertThat(groups("ada", 15, "staff", "root")).isEqualTo("[\"staff\",\"wheel\"]");
        assertThat(groups("ada", 0)).isEqualTo("[\"ada\"]");
        assertThat(groups("a/b", 0, "/staff")).isEqualTo("[\"staff\"]");
        assertThat(send("a\nb", 0).problem()).isEqualTo("401 EAUTH");
    }

    /** Of a token without {@code iat}, and with these other claims. */
    private String groupsWithoutIssueTime(JsonObject others, String... groups) throws Exception {
        JsonObject claims = provider.claims("metroon", "ada").mergeIn(others);
        claims.put("groups", new JsonArray(List.of(groups))).remove("iat");
        Answer answer =
                metroon.send("GET", "/v1/me", "Authorization", "Bearer " + SmallProvider.sign("1", key, claims));
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.json().path("groups").toString();
    }

    @Test
    void tokensWithoutAnIssueTime_areOrderedByTheirStart() throws Exception {
        addRoot();
        add("ada", "null");
        long now = System.currentTimeMillis() / 1_000;

        assertThat(groupsWithoutIssueTime(JsonObject.of("nbf", now - 20), "wheel"))
                .isEqualTo("[\"wheel\"]");
        assertThat(groupsWithoutIssueTime(JsonObject.of("nbf", now - 10), "staff"))
                .isEqualTo("[\"staff\"]");
        assertThat(groupsWithoutIssueTime(JsonObject.of("nbf", now - 20), "wheel"))
                .isEqualTo("[\"staff\"]");
    }

    @Test
    void aTokenOfUnknownAge_setsTheGroups_andHoldsUpNoOther() throws Exception {
        addRoot();
        add("ada", "null");
        assertThat(groups("ada", 60, "wheel")).isEqualTo("[\"wheel\"]");

        assertThat(groupsWithoutIssueTime(JsonObject.of(), "staff")).isEqualTo("[\"staff\"]");
        assertThat(groupsWithoutIssueTime(JsonObject.of("nbf", -1), "guests")).isEqualTo("[\"guests\"]");
        assertThat(groups("ada", 10, "staff")).isEqualTo("[\"staff\"]");
    }

    @Test
    void aTokenOfUnknownAge_letsNoOldTokenRestoreItsGroups() throws Exception {
        addRoot();
        add("ada", "null");
        assertThat(groups("ada", 0, "staff")).isEqualTo("[\"staff\"]");
        assertThat(groupsWithoutIssueTime(JsonObject.of(), "guests")).isEqualTo("[\"guests\"]");

        assertThat(groups("ada", 60, "wheel")).isEqualTo("[\"guests\"]");
    }

    @Test
    void aRemovedUser_comesBackWithAValidToken_unlessTheNameHasAPassword() throws Exception {
        metroon.close();
        metroon = gateway(true);
        addRoot();
        for (int round = 0; round < 2; round++) {
            assertThat(send("ada", 0).status()).isEqualTo(200);
            assertThat(metroon.send("DELETE", "/v1/users/ada", "Authorization", ROOT)
                            .status())
                    .isEqualTo(204);
        }

        add("ada", "\"known to nobody\"");

        assertThat(send("ada", 0, "staff").problem()).isEqualTo("401 EAUTH");
    }

    private void beforeTheNextChange(AccountChange change) {
        metroon.service.precede(new Command.As(new Caller(Caller.ROOT, List.of()), new Command.Account(change)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPasswordThatIsSetDuringALogin_stays_andKeepsTheTokenOut(boolean first) throws Exception {
        metroon.close();
        metroon = gateway(true);
        addRoot();
        if (!first) {
            add("ada", "null");
        }
        beforeTheNextChange(new AccountChange.PutUser("ada", first, null, "hash".getBytes(StandardCharsets.UTF_8)));

        assertThat(send("ada", 0, "staff").problem()).isEqualTo("401 EAUTH");
        assertThat(send("ada", 0, "staff").problem()).isEqualTo("401 EAUTH");
    }

    /** Nodes of that level can't execute a change with a condition. */
    @Test
    void inAClusterThatIsHeldAtLevel13_loginsAddUsers_andChangeTheirGroups() throws Exception {
        metroon.close();
        metroon = gateway(true, FeatureLevel.THIRTEENTH);
        addRoot();

        assertThat(groups("ada", 60, "staff")).isEqualTo("[\"staff\"]");
        assertThat(groups("ada", 0, "guests")).isEqualTo("[\"guests\"]");
        beforeTheNextChange(new AccountChange.PutUser("bob", true, null, "hash".getBytes(StandardCharsets.UTF_8)));
        assertThat(send("bob", 0, "staff").problem()).isEqualTo("401 EAUTH");
        assertThat(metroon.service.featureLevel()).isEqualTo(FeatureLevel.THIRTEENTH);
    }

    @Test
    void ofTwoLoginsAtOnce_theNewerTokenSetsTheGroups() throws Exception {
        addRoot();
        add("ada", "null");
        byte[] now = new NoPassword(System.currentTimeMillis() / 1_000).stored();
        beforeTheNextChange(new AccountChange.PutUser("ada", false, List.of("guests"), now));

        assertThat(groups("ada", 60, "wheel")).isEqualTo("[\"guests\"]");
    }

    private HttpResponse<Stream<String>> watch(String target, JsonObject claims) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metroon.port + target))
                .header("Authorization", "Bearer " + SmallProvider.sign("1", key, claims))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofLines());
    }

    @Test
    void aWatch_endsWithItsToken_andGoesOnWithTheNext() throws Exception {
        addRoot();
        add("ada", "null");
        assertThat(send("ada", 0).status()).isEqualTo(200);
        JsonObject claims = provider.claims("metroon", "ada");
        // Past its end, and valid for eight more seconds of the allowed skew.
        claims.put("exp", claims.getLong("iat") - 22).put("iat", claims.getLong("iat") - 60);
        HttpResponse<Stream<String>> stream = watch("/v1/watch/", claims);
        assertThat(stream.statusCode()).isEqualTo(200);
        assertThat(metroon.send("PUT", "/v1/fs/early", "Authorization", ROOT).status())
                .isEqualTo(201);
        CompletableFuture<List<String>> lines = CompletableFuture.supplyAsync(stream.body()::toList);
        String login = "Bearer " + SmallProvider.sign("1", key, claims);
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofSeconds(1))
                .until(() ->
                        metroon.send("GET", "/v1/fs", "Authorization", login).status() == 401);
        assertThat(metroon.send("PUT", "/v1/fs/late", "Authorization", ROOT).status())
                .isEqualTo(201);

        assertThat(lines).succeedsWithin(Duration.ofSeconds(20));
        String told = String.join("\n", lines.join());
        assertThat(told).contains("/early", "the token has expired").doesNotContain("/late");
        String after = told.replaceAll("(?s).*id: (\\d+).*", "$1");
        Stream<String> rest = watch("/v1/watch/?live=false&after=" + after, provider.claims("metroon", "ada"))
                .body();
        assertThat(String.join("\n", rest.toList())).contains("/late").doesNotContain("/early", "gap");
    }

    @Test
    void onlyUsersWithoutAPassword_areTheProviders() throws Exception {
        addRoot();
        add("ada", "\"long enough\"");
        add("bob", "null");

        assertThat(send("root", 0).text()).contains("root can't log in through an identity provider");
        assertThat(send("eve", 0).text()).contains("metroon user add eve --no-password");
        assertThat(send("ada", 0).text()).contains("metroon user change ada --no-password");
        assertThat(groups("bob", 0)).isEqualTo("[\"bob\"]");
        assertThat(metroon.sendJson("PATCH", "/v1/users/ada", "{\"password\":null}", "Authorization", ROOT)
                        .status())
                .isEqualTo(204);
        assertThat(groups("ada", 0, "staff")).isEqualTo("[\"staff\"]");
        String nothing = Base64.getEncoder().encodeToString("ada:none 0".getBytes(StandardCharsets.UTF_8));
        assertThat(metroon.send("GET", "/v1/users", "Authorization", "Basic " + nothing)
                        .status())
                .isEqualTo(401);
        assertThat(metroon.sendJson("PATCH", "/v1/users/root", "{\"password\":null}", "Authorization", ROOT)
                        .status())
                .isEqualTo(400);
    }
}
