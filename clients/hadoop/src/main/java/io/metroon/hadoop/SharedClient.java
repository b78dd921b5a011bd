package io.metroon.hadoop;

import io.metroon.client.Accounts;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Interrupts;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.files.OpenFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.security.AccessControlException;
import org.jspecify.annotations.Nullable;

/**
 * The client, the open files and the cache of all file systems of this process that have the same settings and login. Hadoop makes many instances, and
 * never closes those of a {@code FileContext}: each would otherwise keep a lease and buffers of its own. All logins share the threads and connections.
 */
final class SharedClient {
    private static final Map<ClusterSettings, SharedClient> IN_USE = new HashMap<>();

    final ClusterSettings settings;
    final BlockingMetroonClient client;
    final OpenFiles files;
    final StatusCache cache;

    private int users;
    private volatile Accounts.@Nullable Caller caller;

    private SharedClient(ClusterSettings settings) {
        OpenFiles.Settings buffers = new OpenFiles.Settings(
                "hadoop, process " + ProcessHandle.current().pid(), settings.writeBytes(), settings.readBytes());
        MetroonClient connected = settings.login().connect(settings.connection().builder());
        this.settings = settings;
        this.client = connected.blocking();
        this.files = OpenFiles.over(connected, buffers);
        files.flushAtExit();
        this.cache = new StatusCache(settings.cacheAge(), System::nanoTime);
        if (!settings.cacheAge().isZero()) {
            cache.subscribeTo(connected.watch(MetroonPath.ROOT, -1, cache::broken));
        }
    }

    /** Sends nothing yet, unless there is a cache. Each call needs one {@link #release}. */
    static SharedClient acquire(ClusterSettings settings) {
        synchronized (IN_USE) {
            SharedClient shared = IN_USE.computeIfAbsent(settings, SharedClient::new);
            shared.users++;
            return shared;
        }
    }

    void release() {
        synchronized (IN_USE) {
            if (--users > 0) {
                return;
            }
            IN_USE.remove(settings);
        }
        try {
            boolean unused = Interrupts.deferred(() -> {
                files.close();
                return true;
            });
        } finally {
            client.close();
        }
    }

    /** The user whom the cluster sees; empty without a login, and in a cluster without users. */
    Optional<String> user() throws IOException {
        if (settings.login().isAnonymous()) {
            return Optional.empty();
        }
        Accounts.Caller known = caller;
        if (known == null) {
            known = read(client.accounts()::caller);
            caller = known;
        }
        return known.user().map(Accounts.User::name);
    }

    /** Nodes of earlier releases would let a service act as itself. */
    void requireProxyAccepted() throws IOException {
        String proxied = settings.login().proxied();
        if (proxied != null && !user().orElse(proxied).equals(proxied)) {
            throw new AccessControlException("acting for " + proxied + " needs a cluster at feature level 12");
        }
    }

    /** Runs calls that only read. */
    <T> T read(Failures.Call<T> call) throws IOException {
        return Failures.translated(call);
    }

    /** Runs calls that may change something, which this process must then see. */
    <T> T change(Failures.Call<T> call) throws IOException {
        try {
            return Failures.translated(call);
        } finally {
            cache.clear();
        }
    }
}
