package io.metroon.fuse.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;

/** Sends flock(2) through a {@link Session} that has threads for only two waiters. */
public final class LockRequests implements AutoCloseable {
    public static final int THREADS = 2;

    private static final int INIT = 26;
    private static final int SETLKW = 33;

    private final ScriptedChannel channel = new ScriptedChannel();
    private long unique;

    public LockRequests(Operations<Caller> mount) {
        channel.send(
                INIT, ++unique, ScriptedChannel.little(64).putInt(7).putInt(45).array());
        try {
            var unused = new Session(channel, THREADS, Caller::isDying)
                    .start(
                            false,
                            kernel -> mount,
                            new Activity((node, name) -> "", line -> {}, false, () -> 0),
                            (what, failure) -> System.out.println(what + ": " + failure));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        nextError();
    }

    public void send(long handle, Operations.LockType type) {
        int number = List.of(Operations.LockType.SHARED, Operations.LockType.EXCLUSIVE, Operations.LockType.NONE)
                .indexOf(type);
        channel.send(
                SETLKW,
                ++unique,
                ScriptedChannel.little(48)
                        .putLong(handle)
                        .putLong(handle)
                        .putLong(0)
                        .putLong(Long.MAX_VALUE)
                        .putInt(number)
                        .putInt(1)
                        .putInt(1)
                        .array());
    }

    /** Waits for a reply. 0 is success. */
    public int nextError() {
        return -Objects.requireNonNull(Awaitility.await()
                        .pollInterval(Duration.ofMillis(1))
                        .atMost(Duration.ofMinutes(1))
                        .until(channel.replies::poll, Objects::nonNull))
                .getInt(4);
    }

    @Override
    public void close() {
        channel.requests.add(new byte[0]);
    }
}
