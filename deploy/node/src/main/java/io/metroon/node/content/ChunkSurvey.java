package io.metroon.node.content;

import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.node.disk.NodeDisks;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.replica.LossOfQuorumRecovery;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** {@code /peer/v1/survey}: a node asks another what it knows of some chunks. Internal, as {@link ChunkFacade} is. Thread-safe. */
final class ChunkSurvey {
    static final int CHUNKS_MAX = 1_024;

    private static final String PATH = "/peer/v1/survey";
    private static final String READ = "metroon-survey-read";
    private static final String AWAY = "metroon-survey-away";
    private static final String EPOCH = "metroon-survey-epoch";
    private static final String MEDIA_TYPE = "application/octet-stream";
    private static final int CONNECTIONS_MAX = 2;
    private static final long TIMEOUT_MILLIS = 10_000;

    private final PeerClient client;
    private final OwnDisk disk;
    private final ContentStore.Holdings holdings;
    private final LostChunks lost;
    private final LongSupplier epoch;

    /** What a node says of a chunk. An answer has the first letter for each chunk. */
    enum State {
        /** Its disk has a file without known damage. */
        PRESENT,
        ABSENT,
        /** Absent, and the members that the question names have said so too. */
        LOST,
        /** A disk that may have it has failed. An earlier release takes this answer for silence. */
        UNKNOWN,
        /** No state from the node's on uses it. */
        GARBAGE;

        boolean hasNone() {
            return this == ABSENT || this == LOST;
        }

        private byte letter() {
            return (byte) name().charAt(0);
        }

        private static State of(byte letter) {
            return Arrays.stream(values())
                    .filter(state -> state.letter() == letter)
                    .findFirst()
                    .orElseThrow();
        }
    }

    ChunkSurvey(
            Vertx vertx,
            PeerKeys keys,
            OwnDisk disk,
            ContentStore.Holdings holdings,
            LostChunks lost,
            LongSupplier epoch) {
        this.epoch = epoch;
        this.lost = lost;
        this.disk = disk;
        this.holdings = holdings;
        client = new PeerClient(vertx, keys, CONNECTIONS_MAX, TIMEOUT_MILLIS);
    }

    /** This node's answer. What it finds absent or damaged gets repaired. Blocks. */
    State own(Chunk chunk, boolean read) {
        NodeDisks disks = disk.disks();
        if (holdings.isGarbage(chunk)) {
            return State.GARBAGE;
        } else if (!read && disks.has(chunk)) {
            return State.PRESENT;
        } else if (!read && disks.isKnownDamaged(chunk)) {
            return disks.areAllThere() ? State.ABSENT : State.UNKNOWN;
        }
        try {
            disks.readWhole(chunk);
            return disks.has(chunk) ? State.PRESENT : State.UNKNOWN;
        } catch (ContentStoreException e) {
            disk.onUnreadable().accept(chunk);
            return e.isLoss() ? State.ABSENT : State.UNKNOWN;
        }
    }

    /** This node's answer, also for the members with these store ids. Blocks. */
    State own(Chunk chunk, Set<String> away) {
        State here = own(chunk, false);
        return here == State.ABSENT && !away.isEmpty() && lost.isDeniedBy(chunk, away) ? State.LOST : here;
    }

    Facade facade(PeerGuard guard) {
        return () -> List.of(Resource.at(Access.PEER, PATH).changes(HttpMethod.POST, MEDIA_TYPE, call -> {
            guard.require(call);
            String asking = call.headers().get(EPOCH);
            if (asking != null && LossOfQuorumRecovery.liesBetween(Long.parseLong(asking), epoch.getAsLong())) {
                throw HttpErrors.invalid("a recovery of the quorum lies between the epochs of these nodes");
            }
            boolean read = call.headers().contains(READ);
            String named = call.headers().get(AWAY);
            Set<String> away = named == null ? Set.of() : Set.copyOf(List.of(named.split(",", -1)));
            return call.body(Chunk.entryBytes(CHUNKS_MAX), ErrorCode.E2BIG)
                    .compose(body ->
                            call.onWorker(() -> answer(body, chunk -> read ? own(chunk, true) : own(chunk, away))));
        }));
    }

