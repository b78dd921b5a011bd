package io.metroon.node.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.epoch.StoreId;
import io.metroon.namespace.Command;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.config.Address;
import io.metroon.node.config.ClusterBootstrap;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.namespace.ReplicatedNamespace;
import io.metroon.replica.log.NodeIdentity;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What holds keep a node from deleting chunks. */
class NodeHoldingsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # place | disks full | age of the base | backup | kept
        DISKS   | false      | 99999           | false  | true
        DISKS   | true       | 5000            | false  | true
        DISKS   | true       | 99999           | false  | false
        DISKS   | true       | 99999           | true   | true
        BUCKET  | true       | 99999           | false  | true
        """)
    void aBase_yieldsToLowDisksAsALaggingArchiveDoes(
            Placement.Kind place, boolean full, long ageMillis, boolean backup, boolean kept) {
        NodeHoldings holdings = holdings(place);
        holdings.contentDisksFull(full);
        NodeContent.Hold base = holdings.holdForBase(() -> ageMillis);
        NodeContent.Hold other = backup ? holdings.hold() : () -> {};

        assertThat(holdings.keepsAll()).isEqualTo(kept);

        base.close();
        other.close();
        assertThat(holdings.keepsAll()).isFalse();
    }

    private NodeHoldings holdings(Placement.Kind place) {
        Namespace namespace =
                new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
        ReplicatedNamespace machine = new ReplicatedNamespace(namespace, Runnable::run, nanos -> {});
        machine.apply(
                1,
                1,
                CommandCodec.encode(new Command.RaiseLevel(FeatureLevel.NEWEST), null, 1, namespace.featureLevel()));
        List<NodeConfig.Addresses> members =
                List.of(new NodeConfig.Addresses(1, Address.loopback(0), Address.loopback(0)));
        NodeConfig config = new NodeConfig(1, directory, members);
        OwnReplica replica =
                new OwnReplica(config, new NodeIdentity(new ClusterBootstrap(members).cluster(), 1, new StoreId(1, 1)));
        return new NodeHoldings(
                namespace,
                replica,
                new DeclaredSettings(config, replica, namespace, new ContentLog(machine)),
                () -> new Placement(place, "", "", ""),
                () -> 0,
                directory.resolve("mark"));
    }
}
