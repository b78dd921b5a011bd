package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.replica.disk.SerialExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Queue<Runnable> caller = new ArrayDeque<>();
    private final Mailbox mailbox = new Mailbox(new Loop(), this::turn);
    private final List<Integer> ran = new ArrayList<>();

    private final class Loop implements SerialExecutor {
        @Override
        public void execute(Runnable task) {
            loop.add(task);
        }

        @Override
        public void executeAfterCaller(Runnable task, BooleanSupplier here) {
            caller.add(() -> {
                if (here.getAsBoolean()) {
                    task.run();
                } else {
                    execute(task);
                }
            });
        }
    }

    private void turn() {
        mailbox.runSome();
    }

    @Test
    void aTurnEnds_howeverManyTasksWait_andTheNextTurnsRunTheRestInOrder() {
        List<Integer> numbers = IntStream.range(0, 10_000).boxed().toList();
        numbers.forEach(number -> mailbox.post(() -> ran.add(number)));

        loop.remove().run();
        assertThat(ran).isNotEmpty().hasSizeLessThan(numbers.size());

        while (!loop.isEmpty()) {
            loop.remove().run();
        }
        assertThat(ran).isEqualTo(numbers);
    }

    @Test
    void aTaskThatStaysAlone_doesNotWakeTheLoop() {
        mailbox.postAlone(() -> ran.add(1), () -> true);

        caller.remove().run();

        assertThat(ran).containsExactly(1);
        assertThat(loop).isEmpty();
    }

    @Test
    void noOtherTask_waitsForABusyCaller() {
        mailbox.postAlone(() -> ran.add(1), () -> true);
        mailbox.addFrame(1, () -> ran.add(2));
        mailbox.scheduleHere();
        loop.remove().run();
        mailbox.postAlone(() -> ran.add(3), () -> true);
        mailbox.postAlone(() -> ran.add(4), () -> true);
        loop.remove().run();

        assertThat(ran).containsExactly(1, 2, 3, 4);
    }

    @Test
    void aCallerWithSeveralTasks_leavesThemToTheLoop() {
        mailbox.postAlone(() -> ran.add(1), () -> true);
        mailbox.postAlone(() -> ran.add(2), () -> true);

        caller.forEach(Runnable::run);

        assertThat(ran).isEmpty();
    }

    @Test
    void aLoopThatHasBecomeBusy_runsTheTaskItself() {
        AtomicBoolean idle = new AtomicBoolean(true);
        mailbox.postAlone(() -> ran.add(1), idle::get);
        idle.set(false);

        caller.remove().run();
        assertThat(ran).isEmpty();
        loop.remove().run();
        assertThat(ran).containsExactly(1);
    }
}
