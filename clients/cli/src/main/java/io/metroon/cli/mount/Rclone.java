package io.metroon.cli.mount;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mounts with {@code rclone mount}, read-only: needs no root, and shows the times of files. With rclone 1.60, a file
 * that is renamed while it is uploaded keeps its old name on the server, without an error; docs/mounting-webdav.md has the
 * details.
 */
record Rclone() implements MountDriver {
    @Override
    public String name() {
        return "rclone";
    }

    @Override
    public Optional<String> caution() {
        return Optional.of("This mount is read-only. To write, mount as root with davfs2 (apt-get install davfs2).");
    }

    @Override
    public Optional<String> lacks(MountSupport machine) {
        if (machine.program("rclone").isEmpty()) {
            return Optional.of("rclone is not installed: apt-get install rclone fuse3");
        }
        return machine.program("fusermount3").isPresent()
                ? Optional.empty()
                : Optional.of("rclone needs fusermount3: apt-get install fuse3");
    }

    @Override
    public List<String> mount(MountSupport machine, Source source, Path directory, Path state) {
        List<String> command = new ArrayList<>(List.of(
                machine.called("rclone"),
                "mount",
                ":webdav:",
                directory.toString(),
                // Don't read or write the user's own settings.
                "--config=/dev/null",
                "--cache-dir=" + state.resolve("cache"),
                "--log-file=" + state.resolve("rclone.log"),
                "--read-only",
                // rclone has no executable bit, so every file is executable, as on a FAT disk.
                "--file-perms=0755",
                "--daemon",
                "--daemon-wait=30s"));
        source.authorities().ifPresent(file -> command.add("--ca-cert=" + file.toAbsolutePath()));
        return command;
    }

    @Override
    public Map<String, String> environment(Source source) {
        Map<String, String> environment = new HashMap<>();
        environment.put("RCLONE_WEBDAV_URL", source.url());
        // The ownCloud dialect includes the times of files.
        environment.put("RCLONE_WEBDAV_VENDOR", "owncloud");
        source.token().ifPresent(token -> environment.put("RCLONE_WEBDAV_BEARER_TOKEN", token));
        return environment;
    }

    @Override
    public List<String> unmount(Path directory) {
        return List.of("fusermount3", "-u", directory.toString());
    }
}
