package io.metroon.node.admin;

import io.metroon.content.ContentStore;
import io.metroon.node.content.SpaceAdmin;
import io.metroon.node.status.SpaceStatus;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A cluster in the middle of a move, for the tests of routes. */
final class FixedSpace implements SpaceAdmin {
    @Override
    public CompletionStage<SpaceStatus> status() {
        return CompletableFuture.completedFuture(
                new SpaceStatus("s3://files/one", 168, 1, 2, 3, 4, -1, new TreeMap<>(Map.of(1, 5L, 2, -1L))));
    }

    @Override
    public CompletionStage<Void> move(String location) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> takeOver() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<ContentStore.Sweep> sweep(int part) {
        return CompletableFuture.completedFuture(ContentStore.Sweep.KEPT);
    }
}
