package io.metroon.fuse.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jna.Memory;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import io.metroon.fuse.kernel.SystemCall.Intent;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "the calls are those of Linux")
class SystemCallTest {
    @ParameterizedTest
    @CsvSource({
        "4.20.17, false",
        "5.6.19-300.fc32, false",
        "5.7.0, true",
        "5.10.0-28-amd64, true",
        "6.1, true",
        "'', false"
    })
    void aCall_isReadOnlyOnAKernelWhereThatCannotHang(String release, boolean safe) {
        assertThat(SystemCall.isSafeToRead(release)).isEqualTo(safe);
    }

    /** A worker of io_uring has no stack. */
    @ParameterizedTest
    @CsvSource({"0x7ffd00001000, 8192", "0x0, 0"})
    void aWrite_hasALength_unlessItIsOnlyCopiedFromAnotherThread(String stack, long length) throws IOException {
        String line = (Platform.isIntel() ? "1" : "64") + " 0x1 0x401000 0x2000 0x0 0x0 0x0 " + stack + " 0x0\n";

        assertThat(WriteCalls.length(new Caller(0, 0, 1), line)).isEqualTo(length);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        # the call                   | number | flags    | stack          | intent
        open to read                 | 257 56 | 0x0      | 0x7ffd00001000 | READS
        open to create               | 257 56 | 0x41     | 0x7ffd00001000 | CREATES
        open of a lock file to read  | 257 56 | 0x40     | 0x7ffd00001000 | READS_OR_CREATES
        open with O_PATH             | 257 56 | 0x210000 | 0x7ffd00001000 | USES
        fstat                        | 5 80   | 0x0      | 0x7ffd00001000 | EXAMINES
        open of a 32-bit program     | 5 80   | 0x0      | 0xffd01000     | USES
        """)
    void aCall_hasAnIntent(String call, String numbers, String flags, String stack, Intent intent) {
        try (Memory path = new Memory(256)) {
            path.setString(0, "d/f");
            String address = "0x" + Long.toHexString(Pointer.nativeValue(path));
            String number = numbers.split(" ", -1)[Platform.isIntel() ? 0 : 1];
            List<String> words =
                    List.of(number, "0xffffff9c", address, flags, "0x0", "0x0", "0x0", stack, "0x401000\n");

            assertThat(new SystemCall((int) ProcessHandle.current().pid(), words).intent("f".getBytes(UTF_8)))
                    .isEqualTo(intent);
        }
    }
}
