package io.metroon.hadoop;

import io.metroon.client.EntryType;
import io.metroon.client.PosixAcl;
import io.metroon.client.Stat;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.EtagSource;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.jspecify.annotations.Nullable;

/** The status of an entry. Its etag changes with the content, and stays when the file is moved. */
final class MetroonFileStatus extends FileStatus implements EtagSource {
    /** Where jobs split files, as in HDFS. It is independent of the size of chunks. */
    static final long BLOCK_BYTES = 128L << 20;

    private static final long serialVersionUID = 1L;
    private static final int STICKY_MODE_MAX = 01777;

    final long inode;
    final long contentVersion;

    /** Hadoop has no special files, so they appear as empty ones. A link has the length of its text, or a job would skip it as empty. */
    MetroonFileStatus(Path path, Stat stat) {
        super(
                stat.type() == EntryType.FILE || stat.isSymlink() ? stat.size() : 0,
                stat.isDirectory(),
                stat.type() == EntryType.FILE ? 1 : 0,
                stat.type() == EntryType.FILE ? BLOCK_BYTES : 0,
                stat.mtime().toEpochMilli(),
                stat.atime().toEpochMilli(),
                new FsPermission((short) (stat.mode() & STICKY_MODE_MAX)),
                stat.owner(),
                stat.group(),
                stat.target() == null
                        ? null
                        : new Path(null, null, stat.target().toString()),
                path,
                stat.xattrs().containsKey(PosixAcl.Use.ACCESS.inNamespace)
                        || stat.xattrs().containsKey(PosixAcl.Use.DEFAULT.inNamespace),
                false,
                false);
        inode = stat.inode();
        contentVersion = stat.contentVersion();
    }

    @Override
    public String getEtag() {
        return inode + "-" + contentVersion;
    }

    /** Null for the status of another file system. */
    static @Nullable MetroonFileStatus behind(FileStatus status) {
        return status instanceof Located located
                ? located.status
                : status instanceof MetroonFileStatus own ? own : null;
    }

    LocatedFileStatus at(BlockLocation @Nullable [] locations) {
        return new Located(this, locations);
    }

    private static final class Located extends LocatedFileStatus implements EtagSource {
        private static final long serialVersionUID = 1L;

        private final MetroonFileStatus status;

        Located(MetroonFileStatus status, BlockLocation @Nullable [] locations) {
            super(status, locations);
            this.status = status;
        }

        @Override
        public String getEtag() {
            return status.getEtag();
        }
    }
}
