package io.metroon.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * All operations of the client, as pending results. The asynchronous and the blocking client differ only in how they
 * wait for them. Thread-safe.
 */
final class ClientOperations {

    private final RetryingSender sender;
    private final Requests calls;
    private final Batchers batchers;
    private final Duration timeout;
    private final InFlightCalls inFlight;
    private final Executor executor;
    private final ReadMode readMode;
    private final Watching.Connection watching;

    /** The batchers for reads and for changes; empty if batching is off. */
    record Batchers(Optional<RequestBatcher> reads, Optional<RequestBatcher> changes) {
        /** {@code requestsMax} is that of each; 0 for none. */
        static Batchers of(Requests calls, Transport transport, int requestsMax) {
            return new Batchers(batcher(calls, transport, requestsMax), batcher(calls, transport, requestsMax));
        }

        private static Optional<RequestBatcher> batcher(Requests calls, Transport transport, int requestsMax) {
            return requestsMax > 0
                    ? Optional.of(new RequestBatcher(calls, transport::execute, requestsMax, System::nanoTime))
                    : Optional.empty();
        }
    }

    /**
     * The operations of a client.
     *
     * @param executor runs reads and writes of the caller's streams
     */
    ClientOperations(
            RetryingSender sender,
            Requests calls,
            Batchers batchers,
            Duration timeout,
            InFlightCalls inFlight,
            Executor executor,
            ReadMode readMode,
            Watching.Connection watching) {
        this.sender = sender;
        this.calls = calls;
        this.batchers = batchers;
        this.timeout = timeout;
        this.inFlight = inFlight;
        this.executor = executor;
        this.readMode = readMode;
        this.watching = watching;
    }

    ClientOperations reading(ReadMode mode) {
        return new ClientOperations(sender, calls, batchers, timeout, inFlight, executor, mode, watching);
    }

    ClientOperations within(Duration limit) {
        // Calls that share a request share its deadline.
        Batchers own = new Batchers(
                batchers.reads().map(RequestBatcher::another),
                batchers.changes().map(RequestBatcher::another));
        return new ClientOperations(sender, calls, own, limit, inFlight, executor, readMode, watching);
    }

    /** The same operations with the token of a lock, each in its own request. */
    ClientOperations holding(String token) {
        Batchers none = new Batchers(Optional.empty(), Optional.empty());
        return new ClientOperations(
                sender, calls.holding(token), none, timeout, inFlight, executor, readMode, watching);
    }

    void onLanes(ObjIntConsumer<String> listener) {
        calls.onLanes(listener);
    }

    long revisionSeen() {
        return sender.revisionSeen();
    }

    long requestsSent() {
        return sender.sent.get();
    }

    List<String> discoveredNodes() {
        return sender.endpoints.discovered().stream().map(Object::toString).toList();
    }

    /** The time limit for a call. */
    Duration timeout() {
        return timeout;
    }

    Pending<Outcome.Done> execute(Operation operation) {
        KeyedOperation keyed = new KeyedOperation(operation);
        return done(keyed, inFlight.track(() -> submit(keyed)));
    }

    /** Executes an operation with the caller's idempotency key, in its own request. */
    Pending<Outcome.Done> execute(Operation operation, String key) {
        KeyedOperation keyed = new KeyedOperation(operation, key);
        return done(keyed, inFlight.track(() -> calls.alone(keyed, readMode, deadline())));
    }

    private static Pending<Outcome.Done> done(KeyedOperation keyed, CompletableFuture<OperationReply> answer) {
        return keyed.operation().changes()
                ? Pending.ofChange(answer, keyed::key, ClientOperations::done)
                : Pending.ofRead(answer, ClientOperations::done);
    }

    Pending<Stat> stated(Operation operation) {
        return execute(operation).map(Outcome.Done::stat).map(stat -> stat.orElseThrow());
    }

    Pending<Boolean> exists(MetroonPath path) {
        KeyedOperation keyed = new KeyedOperation(new Operation.GetStat(path, false));
        return Pending.ofRead(inFlight.track(() -> submit(keyed)), ClientOperations::found);
    }

