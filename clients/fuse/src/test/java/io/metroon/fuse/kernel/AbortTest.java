package io.metroon.fuse.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The end of a real mount that programs still use. A lookup holds its directory's lock, for which a notification waits in the kernel. */
@Tag("full")
@Tag("mount")
class AbortTest {
    private static final int MNT_FORCE_DETACH = 3;
    private static final short POLLIN = 1;

    private final Semaphore lookups = new Semaphore(0);
    private final CompletableFuture<@Nullable Void> testEnded = new CompletableFuture<>();

    @TempDir
    private Path directory;

    private Session session;
    private KernelCache kernel;
    private CompletableFuture<@Nullable Void> ended;

    @BeforeEach
    void mount() throws IOException {
        assumeTrue(Files.exists(Path.of("/dev/fuse")), "needs /dev/fuse");
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to mount");
        @SuppressWarnings("unchecked") // a proxy has no type arguments
        Operations<Caller> operations = (Operations<Caller>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {
                    Operations.class, Operations.Files.class, Operations.Directories.class, Operations.Xattrs.class
                },
                (proxy, method, arguments) -> {
                    if (method.getName().equals("lookup")) {
                        lookUp(new String((byte[]) arguments[2], StandardCharsets.UTF_8));
                    } else if (arguments == null) {
                        return proxy;
                    }
                    throw Errno.ENOENT.exception();
                });
        session = new MountPoint(directory).mount("test", Set.of());
        kernel = session.connect(false, SharedState.NONE);
        Activity activity =
                new Activity((node, name) -> new String(name, StandardCharsets.UTF_8), AbortTest::log, true, () -> 0);
        ended = session.serve(operations, activity, (what, failure) -> {}, List.of());
    }

    private void lookUp(String name) {
        lookups.release();
        if (name.equals("fatal")) {
            throw new OutOfMemoryError("native");
        }
        if (!name.equals("lost")) {
            testEnded.join();
        }
    }

    /** Runs when the session no longer knows the request, and has not sent its reply. */
    private static void log(String line) {
        if (line.contains("lost")) {
            throw new OutOfMemoryError("native");
        }
    }

    /** By force, which also ends what a failed test has left waiting. */
    @AfterEach
    void unmount() {
        testEnded.complete(null);
        Syscalls.umount2(Syscalls.path(directory), MNT_FORCE_DETACH);
    }

    @Test
    void aNotificationBehindAnUnreadRequest_leavesNoProgramWaiting() throws Exception {
        assertThat(session.pause(Duration.ofSeconds(30))).isPresent();
        Process program = stat("unread");
        await().until(this::hasUnreadRequest);
        abortDuringANotification(program);
    }

    @Test
    void aNotificationBehindTheRequestThatBrokeTheSession_leavesNoProgramWaiting() throws Exception {
        Process program = stat("fatal");
        await().until(ended::isCompletedExceptionally);
        abortDuringANotification(program);
    }

    @Test
    void aNotificationBehindARequestThatTheSessionHasLost_leavesNoProgramWaiting() throws Exception {
        assumeTrue(session.canResend(), "needs Linux 6.9");
        Process program = stat("lost");
        await().until(ended::isCompletedExceptionally);
        abortDuringANotification(program);
    }

    @Test
    void aRequestThatWaitsForTheCluster_leavesNoProgramWaiting() throws Exception {
        Process program = stat("slow");
        assertThat(lookups.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        session.abort();
        assertFails(program);
        assertFails(stat("later"));
    }

    private void abortDuringANotification(Process program) throws Exception {
        // Of a request, so that it passes a pause.
        Thread notifier = new Pause.Worker(() -> kernel.dropName(Operations.ROOT, new byte[] {'x'}, true));
        notifier.start();
        await().until(() -> Arrays.stream(notifier.getStackTrace())
                .anyMatch(
                        frame -> frame.isNativeMethod() && frame.getMethodName().equals("write")));
        assertTimeoutPreemptively(Duration.ofSeconds(20), session::abort);
        assertFails(program);
        await().until(() -> !notifier.isAlive());
        assertFails(stat("later"));
    }

    private Process stat(String name) throws IOException {
        ProcessBuilder stat = new ProcessBuilder("stat", directory.resolve(name).toString());
        stat.environment().put("LC_ALL", "C");
        return stat.start();
    }

    private static void assertFails(Process program) throws InterruptedException {
        assertThat(program.waitFor(20, TimeUnit.SECONDS)).as("the program ends").isTrue();
        assertThat(program.errorReader().lines()).anyMatch(line -> line.matches(".*(not connected|connection abort)"));
    }

    private boolean hasUnreadRequest() throws IOException {
        ByteBuffer poll = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        poll.putInt(session.descriptor()).putShort(POLLIN);
        return Syscalls.call("poll", poll.array(), 1L, 0) > 0;
    }
}
