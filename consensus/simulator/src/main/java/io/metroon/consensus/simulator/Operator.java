package io.metroon.consensus.simulator;

import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.replica.Replica;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Changes the cluster while it runs: adds, removes, replaces and promotes members, transfers leadership, sets quorums,
 * switches engines, and wipes disks, whose nodes return with a new data directory. Sends one request at a time, to any
 * node.
 *
 * <p>A disk is wiped only if the other members can tolerate that, and no earlier request may still change it.
 */
final class Operator {
    private final SimulatedCluster<?, ?> cluster;
    private final EventQueue events;
    private final SeededRandom pace;
    private final Coverage coverage;
    /** The random generator of the current request. */
    private SeededRandom random;

    private boolean over;
    private boolean waiting;
    private long unsureSince;
    private long quietUntil;
    private long stores = 1_000;

    Operator(SimulatedCluster<?, ?> cluster, SeededRandom random) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.pace = random;
        this.random = random.split();
        this.coverage = cluster.coverage();
    }

    void start() {
        if (cluster.swarm().adminPerSecond() > 0) {
            next();
        }
    }

    void stop() {
        over = true;
    }

    private void next() {
        events.after(pace.exponential(1e9 / cluster.swarm().adminPerSecond()), () -> {
            if (!over) {
                random = pace.split();
                boolean free = !waiting && events.now() >= quietUntil;
                if (!cluster.lull().holdsBack() && cluster.schedule().begins("admin") && free) {
                    act();
                }
                next();
            }
        });
    }

    /** Whether disks may fail permanently in this run, so that none may be wiped on purpose. */
    private boolean disksRot() {
        return cluster.swarm().rotPerSecond() > 0;
    }

    private void act() {
        SimulatedHost<?, ?> stranger = stranger();
        if (stranger != null && random.chance(0.7)) {
            admit(stranger);
            return;
        }
        EpochConfig config = cluster.config();
        int node = anyMember(config).node();
        switch (random.below(disksRot() ? 4 : 9)) {
            case 0 -> addSpare(config);
            case 1 -> ask("transfer", replica -> replica.transferLeadership(node, timeout()));
            case 2 -> change("set priority", new MembershipChange.SetPriority(node, random.below(101)));
            case 3 -> switchEngine(config);
            case 4 -> change("remove", new MembershipChange.Remove(node));
            case 5 -> change("set role", new MembershipChange.SetRole(node, anyRole()));
            case 6 -> setQuorums(config);
            case 7 -> replaceBySpare(config, node);
            default -> loseDisk(config);
        }
    }

    private Member anyMember(EpochConfig config) {
        return random.oneOf(config.members());
    }

    private Member.Role anyRole() {
        return random.oneOf(List.of(Member.Role.VOTER, Member.Role.VOTER, Member.Role.LEARNER, Member.Role.WITNESS));
    }

    private Duration timeout() {
        return Duration.ofNanos(cluster.timeoutNanos());
    }

    // ---- requests ----

    /** Asks for a transfer of leadership to this machine, again and again until the run ends. */
    @SuppressWarnings("FutureReturnValueIgnored") // Only the result counts: who leads.
    void insistOnLeader(SimulatedHost<?, ?> target) {
        Replica<?> replica = target.replica();
        if (replica != null) {
            replica.transferLeadership(target.node(), timeout());
        }
        events.after(cluster.timeoutNanos(), () -> insistOnLeader(target));
    }

    private void change(String what, MembershipChange change) {
        ask(what, replica -> replica.reconfigure(change, timeout()));
    }

    private void ask(String what, Function<Replica<?>, CompletableFuture<AdminOutcome>> request) {
        int leader = cluster.leader();
        SimulatedHost<?, ?> host =
                cluster.host(leader != 0 && random.chance(0.7) ? leader : random.between(1, cluster.size()));
        Replica<?> replica = host.replica();
        if (replica == null) {
            return;
        }
        waiting = true;
        long epoch = cluster.config().epoch();
        cluster.timeline().note(host.node(), "is asked to", what);
        cluster.schedule().tell(what + ", asked of node " + host.node());
        coverage.saw("admin: " + what);
        watch(request.apply(replica), what, epoch);
        // A node forgets the request when it crashes.
        events.after(cluster.timeoutNanos() * 2, () -> waiting = false);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles success and failure.
    private void watch(CompletableFuture<AdminOutcome> future, String what, long epoch) {
        unsureSince = epoch;
        future.whenComplete((outcome, failure) -> {
            waiting = false;
            String verdict = outcome == null ? "FAILED" : outcome.verdict().name();
            coverage.saw("admin: " + verdict);
            if (outcome != null && outcome.verdict() == AdminOutcome.Verdict.DONE) {
                coverage.saw("admin: " + what + " DONE");
            }
            if (outcome != null && outcome.verdict() != AdminOutcome.Verdict.OUTCOME_UNKNOWN) {
                unsureSince = 0;
            }
            cluster.timeline().note(0, "operator hears", outcome == null ? failure : outcome);
        });
    }

    private void switchEngine(EpochConfig config) {
        EpochConfig.Engine other =
                config.engine() == EpochConfig.Engine.PAXOS ? EpochConfig.Engine.RAFT : EpochConfig.Engine.PAXOS;
        change("switch engine to " + other, new MembershipChange.SwitchEngine(other));
    }

    private void setQuorums(EpochConfig config) {
        int voters = config.voterCount();
        int phase1 = random.between(voters / 2 + 1, voters);
        int phase2 = random.between(voters + 1 - phase1, voters);
        change("set quorums", new MembershipChange.SetQuorums(phase1, phase2));
    }

    // ---- wiping and formatting machines ----

    private void addSpare(EpochConfig config) {
        for (SimulatedHost<?, ?> host : cluster.hosts()) {
            if (host.store() == null) {
                formatAnew(host, config);
                return;
            }
        }
    }

    private void replaceBySpare(EpochConfig config, int node) {
        for (SimulatedHost<?, ?> host : cluster.hosts()) {
            StoreId store = host.store();
            if (store != null
                    && !host.isListed(config)
                    && config.member(host.node()).isEmpty()) {
                change("replace", new MembershipChange.Replace(node, member(host.node(), store)));
                return;
            }
        }
    }

    private void formatAnew(SimulatedHost<?, ?> host, EpochConfig config) {
        StoreId store = new StoreId(8, ++stores);
        cluster.timeline().note(host.node(), "is formatted as", store, "in epoch", config.epoch());
        cluster.schedule().tell("node " + host.node() + " is formatted");
        host.format(store, config);
        host.start();
    }

    /** A machine whose data directory is not a member of the epoch, if any. */
    private @Nullable SimulatedHost<?, ?> stranger() {
        EpochConfig config = cluster.config();
        return cluster.hosts().stream()
                .filter(host -> host.store() != null && !host.isListed(config) && !mayGo(host))
                .findFirst()
                .orElse(null);
    }

    private Member member(int node, StoreId store) {
        Member.Role role = random.chance(0.8) ? Member.Role.JOINING : Member.Role.LEARNER;
        return new Member(node, store, role, random.below(101), "node" + node + ":1", "node" + node + ":2");
    }

    private void admit(SimulatedHost<?, ?> host) {
        StoreId store = host.store();
        if (store == null) {
            return;
        }
        Member member = member(host.node(), store);
        if (cluster.config().member(host.node()).isPresent()) {
            change("readmit", new MembershipChange.Replace(host.node(), member));
        } else {
            change("add", new MembershipChange.Add(member));
        }
    }

    /** A machine reports that no other node needs its data. It is wiped at once, to check that this is true. */
    void released(SimulatedHost<?, ?> host) {
        if (!mayGo(host)) {
            return;
        }
        coverage.saw("released member taken out of service");
        cluster.timeline().note(host.node(), "is taken out of service");
        host.wipe();
    }

    private boolean mayGo(SimulatedHost<?, ?> host) {
        StoreId store = host.store();
        return store != null
                && host.isReleased()
                && !host.isListed(cluster.config())
                && cluster.checker().ledger().everListed(host.node(), store);
    }

    /** Wipes one voter's disk, if all other disks are intact and a quorum for each phase remains. */
    private void loseDisk(EpochConfig config) {
        boolean borne = config.voterCount() >= 3
                && config.phase2Quorum() >= 2
                && Math.max(config.phase1Quorum(), config.phase2Quorum()) < config.voterCount();
        boolean settled = unsureSince == 0 || unsureSince < config.epoch();
        boolean allWhole = config.voters().allMatch(voter -> {
            SimulatedHost<?, ?> host = cluster.host(voter.node());
            return host.isListed(config) && host.isMeantToRun() && host.isCaughtUpIn(config);
        });
        if (!borne || !settled || !allWhole || cluster.checker().ledger().isSealProposed()) {
            return;
        }
        List<Member> voters = config.voters().toList();
        SimulatedHost<?, ?> host = cluster.host(random.oneOf(voters).node());
        coverage.saw("disk lost");
        cluster.timeline().note(host.node(), "loses its disk");
        cluster.schedule().tell("node " + host.node() + " loses its disk");
        host.wipe();
        // A leader needs that long to notice. Until then no other node is removed.
        quietUntil = events.now() + cluster.swarm().electionTimeoutNanos() * 2;
        events.after(random.exponential(200_000_000), () -> {
            if (host.store() == null) {
                formatAnew(host, config);
            }
        });
    }
}
