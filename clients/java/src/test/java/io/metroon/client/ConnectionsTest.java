package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionsTest {
    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** The kernel accepts connections for a frozen process. */
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void afterATimeout_theNextAddressOfTheHostIsTriedFirst(String scheme) throws IOException {
        List<InetAddress> addresses = List.of(
                InetAddress.getByName("127.0.0.2"),
                InetAddress.getByName("127.0.0.3"),
                InetAddress.getByName("127.0.0.4"));
        try (ServerSocket frozen = new ServerSocket(0, 16, addresses.get(0));
                ServerSocket second = new ServerSocket(frozen.getLocalPort(), 16, addresses.get(1));
                ServerSocket third = new ServerSocket(frozen.getLocalPort(), 16, addresses.get(2))) {
            URI endpoint = URI.create(scheme + "://nodes.invalid:" + frozen.getLocalPort());
            Connections connections = new Connections(endpoint, 1, Tls.USUAL, (host, timeout) -> addresses, timer);

            for (ServerSocket next : List.of(frozen, second, third)) {
                RoundTrip trip = new RoundTrip(
                        connections, HttpCall.get("/", Map.of()), Duration.ofMillis(200), CallingThread::serve);
                assertThat(trip.start()).failsWithin(Duration.ofMinutes(1));
                next.setSoTimeout(10_000);
                try (Socket accepted = next.accept()) {
                    assertThat(accepted.getInputStream().read()).isPositive();
                }
            }

            frozen.setSoTimeout(1);
            assertThatThrownBy(frozen::accept).as("a second attempt there").isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void theCheckOfASilentRequest_goesToItsAddress_notToTheFirstOfTheHost() throws IOException {
        List<InetAddress> addresses = List.of(InetAddress.getByName("127.0.0.2"), InetAddress.getByName("127.0.0.3"));
        try (ServerSocket healthy = new ServerSocket(0, 16, addresses.get(0));
                ServerSocket frozen = new ServerSocket(healthy.getLocalPort(), 16, addresses.get(1))) {
            URI endpoint = URI.create("http://nodes.invalid:" + healthy.getLocalPort());
            RoundTrip request = impatientTrip(endpoint, addresses.subList(1, 2));
            assertThat(request.start()).failsWithin(Duration.ofMinutes(1));

            assertThat(impatientTrip(endpoint, addresses).toAddressOf(request).start())
                    .failsWithin(Duration.ofMinutes(1));

            frozen.setSoTimeout(10_000);
            frozen.accept().close();
            frozen.accept().close();
            healthy.setSoTimeout(1);
            assertThatThrownBy(healthy::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    private RoundTrip impatientTrip(URI endpoint, List<InetAddress> addresses) {
        Connections connections = new Connections(endpoint, 1, Tls.USUAL, (host, timeout) -> addresses, timer);
        return new RoundTrip(connections, HttpCall.get("/", Map.of()), Duration.ofMillis(200), CallingThread::serve);
    }

    @Test
    void aConnectionThatIsAlwaysBusy_isGivenUpAtTheEndOfItsLife_soThatItsHostIsLookedUpAgain() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback)) {
            URI endpoint = URI.create("http://localhost:" + server.getLocalPort());
            Connections connections =
                    new Connections(endpoint, 1, Tls.USUAL, (host, timeout) -> List.of(loopback), timer);
            Connection connection = connections.open(Duration.ofMinutes(1));
            long end = connection.openedNanos + Connections.LIFE.toNanos();

            connections.release(connection);
            assertThat(connections.reuse(end - 1)).isSameAs(connection);
            connections.release(connection);
            assertThat(connections.reuse(end)).isNull();
        }
    }
}
