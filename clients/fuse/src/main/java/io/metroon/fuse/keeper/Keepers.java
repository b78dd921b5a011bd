package io.metroon.fuse.keeper;

import io.metroon.fuse.kernel.Connection;
import io.metroon.fuse.kernel.ProcessLock;
import io.metroon.fuse.kernel.SharedState;
import io.metroon.fuse.kernel.UnixSocket;
import io.metroon.fuse.kernel.UnixSocket.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The {@link Keeper}s that have their sockets in one directory, as other processes use them. They may be of an earlier release. */
public record Keepers(Path directory) {
    static final String PREFIX = "keeper-";
    static final String FETCH = "fetch";
    static final String DEPOSIT = "deposit";
    static final String RESTART = "restart ";
    static final String DONE = "done";
    private static final long POLL_MILLIS = 100;

    /** One copy of each connection that any of them has. */
    public List<Connection> fetch() throws IOException {
        Map<Long, Connection> all = new LinkedHashMap<>();
        for (Message answer : ask(new Message(FETCH, List.of()), Set.of())) {
            merge(answer.connections(), all);
        }
        return List.copyOf(all.values());
    }

    static void merge(List<Connection> received, Map<Long, Connection> into) throws IOException {
        for (Connection connection : received) {
            if (into.putIfAbsent(connection.id(), connection) != null) {
                connection.close();
            }
        }
    }

    /** Gives each of them a copy. */
    public void deposit(Connection connection) throws IOException {
        List<Message> unused = ask(new Message(DEPOSIT, List.of(connection)), Set.of());
    }

    /** Has the {@link Supervisor} start a process that takes over, and returns its id; empty if there is no supervisor. */
    public Optional<Long> restart(Path launcher) throws IOException {
        for (Message answer : ask(new Message(RESTART + launcher, List.of()), Set.of())) {
            if (!answer.text().equals(DONE)) {
                return Optional.of(Long.parseLong(answer.text()));
            }
        }
        return Optional.empty();
    }

    /** Asks the process that serves to yield, and waits until it has, or has died. */
    public ServerLock lock() throws IOException {
        return new ServerLock(directory);
    }

    public boolean isServed() throws IOException {
        return ProcessLock.isHeld(directory.resolve(ServerLock.HELD));
    }

    /** As {@link #lock} if no process serves or waits to; otherwise empty. */
    public Optional<ServerLock> tryLock() throws IOException {
        return ProcessLock.isHeld(directory.resolve(ServerLock.WANTED)) || isServed()
                ? Optional.empty()
                : Optional.of(lock());
    }

    /** For a process that has yielded. Waits until another has taken the mount over, or returns the lock when none is left that could. */
    public Optional<ServerLock> lockIfNotTakenOver(Connection left) throws IOException, InterruptedException {
        SharedState state = left.state();
        for (; state.isSuspended() && !left.hasEnded(); TimeUnit.MILLISECONDS.sleep(POLL_MILLIS)) {
            Optional<ServerLock> lock = tryLock();
            if (lock.isPresent() && state.isSuspended()) {
                return lock;
            }
            lock.ifPresent(ServerLock::close);
        }
        return Optional.empty();
    }

    /** Whether no process has served here yet. */
    public boolean isNew() {
        return Files.isDirectory(directory) && !Files.exists(directory.resolve(ServerLock.HELD));
    }

    /** Also asks those that start meanwhile. Fails only if there are keepers and none answers. */
    List<Message> ask(Message request, Set<Path> except) throws IOException {
        Set<Path> asked = new HashSet<>(except);
        List<Message> answers = new ArrayList<>();
        IOException failure = null;
        for (Optional<Path> next = next(asked); next.isPresent(); next = next(asked)) {
            try (UnixSocket socket = UnixSocket.connect(next.get()).orElse(null)) {
                if (socket == null) {
                    Files.deleteIfExists(next.get());
                } else {
                    socket.send(request);
                    answers.add(socket.receive());
                }
            } catch (IOException failed) {
                failure = new IOException(next.get() + " did not answer: " + failed.getMessage(), failed);
            }
        }
        if (failure != null && answers.isEmpty()) {
            throw failure;
        }
        return answers;
    }

    private Optional<Path> next(Set<Path> asked) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith(PREFIX) && asked.add(file))
                    .findFirst();
        } catch (NoSuchFileException ended) {
            return Optional.empty();
        }
    }
}
