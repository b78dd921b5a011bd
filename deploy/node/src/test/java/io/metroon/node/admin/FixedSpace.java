package io.metroon.node.admin;

import io.metroon.content.ContentStore;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.version.VersionTotals;
import io.metroon.namespace.store.MemoryRunFiles;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.node.content.SpaceAdmin;
import io.metroon.node.damage.ContentCheck;
import io.metroon.node.damage.GivenDamage;
import io.metroon.node.status.EncryptionStatus;
import io.metroon.node.status.SpaceStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A cluster in the middle of a move, for the tests of routes. */
final class FixedSpace implements SpaceAdmin {
    static SpaceFacade facade() {
        Namespace empty =
                new Namespace(new NamespaceStore(new MemoryRunFiles(), Runnable::run, Long.MAX_VALUE), Limits.DEFAULT);
        return new SpaceFacade(
                new FixedSpace(), (path, read) -> new ContentCheck(empty.state(), path, new GivenDamage(Map.of())));
    }

    @Override
    public CompletionStage<SpaceStatus> status() {
        return CompletableFuture.completedFuture(new SpaceStatus(
                "s3://files/one",
                168,
                1,
                2,
                3,
                VersionTotals.NONE,
                0,
                0,
                4,
                -1,
                new TreeMap<>(Map.of(1, 5L, 2, -1L)),
                new EncryptionStatus(List.of("age1"), "00", 1, true, false, true)));
    }

    @Override
    public CompletionStage<Void> move(String location) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> takeOver(boolean force) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<ContentStore.Sweep> sweep(int part) {
        return CompletableFuture.completedFuture(ContentStore.Sweep.KEPT);
    }

    @Override
    public CompletionStage<Void> rotateKey() {
        return CompletableFuture.completedFuture(null);
    }
}
