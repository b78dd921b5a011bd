package io.metroon.fuse.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class SystemCallFilesTest {
    @Test
    void aFileThatStaysOpen_showsEachNewCall_andNoneAfterTheEnd() throws Exception {
        SystemCallFiles files = new SystemCallFiles();
        Process program = new ProcessBuilder("sh", "-c", "read line; exec head -c 9999999 /dev/zero").start();
        int pid = (int) program.pid();
        try {
            assumeTrue(mayTrace(pid), "needs the right to trace a child");
            // The first argument of read(2) and write(2) is the descriptor.
            await().atMost(Duration.ofMinutes(1)).until(() -> files.read(pid).matches("(?s)\\d+ 0x0 .*"));
            program.getOutputStream().close();
            await().atMost(Duration.ofMinutes(1)).until(() -> files.read(pid).matches("(?s)\\d+ 0x1 .*"));
        } finally {
            program.destroyForcibly().waitFor();
        }
        assertThat(files.read(pid)).isEmpty();
    }

    /** Without the class under test, whose failure must not skip the test. */
    private static boolean mayTrace(int pid) {
        try {
            return !Files.readAllLines(Path.of("/proc/" + pid + "/syscall")).isEmpty();
        } catch (IOException hidden) {
            return false;
        }
    }
}
