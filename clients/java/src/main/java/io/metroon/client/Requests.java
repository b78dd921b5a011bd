package io.metroon.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends operations as requests, with an idempotency key for each request that changes something. Thread-safe. */
final class Requests {
    private static final String EITHER = HttpReply.PROTOBUF + ", application/json;q=0.9";
    private static final Map<String, String> ACCEPT = Map.of("Accept", EITHER);
    private static final Map<String, String> SENDS_JSON = Map.of("Accept", EITHER, "Content-Type", "application/json");
    private static final Map<String, String> SENDS_PROTOBUF =
            Map.of("Accept", EITHER, "Content-Type", HttpReply.PROTOBUF);

    private static final String TRANSACTIONS = "/v1/transactions";
    private static final String AT = "Metroon-At";
    private static final String LOCK_TOKEN = "Metroon-Lock-Token";

    private final RetryingSender sender;
    private final IdempotencyKeys keys;
    private final Map<String, String> headers;

    /** All headers of the most common request, a linearizable batch in protobuf. */
    private final Map<String, String> batchHeaders;

    /**
     * Creates requests for a sender.
     *
     * @param headers headers for every request
     */
    Requests(RetryingSender sender, IdempotencyKeys keys, Map<String, String> headers) {
        this.sender = sender;
        this.keys = keys;
        this.headers = headers;
        batchHeaders = Map.copyOf(with(SENDS_PROTOBUF, Map.of()));
    }

    /** The same requests with the token of a lock, next to those that they have. */
    Requests holding(String token) {
        String held = headers.get(LOCK_TOKEN);
        Map<String, String> all = with(Map.of(LOCK_TOKEN, held == null ? token : held + ',' + token), Map.of());
        return new Requests(sender, keys, all);
    }

    /** Whether batches are sent in protobuf. */
    boolean knowsProtobuf() {
        return sender.knowsProtobuf();
    }

    /** Sends one operation in its own request. A change ignores the read mode. */
    CompletableFuture<OperationReply> alone(KeyedOperation keyed, ReadMode mode, long deadlineNanos) {
        Operation operation = keyed.operation();
        if (needsBatch(operation)) {
            return together(List.of(keyed), mode, deadlineNanos).thenApply(batch -> batch.get(0));
        }
        return atItsRoute(keyed, mode, deadlineNanos);
    }

    /** Sends an operation that has a route of its own. */
    CompletableFuture<OperationReply> atItsRoute(KeyedOperation keyed, ReadMode mode, long deadlineNanos) {
        Operation operation = keyed.operation();
        Map<String, String> more = operation.changes() ? Map.of() : readHeaders(mode);
        HttpCall call;
        try {
            call = OperationHttp.render(operation, with(ACCEPT, more));
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(unencodable(failure));
        }
        return send(call, List.of(keyed), deadlineNanos)
                .thenApply(reply -> operation instanceof Operation.Read && reply.protobuf()
                        ? ProtobufReply.readResult(ByteBuffer.wrap(reply.body()), reply.revision())
                        : OperationReply.of(reply));
    }

    private static boolean needsBatch(Operation operation) {
        if (operation instanceof Operation.PutContent put) {
            return !put.attributes().equals(Attributes.NONE);
        } else if (operation instanceof Operation.Write) {
            return RequestBatcher.fits(operation);
        }
        return !(operation instanceof Operation.Read) && OperationProtobuf.isRequiredFor(operation);
    }

    private CompletableFuture<HttpReply> send(HttpCall plain, List<KeyedOperation> operations, long deadlineNanos) {
        List<KeyedOperation> changes = KeyedOperation.changes(operations);
        HttpCall call = onlyKeepLeases(operations) ? plain.withHighPriority() : plain;
        if (changes.isEmpty()) {
            return sender.send(call, deadlineNanos);
        }
        KeyedOperation first = changes.get(0);
        return first.hasCallersKey()
                ? sender.send(call.withKey(first.key()), deadlineNanos)
                : once(
                        call,
                        key -> changes.forEach(change -> change.sendWith(key)),
                        keyed -> sender.send(keyed, deadlineNanos));
    }

