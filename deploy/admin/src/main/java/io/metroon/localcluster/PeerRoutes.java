package io.metroon.localcluster;

import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import java.util.List;

/** How nodes reach each other: directly, or through a proxy, such as a network that tests can cut. */
@FunctionalInterface
public interface PeerRoutes {
    /** Directly. */
    PeerRoutes DIRECT = (from, to, address) -> address;

    /**
     * The address at which {@code from} reaches {@code to}, another node.
     *
     * @param address where {@code to} listens for peers
     */
    Address route(int from, int to, Address address);

    /** All members, with the addresses that one of them uses. */
    default List<NodeConfig.Addresses> seenBy(int node, List<NodeConfig.Addresses> members) {
        return members.stream()
                .map(member -> member.node() == node
                        ? member
                        : new NodeConfig.Addresses(
                                member.node(), member.http(), route(node, member.node(), member.peer())))
                .toList();
    }
}
