package io.metroon.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.metroon.consensus.Ballot;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.disk.RealDisk;
import io.metroon.replica.log.MetaFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The directories of the nodes define the members of a cluster, not {@code cluster.json}. */
@Tag("full")
class LocalMembershipTest {
    @TempDir
    Path data;

    private ClusterDirectory directory;
    private ClusterFile cluster;
    private ClusterBootstrap founding;

    @BeforeEach
    void found() throws Exception {
        directory = ClusterDirectory.of(data);
        cluster = ClusterFile.plan(new UpRequest(3, null, null)).completed();
        founding = new ClusterBootstrap(cluster.addresses());
        for (ClusterFile.Node node : cluster.nodes()) {
            founding.format(node.id(), home(node.id()).root());
        }
    }

    private NodeDirectory home(int node) {
        return NodeDirectory.of(data, node);
    }

    private LocalMembership membership() throws IOException {
        return LocalMembership.of(directory, cluster);
    }

    /** What a node does when it enters an epoch. */
    private EpochConfig enter(int node, MembershipChange change) throws IOException {
        MetaFile file = MetaFile.load(new RealDisk(home(node).root()));
        EpochConfig next = change.applyTo(file.meta().current());
        file.write(file.meta().with(next, Ballot.firstOf(next)));
        return next;
    }

    private static List<Integer> numbers(List<ClusterFile.Node> nodes) {
        return nodes.stream().map(ClusterFile.Node::id).toList();
    }

    @Test
    void theNewestEpochOfAnyDirectory_definesTheMembers() throws Exception {
        enter(2, new MembershipChange.Remove(1));
        LocalMembership membership = membership();
        assertThat(membership.epoch().orElseThrow().epoch()).isEqualTo(2);
        assertThat(numbers(membership.members())).containsExactly(2, 3);
        assertThat(numbers(membership.nonMembers())).containsExactly(1);
        assertThatCode(membership::requireQuorum).doesNotThrowAnyException();
    }

    @Test
    void aMemberWithoutItsDirectory_lostItsData_andTheRemedyIsNamed() throws Exception {
        new ClusterDirectory(home(3).root()).delete();
        LocalMembership membership = membership();
        assertThat(numbers(membership.wiped())).containsExactly(3);
        assertThat(numbers(membership.members())).containsExactly(1, 2);
        assertThat(membership.loss(directory))
                .hasValueSatisfying(loss -> assertThat(loss)
                        .startsWith("node 3 lost all data")
                        .contains("metroon members replace 3 --data " + data));
    }

    @Test
    void anotherDirectoryInAMembersPlace_isNotAMember() throws Exception {
        EpochConfig known = founding.epoch();
        new ClusterDirectory(home(3).root()).delete();
        NodeStore.format(home(3), founding.cluster(), 3, known);
        assertThat(numbers(membership().nonMembers())).containsExactly(3);
    }

    @Test
    void aNodeThatWasReadmittedInANewerEpoch_isAMember() throws Exception {
        new ClusterDirectory(home(3).root()).delete();
        NodeStore fresh = NodeStore.format(home(3), founding.cluster(), 3, founding.epoch());
        Member again = new Member(
                3, fresh.meta().orElseThrow().identity().store(), Member.Role.JOINING, 0, "127.0.0.1:1", "127.0.0.1:2");
        enter(1, new MembershipChange.Replace(3, again));
        assertThat(numbers(membership().members())).containsExactly(1, 2, 3);
    }

