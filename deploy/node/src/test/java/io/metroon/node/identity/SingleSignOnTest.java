package io.metroon.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.Answer;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.node.config.IdentitySettings;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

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
        IdentitySettings settings =
                new IdentitySettings(provider.issuer(), "metroon", null, null, null, "groups", addUsers, null, null);
        GatewayConfig usual = GatewayConfig.loopback("0.1.0-test", 0);
        GatewayConfig.Access access = new GatewayConfig.Access(
                null, false, Set.of(), new OpenIdProvider(vertx, settings, System::nanoTime), tls -> Optional.empty());
        RunningGateway gateway = new RunningGateway(
                vertx, new GatewayConfig(usual.version(), usual.host(), 0, 1, usual.bounds(), usual.origins(), access));
        gateway.service.raiseLevel();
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
