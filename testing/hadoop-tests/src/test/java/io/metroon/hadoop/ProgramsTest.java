package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Spark and Iceberg from Maven Central, with nothing but the plugin's jar added, while the leader is killed. */
@Tag("full")
@ExtendWith(Servers.Shared.class)
class ProgramsTest {
    private static final File BUILT = new File("../hadoop-programs/target");

    @Test
    @Tag("hadoop-programs")
    void spark3_runsTheExampleOfThePage_andWritesAndReadsPartitionedParquet(@TempDir File temporary, Servers servers)
            throws Exception {
        sparkRound(temporary, servers);
    }

    @Test
    @Tag("spark4")
    void spark4_runsTheExampleOfThePage_andWritesAndReadsPartitionedParquet(@TempDir File temporary, Servers servers)
            throws Exception {
        assertThat(Files.readString(new File(BUILT, "classpath.txt").toPath())).contains("spark-core_2.13-4.");
        sparkRound(temporary, servers);
    }

    private static void sparkRound(File temporary, Servers servers) throws Exception {
        Cluster cluster = servers.plain();
        String example = Files.readString(new File("../../docs/hadoop.md").toPath())
                .replaceFirst("(?s).*spark-sql <<'EOF'(.*?)EOF.*", "$1")
                .replace("a:8420", cluster.addresses().get(0));

        assertThat(run(cluster, "SparkRound", temporary, cluster.uri() + "/spark", example))
                .contains("example [1000]", "read [400000,400000,10]");
    }

    @Test
    @Tag("spark4")
    void iceberg_losesNoCommitOfEightWriters(@TempDir File temporary, Servers servers) throws Exception {
        assertThat(run(
                        servers.plain(),
                        "IcebergRound",
                        temporary,
                        servers.plain().uri() + "/iceberg"))
                .contains("120 commits, 120 files");
    }

    private static String run(Cluster cluster, String program, File directory, String... arguments) throws Exception {
        List<String> classPath = List.of(
                new File(BUILT, "classes").getAbsolutePath(),
                Files.readString(new File(BUILT, "classpath.txt").toPath()).strip(),
                Cluster.plugin().toString());

        ProcessBuilder command = Program.java(
                classPath,
                "io.metroon.programs." + program,
                List.of(arguments),
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED");
        if (classPath.get(1).contains("spark-core_2.12-3.")) {
            Program.onJava17(command);
        }
        command.environment().put("SPARK_LOCAL_IP", "127.0.0.1");
        Program.Result result = cluster.killingTheLeaderAfter(60, () -> Program.run(command.directory(directory)));
        assertThat(result.exit()).as(result.output()).isZero();
        return result.output();
    }
}
