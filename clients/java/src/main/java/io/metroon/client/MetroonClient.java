package io.metroon.client;

import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Metroon cluster. Needs the URL of at least one node, and learns the others and the leader from the
 * cluster. If a node fails, it tries another. Changes carry an idempotency key, so that each takes effect only once,
 * however often it is sent.
 *
 * <pre>{@code
 * try (var metroon = MetroonClient.create("http://127.0.0.1:8420")) {
 *     metroon.createDirectory("/logs").join();
 *     metroon.blocking().rename("/logs", "/archive");
 * }
 * }</pre>
 *
 * <p>Thread-safe. Futures complete on the builder's executor. They fail with a {@link MetroonException}: a
 * {@link RefusedException} if the cluster refused the call, an {@link UnavailableException} if no node could answer and
 * nothing changed, or an {@link OutcomeUnknownException} if a change may have taken effect. Cancelling a future does
 * not stop or undo the call.
 *
 * <p>Paths given as strings are parsed by {@link MetroonPath#of(String)}. For an invalid path the method itself throws
 * a {@link RefusedException}.
 */
public final class MetroonClient implements AutoCloseable {
    private static final Duration CLOSING_TIMEOUT = Duration.ofSeconds(5);

    private final Runnable disconnect;
    private final InFlightCalls inFlight;
    private final Executor executor;
    final ClientOperations operations;

    private MetroonClient(Runnable disconnect, InFlightCalls inFlight, Executor executor, ClientOperations operations) {
        this.disconnect = disconnect;
        this.inFlight = inFlight;
        this.executor = executor;
        this.operations = operations;
    }

    /** A client with default settings; the URLs are as for {@link Builder#endpoints}. */
    public static MetroonClient create(String... urls) {
        return builder().endpoints(urls).build();
    }

    /** A builder with default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** A view of this client with another {@link ReadMode}. Closing either closes both. */
    public MetroonClient reading(ReadMode mode) {
        return new MetroonClient(disconnect, inFlight, executor, operations.reading(mode));
    }

    /** A view of this client with another {@linkplain Builder#timeout time limit} for a call. Closing either closes both. */
    public MetroonClient within(Duration timeout) {
        return new MetroonClient(disconnect, inFlight, executor, operations.within(Transport.positive(timeout)));
    }

    /** The time limit for a call. */
    public Duration timeout() {
        return operations.timeout();
    }

    /** How many requests this client and its views have sent, without repetitions, watches and streams of content. */
    public long requestsSent() {
        return operations.requestsSent();
    }

    /** The newest revision in the replies that this client and its views have got; 0 before the first. */
    public long revisionSeen() {
        return operations.revisionSeen();
    }

    /**
     * Tells the session in which this client numbers its changes, and how many lanes that has: now, and before a change is sent in a new lane.
     * The name is empty before a change outside sessions. With these, another process can keep the changes from taking effect late: see
     * {@code docs/client-internals.md}. There is one listener, which must not block.
     */
    public void onLanes(ObjIntConsumer<String> listener) {
        operations.onLanes(listener);
    }

    /** The URLs of the nodes as the cluster has last told them; empty before that, and without {@linkplain Builder#discovery discovery}. */
    public List<String> discoveredNodes() {
        return operations.discoveredNodes();
    }

    /** A view of this client with blocking methods. Closing either closes both. */
    public BlockingMetroonClient blocking() {
        return new BlockingMetroonClient(this, operations);
    }

    /**
     * Completes if the cluster answers reads of this client's {@link ReadMode} and accepts its login; fails otherwise. For
     * the start of a program and for health checks.
     */
    public CompletableFuture<Void> ping() {
        return operations.ping().on(executor).thenAccept(answered -> {});
    }

    /** Reads the attributes of an entry. Follows symlinks. */
    public CompletableFuture<Stat> stat(MetroonPath path) {
        return operations.stated(new Operation.GetStat(path, true)).on(executor);
    }

    /** Same as {@link #stat(MetroonPath)}. */
    public CompletableFuture<Stat> stat(String path) {
        return stat(MetroonPath.of(path));
    }

    /** Whether an entry exists. Does not follow a symlink at the end of the path, so a dangling symlink exists. */
    public CompletableFuture<Boolean> exists(MetroonPath path) {
        return operations.exists(path).on(executor);
    }

    /** Same as {@link #exists(MetroonPath)}. */
    public CompletableFuture<Boolean> exists(String path) {
        return exists(MetroonPath.of(path));
    }

    /** Creates an empty file. Refused with {@code EEXIST} if the path exists. */
    public CompletableFuture<Stat> createFile(MetroonPath path) {
        return operations.stated(Operation.Create.file(path)).on(executor);
    }

    /** Same as {@link #createFile(MetroonPath)}. */
    public CompletableFuture<Stat> createFile(String path) {
        return createFile(MetroonPath.of(path));
    }

    /** Creates a directory in an existing one. Refused with {@code EEXIST} if the path exists. */
    public CompletableFuture<Stat> createDirectory(MetroonPath path) {
        return operations.stated(Operation.Create.directory(path)).on(executor);
    }

    /** Same as {@link #createDirectory(MetroonPath)}. */
    public CompletableFuture<Stat> createDirectory(String path) {
        return createDirectory(MetroonPath.of(path));
    }

    /** Creates a directory and its missing parents. Succeeds if the directory already exists. */
    public CompletableFuture<Stat> createDirectories(MetroonPath path) {
        return operations
                .stated(Operation.Create.directory(path).withParents().orExisting())
                .on(executor);
    }

    /** Same as {@link #createDirectories(MetroonPath)}. */
    public CompletableFuture<Stat> createDirectories(String path) {
        return createDirectories(MetroonPath.of(path));
    }

    /** Creates a symlink. The target is stored as given and need not exist. */
    public CompletableFuture<Stat> createSymlink(MetroonPath path, Octets target) {
        return operations.stated(Operation.Create.symlink(path, target)).on(executor);
    }

    /** Same as {@link #createSymlink(MetroonPath, Octets)}. */
    public CompletableFuture<Stat> createSymlink(String path, String target) {
        return createSymlink(MetroonPath.of(path), Octets.of(target));
    }

    /** Reads one page of a directory's entries. */
    public CompletableFuture<Page> list(MetroonPath path, Listing listing) {
        return operations.list(path, listing).on(executor);
    }

    /** Same as {@link #list(MetroonPath, Listing)}. */
    public CompletableFuture<Page> list(String path, Listing listing) {
        return list(MetroonPath.of(path), listing);
    }

    /** Reads the first page of a directory's entries: at most 1,000. */
    public CompletableFuture<Page> list(String path) {
        return list(MetroonPath.of(path), Listing.FIRST);
    }

    /**
     * Passes all pages of a directory to {@code action}, one after the other, on the executor. All pages show the
     * directory at the revision of the first. The future completes after the last page, and fails if the action throws.
     */
    public CompletableFuture<Void> forEachPage(MetroonPath path, Listing listing, Consumer<? super Page> action) {
        return list(path, listing).thenCompose(page -> {
            action.accept(page);
            String cursor = page.cursor();
            return cursor == null
                    ? CompletableFuture.<Void>completedFuture(null)
                    : forEachPage(path, listing.after(cursor), action);
        });
    }

    /** Same as {@link #forEachPage(MetroonPath, Listing, Consumer)}. */
    public CompletableFuture<Void> forEachPage(String path, Listing listing, Consumer<? super Page> action) {
        return forEachPage(MetroonPath.of(path), listing, action);
    }

    /** Renames or moves an entry. Refused with {@code EEXIST} if {@code to} exists. */
    public CompletableFuture<Stat> rename(MetroonPath from, MetroonPath to) {
        return rename(from, to, RenameMode.NOREPLACE);
    }

    /** Same as {@link #rename(MetroonPath, MetroonPath)}. */
    public CompletableFuture<Stat> rename(String from, String to) {
        return rename(MetroonPath.of(from), MetroonPath.of(to));
    }

    /** Renames or moves an entry atomically; {@code mode} says what happens if {@code to} exists. */
    public CompletableFuture<Stat> rename(MetroonPath from, MetroonPath to, RenameMode mode) {
        return operations.stated(new Operation.Rename(from, to, mode)).on(executor);
    }

    /** Same as {@link #rename(MetroonPath, MetroonPath, RenameMode)}. */
    public CompletableFuture<Stat> rename(String from, String to, RenameMode mode) {
        return rename(MetroonPath.of(from), MetroonPath.of(to), mode);
    }

    /** Deletes a file, a symlink or an empty directory. */
    public CompletableFuture<Void> delete(MetroonPath path) {
        return delete(path, false);
    }

    /** Same as {@link #delete(MetroonPath)}. */
    public CompletableFuture<Void> delete(String path) {
        return delete(MetroonPath.of(path));
    }

    /** Deletes an entry; if {@code recursive}, a directory with everything in it, atomically. */
    public CompletableFuture<Void> delete(MetroonPath path, boolean recursive) {
        return operations
                .execute(new Operation.Delete(path, recursive, Precondition.NONE))
                .on(executor)
                .thenAccept(done -> {});
    }

    /** Same as {@link #delete(MetroonPath, boolean)}. */
    public CompletableFuture<Void> delete(String path, boolean recursive) {
        return delete(MetroonPath.of(path), recursive);
    }

    /** Changes attributes of an entry. Follows symlinks. */
    public CompletableFuture<Stat> setAttributes(MetroonPath path, Attributes attributes) {
        return operations
                .stated(new Operation.SetAttributes(path, true, attributes, Precondition.NONE))
                .on(executor);
    }

    /** Same as {@link #setAttributes(MetroonPath, Attributes)}. */
    public CompletableFuture<Stat> setAttributes(String path, Attributes attributes) {
        return setAttributes(MetroonPath.of(path), attributes);
    }

    /** Creates a file with this content, or atomically replaces the content of an existing file. */
    public CompletableFuture<Stat> putContent(MetroonPath path, byte[] content) {
        return operations.putContent(path, content).on(executor);
    }

    /** Same as {@link #putContent(MetroonPath, byte[])}. */
    public CompletableFuture<Stat> putContent(String path, byte[] content) {
        return putContent(MetroonPath.of(path), content);
    }

    /**
     * Creates a file with the bytes of a source, or atomically replaces the content of an existing file. The content
     * can have any size: it is streamed. Readers see it only when it is complete.
     */
    public CompletableFuture<Stat> putContent(MetroonPath path, ContentSource source) {
        return operations.putContent(path, source).on(executor);
    }

    /** Same as {@link #putContent(MetroonPath, ContentSource)}. */
    public CompletableFuture<Stat> putContent(String path, ContentSource source) {
        return putContent(MetroonPath.of(path), source);
    }

    /**
     * Writes the content of a file to a stream, on the executor, and returns the number of bytes. The content can have
     * any size. If the connection breaks, the download continues where it stopped, at any node, for as long as the
     * {@linkplain MetroonClient.Builder#timeout timeout} after the last byte. If the file changes meanwhile, it fails with
     * {@code ECONDITION}. After a failure, part of the content may have been written. Refused with {@code ENODATA} if
     * the namespace holds only the file's size.
     */
    public CompletableFuture<Long> getContent(MetroonPath path, OutputStream out) {
        return operations.getContent(path, out).on(executor);
    }

    /** Same as {@link #getContent(MetroonPath, OutputStream)}. */
    public CompletableFuture<Long> getContent(String path, OutputStream out) {
        return getContent(MetroonPath.of(path), out);
    }

    /**
     * Writes the current content of a file that was listed before. Writes nothing, and is refused with {@code ECONDITION}, if its path
     * leads to another inode now. Otherwise as {@link #getContent(MetroonPath, OutputStream)}.
     */
    public CompletableFuture<Long> getContent(Stat file, OutputStream out) {
        return operations.getContent(file, out).on(executor);
    }

    /** Reads the content of a file into memory. Otherwise as {@link #getContent(MetroonPath, OutputStream)}. */
    public CompletableFuture<byte[]> getContent(MetroonPath path) {
        return operations.getContent(path, 0, Download.TO_THE_END).on(executor);
    }

    /** Same as {@link #getContent(MetroonPath)}. */
    public CompletableFuture<byte[]> getContent(String path) {
        return getContent(MetroonPath.of(path));
    }

    /** Executes one operation, with all its options. */
    public CompletableFuture<Outcome.Done> execute(Operation operation) {
        return operations.execute(operation).on(executor);
    }

    /**
     * Executes one operation with your own idempotency key: however often you call this, also from another process after a
     * crash, it takes effect once, and each call returns the first result. The servers know the key for 24 hours, and for ten
     * minutes if the operation was refused. Refused with {@code EKEYREUSED} if the key was used for another operation.
     * A result of over 2 KiB can make room for others; a later call then throws {@link OutcomeUnknownException}.
     *
     * @param key 1 to 255 visible ASCII characters, without quotation marks and backslashes
     */
    public CompletableFuture<Outcome.Done> execute(Operation operation, String key) {
        return operations.execute(operation, key).on(executor);
    }

    /**
     * Executes up to 1,000 operations in order, in one request. Each succeeds or fails on its own; its {@link Outcome}
     * says which. If the request is refused as a whole, all outcomes are equal; refusals of single operations never are. The future fails only
     * if none was executed.
     */
    public CompletableFuture<List<Outcome>> batch(List<? extends Operation> operations) {
        return this.operations.batch(List.copyOf(operations)).on(executor);
    }

    /** Executes changes together or not at all, as {@link Transaction#commit()} does. */
    public CompletableFuture<List<Outcome.Done>> transaction(List<? extends Operation> changes) {
        return operations.transaction(List.copyOf(changes), null).on(executor);
    }

    /**
     * Tells what changes at and below a path, after a revision or, if that is -1, from its first event on. To follow a
     * directory, list it and watch it after the page's revision. Survives the failure of nodes and connections; no change is lost
     * or told twice. Ends with an error if the user may not watch the path or a certificate is refused for the client's timeout, and without
     * one when the client is closed.
     */
    public Flow.Publisher<WatchEvent> watch(MetroonPath path, long after) {
        return operations.watch(path, after, executor);
    }

    /** Same as {@link #watch(MetroonPath, long)}. */
    public Flow.Publisher<WatchEvent> watch(String path, long after) {
        return watch(MetroonPath.of(path), after);
    }

    /**
     * As {@link #watch(MetroonPath, long)}, for caches, which must know when they may be behind.
     *
     * @param broken runs when the stream from a node has ended or the first one has not begun, on a thread that it must not block. The next
     *     {@link WatchEvent.Progress} from another stream tells that the watch has caught up. If it throws, the watch fails with that
     */
    public Flow.Publisher<WatchEvent> watch(MetroonPath path, long after, Runnable broken) {
        return operations.watch(path, after, executor, broken);
    }

    /** Same as {@link #watch(MetroonPath, long, Runnable)}. */
    public Flow.Publisher<WatchEvent> watch(String path, long after, Runnable broken) {
        return watch(MetroonPath.of(path), after, broken);
    }

    /** A watch from now on, whose subscriber waits for it to begin. */
    Flow.Publisher<WatchEvent> begunWatch(MetroonPath path) {
        return operations.begunWatch(path, Watching.FROM_NOW, executor);
    }

    /** Tells a watcher that has reached the revision {@code after} how far it must get to know all changes so far, in this read mode. */
    public CompletableFuture<QuietSpan> quietSpan(MetroonPath path, long after) {
        return operations.quietSpan(path, after).on(executor);
    }

    /** Same as {@link #quietSpan(MetroonPath, long)}. */
    public CompletableFuture<QuietSpan> quietSpan(String path, long after) {
        return quietSpan(MetroonPath.of(path), after);
    }

    /** Reads the state of the cluster, as the answering node sees it. */
    public CompletableFuture<Cluster> cluster() {
        return operations.cluster().on(executor);
    }

    /**
     * Changes members, leader or engine of the cluster. The client repeats the request only while it is certain that
     * nothing changed. Otherwise the future fails with an {@link OutcomeUnknownException}, and {@link #cluster()} shows
     * whether the change took effect.
     */
    public CompletableFuture<ClusterChange.Done> change(ClusterChange change) {
        return operations.change(change).on(executor);
    }

    /**
     * Makes a backup of the whole namespace, including the content of files, while it is in use, and writes it to
     * {@code out} on the executor. A node first prepares a snapshot, which can take long for a large namespace: it may
     * use the whole {@linkplain Builder#timeout timeout} until the first byte. A backup whose connection breaks is not
     * continued.
     */
    public CompletableFuture<Backup> backup(OutputStream out) {
        return backup(out, true);
    }

    /**
     * Same as {@link #backup(OutputStream)}.
     *
     * @param withContent if false, the backup only references the content of large files. After a restore they can be
     *     read only if their chunks are copied there
     */
    public CompletableFuture<Backup> backup(OutputStream out, boolean withContent) {
        return operations.backup(out, withContent).on(executor);
    }

    /** Rejects further calls, waits up to 5 s for those in flight and closes the connections. Idempotent. */
    @Override
    public void close() {
        inFlight.close(CLOSING_TIMEOUT);
        disconnect.run();
    }

    /** Configures a client. Not thread-safe. */
    public static final class Builder {
        /** Not the common pool: the application may block all its threads in calls that wait for a completion. */
        private static final Executor DEFAULT_EXECUTOR = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "metroon-completion");
            thread.setDaemon(true);
            return thread;
        });

        private List<URI> endpoints = List.of(URI.create("http://127.0.0.1:8420"));
        private Duration timeout = Duration.ofSeconds(10);
        private Duration attemptTimeout = Duration.ofSeconds(3);
        private Executor executor = DEFAULT_EXECUTOR;
        private ReadMode readMode = ReadMode.LINEARIZABLE;
        private Routing routing = Routing.LEADER;
        private boolean discovery = true;
        private int batchedRequestsMax = 2;
        private int connectionsMax = 64;
        private boolean quickStart;
        private boolean background;
        private Tls tls = Tls.USUAL;
        private Map<String, String> login = Map.of();
        private @Nullable Supplier<Optional<String>> tokens;
        private @Nullable String actingFor;
        private boolean sharedConnections;

        private Builder() {}

        /**
         * The URLs of one or more nodes; {@code http://127.0.0.1:8420} by default. Each string may contain several
         * URLs, separated by commas. {@code http://} is added if missing.
         *
         * @throws IllegalArgumentException if there is no URL, or one is not an HTTP or HTTPS URL with only a host and
         *     port
         */
        public Builder endpoints(String... urls) {
            endpoints = Endpoints.parse(urls);
            return this;
        }

        /**
         * The time limit for a call, including retries; 10 s by default. Uploads and downloads may take longer: the
         * limit starts again when a connection breaks after some progress. So may a call that had to wait for a connection or
         * for a place in a batch: up to three times as long.
         */
        public Builder timeout(Duration whole) {
            timeout = Transport.positive(whole);
            return this;
        }

        /**
         * How long to wait for one node before trying another; 3 s by default. With several endpoints, at most half of
         * {@link #timeout}, so that there is time for another. It doubles after an attempt has timed out, and is longer while answers are slow.
         */
        public Builder attemptTimeout(Duration one) {
            attemptTimeout = Transport.positive(one);
            return this;
        }

        /**
         * Where futures complete, and where streams are read and written; by default threads that all clients
         * share. {@link #close} does not shut it down.
         */
        public Builder executor(Executor completions) {
            executor = completions;
            return this;
        }

        /** How fresh reads must be; linearizable by default. {@link #reading} changes it for single calls. */
        public Builder readMode(ReadMode mode) {
            readMode = mode;
            return this;
        }

        /** Which node receives calls; the leader by default. */
        public Builder routing(Routing rule) {
            routing = rule;
            return this;
        }

        /** Whether to ask the cluster for its nodes and its leader; on by default. */
        public Builder discovery(boolean enabled) {
            discovery = enabled;
            return this;
        }

        /**
         * Limits the requests in flight, separately for changes and for reads of attributes. Further calls
         * wait and then share a request. 2 by default; 0 turns batching off, so that each call is sent at once in its
         * own request.
         */
        public Builder batchedRequestsMax(int requests) {
            batchedRequestsMax = requests;
            return this;
        }

        /**
         * The maximum number of connections to one node for requests, and likewise for streams of content; 64 by default. Up to
         * 10,000 further requests wait for a connection.
         */
        public Builder connectionsMax(int connections) {
            connectionsMax = connections;
            return this;
        }

        /**
         * Optimizes for programs that send a few requests and exit: starting the client takes a tenth of the processor
         * time. Each download occupies a thread, and the JDK looks up the names of hosts. Requests go through the JVM's proxy, if
         * it has one, except for large uploads, watches, the methods {@code PATCH} and {@code COPY}, and a client with a certificate. Its
         * {@link java.net.Authenticator} gives the proxy's password. Off by default.
         */
        public Builder quickStart(boolean enabled) {
            quickStart = enabled;
            return this;
        }

        /**
         * Marks all calls as background work, such as an import. While a node has other requests, it pauses between these: 19
         * times as long as the last one took, and at most 0.2 s. Off by default.
         */
        public Builder background(boolean enabled) {
            background = enabled;
            return this;
        }

        /** Trusts the authorities in this PEM file, such as {@code ca.crt}, instead of those that the JVM trusts. */
        public Builder trust(Path authorities) {
            tls = tls.trusting(authorities);
            return this;
        }

        /** Shows this certificate to servers that ask for one. Both are PEM files, the key without password. */
        public Builder certificate(Path certificate, Path key) {
            tls = tls.showing(certificate, key);
            return this;
        }

        /** Logs in with a password. For programs, {@link #token} is faster and can be limited. */
        public Builder user(String name, String password) {
            login = Map.of("Authorization", Requests.basic(name, password));
            return this;
        }

        /** Logs in with a token, as {@code metroon token create} prints it. */
        public Builder token(String text) {
            login = Map.of("Authorization", "Bearer " + text.strip());
            return this;
        }

        /**
         * Logs in with a token that may be replaced by another of the same user. This comes before any other login.
         *
         * @param current is asked once a second while there are calls, and after a refused login.
         *     It must not block. Empty keeps the last token. While it throws, nothing is sent, and calls fail at their
         *     timeout with a message that names the exception
         */
        public Builder tokens(Supplier<Optional<String>> current) {
            tokens = current;
            return this;
        }

        /**
         * Logs in with the token in a file, which may be {@linkplain #tokens replaced}.
         *
         * @throws IllegalArgumentException if the file has none now
         */
        public Builder tokenFile(Path file) {
            if (TokenTransport.read(file).filter(TokenTransport::isToken).isEmpty()) {
                throw new IllegalArgumentException(file + " can't be read, or has no token");
            }
            return tokens(() -> TokenTransport.read(file));
        }

        /**
         * Acts for another user, as that user's {@linkplain Accounts#setActsFor proxy}. Nodes of releases up to feature level 11 ignore this, so ask
         * {@link Accounts#caller()} before the first call.
         */
        public Builder actingFor(String user) {
            actingFor = user;
            return this;
        }

        /** Shares threads and connections with the other clients that do so and have the same settings of TLS. For programs with many users. Off by default. */
        public Builder sharedConnections(boolean enabled) {
            sharedConnections = enabled;
            return this;
        }

        /** Creates the client. Does not connect to any node yet. */
        public MetroonClient build() {
            if (sharedConnections) {
                SharedTransport shared = SharedTransport.acquire(connectionsMax, tls);
                return over(shared.transport, shared::release);
            }
            Transport own = Transport.open(quickStart, connectionsMax, tls);
            return over(own, own::close);
        }

        private MetroonClient over(Transport connections, Runnable disconnect) {
            Transport transport = tokens == null ? connections : new TokenTransport(connections, tokens);
            Endpoints targets = new Endpoints(endpoints, routing);
            Map<String, String> headers = Requests.headers(login, background, timeout, forOneAttempt());
            if (actingFor != null) {
                headers.put("Metroon-Act-As", PercentCode.encode(actingFor));
            }
            Discovery learning = new Discovery(transport, targets, System::nanoTime, discovery, headers);
            RetryingSender sender = new RetryingSender(transport, targets, learning, forOneAttempt(), System::nanoTime);
            Requests calls = new Requests(sender, new IdempotencyKeys(System::nanoTime), headers);
            InFlightCalls inFlight = new InFlightCalls();
            ClientOperations.Batchers batchers = ClientOperations.Batchers.of(calls, transport, batchedRequestsMax);
            Watching.Connection watching =
                    new Watching.Connection(transport, targets, learning, headers, forOneAttempt(), timeout, inFlight);
            ClientOperations operations =
                    new ClientOperations(sender, calls, batchers, timeout, inFlight, executor, readMode, watching);
            Runnable closing = () -> {
                sender.close();
                disconnect.run();
            };
            return new MetroonClient(closing, inFlight, executor, operations);
        }

        private Duration forOneAttempt() {
            Duration half = timeout.dividedBy(2);
            return endpoints.size() > 1 && half.compareTo(attemptTimeout) < 0 ? half : attemptTimeout;
        }
    }
}
