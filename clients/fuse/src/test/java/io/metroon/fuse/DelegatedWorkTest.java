package io.metroon.fuse;

import static io.metroon.fuse.Machine.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.HeldLock;
import io.metroon.client.Lease;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.PosixAcl;
import io.metroon.client.Quota;
import io.metroon.client.ReadMode;
import io.metroon.client.RenameMode;
import io.metroon.client.Stat;
import io.metroon.embedded.InMemoryNode;
import io.metroon.embedded.NodeClock;
import io.metroon.fuse.ModelKernel.Descriptor;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.delegation.Demand;
import io.metroon.fuse.kernel.Caller;
import io.metroon.fuse.kernel.Operations;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.plain.FileHandles;
import io.metroon.fuse.plain.Owners;
import io.metroon.testing.Effort;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What work in an existing tree costs with delegations, and what happens at their end. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "owners come from the C library of Linux")
class DelegatedWorkTest {
    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient rest = Machine.direct(node);
    private final Machine here = new Machine(node, rest.createDirectory("/m").path(), true, Bug.NONE);
    private final ModelKernel kernel = here.kernel;
    private boolean losesChanges;

    @AfterEach
    void close() throws IOException {
        try (node) {
            if (losesChanges) {
                assertThatThrownBy(here::close).isInstanceOf(LostChangesException.class);
            } else {
                here.close();
            }
        }
    }

    private void evict() {
        rest.leases().list().stream()
                .filter(lease -> lease.delegation().isPresent())
                .forEach(lease -> rest.leases().evict(lease.id()));
    }

    private long revision() {
        return rest.execute(new Operation.GetStat(MetroonPath.ROOT, false)).revision();
    }

    /** Makes the directory {@code d} with so many files, and works there until it is delegated. */
    private void delegated(int files) {
        rest.createDirectory("/m/d");
        for (int first = 0; first < files; first += 500) {
            rest.batch(IntStream.range(first, Math.min(files, first + 500))
                    .mapToObj(i -> new Operation.PutContent("/m/d/" + i, "old"))
                    .toList());
        }
        delegate();
    }

