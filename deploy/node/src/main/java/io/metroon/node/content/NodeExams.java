package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Transfers;
import io.metroon.gateway.auth.Access;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Resource;
import io.metroon.gateway.http.Response;
import io.metroon.node.disk.NodeDisks;
import io.metroon.node.peer.Peer;
import io.metroon.node.peer.PeerClient;
import io.metroon.node.peer.PeerGuard;
import io.metroon.node.peer.PeerKeys;
import io.metroon.node.status.DiskStatus;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * {@code /peer/v1/exam}: a node has another look at its disks or its namespace, now. Internal, as {@link ChunkFacade} is. A node of an
 * earlier release can't. It passes, unless it was to read its namespace. Thread-safe.
 */
final class NodeExams {
    /** How the finding about a damaged namespace begins. */
    static final String DAMAGED = "has a damaged namespace: ";

    /** How the finding begins about a node that can vote, but not store. */
    static final String NO_WRITES = "can't write: ";

    static final String SILENT = "did not answer";

    private static final String PATH = "/peer/v1/exam";
    private static final String TEXT = "text/plain";
    private static final String DISKS = "disks";
    private static final String TRUST = "trust";
    private static final String READ = "read-";
    private static final String BUSY = "busy";
    private static final int NOT_FOUND = 404;
    private static final int RUNNING_MAX = 8;
    private static final long TIMEOUT_MILLIS = 10_000;
    private static final long BUSY_AFTER_MILLIS = 3_000;
    private static final Duration CATCH_UP = Duration.ofSeconds(10);

    private final PeerClient client;
    private final OwnReplica replica;
    private final NodeDisks disks;
    private final Map<String, CompletableFuture<String>> running = new HashMap<>();
    private volatile NodeContent.StoreExam store = read -> Optional.empty();

    NodeExams(Vertx vertx, PeerKeys keys, OwnReplica replica, NodeDisks disks) {
        this.replica = replica;
        this.disks = disks;
        client = new PeerClient(vertx, keys, RUNNING_MAX, TIMEOUT_MILLIS);
    }

    void examineWith(NodeContent.StoreExam exam) {
        store = exam;
    }

    Facade facade(PeerGuard guard) {
        return () -> List.of(Resource.under(Access.PEER, PATH).changes(HttpMethod.POST, TEXT, call -> {
            guard.require(call);
            return call.here(own(call.tail().substring(1)))
                    .map(finding -> Response.whole(Response.OK, TEXT, Buffer.buffer(finding)));
        }));
    }

    /** Probes the disks of this node and of others. Returns the findings about those that can't vote or write, by node. Blocks. */
    SortedMap<Integer, String> ofDisks(List<Peer> others) throws ContentStoreException {
        return findings(others, DISKS);
    }

    /** The same about those that are in doubt or quarantined. */
    SortedMap<Integer, String> ofTrust(List<Peer> others) throws ContentStoreException {
        return findings(others, TRUST);
    }

    /** The same for the namespace, which has the names and the small files. With {@code read}, each node verifies all of it. */
    SortedMap<Integer, String> ofNamespaces(List<Peer> others, boolean read) throws ContentStoreException {
        return findings(others, (read ? READ : "look-") + UUID.randomUUID());
    }

    private SortedMap<Integer, String> findings(List<Peer> others, String exam) throws ContentStoreException {
        Map<Integer, CompletionStage<String>> asked = new HashMap<>();
        others.forEach(peer -> asked.put(peer.node(), untilDone(() -> ask(peer, exam))));
        asked.put(replica.node(), untilDone(() -> own(exam)));
        SortedMap<Integer, String> findings = new TreeMap<>();
        for (Map.Entry<Integer, CompletionStage<String>> node : asked.entrySet()) {
            findings.put(node.getKey(), Transfers.await(node.getValue()));
        }
        findings.values().removeIf(String::isEmpty);
        return findings;
    }

    private static CompletionStage<String> untilDone(Supplier<CompletionStage<String>> asking) {
        return asking.get()
                .thenCompose(finding ->
                        finding.equals(BUSY) ? untilDone(asking) : CompletableFuture.completedFuture(finding));
    }

    private CompletionStage<String> ask(Peer peer, String exam) {
        return client.send(peer, HttpMethod.POST, PATH + '/' + exam, Map.of(), Buffer.buffer())
                .map(reply -> finding(exam, reply))
                .otherwise(SILENT)
                .toCompletionStage();
    }

    static String finding(String exam, PeerClient.Reply reply) {
        if (reply.statusCode() == NOT_FOUND) {
            return exam.startsWith(READ)
                    ? "runs an earlier release, which can't verify its namespace and small files"
                    : "";
        }
        return reply.statusCode() == Response.OK ? reply.body().toString() : SILENT;
    }

    /** The rest of a sentence that begins with this node; empty if all is well. An exam that takes long is asked for again by its name. */
    private synchronized CompletionStage<String> own(String exam) {
        if (exam.equals(DISKS)) {
            return disks.prove().thenApplyAsync(this::findingOfDisks, NodeExams::onNewThread);
        }
        if (exam.equals(TRUST)) {
            return CompletableFuture.completedFuture(
                    replica.isTrusted() ? "" : "is in doubt, is quarantined, or still reads its log");
        }
        if (!running.containsKey(exam)) {
            if (running.size() >= RUNNING_MAX && !running.values().removeIf(CompletableFuture::isDone)) {
                return CompletableFuture.completedFuture("runs too many checks");
            }
            running.put(
                    exam,
                    CompletableFuture.supplyAsync(
                            () -> examineNamespace(exam.startsWith(READ)), NodeExams::onNewThread));
        }
        return Objects.requireNonNull(running.get(exam))
                .copy()
                .completeOnTimeout(BUSY, BUSY_AFTER_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void onNewThread(Runnable task) {
        Transfers.threads("exam").newThread(task).start();
    }

    /** By the same rule as the status. */
    private String findingOfDisks(Optional<String> failure) {
        if (disks.logFailure().isEmpty() && !DiskStatus.write(disks.status())) {
            return NO_WRITES + failure.orElse("its disks are full, have failed, or are unproven");
        }
        return failure.map(why -> "can't vote: " + why).orElse("");
    }

    private String examineNamespace(boolean read) {
        try {
            for (long began = System.nanoTime(); !replica.catchUp() || !replica.isTrusted(); ) {
                if (System.nanoTime() - began > CATCH_UP.toNanos()) {
                    return "is not up to date, is in doubt, or is quarantined";
                }
                LockSupport.parkNanos(CATCH_UP.toNanos() / 50);
            }
            return store.damage(read).map(what -> DAMAGED + what).orElse("");
        } catch (IOException | RuntimeException e) {
            return "could not examine its namespace: " + e.getMessage();
        }
    }
}
