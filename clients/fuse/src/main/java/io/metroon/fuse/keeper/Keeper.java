package io.metroon.fuse.keeper;

import io.metroon.fuse.kernel.Connection;
import io.metroon.fuse.kernel.ProcessLock;
import io.metroon.fuse.kernel.StandIn;
import io.metroon.fuse.kernel.UnixSocket;
import io.metroon.fuse.kernel.UnixSocket.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Holds copies of the mounts' connections until they end, and gives them to who asks. While no process serves a mount, a {@link StandIn} keeps its
 * programs from waiting without end. Thread-safe.
 */
public final class Keeper {
    private static final long POLL_MILLIS = 200;
    private static final Duration LOG_PAUSE = Duration.ofMinutes(1);

    private final Keepers others;
    private final Path file;
    private final Restarter restarter;
    private final Map<Long, Connection> held = new HashMap<>();

    /** Starts a process by a launcher, and returns the answer for who has asked. */
    interface Restarter {
        String restart(String launcher) throws IOException;
    }

    Keeper(Path directory, Restarter restarter) {
        others = new Keepers(directory);
        file = directory.resolve(
                Keepers.PREFIX + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        this.restarter = restarter;
    }

    /** Makes this process a keeper, with all that the others in the directory have. */
    public static Keeper listen(Path directory) throws IOException {
        Keeper keeper = new Keeper(directory, launcher -> Keepers.DONE);
        keeper.start();
        return keeper;
    }

    void start() throws IOException {
        Files.createDirectories(
                others.directory(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        UnixSocket listener = UnixSocket.listen(file);
        inBackground(() -> serve(listener), "fuse-keeper");
        inBackground(this::standIn, "fuse-stand-in");
        add(others.fetch());
    }

    private static void inBackground(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(UnixSocket listener) {
        while (true) {
            try (UnixSocket peer = listener.accept().orElse(null)) {
                List<Connection> live = connections();
                if (peer != null) {
                    peer.send(answer(peer.receive(), live));
                }
            } catch (IOException failed) {
                System.err.println("metroon: a request to the mount's keeper failed: " + failed.getMessage());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
            }
        }
    }

    private void standIn() {
        Map<Connection, StandIn> standIns = new HashMap<>();
        long loggedNanos = System.nanoTime() - LOG_PAUSE.toNanos();
        while (true) {
            LockSupport.parkNanos(StandIn.TICK.toNanos());
            List<Connection> all = held();
            standIns.keySet().retainAll(Set.copyOf(all));
            for (Connection connection : all) {
                Optional<String> trouble = tick(standIns.computeIfAbsent(connection, StandIn::new));
                if (trouble.isPresent() && System.nanoTime() - loggedNanos >= LOG_PAUSE.toNanos()) {
                    loggedNanos = System.nanoTime();
                    log("no process serves the mount: " + trouble.get());
                }
            }
        }
    }

    private static Optional<String> tick(StandIn standIn) {
        try {
            return standIn.tick() ? Optional.of("calls get EIO after --timeout") : Optional.empty();
        } catch (IOException | IllegalStateException failed) {
            return Optional.of("calls may wait beyond --timeout: " + failed.getMessage());
        }
    }

    static void log(String text) {
        System.err.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + text);
    }

    private Message answer(Message request, List<Connection> live) throws IOException {
        add(request.connections());
        String text = request.text();
        return new Message(
                text.startsWith(Keepers.RESTART)
                        ? restarter.restart(text.substring(Keepers.RESTART.length()))
                        : Keepers.DONE,
                text.equals(Keepers.FETCH) ? live : List.of());
    }

    private synchronized void add(List<Connection> received) throws IOException {
        Keepers.merge(received, held);
    }

    /** Closes those that have ended, and returns the others. */
    synchronized List<Connection> connections() throws IOException {
        for (Connection connection : List.copyOf(held.values())) {
            if (connection.hasEnded()) {
                held.values().remove(connection);
                connection.close();
            }
        }
        return held();
    }

    /** Also those that have just ended. */
    private synchronized List<Connection> held() {
        return List.copyOf(held.values());
    }

    /** Waits until this process may end: another keeper has all connections, or there are none. Of two that leave at once, one stays. */
    @SuppressWarnings("try") // the lock works by being open
    public void leave() throws IOException, InterruptedException {
        for (; ; TimeUnit.MILLISECONDS.sleep(POLL_MILLIS)) {
            try (ProcessLock turn = new ProcessLock(file.resolveSibling("leaving"))) {
                List<Connection> all = connections();
                if (all.isEmpty() || passOn(all)) {
                    Files.deleteIfExists(file);
                    return;
                }
            }
        }
    }

    private boolean passOn(List<Connection> all) {
        try {
            return !others.ask(new Message(Keepers.DEPOSIT, all), Set.of(file)).isEmpty();
        } catch (IOException unanswered) {
            return false;
        }
    }
}
