package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** Runs {@code sdk/Writers.java} with the plugins and a delegating mount of an earlier release. */
final class ReleasedWriters {
    private static final int MINUTES_MAX = 4;

    private ReleasedWriters() {}

    /** Needs a mount with the name {@code plain}. */
    static Program.Started start(EarlierRelease earlier, TestCluster cluster, Mounts mounts, String name)
            throws Exception {
        String delegating = mounts.directory(name).toString();
        mounts.user.ended(
                earlier.run(mounts.user, "mount", "--delegate", "--data=" + cluster.directory(), "/", delegating),
                MINUTES_MAX);
        Path hadoop = Path.of(System.getProperty("metroon.reports", "target"), "hadoop")
                .toAbsolutePath();
        List<String> jars = List.of(earlier.home() + "/lib/*", earlier.home() + "/lib/hadoop/*", hadoop + "/*");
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

    static void awaitRounds(Program.Started writers) throws IOException {
        long goal = rounds(writers) + 2;
        Awaitility.await()
                .atMost(Duration.ofMinutes(MINUTES_MAX))
                .until(() -> rounds(writers) >= goal || !writers.process().isAlive());
        assertThat(writers.process().isAlive()).as(writers.said()).isTrue();
    }

    private static long rounds(Program.Started writers) throws IOException {
        return writers.said().lines().filter("round"::equals).count();
    }

    static void finish(Program.Started writers, Mounts mounts, String name) throws Exception {
        Files.createFile(mounts.user.work().resolve("end-" + name));
        assertThat(mounts.user.ended(writers, MINUTES_MAX)).contains("all is there");
    }
}
