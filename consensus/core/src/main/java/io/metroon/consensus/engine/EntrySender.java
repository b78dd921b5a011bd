package io.metroon.consensus.engine;

import io.metroon.consensus.Effect;
import io.metroon.consensus.Entry;
import io.metroon.consensus.EntryKind;
import io.metroon.consensus.EpochMessage;
import io.metroon.consensus.Hash128;
import io.metroon.consensus.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Sends chosen entries to peers that ask for them: from memory or from the log, as fast as the {@link EntryStream} of each allows.
 * Offers a snapshot if the log no longer has them.
 */
final class EntrySender {
    /** Limit of concurrent log reads for peers. Further requests are dropped; the peers ask again. */
    private static final int LOADS_MAX = 4;

    private final CoreContext context;
    private final VoteTable votes;
    private final Learner learner;
    private final Map<Integer, EntryStream> streams = new TreeMap<>();
    private long loadTicket;
    private final Map<Long, EntryStream> loads = new LinkedHashMap<>();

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
            return;
        }
        streams.values().removeIf(stream -> stream.isStale(context.now()));
        EntryStream stream = streams.get(from);
        if (stream != null && stream.isContinuedBy(request)) {
            stream.continueWith(request, context.now());
        } else {
            stream = new EntryStream(from, request, context.now(), context.settings());
            streams.put(from, stream);
        }
        proceed(stream);
    }

    private void proceed(EntryStream stream) {
        long from = stream.next();
        long to = Math.min(stream.request().toSlot(), learner.chosenUpTo());
        if (stream.reading || !stream.hasRoom() || from > to) {
            return;
        }
        if (from > votes.floor()) {
            send(stream, inMemory(from, to, stream.bytesToSend()));
        } else if (from <= learner.compactedThrough()) {
            offerSnapshot(stream);
        } else if (loads.size() < LOADS_MAX) {
            loads.put(++loadTicket, stream);
            stream.reading = true;
            context.emit(new Effect.LoadLog(loadTicket, from, to, stream.bytesToSend()));
        }
    }

    private void offerSnapshot(EntryStream stream) {
        context.send(stream.receiver, new EpochMessage.SnapshotOffer(learner.compactedThrough()));
    }

    private List<Entry> inMemory(long from, long to, int bytesMax) {
        List<Entry> entries = new ArrayList<>();
        int bytes = 0;
        for (long slot = from; slot <= to && bytes < bytesMax; slot++) {
            Entry entry = votes.entry(slot);
            if (entry == null) {
                break;
            }
            entries.add(entry);
            bytes += entry.weight();
        }
        return entries;
    }

    void onLogLoaded(long ticket, List<Entry> entries) {
        EntryStream stream = loads.remove(ticket);
        if (stream == null) {
            return;
        }
        stream.reading = false;
        if (!entries.isEmpty()) {
            // Also for a stream that was replaced: on a slow disk, every read may outlast the peer's timeout.
            send(stream, entries);
            if (streams.get(stream.receiver) == stream) {
                proceed(stream);
            }
        } else if (stream.next() <= learner.compactedThrough()) {
            offerSnapshot(stream);
        }
    }

    /** Sends consecutive entries in answers of the size of a message, as far as the peer has room. */
    private void send(EntryStream stream, List<Entry> chosen) {
        Map<Long, Hash128> held = new HashMap<>();
        stream.request().held().forEach(value -> held.put(value.slot(), value.hash()));
        Iterator<Entry> rest = chosen.stream()
                .dropWhile(entry -> entry.slot() < stream.next())
                .toList()
                .iterator();
        while (rest.hasNext() && stream.hasRoom()) {
            answer(stream, rest, held);
        }
    }

    private void answer(EntryStream stream, Iterator<Entry> rest, Map<Long, Hash128> held) {
        long from = stream.next();
        List<Entry> entries = new ArrayList<>();
        List<Message.ValueId> confirmed = new ArrayList<>();
        int bytes = 0;
        while (rest.hasNext() && stream.hasRoom() && bytes < context.settings().messageBytes()) {
            Entry entry = rest.next();
            if (entry.hash().equals(held.get(entry.slot()))) {
                confirmed.add(new Message.ValueId(entry.slot(), entry.hash()));
            } else {
                entries.add(entry);
            }
            // A confirmed entry counts too: it takes room in the peer's backlog.
            stream.sent(entry);
            bytes += entry.weight();
            if (entry.kind() == EntryKind.SEAL) {
                break; // The peer would drop the rest of this answer.
            }
        }
        context.send(stream.receiver, new EpochMessage.LearnResponse(from, entries, confirmed, learner.chosenUpTo()));
    }
}