    /**
     * Sends a change with an idempotency key. If the servers have lost its session, nothing has happened, and it is sent
     * again with a key outside sessions.
     *
     * @param sentWith receives the key before the change is sent
     */
    private CompletableFuture<HttpReply> once(
            HttpCall call, Consumer<String> sentWith, Function<HttpCall, CompletableFuture<HttpReply>> exchange) {
        IdempotencyKeys.Key key;
        try {
            key = keys.next();
        } catch (RuntimeException ofListener) {
            return CompletableFuture.failedFuture(
                    new UnavailableException("the listener for lanes has failed: " + ofListener));
        }
        sentWith.accept(key.text());
        return exchange.apply(call.withKey(key.text()))
                .whenComplete((reply, failure) -> keys.end(key, reply, failure == null ? null : Pending.cause(failure)))
                .thenCompose(reply -> {
                    if (!reply.isKeyExpired()) {
                        return CompletableFuture.completedFuture(reply);
                    }
                    String single = keys.single();
                    sentWith.accept(single);
                    return exchange.apply(call.withKey(single));
                });
    }

    /** No header for linearizable reads: they are the server's default. */
    Map<String, String> readHeaders(ReadMode mode) {
        if (mode instanceof ReadMode.At at) {
            return Map.of(AT, Long.toString(at.revision()));
        }
        return mode instanceof ReadMode.Linearizable ? Map.of() : Map.of("Metroon-Read", readHeader(mode));
    }

    private String readHeader(ReadMode mode) {
        if (mode instanceof ReadMode.Lease) {
            return "lease";
        } else if (mode instanceof ReadMode.Quorum) {
            return "quorum";
        } else if (mode instanceof ReadMode.Bounded bounded) {
            return "bounded=" + bounded.staleness().toMillis();
        } else if (mode instanceof ReadMode.AtLeast atLeast) {
            return "at-least=" + atLeast.revision();
        }
        return mode instanceof ReadMode.OwnWrites ? "at-least=" + Math.max(0, sender.revisionSeen()) : "stale";
    }

    /**
     * Uploads the content of a file.
     *
     * @param sentWith receives the idempotency key
     */
    CompletableFuture<HttpReply> upload(
            MetroonPath path, Consumer<String> sentWith, Duration timeout, ContentSource source, Executor reader) {
        Map<String, String> typed = with(ACCEPT, Map.of("Content-Type", "application/octet-stream"));
        HttpCall call = new HttpCall("PUT", OperationHttp.content(path), typed, HttpCall.NO_BODY, "");
        return once(call, sentWith, keyed -> sender.upload(keyed, timeout, source, reader));
    }

    /**
     * Takes, extends or releases a lock.
     *
     * @param token that of the lock; empty to take one
     * @param sentWith receives the idempotency key
     */
    CompletableFuture<HttpReply> lock(
            String method, MetroonPath path, String token, byte[] body, Consumer<String> sentWith, long deadlineNanos) {
        Map<String, String> own = new HashMap<>(headers);
        own.remove(LOCK_TOKEN);
        if (!token.isEmpty()) {
            own.put(LOCK_TOKEN, token);
        }
        if (body.length > 0) {
            own.put("Content-Type", "application/json");
        }
        HttpCall call = new HttpCall(method, "/v1/locks" + path.encoded(), own, body, "");
        return once(
                method.equals("POST") && !token.isEmpty() ? call.withHighPriority() : call,
                sentWith,
                keyed -> sender.send(keyed, deadlineNanos));
    }

    /** Copies an entry. */
    CompletableFuture<HttpReply> copy(
            MetroonPath from, MetroonPath to, @Nullable Stat replaced, String key, long deadlineNanos) {
        return sender.send(CopyHttp.render(from, to, replaced, headers).withKey(key), deadlineNanos);
    }

    /**
     * Writes behind the end of a file, if its content is unchanged, in a cluster below feature level 11. It takes no idempotency key for that, so the request
     * is not repeated when it may have taken effect.
     *
     * @param key identifies it in errors
     */
    CompletableFuture<HttpReply> append(Stat file, byte[] bytes, String key, long deadlineNanos) {
        String range = "bytes " + file.size() + '-' + (file.size() + bytes.length - 1) + "/*";
        Map<String, String> part = Map.of(
                "Content-Type", "application/octet-stream", "Content-Range", range, "If-Match", file.contentEtag());
        String target = OperationHttp.content(file.path());
        return sender.send(
                new HttpCall("PUT", target, with(ACCEPT, part), bytes, key, HttpCall.Repeat.ONCE, null), deadlineNanos);
    }

