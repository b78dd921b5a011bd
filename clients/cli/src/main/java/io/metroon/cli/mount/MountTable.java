package io.metroon.cli.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** The kernel's table of mounts. */
final class MountTable {
    private static final Path TABLE = Path.of("/proc/self/mounts");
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

    /** The real path. Resolves only the parent, because access to a mount whose server is down would block. */
    static Path place(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        Path parent = absolute.getParent();
        return parent == null ? absolute : parent.toRealPath().resolve(absolute.getFileName());
    }

    private static String plain(String field) {
        return OCTAL.matcher(field)
                .replaceAll(octal -> java.util.regex.Matcher.quoteReplacement(
                        Character.toString(Integer.parseInt(octal.group(1), 8))));
    }
}
