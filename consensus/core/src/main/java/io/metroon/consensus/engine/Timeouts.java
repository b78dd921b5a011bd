package io.metroon.consensus.engine;

/**
 * How long this node waits for others. A fixed timeout makes a slow cluster stop: work that is about to finish is given up and begun
 * again, behind the first attempt. So timeouts follow three things, and are those of the settings on a healthy cluster:
 *
 * <ul>
 *   <li>Elections. From the second in a row on, each doubles the election timeout. A leader that makes progress halves it again.
 *   <li>Syncs. A wait for a record on another node's disk is longer by two of this node's recent syncs, since nodes are mostly alike.
 *   <li>Links. A wait for an answer is longer by twice the time that a recent message took to arrive.
 * </ul>
 *
 * <p>No rule of safety depends on them, and a broken connection starts an election without any of these waits.
 */
public final class Timeouts {
    private static final int DOUBLINGS_MAX = 4;

    /** A slow message counts for this multiple of the time that it took. */
    private static final int TRANSIT_MEMORY = 4;

    private final CoreContext context;
    private int elections;
    private long steadySince;
    private long syncTicks;
    private long transitTicks;
    private long transitUntil;

    Timeouts(CoreContext context) {
        this.context = context;
    }

    /** After this much silence a leader counts as gone. */
    public int electionTicks() {
        return context.settings().electionTimeoutTicks() << Math.max(0, elections - 1);
    }

    /** How long to wait for an answer that its sender must sync first. */
    public long durableAnswerTicks() {
        return electionTicks() + diskTicks() + linkTicks();
    }

    /** What a slow disk adds to an answer: the sync in progress, and the one with the record. */
    public long diskTicks() {
        return 2 * syncTicks;
    }

    /** What a slow link adds to an answer: the message before it, and the answer itself. */
    public long linkTicks() {
        return context.now() < transitUntil ? 2 * transitTicks : 0;
    }

    /** A sync has ended. One stall is forgotten after a few quick syncs. */
    void synced(long ticks) {
        long most = (long) context.settings().electionTimeoutTicks() << DOUBLINGS_MAX;
        syncTicks = Math.max(Math.min(ticks, most), syncTicks / 2);
    }

    /** A message has been arriving for so long. */
    void receiving(long ticks) {
        if (2 * ticks >= linkTicks()) {
            transitTicks = ticks;
            transitUntil = context.now() + TRANSIT_MEMORY * ticks;
        }
    }

    /** A node runs for leader in a round that is new to this one. */
    void electionBegan() {
        elections = Math.min(elections + 1, DOUBLINGS_MAX + 1);
        steadySince = context.now();
    }

    /** Handles a tick; {@code steady} says whether there is a leader that has made progress. */
    void tick(boolean steady) {
        if (!steady) {
            steadySince = context.now();
        } else if (elections > 0 && context.now() - steadySince >= electionTicks()) {
            elections--;
            steadySince = context.now();
        }
    }
}
