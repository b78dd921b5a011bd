package io.metroon.localcluster.chart;

import static io.metroon.localcluster.chart.Release.refused;

import io.metroon.localcluster.LocalClusterException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Refuses what would cost the nodes their quorum or their data, or would have no effect. Changes nothing. */
record NodeGuards(Release release, Installed installed, Nodes nodes) {
    void check() throws LocalClusterException {
        requireSameStorage();
        requireAllVolumes();
        requireDrainedDisks();
        if (release.moved() && installed.hasQuorum()) {
            throw refused(
                    "the cluster runs, so a copied volume would lack votes: set moved=false, and replace any volume that is refused as a copy");
        }
        if (!installed.annotation("checksum/template").equals(release.checksum()) && !release.maintenance()) {
            requireSafeRestarts(release.learners());
            // The list changes no member's role, so those in it may be voters.
            requireSafeRestarts(Set.of());
            requireSafeRestarts(actualLearners());
        }
        if (!release.maintenance()) {
            requirePodsForMembers();
        }
        requireRoles();
        requireNoOldVolumes();
    }

    private void requireSameStorage() throws LocalClusterException {
        String storage = installed.annotation("storage");
        if (!storage.isEmpty() && !storage.equals(release.storage())) {
            throw refused(
                    "storage is " + storage
                            + ", and a StatefulSet can't change that. See \"Larger or other volumes\" in docs/operations/kubernetes.md");
        }
    }

    private void requireAllVolumes() throws LocalClusterException {
        if (installed.pods().isEmpty() && release.nodes() < installed.nodes() && !release.maintenance()) {
            throw refused("the volumes are those of " + installed.nodes() + " nodes, and none runs: start with nodes="
                    + installed.nodes() + ", and lower it afterwards");
        }
    }

    /** All nodes would lose the same disk, and with it the same chunks. */
    private void requireDrainedDisks() throws LocalClusterException {
        List<String> inUse = null;
        for (int node = 1; node <= Math.min(release.nodes(), installed.nodes()); node++) {
            for (String disk : installed.disks(node)) {
                if (release.disks().contains(disk)) {
                    continue;
                }
                try {
                    inUse = inUse == null ? nodes.disksInUse() : inUse;
                } catch (IOException unknown) {
                    throw refused("the disk " + disk + " may still have chunks, so keep it in storage.disks: "
                            + unknown.getMessage());
                }
                if (inUse.contains(node + " /srv/metroon/" + disk)) {
                    throw refused("node " + node + " still uses the disk " + disk
                            + ". Keep it with \"drain: true\" until \"metroon status\" no longer shows it");
                }
            }
        }
    }

    /** Kubernetes restarts the pods from the highest number down. It waits for those above, but not for one below that is down. */
    private void requireSafeRestarts(Set<Integer> learners) throws LocalClusterException {
        List<Integer> voters = IntStream.rangeClosed(1, Math.min(release.nodes(), installed.nodes()))
                .boxed()
                .filter(node -> !learners.contains(node))
                .toList();
        List<Integer> ready = voters.stream().filter(installed::isReady).toList();
        int majority = voters.size() / 2 + 1;
        if (ready.size() < majority || !installed.hasQuorum()) {
            return; // the change may be the repair
        }
        List<String> below = voters.stream()
                .filter(node -> !ready.contains(node) && node < Collections.max(ready))
                .map(node -> release.name() + "-" + node)
                .toList();
        if (!below.isEmpty() && voters.size() - below.size() - 1 < majority) {
            throw refused("this change restarts the nodes, which would cost the quorum while these are not ready: "
                    + String.join(" ", below) + ". Repair them first");
        }
    }

    /** As the cluster has them, since a role can be changed by hand. It is asked only while a pod is down. */
    private Set<Integer> actualLearners() throws LocalClusterException {
        if (!installed.hasQuorum()
                || IntStream.rangeClosed(1, Math.min(release.nodes(), installed.nodes()))
                        .allMatch(installed::isReady)) {
            return Set.of();
        }
        return members().entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** After {@code kubectl scale} or an installation for maintenance, members may lack pods. They still count for the quorum, and no shrink removes them. */
    private void requirePodsForMembers() throws LocalClusterException {
        if (release.nodes() >= installed.nodes()
                && installed.claims().higherKey(release.nodes()) != null
                && installed.hasQuorum()) {
            int highest = Collections.max(members().keySet());
            if (highest > release.nodes()) {
                throw refused("node " + highest
                        + " is a member without a pod, so a restart may cost the quorum: first set only nodes="
                        + highest);
            }
        }
    }

    private void requireRoles() throws LocalClusterException {
        List<Integer> changed = IntStream.rangeClosed(1, Math.min(release.nodes(), installed.nodes()))
                .boxed()
                .filter(node -> release.learners().contains(node)
                        != installed.recorded("learners").contains(node.toString()))
                .toList();
        Map<Integer, Boolean> members = changed.isEmpty() || !installed.hasQuorum() ? Map.of() : members();
        for (int node : changed) {
            boolean listed = release.learners().contains(node);
            if (members.getOrDefault(node, listed) != listed) {
                throw refused("node " + node + " is a " + (listed ? "voter" : "learner")
                        + ", and the value learners changes no member's role");
            }
        }
    }

    /** A removed node must not come back with its old log. Without a quorum its volume may be what the cluster lacks. */
    private void requireNoOldVolumes() throws LocalClusterException {
        List<Integer> old = IntStream.rangeClosed(installed.nodes() + 1, release.nodes())
                .boxed()
                .filter(node -> installed.claims().getOrDefault(node, Set.of()).contains("data"))
                .collect(Collectors.toCollection(ArrayList::new));
        if (old.isEmpty() || !installed.hasQuorum()) {
            return;
        }
        old.removeAll(members().keySet());
        if (!old.isEmpty()) {
            throw refused("these volumes are no members, and new nodes need empty ones: kubectl -n "
                    + release.namespace() + " delete pvc"
                    + old.stream()
                            .map(node -> " data-" + release.name() + "-" + node)
                            .collect(Collectors.joining()));
        }
    }

    private Map<Integer, Boolean> members() throws LocalClusterException {
        try {
            return nodes.learners();
        } catch (IOException unknown) {
            throw refused("the members are not known: " + unknown.getMessage());
        }
    }
}
