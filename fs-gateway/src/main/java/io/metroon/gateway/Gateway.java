package io.metroon.gateway;

import io.metroon.gateway.admission.Admission;
import io.metroon.gateway.admission.FairQueue;
import io.metroon.gateway.admission.RequestMemory;
import io.metroon.gateway.auth.Authenticator;
import io.metroon.gateway.auth.Passwords;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.gateway.content.ContentService;
import io.metroon.gateway.content.InlineContent;
import io.metroon.gateway.content.StoredContent;
import io.metroon.gateway.facade.Facade;
import io.metroon.gateway.facade.Gate;
import io.metroon.gateway.facade.NodeInfo;
import io.metroon.gateway.http.Bounds;
import io.metroon.gateway.page.PageFacade;
import io.metroon.gateway.rest.RestFacade;
import io.metroon.gateway.s3.Lifecycle;
import io.metroon.gateway.s3.PublicFacade;
import io.metroon.gateway.s3.RetryingNamespace;
import io.metroon.gateway.s3.S3Config;
import io.metroon.gateway.s3.S3Gate;
import io.metroon.gateway.server.BrowserRules;
import io.metroon.gateway.server.Dispatcher;
import io.metroon.gateway.server.GatewayConfig;
import io.metroon.gateway.server.HttpGate;
import io.metroon.gateway.server.HttpMetrics;
import io.metroon.gateway.server.HttpServerVerticle;
import io.metroon.gateway.server.ProxyRules;
import io.metroon.gateway.server.ResponseWriter;
import io.metroon.gateway.webdav.DavFacade;
import io.metroon.gateway.webhdfs.WebHdfsFacade;
import io.metroon.namespace.NamespaceService;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.ServerSSLOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server of one node: all façades on one port and S3 on another, over one {@link NamespaceService}. Thread-safe.
 */
public final class Gateway {
    private final Vertx vertx;
    private final GatewayConfig config;

    private final RestFacade rest;
    private final @Nullable Lifecycle lifecycle;
    private final Authenticator authenticator;
    private final List<Supplier<HttpServerVerticle>> ports = new ArrayList<>();
    private final AtomicBoolean draining = new AtomicBoolean();
    private final List<String> deployments = Collections.synchronizedList(new ArrayList<>());
    private final List<HttpServerVerticle> servers = Collections.synchronizedList(new ArrayList<>());

    private volatile Supplier<Optional<String>> hold = Optional::empty;

    /**
     * A gateway that stores only small content, in the namespace. {@link #start} makes it listen.
     *
     * @param vertx provides the event loops; the gateway doesn't close it
     * @param config addresses and limits
     * @param service executes commands and queries
     * @param node what the gateway needs to know of its node
     * @param registry takes the metrics, which {@code /metrics} serves
     * @param more further façades, such as cluster administration
     */
    public Gateway(
            Vertx vertx,
            GatewayConfig config,
            NamespaceService service,
            NodeInfo node,
            PrometheusMeterRegistry registry,
            List<Facade> more) {
        this(vertx, config, service, new InlineContent(service), node, registry, more, null);
    }

    /**
     * A gateway that stores content of any size.
     *
     * @param contents where large content is stored
     * @param more further façades, such as cluster administration
     */
    public Gateway(
            Vertx vertx,
            GatewayConfig config,
            NamespaceService service,
            ContentConfig contents,
            NodeInfo node,
            PrometheusMeterRegistry registry,
            List<Facade> more) {
        this(vertx, config, service, contents, node, registry, more, null);
    }

    /** The same, which serves S3 too unless {@code s3} is null. */
    public Gateway(
            Vertx vertx,
            GatewayConfig config,
            NamespaceService service,
            ContentConfig contents,
            NodeInfo node,
            PrometheusMeterRegistry registry,
            List<Facade> more,
            @Nullable S3Config s3) {
        this(vertx, config, service, new StoredContent(service, contents), node, registry, more, s3);
    }

