package io.metroon.cli.cluster;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.client.Cluster;
import io.metroon.client.ClusterChange;
import io.metroon.client.MetroonClient;
import io.metroon.client.Space;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code members}. */
@Command(
        name = "members",
        description = {
            "Show and change the members of a cluster while it is in use.",
            "Each change starts a new epoch. A change that could lose the quorum is refused."
        },
        subcommands = {
            MembersVerb.ListVerb.class,
            MembersVerb.LossVerb.class,
            MembersVerb.Promote.class,
            MembersVerb.RoleVerb.class,
            MembersVerb.Priority.class,
            MembersVerb.Quorums.class,
            MembersVerb.TransferLeader.class
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class MembersVerb {
    /** {@code members list}. */
    @Command(name = "list", description = "List the members of the current epoch.")
    static final class ListVerb implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                Cluster seen = client.blocking().cluster();
                String columns = "%-4s" + ClusterText.column(seen, 28, Cluster.Node::url)
                        + ClusterText.column(seen, 22, Cluster.Node::peer) + " %-8s %-11s %8s %s";
                print.json(json -> ClusterText.fill(json, seen));
                print.line(String.format(
                        Locale.ROOT,
                        "Epoch %d, %s: %d voters elect a leader, %d choose an entry",
                        seen.epoch(),
                        seen.engine(),
                        seen.quorums().phase1(),
                        seen.quorums().phase2()));
                print.line(String.format(
                        Locale.ROOT, columns, "NODE", "HTTP", "PEER", "MEMBER", "ROLE", "PRIORITY", "READY"));
                seen.nodes().forEach(node -> show(columns, node));
            }
        }

        private void show(String columns, Cluster.Node node) {
            print.line(String.format(
                    Locale.ROOT,
                    columns,
                    node.id(),
                    node.url(),
                    node.peer(),
                    node.membership().role(),
                    node.role(),
                    node.membership().priority(),
                    node.ready() ? "yes" : "no"));
        }
    }

    /** {@code members loss}. */
    @Command(
            name = "loss",
            description = "List all files that only this member may have, and the id for --accept-loss.")
    static final class LossVerb implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Parameters(paramLabel = "NODE", description = "Number of the node.")
        private int node;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                Space.Loss loss = client.blocking().space().lossWithout(node, file -> {
                    print.json(json -> DamageText.fill(json, file));
                    print.line(DamageText.line(file));
                });
                print.json(json -> json.put("chunks", loss.chunks()).put("id", loss.id()));
                print.line("Without node " + node
                        + (loss.chunks() == 0
                                ? " nothing is lost"
                                : ", " + loss.chunks() + " chunks are lost. To accept that: --accept-loss "
                                        + loss.id()));
            }
        }
    }

    /** {@code members promote}. */
    @Command(name = "promote", description = "Make a learner or a witness a voter. It must have caught up.")
    static final class Promote extends ClusterChangeVerb {
        @Parameters(paramLabel = "NODE", description = "Number of the node.")
        private int node;

        @Override
        ClusterChange change() {
            return new ClusterChange.SetRole(node, ClusterChange.Role.VOTER);
        }
    }

    /** {@code members role}. */
    @Command(name = "role", description = "Change the role of a member.")
    static final class RoleVerb extends ClusterChangeVerb {
        @Parameters(index = "0", paramLabel = "NODE", description = "Number of the node.")
        private int node;

        @Parameters(
                index = "1",
                paramLabel = "ROLE",
                description = {
                    "voter: votes and can lead.",
                    "learner: receives all changes but doesn't vote.",
                    "joining: a learner that becomes a voter when it has caught up.",
                    "witness: votes but never leads."
                })
        private ClusterChange.Role role;

        @Override
        ClusterChange change() {
            return new ClusterChange.SetRole(node, role);
        }
    }

    /** {@code members priority}. */
    @Command(
            name = "priority",
            description = "Set the priority of a member. With a higher one it runs for leader sooner.")
    static final class Priority extends ClusterChangeVerb {
        @Parameters(index = "0", paramLabel = "NODE", description = "Number of the node.")
        private int node;

        @Parameters(index = "1", paramLabel = "PRIORITY", description = "0 to 100.")
        private int priority;

        @Override
        ClusterChange change() {
            return new ClusterChange.SetPriority(node, priority);
        }
    }

    /** {@code members quorums}. */
    @Command(
            name = "quorums",
            description = {
                "Set how many voters must elect a leader and how many must choose an entry.",
                "The sum must exceed the number of voters. When that number changes, the defaults apply again."
            })
    static final class Quorums extends ClusterChangeVerb {
        @Parameters(index = "0", paramLabel = "PHASE1", description = "Voters needed to elect a leader.")
        private int phase1;

        @Parameters(index = "1", paramLabel = "PHASE2", description = "Voters needed to choose an entry.")
        private int phase2;

        @Override
        ClusterChange change() {
            return new ClusterChange.SetQuorums(phase1, phase2);
        }
    }

    /** {@code members transfer-leader}. */
    @Command(
            name = "transfer-leader",
            description = "Make another voter the leader. No write is lost or delayed for long.")
    static final class TransferLeader extends ClusterChangeVerb {
        @Parameters(paramLabel = "NODE", description = "Number of the node.")
        private int node;

        @Override
        ClusterChange change() {
            return new ClusterChange.TransferLeader(node);
        }
    }
}
