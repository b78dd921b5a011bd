package io.metroon.cli.mount;

import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.LocalTrees;
import io.metroon.cli.console.Terminal;
import io.metroon.client.UnavailableException;
import io.metroon.fuse.LostChangesException;
import io.metroon.fuse.Mount;
import io.metroon.fuse.keeper.Keepers;
import io.metroon.fuse.kernel.MountPoint;
import io.metroon.fuse.linux.LocalIds;
import java.io.File;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The process that serves a mount. Its state directory has the file {@code pid}, which it writes when the mount is ready
 * and holds locked until it has sent everything, and in the background its output in {@code log}. If changes are lost, it adds a line to
 * {@code pid} for the command that unmounts. The file {@code unstored-PID} exists until it has stored everything, so one that
 * outlasts the process tells of a crash. Earlier releases have none.
 *
 * <p>A bind mount or another mount namespace keeps the process alive after an unmount. So that command also creates {@code sync-PID},
 * which the process deletes when it has stored the changes so far.
 *
 * @param state see {@link MountState}
 */
record MountProcess(MountPoint point, Path state) {
    private static final String UNSTORED = "unstored-";
    private static final long POLL_MILLIS = 20;
    /** Longer than a failover. */
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(3);

    Path log() {
        return state.resolve("log");
    }

    private Path counters() {
        return state.resolve("counters");
    }

    private Path syncRequest(String process) {
        return state.resolve("sync-" + process);
    }

    private Path unstored(String process) {
        return state.resolve(UNSTORED + process);
    }

    private Path pid() {
        return state.resolve("pid");
    }

