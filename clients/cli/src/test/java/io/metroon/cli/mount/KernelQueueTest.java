package io.metroon.cli.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelQueueTest {
    @TempDir
    private Path directory;

    private KernelQueue withLength(int length) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), length + "\n");
        return new KernelQueue(Files.move(next, directory.resolve("waiting"), StandardCopyOption.ATOMIC_MOVE));
    }

    private static Thread awaiting(KernelQueue queue, Duration stallTimeout) {
        return Thread.ofPlatform().daemon().start(() -> queue.awaitEmpty(stallTimeout));
    }

    @Test
    void theWait_lastsUntilTheQueueIsEmpty() throws Exception {
        Thread waiter = awaiting(withLength(3), Duration.ofHours(1));
        assertThat(waiter.join(Duration.ofMillis(100))).isFalse();

        withLength(0);

        assertThat(waiter.join(Duration.ofMinutes(1))).isTrue();
    }

    @Test
    void aQueueThatStays_orThatCannotBeSeen_holdsNoUnmountUp() throws Exception {
        Thread stuck = awaiting(withLength(1), Duration.ofMillis(20));
        Thread unseen = awaiting(new KernelQueue(directory.resolve("absent")), Duration.ofHours(1));

        assertThat(stuck.join(Duration.ofMinutes(1))).isTrue();
        assertThat(unseen.join(Duration.ofMinutes(1))).isTrue();
    }
}
