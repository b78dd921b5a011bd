package io.metroon.cluster;

import io.metroon.testing.Effort;
import io.metroon.testing.Ports;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** S3's clients, unmodified, on one cluster. Each request goes to another node. */
@Tag("full")
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class S3ClientsTest {
    private static final Duration WAIT = Duration.ofMinutes(Mounts.MINUTES_MAX);

    private final int port = Ports.freeBlock(3);

    @AutoClose
    private final TestCluster cluster = TestCluster.in(TestCluster.temporaryDirectory(), 3);

    @AutoClose
    private final RoundRobin balancer = new RoundRobin(List.of(port, port + 1, port + 2));

    private S3Key key;

    @BeforeAll
    void start() throws IOException {
        Program.require("aws", "tofu", "rclone", "restic");
        cluster.up("--s3-port", "" + port);
        cluster.run("mkdir", "/clients", "/doors");
        key = S3Key.create(cluster, balancer.port());
    }

    private void killLeader() {
        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        cluster.revive(leader);
        cluster.awaitReady();
    }

    @Test
    void fiveClients_findWhatTheyStored_throughAKillOfTheLeader() throws Exception {
        try (Program user = new Program("s3")) {
            List<Program.Started> clients = new ArrayList<>();
            for (String client : List.of("aws", "rclone", "restic", "pyarrow", "tofu")) {
                clients.add(key.start(
                        user,
                        "sh",
                        "-ec",
                        "n=1; until [ -e \"$2\" ]; do \"$0\" $1 $n; n=$((n + 1)); done",
                        Program.script("s3/clients.sh"),
                        client,
                        user.work().resolve("end").toString()));
            }
            for (String begun : List.of("aws", "rclone", "restic", "pyarrow", "tofu")) {
                Awaitility.await()
                        .atMost(WAIT)
                        .until(() -> !clients.stream()
                                        .allMatch(client -> client.process().isAlive())
                                || cluster.http()
                                                .send("GET", cluster.url(1) + "/v1/fs/clients/" + begun)
                                                .status()
                                        == 200);
            }
            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            Files.createFile(user.work().resolve("end"));
            try {
                for (Program.Started client : clients) {
                    user.ended(client, Mounts.MINUTES_MAX);
                }
            } finally {
                cluster.revive(leader);
                cluster.awaitReady();
            }
        }
    }

    @Test
    void eachRaceOfSixteenWriters_hasOneWinner_whileLeadersAreKilled() throws Exception {
        try (Program user = new Program("s3")) {
            Program.Started race = key.start(
                    user, "python3", Program.script("s3/race.py"), user.work().toString());
            for (int kills = Effort.of(2, 10); kills > 0; kills--) {
                Awaitility.await()
                        .atMost(WAIT)
                        .until(() -> Files.deleteIfExists(user.work().resolve("raced"))
                                || !race.process().isAlive());
                killLeader();
            }
            Files.createFile(user.work().resolve("end"));
            Report.line("races: %s", user.ended(race, Mounts.MINUTES_MAX).strip());
            cluster.awaitEqualDigests();
        }
    }

    @Test
    void s3AMountAndRest_showOneTree() throws Exception {
        Program.requireMounts();
        try (Mounts mounts = new Mounts(cluster)) {
            mounts.user.ended(
                    key.start(
                            mounts.user,
                            "python3",
                            Program.script("s3/doors.py"),
                            mounts.mount("/doors", "mounted").toString(),
                            cluster.url(2) + "/v1/content/doors",
                            "" + Seeds.one("s3"),
                            "" + Effort.of(90, 1000),
                            Launcher.home() + "/bin/metroon"),
                    Mounts.MINUTES_MAX);
        }
    }

    @Test
    @Tag("clients")
    void aKey_worksInAClusterThatIsRestoredWithTheOldSecret() throws Exception {
        int restoredPort = Ports.freeBlock(1);
        try (Program user = new Program("s3");
                TestCluster restored = TestCluster.in(TestCluster.temporaryDirectory(), 1)) {
            user.ended(
                    key.start(
                            user,
                            "sh",
                            "-ec",
                            "\"$0\" backup --without-content file; \"$0\" restore file --without-content --nodes 1 --data \"$1\" --secret \"$2/secret\"",
                            Launcher.home() + "/bin/metroon",
                            restored.directory().toString(),
                            cluster.nodeDirectory(1).toString()),
                    Mounts.MINUTES_MAX);
            restored.up("--s3-port", "" + restoredPort);
            user.ended(
                    new S3Key(restored, restoredPort, key.id(), key.secret())
                            .start(user, "aws", "s3api", "head-bucket", "--bucket", "doors"),
                    Mounts.MINUTES_MAX);
        }
    }
}
