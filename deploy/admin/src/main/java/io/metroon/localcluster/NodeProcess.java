package io.metroon.localcluster;

import io.metroon.node.config.NodeDirectory;
import io.metroon.node.config.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Starts the process of a node, with the installation and JVM of this process. */
final class NodeProcess {
    /** Default heap of a node that {@code metroon up} starts; METROON_JAVA_OPTS changes it. */
    private static final String HEAP = "-Xmx256m";
    /** Three nodes and a mount leave none of them to the compilers. */
    private static final int FEW_PROCESSORS = 4;

    private static final String MAIN = "io.metroon.node.Main";

    private static final Path SETSID = Path.of("/usr/bin/setsid");
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private NodeProcess() {}

    /**
     * Starts a node in the background, where it outlives this process and the terminal.
     *
     * @param directory with the node's configuration
     * @throws IOException when the process can't be started
     */
    static Process start(NodeDirectory directory) throws IOException {
        File log = directory.nodeLog().toFile();
        return new ProcessBuilder(PrivateFiles.withUmask(command(directory, System.getenv())))
                .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .directory(directory.root().toFile())
                .start();
    }

    static List<String> command(NodeDirectory directory, Map<String, String> environment) throws IOException {
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(SETSID)) {
            // In its own session, neither Ctrl-C nor closing the terminal reaches the node.
            command.add(SETSID.toString());
        }
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        home("conf/node.options").ifPresent(file -> command.add("@" + file));
        if (Runtime.getRuntime().availableProcessors() <= FEW_PROCESSORS) {
            home("conf/up.options").ifPresent(file -> command.add("@" + file));
        }
        if (hasHugePages()) {
            command.add("-XX:+UseTransparentHugePages");
        }
        // The class data archive made by deploy/metroon halves the start time. Another JVM ignores it.
        // At the address that it was made for, none of its pointers have to be changed.
        home("node.jsa")
                .ifPresent(file -> command.addAll(List.of(
                        "-XX:SharedArchiveFile=" + file,
                        "-Xlog:cds=off",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:ArchiveRelocationMode=0")));
        command.add(HEAP);
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.add("-Dmetroon.node.log=" + directory.nodeLog());
        command.add("-XX:ErrorFile=" + directory.root().resolve("hs_err.log"));
        words(environment.getOrDefault("METROON_JAVA_OPTS", "")).forEach(command::add);
        command.addAll(List.of("-cp", classPath(), MAIN));
        command.add(directory.config().toString());
        return command;
    }

    /** The configuration file in the {@link #command} of a process, if the system tells it. */
    static Optional<Path> configOf(ProcessHandle process) {
        return process.info()
                .arguments()
                .filter(arguments -> arguments.length > 0)
                .map(arguments -> Path.of(arguments[arguments.length - 1]));
    }

    /** Huge pages save an eighth of a node's processor time in a virtual machine. Only JVMs for Linux know the option. */
    private static boolean hasHugePages() throws IOException {
        return Files.isReadable(HUGE_PAGES) && !Files.readString(HUGE_PAGES).contains("[never]");
    }

    /**
     * The libraries of the installation without its tools, or those of this process if there is none. And those for S3: a running cluster may move there.
     */
    private static String classPath() {
        String own = home("lib").map(lib -> lib.resolve("*").toString()).orElse(System.getProperty("java.class.path"));
        Optional<Path> others = home("lib/s3");
        return others.isPresent() ? own + File.pathSeparator + others.get().resolve("*") : own;
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
    }

    /** A file of the installation, if it is there. */
    private static Optional<Path> home(String name) {
        return Optional.ofNullable(System.getProperty("metroon.home"))
                .map(home -> Path.of(home, name))
                .filter(Files::exists);
    }
}
