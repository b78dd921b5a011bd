package io.metroon.node.bootstrap;

import com.fasterxml.jackson.databind.JsonNode;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.node.bootstrap.MembersClient.Answer;
import io.metroon.node.bootstrap.MembersClient.Running;
import io.metroon.node.config.Address;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.ContainerSettings;
import io.metroon.node.config.EmptyDirectory;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import io.metroon.node.peer.Peer;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.CountWait;
import io.metroon.node.status.PeerStatusClient;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Removes the members above a number, before an orchestrator ends their containers. It runs with the settings and keys of a node, but
 * without its data. Each node that leaves first reports that it is not ready, so that its clients move to the others. It may be repeated.
 */
public final class Shrink {
    private static final Duration STEP_WITHIN = Duration.ofSeconds(40);

    private final MembersClient client;
    private final List<NodeConfig.Addresses> staying;
    private final Consumer<String> progress;

    private Shrink(MembersClient client, List<NodeConfig.Addresses> staying, Consumer<String> progress) {
        this.client = client;
        this.staying = staying;
        this.progress = progress;
    }

    /**
     * Leaves only the nodes that the settings list.
     *
     * @param drain how long load balancers need to notice a node that is not ready
     * @return the members afterwards
     * @throws IOException with the reason why it is not safe
     */
    public static List<Integer> run(Vertx vertx, NodeSettings settings, Duration drain, Consumer<String> progress)
            throws ConfigException, IOException, InterruptedException {
        return of(vertx, settings, progress)
                .run(drain, Objects.requireNonNull(settings.container()).hosts());
    }

    /**
     * The disks for content that the listed members use or still drain, as lines of node and path. An orchestrator may take away any other.
     *
     * @throws IOException if a member doesn't answer, or there is no quorum
     */
    public static List<String> disksInUse(Vertx vertx, NodeSettings settings)
            throws ConfigException, IOException, InterruptedException {
        Shrink nodes = of(vertx, settings, line -> {});
        EpochConfig epoch = nodes.epoch();
        List<String> lines = new ArrayList<>();
        for (NodeConfig.Addresses node : nodes.staying) {
            if (epoch.member(node.node()).isEmpty()) {
                continue;
            }
            retry(() -> nodes.status(new Peer(node.node(), node.http())).disks().stream()
                    .filter(disk -> !disk.log())
                    .forEach(disk -> lines.add(node.node() + " " + disk.path())));
        }
        return lines;
    }

    /**
     * Whether each member is a learner for good, by its number.
     *
     * @throws IOException if there is no quorum
     */
    public static Map<Integer, Boolean> learners(Vertx vertx, NodeSettings settings)
            throws ConfigException, IOException, InterruptedException {
        return of(vertx, settings, line -> {}).epoch().members().stream()
                .collect(Collectors.toMap(Member::node, member -> member.role() == Member.Role.LEARNER));
    }

    private static Shrink of(Vertx vertx, NodeSettings settings, Consumer<String> progress)
            throws ConfigException, IOException {
        ContainerSettings variables = settings.container();
        if (variables == null
                || variables.hosts().isEmpty()
                || new EmptyDirectory(new NodeDirectory(settings.config().data())).isFormatted()) {
            throw new IOException(
                    "this needs a container without a node's data, and METROON_HOSTS with the nodes that stay. Otherwise use \"metroon members remove\"");
        }
        Container container = new Container(settings, variables);
        return new Shrink(
                new MembersClient(vertx, container.plan().keys(vertx, settings.config())), container.nodes(), progress);
    }

    private List<Integer> run(Duration drain, List<NodeConfig.Addresses> named)
            throws IOException, InterruptedException {
        // A container that starts meanwhile may join.
        while (true) {
            EpochConfig epoch = epoch();
            List<Peer> leaving = epoch.members().stream()
                    .filter(member -> member.node() > staying.size())
                    .map(member -> new Peer(member.node(), Address.parse(member.httpAddress())))
                    .toList();
            if (leaving.isEmpty()) {
                return epoch.members().stream().map(Member::node).toList();
            }
            requireNotNamed(epoch, leaving, named);
            removeAll(epoch, leaving, drain);
        }
    }

