package io.metroon.cli.lock;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * A second, small process that stops the command when {@code metroon lock} can't: because it was killed, or hangs until
 * its lock may end. It reads lines from its parent: the lock's token, the command's process id, and then again and again
 * for how many milliseconds the command may still run. When that time is up, or the input ends, it stops the command.
 * The parent kills it when the command has ended. Uses the JDK only.
 */
public final class Watchdog implements AutoCloseable {
    private static final String END = "";
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Longer than the parent waits for an extension after the wall clock has jumped. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final Process process;

    private Watchdog(Process process) {
        this.process = process;
    }

    /** Starts the process, and waits until it runs. */
    static Watchdog start(String token) throws IOException {
        // Signals for the whole process group, as from Ctrl-C, Ctrl-Z or a closed terminal, must not end or stop it.
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        "trap '' HUP INT QUIT TERM TSTP TTIN TTOU; exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xrs",
                        "-Xmx32m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "-cp",
                        classPath(),
                        Watchdog.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        // These options are for other programs. The token of an outer lock would make it a process of that lock's
        // command.
        builder.environment().keySet().removeIf(name -> name.matches(".*JAVA.*_OPTIONS|" + CommandProcesses.TOKEN));
        Watchdog started = new Watchdog(builder.start());
        started.tell(token);
        int said;
        do {
            said = started.process.getInputStream().read();
        } while (said > 0);
        if (said < 0) {
            throw new IOException("the process that stops the command if this one is killed did not start");
        }
        return started;
    }

    private static String classPath() throws IOException {
        try {
            return Path.of(Watchdog.class
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (URISyntaxException odd) {
            throw new IOException(odd);
        }
    }

    /** Names the command. Call it once, before {@link #allow}. */
    void watch(Process command) {
        tell(Long.toString(command.pid()));
    }

    /** Lets the command run for this long from now. */
    void allow(Duration time) {
        tell(Long.toString(time.toMillis()));
    }

    private void tell(String line) {
        try {
            OutputStream pipe = process.getOutputStream();
            pipe.write((line + '\n').getBytes(StandardCharsets.UTF_8));
            pipe.flush();
        } catch (IOException ended) {
            return; // it has stopped the command, or was killed; this process still watches the lock
        }
    }

    @Override
    public void close() {
        // Not Process.destroyForcibly, which also ends the input.
        boolean unused = process.toHandle().destroyForcibly();
    }

    /** The process. */
    public static void main(String[] none) throws InterruptedException {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        Thread reader = new Thread(() -> read(lines));
        reader.setDaemon(true);
        reader.start();
        CommandProcesses command = new CommandProcesses(lines.take());
        System.out.write(0);
        System.out.flush();
        watchOver(command, lines, System::currentTimeMillis);
    }

    /** Follows the lines after the token, and then stops the command. */
    static void watchOver(CommandProcesses command, BlockingQueue<String> lines, LongSupplier wallMillis)
            throws InterruptedException {
        long deadline = System.nanoTime();
        String line = lines.take();
        if (!line.equals(END)) {
            ProcessHandle.of(Long.parseLong(line)).ifPresent(command::add);
            line = lines.take();
        }
        while (line != null && !line.equals(END)) {
            long millis = Long.parseLong(line);
            long wallDeadline = wallMillis.getAsLong() + millis;
            deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            do {
                // The machine was suspended, or its clock was set. In that case the parent soon allows more.
                if (wallMillis.getAsLong() >= wallDeadline && deadline - System.nanoTime() > CONFIRM_NANOS) {
                    deadline = System.nanoTime() + CONFIRM_NANOS;
                }
                line = lines.poll(Math.min(CHECK_NANOS, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            } while (line == null && System.nanoTime() - deadline < 0);
        }
        List<Long> survivors = command.stop(Duration.ofNanos(deadline - System.nanoTime()));
        if (!survivors.isEmpty()) {
            System.err.println("metroon: the lock ends, and " + CommandProcesses.describe(survivors));
        }
    }

    private static void read(BlockingQueue<String> lines) {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                lines.add(line);
            }
        } catch (IOException parentIsGone) {
            return;
        } finally {
            lines.add(END);
        }
    }
}
