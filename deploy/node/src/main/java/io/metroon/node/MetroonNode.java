package io.metroon.node;

import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.NodeConfig;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A node inside another Vert.x application: {@code vertx.deployVerticle(new MetroonNode(config))}. Several can run in one
 * process, each with its own directory and ports. A node creates its own Vert.x, since only
 * that can limit the connections which it accepts.
 *
 * <p>The deployment completes when the node listens for HTTP; {@link #serving} when it has read its snapshot and log and
 * answers requests. Undeploying lets requests in flight finish, then closes everything cleanly. It has no deadline, and waits for a disk that hangs.
 * Deploy it once.
 */
public final class MetroonNode extends VerticleBase {
    private final NodeConfig config;
    private final Startup startup;
    private final NodeVerticle node;
    private final Promise<Void> serving = Promise.promise();
    private volatile @Nullable Vertx own;

    /** A node that, if it fails, logs the reason and stops answering. */
    public MetroonNode(NodeConfig config) {
        this(config, (reason, cause) -> {});
    }

    /**
     * A node.
     *
     * @param config its configuration; its directory must have been formatted for it
     * @param onFailure called when the node has to stop, on any thread
     */
    public MetroonNode(NodeConfig config, NodeFailure onFailure) {
        this.config = config;
        this.startup = new Startup(config);
        this.node = new NodeVerticle(config, startup, onFailure);
    }

    @Override
    public Future<?> start() {
        node.serving().onComplete(result -> context.runOnContext(here -> serving.handle(result)));
        // Making a Vert.x and waiting for the peers block, so they are not done on this event loop.
        CompletableFuture<String> deployed = CompletableFuture.supplyAsync(
                        this::prepare, task -> new Thread(task, "metroon-start").start())
                .thenCompose(made -> made.deployVerticle(node).toCompletionStage());
        return Future.fromCompletionStage(deployed, context)
                .recover(failure -> stop().transform(stopped -> Future.failedFuture(failure)));
    }

    private Vertx prepare() {
        Vertx made = ConnectionLimit.vertx(config);
        own = made;
        try {
            startup.prepare(made);
            return made;
        } catch (ConfigException | IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    /** Completes when the node has read its snapshot and log and takes part in its cluster. */
    public Future<Void> serving() {
        return serving.future();
    }

    /** The port for HTTP, for a configuration with port 0; 0 before the node is deployed. */
    public int httpPort() {
        return node.httpPort();
    }

    @Override
    public Future<?> stop() {
        Vertx made = own;
        return made == null
                ? Future.succeededFuture()
                : Future.fromCompletionStage(made.close().toCompletionStage(), context);
    }
}
