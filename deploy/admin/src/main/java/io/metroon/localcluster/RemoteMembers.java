package io.metroon.localcluster;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.client.Cluster;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Removes members of a cluster whose processes run on other machines. */
public final class RemoteMembers {
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

    private final ClusterOptions cluster;
    private final Consumer<String> progress;

    /**
     * The members of the cluster that the options select.
     *
     * @param progress receives lines that tell the user what is going on
     */
    public RemoteMembers(ClusterOptions cluster, Consumer<String> progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    /**
     * Removes a member, and waits until the others no longer need its data.
     *
     * @return what the operator does next, a sentence
     * @throws MetroonException when the cluster refuses, or doesn't answer
     */
    public String remove(int number, LossConsent loss) {
        Optional<String> url;
        try (MetroonClient client = cluster.connect()) {
            url = client.blocking().cluster().nodes().stream()
                    .filter(node -> node.id().equals(Integer.toString(number)))
                    .filter(node -> !node.role().equals("unreachable"))
                    .findFirst()
                    .map(Cluster.Node::url);
            progress.accept(loss.leave(client, number, agreed -> agreed.removal(number, false), progress)
                    .detail());
        }
        return url.filter(this::isReleased).isPresent()
                ? "Stop its process: the others need nothing from it"
                : "It does not say that the others need nothing from it: keep its data until metroon status shows no alarm";
    }

    private boolean isReleased(String url) {
        try (MetroonClient leaver = cluster.builder()
                .endpoints(url)
                .discovery(false)
                .timeout(ANSWER_TIMEOUT)
                .build()) {
            return Readiness.poll(RELEASE_TIMEOUT, () -> isReleased(leaver), () -> true);
        }
    }

    private static boolean isReleased(MetroonClient leaver) {
        try {
            return leaver.blocking().self().membership().role().equals("released");
        } catch (MetroonException busy) {
            return false;
        }
    }
}
