package io.metroon.client;

import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A {@link MetroonClient} with blocking methods, which return the result or throw a {@link MetroonException}.
 * Thread-safe. An interrupt ends the wait, not the call.
 *
 * <p>Every path can be a string or a {@link MetroonPath}. Names that are not UTF-8 need the latter, which {@link Stat#path} is.
 */
public final class BlockingMetroonClient extends BlockingContent implements AutoCloseable {
    private final MetroonClient client;

    BlockingMetroonClient(MetroonClient client, ClientOperations operations) {
        super(operations);
        this.client = client;
    }

    /** As {@link MetroonClient#reading(ReadMode)}. */
    public BlockingMetroonClient reading(ReadMode mode) {
        return new BlockingMetroonClient(client, operations.reading(mode));
    }

    /** As {@link MetroonClient#ping()}. */
    public void ping() {
        OperationReply unused = operations.ping().await();
    }

    /** As {@link MetroonClient#execute(Operation)}. */
    public Outcome.Done execute(Operation operation) {
        return operations.execute(operation).await();
    }

    /** As {@link MetroonClient#execute(Operation, String)}. */
    public Outcome.Done execute(Operation operation, String key) {
        return operations.execute(operation, key).await();
    }

    /** As {@link MetroonClient#batch(List)}. */
    public List<Outcome> batch(List<? extends Operation> operations) {
        return this.operations.batch(List.copyOf(operations)).await();
    }

    /** Begins to collect changes that take effect together or not at all. */
    public Transaction transaction() {
        return new Transaction(operations);
    }

    /** The changes at and below a path, from now on; otherwise as {@link MetroonClient#watch}. */
    public Watcher watch(String path) {
        return watch(MetroonPath.of(path), Watching.FROM_NOW);
    }

    /** As {@link MetroonClient#watch}. */
    public Watcher watch(MetroonPath path, long after) {
        return new Watcher(operations.watch(path, after, Runnable::run));
    }

    /** Same as {@link #watch(MetroonPath, long)}. */
    public Watcher watch(String path, long after) {
        return watch(MetroonPath.of(path), after);
    }

    /**
     * Calls an action for everything that changes at and below a path from now on, one event after the other, on the client's
     * executor. Cancel the returned future to stop. It completes when the client is closed, and fails if the action throws or the
     * user may not watch the path.
     */
    public CompletableFuture<Void> watch(MetroonPath path, Consumer<? super WatchEvent> action) {
        return ConsumedEvents.of(client.watch(path, Watching.FROM_NOW), action);
    }

    /** Same as {@link #watch(MetroonPath, Consumer)}. */
    public CompletableFuture<Void> watch(String path, Consumer<? super WatchEvent> action) {
        return watch(MetroonPath.of(path), action);
    }

    /**
     * Takes an exclusive lock of an entry and everything below it, and creates an empty file if there is no entry. Waits for other
     * holders as long as a call may take, see {@link MetroonClient.Builder#timeout}; then it is refused with {@code ELOCKED}.
     */
    public HeldLock lock(MetroonPath path) {
        return lock(path, operations.timeout());
    }

    /** Same as {@link #lock(MetroonPath)}. */
    public HeldLock lock(String path) {
        return lock(MetroonPath.of(path));
    }

    /** Same as {@link #lock(MetroonPath)}, but waits this long for other holders; zero to try once. */
    public HeldLock lock(MetroonPath path, Duration wait) {
        return locks().hold(path, Locks.Options.waiting(wait));
    }

    /** Same as {@link #lock(MetroonPath, Duration)}. */
    public HeldLock lock(String path, Duration wait) {
        return lock(MetroonPath.of(path), wait);
    }

    /** Shared locks, locks that outlast this program, and the locks of others. */
    public Locks locks() {
        return new Locks(client, operations);
    }

    /**
     * Returns if a node can answer a linearizable read. Needs no login.
     *
     * @throws UnavailableException if none can
     */
    public void requireReady() {
        var unused = operations.json("GET", "/health/ready", HttpCall.NO_BODY);
    }

    /** As {@link MetroonClient#cluster()}. */
    public Cluster cluster() {
        return operations.cluster().await();
    }

    /**
     * The answering node as it sees itself. After its removal from the cluster its role as a member is {@code outsider}, and {@code
     * released} once the others no longer need its data. Use a client with one endpoint and without discovery.
     */
    public Cluster.Node self() {
        return operations.self().await();
    }

    /** As {@link MetroonClient#change(ClusterChange)}. */
    public ClusterChange.Done change(ClusterChange change) {
        return operations.change(change).await();
    }

    /** The users and tokens of the cluster. */
    public Accounts accounts() {
        return new Accounts(operations);
    }

    /**
     * The newest revision, for {@link ReadMode#at}. Only the answering node holds it, until ten minutes after the last read of it, so use
     * a client with one endpoint and without discovery. A snapshot of the root holds its revision on all nodes.
     */
    public long pin() {
        return operations.pin().await();
    }

    /** The directories that were deleted with their entries. */
    public Trash trash() {
        return new Trash(operations);
    }

    /** The snapshots of directories. */
    public Snapshots snapshots() {
        return new Snapshots(operations);
    }

    /** As {@link MetroonClient#backup(OutputStream)}. */
    public Backup backup(OutputStream out) {
        return backup(out, true);
    }

    /** As {@link MetroonClient#backup(OutputStream, boolean)}. */
    public Backup backup(OutputStream out, boolean withContent) {
        return operations.backup(out, withContent).await();
    }

    @Override
    public void close() {
        client.close();
    }
}
