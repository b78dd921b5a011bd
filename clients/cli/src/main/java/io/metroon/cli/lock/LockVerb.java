package io.metroon.cli.lock;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Durations;
import io.metroon.cli.console.ExitCode;
import io.metroon.cli.console.Output;
import io.metroon.client.HeldLock;
import io.metroon.client.Locks;
import io.metroon.client.Locks.Lock;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code lock}. */
@Command(
        name = "lock",
        description = {
            "Run a command while a path is locked, like flock(1).",
            "Waits while others hold the lock. The exit code is that of COMMAND. Options come before PATH.",
            "Without COMMAND, takes the lock and prints its token, with which --release ends it."
        },
        footer = {
            "",
            "A missing PATH is created as an empty file. PATH and everything below it can only be changed by HTTP requests"
                    + " that name the lock's token, which COMMAND has in METROON_LOCK_TOKEN. The commands of metroon"
                    + " don't: for them, lock a path of its own, such as /locks/nightly.",
            "METROON_LOCK_FENCE is greater for each later lock.",
            "If the lock can't be extended, COMMAND and its children get TERM when a quarter of --ttl is left, and KILL"
                    + " before the lock ends. They are also stopped if metroon is killed."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LockVerb implements Callable<Integer> {
    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);
    private static final Duration TTL_MIN = Duration.ofSeconds(6);

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Option(names = "-s", description = "Take a shared lock, which others can share.")
    private boolean shared;

    @ArgGroup
    private Waiting waiting = new Waiting();

    /** How long to wait for others. */
    static final class Waiting {
        @Option(names = "-n", description = "Fail at once if others hold the lock.")
        private boolean none;

        @Option(names = "-w", paramLabel = "TIME", description = "Wait at most this long, such as 30s or 5m.")
        private @Nullable String most;
    }

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            defaultValue = "1m",
            description = "When the lock ends if nobody extends or releases it. While COMMAND runs, it is extended."
                    + " Default: ${DEFAULT-VALUE}.")
    private String ttl;

    @ArgGroup
    private Other other = new Other();

    /** What to do instead of taking a lock. */
    static final class Other {
        @Option(names = "--list", description = "Show the locks of PATH, and those below it.")
        private boolean list;

        @Option(names = "--release", paramLabel = "TOKEN", description = "Release the lock with this token.")
        private @Nullable String release;
    }

    @Parameters(index = "0", paramLabel = "PATH", description = "The file or directory to lock.")
    private MetroonPath path;

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "The command to run, with its arguments.")
    private List<String> command = List.of();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Duration life = Durations.parse(spec, "--ttl", ttl);
        if (life.compareTo(TTL_MIN) < 0) {
            throw new ParameterException(spec.commandLine(), "--ttl is at least " + Durations.format(TTL_MIN));
        }
        List<String> program = program();
        Locks.Options options = new Locks.Options(!shared, holder(), life, waitMax());
        // An extension must have time to try another node.
        Duration attempt = Collections.min(List.of(life.dividedBy(4), ATTEMPT_MAX));
        try (MetroonClient client = cluster.builder()
                .discovery(false)
                .quickStart(true)
                .attemptTimeout(attempt)
                .build()) {
            Locks locks = client.blocking().locks();
            if (other.list) {
                locks.list(path).forEach(this::show);
            } else if (other.release != null) {
                locks.release(path, other.release);
                print.json(json -> json.put("released", other.release));
            } else if (program.isEmpty()) {
                Lock taken = locks.take(path, options);
                print.json(json -> fill(json, taken));
                print.line(taken.token());
            } else {
                print.out().flush();
                HeldLock held = locks.hold(path, options);
                return new LockedProcess(path, held, life, new CommandProcesses(held.token()), print::failure)
                        .run(program);
            }
            return ExitCode.DONE;
        }
    }

    private List<String> program() {
        boolean separated = !command.isEmpty() && command.get(0).equals("--");
        List<String> program = separated ? command.subList(1, command.size()) : command;
        boolean isOption = !separated && !program.isEmpty() && program.get(0).startsWith("-");
        if (isOption || (!program.isEmpty() && (other.list || other.release != null))) {
            throw new ParameterException(
                    spec.commandLine(), "options come before PATH, not after it: " + program.get(0));
        }
        return program;
    }

    private Duration waitMax() {
        if (waiting.none) {
            return Duration.ZERO;
        }
        return waiting.most == null ? ChronoUnit.FOREVER.getDuration() : Durations.parse(spec, "-w", waiting.most);
    }

    /** Tells others who holds the lock, such as {@code ada@build-3, process 4711}. */
    private static String holder() {
        String host;
        try {
            host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException notLinux) {
            host = "?";
        }
        return System.getProperty("user.name") + "@" + host + ", process "
                + ProcessHandle.current().pid();
    }

    private void show(Lock lock) {
        print.json(json -> fill(json, lock));
        String before = String.format(
                Locale.ROOT,
                "%-9s %5s s left  %s  ",
                lock.exclusive() ? "exclusive" : "shared",
                lock.remaining().toSeconds(),
                lock.token());
        print.line(before, Octets.ofEncoded(lock.path().encoded()), "  " + lock.owner());
    }

    /** The members that the HTTP API has. */
    private static void fill(ObjectNode json, Lock lock) {
        MetroonPath at = lock.path();
        json.put("token", lock.token())
                .put("fence", lock.fence())
                .put(at.isUtf8() ? "path" : "pathBytes", at.isUtf8() ? at.toString() : at.encoded())
                .put("inode", lock.inode())
                .put("exclusive", lock.exclusive())
                .put("depth", lock.deep() ? "infinity" : "0")
                .put("owner", lock.owner())
                .put("timeoutSeconds", lock.ttl().toSeconds())
                .put("remainingSeconds", lock.remaining().toSeconds());
    }
}
