package io.metroon.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The connections to one endpoint, and the requests that wait for one. A request needs a turn to use or open a connection. Thread-safe. */
final class Connections {
    /** A node that is up accepts connections faster than this. */
    static final int CONNECT_MILLIS_MAX = 1_000;

    /** A caller doesn't notice an interrupt for so long. */
    private static final Duration AT_ONCE = Duration.ofMillis(50);

    static final int WAITING_MAX = 10_000;

    /** Connections are closed after one to two times this without use, before a node or a firewall forgets them. */
    private static final Duration IDLE = Duration.ofSeconds(20);

    /** A connection to a name is used for so long. The next one looks the host up again, which may have moved while its old address still answers. */
    static final Duration LIFE = Duration.ofSeconds(30);

    final URI endpoint;

    private final boolean leadsToName;
    private final int turnsMax;
    private final Tls tls;
    private final Names names;
    private final ScheduledExecutorService timer;
    private final Set<Connection> open = new HashSet<>();

    /** The one that was used last comes first. */
    private final Deque<Idle> idle = new ArrayDeque<>();

    /** Oldest first, each with its timeout. */
    private final Map<Waiter, Future<?>> waiting = new LinkedHashMap<>();

    private int turns;
    private @Nullable Future<?> sweep;
    private boolean closed;
    /** The address that has timed out last. A frozen node still accepts connections, so the next ones begin behind it. */
    private volatile @Nullable InetAddress silent;

    private record Idle(Connection connection, long sinceNanos) {}

    /** Looks up hosts, and may block. */
    interface Names {
        List<InetAddress> resolve(String host, Duration timeout) throws IOException;
    }

    /** A request that needs a turn. One of its methods is called, once. */
    interface Waiter {
        /** Call {@link #release} afterwards. */
        void begin();

        void refuse(String reason);
    }

    Connections(URI endpoint, int turnsMax, Tls tls, Names names, ScheduledExecutorService timer) {
        this.endpoint = endpoint;
        leadsToName = !isAddress(endpoint.getHost());
        this.turnsMax = turnsMax;
        this.tls = tls;
        this.names = names;
        this.timer = timer;
    }

    static int port(URI endpoint) {
        if (endpoint.getPort() >= 0) {
            return endpoint.getPort();
        }
        return hasTls(endpoint) ? 443 : 80;
    }

    static boolean hasTls(URI endpoint) {
        return "https".equals(endpoint.getScheme());
    }

    static boolean isAddress(String host) {
        return host.startsWith("[") || host.chars().allMatch(c -> c == '.' || Character.isDigit(c));
    }

    /** Gives a request its turn, now or within the timeout. */
    void enter(Waiter waiter, Duration timeout) {
        boolean free;
        boolean waits;
        synchronized (this) {
            free = turns < turnsMax;
            turns += free ? 1 : 0;
            waits = !free && waiting.size() < WAITING_MAX;
            if (waits) {
                waiting.put(waiter, timer.schedule(() -> expire(waiter), timeout.toNanos(), TimeUnit.NANOSECONDS));
            }
        }
        if (free) {
            waiter.begin();
        } else if (!waits) {
            waiter.refuse(WAITING_MAX + " requests are already waiting for a connection");
        }
    }

    private void expire(Waiter waiter) {
        if (withdraw(waiter)) {
            waiter.refuse("no connection became free in time");
        }
    }

    private synchronized boolean withdraw(Waiter waiter) {
        Future<?> timeout = waiting.remove(waiter);
        if (timeout != null) {
            timeout.cancel(false);
        }
        return timeout != null;
    }

    /** An idle connection; null if there is none. One that the node has closed would fail a request as if it might have been executed. */
    @Nullable Connection reuse(long nowNanos) {
        for (Idle next = poll(); next != null; next = poll()) {
            boolean tooOld = leadsToName && nowNanos - next.connection.openedNanos >= LIFE.toNanos();
            if (!tooOld && next.connection.isQuiet()) {
                return next.connection;
            }
            discard(next.connection);
        }
        return null;
    }

