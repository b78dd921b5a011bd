package io.metroon.csi;

import static io.metroon.csi.Driver.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metroon.client.Accounts;
import io.metroon.client.Lease;
import io.metroon.client.Leases;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.csi.wire.Capability;
import io.metroon.csi.wire.Capability.Mode;
import io.metroon.csi.wire.Publish;
import io.metroon.csi.wire.Stage;
import io.metroon.csi.wire.VolumeAt;
import io.metroon.embedded.InMemoryNode;
import io.metroon.fuse.keeper.Keeper;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers that want the same volume, with real mounts. */
@Tag("full")
@Tag("csi")
class OneWriterTest {
    private static final MetroonPath DATA = MetroonPath.of("/volumes/v/data");

    @AutoClose
    private final Driver driver = new Driver();

    @TempDir
    private Path work;

    private final List<Machine> machines = new ArrayList<>();

    private final class Machine {
        final Worker.Settings settings;
        final Clients clients;
        Mounts mounts;
        NodeService node;
        Map<String, String> context = Map.of();

        Machine(String name, Clients clients, Duration wait) throws Exception {
            this.clients = clients;
            settings = Worker.Settings.in(work.resolve(name), name, 1, 32 << 20, System.out::println);
            var unused = Keeper.listen(Worker.keepersIn(settings.directory()));
            takeOver(wait);
            machines.add(this);
        }

        Machine(String name) throws Exception {
            this(name, driver.clients, Duration.ZERO);
        }

        void takeOver(Duration wait) throws Exception {
            mounts = new Mounts(clients, settings, wait, () -> {});
            mounts.resume();
            node = new NodeService(clients, driver.layout, mounts);
        }

        void publish(String pod, Mode mode, String... options) throws Exception {
            node.publish(Publish.newBuilder()
                    .setVolumeId("v")
                    .setStagingTargetPath(at("staged").getPath())
                    .setTargetPath(at(pod).getPath())
                    .setVolumeCapability(capability(mode, options))
                    .putAllVolumeContext(context)
                    .build());
        }

        /** As if its driver had been away until its leases expired. */
        void fallSilent() throws Exception {
            assertThat(mounts.suspend()).isTrue();
            Leases leases = clients.own(DATA).blocking().leases();
            leases.list().forEach(lease -> leases.evict(lease.id()));
        }

        VolumeAt at(String name) {
            return VolumeAt.newBuilder()
                    .setVolumeId("v")
                    .setPath(settings.directory() + "/" + name)
                    .build();
        }

        void leave() throws Exception {
            node.unpublish(at("pod"));
            node.unpublish(at("second"));
            node.unstage(at("staged"));
        }
    }

    @BeforeEach
    void start() {
        assumeTrue(Files.exists(Path.of("/dev/fuse")), "needs /dev/fuse");
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to mount");
        driver.create("v", 1L << 40, "");
    }

    @AfterEach
    void noTokenIsLeft() throws Exception {
        for (Machine machine : machines) {
            machine.leave();
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> driver.mountTokens().isEmpty());
    }

    private static Capability.Builder capability(Mode mode, String... options) {
        return Driver.shared(options)
                .setAccessMode(Capability.Access.newBuilder().setMode(mode));
    }

    private Process shell(String commands) throws IOException {
        return new ProcessBuilder("sh", "-c", commands).directory(work.toFile()).start();
    }

