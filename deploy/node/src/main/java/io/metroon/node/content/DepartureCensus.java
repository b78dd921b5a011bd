package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.namespace.extent.ChunkSpace;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.node.content.ChunkSurvey.State;
import io.metroon.node.damage.Departure;
import io.metroon.node.damage.LossList;
import io.metroon.node.peer.Peer;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.Copies;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Looks at the disks of the members before one of them leaves. It counts no copy from memory: each probes its disks, and looks for
 * the file of each chunk. A chunk counts against the step only if the leaving member may have it. For one caller. Blocks.
 */
public final class DepartureCensus {
    private static final int NAMED_CHARS_MAX = 4 << 10;
    private static final int SETTLING_MAX = 16 * ChunkSurvey.CHUNKS_MAX;
    private static final int PIECE_CHUNKS = ChunkSurvey.CHUNKS_MAX / 8;
    private static final long SETTLE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Parts parts;
    private final Copies copies;
    private final int leaving;
    private final long revision;
    private final long needed;
    private final Map<Integer, Peer> answering = new HashMap<>();
    private final SortedSet<Integer> silent = new TreeSet<>();
    private final List<Chunk> settling = new ArrayList<>();
    private final LossList list;
    private final Set<String> leavingStore;
    private final NamespaceState state;
    private long scarceChunks;
    private long counted;

    /** What it needs of the node. */
    record Parts(Namespace namespace, OwnReplica replica, ChunkSurvey survey, NodeExams exams) {}

    /** What the departure does to a chunk. */
    private enum Fate {
        UNHARMED,
        SCARCE,
        LOST
    }

    /** {@code revision} is applied here. */
    DepartureCensus(Parts parts, Copies copies, int leaving, long revision) {
        this.parts = parts;
        this.copies = copies;
        this.leaving = leaving;
        this.revision = revision;
        needed = copies.neededWithout(leaving);
        state = parts.namespace.state();
        leavingStore = copies.member(leaving)
                .map(node -> Set.of(node.membership().store()))
                .orElse(Set.of());
        list = new LossList(state, "without " + leavingStore, this::lostOf);
        for (Peer peer : parts.replica.members().others()) {
            if (copies.member(peer.node()).filter(ClusterStatus.Node::answers).isPresent()) {
                answering.put(peer.node(), peer);
            }
        }
    }

    /** Probes the disks. Returns why the other voters could not go on; empty if they could. */
    public Optional<String> againstQuorum() throws ContentStoreException {
        List<Peer> others = answering.values().stream()
                .filter(peer -> peer.node() != leaving)
                .toList();
        Map<Integer, String> failed = parts.exams.ofDisks(others);
        if (copies.member(leaving)
                .filter(node -> node.answers() && node.writes())
                .isEmpty()) {
            // It is no better than they are, and must be replaceable beside a full node.
            failed.values().removeIf(finding -> finding.startsWith(NodeExams.NO_WRITES));
        }
        if (copies.needsTrustWithout(leaving)) {
            List<Peer> passed = others.stream()
                    .filter(peer -> !failed.containsKey(peer.node()))
                    .toList();
            parts.exams.ofTrust(passed).forEach(failed::putIfAbsent);
        }
        return copies.againstQuorumWithout(leaving, failed);
    }

    /** Counts the chunks as {@link #count} does, and names the first files. */
    public Departure weigh(long settledNanos, LongPredicate goesOn) throws IOException {
        count(settledNanos, goesOn);
        List<String> named = new ArrayList<>();
        long files = 0;
        long chars = 0;
        while (!list.isDone()) {
            for (String line : list.nextLines()) {
                files++;
                chars += line.length();
                if (chars <= NAMED_CHARS_MAX) {
                    named.add(line);
                }
            }
            require(list.isDone() || goesOn.test(counted + list.entries()));
        }
        return new Departure("", "", scarceChunks, list.chunks(), named, files - named.size(), list.id());
    }

    private static void require(boolean goesOn) throws IOException {
        if (!goesOn) {
            throw new IOException("the count was cut short");
        }
    }

    /** Silence is no absence: a list would name sound files. */
    private void requireAnswers() throws IOException {
        if (scarceChunks > 0 && !silent.isEmpty()) {
            throw new IOException("node " + silent.first() + " stopped answering");
        }
    }

    /**
     * Counts the chunks, and returns the list of what would be lost, before its first page.
     *
     * @param settledNanos until then, copies that are on their way may still arrive
     * @param goesOn hears how many chunks and entries were looked at
     * @throws IOException if a member stops answering, or the count is not to go on
     */
    public LossList count(long settledNanos, LongPredicate goesOn) throws IOException {
        List<Chunk> batch = new ArrayList<>();
        for (Iterator<Chunk> held = new ChunkSpace(state.view()).held().iterator(); held.hasNext(); ) {
            batch.add(held.next());
            if (batch.size() == ChunkSurvey.CHUNKS_MAX || !held.hasNext()) {
                count(batch, settling.size() >= SETTLING_MAX);
                counted += batch.size();
                batch.clear();
                require(!held.hasNext() || goesOn.test(counted));
            }
        }
        while (!settling.isEmpty()) {
            LockSupport.parkNanos(SETTLE_PAUSE_NANOS);
            List<Chunk> again = List.copyOf(settling);
            settling.clear();
            boolean isLast = System.nanoTime() - settledNanos >= 0;
            for (int from = 0; from < again.size(); from += ChunkSurvey.CHUNKS_MAX) {
                count(again.subList(from, Math.min(again.size(), from + ChunkSurvey.CHUNKS_MAX)), isLast);
            }
        }
        requireAnswers();
        return list;
    }

