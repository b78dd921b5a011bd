package io.metroon.fuse.kernel;

import static io.metroon.fuse.kernel.ScriptedChannel.all;
import static io.metroon.fuse.kernel.ScriptedChannel.little;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.fuse.kernel.Operations.Created;
import io.metroon.fuse.kernel.Operations.Entry;
import io.metroon.fuse.kernel.Operations.NewName;
import io.metroon.fuse.kernel.Operations.Opened;
import io.metroon.fuse.kernel.Operations.Status;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** The protocol without a kernel. The requests in {@code requests.csv} were recorded from Linux on x86-64. */
@Timeout(60)
class SessionTest {
    private static final int LOOKUP = 1;
    private static final int GETATTR = 3;
    private static final int READ = 15;
    private static final int WRITE = 16;
    private static final int INIT = 26;
    private static final int OPENDIR = 27;
    private static final int SETLKW = 33;
    private static final int INTERRUPT = 36;
    private static final int READDIRPLUS = 44;
    private static final Status STATUS = new Status(
            7,
            8,
            9,
            Instant.ofEpochSecond(-1, 4),
            Instant.ofEpochSecond(2, 5),
            Instant.ofEpochSecond(3, 6),
            0100644,
            1,
            10,
            11,
            12,
            60);
    private static final Entry ENTRY = new Entry(5, STATUS, 30);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final CompletableFuture<KernelCache> cache = new CompletableFuture<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private Activity activity = activity(false);
    private final CountDownLatch answerLookups = new CountDownLatch(1);
    private final ScriptedChannel channel = new ScriptedChannel();
    private final Set<Integer> killed = ConcurrentHashMap.newKeySet();
    private final Session session = new Session(channel, 256, caller -> killed.contains(caller.pid()));
    private volatile CountDownLatch answerWrites = new CountDownLatch(0);
    private volatile String outOfMemory = "";

    private Activity activity(boolean traces) {
        return new Activity((node, name) -> node + "/" + text(name), log::add, traces, nanos::get);
    }

    private CompletableFuture<@Nullable Void> start(int minor) throws IOException {
        channel.send(
                INIT,
                2,
                little(64)
                        .putInt(7)
                        .putInt(minor)
                        .putInt(131_072)
                        .putInt(-1)
                        .putInt(-1)
                        .array());
        Class<?>[] all = {
            Operations.class, Operations.Files.class, Operations.Directories.class, Operations.Xattrs.class
        };
        @SuppressWarnings("unchecked") // a proxy has no type arguments
        Operations<Caller> operations = (Operations<Caller>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                all,
                (proxy, method, arguments) -> arguments == null ? proxy : call(method.getName(), arguments));
        cache.complete(session.connect(true, SharedState.NONE));
        return session.serve(operations, activity, (what, failure) -> failures.add(what), List.of());
    }

    private ByteBuffer started() throws Exception {
        var unused = start(45);
        return channel.replies.take();
    }

    private @Nullable Object call(String name, Object[] arguments) {
        if (name.equals("read") && arguments[2] instanceof ByteBuffer && answerWrites.getCount() > 0) {
            answerWrites.countDown();
            return null;
        }
        calls.add(name + Arrays.stream(arguments).map(SessionTest::text).collect(Collectors.joining(" ", "(", ")")));
        if (name.equals(outOfMemory)) {
            throw new OutOfMemoryError("native");
        }
        try {
            if (name.equals("lock") && ((Operations.Lock) arguments[1]).end() == 0) {
                throw Errno.EAGAIN.exception();
            }
            if (name.equals("lookup") || name.equals("awaitUnlock")) {
                answerLookups.await();
            } else if (name.equals("write")) {
                answerWrites.await();
            }
        } catch (InterruptedException interrupted) {
            throw Errno.EINTR.exception();
        }
        return switch (name) {
            case "lookup", "make", "symlink" -> ENTRY;
            case "create" -> new Created(ENTRY, new Opened(1, false, false));
            case "change" -> STATUS;
            case "open" -> 9L;
            case "get" -> new byte[3];
            case "status" -> throw new IllegalStateException("a bug");
            case "read" -> {
                Operations.Listing into = (Operations.Listing) arguments[2];
                for (int next = 1; into.fits(3); next++) {
                    into.add(new byte[] {'a', 'b', 'c'}, 7, 0100000, next, next == 1 ? ENTRY : null);
                }
                yield null;
            }
            default -> null;
        };
    }

    private static String text(Object value) {
        return switch (value) {
            case byte[] bytes -> new String(bytes, StandardCharsets.UTF_8);
            case ByteBuffer buffer -> StandardCharsets.UTF_8.decode(buffer).toString();
            case NewName name ->
                text(name.name()) + " " + Integer.toOctalString(name.mode()) + " "
                        + Integer.toOctalString(name.umask());
            case Caller caller -> "pid=" + caller.pid();
            case null, default -> Objects.toString(value);
        };
    }

