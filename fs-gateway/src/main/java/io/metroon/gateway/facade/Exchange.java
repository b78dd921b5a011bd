package io.metroon.gateway.facade;

import io.metroon.content.ChunkBytes;
import io.metroon.gateway.admission.Admission;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.auth.AuditLog;
import io.metroon.gateway.content.ContentRead;
import io.metroon.gateway.content.ContentReader;
import io.metroon.gateway.content.ContentService;
import io.metroon.gateway.content.ContentWrite;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PercentCoding;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.QueryParameters;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.http.Sender;
import io.metroon.namespace.AccountChange;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Guard;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Stat;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.streams.ReadStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One request as an {@link Action} sees it, and the service that answers it. Confined to the request's event loop,
 * where all its futures complete.
 */
public final class Exchange {
    // Larger bodies are parsed on a worker thread, to keep the event loop free.
    private static final int PARSED_ON_LOOP_BYTES_MAX = 64 << 10;

    private static final Set<HttpMethod> MAKING = Set.of(HttpMethod.PUT, HttpMethod.MKCOL, HttpMethod.LOCK);

    private final HttpServerRequest request;
    private final Sender sender;
    private final Admission.Permit permit;
    private final Context context;
    private final Resource resource;
    private final NamespaceService service;
    private final ContentService contents;
    private final Bounds bounds;
    private final Duration timeout;
    private final Optional<Caller> caller;
    private final long loginUntilMillis;
    private final Guard settled;
    /** The entry that {@code If-Match} is about, if it was missing at the check and the request would not make it. */
    private final @Nullable FilePath missing;

    private @Nullable QueryParameters parameters;

    public Exchange(
            HttpServerRequest request,
            Sender sender,
            Admission.Permit permit,
            Context context,
            Resource resource,
            NamespaceService service,
            ContentService contents,
            Bounds bounds,
            Duration timeout,
            Optional<Caller> caller,
            long loginUntilMillis) {
        this.request = request;
        this.sender = sender;
        this.permit = permit;
        this.context = context;
        this.resource = resource;
        this.service = service;
        this.contents = contents;
        this.bounds = bounds;
        this.timeout = timeout;
        this.loginUntilMillis = loginUntilMillis;
        this.caller = caller;
        settled = Guard.NONE;
        missing = null;
    }

    private Exchange(Exchange exchange, Guard settled, @Nullable FilePath missing) {
        request = exchange.request;
        sender = exchange.sender;
        permit = exchange.permit;
        context = exchange.context;
        resource = exchange.resource;
        service = exchange.service;
        contents = exchange.contents;
        bounds = exchange.bounds;
        timeout = exchange.timeout;
        loginUntilMillis = exchange.loginUntilMillis;
        caller = exchange.caller;
        this.settled = settled;
        this.missing = missing;
    }

    /** This request with the rights of a user who became known only after its head, in a namespace that has no caller yet. */
    public Exchange as(Caller user, NamespaceService namespace) {
        NamespaceService seen = namespace.as(user);
        return new Exchange(
                request,
                sender,
                permit,
                context,
                resource,
                seen,
                contents.through(seen),
                bounds,
                timeout,
                Optional.of(user),
                loginUntilMillis);
    }

    /** The method. */
    public HttpMethod method() {
        return request.method();
    }

    /** The user who sends the request; empty while the cluster has no users. */
    public String user() {
        return caller.map(Caller::user).orElse("");
    }

    /** When a login ends of which the namespace knows no end, in milliseconds since 1970. An endless response must stop there. */
    public long loginUntilMillis() {
        return loginUntilMillis;
    }

    /** The header fields, without credentials. */
    public MultiMap headers() {
        return request.headers();
    }

    /** TLS of the connection, with the client's certificate if it has shown one; absent without TLS. */
    public @Nullable SSLSession tls() {
        return request.connection().sslSession();
    }

    /** The raw path after that of the resource, neither decoded nor normalised. */
    public String tail() {
        return request.path().substring(resource.path().length());
    }

    /** The raw path and query, as received. */
    public String target() {
        return request.uri();
    }

    /** The query parameters. */
    public QueryParameters parameters() {
        if (parameters == null) {
            parameters = QueryParameters.parse(request.query());
        }
        return parameters;
    }

    /** The raw query, absent if there is none; for façades with their own rules for parameters. */
    public @Nullable String rawQuery() {
        return request.query();
    }

    /** The full URL of this request as the client knows it, for redirects. */
    public String url() {
        String query = request.query() == null ? "" : '?' + request.query();
        return sender.base() + PercentCoding.legal(request.path() + query);
    }

