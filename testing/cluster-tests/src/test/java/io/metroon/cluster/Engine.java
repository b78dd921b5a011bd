package io.metroon.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Plays scenes of {@code recipes/} on a real Docker, Kubernetes or systemd, in namespaces without a route out ({@code engines/}). */
final class Engine {
    /** For the longest list of scenes. The engines end by themselves after two hours. */
    static final int MINUTES_MAX = 90;

    private static final String TOOLS =
            System.getProperty("metroon.engines", System.getProperty("user.home") + "/.cache/metroon-engines");

    private Engine() {}

    /** Skips the test on a machine that can't run the engines. */
    static void require() {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, for namespaces");
        assumeTrue(Files.isDirectory(Path.of("/sys/fs/cgroup/memory")), "needs cgroup v1");
        Program.require("micromamba", "dockerd", "containerd", "dnsmasq", "mmdebstrap", "jq", "weed");
    }

    /** {@code scenes} are separated by blanks. */
    static void play(String engine, Map<String, String> variables, String scenes)
            throws IOException, InterruptedException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("TOOLS", TOOLS);
        environment.put("JDK", System.getProperty("java.home"));
        environment.put("MAVEN", System.getProperty("maven.home"));
        environment.put("DISTRIBUTION", Launcher.home().toAbsolutePath().toString());
        environment.put(
                "MAVEN_REPOSITORY",
                System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"));
        try (Program shell = new Program(engine)) {
            String[] command = Stream.concat(
                            Stream.of(
                                    Program.script("engines/run.sh"),
                                    engine,
                                    shell.work().toString()),
                            Stream.of(scenes.split(" ", -1)))
                    .toArray(String[]::new);
            shell.ended(shell.start(environment, command), MINUTES_MAX)
                    .lines()
                    .filter(line -> line.startsWith("== ") || line.startsWith("writer:"))
                    .forEach(line -> Report.line("%s: %s", engine, line));
        }
    }
}
