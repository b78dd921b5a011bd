package io.metroon.node.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.gateway.http.HttpErrors;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class QueryThreadsTest {
    private static int status(QueryThreads threads) {
        return CompletableFuture.completedFuture(200)
                .thenApplyAsync(status -> status, threads::executeOrRefuse)
                .exceptionally(failure -> HttpErrors.of(failure).status())
                .join();
    }

    @Test
    void aRequestAtANodeThatStops_isToldToTryAgain() {
        QueryThreads threads = new QueryThreads(1, 1);
        try (threads) {
            assertThat(status(threads)).isEqualTo(200);
        }

        assertThat(status(threads)).isEqualTo(503);
    }
}
