package io.metroon.fuse.restart;

import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.RangeLock;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.kernel.SharedState;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Records the unlocks and closes that the cluster has not confirmed. The kernel doesn't repeat them, and their descriptors may be gone.
 *
 * <pre>
 * release = lease(8) clusterHandle(8) what(8) owner(8)
 * </pre>
 */
final class ReleaseRecords {
    private static final long HANDLE = 0;
    private static final long RECORD_LOCKS = 1;
    private static final long FLOCK = 2;

    private final SharedState state;
    private List<Integer> inherited;

    /** A handle, and unless {@code what} is {@link #HANDLE} an owner whose locks of its file must end. */
    record Due(Handle handle, long what, long owner) {
        boolean unlocks() {
            return what != HANDLE;
        }

        LeaseOperation unlock() {
            return new LeaseOperation.Lock(
                    handle, new RangeLock(owner, what == FLOCK, RangeLock.Type.NONE, 0, RangeLock.TO_THE_END, 0));
        }
    }

    ReleaseRecords(SharedState state, OpenFiles files) {
        this.state = state;
        inherited = state.slots(SharedState.Kind.RELEASE);
        files.recordReleases(this::add);
    }

    private Runnable add(LeaseOperation release) {
        return switch (release) {
            case LeaseOperation.Close(Handle handle) -> add(handle, HANDLE, 0);
            case LeaseOperation.Lock(Handle handle, RangeLock lock) ->
                add(handle, lock.flock() ? FLOCK : RECORD_LOCKS, lock.owner());
            default -> throw new IllegalArgumentException(release + " releases nothing");
        };
    }

    private Runnable add(Handle handle, long what, long owner) {
        try {
            int slot = state.add(
                    SharedState.Kind.RELEASE, SharedState.record("", handle.lease(), handle.id(), what, owner));
            return () -> state.remove(slot);
        } catch (IllegalStateException full) {
            // The release itself must go out all the same.
            return () -> {};
        }
    }

    /** Those of earlier processes. */
    List<Due> inherited() {
        return inherited.stream().map(state::get).map(ReleaseRecords::read).toList();
    }

    private static Due read(ByteBuffer record) {
        return new Due(new Handle(record.getLong(), record.getLong()), record.getLong(), record.getLong());
    }

    /** Precedes the first request: an owner may lock again, and a further crash must not end that lock. */
    void dropInherited() {
        inherited.forEach(state::remove);
        inherited = List.of();
    }
}
