package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.namespace.model.Chunk;
import io.metroon.node.content.ChunkSurvey.State;
import io.metroon.node.peer.Peer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which chunks that a scan did not get are lost: those that every member denies having. For a member that is silent, any node's
 * record of its word counts. For the thread that repairs. Blocks.
 */
final class LossInquiry {
    private static final Logger LOG = LoggerFactory.getLogger(LossInquiry.class);

    private final OwnReplica replica;
    private final ChunkSurvey survey;
    private final LostChunks lost;
    private boolean hasWarned;

    LossInquiry(OwnReplica replica, ChunkSurvey survey, LostChunks lost) {
        this.replica = replica;
        this.survey = survey;
        this.lost = lost;
    }

    /** The store ids of the members, by node. Does no I/O. */
    Map<Integer, String> members() {
        return replica.stores();
    }

    boolean isKnownLost(Chunk chunk) {
        return lost.contains(chunk);
    }

    /**
     * Records the losses of a part.
     *
     * @param asked the {@link #members} before the fetches
     * @param known the absent chunks that were lost before
     * @param unsent those that no member has sent
     * @param silent the members that have failed to answer for one of those
     */
    Backlog.Lost decide(int part, Map<Integer, String> asked, Set<Chunk> known, List<Chunk> unsent, Set<Peer> silent)
            throws ContentStoreException {
        Set<Chunk> denied = new HashSet<>();
        for (int from = 0; from < unsent.size() && asked.equals(members()); from += ChunkSurvey.CHUNKS_MAX) {
            denied.addAll(denied(
                    unsent.subList(from, Math.min(unsent.size(), from + ChunkSurvey.CHUNKS_MAX)), asked, silent));
        }
        Set<String> deniers = new HashSet<>(asked.values());
        if (denied.addAll(known)) {
            // For some there is only the earlier word.
            deniers.retainAll(lost.deniers(part));
        }
        record(part, deniers, List.copyOf(denied));
        return new Backlog.Lost(
                deniers, denied.stream().map(Backlog.Gap::of).reduce(Backlog.Gap.NONE, Backlog.Gap::plus));
    }

    /** Whether another member has one of these chunks. One that fails to answer joins {@code silent}, and is not asked again. */
    boolean isAnyPresent(List<Chunk> chunks, Set<Peer> silent) throws ContentStoreException {
        for (Peer peer : replica.members().others()) {
            for (int from = 0; from < chunks.size() && !silent.contains(peer); from += ChunkSurvey.CHUNKS_MAX) {
                List<Chunk> batch = chunks.subList(from, Math.min(chunks.size(), from + ChunkSurvey.CHUNKS_MAX));
                List<State> states = Transfers.await(
                        survey.ask(peer, batch).otherwise(List.of()).toCompletionStage());
                if (states.contains(State.PRESENT)) {
                    return true;
                } else if (states.isEmpty()) {
                    silent.add(peer);
                }
            }
        }
        return false;
    }

    void forget(int part) {
        record(part, Set.of(), List.of());
    }

    private void record(int part, Set<String> deniers, List<Chunk> chunks) {
        try {
            lost.record(part, deniers, chunks);
        } catch (IOException e) {
            if (!hasWarned) {
                LOG.warn(
                        "lost chunks can't be recorded, and are known only while all members answer: {}", e.toString());
            }
            hasWarned = true;
        }
    }

    /** A second look, since another node may have applied a deletion that this one has not. */
    private List<Chunk> denied(List<Chunk> chunks, Map<Integer, String> asked, Set<Peer> silent)
            throws ContentStoreException {
        Set<String> away = silent.stream()
                .map(peer -> String.valueOf(asked.get(peer.node())))
                .collect(Collectors.toSet());
        List<List<State>> answers = new ArrayList<>();
        answers.add(chunks.stream().map(chunk -> survey.own(chunk, away)).toList());
        for (Peer peer : replica.members().others()) {
            if (!silent.contains(peer)) {
                answers.add(Transfers.await(
                        survey.ask(peer, chunks, away).otherwise(List.of()).toCompletionStage()));
            }
        }
        // Such a member has denied the fetch, and may be too old for a survey.
        answers.removeIf(List::isEmpty);
        return IntStream.range(0, chunks.size())
                .filter(index ->
                        answers.stream().allMatch(states -> states.get(index).hasNone()))
                .filter(index -> away.isEmpty() || answers.stream().anyMatch(states -> states.get(index) == State.LOST))
                .mapToObj(chunks::get)
                .toList();
    }
}
