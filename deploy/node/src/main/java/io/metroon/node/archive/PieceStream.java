package io.metroon.node.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** A stream of pieces, each of which is fetched when the one before was read. */
final class PieceStream extends InputStream {
    private final long count;
    private final Pieces pieces;
    private int next;
    private ByteArrayInputStream current = new ByteArrayInputStream(new byte[0]);

    interface Pieces {
        byte[] get(int number) throws IOException;
    }

    PieceStream(long count, Pieces pieces) {
        this.count = count;
        this.pieces = pieces;
    }

    private InputStream current() throws IOException {
        while (current.available() == 0 && next < count) {
            current = new ByteArrayInputStream(pieces.get(next));
            next++;
        }
        return current;
    }

    @Override
    public int read() throws IOException {
        return current().read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        return length == 0 ? 0 : current().read(bytes, offset, length);
    }
}