    /** A host's place in the list is its number, so one that is left out of the middle would stay instead of the last. */
    private static void requireNotNamed(EpochConfig epoch, List<Peer> leaving, List<NodeConfig.Addresses> named)
            throws IOException {
        for (NodeConfig.Addresses entry : named) {
            String host = entry.http().host();
            boolean inPlace = epoch.member(entry.node())
                    .filter(member -> host.equalsIgnoreCase(
                            Address.parse(member.httpAddress()).host()))
                    .isPresent();
            for (Peer peer : leaving) {
                if (!inPlace && host.equalsIgnoreCase(peer.http().host())) {
                    throw new IOException(
                            "METROON_HOSTS has " + host + " in place " + entry.node() + ", but that is node "
                                    + peer.node()
                                    + ". Only the highest numbers can leave this way: use \"metroon members remove\" for others");
                }
            }
        }
    }

    private void removeAll(EpochConfig epoch, List<Peer> leaving, Duration drain)
            throws IOException, InterruptedException {
        for (NodeConfig.Addresses node : staying) {
            if (epoch.member(node.node())
                    .filter(member -> member.role() == Member.Role.LEARNER)
                    .isEmpty()) {
                retry(() -> requireVoter(new Peer(node.node(), node.http())));
            }
        }
        List<Peer> running = leaving.stream().filter(this::drains).toList();
        TimeUnit.MILLISECONDS.sleep(drain.toMillis());
        // Those that are down first: the quorum may need the others until then.
        for (Peer peer :
                leaving.stream().sorted(Comparator.comparing(running::contains)).toList()) {
            retry(() -> remove(peer));
            if (running.contains(peer)) {
                retry(() -> requireReleased(peer));
            }
            progress.accept("Removed node " + peer.node());
        }
    }

    private EpochConfig epoch() throws IOException, InterruptedException {
        return retryFor(this::current).epoch();
    }

    /** A node whose epoch is in force, since it has just made a linearizable read. */
    private Running current() throws IOException {
        List<Answer> answers = client.ask(staying);
        for (Running node : MembersClient.running(answers)) {
            JsonNode status = client.send(node.peer(), HttpMethod.GET, PeerStatusClient.PATH);
            if (status.at("/nodes/0/ready").asBoolean()
                    && status.path("epoch").asLong() == node.epoch().epoch()) {
                return node;
            }
        }
        throw new IOException("no node that stays has a quorum: " + MembersClient.describe(answers));
    }

    private ClusterStatus.Node status(Peer peer) throws IOException {
        return PeerStatusClient.node(
                client.send(peer, HttpMethod.GET, PeerStatusClient.PATH).at("/nodes/0"));
    }

    private void requireVoter(Peer peer) throws IOException {
        ClusterStatus.Node node = status(peer);
        if (!node.ready() || !node.votes()) {
            throw new IOException("node " + peer.node() + " is to stay, but is no ready voter");
        }
    }

    private boolean drains(Peer peer) {
        try {
            client.send(peer, HttpMethod.POST, MembersClient.DRAIN);
            return true;
        } catch (IOException down) {
            progress.accept(String.valueOf(down.getMessage()));
            return false;
        }
    }

    private void remove(Peer peer) throws IOException {
        Running at = current();
        if (at.epoch().member(peer.node()).isPresent()) {
            client.send(
                    at.peer(),
                    HttpMethod.DELETE,
                    MembersClient.MEMBERS + '/' + peer.node() + "?epoch="
                            + at.epoch().epoch());
        }
    }

    private void requireReleased(Peer peer) throws IOException {
        if (!status(peer).membership().role().equals("released")) {
            throw new IOException("node " + peer.node() + " is removed, but the others may still need its log");
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private interface Question<T> {
        T ask() throws IOException;
    }

    private static void retry(Step step) throws IOException, InterruptedException {
        boolean unused = retryFor(() -> {
            step.run();
            return true;
        });
    }

    private static <T> T retryFor(Question<T> question) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + STEP_WITHIN.toNanos();
        CountWait count = new CountWait(System::nanoTime);
        while (true) {
            try {
                return question.ask();
            } catch (IOException e) {
                if (e instanceof MembersClient.InProgressException && count.goesOn(String.valueOf(e.getMessage()))) {
                    deadline = System.nanoTime() + STEP_WITHIN.toNanos();
                } else if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }
}
