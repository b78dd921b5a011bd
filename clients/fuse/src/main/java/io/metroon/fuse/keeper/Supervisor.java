package io.metroon.fuse.keeper;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.metroon.fuse.kernel.Connection;
import io.metroon.fuse.kernel.MountPoint;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A small process that is a {@link Keeper}, runs the command that serves the mounts, and runs it again when it dies while there are any. For a
 * planned restart it runs a second one, which takes over when it has reached the cluster. So each has the first one's user, environment and
 * control group.
 */
public final class Supervisor {
    /** Tells the command the directory of its {@link Keepers}. */
    public static final String VARIABLE = "METROON_KEEPERS";

    /** The exit code with which the command ends if it has reached no cluster, or has run out of memory. */
    private static final int UNAVAILABLE = 3;

    private static final int KILLED = 128;

    /** After so many failed starts in a row, errors are better for programs than a wait. */
    private static final int FAILURES_MAX = 10;

    private static final Duration STARTED_AFTER = Duration.ofMinutes(1);

    private final Path directory;
    private final List<String> arguments;
    private final Keeper keeper;
    private final Semaphore exits = new Semaphore(0);
    private final List<Child> children = new CopyOnWriteArrayList<>();
    private final File workingDirectory = new File("").getAbsoluteFile();

    @GuardedBy("this") private boolean stopping;

    private volatile boolean finished;

    private record Child(Process process, String launcher, long startedNanos) {
        /** Also if a last thread waits in the kernel for the next process. */
        boolean isDead() {
            try {
                return !process.isAlive()
                        || Files.readString(Path.of("/proc/" + process.pid() + "/status"))
                                .contains("\nState:\tZ");
            } catch (IOException gone) {
                return !process.isAlive();
            }
        }

        int code() throws InterruptedException {
            return process.waitFor(100, TimeUnit.MILLISECONDS) ? process.exitValue() : KILLED;
        }
    }

    private Supervisor(Path directory, List<String> arguments) {
        this.directory = directory;
        this.arguments = arguments;
        keeper = new Keeper(directory, launcher -> Long.toString(start(launcher).pid()));
    }

    /**
     * Takes the launcher, a mode, the keepers' directory, and the command's arguments. SIGTERM is passed on: with the mode {@code --keep} at
     * once, and with {@code --keep-shared} when another keeper has the mounts.
     */
    public static void main(String[] words) throws IOException, InterruptedException {
        Supervisor supervisor = new Supervisor(
                Path.of(words[2]).toAbsolutePath(), List.of(words).subList(3, words.length));
        boolean shared = words[1].equals("--keep-shared");
        try {
            supervisor.keeper.start();
        } catch (IOException failed) {
            if (shared) {
                throw failed;
            }
            Keeper.log("the mount will end with its process, since " + words[2] + " takes no socket: "
                    + failed.getMessage());
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> supervisor.stop(shared)));
        int code = supervisor.run(words[0]);
        supervisor.finished = true;
        System.exit(code);
    }

    private int run(String firstLauncher) throws IOException, InterruptedException {
        Process unused = start(firstLauncher);
        MountPoint.leaveWorkingDirectory();
        String launcher = firstLauncher;
        for (int failures = 0; ; ) {
            Child last = awaitLast();
            int code = last.code();
            boolean hasRun = code >= KILLED || System.nanoTime() - last.startedNanos > STARTED_AFTER.toNanos();
            launcher = failures == 0 || hasRun ? last.launcher : launcher;
            failures = hasRun || code == UNAVAILABLE ? 0 : failures + 1;
            if (isStopping() || keeper.connections().isEmpty() || failures == FAILURES_MAX) {
                return code;
            }
            Keeper.log("the mount's process " + last.process.pid() + " has ended with code " + code
                    + ": starting another");
            TimeUnit.SECONDS.sleep(hasRun ? 0 : 1);
            // The release that took over may be the cause.
            unused = start(failures % 2 == 0 ? launcher : firstLauncher);
        }
    }

    private Child awaitLast() throws InterruptedException {
        while (true) {
            boolean unused = exits.tryAcquire(500, TimeUnit.MILLISECONDS);
            for (Child child : List.copyOf(children)) {
                if (child.isDead() && children.remove(child) && children.isEmpty()) {
                    return child;
                }
            }
        }
    }

    private synchronized Process start(String launcher) throws IOException {
        // By the shell, so that a launcher which an upgrade has just removed is only a failed start.
        List<String> command = new ArrayList<>(List.of("/bin/sh", launcher));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put(VARIABLE, directory.toString());
        builder.environment().remove("PWD");
        builder.environment().remove("OLDPWD");
        Process process = builder.directory(isInAMount() || !workingDirectory.exists() ? null : workingDirectory)
                .start();
        children.add(new Child(process, launcher, System.nanoTime()));
        var unused = process.onExit().thenRun(exits::release);
        if (stopping) {
            process.destroy();
        }
        return process;
    }

    /** After "metroon mount / .", the command would wait for itself. */
    private boolean isInAMount() {
        try {
            for (Connection connection : keeper.connections()) {
                if ((workingDirectory + "/").startsWith(connection.description() + "/")) {
                    return true;
                }
            }
            return false;
        } catch (IOException ofALaterRelease) {
            return true;
        }
    }

    private synchronized boolean isStopping() {
        return stopping;
    }

    private void stop(boolean shared) {
        try {
            if (shared && !finished) {
                keeper.leave();
            }
        } catch (IOException | InterruptedException failed) {
            Keeper.log("no other process keeps the mounts: " + failed.getMessage());
        }
        synchronized (this) {
            stopping = true;
        }
        children.forEach(child -> child.process.destroy());
        children.forEach(child -> child.process.onExit().join());
    }
}
