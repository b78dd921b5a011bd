package io.metroon.cli.transfer;

import io.metroon.client.Attributes;
import io.metroon.client.MetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Outcome;
import io.metroon.client.Stat;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.files.OpenOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Imports files with holes: sets their size, writes only their data, and last sets their attributes, which mark them as complete. */
final class SparseImport implements AutoCloseable {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int BUFFER_BYTES = 32 << 20;

    private final MetroonClient client;
    private final OpenFiles files;

    SparseImport(MetroonClient client) {
        this.client = client;
        this.files = OpenFiles.over(client, new OpenFiles.Settings("import", BUFFER_BYTES, PIECE_BYTES));
    }

    static boolean hasHoles(LocalEntry local) throws IOException {
        if (LibC.missing().isPresent()) {
            return false;
        }
        try (LibC.Holes holes = LibC.holes(local.path())) {
            return holes.nextHole(0, local.size()) < local.size();
        }
    }

    /** Creates the file, and returns the number of bytes written. */
    long copy(LocalEntry local, MetroonPath path, Attributes attributes) throws IOException {
        Outcome.Done unused = client.blocking().execute(ImportPipeline.directory(path.parent()));
        long written = 0;
        long dataEnd = 0;
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        try (FileChannel from = local.content().channel();
                LibC.Holes holes = LibC.holes(local.path());
                OpenFile to = files.open(
                        path, OpenOptions.WRITE.create(Attributes.NONE).exclusive())) {
            Stat unusedSize = to.truncate(local.size());
            for (long at = holes.nextData(0, local.size()); at < local.size(); at = holes.nextData(at, local.size())) {
                for (long end = holes.nextHole(at, local.size()); at < end; ) {
                    int length = from.read(piece.clear().limit((int) Math.min(PIECE_BYTES, end - at)), at);
                    if (length < 0) {
                        at = local.size(); // it has become shorter
                        break;
                    }
                    to.write(at, piece.flip());
                    at += length;
                    written += length;
                    dataEnd = at;
                }
            }
            if (from.size() < local.size()) {
                Stat unusedCut = to.truncate(Math.max(from.size(), dataEnd));
            }
        }
        client.blocking().setAttributes(path, attributes);
        return written;
    }

    @Override
    public void close() {
        files.close();
    }
}
