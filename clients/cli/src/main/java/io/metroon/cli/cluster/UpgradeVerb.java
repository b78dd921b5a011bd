package io.metroon.cli.cluster;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.client.Cluster;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonClient;
import io.metroon.client.Quota;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code upgrade}. */
@Command(
        name = "upgrade",
        description = "Hold an upgrade so that it can be taken back, or finalize it.",
        subcommands = {UpgradeVerb.Hold.class, UpgradeVerb.Finalize.class})
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UpgradeVerb implements Runnable {
    /** The upgrade is held while this group has a quota, which nodes of earlier releases can store too. */
    private static final Quota.Group HOLD = new Quota.Group("metroon-upgrade-hold");

    /** Superusers get no delegations while any group is near its quota. */
    private static final Quota AMPLE = Quota.NONE.withEntries(1_000_000_000);

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "no subcommand given; \"metroon status\" shows the versions and the feature level");
    }

    /** Why the members can't all go to the newest level that one of them supports; empty if they can. */
    static List<String> obstacles(Cluster cluster) {
        if (cluster.featureLevel() == 0) {
            return List.of("the node that answered has version 0.1.0");
        }
        int newest = ClusterText.newestLevel(cluster);
        return cluster.nodes().stream()
                .filter(node -> node.release().isEmpty() || ClusterText.newestLevel(node) < newest)
                .map(node -> "node " + node.id()
                        + (node.release().isEmpty() ? " is unreachable" : " has version " + ClusterText.version(node)))
                .toList();
    }

    /** {@code upgrade hold}. */
    @Command(
            name = "hold",
            description = {
                "Keep the feature level in force, so that nodes can return to their earlier release.",
                "Run it before the last node is upgraded."
            })
    static final class Hold implements Runnable {
        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public void run() {
            try (MetroonClient client = cluster.connect()) {
                // Below feature level 11 this read is refused at once, where the change would wait for that level.
                boolean wasHeld =
                        !client.blocking().quotas().usage(HOLD).quota().equals(Quota.NONE);
                client.blocking().quotas().set(HOLD, AMPLE);
                Cluster seen = client.blocking().cluster();
                print.json(json -> json.put("upgradeHeld", true)
                        .put("featureLevel", seen.featureLevel() == 0 ? null : seen.featureLevel()));
                print.line("The feature level is held" + (seen.featureLevel() == 0 ? "" : " at " + seen.featureLevel())
                        + " until \"metroon upgrade finalize\"");
                if (!wasHeld && obstacles(seen).isEmpty() && ClusterText.newestLevel(seen) > seen.featureLevel()) {
                    print.line(
                            "All members are upgraded already, so the level may be rising now: see \"metroon status\"");
                }
            }
        }
    }

    /** {@code upgrade finalize}. */
    @Command(
            name = "finalize",
            description = {
                "End the hold, and wait until the new feature level is in force. This can't be taken back.",
                "Refused while a member is unreachable or supports a lower level than another."
            })
    static final class Finalize implements Callable<Integer> {
        private static final long WAIT_SECONDS = 60;
        private static final long POLL_MILLIS = 200;

        @Mixin
        private ClusterOptions cluster;

        @Mixin
        private Output print;

        @Override
        public Integer call() throws InterruptedException {
            try (MetroonClient client = cluster.connect()) {
                Cluster seen = client.blocking().cluster();
                List<String> obstacles = obstacles(seen);
                if (!obstacles.isEmpty()) {
                    throw new RefusedException(
                            ErrorCode.EBUSY,
                            409,
                            null,
                            "nothing was changed, since " + String.join(" and ", obstacles)
                                    + ": run the new release on every member, or remove members that are lost");
                }
                int level = ClusterText.newestLevel(seen);
                client.blocking().quotas().set(HOLD, Quota.NONE);
                await(client, level);
                print.json(json -> json.put("upgradeHeld", false).put("featureLevel", level));
                print.line("Feature level " + level + " is in force");
                return ExitCode.DONE;
            }
        }

        private static void await(MetroonClient client, int level) throws InterruptedException {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
            while (client.blocking().cluster().featureLevel() < level) {
                if (System.nanoTime() - deadline > 0) {
                    throw new UnavailableException("the hold has ended, but feature level " + level
                            + " is not in force yet. It will be when the leader reaches all members");
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }
}