    private static String hex(ByteBuffer reply) {
        return HexFormat.of().formatHex(all(reply));
    }

    @AfterEach
    void unmount() {
        answerLookups.countDown();
        answerWrites.countDown();
        channel.requests.add(new byte[0]);
    }

    @ParameterizedTest
    @CsvFileSource(resources = "requests.csv", delimiter = '|')
    void aRecordedRequest_becomesItsCall(String call, int replyBytes, String recorded) throws Exception {
        started();
        byte[] request = HexFormat.of().parseHex(recorded);
        channel.requests.add(request);

        ByteBuffer reply = channel.replies.take();

        assertThat(calls).containsExactly(call);
        assertThat(reply.getInt()).isEqualTo(replyBytes).isEqualTo(reply.limit());
        assertThat(reply.getInt()).isZero();
        assertThat(reply.getLong())
                .isEqualTo(little(request.length).put(request).getLong(8));
    }

    @Test
    void theHandshake_asksForLargeWrites_andNoWriteBackCache() throws Exception {
        ByteBuffer reply = started();

        assertThat(reply.limit()).isEqualTo(80);
        assertThat(reply.getInt(28) & (1 << 16)).isZero();
        assertThat(reply.getInt(36)).isEqualTo(1 << 20);
        assertThat(reply.getShort(44)).isEqualTo((short) 256);
    }

    @Test
    void anOldKernel_isNamed() {
        assertThatThrownBy(() -> start(27)).hasMessageContaining("Linux 4.20").hasMessageContaining("7.27");
    }

    @Test
    void aListing_hasAlignedEntries_andStaysWithinItsRoom() throws Exception {
        started();
        channel.send(
                READDIRPLUS, 4, little(40).putLong(1).putLong(0).putInt(479).array());

        assertThat(hex(channel.replies.take()))
                .isEqualTo("50010000000000000400000000000000"
                        + "050000000000000000000000000000001e000000000000003c000000000000000000000000000000"
                        + "070000000000000008000000000000000900000000000000"
                        + "ffffffffffffffff02000000000000000300000000000000040000000500000006000000"
                        + "a4810000010000000a0000000b0000000c0000000000020000000000"
                        + "0700000000000000010000000000000003000000080000006162630000000000"
                        + "00".repeat(128)
                        + "0700000000000000020000000000000003000000080000006162630000000000");
    }

    @Test
    void notifications_haveTheKernelsLayout() throws Exception {
        started();

        cache.get().dropAttributes(5);
        cache.get().dropName(1, new byte[] {'a'}, false);
        cache.get().prune(List.of(6L));

        assertThat(channel.replies.stream().map(SessionTest::hex))
                .containsExactly(
                        "280000000200000000000000000000000500000000000000ffffffffffffffff0000000000000000",
                        "22000000030000000000000000000000010000000000000001000000010000006100",
                        "28000000090000000000000000000000010000000000000000000000000000000600000000000000");
    }

    @Test
    void aBug_isLogged_andTheProgramGetsEio() throws Exception {
        started();
        channel.send(GETATTR, 4, new byte[16]);

        assertThat(hex(channel.replies.take())).isEqualTo("10000000fbffffff0400000000000000");
        assertThat(failures).containsExactly("GETATTR");
    }

    /** In a reader, in the thread that a reader hands a request to, and in one that waits for a lock. */
    @ParameterizedTest
    @CsvSource({OPENDIR + ", open, 0", OPENDIR + ", open, 100", SETLKW + ", awaitUnlock, 0"})
    void anError_breaksTheSession_andLeavesItsRequestToTheNextProcess(int opcode, String call, int waiting)
            throws Exception {
        outOfMemory = call;
        CompletableFuture<@Nullable Void> ended = start(45);
        channel.replies.take();
        for (int i = 0; i < waiting; i++) {
            channel.send(LOOKUP, 100 + 2 * i, new byte[] {'a', 0});
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> calls.size() == waiting);
        channel.send(opcode, 4, new byte[48]);

        assertThatThrownBy(ended::get).hasCauseInstanceOf(OutOfMemoryError.class);
        assertThat(channel.replies).isEmpty();
    }

    @Test
    void aRequestThatWouldCrashEachProcess_getsEio() throws Exception {
        outOfMemory = "open";
        CompletableFuture<@Nullable Void> ended = start(45);
        channel.replies.take();
        channel.send(OPENDIR, Long.MIN_VALUE | 4, new byte[8]);

        assertThat(channel.replies.take().getInt(4)).isEqualTo(-Errno.EIO.number);
        assertThat(failures).containsExactly("OPENDIR");
        assertThat(ended).isNotDone();
    }

