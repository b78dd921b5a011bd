package io.metroon.csi;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.MetroonClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Serves the suspended mounts of a worker in a process that a test can kill. It ends with its standard input. */
final class ServingProcess {
    private static final String SERVING = "serving";

    private ServingProcess() {}

    /** Returns when it serves. */
    static Process start(Driver driver, Worker.Settings worker) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        ServingProcess.class.getName(),
                        driver.node.url(),
                        driver.token.secret(),
                        worker.directory().toString(),
                        worker.name())
                .redirectErrorStream(true)
                .start();
        assertThat(process.inputReader().lines().anyMatch(SERVING::equals)).isTrue();
        return process;
    }

    public static void main(String[] args) throws Exception {
        Clients clients =
                new Clients(() -> MetroonClient.builder().endpoints(args[0]).token(args[1]), null);
        Worker.Settings worker = Worker.Settings.in(Path.of(args[2]), args[3], 1, 32 << 20, System.out::println);
        Runnable halt = () -> Runtime.getRuntime().halt(1);
        new Mounts(clients, worker, Duration.ZERO, halt).resume();
        System.out.println(SERVING);
        var unused = System.in.readAllBytes();
        halt.run();
    }
}
