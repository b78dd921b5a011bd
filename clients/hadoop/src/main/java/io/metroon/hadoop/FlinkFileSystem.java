package io.metroon.hadoop;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.RecoverableWriter;
import org.apache.flink.runtime.fs.hdfs.HadoopFileSystem;
import org.apache.flink.runtime.fs.hdfs.HadoopFsFactory;
import org.apache.flink.runtime.fs.hdfs.HadoopRecoverableWriter;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Options;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;

/**
 * Flink's wrapper of the plugin, with the recoverable writer that its {@code FileSink} needs. Flink's own writer does all that is necessary, but accepts
 * only a {@link DistributedFileSystem}, also behind {@code viewfs://}. So it gets one that passes its few calls on.
 */
final class FlinkFileSystem extends HadoopFileSystem {
    private final BasicMetroonFileSystem files;

    private FlinkFileSystem(BasicMetroonFileSystem files) {
        super(files);
        this.files = files;
    }

    static final class Factory extends HadoopFsFactory {
        /** Without the limits of connections, which Flink puts around this factory. */
        @Override
        public void configure(Configuration settings) {
            Map<String, String> unlimited = new HashMap<>(settings.toMap());
            unlimited.keySet().removeIf(key -> key.startsWith("fs.metroon.limit."));
            super.configure(Configuration.fromMap(unlimited));
        }

        @Override
        public FlinkFileSystem create(URI uri) throws IOException {
            return new FlinkFileSystem(
                    (BasicMetroonFileSystem) ((HadoopFileSystem) super.create(uri)).getHadoopFileSystem());
        }
    }

    @Override
    public RecoverableWriter createRecoverableWriter() {
        return new HadoopRecoverableWriter(new AsHdfs());
    }

    private final class AsHdfs extends DistributedFileSystem {
        @Override
        public FSDataOutputStream create(Path path) throws IOException {
            return files.create(path);
        }

        @Override
        public FSDataOutputStream append(Path path) throws IOException {
            return files.append(path);
        }

        @Override
        public FileStatus getFileStatus(Path path) throws IOException {
            return files.getFileStatus(path);
        }

        /** Flink ignores the result, and would take a file for committed. */
        @Override
        public boolean rename(Path from, Path to) throws IOException {
            files.rename(from, to, Options.Rename.NONE);
            return true;
        }

        @Override
        public boolean truncate(Path path, long length) throws IOException {
            return files.truncate(path, length);
        }

        @Override
        public boolean recoverLease(Path path) throws IOException {
            return files.recoverLease(path);
        }

        @Override
        public boolean isFileClosed(Path path) throws IOException {
            return files.isFileClosed(path);
        }
    }
}