    private synchronized @Nullable Idle poll() {
        return idle.poll();
    }

    /** Connects to the first address of the host that answers. Blocks, and ignores interrupts. */
    Connection open(Duration timeout) throws IOException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        IOException first = null;
        List<InetAddress> addresses = new ArrayList<>(names.resolve(endpoint.getHost(), timeout));
        Collections.rotate(addresses, -1 - addresses.indexOf(silent));
        for (InetAddress address : addresses) {
            try {
                return open(address, deadlineNanos);
            } catch (IOException failed) {
                first = first == null ? failed : first;
                if (failed instanceof SocketTimeoutException) {
                    silent = address;
                }
                if (System.nanoTime() - deadlineNanos >= 0) {
                    break;
                }
            }
        }
        throw first == null ? new UnknownHostException(endpoint.getHost()) : first;
    }

    /** Connects to one address of the host. */
    Connection open(InetAddress address, Duration timeout) throws IOException {
        return open(address, System.nanoTime() + timeout.toNanos());
    }

    /**
     * Connects if that takes only a moment, so that a caller needs no second thread for it. Null if it takes a lookup, a handshake or more time.
     */
    @Nullable Connection openAtOnce() throws IOException {
        if (hasTls(endpoint) || leadsToName) {
            return null;
        }
        try {
            return open(AT_ONCE);
        } catch (SocketTimeoutException distant) {
            return null;
        }
    }

    private Connection open(InetAddress address, long deadlineNanos) throws IOException {
        Connection connection = new Connection(new InetSocketAddress(address, port(endpoint)));
        try {
            add(connection);
            long now = System.nanoTime();
            connection.connect(now + Math.min(deadlineNanos - now, TimeUnit.MILLISECONDS.toNanos(CONNECT_MILLIS_MAX)));
            if (hasTls(endpoint)) {
                connection.secure(tls.engine(endpoint.getHost(), port(endpoint)), deadlineNanos);
            }
            return connection;
        } catch (IOException | RuntimeException failed) {
            discard(connection);
            throw failed;
        }
    }

    private synchronized void add(Connection connection) throws ClosedChannelException {
        if (closed) {
            throw new ClosedChannelException();
        }
        open.add(connection);
    }

    synchronized void discard(Connection connection) {
        open.remove(connection);
        connection.close();
    }

    /** After a timeout of a request, with its connection if it had one. */
    void timedOut(@Nullable Connection connection) {
        if (connection != null) {
            silent = connection.address.getAddress();
        }
        // If the node has moved or vanished, each of them would cost another timeout.
        discardIdle(Duration.ZERO);
    }

    /** Closes the connections that have been idle for so long. */
    synchronized void discardIdle(Duration atLeast) {
        long now = System.nanoTime();
        while (!idle.isEmpty() && now - idle.getLast().sinceNanos >= atLeast.toNanos()) {
            discard(idle.removeLast().connection);
        }
    }

    /** Ends a turn, and keeps its connection, if it has one, for the next. */
    void release(@Nullable Connection connection) {
        Waiter next = null;
        synchronized (this) {
            if (connection != null && !closed) {
                idle.push(new Idle(connection, System.nanoTime()));
                sweepLater();
            }
            if (waiting.isEmpty()) {
                turns--;
            } else {
                next = waiting.keySet().iterator().next();
                withdraw(next);
            }
        }
        if (next != null) {
            next.begin();
        }
    }

    private void sweepLater() {
        if (sweep == null && !idle.isEmpty()) {
            sweep = timer.schedule(this::sweep, IDLE.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void sweep() {
        sweep = null;
        discardIdle(IDLE);
        sweepLater();
    }

    /** Fails all requests, also those to come. */
    void close() {
        List<Waiter> refused;
        synchronized (this) {
            closed = true;
            open.forEach(Connection::close);
            open.clear();
            idle.clear();
            refused = List.copyOf(waiting.keySet());
            refused.forEach(this::withdraw);
            if (sweep != null) {
                sweep.cancel(false);
            }
        }
        refused.forEach(waiter -> waiter.refuse("the client is closed"));
    }
}
