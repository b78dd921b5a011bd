package io.metroon.replica.snapshot;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;

/** Writes fetched chunks into the snapshot store, where they survive a restart. For a state machine without a disk of its own. */
public record StoredFetch(SnapshotStore store, Function<SnapshotStore.Snapshot, FetchedState> whole)
        implements SnapshotFetch.Target {
    @Override
    public List<Integer> stage(SnapshotManifest manifest) throws IOException {
        return store.stage(manifest);
    }

    @Override
    public void put(SnapshotManifest manifest, int number, byte[] bytes) throws IOException {
        store.put(manifest, number, bytes);
    }

    @Override
    public FetchedState complete(SnapshotManifest manifest) throws IOException {
        return whole.apply(store.complete(manifest));
    }
}
