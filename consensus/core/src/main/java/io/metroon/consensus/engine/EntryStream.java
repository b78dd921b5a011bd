package io.metroon.consensus.engine;

import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;

/**
 * Flow control for the chosen entries that are sent to one peer which catches up: go-back-N with slow start. The peer asks again
 * after each answer that it could use, so a request for a later slot acknowledges the slots before it. Each such request allows one
 * more answer in flight, up to {@link ConsensusSettings#catchUpBytes}. Any other request shows a loss, and begins a new stream with
 * one answer.
 */
final class EntryStream {
    final int receiver;
    /** Whether entries for it are being read from the log. */
    boolean reading;

    private final ConsensusSettings settings;
    private final ByteCount unacknowledged = new ByteCount();
    private EpochMessage.LearnRequest request;
    private long askedAt;
    private long next;
    private long answerBytes;
    private long allowance;

    EntryStream(int receiver, EpochMessage.LearnRequest request, long now, ConsensusSettings settings) {
        this.receiver = receiver;
        this.settings = settings;
        this.request = request;
        this.askedAt = now;
        this.next = request.fromSlot();
        this.allowance = Math.min(settings.messageBytes(), settings.catchUpBytes());
    }

    /** The newest request. */
    EpochMessage.LearnRequest request() {
        return request;
    }

    /** The next slot to send. */
    long next() {
        return next;
    }

    /** Whether the peer has stopped waiting for what was sent. */
    boolean isStale(long now) {
        return now - askedAt >= Learner.LEARN_TIMEOUT_TICKS;
    }

    boolean isContinuedBy(EpochMessage.LearnRequest later) {
        return request.fromSlot() < later.fromSlot();
    }

    void continueWith(EpochMessage.LearnRequest later, long now) {
        request = later;
        askedAt = now;
        // The peer may be further than what was sent, by votes of its own.
        next = Math.max(next, later.fromSlot());
        unacknowledged.settle(later.fromSlot() - 1);
        allowance = Math.min(allowance + answerBytes, settings.catchUpBytes());
    }

    /** Whether the peer has room for one more entry. */
    boolean hasRoom() {
        return unacknowledged.bytes() < allowance;
    }

    /** How many bytes to send now. Half a window at most, so that the other half travels while these are read. */
    int bytesToSend() {
        long most = Math.max(settings.messageBytes(), settings.catchUpBytes() / 2);
        return (int) Math.min(allowance - unacknowledged.bytes(), most);
    }

    /** The entry in the next slot is sent. */
    void sent(Entry entry) {
        next = entry.slot() + 1;
        answerBytes = Math.max(settings.messageBytes(), entry.weight());
        unacknowledged.add(entry.slot(), entry.weight());
    }
}
