package io.metroon.fuse.delegation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.metroon.client.MetroonClient;
import io.metroon.client.Operation;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.RefusedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class BatchSenderTest {
    private static final String REPLAYED = "replayed ";
    private static final String PROXY = "404 page not found";
    private static final String TOO_LARGE = "413 Request Entity Too Large";
    private static final Map<String, Integer> STATUS = Map.of(
            "EPROTO",
            408,
            TOO_LARGE,
            413,
            "ETIMEDOUT",
            504,
            "ENOSPC",
            507,
            "EDQUOT",
            507,
            "EFENCED",
            410,
            "EKEYEXPIRED",
            410,
            PROXY,
            404);

    @Test
    void aBatchThatMayBeStored_keepsItsKeyWhileTheDiskIsLow() throws IOException {
        List<String> keys = keysOfAttempts("ETIMEDOUT", "ENOSPC", "ENOSPC", "ENOSPC", "EFENCED");

        assertThat(keys).hasSize(5).containsOnly(keys.get(0));
    }

    @Test
    void aProxyWithoutARoute_onlyDelaysABatch() throws IOException {
        List<String> keys = keysOfAttempts("ETIMEDOUT", PROXY, PROXY, PROXY, "EFENCED");

        assertThat(keys).hasSize(5).containsOnly(keys.get(0));
    }

    /** A node gives up on a body that stalls, as during a suspend. */
    @ParameterizedTest
    @ValueSource(strings = {"EPROTO", TOO_LARGE})
    void aRefusalBeforeTheNamespace_onlyDelaysABatch(String error) throws IOException {
        assertThat(keysOfAttempts(error, "EFENCED")).hasSize(2);
    }

    @Test
    void aBatchThatAQuotaHasRefused_getsANewKey() throws IOException {
        List<String> keys = keysOfAttempts("ETIMEDOUT", "EDQUOT", "EFENCED");

        assertThat(keys.get(2)).isNotEqualTo(keys.get(1));
    }

    @Test
    void aBatchWhoseStoredAnswerIsNoSpace_getsANewKey() throws IOException {
        List<String> keys = keysOfAttempts("ETIMEDOUT", "ENOSPC", "ENOSPC", REPLAYED + "ENOSPC", "EFENCED");

        assertThat(keys.subList(0, 4)).containsOnly(keys.get(0));
        assertThat(keys.get(4)).isNotEqualTo(keys.get(0));
    }

    /** A day later the key would be free, and the batch would be executed again. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aBatchWhoseAnswerIsGone_isNotSentAgain(int operations) throws IOException {
        List<String> keys =
                keysOfAttempts(operations, OutcomeUnknownException.class, "EKEYEXPIRED", "EKEYEXPIRED", "EFENCED");

        assertThat(keys).hasSize(1);
    }

    private static List<String> keysOfAttempts(String... errors) throws IOException {
        return keysOfAttempts(2, RefusedException.class, errors);
    }

    /** Sends a batch to a node that answers with these errors, until it ends with this exception. */
    private static List<String> keysOfAttempts(int operations, Class<?> end, String... errors) throws IOException {
        List<String> keys = new CopyOnWriteArrayList<>();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/v1", exchange -> {
            try (exchange) {
                String error = errors[keys.size()];
                if (error.startsWith(REPLAYED)) {
                    error = error.substring(REPLAYED.length());
                    exchange.getResponseHeaders().add("Idempotency-Replayed", "true");
                }
                boolean ofProxy = error.equals(PROXY) || error.equals(TOO_LARGE);
                if (!ofProxy) {
                    exchange.getResponseHeaders().add("Metroon-Revision", "5");
                }
                keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
                byte[] body =
                        (ofProxy ? error : "{\"code\":\"%s\",\"detail\":\"no\"}".formatted(error)).getBytes(UTF_8);
                exchange.getResponseHeaders().add("Content-Type", "application/problem+json");
                exchange.sendResponseHeaders(STATUS.getOrDefault(error, 500), body.length);
                exchange.getResponseBody().write(body);
            }
        });
        node.start();
        try (MetroonClient client = MetroonClient.builder()
                .endpoints("http://127.0.0.1:" + node.getAddress().getPort())
                .discovery(false)
                .build()) {
            List<Operation> batch = List.of(new Operation.Delete("/a"), new Operation.Delete("/b"));
            BatchSender sender = new BatchSender(client, delay -> {
                if (delay instanceof RefusedException refused) {
                    assertThat(refused.code()).isIn("ENOSPC", "EDQUOT", "EKEYEXPIRED", "HTTP413");
                }
            });
            assertThatThrownBy(() -> sender.applyAsLong(batch.subList(0, operations)))
                    .isInstanceOf(end);
        } finally {
            node.stop(0);
        }
        return keys;
    }
}
