package io.metroon.files;

import io.metroon.client.MetroonException;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.client.Room;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Decides whether a write may be buffered, which is a promise that it fits. The cluster tells a file's room with its open, and when asked.
 * For a second from then on, this client buffers for that file while all its writes together stay below a sixteenth of this room. The rest
 * is left for other clients, since nothing is reserved, and the last mebibytes are promised to nobody. Writes to all files count, because any of them may share the quota.
 *
 * <p>A program that writes to thousands of files in turn would find each credit expired, and the round trips would keep it that slow. So the
 * more writes have waited for a renewal within a second, the more expired credits each renewal takes along. Guarded by the monitor.
 */
final class Credits {
    static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int PARTS = 16;
    private static final long UNPROMISED_BYTES = 4 << 20;

    /** So many renewals in a second take no others along. */
    private static final int LONE_RENEWALS = 16;

    /** A node tells the room of 64 files in one answer. */
    private static final int RENEWED_ALONG_MAX = 63;

    private final Calls calls;
    private final LongSupplier nanoClock;
    private final LongSupplier unstored;
    /** All bytes that this client has written. Only differences count, so it may wrap. */
    private long spent;

    /** The opens for writing, by the age of their credits. */
    private final Set<OpenFile> holders = new LinkedHashSet<>();

    private int renewals;
    private long renewalsSinceNanos;

    /** So many bytes may be spent beyond a mark. */
    record Credit(long bytes, long mark, long askedNanos) {
        /** With the room in the answer; none if that doesn't tell. */
        Credit granted(Outcome answer) {
            long room = answer instanceof Outcome.Done done
                    ? done.room().map(Room::bytes).orElse(0L)
                    : 0;
            return new Credit(Math.max(0, room - UNPROMISED_BYTES) / PARTS, mark, askedNanos);
        }
    }

    Credits(Calls calls, LongSupplier nanoClock, LongSupplier unstored) {
        this.calls = calls;
        this.renewalsSinceNanos = nanoClock.getAsLong();
        this.nanoClock = nanoClock;
        this.unstored = unstored;
    }

    /** To be taken before the cluster is asked, whose answer may not count what is unstored now. */
    Credit ask() {
        return new Credit(0, spent - unstored.getAsLong(), nanoClock.getAsLong());
    }

    boolean covers(Credit credit, long bytes) {
        return Long.compareUnsigned(spent - credit.mark + bytes, credit.bytes) <= 0;
    }

    void grant(OpenFile open, Credit credit) {
        open.credit = credit;
        holders.remove(open);
        if (open.writes() && open.fence().isPresent()) {
            holders.add(open);
        }
    }

    void forget(OpenFile open) {
        holders.remove(open);
    }

    /** The credit of an open. It is renewed first if it has expired, or is used up while a new one would probably do. */
    CompletableFuture<Credit> of(OpenFile open, long bytes) {
        Credit credit = open.credit;
        return hasExpired(credit) || (!covers(credit, bytes) && unstored.getAsLong() + bytes <= credit.bytes)
                ? renew(open)
                : CompletableFuture.completedFuture(credit);
    }

    private boolean hasExpired(Credit credit) {
        return nanoClock.getAsLong() - credit.askedNanos >= VALID_NANOS;
    }

    private CompletableFuture<Credit> renew(OpenFile open) {
        Credit asked = ask();
        List<OpenFile> opens = takeDue(open, asked.askedNanos);
        List<Operation> queries = opens.stream()
                .<Operation>map(one -> new Operation.GetStat(one.path(), false))
                .toList();
        CompletableFuture<Credit> renewed = new CompletableFuture<>();
        calls.send(calls.client.reading(ReadMode.OWN_WRITES), queries, answers -> {
            for (int i = 0; i < opens.size(); i++) {
                MetroonException failure = Calls.failure(answers.get(i));
                if (failure == null) {
                    grant(opens.get(i), asked.granted(answers.get(i)));
                } else if (i == 0 && failure instanceof RefusedException) {
                    open.credit = asked;
                } else if (i == 0) {
                    renewed.completeExceptionally(failure);
                }
            }
            renewed.complete(open.credit);
        });
        return renewed;
    }

    /** An open, and those that its renewal takes along. They are no holders until they have their answers. */
    private List<OpenFile> takeDue(OpenFile first, long now) {
        if (now - renewalsSinceNanos >= VALID_NANOS) {
            renewalsSinceNanos = now;
            renewals = 0;
        }
        renewals++;
        holders.remove(first);
        int along = Math.min(RENEWED_ALONG_MAX, Math.max(0, renewals - LONE_RENEWALS));
        List<OpenFile> due = Stream.concat(
                        Stream.of(first), holders.stream().limit(along).filter(other -> hasExpired(other.credit)))
                .toList();
        due.forEach(holders::remove);
        return due;
    }

    void spend(long bytes) {
        spent += bytes;
    }
}
