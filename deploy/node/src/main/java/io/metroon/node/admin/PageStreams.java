package io.metroon.node.admin;

import io.metroon.content.Transfers;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.BodyOutput;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.Response;
import io.metroon.node.damage.Pages;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Streams the {@link Pages} of one route. A page is made when the one before was sent. */
final class PageStreams {
    static final String MEDIA_TYPE = "application/x-ndjson";

    /** Each keeps a state and a few MiB on the heap. */
    private static final int RUNNING_MAX = 2;

    /** While a page waits for a node or the bucket, empty lines keep the connection open. */
    private static final long SILENCE_SECONDS = 2;

    private final Semaphore running = new Semaphore(RUNNING_MAX);

    /** {@code begin} may block, and refuse. When it returns, this node has caught up, and the sender must still be an operator. */
    Future<Response> stream(Exchange call, Callable<Pages> begin) {
        return Future.succeededFuture(Response.streamed(MEDIA_TYPE, out -> {
            if (!running.tryAcquire()) {
                return Future.failedFuture(HttpErrors.unavailable("this node runs " + RUNNING_MAX + " checks already"));
            }
            // Not a worker of the gateway: a page waits for answers that those workers give.
            ExecutorService thread = Executors.newSingleThreadExecutor(Transfers.threads("check"));
            return on(thread, call, begin)
                    .compose(check -> call.requireOperator().map(check))
                    .compose(check -> AsyncLoop.whileTrue(
                            () -> send(on(thread, call, check::next), out).map(sent -> !check.isDone())))
                    .onComplete(ended -> {
                        thread.execute(running::release);
                        thread.shutdown();
                    });
        }));
    }

    private static <T> Future<T> on(Executor thread, Exchange call, Callable<T> work) {
        return call.here(CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (Exception e) {
                        throw new ProblemException(HttpErrors.of(e));
                    }
                },
                thread));
    }

    private static Future<Void> send(Future<Buffer> page, BodyOutput out) {
        return AsyncLoop.whileTrue(() -> page.timeout(SILENCE_SECONDS, TimeUnit.SECONDS)
                .transform(waited -> page.isComplete()
                        ? page.compose(out::write).map(false)
                        : out.write("\n").map(true)));
    }
}
