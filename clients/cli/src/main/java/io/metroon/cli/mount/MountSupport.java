package io.metroon.cli.mount;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * What this machine has for mounting.
 *
 * @param environment environment variables, with the PATH to search for programs
 * @param root whether the command runs as root
 * @param fuse the device for file systems in user space
 */
record MountSupport(Map<String, String> environment, boolean root, Path fuse) {
    /** The support of this machine. */
    static MountSupport here(Map<String, String> environment) {
        return new MountSupport(environment, "root".equals(System.getProperty("user.name")), Path.of("/dev/fuse"));
    }

    /** Finds a program in PATH. */
    Optional<Path> program(String name) {
        for (String directory : environment.getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            Path program = Path.of(directory, name);
            if (!directory.isEmpty() && Files.isExecutable(program)) {
                return Optional.of(program);
            }
        }
        return Optional.empty();
    }

    /** The path of a program, or its name if it is not in PATH. */
    String called(String name) {
        return program(name).map(Path::toString).orElse(name);
    }

    /** Why nothing can be mounted on this machine, and how to change that; empty if mounting works. */
    Optional<String> lacks() {
        return Files.exists(fuse)
                ? Optional.empty()
                : Optional.of("there is no " + fuse + ": \"modprobe fuse\" as root, or give the container that device;"
                        + " on macOS and Windows see docs/mounting-webdav.md");
    }
}
