package io.metroon.cli.mount;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.client.Accounts;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.fuse.Mount;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The client of a mount, and its token. It takes a new token from {@code --token-file} if that has the same user and limits, since leases
 * belong to these. A thread of its own reads the file and asks the cluster, so no call of a program waits for either.
 */
final class MountLogin implements AutoCloseable {
    private static final int TOKEN_BYTES_MAX = 64 << 10;
    private static final int CHECK_SECONDS = 10;
    private static final long REFUSAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Tokens that are made with one token end with it, but their times are read one after the other. */
    private static final Duration SAME_END = Duration.ofMinutes(1);

    private static final Pattern OF_CLUSTER = Pattern.compile("metroon_(\\d{1,18})_.*");

    private final MountLog log;
    private final MetroonClient client;

    /** Starts its thread only if there is a file to follow. */
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "metroon-token");
        thread.setDaemon(true);
        return thread;
    });

    private volatile Optional<String> token;
    private volatile @Nullable Mount mount;

    /** What a token allows. The user is empty in a cluster without users. */
    private record Rights(String user, MetroonPath path, boolean readOnly) {
        /** Of a client's token; empty if the cluster doesn't list it, as for a proxy's. */
        static Optional<Rights> of(MetroonClient client, String token) {
            Accounts accounts = client.blocking().accounts();
            String user = accounts.caller().user().map(Accounts.User::name).orElse("");
            if (user.isEmpty() || !OF_CLUSTER.matcher(token).matches()) {
                return Optional.of(new Rights(user, MetroonPath.ROOT, false));
            }
            return listed(client, token).map(listed -> new Rights(user, listed.path(), listed.readOnly()));
        }

        @Override
        public String toString() {
            return (readOnly ? "reads" : "changes") + " by " + (user.isEmpty() ? "anybody" : user) + " at " + path;
        }
    }

    /** What the cluster tells a client of its own token; empty if that is not the cluster's. */
    private static Optional<Accounts.Token> listed(MetroonClient client, String token) {
        Matcher own = OF_CLUSTER.matcher(token);
        return own.matches() ? client.blocking().accounts().token(Long.parseLong(own.group(1))) : Optional.empty();
    }

    /** How long a client's token is still valid; empty if the cluster doesn't tell. */
    private static Optional<Duration> left(MetroonClient client, String token) {
        try {
            return listed(client, token).map(listed -> listed.left().orElse(ChronoUnit.FOREVER.getDuration()));
        } catch (RefusedException ended) {
            return Optional.empty();
        }
    }

    /**
     * Logs in with the token that the options have now.
     *
     * @param seconds the default of {@code --timeout}
     */
    MountLogin(ClusterOptions cluster, ReadMode mode, int seconds, MountLog log) {
        this.log = log;
        token = cluster.token();
        cluster.useToken(token);
        Optional<Follower> follower = cluster.tokenFile().map(file -> new Follower(file, cluster));
        MetroonClient.Builder builder = cluster.builder(seconds).readMode(mode);
        client = Mount.client(follower.isPresent() ? builder.tokens(() -> token) : builder);
        follower.ifPresent(task -> {
            var unused = timer.scheduleWithFixedDelay(task, 0, 1, TimeUnit.SECONDS);
        });
    }

    MetroonClient client() {
        return client;
    }

    /** Takes the mount that the client serves from now on, and returns it. Its next process is told the token. */
    synchronized Mount serves(Mount served) {
        mount = served;
        served.recordToken(token);
        return served;
    }

    private synchronized void adopt(String next) {
        token = Optional.of(next);
        Optional.ofNullable(mount).ifPresent(served -> served.recordToken(token));
    }

    /** Looks at the file once. Confined to the timer's thread. */
    private final class Follower implements Runnable {
        private final Path file;
        private final String urls;
        private final MetroonClient.Builder checks;
        private boolean askedForRights;
        private Optional<Rights> rights = Optional.empty();
        private String refused = "";
        private long refusedNanos;

        /** Reads the options now, since their paths may be relative to a directory that the process will leave. */
        Follower(Path file, ClusterOptions cluster) {
            this.file = file;
            urls = cluster.urls();
            checks = cluster.builder(CHECK_SECONDS).discovery(false).quickStart(true);
        }

        @Override
        public void run() {
            try {
                learnRights();
                follow();
            } catch (RuntimeException forNow) {
                if (!timer.isShutdown()) {
                    log.accept("checking the token of " + file, forNow);
                }
            }
        }

        /** At once, since the cluster tells nothing of a token that has ended. */
        private void learnRights() {
            if (!askedForRights) {
                try {
                    rights = Rights.of(client, token.orElse(""));
                } catch (RefusedException endedOrOldNode) {
                    rights = Optional.empty();
                }
                askedForRights = true;
            }
        }

        private void follow() {
            Mount served = mount;
            if (served == null || served.isSuspended()) {
                return;
            }
            String found = read();
            // A refusal may end, but each try can count as a failed login.
            if (found.isEmpty()
                    || token.equals(Optional.of(found))
                    || (found.equals(refused) && System.nanoTime() - refusedNanos < REFUSAL_NANOS)) {
                return;
            }
            try {
                requireSameRights(found, served);
                adopt(found);
                log.line("the mount uses the new token in " + file);
            } catch (IOException | RefusedException unfit) {
                if (!found.equals(refused)) {
                    log.line("the mount keeps its token instead of that in " + file + ": " + unfit.getMessage());
                }
                refused = found;
                refusedNanos = System.nanoTime();
            }
        }

        /** Empty if the file has no token, as may happen while it is replaced. */
        private String read() {
            // A pipe can be read only once.
            if (!Files.isRegularFile(file)) {
                return "";
            }
            try (InputStream bytes = Files.newInputStream(file)) {
                String text = new String(bytes.readNBytes(TOKEN_BYTES_MAX), StandardCharsets.US_ASCII).strip();
                return text.matches("\\p{Graph}+") ? text : "";
            } catch (IOException unreadable) {
                return "";
            }
        }

        private void requireSameRights(String next, Mount served) throws IOException {
            Rights needed = rights.orElseThrow(
                    () -> new IOException("the limits of the present one are unknown, so run remount"));
            String[] nodes = Stream.concat(client.discoveredNodes().stream(), Stream.of(urls))
                    .toArray(String[]::new);
            try (MetroonClient other = checks.endpoints(nodes).token(next).build()) {
                Rights offered = Rights.of(other, next).orElseThrow(() -> new IOException("its limits are unknown"));
                if (!offered.equals(needed)) {
                    throw new IOException("it is for " + offered + ", not for " + needed);
                }
                served.requireServable(other);
                // The file may have been reused for the token of a short job.
                Duration present = left(client, token.orElse("")).orElse(Duration.ZERO);
                if (left(other, next).orElse(present).compareTo(present.minus(SAME_END)) < 0) {
                    throw new IOException("it ends before the present one");
                }
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        client.close();
    }
}
