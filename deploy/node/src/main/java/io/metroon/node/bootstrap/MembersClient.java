package io.metroon.node.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.metroon.consensus.epoch.ClusterId;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.tls.NodeCertificates;
import io.metroon.replica.log.EpochConfigCodec;
import io.metroon.replica.transport.PeerSecret;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;

/** Asks other nodes about the members, and for changes of them, with a node's keys instead of a login. Blocks. */
public final class MembersClient {
    public static final String MEMBERS = "/peer/v1/members";
    public static final String DRAIN = "/peer/v1/drain";

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final JsonMapper JSON = new JsonMapper();

    private final PeerClient client;

    /** What a node has said. */
    sealed interface Answer {
        Peer peer();
    }

    /** A node whose directory is not formatted yet. */
    record Empty(Peer peer, StoreId store) implements Answer {
        @Override
        public String toString() {
            return "node " + peer.node() + " is empty";
        }
    }

    /** A node with data, the newest epoch that it knows, and whether it deletes no chunk since a restore. */
    record Running(Peer peer, ClusterId cluster, EpochConfig epoch, boolean keepsChunks) implements Answer {
        @Override
        public String toString() {
            return "node " + peer.node() + " is in cluster " + cluster;
        }
    }

    /** A node that may have data. */
    record Silent(Peer peer, String why) implements Answer {
        @Override
        public String toString() {
            return why;
        }
    }

    MembersClient(Vertx vertx, PeerKeys keys) {
        client = new PeerClient(vertx, keys, 1, TIMEOUT_MILLIS);
    }

    static PeerKeys keys(Vertx vertx, NodeConfig config, String cluster, String secret) throws IOException {
        return new PeerKeys(
                config.node(),
                cluster,
                PeerSecret.of(secret.getBytes(StandardCharsets.UTF_8)),
                config.isHttps() ? NodeCertificates.of(vertx, config) : null);
    }

    /**
     * The newest epoch that one of these members knows. The node that asks need not be a member.
     *
     * @throws IOException with the reason of each, if none tells its epoch
     */
    public static EpochConfig newestEpoch(
            Vertx vertx, NodeConfig asking, ClusterBootstrap cluster, List<NodeConfig.Addresses> members)
            throws IOException {
        PeerKeys keys = keys(vertx, asking, cluster.cluster().toString(), cluster.secret());
        List<Answer> answers = new MembersClient(vertx, keys).ask(members);
        return running(answers).stream()
                .filter(node -> node.cluster().equals(cluster.cluster()))
                .findFirst()
                .orElseThrow(() -> new IOException(describe(answers)))
                .epoch();
    }

    /** Asks all at once. */
    List<Answer> ask(List<NodeConfig.Addresses> nodes) {
        Map<Peer, Future<PeerClient.Reply>> replies = new LinkedHashMap<>();
        nodes.stream()
                .map(node -> new Peer(node.node(), node.http()))
                .forEach(peer -> replies.put(peer, begin(peer, HttpMethod.GET, MEMBERS)));
        return replies.entrySet().stream()
                .map(reply -> answer(reply.getKey(), reply.getValue()))
                .toList();
    }

    private static Answer answer(Peer peer, Future<PeerClient.Reply> reply) {
        try {
            JsonNode said = document(peer, reply);
            return said.has("store")
                    ? new Empty(peer, StoreId.parse(said.path("store").asText()))
                    : new Running(
                            peer,
                            ClusterId.parse(said.path("cluster").asText()),
                            EpochConfigCodec.decode(said.required("epoch").binaryValue()),
                            said.path("keepsChunks").asBoolean());
        } catch (IOException | IllegalArgumentException e) {
            return new Silent(peer, String.valueOf(e.getMessage()));
        }
    }

    /** The nodes with data, those with the newest epoch first. */
    static List<Running> running(List<Answer> answers) {
        return answers.stream()
                .filter(Running.class::isInstance)
                .map(Running.class::cast)
                .sorted(Comparator.comparingLong(node -> -node.epoch().epoch()))
                .toList();
    }

    static String describe(List<? extends Answer> answers) {
        return answers.stream().map(Object::toString).collect(Collectors.joining("; "));
    }

    /**
     * Sends a request.
     *
     * @throws IOException with the node's reason if it refuses. Without an answer the outcome is unknown
     */
    JsonNode send(Peer peer, HttpMethod method, String target) throws IOException {
        return document(peer, begin(peer, method, target));
    }

    private Future<PeerClient.Reply> begin(Peer peer, HttpMethod method, String target) {
        return client.send(peer, method, target, Map.of(), Buffer.buffer())
                .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static JsonNode document(Peer peer, Future<PeerClient.Reply> pending) throws IOException {
        PeerClient.Reply reply;
        try {
            reply = pending.toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(
                    peer + " does not answer: "
                            + (cause instanceof SSLException && cause.getCause() != null ? cause.getCause() : cause)
                                    .getMessage(),
                    e);
        }
        if (reply.statusCode() == HttpResponseStatus.NOT_FOUND.code()) {
            throw new IOException(peer + " runs an earlier release, whose members only an operator can change");
        }
        JsonNode said = JSON.readTree(reply.body().getBytes());
        if (reply.statusCode() >= HttpResponseStatus.BAD_REQUEST.code()) {
            String message =
                    "node " + peer.node() + " says: " + said.path("detail").asText();
            throw said.path("code").asText().equals("EINPROGRESS")
                    ? new InProgressException(message)
                    : new IOException(message);
        }
        return said;
    }

    /** The node is still preparing the change. */
    static final class InProgressException extends IOException {
        private static final long serialVersionUID = 1L;

        InProgressException(String message) {
            super(message);
        }
    }
}
