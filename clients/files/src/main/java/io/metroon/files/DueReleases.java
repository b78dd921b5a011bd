package io.metroon.files;

import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.RangeLock;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tells a {@linkplain OpenFiles#recordReleases recorder} of the unlocks and closes that the cluster may still lack. Guarded by the monitor. */
final class DueReleases {
    /** Each with what removes its record. */
    private final Map<Holder, Runnable> unlocks = new HashMap<>();

    private final Map<Handle, Runnable> closes = new HashMap<>();
    private @Nullable Function<LeaseOperation, Runnable> recorder;

    private record Holder(long inode, FileLocks.Owner owner) {}

    void recordWith(Function<LeaseOperation, Runnable> next) {
        recorder = next;
    }

    /** Precedes the end of all locks of an owner on a file. Returns what to run when that needs no repetition. */
    Runnable unlocks(long inode, OpenHandle through, RangeLock everything) {
        if (recorder == null) {
            return () -> {};
        }
        Holder holder = new Holder(inode, new FileLocks.Owner(everything.owner(), everything.flock()));
        Runnable removal = recorder.apply(new LeaseOperation.Lock(through.id(), everything));
        run(unlocks.put(holder, removal));
        return () -> {
            if (unlocks.remove(holder, removal)) {
                removal.run();
            }
        };
    }

    /** Precedes a request for a lock, which an earlier unlock must not end. */
    void locks(long inode, FileLocks.Owner owner) {
        run(unlocks.remove(new Holder(inode, owner)));
    }

    void closes(OpenHandle handle) {
        if (recorder != null && !closes.containsKey(handle.id())) {
            closes.put(handle.id(), recorder.apply(new LeaseOperation.Close(handle.id())));
        }
    }

    void closed(OpenHandle handle) {
        run(closes.remove(handle.id()));
    }

    /** For a lease that has ended. */
    void clear() {
        unlocks.values().forEach(Runnable::run);
        closes.values().forEach(Runnable::run);
        unlocks.clear();
        closes.clear();
    }

    /** Leaves the records to another process. */
    void abandon() {
        recorder = null;
        unlocks.clear();
        closes.clear();
    }

    private static void run(@Nullable Runnable removal) {
        if (removal != null) {
            removal.run();
        }
    }
}
