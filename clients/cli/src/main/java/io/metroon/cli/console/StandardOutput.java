package io.metroon.cli.console;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Buffered text output that keeps its first failure, of which a {@link PrintStream} tells no cause. Nothing is written after it. */
final class StandardOutput extends PrintStream {
    private final Watched watched;

    StandardOutput(OutputStream to) {
        this(new Watched(to));
    }

    private StandardOutput(Watched watched) {
        super(new BufferedOutputStream(watched, 1 << 16), false, StandardCharsets.UTF_8);
        this.watched = watched;
    }

    /** Why bytes were lost. Doesn't flush. */
    Optional<IOException> failure() {
        return Optional.ofNullable(watched.failure);
    }

    /** Java has no code for that, and the system's message is translated. So it breaks a pipe of its own, and compares. */
    static boolean isBrokenPipe(IOException failure) {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                int unused = sink.write(ByteBuffer.allocate(1));
            }
            return false;
        } catch (IOException broken) {
            return String.valueOf(failure.getMessage()).endsWith(": " + broken.getMessage());
        }
    }

    private static final class Watched extends OutputStream {
        private final OutputStream to;
        private volatile @Nullable IOException failure;

        Watched(OutputStream to) {
            this.to = to;
        }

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
                failure = new IOException("standard output: " + failed.getMessage(), failed);
            }
        }
    }
}
