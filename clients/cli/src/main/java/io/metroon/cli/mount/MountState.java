package io.metroon.cli.mount;

import io.metroon.client.Octets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The directory below {@code ~/.metroon/mounts} with the settings, cache and log of one mount. Unmounting deletes it.
 */
final class MountState {
    private MountState() {}

    /** The state directory for a mount point. It may not exist. */
    static Path of(Path home, Path mounted) {
        byte[] hash = sha256(mounted.toString());
        String name = Octets.of(String.valueOf(mounted.getFileName())).encoded();
        return parent(home).resolve(name + "-" + HexFormat.of().formatHex(hash, 0, 6));
    }

    static Path parent(Path home) {
        return home.resolve(".metroon").resolve("mounts");
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
