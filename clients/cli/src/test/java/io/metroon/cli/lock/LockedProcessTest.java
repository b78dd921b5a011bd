package io.metroon.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.HeldLock;
import io.metroon.client.Locks;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.gateway.RunningGateway;
import io.vertx.core.Vertx;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a command ends whose lock has ended first, or that can't be stopped. */
@Tag("full")
@Tag("cli")
class LockedProcessTest {
    private static final Vertx VERTX = Vertx.vertx();
    private static final MetroonPath JOB = MetroonPath.of("/job");
    private static final long NO_PROCESS = 99_999_999;

    private final RunningGateway gateway = new RunningGateway(VERTX);
    private final MetroonClient client = MetroonClient.builder()
            .endpoints("http://127.0.0.1:" + gateway.port)
            .discovery(false)
            .build();
    private final BlockingMetroonClient fs = client.blocking();
    private final List<Exception> warnings = new ArrayList<>();

    @AfterEach
    void stop() {
        client.close();
        gateway.close();
    }

    @AfterAll
    static void closeVertx() {
        VERTX.close().await();
    }

    private HeldLock hold(long seconds) {
        return fs.locks().hold(JOB, new Locks.Options(true, "test", Duration.ofSeconds(seconds), Duration.ZERO));
    }

    private int run(HeldLock lock, String script, ProcessHandle... more) throws Exception {
        CommandProcesses processes = new CommandProcesses(lock.token());
        Stream.of(more).forEach(processes::add);
        return new LockedProcess(JOB, lock, Duration.ofSeconds(6), processes, warnings::add)
                .run(List.of("sh", "-c", script));
    }

    /** Stands for a process of another user, which a test can't start without privileges. */
    private static ProcessHandle unkillable() {
        return (ProcessHandle) Proxy.newProxyInstance(
                LockedProcessTest.class.getClassLoader(),
                new Class<?>[] {ProcessHandle.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "pid" -> NO_PROCESS;
                    case "hashCode" -> 0;
                    case "isAlive" -> true;
                    case "descendants" -> Stream.empty();
                    default -> false;
                });
    }

    @Test
    void entryThatWasDeletedOrMovedWithTheToken_isNoLoss() throws Exception {
        HeldLock deleted = hold(600);
        deleted.client().delete("/job", false);
        assertThat(run(deleted, "true")).isZero();
        HeldLock moved = hold(600);
        moved.client().rename("/job", "/done");
        assertThat(run(moved, "true")).isZero();

        assertThat(warnings).isEmpty();
    }

    /** The command may have done that itself, as its last step. */
    @Test
    void lockThatWasReleasedWithItsToken_isReported_andTheExitCodeStays() throws Exception {
        HeldLock lock = hold(600);
        fs.locks().release(JOB, lock.token());

        assertThat(run(lock, "true")).isZero();

        assertThat(warnings).singleElement().asString().contains("the lock of /job ended before the command");
    }

    @Test
    void childThatSurvivesKill_isNamed_andItsLockIsNotReleased() throws Exception {
        assertThat(run(hold(6), "kill $$", unkillable())).isEqualTo(143);

        assertThat(fs.locks().list(JOB)).hasSize(1);
        assertThat(warnings).singleElement().asString().contains(Long.toString(NO_PROCESS));
    }

    @Test
    void commandThatSurvivesALostLock_isNotCalledStopped() {
        HeldLock lock = hold(6);
        fs.locks().release(JOB, lock.token());

        assertThatThrownBy(() -> run(lock, "exec sleep 60", unkillable()))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(Long.toString(NO_PROCESS))
                .hasMessageNotContaining("was stopped");
    }

    @Test
    void watchdog_outlastsAStepOfTheWallClock_butStopsTheCommandAfterASuspend() throws Exception {
        Process command = new ProcessBuilder("sleep", "100").start();
        AtomicLong wallMillis = new AtomicLong();
        BlockingQueue<String> lines = new LinkedBlockingQueue<>(List.of(Long.toString(command.pid()), "90000"));
        FutureTask<Boolean> watching = new FutureTask<>(() -> {
            Watchdog.watchOver(new CommandProcesses("of no lock"), lines, wallMillis::get);
            return true;
        });
        new Thread(watching).start();
        try {
            await().until(lines::isEmpty);
            wallMillis.addAndGet(100_000);
            assertThat(command.waitFor(500, TimeUnit.MILLISECONDS)).isFalse();
            lines.add("90000");
            assertThat(command.waitFor(5, TimeUnit.SECONDS))
                    .as("its parent has extended the lock")
                    .isFalse();

            wallMillis.addAndGet(100_000);

            assertThat(command.waitFor(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            watching.cancel(true);
            command.destroyForcibly();
        }
    }

    @Test
    void tokenOfALostLock_stopsNoWrite_butAConditionDoes() {
        HeldLock lost = hold(600);
        Stat seen = fs.stat("/job");
        fs.locks().release(JOB, lost.token());
        try (HeldLock next = hold(600)) {
            next.client().putContent("/job", "next");
            assertThatThrownBy(() -> lost.client().putContent("/job", "late"))
                    .isInstanceOfSatisfying(
                            RefusedException.class,
                            e -> assertThat(e.isLocked()).isTrue());
        }

        assertThatThrownBy(() -> lost.client()
                        .execute(new Operation.PutContent("/job", "late").onlyIf(Precondition.contentUnchanged(seen))))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        e -> assertThat(e.isConditionFailed()).isTrue());
        assertThat(lost.client().putContent("/job", "too late").size()).isEqualTo(8);
    }
}
