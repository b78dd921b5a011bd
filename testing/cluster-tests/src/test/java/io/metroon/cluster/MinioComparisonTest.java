package io.metroon.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.metroon.testing.Effort;
import io.metroon.testing.Ports;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The same requests go to a real MinIO and to Metroon. They may differ only where {@code docs/s3.md} says so. */
@Tag("full")
@Tag("minio")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MinioComparisonTest {
    private static final int MINUTES_MAX = 15;
    private static final String PROGRAMS = Program.script("../../target/minio/bin");

    private final int port = Ports.freeBlock(2);
    private final int minioPort = port + 1;

    @AutoClose
    private final TestCluster cluster = TestCluster.in(TestCluster.temporaryDirectory(), 1);

    /** Ends MinIO too, whose command line has its directory. */
    @AutoClose
    private final Program user = new Program("minio");

    private S3Key key;

    @BeforeAll
    void start() throws Exception {
        assumeTrue(Files.isExecutable(Path.of(PROGRAMS, "minio")), "minio is not installed");
        cluster.up("--s3-port", "" + port);
        // An ordinary user, so that modes and ACLs count.
        cluster.run("user", "add", "root", "--timeout", "60");
        cluster.run("user", "add", "app", "--no-password");
        cluster.run("chown", "app", "/");
        key = S3Key.create(cluster, port, "--for", "app");
        begin(
                "MINIO_ROOT_USER=minio MINIO_ROOT_PASSWORD=minio-secret MINIO_CI_CD=on MINIO_BROWSER=off MINIO_UPDATE=off "
                        + "exec minio server --quiet --address 127.0.0.1:" + minioPort + " \"$HOME/minio\"");
        run("until mc ready old && mc ls old; do sleep 1; done");
    }

    private Program.Started begin(String commands) throws IOException {
        return key.start(
                user,
                "MC_HOST_old=http://minio:minio-secret@127.0.0.1:" + minioPort,
                "MC_HOST_new=http://" + key.id() + ':' + key.secret() + "@127.0.0.1:" + port,
                "PATH=" + PROGRAMS + ':' + System.getenv("PATH"),
                "SCRIPTS=" + Program.script("s3"),
                "sh",
                "-ec",
                commands);
    }

    private String run(String commands) throws Exception {
        return user.ended(begin(commands), MINUTES_MAX).strip();
    }

    @Test
    void randomRequests_getTheSameAnswers() throws Exception {
        Report.line(
                "%s",
                run("python3 \"$SCRIPTS/minio_requests.py\" " + Seeds.one("s3") + ' ' + Effort.of(1_000, 3_000)
                        + " \"$SCRIPTS/../../../docs/s3.md\""));
    }

    @Test
    void miniosOwnClients_getTheSameResults() throws Exception {
        run("python3 \"$SCRIPTS/minio_clients.py\"");
    }
}
