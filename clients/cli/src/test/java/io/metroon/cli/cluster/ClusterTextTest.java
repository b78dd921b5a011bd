package io.metroon.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Cluster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ClusterTextTest {
    private static Cluster.Node node(String id, String role, String member) {
        Cluster.Membership membership = new Cluster.Membership(member, 0, "s");
        return new Cluster.Node(id, "h:1", "h:2", role, membership, false, -1, -1, -1, "", List.of(), Optional.empty());
    }

    @Test
    void theArchive_isShownWithItsGaps_andANodeWithoutItIsNamed() {
        Cluster.Archive archive = new Cluster.Archive(
                List.of(
                        new Cluster.Archive.Range(1, 4, Instant.EPOCH, Instant.EPOCH),
                        new Cluster.Archive.Range(7, 9, Instant.EPOCH, Instant.EPOCH)),
                1);
        Cluster.Membership voter = new Cluster.Membership("voter", 0, "");
        List<Cluster.Node> nodes = List.of(
                new Cluster.Node("1", "", "", "leader", voter, true, 9, 0, 0, "", List.of(), Optional.of(archive)),
                new Cluster.Node("2", "", "", "follower", voter, true, 9, 0, 0, "", List.of(), Optional.empty()));

        List<String> lines = ClusterText.lines(new Cluster(
                "c", 1, "raft", 9, Optional.of("1"), new Cluster.Quorums(2, 2), nodes, Cluster.Retained.NONE));

        assertThat(String.join("\n", lines))
                .containsSubsequence(
                        "  revisions 1 to 4", "after a gap, revisions 7 to 9", "node 2 has no archive.location");
    }

    @Test
    void clusterWithoutLeader_namesTheNodesToStart() {
        List<Cluster.Node> nodes = List.of(
                node("1", "candidate", "voter"),
                node("2", "unreachable", "voter"),
                node("3", "unreachable", "voter"),
                node("4", "unreachable", "learner"));
        Cluster cluster = new Cluster(
                "c", 1, "paxos", 7, Optional.empty(), new Cluster.Quorums(2, 2), nodes, Cluster.Retained.NONE);
        assertThat(ClusterText.lines(cluster))
                .endsWith("No leader: 1 of 3 voters answer, 2 are needed; start node 2, 3");
    }

    private static Cluster atLevel12(boolean held, Cluster.@Nullable Release... releases) {
        List<Cluster.Node> nodes = new ArrayList<>();
        Cluster.Membership voter = new Cluster.Membership("voter", 0, "");
        for (Cluster.Release release : releases) {
            nodes.add(new Cluster.Node(
                    "" + (nodes.size() + 1),
                    "",
                    "",
                    "",
                    voter,
                    true,
                    9,
                    0,
                    0,
                    "",
                    List.of(),
                    Optional.empty(),
                    Optional.ofNullable(release),
                    Cluster.Lacking.UNKNOWN));
        }
        return new Cluster(
                "c",
                1,
                "raft",
                9,
                Optional.of("1"),
                new Cluster.Quorums(2, 2),
                nodes,
                Cluster.Retained.NONE,
                12,
                held,
                -1);
    }

    @Test
    void anUpgrade_showsEachVersion_andWhatKeepsTheLevelFromRising() {
        Cluster.Release next = new Cluster.Release("0.2.0", "0123abcd", 13);
        Cluster mixed = atLevel12(false, next, new Cluster.Release("0.1.0", "", 0), null);

        assertThat(String.join("\n", ClusterText.lines(mixed)))
                .containsSubsequence(" 0.2.0+0123abcd\n", " 0.1.0\n", " ?\n", "Feature level 12, rises to 13");
        assertThat(UpgradeVerb.obstacles(mixed)).containsExactly("node 2 has version 0.1.0", "node 3 is unreachable");
        assertThat(ClusterText.lines(atLevel12(true, next)))
                .endsWith("Feature level 12, held until \"metroon upgrade finalize\"");
        assertThat(UpgradeVerb.obstacles(atLevel12(true, next, next))).isEmpty();
    }

    @Test
    void aNodeThatRefills_isShownWithWhatIsLeftAndItsRate() {
        Cluster.Node refilling = new Cluster.Node(
                "3",
                "",
                "",
                "",
                new Cluster.Membership("voter", 0, ""),
                true,
                9,
                0,
                0,
                "",
                List.of(),
                Optional.empty(),
                Optional.empty(),
                new Cluster.Lacking(5_000, 20L << 30, 50 << 20));
        Cluster cluster = new Cluster(
                "c",
                1,
                "raft",
                9,
                Optional.of("1"),
                new Cluster.Quorums(2, 2),
                List.of(refilling),
                Cluster.Retained.NONE,
                13,
                false,
                0);

        assertThat(ClusterText.lines(cluster))
                .contains("Disks that may be lost now: 0. Node 3 has 20 GiB left to copy, at 50 MiB/s");
    }
}