    @Test
    void withoutAQuorumOfDirectories_nothingStarts_andTheLastResortIsNamed() throws Exception {
        new ClusterDirectory(home(2).root()).delete();
        new ClusterDirectory(home(3).root()).delete();
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> membership().requireQuorum())
                .withMessageContaining("nodes 2, 3 lost all data")
                .withMessageContaining("2 of 3 voters are needed")
                .withMessageContaining("metroon members recover-quorum");
    }

    @Test
    void aLostClusterFile_isRebuiltFromTheNodesDirectories() throws Exception {
        assertThat(directory.read())
                .hasValue(cluster.identified(founding.cluster().toString()));
    }

    @Test
    void aClusterFileThatAPowerCutHasEmptied_isRebuiltToo() throws Exception {
        Files.createFile(data.resolve(ClusterFile.NAME));

        assertThat(directory.read())
                .hasValue(cluster.identified(founding.cluster().toString()));
    }

    private void swap(int one, int other) throws IOException {
        Path aside = data.resolve("aside");
        Files.move(home(one).root(), aside);
        Files.move(home(other).root(), home(one).root());
        Files.move(aside, home(other).root());
    }

    @Test
    void swappedDirectories_areNamed_andNoAdviceDeletesThem() throws Exception {
        cluster.write(data);
        swap(2, 3);
        String swapped = "node-2 holds the data of node 3, and the directory node-3 holds the data of node 2";
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> new LocalCluster(directory, line -> {}).up(new UpRequest(null, null, null)))
                .withMessageContaining(swapped)
                .withMessageContaining("delete none");
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> new LocalQuorumRecovery(directory, leftOut -> {}).survivors())
                .withMessageContaining(swapped);
        assertThat(new ClusterCheck(directory).findings())
                .extracting(CheckResult::toString)
                .anyMatch(finding -> finding.contains("node-2 holds the data of node 3; rename it back"))
                .noneMatch(finding -> finding.contains("members remove"));
    }

    /** Replaces the directory by a copy, as cp, rsync or a restore of files does. */
    private void copyBack(int node) throws Exception {
        Path home = home(node).root();
        Path copy = data.resolve("copy");
        assertThat(new ProcessBuilder("cp", "-a", home.toString(), copy.toString())
                        .start()
                        .waitFor())
                .isZero();
        new ClusterDirectory(home).delete();
        Files.move(copy, home);
    }

    @Test
    void aMemberWithACopyOfItsDirectory_isNotStarted_untilItIsReplacedOrAcceptedAsMoved() throws Exception {
        cluster.write(data);
        for (ClusterFile.Node node : cluster.nodes()) {
            new DirectoryMark(home(node.id())).keep();
        }
        copyBack(2);
        assertThat(numbers(membership().copied())).containsExactly(2);
        assertThat(numbers(membership().members())).containsExactly(1, 3);
        assertThatCode(() -> membership().requireQuorum()).doesNotThrowAnyException();
        assertThat(membership().loss(directory).orElseThrow())
                .startsWith("node 2 has a copy of its directory")
                .contains("metroon members replace 2")
                .contains("metroon up --moved");
        copyBack(3);
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> membership().requireQuorum())
                .withMessageContaining("nodes 2, 3 have copies");
        new LocalCluster(directory, line -> {}).acceptMoved();
        assertThat(numbers(membership().members())).containsExactly(1, 2, 3);
    }

    @Test
    void up_refusesAnEngineOtherThanTheCurrentOne_whateverTheClusterWasCreatedWith() throws Exception {
        cluster.write(data);
        enter(1, new MembershipChange.SwitchEngine(EpochConfig.Engine.RAFT));
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> new LocalCluster(directory, line -> {}).up(new UpRequest(null, null, "paxos")))
                .withMessageContaining("--engine paxos was asked for")
                .withMessageContaining("has raft");
    }

    @Test
    void up_countsTheMembers_notTheNodesInTheFile() throws Exception {
        cluster.write(data);
        enter(1, new MembershipChange.Remove(3));
        assertThatExceptionOfType(LocalClusterException.class)
                .isThrownBy(() -> new LocalCluster(directory, line -> {}).up(new UpRequest(3, null, null)))
                .withMessageContaining("--nodes 3 was asked for")
                .withMessageContaining("has 2");
    }
}
