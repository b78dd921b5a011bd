package io.metroon.localcluster;

import io.metroon.namespace.dump.RevisionJump;
import io.metroon.replica.Replica;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Takes the snapshot of a replica, and passes it on as the first one of a new cluster, at another revision. Only the headers change. */
final class RenumberedState extends OutputStream {
    private final OutputStream out;
    private final long revision;
    /** What has come so far, until the headers are complete. */
    private @Nullable ByteArrayOutputStream beginning = new ByteArrayOutputStream();

    RenumberedState(OutputStream out, long revision) {
        this.out = out;
        this.revision = revision;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (beginning == null) {
            out.write(bytes, offset, length);
            return;
        }
        beginning.write(bytes, offset, length);
        InputStream in = new ByteArrayInputStream(beginning.toByteArray());
        byte[] header;
        try {
            header = RevisionJump.header(Replica.stateIn(in), revision);
        } catch (EOFException incomplete) {
            return;
        }
        beginning = null;
        Replica.beginSnapshot(revision, out).write(header);
        in.transferTo(out);
    }
}
