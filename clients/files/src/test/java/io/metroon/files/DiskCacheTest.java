package io.metroon.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.client.Bytes;
import io.metroon.client.EntryType;
import io.metroon.client.MetroonPath;
import io.metroon.client.Stat;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCacheTest {
    private static final int SIZE = 100_000;
    private static final int BYTES_MAX = 4 << 20;

    private static Bytes file(long inode, long ctimeMillis) {
        byte[] content = new byte[SIZE];
        new Random(inode).nextBytes(content);
        Instant time = Instant.ofEpochMilli(ctimeMillis);
        return new Bytes(
                new Stat(
                        MetroonPath.ROOT,
                        inode,
                        EntryType.FILE,
                        SIZE,
                        0644,
                        "",
                        "",
                        time,
                        time,
                        time,
                        1,
                        1,
                        1,
                        false,
                        null,
                        Map.of(),
                        null),
                ByteBuffer.wrap(content));
    }

    @Test
    void aPinnedCopy_outlastsAnyNumberOfOthers_withinTheBound(@TempDir Path directory) throws IOException {
        try (DiskCache cache = DiskCache.in(directory, BYTES_MAX, 1 << 20)) {
            cache.offer(file(1, 0));
            assertThat(cache.has(file(1, 1).stat()))
                    .as("the same revision in another history")
                    .isFalse();
            DiskCache.Copy pinned = Objects.requireNonNull(cache.pin(file(1, 0).stat()));
            for (int inode = 2; inode <= 100; inode++) {
                cache.offer(file(inode, 0));
            }
            ByteBuffer into = ByteBuffer.allocate(SIZE);
            assertThat(pinned.read(60_000, into)).isTrue();
            assertThat(into.flip()).isEqualTo(file(1, 0).buffer().position(60_000));
            assertThat(cache.has(file(50, 0).stat())).isFalse();
            assertThat(cache.has(file(100, 0).stat())).isTrue();
            assertThat(cache.bytes()).isLessThanOrEqualTo(BYTES_MAX);
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void damage_andADiskThatTakesNothing_areMisses(@TempDir Path directory) throws IOException {
        Bytes file = file(1, 0);
        RandomAccessFile disk = new RandomAccessFile(directory.resolve("cache").toFile(), "rw");
        try (DiskCache cache = new DiskCache(disk, BYTES_MAX, 1 << 20)) {
            cache.offer(file);
            disk.seek(70_000);
            disk.writeLong(0);
            ByteBuffer into = ByteBuffer.allocate(SIZE);
            assertThat(Objects.requireNonNull(cache.pin(file.stat())).read(0, into))
                    .isFalse();
            assertThat(into.position()).isZero();
            disk.close();
            cache.offer(file);
            assertThat(cache.has(file.stat())).isFalse();
        }
    }
}
