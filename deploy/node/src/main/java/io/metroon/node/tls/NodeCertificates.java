package io.metroon.node.tls;

import io.metroon.node.config.NodeConfig;
import io.metroon.node.config.TlsFiles;
import io.metroon.replica.transport.CertifiedNode;
import io.metroon.replica.transport.PeerTls;
import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.ServerSSLOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates of a node with TLS: one for other nodes, and one for clients, which may be the same. {@link #reload}
 * reads the files again; connections keep the certificates that they began with. Thread-safe.
 */
public final class NodeCertificates implements PeerTls {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);

    private static final Pattern KUBERNETES_SERVICE = Pattern.compile("(([^.]+)\\.[^.]+)\\.svc(\\.cluster\\.local)?");

    private final Vertx vertx;
    private final NodeConfig config;
    private volatile Loaded loaded;
    /** One object for all requests, since connections are shared only between equal options. */
    private volatile ClientSSLOptions toGateways;

    /** Absent if no certificate can name a user. */
    private volatile @Nullable UserCertificates users;

    private volatile RevokedCertificates revoked;

    private final Set<String> hosts = ConcurrentHashMap.newKeySet();
    private volatile String refusal = "";
    private volatile boolean hasPeers;

    /**
     * What the files contain.
     *
     * @param nodes for other nodes; absent if they are reached without TLS
     * @param clients for clients
     */
    private record Contents(@Nullable Credentials nodes, Credentials clients) {}

    /**
     * The {@link Contents} in use.
     *
     * @param nodesKey the key that other nodes see: that for clients if there is no other
     * @param expiry when the first certificate runs out
     * @param due when the first certificate should have been renewed
     */
    private record Loaded(
            @Nullable Credentials nodes,
            Credentials clients,
            KeyCertOptions nodesKey,
            KeyCertOptions clientsKey,
            Instant expiry,
            Instant due) {}

    private NodeCertificates(Vertx vertx, NodeConfig config) throws IOException {
        this.vertx = vertx;
        this.config = config;
        hasPeers = config.members().size() > 1;
        loaded = load(read());
        toGateways = toGateways(loaded);
        users = users(loaded);
        revoked = new RevokedCertificates(trusted(loaded));
        hosts.addAll(loaded.clients.hosts());
    }

    /**
     * Reads the certificates of a node with TLS.
     *
     * @throws IOException naming the file that can't be used
     */
    public static NodeCertificates of(Vertx vertx, NodeConfig config) throws IOException {
        return new NodeCertificates(vertx, config);
    }

    /**
     * Checks the certificates that a configuration names, if any.
     *
     * @throws IOException naming the file that can't be used
     */
    public static void check(NodeConfig config) throws IOException {
        if (config.isHttps()) {
            Vertx vertx = Vertx.vertx();
            try {
                NodeCertificates unused = new NodeCertificates(vertx, config);
            } finally {
                vertx.close();
            }
        }
    }

    /** The names that the certificate of a node needs. */
    public static List<String> namesFor(NodeConfig config) {
        List<String> names = new ArrayList<>(List.of(config.own().http().host()));
        for (URI url : config.http().origins().publicUrls()) {
            names.add(url.getHost());
            Matcher service = KUBERNETES_SERVICE.matcher(url.getHost());
            if (service.matches()) {
                names.addAll(List.of(
                        service.group(2),
                        service.group(1),
                        service.group(1) + ".svc",
                        service.group(1) + ".svc.cluster.local"));
            }
        }
        names.addAll(List.of("localhost", "127.0.0.1", "::1"));
        return names.stream().distinct().toList();
    }

    private Contents read() throws IOException {
        TlsFiles between = config.tls();
        TlsFiles forClients = config.http().tls();
        Credentials nodes = between == null ? null : Credentials.read(between);
        Credentials clients = forClients == null ? Objects.requireNonNull(nodes) : Credentials.read(forClients);
        return new Contents(nodes, clients);
    }

    private Loaded load(Contents contents) throws IOException {
        Credentials nodes = contents.nodes;
        Credentials clients = contents.clients;
        KeyCertOptions clientsKey = clients.load(vertx);
        KeyCertOptions nodesKey = nodes == null || nodes.equals(clients) ? clientsKey : nodes.load(vertx);
        List<Credentials> all = nodes == null ? List.of(clients) : List.of(clients, nodes);
        Instant expiry = Instant.MAX;
        Instant due = Instant.MAX;
        for (Credentials each : all) {
            expiry = each.expiry().isBefore(expiry) ? each.expiry() : expiry;
            due = each.due().isBefore(due) ? each.due() : due;
        }
        return new Loaded(nodes, clients, nodesKey, clientsKey, expiry, due);
    }

    /**
     * Reads the files again, and returns whether anything new is in use. If they can't be used, the present certificates stay and the log says
     * why, but new revocations still count. Blocks.
     *
     * @param cluster the identity of this node's cluster
     */
    public synchronized boolean reload(String cluster) {
        try {
            boolean changed = use(read(), cluster);
            refusal = "";
            return changed;
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(refusal)) {
                LOG.warn("the certificates on disk have changed and are not used, the previous ones stay: {}", reason);
            }
            refusal = reason;
            return useRevocations(cluster);
        }
    }

    /** Other nodes have joined, which the configuration need not name. They must be able to accept each later certificate. */
    public void notePeers() {
        hasPeers = true;
    }

    private boolean useRevocations(String cluster) {
        Credentials nodes = loaded.nodes;
        try {
            return use(
                    new Contents(
                            nodes == null ? null : nodes.withCurrentRevocations(),
                            loaded.clients.withCurrentRevocations()),
                    cluster);
        } catch (IOException alarmed) {
            return false;
        }
    }

    private boolean use(Contents contents, String cluster) throws IOException {
        if (contents.equals(new Contents(loaded.nodes, loaded.clients))) {
            return false;
        }
        Loaded found = load(contents);
        UserCertificates named = users(found);
        RevokedCertificates listed = new RevokedCertificates(trusted(found));
        if (found.expiry.isBefore(Instant.now()) && found.expiry.isBefore(loaded.expiry)) {
            throw new IOException("the new certificate ran out on " + day(found.expiry));
        }
        requireNoWorse(found, CertifiedNode.of(cluster, config.node()));
        Set<String> names = found.clients.hosts();
        hosts.addAll(names);
        hosts.retainAll(names);
        loaded = found;
        toGateways = toGateways(found);
        users = named;
        revoked = listed;
        LOG.info("new connections use new certificates, valid until {}", day(found.expiry));
        return true;
    }

    /** Requires that other nodes have no reason to refuse a new certificate that they don't have for the present one. */
    private void requireNoWorse(Loaded found, CertifiedNode own) throws IOException {
        Credentials present = loaded.nodes;
        Credentials next = found.nodes;
        if (present != null && next != null && !next.certificate().equals(present.certificate())) {
            if (present.names(own) && !next.names(own)) {
                throw new IOException(next.files().certificate() + " is not for " + own);
            }
            if (hasPeers && present.isTrusted(vertx) && !next.isTrusted(vertx)) {
                throw new IOException(
                        next.files().certificate() + " is not valid yet, or not signed by an authority in "
                                + next.files().authority());
            }
        }
        if (isForOwnHost(loaded)) {
            requireOwnHost(found);
        }
    }

    /** Requires that a certificate in {@code http.tls} is valid for the name by which the other nodes reach this one. */
    public void requireOwnHost() throws IOException {
        requireOwnHost(loaded);
    }

    private void requireOwnHost(Loaded now) throws IOException {
        if (!isForOwnHost(now)) {
            throw new IOException(now.clients.files().certificate() + " is not valid for " + ownHost()
                    + ", by which the other nodes reach this one");
        }
    }

    private boolean isForOwnHost(Loaded now) throws IOException {
        String host = ownHost();
        return config.http().tls() == null
                || !hasPeers
                || NetUtil.createByteArrayFromIpAddressString(host) != null
                || !Collections.disjoint(now.clients.hosts(), List.of(host, host.replaceFirst("[^.]+", "*")));
    }

    private String ownHost() {
        return config.own().http().host().toLowerCase(Locale.ROOT);
    }

    private static String day(Instant time) {
        return time.atZone(ZoneOffset.UTC).toLocalDate().toString();
    }

    /** For the gateway. Clients must have a certificate only if the configuration names an authority for them. */
    public ServerSSLOptions forClients() {
        Loaded now = loaded;
        ServerSSLOptions options = new ServerSSLOptions()
                .setUseAlpn(true)
                .setApplicationLayerProtocols(List.of("h2", "http/1.1"))
                .setKeyCertOptions(now.clientsKey)
                .setClientAuth(requiresCertificate() ? ClientAuth.REQUIRED : ClientAuth.REQUEST);
        List<Credentials> trusted = trusted(now);
        refuseRevoked(options, trusted);
        return trusted.isEmpty()
                ? options.setClientAuth(ClientAuth.NONE)
                : options.setTrustOptions(authorities(trusted));
    }

    private @Nullable UserCertificates users(Loaded now) throws IOException {
        return now.nodes == null ? null : new UserCertificates(vertx, authorities(List.of(now.nodes)));
    }

    /**
     * The user of a cluster whom the certificate at the other end of a connection names. Empty for all others: nodes, certificates of
     * another authority than the nodes', and those for another cluster.
     */
    public Optional<String> user(SSLSession session, String cluster) {
        UserCertificates known = users;
        return known == null
                ? Optional.empty()
                : known.atOtherEnd(session)
                        .filter(user -> user.cluster().equals(cluster))
                        .map(CertifiedUser::name);
    }

    @Override
    public boolean isRevoked(SSLSession session) {
        return revoked.atOtherEnd(session);
    }

    /**
     * Whether a connection to the gateway must end: its certificate is revoked, or was a user's and has run out or lost its authority. That
     * ends its streams, and makes a client show its renewed certificate.
     */
    public boolean hasLapsed(SSLSession session) {
        UserCertificates known = users;
        return isRevoked(session) || (known != null && known.hasRunOut(session));
    }

    /** The host names for which the certificate for clients is valid, in lower case. The set follows renewals. */
    public Set<String> hosts() {
        return Collections.unmodifiableSet(hosts);
    }

    /** What a client must trust to reach this node, in PEM format. Public. */
    public String trustedByClients() {
        Loaded now = loaded;
        return (now.nodes == null ? "" : now.nodes.authority().toString())
                + (config.http().tls() == null ? "" : now.clients.certificate());
    }

    private boolean requiresCertificate() {
        TlsFiles forClients = config.http().tls();
        return forClients != null && forClients.authority() != null;
    }

    private static List<Credentials> trusted(Loaded now) {
        return Stream.of(now.clients, now.nodes == null ? now.clients : now.nodes)
                .distinct()
                .filter(credentials -> credentials.authority().length() > 0)
                .toList();
    }

    private static void refuseRevoked(SSLOptions options, List<Credentials> trusted) {
        trusted.stream()
                .map(Credentials::revoked)
                .filter(list -> list.length() > 0)
                .forEach(options::addCrlValue);
    }

    private static PemTrustOptions authorities(List<Credentials> trusted) {
        PemTrustOptions authorities = new PemTrustOptions();
        trusted.forEach(credentials -> authorities.addCertValue(credentials.authority()));
        return authorities;
    }

    /** For requests to the gateways of other nodes, whose certificates must be valid for their configured hosts. */
    public ClientSSLOptions toGateways() {
        return toGateways;
    }

    private ClientSSLOptions toGateways(Loaded now) {
        ClientSSLOptions options = new ClientSSLOptions()
                .setHostnameVerificationAlgorithm("HTTPS")
                .setKeyCertOptions(now.nodesKey)
                .setTrustOptions(config.http().tls() == null ? authorities(trusted(now)) : authoritiesOfAll(now));
        refuseRevoked(options, trusted(now));
        return options;
    }

    /**
     * Whom a node trusts if there are other certificates for clients than for nodes: they may be signed by an authority
     * that everyone trusts, or by one whose certificate follows the node's own.
     */
    private TrustOptions authoritiesOfAll(Loaded now) {
        try {
            KeyStore all = authorities(trusted(now))
                    .addCertValue(now.clients.certificate())
                    .loadKeyStore(vertx);
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            for (TrustManager usual : factory.getTrustManagers()) {
                for (X509Certificate known : ((X509TrustManager) usual).getAcceptedIssuers()) {
                    all.setCertificateEntry("public-" + all.size(), known);
                }
            }
            factory.init(all);
            return TrustOptions.wrap(factory);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has a list of authorities", e);
        } catch (Exception e) {
            throw new IllegalStateException("the authorities were checked when they were read", e);
        }
    }

    /** Whether other nodes must show a certificate that names them. */
    public boolean certifyNodes() {
        return loaded.nodes != null;
    }

    /** Certificates for connections between nodes; absent if only clients use TLS. */
    public @Nullable PeerTls betweenNodes() {
        return certifyNodes() ? this : null;
    }

    @Override
    public ServerSSLOptions incoming() {
        Loaded now = loaded;
        Credentials nodes = Objects.requireNonNull(now.nodes);
        ServerSSLOptions options = new ServerSSLOptions()
                .setKeyCertOptions(now.nodesKey)
                .setTrustOptions(authorities(List.of(nodes)))
                .setClientAuth(ClientAuth.REQUIRED);
        refuseRevoked(options, List.of(nodes));
        return options;
    }

    @Override
    public ClientSSLOptions outgoing() {
        Loaded now = loaded;
        Credentials nodes = Objects.requireNonNull(now.nodes);
        ClientSSLOptions options = new ClientSSLOptions()
                .setKeyCertOptions(now.nodesKey)
                .setTrustOptions(authorities(List.of(nodes)))
                .setHostnameVerificationAlgorithm("");
        refuseRevoked(options, List.of(nodes));
        return options;
    }

    /** Seconds until the first certificate runs out; negative afterwards. */
    public double secondsLeft() {
        return Duration.between(Instant.now(), loaded.expiry).toSeconds();
    }

    /** Alarms for the operator, a sentence each. */
    public List<String> alarms() {
        List<String> alarms = new ArrayList<>();
        if (Instant.now().isAfter(loaded.due)) {
            alarms.add("a certificate of this node runs out on " + day(loaded.expiry)
                    + ", or one of its issuers does: replace its files, which needs no restart");
        }
        if (!refusal.isEmpty()) {
            alarms.add("new certificates are not used: " + refusal);
        }
        return alarms;
    }
}