    private static Response answer(Buffer body, Function<Chunk, State> own) {
        if (body.length() % Chunk.entryBytes(1) != 0) {
            throw HttpErrors.invalid("the body is no list of chunks");
        }
        Buffer letters = Buffer.buffer();
        for (ByteReader in = new ByteReader(body.getBytes(), 0); !in.atEnd(); ) {
            letters.appendByte(own.apply(Chunk.read(in)).letter());
        }
        return Response.whole(Response.OK, MEDIA_TYPE, letters);
    }

    /** The chunks that fewer voters report than a put needs. It waits for no voter once the others suffice. Blocks on this node's disks. */
    Future<Set<Chunk>> scarce(List<Chunk> chunks, Members members) {
        if (chunks.isEmpty()) {
            return Future.succeededFuture(Set.of());
        }
        Map<Chunk, Integer> wanted = new ConcurrentHashMap<>();
        chunks.forEach(chunk -> wanted.put(chunk, members.needed()));
        Promise<Set<Chunk>> scarce = Promise.promise();
        Handler<List<State>> count = states -> {
            for (int index = 0; index < states.size(); index++) {
                if (states.get(index) == State.PRESENT) {
                    wanted.computeIfPresent(chunks.get(index), (chunk, copies) -> copies == 1 ? null : copies - 1);
                }
            }
            if (wanted.isEmpty()) {
                scarce.tryComplete(Set.of());
            }
        };
        if (members.votes()) {
            count.handle(chunks.stream().map(chunk -> own(chunk, false)).toList());
        }
        Future.join(members.voters().stream()
                        .map(peer -> ask(peer, chunks).andThen(answer -> {
                            if (answer.succeeded()) {
                                count.handle(answer.result());
                            }
                        }))
                        .toList())
                .onComplete(all -> scarce.tryComplete(Set.copyOf(wanted.keySet())));
        return scarce.future();
    }

    /** Asks for up to {@link #CHUNKS_MAX} chunks. Fails if the node doesn't answer, or is of a release without this route. */
    Future<List<State>> ask(Peer peer, List<Chunk> chunks) {
        return ask(peer, chunks, false);
    }

    /** The same; with {@code read} the node verifies each file, so ask for few bytes. */
    Future<List<State>> ask(Peer peer, List<Chunk> chunks, boolean read) {
        return send(peer, chunks, read ? Map.of(READ, "true") : Map.of());
    }

    /** The same for a node that deletes what is called garbage. It fails at a node of a history that a recovery has split off. */
    Future<List<State>> askInOwnHistory(Peer peer, List<Chunk> chunks) {
        return send(peer, chunks, Map.of(EPOCH, Long.toString(epoch.getAsLong())));
    }

    /** Asks a node also what the members with these store ids have told it. */
    Future<List<State>> ask(Peer peer, List<Chunk> chunks, Set<String> away) {
        return send(peer, chunks, away.isEmpty() ? Map.of() : Map.of(AWAY, String.join(",", away)));
    }

    private Future<List<State>> send(Peer peer, List<Chunk> chunks, Map<String, String> headers) {
        ByteWriter body = new ByteWriter(Chunk.entryBytes(chunks.size()));
        chunks.forEach(chunk -> chunk.write(body));
        return client.send(peer, HttpMethod.POST, PATH, headers, Buffer.buffer(body.toBytes()))
                .expecting(reply ->
                        reply.statusCode() == Response.OK && reply.body().length() == chunks.size())
                .map(reply -> IntStream.range(0, chunks.size())
                        .mapToObj(index -> State.of(reply.body().getByte(index)))
                        .toList());
    }
}
