package io.metroon.files;

import io.metroon.client.ErrorCode;
import io.metroon.client.Handle;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Turns open files into a {@link Handover}, and back. */
record Handovers(OpenFiles files, Calls calls) {
    private static final int BATCH_MAX = 200;
    private static final int CLOSE_MILLIS = 1_000;

    /** Stores all writes, and gives each reader a handle, so that its file stays if it is deleted in between. */
    void prepare(Collection<OpenFile> opens) {
        files.flushAll();
        try {
            // The next process may be of a release that takes no keys.
            Waits.repeatable(calls.unknown.settle(calls.client));
        } catch (RefusedException login) {
            // A handover is how a mount gets another token, with which the next process spends them.
        }
        for (CompletableFuture<?> held : files.hold(
                opens.stream().filter(open -> !open.path().isInSnapshot()).toList())) {
            try {
                Waits.repeatable(held);
            } catch (RefusedException gone) {
                // It is left out.
            }
        }
    }

    /** Leaves out the opens without a handle, and those that have failed unless their keys are in {@code keptIfFailed}. */
    Handover describe(Map<Long, OpenFile> opens, Set<Long> keptIfFailed) {
        List<Handover.Open> kept = new ArrayList<>();
        Set<Long> losses = new HashSet<>(files.losses.inodes());
        opens.forEach((key, open) -> {
            open.describe(key, keptIfFailed.contains(key)).ifPresent(kept::add);
            if (open.hasUntoldLoss()) {
                losses.add(open.stat().inode());
            }
        });
        files.all()
                .forEach(file -> file.opens.forEach(open -> open.describeClose().ifPresent(kept::add)));
        return new Handover(files.leases.id(), files.leases.lastHandle(), kept, losses);
    }

    /** A handle whose close is not answered in time ends with the lease, unless the next process has a {@linkplain OpenFiles#recordReleases record} of it. */
    void abandon(Handover handover) {
        for (int waited = 0; ; waited++) {
            synchronized (calls.monitor) {
                files.leases.closeUnanswered(0);
                if (files.leases.closeDownTo(handover.opens().size()) || waited == CLOSE_MILLIS) {
                    files.leases.abandon();
                    return;
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    Map<Long, OpenFile> resume(Handover handover) {
        Map<Handover.Open, Stat> found = stat(handover);
        Map<Long, OpenFile> opens = new HashMap<>();
        synchronized (calls.monitor) {
            for (long inode : handover.losses()) {
                files.losses.add(
                        inode,
                        new OutcomeUnknownException("", "an earlier process may have lost writes to inode " + inode));
            }
            if (handover.lease() != 0) {
                LeaseKeeper.Held lease = files.leases.inherit(handover.lease(), handover.lastHandle(), found.size());
                found.forEach((open, stat) -> {
                    Handle handle = new Handle(handover.lease(), open.handle());
                    OpenFile file = files.inherit(
                            stat,
                            new OpenOptions(open.reads() || open.onlyUnlocks(), open.writes(), null, false, false));
                    file.inherit(new OpenHandle(lease, handle, path(handover, open)), open);
                    if (open.onlyUnlocks()) {
                        CompletableFuture<?> unused = file.startClose();
                    } else {
                        opens.put(open.key(), file);
                    }
                });
            }
        }
        return opens;
    }

    private static MetroonPath path(Handover handover, Handover.Open open) {
        return MetroonPath.ofEncoded(open.path()).through(new Handle(handover.lease(), open.handle()));
    }

    private Map<Handover.Open, Stat> stat(Handover handover) {
        Map<Handover.Open, Stat> found = new LinkedHashMap<>();
        List<Handover.Open> all = handover.opens();
        for (int first = 0; first < all.size(); first += BATCH_MAX) {
            List<Handover.Open> some = all.subList(first, Math.min(all.size(), first + BATCH_MAX));
            List<Outcome> answers = Waits.repeatable(calls.client
                    .reading(ReadMode.LINEARIZABLE)
                    .batch(some.stream()
                            .<Operation>map(open -> new Operation.GetStat(path(handover, open), false))
                            .toList()));
            for (int i = 0; i < some.size(); i++) {
                MetroonException failure = Calls.failure(answers.get(i));
                // A close without an answer may have arrived.
                boolean closed = some.get(i).onlyUnlocks()
                        && failure instanceof RefusedException
                        && !Waits.wasTurnedAway(failure);
                if (!closed && !Waits.isRefusal(failure, ErrorCode.EFENCED)) {
                    Outcome.Done done = answers.get(i).done();
                    found.put(some.get(i), done.entry());
                    synchronized (calls.monitor) {
                        calls.tellsRoom |= done.room().isPresent();
                    }
                }
            }
        }
        return found;
    }
}
