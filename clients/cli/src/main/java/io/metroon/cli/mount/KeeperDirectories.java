package io.metroon.cli.mount;

import io.metroon.cli.console.LocalTrees;
import io.metroon.fuse.keeper.Keepers;
import io.metroon.fuse.kernel.Connection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The directories for {@link Keepers} in the state of a mount point. They are numbered, since a mount that was unmounted lazily runs on beside
 * the next one.
 */
record KeeperDirectories(Path state) {
    private static final String PREFIX = "keepers-";

    /** For a new mount. Deletes what a reboot has left. */
    Keepers create() throws IOException {
        NavigableMap<Long, Keepers> all = all();
        tidy();
        return new Keepers(Files.createDirectory(
                state.resolve(PREFIX + Math.max(System.currentTimeMillis(), all.isEmpty() ? 0 : all.lastKey() + 1))));
    }

    Optional<Keepers> newest() {
        return Optional.ofNullable(all().lastEntry()).map(Map.Entry::getValue);
    }

    /** Deletes those of mounts that have ended. A new one may be that of a mount which is starting. */
    void tidy() {
        for (Keepers keepers : all().values()) {
            try {
                if (!keepers.isNew() && mountPoint(keepers).isEmpty()) {
                    LocalTrees.delete(keepers.directory());
                }
            } catch (IOException | UncheckedIOException ending) {
                // Its processes are ending and delete it, or the next mount does.
            }
        }
    }

    /** Empty if they keep no mount. */
    static Optional<Path> mountPoint(Keepers keepers) throws IOException {
        try (Connection kept = keepers.fetch().stream().findFirst().orElse(null)) {
            return kept == null ? Optional.empty() : Optional.of(Path.of(kept.description()));
        }
    }

    private NavigableMap<Long, Keepers> all() {
        NavigableMap<Long, Keepers> all = new TreeMap<>();
        for (String name : Objects.requireNonNullElse(state.toFile().list(), new String[0])) {
            if (name.matches(PREFIX + "[0-9]{1,18}")) {
                all.put(Long.valueOf(name.substring(PREFIX.length())), new Keepers(state.resolve(name)));
            }
        }
        return all;
    }
}
