package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mount and both plugins of a release work without an error while its nodes are replaced by this one's, and afterwards. */
@Tag("full")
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
            Program.Started writers = startWriters(cluster, mounts, "during");
            for (int node : cluster.nodes()) {
                awaitRounds(writers);
                cluster.stop(node);
                cluster.up();
            }
            awaitRounds(writers);
            finish(writers, mounts, "during");

            // The released node can't return, so the next clients meet the new feature level from their first request
            // on.
            cluster.stop(1);
            assertThat(EARLIER.run(user, up).said()).containsPattern("feature level|format [0-9]");
            cluster.up();
            writers = startWriters(cluster, mounts, "after");
            awaitRounds(writers);
            finish(writers, mounts, "after");
            assertThat(mounts.logs()).isEmpty();
            cluster.awaitEqualDigests();
        }
    }

    private static Program.Started startWriters(TestCluster cluster, Mounts mounts, String name) throws Exception {
        String delegating = mounts.directory(name).toString();
        mounts.user.ended(
                EARLIER.run(mounts.user, "mount", "--delegate", "--data=" + cluster.directory(), "/", delegating),
                MINUTES_MAX);
        Path hadoop = Path.of(System.getProperty("metroon.reports", "target"), "hadoop")
                .toAbsolutePath();
        List<String> jars = List.of(EARLIER.home() + "/lib/*", EARLIER.home() + "/lib/hadoop/*", hadoop + "/*");
        return mounts.user.start(
                Map.of(),
                "java",
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.configurationFile=io/metroon/node/logback-command.xml",
                "-cp",
                String.join(":", jars),
                Program.script("sdk/Writers.java"),
                name,
                String.join(",", cluster.urls()).replace("http://", ""),
                "plain",
                delegating);
    }

    private static void awaitRounds(Program.Started writers) throws IOException {
        long goal = rounds(writers) + 3;
        Awaitility.await()
                .atMost(Duration.ofMinutes(MINUTES_MAX))
                .until(() -> rounds(writers) >= goal || !writers.process().isAlive());
        assertThat(writers.process().isAlive()).as(writers.said()).isTrue();
    }

    private static long rounds(Program.Started writers) throws IOException {
        return writers.said().lines().filter("round"::equals).count();
    }

    private static void finish(Program.Started writers, Mounts mounts, String name) throws Exception {
        Files.createFile(mounts.user.work().resolve("end-" + name));
        assertThat(mounts.user.ended(writers, MINUTES_MAX)).contains("all is there");
    }
}
