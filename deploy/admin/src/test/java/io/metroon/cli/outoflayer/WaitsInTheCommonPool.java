package io.metroon.cli.outoflayer;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

final class WaitsInTheCommonPool {
    private WaitsInTheCommonPool() {}

    static Executor later() {
        return CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
    }
}
