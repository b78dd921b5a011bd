package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The locks of a cluster, with more choices than {@link BlockingMetroonClient#lock(String)} has. The methods wait for the result and
 * throw a {@link MetroonException} if they fail. Thread-safe.
 */
public final class Locks {
    private static final int PAUSE_MILLIS_MIN = 100;
    private static final int PAUSE_MILLIS_MAX = 600;

    private final MetroonClient client;
    private final ClientOperations operations;

    /**
     * How to take a lock.
     *
     * @param exclusive false for a lock that others can share
     * @param owner tells others who holds it
     * @param ttl how long it lasts without an extension, whole seconds
     * @param waitMax how long to try while other locks are in the way; zero to try once
     */
    public record Options(boolean exclusive, String owner, Duration ttl, Duration waitMax) {
        /** An exclusive lock of this process that lasts 30 seconds without an extension. */
        public static Options waiting(Duration waitMax) {
            return new Options(true, "process " + ProcessHandle.current().pid(), Duration.ofSeconds(30), waitMax);
        }
    }

    /**
     * A lock, as a server has described it.
     *
     * @param token names it in requests of its holder
     * @param fence greater for each later lock
     * @param deep whether it covers everything below its entry
     * @param ttl how long it lasts after an extension
     * @param remaining how long it had left, whole seconds
     */
    public record Lock(
            String token,
            long fence,
            MetroonPath path,
            long inode,
            boolean exclusive,
            boolean deep,
            String owner,
            Duration ttl,
            Duration remaining) {}

    /** {@code term} begins with the successful request: the lock's time runs from then at the earliest. */
    private record Taken(Lock lock, HeldLock.Term term) {}

    Locks(MetroonClient client, ClientOperations operations) {
        this.client = client;
        this.operations = operations;
    }

    /**
     * Locks an entry and everything below it, until the lock is released or its time is over. Creates an empty file if there is no
     * entry. Refused with {@code ELOCKED} if another lock is still in the way after the wait, or if the answer comes after the lock has ended.
     */
    public Lock take(MetroonPath path, Options options) {
        return await(path, options, System::currentTimeMillis).lock();
    }

    /** Same as {@link #take(MetroonPath, Options)}. */
    public Lock take(String path, Options options) {
        return take(MetroonPath.of(path), options);
    }

    /** As {@link #take(MetroonPath, Options)}, and extends the lock in the background until it is closed. */
    public HeldLock hold(MetroonPath path, Options options) {
        return hold(path, options, System::currentTimeMillis);
    }

    HeldLock hold(MetroonPath path, Options options, LongSupplier wallMillis) {
        Taken taken = await(path, options, wallMillis);
        BlockingMetroonClient holder = new BlockingMetroonClient(
                client, operations.holding(taken.lock().token()));
        return HeldLock.keepAlive(this, holder, path, taken.lock(), taken.term(), wallMillis);
    }

    /** Same as {@link #hold(MetroonPath, Options)}. */
    public HeldLock hold(String path, Options options) {
        return hold(MetroonPath.of(path), options);
    }

    /** Ends the lock with this token. Refused if the entry has no such lock. */
    public void release(MetroonPath path, String token) {
        JsonNode unused = Pending.await(() -> operations.lock("DELETE", path, token, HttpCall.NO_BODY));
    }

    /** Same as {@link #release(MetroonPath, String)}. */
    public void release(String path, String token) {
        release(MetroonPath.of(path), token);
    }

    /** The locks that cover an entry, then those below it. */
    public List<Lock> list(MetroonPath path) {
        List<JsonNode> pages = operations.pages("/v1/locks" + path.encoded());
        List<Lock> locks = new ArrayList<>();
        pages.forEach(page -> page.path("covering").forEach(lock -> locks.add(read(lock))));
        pages.forEach(page -> page.path("below").forEach(lock -> locks.add(read(lock))));
        return locks;
    }

    /** Same as {@link #list(MetroonPath)}. */
    public List<Lock> list(String path) {
        return list(MetroonPath.of(path));
    }

    Pending<JsonNode> extend(MetroonPath path, Lock lock) {
        return operations.lock("POST", path, lock.token(), bytes(lasting(lock.ttl())));
    }

    private Taken await(MetroonPath path, Options options, LongSupplier wallMillis) {
        byte[] request = bytes(
                lasting(options.ttl()).put("exclusive", options.exclusive()).put("owner", options.owner()));
        long beginNanos = System.nanoTime();
        // Each attempt is a log entry, so a long wait asks less often.
        for (int millis = PAUSE_MILLIS_MIN; ; millis = Math.min(2 * millis, PAUSE_MILLIS_MAX)) {
            HeldLock.Term term = new HeldLock.Term(wallMillis.getAsLong());
            try {
                Lock lock = read(Pending.await(() -> operations.lock("POST", path, "", request)));
                return term.passed(wallMillis).compareTo(lock.ttl()) < 0
                        ? new Taken(lock, term)
                        : confirmed(path, lock, wallMillis);
            } catch (RefusedException refused) {
                Duration waited = Duration.ofNanos(System.nanoTime() - beginNanos);
                if (!refused.isLocked() || waited.compareTo(options.waitMax()) >= 0) {
                    throw refused;
                }
            }
            pause(path, millis);
        }
    }

    /** For an answer that comes after the lock's time, as that to a retry can. Another may have the lock by then. */
    private Taken confirmed(MetroonPath path, Lock lock, LongSupplier wallMillis) {
        HeldLock.Term term = new HeldLock.Term(wallMillis.getAsLong());
        try {
            JsonNode unused = Pending.await(() -> extend(path, lock));
            if (term.passed(wallMillis).compareTo(lock.ttl()) < 0) {
                return new Taken(lock, term);
            }
        } catch (RefusedException refused) {
            if (HeldLock.gone(refused) == null) {
                throw refused;
            }
        }
        throw new RefusedException(
                ErrorCode.ELOCKED, 423, path, path + ": the lock's time was up when its answer came");
    }

    private static void pause(MetroonPath path, int millisMax) {
        try {
            TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextInt(millisMax / 2, millisMax));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while waiting for the lock of " + path);
        }
    }

    private static ObjectNode lasting(Duration ttl) {
        return JsonNodeFactory.instance.objectNode().put("timeoutSeconds", ttl.toSeconds());
    }

    private static byte[] bytes(ObjectNode body) {
        return body.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Lock read(JsonNode json) {
        return new Lock(
                json.path("token").asText(),
                json.path("fence").asLong(),
                StatJson.path(json, "path"),
                json.path("inode").asLong(),
                json.path("exclusive").asBoolean(),
                json.path("depth").asText().equals("infinity"),
                json.path("owner").asText(),
                Duration.ofSeconds(json.path("timeoutSeconds").asLong()),
                Duration.ofSeconds(json.path("remainingSeconds").asLong()));
    }
}
