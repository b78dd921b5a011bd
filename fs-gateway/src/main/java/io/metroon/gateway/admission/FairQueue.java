package io.metroon.gateway.admission;

import io.metroon.gateway.http.HttpErrors;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Queues requests by client, so that a client with many doesn't delay the others. Thread-safe.
 *
 * <p>While several clients use the node, each has a limited number of requests served at a time, and its further requests wait here in
 * order. A client alone has no limit.
 *
 * <p>When a request ends, the next one starts a millisecond later, after the event loop has read from all connections again. Otherwise a
 * client could keep the loop busy with requests that are answered at once. A client alone needs no such timer.
 *
 * <p>A few requests at a time can still keep a node fully busy. So a client with a long queue, a <em>flood</em>, is <em>throttled</em>
 * while an <em>interactive</em> client, one without such a queue, is active: it has one request served at a time, with a pause after each.
 * Work that its client marks as <em>background</em>, such as an import, is throttled in the same way, also for the other requests of the
 * same client. So are the pages of a <em>search</em>, with shorter pauses, since somebody waits for them. <em>High-priority</em> requests, such as
 * the renewal of a lease, have a queue of their own, so that they don't wait behind a flood of the same user.
 */
public final class FairQueue {
    /** How long a client counts after a request. */
    private static final long SHARED_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** A request that takes longer probably waits for its client or a quorum, and no longer counts. */
    private static final long COUNTED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Anonymous requests that wait under one name. Others are limited by their permits, which these may lack. */
    private static final int ANONYMOUS_WAITING_MAX = 256;

    /** A client floods if this many of its requests wait for each one that may be served. */
    private static final int FLOOD_FACTOR = 8;
    /** As many requests as one Java client has in flight are never a flood. */
    private static final int FLOOD_MIN = 64;
    /** How long floods are throttled after the request of another client. */
    private static final long THROTTLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The same for background work. It is short, so that a status poll slows an import only a little. */
    private static final long BACKGROUND_THROTTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Begins the name under which a client's background work waits. No user and no address has a slash. */
    private static final String BACKGROUND = "background/";

    private static final String SEARCH = BACKGROUND + "search/";
    private static final String HIGH_PRIORITY = "priority/";
    /** The pause after a request of a flood, as a multiple of the time that it took. */
    private static final int PAUSE_FACTOR = 3;
    /** The same for background work: with a twentieth of the time, it leaves the 99th percentile of others within twice the usual. */
    private static final int BACKGROUND_PAUSE_FACTOR = 19;

    /** The same for a search, which holds one of the query threads and no part of the log. */
    private static final int SEARCH_PAUSE_FACTOR = 2;
    /** A request that took longer probably waited for a disk or the network, and delayed nobody. */
    private static final long BACKGROUND_PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    /** The same after a large request, if another client came meanwhile and probably waited for it. So about 1 % of their requests do. */
    private static final int PENALTY_FACTOR = 100;

    /** So that a flood still advances when the node is slow. */
    private static final long PENALTY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(800);

    private final int servedMax;
    private final LongSupplier clockNanos;
    private final Map<String, Client> clients = new HashMap<>();
    private final Set<Client> due = new HashSet<>();
    private String newest = "";
    private long sharedNanos;
    private boolean shared;
    /** The last client that sent a request and didn't flood. */
    private String interactive = "";

    private long interactiveNanos;
    private boolean ticking;
    private int waiting;

    /** The requests of one client. */
    private static final class Client {
        final String name;

        /** The client whose other requests don't throttle these. */
        final String owner;

        /** Oldest first; some may have ended. */
        final Queue<Ticket> served = new ArrayDeque<>();

        final Set<Ticket> waiting = new LinkedHashSet<>();
        int counted;
        int ended;
        long endedNanos;
        long pauseNanos;

        Client(String name) {
            this.name = name;
            owner = name.startsWith(HIGH_PRIORITY) ? name.substring(HIGH_PRIORITY.length()) : name;
        }

        boolean isBackground() {
            return name.startsWith(BACKGROUND);
        }
    }

    /** The state of a request. */
    private enum State {
        NEW,
        WAITING,
        COUNTED,
        OVER
    }

