package io.metroon.cluster;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Runs the commands of {@code docs/operations/install.md}. */
@Tag("full")
@Tag("systemd")
@Isolated
@Timeout(value = Engine.MINUTES_MAX, unit = TimeUnit.MINUTES)
class SystemdTest {
    @BeforeEach
    void requireEngine() {
        Engine.require();
    }

    @Test
    void everyRecipe_works_andLosesNothingAcknowledged() throws Exception {
        EarlierRelease last = EarlierRelease.LEVEL_13;
        Engine.play(
                "debian",
                Map.of(
                        "DEB",
                        Servers.currentPackage().toString(),
                        "OLD_DEB",
                        Servers.packageOf(last.checkout(), last.home().toString())
                                .toString()),
                "installation first_commands disks ordinary_week fourth_server disasters");
    }
}