    /** Whether a URL names this gateway, by any of its known names. */
    public boolean isOurs(URI url) {
        return sender.isOurs(url);
    }

    /** The namespace with the rights of the user. */
    public NamespaceService service() {
        return service;
    }

    public boolean isRead() {
        return RequestHeaders.SAFE_METHODS.contains(method());
    }

    public ReadMode readMode() {
        return RequestHeaders.readMode(headers());
    }

    /** The limits of the namespace. */
    public Limits limits() {
        return service.limits();
    }

    /** The body of a metadata request. */
    public Future<Buffer> metadataBody() {
        return body(bounds.metadataBytesMax(), ErrorCode.E2BIG);
    }

    /**
     * The body, up to a limit. Call it before the action returns.
     *
     * @param tooLarge error code for a longer body
     */
    public Future<Buffer> body(int bytesMax, ErrorCode tooLarge) {
        requireNoCoding();
        return RequestBody.read(
                request,
                permit.memory(),
                bytesMax,
                () -> HttpErrors.tooLarge(tooLarge, bytesMax),
                bounds,
                context,
                timeout());
    }

    private void requireNoCoding() {
        String coding = headers().get(HttpHeaders.CONTENT_ENCODING);
        if (coding != null && !coding.strip().equalsIgnoreCase("identity")) {
            throw HttpErrors.unsupportedMediaType("Content-Encoding is not supported: " + coding);
        }
    }

    /** Completes at the end of a request without a body, or with an empty chunked one, else fails. Call it before the action returns. */
    public Future<Void> requireNoBody() {
        return RequestBody.read(
                        request,
                        permit.memory(),
                        0,
                        () -> HttpErrors.unsupportedMediaType(method() + " must not have a body here"),
                        bounds,
                        context,
                        Duration.ZERO)
                .mapEmpty();
    }

    /** Whether the request declares a body, perhaps an empty one: by its length, type or transfer coding; always over HTTP/2. */
    public boolean declaresBody() {
        return headers().contains(HttpHeaders.CONTENT_LENGTH)
                || headers().contains(HttpHeaders.CONTENT_TYPE)
                || headers().contains(HttpHeaders.TRANSFER_ENCODING)
                || request.version() == HttpVersion.HTTP_2;
    }

    /** Parses a body, on a worker thread if it is long. */
    public <T> Future<T> parse(Buffer body, Callable<T> parser) {
        if (body.length() > PARSED_ON_LOOP_BYTES_MAX) {
            return permit.memory().parse(body.length(), context, timeout(), () -> onWorker(parser));
        }
        try {
            return Future.succeededFuture(parser.call());
        } catch (Exception e) {
            return Future.failedFuture(e);
        }
    }

    /** Runs a slow task on a worker thread. */
    public <T> Future<T> onWorker(Callable<T> task) {
        return vertx().executeBlocking(task, false);
    }

    /** Executes a query at the read level of the request. */
    public Future<RevisionedReply> query(Query query) {
        return query(query, readMode(), timeout());
    }

    /** Executes several queries on one state, at the read level of the request. */
    public Future<RevisionedReply> query(List<Query> queries) {
        return permit.memory()
                .read(
                        HeapSize.most(queries),
                        () -> service.query(queries, readMode(), timeout()),
                        HeapSize::withResponse,
                        context,
                        memoryWait());
    }

    /** Executes a query with the given read level and timeout. */
    public Future<RevisionedReply> query(Query query, ReadMode mode, Duration timeout) {
        return permit.memory()
                .read(0, () -> service.query(query, mode, timeout), HeapSize::withResponse, context, memoryWait());
    }

    /**
     * Fails unless the sender may read as an operator, in this node's state of now. A request is let in by the state that the node had when it
     * came, so a read that has caught up with the cluster asks again.
     */
    public Future<Void> requireOperator() {
        if (!service.hasUsers()) {
            return Future.succeededFuture();
        }
        Query right = new Query.Account(new AccountQuery.Operator(false));
        return here(service.query(right, new ReadMode.Stale(), timeout()))
                .compose(answer -> answer.reply() instanceof Refusal refusal
                        ? Future.failedFuture(HttpErrors.refused(refusal, answer.revision(), List.of()))
                        : Future.succeededFuture());
    }

    /** A response that has begun can't become a 503, so it waits longer. */
    private Duration memoryWait() {
        return request.response().headWritten() ? bounds.bodyWithin() : timeout();
    }

    /**
     * Charges what the request keeps of an answer while it asks for others; negative bytes end that.
     *
     * @throws ProblemException if the node has too little memory
     */
    public void keep(long bytes) {
        permit.memory().keep(bytes);
    }

