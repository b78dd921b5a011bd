package io.metroon.localcluster;

import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.localcluster.QuorumRecovery.Survivor;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.replica.log.NodeIdentity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;

/**
 * Continues with the node of this machine, whose former members are on other machines. Their directories can't be looked at from here, so
 * none of them may answer, and the operator compares the survivors.
 */
public final class HostQuorumRecovery implements QuorumRecovery {
    private static final int ANSWER_MILLIS = 2_000;

    private final NodeConfig config;
    private final NodeStore store;

    /** A recovery with the node that has this configuration. */
    public HostQuorumRecovery(NodeConfig config) {
        this.config = config;
        store = new NodeStore(new NodeDirectory(config.data()));
    }

    @Override
    public List<Survivor> survivors() throws IOException, LocalClusterException {
        store.requireOwner();
        NodeIdentity identity = store.meta()
                .orElseThrow(() -> LocalClusterException.refused(
                        "ENODATA", config.data() + " has no data of a node, or it can't be read"))
                .identity();
        Survivor survivor = new SurvivingNode(store.directory()).assess(config::content);
        EpochConfig epoch = survivor.assessment().epoch();
        if (identity.node() != config.node() || !epoch.lists(identity.node(), identity.store())) {
            throw LocalClusterException.refused(
                    "EINVAL",
                    config.data() + " has the data of node " + identity.node() + ", which is not node " + config.node()
                            + " of epoch " + epoch.epoch());
        }
        requireLost(epoch);
        return List.of(survivor);
    }

    private void requireLost(EpochConfig epoch) throws LocalClusterException {
        if (epoch.isVoter(config.node()) && epoch.voterCount() == 1) {
            throw LocalClusterException.refused(
                    "EBUSY", "the quorum is not lost: node " + config.node() + " is the only voter. Start it");
        }
        List<Integer> answering = epoch.members().stream()
                .filter(member -> member.node() != config.node() && answers(member))
                .map(Member::node)
                .toList();
        if (!answering.isEmpty()) {
            throw LocalClusterException.refused(
                    "EBUSY",
                    "other members still run: " + answering + ". If they are a majority together with node "
                            + config.node() + ", start it instead, and nothing is lost. Otherwise stop them first: with"
                            + " their data they may never run again");
        }
    }

    private boolean answers(Member member) {
        Address peer = config.members().stream()
                .filter(known -> known.node() == member.node())
                .findFirst()
                .map(NodeConfig.Addresses::peer)
                .orElseGet(() -> Address.parse(member.peerAddress()));
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(peer.host(), peer.port()), ANSWER_MILLIS);
            return true;
        } catch (IOException silent) {
            return false;
        }
    }

    @Override
    public long proceed(Survivor agreed) throws IOException, LocalClusterException {
        requireLost(agreed.assessment().epoch());
        return new SurvivingNode(store.directory()).proceed(agreed.assessment()).epoch();
    }

    @Override
    public String next() {
        return "Start it. Then empty the directories of the other nodes, and run \"metroon node join\" on their machines. Containers join by themselves";
    }
}
