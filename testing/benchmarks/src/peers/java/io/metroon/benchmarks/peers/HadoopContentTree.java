package io.metroon.benchmarks.peers;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** The same with content, for which HDFS needs DataNodes. */
final class HadoopContentTree extends HadoopTree implements ContentTree {
    private static final int SMALL_FILES = 100;
    private static final int SMALL_BYTES = 4 << 10;
    private static final byte[] RECORD = new byte[100];

    private final List<Path> small = new ArrayList<>();
    /** The last one that was used comes first, so that a single thread keeps its file. */
    private final Deque<FSDataOutputStream> logs = new ConcurrentLinkedDeque<>();

    private final AtomicInteger logsMade = new AtomicInteger();
    private volatile FileSystem caching = files;

    HadoopContentTree(String uri) {
        super(uri);
    }

    @Override
    public Closeable openCache() throws IOException {
        Configuration withCache = new Configuration(files.getConf());
        withCache.set("fs.metroon.status.cache.age", "1h");
        caching = FileSystem.newInstance(withCache);
        return caching;
    }

    @Override
    public CompletableFuture<?> staleStat(String path) {
        return run(() -> caching.getFileStatus(new Path(path)));
    }

    @Override
    public CompletableFuture<?> read() {
        return run(() -> {
            try (FSDataInputStream in = files.open(smallFile())) {
                return in.readNBytes(SMALL_BYTES).length == SMALL_BYTES;
            }
        });
    }

    private synchronized Path smallFile() throws IOException {
        while (small.size() < SMALL_FILES) {
            Path file = new Path("/small/" + small.size());
            try (FSDataOutputStream out = files.create(file)) {
                out.write(new byte[SMALL_BYTES]);
            }
            small.add(file);
        }
        return small.get(ThreadLocalRandom.current().nextInt(SMALL_FILES));
    }

    @Override
    public CompletableFuture<?> sync() {
        return run(() -> {
            FSDataOutputStream free = logs.pollFirst();
            FSDataOutputStream log =
                    free != null ? free : files.create(new Path("/logs/" + logsMade.incrementAndGet()));
            log.write(RECORD);
            log.hsync();
            return logs.offerFirst(log);
        });
    }
}