    /**
     * Charges the objects that were parsed from the body.
     *
     * @throws ProblemException if the node has too little memory
     */
    public void hold(List<? extends Operation> parsed) {
        permit.memory().holdMore(HeapSize.ofParsed(parsed));
    }

    private Future<RevisionedReply> change(Command command, @Nullable IdempotencyKey key) {
        return permit.memory()
                .change(
                        HeapSize.most(command),
                        () -> service.execute(command, key, timeout()),
                        HeapSize::withResponse,
                        context,
                        timeout());
    }

    /**
     * Executes a command, once for each idempotency key.
     *
     * @param body of the request; with method, path and query it identifies the attempt that a key stands for
     */
    public Future<RevisionedReply> execute(Command command, Buffer body) {
        return execute(command, body, Guard.NONE);
    }

    /**
     * Executes a command, once for each idempotency key, under a guard and with the locks in {@code Metroon-Lock-Token}.
     *
     * @param body of the request; with method, path and query it identifies the attempt that a key stands for
     * @param guard further locks and conditions
     */
    public Future<RevisionedReply> execute(Command command, Buffer body, Guard guard) {
        if (command instanceof Operation single) {
            permit.memory().holdMore(HeapSize.ofParsed(single));
        }
        return audited(
                change(guarded(command, guard), idempotencyKey(body)),
                (by, result) -> AuditLog.changed(by, command, result));
    }

    /** Executes changes as one transaction. That of a delegation may have larger writes: see {@link ContentService#writeAll}. */
    public Future<RevisionedReply> executeAll(List<Command> changes, Buffer body) {
        Command whole = new Command.Transaction(changes);
        if (!(changes.get(0) instanceof Command.Lease first && first.change() instanceof LeaseChange.Stamp)) {
            return execute(whole, body);
        }
        return audited(
                permit.memory()
                        .during(contents.writeAll(
                                contentWrite(FilePath.ROOT, Condition.NONE).togetherWith(changes),
                                all -> change(
                                        guarded(new Command.Transaction(all), Guard.NONE), idempotencyKey(body)))),
                (by, result) -> AuditLog.changed(by, whole, result));
    }

    /** Executes a later command of the same request, without the idempotency key, which belongs to the first. */
    public Future<RevisionedReply> executeNext(Command command, Guard guard) {
        Guard locks = guard.tokensOnly().with(RequestHeaders.lockTokens(headers()));
        return audited(change(locks.around(command), null), (by, result) -> AuditLog.changed(by, command, result));
    }

    /** Changes users or tokens. An idempotency key is ignored: it would leave a quick hash of the password in the log. */
    public Future<RevisionedReply> execute(AccountChange change) {
        Command command = new Command.Account(change);
        return audited(change(command, null), (by, result) -> AuditLog.changed(by, command, result));
    }

    private Future<RevisionedReply> audited(Future<RevisionedReply> answer, AuditLog.Entry entry) {
        return AuditLog.isOn() ? answer.onComplete(result -> audit(entry, result)) : answer;
    }

    private void audit(AuditLog.Entry entry, AsyncResult<RevisionedReply> result) {
        if (service.hasUsers()) {
            entry.write(sent(resource.path()), result);
        }
    }

    /** Who sends this request to a path, for the audit log. */
    public AuditLog.Sent sent(String path) {
        return AuditLog.Sent.by(caller, sender.client(), method().name() + ' ' + path);
    }

    private Command guarded(Command command, Guard guard) {
        if (missing != null) {
            // Always refused, also on a low disk: as missing (RFC 9110, 13.2.1), or for its condition if something has
            // the name.
            // An idempotency key still gets its first answer.
            Command never = new Command.Delete(missing, false, false, Preconditions.NEVER);
            return guard.with(RequestHeaders.lockTokens(headers())).around(never);
        }
        Guard stated = Preconditions.both(guard, settled, has(Feature.JOINT_CONDITIONS));
        return stated.with(RequestHeaders.lockTokens(headers())).around(command);
    }

    /**
     * The preconditions of the request, for a command that takes a condition. The log doesn't compare dates: they are
     * checked against the entry now, and the condition then requires that the entry hasn't changed since.
     *
     * @param follow whether the command follows a symlink in the last component
     * @param content whether entity tags are those of the content
     */
    public Future<Condition> condition(FilePath path, boolean follow, boolean content) {
        Preconditions conditions = Preconditions.of(headers(), content).ofChange();
        return conditions.unmodifiedSince() == null
                ? Future.succeededFuture(conditions.tags())
                : current(path, follow).map(current -> settle(conditions, path, current));
    }

