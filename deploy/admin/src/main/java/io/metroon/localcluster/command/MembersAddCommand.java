package io.metroon.localcluster.command;

import io.metroon.client.ClusterChange;
import io.metroon.localcluster.LocalClusterException;
import io.metroon.localcluster.LocalMembers;
import io.metroon.localcluster.RemoteMembers;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code metroon members add}. */
@Command(
        name = "add",
        description = {
            "Add a node to a cluster on this machine.",
            "Creates its directory, starts its process, and waits until it votes.",
            "On several machines, run \"metroon node join\" on that of the new node instead."
        })
public final class MembersAddCommand extends MembersCommand {
    @Option(
            names = "--learner",
            description = "Add it as a learner, without a vote; \"metroon members promote\" makes it a voter later.")
    private boolean learner;

    @Option(names = "--priority", paramLabel = "N", description = "Its priority as leader, 0 to 100 (default: 0).")
    private int priority;

    @Override
    String change(LocalMembers members) throws IOException, LocalClusterException {
        ClusterChange.Role role = learner ? ClusterChange.Role.LEARNER : ClusterChange.Role.JOINING;
        int node = members.add(role, priority);
        return "Added node " + node + ", " + (learner ? "a learner" : "a voter");
    }

    @Override
    String changeElsewhere(RemoteMembers members) throws LocalClusterException {
        throw LocalClusterException.usage("a new node is added from its own machine: run \"metroon node join\" there");
    }
}