    @Test
    void aWaitForALock_isInterrupted_whileMoreRequestsWaitThanThereAreThreads() throws Exception {
        started();
        for (int i = 0; i < 100; i++) {
            channel.send(LOOKUP, 100 + 2 * i, new byte[] {'a', 0});
        }
        channel.send(SETLKW, 4, new byte[48]);

        ByteBuffer reply;
        do {
            // As the kernel does after EAGAIN.
            channel.send(INTERRUPT, 5, little(8).putLong(4).array());
            reply = channel.replies.take();
        } while (reply.getLong(8) == 5);

        assertThat(hex(reply)).isEqualTo("10000000fcffffff0400000000000000");
        answerLookups.countDown();
        List<Integer> errors = new ArrayList<>();
        while (errors.size() < 100) {
            errors.add(channel.replies.take().getInt(4));
        }
        assertThat(errors).containsOnly(0);
    }

    @Test
    void aWaiterBeyondTheThreads_getsItsTurn() throws Exception {
        started();
        for (int i = 0; i < 300; i++) {
            channel.send(SETLKW, 100 + 2 * i, new byte[48]);
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() -> calls.stream()
                                .filter(call -> call.startsWith("awaitUnlock"))
                                .count()
                        >= 300);
        assertThat(channel.replies).isEmpty();

        for (int i = 0; i < 300; i++) {
            channel.send(INTERRUPT, 5, little(8).putLong(100 + 2 * i).array());
        }

        for (int i = 0; i < 300; i++) {
            assertThat(channel.replies.take().getInt(4)).isEqualTo(-Errno.EINTR.number);
        }
    }

    @Test
    void requestsThatWait_holdUpNoOther() throws Exception {
        started();
        for (int i = 0; i < 100; i++) {
            channel.send(LOOKUP, 100 + 2 * i, new byte[] {'a', 0});
        }
        channel.send(
                READDIRPLUS, 4, little(40).putLong(1).putLong(0).putInt(479).array());

        assertThat(channel.replies.take().getLong(8)).isEqualTo(4);
    }

    /** 535 requests have a thread that any can take. */
    @Test
    void requestsBeyondAllThreads_holdUpNoWrite_andEndWithTheirProgram() throws Exception {
        started();
        for (int pid = 1; pid <= 545; pid++) {
            channel.send(LOOKUP, 100 + 2L * pid, pid, new byte[] {'a', 0});
        }
        await().atMost(Duration.ofSeconds(30)).until(() -> channel.requests.isEmpty() && calls.size() == 539);

        killed.add(545);
        channel.send(INTERRUPT, 5, little(8).putLong(100 + 2 * 545).array());
        assertThat(channel.replies.take().getInt(4)).isEqualTo(-Errno.EINTR.number);
        channel.send(WRITE, 4, new byte[40]);
        assertThat(channel.replies.take().getLong(8)).isEqualTo(4);
    }

    /** For overlayfs the kernel offers all its pages of a request, which can have 64 KiB each. */
    @Test
    void aListingWithMoreRoomThanAReplyHas_isCut() throws Exception {
        started();
        channel.send(
                READDIRPLUS,
                4,
                little(40).putLong(1).putLong(0).putInt(16 << 20).array());

        ByteBuffer reply = channel.replies.take();
        assertThat(reply.getInt(4)).isZero();
        assertThat(reply.limit()).isBetween(1 << 19, Session.SLOT_BYTES);
    }

    /** Mapped pages may be stored twice, and no program would hear of their refusal. */
    @ParameterizedTest
    @CsvSource({"0, -5", "1, 0"})
    void aWriteThatIsSentAgain_getsEio_unlessItIsOfMappedPages(int flags, int error) throws Exception {
        started();
        channel.send(WRITE, Long.MIN_VALUE | 4, little(40).putInt(20, flags).array());

        assertThat(channel.replies.take().getInt(4)).isEqualTo(error);
    }

    /** An append drops the last page of its file's readers, which the kernel has locked for a READ. */
    @Test
    void writesThatWaitForARead_leaveAThreadForIt() throws Exception {
        answerWrites = new CountDownLatch(1);
        started();
        for (int i = 0; i < 40; i++) {
            channel.send(WRITE, 100 + 2 * i, new byte[40]);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> calls.size() == 27);

        channel.send(READ, 4, new byte[40]);

        await().atMost(Duration.ofSeconds(30)).until(() -> channel.replies.size() == 41);
    }

