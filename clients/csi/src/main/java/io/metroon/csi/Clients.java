package io.metroon.csi;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonException;
import io.metroon.fuse.Mount;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The driver's clients, which share their threads and connections. The driver starts also while the cluster is away. Thread-safe. */
final class Clients implements AutoCloseable {
    /** A worker that is cut off refuses no connection, so this is how long writers wait for its node. It grows while answers are slow. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

    private final Supplier<MetroonClient.Builder> builders;
    private @Nullable MetroonClient own;

    /** {@code builders} have the driver's login, and may throw a {@link MetroonException}. */
    Clients(Supplier<MetroonClient.Builder> builders) {
        this.builders = builders;
    }

    /** With the driver's login. */
    synchronized BlockingMetroonClient own() {
        if (own == null) {
            own = Mount.client(builders.get().sharedConnections(true));
        }
        return own.blocking();
    }

    /** With the token of a mount. The caller closes it. */
    MetroonClient of(Staging staging) {
        MountOptions options = new MountOptions(staging.options());
        MetroonClient.Builder builder = builders.get()
                .sharedConnections(true)
                .timeout(options.timeout)
                .attemptTimeout(ATTEMPT_TIMEOUT)
                .readMode(options.readMode);
        String token = staging.token().secret();
        return Mount.client(token.isEmpty() ? builder : builder.token(token));
    }

    @Override
    public synchronized void close() {
        if (own != null) {
            own.close();
        }
    }
}
