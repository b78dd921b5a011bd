package io.metroon.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Accounts;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Bytes;
import io.metroon.client.HeldLock;
import io.metroon.client.Lease;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.Precondition;
import io.metroon.client.Quota;
import io.metroon.client.RangeLock;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.UnavailableException;
import io.metroon.client.Versions;
import io.metroon.embedded.InMemoryNode;
import io.metroon.embedded.Lapses;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests move the clock and tick by hand, so nothing is sent that they don't cause. */
class OpenFilesTest {
    private static final MetroonPath A = MetroonPath.of("/a");
    private static final MetroonPath B = MetroonPath.of("/b");
    private static final OpenOptions CREATE = OpenOptions.READ_WRITE.create(Attributes.NONE);
    private static final Attributes UNSENDABLE = Attributes.NONE.mtime(Instant.parse("3000-01-01T00:00:00Z"));
    private static final Attributes LARGE = Attributes.NONE.xattr("user.large", Octets.of(new byte[60_000]));
    private static final Accounts.TokenRequest ALL_RIGHTS =
            new Accounts.TokenRequest(MetroonPath.ROOT, false, Optional.empty(), "test");
    private static final int MIB = 1 << 20;

    private final InMemoryNode node = InMemoryNode.start();
    private final BlockingMetroonClient direct = node.client().blocking();
    private final Relay relay = new Relay(node.url());
    private final MetroonClient client = MetroonClient.builder()
            .endpoints(relay.url())
            .discovery(false)
            .timeout(Duration.ofMinutes(2))
            .attemptTimeout(Duration.ofMinutes(1))
            .build();
    private final AtomicLong nanos = new AtomicLong();
    private final OpenFiles files = over(client);
    private final OpenFiles others = over(node.client());

    private OpenFiles over(MetroonClient through) {
        return new OpenFiles(through, new OpenFiles.Settings("test", 2 * MIB, 2 * MIB), nanos::get, null);
    }

    @AfterEach
    void stop() throws IOException {
        relay.release();
        files.close();
        others.close();
        client.close();
        relay.close();
        node.close();
    }

    private static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    private static String read(OpenFile file) {
        ByteBuffer into = ByteBuffer.allocate(100);
        return new String(into.array(), 0, file.read(0, into), UTF_8);
    }

    private long revision() {
        return direct.execute(new Operation.GetStat("/")).revision();
    }

