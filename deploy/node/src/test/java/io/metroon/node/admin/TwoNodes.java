package io.metroon.node.admin;

import io.metroon.consensus.epoch.Admin;
import io.metroon.consensus.epoch.AdminOutcome;
import io.metroon.consensus.epoch.AdminOutcome.Verdict;
import io.metroon.consensus.epoch.EpochConfig;
import io.metroon.consensus.epoch.Member;
import io.metroon.consensus.epoch.MembershipChange;
import io.metroon.consensus.epoch.StoreId;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.machine.Retained;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.damage.LossList;
import io.metroon.node.damage.Pages;
import io.metroon.node.status.ClusterStatus;
import io.metroon.node.status.ClusterStatus.Membership;
import io.metroon.node.status.ClusterView;
import io.metroon.node.status.ContentProgress;
import io.metroon.node.status.DiskStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A cluster of this node and an unreachable one. Records the requested changes without making them. */
final class TwoNodes extends ClusterAdmin implements ClusterView {
    final List<Record> asked = Collections.synchronizedList(new ArrayList<>());
    volatile Verdict verdict = Verdict.DONE;
    volatile OptionalLong onlyIn = OptionalLong.empty();
    volatile Duration timeout = Duration.ZERO;

    @Override
    public CompletionStage<ClusterStatus> status() {
        ClusterStatus.Node here = new ClusterStatus.Node(
                "n1",
                "http://127.0.0.1:8420",
                "127.0.0.1:8520",
                "leader",
                new Membership("voter", 10, "00000000000000010000000000000002"),
                true,
                42L,
                0L,
                1L << 30,
                "00ff",
                List.of("the disk is full: 1 MiB are free, 64 MiB should be"),
                new ContentProgress(40, 3L, 9_000_000L, 1_000_000),
                null,
                new ClusterStatus.Release("0.2.0", "0123abcd", 13),
                List.of(new DiskStatus(
                        "/var/lib/metroon", true, true, false, DiskStatus.State.FULL, 1L << 40, 1L << 20, 0, 4)),
                null);
        ClusterStatus.Node gone = new ClusterStatus.Node(
                "n2",
                "http://127.0.0.1:8421",
                "127.0.0.1:8521",
                "unreachable",
                new Membership("learner", 0, "00000000000000010000000000000003"),
                false,
                null,
                null,
                null,
                null,
                List.of(),
                ContentProgress.UNKNOWN,
                null,
                null,
                List.of(),
                new ClusterStatus.Behind(75L, 3_000_000L));
        return CompletableFuture.completedFuture(new ClusterStatus(
                "c-1",
                1,
                "paxos",
                42,
                "n1",
                new ClusterStatus.Quorums(1, 1),
                List.of(here, gone),
                new Retained(1, 2, 3, 4, 5, 6, 7),
                12,
                true,
                0L));
    }

    @Override
    EpochConfig epoch() {
        Member here = new Member(1, new StoreId(1, 2), Member.Role.VOTER, 10, "127.0.0.1:8520", "127.0.0.1:8420");
        Member gone = new Member(2, new StoreId(1, 3), Member.Role.LEARNER, 0, "127.0.0.1:8521", "127.0.0.1:8421");
        return new EpochConfig(2, EpochConfig.Engine.PAXOS, List.of(here, gone), 1, 1);
    }

    @Override
    CompletableFuture<AdminOutcome> reconfigure(
            MembershipChange change, Check check, OptionalLong epoch, Duration waits) {
        return outcome((Record) change, epoch, waits);
    }

    @Override
    CompletableFuture<AdminOutcome> transferLeadership(int node, OptionalLong epoch, Duration waits) {
        return outcome(new Admin.Transfer(node), epoch, waits);
    }

    private CompletableFuture<AdminOutcome> outcome(Record request, OptionalLong epoch, Duration waits) {
        asked.add(request);
        onlyIn = epoch;
        timeout = waits;
        return CompletableFuture.completedFuture(new AdminOutcome(
                verdict, verdict == Verdict.DONE ? "epoch 2 began after slot 42" : "repair the others first"));
    }

    @Override
    CompletableFuture<Callable<Pages>> loss(int node, Duration timeout) {
        Namespace empty =
                new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
        return CompletableFuture.completedFuture(
                () -> new LossPages(() -> new LossList(empty.state(), "", Set::copyOf)));
    }
}