    /** Fails unless the cluster answers reads of this mode and knows the user. */
    Pending<OperationReply> ping() {
        KeyedOperation keyed = new KeyedOperation(new Operation.GetStat(MetroonPath.ROOT, false));
        return Pending.ofRead(inFlight.track(() -> submit(keyed)), answer -> {
            // Some tokens don't reach the root.
            return answer.status() == 403 || answer.status() == 404 ? answer : answer.orThrow();
        });
    }

    Pending<Long> pin() {
        return Pending.ofRead(inFlight.track(() -> calls.pin(deadline())), reply -> {
            // The revision is held also for a token that doesn't reach the root.
            if (reply.status() != 403) {
                OperationReply.of(reply).orThrow();
            }
            return reply.revision();
        });
    }

    /** Reads a document in this read mode, and waits for it. */
    JsonNode document(String target) {
        return OperationReply.of(Pending.await(() -> read(target))).orThrow().json();
    }

    private static boolean found(OperationReply answer) {
        if (answer.isRefusal() && answer.status() != 404) {
            throw answer.refusal();
        }
        return !answer.isRefusal();
    }

    private CompletableFuture<OperationReply> submit(KeyedOperation keyed) {
        boolean changes = keyed.operation().changes();
        Optional<RequestBatcher> batcher = changes ? batchers.changes() : batchers.reads();
        ReadMode mode = changes ? ReadMode.LINEARIZABLE : readMode;
        long deadline = deadline();
        if (batcher.isEmpty() || !RequestBatcher.fits(keyed.operation())) {
            return calls.alone(keyed, mode, deadline);
        }
        CompletableFuture<OperationReply> answer = batcher.get().submit(keyed, mode, deadline);
        return keyed.operation() instanceof Operation.Read read
                ? answer.thenCompose(reply -> isCutShort(read, reply)
                        ? calls.alone(keyed, mode, deadline)
                        : CompletableFuture.completedFuture(reply))
                : answer;
    }

    /** In a batch, a read ends after 1,024 pieces, and isn't tried on another node if a chunk can't be read. */
    private static boolean isCutShort(Operation.Read read, OperationReply reply) {
        if (reply.isRefusal()) {
            return reply.status() >= 500;
        }
        Bytes part = done(reply).bytes();
        return part.buffer().remaining() < Math.min(read.length(), part.stat().size() - read.offset());
    }

