package io.metroon.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Mailbox mailbox = new Mailbox(loop::add, this::turn);
    private final List<Integer> ran = new ArrayList<>();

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
}
