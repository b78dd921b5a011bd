package io.metroon.client;

import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Comparator;
import java.util.Deque;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the idempotency keys of a client's requests. From the first answer on they are numbered: the client has a
 * session with a lane for each request in flight, and servers store only the last answer of each lane.
 * {@code docs/client-internals.md} describes these keys. Thread-safe.
 */
final class IdempotencyKeys {
    /** Half the time for which servers remember a silent session: until then they accept new lanes. */
    private static final long SESSION_NANOS = TimeUnit.HOURS.toNanos(12);

    /**
     * How many requests with an unknown outcome keep their lanes, so that a repetition still gets the answer. Then the
     * first of these lanes is used again.
     */
    static final int DOUBTFUL_MAX = 1_000;

    private static final int RANDOM_BYTES = 12;
    private static final String SESSION = "session:";

    private final SecureRandom random = new SecureRandom();
    private final LongSupplier nanoClock;
    private final String prefix = random() + ".";
    private long singles;
    private @Nullable Session session;
    private ObjIntConsumer<String> onLanes = (name, lanes) -> {};

    /**
     * The key of a request in flight.
     *
     * @param text as sent
     * @param lane absent for a key outside sessions
     */
    record Key(String text, @Nullable Lane lane) {}

    /** Carries one request after the other. */
    private static final class Lane {
        private final Session session;
        private final int index;
        private long number;

        Lane(Session session, int index) {
            this.session = session;
            this.index = index;
        }
    }

    private static final class Session {
        private final String name;
        private final long endNanos;
        private final PriorityQueue<Lane> free = new PriorityQueue<>(Comparator.comparingInt(lane -> lane.index));
        private final Deque<Lane> doubtful = new ArrayDeque<>();
        private int lanes;

        Session(String name, long endNanos) {
            this.name = name;
            this.endNanos = endNanos;
        }

        Key next() {
            Lane lane = free.isEmpty() ? new Lane(this, lanes++) : free.remove();
            lane.number++;
            return new Key(name + "/" + lane.index + "/" + lane.number, lane);
        }

        void end(Lane lane, boolean known) {
            if (known) {
                free.add(lane);
                return;
            }
            doubtful.add(lane);
            if (doubtful.size() > DOUBTFUL_MAX) {
                free.add(doubtful.remove());
            }
        }
    }

    IdempotencyKeys(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    static boolean isNumbered(String key) {
        return key.startsWith(SESSION);
    }

    private String random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** The key of a request that is about to be sent. Call {@link #end} afterwards. */
    synchronized Key next() {
        Session current = session;
        if (current != null && current.endNanos - nanoClock.getAsLong() > 0) {
            int lanes = current.lanes;
            Key key = current.next();
            if (current.lanes > lanes) {
                onLanes.accept(current.name, current.lanes);
            }
            return key;
        }
        session = null;
        onLanes.accept("", 0);
        return new Key(single(), null);
    }

    /** See {@link MetroonClient#onLanes}. */
    synchronized void onLanes(ObjIntConsumer<String> listener) {
        onLanes = listener;
        listener.accept(session == null ? "" : session.name, session == null ? 0 : session.lanes);
    }

    /** A key outside sessions, for any request. */
    synchronized String single() {
        return prefix + Long.toString(++singles, 36);
    }

    /** Ends a request, so that another can use its lane. Exactly one of reply and failure is present. */
    synchronized void end(Key key, @Nullable HttpReply reply, @Nullable Throwable failure) {
        Lane lane = key.lane();
        if (lane != null) {
            lane.session.end(lane, reply != null || failure instanceof UnavailableException);
            if (reply != null && reply.isKeyExpired() && lane.session == session) {
                session = null;
            }
        }
        if (session == null && reply != null && reply.revision() > 0) {
            session = new Session(SESSION + reply.revision() + "." + random(), nanoClock.getAsLong() + SESSION_NANOS);
        }
    }
}
