package io.metroon.fuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.metroon.client.Accounts;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.embedded.InMemoryNode;
import io.metroon.files.DiskCache;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.plain.Owners;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Root's mount under a {@link ModelKernel}, with a network and a feed that a test can hold back. */
final class Machine implements AutoCloseable {
    static final Caller ROOT = new Caller(0, 0, -1);
    static final Caller NOBODY = new Caller(65_534, 65_534, -2);

    final ModelKernel kernel = new ModelKernel(this::operations);
    final Relay network;
    final LateFeed feed;
    final MetroonPath path;
    private final Mount.Settings settings;
    MetroonClient client;
    Volume volume;
    private Operations<Caller> operations;
    private long rootInode;
    private final ByteBuffer memory = ByteBuffer.allocate(1 << 20);
    private final Bug bug;
    private Duration timeout;
    private final DiskCache disk;
    private final @Nullable String token;

    Machine(InMemoryNode node, MetroonPath path, boolean delegates, Bug bug) {
        this(node, path, delegates, bug, Duration.ofMinutes(1));
    }

    Machine(InMemoryNode node, MetroonPath path, boolean delegates, Bug bug, Duration timeout) {
        this(node, path, delegates, bug, timeout, Duration.ZERO, null);
    }

    /** One with {@code --read bounded}. */
    static Machine bounded(InMemoryNode node, MetroonPath path, boolean delegates, Duration staleness) {
        return new Machine(node, path, delegates, Bug.NONE, Duration.ofMinutes(1), staleness, null);
    }

    /** A mount of the one user whom a client has logged in. */
    static Machine ofUser(InMemoryNode node, MetroonClient user, boolean delegates, Duration staleness) {
        return new Machine(node, MetroonPath.ROOT, delegates, Bug.NONE, Duration.ofMinutes(1), staleness, user);
    }

    private Machine(
            InMemoryNode node,
            MetroonPath path,
            boolean delegates,
            Bug bug,
            Duration timeout,
            Duration staleness,
            @Nullable MetroonClient user) {
        try {
            disk = Mount.diskCache(Path.of(System.getProperty("java.io.tmpdir")), 256 << 20, 64 << 20);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        this.path = path;
        network = new Relay(node.url());
        this.bug = bug;
        this.timeout = timeout;
        feed = new LateFeed(user == null ? node.client() : user);
        token = user == null
                ? null
                : user.blocking()
                        .accounts()
                        .createToken(new Accounts.TokenRequest(path, false, Optional.empty(), "model"))
                        .secret();
        settings = new Mount.Settings(
                path,
                Path.of("/mnt"),
                Set.of(),
                "model at " + network.url(),
                64 << 20,
                delegates,
                (what, failure) -> System.out.println(what + ": " + failure),
                staleness,
                disk);
        start(false);
    }

    private void start(boolean resumes) {
        MetroonClient.Builder builder = MetroonClient.builder()
                .endpoints(network.url())
                .discovery(false)
                .timeout(timeout);
        client = Mount.client(token == null ? builder : builder.token(token));
        SharedState state = state();
        if (resumes) {
            Volume.endDelegations(client, settings, state);
        }
        MountedRoot root = resumes
                ? MountedRoot.inherited(client, path, rootInode)
                : MountedRoot.of(client.blocking().execute(new Operation.GetStat(path, false)));
        rootInode = root.stat().inode();
        volume = new Volume(
                client,
                settings,
                root,
                new Owners(client.blocking().accounts().caller(), 0, 0, kernel.clock),
                bug.plant(kernel),
                kernel,
                feed,
                state.attach());
        operations = bug.plant(volume);
        if (resumes) {
            assertDoesNotThrow(() -> volume.resume(line -> {}));
        }
    }

    SharedState state() {
        return assertDoesNotThrow(() -> new SharedState(memory));
    }

    /** Replaces the process of a mount that has stored what its delegations have answered. */
    void restartWithoutLoss(boolean crashes) {
        if (crashes && settings.delegates()) {
            sync();
        }
        restart(crashes, () -> {});
    }

    /** Replaces the mount's process under the same kernel. Something else happens while there is none. */
    void restart(boolean crashes, Runnable meanwhile) {
        feed.release();
        if (crashes) {
            volume.abandon();
        } else {
            volume.prepareToSuspend();
            assertThat(volume.suspend(List.of())).isTrue();
        }
        client.close();
        meanwhile.run();
        start(true);
    }

    /** Lets a process with a short timeout crash. The next one has a timeout that suits a busy machine. */
    void crashAndWaitLonger(Runnable meanwhile) {
        timeout = Duration.ofMinutes(1);
        restart(true, meanwhile);
    }

    /** The same user outside the mount's PID namespace. */
    static Caller unseen(Caller caller) {
        return new Caller(caller.uid(), caller.gid(), 0);
    }

    /** A client beside the mounts, with enough patience for a busy machine. */
    static BlockingMetroonClient direct(InMemoryNode node) {
        return node.client().within(Duration.ofMinutes(1)).blocking();
    }

    Operations<Caller> operations() {
        return operations;
    }

    /** Waits until the changes that a delegation has answered are stored. */
    void sync() {
        long handle = kernel.openDirectory(ROOT, "");
        try {
            operations.directories().sync(handle);
        } finally {
            operations.directories().release(handle);
        }
    }

    /** The result of a call, or the name of its errno. {@code release} runs if the call takes so long that it may be held back. */
    String outcome(Supplier<?> call, Runnable release) {
        CompletableFuture<Void> impatient = CompletableFuture.runAsync(
                release, CompletableFuture.delayedExecutor(ModelRun.PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
        try {
            return String.valueOf(call.get());
        } catch (ErrnoException failed) {
            return failed.errno().name();
        } finally {
            impatient.cancel(false);
        }
    }

    /** Waits until the feed has brought everything that is stored. */
    void catchUp() {
        feed.release();
        awaitFeed(
                client.blocking().putContent(path.resolve("mark"), new byte[0]).version());
    }

    void awaitFeed(long revision) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> volume.cache.hasFollowedTo(revision));
        kernel.takeNotifications();
    }

    @Override
    public void close() throws IOException {
        network.release();
        MetroonClient last = client;
        try (disk;
                network;
                last) {
            volume.close();
        }
    }
}
