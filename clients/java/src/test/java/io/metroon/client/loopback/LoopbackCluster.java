package io.metroon.client.loopback;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Nodes that share one tree and one table of idempotency keys, like a replicated cluster. */
public final class LoopbackCluster implements AutoCloseable {
    private final LoopbackTree tree = new LoopbackTree();
    private final Map<String, Reply> replies = new LinkedHashMap<>();
    private final Set<String> lost = new HashSet<>();
    private final Set<String> withoutReply = new HashSet<>();
    private final List<LoopbackNode> nodes = new ArrayList<>();
    private final Queue<String> streams = new ConcurrentLinkedQueue<>();
    private int effects;
    private int effectsMax = Integer.MAX_VALUE;

    /** A reply, which is repeated for requests with the same key. */
    record Reply(int status, ObjectNode document, boolean replayed) {}

    /** Starts nodes on free ports. */
    public static LoopbackCluster start(int size) {
        LoopbackCluster cluster = new LoopbackCluster();
        for (int id = 1; id <= size; id++) {
            cluster.nodes.add(new LoopbackNode(cluster, id));
        }
        return cluster;
    }

    /** A node by its number, from 1. */
    public LoopbackNode node(int id) {
        return nodes.get(id - 1);
    }

    /** The URLs of all nodes, comma-separated. */
    public String endpoints() {
        return String.join(",", nodes.stream().map(LoopbackNode::url).toList());
    }

    List<LoopbackNode> nodes() {
        return nodes;
    }

    /**
     * Sets the bodies of the next streams of changes, at any node. Each stream breaks off after its body; without a body it stays
     * open and silent. A body that begins with a status is a refusal.
     */
    public void stream(String... bodies) {
        streams.addAll(List.of(bodies));
    }

    /** The body of the next stream, if there is one. */
    Optional<String> nextStream() {
        return Optional.ofNullable(streams.poll());
    }

    /** The tree that all nodes serve. */
    public LoopbackTree tree() {
        return tree;
    }

    /** The number of changes that were executed or refused, without repeated replies. */
    public synchronized int effects() {
        return effects;
    }

    /** Lets all nodes answer 503 once so many more changes were executed or refused. */
    public synchronized void becomeUnavailableAfter(int changes) {
        effectsMax = effects + changes;
    }

    synchronized boolean isUnavailable() {
        return effects >= effectsMax;
    }

    /** The idempotency keys of all requests that were executed, in order. */
    public synchronized List<String> keys() {
        return List.copyOf(replies.keySet());
    }

    /** Drops the sessions of all clients, with their replies. */
    public synchronized void forgetSessions() {
        replies.keySet().stream().filter(key -> key.startsWith("session:")).forEach(key -> lost.add(session(key)));
        replies.keySet().removeIf(key -> lost.contains(session(key)));
    }

    private static String session(String key) {
        return key.substring(0, Math.max(0, key.indexOf('/')));
    }

    /** Executes a change once for each key. */
    synchronized Reply once(String key, Supplier<Reply> change) {
        return answer(key, () -> {
            effects++;
            return refusable(change);
        });
    }

    /** Keeps a key without its reply, as a node does with a large one that has made room. */
    public synchronized void dropReply(String key) {
        replies.remove(key);
        withoutReply.add(key);
    }

    /** Executes a request, or repeats the first reply to its key. */
    synchronized Reply answer(String key, Supplier<Reply> request) {
        Reply first = replies.get(key);
        if (first != null) {
            return new Reply(first.status, first.document, true);
        }
        if (lost.contains(session(key)) || withoutReply.contains(key)) {
            return new Reply(410, document(new Problem(410, "EKEYEXPIRED", "/")), false);
        }
        Reply reply = request.get();
        if (!key.isEmpty()) {
            replies.put(key, reply);
        }
        return reply;
    }

    /** Executes an action, and turns a {@link Problem} into a reply. */
    synchronized Reply refusable(Supplier<Reply> action) {
        try {
            return action.get();
        } catch (Problem problem) {
            return new Reply(problem.status, document(problem), false);
        }
    }

    static ObjectNode document(Problem problem) {
        return LoopbackTree.JSON
                .createObjectNode()
                .put("type", "about:blank")
                .put("title", problem.code)
                .put("status", problem.status)
                .put("detail", problem.code + " says the loopback tree")
                .put("code", problem.code)
                .put("path", problem.path);
    }

    @Override
    public void close() {
        nodes.forEach(LoopbackNode::stop);
    }
}
