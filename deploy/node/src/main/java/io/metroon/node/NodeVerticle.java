package io.metroon.node;

import io.metroon.namespace.store.DamagedStoreException;
import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.Address;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.runtime.SleepingEventLoops;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node on its own Vert.x, created by {@link ConnectionLimit#vertx}. The deployment completes when the node listens for HTTP.
 * Undeploying lets requests in flight finish, then closes everything cleanly. Deploy it once.
 */
final class NodeVerticle extends VerticleBase {
    private static final Logger LOG = LoggerFactory.getLogger(MetroonNode.class);

    /** Each start that meets damage gives up a state, and a node has fewer. */
    private static final int STARTS_MAX = 32;

    private final NodeConfig config;
    private final Startup startup;
    private final NodeFailure onFailure;
    private final Promise<Void> serving = Promise.promise();
    private volatile @Nullable NodeComponents components;
    private volatile int httpPort;
    private int starts;
    private boolean stopping;

    NodeVerticle(NodeConfig config, Startup startup, NodeFailure onFailure) {
        this.startup = startup;
        this.config = config;
        this.onFailure = onFailure;
    }

    @Override
    public Future<?> start() {
        starts++;
        // This event loop will step the core. Vert.x hands its loops out in turn, and has only two on one processor.
        SleepingEventLoops.reserve(context);
        return vertx.executeBlocking(() -> NodeComponents.open(vertx, config, startup, this::failed))
                .compose(opened -> {
                    components = opened;
                    return opened.gateway().start();
                })
                .onSuccess(port -> {
                    httpPort = port;
                    LOG.info(
                            "node {} listens on {}",
                            config.node(),
                            config.url(new Address(config.own().http().host(), port).toString()));
                    recover(Objects.requireNonNull(components));
                })
                .<Void>mapEmpty()
                .recover(failure -> close().transform(
                                closed -> startsAgain(failure) ? start().mapEmpty() : Future.failedFuture(failure)));
    }

    /** The damaged file was set aside, so the next start continues with an older state, or with that of a peer. */
    private boolean startsAgain(Throwable failure) {
        boolean again = failure instanceof DamagedStoreException && starts < STARTS_MAX && !stopping;
        if (again) {
            LOG.warn("{}; node {} starts again without it", failure.getMessage(), config.node());
        }
        return again;
    }

    // The gateway listens already, so that the node can be asked for its status.
    private void recover(NodeComponents opened) {
        vertx.executeBlocking(() -> {
                    opened.recover();
                    return null;
                })
                .onSuccess(done -> {
                    LOG.info(
                            "node {} has recovered up to slot {} and joins its cluster",
                            config.node(),
                            opened.revision());
                    serving.tryComplete();
                })
                .recover(failure -> failure instanceof DamagedStoreException
                        ? close().compose(closed ->
                                startsAgain(failure) ? start().mapEmpty() : Future.failedFuture(failure))
                        : Future.failedFuture(failure))
                .onFailure(failure -> {
                    // The replica may run already.
                    NodeComponents open = components;
                    NodeFailure first = open == null ? this::failed : open::fail;
                    first.onFailure("the node can't start", failure);
                });
    }

    /** Completes when the node has read its snapshot and log and takes part in its cluster. */
    Future<Void> serving() {
        return serving.future();
    }

    /** Runs {@link Startup#follow} once the node serves. Blocks. */
    void followStart() throws InterruptedException {
        boolean serves = serving()
                .map(true)
                .otherwise(false)
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        NodeComponents opened = components;
        if (serves && opened != null) {
            opened.follow(startup);
        }
    }

    /** The port for HTTP; 0 before the node is deployed. */
    int httpPort() {
        return httpPort;
    }

    private void failed(String reason, Throwable cause) {
        if (!NodeExit.isRefusal(cause)) {
            LOG.error("the cause of the failure:", cause);
        }
        LOG.error(
                "node {} stops: {}: {}",
                config.node(),
                reason,
                Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
        serving.tryFail(cause);
        onFailure.onFailure(reason, cause);
    }

    /** Lets another node lead; call it before undeploying. Never fails. */
    Future<?> handOver() {
        NodeComponents opened = components;
        return opened == null
                ? Future.succeededFuture()
                : vertx.executeBlocking(() -> {
                            opened.handOver();
                            return null;
                        })
                        .otherwiseEmpty();
    }

    @Override
    public Future<?> stop() {
        stopping = true;
        return close();
    }

    private Future<?> close() {
        NodeComponents opened = components;
        components = null;
        if (opened == null) {
            return Future.succeededFuture();
        }
        LOG.info("node {} finishes the requests in flight", config.node());
        // Vert.x may have undeployed the gateway's servers before this verticle, which
        // does the same; then they are unknown.
        return opened.gateway()
                .stop()
                .otherwiseEmpty()
                .compose(stopped -> vertx.executeBlocking(() -> {
                    opened.close();
                    return null;
                }))
                .onSuccess(done -> LOG.info("node {} is closed", config.node()));
    }
}