    private Gateway(
            Vertx vertx,
            GatewayConfig config,
            NamespaceService service,
            ContentService contents,
            NodeInfo node,
            PrometheusMeterRegistry registry,
            List<Facade> more,
            @Nullable S3Config s3) {
        this.vertx = vertx;
        this.config = config;
        Bounds bounds = config.bounds();
        Admission admission = new Admission(
                "requests in flight",
                "http.requests",
                bounds.requestsInFlightMax(),
                bounds.shares().requestsMax(),
                RequestMemory.Budgets.of(Runtime.getRuntime().maxMemory(), bounds));
        FairQueue queue = new FairQueue(bounds.shares().servedMax());
        HttpMetrics metrics = new HttpMetrics(registry, admission, queue);
        Passwords passwords = new Passwords();
        authenticator = new Authenticator(
                service,
                passwords,
                config.access().provider(),
                config.access().certified(),
                config.access().needsUsers() && !isLoopback(GatewayConfig.listening(config.host())),
                bounds.timeout());
        BiFunction<Gate, NamespaceService, Dispatcher> dispatchers = (gate, seen) -> new Dispatcher(
                seen,
                contents.through(seen),
                bounds,
                gate,
                new ProxyRules(config.origins()),
                admission,
                queue,
                new ResponseWriter(vertx, bounds, service, node.nodeId(), gate, metrics));
        rest = new RestFacade(
                config.version(),
                node,
                registry,
                passwords,
                () -> draining.get() ? Optional.of("the node is shutting down") : hold.get(),
                bounds,
                s3 == null ? null : s3.keys(),
                authenticator::key,
                this::s3Port);
        DavFacade dav = new DavFacade(node);
        PageFacade page = new PageFacade(node);
        List<Facade> facades =
                new ArrayList<>(List.of(rest, dav, dav.serverRoot(page::index), page, new WebHdfsFacade(node)));
        facades.add(new PublicFacade(s3));
        facades.addAll(more);
        Dispatcher main = dispatchers.apply(new HttpGate(new BrowserRules(config, node), authenticator), service);
        addPort(config.port(), true, main.router(facades), main);
        lifecycle = s3 == null ? null : new Lifecycle(vertx, service, s3.root(), Clock.systemUTC());
        if (s3 != null) {
            RetryingNamespace retrying = new RetryingNamespace(service);
            S3Gate gate = new S3Gate(s3, authenticator, retrying, rest::ready);
            Dispatcher objects = dispatchers.apply(gate, retrying);
            // As AWS, without HTTP/2: clients sign headers that it doesn't have.
            addPort(s3.port(), false, objects.all(gate), objects);
        }
    }

    /** Lets {@code /health/ready} fail while there is a reason. Other requests are served. */
    public void holdReadiness(Supplier<Optional<String>> reason) {
        hold = reason;
    }

    /** Serves nobody until there are users, not even this machine. */
    public void requireUsers() {
        authenticator.requireUsers();
    }

    private void addPort(int port, boolean http2, Handler<HttpServerRequest> handler, Dispatcher dispatcher) {
        int shared = portForAll(port);
        ports.add(() -> new HttpServerVerticle(config, shared, http2, handler, dispatcher));
    }

    /**
     * Starts listening.
     *
     * @return the port
     * @throws IllegalStateException if other machines could connect and {@link GatewayConfig.Access} doesn't allow it
     */
    public Future<Integer> start() {
        if (!config.access().beyondLoopback() && !isLoopback(GatewayConfig.listening(config.host()))) {
            throw new IllegalStateException("can't bind " + config.host()
                    + ": without TLS only loopback addresses are allowed, such as 127.0.0.1");
        }
        Future<?> listening = Future.succeededFuture();
        for (Supplier<HttpServerVerticle> port : ports) {
            listening = listening.compose(earlier -> listen(port));
        }
        if (lifecycle != null) {
            listening = listening.onSuccess(all -> lifecycle.start());
        }
        return listening.map(all -> servers.get(0).actualPort());
    }

    /** The port for S3; 0 unless the gateway listens there. */
    public int s3Port() {
        return servers.size() > config.eventLoops()
                ? servers.get(config.eventLoops()).actualPort()
                : 0;
    }

    private Future<?> listen(Supplier<HttpServerVerticle> port) {
        return vertx.deployVerticle(
                        () -> {
                            HttpServerVerticle server = port.get();
                            servers.add(server);
                            return server;
                        },
                        new DeploymentOptions().setInstances(config.eventLoops()))
                .map(deployments::add);
    }

    /** Uses other certificates for new connections; fails, and changes nothing, if they are unusable. */
    public Future<Void> renew(ServerSSLOptions tls) {
        return Future.join(List.copyOf(servers).stream()
                        .map(server -> server.renew(tls))
                        .toList())
                .mapEmpty();
    }

    /** Closes the connections whose session of TLS matches. */
    public void closeConnections(Predicate<SSLSession> unwanted) {
        List.copyOf(servers).forEach(server -> server.closeConnections(unwanted));
    }

    /** Vert.x binds servers with the same negative port to the same free port; a random number keeps gateways apart. */
    private static int portForAll(int port) {
        return port == 0 ? -ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE) : port;
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new IllegalStateException("can't bind " + host + ": unknown host", e);
        }
    }

    /**
     * Refuses new connections and reports the node as not ready, lets requests in flight finish within the configured
     * time, then closes the rest. May be called twice.
     */
    public Future<Void> stop() {
        draining.set(true);
        rest.endStreams();
        if (lifecycle != null) {
            lifecycle.stop();
        }
        List<Future<Void>> stops = new ArrayList<>();
        for (String deployment : List.copyOf(deployments)) {
            deployments.remove(deployment);
            stops.add(vertx.undeploy(deployment));
        }
        return Future.join(stops).mapEmpty();
    }
}
