package io.metroon.fuse.restart;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What is left of the leases of a process that has crashed. Its requests may still be on their way, and must not land behind those of the next
 * process. So only the handles stay that the caller names, and all others are closed. A lease without such a handle is ended.
 * A close ends no lock while the lease has another handle of the file, so the unlocks that were due go first.
 *
 * @param valid the leases that had not ended before. A writer that was evicted must stay so
 * @param kept the lease that goes on; 0 for none
 * @param holders the descriptors whose handles stay open under it
 */
record CrashedLeases(Set<Long> valid, long kept, List<Descriptor> holders) {
    private static final int BATCH_MAX = 200;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Waits for a full disk as for an outage. After the timeout it leaves all leases to expire, so that the mount can be read. */
    static CrashedLeases fence(
            BlockingMetroonClient cluster,
            Collection<Descriptor> all,
            Predicate<Descriptor> keeps,
            RecentHandles recent,
            List<ReleaseRecords.Due> releases) {
        for (long pausedNanos = 0; ; pausedNanos += PAUSE_NANOS) {
            try {
                return attempt(cluster, all, keeps, recent, releases);
            } catch (RefusedException refused) {
                if (!refused.is(ErrorCode.ENOSPC)) {
                    throw refused;
                } else if (pausedNanos >= cluster.timeout().toNanos()) {
                    return new CrashedLeases(Set.of(), 0, List.of());
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static CrashedLeases attempt(
            BlockingMetroonClient cluster,
            Collection<Descriptor> all,
            Predicate<Descriptor> keeps,
            RecentHandles recent,
            List<ReleaseRecords.Due> releases) {
        BlockingMetroonClient client = cluster.reading(ReadMode.LINEARIZABLE);
        List<Long> leases = Stream.concat(
                        all.stream().map(Descriptor::lease),
                        releases.stream().map(due -> due.handle().lease()))
                .filter(lease -> lease != 0)
                .distinct()
                .toList();
        Set<Long> valid = new HashSet<>(accepted(client, leases, LeaseOperation.Renew::new));
        // A process has one valid lease at a time. A handle is gone if the crash came in the middle of its release.
        List<Descriptor> holders = accepted(
                client,
                all.stream()
                        .filter(one -> valid.contains(one.lease())
                                && one.clusterHandle().isPresent()
                                && keeps.test(one))
                        .toList(),
                one -> new Operation.GetStat(
                        MetroonPath.ROOT.through(one.clusterHandle().orElseThrow()), false));
        long kept = holders.isEmpty() ? 0 : holders.get(0).lease();
        List<ReleaseRecords.Due> due =
                releases.stream().filter(one -> one.handle().lease() == kept).toList();
        var unusedUnlocked = accepted(
                client, due.stream().filter(ReleaseRecords.Due::unlocks).toList(), ReleaseRecords.Due::unlock);
        Set<Handle> others = new HashSet<>();
        if (kept != 0) {
            all.stream()
                    .filter(one -> one.lease() == kept)
                    .forEach(one -> one.clusterHandle().ifPresent(others::add));
            due.forEach(one -> others.add(one.handle()));
            recent.all().forEach(number -> others.add(new Handle(kept, number)));
            holders.forEach(one -> one.clusterHandle().ifPresent(others::remove));
        }
        var unusedClosed = accepted(client, List.copyOf(others), LeaseOperation.Close::new);
        var unusedEnded =
                accepted(client, valid.stream().filter(lease -> lease != kept).toList(), LeaseOperation.End::new);
        return new CrashedLeases(valid, kept, holders);
    }

    /** Those whose operation the cluster has not refused. Any other failure is thrown, and so is a refusal that says nothing about the operation: of a proxy, for the login or a full disk. */
    private static <T> List<T> accepted(BlockingMetroonClient client, List<T> all, Function<T, Operation> operation) {
        List<T> accepted = new ArrayList<>();
        for (int first = 0; first < all.size(); first += BATCH_MAX) {
            List<T> some = all.subList(first, Math.min(all.size(), first + BATCH_MAX));
            List<Outcome> answers = client.batch(some.stream().map(operation).toList());
            for (int i = 0; i < some.size(); i++) {
                if (!(answers.get(i) instanceof Outcome.Failed failed)) {
                    accepted.add(some.get(i));
                } else if (!(failed.cause() instanceof RefusedException refused)
                        || refused.isOfProxy()
                        || refused.is(ErrorCode.EAUTH)
                        || refused.is(ErrorCode.ENOSPC)) {
                    throw failed.cause();
                }
            }
        }
        return accepted;
    }
}