    /**
     * Runs this command again in the foreground of another process, under a supervisor, and waits until that has mounted or ended.
     *
     * @return its exit code, after its output was shown; 0 if it has mounted
     */
    int startInBackground(Terminal terminal, MountSupport machine, List<String> arguments)
            throws IOException, InterruptedException {
        String launcher = launcher().toString();
        List<String> command = new ArrayList<>();
        // Out of reach of the terminal's signals. A child of Java leads no group, so setsid doesn't fork.
        machine.program("setsid").ifPresent(setsid -> command.add(setsid.toString()));
        Files.createDirectories(state);
        Path keepers = new KeeperDirectories(state).create().directory();
        command.addAll(List.of(launcher, "--keep", keepers.toString(), "mount", "--foreground"));
        command.addAll(arguments.subList(1, arguments.size()));
        Files.deleteIfExists(pid());
        if (log().toFile().length() > 0) {
            // It may be the only report of what a shutdown has lost.
            Files.move(log(), MountLog.older(log()), StandardCopyOption.REPLACE_EXISTING);
        }
        Process process = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
        while (pid().toFile().length() == 0) {
            if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                terminal.err().writeBytes(Files.exists(log()) ? Files.readAllBytes(log()) : new byte[0]);
                Files.deleteIfExists(log());
                if (Files.exists(keepers)) {
                    LocalTrees.delete(keepers);
                }
                tidy();
                return process.exitValue() == 0 ? ExitCode.REFUSED : process.exitValue();
            }
        }
        return ExitCode.DONE;
    }

    /** That of the distribution which runs now. The launcher of a checkout might build first. */
    private static Path launcher() throws IOException {
        String home = System.getProperty("metroon.home", "");
        if (home.isEmpty()) {
            throw new IOException("can't find the launcher: run \"metroon mount\", or add --foreground");
        }
        return Path.of(home, "bin", "metroon");
    }

    /** Has a new process of this release take over, and waits for that. */
    void restart() throws IOException, InterruptedException {
        Optional<Keepers> keepers = new KeeperDirectories(state).newest();
        Optional<Long> next =
                keepers.isEmpty() ? Optional.empty() : keepers.get().restart(launcher());
        if (next.isEmpty()) {
            throw new IOException(
                    point.directory()
                            + " can't be handed over: it was mounted by another user, with --foreground or by version 0.1.0. Unmount it, and mount again");
        }
        for (long began = System.nanoTime(); !isServedBy(next.get()); TimeUnit.MILLISECONDS.sleep(POLL_MILLIS)) {
            if (ProcessHandle.of(next.get()).isEmpty()) {
                throw new IOException("the new process for " + point.directory() + " has ended: see " + log());
            } else if (System.nanoTime() - began > RESTART_TIMEOUT.toNanos()) {
                throw new UnavailableException(
                        "the new process for " + point.directory() + " still waits to take over: see " + log());
            }
        }
    }

    private static String ownId() {
        return Long.toString(ProcessHandle.current().pid());
    }

    private boolean isServedBy(long process) throws IOException {
        try {
            return Files.readString(pid()).startsWith(process + "\n");
        } catch (NoSuchFileException inBetween) {
            return false;
        }
    }

    private static void yieldIfWanted(Mount mount, BooleanSupplier wanted, Terminal terminal) {
        try {
            if (wanted.getAsBoolean()) {
                mount.suspend();
            }
        } catch (IOException notNow) {
            terminal.err().println("metroon: " + notNow.getMessage());
        }
    }

    /** Serves a mount in this process until it is unmounted, the process is told to end, or another has {@code wanted} it. */
    void serve(Mount mount, BooleanSupplier wanted, Terminal terminal, Runnable ready) throws IOException {
        serve(mount, wanted, terminal, ready, false);
    }

    /** The same for a mount that programs are using, which a full or read-only local disk must not end. */
    void serveInherited(Mount mount, BooleanSupplier wanted, Terminal terminal) throws IOException {
        serve(mount, wanted, terminal, () -> {}, true);
    }

    private void serve(Mount mount, BooleanSupplier wanted, Terminal terminal, Runnable ready, boolean inherited)
            throws IOException {
        CounterFile counters = new CounterFile(counters(), mount::counters);
        // Emptied at the end, since this process may serve again and needs the heap for that.
        AtomicReference<@Nullable Runnable> atExit = new AtomicReference<>(() -> {
            counters.close();
            stop(mount, terminal);
        });
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> Optional.ofNullable(atExit.get()).ifPresent(Runnable::run)));
        try (FileChannel file = inherited ? pidFileIfPossible(terminal) : pidFile()) {
            MountPoint.leaveWorkingDirectory();
            ready.run();
            ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
            try (counters) {
                counters.start();
                var unusedTask =
                        timer.scheduleWithFixedDelay(() -> answerSync(mount, file, terminal), 1, 1, TimeUnit.SECONDS);
                unusedTask = timer.scheduleWithFixedDelay(
                        () -> yieldIfWanted(mount, wanted, terminal), 1, 1, TimeUnit.SECONDS);
                mount.awaitEnd(cause -> crash(cause, terminal));
            } catch (LostChangesException lost) {
                atExit.set(null);
                file.write(StandardCharsets.UTF_8.encode(lost.getMessage() + "\n"));
                throw lost;
            } finally {
                timer.shutdown();
            }
            atExit.set(null);
            confirmStored(mount);
        }
    }

    /** Makes a new file that names this process, and locks it. */
    private FileChannel pidFile() throws IOException {
        Files.createDirectories(state);
        Files.deleteIfExists(pid());
        forgetCrashes();
        Files.createFile(unstored(ownId()));
        FileChannel file = FileChannel.open(pid(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            var unused = file.lock();
            file.write(StandardCharsets.US_ASCII.encode(ownId() + "\n"));
            return file;
        } catch (IOException failed) {
            file.close();
            Files.deleteIfExists(pid());
            throw failed;
        }
    }

    private FileChannel pidFileIfPossible(Terminal terminal) throws IOException {
        try {
            return pidFile();
        } catch (IOException unwritable) {
            terminal.err()
                    .println("metroon: the mount goes on without " + pid()
                            + ", so run sync on it before umount or a shutdown: " + unwritable);
            return FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE);
        }
    }

    /** Skips the shutdown hook, which would unmount. The supervisor starts another process, unless many in a row end with this code. */
    private static void crash(Throwable cause, Terminal terminal) {
        try {
            cause.printStackTrace(terminal.err());
            terminal.err().flush();
        } finally {
            Runtime.getRuntime().halt(ExitCode.REFUSED);
        }
    }

    private void answerSync(Mount mount, FileChannel pid, Terminal terminal) {
        Path request = syncRequest(ownId());
        if (!Files.exists(request) || mount.isUnmounted()) {
            return;
        }
        try {
            try {
                mount.awaitStored();
            } catch (LostChangesException lost) {
                pid.write(StandardCharsets.UTF_8.encode(lost.getMessage() + "\n"));
            }
            Files.deleteIfExists(request);
        } catch (IOException failed) {
            terminal.err().println("metroon: " + failed.getMessage());
        }
    }

    /** Stores before it unmounts, since a shutdown goes on as soon as the mount is gone. */
    private void stop(Mount mount, Terminal terminal) {
        try {
            try {
                mount.close();
            } finally {
                if (!mount.isUnmounted() && !mount.isSuspended() && isOwnMountThere(terminal)) {
                    point.unmount(true);
                }
            }
            confirmStored(mount);
        } catch (IOException failed) {
            terminal.err().println("metroon: " + failed.getMessage());
        }
    }

    /** This process outlives an unmount while a program or a bind mount uses it. The same user may have mounted at the directory since. */
    private boolean isOwnMountThere(Terminal terminal) throws IOException {
        File shared = MountState.of(terminal.home(), point.directory()).toFile();
        // Not by the pid file: closing it would end this process's lock.
        boolean hasSuccessor = Stream.of(Objects.requireNonNullElse(shared.list(), new String[0]))
                .filter(name -> name.startsWith(UNSTORED) && !name.equals(UNSTORED + ownId()))
                .anyMatch(name -> Files.exists(Path.of("/proc", name.substring(UNSTORED.length()))));
        return MountTable.typeAt(point.directory()).equals(Optional.of(MountPoint.TYPE)) && !hasSuccessor;
    }

    /** After a handover, the next process has changes to store. */
    private void confirmStored(Mount mount) throws IOException {
        if (!mount.isSuspended() && Files.exists(unstored(ownId()))) {
            Files.deleteIfExists(unstored(ownId()));
        }
        tidyIfLast();
    }

    private void forgetCrashes() throws IOException {
        for (String name : Objects.requireNonNullElse(state.toFile().list(), new String[0])) {
            if (name.startsWith(UNSTORED)) {
                Files.deleteIfExists(state.resolve(name));
            }
        }
    }

    /** After a lazy unmount, the state may be that of a later mount. */
    private void tidyIfLast() throws IOException {
        if (MountTable.typeAt(point.directory()).isEmpty()) {
            MountTable.unregister(point.directory());
            Files.deleteIfExists(pid());
            tidy();
        }
    }

    /** Leaves a log that has something to say. */
    private void tidy() throws IOException {
        Files.deleteIfExists(counters());
        forgetCrashes();
        new KeeperDirectories(state).tidy();
        if (log().toFile().length() == 0) {
            Files.deleteIfExists(log());
            // It stays if a WebDAV mount has left files in it.
            boolean unused = state.toFile().delete();
        }
    }

    /** For a process without a pid file. An fsync of the mounted directory stores what its delegations have answered and killed programs have left, and reports losses. */
    private void syncAndUnmount() throws IOException {
        FileChannel top;
        try {
            top = FileChannel.open(point.directory());
        } catch (FileSystemException deadOrOfAnother) {
            if (deadOrOfAnother instanceof AccessDeniedException && LocalIds.geteuid() == 0) {
                awaitQueue();
                unmountByHelper();
            } else {
                unmountAfterQueue();
            }
            return;
        }
        try (top) {
            top.force(true);
        } catch (IOException unstored) {
            throw new IOException(
                    point.directory() + " stays mounted, since changes are lost or the cluster is away ("
                            + unstored.getMessage() + "). Try again, or run umount",
                    unstored);
        }
        unmountAfterQueue();
    }

    private void unmountAfterQueue() throws IOException {
        awaitQueue();
        point.unmount(false);
    }

    private void awaitQueue() throws IOException {
        MountTable.minorAt(point.directory()).map(KernelQueue::of).ifPresent(queue -> queue.awaitEmpty(QUEUE_TIMEOUT));
    }

    /** The helper of umount(8) finds the process of another user's mount, and waits for it. */
    private void unmountByHelper() throws IOException {
        Process helper = new ProcessBuilder(
                        launcher().resolveSibling("umount.fuse.metroon").toString(),
                        point.directory().toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(helper.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (helper.onExit().join().exitValue() != 0) {
            throw new IOException(said.replaceFirst("^umount: ", ""));
        }
    }

    /** Unmounts, and waits until the process has stored everything. */
    void unmount(Terminal terminal) throws IOException, InterruptedException {
        FileChannel file;
        try {
            file = FileChannel.open(pid(), StandardOpenOption.READ, StandardOpenOption.WRITE);
        } catch (FileSystemException ofAnotherOrUnwritable) {
            syncAndUnmount();
            return;
        }
        boolean wasDead;
        boolean confirmed;
        String said;
        try (file) {
            // Nothing can work in a mount whose process is dead, so programs that are still in it don't count.
            wasDead = file.tryLock(0, 1, false) != null;
            if (wasDead) {
                point.unmount(true);
            } else {
                unmountAfterQueue();
            }
            String process = read(file).lines().findFirst().orElse("");
            Path request = syncRequest(process);
            // It fails if the process has ended and removed its directory.
            boolean asked = request.toFile().mkdir() || Files.exists(request);
            while (file.tryLock(1, 1, false) == null && (!asked || Files.exists(request))) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
            boolean answered = asked && !Files.deleteIfExists(request);
            confirmed = answered || !Files.exists(unstored(process));
            said = read(file);
        }
        tidyIfLast();
        String loss = said.substring(said.indexOf('\n') + 1).strip();
        if (!loss.isEmpty()) {
            throw new IOException(point.directory() + " is unmounted, but " + loss);
        } else if (wasDead) {
            terminal.err()
                    .println("metroon: the process of " + point.directory()
                            + " had ended before, so what it had not stored by then is lost");
        } else if (!confirmed) {
            throw new IOException(point.directory()
                    + " is unmounted, but its process ended before it had stored everything: changes may be lost");
        }
    }

    private static String read(FileChannel file) throws IOException {
        return new String(Channels.newInputStream(file.position(0)).readAllBytes(), StandardCharsets.UTF_8);
    }
}