    @Test
    void otherWorkers_onlyRead_untilTheWriterHasLeft() throws Exception {
        Machine a = new Machine("a");
        Machine b = new Machine("b");
        a.publish("pod", Mode.SINGLE_NODE_WRITER);
        assertFails(
                GrpcStatus.FAILED_PRECONDITION,
                "ReadWriteOncePod",
                () -> a.publish("second", Mode.SINGLE_NODE_SINGLE_WRITER));
        assertThat(a.mounts.suspend()).isTrue();
        a.takeOver(Duration.ZERO);
        a.publish("second", Mode.SINGLE_NODE_WRITER);
        b.publish("second", Mode.MULTI_NODE_READER_ONLY);
        for (Mode mode : List.of(
                Mode.SINGLE_NODE_WRITER,
                Mode.SINGLE_NODE_MULTI_WRITER,
                Mode.SINGLE_NODE_SINGLE_WRITER,
                Mode.MULTI_NODE_SINGLE_WRITER,
                Mode.MULTI_NODE_MULTI_WRITER)) {
            assertFails(GrpcStatus.FAILED_PRECONDITION, "on the worker a:", () -> b.publish("pod", mode));
        }
        a.leave();
        b.publish("pod", Mode.SINGLE_NODE_WRITER);
        assertThat(shell("touch b/pod/f && ! touch b/second/g").waitFor()).isZero();
    }

    @Test
    void aClaimThatBeginsWithReadOnlyMany_isStagedEverywhere_andWrittenOnOneWorker() throws Exception {
        Machine a = new Machine("a");
        Machine b = new Machine("b");
        for (Machine machine : machines) {
            machine.context = Map.of(Access.ONE_WRITER, "true");
            machine.node.stage(Stage.newBuilder()
                    .setVolumeId("v")
                    .setStagingTargetPath(machine.at("staged").getPath())
                    .setVolumeCapability(capability(Mode.MULTI_NODE_READER_ONLY))
                    .putAllVolumeContext(machine.context)
                    .build());
        }

        a.publish("pod", Mode.MULTI_NODE_READER_ONLY);
        b.publish("second", Mode.MULTI_NODE_READER_ONLY, "ro");

        assertFails(
                GrpcStatus.FAILED_PRECONDITION,
                "on the worker a:",
                () -> b.publish("pod", Mode.MULTI_NODE_READER_ONLY));
        assertThat(shell("touch a/pod/f && ! touch b/second/g").waitFor()).isZero();
    }

    @Test
    void ofWorkersThatTryAtOnce_atMostOneWrites() throws Exception {
        List<Callable<Integer>> attempts = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            Machine machine = new Machine(name);
            attempts.add(() -> {
                try {
                    machine.publish("pod", Mode.SINGLE_NODE_WRITER);
                    return 1;
                } catch (CsiException refused) {
                    assertThat(refused).hasMessageContaining("allows one writer");
                    return 0;
                }
            });
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        for (int round = 0; round < 3; round++) {
            int writers = 0;
            for (Future<Integer> attempt : threads.invokeAll(attempts)) {
                writers += attempt.get();
            }
            assertThat(writers).isLessThan(2);
            noTokenIsLeft();
        }
        threads.shutdown();
    }

    @Test
    void aWriterThatLostItsTokenDuringAHandover_isNotRevived() throws Exception {
        Machine a = new Machine("a");
        a.publish("pod", Mode.SINGLE_NODE_WRITER);
        assertThat(a.mounts.suspend()).isTrue();
        new MountTokens(driver.root).revoke(token -> true);
        a.takeOver(Duration.ZERO);
        assertThat(shell("touch a/pod/f").waitFor()).isNotZero();
        a.publish("second", Mode.SINGLE_NODE_WRITER);
        assertThat(shell("touch a/second/f").waitFor()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"defaults", "delegate"})
    void aWriterThatIsCutOff_losesItsLocks_andStoresNothingWhenItIsBack(String option) throws Exception {
        new Machine("a", driver.remote, Duration.ZERO).publish("pod", Mode.SINGLE_NODE_WRITER, option);
        Process old = shell(
                "mkdir a/pod/d; exec 3>>a/pod/d/f; flock 3; echo old >&3; sync a/pod/d/f; echo; read _; echo late >&3; mkdir a/pod/d/late; sync a/pod/d/f");
        try {
            assertThat(old.getInputStream().read()).isEqualTo('\n');
            driver.requestsLeft.set(0);
            new Machine("b", driver.clients, Duration.ofMinutes(1)).publish("pod", Mode.SINGLE_NODE_WRITER);
            assertThat(shell("flock -n b/pod/d/f echo new >>b/pod/d/f").waitFor())
                    .isZero();
        } finally {
            driver.requestsLeft.set(Integer.MAX_VALUE);
            old.getOutputStream().close();
        }
        assertThat(old.waitFor()).isNotZero();
        // So many refusals that the node answers the heartbeat with 429.
        await().atMost(Duration.ofSeconds(40))
                .until(() -> shell("for i in $(seq 20); do LC_ALL=C stat -f a/pod; done 2>&1 | grep 'not connected'")
                                .waitFor()
                        == 0);
        assertThat(driver.root.readString("/volumes/v/data/d/f")).isEqualTo("old\nnew\n");
        assertThat(driver.root.exists("/volumes/v/data/d/late")).isFalse();
    }