    /** Reads what may take a node long: one attempt gets all the time. */
    CompletableFuture<HttpReply> readSlowly(String target, ReadMode mode, long deadlineNanos) {
        Map<String, String> all = with(Map.of(), readHeaders(mode));
        return sender.send(
                new HttpCall("GET", target, all, HttpCall.NO_BODY, "", HttpCall.Repeat.ONCE, null), deadlineNanos);
    }

    void onLanes(ObjIntConsumer<String> listener) {
        keys.onLanes(listener);
    }

    /** A new idempotency key outside sessions. */
    String newKey() {
        return keys.single();
    }

    /**
     * Sends a change of the cluster. Its key only identifies it in errors: the server doesn't store keys for such
     * changes.
     */
    CompletableFuture<HttpReply> change(ClusterChange change, String key, long deadlineNanos) {
        return sender.send(ClusterChangeHttp.render(change, key, headers), deadlineNanos);
    }

    /** Sends a request with a JSON body, which must not be repeated if it may have taken effect. */
    CompletableFuture<HttpReply> once(String method, String target, byte[] body, String key, long deadlineNanos) {
        Map<String, String> typed =
                body.length == 0 ? headers : with(Map.of("Content-Type", "application/json"), Map.of());
        HttpCall.Repeat repeat = key.isEmpty() ? HttpCall.Repeat.HARMLESS : HttpCall.Repeat.ONCE;
        return sender.send(new HttpCall(method, target, typed, body, key, repeat, null), deadlineNanos);
    }

    /** Sends a change without a body, which takes effect once however often it is repeated. */
    CompletableFuture<HttpReply> change(String method, String target, Consumer<String> sentWith, long deadlineNanos) {
        HttpCall call = new HttpCall(method, target, headers, HttpCall.NO_BODY, "");
        return once(call, sentWith, keyed -> sender.send(keyed, deadlineNanos));
    }

    /** The headers of every request. The server's time limit is shorter than the client's, so that its reply arrives in time. */
    static Map<String, String> headers(
            Map<String, String> login, boolean background, Duration timeout, Duration attemptTimeout) {
        Map<String, String> headers = new HashMap<>(login);
        if (background) {
            headers.put("Priority", "u=7");
        }
        long attempt = Math.min(timeout.toSeconds(), attemptTimeout.toSeconds());
        headers.put("Prefer", "wait=" + Math.max(1, attempt - 1));
        return headers;
    }