    Pending<List<Outcome>> batch(List<Operation> operations) {
        List<KeyedOperation> keyed = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            keyed.add(new KeyedOperation(operation));
        }
        CompletableFuture<BatchReply> reply = inFlight.track(() -> calls.together(keyed, readMode, deadline()));
        List<KeyedOperation> changes = KeyedOperation.changes(keyed);
        return changes.isEmpty()
                ? Pending.ofRead(reply, ClientOperations::outcomes)
                : Pending.ofChange(reply, changes.get(0)::key, ClientOperations::outcomes);
    }

    /** Executes all changes or none, with the caller's idempotency key if there is one. */
    Pending<List<Outcome.Done>> transaction(List<Operation> changes, @Nullable String key) {
        List<KeyedOperation> keyed = changes.stream()
                .map(change -> key == null ? new KeyedOperation(change) : new KeyedOperation(change, key))
                .toList();
        return Pending.ofChange(
                inFlight.track(() -> calls.transaction(keyed, deadline())),
                () -> keyed.isEmpty() ? "" : keyed.get(0).key(),
                reply -> reply.orThrow().results().stream()
                        .map(ClientOperations::done)
                        .toList());
    }

    private static List<Outcome> outcomes(BatchReply batch) {
        Outcome[] outcomes = new Outcome[batch.operations().size()];
        for (int i = 0; i < outcomes.length; i++) {
            outcomes[i] = outcome(batch, i);
        }
        return List.of(outcomes);
    }

    private static Outcome outcome(BatchReply batch, int index) {
        OperationReply answer;
        try {
            answer = batch.get(index);
        } catch (MetroonException unanswered) {
            return new Outcome.Failed(unanswered);
        }
        return answer.isRefusal() ? new Outcome.Failed(answer.refusal()) : done(answer);
    }

    private static Outcome.Done done(OperationReply answer) {
        Stat stat = answer.orThrow().body().stat();
        return new Outcome.Done(
                Optional.ofNullable(stat),
                answer.status() == 201,
                answer.replayed(),
                answer.revision(),
                Optional.ofNullable(answer.body().result(stat)));
    }

    Pending<Page> list(MetroonPath path, Listing listing) {
        String target =
                OperationHttp.fs(path) + "?list&limit=" + listing.limit() + parameter("cursor", listing.cursor())
                        + parameter("glob", listing.glob()) + OperationHttp.anchor('&', path);
        return Pending.ofRead(
                inFlight.track(() -> calls.list(target, readMode, deadline())),
                reply -> reply.orThrow().body().page());
    }

    private static String parameter(String name, @Nullable String value) {
        return value == null ? "" : "&" + name + "=" + PercentCode.encode(value);
    }

    Pending<byte[]> getContent(MetroonPath path, long from, long length) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        return download(path, new Download(Download.to(out, Runnable::run), from, length))
                .map(bytes -> out.toByteArray());
    }

    Pending<Long> getContent(MetroonPath path, OutputStream out) {
        return download(path, new Download(Download.to(out, executor)));
    }

    Pending<Long> getContent(Stat file, OutputStream out) {
        return download(file.path(), new Download(Download.to(out, executor), file.inode()));
    }

    Pending<Long> getVersion(MetroonPath path, long id, OutputStream out) {
        return download(path, OperationHttp.content(path) + "?version=" + id, new Download(Download.to(out, executor)));
    }

    /** A stream of a part of a file, after the first bytes have arrived. */
    InputStream open(MetroonPath path, long from, long length) {
        ContentInput in = new ContentInput(inFlight::isClosed);
        CompletableFuture<Long> all =
                download(path, new Download(in, from, length)).on(Runnable::run);
        Pending.whenDone(all, (bytes, failure) -> in.end(failure));
        in.open();
        return in;
    }

    private Pending<Long> download(MetroonPath path, Download download) {
        return download(path, OperationHttp.content(path), download);
    }

    private Pending<Long> download(MetroonPath path, String target, Download download) {
        return Pending.ofRead(inFlight.track(() -> calls.download(target, readMode, timeout, download)), reply -> {
            if (reply.status() == 412) {
                throw new RefusedException(
                        ErrorCode.ECONDITION, 412, path, path + " changed during the download: download it again");
            }
            boolean behindTheEnd = reply.status() == 416;
            if (!behindTheEnd) {
                OperationReply.of(reply).orThrow();
            }
            if (download.isOfAnotherFile(reply)) {
                throw new RefusedException(ErrorCode.ECONDITION, 412, path, path + " was replaced by another file");
            }
            return download.bytes();
        });
    }

    Pending<Stat> putContent(MetroonPath path, byte[] content) {
        return stated(new Operation.PutContent(path, Octets.of(content), Attributes.NONE, Precondition.NONE));
    }

    Pending<Stat> putContent(MetroonPath path, ContentSource source) {
        AtomicReference<String> key = new AtomicReference<>("");
        return Pending.ofChange(
                inFlight.track(() -> calls.upload(path, key::set, timeout, source, executor)),
                key::get,
                reply -> done(OperationReply.of(reply)).stat().orElseThrow());
    }

    /** Appends in a request of its own, which a cluster below feature level 11 refuses at once. A batch would wait for that level. */
    Pending<Outcome.Done> append(MetroonPath path, byte[] bytes) {
        KeyedOperation keyed =
                new KeyedOperation(new Operation.Write(path, Operation.Write.APPEND, ByteBuffer.wrap(bytes)));
        return done(keyed, inFlight.track(() -> calls.atItsRoute(keyed, readMode, deadline())));
    }

    /** Writes behind the end of a file that has not changed since its attributes were read. */
    Pending<Stat> append(Stat file, byte[] bytes) {
        String key = calls.newKey();
        return Pending.ofChange(
                inFlight.track(() -> calls.append(file, bytes, key, deadline())),
                () -> key,
                reply -> done(OperationReply.of(reply)).stat().orElseThrow());
    }

    /** Copies one entry, a directory without its entries. */
    Pending<HttpReply> copy(MetroonPath from, MetroonPath to, @Nullable Stat replaced) {
        String key = calls.newKey();
        return Pending.ofChange(
                inFlight.track(() -> calls.copy(from, to, replaced, key, deadline())), () -> key, reply -> {
                    CopyHttp.requireDone(reply, from, to);
                    return reply;
                });
    }

    /** Takes, extends or releases a lock, and returns what the server tells of it. */
    Pending<JsonNode> lock(String method, MetroonPath path, String token, byte[] body) {
        AtomicReference<String> key = new AtomicReference<>("");
        return Pending.ofChange(
                inFlight.track(() -> calls.lock(method, path, token, body, key::set, deadline())),
                key::get,
                reply -> OperationReply.of(reply).orThrow().json());
    }

    /** Counts on a server, which knows the operation from HDFS. */
    Pending<ContentSummary> contentSummary(MetroonPath path) {
        String target = "/webhdfs/v1" + path.encoded() + "?op=GETCONTENTSUMMARY";
        return Pending.ofRead(inFlight.track(() -> calls.readSlowly(target, readMode, deadline())), reply -> {
            JsonNode json = OperationReply.of(reply).json();
            if (reply.status() >= 300) {
                boolean absent = reply.status() == 404 && json.has("RemoteException");
                String code = absent ? "ENOENT" : reply.status() == 403 ? "EACCES" : "HTTP" + reply.status();
                String detail = json.path("RemoteException").path("message").asText("HTTP status " + reply.status());
                throw new RefusedException(code, reply.status(), path, detail);
            }
            JsonNode summary = json.path("ContentSummary");
            return new ContentSummary(
                    summary.path("length").asLong(),
                    summary.path("fileCount").asLong(),
                    summary.path("directoryCount").asLong());
        });
    }

    Pending<Cluster> cluster() {
        return read("/v1/cluster")
                .map(reply ->
                        ClusterJson.read(OperationReply.of(reply).orThrow().json()));
    }

    /** The answering node, as it sees itself. */
    Pending<Cluster.Node> self() {
        return read("/v1/cluster?self")
                .map(reply -> ClusterJson.read(
                                OperationReply.of(reply).orThrow().json())
                        .nodes()
                        .get(0));
    }

    Pending<ClusterChange.Done> change(ClusterChange change) {
        String key = calls.newKey();
        return Pending.ofChange(
                inFlight.track(() -> calls.change(change, key, deadline())),
                () -> key,
                reply -> ClusterChangeHttp.read(OperationReply.of(reply)));
    }

    /** Sends one request about users or tokens, waits for the reply, and returns its document. A change is sent once. */
    JsonNode json(String method, String target, byte[] body) {
        String key = method.equals("GET") ? "" : calls.newKey();
        CompletableFuture<HttpReply> reply = inFlight.track(() -> calls.once(method, target, body, key, deadline()));
        Function<HttpReply, JsonNode> read =
                one -> OperationReply.of(one).orThrow().json();
        return (key.isEmpty()
                        ? Pending.<HttpReply, JsonNode>ofRead(reply, read)
                        : Pending.<HttpReply, JsonNode>ofChange(reply, () -> key, read))
                .await();
    }

    /**
     * Sends a request without a body. Blocks.
     *
     * @param keyed whether the route takes an idempotency key, so that a change can be repeated
     */
    HttpReply exchange(String method, String target, boolean keyed) {
        if (method.equals("GET")) {
            return Pending.await(() -> read(target));
        }
        AtomicReference<String> key = new AtomicReference<>(calls.newKey());
        CompletableFuture<HttpReply> reply = CallingThread.run(() -> inFlight.track(() -> keyed
                ? calls.change(method, target, key::set, deadline())
                : calls.once(method, target, HttpCall.NO_BODY, String.valueOf(key.get()), deadline())));
        return Pending.<HttpReply, HttpReply>ofChange(reply, () -> String.valueOf(key.get()), whole -> whole)
                .await();
    }

    /** All pages of a listing, whose target has no query. Blocks. */
    List<JsonNode> pages(String target) {
        List<JsonNode> pages = new ArrayList<>();
        String query = "";
        do {
            JsonNode page = json("GET", target + query, HttpCall.NO_BODY);
            pages.add(page);
            query = page.hasNonNull("cursor") ? "?cursor=" + page.path("cursor").asText() : "";
        } while (!query.isEmpty());
        return pages;
    }

    Pending<Backup> backup(OutputStream out, boolean withContent) {
        return backup(withContent ? "" : "?content=false", out, (backup, losses) -> backup);
    }

    /** Downloads a backup, and checks that its end has arrived. */
    <T> Pending<T> backup(String query, OutputStream out, BiFunction<Backup, Optional<BackupLosses>, T> result) {
        BackupTail tail = new BackupTail(out);
        return prepared(
                "/v1/backup" + query,
                tail,
                (revision, bytes) -> result.apply(new Backup(revision, bytes), tail.losses()));
    }

    /** Downloads a body that a node makes as it goes. The result comes from its revision and its length. */
    <T> Pending<T> prepared(String target, OutputStream out, BiFunction<Long, Long, T> result) {
        Download download = new Download(Download.to(out, executor));
        return Pending.ofRead(inFlight.track(() -> calls.downloadPrepared(target, timeout, download)), reply -> {
            OperationReply.of(reply).orThrow();
            return result.apply(reply.revision(), download.bytes());
        });
    }

    Pending<QuietSpan> quietSpan(MetroonPath path, long after) {
        String target = "/v1/watch" + path.encoded() + "?live=false&after=" + after;
        QuietSpanReader reader = new QuietSpanReader(after);
        return Pending.ofRead(
                inFlight.track(() -> calls.download(target, readMode, timeout, new Download(reader))), reader::result);
    }

    /** Each subscriber gets its own streams, and its events on the given executor. */
    Flow.Publisher<WatchEvent> watch(MetroonPath path, long after, Executor receiver) {
        return watch(path, after, receiver, () -> {});
    }

    Flow.Publisher<WatchEvent> watch(MetroonPath path, long after, Executor receiver, Runnable broken) {
        return subscriber -> subscribe(path, after, new EventDelivery(subscriber, receiver), subscriber, broken);
    }

    /**
     * For blocking callers: a subscription from now on waits until a node has said which revision that is, or until it has ended.
     * Otherwise a change that the caller makes next could come before it. An event loop can't wait, since it may be the one to read the answer.
     */
    Flow.Publisher<WatchEvent> begunWatch(MetroonPath path, long after, Executor receiver) {
        return subscriber -> {
            EventDelivery delivery = new EventDelivery(subscriber, receiver);
            subscribe(path, after, delivery, subscriber, () -> {});
            if (after == Watching.FROM_NOW && !VertxStreams.isOnEventLoop()) {
                try {
                    Pending.ofRead(delivery.begun(), begun -> delivery).await();
                } catch (MetroonException interrupted) {
                    delivery.cancel();
                    throw interrupted;
                }
            }
        };
    }

    private void subscribe(
            MetroonPath path,
            long after,
            EventDelivery delivery,
            Flow.Subscriber<? super WatchEvent> subscriber,
            Runnable broken) {
        subscriber.onSubscribe(delivery);
        new Watching(watching, path, after, delivery, broken).start();
    }

    private Pending<HttpReply> read(String target) {
        return Pending.ofRead(inFlight.track(() -> calls.read(target, readMode, deadline())), reply -> reply);
    }

    private long deadline() {
        return sender.deadline(timeout);
    }
}