    @Test
    void withoutUsers_aSecondWriterIsRefusedToo_andAFencedOneIsNotResumed() throws Exception {
        try (InMemoryNode open = InMemoryNode.start();
                Clients clients = new Clients(() -> MetroonClient.builder().endpoints(open.url()), null)) {
            open.client().blocking().createDirectories("/volumes/v/data");
            Machine a = new Machine("a", clients, Duration.ZERO);
            Machine b = new Machine("b", clients, Duration.ZERO);
            a.publish("pod", Mode.SINGLE_NODE_WRITER);
            assertFails(
                    GrpcStatus.FAILED_PRECONDITION,
                    "on the worker a:",
                    () -> b.publish("pod", Mode.SINGLE_NODE_WRITER));
            a.leave();
            b.publish("pod", Mode.SINGLE_NODE_WRITER);
            b.fallSilent();
            a.publish("pod", Mode.SINGLE_NODE_WRITER);
            b.takeOver(Duration.ZERO);
            int status = shell("! touch b/pod/f && touch a/pod/f").waitFor();
            a.leave();
            b.leave();
            machines.clear();
            assertThat(status).isZero();
        }
    }

    @Test
    void withoutUsers_aWriterWhoseHeartbeatHasExpired_losesItsOpenFiles() throws Exception {
        try (InMemoryNode open = InMemoryNode.start();
                Clients clients = new Clients(() -> MetroonClient.builder().endpoints(open.url()), null)) {
            open.client().blocking().createDirectories("/volumes/v/data");
            Leases leases = open.client().blocking().leases();
            Machine a = new Machine("a", clients, Duration.ZERO);
            Machine b = new Machine("b", clients, Duration.ZERO);
            a.publish("pod", Mode.SINGLE_NODE_WRITER);
            Process writer = shell("exec 3> a/pod/f; echo open; read end");
            assertThat(writer.inputReader().readLine()).isEqualTo("open");
            assertThat(a.mounts.suspend()).isTrue();
            leases.list().stream().filter(lease -> lease.handles() == 0).forEach(lease -> leases.evict(lease.id()));
            assertThat(leases.list()).isNotEmpty();

            b.publish("pod", Mode.SINGLE_NODE_WRITER);

            List<String> left = leases.list().stream().map(Lease::label).toList();
            a.takeOver(Duration.ZERO);
            writer.getOutputStream().close();
            writer.waitFor();
            a.leave();
            b.leave();
            machines.clear();
            assertThat(left).noneMatch(label -> label.matches(".* on a\\b.*"));
        }
    }

