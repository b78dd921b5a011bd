package io.metroon.cluster;

import io.metroon.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A home directory with a checkout, in which a document's commands run: {@code deploy/metroon} is the current build,
 * {@code metroon up} takes free ports, and {@code /tmp} is inside the home. Output is translated back to the ports and
 * paths of the document. Closing it stops the cluster that was started here.
 */
final class ReadersHome implements AutoCloseable {
    private static final int NODES = 3;
    /** As many as the commands of a document may add up to. */
    private static final int NODES_MAX = 6;

    private static final int PORT = 8420;
    private static final long MINUTES_MAX = 6;

    private final Path home;
    private final Path checkout;
    private final int s3Port = Ports.freeBlock(NODES);
    private final TestCluster cluster;

    ReadersHome(Path home) throws IOException {
        this.home = home;
        this.checkout = home.resolve("metroon");
        this.cluster = TestCluster.in(home.resolve(".metroon").resolve("default"), NODES);
        Files.createDirectories(checkout.resolve("deploy"));
        Files.createDirectories(home.resolve("tmp"));
        Files.createDirectories(home.resolve(".metroon"));
        for (String file : List.of("README.md", "CONTRIBUTING.md")) {
            Files.copy(DocumentsTest.CHECKOUT.resolve(file), checkout.resolve(file));
        }
        launcher();
    }

    TestCluster cluster() {
        return cluster;
    }

    private void launcher() throws IOException {
        Path launcher = checkout.resolve("deploy").resolve("metroon");
        Files.writeString(
                launcher,
                "#!/bin/sh\n[ \"$1\" != up ] || set -- \"$@\" --http-port " + cluster.port() + "\nexec '"
                        + Launcher.home().resolve("bin/metroon") + "' \"$@\"\n");
        if (!launcher.toFile().setExecutable(true)) {
            throw new IOException("can't make " + launcher + " executable");
        }
    }

    /** Runs commands of a document in a shell, and returns the output with the document's ports and paths. */
    Launcher.Result run(String commands) throws IOException, InterruptedException {
        Path out = home.resolve("out");
        Path err = home.resolve("err");
        ProcessBuilder shell = new ProcessBuilder(List.of("sh", "-euc", here(commands)));
        shell.environment().put("HOME", home.toString());
        shell.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
        shell.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        shell.environment().putIfAbsent("METROON_JAVA_OPTS", Launcher.NODE_OPTIONS);
        shell.environment().putIfAbsent("METROON_CLI_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        Process process = shell.directory(checkout.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
                throw new IllegalStateException("still running after " + MINUTES_MAX + " minutes: " + commands);
            }
            return new Launcher.Result(process.exitValue(), there(out), there(err));
        } finally {
            process.destroyForcibly();
        }
    }

    private String here(String text) {
        String translated =
                text.replace("--s3-port 9000", "--s3-port " + s3Port).replace("/tmp/", home.resolve("tmp") + "/");
        for (int node = 0; node < NODES_MAX; node++) {
            translated = translated.replace("127.0.0.1:" + (PORT + node), "127.0.0.1:" + (cluster.port() + node));
        }
        return translated;
    }

    private String there(Path file) throws IOException {
        String text = Files.readString(file)
                .replace(home.resolve("tmp") + "/", "/tmp/")
                .replace(Launcher.home().resolve("bin/metroon").toString(), "deploy/metroon");
        for (int node = 0; node < NODES_MAX; node++) {
            text = text.replace("127.0.0.1:" + (cluster.port() + node), "127.0.0.1:" + (PORT + node));
        }
        return text;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