    /**
     * This exchange with its preconditions as a guard, for commands that take no condition: the first command is
     * executed only if the entry is still as it is now. Call it before the action returns.
     *
     * @param path the entry; symlinks are followed
     * @param content whether entity tags are those of the content
     */
    public Future<Exchange> conditional(FilePath path, boolean content) {
        Preconditions conditions = Preconditions.of(headers(), content).ofChange();
        if (conditions.alwaysHold()) {
            return Future.succeededFuture(this);
        }
        return current(path, true)
                .map(current -> current == null && conditions.tags().ifMatch() != null && !MAKING.contains(method())
                        ? new Exchange(this, Preconditions.guard(path, Preconditions.NEVER), path)
                        : new Exchange(this, Preconditions.guard(path, settle(conditions, path, current)), null));
    }

    private Future<@Nullable Stat> current(FilePath path, boolean follow) {
        if (RequestBody.isPending(request)) {
            RequestBody.pause(request);
        }
        return query(new Query.GetStat(path, follow, false), new ReadMode.Linearizable(), timeout())
                .map(answer -> answer.reply() instanceof Reply.Stated found ? found.stat() : null);
    }

    private Condition settle(Preconditions conditions, FilePath path, @Nullable Stat current) {
        Condition condition = conditions.settled(current);
        // With an idempotency key the command still goes to the log, which may know
        // it and repeat its first answer.
        if (condition.equals(Preconditions.NEVER) && !headers().contains(HeaderNames.IDEMPOTENCY_KEY)) {
            throw HttpErrors.preconditionFailed(path + " has changed, or is not in the state that the request expects");
        }
        return condition;
    }

    /**
     * The body as a paused stream, for content. Call it before the action returns.
     *
     * @throws ProblemException if the body is announced as longer than {@link ContentService#bytesMax}, or has a coding
     */
    public ReadStream<Buffer> bytes() {
        requireNoCoding();
        permit.beginTransfer();
        return BodyStream.of(request, vertx(), contents.bytesMax(), bounds);
    }

    /** A body of exactly this length, in memory that the caller has reserved. Call it before the action returns. */
    public Future<ChunkBytes> exactBody(int length, HeapBudget reservedIn) {
        requireNoCoding();
        ChunkBytes.Builder all = new ChunkBytes.Builder().expect(length, reservedIn.reservedBytes());
        Promise<Void> ended = Promise.promise();
        BodyStream.of(request, vertx(), length, bounds)
                .exceptionHandler(ended::tryFail)
                .endHandler(ended::tryComplete)
                .handler(piece -> all.add(Buffers.view(piece)))
                .resume();
        return ended.future().map(whole -> {
            if (all.length() < length) {
                throw HttpErrors.bodyBroken();
            }
            return all.take();
        });
    }

    /** A write of content with the timeout, idempotency key and locks of this request. */
    public ContentWrite contentWrite(FilePath path, Condition condition) {
        boolean keyed = headers().contains(HeaderNames.IDEMPOTENCY_KEY);
        Guard locks = settled.with(RequestHeaders.lockTokens(headers()));
        ContentWrite write =
                ContentWrite.to(path, condition, timeout()).under(locks).from(userOrClient(), announcedLength());
        return keyed ? write.keyed(this::keyOf) : write;
    }

    private long announcedLength() {
        String length = headers().get(HttpHeaders.CONTENT_LENGTH);
        return length == null || length.length() > 18 ? 0 : Long.parseLong(length);
    }

    /** Writes the content of a file, or a part; see {@link ContentService#write}. */
    public Future<RevisionedReply> write(ContentWrite write, ReadStream<Buffer> bytes) {
        return audited(
                permit.memory()
                        .change(
                                0,
                                () -> withinQuotas(write)
                                        .compose(refused -> refused == null
                                                ? contents.write(write, bytes)
                                                : Future.succeededFuture(refused))
                                        .toCompletionStage(),
                                HeapSize::withResponse,
                                context,
                                timeout()),
                (by, result) -> AuditLog.wrote(by, write, result));
    }

    /**
     * The refusal of a large, whole file that a quota has no room for, before its bytes are sent; otherwise null. This node's own state is
     * enough to let it pass, since the write is checked again.
     */
    private Future<@Nullable RevisionedReply> withinQuotas(ContentWrite write) {
        if (write.announced() <= limits().contentBytesMax()
                || write.place() != null
                || !write.together().isEmpty()
                || !write.begins().isEmpty()
                || !write.ends().isEmpty()) {
            return Future.succeededFuture();
        }
        Query check = write.check();
        Function<ReadMode, Future<@Nullable RevisionedReply>> refusal =
                mode -> here(service.query(check, mode, timeout()))
                        .map(answer -> answer.reply() instanceof Refusal full
                                        && (write.object() != null || full.code() == ErrorCode.EDQUOT)
                                ? answer
                                : null);
        return refusal.apply(new ReadMode.Stale())
                .compose(refused ->
                        refused == null ? Future.succeededFuture() : refusal.apply(new ReadMode.Linearizable()));
    }

