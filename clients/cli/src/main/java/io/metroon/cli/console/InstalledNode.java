package io.metroon.cli.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The node of the Debian package on this machine, or that of this container. It describes itself in a directory that exists while it
 * runs: {@code METROON_RUN_DIR} in the image, otherwise {@code /run/metroon}.
 */
final class InstalledNode {
    private static final Path SETTINGS = Path.of("/etc/metroon");
    private static final Map<String, String> PRESET =
            Map.of("METROON_ENDPOINTS", "https://localhost:8420", "METROON_CA", "/etc/metroon/ca.crt");
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Terminal terminal;
    private final boolean inImage;
    private final Path directory;
    private boolean waited;

    InstalledNode(Terminal terminal) {
        this.terminal = terminal;
        String given = terminal.environment().getOrDefault("METROON_RUN_DIR", "");
        inImage = !given.isEmpty();
        directory = Path.of(inImage ? given : "/run/metroon");
    }

    /** Whether a variable has the value that the image gives it. That means this node, also with another port or authority. */
    boolean isPreset(String variable, String value) {
        return inImage && value.equals(PRESET.get(variable));
    }

    boolean exists() {
        return inImage || Files.isDirectory(directory) || Files.exists(SETTINGS.resolve("node.yaml"));
    }

    boolean inImage() {
        return inImage;
    }

    /** Waits while the node starts, the first time that it is called. */
    void awaitStart(Duration timeout) {
        long began = System.nanoTime();
        boolean told = false;
        while (!waited
                && Files.isDirectory(directory)
                && !Files.exists(directory.resolve("started"))
                && System.nanoTime() - began < timeout.toNanos()) {
            if (!told && System.nanoTime() - began > SILENT_NANOS && terminal.errIsScreen()) {
                terminal.err().println("Waiting: " + read("waiting").orElse("the node is starting") + " ...");
                told = true;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        waited = true;
    }

    String url() {
        return read("url").orElse(inImage ? "https://localhost:8420" : "http://127.0.0.1:8420");
    }

    Optional<Path> authorities() {
        return Stream.of(directory, SETTINGS)
                .map(place -> place.resolve("ca.crt"))
                .filter(Files::isReadable)
                .findFirst();
    }

    /** Root's certificate or key, by the ending of its file. */
    Optional<Path> login(String ending) {
        return read("login").map(name -> Path.of(name + ending)).filter(Files::isReadable);
    }

    /** What to do if it doesn't listen. */
    String advice() {
        return inImage
                ? "read the log of this container, or name a cluster with METROON_ENDPOINTS"
                : "see \"systemctl status metroon\"";
    }

    private Optional<String> read(String name) {
        try {
            return Optional.of(Files.readString(directory.resolve(name)));
        } catch (IOException notYet) {
            return Optional.empty();
        }
    }
}
