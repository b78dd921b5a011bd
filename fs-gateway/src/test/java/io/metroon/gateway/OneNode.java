package io.metroon.gateway;

import io.metroon.gateway.facade.NodeInfo;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A node of a cluster of two, with 1 GiB of free disk space. */
public final class OneNode implements NodeInfo {
    @Override
    public String nodeId() {
        return "n1";
    }

    @Override
    public Set<String> origins() {
        return Set.of("http://127.0.0.1:8420", "http://127.0.0.1:8421");
    }

    @Override
    public CompletionStage<Long> diskFree() {
        return CompletableFuture.completedFuture(1L << 30);
    }
}
