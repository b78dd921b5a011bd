package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.metroon.client.Accounts;
import io.metroon.client.Attributes;
import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ConnectionSettings;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Stat;
import io.metroon.embedded.InMemoryNode;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedClientTest {
    private static final MetroonPath FILE = MetroonPath.of("/f");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String PASSWORD = "a long password";

    private static boolean isCached(SharedClient shared) {
        AtomicBoolean asked = new AtomicBoolean();
        Stat unused = shared.cache.get(FILE, () -> {
            asked.set(true);
            return shared.client.execute(new Operation.GetStat(FILE, true));
        });
        return !asked.get();
    }

    private static Accounts.NewToken renew(BlockingMetroonClient root, Path tokenFile) throws IOException {
        Accounts.NewToken token = root.accounts()
                .createToken(new Accounts.TokenRequest(MetroonPath.ROOT, false, Optional.empty(), "job"));
        Files.writeString(tokenFile, token.secret());
        return token;
    }

    private static SharedClient caching(InMemoryNode node, Path tokenFile) {
        ConnectionSettings connection = ConnectionSettings.parse(node.url(), Map.of());
        Login login = new Login(null, List.of(), tokenFile.toString(), null, null);
        return SharedClient.acquire(new ClusterSettings(connection, login, 64 << 20, 64 << 20, Duration.ofHours(1)));
    }

    @Test
    void theReleaseByAnInterruptedThread_endsTheLease() {
        try (InMemoryNode node = InMemoryNode.start()) {
            SharedClient shared = SharedClient.acquire(new ClusterSettings(
                    ConnectionSettings.parse(node.url(), Map.of()),
                    new Login(null, List.of(), null, null, null),
                    1 << 20,
                    1 << 20,
                    Duration.ZERO));
            OpenFile unused = shared.files.open(FILE, OpenOptions.SOLE_WRITE.create(Attributes.NONE));
            Thread.currentThread().interrupt();

            Throwable thrown = catchThrowable(shared::release);

            assertThat(Thread.interrupted()).isTrue();
            assertThat(thrown).isNull();
            assertThat(node.client().blocking().leases().list()).isEmpty();
        }
    }

    @Test
    void theStatusCache_comesBack_ifATokenIsRenewedOnlyAfterItsEnd(@TempDir Path directory) throws IOException {
        Path tokenFile = directory.resolve("token");
        Logger log = Logger.getLogger(StatusCache.class.getName());
        AtomicBoolean warned = new AtomicBoolean();
        try (InMemoryNode node = InMemoryNode.start();
                BlockingMetroonClient root = MetroonClient.builder()
                        .endpoints(node.url())
                        .user("root", PASSWORD)
                        .build()
                        .blocking()) {
            node.client().blocking().accounts().addUser("root", List.of(), PASSWORD);
            root.putContent(FILE, new byte[1]);
            Accounts.NewToken first = renew(root, tokenFile);
            SharedClient shared = caching(node, tokenFile);
            try {
                await().atMost(TIMEOUT).until(() -> isCached(shared));
                log.setFilter(warning -> !warned.getAndSet(true));
                root.accounts().revokeToken(first.id());
                root.createDirectory("/wakes-the-feed");
                await().atMost(TIMEOUT).untilTrue(warned);

                Accounts.NewToken unused = renew(root, tokenFile);

                await("the cache is on again").atMost(TIMEOUT).until(() -> isCached(shared));
                root.putContent(FILE, new byte[2]);
                await("it follows changes").atMost(TIMEOUT).until(() -> !isCached(shared));
            } finally {
                log.setFilter(null);
                shared.release();
            }
        }
    }
}
