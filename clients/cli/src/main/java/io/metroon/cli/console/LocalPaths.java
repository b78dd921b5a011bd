package io.metroon.cli.console;

import io.metroon.client.Octets;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Local file names as exact bytes, in any locale. A {@link Path} keeps the bytes that the system gave it, but its text
 * is decoded by {@code sun.jnu.encoding} and may lose some. Its URI keeps all of them, so names that are not plain text
 * are converted through URIs. Needs no launcher flag ({@code -Dsun.jnu.encoding} has no effect).
 */
public final class LocalPaths {
    private static final boolean UTF_8 = "UTF-8".equals(System.getProperty("sun.jnu.encoding"));
    private static final char REPLACEMENT = '\uFFFD';

    private LocalPaths() {}

    /** The path in a command-line argument. */
    static Path of(Octets argument) {
        String text = argument.toString();
        if (isFaithful(text) && argument.isUtf8()) {
            return Path.of(text);
        }
        String relative = text.startsWith("/") ? "" : uri(Path.of("")) + "/";
        return Path.of(URI.create((relative.isEmpty() ? "file://" : relative) + slashed(argument)));
    }

    private static String slashed(Octets path) {
        return path.encoded().replace("%2F", "/");
    }

    /** The last name of a path. */
    public static Octets name(Path path) {
        String text = String.valueOf(path.getFileName());
        if (isFaithful(text)) {
            return Octets.of(text);
        }
        String uri = uri(path);
        return Octets.ofEncoded(uri.substring(uri.lastIndexOf('/') + 1));
    }

    /** A whole path, as the system takes it. */
    public static Octets octets(Path path) {
        String text = path.toString();
        return isFaithful(text) ? Octets.of(text) : Octets.ofEncoded(uri(path).substring("file://".length()));
    }

    /** The entry of that name in a directory. */
    public static Path child(Path directory, Octets name) {
        String text = name.toString();
        if (isFaithful(text)) {
            return directory.resolve(text);
        }
        return Path.of(URI.create(uri(directory) + "/" + name.encoded()));
    }

    /** Whether the text has lost no bytes and can be converted to a path. */
    private static boolean isFaithful(String text) {
        return UTF_8 ? text.indexOf(REPLACEMENT) < 0 : text.chars().allMatch(c -> c < 0x80);
    }

    /** The URI without the trailing slash that directories have. */
    private static String uri(Path path) {
        String uri = path.toUri().toString();
        return uri.endsWith("/") ? uri.substring(0, uri.length() - 1) : uri;
    }

    /**
     * The target of a symlink, as stored.
     *
     * @throws IOException if it can't be read
     */
    public static Octets linkTarget(Path link) throws IOException {
        Path target = Files.readSymbolicLink(link);
        String text = target.toString();
        if (isFaithful(text)) {
            return Octets.of(text);
        }
        String uri = target.toUri().getRawPath();
        String absolute = uri.endsWith("/") && !text.endsWith("/") ? uri.substring(0, uri.length() - 1) : uri;
        String base = target.isAbsolute() ? "" : uri(Path.of("")).substring("file://".length()) + "/";
        return Octets.ofEncoded(absolute.substring(base.length()));
    }

    /**
     * Creates a symlink.
     *
     * @throws IOException if it can't be created
     */
    public static void createLink(Path link, Octets target) throws IOException {
        String text = target.toString();
        if (text.contains("//") || (text.endsWith("/") && text.length() > 1)) {
            createLinkByShell(link, target); // Path would drop repeated and trailing slashes
        } else if (isFaithful(text)) {
            Files.createSymbolicLink(link, Path.of(text));
        } else {
            Files.createSymbolicLink(link, raw(target, text.startsWith("/")));
        }
    }

    /**
     * A path of exactly these bytes. It comes from a URI, which must be absolute and have one more name, so that the
     * path has a parent.
     */
    private static Path raw(Octets target, boolean absolute) {
        Path longer = Path.of(URI.create("file://" + (absolute ? "" : "/") + slashed(target) + "/x"));
        return absolute ? Objects.requireNonNull(longer.getParent()) : longer.subpath(0, longer.getNameCount() - 1);
    }

    private static void createLinkByShell(Path link, Octets target) throws IOException {
        Process shell = new ProcessBuilder("sh", "-s")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var script = shell.getOutputStream()) {
            script.write("ln -s -- ".getBytes(StandardCharsets.US_ASCII));
            script.write(quoted(target.toBytes()));
            script.write(' ');
            script.write(quoted(
                    Octets.ofEncoded(uri(link).substring("file://".length())).toBytes()));
            script.write('\n');
        }
        try {
            if (shell.waitFor() != 0) {
                throw new IOException("can't create the symbolic link " + link);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", stopped);
        }
    }

    private static byte[] quoted(byte[] bytes) {
        String latin = new String(bytes, StandardCharsets.ISO_8859_1);
        return ("'" + latin.replace("'", "'\\''") + "'").getBytes(StandardCharsets.ISO_8859_1);
    }
}