    /** The limit that volumes.md states: nothing remembers a rival that has left. */
    @Test
    void withoutUsers_aWriterThatReturnsAfterItsRivalHasLeft_goesOn() throws Exception {
        try (InMemoryNode open = InMemoryNode.start();
                Clients clients = new Clients(() -> MetroonClient.builder().endpoints(open.url()), null)) {
            open.client().blocking().createDirectories("/volumes/v/data");
            Machine a = new Machine("a", clients, Duration.ZERO);
            Machine b = new Machine("b", clients, Duration.ZERO);
            a.publish("pod", Mode.SINGLE_NODE_WRITER);
            a.fallSilent();
            b.publish("pod", Mode.SINGLE_NODE_WRITER);
            b.leave();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> open.client().blocking().leases().list().isEmpty());
            a.takeOver(Duration.ZERO);
            int status = shell("touch a/pod/f").waitFor();
            a.leave();
            machines.clear();
            assertThat(status).isZero();
        }
    }

    @Test
    void aMountOfTheEarlierRelease_isFencedOnlyOnceItHasHadAHeartbeat() throws Exception {
        Machine a = new Machine("a");
        Machine b = new Machine("b");
        a.mounts.stage(new Mounts.Wanted(DATA, false, work.resolve("a/staged"), List.of(), Access.UNKNOWN));
        try {
            a.fallSilent();
            assertFails(GrpcStatus.FAILED_PRECONDITION, "can't tell", () -> b.publish("pod", Mode.SINGLE_NODE_WRITER));
            a.takeOver(Duration.ZERO);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> driver.mountTokens().size() == 2);
            a.fallSilent();
            b.publish("pod", Mode.SINGLE_NODE_WRITER);
            assertThat(driver.mountTokens()).hasSize(1);
        } finally {
            a.takeOver(Duration.ZERO);
        }
    }

    /** It may revoke no token that another login has made. Below feature level 14, no login of the driver may. */
    private Clients weakLogin() {
        String secret = new MountTokens(driver.clients.own(DATA).blocking())
                .create(DATA, "weak", false)
                .secret();
        return new Clients(
                () -> MetroonClient.builder().endpoints(driver.node.url()).token(secret), null);
    }

    @Test
    void aWorkerThatHasRebooted_endsItsOldToken_alsoIfTheDriverMayNot() throws Exception {
        Machine a = new Machine("a");
        a.publish("pod", Mode.SINGLE_NODE_WRITER);
        a.fallSilent();
        try (Clients weak = weakLogin()) {
            new Mounts(weak, a.settings, Duration.ZERO, () -> {}).unstage(() -> DATA, work.resolve("a/staged"));
            assertThat(driver.mountTokens()).isEmpty();
            assertThat(work.resolve("a/mount-tokens")).isEmptyDirectory();
        } finally {
            a.takeOver(Duration.ZERO);
        }
    }

    @Test
    void aRivalThatCannotBeFenced_getsTheWholeWaitToLeave() {
        Accounts.NewToken rival = new MountTokens(driver.root)
                .create(DATA, MountTokens.label("a", "a") + Access.SOLE_WRITER.suffix, false);
        try (Clients weak = weakLogin()) {
            Fence fence =
                    new Fence(weak.own(DATA).blocking(), DATA, MountTokens.label("b", "b") + Access.SOLE_WRITER.suffix);
            Duration wait = Duration.ofSeconds(7);
            long began = System.nanoTime();
            assertFails(GrpcStatus.FAILED_PRECONDITION, "revoke the token", () -> fence.clear(wait));
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(wait);
        } finally {
            driver.root.accounts().revokeToken(rival.id());
        }
    }

    @Test
    void withoutALeaseForItsHeartbeat_noSoleWriterStarts() throws Exception {
        Machine a = new Machine("a", driver.remote, Duration.ZERO);
        driver.refusesLeases = true;
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "no lease", () -> a.publish("pod", Mode.SINGLE_NODE_WRITER));
        a.publish("pod", Mode.MULTI_NODE_MULTI_WRITER);
    }

    @Test
    void aHeartbeat_noticesARivalThatCameWhileItTookANewLease() throws Exception {
        Heartbeat heartbeat = new Heartbeat(
                MetroonClient.builder()
                        .endpoints(driver.node.url())
                        .token(driver.token.secret())
                        .build(),
                "beat");
        CountDownLatch refused = new CountDownLatch(1);
        try {
            heartbeat.start(() -> driver.root.leases().list().isEmpty(), refused::countDown);
            assertThat(refused.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            heartbeat.stop();
        }
    }
}
