package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MachineCheckTest {
    @Test
    void aFileSystemThatCopiesOnWrite_getsAWarning() {
        assertThat(MachineCheck.fileSystem("xfs").level()).isEqualTo(CheckResult.Level.GOOD);
        assertThat(MachineCheck.fileSystem("btrfs").level()).isEqualTo(CheckResult.Level.WARNING);
        assertThat(MachineCheck.fileSystem("btrfs").detail()).contains("ext4 and XFS are supported");
    }
}
