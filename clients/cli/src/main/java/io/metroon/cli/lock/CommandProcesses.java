package io.metroon.cli.lock;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The processes of a command that runs under a lock: the command, its descendants, and on Linux all that have the
 * lock's token in their environment, which finds those whose parent has ended. Uses the JDK only. Thread-safe.
 */
final class CommandProcesses {
    static final String TOKEN = "METROON_LOCK_TOKEN";

    /** How long the command may take to stop before it is killed, if the lock lasts that long. */
    static final Duration GRACE_MAX = Duration.ofSeconds(10);

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long a killed process may take to end. */
    private static final long KILL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String variable;
    /** Parents before their children: a shell must get TERM before it sees its child end. */
    private final Set<ProcessHandle> known = new LinkedHashSet<>();

    CommandProcesses(String token) {
        variable = '\0' + TOKEN + '=' + token + '\0';
    }

    synchronized void add(ProcessHandle command) {
        known.add(command);
    }

    /**
     * Sends TERM to all, and KILL to those that run after the grace period, or that were started meanwhile. Returns the ids of those
     * that still run, such as another user's.
     */
    synchronized List<Long> stop(Duration grace) {
        long deadline = System.nanoTime() + Math.min(grace.toNanos(), GRACE_MAX.toNanos());
        boolean unused = find();
        known.forEach(ProcessHandle::destroy);
        while (System.nanoTime() - deadline < 0 && (known.stream().anyMatch(CommandProcesses::runs) || find())) {
            LockSupport.parkNanos(CHECK_NANOS);
        }
        unused = find();
        do {
            known.forEach(ProcessHandle::destroyForcibly);
        } while (find());
        deadline = System.nanoTime() + KILL_NANOS;
        while (System.nanoTime() - deadline < 0 && known.stream().anyMatch(CommandProcesses::runs)) {
            LockSupport.parkNanos(CHECK_NANOS);
        }
        return known.stream()
                .filter(CommandProcesses::runs)
                .map(ProcessHandle::pid)
                .toList();
    }

    /** Tells of the processes that {@link #stop} has returned. */
    static String describe(List<Long> survivors) {
        return "these processes of the command could not be stopped: "
                + survivors.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** Returns whether there are processes that were not known. */
    private boolean find() {
        int before = known.size();
        // Each look for descendants reads all processes of the machine.
        Set<ProcessHandle> below = new LinkedHashSet<>();
        for (ProcessHandle process : known) {
            if (!below.contains(process) && process.isAlive()) {
                process.descendants().forEach(below::add);
            }
        }
        known.addAll(below);
        ProcessHandle.allProcesses()
                .filter(process -> ('\0' + proc(process, "environ")).contains(variable))
                .forEach(known::add);
        return known.size() > before;
    }

    /** For Java a process is alive until its parent has waited for it, which the first process of a container may never do. */
    private static boolean runs(ProcessHandle process) {
        return process.isAlive() && !proc(process, "status").contains("State:\tZ");
    }

    private static String proc(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), StandardCharsets.ISO_8859_1);
        } catch (IOException goneOrAnotherUsersOrNotLinux) {
            return "";
        }
    }
}
