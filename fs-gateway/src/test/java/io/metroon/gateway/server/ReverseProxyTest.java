package io.metroon.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.metroon.gateway.Answer;
import io.metroon.gateway.RawConnection;
import io.metroon.gateway.RunningGateway;
import io.metroon.gateway.http.Bounds;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Responses to clients behind a reverse proxy that terminates TLS. */
@ExtendWith(VertxExtension.class)
final class ReverseProxyTest {
    private static RunningGateway open;
    private static RunningGateway named;
    private static RunningGateway wary;

    @BeforeAll
    static void start(Vertx vertx) {
        List<URI> publicUrls = List.of(URI.create("https://files.example"), URI.create("https://inside.example:8443"));
        open = gateway(vertx, GatewayConfig.Origins.DEFAULT);
        named = gateway(vertx, new GatewayConfig.Origins(publicUrls, List.of("127.0.0.0/8"), Set.of()));
        wary = gateway(vertx, new GatewayConfig.Origins(List.of(), List.of("192.0.2.1"), Set.of()));
    }

    private static RunningGateway gateway(Vertx vertx, GatewayConfig.Origins origins) {
        return new RunningGateway(vertx, new GatewayConfig("0.1.0-test", "127.0.0.1", 0, 1, Bounds.DEFAULT, origins));
    }

    @AfterAll
    static void stop() {
        open.close();
        named.close();
        wary.close();
    }

    private static String redirect(RunningGateway metroon, String... fields) {
        try (RawConnection raw = metroon.connect()) {
            List<String> lines = new ArrayList<>(List.of(fields));
            if (lines.stream().noneMatch(line -> line.startsWith("Host:"))) {
                lines.add("Host: localhost");
            }
            raw.say("PUT /webhdfs/v1/f?op=CREATE HTTP/1.1\n" + String.join("\n", lines) + "\nContent-Length: 0\n\n");
            Answer answer = raw.hear();
            return answer.status() == 307
                    ? answer.header("location").split("/webhdfs", -1)[0]
                    : Integer.toString(answer.status());
        }
    }

    @Test
    void aRedirect_usesTheUrlThatTheTrustedProxyReports() {
        assertThat(redirect(open)).isEqualTo("http://localhost");
        assertThat(redirect(open, "X-Forwarded-Proto: https")).isEqualTo("https://localhost");
        assertThat(redirect(open, "X-Forwarded-Proto: https", "X-Forwarded-Host: a.example", "X-Forwarded-Port: 8443"))
                .isEqualTo("https://a.example:8443");
        assertThat(redirect(open, "Forwarded: for=192.0.2.9;proto=https;host=\"a.example:81\""))
                .isEqualTo("https://a.example:81");
    }

    @Test
    void forwardedHeaders_ofOthers_areIgnored() {
        assertThat(redirect(wary, "X-Forwarded-Proto: https", "X-Forwarded-Host: a.example"))
                .isEqualTo("http://localhost");
        // The client made up the first element; the trusted proxy wrote the second.
        assertThat(redirect(open, "Forwarded: for=10.0.0.1;host=evil.example, for=192.0.2.9;host=a.example"))
                .isEqualTo("http://a.example");
    }

    @Test
    void withAPublicUrl_theProxyNeedsNoConfiguration() {
        assertThat(redirect(named, "Host: upstream")).isEqualTo("https://files.example");
        assertThat(redirect(named, "Host: 127.0.0.1:8420")).isEqualTo("https://files.example");
        assertThat(redirect(named, "Host: inside.example:8443")).isEqualTo("https://inside.example:8443");
        assertThat(redirect(named, "X-Forwarded-Host: elsewhere.example")).isEqualTo("https://files.example");
        assertThat(redirect(named, "Host: elsewhere.example")).isEqualTo("421");
        assertThat(redirect(open, "Host: upstream")).isEqualTo("421");
    }

    @Test
    void aDestination_mayUseAnyNameOfTheGateway() {
        String[] destinations = {
            "https://files.example/dav/b",
            "https://inside.example:8443/dav/c",
            "http://127.0.0.1:" + named.port + "/dav/d"
        };
        String from = "/dav/a";
        assertThat(named.send("MKCOL", from).status()).isEqualTo(201);
        for (String destination : destinations) {
            assertThat(named.send("MOVE", from, "Destination", destination).status())
                    .as(destination)
                    .isEqualTo(201);
            from = URI.create(destination).getPath();
        }
        assertThat(named.send("MOVE", from, "Destination", "https://elsewhere.example/dav/e")
                        .status())
                .isEqualTo(502);
        // The proxy has another port than the public URL.
        assertThat(named.send(
                                "MOVE",
                                from,
                                "Destination",
                                "https://files.example:8444/dav/e",
                                "X-Forwarded-Host",
                                "files.example:8444")
                        .status())
                .isEqualTo(201);
    }

    @ParameterizedTest
    @CsvSource({
        "https://files.example/path, no path",
        "files.example, http:// or https://",
        "https://user@files.example, http:// or https://"
    })
    void anInvalidPublicUrl_isRefusedByName(String url, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new GatewayConfig.Origins(List.of(URI.create(url)), List.of(), Set.of()))
                .withMessageContaining(url)
                .withMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"proxy.example", "10.0.0.0/33", "10.0.0.0/", "10.0.0"})
    void anInvalidTrustedProxy_isRefusedByName(String proxy) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new GatewayConfig.Origins(List.of(), List.of(proxy), Set.of()))
                .withMessageContaining(proxy);
    }
}
