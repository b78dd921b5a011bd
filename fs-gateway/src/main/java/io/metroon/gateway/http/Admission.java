package io.metroon.gateway.http;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits how many requests of a kind are served at a time, and how much memory they take, in total and for each client. Thread-safe.
 */
public final class Admission {
    private final String what;
    private final String setting;
    private final int most;
    private final int perClient;
    private final RequestMemory.Budgets budgets;
    private final AtomicInteger taken = new AtomicInteger();
    private final ConcurrentMap<String, Integer> byClient = new ConcurrentHashMap<>();

    /**
     * A limit.
     *
     * @param what is limited, in the plural, for error messages
     * @param setting prefix of the settings with the limits, {@code …Max} and {@code …OfClientMax}
     * @param most limit for all clients together
     * @param perClient limit for one address or user
     * @param budgets for their bodies and answers
     */
    public Admission(String what, String setting, int most, int perClient, RequestMemory.Budgets budgets) {
        this.what = what;
        this.setting = setting;
        this.most = most;
        this.perClient = perClient;
        this.budgets = budgets;
    }

    /** A limit for requests that have one budget for everything. */
    public Admission(String what, String setting, int most, int perClient, HeapBudget memory) {
        this(what, setting, most, perClient, new RequestMemory.Budgets(memory, memory, memory));
    }

    /** A place for a client, which {@link Place#enter} takes. */
    Place placeFor(String client) {
        return new Place(client);
    }

    /** How many places are taken. */
    public int taken() {
        return taken.get();
    }

    /**
     * One client's place. Call {@link #leave} in any case: it does nothing unless the place is taken. Confined to an
     * event loop.
     */
    final class Place {
        private String client;
        private boolean held;
        private final RequestMemory memory;
        private Runnable transfer = () -> {};

        private Place(String client) {
            this.client = client;
            memory = new RequestMemory(budgets, client);
        }

        /**
         * Takes the place.
         *
         * @throws ProblemException naming the limit that is reached
         */
        void enter() {
            takeShare();
            if (taken.incrementAndGet() > most) {
                taken.decrementAndGet();
                giveBackShare();
                throw HttpErrors.unavailable("too many " + what + ": the limit is " + most + " (" + setting + "Max)");
            }
            held = true;
        }

        /**
         * Counts the place for a user instead of the address, which others may have too.
         *
         * @throws ProblemException if the user has too many places. Then this one is free again
         */
        void passTo(String user) {
            if (held) {
                giveBackShare();
                client = user;
                held = false;
                taken.decrementAndGet();
                enter();
                memory.passTo(user);
            }
        }

        /** What to do when the content of a file is transferred: the request then waits for its client, and no longer for this node. */
        void onTransfer(Runnable task) {
            transfer = task;
        }

        void transfers() {
            transfer.run();
        }

        /** What the request holds, until it leaves. */
        RequestMemory memory() {
            return memory;
        }

        void leave() {
            memory.end();
            if (held) {
                held = false;
                taken.decrementAndGet();
                giveBackShare();
            }
        }

        private void takeShare() {
            if (byClient.merge(client, 1, Integer::sum) > perClient) {
                giveBackShare();
                throw HttpErrors.unavailable("too many " + what + " for " + client + ": the limit is " + perClient
                        + " (" + setting + "OfClientMax)");
            }
        }

        private void giveBackShare() {
            byClient.computeIfPresent(client, (address, places) -> places == 1 ? null : places - 1);
        }
    }
}
