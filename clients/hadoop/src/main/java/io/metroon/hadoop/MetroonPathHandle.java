package io.metroon.hadoop;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.ErrorCode;
import io.metroon.client.MetroonPath;
import io.metroon.client.RealPaths;
import io.metroon.client.RefusedException;
import io.metroon.files.OpenFiles;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.fs.InvalidPathHandleException;
import org.apache.hadoop.fs.PathHandle;

/**
 * A reference to a file at a path. A file can't be found by its number alone, so no reference follows a move.
 *
 * @param contentVersion that the file must still have; {@link #ANY} if it may change
 */
record MetroonPathHandle(String path, long inode, long contentVersion) implements PathHandle {
    static final long ANY = -1;

    private static final long serialVersionUID = 1L;

    static MetroonPathHandle of(PathHandle handle) throws InvalidPathHandleException {
        ByteBuffer bytes = handle.bytes().duplicate();
        try {
            long inode = bytes.getLong();
            long contentVersion = bytes.getLong();
            return new MetroonPathHandle(StandardCharsets.UTF_8.decode(bytes).toString(), inode, contentVersion);
        } catch (BufferUnderflowException foreign) {
            throw new InvalidPathHandleException("Not a handle of this file system", foreign);
        }
    }

    @Override
    public ByteBuffer bytes() {
        byte[] text = path.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(2 * Long.BYTES + text.length)
                .putLong(inode)
                .putLong(contentVersion)
                .put(text)
                .flip();
    }

    ReadableFile open(OpenFiles files, BlockingMetroonClient client) throws IOException {
        ReadableFile file;
        try {
            file = openPastLink(files, client);
        } catch (RefusedException refused) {
            if (refused.is(ErrorCode.ESTALE) || refused.is(ErrorCode.EINVAL)) {
                throw new InvalidPathHandleException(path + " was moved, replaced or deleted", refused);
            }
            throw refused;
        }
        if (contentVersion != ANY && contentVersion != file.stat.contentVersion()) {
            file.close();
            throw new InvalidPathHandleException(path + " has changed");
        }
        return file;
    }

    /** The status of a symlink has the link's path and its target's inode, and an anchor doesn't follow a symlink at the end. */
    private ReadableFile openPastLink(OpenFiles files, BlockingMetroonClient client) {
        MetroonPath named = MetroonPath.of(path);
        try {
            return ReadableFile.open(files, named.ofInode(inode));
        } catch (RefusedException refused) {
            MetroonPath real = refused.is(ErrorCode.ESTALE) ? resolved(client, named) : named;
            if (real.equals(named)) {
                throw refused;
            }
            return ReadableFile.open(files, real.ofInode(inode));
        }
    }

    private static MetroonPath resolved(BlockingMetroonClient client, MetroonPath named) {
        try {
            return RealPaths.of(client, named);
        } catch (RefusedException leadsNowhere) {
            return named;
        }
    }
}
