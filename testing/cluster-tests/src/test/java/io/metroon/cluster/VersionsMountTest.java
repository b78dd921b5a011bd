package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.testing.Effort;
import io.metroon.testing.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What programs overwrite and remove in a mount comes back: by the command, through S3, and from a backup. */
@Tag("full")
@Tag("history")
class VersionsMountTest {
    private static final int FILES = Effort.of(300, 300, 10_000);
    /** For a program that visits each file, one after the other. */
    private static final int MINUTES_MAX = Mounts.MINUTES_MAX + FILES / 500;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void aTreeThatWasOverwrittenAndRemoved_whileALeaderDied_comesBackEqual() throws Exception {
        Program.requireMounts();
        Program.require("rclone");
        int port = Ports.freeBlock(3);
        try (TestCluster cluster = TestCluster.in(TestCluster.temporaryDirectory(), 3);
                Mounts mounts = new Mounts(cluster)) {
            cluster.up("--s3-port", "" + port);
            cluster.run("mkdir", "/kept");
            cluster.run("versions", "on", "/kept", "--lock", "1d");
            mounts.mount("/kept", "mounted");
            String history = "python3 " + Program.script("mount/history.py");
            String compare = "python3 " + Program.script("compare-trees.py") + " --ignore mtime ";
            mounts.sh(history + " make good " + FILES);
            mounts.user.ended(mounts.user.start(Map.of(), "cp", "-a", "good", "mounted/tree"), MINUTES_MAX);
            Instant good = Instant.now();

            Program.Started ruin =
                    mounts.user.start(Map.of(), "sh", "-ec", history + " ruin mounted/tree; rm -r mounted/tree");
            Awaitility.await()
                    .atMost(Duration.ofMinutes(MINUTES_MAX))
                    .until(() -> !ruin.process().isAlive() || ruin.said().contains("half"));
            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            mounts.user.ended(ruin, MINUTES_MAX);
            cluster.revive(leader);
            cluster.awaitReady();
            String backup = mounts.user.work().resolve("backup").toString();
            cluster.run("backup", backup);

            Report.line(
                    "%d files: %s",
                    FILES,
                    cluster.run("versions", "restore", "/kept", "--at", good.toString())
                            .out()
                            .strip());
            mounts.sh(compare + "good mounted/tree");
            mounts.user.ended(
                    S3Key.create(cluster, port)
                            .start(
                                    mounts.user,
                                    "rclone",
                                    "copy",
                                    "--s3-version-at",
                                    good.toString(),
                                    ":s3,provider=Other,env_auth,endpoint='http://127.0.0.1:" + port + "':kept/tree",
                                    "copied"),
                    MINUTES_MAX);
            mounts.sh(
                    "for tree in good copied; do (cd $tree && find . -type f -exec cksum {} + | sort) >$tree.sums; done; diff good.sums copied.sums");
            cluster.awaitEqualDigests();

            try (TestCluster other = TestCluster.in(TestCluster.temporaryDirectory(), 1)) {
                other.run("restore", backup, "--nodes", "1");
                other.up();
                Launcher.Result purge = Launcher.run(
                        "versions",
                        "purge",
                        "/kept",
                        "--before",
                        "0s",
                        "--bypass-governance",
                        "--data",
                        other.directory().toString());
                assertThat(purge.out()).contains("skipped since they are locked");
                other.run("versions", "restore", "/kept", "--at", good.toString());
                other.run(
                        "export",
                        "/kept/tree",
                        mounts.user.work().resolve("exported").toString());
                mounts.sh(compare + "good exported");
                assertThat(other.run("versions", "restore", "/kept/none", "--at", "0s")
                                .err())
                        .containsPattern("to repeat this restore, give --at \\d{4}-.*Z");
            }
        }
    }

    @Test
    void eachSaveOfAProgram_isOneVersion_andALargeDirectoryMovesByCopy() throws Exception {
        Program.requireMounts();
        try (TestCluster cluster = TestCluster.start(1);
                Mounts mounts = new Mounts(cluster)) {
            cluster.run("mkdir", "/kept");
            cluster.run("versions", "on", "/kept");
            mounts.mount("/", "mounted", "--delegate");
            mounts.sh("""
                mkdir mounted/kept/d && cd mounted/kept/d
                head -c 20000000 /dev/zero >f
                echo one >f
                printf T | dd of=f conv=notrunc status=none
                printf X | dd of=f conv=notrunc status=none
                sed -i s/X/XX/ f
                for n in 1 2 3; do echo $n >>f; done
                """);
            assertThat(cluster.run("versions", "/kept/d/f", "--json")
                            .out()
                            .lines()
                            .map(line -> line.replaceAll(".*\"size\":(\\d+).*", "$1")))
                    .containsExactly("11", "5", "4", "4", "4", "20000000");

            mounts.sh("mkdir large && cd large && seq 5001 | xargs touch");
            cluster.run("import", mounts.user.work().resolve("large").toString(), "/kept/large");
            assertThat(
                            mounts.sh(
                                    "python3 -c 'import os; os.rename(\"mounted/kept/large\", \"mounted/kept/moved\")' 2>&1 || true"))
                    .contains("Errno 18");
        }
    }

    @Test
    void theReadmesMount_getsItsFileBack(@TempDir Path temporary) throws Exception {
        Program.requireMounts();
        List<String> blocks = Document.section("README.md", "Start", "sh");
        try (ReadersHome home = new ReadersHome(temporary)) {
            try {
                Launcher.Result result = home.run(blocks.get(0) + blocks.get(1));
                assertThat(result.out())
                        .as(result.err())
                        .containsSubsequence("locked, even for root", "1 restored", "\ngood\n");
                assertThat(result.exit()).isZero();
            } finally {
                home.run("! mountpoint -q ~/m || deploy/metroon unmount ~/m");
            }
        }
    }
}
