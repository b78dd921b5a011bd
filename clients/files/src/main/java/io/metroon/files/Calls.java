package io.metroon.files;

import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts requests, and handles their answers under the monitor. A handler may run before the method that got it returns. */
final class Calls {
    final MetroonClient client;
    final Object monitor = new Object();
    /** Whether the cluster has told the room of a file. It then has feature level 12, and can also put writes in order. */
    boolean tellsRoom;

    Calls(MetroonClient client) {
        this.client = client;
    }

    /** Sends operations in one request. The handler gets an outcome for each. */
    void send(List<Operation> operations, Consumer<List<Outcome>> handler) {
        // A single one may be too large for a batch, and can share a request with those of other files.
        this.<List<Outcome>>start(
                () -> operations.size() == 1
                        ? client.execute(operations.get(0)).thenApply(List::<Outcome>of)
                        : client.batch(operations),
                (outcomes, failure) -> handler.accept(
                        outcomes != null
                                ? outcomes
                                : Collections.nCopies(operations.size(), new Outcome.Failed(Waits.cause(failure)))));
    }

    /** Starts a request. The handler gets either its result or its failure. */
    <T> void start(
            Supplier<CompletableFuture<T>> request, BiConsumer<@Nullable T, @Nullable MetroonException> handler) {
        CompletableFuture<T> answer;
        try {
            answer = request.get();
        } catch (RuntimeException unsent) {
            answer = CompletableFuture.failedFuture(unsent);
        }
        CompletableFuture<T> unused = answer.whenComplete((result, failure) -> {
            synchronized (monitor) {
                handler.accept(result, failure == null ? null : Waits.cause(failure));
            }
        });
    }

    static @Nullable MetroonException failure(Outcome outcome) {
        return outcome instanceof Outcome.Failed failed ? failed.cause() : null;
    }
}
