package io.metroon.node;

import io.metroon.gateway.server.GatewayConfig;
import io.metroon.node.bootstrap.Startup;
import io.metroon.node.config.ConfigException;
import io.metroon.node.config.DirectoryMark;
import io.metroon.node.config.EmptyDirectory;
import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.NodeSettings;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node in this process until SIGTERM. */
public final class NodeRun {
    private static final long CLOSE_SECONDS_MAX = 25;

    /** Short, since the audit log may be on the disk that has failed. */
    private static final Duration AUDIT_AT_FAILURE_MAX = Duration.ofMillis(200);

    private final Source source;
    private final boolean moved;
    private final Logger log = LoggerFactory.getLogger(NodeRun.class);
    private volatile List<String> hosts = List.of();
    private volatile int exitCode = NodeExit.STOPPED;

    /** Reads the settings. */
    @FunctionalInterface
    public interface Source {
        /** Called once, when logging works. */
        NodeSettings read() throws ConfigException, IOException;
    }

    /**
     * A run with these settings.
     *
     * @param moved whether to accept a directory that looks like a copy, because it was only moved
     */
    public NodeRun(Source source, boolean moved) {
        this.source = source;
        this.moved = moved;
    }

    /** Configures logging, unless the command line does. Call it before the first logger is created. */
    public static void configureLogging() {
        NodeLog.turnOn();
        System.setProperty("vertx.logger-delegate-factory-class-name", "io.vertx.core.logging.SLF4JLogDelegateFactory");
    }

    /** A Vert.x that resolves the names of members as a node does. */
    public static Vertx vertx(NodeConfig config) {
        return ConnectionLimit.vertx(config);
    }

    /** Runs the node until SIGTERM ends the process; returns a code of {@link NodeExit} if it can't start. */
    public int untilStopped() {
        try {
            NodeSettings settings = source.read();
            settings.ignored()
                    .forEach(name -> log.warn("the environment variable {} is no setting, and is ignored", name));
            NodeConfig config = settings.config();
            hosts = Stream.of(config.own().http(), config.own().peer())
                    .map(own -> GatewayConfig.listening(own.host()))
                    .toList();
            // Before anything is written: the directory may be the place where the disk is not mounted yet.
            EmptyDirectory directory = new EmptyDirectory(new NodeDirectory(config.data()));
            if (!directory.isFormatted() && !directory.isPermitted() && settings.container() == null) {
                throw new IOException("the node can't start: this data directory is not formatted: " + config.data()
                        + " has neither meta.a nor meta.b. Mount its disk, or see \"metroon node --help\"");
            }
            Startup startup = new Startup(settings);
            Vertx vertx = ConnectionLimit.vertx(config);
            startup.prepare(vertx);
            NodeLog.audit(config.data());
            if (moved) {
                new DirectoryMark(new NodeDirectory(config.data())).write();
            }
            NodeVerticle node = new NodeVerticle(config, startup, this::fail);
            vertx.deployVerticle(node).toCompletionStage().toCompletableFuture().join();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> close(vertx, node), "metroon-shutdown"));
            node.followStart();
            new CountDownLatch(1).await();
        } catch (AccessDeniedException e) {
            log.error("the node's user has no access to {}", e.getFile());
        } catch (ConfigException | IOException | IllegalArgumentException e) {
            log.error("{}", e.getMessage());
        } catch (CompletionException e) {
            log.error(
                    "the node can't start: {}",
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
            return NodeExit.of(e, hosts, NodeExit.REFUSED);
        } catch (InterruptedException e) {
            log.error("the node's main thread was interrupted");
        } finally {
            NodeLog.flush();
        }
        return NodeExit.REFUSED;
    }

    private void close(Vertx vertx, NodeVerticle node) {
        log.info("stopping, as requested");
        CountDownLatch closed = new CountDownLatch(1);
        node.handOver().onComplete(done -> vertx.close().onComplete(stopped -> closed.countDown()));
        try {
            if (!closed.await(CLOSE_SECONDS_MAX, TimeUnit.SECONDS)) {
                log.warn("not closed after {} s; the next start recovers", CLOSE_SECONDS_MAX);
            }
        } catch (InterruptedException e) {
            log.warn("interrupted while closing; the next start recovers");
        }
        NodeLog.flushAudit();
        halt();
    }

    // Not System.exit: a clean close would write a state that can't be trusted, or to a failed disk.
    private void fail(String reason, Throwable cause) {
        exitCode = NodeExit.of(cause, hosts, NodeExit.FAILED);
        try {
            NodeLog.flushAudit(AUDIT_AT_FAILURE_MAX);
        } finally {
            halt();
        }
    }

    private void halt() {
        try {
            NodeLog.flush();
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }
}
