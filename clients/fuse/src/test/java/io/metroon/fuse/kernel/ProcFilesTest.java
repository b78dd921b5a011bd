package io.metroon.fuse.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class ProcFilesTest {
    @Test
    void aFileThatStaysOpen_showsEachNewCall_andNoneAfterTheEnd() throws Exception {
        ProcFiles calls = new ProcFiles("syscall");
        Process program = new ProcessBuilder("sh", "-c", "read line; exec head -c 9999999 /dev/zero").start();
        int pid = (int) program.pid();
        try {
            assumeTrue(mayTrace(pid), "needs the right to trace a child");
            // The first argument of read(2) and write(2) is the descriptor.
            await().atMost(Duration.ofMinutes(1)).until(() -> call(calls, pid).matches("(?s)\\d+ 0x0 .*"));
            program.getOutputStream().close();
            await().atMost(Duration.ofMinutes(1)).until(() -> call(calls, pid).matches("(?s)\\d+ 0x1 .*"));
        } finally {
            program.destroyForcibly().waitFor();
        }
        assertThat(call(calls, pid)).isEmpty();
    }

    @Test
    void memoryThatStaysOpen_isThatOfTheNewProgram_afterAnExec() throws Exception {
        ProcFiles memory = new ProcFiles("mem");
        Process program = new ProcessBuilder("sh", "-c", "read line; exec cat").start();
        int pid = (int) program.pid();
        try {
            assumeTrue(mayTrace(pid), "needs the right to trace a child");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> command(memory, pid).equals("sh\0-"));
            program.getOutputStream().write('\n');
            program.getOutputStream().flush();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> command(memory, pid).equals("cat\0"));
        } finally {
            program.destroyForcibly().waitFor();
        }
    }

    private static String call(ProcFiles calls, int pid) {
        return text(calls, pid, 0, 256);
    }

    /** The first bytes of its arguments, whose address is the 48th field of its status. */
    private static String command(ProcFiles memory, int pid) throws IOException {
        String address = Files.readString(Path.of("/proc/" + pid + "/stat")).split(" ", -1)[47];
        return text(memory, pid, Long.parseLong(address), 4);
    }

    private static String text(ProcFiles files, int pid, long offset, int length) {
        byte[] bytes = new byte[length];
        return new String(bytes, 0, files.read(pid, offset, bytes), StandardCharsets.ISO_8859_1);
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
