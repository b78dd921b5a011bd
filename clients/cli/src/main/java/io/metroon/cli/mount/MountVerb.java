package io.metroon.cli.mount;

import io.metroon.cli.console.ClusterOptions;
import io.metroon.cli.console.Output;
import io.metroon.cli.console.ProductVersion;
import io.metroon.cli.console.Terminal;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import io.metroon.files.DiskCache;
import io.metroon.fuse.Mount;
import io.metroon.fuse.keeper.Keepers;
import io.metroon.fuse.keeper.ServerLock;
import io.metroon.fuse.keeper.Supervisor;
import io.metroon.fuse.kernel.Connection;
import io.metroon.fuse.kernel.MountPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mount}. */
@Command(
        name = "mount",
        description = {
            "Mount a directory of the namespace on this machine.",
            "Without a majority, programs wait for --timeout, 120 s by default, and then get EIO. docs/mounting.md says"
                    + " what differs from a local disk."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class MountVerb implements Callable<Integer> {
    /** The programs that can mount. */
    enum With {
        /** davfs2; needs root. */
        DAVFS2,
        /** rclone; read-only. */
        RCLONE;

        private MountDriver driver() {
            return switch (this) {
                case DAVFS2 -> new Davfs2();
                case RCLONE -> new Rclone();
            };
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int WAIT_SECONDS = 120;

    private final Terminal terminal;

    @Mixin
    private ClusterOptions cluster;

    @Mixin
    private Output print;

    @Mixin
    private FuseOptions fuse;

    @Spec
    private CommandSpec spec;

    @Option(names = "--webdav", description = "Mount through WebDAV instead, with davfs2, or with rclone for reading.")
    private boolean webdav;

    @Option(
            names = "--with",
            paramLabel = "PROGRAM",
            description = "Program to mount WebDAV with: ${COMPLETION-CANDIDATES}. Default: the first that works here.")
    private @Nullable With with;

    @Parameters(index = "0", paramLabel = "PATH", description = "A directory of the namespace.")
    private MetroonPath path;

    @Parameters(index = "1", paramLabel = "DIR", description = "An empty local directory.")
    private Path directory;

    MountVerb(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean throughWebDav = webdav || with != null;
        if (throughWebDav && fuse.areGiven()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--webdav takes none of --read-only, --foreground, --at-boot, --delegate, --trace, --read, --cache-dir, --cache-mib, --allow-other and --options");
        }
        if (cluster.hasPassword()) {
            throw new IOException("a mount needs a token instead of a password: \"metroon token create --path " + path
                    + " > FILE\", then --token-file FILE");
        }
        MountSupport machine = MountSupport.here(terminal.environment());
        if (machine.lacks().isPresent()) {
            throw new IOException(machine.lacks().get());
        }
        return throughWebDav ? mountWebDav(machine) : mountFuse(machine);
    }

    private int mountFuse(MountSupport machine) throws IOException, InterruptedException {
        if (MountPoint.missing().isPresent()) {
            throw new IOException(MountPoint.missing().get());
        }
        Keepers keepers = Optional.ofNullable(terminal.environment().get(Supervisor.VARIABLE))
                .map(Path::of)
                .map(Keepers::new)
                .orElse(null);
        if (keepers != null) {
            List<Connection> kept = keepers.fetch();
            if (!kept.isEmpty()) {
                return resume(keepers, kept.get(0));
            } else if (!keepers.isNew()) {
                // It was unmounted while this process started.
                return 0;
            }
        }
        MountPoint former = new MountPoint(MountTable.place(directory));
        // A dead mount stays until the new one is ready: its errors are better than the local directory.
        boolean replaces =
                MountTable.typeAt(former.directory()).equals(Optional.of(MountPoint.TYPE)) && former.isAbandoned();
        Path target = replaces ? former.directory() : emptyDirectory();
        MountProcess process = new MountProcess(
                new MountPoint(target), MountState.of(terminal.home(), target).toAbsolutePath());
        if (!fuse.isForeground()) {
            int code = process.startInBackground(
                    terminal, machine, spec.commandLine().getParseResult().originalArgs());
            if (code == 0) {
                tell(target, "fuse", cluster.listener(), "");
            }
            return code;
        }
        String node = fuse.isAtBoot() ? cluster.awaitListener(WAIT_SECONDS) : cluster.listener();
        MountLog log = new MountLog(terminal.err(), process.log());
        try (DiskCache disk = fuse.diskCache(log::line);
                MountLogin login = connect(log)) {
            MetroonClient client = login.client();
            if (machine.root()) {
                MountTable.register("metroon:" + path.encoded(), target);
            }
            Mount.Settings settings = settings(target, log, disk);
            Runnable ready = () -> tell(target, "fuse", node, "");
            if (keepers == null) {
                process.serve(
                        login.serves(Mount.start(client, settings, log::line, fuse.traces())),
                        () -> false,
                        terminal,
                        ready);
                return 0;
            }
            Mount mount = login.serves(Mount.startKept(client, settings, log::line, fuse.traces(), target.toString()));
            keepers.deposit(mount.connection());
            try (ServerLock lock = keepers.lock()) {
                process.serve(mount, lock::isWanted, terminal, ready);
            }
            standBy(
                    mount,
                    keepers,
                    process,
                    kept -> login.serves(Mount.resume(client, settings, log::line, fuse.traces(), kept)),
                    log);
        }
        return 0;
    }

    /** Takes over from the last process. It must not touch the mount point, which nobody may be serving. */
    private int resume(Keepers keepers, Connection kept) throws IOException, InterruptedException {
        Path target = Path.of(kept.description());
        Path state = Objects.requireNonNull(keepers.directory().getParent());
        boolean isNewest = new KeeperDirectories(state).newest().equals(Optional.of(keepers));
        MountProcess process = new MountProcess(new MountPoint(target), isNewest ? state : keepers.directory());
        MountLog log = new MountLog(terminal.err(), process.log());
        cluster.addEndpoints(kept.endpoints());
        String unused = cluster.awaitListener(WAIT_SECONDS);
        try (DiskCache disk = fuse.diskCacheIfPossible(log::line);
                MountLogin login = logIn(keepers.isServed() ? Optional.empty() : kept.token(), log)) {
            MetroonClient client = login.client();
            // A running process yields only to one that can go on.
            if (keepers.isServed()) {
                Mount.requireResumable(client, path, kept);
            }
            Mount.Settings settings = settings(target, log, disk);
            Resumption resumption =
                    left -> login.serves(Mount.resume(client, settings, log::line, fuse.traces(), left));
            Mount mount;
            try (ServerLock lock = keepers.lock()) {
                if (kept.hasEnded()) {
                    return 0;
                }
                mount = resumption.of(kept);
                process.serveInherited(mount, lock::isWanted, terminal);
            }
            standBy(mount, keepers, process, resumption, log);
        }
        return 0;
    }

    /** Goes on with a mount, with this process's client and settings. */
    private interface Resumption {
        Mount of(Connection kept) throws IOException;
    }

    /** Serves again each time that the process which wanted the mount ends before it has taken over. */
    private void standBy(Mount served, Keepers keepers, MountProcess process, Resumption resumption, MountLog log)
            throws IOException, InterruptedException {
        for (Mount mount = served; mount.isSuspended(); ) {
            List<Connection> left = keepers.fetch();
            if (left.isEmpty()) {
                return;
            }
            try (Connection kept = left.get(0);
                    ServerLock lock = keepers.lockIfNotTakenOver(kept).orElse(null)) {
                if (lock == null) {
                    return;
                }
                log.line("the new process has ended before it took over: the old one goes on");
                mount = resumption.of(kept);
                process.serveInherited(mount, lock::isWanted, terminal);
            }
        }
    }

    /** After a crash the token's file may be gone or hold another one. So it counts only if the cluster refuses that of the last process. */
    private MountLogin logIn(Optional<String> ofLastProcess, MountLog log) {
        cluster.useToken(ofLastProcess);
        MountLogin login = connect(log);
        try {
            var unused = login.client().blocking().accounts().caller();
            return login;
        } catch (RuntimeException failed) {
            login.close();
            if (ofLastProcess.isPresent() && failed instanceof RefusedException) {
                return logIn(Optional.empty(), log);
            }
            throw failed;
        }
    }

    private MountLogin connect(MountLog log) {
        return new MountLogin(cluster, fuse.readMode(), WAIT_SECONDS, log);
    }

    private Mount.Settings settings(Path target, MountLog log, DiskCache disk) throws IOException {
        return new Mount.Settings(
                path,
                target,
                fuse.flags(),
                label(target),
                Runtime.getRuntime().maxMemory(),
                fuse.delegates(),
                log,
                fuse.staleness(),
                disk);
    }

    /** The machine, the directory, the process and the version. */
    private static String label(Path target) throws IOException {
        String host = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        String place = target.toString().replaceAll("[^ -~]", "?");
        return host + ":" + place.substring(Math.max(0, place.length() - 100)) + " pid "
                + ProcessHandle.current().pid() + " version "
                + ProductVersion.withCommit(ProductVersion.current(), ProductVersion.commit());
    }

    private int mountWebDav(MountSupport machine) throws IOException {
        MountDriver driver = driver(machine);
        Path target = emptyDirectory();
        String node = node();
        mount(machine, driver, node + "/dav" + path.encoded(), target);
        tell(
                target,
                driver.name(),
                node,
                " by " + driver.name() + ", through " + node
                        + driver.caution().map(text -> "\n" + text).orElse(""));
        return 0;
    }

    private void tell(Path target, String program, String node, String more) {
        print.json(json -> json.put("path", path.encoded())
                .put("directory", target.toString())
                .put("with", program)
                .put("node", node));
        print.line(path + " is mounted at " + target + more);
        print.line("Show: findmnt " + target + "    Unmount: metroon unmount " + target);
        print.out().flush();
    }

    private MountDriver driver(MountSupport machine) throws IOException {
        List<MountDriver> wanted =
                with == null ? Arrays.stream(With.values()).map(With::driver).toList() : List.of(with.driver());
        for (MountDriver driver : wanted) {
            if (driver.lacks(machine).isEmpty()) {
                return driver;
            }
        }
        throw new IOException("no program to mount with: "
                + String.join(
                        "; or ",
                        wanted.stream()
                                .flatMap(each -> each.lacks(machine).stream())
                                .toList()));
    }

    private Path emptyDirectory() throws IOException {
        Path target = directory.toRealPath();
        if (MountTable.typeAt(target).isPresent()) {
            throw new IOException(target + ": something is already mounted there");
        }
        try (Stream<Path> entries = Files.list(target)) {
            if (entries.findAny().isPresent()) {
                if (!fuse.isAtBoot()) {
                    throw new IOException(target + ": not empty");
                }
                if (!fuse.isForeground()) {
                    terminal.err().println("metroon: the mount hides local files in " + target);
                }
            }
        }
        return target;
    }

    /** Checks that the path is a directory, and returns the URL of a node that accepts connections. */
    private String node() throws IOException {
        try (MetroonClient client = cluster.connect()) {
            if (!client.blocking().stat(path).isDirectory()) {
                throw new IOException(path + ": not a directory of the namespace");
            }
        }
        return cluster.listener().replaceAll("/+$", "");
    }

    private void mount(MountSupport machine, MountDriver driver, String url, Path target) throws IOException {
        Path state = MountState.of(terminal.home(), target);
        Files.createDirectories(state);
        MountDriver.Source source = new MountDriver.Source(url, cluster.authorities(), cluster.token());
        List<String> command = driver.mount(machine, source, target, state);
        ExternalProgram.run(command, driver.environment(source), state.resolve("output"));
        if (MountTable.typeAt(target).isEmpty()) {
            throw new IOException(
                    driver.name() + " reported success, but nothing is mounted at " + target + "; see " + state);
        }
    }
}
