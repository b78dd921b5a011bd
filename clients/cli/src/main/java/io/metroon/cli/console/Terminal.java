package io.metroon.cli.console;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The streams, environment and home directory of a command.
 *
 * @param in standard input
 * @param out standard output; text is UTF-8 in any locale, like names
 * @param err standard error
 * @param outIsScreen whether standard output is a terminal
 * @param errIsScreen whether standard error is a terminal
 * @param environment environment variables
 * @param home the user's home directory
 */
public record Terminal(
        InputStream in,
        PrintStream out,
        PrintStream err,
        boolean outIsScreen,
        boolean errIsScreen,
        Map<String, String> environment,
        Path home) {

    /** The terminal of this process. Standard output is buffered and must be flushed. */
    public static Terminal ofProcess() {
        return new Terminal(
                System.in,
                new StandardOutput(),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                isScreen(1),
                isScreen(2),
                System.getenv(),
                HomeDirectory.ofProcess());
    }

    /** Whether the name of a file stands for standard output. Opening it again would replace the file to which that is redirected. */
    public static boolean isOut(Path file) {
        return Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1").contains(file.toString());
    }

    /** Why standard output has lost bytes. Those that are not flushed yet don't count. */
    public Optional<IOException> outFailure() {
        return out instanceof StandardOutput own ? own.failure() : Optional.empty();
    }

    /** Whether the reader of standard output has all that it wants, as {@code head} has after some lines. */
    public boolean hasReaderLeft() {
        return out instanceof StandardOutput own && own.hasReaderLeft();
    }

    /** Standard output for content. Unlike {@link #out} it throws, so that a transfer ends with the first loss. */
    public OutputStream content() {
        return new OutputStream() {
            @Override
            public void write(int octet) throws IOException {
                write(new byte[] {(byte) octet}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                out.flush();
                Optional<IOException> failure = outFailure();
                if (failure.isPresent()) {
                    throw failure.get();
                }
            }
        };
    }

    /** Writes {@link #content} for as long as somebody reads it. */
    public void show(Consumer<OutputStream> writer) {
        try {
            writer.accept(content());
        } catch (UncheckedIOException failed) {
            if (!hasReaderLeft()) {
                throw failed;
            }
        }
    }

    /** Looks at the descriptor, because {@code System.console()} behaves differently from JDK to JDK. */
    private static boolean isScreen(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException notLinux) {
            return false;
        }
    }
}
