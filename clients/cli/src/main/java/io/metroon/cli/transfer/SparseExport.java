package io.metroon.cli.transfer;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Bytes;
import io.metroon.client.DataRanges;
import io.metroon.client.ErrorCode;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;

/** Exports a file with holes: reads and writes only its data. */
final class SparseExport {
    private static final int READ_BYTES_MAX = 4 << 20;
    /** Zeros in a reply that cost less than another request. */
    private static final int GAP_BYTES_MAX = 64 << 10;
    /** More than a block of any file system. */
    private static final int BLOCK_BYTES_MAX = 1 << 20;

    private SparseExport() {}

    /** Fills an empty local file, and returns the number of bytes written. */
    static long copy(BlockingMetroonClient client, Stat file, FileChannel to) throws IOException {
        long written = 0;
        for (long at = 0; at < file.size(); ) {
            DataRanges found = client.dataRanges(file.path(), at);
            requireUnchanged(file, found.stat());
            written += copy(client, file, found.ranges(), to);
            at = found.end();
        }
        if (to.size() < file.size()) {
            // A channel can only be made shorter. The block of this byte is freed again.
            to.write(ByteBuffer.allocate(1), file.size() + BLOCK_BYTES_MAX);
            to.truncate(file.size());
        }
        return written;
    }

    private static long copy(BlockingMetroonClient client, Stat file, List<DataRanges.Range> ranges, FileChannel to)
            throws IOException {
        long written = 0;
        long readAt = 0;
        ByteBuffer read = ByteBuffer.allocate(0);
        for (int i = 0; i < ranges.size(); i++) {
            for (long at = ranges.get(i).offset(); at < end(ranges.get(i)); ) {
                if (at >= readAt + read.limit()) {
                    Bytes part = client.read(file.path(), at, readLength(ranges, i, at));
                    requireUnchanged(file, part.stat());
                    read = part.buffer().slice();
                    readAt = at;
                }
                int length = (int) (Math.min(end(ranges.get(i)), readAt + read.limit()) - at);
                int stored = to.write(read.slice((int) (at - readAt), length), at);
                at += stored;
                written += stored;
            }
        }
        return written;
    }

    /** How much to read from an offset in a range, to get the close ranges behind it too. */
    private static int readLength(List<DataRanges.Range> ranges, int index, long at) {
        long end = end(ranges.get(index));
        for (int i = index + 1; i < ranges.size() && ranges.get(i).offset() - end <= GAP_BYTES_MAX; i++) {
            end = end(ranges.get(i));
        }
        return (int) Math.min(READ_BYTES_MAX, end - at);
    }

    private static long end(DataRanges.Range range) {
        return range.offset() + range.length();
    }

    private static void requireUnchanged(Stat before, Stat now) {
        if (now.inode() != before.inode() || now.contentVersion() != before.contentVersion()) {
            throw new RefusedException(
                    ErrorCode.ECONDITION, 412, before.path(), "changed during the export: run it again");
        }
    }
}