    private void count(List<Chunk> chunks, boolean isLast) throws ContentStoreException {
        Map<Integer, List<State>> answers = ask(chunks);
        for (int index = 0; index < chunks.size(); index++) {
            Chunk chunk = chunks.get(index);
            Fate fate = fate(chunk, answers, index);
            if (fate != Fate.UNHARMED && !isLast) {
                settling.add(chunk);
            } else if (fate != Fate.UNHARMED) {
                scarceChunks++;
                if (fate == Fate.LOST) {
                    list.add(chunk);
                }
            }
        }
    }

    private Set<Chunk> lostOf(List<Chunk> chunks) throws IOException {
        Map<Integer, List<State>> answers = ask(chunks);
        requireAnswers();
        return IntStream.range(0, chunks.size())
                .filter(index -> fate(chunks.get(index), answers, index) == Fate.LOST)
                .mapToObj(chunks::get)
                .collect(Collectors.toSet());
    }

    private Fate fate(Chunk chunk, Map<Integer, List<State>> answers, int index) {
        State ofLeaving = State.UNKNOWN;
        boolean wasLost = false;
        int anywhere = 0;
        int onVoters = 0;
        for (ClusterStatus.Node member : copies.members()) {
            List<State> states = answers.getOrDefault(member.number(), List.of());
            State said = states.isEmpty() ? State.UNKNOWN : states.get(index);
            wasLost |= said == State.LOST;
            if (said == State.GARBAGE) {
                return Fate.UNHARMED;
            } else if (member.number() == leaving) {
                ofLeaving = said;
            } else if (states.isEmpty() ? isTooOldToAsk(member) : said == State.PRESENT) {
                anywhere++;
                onVoters += member.votes() ? 1 : 0;
            }
        }
        boolean takesNone = ofLeaving.hasNone() || (ofLeaving == State.UNKNOWN && wasLost && anywhere == 0);
        if (takesNone || onVoters >= needed || !parts.namespace.holds(chunk)) {
            return Fate.UNHARMED;
        }
        return anywhere == 0 ? Fate.LOST : Fate.SCARCE;
    }

    /** A release without a survey still tells up to where it has everything. */
    private boolean isTooOldToAsk(ClusterStatus.Node member) {
        return lacksSurvey(member) && member.content().completeUpTo() >= revision;
    }

    /** The survey came with the release that began to report its level. */
    private static boolean lacksSurvey(ClusterStatus.Node member) {
        return member.release() != null && member.release().newestLevel() == 0;
    }

    /** A member that fails to answer gets a second chance, and is then left out. The leaving one and a release without a survey get none. */
    private Map<Integer, List<State>> ask(List<Chunk> chunks) throws ContentStoreException {
        Map<Integer, Future<List<State>>> asked = new HashMap<>();
        answering.forEach((node, peer) ->
                asked.put(node, parts.survey.ask(peer, chunks, leavingStore).otherwise(List.of())));
        Map<Integer, List<State>> answers = new HashMap<>();
        answers.put(
                parts.replica.node(),
                chunks.stream()
                        .map(chunk -> parts.survey.own(chunk, leavingStore))
                        .toList());
        for (Map.Entry<Integer, Future<List<State>>> node : asked.entrySet()) {
            int number = node.getKey();
            List<State> states = Transfers.await(node.getValue().toCompletionStage());
            if (states.isEmpty()
                    && number != leaving
                    && !lacksSurvey(copies.member(number).orElseThrow())) {
                states = askInPieces(Objects.requireNonNull(answering.get(number)), chunks);
            }
            answers.put(number, states);
        }
        answering
                .keySet()
                .removeIf(node -> answers.getOrDefault(node, List.of()).isEmpty());
        return answers;
    }

    private List<State> askInPieces(Peer peer, List<Chunk> chunks) throws ContentStoreException {
        List<State> states = new ArrayList<>();
        for (int from = 0; from < chunks.size(); from += PIECE_CHUNKS) {
            List<State> piece = Transfers.await(parts.survey
                    .ask(peer, chunks.subList(from, Math.min(chunks.size(), from + PIECE_CHUNKS)), leavingStore)
                    .otherwise(List.of())
                    .toCompletionStage());
            if (piece.isEmpty()) {
                silent.add(peer.node());
                return List.of();
            }
            states.addAll(piece);
        }
        return states;
    }
}
