package io.metroon.gateway.admission;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits how many requests of a kind are served at a time, and how much memory they take, in total and for each client. Thread-safe.
 */
public final class Admission {
    private final String what;
    private final String setting;
    private final int totalMax;
    private final int perClientMax;
    private final RequestMemory.Budgets budgets;
    private final AtomicInteger acquired = new AtomicInteger();
    private final ConcurrentMap<String, Integer> byClient = new ConcurrentHashMap<>();

    /**
     * A limit.
     *
     * @param what is limited, in the plural, for error messages
     * @param setting prefix of the settings with the limits, {@code …Max} and {@code …OfClientMax}
     * @param totalMax limit for all clients together
     * @param perClientMax limit for one address or user
     * @param budgets for their bodies and answers
     */
    public Admission(String what, String setting, int totalMax, int perClientMax, RequestMemory.Budgets budgets) {
        this.what = what;
        this.setting = setting;
        this.totalMax = totalMax;
        this.perClientMax = perClientMax;
        this.budgets = budgets;
    }

    /** A limit for requests that have one budget for everything. */
    public Admission(String what, String setting, int totalMax, int perClientMax, HeapBudget memory) {
        this(what, setting, totalMax, perClientMax, new RequestMemory.Budgets(memory, memory, memory));
    }

    /** The same limits and memory for other requests, which these can't keep from getting a permit. */
    public Admission withOwnPermits(String others) {
        return new Admission(others, setting, totalMax, perClientMax, budgets);
    }

    /** A permit for a client, not acquired yet. */
    public Permit permitFor(String client) {
        return new Permit(client);
    }

    /** How many permits are acquired. */
    public int acquired() {
        return acquired.get();
    }

    /**
     * The permit of one request. Call {@link #release} in any case: it also frees the request's memory. Confined to an
     * event loop.
     */
    public final class Permit {
        private String client;
        private boolean held;
        private final RequestMemory memory;
        private Runnable transfer = () -> {};

        private Permit(String client) {
            this.client = client;
            memory = new RequestMemory(budgets, client);
        }

        /**
         * Acquires the permit, without waiting.
         *
         * @throws ProblemException naming the limit that is reached
         */
        public void acquire() {
            acquireShare();
            if (acquired.incrementAndGet() > totalMax) {
                acquired.decrementAndGet();
                releaseShare();
                throw HttpErrors.unavailable(
                        "too many " + what + ": the limit is " + totalMax + " (" + setting + "Max)");
            }
            held = true;
        }

        /**
         * Counts the permit for a user instead of the address, which others may have too.
         *
         * @throws ProblemException if the user has too many permits. Then this one is free again
         */
        public void passTo(String user) {
            if (held) {
                releaseShare();
                client = user;
                held = false;
                acquired.decrementAndGet();
                acquire();
                memory.passTo(user);
            }
        }

        /** What to do when the content of a file is transferred: the request then waits for its client, and no longer for this node. */
        public void onTransfer(Runnable task) {
            transfer = task;
        }

        /** Runs the task of {@link #onTransfer}. */
        public void beginTransfer() {
            transfer.run();
        }

        /** What the request holds, until the permit is released. */
        public RequestMemory memory() {
            return memory;
        }

        /** Frees the permit if it was acquired, and the memory. May be called twice. */
        public void release() {
            memory.end();
            if (held) {
                held = false;
                acquired.decrementAndGet();
                releaseShare();
            }
        }

        private void acquireShare() {
            if (byClient.merge(client, 1, Integer::sum) > perClientMax) {
                releaseShare();
                throw HttpErrors.unavailable("too many " + what + " for " + client + ": the limit is " + perClientMax
                        + " (" + setting + "OfClientMax)");
            }
        }

        private void releaseShare() {
            byClient.computeIfPresent(client, (address, permits) -> permits == 1 ? null : permits - 1);
        }
    }
}
