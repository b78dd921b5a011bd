package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spark and Iceberg from Maven Central, with nothing but the plugin's jar added, while the leader is killed. */
@Tag("programs")
class ProgramsTest {
    private static final File BUILT = new File("../hadoop-programs/target");

    @Test
    void spark_writesAndReadsPartitionedParquet(@TempDir File temporary) throws Exception {
        assertThat(run("SparkRound", temporary)).contains("read [400000,400000,10]");
    }

    @Test
    void iceberg_losesNoCommitOfEightWriters(@TempDir File temporary) throws Exception {
        assertThat(run("IcebergRound", temporary)).contains("120 commits, 120 files");
    }

    private static String run(String program, File directory) throws Exception {
        List<String> classPath = List.of(
                new File(BUILT, "classes").getAbsolutePath(),
                Files.readString(new File(BUILT, "classpath.txt").toPath()).strip(),
                Cluster.plugin().toString());
        try (Cluster cluster = Cluster.start(3)) {
            ProcessBuilder command = Program.java(
                    classPath,
                    "io.metroon.programs." + program,
                    List.of(cluster.uri() + "/table"),
                    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                    "--add-opens=java.base/java.nio=ALL-UNNAMED");
            command.environment().put("SPARK_LOCAL_IP", "127.0.0.1");
            Program.Result result = cluster.killingTheLeaderAfter(60, () -> Program.run(command.directory(directory)));
            assertThat(result.exit()).as(result.output()).isZero();
            return result.output();
        }
    }
}
