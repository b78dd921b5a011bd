package io.metroon.cli.console;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Buffered standard output that keeps its first failure, of which a {@link PrintStream} tells no cause. It drops all later output. */
final class StandardOutput extends PrintStream {
    private static final int TYPE_BITS = 0170000;
    private static final int PIPE = 0010000;
    private static final int SOCKET = 0140000;

    private final Watched watched;

    StandardOutput() {
        this(new Watched());
    }

    private StandardOutput(Watched watched) {
        super(new BufferedOutputStream(watched, 1 << 16), false, StandardCharsets.UTF_8);
        this.watched = watched;
    }

    /** Why bytes were lost. Doesn't flush. */
    Optional<IOException> failure() {
        return Optional.ofNullable(watched.failure);
    }

    /** Whether that was because nobody reads them. */
    boolean hasReaderLeft() {
        return watched.readerLeft;
    }

    private static final class Watched extends OutputStream {
        private final FileOutputStream to = new FileOutputStream(FileDescriptor.out);
        private volatile @Nullable IOException failure;
        private volatile boolean readerLeft;

        @Override
        public void write(int octet) {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                if (failure == null) {
                    to.write(bytes, offset, length);
                }
            } catch (IOException failed) {
                readerLeft = isPipe() && isBroken();
                failure = new IOException("standard output: " + failed.getMessage(), failed);
            }
        }

        private static boolean isPipe() {
            try {
                int type = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & TYPE_BITS;
                return type == PIPE || type == SOCKET;
            } catch (IOException unknown) {
                return false;
            }
        }

        /** A pipe that doesn't block also fails when it is only full. Java has no code for either, but a channel throws only if it is broken. */
        private boolean isBroken() {
            try {
                int unused = to.getChannel().write(ByteBuffer.wrap(new byte[] {'\n'}));
                return false;
            } catch (IOException broken) {
                return true;
            }
        }
    }
}
