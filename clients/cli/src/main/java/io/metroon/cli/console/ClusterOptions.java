package io.metroon.cli.console;

import io.metroon.client.MetroonClient;
import io.metroon.client.RefusedException;
import io.metroon.client.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that select a cluster, and clients of that cluster. */
public final class ClusterOptions {
    private static final String DEFAULT_ENDPOINT = "http://127.0.0.1:8420";
    private static final int PROBE_MILLIS = 1_000;
    private static final int TIMEOUT_SECONDS = 10;
    private static final int BULK_SECONDS = 60;
    private static final int START_SECONDS = 120;

    private List<String> moreEndpoints = List.of();
    private Optional<String> fixedToken = Optional.empty();
    private final Terminal terminal;
    private final InstalledNode installed;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec command;

    @Option(
            names = "--endpoints",
            paramLabel = "URLS",
            description =
                    "URLs of nodes, comma-separated. Default: METROON_ENDPOINTS, else the cluster of --data, else this machine's node.")
    private @Nullable String endpoints;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Directory of a cluster started by \"metroon up\". Default: ~/.metroon/default.")
    private @Nullable Path data;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "Time limit for a request with its retries. Default: 10, more for bulk operations.")
    private @Nullable Integer timeoutSeconds;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "Trust the authorities in this PEM file. Default: METROON_CA, else those of --data.")
    private @Nullable Path authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Show this certificate, a PEM file. Default: METROON_CERT. Needs --key.")
    private @Nullable Path certificate;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "Key of the certificate, a PEM file. Default: METROON_KEY.")
    private @Nullable Path key;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "Log in as this user, and ask for the password. Default: METROON_USER, as NAME:PASSWORD.")
    private @Nullable String user;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Log in with the token in this file. Default: METROON_TOKEN, a token, else that of --data.")
    private @Nullable Path tokenFile;

    private String credentials = "";

    ClusterOptions(Terminal terminal) {
        this.terminal = terminal;
        installed = new InstalledNode(terminal);
    }

    /**
     * A client for a few requests, after a check that a node accepts connections.
     *
     * @throws UnavailableException if none does
     */
    public MetroonClient connect() {
        return builder().discovery(false).quickStart(true).build();
    }

    /**
     * A builder of clients for bulk operations. Their timeouts are longer, because a loaded node may need long for a
     * batch of 500 operations. Throws as {@link #connect()}.
     */
    public MetroonClient.Builder bulk() {
        Duration timeout = timeout(BULK_SECONDS);
        return builder().timeout(timeout).attemptTimeout(timeout.dividedBy(3));
    }

    /** As {@link #connect()}, with another default for {@code --timeout}. */
    public MetroonClient connect(int seconds) {
        return builder().discovery(false).timeout(timeout(seconds)).build();
    }

    /** As {@link #builder()}, with another default for {@code --timeout}. */
    public MetroonClient.Builder builder(int seconds) {
        return builder().timeout(timeout(seconds));
    }

    private Duration timeout(int seconds) {
        return Duration.ofSeconds(timeoutSeconds == null ? seconds : timeoutSeconds);
    }

    /** A builder for a client of the cluster. Throws as {@link #connect()}. */
    public MetroonClient.Builder builder() {
        String urls = urls();
        try {
            MetroonClient.Builder builder =
                    MetroonClient.builder().endpoints(urls).timeout(timeout(TIMEOUT_SECONDS));
            authorities().ifPresent(builder::trust);
            Optional<Path> ownKey = file(key, "METROON_KEY");
            file(certificate, "METROON_CERT")
                    .ifPresent(own -> builder.certificate(
                            own,
                            ownKey.orElseThrow(() -> new IllegalArgumentException(
                                    "the certificate " + own + " needs its key: --key FILE or METROON_KEY"))));
            if (ownKey.isEmpty() && usesInstalledFiles()) {
                installed
                        .login(".crt")
                        .ifPresent(root -> installed.login(".key").ifPresent(its -> builder.certificate(root, its)));
            }
            login(builder);
            String unused = listener();
            Optional<Path> local = directory();
            if (local.isPresent()) {
                requireOwnCluster(local.get(), builder);
            }
            return builder;
        } catch (IllegalArgumentException malformed) {
            throw new ParameterException(command.commandLine(), String.valueOf(malformed.getMessage()));
        }
    }

    private void login(MetroonClient.Builder builder) {
        String named = named();
        if (named.isEmpty()) {
            token().ifPresent(builder::token);
        } else {
            String[] pair = credentials(named).split(":", 2);
            builder.user(pair[0], pair[1]);
        }
    }

    /** {@code NAME:PASSWORD}. Asks for a password that is not given, once. */
    private String credentials(String named) {
        if (credentials.isEmpty()) {
            credentials = named.contains(":") ? named : named + ':' + askPassword(named);
        }
        return credentials;
    }

    /** Who logs in with a password, perhaps with the password; empty if a token is used, or nothing. */
    private String named() {
        if (tokenFile != null) {
            return "";
        }
        return user != null ? user : environment("METROON_TOKEN").isEmpty() ? environment("METROON_USER") : "";
    }

    /**
     * The token to log in with. Options come before variables, and those before the token of a cluster on this machine.
     * Empty if there is none, or if a user logs in with a password or a certificate.
     */
    public Optional<String> token() {
        if (fixedToken.isPresent()) {
            return fixedToken;
        }
        if (tokenFile != null) {
            return Optional.of(text(tokenFile));
        }
        String token = environment("METROON_TOKEN");
        if (!named().isEmpty()) {
            return Optional.empty();
        }
        if (!token.isEmpty()) {
            return Optional.of(token);
        }
        return file(certificate, "METROON_CERT").isPresent()
                ? Optional.empty()
                : directory().flatMap(LocalToken::in);
    }

    /** The value of {@code --token-file}, as an absolute path. */
    public Optional<Path> tokenFile() {
        return Optional.ofNullable(tokenFile).map(Path::toAbsolutePath);
    }

    /** Takes the place of the token that options and variables name, unless it is empty. */
    public void useToken(Optional<String> token) {
        fixedToken = token;
    }

    /** Whether a user logs in with a password. */
    public boolean hasPassword() {
        return !named().isEmpty();
    }

    private String environment(String variable) {
        String value = terminal.environment().getOrDefault(variable, "").strip();
        return installed.isPreset(variable, value) ? "" : value;
    }

    private static String text(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static String askPassword(String name) {
        return Optional.ofNullable(System.console())
                .map(console -> console.readPassword("Password of %s: ", name))
                .map(String::new)
                .orElseThrow(() -> new IllegalArgumentException("there is no terminal to ask for the password of "
                        + name + ": set METROON_USER to NAME:PASSWORD, or use a token"));
    }

    private Optional<Path> file(@Nullable Path given, String variable) {
        String environment = environment(variable);
        return given != null || environment.isBlank() ? Optional.ofNullable(given) : Optional.of(Path.of(environment));
    }

    /** The file with the authorities that sign the certificates of the nodes; empty for those that the JVM trusts. */
    public Optional<Path> authorities() {
        return file(authorities, "METROON_CA")
                .or(() -> directory().map(ClusterOptions::authorityOf).filter(Files::exists))
                .or(() -> usesInstalledFiles() ? installed.authorities() : Optional.empty());
    }

    private boolean usesInstalledFiles() {
        return meansInstalledNode() || (installed.inImage() && isNamed());
    }

    private boolean isNamed() {
        return endpoints != null
                || (data == null && !environment("METROON_ENDPOINTS").isEmpty());
    }

    private boolean meansInstalledNode() {
        return !isNamed()
                && data == null
                && installed.exists()
                && !Files.exists(HomeDirectory.defaultCluster(terminal.home()).resolve("cluster.json"));
    }

    /** Where "metroon up --tls" keeps the certificate of a cluster's own authority. */
    private static Path authorityOf(Path directory) {
        return directory.resolve("certs").resolve("ca.crt");
    }

    /** Adds nodes behind those that the options name. */
    public void addEndpoints(List<String> urls) {
        moreEndpoints = urls;
    }

    /** The URLs of the cluster's nodes, comma-separated. */
    public String urls() {
        if (!moreEndpoints.isEmpty()
                && directory()
                        .filter(own -> !Files.exists(own.resolve("cluster.json")))
                        .isPresent()
                && data != null) {
            return String.join(",", moreEndpoints);
        }
        String named = namedUrls();
        List<String> known = List.of(named.split(",", -1));
        // A mount of an earlier release has also learned the nodes without TLS behind a proxy that has it.
        boolean needsTls = known.stream().allMatch(url -> url.startsWith("https:"));
        return named
                + moreEndpoints.stream()
                        .filter(url -> !known.contains(url) && (!needsTls || url.startsWith("https:")))
                        .map(url -> "," + url)
                        .collect(Collectors.joining());
    }

    private String namedUrls() {
        if (directory().isEmpty()) {
            installed.awaitStart(timeout(START_SECONDS));
        }
        if (meansInstalledNode()) {
            return installed.url();
        }
        if (endpoints != null) {
            return endpoints;
        }
        String environment = environment("METROON_ENDPOINTS");
        if (data == null && !environment.isBlank()) {
            return environment;
        }
        return ofDirectory(data == null ? HomeDirectory.defaultCluster(terminal.home()) : data);
    }

    /** The value of {@code --data}, without a default. */
    public Optional<Path> givenData() {
        return Optional.ofNullable(data);
    }

    /** The data directory of the cluster; empty unless it is one of "metroon up". */
    public Optional<Path> directory() {
        return isNamed() || meansInstalledNode()
                ? Optional.empty()
                : Optional.of(data == null ? HomeDirectory.defaultCluster(terminal.home()) : data);
    }

    private String ofDirectory(Path directory) {
        Optional<LocalNodes> local = LocalNodes.in(directory);
        if (local.isEmpty() && data != null) {
            throw new ParameterException(
                    command.commandLine(),
                    "no cluster in " + data + "; start one with \"metroon up --data " + data + "\"");
        }
        String scheme = Files.exists(authorityOf(directory)) ? "https://" : "http://";
        return local.isEmpty() || local.get().addresses().isEmpty()
                ? DEFAULT_ENDPOINT
                : scheme + String.join("," + scheme, local.get().addresses());
    }

    /** Most clusters on a machine have the same ports, such as one and its restore. */
    private void requireOwnCluster(Path directory, MetroonClient.Builder builder) {
        LocalNodes local = LocalNodes.in(directory).orElse(null);
        if (local == null || local.cluster().isEmpty() || local.runIn(directory)) {
            return;
        }
        String answering;
        try (MetroonClient client = builder.build()) {
            answering = client.blocking().cluster().id();
        } catch (RefusedException notLetIn) {
            // The command gets the same refusal, and so changes nothing.
            return;
        }
        if (!answering.equals(local.cluster())) {
            throw new UnavailableException(
                    "the cluster in " + directory
                            + " doesn't run, and another one has its ports: name the directory of that one with --data, or stop it");
        }
    }

    /**
     * The URL of the first node that accepts connections. Fails at once if there is none, while a client would retry
     * until its timeout.
     *
     * @throws UnavailableException if no node does
     */
    public String listener() {
        Map<String, StringJoiner> failures = new LinkedHashMap<>();
        for (String url : nodes()) {
            Optional<String> failure = probe(url);
            if (failure.isEmpty()) {
                return url;
            }
            failures.computeIfAbsent(failure.get(), cause -> new StringJoiner(",", cause + " at ", "; "))
                    .add(url);
        }
        throw new UnavailableException(
                failures.values().stream().map(String::valueOf).collect(Collectors.joining()) + advice());
    }

    private String advice() {
        if (meansInstalledNode()) {
            return installed.advice();
        }
        boolean local =
                directory().isPresent() || (!installed.exists() && urls().matches("(\\w+://)?(localhost|127\\.).*"));
        return local ? "start a cluster with \"metroon up\"" : "check the URLs, and that the nodes run";
    }

    /** As {@link #listener()}, but tries until {@code --timeout} is over, which has this default. */
    public String awaitListener(int seconds) throws InterruptedException {
        long deadline = System.nanoTime() + timeout(seconds).toNanos();
        while (nodes().stream().allMatch(url -> probe(url).isPresent()) && deadline - System.nanoTime() > 0) {
            TimeUnit.MILLISECONDS.sleep(PROBE_MILLIS);
        }
        return listener();
    }

    private List<String> nodes() {
        return Arrays.stream(urls().split(",", -1))
                .map(String::trim)
                .map(url -> url.contains("://") ? url : "http://" + url)
                .map(url -> url.endsWith("/") ? url.substring(0, url.length() - 1) : url)
                .toList();
    }

    /** Why a connection fails; empty if the node accepts it. */
    private static Optional<String> probe(String url) {
        URI uri = URI.create(url);
        int port = uri.getPort() >= 0 ? uri.getPort() : "https".equals(uri.getScheme()) ? 443 : 80;
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(uri.getHost(), port), PROBE_MILLIS);
            return Optional.empty();
        } catch (ConnectException refused) {
            return Optional.of("nothing listens");
        } catch (SocketTimeoutException silent) {
            return Optional.of("no answer within " + PROBE_MILLIS + " ms");
        } catch (UnknownHostException unknown) {
            return Optional.of("unknown host");
        } catch (IOException other) {
            return Optional.of(String.valueOf(other.getMessage()));
        }
    }
}
