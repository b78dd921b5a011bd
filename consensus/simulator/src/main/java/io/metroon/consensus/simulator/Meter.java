package io.metroon.consensus.simulator;

import io.metroon.consensus.EngineMessage;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Message;
import io.metroon.consensus.PaxosMessage;
import io.metroon.consensus.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Counts the work of a run and the operations of its clients. */
final class Meter {
    private final List<SteadyCluster.Answer> answers = new ArrayList<>();
    private long syncs;
    private long entryBytes;

    /** A log was synced. */
    void synced() {
        syncs++;
    }

    /** A node sent a message to another. */
    void sent(Message message) {
        List<Entry> entries = List.of();
        if (message instanceof PaxosMessage.Accept accept) {
            entries = accept.entries();
        } else if (message instanceof RaftMessage.AppendEntries append) {
            entries = append.entries();
        } else if (message instanceof EpochMessage.LearnResponse response) {
            entries = response.entries();
        } else if (message instanceof EngineMessage.ValueResponse response) {
            entries = List.of(response.entry());
        } else if (message instanceof PaxosMessage.Promise promise) {
            entries = promise.votes().stream()
                    .flatMap(vote -> Stream.ofNullable(vote.entry()))
                    .toList();
        }
        for (Entry entry : entries) {
            entryBytes += entry.weight();
        }
    }

    /** Bytes of entries sent between nodes. */
    long entryBytes() {
        return entryBytes;
    }

    /** A client got a reply. */
    void answered(long begunNanos, long answeredNanos, long slot, int node) {
        answers.add(new SteadyCluster.Answer(begunNanos, answeredNanos, slot, node));
    }

    /** Syncs of all logs. */
    long syncs() {
        return syncs;
    }

    /** The completed operations, in the order of their replies. */
    List<SteadyCluster.Answer> answers() {
        return answers;
    }
}
