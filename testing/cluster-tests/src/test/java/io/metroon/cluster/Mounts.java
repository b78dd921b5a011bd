package io.metroon.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Mounts of a cluster below one directory. Closing ends their processes and unmounts them, whatever has happened. */
final class Mounts implements AutoCloseable {
    static final int MINUTES_MAX = 10;

    final Program user = new Program("fuse");
    private final TestCluster cluster;
    private final String javaOptions;

    Mounts(TestCluster cluster) throws IOException {
        // The second compiler costs more than it saves in a test.
        this(cluster, "-XX:TieredStopAtLevel=1");
    }

    Mounts(TestCluster cluster, String javaOptions) throws IOException {
        this.javaOptions = javaOptions;
        this.cluster = cluster;
        Files.setPosixFilePermissions(user.work(), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    Path directory(String name) throws IOException {
        return Files.createDirectories(user.work().resolve(name));
    }

    /** Mounts a path at the directory with this name. */
    Path mount(String path, String name, String... options) throws Exception {
        user.ended(start(path, name, options), MINUTES_MAX);
        return user.work().resolve(name);
    }

    /** Mounts in a PID namespace of its own, as in a container. The mount can't see its callers. */
    Path mountUnseeing(String path, String name) throws Exception {
        Path directory = directory(name);
        Path log = directory(".metroon/" + name).resolve("log");
        Program.Started mount = user.start(
                environment(),
                "sh",
                "-c",
                "exec unshare --pid --fork --kill-child \"$@\" 2>" + log,
                "sh",
                Launcher.home().resolve("bin/metroon").toString(),
                "mount",
                "--foreground",
                "--data",
                cluster.directory().toString(),
                path,
                directory.toString());
        Awaitility.await()
                .atMost(Duration.ofMinutes(MINUTES_MAX))
                .until(() -> !mount.process().isAlive() || mount.said().contains("is mounted"));
        assertThat(mount.said()).as(logs()).contains("is mounted");
        return directory;
    }

    Program.Started start(String path, String name, String... options) throws IOException {
        Path directory = user.work().resolve(name);
        // Not Files.exists: a mount whose process was killed can't be examined.
        if (!user.mounts().contains(directory.toString())) {
            Files.createDirectories(directory);
        }
        List<String> words =
                new ArrayList<>(List.of("mount", "--data", cluster.directory().toString(), path, directory.toString()));
        words.addAll(List.of(options));
        return metroon(words);
    }

    String unmount(Path directory) throws Exception {
        return user.ended(metroon(List.of("unmount", directory.toString())), MINUTES_MAX);
    }

    Program.Started metroon(List<String> words) throws IOException {
        String launcher = Launcher.home().resolve("bin/metroon").toString();
        return user.start(
                environment(),
                Stream.concat(Stream.of(launcher), words.stream()).toArray(String[]::new));
    }

    private Map<String, String> environment() {
        return Map.of("HOME", user.work().toString(), "METROON_CLI_JAVA_OPTS", javaOptions);
    }

    /** Runs a script in the directory that has the mounts. It must succeed. */
    String sh(String script) throws Exception {
        return user.ended(user.start(environment(), "sh", "-ec", script), MINUTES_MAX);
    }

    /** The process that serves the mount with this name. */
    ProcessHandle process(String name) throws Exception {
        long pid = Long.parseLong(sh("cat .metroon/mounts/" + name + "-*/pid").strip());
        return ProcessHandle.of(pid).orElseThrow();
    }

    /** The failures that the mounts have logged. */
    String logs() throws Exception {
        return logs(".metroon");
    }

    /** The same in some directories. A slow request is no failure: a busy machine has them. */
    String logs(String directories) throws Exception {
        return sh("find " + directories + " -name log -exec sed '/\\bslow: [A-Z]/d' {} +");
    }

    @Override
    public void close() throws IOException {
        user.close();
    }
}
