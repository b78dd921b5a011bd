package io.metroon.benchmarks.peers;

import io.metroon.cli.bench.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** A namespace through Hadoop's API. That blocks, so that each operation in flight needs a thread. */
class HadoopTree implements FileTree {
    private static final int THREADS = 64;

    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    final FileSystem files;

    HadoopTree(String uri) {
        Configuration configuration = new Configuration();
        configuration.set("fs.defaultFS", uri);
        try {
            this.files = FileSystem.newInstance(configuration);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Whether the NameNode has left the safe mode of its start. */
    boolean isWritable() throws IOException {
        Path probe = new Path("/probe");
        return files.mkdirs(probe) && files.delete(probe, false);
    }

    final CompletableFuture<?> run(Callable<?> operation) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        Object result = operation.call();
                        if (Boolean.FALSE.equals(result)) {
                            throw new IOException("refused");
                        }
                        return result;
                    } catch (Exception failure) { // of Callable.call
                        throw new CompletionException(failure);
                    }
                },
                threads);
    }

    @Override
    public CompletableFuture<?> createDirectory(String path) {
        return run(() -> files.mkdirs(new Path(path)));
    }

    /** Two requests: a file has a writer until it is closed. */
    @Override
    public CompletableFuture<?> createFile(String path) {
        return run(() -> {
            files.create(new Path(path), false).close();
            return true;
        });
    }

    @Override
    public CompletableFuture<?> stat(String path) {
        return run(() -> files.getFileStatus(new Path(path)));
    }

    @Override
    public CompletableFuture<?> staleStat(String path) {
        return stat(path);
    }

    @Override
    public CompletableFuture<?> list(String directory, int entries) {
        return run(() -> files.listStatus(new Path(directory)));
    }

    @Override
    public CompletableFuture<?> rename(String from, String to) {
        return run(() -> files.rename(new Path(from), new Path(to)));
    }

    @Override
    public CompletableFuture<?> deleteFile(String path) {
        return run(() -> files.delete(new Path(path), false));
    }

    public void close() {
        threads.shutdown();
        try {
            files.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
