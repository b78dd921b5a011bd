package io.metroon.cli.transfer;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ExportTargetTest {
    /** Like some shares, {@code /proc} answers with EINVAL. */
    @Test
    void aDirectoryThatCantBeForced_isNoFailure() {
        assertThatCode(() -> ExportTarget.forceDirectory(Path.of("/proc"))).doesNotThrowAnyException();
    }
}
