package io.metroon.cli.file;

import io.metroon.client.ContentSource;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;

/** Input that can be read only once. Its beginning is kept, so an upload can be repeated until it has gone beyond that. Thread-safe. */
final class PipedContent implements ContentSource {
    private static final int KEPT_BYTES = 1 << 20;

    private final InputStream in;
    private final byte[] kept = new byte[KEPT_BYTES];
    private final int length;
    private int attempts;
    private boolean beyondKept;

    /** Reads the beginning. The caller closes the stream. */
    PipedContent(InputStream in) throws IOException {
        this.in = in;
        length = in.readNBytes(kept, 0, KEPT_BYTES);
    }

    @Override
    public synchronized InputStream open() throws IOException {
        if (beyondKept) {
            throw new IOException("the upload was interrupted, and input from a pipe can't be sent again");
        }
        InputStream beginning = new ByteArrayInputStream(kept, 0, length);
        return length < KEPT_BYTES ? beginning : new SequenceInputStream(beginning, new Rest(++attempts));
    }

    /** An attempt that was given up may still be reading, and must take nothing from the next. */
    private synchronized void claimRest(int attempt) throws IOException {
        if (attempt != attempts) {
            throw new IOException("the upload has been started again");
        }
        beyondKept = true;
    }

    private final class Rest extends InputStream {
        private final int attempt;

        Rest(int attempt) {
            this.attempt = attempt;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return readNBytes(one, 0, 1) == 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int wanted) throws IOException {
            claimRest(attempt);
            return in.read(into, offset, wanted);
        }
    }
}
