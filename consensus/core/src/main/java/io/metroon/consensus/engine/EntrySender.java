package io.metroon.consensus.engine;

import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends chosen entries to peers that ask for them: from memory or from the log. Offers a snapshot if the log no longer
 * has them.
 */
final class EntrySender {
    /** Limit of concurrent log reads for peers. Further requests are dropped; the peers ask again. */
    private static final int LOADS_MAX = 4;

    private final CoreContext context;
    private final VoteTable votes;
    private final Learner learner;
    private long loadTicket;
    private final Map<Long, Load> loads = new LinkedHashMap<>();

    private record Load(int receiver, EpochMessage.LearnRequest request) {}

    EntrySender(CoreContext context, VoteTable votes, Learner learner) {
        this.context = context;
        this.votes = votes;
        this.learner = learner;
    }

    void onLearnRequest(int from, EpochMessage.LearnRequest request) {
        if (request.fromSlot() > learner.chosenUpTo()) {
            context.send(
                    from,
                    new EpochMessage.LearnResponse(request.fromSlot(), List.of(), List.of(), learner.chosenUpTo()));
        } else if (request.fromSlot() > votes.floor()) {
            send(from, request, inMemory(request), context.settings().messageBytes());
        } else if (request.fromSlot() <= learner.compactedThrough()) {
            context.send(from, new EpochMessage.SnapshotOffer(learner.compactedThrough()));
        } else if (loads.size() < LOADS_MAX) {
            loads.put(++loadTicket, new Load(from, request));
            long to = Math.min(request.toSlot(), learner.chosenUpTo());
            context.emit(new Effect.LoadLog(loadTicket, request.fromSlot(), to, bytesFromLog()));
        }
    }

    /** A peer that needs the log is far behind, and gets one answer for each round trip. It must still be faster than the writes. */
    private int bytesFromLog() {
        return Math.max(context.settings().messageBytes(), context.settings().windowBytes() / 8);
    }

    private List<Entry> inMemory(EpochMessage.LearnRequest request) {
        List<Entry> entries = new ArrayList<>();
        long to = Math.min(request.toSlot(), learner.chosenUpTo());
        for (long slot = request.fromSlot(); slot <= to; slot++) {
            Entry entry = votes.entry(slot);
            if (entry == null) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    void onLogLoaded(long ticket, List<Entry> entries) {
        Load load = loads.remove(ticket);
        if (load == null) {
            return;
        }
        boolean wanted =
                !entries.isEmpty() && entries.get(0).slot() == load.request().fromSlot();
        if (wanted) {
            send(load.receiver(), load.request(), entries, bytesFromLog());
        } else if (load.request().fromSlot() <= learner.compactedThrough()) {
            context.send(load.receiver(), new EpochMessage.SnapshotOffer(learner.compactedThrough()));
        }
    }

    private void send(int receiver, EpochMessage.LearnRequest request, List<Entry> chosen, int bytesMax) {
        Map<Long, Hash128> held = new HashMap<>();
        request.held().forEach(value -> held.put(value.slot(), value.hash()));
        List<Entry> entries = new ArrayList<>();
        List<Message.ValueId> confirmed = new ArrayList<>();
        int bytes = 0;
        for (Entry entry : chosen) {
            if (entry.hash().equals(held.get(entry.slot()))) {
                confirmed.add(new Message.ValueId(entry.slot(), entry.hash()));
            } else if (entries.isEmpty() || bytes + entry.weight() <= bytesMax) {
                entries.add(entry);
                bytes += entry.weight();
            } else {
                break;
            }
        }
        context.send(
                receiver, new EpochMessage.LearnResponse(request.fromSlot(), entries, confirmed, learner.chosenUpTo()));
    }
}
