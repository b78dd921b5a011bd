package io.metroon.node;

import com.sun.management.UnixOperatingSystemMXBean;
import io.metroon.gateway.server.SpareConnections;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.runtime.SleepingEventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import io.vertx.core.transport.Transport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the connections of one listening socket when it accepts them: a node that runs out of file descriptors has to stop,
 * and Vert.x reports a connection only after its first byte. One address can have half of them, so that it doesn't lock others out.
 * Beyond these limits, a port for clients has a few {@link SpareConnections}.
 * The port for nodes also accepts only some new connections a second from one address: the handshake of TLS takes time on the event loop
 * that sends the node's heartbeats.
 *
 * <p>Confined to the event loop that accepts.
 */
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimit.class);

    /** Vert.x looks for blocked threads only to log them, by default every second. */
    private static final long BLOCKED_CHECK_MILLIS = 5_000;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int HOSTS_MILLIS = 5_000;
    /** Several nodes at one address, as on one machine, don't need more when they start. */
    private static final int OF_NODES_A_SECOND_MAX = 100;

    private static final int SPARE_MAX = 64;

    /** There is one spare connection for so many others, so that they too fit into the file descriptors. */
    private static final int OPEN_TO_SPARE = 16;

    private static final Quota CLIENTS = new Quota(2);
    private static final Quota MEMBERS = new Quota(8);

    /** Connections of one kind to all nodes of this process, which may use up a fraction of its file descriptors. */
    private static final class Quota {
        private final int divisor;
        private final AtomicInteger open = new AtomicInteger();

        Quota(int divisor) {
            this.divisor = divisor;
        }

        // The process's limit may change while it runs: prlimit does that.
        long most() {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? unix.getMaxFileDescriptorCount() / divisor
                    : Long.MAX_VALUE;
        }
    }

    private final NodeConfig config;
    private final Map<InetAddress, Integer> openByAddress = new HashMap<>();
    private final Map<InetAddress, Integer> newByAddress = new HashMap<>();
    /** The address of each spare connection. */
    private final List<InetAddress> spares = new ArrayList<>();

    private final PendingHeads heads = new PendingHeads(Runtime.getRuntime().maxMemory() / 16);
    private long newSinceNanos;
    private int open;
    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;

    private ConnectionLimit(NodeConfig config) {
        this.config = config;
    }

    /** A Vert.x whose listening sockets are bounded as this configuration says. */
    static Vertx vertx(NodeConfig config) {
        // Members may move: names are resolved with each connection, also those of /etc/hosts.
        List<String> domains = searchDomains(Path.of("/etc/resolv.conf"));
        AddressResolverOptions names = new AddressResolverOptions()
                .setSearchDomains(domains.isEmpty() ? null : domains)
                .setHostsRefreshPeriod(HOSTS_MILLIS)
                .setHostsRefreshPeriodUnit(TimeUnit.MILLISECONDS);
        // Vert.x would make a temporary directory for its cache, which a killed node leaves behind.
        FileSystemOptions noCache =
                new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false);
        return Vertx.builder()
                .with(new VertxOptions()
                        .setFileSystemOptions(noCache)
                        .setAddressResolverOptions(names)
                        .setBlockedThreadCheckInterval(BLOCKED_CHECK_MILLIS))
                .withTransport(transport(config))
                .build();
    }

    /** The search domains of this machine. Unless it is given them, Vert.x ignores the option {@code ndots}. */
    static List<String> searchDomains(Path resolvConf) {
        try {
            return Files.readAllLines(resolvConf, StandardCharsets.ISO_8859_1).stream()
                    .map(line -> List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+", -1)))
                    .filter(words ->
                            words.get(0).equals("search") || words.get(0).equals("domain"))
                    .reduce((earlier, last) -> last)
                    .map(words -> words.stream()
                            .skip(1)
                            .filter(domain -> !domain.equals("."))
                            .toList())
                    .orElse(List.of());
        } catch (IOException none) {
            return List.of();
        }
    }

    private static Transport transport(NodeConfig config) {
        NioTransport bounded = new NioTransport() {
            @Override
            public void configure(TcpConfig options, boolean domainSocket, ServerBootstrap server) {
                super.configure(options, domainSocket, server);
                server.handler(new ConnectionLimit(config));
            }

            @Override
            public EventLoopGroup eventLoopGroup(int type, int threads, ThreadFactory threadFactory, int ioRatio) {
                return new SleepingEventLoops(threads, threadFactory, ioHandlerFactory());
            }
        };
        return new Transport() {
            @Override
            public String name() {
                return Transport.NIO.name();
            }

            @Override
            public boolean available() {
                return true;
            }

            @Override
            public Throwable unavailabilityCause() {
                throw new IllegalStateException("NIO is always available");
            }

            @Override
            public io.vertx.core.spi.transport.Transport implementation() {
                return bounded;
            }
        };
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel connection = (Channel) message;
        Quota quota = quota(context.channel());
        long most = quota.most();
        long openMax = quota == CLIENTS ? Math.min(most, config.http().connectionBound()) : most;
        InetAddress address = ((InetSocketAddress) connection.remoteAddress()).getAddress();
        int ofAddress = openByAddress.getOrDefault(address, 0);
        boolean tooFast = quota == MEMBERS && countNew(address) > OF_NODES_A_SECOND_MAX;
        if (tooFast || open >= openMax || quota.open.get() >= most || ofAddress >= (openMax + 1) / 2) {
            warn(address, ofAddress);
            if (quota == CLIENTS && hasSpareFor(address, openMax)) {
                acceptAsSpare(context, connection, address);
            } else {
                connection.unsafe().closeForcibly();
            }
            return;
        }
        open++;
        openByAddress.put(address, ofAddress + 1);
        quota.open.incrementAndGet();
        connection.closeFuture().addListener(closed -> {
            quota.open.decrementAndGet();
            context.executor().execute(() -> {
                open--;
                openByAddress.computeIfPresent(address, (same, count) -> count == 1 ? null : count - 1);
            });
        });
        if (quota == CLIENTS) {
            heads.watch(connection);
        }
        context.fireChannelRead(message);
    }

    private boolean hasSpareFor(InetAddress address, long openMax) {
        int most = Math.clamp(openMax / OPEN_TO_SPARE, 2, SPARE_MAX);
        return spares.size() < most && Collections.frequency(spares, address) < most / 2;
    }

    private void acceptAsSpare(ChannelHandlerContext context, Channel connection, InetAddress address) {
        spares.add(address);
        SpareConnections.add(connection, context.executor());
        connection.closeFuture().addListener(closed -> context.executor().execute(() -> spares.remove(address)));
        heads.watch(connection);
        context.fireChannelRead(connection);
    }

    /** How many connections came from an address within the current second. */
    private int countNew(InetAddress address) {
        long now = System.nanoTime();
        if (now - newSinceNanos >= TimeUnit.SECONDS.toNanos(1)) {
            newSinceNanos = now;
            newByAddress.clear();
        }
        return newByAddress.merge(address, 1, Integer::sum);
    }

    private Quota quota(Channel server) {
        return server.localAddress() instanceof InetSocketAddress address
                        && address.getPort() == config.own().peer().port()
                ? MEMBERS
                : CLIENTS;
    }

    private void warn(InetAddress address, int ofAddress) {
        if (System.nanoTime() - warnedNanos >= WARNING_INTERVAL_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "{} connections are open, {} of them from {}, and a new one from there is beyond the limit. If clients need more, raise"
                            + " http.connectionsMax, or the process's limit of open files if that is reached first. One address"
                            + " can have half of them",
                    open,
                    ofAddress,
                    address.getHostAddress());
        }
    }
}