    /** Looks up a file to read its content, at the read level of the request; see {@link ContentReader#read}. */
    public Future<ContentRead> read(FilePath path) {
        return read(path, readMode());
    }

    /** Looks up a file to read its content, at the given read level. */
    public Future<ContentRead> read(FilePath path, ReadMode mode) {
        return permit.memory()
                .read(
                        0,
                        () -> reader().read(path, mode, timeout()).toCompletionStage(),
                        found -> HeapSize.withContent(found.stat()),
                        context,
                        memoryWait());
    }

    /** Looks up a file to read only this part of it, at the read level of the request. */
    public Future<ContentRead> read(FilePath path, long offset, long length) {
        return permit.memory()
                .read(
                        0,
                        () -> reader().read(path, offset, length, readMode(), timeout())
                                .toCompletionStage(),
                        found -> HeapSize.withPart(found.stat(), length),
                        context,
                        memoryWait());
    }

    /** The content in a reply that the request holds; see {@link ContentReader#of}. */
    public ContentRead contentOf(Reply reply, long revision) {
        return reader().of(reply, revision);
    }

    private ContentReader reader() {
        return contents.reader().forClient(userOrClient());
    }

    /** Whether the cluster changes content in place, as far as this node knows. */
    public boolean writesInPlace() {
        return has(Feature.POSIX);
    }

    /** Whether the cluster has a feature, as far as this node knows. */
    public boolean has(Feature feature) {
        return feature.isIn(service.featureLevel());
    }

    private @Nullable IdempotencyKey idempotencyKey(Buffer body) {
        return headers().contains(HeaderNames.IDEMPOTENCY_KEY) ? keyOf(body.getBytes()) : null;
    }

    private IdempotencyKey keyOf(byte[] body) {
        byte[] target = RequestHeaders.bytes(method().name() + '\n' + request.uri());
        String key = String.join(",", headers().getAll(HeaderNames.IDEMPOTENCY_KEY));
        return RequestHeaders.idempotencyKey(client(), key, target, body);
    }

    /** The address that the request comes from, or the first one that a trusted proxy names. */
    public String client() {
        return sender.client();
    }

    /** Whose share of the node the request takes. */
    public String userOrClient() {
        return caller.map(Caller::user).orElse(client());
    }

    /** Whether the client has closed the connection or reset the stream. */
    public boolean hasLeft() {
        return request.response().closed();
    }

    /** All that is known of the client. */
    public Sender sender() {
        return sender;
    }

    /** How long this request waits for the service. */
    public Duration timeout() {
        return RequestHeaders.timeout(headers(), timeout);
    }

    /** A future on this request's event loop for a stage that completes on another thread. */
    public <T> Future<T> here(CompletionStage<T> stage) {
        return Future.fromCompletionStage(stage, context);
    }

    private Vertx vertx() {
        return context.owner();
    }

    /** Whether the response has this media type, of those that its resource offers. */
    public boolean isAnsweredAs(String mediaType) {
        return resource.isNegotiated(method()) && mediaType.equals(resource.choose(accept()));
    }

    private @Nullable String accept() {
        return request.getHeader(HttpHeaders.ACCEPT);
    }

    void requireAcceptable(Resource negotiated) {
        if (negotiated.choose(accept()) == null) {
            throw HttpErrors.notAcceptable(negotiated.mediaTypes());
        }
    }

    /** Refuses the request if its {@code Accept} excludes this type. */
    public void requireAcceptable(String mediaType) {
        if (RequestHeaders.weight(accept(), mediaType) == 0) {
            throw HttpErrors.notAcceptable(mediaType);
        }
    }

    /** Refuses the three types that pages of other origins can send without a preflight request. */
    void requireNeitherFormNorText() {
        String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
        if (type == null) {
            return;
        }
        String lower = type.strip().toLowerCase(Locale.ROOT);
        if (lower.startsWith("text/")
                || lower.startsWith("multipart/form-data")
                || lower.startsWith("application/x-www-form-urlencoded")) {
            throw HttpErrors.unsupportedMediaType(
                    "forms and text are not accepted: send metadata as application/json, and bytes"
                            + " to /v1/content/PATH as application/octet-stream");
        }
    }
}
