package io.metroon.files;

import io.metroon.client.Anchor;
import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.RangeLock;

/**
 * A file that the cluster holds open for this client.
 *
 * @param lease what the handle ends with
 * @param id never used twice
 * @param path leads to the file wherever it is, also without a name
 */
record OpenHandle(LeaseKeeper.Held lease, Handle id, MetroonPath path) {
    /** The path for a change that must not land {@linkplain Anchor.Opened#seen late}. */
    MetroonPath pathAsOf(long seen) {
        return path.anchored(new Anchor.Opened(id, seen));
    }

    Operation lock(RangeLock lock) {
        return new LeaseOperation.Lock(id, lock);
    }

    Operation close() {
        return new LeaseOperation.Close(id);
    }
}