    private void after(long passed) {
        nanos.addAndGet(passed);
        files.tick();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(2)).atMost(Duration.ofMinutes(1)).until(condition);
    }

    private static void refused(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    private static RangeLock lock(long owner, RangeLock.Type type) {
        return new RangeLock(owner, false, type, 0, 9, 1);
    }

    @Test
    void theWriteOfANewOpen_makesAVersion_alsoIfAnEarlierOpenWritesBehindIt() {
        direct.versions().set(MetroonPath.ROOT, Versions.Settings.of(Versions.State.ENABLED));
        try (OpenFile first = files.open(A, CREATE)) {
            first.write(0, text("AAAA"));
            first.flush();
            try (OpenFile second = files.open(A, CREATE)) {
                second.write(0, text("BBBBB"));
                first.write(5, text("x"));
            }
        }

        assertThat(direct.versions()
                        .list(A)
                        .map(version -> version.stat().orElseThrow().size()))
                .containsExactly(6L, 4L);
    }

    @Test
    void abandonedLocks_areReleasedAfterAnOutage_whileTheFileStaysOpen() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(2)));
                OpenFile rival = others.open(A, CREATE);
                OpenFile file = impatient.open(A, CREATE)) {
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.losesRequests = true;

            file.abandonLocks(1, false);

            // It waits behind the unlock, so that has failed too.
            assertThatThrownBy(() -> file.tryLock(lock(3, RangeLock.Type.SHARED)))
                    .isInstanceOf(MetroonException.class);
            relay.losesRequests = false;
            assertThat(rival.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isFalse();
            eventually(() -> {
                impatient.tick();
                return rival.tryLock(lock(2, RangeLock.Type.EXCLUSIVE));
            });
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnlockOfAllThatFailed_isRepeated_unlessItsOwnerHasLockedAgain(boolean locksAgain) {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(2)));
                OpenFile rival = others.open(A, CREATE);
                OpenFile file = impatient.open(A, CREATE)) {
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.losesRequests = true;
            assertThatThrownBy(() -> file.unlockAll(1, false)).isInstanceOf(MetroonException.class);
            relay.losesRequests = false;
            if (locksAgain) {
                file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            }

            impatient.tick();
            file.awaitQueue();

            assertThat(rival.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isEqualTo(!locksAgain);
        }
    }

    /** The next process would end the new lock. */
    @Test
    @Tag("full")
    void anUnlockThatFailed_isRecorded_untilItsOwnerLocksAgain() {
        List<LeaseOperation> records = new CopyOnWriteArrayList<>();
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(2)));
                OpenFile file = impatient.open(A, CREATE)) {
            impatient.recordReleases(release -> {
                records.add(release);
                return () -> records.remove(release);
            });
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.losesRequests = true;
            assertThatThrownBy(() -> file.unlockAll(1, false)).isInstanceOf(MetroonException.class);
            relay.losesRequests = false;
            assertThat(records).singleElement().isInstanceOf(LeaseOperation.Lock.class);

            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));

            assertThat(records).isEmpty();
        }
    }

    /** The plugins for Hadoop and NIO pass a program's small reads on, each stream through an open of its own. */
    @Tag("full")
    @ParameterizedTest
    @CsvSource({"4, 65536", "8, 65536", "8, 4096"})
    void sequentialReaders_divideTheCache_andFetchEachByteOnce(int readers, int readBytes) {
        int size = 3 * MIB;
        List<OpenFile> opens = IntStream.range(0, readers)
                .mapToObj(i -> files.open(
                        direct.putContent(MetroonPath.of("/" + i), new byte[size])
                                .path(),
                        OpenOptions.READ))
                .toList();
        ByteBuffer into = ByteBuffer.allocate(readBytes);
        for (int offset = 0; offset < size; offset += into.capacity()) {
            for (OpenFile open : opens) {
                assertThat(open.read(offset, into.clear())).isEqualTo(into.capacity());
            }
        }
        assertThat(relay.replyBytes.get()).isLessThan(11L * readers * size / 10);
    }

    /** The blocks that it has passed are never read to their end. Without read-ahead, only two thirds of the file would be fetched. */
    @Test
    @Tag("full")
    void aReaderThatSkipsALittle_keepsReadingAhead_farBeyondTheSizeOfTheCache() {
        int size = 12 * MIB;
        direct.putContent(A, new byte[size]);
        OpenFile open = files.open(A, OpenOptions.READ);
        ByteBuffer into = ByteBuffer.allocate(64 << 10);

        for (int offset = 0; offset < size; offset += offset < MIB / 2 ? 64 << 10 : 96 << 10) {
            assertThat(open.read(offset, into.clear())).isPositive();
        }

        assertThat(relay.replyBytes.get()).isBetween(95L * size / 100, 110L * size / 100);
    }

    @Test
    void theArrayOfABlock_servesAnotherReply_onlyWhenNeitherCacheNorReaderHasIt() {
        int length = 70_000;
        direct.putContent(A, new byte[length]);
        Supplier<Bytes> fetch =
                () -> FileReader.fetch(client, A, 0, length).join().bytes();
        ReadCache.OfFile cached = new ReadCache(MIB, new Object()).new OfFile();
        ReadCache.Block block = new ReadCache.Block(0, length);
        block.ownsBytes = true;
        block.fetched.complete(fetch.get());
        byte[] array = block.fetched.join().buffer().array();
        cached.add(block);

        block.retain();
        block.release();
        assertThat(fetch.get().buffer().array()).isNotSameAs(array);

        block.retain();
        block.retain();
        cached.clear();
        block.release();
        assertThat(fetch.get().buffer().array()).isNotSameAs(array);

        block.release();
        assertThat(fetch.get().buffer().array()).isSameAs(array);
    }

    @Test
    @Tag("full")
    void theHandlesOfLastingReaders_shareALogEntry() {
        List<OpenFile> opens = IntStream.range(0, 50)
                .mapToObj(i ->
                        files.openLasting(direct.putContent("/" + i, "text").path(), 4))
                .toList();
        long before = revision();
        after(OpenFiles.UNHELD_NANOS);
        eventually(() -> opens.stream().allMatch(open -> open.liveHandle().isPresent()));
        assertThat(revision() - before).as("with the lease").isEqualTo(2);
    }

    @Test
    void anOpenWithoutRoomForItsContent_takesAHandle() {
        direct.putContent(A, "text".getBytes(UTF_8));
        try (ReadCache.Reservation all = files.cache.reserve(MIB);
                OpenFile file = files.openLasting(A, 4)) {
            assertThat(all.bytes()).isEqualTo(MIB);
            eventually(() -> file.liveHandle().isPresent());
            direct.delete(A);
            assertThat(read(file)).isEqualTo("text");
        }
    }

    @Test
    void aWriteThatItsGateRefuses_failsTheClose_whichStillEndsItsLocks() {
        OpenFile file = files.open(A, CREATE);
        file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
        file.sendAfter(() -> CompletableFuture.failedFuture(new RefusedException("EDQUOT", 507, A, "full")));
        file.write(0, text("late"));
        refused("EDQUOT", file::close);
        assertThat(direct.readString(A)).isEmpty();
        assertThat(others.open(A, CREATE).tryLock(lock(2, RangeLock.Type.EXCLUSIVE)))
                .isTrue();
    }

    @Test
    void aWaitForAllWrites_thatGivesUp_leavesThemAtTheirGate() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        OpenFile file = files.open(A, CREATE);
        file.sendAfter(() -> gate);
        file.write(0, text("late"));

        assertThatThrownBy(() -> files.awaitAllWrites(() -> {
                    throw new IllegalStateException("no room");
                }))
                .hasMessage("no room");

        assertThat(file.holdsUpCalls()).isFalse();
        gate.complete(null);
        files.awaitAllWrites(() -> {});
        assertThat(direct.readString(A)).isEqualTo("late");
    }

    /** Runs a call in a thread, and returns when that waits. */
    private static Thread waiting(Runnable call, CompletableFuture<Boolean> interruptedAtTheEnd) {
        Thread thread = new Thread(() -> {
            try {
                call.run();
                interruptedAtTheEnd.complete(Thread.interrupted());
            } catch (RuntimeException failed) {
                interruptedAtTheEnd.completeExceptionally(failed);
            }
        });
        thread.start();
        eventually(
                () -> List.of(Thread.State.WAITING, Thread.State.TIMED_WAITING).contains(thread.getState())
                        // A thread that waits for its own socket counts as running.
                        || Stream.of(thread.getStackTrace())
                                .anyMatch(frame -> frame.getMethodName().equals("select")));
        return thread;
    }

    @Test
    void aMalformedCall_leavesTheWritesThatTravelWithIt() {
        try (OpenFile file = files.open(A, CREATE)) {
            file.write(0, text("kept"));
            refused("EINVAL", () -> file.tryLock(new RangeLock(1, false, RangeLock.Type.EXCLUSIVE, 9, 0, 1)));
        }
        assertThat(direct.readString(A)).isEqualTo("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP403", "403"})
    void aCloseThatAProxyRefuses_isRepeatedAfterAPause(String code) {
        try (OpenFile stays = files.open(A, CREATE)) {
            OpenFile file = files.open(A, OpenOptions.READ_WRITE);
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.refuses = request -> Optional.of(new Relay.Refusal(403, code));
            Throwable unused = catchThrowable(file::close);
            relay.refuses = null;

            nanos.addAndGet(LeaseKeeper.RENEW_NANOS);
            files.tick();

            await().until(() -> stays.tryLock(lock(2, RangeLock.Type.EXCLUSIVE)));
        }
    }

    /** A process ends its record locks with the close of any descriptor of the file. */
    @Test
    void theUnlockOfAnOwnerFromBeforeAnEviction_leavesTheNextLeaseAlive() {
        OpenFile old = files.open(A, CREATE);
        old.lock(lock(1, RangeLock.Type.EXCLUSIVE));
        direct.leases().evict(direct.leases().list().get(0).id());

        try (OpenFile other = files.open(B, CREATE);
                OpenFile fresh = files.open(A, OpenOptions.READ_WRITE)) {
            fresh.unlockAll(1, false);
            other.write(0, text("new"));
        }

        assertThat(direct.readString(B)).isEqualTo("new");
        refused("EFENCED", () -> old.unlockAll(1, false));
        Throwable unused = catchThrowable(old::close);
    }

    @Test
    @Tag("full")
    void anUnlockThatStaysUnknown_doesNotEndALaterLock() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(2)));
                OpenFile file = impatient.open(A, CREATE);
                OpenFile rival = others.open(A, OpenOptions.READ_WRITE)) {
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.holdChanges();
            assertThatThrownBy(() -> file.unlockAll(1, false)).isInstanceOf(OutcomeUnknownException.class);
            relay.passLaterRequests();

            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            letHeldChangeArrive();

            assertThat(rival.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isFalse();
        }
    }

    @Test
    @Tag("full")
    void manyUnknownUnlocks_areSpentOnceEach() {
        int count = 30;
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(2)))) {
            List<OpenFile> locked = IntStream.range(0, count)
                    .mapToObj(i -> impatient.open(MetroonPath.of("/" + i), CREATE))
                    .toList();
            locked.forEach(file -> file.lock(lock(1, RangeLock.Type.EXCLUSIVE)));
            relay.losesRequests = true;
            locked.stream()
                    .map(file -> CompletableFuture.supplyAsync(
                            () -> catchThrowable(file::close), task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
            relay.losesRequests = false;
            long sent = client.requestsSent();

            nanos.addAndGet(LeaseKeeper.RENEW_NANOS);
            await().atMost(Duration.ofMinutes(1)).until(() -> {
                impatient.tick();
                return direct.leases().list().stream().allMatch(lease -> lease.handles() == 0);
            });

            assertThat(client.requestsSent() - sent).isLessThan(5L * count);
        }
    }

    /** A time that can't be sent has a request refused as a whole, as a low disk has one with a write. */
    @Test
    void aRequestThatIsRefusedAsAWhole_stillUnlocksAndCloses() {
        try (OpenFile stays = files.open(A, CREATE)) {
            OpenFile file = files.open(A, OpenOptions.READ_WRITE);
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            file.write(0, text("refused"));
            files.setAttributes(file.stat().inode(), A, UNSENDABLE);
            refused("EINVAL", file::close);
            assertThat(others.open(A, CREATE).tryLock(lock(2, RangeLock.Type.EXCLUSIVE)))
                    .isTrue();
            refused("EINVAL", stays::close);
        }
    }

    @Test
    void anOpenWhoseRequestIsRefusedAsAWhole_losesNoCloseThatWentWithIt() {
        files.open(A, CREATE).close();
        refused("EINVAL", () -> files.open(B, OpenOptions.WRITE.create(UNSENDABLE)));
        assertThat(direct.leases().list()).extracting(Lease::handles).containsExactly(0);
    }

    @Test
    void aCloseThatAFullDiskRefuses_isRepeated() {
        OpenHandle handle = files.open(A, CREATE).liveHandle().orElseThrow();
        synchronized (files.calls.monitor) {
            files.leases.closed(handle, new Outcome.Failed(new RefusedException("ENOSPC", 507, null, "full")));
        }
        after(OpenFiles.BUFFERED_NANOS);
        await().until(() -> direct.leases().list().get(0).handles() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnansweredOpen_thatLandsAfterItsClose_isClosedAgain(boolean handsOver) {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(2)))) {
            OpenFile keepsTheLease = impatient.open(B, CREATE);
            relay.holdChanges();
            assertThatThrownBy(() -> impatient.open(A, CREATE)).isInstanceOf(OutcomeUnknownException.class);
            relay.passLaterRequests();
            eventually(() -> {
                synchronized (impatient.calls.monitor) {
                    return impatient.leases.closeDownTo(1);
                }
            });
            relay.release();
            eventually(() -> direct.leases().list().get(0).handles() == 2);

            if (handsOver) {
                assertThat(files.resume(impatient.suspend(Map.of(7L, keepsTheLease))))
                        .containsOnlyKeys(7L);
            } else {
                nanos.addAndGet(LeaseKeeper.LATE_OPEN_NANOS);
                impatient.tick();
                nanos.addAndGet(OpenFiles.BUFFERED_NANOS);
                impatient.tick();
            }

            eventually(() -> direct.leases().list().get(0).handles() == 1);
        }
    }

    @Test
    void aLastingOpen_asksAgainForAHandleWhoseLoginWasRefused() {
        direct.putContent(A, "small");
        direct.accounts().addUser("root", List.of(), "a long password");
        AtomicReference<String> token = new AtomicReference<>();
        try (MetroonClient root = asRoot();
                MetroonClient rotating = withToken(token);
                OpenFiles own = over(rotating)) {
            Accounts accounts = root.blocking().accounts();
            Accounts.NewToken first = accounts.createToken(ALL_RIGHTS);
            token.set(first.secret());
            try (OpenFile file = own.openLasting(A, 5)) {
                accounts.revokeToken(first.id());
                nanos.addAndGet(OpenFiles.UNHELD_NANOS);
                own.tick();
                refused("EAUTH", file::awaitHandle);
                token.set(accounts.createToken(ALL_RIGHTS).secret());

                tickUntilHeld(own, file);
            }
        }
    }

    @Test
    @Tag("full")
    void aLastingOpen_asksAgainForAHandleForWhichTheClusterHadNoRoom() {
        try (InMemoryNode crowded = Lapses.nodeWithAStoppedClock();
                OpenFiles own = over(crowded.client())) {
            BlockingMetroonClient rest =
                    crowded.client().within(Duration.ofMinutes(1)).blocking();
            rest.putContent(A, new byte[MIB]);
            Operation acquire = new LeaseOperation.Acquire("greedy");
            long first = rest.execute(acquire).lease().id();
            List<Outcome> taken;
            do {
                taken = rest.batch(Collections.nCopies(500, acquire));
            } while (taken.stream().allMatch(Outcome.Done.class::isInstance));
            try (OpenFile file = own.open(A, OpenOptions.READ)) {
                file.makeLasting();
                nanos.addAndGet(OpenFiles.UNHELD_NANOS);
                own.tick();
                refused("ENOSPC", file::awaitHandle);
                rest.leases().evict(first);

                tickUntilHeld(own, file);

                rest.delete(A);
                assertThat(file.read(MIB - 1, ByteBuffer.allocate(1))).isEqualTo(1);
            }
        }
    }

    /** As in a mount whose change feed is late. Each request for a handle is a log entry. */
    @Test
    void aLastingOpen_whoseFileHasMoved_asksAgainForAHandle_onlyWhenItKnowsAnotherPath() {
        OpenFile keepsTheLease = files.open(MetroonPath.of("/other"), CREATE);
        direct.putContent(A, "small");
        try (OpenFile file = files.openLasting(A, 5)) {
            direct.rename(A, B);
            after(OpenFiles.UNHELD_NANOS);
            refused("ESTALE", file::awaitHandle);
            long asked = lastHandle();
            IntStream.range(0, 3).forEach(round -> after(LeaseKeeper.RENEW_NANOS));
            assertThat(lastHandle()).isEqualTo(asked);

            file.movedTo(B);

            tickUntilHeld(files, file);
            assertThat(file.lease()).isEqualTo(keepsTheLease.lease());
        }
    }

    @Test
    void aLastingOpen_whosePathIsNotKnownWhenItsHandleIsDue_getsItLater_andHoldsUpNoOther() {
        direct.putContent(A, "small");
        direct.putContent(B, "small");
        try (OpenFile lost = files.openLasting(A, 5);
                OpenFile other = files.openLasting(B, 5)) {
            lost.follow(() -> {
                throw new IllegalStateException("its directories form a circle");
            });

            tickUntilHeld(files, other);

            lost.movedTo(A);
            tickUntilHeld(files, lost);
        }
    }

    private long lastHandle() {
        synchronized (files.calls.monitor) {
            return files.leases.lastHandle();
        }
    }

    private void tickUntilHeld(OpenFiles own, OpenFile file) {
        eventually(() -> {
            nanos.addAndGet(OpenFiles.UNHELD_NANOS);
            own.tick();
            return file.handle().isPresent();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnlockWhoseLoginIsRefused_isRepeatedByTheNextProcess(boolean closes) {
        direct.accounts().addUser("root", List.of(), "a long password");
        AtomicReference<String> token = new AtomicReference<>();
        try (MetroonClient root = asRoot();
                MetroonClient rotating = withToken(token);
                OpenFiles next = over(rotating);
                OpenFiles rivals = over(root)) {
            Accounts accounts = root.blocking().accounts();
            Accounts.NewToken first = accounts.createToken(ALL_RIGHTS);
            token.set(first.secret());
            OpenFiles last = over(rotating);
            OpenFile stays = last.open(A, CREATE);
            OpenFile file = closes ? last.open(A, OpenOptions.READ_WRITE) : stays;
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            accounts.revokeToken(first.id());
            Throwable unused = catchThrowable(closes ? file::close : () -> file.unlockAll(1, false));
            Handover handover = last.suspend(Map.of(7L, stays));
            token.set(accounts.createToken(ALL_RIGHTS).secret());
            OpenFile rival = rivals.open(A, CREATE);
            assertThat(rival.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isFalse();

            Map<Long, OpenFile> opens = next.resume(handover);

            assertThat(opens).containsOnlyKeys(7L);
            opens.values().forEach(OpenFile::awaitQueue);
            assertThat(rival.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isTrue();
        }
    }

    private MetroonClient asRoot() {
        return MetroonClient.builder()
                .endpoints(node.url())
                .user("root", "a long password")
                .build();
    }

    private MetroonClient withToken(AtomicReference<String> token) {
        return MetroonClient.builder()
                .endpoints(node.url())
                .discovery(false)
                .tokens(() -> Optional.ofNullable(token.get()))
                .build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCloseWhoseLoginIsRefused_isRepeatedAfterAPause(boolean locks) {
        direct.accounts().addUser("root", List.of(), "a long password");
        AtomicReference<String> token = new AtomicReference<>();
        try (MetroonClient root = asRoot();
                MetroonClient rotating = withToken(token);
                OpenFiles own = over(rotating)) {
            Accounts accounts = root.blocking().accounts();
            Accounts.NewToken first = accounts.createToken(ALL_RIGHTS);
            token.set(first.secret());
            OpenFile stays = own.open(A, CREATE);
            OpenFile file = own.open(A, OpenOptions.READ_WRITE);
            if (locks) {
                file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            } else {
                file.write(0, text("refused"));
            }
            accounts.revokeToken(first.id());
            Throwable unused = catchThrowable(file::close);
            token.set(accounts.createToken(ALL_RIGHTS).secret());

            long sent = rotating.requestsSent();
            nanos.addAndGet(LeaseKeeper.RENEW_NANOS - 1);
            own.tick();
            assertThat(rotating.requestsSent()).isEqualTo(sent);
            nanos.incrementAndGet();
            own.tick();

            await().until(() -> root.blocking().leases().list().get(0).handles() == 1);
            assertThat(stays.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isTrue();
            unused = catchThrowable(stays::close);
        }
    }

    /** The result of each write has all attributes, and the results of a batch are limited. */
    @Test
    void scatteredWrites_allLandInOrder_alsoIfTheAttributesOfTheFileHaveGrown() {
        byte[] expected = new byte[600];
        try (OpenFile file = files.open(A, CREATE)) {
            direct.setAttributes(A, LARGE);
            for (int at = 1; at < expected.length; at += 2) {
                expected[at] = 'x';
                file.write(at, text("x"));
            }
            expected[401] = 'y';
            file.write(401, text("y"));
        }
        assertThat(direct.getContent(A)).isEqualTo(expected);
    }

    @Test
    void callsThatShareARequest_doNotFailForTheSizeOfEachOthersResults() {
        direct.createFile(A);
        direct.setAttributes(A, LARGE);
        relay.hold();
        List<CompletableFuture<Stat>> calls = IntStream.range(0, 200)
                .mapToObj(i -> client.setAttributes(A, Attributes.NONE.mode(0600)))
                .toList();
        relay.release();
        calls.forEach(CompletableFuture::join);
    }

    /** A refusal may stand for the withheld result of a change that took effect. */
    @Test
    void refusedWritesThatSharedARequest_areNotSentAgain() {
        List<OpenFile> all = IntStream.range(0, 6)
                .mapToObj(i -> files.open(MetroonPath.of("/" + i), CREATE))
                .toList();
        all.forEach(file -> file.write(0, text("x")));
        direct.leases().evict(files.lease());
        long before = client.requestsSent();
        relay.hold();
        var closes = all.stream().map(OpenFile::startClose).toList();
        relay.release();
        closes.forEach(CompletableFuture::join);

        assertThat(client.requestsSent() - before).isEqualTo(3);
    }

    /** Of an array with room to spare, the client would keep a copy that no budget counts. */
    @Test
    void aPartOfARun_travelsInAnArrayOfItsOwnLength() {
        byte[] bytes = new byte[100_001];
        new Random(1).nextBytes(bytes);
        OpenFile file = files.open(A, CREATE);
        file.write(0, ByteBuffer.wrap(bytes, 0, 100_000));
        file.write(100_000, ByteBuffer.wrap(bytes, 100_000, 1));
        relay.hold();

        after(OpenFiles.BUFFERED_NANOS);

        synchronized (files.calls.monitor) {
            assertThat(files.budget.used()).isBetween(100_001L, 101_000L);
        }
        relay.release();
        file.flush();
        assertThat(direct.getContent(A)).isEqualTo(bytes);
        synchronized (files.calls.monitor) {
            assertThat(files.budget.used()).isZero();
        }
    }

    @Test
    void aWriterThatIsFasterThanItsLink_sendsOnlyFullRuns() {
        OpenFile file = files.open(A, CREATE);
        int runs = 24;
        int piece = files.budget.runBytes / 4;
        long before = client.requestsSent();
        for (int i = 0; i < 4 * runs; i++) {
            file.write((long) i * piece, ByteBuffer.allocate(piece));
        }
        file.flush();
        assertThat(client.requestsSent() - before).isEqualTo(runs);
    }

    @ParameterizedTest
    @CsvSource({"1, 32", "5, 4"})
    void aBudgetAsLargeAsThatOfAMount_sendsWholeChunks(int writers, int mebibytes) {
        try (OpenFiles large =
                new OpenFiles(client, new OpenFiles.Settings("test", 25 * MIB + MIB / 2, MIB), nanos::get, null)) {
            List<OpenFile> open = IntStream.range(0, writers)
                    .mapToObj(number -> large.open(MetroonPath.of("/" + number), CREATE))
                    .toList();
            long before = client.requestsSent();
            for (long at = 0; at < mebibytes; at++) {
                for (OpenFile file : open) {
                    file.write(at * MIB, ByteBuffer.allocate(MIB));
                }
            }
            open.forEach(OpenFile::flush);
            assertThat(client.requestsSent() - before).isEqualTo(writers * mebibytes / 4);
        }
    }

    @Test
    @Tag("full")
    void smallFile_costsTwoEntries_withItsAttributes_andAlsoIfItIsFlushedBeforeItsClose() {
        files.open(B, CREATE).close();
        long before = revision();
        Instant time = Instant.parse("2001-02-03T04:05:06.123456789Z");
        try (OpenFile file = files.open(A, CREATE)) {
            file.write(0, text("one"));
            file.write(10, text("two"));
            Stat shown = files.setAttributes(
                    file.stat().inode(), A, Attributes.NONE.mtime(time).mode(0400));
            assertThat(List.of(shown.size(), shown.mtime(), shown.mode())).containsExactly(13L, time, 0400);
            assertThat(files.merge(direct.stat(A))).isEqualTo(shown);
        }
        Stat stored = direct.stat(A);
        assertThat(List.of(stored.size(), stored.mtime(), stored.mode())).containsExactly(13L, time, 0400);
        assertThat(revision()).isEqualTo(before + 2);

        for (int i = 0; i < 3; i++) {
            try (OpenFile file = files.open(MetroonPath.of("/" + i), CREATE)) {
                file.write(0, text("x"));
                file.flush();
            }
            files.tick();
        }
        assertThat(revision()).isEqualTo(before + 8);
        assertThat(direct.leases().list()).extracting(Lease::handles).containsExactly(1);
    }

    @Test
    void settledAttributes_stayAfterTheClose_andCostNoFurtherEntry() {
        files.open(B, CREATE).close();
        long before = revision();
        Stat shown;
        try (OpenFile file = files.open(A, CREATE)) {
            file.write(0, text("one"));
            Stat provisional = file.stat();
            assertThat(files.isSettled(provisional)).isFalse();
            shown = files.settle(direct.stat(A));
            assertThat(files.isSettled(shown)).isTrue();
            assertThat(files.isSettled(provisional)).isFalse();
        }
        assertThat(direct.stat(A)).isEqualTo(shown);
        assertThat(revision()).isEqualTo(before + 2);
    }

    @Test
    void writeAfterDeferredTimes_movesTheTimeAgain() {
        try (OpenFile file = files.open(A, CREATE)) {
            file.write(0, text("one"));
            files.setAttributes(file.stat().inode(), A, Attributes.NONE.mtime(Instant.EPOCH));
            file.write(3, text("two"));
            assertThat(file.stat().mtime()).isAfter(Instant.EPOCH);
        }
        assertThat(direct.stat(A).mtime()).isAfter(Instant.EPOCH);
    }

    @Test
    void smallFile_isReadWithItsOpen_withoutALease() {
        direct.putContent("/a", "small");
        long before = revision();
        try (OpenFile file = files.open(A, OpenOptions.READ)) {
            relay.hold();
            assertThat(read(file)).isEqualTo("small");
            assertThat(file.read(5, ByteBuffer.allocate(1))).isZero();
            refused("EBADF", () -> file.write(0, text("x")));
            file.flush();
            file.unlockAll(1, false);
        }
        assertThat(revision()).isEqualTo(before);
    }

    @Test
    void lease_isRenewedWhileAFileIsOpen_andEndedAfterwards() {
        OpenFile file = files.open(A, CREATE);
        long opened = revision();
        after(LeaseKeeper.RENEW_NANOS);
        eventually(() -> revision() == opened + 1);
        relay.hold();
        file.close();
        relay.release();
        eventually(() -> {
            after(LeaseKeeper.IDLE_NANOS);
            return direct.leases().list().isEmpty();
        });
        synchronized (files.calls.monitor) {
            assertThat(files.leases.isActive()).isFalse();
        }
        files.open(A, OpenOptions.WRITE).close();
        assertThat(direct.leases().list()).extracting(Lease::label).containsExactly("test");
    }

    @Test
    void abandonedFiles_leaveTheirLeaseToRunOut_andNeedNoMoreTicks() {
        OpenFiles abandoned = over(client);
        abandoned.open(A, CREATE).write(0, text("lost"));
        long sent = client.requestsSent();

        abandoned.abandon();
        nanos.addAndGet(LeaseKeeper.RENEW_NANOS);
        abandoned.tick();

        assertThat(client.requestsSent()).isEqualTo(sent);
        assertThat(direct.leases().list()).hasSize(1);
        synchronized (abandoned.calls.monitor) {
            assertThat(abandoned.leases.isActive()).isFalse();
        }
    }

    @Test
    void bufferedBytes_areStoredSoonWithoutAFlush() {
        files.open(A, CREATE).write(0, text("soon"));
        after(OpenFiles.BUFFERED_NANOS);
        eventually(() -> direct.readString(A).equals("soon"));
    }

    @Test
    void afterAnEviction_oldWritesFailAndNeverLand_andNewOpensWork() {
        OpenFile old = files.open(A, CREATE);
        old.write(0, text("fenced"));
        direct.leases().evict(direct.leases().list().get(0).id());

        try (OpenFile fresh = files.open(A, OpenOptions.READ_WRITE)) {
            fresh.write(0, text("new"));
        }

        assertThat(direct.readString(A)).isEqualTo("new");
        refused("EFENCED", () -> old.write(0, text("x")));
        refused("EFENCED", () -> read(old));
        refused("EFENCED", old::flush);
        refused("EFENCED", old::close);
    }

    @Test
    void failedBackgroundWrite_reachesWriteFlushAndClose() {
        OpenFile file = files.open(A, CREATE);
        HeldLock foreign = direct.lock("/a");
        file.write(0, text("refused"));
        after(OpenFiles.BUFFERED_NANOS);
        eventually(() -> file.stat().size() == 0);
        foreign.close();
        refused("ELOCKED", () -> file.write(0, text("x")));
        refused("ELOCKED", file::flush);
        refused("ELOCKED", file::flush);
        refused("ELOCKED", file::close);
        assertThat(direct.stat(A).size()).isZero();
    }

    @Test
    void lostWrite_failsOneFlushOfEachOtherOpen_alsoOfOneThatComesAfterItsClose() {
        OpenFile writer = files.open(A, CREATE);
        AtomicLong told = new AtomicLong();
        writer.onLoss(told::incrementAndGet);
        writer.write(0, text("refused"));
        HeldLock foreign = direct.lock("/a");
        refused("ELOCKED", writer::drain);
        refused("ELOCKED", writer::close);
        foreign.close();
        assertThat(told).hasValue(1);

        try (OpenFile first = files.open(A, OpenOptions.READ);
                OpenFile second = files.open(A, OpenOptions.WRITE)) {
            refused("ELOCKED", first::flush);
            refused("ELOCKED", second::flush);
            second.flush();
            files.open(A, OpenOptions.READ).flush();
        }
    }

    private void limit(long bytes) {
        direct.quotas().set(new Quota.Directory(MetroonPath.ROOT), Quota.NONE.withBytes(bytes));
    }

    @Test
    @Tag("full")
    void writesToSeveralFiles_fillAQuotaExactly_failThemselves_andGoOnWhenThereIsRoom() {
        limit(100_000);
        try (OpenFile a = files.open(A, CREATE);
                OpenFile b = files.open(B, CREATE)) {
            for (int at = 0; at < 50_000; at += 500) {
                a.write(at, ByteBuffer.allocate(500));
                b.write(at, ByteBuffer.allocate(500));
            }
            refused("EDQUOT", () -> a.write(50_000, text("x")));
            b.write(0, text("takes no room"));
            assertThat(List.of(direct.stat(A).size(), direct.stat(B).size())).containsOnly(50_000L);

            b.truncate(0);
            a.write(50_000, text("x"));
        }
    }

    @Test
    void writeThatHasNoRoom_doesNotTakeThatOfBufferedOnes() {
        limit(5_000_000);
        try (OpenFile a = files.open(A, CREATE);
                OpenFile b = files.open(B, CREATE)) {
            a.write(0, ByteBuffer.allocate(1_000));
            refused("EDQUOT", () -> b.write(4_999_999, text("x")));
            a.write(1_000, ByteBuffer.allocate(1_000));
            refused("EDQUOT", () -> b.truncate(4_999_000));
            a.write(2_000, ByteBuffer.allocate(1_000));
            refused("EDQUOT", () -> b.append(ByteBuffer.allocate(4_998_000)));
        }
    }

    @Test
    @Tag("full")
    void twoClientsNearOneQuota_storeEachWriteThatSucceeds() {
        limit(100_000);
        try (OpenFile a = files.open(A, CREATE);
                OpenFile b = others.open(B, CREATE)) {
            a.write(0, ByteBuffer.allocate(1_000));
            refused("EDQUOT", () -> b.write(0, ByteBuffer.allocate(99_500)));
        }
    }

    @Test
    void writesThatHaveOverslept_landOnlyIfNobodyHasChangedTheFile() {
        OpenFile changed = files.open(A, CREATE);
        try (OpenFile untouched = files.open(B, CREATE)) {
            changed.write(0, text("late"));
            untouched.write(0, text("late"));
            files.merge(direct.putContent("/a", "newer"));
            after(WriteQueue.OVERSLEPT_NANOS);
            refused("ESTALE", changed::close);
        }
        assertThat(List.of(direct.readString(A), direct.readString(B))).containsExactly("newer", "late");
    }

    @Test
    void writeThatWaitsForItsCredit_doesNotLandOverWhatOthersWroteMeanwhile() {
        OpenFile file = files.open(A, CREATE);
        nanos.addAndGet(Credits.VALID_NANOS);
        relay.hold();

        writeAwayWhileAnotherRewrites(file);

        refused("ESTALE", file::close);
        assertThat(direct.readString(A)).isEqualTo("newer");
    }

    @Test
    void writeThatWaitsForItsCredit_andIsNotBuffered_failsItself() {
        limit(100_000);
        try (OpenFile file = files.open(A, CREATE)) {
            nanos.addAndGet(Credits.VALID_NANOS);
            relay.hold();

            refused("ESTALE", () -> writeAwayWhileAnotherRewrites(file));
        }
        assertThat(direct.readString(A)).isEqualTo("newer");
    }

    @Test
    void writeThatWaitsForMemory_doesNotLandOverWhatOthersWroteMeanwhile() {
        OpenFile file = files.open(A, CREATE);
        OpenFile large = files.open(B, CREATE);
        relay.hold();
        for (long at = 0; hasRoom(); at += files.budget.runBytes) {
            large.write(at, ByteBuffer.allocate(files.budget.runBytes));
        }

        writeAwayWhileAnotherRewrites(file);

        refused("ESTALE", file::close);
        assertThat(direct.readString(A)).isEqualTo("newer");
    }

    private boolean hasRoom() {
        synchronized (files.calls.monitor) {
            return files.budget.hasRoom();
        }
    }

    /** The relay must be holding requests. */
    private void writeAwayWhileAnotherRewrites(OpenFile file) {
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        waiting(() -> file.write(0, text("late")), written);
        Lapses.outlastLeases(node);
        direct.putContent("/a", "newer");
        relay.release();
        Waits.repeatable(written);
    }

    @Test
    void closesAtTheSameTime_shareLogEntries() {
        List<OpenFile> all = IntStream.range(0, 12)
                .mapToObj(i -> files.open(MetroonPath.of("/" + i), CREATE))
                .toList();
        all.forEach(file -> file.write(0, text("x")));
        long before = revision();
        relay.hold();
        var closes = all.stream().map(OpenFile::startClose).toList();
        relay.release();
        closes.forEach(CompletableFuture::join);

        assertThat(revision() - before).isEqualTo(3);
        assertThat(direct.readString("/11")).isEqualTo("x");
    }

    @Test
    @Tag("full")
    void manyWriters_renewTheirCreditsTogether_andLearnOfANewQuota() {
        List<OpenFile> opens = IntStream.range(0, 2_400)
                .mapToObj(i -> files.open(MetroonPath.of("/" + i), CREATE))
                .toList();
        after(Credits.VALID_NANOS);
        long before = client.requestsSent();

        opens.forEach(open -> open.write(0, text("x")));

        assertThat(client.requestsSent() - before).isLessThan(100);
        assertThat(opens).noneMatch(OpenFile::isStored);
        files.flushAll();
        limit(opens.size());
        after(Credits.VALID_NANOS);
        opens.subList(0, 200).forEach(open -> refused("EDQUOT", () -> open.write(1, text("y"))));
    }

    @Test
    void appendThroughAnOldOpen_leavesTheBuffersOfOtherFiles() {
        limit(20 * MIB);
        try (OpenFile log = files.open(A, CREATE);
                OpenFile other = files.open(B, CREATE)) {
            other.truncate(2 * MIB);
            other.truncate(0);
            other.write(0, text("buffered"));

            log.append(text("line"));

            assertThat(other.isStored()).isFalse();
        }
    }

    @Test
    void readersOfAFile_areKeptByOneLogEntry() {
        files.open(B, CREATE); // for the lease
        long inode = direct.putContent(A, "kept".getBytes(UTF_8)).inode();
        List<OpenFile> readers = IntStream.range(0, 20)
                .mapToObj(i -> files.open(A, OpenOptions.READ))
                .toList();
        long before = revision();

        files.keep(inode);

        assertThat(revision() - before).isEqualTo(1);
        direct.delete(A);
        files.invalidate(inode);
        assertThat(readers).map(OpenFilesTest::read).containsOnly("kept");
    }

    @Test
    void anOwner_isKnownToHoldLocks_untilItHasNoneOnAnyFile() {
        try (OpenFile a = files.open(A, CREATE);
                OpenFile b = files.open(B, CREATE)) {
            List.of(a, a, b).forEach(file -> file.lock(lock(1, RangeLock.Type.SHARED)));
            a.unlockAll(1, false);
            assertThat(files.mayHoldRecordLock(1)).isTrue();
            assertThat(files.mayHoldRecordLock(2)).isFalse();
        }
        assertThat(files.mayHoldRecordLock(1)).isFalse();
    }

    @Test
    void aWaiter_isWokenOnlyByAChangeThatMayFreeItsRange() {
        FileLocks locks = new FileLocks(new HashMap<>());
        CompletableFuture<Void> woken = locks.nextRelease(lock(1, RangeLock.Type.SHARED));

        locks.wakeWaiters(new RangeLock(2, false, RangeLock.Type.NONE, 10, 19, 1));
        locks.wakeWaiters(lock(2, RangeLock.Type.EXCLUSIVE));
        assertThat(woken).isNotDone();

        locks.wakeWaiters(new RangeLock(2, false, RangeLock.Type.SHARED, 9, 19, 1));
        assertThat(woken).isDone();
    }

    @Test
    void quotaThatIsSetWhileAFileIsOpen_countsAfterASecond() {
        try (OpenFile file = files.open(A, CREATE)) {
            limit(1);
            after(Credits.VALID_NANOS);
            refused("EDQUOT", () -> file.write(0, text("two")));
        }
    }

    @Test
    @Tag("full")
    void fileThatIsWrittenInSequence_neverHasAGap() {
        try (OpenFile file = files.open(A, CREATE)) {
            CompletableFuture<Void> written = CompletableFuture.runAsync(
                    () -> {
                        for (int round = 0; round < 20; round++) {
                            file.write(round * 800_000L, ByteBuffer.allocate(800_000));
                            file.flush();
                        }
                    },
                    task -> new Thread(task).start());
            while (!written.isDone()) {
                assertThat(direct.stat(A).holeBytes()).isZero();
            }
            written.join();
        }
    }

    @Test
    void aProvisionalSizeThatIsMergedAgain_letsNoPartOvertake() {
        int run = MIB / 4;
        try (OpenFile file = files.open(A, CREATE)) {
            file.write(0, ByteBuffer.allocate(run));
            file.flush();
            relay.hold();
            file.write(run, ByteBuffer.allocate(run));
            eventually(relay::holds);
            relay.passLaterRequests();

            assertThat(files.merge(file.stat()).size()).isEqualTo(2L * run);
            file.write(2L * run, ByteBuffer.allocate(run));

            try {
                await().during(Duration.ofMillis(500))
                        .atMost(Duration.ofSeconds(5))
                        .until(() -> direct.stat(A).size() == run);
            } finally {
                relay.release();
            }
        }
        assertThat(direct.stat(A).size()).isEqualTo(3L * run);
    }

    @Test
    void partWhosePredecessorNeverComes_isRefused() {
        direct.createFile(A);
        try (MetroonClient hasty = MetroonClient.builder()
                .endpoints(node.url())
                .discovery(false)
                .attemptTimeout(Duration.ofSeconds(2))
                .build()) {
            refused(
                    "ECONDITION",
                    () -> hasty.blocking()
                            .execute(new Operation.Write(
                                    A, 5, ByteBuffer.allocate(70_000), Attributes.NONE, Precondition.NONE, 5)));
        }
        assertThat(direct.stat(A).size()).isZero();
    }

    @Test
    void lastingOpen_outlivesTheName_andCostsNoEntryForASmallFile() {
        for (int size : new int[] {10, OpenFiles.WHOLE_BYTES_MAX, MIB}) {
            long inode = direct.putContent(A, new byte[size]).inode();
            long before = revision();
            try (OpenFile file = files.openLasting(A, size)) {
                eventually(() -> size < MIB
                        ? revision() == before
                        : files.handlePath(inode).isPresent());
                direct.delete(A);
                assertThat(file.read(0, ByteBuffer.allocate(size))).isEqualTo(size);
                files.invalidateAll();
                assertThat(file.read(0, ByteBuffer.allocate(size))).isEqualTo(size);
            }
        }
    }

    @Test
    void lastingOpen_ofASmallFile_outlivesTheRightToReadIt() {
        direct.putContent(A, "text");
        direct.setAttributes(A, Attributes.NONE.mode(0644));
        direct.accounts().addUser("root", List.of(), "a long password");
        MetroonClient.Builder builder = MetroonClient.builder().endpoints(node.url());
        try (MetroonClient root = builder.user("root", "a long password").build()) {
            root.blocking().accounts().addUser("ada", List.of(), "a long password");
            try (MetroonClient ada = builder.user("ada", "a long password").build();
                    OpenFiles own = over(ada);
                    OpenFile file = own.openLasting(A, 4)) {
                root.blocking().setAttributes(A, Attributes.NONE.mode(0600));
                own.invalidateAll();

                assertThat(read(file)).isEqualTo("text");
            }
        }
    }

    @Test
    void lastingOpen_keepsItsBytes_whenAFileOfTheSameSizeIsRead() {
        int size = 200_000;
        direct.putContent(A, "a".repeat(size));
        direct.putContent(B, "b".repeat(size));
        try (OpenFile file = files.openLasting(A, size)) {
            file.read(0, ByteBuffer.allocate(size));
            files.openLasting(B, size).close();
            direct.delete(A);

            assertThat(read(file)).isEqualTo("a".repeat(100));
        }
    }

    @Test
    void lastingOpen_getsAHandleAfterASecond_andIsFencedOnlyIfItHadALock() {
        long inode = direct.putContent("/a", "small").inode();
        try (OpenFile file = files.openLasting(A, 5)) {
            after(OpenFiles.UNHELD_NANOS);
            eventually(() -> files.handlePath(inode).isPresent());
            direct.leases().evict(direct.leases().list().get(0).id());
            files.invalidateAll();
            assertThat(read(file)).isEqualTo("small");

            file.lock(lock(1, RangeLock.Type.SHARED));
            direct.leases().evict(direct.leases().list().get(0).id());
            files.invalidateAll();
            refused("EFENCED", () -> read(file));
        }
    }

    @Test
    void reader_followsAMove_andReadsAnUnlinkedFileIfItWasKept() {
        direct.putContent("/a", "first");
        try (OpenFile file = files.open(A, OpenOptions.READ)) {
            long inode = file.stat().inode();
            direct.rename(A, B);
            direct.putContent("/a", "another");
            files.invalidateAll();
            refused("ESTALE", () -> read(file));
            file.movedTo(B);
            assertThat(read(file)).isEqualTo("first");
            assertThat(files.handlePath(inode)).isEmpty();

            files.keep(inode);
            direct.delete(B);

            assertThat(read(file)).isEqualTo("first");
            assertThat(direct.stat(files.handlePath(inode).orElseThrow()).nlink())
                    .isZero();
        }
    }

    @Test
    void anUnlinkedFile_isTruncatedThroughItsWriter_alsoIfAReaderCameFirst() {
        direct.putContent("/a", "first");
        try (OpenFile reader = files.open(A, OpenOptions.READ);
                OpenFile writer = files.open(A, OpenOptions.WRITE)) {
            long inode = writer.stat().inode();
            files.keep(inode);
            direct.delete(A);

            files.setAttributes(inode, files.handlePath(inode).orElseThrow(), Attributes.NONE.size(3));

            assertThat(read(reader)).isEqualTo("fir");
        }
    }

    @Test
    void fileInASnapshot_sharesNothingWithTheLiveOne() {
        direct.createDirectory("/d");
        direct.putContent("/d/a", "old");
        direct.snapshots().create(MetroonPath.of("/d"), Octets.of("s"), false);
        try (OpenFile live = files.open(MetroonPath.of("/d/a"), OpenOptions.READ_WRITE);
                OpenFile past = files.open(MetroonPath.of("/d/.snapshot/s/a"), OpenOptions.READ)) {
            live.write(0, text("newer"));
            assertThat(List.of(read(live), read(past))).containsExactly("newer", "old");
        }
    }

    @Test
    void openFile_followsARollback() {
        MetroonPath directory = MetroonPath.of("/d");
        direct.createDirectory(directory);
        direct.putContent("/d/a", "the old content");
        direct.snapshots().create(directory, Octets.of("s"), false);
        try (OpenFile file = files.open(MetroonPath.of("/d/a"), OpenOptions.READ_WRITE)) {
            file.truncate(0);
            file.append(text("new"));
            direct.snapshots().rollBack(directory, Octets.of("s"));
            files.invalidateAll();
            assertThat(List.of(read(file), read(file))).containsOnly("the old content");
            assertThat(file.stat().size()).isEqualTo(15);
        }
    }

    @Test
    void threadsThatShareAFile_eachReadTheirOwnLastWrite() {
        int region = 300_000;
        byte[] expected = new byte[4 * region];
        try (OpenFile file = files.open(A, CREATE)) {
            file.truncate(expected.length);
            IntStream.range(0, 4)
                    .mapToObj(thread -> CompletableFuture.runAsync(
                            () -> writeAndRead(file, expected, thread * region, region),
                            task -> new Thread(task).start()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        assertThat(Arrays.mismatch(direct.getContent(A), expected)).isEqualTo(-1);
    }

    private static void writeAndRead(OpenFile file, byte[] expected, int start, int region) {
        Random random = new Random(start);
        ByteBuffer into = ByteBuffer.allocate(region);
        for (int step = 0; step < 25; step++) {
            int offset = start + random.nextInt(region);
            int length = 1 + random.nextInt(start + region - offset);
            Arrays.fill(expected, offset, offset + length, (byte) (step + 1));
            file.write(offset, ByteBuffer.wrap(expected, offset, length));
            if (random.nextInt(5) == 0) {
                file.flush();
            }
            assertThat(file.read(start, into.clear())).isEqualTo(region);
            assertThat(into.flip().mismatch(ByteBuffer.wrap(expected, start, region)))
                    .isEqualTo(-1);
        }
    }

    @Test
    @Tag("full")
    void writeWithoutAnAnswerInTime_staysUnknown_alsoWhenTheClusterIsBack() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(5)))) {
            OpenFile file = impatient.open(A, CREATE);
            file.write(0, text("doubtful"));
            relay.hold();
            assertThatThrownBy(file::flush).isInstanceOf(OutcomeUnknownException.class);
            relay.release();
            assertThatThrownBy(file::flush).isInstanceOf(OutcomeUnknownException.class);
            assertThatThrownBy(file::close).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    /** A node that was paused may still execute it. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"truncate", "punchHole", "setAttributes"})
    void cutWithoutAnAnswerInTime_stopsLaterWrites_alsoThoseThatWaitBehindIt(String call) {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)))) {
            OpenFile file = impatient.open(A, CREATE);
            relay.hold();
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            Thread unused = waiting(
                    switch (call) {
                        case "truncate" -> () -> file.truncate(0);
                        case "punchHole" -> () -> file.punchHole(0, 10);
                        default -> () -> impatient.setAttributes(file.stat().inode(), A, Attributes.NONE.size(0));
                    },
                    ended);
            file.write(0, text("behind"));
            assertThatThrownBy(ended::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            relay.release();

            assertThatThrownBy(() -> file.write(0, text("later"))).isInstanceOf(OutcomeUnknownException.class);
            assertThatThrownBy(file::close).isInstanceOf(OutcomeUnknownException.class);
            assertThat(direct.readString(A)).isEmpty();
        }
    }

    /** A refusal for its key takes a log entry too. */
    private void letHeldChangeArrive() {
        long before = revision();
        relay.release();
        await().atMost(Duration.ofSeconds(10)).until(() -> revision() > before);
    }

    /** The relay stands for a node that hangs, and executes the change when it wakes up. */
    @Tag("full")
    @ParameterizedTest
    @CsvSource({
        "write, write",
        "append, truncatingOpen",
        "truncatingOpen, write",
        "setAttributes, write",
        "write, unlock"
    })
    void aChangeThatStaysUnknown_doesNotLandOverLaterOnes(String first, String second) {
        long inode = direct.putContent("/a", "old").inode();
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(2)))) {
            OpenFile file = impatient.open(first.equals("setAttributes") ? B : A, CREATE);
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.holdChanges();
            assertThatThrownBy(() -> {
                        switch (first) {
                            case "write" -> file.write(0, text("late"));
                            case "append" -> file.append(text("late"));
                            case "truncatingOpen" -> impatient.open(A, OpenOptions.WRITE.truncate());
                            default -> impatient.setAttributes(inode, A, Attributes.NONE.size(0));
                        }
                        file.flush();
                    })
                    .isInstanceOf(OutcomeUnknownException.class);
            relay.passLaterRequests();

            if (second.equals("unlock")) {
                file.unlockAll(1, false);
            }
            try (OpenFile later = (second.equals("unlock") ? others : impatient)
                    .open(A, second.equals("write") ? OpenOptions.WRITE : OpenOptions.WRITE.truncate())) {
                later.write(0, text("new"));
            }
            letHeldChangeArrive();

            assertThat(direct.readString(A)).isEqualTo("new");
            Throwable unused = catchThrowable(file::close);
        }
    }

    /** The first attempt to settle it gets no answer either, so its refusal for the used key says nothing at first. */
    @Tag("full")
    @Test
    void anUnknownChangeThatHasLanded_holdsUpOnlyTheNextOne() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)))) {
            OpenFile file = impatient.open(A, CREATE);
            OpenFile later = impatient.open(B, CREATE);
            relay.holdReplies();
            assertThatThrownBy(() -> file.append(text("landed"))).isInstanceOf(OutcomeUnknownException.class);
            relay.release();
            later.refresh();
            relay.loseNextReply.set(true);

            later.append(text("a"));
            long sent = client.requestsSent();
            later.append(text("b"));

            assertThat(client.requestsSent()).isEqualTo(sent + 1);
            assertThat(direct.readString(A) + direct.readString(B)).isEqualTo("landedab");
        }
    }

    @Tag("full")
    @Test
    void aChangeThatStaysUnknown_doesNotLandOverThoseOfTheNextProcess() {
        OpenFiles last = over(client.within(Duration.ofSeconds(2)));
        OpenFile file = last.open(A, CREATE);
        relay.holdChanges();
        assertThatThrownBy(() -> file.append(text("late"))).isInstanceOf(OutcomeUnknownException.class);
        relay.passLaterRequests();

        files.resume(last.suspend(Map.of(7L, file))).values().forEach(next -> next.append(text("new")));
        letHeldChangeArrive();

        assertThat(direct.readString(A)).isEqualTo("new");
    }

    @Tag("full")
    @Test
    void aChangeThatStaysUnknown_doesNotPreventAHandoverWithARefusedLogin() {
        OpenFiles last = over(client.within(Duration.ofSeconds(2)));
        OpenFile file = last.open(A, CREATE);
        relay.holdChanges();
        assertThatThrownBy(() -> file.append(text("late"))).isInstanceOf(OutcomeUnknownException.class);
        relay.passLaterRequests();
        relay.refuses = request -> Optional.of(new Relay.Refusal(401, "EAUTH"));

        assertThat(last.suspend(Map.of(7L, file), Set.of(7L)).opens()).hasSize(1);
    }

    /** A node that hangs may still execute the first, over what was acknowledged meanwhile. */
    @Tag("full")
    @ParameterizedTest
    @CsvSource({"write, append", "truncate, append", "write, truncate"})
    void changeThatWaitsBehindAnUnknownOne_isWithdrawn(String first, String second) {
        direct.putContent("/a", "old");
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)))) {
            OpenFile file = impatient.open(A, CREATE);
            relay.hold();
            if (first.equals("write")) {
                file.write(3, text("doubtful"));
                nanos.addAndGet(OpenFiles.BUFFERED_NANOS);
                impatient.tick();
            } else {
                waiting(() -> file.truncate(0), new CompletableFuture<>());
            }
            // A change that has waited for the whole timeout is withdrawn for that alone.
            await().pollDelay(Duration.ofMillis(300)).until(relay::holds);
            relay.passLaterRequests();

            Throwable failure =
                    catchThrowable(second.equals("append") ? () -> file.append(text("new")) : () -> file.truncate(1));

            assertThatThrownBy(file::close).isInstanceOf(OutcomeUnknownException.class);
            assertThat(direct.readString(A)).isEqualTo("old");
            assertThat(failure).isInstanceOf(MetroonException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 100_000})
    void appendBehindARefusedWrite_doesNotTakeItsPlace(int length) {
        OpenFile file = files.open(A, CREATE);
        file.write(0, ByteBuffer.allocate(length));
        limit(100);

        Throwable failure = catchThrowable(() -> file.append(text("next")));

        refused("EDQUOT", file::close);
        assertThat(direct.readString(A)).isEmpty();
        assertThat(failure).isInstanceOf(RefusedException.class);
    }

    @Test
    void appendBehindAWriteOfAnEndedLease_lands() {
        OpenFile old = files.open(A, CREATE);
        old.write(0, text("fenced"));
        direct.leases().evict(files.lease());

        try (OpenFile fresh = files.open(A, OpenOptions.WRITE)) {
            assertThat(fresh.append(text("new"))).isZero();
        }

        refused("EFENCED", old::close);
    }

    @Test
    void lock_excludes_andCarriesTheWritesToItsNextHolder() {
        try (OpenFile mine = files.open(A, CREATE);
                OpenFile theirs = others.open(A, OpenOptions.READ)) {
            assertThat(mine.tryLock(lock(1, RangeLock.Type.EXCLUSIVE))).isTrue();
            assertThat(mine.tryLock(lock(2, RangeLock.Type.SHARED))).isFalse();
            assertThat(theirs.conflict(lock(1, RangeLock.Type.SHARED)))
                    .map(RangeLock::type)
                    .contains(RangeLock.Type.EXCLUSIVE);
            CompletableFuture<Boolean> granted = new CompletableFuture<>();
            waiting(() -> theirs.lock(lock(1, RangeLock.Type.SHARED)), granted);
            mine.write(0, text("guarded"));
            assertThat(granted).isNotDone();

            mine.unlockAll(1, false);

            granted.join();
            assertThat(read(theirs)).isEqualTo("guarded");
        }
    }

    @Test
    void aLongWait_isToldAgain_andAnInterruptedOneMakesNoDeadlock() throws Exception {
        RangeLock lock = lock(1, RangeLock.Type.EXCLUSIVE);
        try (OpenFile myA = files.open(A, CREATE);
                OpenFile myB = files.open(B, CREATE);
                OpenFile theirA = others.open(A, CREATE);
                OpenFile theirB = others.open(B, CREATE)) {
            myA.lock(lock);
            theirB.lock(lock);
            long before = revision();
            CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
            Thread waiter = waiting(() -> myB.awaitUnlock(lock), interrupted);
            eventually(() -> revision() > before);
            refused("EDEADLK", () -> theirA.lock(lock));

            long told = revision();
            nanos.addAndGet(LockWait.REPEAT_NANOS);
            eventually(() -> revision() > told);

            waiter.interrupt();
            waiter.join();
            long ended = revision();
            CompletableFuture<Boolean> granted = new CompletableFuture<>();
            waiting(() -> theirA.awaitUnlock(lock), granted);
            eventually(() -> revision() > ended);
            myA.unlockAll(1, false);
            assertThat(granted.get()).isFalse();
        }
    }

    @Test
    void close_releasesItsLocks_alsoWhileTheFileStaysOpen() {
        try (OpenFile stays = files.open(A, CREATE)) {
            try (OpenFile file = files.open(A, OpenOptions.READ_WRITE)) {
                file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            }
            assertThat(stays.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isTrue();
        }
    }

    @Test
    @Tag("full")
    void aCloseThatGetsNoAnswer_releasesItsLocksLater_alsoWhileTheFileStaysOpen() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)));
                OpenFile stays = impatient.open(A, CREATE)) {
            OpenFile file = impatient.open(A, OpenOptions.READ_WRITE);
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.losesRequests = true;
            file.close();
            relay.losesRequests = false;

            eventually(() -> {
                impatient.tick();
                return stays.tryLock(lock(2, RangeLock.Type.EXCLUSIVE));
            });
        }
    }

    /** The repetition of the close leaves the locks to the owner's next unlock. */
    @Test
    @Tag("full")
    void anOwnerThatIsRefused_whileItsCloseIsRepeated_stillReleasesItsOldLock() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)));
                OpenFile stays = impatient.open(A, CREATE)) {
            stays.lock(new RangeLock(2, false, RangeLock.Type.EXCLUSIVE, 10, 10, 0));
            OpenFile file = impatient.open(A, OpenOptions.READ_WRITE);
            file.lock(new RangeLock(1, false, RangeLock.Type.EXCLUSIVE, 0, 0, 0));
            relay.losesRequests = true;
            file.close();
            relay.losesRequests = false;
            relay.holdChanges();
            CompletableFuture<Boolean> asked = CompletableFuture.supplyAsync(
                    () -> stays.tryLock(new RangeLock(1, false, RangeLock.Type.EXCLUSIVE, 10, 10, 0)));
            eventually(relay::holds);
            impatient.tick();
            relay.release();
            assertThat(asked.join()).isFalse();

            stays.unlockAll(1, false);

            assertThat(stays.tryLock(lock(2, RangeLock.Type.EXCLUSIVE))).isTrue();
        }
    }

    /** As that of a program that is killed in an outage. */
    @Test
    @Tag("full")
    void anUnlockThatNobodyWaitsFor_isRepeatedByTheClose() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)));
                OpenFile stays = impatient.open(A, CREATE)) {
            OpenFile file = impatient.open(A, OpenOptions.READ_WRITE);
            file.lock(lock(1, RangeLock.Type.EXCLUSIVE));
            relay.losesRequests = true;
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> file.unlockAll(1, false)).isInstanceOf(OutcomeUnknownException.class);
            assertThat(Thread.interrupted()).isTrue();
            file.close();
            stays.flush();
            relay.losesRequests = false;

            eventually(() -> {
                impatient.tick();
                return stays.tryLock(lock(2, RangeLock.Type.EXCLUSIVE));
            });
        }
    }

    /** As the file of a running program, which the kernel has read already. */
    @Test
    void anIdleLastingOpen_getsAnotherHandleWhenItsLeaseHasEnded() {
        long inode = direct.putContent(A, new byte[MIB]).inode();
        try (OpenFile file = files.openLasting(A, MIB)) {
            eventually(() -> files.handlePath(inode).isPresent());
            long evicted = file.lease();
            direct.leases().evict(evicted);

            eventually(() -> {
                after(LeaseKeeper.RENEW_NANOS);
                return file.lease() != 0 && file.lease() != evicted;
            });

            direct.delete(A);
            assertThat(file.read(MIB - 1, ByteBuffer.allocate(1))).isEqualTo(1);
        }
    }

    @Test
    @Tag("full")
    void aLastingOpen_asksAgainForAHandleThatGotNoAnswer() {
        direct.putContent("/a", "small");
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)));
                OpenFile file = impatient.openLasting(A, 5)) {
            relay.losesRequests = true;
            assertThatThrownBy(file::awaitHandle).isInstanceOf(UnavailableException.class);
            nanos.addAndGet(OpenFiles.UNHELD_NANOS);
            impatient.tick();
            assertThatThrownBy(file::awaitHandle).isInstanceOf(UnavailableException.class);
            relay.losesRequests = false;

            eventually(() -> {
                nanos.addAndGet(OpenFiles.UNHELD_NANOS);
                impatient.tick();
                return file.handle().isPresent();
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSmallFileBehindALink_getsItsHandle(boolean isKept) {
        long inode = direct.putContent("/a", "small").inode();
        direct.createSymlink("/link", "a");
        try (OpenFile file = files.openLasting(MetroonPath.of("/link"), 5)) {
            if (isKept) {
                files.keep(inode);
            } else {
                eventually(() -> {
                    nanos.addAndGet(OpenFiles.UNHELD_NANOS);
                    files.tick();
                    return file.handle().isPresent();
                });
            }

            assertThat(file.handle()).isPresent();
        }
    }

    @Test
    void aLinkBelowAnAnchor_leadsToALargeFile() {
        direct.putContent(A, new byte[MIB]);
        direct.createSymlink("/link", "a");
        MetroonPath link = MetroonPath.ROOT.ofInode(direct.stat("/").inode()).resolve("link");
        try (OpenFile file = files.openLasting(link, MIB)) {
            assertThat(file.read(0, ByteBuffer.allocate(MIB))).isEqualTo(MIB);
        }
    }

    @Test
    void aLinkIntoASnapshot_doesNotShowTheOpenFileOfToday() {
        direct.putContent("/a", "old");
        direct.snapshots().create(MetroonPath.ROOT, Octets.of("s"), false);
        direct.createSymlink("/link", ".snapshot/s/a");
        direct.write(A, 0, "newer".getBytes(UTF_8));
        try (OpenFile today = files.open(A, OpenOptions.READ);
                OpenFile earlier = files.openLasting(MetroonPath.of("/link"), 3)) {
            assertThat(today.stat().size()).isEqualTo(5);
            assertThat(earlier.stat().size()).isEqualTo(3);
        }
    }

    @Test
    void aFileOpenedThroughALinkIntoASnapshot_keepsItsBytesWhenTodaysFileIsWritten() {
        direct.putContent("/a", "old");
        direct.snapshots().create(MetroonPath.ROOT, Octets.of("s"), false);
        direct.createSymlink("/latest", ".snapshot/s");
        try (OpenFile earlier = files.open(MetroonPath.of("/latest/a"), OpenOptions.READ);
                OpenFile today = files.open(A, OpenOptions.WRITE)) {
            today.write(0, text("newer"));
            ByteBuffer read = ByteBuffer.allocate(9);

            assertThat(earlier.read(0, read)).isEqualTo(3);
            assertThat(read.flip()).isEqualTo(text("old"));
        }
    }

    @Test
    void appendWhoseReplyIsLost_landsOnce() {
        try (OpenFile mine = files.open(A, CREATE);
                OpenFile theirs = others.open(A, OpenOptions.WRITE)) {
            assertThat(theirs.append(text("1"))).isZero();
            relay.loseNextReply.set(true);
            assertThat(mine.append(text("2"))).isEqualTo(1);
            assertThat(relay.loseNextReply).isFalse();
            assertThat(theirs.append(text("3"))).isEqualTo(2);
        }
        assertThat(direct.readString(A)).isEqualTo("123");
    }

    @Test
    void fullBuffers_makeAWriterWait_andAnInterruptLosesNothing() {
        try (OpenFile file = files.open(A, CREATE)) {
            relay.hold();
            AtomicLong written = new AtomicLong();
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            Thread writer = waiting(
                    () -> {
                        for (int i = 0; i < 100; i++) {
                            file.write(written.get(), ByteBuffer.allocate(100_000));
                            written.addAndGet(100_000);
                        }
                    },
                    ended);
            assertThat(written.get()).isBetween((long) MIB, 2L * MIB);

            writer.interrupt();

            assertThatThrownBy(ended::join).hasCauseInstanceOf(UnavailableException.class);
            relay.release();
            file.flush();
            assertThat(direct.stat(A).size()).isEqualTo(written.get());
        }
    }

    @Test
    @Tag("full")
    void interruptedChangeWithoutAnAnswer_isUnknown() {
        try (OpenFile file = files.open(A, CREATE)) {
            relay.hold();
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            waiting(() -> file.append(text("late")), ended).interrupt();
            assertThatThrownBy(ended::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            relay.release();
            assertThat(read(file)).isEqualTo("late");
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"append", "write", "truncate", "setAttributes"})
    void aTruncatingOpen_waitsForAnInterruptedChange(String call) {
        limit(100_000); // so that no write is buffered
        OpenFile file = files.open(A, CREATE);
        relay.hold();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Thread interrupted = waiting(
                switch (call) {
                    case "append" -> () -> file.append(text("old old old"));
                    case "write" -> () -> file.write(0, text("old old old"));
                    case "truncate" -> () -> file.truncate(11);
                    default -> () -> files.setAttributes(file.stat().inode(), A, Attributes.NONE.size(11));
                },
                ended);
        eventually(relay::holds);
        interrupted.interrupt();
        assertThatThrownBy(ended::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        relay.passLaterRequests();

        CompletableFuture<Boolean> rewritten = new CompletableFuture<>();
        waiting(
                () -> {
                    try (OpenFile successor = files.open(A, OpenOptions.WRITE.truncate())) {
                        successor.write(0, text("new"));
                    }
                },
                rewritten);
        eventually(() -> direct.leases().list().get(0).handles() == 2);
        relay.release();
        rewritten.join();

        assertThat(direct.readString(A)).isEqualTo("new");
    }

    @Tag("full")
    @Test
    void aTruncatingOpen_takesOneRequest_whileAnotherFileIsAppendedTo() {
        OpenFile log = files.open(A, CREATE);
        MetroonPath other = MetroonPath.of("/other");
        direct.createFile(other);
        relay.hold();
        CompletableFuture<Boolean> appended = new CompletableFuture<>();
        waiting(() -> log.append(text("line")), appended);
        eventually(relay::holds);
        relay.passLaterRequests();
        long before = client.requestsSent();

        files.open(other, OpenOptions.WRITE.truncate());

        assertThat(client.requestsSent() - before).isEqualTo(1);
        relay.release();
        appended.join();
    }

    /** They would stay on the heap, and land long after their programs have died. */
    @Test
    @Tag("full")
    void interruptedChangesThatWereNotSent_areWithdrawn_butNotTheWritesBeforeThem() {
        OpenFile file = files.open(A, CREATE);
        relay.hold();
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        Thread unused = waiting(() -> file.append(text("first")), first);
        file.write(5, text(", buffered"));
        for (Runnable change : List.<Runnable>of(
                () -> file.append(text("late")),
                () -> file.truncate(1),
                () -> file.tryLock(lock(1, RangeLock.Type.EXCLUSIVE)),
                () -> files.setAttributes(file.stat().inode(), A, Attributes.NONE.size(2)))) {
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            waiting(change, ended).interrupt();
            assertThatThrownBy(ended::join).hasCauseInstanceOf(UnavailableException.class);
        }
        relay.release();
        file.flush();

        assertThat(direct.readString(A)).isEqualTo("first, buffered");
        assertThat(file.conflict(lock(2, RangeLock.Type.EXCLUSIVE))).isEmpty();
    }

    @Test
    @Tag("full")
    void interruptedAppendsThatWereSent_takeNoMoreThanTheBuffers() {
        List<OpenFile> logs = IntStream.range(0, 3)
                .mapToObj(i -> files.open(MetroonPath.of("/" + i), CREATE))
                .toList();
        relay.hold();

        for (OpenFile log : logs) {
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            waiting(() -> log.append(ByteBuffer.allocate(MIB)), ended).interrupt();
            assertThatThrownBy(ended::join)
                    .hasCauseInstanceOf(
                            logs.indexOf(log) < 2 ? OutcomeUnknownException.class : UnavailableException.class);
        }

        relay.release();
        assertThat(logs.get(2).append(text("x"))).isZero();
    }

    @Test
    @Tag("full")
    void appendsThatFindRoomAtTheSameTime_takeNoMoreThanTheBuffers() {
        OpenFile file = files.open(A, CREATE);
        // So long that the other threads look for room while one copies.
        ByteBuffer large = ByteBuffer.allocate(32 * MIB);
        relay.hold();
        waiting(() -> file.append(text("x")), new CompletableFuture<>());
        CompletableFuture<Boolean> withdrawn = new CompletableFuture<>();
        Thread unsent = waiting(() -> file.append(large.duplicate()), withdrawn);
        List<CompletableFuture<Boolean>> appends =
                Stream.generate(CompletableFuture<Boolean>::new).limit(4).toList();
        List<Thread> threads = appends.stream()
                .map(ended -> waiting(() -> file.append(large.duplicate()), ended))
                .toList();

        unsent.interrupt();

        assertThatThrownBy(withdrawn::join).hasCauseInstanceOf(UnavailableException.class);
        eventually(() -> throughBytes() > 1
                && threads.stream()
                        .map(Thread::getState)
                        .allMatch(List.of(Thread.State.WAITING, Thread.State.TIMED_WAITING)::contains));
        long taken = throughBytes();
        threads.forEach(Thread::interrupt);
        appends.forEach(ended -> assertThatThrownBy(ended::join).hasCauseInstanceOf(UnavailableException.class));
        assertThat(taken).isEqualTo(1 + large.capacity());
    }

    @Test
    void anAppendThatIsNeverQueued_givesItsMemoryBack() {
        OpenFile file = files.open(A, CREATE);
        file.sendAfter(() -> CompletableFuture.failedFuture(new RefusedException("EDQUOT", 507, A, "full")));
        file.write(0, text("refused"));

        refused("EDQUOT", () -> file.append(text("next")));

        assertThat(throughBytes()).isZero();
        refused("EDQUOT", file::close);
    }

    private long throughBytes() {
        synchronized (files.calls.monitor) {
            return files.throughBytes;
        }
    }

    @Test
    @Tag("full")
    void changesThatHaveWaitedForTheTimeoutBehindAnother_failWithIt() {
        try (OpenFiles impatient = over(client.within(Duration.ofSeconds(3)))) {
            OpenFile file = impatient.open(A, CREATE);
            relay.hold();
            List<CompletableFuture<Boolean>> appends =
                    Stream.generate(CompletableFuture<Boolean>::new).limit(3).toList();
            appends.forEach(ended -> waiting(() -> file.append(text("x")), ended));
            nanos.addAndGet(Duration.ofSeconds(3).toNanos());

            assertThatThrownBy(appends.get(0)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            relay.release();

            assertThat(appends.subList(1, 3))
                    .allSatisfy(
                            ended -> assertThatThrownBy(ended::join).hasCauseInstanceOf(UnavailableException.class));
        }
    }

    /** As when a mount ends while the release of a killed program's file waits. */
    @Test
    @Tag("full")
    void closingAll_tellsOfLostWrites_alsoOfAFileWhoseCloseHasBegun() throws IOException {
        OpenFiles impatient = over(client.within(Duration.ofSeconds(3)));
        OpenFile file = impatient.open(A, CREATE);
        relay.hold();
        file.write(0, text("lost"));
        Thread unused = waiting(file::close, new CompletableFuture<>());

        assertThatThrownBy(impatient::close).isInstanceOf(MetroonException.class);
    }

    @Test
    void readFromANodeThatLags_isAskedAgain() {
        direct.putContent(A, new byte[MIB]);
        try (OpenFile file = files.open(A, OpenOptions.READ)) {
            Stat old = file.stat();
            long before = relay.replyBytes.get();
            file.read(MIB / 2, ByteBuffer.allocate(10_000));
            assertThat(relay.replyBytes.get() - before).isBetween(10_000L, 20_000L);

            // A version that the node doesn't have yet.
            files.merge(new Stat(
                    A,
                    old.inode(),
                    old.type(),
                    old.size(),
                    old.mode(),
                    old.owner(),
                    old.group(),
                    old.atime(),
                    old.mtime(),
                    old.ctime(),
                    old.version() + 1,
                    old.contentVersion() + 1,
                    1,
                    false,
                    null,
                    old.xattrs(),
                    null));
            file.read(MIB / 4, ByteBuffer.allocate(10_000));

            assertThat(relay.replyBytes.get() - before).isBetween(30_000L, 40_000L);
        }
    }

    @Test
    void randomReads_fetchOnlyTheirBytes_andSequentialOnesFetchAheadAndOnce() {
        direct.putContent(A, new byte[8 * MIB]);
        ByteBuffer page = ByteBuffer.allocate(4096);
        try (OpenFile file = files.open(A, OpenOptions.READ)) {
            long before = relay.replyBytes.get();
            Random random = new Random(1);
            for (int i = 0; i < 50; i++) {
                assertThat(file.read(4096L * random.nextInt(2048), page.clear()))
                        .isEqualTo(4096);
            }
            assertThat(relay.replyBytes.get() - before).isLessThan(50 * 5_000);

            long start = relay.replyBytes.get();
            long at = 0;
            while (at < MIB) {
                at += file.read(at, page.clear());
            }
            eventually(() -> relay.replyBytes.get() - start > 3 * MIB / 2);
            while (at < 8 * MIB) {
                at += file.read(at, page.clear());
            }
            assertThat(relay.replyBytes.get() - start).isLessThan(8 * MIB + 100_000);
        }
        synchronized (files.calls.monitor) {
            assertThat(files.cache.used()).isZero();
        }
    }

    @Test
    void aTruncatingOpen_stampsAnEmptyFile_alsoWhileAnotherHasBufferedWrites() {
        files.open(A, OpenOptions.WRITE.create(Attributes.NONE.mtime(Instant.EPOCH)))
                .close();
        files.open(B, CREATE).write(0, text("buffered"));

        files.open(A, OpenOptions.WRITE.truncate()).close();

        assertThat(direct.stat(A).mtime()).isAfter(Instant.EPOCH);
    }
}