    private void delegate() {
        here.catchUp();
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    kernel.writeFile(ROOT, "d/work", "");
                    return rest.leases().list().stream()
                            .anyMatch(lease -> lease.delegation().isPresent());
                });
        here.catchUp();
        here.sync();
    }

    @Tag(Effort.SCALED)
    @Test
    void randomWork_isStoredAsItWasAnswered() {
        Random random = new Random(Seeds.one("mount"));
        for (int i = 0; i < Effort.of(1, 6); i++) {
            new RestedTree(here, rest, random, "tree-" + i).play(150);
        }
        assertThat(here.volume.counters()).extractingByKey("recalls_total").isNotEqualTo(0L);
    }

    @Test
    @Tag("full")
    void removingATree_isDelegatedEarly_thoughItsDirectoriesGoAtOnce() {
        String path = "d";
        rest.createDirectory("/m/d");
        for (int i = 0; i < 40; i++) {
            path += "/d";
            rest.createDirectory("/m/" + path);
        }
        here.catchUp();
        for (int end = 1; end <= path.length(); end += 2) {
            kernel.list(ROOT, path.substring(0, end));
        }
        long before = revision();
        for (int end = path.length(); end > 1; end -= 2) {
            kernel.remove(ROOT, path.substring(0, end), true);
            here.catchUp();
        }
        here.sync();

        // Each catchUp is a log entry.
        assertThat(revision() - before - 40).isLessThan(20);
        assertThat(kernel.list(ROOT, "d")).doesNotContain("d");
    }

    @Test
    @Tag("full")
    void changesOfEveryKind_shareLogEntries_alsoInADirectoryOfSeveralPages() {
        delegated(1_100);
        long before = revision();
        for (int i = 900; i < 960; i++) {
            String file = "d/" + i;
            kernel.writeFile(ROOT, file, kernel.readFile(ROOT, file) + " and new");
            Descriptor log = kernel.open(ROOT, "d/0", ModelKernel.O_WRONLY | FileHandles.O_APPEND);
            kernel.write(log, 0, "line");
            kernel.close(log);
            kernel.setXattr(ROOT, file, "user.a", "b", 0);
            kernel.mkdir(ROOT, "d/temporary");
            kernel.link(ROOT, file, "d/temporary/f");
            kernel.remove(ROOT, file, false);
            kernel.rename(ROOT, "d/temporary", file);
        }
        here.sync();

        assertThat(revision() - before).isLessThanOrEqualTo(40);
        assertThat(rest.readString("/m/d/959/f")).isEqualTo("old and new");
    }

    @Test
    void aLogBesideTheWork_cutsNoBatch_andNeverOvertakesIt() {
        Descriptor log = kernel.open(ROOT, "log", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        kernel.mkdir(ROOT, "d");
        long before = revision();
        for (int i = 0; i < 200; i++) {
            kernel.writeFile(ROOT, "d/" + i, "text");
            kernel.write(log, i, ".");
        }
        kernel.close(log);
        assertThat(rest.reading(ReadMode.STALE).stat("/m/d/199").version())
                .isLessThan(rest.stat("/m/log").version());
        assertThat(revision() - before).isLessThanOrEqualTo(40);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anFsync_storesTheBufferedWritesOfOtherFiles(boolean ofDirectory) {
        kernel.mkdir(ROOT, "d");
        Descriptor out = kernel.open(ROOT, "d/out", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        for (int i = 0; i < 5; i++) {
            kernel.write(out, i << 20, "x".repeat(1 << 20));
        }
        kernel.write(out, 5 << 20, "tail");
        Descriptor done = kernel.open(ROOT, "d/DONE", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);

        if (ofDirectory) {
            here.operations().directories().sync(kernel.openDirectory(ROOT, "d"));
        } else {
            here.operations().files().sync(done.handle());
        }

        assertThat(rest.reading(ReadMode.STALE).stat("/m/d/out").size()).isEqualTo((5 << 20) + 4);
    }

    @Test
    @SuppressWarnings("try") // the lock works by being held
    void anFsync_leavesTheLossOfAnotherFileToItsWriter() {
        Descriptor log = kernel.open(ROOT, "log", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        Descriptor other = kernel.open(ROOT, "other", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        try (HeldLock foreign = rest.lock("/m/log")) {
            kernel.write(log, 0, "refused");
            here.operations().files().sync(other.handle());
        }

        assertThatThrownBy(() -> kernel.close(log)).hasMessage("EBUSY");
    }

    @Test
    @Tag("full")
    void filesWithChunks_shareLogEntries_alsoIfAReplyIsLost() {
        kernel.mkdir(ROOT, "d");
        long before = revision();
        here.network.loseNextReply.set(true);
        for (int i = 0; i < 50; i++) {
            kernel.writeFile(ROOT, "d/" + i, Integer.toString(i % 7).repeat(100_000));
        }
        here.sync();
        assertThat(revision() - before).isLessThanOrEqualTo(10);
        for (int i = 0; i < 50; i++) {
            assertThat(rest.readString("/m/d/" + i))
                    .isEqualTo(Integer.toString(i % 7).repeat(100_000));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user::rwx\ngroup::r-x\nother::---",
                "user::rw-\nuser:7001:r--\ngroup::r-x\ngroup:900:rwx\ngroup:7000:--x\nmask::rwx\nother::r--"
            })
    void accessControlLists_areAnsweredAsTheClusterStoresThem(String text) {
        rest.setAttributes("/m", Attributes.NONE.mode(02775).xattr(PosixAcl.Use.DEFAULT.inNamespace, Octets.of(text)));
        here.catchUp();
        byte[] list = PosixAcl.ofText(Octets.of(text))
                .orElseThrow()
                .linux((user, name) -> OptionalInt.of(Integer.parseInt(name)), unknown -> {});
        Random random = new Random(Seeds.one("mount"));
        Operations.Xattrs<Caller> xattrs = here.operations().xattrs();
        Map<String, Stat> answered = new HashMap<>();
        kernel.mkdir(ROOT, "d");
        long before = revision();
        for (int i = 0; i < 100; i++) {
            String path = "d/" + i;
            boolean directory = random.nextBoolean();
            if (directory) {
                kernel.mkdir(ROOT, path);
            } else {
                kernel.writeFile(ROOT, path, "text");
            }
            long id = Operations.ROOT + kernel.stat(ROOT, path).inode();
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                byte[] name = (directory && random.nextBoolean() ? PosixAcl.Use.DEFAULT : PosixAcl.Use.ACCESS)
                        .inLinux.getBytes(UTF_8);
                switch (random.nextInt(3)) {
                    case 0 -> xattrs.set(ROOT, id, name, list, 0, false);
                    case 1 -> xattrs.remove(ROOT, id, name);
                    default -> kernel.chmod(ROOT, path, random.nextInt(01000) | (directory ? 02000 : 0));
                }
            }
            answered.put("/m/" + path, here.volume.cache.node(id).stat);
        }
        here.sync();
        assertThat(revision() - before).isLessThanOrEqualTo(20);
        answered.forEach((path, shown) -> assertThat(rest.stat(path))
                .extracting(Stat::mode, Stat::xattrs)
                .as(path)
                .containsExactly(shown.mode(), shown.xattrs()));
    }

    @Test
    void dataThatAWorkerOnlyReads_isNotDelegatedToIt() {
        List.of("/m/p", "/m/p/data", "/m/p/out").forEach(rest::createDirectory);
        rest.putContent("/m/p/data/f", "shared");
        here.catchUp();
        for (int i = 0; i < 12; i++) {
            kernel.readFile(ROOT, "p/data/f");
            kernel.writeFile(ROOT, "p/out/" + i, "loss");
        }
        here.network.hold();
        assertThat(rest.readString("/m/p/data/f")).isEqualTo("shared");
        assertThat(rest.leases().list().stream().flatMap(lease -> lease.delegation().stream()))
                .isNotEmpty()
                .noneMatch(Lease.Delegation::recalled);
    }

    @Test
    void smallFiles_areReadAhead_andAgainWithoutTheCluster() {
        delegated(100);
        List<String> names = kernel.list(ROOT, "d");
        long before = here.client.requestsSent();
        names.forEach(name -> kernel.readFile(ROOT, "d/" + name));
        assertThat(here.client.requestsSent() - before).isLessThan(25);

        here.network.hold();
        assertThat(kernel.readFile(ROOT, "d/50")).isEqualTo("old");
    }

    @Test
    void largeAttributes_takeTheRoomOfSmallFiles() {
        kernel.mkdir(ROOT, "d");
        IntStream.range(0, 150).forEach(i -> kernel.writeFile(ROOT, "d/" + i, "text"));
        IntStream.range(0, 150).forEach(i -> kernel.setXattr(ROOT, "d/" + i, "user.a", "x".repeat(30_000), 0));
        here.sync();
        here.network.hold();

        CompletableFuture<String> oldest = CompletableFuture.supplyAsync(() -> kernel.readFile(ROOT, "d/0"));

        assertThatThrownBy(() -> oldest.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        here.network.release();
        assertThat(oldest.join()).isEqualTo("text");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReader_keepsItsFile_whenTheRecallIsForItsRemoval(boolean replaced) {
        rest.createFile("/other");
        delegated(0);
        kernel.writeFile(ROOT, "d/large", "x".repeat(900_000));
        Descriptor reader = kernel.open(ROOT, "d/large", ModelKernel.O_RDONLY);
        rest.execute(
                replaced
                        ? new Operation.Rename("/other", "/m/d/large", RenameMode.REPLACE)
                        : new Operation.Delete("/m/d/large"));

        assertThat(kernel.read(reader).length()).isEqualTo(900_000);
    }

    @Test
    void afterAnEviction_theFeedEndsWhatIsCached() {
        delegated(1);
        kernel.readFile(ROOT, "d/0");
        evict();
        rest.putContent("/m/d/0", "new");
        here.catchUp();
        kernel.stat(ROOT, "d/0");

        assertThat(kernel.readFile(ROOT, "d/0")).isEqualTo("new");
    }

    @Test
    @Tag("full")
    void aRecall_arrivesAlsoWhileTheFeedHangs() {
        delegated(0);
        here.feed.hold();
        kernel.writeFile(ROOT, "d/f", "answered");

        assertThat(rest.readString("/m/d/f")).isEqualTo("answered");
    }

    @Test
    @Tag("full")
    void aDirectoryThatMovesOn_whileTheAnswerToItsMoveIsLate_keepsItsPlace() {
        List.of("d", "d/a", "d/b", "d/c", "d/a/D").forEach(path -> kernel.mkdir(ROOT, path));
        Node moved = here.volume.cache.node(
                Operations.ROOT + kernel.stat(ROOT, "d/a/D").inode());
        long top = kernel.openDirectory(ROOT, "d");
        here.sync();
        here.catchUp();
        kernel.rename(ROOT, "d/a/D", "d/b/D");
        here.feed.hold();
        here.network.holdReplies();
        CompletableFuture<Void> synced =
                CompletableFuture.runAsync(() -> here.operations().directories().sync(top));
        await().until(() -> rest.reading(ReadMode.STALE).exists("/m/d/b/D"));
        long first = revision();
        kernel.rename(ROOT, "d/b/D", "d/c/D");
        here.feed.release();
        await().until(() -> here.volume.cache.hasFollowedTo(first));

        here.network.release();
        synced.join();
        here.sync();
        here.catchUp();

        assertThat(here.volume.cache.path(moved).encoded()).isEqualTo("/m/d/c/D");
        kernel.mkdirIn(ROOT, moved.id, "inside");
    }

    @Test
    void aMachineThatWasSuspendedBeyondItsLease_doesNotAnswerFromItsDelegation() {
        delegated(1);
        assertThat(kernel.readFile(ROOT, "d/0")).isEqualTo("old");
        here.feed.hold();
        here.network.hold();
        kernel.clock.suspend(Duration.ofMinutes(1));
        // The second time for a renewal that was on its way.
        new NodeClock(node).outlastLeases();
        new NodeClock(node).outlastLeases();
        rest.putContent("/m/d/0", "new");

        assertThat(here.outcome(() -> kernel.readFile(ROOT, "d/0"), here.network::release))
                .isEqualTo("new");
    }

    @Test
    void aProgramThatIsKilledInMkdir_leavesNoDelegationBehind() {
        here.network.holdChanges();
        CompletableFuture<String> outcome = new CompletableFuture<>();
        Thread program = new Thread(() -> outcome.complete(here.outcome(
                () -> here.operations().make(ROOT, new NewName(Operations.ROOT, new byte[] {'d'}, 0040777, 0), 0),
                () -> {})));
        program.start();
        await().until(here.network::holds);
        program.interrupt();
        assertThat(outcome.join()).isEqualTo("EIO");

        here.network.release();

        await().until(() -> rest.reading(ReadMode.STALE).exists("/m/d"));
        await().untilAsserted(() -> assertThat(rest.leases().list())
                .noneMatch(lease -> lease.delegation().isPresent()));
    }

    @Test
    void aLostBatch_failsEveryFsyncAndChangeInItsTree() {
        delegated(3);
        Descriptor bystander = kernel.open(ROOT, "d/2", ModelKernel.O_RDWR);
        List<Long> directory = List.of(kernel.openDirectory(ROOT, "d"), kernel.openDirectory(ROOT, "d"));
        kernel.list(ROOT, "d");
        List.of("d/0", "d/1", "d/new").forEach(file -> kernel.writeFile(ROOT, file, "lost"));
        evict();

        for (long handle : directory) {
            assertThatThrownBy(() -> here.operations().directories().sync(handle))
                    .hasMessage("EIO");
        }
        for (String file : List.of("d/0", "d/1")) {
            Descriptor later = kernel.open(ROOT, file, ModelKernel.O_RDONLY);
            assertThat(kernel.keptPages).isFalse();
            assertThat(kernel.read(later)).isEqualTo("old");
            assertThatThrownBy(() -> here.operations().files().sync(later.handle()))
                    .hasMessage("EIO");
        }
        assertThatThrownBy(() -> kernel.write(bystander, 0, "new")).hasMessage("EROFS");
        assertThat(kernel.read(bystander)).isEqualTo("old");
        losesChanges = true;
    }

    @Test
    @Tag("full")
    void aClusterThatIsAwayBeyondTheTimeout_failsAnFsync_andLosesNothing() throws IOException {
        // The first requests of a JVM can be slower than that timeout.
        delegated(0);
        try (Machine hasty =
                new Machine(node, rest.createDirectory("/hasty").path(), true, Bug.NONE, Duration.ofSeconds(3))) {
            hasty.kernel.mkdir(ROOT, "d");
            hasty.kernel.writeFile(ROOT, "d/f", "answered");
            hasty.network.hold();

            assertThatThrownBy(hasty.operations()::sync).hasMessage("EIO");
        }
        assertThat(rest.readString("/hasty/d/f")).isEqualTo("answered");
    }

    @Test
    @Tag("full")
    void aQuotaThatOthersHaveUsedUp_onlyDelays() throws IOException {
        rest.quotas().set(new Quota.Directory(MetroonPath.of("/m")), Quota.NONE.withBytes(1L << 30));
        delegated(0);
        kernel.writeFile(ROOT, "d/f", "answered");
        rest.createFile("/m/greedy");
        rest.setAttributes("/m/greedy", Attributes.NONE.size(1L << 30));
        assertThatThrownBy(here.operations()::sync).hasMessage("EDQUOT");

        rest.delete("/m/greedy");

        here.volume.awaitStored();
        assertThat(rest.readString("/m/d/f")).isEqualTo("answered");
    }

    /** Leaves a change in {@code q/d} for which the quota of {@code q} has no room, and returns a file outside with a buffered write. */
    private Descriptor logBesideAFullQuota(Machine machine) {
        return logBesideAFullQuota(machine, false);
    }

    private Descriptor logBesideAFullQuota(Machine machine, boolean defersMode) {
        MetroonPath limited = rest.createDirectory(machine.path + "/q").path();
        rest.quotas().set(new Quota.Directory(limited), Quota.NONE.withBytes(1L << 30));
        machine.catchUp();
        Descriptor log = machine.kernel.open(ROOT, "log", ModelKernel.O_WRONLY | ModelKernel.O_CREAT);
        if (defersMode) {
            machine.kernel.write(log, 0, "first");
            machine.kernel.chmod(log, 0600);
        }
        machine.kernel.mkdir(ROOT, "q/d");
        machine.kernel.writeFile(ROOT, "q/d/f", "answered");
        if (!defersMode) {
            machine.kernel.write(log, 0, "first");
        }
        rest.createFile(limited + "/greedy");
        rest.setAttributes(limited + "/greedy", Attributes.NONE.size(1L << 30));
        return log;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("full")
    void aFullQuota_onlyDelaysTheWritesToAFileOutside(boolean examined) throws IOException {
        Descriptor log = logBesideAFullQuota(here);
        try {
            if (examined) {
                assertThat(kernel.stat(log).size()).isEqualTo(5);
            }
            kernel.clock.skip(Duration.ofSeconds(2));
            await().during(Duration.ofMillis(500)).until(here.volume::waitsForRoom);
        } finally {
            rest.delete("/m/q/greedy");
        }

        here.volume.awaitStored();
        kernel.write(log, 5, " second");
        kernel.close(log);
        assertThat(rest.readString("/m/log")).isEqualTo("first second");
    }

    @Test
    @Tag("full")
    void aFullQuota_delaysNoOpenOfAFileWhoseModeWaits() throws IOException {
        Descriptor log = logBesideAFullQuota(here, true);
        try {
            Operations.Files<Caller> files = here.operations().files();
            files.release(
                    files.open(ROOT, log.node(), ModelKernel.O_RDONLY, false).handle());
        } finally {
            rest.delete("/m/q/greedy");
        }

        here.volume.awaitStored();
        kernel.close(log);
        assertThat(rest.readString("/m/log")).isEqualTo("first");
    }

    /** The kernel would drop them at a refusal. */
    @Test
    @Tag("full")
    void aFullQuota_onlyDelaysMappedPages() throws Exception {
        Descriptor log = logBesideAFullQuota(here);
        CompletableFuture<Void> pages;
        try {
            assertThatThrownBy(here.operations()::sync).hasMessage("EDQUOT");
            pages = CompletableFuture.runAsync(() -> kernel.writeBack(log, "pages"));
            await().during(Duration.ofMillis(500)).until(here.volume::waitsForRoom);
        } finally {
            rest.delete("/m/q/greedy");
        }

        pages.get(1, TimeUnit.MINUTES);
        assertThat(rest.readString("/m/log")).isEqualTo("pages");
    }

    /** Returns the mapped file. */
    private Descriptor losePagesUnderADelegation() {
        rest.quotas().set(new Quota.Directory(MetroonPath.of("/m")), Quota.NONE.withBytes(1L << 30));
        delegated(1);
        Descriptor mapped = kernel.open(ROOT, "d/mapped", ModelKernel.O_RDWR | ModelKernel.O_CREAT);
        kernel.writeFile(ROOT, "d/f", "answered");
        rest.createFile("/m/greedy");
        rest.setAttributes("/m/greedy", Attributes.NONE.size((1L << 30) - "old".length()));
        try {
            assertThatThrownBy(here.operations()::sync).hasMessage("EDQUOT");
            await().until(() ->
                    here.outcome(() -> kernel.readFile(ROOT, "d/f"), () -> {}).equals("EDQUOT"));
            assertThatThrownBy(() -> kernel.writeBack(mapped, "pages")).hasMessage("EDQUOT");
        } finally {
            rest.delete("/m/greedy");
        }
        return mapped;
    }

    @Test
    @Tag("full")
    void mappedPagesThatADelegationRefuses_failTheUnmount() {
        losePagesUnderADelegation();

        losesChanges = true;
        assertThatThrownBy(here.volume::awaitStored).hasMessageContaining("/d/mapped");
    }

    @Test
    @Tag("full")
    void mappedPagesThatADelegationRefuses_failOneSync_whichEndsTheLoss() throws IOException {
        Descriptor mapped = losePagesUnderADelegation();
        await().until(() -> !here.volume.waitsForRoom());

        assertThatThrownBy(() -> here.operations().files().sync(mapped.handle()))
                .hasMessage("EIO");

        here.operations().files().sync(mapped.handle());
        here.volume.awaitStored();
    }

    @Test
    @Tag("full")
    void aLossFromBeforeTheDelegation_failsTheNextSyncOfItsFile() {
        rest.createDirectory("/m/d");
        rest.putContent("/m/d/table", "old");
        here.catchUp();
        Descriptor writer = kernel.open(ROOT, "d/table", ModelKernel.O_RDWR);
        kernel.write(writer, 0, "new");
        here.restart(true, () -> {});
        assertThatThrownBy(() -> kernel.close(writer)).hasMessage("EIO");
        delegate();

        Descriptor next = kernel.open(ROOT, "d/table", ModelKernel.O_RDWR);

        assertThatThrownBy(() -> here.operations().files().sync(next.handle())).hasMessage("EIO");
        assertThat(kernel.read(next)).isEqualTo("old");
    }

    @Test
    @Tag("full")
    void aCloseBehindAFullQuota_failsAfterTheTimeout() throws IOException {
        // The first requests of a JVM can be slower than that timeout.
        delegated(0);
        try (Machine hasty =
                new Machine(node, rest.createDirectory("/hasty").path(), true, Bug.NONE, Duration.ofSeconds(3))) {
            Descriptor log = logBesideAFullQuota(hasty);
            try {
                assertThat(CompletableFuture.runAsync(() -> hasty.kernel.close(log)))
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .havingCause()
                        .withMessage("EDQUOT");
            } finally {
                rest.delete("/hasty/q/greedy");
            }
        }
        assertThat(rest.readString("/hasty/q/d/f")).isEqualTo("answered");
    }

    @Test
    @Tag("full")
    void aFullQuota_failsTheReadsThatNeedTheWaitingChanges() throws IOException {
        rest.quotas().set(new Quota.Directory(MetroonPath.of("/m")), Quota.NONE.withBytes(1L << 30));
        delegated(1);
        kernel.writeFile(ROOT, "d/f", "answered");
        rest.createFile("/m/greedy");
        rest.setAttributes("/m/greedy", Attributes.NONE.size((1L << 30) - "old".length()));
        try {
            assertThatThrownBy(here.operations()::sync).hasMessage("EDQUOT");
            // The lack of room alone ends the delegation.
            await().until(() ->
                    here.outcome(() -> kernel.readFile(ROOT, "d/f"), () -> {}).equals("EDQUOT"));
            assertThatThrownBy(() -> kernel.list(ROOT, "d")).hasMessage("EDQUOT");
            assertThatThrownBy(() -> kernel.list(ROOT, "")).hasMessage("EDQUOT");
            assertThat(kernel.readFile(ROOT, "d/0")).isEqualTo("old");
        } finally {
            rest.delete("/m/greedy");
        }

        here.volume.awaitStored();
        assertThat(kernel.readFile(ROOT, "d/f")).isEqualTo("answered");
    }

    @Test
    @Tag("full")
    void aDirectoryThatOthersKeepRecalling_isAskedForLessAndLess() {
        rest.createDirectory("/m/d");
        Cache cache = here.volume.cache;
        Node directory = cache.node(here.operations()
                .lookup(ROOT, Operations.ROOT, new byte[] {'d'})
                .node());
        AtomicLong clock = new AtomicLong();
        Demand demand = new Demand(cache, new Owners(rest.accounts().caller(), 0, 0, kernel.clock), clock::get);
        List<Long> seconds = new ArrayList<>();
        while (clock.addAndGet(10_000_000) < Duration.ofSeconds(200).toNanos()) {
            if (demand.count(directory, List.of()) != null) {
                seconds.add(Duration.ofNanos(clock.get()).toSeconds());
                demand.recalled(new Demand.Work(directory, 1, clock.get()), true);
            }
        }

        assertThat(seconds).containsExactly(0L, 0L, 0L, 2L, 6L, 14L, 30L, 62L, 126L, 190L);
    }
}
