package io.metroon.replica.log;

import static io.metroon.replica.log.LogModel.accepted;
import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.consensus.LogRecord;
import io.metroon.replica.disk.DiskFile;
import io.metroon.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SegmentTest {
    private static final LogSettings SETTINGS = LogSettings.ofSegments(256 << 10);
    private static final int BLOCK = SETTINGS.blockBytes();

    /** A file of zeros of which the page cache has nothing at first. Like a kernel, it reads a block before it changes a part of it. */
    private static final class UncachedFile implements DiskFile {
        final byte[] bytes = new byte[SETTINGS.segmentBytes()];
        final List<Integer> blocksRead = new ArrayList<>();
        private final BitSet cached = new BitSet();

        @Override
        public void write(long position, ByteBuffer from) {
            int start = (int) position;
            int end = start + from.remaining();
            for (int block = start / BLOCK; block * BLOCK < end && start < end; block++) {
                if (!cached.get(block) && (start > block * BLOCK || end < (block + 1) * BLOCK)) {
                    blocksRead.add(block);
                }
                cached.set(block);
            }
            from.get(bytes, start, end - start);
        }

        @Override
        public int read(long position, ByteBuffer into) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void sync() {}

        @Override
        public long size() {
            return bytes.length;
        }

        @Override
        public void setSize(long size) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    static LongStream seeds() {
        return Seeds.of("segment", 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void flushes_makeTheKernelReadNothing_andLeaveTheBytesOfASingleFlush(long seed) throws IOException {
        Random random = new Random(seed);
        UncachedFile inSteps = new UncachedFile();
        UncachedFile atOnce = new UncachedFile();
        Segment often = new Segment(1, inSteps, SETTINGS.segmentBytes(), SETTINGS, 0, 0, 0);
        Segment once = new Segment(1, atOnce, SETTINGS.segmentBytes(), SETTINGS, 0, 0, 0);

        for (long lsn = 1; often.fits(1); lsn++) {
            int length = 1 + random.nextInt(random.nextInt(20) == 0 ? 3 * BLOCK : 300);
            LogRecord record = accepted(lsn, 1, often.fits(length) ? length : 1);
            byte[] payload = LogRecords.payload(record);
            often.add(LogRecords.header(record, lsn, payload), payload);
            once.add(LogRecords.header(record, lsn, payload), payload);
            for (int flushes = random.nextInt(3); flushes > 0; flushes--) {
                often.flush();
            }
        }
        often.flush();
        once.flush();

        assertThat(inSteps.blocksRead).isEmpty();
        assertThat(inSteps.bytes).isEqualTo(atOnce.bytes);
        assertThat(often.end()).isEqualTo(once.end());
    }
}
