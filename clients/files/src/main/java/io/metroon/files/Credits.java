package io.metroon.files;

import io.metroon.client.Outcome;
import io.metroon.client.Room;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides whether a write may be buffered, which is a promise that it fits. The cluster tells a file's room with its open, and when asked.
 * For a second from then on, this client buffers for that file while all its writes together stay below a sixteenth of this room. The rest
 * is left for other clients, since nothing is reserved, and the last mebibytes are promised to nobody. Writes to all files count, because any of them may share the quota.
 */
final class Credits {
    static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int PARTS = 16;
    private static final long UNPROMISED_BYTES = 4 << 20;

    private final LongSupplier nanoClock;
    private final LongSupplier unstored;
    /** All bytes that this client has written. Only differences count, so it may wrap. */
    private long spent;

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

    Credits(LongSupplier nanoClock, LongSupplier unstored) {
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

    /** Whether a credit is too old, or is used up while a new one would probably do. */
    boolean needsRenewal(Credit credit, long bytes) {
        return nanoClock.getAsLong() - credit.askedNanos >= VALID_NANOS
                || (!covers(credit, bytes) && unstored.getAsLong() + bytes <= credit.bytes);
    }

    void spend(long bytes) {
        spent += bytes;
    }
}
