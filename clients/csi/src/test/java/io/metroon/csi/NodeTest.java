package io.metroon.csi;

import static io.metroon.csi.Driver.assertFails;
import static io.metroon.csi.Driver.shared;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metroon.client.Accounts;
import io.metroon.client.Attributes;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.csi.wire.Capability;
import io.metroon.csi.wire.Publish;
import io.metroon.csi.wire.Stage;
import io.metroon.csi.wire.VolumeAt;
import io.metroon.fuse.keeper.Keeper;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kubelet's calls, with real mounts. Other processes use them: this one could not end while it waits for itself. */
@Tag("full")
@Tag("csi")
class NodeTest {
    @AutoClose
    private final Driver driver = new Driver();

    @TempDir
    private Path work;

    private final Semaphore halted = new Semaphore(0);
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean outOfMemory = new AtomicBoolean();

    private Worker.Settings worker;
    private Mounts mounts;
    private NodeService node;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/dev/fuse")), "needs /dev/fuse");
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to mount");
        worker = Worker.Settings.in(work, "w1", 1, 32 << 20, System.out::println);
        var unused = Keeper.listen(Worker.keepersIn(work));
        takeOver();
        driver.create("a", 10 << 20, "");
    }

    private void takeOver() throws Exception {
        mounts = new Mounts(driver.clients, worker, Duration.ZERO, halted::acquireUninterruptibly);
        mounts.resume();
        node = new NodeService(driver.clients, driver.layout, mounts);
    }

    @AfterEach
    void everythingCanBeRemoved_twice() throws Exception {
        for (int round = 0; node != null && round < 2; round++) {
            for (String target : List.of("one", "two")) {
                node.unpublish(at(target));
                assertThat(work.resolve(target)).doesNotExist();
            }
            node.unstage(at("staged a"));
            assertThat(work.resolve("staged a")).isEmptyDirectory();
            // As the kubelet does. It ends the copies in the mount namespaces of other tests.
            Files.delete(work.resolve("staged a"));
            Files.createDirectory(work.resolve("staged a"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> driver.mountTokens().isEmpty());
        }
    }

    private VolumeAt at(String name) {
        return VolumeAt.newBuilder().setVolumeId("a").setPath(work + "/" + name).build();
    }

    private void stage(String volume, String... options) throws Exception {
        node.stage(Stage.newBuilder()
                .setVolumeId(volume)
                .setStagingTargetPath(work + "/staged " + volume)
                .setVolumeCapability(shared(options))
                .build());
    }

    private void publish(String target, boolean readOnly, String group, String... options) throws Exception {
        Capability.Builder capability = shared(options);
        capability.getMountBuilder().setVolumeMountGroup(group);
        node.publish(Publish.newBuilder()
                .setVolumeId("a")
                .setStagingTargetPath(work + "/staged a")
                .setTargetPath(work + "/" + target)
                .setVolumeCapability(capability)
                .setReadonly(readOnly)
                .build());
    }

    private String shell(String commands) throws IOException {
        Process shell = new ProcessBuilder("env", "LC_ALL=C", "sh", "-ec", commands)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    @Test
    void repeatedCalls_mountOnce_alsoInTheNextProcess() throws Exception {
        for (int round = 0; round < 2; round++) {
            stage("a", "noexec");
            publish("one", false, "", "noexec");
            publish("two", true, "", "noexec");
            assertThat(mounts.suspend()).isTrue();
            assertFails(GrpcStatus.UNAVAILABLE, "handed over", () -> stage("a", "noexec"));
            takeOver();
            assertThat(shell("head -c 9000000 /dev/zero >one/f; cat two/f | wc -c"))
                    .isEqualTo("9000000");
        }
        assertThat(shell("grep -c \"$PWD.*noexec\" /proc/mounts")).isEqualTo("3");
        assertThat(shell("touch two/g")).contains("Read-only");
        assertThat(shell("chown 1 one/f")).isEmpty();
        assertThat(driver.root.stat("/volumes/a/data/f").owner()).isEqualTo("1");
        assertThat(driver.mountTokens()).extracting(Accounts.Token::path).containsExactly(driver.layout.data("a"));
        assertThat(node.statistics(at("one")).getUsage(0).getAvailable()).isEqualTo((10 << 20) - 9_000_000);
        assertFails(GrpcStatus.ALREADY_EXISTS, "noexec", () -> stage("a", "delegate"));
        assertFails(GrpcStatus.ALREADY_EXISTS, "read-only", () -> publish("two", false, ""));
        assertFails(GrpcStatus.RESOURCE_EXHAUSTED, "volumesPerWorker", () -> stage(driver.create("b", 1, "")));
    }

    @Test
    void afterAReboot_aPublishWithoutAStage_showsTheVolume_andEndsTheOldToken() throws Exception {
        driver.root.putContent("/volumes/a/data/f", "text");
        new MountTokens(driver.root).create(driver.layout.data("a"), worker.label(work.resolve("staged a")), false);
        node.unpublish(at("gone/with/the/reboot"));
        publish("one", false, "");
        assertThat(shell("cat one/f")).isEqualTo("text");
        assertThat(driver.mountTokens()).hasSize(1);
    }

    @Test
    void theGroupOfAPod_getsTheFilesOnce() throws Exception {
        driver.root.createFile("/volumes/a/data/f", Attributes.NONE.mode(0600));
        driver.root.createSymlink("/volumes/a/data/link", "/volumes");
        publish("one", false, "2000");
        assertThat(shell("touch one/new; stat -c %g one/new; stat -c %g:%a one/f; chmod 600 one/f"))
                .isEqualTo("2000\n2000:660");
        publish("two", false, "2000");
        assertThat(driver.root.stat("/volumes/a/data/f").mode()).isEqualTo(0600);
    }

    @Test
    void eachPod_hasItsOwnFlags_whicheverCameFirst() throws Exception {
        stage("a", "ro", "noexec");
        publish("one", false, "", "ro", "noexec");
        publish("two", false, "", "suid");
        assertThat(shell("cp /bin/true two; two/true; grep \"$PWD/two\" /proc/mounts"))
                .contains(" rw,nodev,");
        for (int round = 0; round < 2; round++) {
            assertThat(shell("touch one/f")).contains("Read-only");
            assertThat(shell("one/true")).contains("Permission denied");
            node.unpublish(at("one"));
            publish("one", false, "", "ro", "noexec");
        }
    }

    @Test
    void afterItsTokenHasEnded_aNewPodGetsANewMount_andTheNextProcessRevivesTheOld() throws Exception {
        publish("one", false, "");
        assertThat(shell("echo text >one/f")).isEmpty();
        new MountTokens(driver.root).revoke(token -> true);
        publish("two", false, "");
        assertThat(shell("cat two/f; touch one/g")).startsWith("text").contains("Permission denied");
        for (int round = 0; round < 2; round++) {
            assertThat(mounts.suspend()).isTrue();
            takeOver();
            assertThat(shell("touch one/g; cat one/f two/g")).isEqualTo("text");
            assertThat(driver.mountTokens()).hasSize(2);
        }
    }

    @Test
    void aProcessThatIsSentToAnotherCluster_endsNoMount() throws Exception {
        publish("one", false, "");
        assertThat(mounts.suspend()).isTrue();
        try (Driver other = new Driver()) {
            Mounts misled = new Mounts(other.clients, worker, Duration.ZERO, halted::acquireUninterruptibly);
            misled.resume();
            assertThat(misled.suspend()).isTrue();
        }
        takeOver();
        assertThat(shell("touch one/f")).isEmpty();
    }

    @Test
    void filesWithoutAName_fillTheVolume_untilTheyAreClosed() throws Exception {
        publish("one", false, "");
        assertThat(shell("exec 3>one/f; truncate -s 6M one/f; rm one/f; echo fits; truncate -s 6M one/g"))
                .startsWith("fits")
                .contains("quota exceeded");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> shell("truncate -s 6M one/g").isEmpty());
    }

    @Test
    void aFullVolumeWithUnstoredChanges_putsOffAHandover_andLeavesTheOtherMountsAlone() throws Exception {
        worker = Worker.Settings.in(work, "w1", 2, 32 << 20, this::log);
        takeOver();
        driver.expand("a", 1L << 30);
        publish("one", false, "", "delegate");
        stage(driver.create("b", 1 << 20, ""));
        try {
            fillBehindADelegation();
            assertThat(mounts.suspend()).isFalse();
            assertThat(log)
                    .noneMatch(line -> line.endsWith("resumed"))
                    .anyMatch(
                            line -> line.startsWith("/volumes/a/data: ") && line.contains("raise its claim's storage"));
        } finally {
            driver.expand("a", 2L << 30);
            mounts.unstage(() -> driver.layout.data("b"), work.resolve("staged b"));
        }
        await().atMost(Duration.ofMinutes(1)).until(mounts::suspend);
        takeOver();
        assertThat(driver.root.readString("/volumes/a/data/d/f")).isEqualTo("text\n");
    }

    private void fillBehindADelegation() throws IOException {
        driver.root.createFile("/volumes/a/data/large");
        assertThat(shell("mkdir one/d; touch one/d/f; sync one/d")).isEmpty();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> shell("touch one/d/f").isEmpty()
                        && driver.root.leases().list().stream()
                                .anyMatch(lease -> lease.delegation().isPresent()));
        driver.root.truncate("/volumes/a/data/large", 1L << 30);
        assertThat(shell("echo text >one/d/f")).isEmpty();
        await().atMost(Duration.ofSeconds(20))
                .until(() -> log.stream().anyMatch(line -> line.contains("an attempt to store changes")));
    }

    @Test
    void aPodThatWaitsForItsGroup_holdsUpNoOther() throws Exception {
        driver.expand("a", 1L << 40);
        driver.root.createDirectories("/volumes/a/data/slow/below");
        stage("a");
        // The walk waits until this is given back.
        long lease = driver.root
                .execute(new LeaseOperation.Delegate(MetroonPath.of("/volumes/a/data/slow"), "test"))
                .lease()
                .id();
        FutureTask<Boolean> first = new FutureTask<>(() -> {
            publish("one", false, "2000");
            return true;
        });
        new Thread(first).start();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> driver.root
                        .execute(new LeaseOperation.Get(lease))
                        .lease()
                        .delegation()
                        .orElseThrow()
                        .recalled());
        publish("two", false, "");
        node.unpublish(at("two"));
        assertThat(first).isNotDone();
        driver.root.leases().evict(lease);
        assertThat(first.get()).isTrue();
    }

    private static void assumeMountsSurviveCrashes() {
        assumeTrue(
                Version.parse(System.getProperty("os.version").split("[^.0-9]", 2)[0])
                                .compareTo(Version.parse("6.9"))
                        >= 0,
                "needs Linux 6.9");
    }

    @Test
    void afterACrashHasLostWrites_aNewPodGetsAMountThatItCanWrite() throws Exception {
        assumeMountsSurviveCrashes();
        publish("one", false, "");
        Process pod = crashDuringAWrite(">one/f");
        try {
            // The writer may still learn of its loss, and then go on beside a second mount.
            publish("two", false, "");
            assertThat(shell("touch two/g")).contains("Read-only");
        } finally {
            pod.getOutputStream().close();
        }
        pod.waitFor();
        assertThat(shell("touch one/g")).contains("Read-only");

        // The kernel releases the writer's file in the background.
        await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            publish("two", false, "");
            assertThat(shell("touch two/g")).isEmpty();
        });
        assertThat(shell("touch one/_SUCCESS")).contains("Read-only");
    }

    @Test
    void afterACrashHasLostWritesInPlace_aNewPodGetsAMountInWhichItCanReadTheFile() throws Exception {
        assumeMountsSurviveCrashes();
        publish("one", false, "");
        assertThat(shell("echo kept >one/f")).isEmpty();
        Process pod = crashDuringAWrite("1<>one/f");
        pod.getOutputStream().close();
        pod.waitFor();

        await().pollInSameThread().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            publish("two", false, "");
            assertThat(shell("cat two/f")).isEqualTo("kept");
        });
    }

    /** Returns the writer, which keeps the file open until its input ends. */
    private Process crashDuringAWrite(String redirection) throws Exception {
        assertThat(mounts.suspend()).isTrue();
        Process doomed = ServingProcess.start(driver, worker);
        // Only built-in commands: a child would flush the file when it closes its copy.
        Process pod = new ProcessBuilder(
                        "sh", "-ec", "exec " + redirection + "; echo lost; kill -9 " + doomed.pid() + "; read _")
                .directory(work.toFile())
                .start();
        try {
            assertThat(doomed.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            doomed.destroyForcibly().waitFor();
            takeOver();
        }
        return pod;
    }

    /** A mount with the option "trace" calls this in the thread that serves a request. */
    private void log(String line) {
        if (line.contains("STATFS") && outOfMemory.getAndSet(false)) {
            throw new OutOfMemoryError("native");
        }
        log.add(line);
    }

    /** The halt only blocks its thread, so the readers of the broken mount live on beside those of the next turn. */
    @Test
    void anErrorInOneMount_handsTheOthersOver_andEndsTheProcess_butNoMount() throws Exception {
        assumeMountsSurviveCrashes();
        worker = Worker.Settings.in(work, "w1", 2, 32 << 20, this::log);
        takeOver();
        stage("a", "trace");
        stage(driver.create("b", 1 << 20, ""));
        outOfMemory.set(true);
        Process pod = new ProcessBuilder(
                        "sh", "-ec", "exec 3>'staged b/f'; flock 3; echo one >&3; stat -f 'staged a'; echo two >&3")
                .directory(work.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> halted.hasQueuedThreads() || log.contains("/volumes/a/data: the mount has ended"));
            assertThat(log)
                    .anyMatch(line -> line.contains("OutOfMemoryError"))
                    .noneMatch(line -> line.contains("has ended"));
            takeOver();

            assertThat(pod.waitFor()).isZero();
            assertThat(driver.root.readString("/volumes/b/data/f")).isEqualTo("one\ntwo\n");
            assertThat(driver.mountTokens()).hasSize(2);
        } finally {
            halted.release();
            pod.destroyForcibly();
            mounts.unstage(() -> driver.layout.data("b"), work.resolve("staged b"));
        }
    }
}
