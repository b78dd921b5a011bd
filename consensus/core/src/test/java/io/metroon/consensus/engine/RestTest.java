package io.metroon.consensus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.CommonMessage;
import io.metroon.consensus.ConsensusSettings;
import io.metroon.consensus.CoreView.Role;
import io.metroon.consensus.Input;
import io.metroon.consensus.ReadSettings;
import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.paxos.ScriptedCluster;
import io.metroon.consensus.paxos.ScriptedCluster.Node;
import io.metroon.consensus.paxos.ScriptedCluster.Wire;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster that rests, with the settings of production. Each test begins right after a heartbeat. */
@ParameterizedClass
@EnumSource(EpochConfig.Engine.class)
class RestTest {
    private static final int SECOND = 100;
    private static final int TIMEOUT = ConsensusSettings.DEFAULT.electionTimeoutTicks();

    private final EpochConfig.Engine engine;
    private final ScriptedCluster cluster;
    private final Node leader;
    private final Node follower;
    private final Node other;

    RestTest(EpochConfig.Engine engine) {
        this.engine = engine;
        cluster = new ScriptedCluster(3, 0, engine, ConsensusSettings.DEFAULT);
        leader = cluster.awaitLeader(1, 2, 3);
        follower = cluster.node(leader.id % 3 + 1);
        other = cluster.node(follower.id % 3 + 1);
        ticksUntil(this::allRest);
    }

    private boolean allRest() {
        return cluster.nodes.values().stream().allMatch(node -> node.view().rests());
    }

    private boolean anotherLeads() {
        return follower.view().canServe() || other.view().canServe();
    }

    private int ticksUntil(BooleanSupplier condition) {
        int ticks = 0;
        for (; !condition.getAsBoolean(); ticks++) {
            assertThat(ticks).isLessThan(10 * SECOND);
            cluster.ticks(1);
        }
        return ticks;
    }

    @Test
    void aLeaderAtRest_sendsOneHeartbeatASecond_andStaysLeader() {
        assertThat(cluster.heartbeatsIn(leader, 20 * SECOND)).isEqualTo(20);
        assertThat(allRest()).isTrue();
        assertThat(cluster.nodes.values()).allMatch(node -> node.view().leader() == leader.id);
    }

    @Test
    void everyKindOfRequest_atAnyNode_wakesAll_untilTheyRestAgain() {
        List<Input> requests = List.of(
                new Input.Propose(1, new byte[1]),
                new Input.Read(2),
                new Input.QuorumRead(3),
                new Input.AdminAsked(4, new Admin.Transfer(leader.id)));
        for (Node node : cluster.nodes.values()) {
            for (Input request : requests) {
                cluster.ticks(SECOND - 1);
                node.step(request);
                cluster.ticks(2);

                assertThat(cluster.nodes.values()).noneMatch(each -> each.view().rests());
                assertThat(ticksUntil(this::allRest)).isBetween(2 * SECOND - 2, 3 * SECOND);
                assertThat(leader.view().role()).isEqualTo(Role.LEADING);
            }
        }
    }

    @Test
    void aRequest_waitsForASilentLeaderNoLongerThanInABusyCluster() {
        cluster.cut(leader.id);
        follower.propose("a");

        assertThat(ticksUntil(this::anotherLeads)).isBetween(TIMEOUT, 2 * TIMEOUT);
    }

    @Test
    void aRequestThatCrossesTheLastHeartbeat_waitsNoLonger() {
        ticksUntil(() -> leader.view().quietTicks() == 0);
        leader.step(new Input.Tick(0));
        List<Wire> heartbeats = List.copyOf(cluster.wires);
        cluster.wires.clear();
        cluster.loses = wire -> wire.to() == leader.id;
        follower.propose("a");
        cluster.settle();
        cluster.wires.addAll(heartbeats);
        cluster.settle();
        cluster.cut(leader.id);

        assertThat(follower.view().rests() || other.view().rests()).isFalse();
        assertThat(ticksUntil(this::anotherLeads)).isLessThanOrEqualTo(2 * TIMEOUT);
    }

    @Test
    void withoutRequests_aSilentLeaderIsReplacedWithinTwoSecondsAndAHalf() {
        cluster.cut(leader.id);

        assertThat(ticksUntil(this::anotherLeads)).isBetween(2 * SECOND, 2 * SECOND + TIMEOUT);
    }

    @Test
    void aLeaderWhoseConnectionsClose_isReplacedAtOnce() {
        cluster.cut(leader.id);
        follower.step(new Input.PeerDown(leader.id));
        other.step(new Input.PeerDown(leader.id));

        assertThat(ticksUntil(this::anotherLeads)).isLessThan(TIMEOUT / 2);
    }

    @Test
    void aFollowerThatLosesOnlyItsOwnLink_doesNotDeposeTheLeader() {
        cluster.ticks(SECOND - TIMEOUT / 2);
        cluster.loses = wire -> wire.from() != other.id && wire.to() != other.id;
        follower.step(new Input.PeerDown(leader.id));
        cluster.ticks(5 * SECOND);

        assertThat(other.view().leader()).isEqualTo(leader.id);
        assertThat(leader.view().role()).isEqualTo(Role.LEADING);
    }

    @Test
    void aLeaderThatIsCutOff_stepsDownTwoTimeoutsAfterItsNextHeartbeat() {
        cluster.cut(leader.id);

        assertThat(ticksUntil(() -> leader.view().role() != Role.LEADING)).isBetween(SECOND + TIMEOUT, 2 * SECOND);
    }

    @Test
    void aSilentFollower_endsTheRest() {
        cluster.cut(follower.id);
        cluster.ticks(2 * SECOND);

        assertThat(cluster.heartbeatsIn(leader, 5 * SECOND)).isEqualTo(100);
        assertThat(other.view().rests()).isFalse();
    }

    @Test
    void aMemberOfAReleaseWithoutRest_keepsAllAwake() {
        cluster.loses = wire -> {
            if (wire.from() == follower.id && wire.message() instanceof CommonMessage.PulseAck ack && ack.mayRest()) {
                CommonMessage old = new CommonMessage.PulseAck(ack.ballot(), ack.round(), ack.stamp(), 0, false);
                return cluster.wires.add(new Wire(wire.from(), wire.store(), wire.epoch(), wire.to(), old));
            }
            return false;
        };
        cluster.ticks(2 * SECOND);

        assertThat(cluster.heartbeatsIn(leader, 10 * SECOND)).isEqualTo(50);
        assertThat(leader.sent()).noneMatch(sent -> sent instanceof CommonMessage.Pulse pulse && pulse.rests());
    }

    @Test
    void withLeases_nobodyRests() {
        ReadSettings leases = ReadSettings.DEFAULT.withLease(400_000_000, 0.01, 10_000_000);
        ScriptedCluster leased = new ScriptedCluster(3, 0, engine, ConsensusSettings.DEFAULT.withReads(leases));
        leased.awaitLeader(1, 2, 3);
        leased.ticks(5 * SECOND);

        assertThat(leased.nodes.values()).noneMatch(node -> node.view().rests());
    }

    @Test
    void theQuietTicks_mayBeGivenInOneStep() {
        for (int heartbeat = 0; heartbeat < 5; heartbeat++) {
            assertThat(leader.view().quietTicks()).isEqualTo(SECOND - 1);
            cluster.nodes.values().forEach(node -> node.step(new Input.Tick(0, 0, SECOND - 1)));

            assertThat(cluster.wires).isEmpty();
            assertThat(cluster.heartbeatsIn(leader, 1)).isOne();
            assertThat(allRest()).isTrue();
        }
    }
}