    /** 27 writes have a thread, three wait for one, and the last reader has no room for its own. Nobody reads an INTERRUPT. */
    @Test
    @Tag("full")
    void killedWriters_areAnswered_whileWritesFillAllThreadsAndTheQueue() throws Exception {
        answerWrites = new CountDownLatch(1);
        started();
        for (int pid = 1; pid <= 31; pid++) {
            // The second stores mapped pages, which its program's death must not lose.
            channel.send(
                    WRITE,
                    2L * pid,
                    pid,
                    little(40 + (1 << 20)).putInt(20, pid == 2 ? 1 : 0).array());
            int sent = pid;
            await().pollInterval(Duration.ofMillis(2))
                    .until(() -> channel.requests.isEmpty() && calls.size() == Math.min(27, sent));
        }

        killed.add(2);
        for (int pid : List.of(31, 29, 1)) {
            if (pid != 31) {
                channel.send(WRITE, 200 + 2L * pid, little(40 + (1 << 20)).array());
            }
            killed.add(pid);
            ByteBuffer reply = channel.replies.poll(30, TimeUnit.SECONDS);

            assertThat(reply).isNotNull();
            assertThat(reply.getLong(8)).isEqualTo(2L * pid);
            assertThat(reply.getInt(4)).isEqualTo(-Errno.EINTR.number);
        }
    }

    @Test
    void theReadersOfABurst_end_andTheOthersServeOn() throws Exception {
        int burst = 12;
        started();
        for (int i = 0; i < burst; i++) {
            channel.send(LOOKUP, 100 + 2 * i, new byte[] {'a', 0});
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> calls.size() == burst);
        answerLookups.countDown();
        for (int i = 0; i < burst; i++) {
            channel.replies.take();
        }

        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    channel.send(OPENDIR, 4, new byte[8]);
                    return channel.replies.take().getLong(8) == 4 && channel.closedSlots.get() >= burst - 2;
                });
        channel.send(OPENDIR, 6, new byte[8]);
        assertThat(channel.replies.take().getLong(8)).isEqualTo(6);
    }

    @Test
    void aTrace_hasEachRequest_andTheCountersToo() throws Exception {
        activity = activity(true);
        started();
        answerLookups.countDown();
        channel.send(LOOKUP, 4, new byte[] {'a', 0});
        channel.replies.take();
        channel.send(GETATTR, 6, new byte[16]);
        channel.replies.take();

        assertThat(log)
                .containsExactly("LOOKUP 1/a uid=0 pid=0: ok, 0.000 ms", "GETATTR 1/ uid=0 pid=0: EIO, 0.000 ms");
        assertThat(activity.counters())
                .containsEntry("requests_total{request=\"LOOKUP\"}", 1L)
                .containsEntry("request_errors_total{request=\"GETATTR\"}", 1L);
    }

    @Test
    void aSlowRequest_isLoggedOnceWhileItWaits_andWhenItEnds() {
        Header header = new Header(Opcode.OPEN, 4, 7, new Caller(1, 2, 3));
        activity.begin(header, new byte[0]).end(null);
        Activity.Request slow = activity.begin(header, new byte[0]);
        nanos.set(6_000_000_000L);
        activity.logWaiting();
        activity.logWaiting();
        slow.end(Errno.EIO);

        assertThat(log)
                .containsExactly(
                        "slow: OPEN 7/ uid=1 pid=3: still waiting, 6000.000 ms",
                        "slow: OPEN 7/ uid=1 pid=3: EIO, 6000.000 ms");
    }

    @Test
    void anOpenOfADirectory_passesItsFlags_andGetsItsHandle() throws Exception {
        started();
        channel.send(OPENDIR, 4, little(8).putInt(2048).array());

        assertThat(hex(channel.replies.take())).isEqualTo("20000000000000000400000000000000" + "09" + "00".repeat(15));
        assertThat(calls).containsExactly("open(pid=0 1 2048)");
    }

    @Test
    void theSession_endsWithTheMount() throws Exception {
        CompletableFuture<@Nullable Void> ended = start(45);
        assertThat(ended).isNotDone();

        channel.requests.add(new byte[0]);

        assertThat(ended.get()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "SigPnd, 100, None, true",
        "ShdPnd, 4, None, true",
        "ShdPnd, 10000, None, false",
        "ShdPnd, 80000, None, false",
        "ShdPnd, 2, SigBlk, false",
        "ShdPnd, 1, SigCgt, false",
        "SigPnd, 4000, SigCgt, false",
        "ShdPnd, 1, SigIgn, false"
    })
    void onlySignalsThatEndAProgram_endItsRequest(String pending, String bits, String survived, boolean fatal) {
        assertThat(Caller.hasFatalSignal(pending + ":\t" + bits + "\n" + survived + ":\t" + bits + "\n"))
                .isEqualTo(fatal);
    }
}
