package io.metroon.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class ContentUploadTest {
    private final List<Integer> pieces = new CopyOnWriteArrayList<>();

    /** {@code lengths} gets the number of each read, and returns how many bytes it gives. */
    private void upload(IntUnaryOperator lengths) {
        InputStream source = new InputStream() {
            private int reads;

            @Override
            public int read() {
                throw new UnsupportedOperationException();
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                return Math.min(length, lengths.applyAsInt(reads++));
            }
        };
        ContentUpload.send(() -> source, ForkJoinPool.commonPool(), piece -> {
                    pieces.add(piece.length);
                    return CompletableFuture.completedFuture(null);
                })
                .join();
    }

    private int sentBytes() {
        return pieces.stream().mapToInt(Integer::intValue).sum();
    }

    /** Any read may block for so long that the node takes the upload for too slow. */
    @Test
    void aShortBurst_isSentBeforeTheSourceIsReadAgain() {
        List<Integer> sentAtReads = new CopyOnWriteArrayList<>();

        upload(read -> {
            sentAtReads.add(sentBytes());
            return read < 3 ? 10_000 : -1;
        });

        assertThat(sentAtReads).startsWith(0, 10_000, 20_000, 30_000);
    }

    @Test
    void theSmallReadsOfAFastSource_areGathered() {
        int reads = 8_192;

        upload(read -> read < reads ? 4_096 : -1);

        assertThat(sentBytes()).isEqualTo(reads * 4_096);
        assertThat(pieces).hasSizeLessThan(reads / 4).endsWith(0);
    }
}
