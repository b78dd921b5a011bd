package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Response;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** {@code /peer/v1/bucket}: what nodes ask each other about the bucket. Internal, as {@link ChunkFacade} is. Thread-safe. */
final class BucketPeers {
    private static final String PATH = "/peer/v1/bucket";
    private static final String TEXT = "text/plain";
    private static final int CONNECTIONS_MAX = 4;
    private static final long TIMEOUT_MILLIS = 25_000;
    private static final long LEFT_MILLIS = 2_000;

    private final PeerClient client;
    private final Supplier<Members> members;

    /** What a node is asked to do. */
    enum Step {
        /** Succeeds if its settings name the place of a location; for the place in use, with the same parameters. */
        AGREE,
        /** Succeeds if its recipients have this fingerprint. */
        AGREE_ON_RECIPIENTS,
        /** Succeeds if its secret for S3 has this fingerprint. */
        AGREE_ON_S3_SECRET,
        /** Checks that it can use a location. */
        TRY,
        /** Succeeds unless its settings keep it at the endpoint of this location. An earlier release doesn't know it. */
        LEAVE_ENDPOINT,
        /** Succeeds unless its copy from a former endpoint is open. An earlier release doesn't know it. */
        END_COPY,
        /** Uses the bucket that the log names. */
        FOLLOW,
        /** Ends the protection of chunks after a restore. */
        RESUME
    }

    /** Takes a step on this node. Blocks. */
    interface Steps {
        void take(Step step, String location) throws IOException;
    }

    /**
     * What a node has left to move.
     *
     * @param chunks negative until it has counted them
     * @param stuck whether it can't go on for now
     */
    record Left(long chunks, long bytes, boolean stuck) {
        static final Left UNKNOWN = new Left(-1, 0, false);
    }

    BucketPeers(Vertx vertx, PeerKeys keys, Supplier<Members> members) {
        this.members = members;
        client = new PeerClient(vertx, keys, CONNECTIONS_MAX, TIMEOUT_MILLIS);
    }

    static Facade facade(PeerGuard guard, Supplier<Left> left, Steps steps) {
        return () -> List.of(Resource.under(Access.PEER, PATH)
                .reads(HttpMethod.GET, TEXT, call -> {
                    guard.require(call);
                    Left now = left.get();
                    return Future.succeededFuture(text(now.chunks() + " " + now.bytes() + " " + now.stuck()));
                })
                .changes(HttpMethod.POST, TEXT, call -> {
                    guard.require(call);
                    String tail = call.tail();
                    return call.onWorker(() -> take(steps, tail));
                }));
    }

    /** Answers with the reason of a failure, or with nothing. */
    private static Response take(Steps steps, String tail) {
        String[] words = tail.substring(1).split("-", 2);
        try {
            steps.take(Step.valueOf(words[0]), new String(HexFormat.of().parseHex(words[1]), StandardCharsets.UTF_8));
            return text("");
        } catch (IOException e) {
            return text(String.valueOf(e.getMessage()));
        }
    }

    private static Response text(String text) {
        return Response.whole(Response.OK, TEXT, Buffer.buffer(text));
    }

    /** Has all other members take a step, and fails with the reason of one that didn't. Blocks. */
    void require(Step step, String location) throws ContentStoreException {
        Transfers.await(Future.join(members.get().others().stream()
                        .map(peer -> request(peer, step, location))
                        .toList())
                .toCompletionStage());
    }

    /** Whether a majority of the voters has the location in its settings, as this node has. Blocks. */
    boolean agreeOn(String location) throws ContentStoreException {
        return agreeOn(Step.AGREE, location);
    }

    /** Whether a step succeeds on a majority of the voters, with this node. Blocks. */
    boolean agreeOn(Step step, String value) throws ContentStoreException {
        Members now = members.get();
        List<Future<Void>> answers =
                now.voters().stream().map(peer -> request(peer, step, value)).toList();
        Transfers.await(Future.join(answers).otherwiseEmpty().toCompletionStage());
        return answers.stream().filter(Future::succeeded).count() + (now.votes() ? 1 : 0) >= now.needed();
    }

    /** The reasons of the other members that answer, and refuse a step. Blocks. */
    List<String> refusals(Step step, String value) throws ContentStoreException {
        List<Future<String>> reasons = members.get().others().stream()
                .map(peer -> post(peer, step, value)
                        .otherwise("")
                        .map(reason -> reason.isEmpty() ? "" : "node " + peer.node() + ": " + reason))
                .toList();
        Transfers.await(Future.join(reasons).toCompletionStage());
        return reasons.stream()
                .map(Future::result)
                .filter(reason -> !reason.isEmpty())
                .toList();
    }

    private Future<String> post(Peer peer, Step step, String value) {
        // In the path, which the proof of the request covers.
        return ask(
                peer, HttpMethod.POST, step + "-" + HexFormat.of().formatHex(value.getBytes(StandardCharsets.UTF_8)));
    }

    private Future<Void> request(Peer peer, Step step, String location) {
        return post(peer, step, location)
                .otherwise(silent -> "it doesn't answer")
                .compose(reason -> reason.isEmpty()
                        ? Future.succeededFuture()
                        : Future.failedFuture("node " + peer.node() + ": " + reason));
    }

    /** What each other member has left. One that doesn't answer counts as stuck. */
    CompletionStage<SortedMap<Integer, Left>> left() {
        SortedMap<Integer, Left> all = new ConcurrentSkipListMap<>();
        return Future.join(members.get().others().stream()
                        .map(peer -> ask(peer, HttpMethod.GET, "left")
                                .timeout(LEFT_MILLIS, TimeUnit.MILLISECONDS)
                                .map(text -> text.split(" ", -1))
                                .map(words -> new Left(
                                        Long.parseLong(words[0]),
                                        Long.parseLong(words[1]),
                                        Boolean.parseBoolean(words[2])))
                                .otherwise(new Left(-1, 0, true))
                                .andThen(left -> all.put(peer.node(), left.result())))
                        .toList())
                .map(all)
                .toCompletionStage();
    }

    private Future<String> ask(Peer peer, HttpMethod method, String tail) {
        return client.send(peer, method, PATH + '/' + tail, Map.of(), Buffer.buffer())
                .compose(reply -> reply.statusCode() == Response.OK
                        ? Future.succeededFuture(reply.body().toString())
                        : Future.failedFuture("status " + reply.statusCode()));
    }
}
