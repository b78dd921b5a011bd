package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** git, PostgreSQL and fio lose nothing through a failover, a pause of their mount and a full quota. See {@code mount/applications.sh}. */
@Tag("full")
class ApplicationsMountTest {
    /** Longer than a lease lasts. */
    private static final int PAUSE_SECONDS = 33;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatWasCommitted_isThere(boolean delegates) throws Exception {
        Program.requireMounts();
        Program.require("git", "fio", "pg_ctlcluster", "setpriv");
        try (TestCluster cluster = TestCluster.start(3);
                Mounts mounts = new Mounts(cluster)) {
            cluster.run("mkdir", "/work");
            Path mounted =
                    delegates ? mounts.mount("/work", "mounted", "--delegate") : mounts.mount("/work", "mounted");
            Path local = mounts.directory("local");
            mounts.user.ended(start(mounts, "prepare", mounted, local), Mounts.MINUTES_MAX);

            Program.Started work = start(mounts, "work", mounted, local);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(Mounts.MINUTES_MAX))
                    .until(() -> Files.exists(local.resolve("postgres.worked"))
                            || !work.process().isAlive());
            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            cluster.revive(leader);
            cluster.awaitReady();
            long pid = mounts.process("mounted").pid();
            mounts.sh("kill -STOP " + pid + "; sleep " + PAUSE_SECONDS + "; kill -CONT " + pid
                    + "; sleep 2; touch local/end");
            mounts.user.ended(work, Mounts.MINUTES_MAX);

            cluster.run("quota", "set", "/work", "--bytes", "1M");
            mounts.sh("while echo probe >>mounted/probe; do sleep 0.1; done");
            mounts.user.ended(start(mounts, "full", mounted, local), Mounts.MINUTES_MAX);
            cluster.run("quota", "set", "/work", "--bytes", "1G");

            assertThat(mounts.user.ended(start(mounts, "check", mounted, local), Mounts.MINUTES_MAX))
                    .containsPattern("(?m)^[1-9][0-9]+ transactions were committed");
            cluster.awaitEqualDigests();
        }
    }

    private static Program.Started start(Mounts mounts, String step, Path mounted, Path local) throws IOException {
        return mounts.user.start(
                Map.of("HOME", local.toString()),
                Program.script("mount/applications.sh"),
                step,
                mounted.toString(),
                local.toString());
    }
}
