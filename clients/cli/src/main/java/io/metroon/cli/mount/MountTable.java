package io.metroon.cli.mount;

import io.metroon.fuse.kernel.MountPoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The kernel's table of mounts, and the one that mount(8) keeps beside it. */
final class MountTable {
    private static final Path TABLE = Path.of("/proc/self/mounts");
    private static final Path DETAILS = Path.of("/proc/self/mountinfo");
    private static final Path USER_TABLE = Path.of("/run/mount/utab");
    // proc(5): spaces, tabs, line feeds and backslashes are written in octal.
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

    private MountTable() {}

    /**
     * The type of the file system mounted at a directory; empty if there is none.
     *
     * @throws IOException if the table can't be read
     */
    static Optional<String> typeAt(Path directory) throws IOException {
        String wanted = directory.toString();
        // The last mount hides earlier ones.
        return Files.readAllLines(TABLE, StandardCharsets.UTF_8).stream()
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields.length > 2 && plain(fields[1]).equals(wanted))
                .map(fields -> fields[2])
                .reduce((lower, upper) -> upper);
    }

    /** The minor number of the device of the file system mounted at a directory; empty if there is none. */
    static Optional<String> minorAt(Path directory) throws IOException {
        return new String(Files.readAllBytes(DETAILS), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", -1))
                .filter(fields -> fields.length > 4 && plain(fields[4]).equals(directory.toString()))
                .map(fields -> fields[2].substring(fields[2].indexOf(':') + 1))
                .reduce((lower, upper) -> upper);
    }

    /** The real path. Resolves only the parent, because access to a mount whose server is down would block. */
    static Path place(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        Path parent = absolute.getParent();
        return parent == null ? absolute : parent.toRealPath().resolve(absolute.getFileName());
    }

    /**
     * Lists a mount in the table of mount(8). Without that, root's umount(8) asks statfs(2) for the type, gets only "fuse", and doesn't run
     * our helper.
     */
    static void register(String source, Path directory) throws IOException {
        unregister(directory);
        edit("mount", "--fake", "-i", "-c", "-t", MountPoint.TYPE, "-o", "_netdev", source, directory.toString());
    }

    static void unregister(Path directory) throws IOException {
        if (Files.isWritable(USER_TABLE)
                && plain(new String(Files.readAllBytes(USER_TABLE), StandardCharsets.UTF_8))
                        .contains(" TARGET=" + directory + " ")) {
            edit("umount", "--fake", "-i", "-c", directory.toString());
        }
    }

    private static void edit(String... command) {
        try {
            ExternalProgram.run(List.of(command), Map.of(), Path.of("/dev/null"));
        } catch (IOException withoutUtilLinux) {
            // Then there is no umount(8) that runs helpers either.
        }
    }

    private static String plain(String field) {
        return OCTAL.matcher(field)
                .replaceAll(octal -> java.util.regex.Matcher.quoteReplacement(
                        Character.toString(Integer.parseInt(octal.group(1), 8))));
    }
}