    /**
     * A queue for all clients.
     *
     * @param servedMax requests of one client that are served at a time while others use the node
     */
    public FairQueue(int servedMax) {
        this(servedMax, System::nanoTime);
    }

    FairQueue(int servedMax, LongSupplier clockNanos) {
        this.servedMax = servedMax;
        this.clockNanos = clockNanos;
    }

    /**
     * The ticket of a request, not enqueued yet. Call it on the request's event loop.
     *
     * @param large whether it may bring many operations
     */
    public Ticket ticket(boolean large) {
        return new Ticket(Vertx.currentContext(), large);
    }

    /** How many requests wait. */
    public synchronized int waiting() {
        return waiting;
    }

    /** One request in the queue. Call {@link #end} in any case. */
    public final class Ticket {
        private final Context context;
        private final boolean large;
        private final Promise<Void> granted = Promise.promise();
        private @Nullable Client client;
        private State state = State.NEW;
        private long beganNanos;
        private boolean beganAlone;

        private Ticket(Context context, boolean large) {
            this.large = large;
            this.context = context;
        }

        /** Whether it was enqueued, or has ended. */
        public boolean isEnqueued() {
            return state != State.NEW;
        }

        /**
         * Waits until a user's request may be served. Completed already if there is no need to wait; otherwise completes on the
         * request's event loop, and fails if the ticket ends before.
         *
         * @param name of the user, or the address of a client without one
         */
        public Future<Void> enqueue(String name) {
            synchronized (FairQueue.this) {
                return enter(name, arrive(name, floods(name)));
            }
        }

        /** The same for background work, for which nobody is throttled. */
        public Future<Void> enqueueBackground(String name) {
            synchronized (FairQueue.this) {
                return enter(BACKGROUND + name, true);
            }
        }

        /** The same for a high-priority request. */
        public Future<Void> enqueueHighPriority(String name) {
            synchronized (FairQueue.this) {
                return enter(HIGH_PRIORITY + name, arrive(name, floods(HIGH_PRIORITY + name) || floods(name)));
            }
        }

        /** The same for a page of a search. */
        public Future<Void> enqueueSearch(String name) {
            synchronized (FairQueue.this) {
                return enter(SEARCH + name, true);
            }
        }

        /**
         * The same for a request without a user, such as a refused one. These always have the limit. Fails if too many wait.
         *
         * @param name begins with a slash, as no user and no address does
         */
        public Future<Void> enqueueAnonymous(String name) {
            synchronized (FairQueue.this) {
                return enter(name, true);
            }
        }

        private Future<Void> enter(String name, boolean limited) {
            if (state == State.OVER) {
                return Future.failedFuture(HttpErrors.unavailable("the client has left"));
            }
            Client mine = clients.computeIfAbsent(name, Client::new);
            client = mine;
            beganAlone = !limited;
            long now = clockNanos.getAsLong();
            if (mine.waiting.isEmpty() && (!limited || mine.counted < concurrency(mine, now))) {
                begin(mine, now);
                return Future.succeededFuture();
            }
            if (name.startsWith("/") && mine.waiting.size() >= ANONYMOUS_WAITING_MAX) {
                state = State.OVER;
                return Future.failedFuture(HttpErrors.unavailable("too many requests"));
            }
            state = State.WAITING;
            waiting++;
            mine.waiting.add(this);
            tickFor(mine, context);
            return granted.future();
        }

        private void begin(Client mine, long nowNanos) {
            state = State.COUNTED;
            beganNanos = nowNanos;
            mine.counted++;
            mine.served.add(this);
        }

        private long pauseNanos(Client mine, long tookNanos) {
            if (mine.isBackground()) {
                int factor = mine.name.startsWith(SEARCH) ? SEARCH_PAUSE_FACTOR : BACKGROUND_PAUSE_FACTOR;
                return Math.min(factor * tookNanos, BACKGROUND_PAUSE_NANOS_MAX);
            }
            boolean delayedOthers = large && interactiveNanos - beganNanos > 0;
            long penalty = delayedOthers ? Math.min(PENALTY_FACTOR * tookNanos, PENALTY_NANOS_MAX) : 0;
            return Math.max(PAUSE_FACTOR * tookNanos, penalty);
        }

