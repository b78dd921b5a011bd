package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mount and both plugins of a release work without an error while its nodes are replaced by this one's, and afterwards. */
@Tag("full")
@Tag("upgrades")
class ReleasedClientsTest {
    private static final EarlierRelease EARLIER = EarlierRelease.LEVEL_11;
    private static final int MINUTES_MAX = 4;

    @Test
    void mountsAndPlugins_keepTheirOpenFilesAndLocks_throughARollingUpgrade() throws Exception {
        Program.requireMounts();
        try (TestCluster cluster = TestCluster.in(TestCluster.temporaryDirectory(), 3);
                Mounts mounts = new Mounts(cluster)) {
            Program user = mounts.user;
            String data = "--data=" + cluster.directory();
            String[] up = {"up", data, "--http-port=" + cluster.port()};
            user.ended(EARLIER.run(user, up), MINUTES_MAX);
            user.ended(
                    EARLIER.run(
                            user, "mount", data, "/", mounts.directory("plain").toString()),
                    MINUTES_MAX);
            mounts.mount("/", "current");
            String nameless = """
python3 -c 'import os; os.open("current", os.O_TMPFILE | os.O_RDWR)' 2>&1 || true""";
            assertThat(mounts.sh(nameless)).contains("not supported");
            mounts.mount("/", "eager", "--delegate");
            assertThat(delegatesNewDirectory(cluster, mounts)).isFalse();
            Program.Started writers = ReleasedWriters.start(EARLIER, cluster, mounts, "during");
            for (int node : cluster.nodes()) {
                ReleasedWriters.awaitRounds(writers);
                cluster.stop(node);
                cluster.up();
            }
            ReleasedWriters.awaitRounds(writers);
            ReleasedWriters.finish(writers, mounts, "during");

            // This release's mounts have run since the earlier level, and take up the new one.
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> mounts.sh(nameless).isEmpty() && delegatesNewDirectory(cluster, mounts));

            // The released node can't return, so the next clients meet the new feature level from their first request
            // on.
            cluster.stop(1);
            assertThat(EARLIER.run(user, up).said()).containsPattern("feature level|format [0-9]");
            cluster.up();
            writers = ReleasedWriters.start(EARLIER, cluster, mounts, "after");
            ReleasedWriters.awaitRounds(writers);
            ReleasedWriters.finish(writers, mounts, "after");
            assertThat(mounts.logs()).isEmpty();
            cluster.awaitEqualDigests();
        }
    }

    /** Works in a new directory through the mount with {@code --delegate}. Another mount must see that work either way. */
    private static boolean delegatesNewDirectory(TestCluster cluster, Mounts mounts) throws Exception {
        return mounts.sh("""
                        new=$(mktemp -d -p eager)
                        for line in $(seq 20); do echo "$line" >>"$new/lines"; done
                        ln "$new/lines" "$new/link"
                        curl -fsS 127.0.0.1:%s/v1/leases
                        seq 20 | cmp - "current/${new#eager/}/link"
                        """.formatted(cluster.port())).contains("\"delegation\"");
    }
}
