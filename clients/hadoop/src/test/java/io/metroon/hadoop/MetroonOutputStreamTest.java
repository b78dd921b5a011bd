package io.metroon.hadoop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.metroon.client.Attributes;
import io.metroon.client.ConnectionSettings;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.embedded.InMemoryNode;
import io.metroon.files.DiskCache;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import io.metroon.testing.Relay;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MetroonOutputStreamTest {
    private static final MetroonPath FILE = MetroonPath.of("/f");
    private static final OpenOptions SOLE = OpenOptions.SOLE_WRITE.create(Attributes.NONE);

    private final InMemoryNode node = InMemoryNode.start();
    private final Relay relay = new Relay(node.url());
    private final SharedClient shared = SharedClient.acquire(new ClusterSettings(
            ConnectionSettings.parse(URI.create(node.url()).getAuthority(), Map.of()),
            new Login(null, List.of(), null, null, null),
            1 << 20,
            1 << 20,
            Duration.ZERO));
    private final MetroonClient client =
            MetroonClient.builder().endpoints(relay.url()).discovery(false).build();
    private final AtomicLong nanos = new AtomicLong();
    private final OpenFiles files = OpenFiles.over(client, OpenFiles.Settings.of("test"), DiskCache.NONE, nanos::get);
    private final MetroonOutputStream out =
            new MetroonOutputStream(shared, files.open(FILE, SOLE), () -> {}, closed -> {});

    @AfterEach
    void stop() throws IOException {
        files.close();
        client.close();
        shared.release();
        relay.close();
        node.close();
    }

    /** After a second, the next bytes wait for the cluster to tell the file's room. */
    private Throwable interruptedWhileItAsksForRoom(ThrowingCallable call) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        relay.hold();
        Thread.currentThread().interrupt();
        Throwable thrown = catchThrowable(call);
        assertThat(Thread.interrupted()).isTrue();
        relay.release();
        assertThat(thrown).isInstanceOf(InterruptedIOException.class);
        return thrown;
    }

    @Test
    void aWriteThatHasThrown_failsAllLaterCalls_andTheCloseFreesTheFile() throws IOException {
        out.write(1);
        out.hsync();
        Throwable first = interruptedWhileItAsksForRoom(() -> out.write(new byte[10_000]));

        for (ThrowingCallable later : List.<ThrowingCallable>of(
                () -> out.write(2), () -> out.write(new byte[10_000]), out::hflush, out::hsync, out::close)) {
            // A try-with-resources can't add an exception to itself.
            assertThatThrownBy(later)
                    .isInstanceOf(IOException.class)
                    .hasMessage(first.getMessage())
                    .isNotSameAs(first);
        }

        assertThat(shared.client.stat(FILE).size()).isEqualTo(1);
        shared.files.open(FILE, SOLE).close();
    }

    @Test
    void aFailureInTheCloseOfTheFileSystem_isAlsoToldToTheOwner_once() throws IOException {
        out.write(1);
        out.hsync();
        Throwable first = interruptedWhileItAsksForRoom(() -> out.write(new byte[10_000]));

        assertThatThrownBy(out::closeWithFileSystem).hasMessage(first.getMessage());

        assertThatThrownBy(out::close).hasMessage(first.getMessage());
        out.close();
    }

    @Test
    void theCloseOfAnInterruptedThread_storesTheLastBytes() throws IOException {
        out.write(1);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        Thread.currentThread().interrupt();

        Throwable thrown = catchThrowable(out::close);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(thrown).isNull();
        assertThat(shared.client.stat(FILE).size()).isEqualTo(1);
    }

    @Test
    void anInterruptedSync_losesNoBytes_andTheStreamGoesOn() throws IOException {
        out.write(1);
        Throwable unused = interruptedWhileItAsksForRoom(out::hsync);

        out.write(2);
        out.close();

        assertThat(shared.client.stat(FILE).size()).isEqualTo(2);
    }
}
