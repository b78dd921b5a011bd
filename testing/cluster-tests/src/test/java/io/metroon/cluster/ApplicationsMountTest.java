package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.Effort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** git, PostgreSQL and fio lose nothing through a failover, a pause or crash of their mount and a full quota. See {@code mount/applications.sh}. */
@Tag("full")
@Tag("mount-programs")
@Order(1)
class ApplicationsMountTest {
    /** Longer than a lease lasts. */
    private static final int PAUSE_SECONDS = 33;

    /** The two mounts share the cluster and its troubles. */
    @Test
    void whatWasCommitted_isThere() throws Exception {
        Program.requireMounts();
        Program.require("git", "fio", "pg_ctlcluster", "setpriv");
        try (TestCluster cluster = TestCluster.start(3);
                Mounts mounts = new Mounts(cluster)) {
            cluster.run("mkdir", "-p", "/work/plain", "/work/delegating");
            Map<Path, Path> locals = Map.of(
                    mounts.mount("/work/plain", "plain"),
                    mounts.directory("local-plain"),
                    mounts.mount("/work/delegating", "delegating", "--delegate"),
                    mounts.directory("local-delegating"));
            ended(mounts, start(mounts, "prepare", locals));

            List<Program.Started> work = start(mounts, "work", locals);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(Mounts.MINUTES_MAX))
                    .until(() -> locals.values().stream()
                                    .allMatch(local -> Files.exists(local.resolve("postgres.worked")))
                            || work.stream().anyMatch(one -> !one.process().isAlive()));
            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            cluster.revive(leader);
            cluster.awaitReady();
            String pids = mounts.process("plain").pid() + " "
                    + mounts.process("delegating").pid();
            mounts.sh("kill -STOP " + pids + "; sleep " + PAUSE_SECONDS + "; kill -CONT " + pids
                    + "; sleep 2; touch local-plain/end local-delegating/end");
            ended(mounts, work);

            cluster.run("quota", "set", "/work", "--bytes", "1M");
            mounts.sh("for m in plain delegating; do while echo probe >>$m/probe; do sleep 0.1; done; done");
            ended(mounts, start(mounts, "full", locals));
            cluster.run("quota", "set", "/work", "--bytes", "1G");

            assertThat(ended(mounts, start(mounts, "check", locals)))
                    .allSatisfy(
                            said -> assertThat(said).containsPattern("(?m)^[1-9][0-9]+ transactions were committed"));
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void killsOfTheMountsProcess_loseNoCommittedRow_andLetNoSecondServerIn() throws Exception {
        Program.requireMounts();
        Program.require("flock", "pg_ctlcluster", "setpriv");
        Assumptions.assumeTrue(Program.mountsOutliveCrashes(), "needs Linux 6.9");
        try (TestCluster cluster = TestCluster.start(1);
                Mounts mounts = new Mounts(cluster)) {
            Path local = mounts.directory("local");
            Path mounted = mounts.mount("/", "m");
            Program.Started server = mounts.user.start(
                    Map.of("HOME", mounts.user.work().toString()),
                    Program.script("mount/applications.sh"),
                    "kills",
                    mounted.toString(),
                    local.toString(),
                    mounts.mount("/", "other").toString(),
                    "" + Effort.of(2, 20));

            String said = mounts.user.ended(server, Mounts.MINUTES_MAX);
            assertThat(said).containsPattern("(?m)^[1-9][0-9]+ rows were committed, and 0 are missing");
            Report.line("mount, PostgreSQL through kills: %s", said.strip().replace('\n', ' '));
        }
    }

    private static List<String> ended(Mounts mounts, List<Program.Started> programs) throws Exception {
        List<String> said = new ArrayList<>();
        for (Program.Started program : programs) {
            said.add(mounts.user.ended(program, Mounts.MINUTES_MAX));
        }
        return said;
    }

    /** Starts a step on each mount, which is given with its local directory. */
    private static List<Program.Started> start(Mounts mounts, String step, Map<Path, Path> locals) throws IOException {
        List<Program.Started> all = new ArrayList<>();
        for (Map.Entry<Path, Path> one : locals.entrySet()) {
            all.add(start(mounts, step, one.getKey(), one.getValue()));
        }
        return all;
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