    /** The value of {@code Authorization} for a user with a password. */
    static String basic(String user, String password) {
        byte[] pair = (user + ':' + password).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    /** Sends a read whose reply is JSON. */
    CompletableFuture<HttpReply> read(String target, ReadMode mode, long deadlineNanos) {
        return sender.send(HttpCall.get(target, with(Map.of(), readHeaders(mode))), deadlineNanos);
    }

    /** Has a node hold its newest revision. */
    CompletableFuture<HttpReply> pin(long deadlineNanos) {
        return sender.send(HttpCall.get("/v1/fs/", with(ACCEPT, Map.of(AT, "now"))), deadlineNanos);
    }

    /** Reads a page of a directory. */
    CompletableFuture<OperationReply> list(String target, ReadMode mode, long deadlineNanos) {
        return sender.send(HttpCall.get(target, with(ACCEPT, readHeaders(mode))), deadlineNanos)
                .thenApply(OperationReply::of);
    }

    /** Downloads what a node has ready. */
    CompletableFuture<HttpReply> download(String target, ReadMode mode, Duration timeout, Download download) {
        return sender.download(
                HttpCall.get(target, with(Map.of(), readHeaders(mode))), timeout, sender.attemptTimeout(), download);
    }

    /**
     * Downloads what a node may take long to prepare. First makes sure that a node answers, so that the long wait is not
     * for a dead one, and asks only one node to prepare it.
     *
     * @param timeout how long the preparation may take
     */
    CompletableFuture<HttpReply> downloadPrepared(String target, Duration timeout, Download download) {
        return read("/v1/cluster", ReadMode.LINEARIZABLE, sender.deadline(timeout))
                .thenCompose(alive -> sender.download(HttpCall.get(target, headers), timeout, timeout, download));
    }

    /**
     * Sends operations as one batch.
     *
     * @param mode for the reads, if there is no change among them; a change makes all linearizable
     * @return never fails: the reply has the failure
     */
    CompletableFuture<BatchReply> together(List<KeyedOperation> keyed, ReadMode mode, long deadlineNanos) {
        List<Operation> operations = new ArrayList<>(keyed.size());
        boolean onlyJson = !sender.knowsProtobuf();
        for (KeyedOperation one : keyed) {
            operations.add(one.operation());
            // With the caller's key, a repetition by another process must have the same bytes.
            onlyJson |= one.hasCallersKey();
        }
        HttpCall call;
        try {
            call = batch(operations, mode, onlyJson);
        } catch (RuntimeException failure) {
            return CompletableFuture.completedFuture(BatchReply.failed(keyed, unencodable(failure)));
        }
        return send(call, keyed, deadlineNanos)
                .thenApply(reply -> BatchReply.of(keyed, reply))
                .exceptionally(failure -> BatchReply.failed(keyed, failure));
    }

    /** Sends changes as one transaction. */
    CompletableFuture<OperationReply> transaction(List<KeyedOperation> changes, long deadlineNanos) {
        List<Operation> operations =
                changes.stream().map(KeyedOperation::operation).toList();
        boolean protobuf = needProtobuf(operations);
        byte[] body;
        try {
            body = protobuf ? OperationProtobuf.batch(operations) : OperationJson.transaction(operations);
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(unencodable(failure));
        }
        HttpCall call =
                new HttpCall("POST", TRANSACTIONS, with(protobuf ? SENDS_PROTOBUF : SENDS_JSON, Map.of()), body, "");
        return send(call, changes, deadlineNanos).thenApply(OperationReply::of);
    }

    /** Not thrown: the thread that encodes a request may serve other calls, which would then wait for ever. */
    private static RefusedException unencodable(RuntimeException failure) {
        if (failure instanceof RefusedException refused) {
            return refused;
        }
        RefusedException invalid = RefusedException.invalid(
                failure instanceof ArithmeticException
                        ? "a time must be between 1677 and 2262"
                        : "an operation can't be encoded: " + failure);
        invalid.initCause(failure);
        return invalid;
    }

    private static boolean onlyKeepLeases(List<KeyedOperation> operations) {
        for (KeyedOperation keyed : operations) {
            if (!(keyed.operation() instanceof LeaseOperation.Renew
                    || keyed.operation() instanceof LeaseOperation.Get)) {
                return false;
            }
        }
        return !operations.isEmpty();
    }

    private static boolean needProtobuf(List<Operation> operations) {
        for (Operation operation : operations) {
            if (OperationProtobuf.isRequiredFor(operation)) {
                return true;
            }
        }
        return false;
    }

    private HttpCall batch(List<Operation> operations, ReadMode mode, boolean onlyJson) {
        Map<String, String> more = readHeaders(mode);
        Map<String, String> inProtobuf = more.isEmpty() ? batchHeaders : with(SENDS_PROTOBUF, more);
        if (needProtobuf(operations)) {
            return new HttpCall("POST", HttpCall.BATCH, inProtobuf, OperationProtobuf.batch(operations), "");
        }
        Supplier<HttpCall> inJson =
                () -> new HttpCall("POST", HttpCall.BATCH, with(SENDS_JSON, more), OperationJson.batch(operations), "");
        if (onlyJson) {
            return inJson.get();
        }
        try {
            byte[] body = OperationProtobuf.batch(operations);
            return new HttpCall("POST", HttpCall.BATCH, inProtobuf, body, "", HttpCall.Repeat.HARMLESS, inJson);
        } catch (ArithmeticException timeOutOfRange) {
            return inJson.get(); // which the server refuses, with the reason
        }
    }

    private Map<String, String> with(Map<String, String> some, Map<String, String> more) {
        if (some.isEmpty() && more.isEmpty()) {
            return headers;
        }
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(some);
        all.putAll(more);
        return all;
    }
}