        /** The request is answered, or its client is gone. */
        public void end() {
            synchronized (FairQueue.this) {
                Client mine = client;
                State was = state;
                state = State.OVER;
                if (mine != null && was == State.COUNTED) {
                    mine.ended++;
                    mine.endedNanos = clockNanos.getAsLong();
                    mine.pauseNanos = pauseNanos(mine, mine.endedNanos - beganNanos);
                    boolean alone = beganAlone && !wasSharedLately(mine.endedNanos);
                    if (!alone || !settle(mine, mine.endedNanos)) {
                        tickFor(mine, context);
                    }
                } else if (mine != null && was == State.WAITING) {
                    mine.waiting.remove(this);
                    waiting--;
                    context.runOnContext(left -> granted.tryFail(HttpErrors.unavailable("the client has left")));
                }
            }
        }
    }

    /** Notes a request that others give way to, and returns whether another client than this one has used the node lately. */
    private boolean arrive(String name, boolean floods) {
        long now = clockNanos.getAsLong();
        if (!floods) {
            interactive = name;
            interactiveNanos = now;
        }
        if (!name.equals(newest)) {
            shared = !newest.isEmpty();
            sharedNanos = now;
            newest = name;
        }
        return wasSharedLately(now);
    }

    private boolean wasSharedLately(long nowNanos) {
        return shared && nowNanos - sharedNanos < SHARED_NANOS;
    }

    private void tickFor(Client client, Context context) {
        due.add(client);
        if (!ticking) {
            ticking = true;
            context.owner().setTimer(1, id -> tick(context));
        }
    }

    private synchronized void tick(Context context) {
        long now = clockNanos.getAsLong();
        due.removeIf(client -> settle(client, now));
        ticking = !due.isEmpty();
        if (ticking) {
            context.owner().setTimer(1, id -> tick(context));
        }
    }

    /** Starts waiting requests, and forgets a client without requests. Returns false if the client needs another tick. */
    private boolean settle(Client client, long nowNanos) {
        startWaiting(client, nowNanos);
        // A pause also counts for a request that is still to come.
        boolean isSettled = client.waiting.isEmpty() && concurrency(client, nowNanos) > 0;
        if (isSettled && client.counted == 0) {
            clients.remove(client.name, client);
        }
        return isSettled;
    }

    private void startWaiting(Client client, long nowNanos) {
        client.counted -= client.ended;
        client.ended = 0;
        for (Ticket oldest = client.served.peek(); oldest != null; oldest = client.served.peek()) {
            if (oldest.state == State.COUNTED) {
                if (nowNanos - oldest.beganNanos < COUNTED_NANOS) {
                    break;
                }
                oldest.state = State.OVER;
                client.counted--;
            }
            client.served.remove();
        }
        int concurrency = concurrency(client, nowNanos);
        while (client.counted < concurrency && !client.waiting.isEmpty()) {
            Ticket next = client.waiting.iterator().next();
            client.waiting.remove(next);
            waiting--;
            next.begin(client, nowNanos);
            next.context.runOnContext(now -> next.granted.complete());
        }
    }

    /** How many requests of a client may be served now. */
    private int concurrency(Client client, long nowNanos) {
        if (!isThrottled(client, nowNanos)) {
            return servedMax;
        }
        return client.pauseNanos > 0 && nowNanos - client.endedNanos < client.pauseNanos ? 0 : 1;
    }

    private boolean isThrottled(Client client, long nowNanos) {
        if (interactive.isEmpty() || interactive.equals(client.owner)) {
            return false;
        }
        long silentNanos = nowNanos - interactiveNanos;
        return floods(client)
                ? silentNanos < THROTTLE_NANOS
                : client.isBackground() && silentNanos < BACKGROUND_THROTTLE_NANOS;
    }

    private boolean floods(String name) {
        Client known = clients.get(name);
        return known != null && floods(known);
    }

    private boolean floods(Client client) {
        return client.waiting.size() > Math.max(FLOOD_MIN, (long) FLOOD_FACTOR * servedMax);
    }
}
