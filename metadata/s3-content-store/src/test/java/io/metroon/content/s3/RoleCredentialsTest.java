package io.metroon.content.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.metroon.content.ObjectStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One mock on loopback is the bucket and all three sources of credentials. The SDK prefers these properties to its variables. */
@Tag("full")
@Isolated
class RoleCredentialsTest {
    private final Queue<String> asked = new ConcurrentLinkedQueue<>();
    private final Properties before = (Properties) System.getProperties().clone();
    private HttpServer mock;
    private String url;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        mock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        mock.createContext("/", exchange -> {
            try (exchange) {
                byte[] body = answer(exchange).getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        mock.start();
        url = "http://127.0.0.1:" + mock.getAddress().getPort();
        Map.of(
                        "aws.ec2MetadataServiceEndpoint",
                        url,
                        "aws.disableEc2Metadata",
                        "false",
                        "aws.containerServiceEndpoint",
                        url,
                        "aws.containerCredentialsPath",
                        "/container",
                        "aws.endpointUrlSts",
                        url,
                        "aws.region",
                        "us-east-1",
                        "aws.roleArn",
                        "arn:aws:iam::123456789012:role/node",
                        "aws.webIdentityTokenFile",
                        Files.writeString(directory.resolve("token"), "signed-by-kubernetes")
                                .toString())
                .forEach(System::setProperty);
    }

    @AfterEach
    void stop() {
        System.setProperties(before);
        mock.stop(0);
    }

    private String answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        if (path.startsWith("/files/")) {
            return exchange.getRequestHeaders().getFirst("Authorization")
                    + exchange.getRequestHeaders().getFirst("X-Amz-Security-Token");
        }
        asked.add(path);
        String end = Instant.now()
                .plus(6, ChronoUnit.HOURS)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString();
        if (body.contains("WebIdentityToken=signed-by-kubernetes")) {
            return "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>web-identity</AccessKeyId>"
                    + "<SecretAccessKey>s</SecretAccessKey><SessionToken>session</SessionToken><Expiration>" + end
                    + "</Expiration></Credentials><AssumedRoleUser><Arn>arn:aws:sts::123456789012:assumed-role/node/1</Arn>"
                    + "</AssumedRoleUser></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>";
        }
        String last = path.substring(path.lastIndexOf('/') + 1);
        return last.equals("container") || last.equals("instance")
                ? "{\"AccessKeyId\":\"" + last + "\",\"SecretAccessKey\":\"s\",\"Token\":\"session\",\"Expiration\":\""
                        + end + "\"}"
                : "instance";
    }

    @ParameterizedTest
    @ValueSource(strings = {"web-identity", "container", "instance"})
    void requests_areSignedForTheNamedRole_whichIsAskedOnce(String role) throws IOException {
        try (ObjectStore store = ObjectStore.open("s3://files?endpoint=" + url + "&role=" + role)) {
            for (int request = 0; request < 2; request++) {
                assertThat(store.get("echo", 999).orElseThrow())
                        .asString()
                        .contains("Credential=" + role + "/")
                        .endsWith("session");
            }
        }
        assertThat(asked).doesNotHaveDuplicates();
    }

    @Test
    void withoutTheSetting_noRoleIsAsked() {
        try (ObjectStore store = ObjectStore.open("s3://files?endpoint=" + url)) {
            assertThat(store.get("echo", 999))
                    .as("with the keys of the environment")
                    .isPresent();
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("no credentials for S3");
        }
        assertThat(asked).isEmpty();
    }
}
