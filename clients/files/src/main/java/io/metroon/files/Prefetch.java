package io.metroon.files;

import io.metroon.client.Bytes;
import io.metroon.client.MetroonClient;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Copies many small files to the {@link DiskCache} with one request. */
record Prefetch(MetroonClient client, ReadCache memory, DiskCache disk) {
    /** The cluster's limits for a batch. */
    private static final int READS_MAX = 100;

    private static final int READ_BYTES_MAX = WriteQueue.SMALL_BYTES_MAX;

    /** Takes the first files, as many as fit. */
    void run(List<Stat> wanted) {
        List<Stat> files = new ArrayList<>();
        List<Operation> reads = new ArrayList<>();
        int bytes = 0;
        for (Stat file : wanted) {
            if (reads.size() + parts(file) > READS_MAX || bytes + file.size() > memory.limit() / 8) {
                break;
            }
            for (long part = 0; part < parts(file); part++) {
                long offset = part * READ_BYTES_MAX;
                reads.add(
                        new Operation.Read(file.path(), offset, (int) Math.min(READ_BYTES_MAX, file.size() - offset)));
            }
            files.add(file);
            bytes += (int) file.size();
        }
        try (ReadCache.Reservation room = memory.reserve(bytes)) {
            if (reads.isEmpty() || room.bytes() < bytes) {
                return;
            }
            // At this level no guess recalls a delegation, or waits for one.
            Iterator<Outcome> answers = Waits.repeatable(
                            client.reading(ReadMode.OWN_WRITES).batch(reads))
                    .iterator();
            files.forEach(file -> keep(file, answers));
        }
    }

    private static long parts(Stat file) {
        return Math.max(1, (file.size() + READ_BYTES_MAX - 1) / READ_BYTES_MAX);
    }

    /** All parts are of one revision. */
    private void keep(Stat file, Iterator<Outcome> answers) {
        ByteBuffer content = ByteBuffer.allocate((int) file.size());
        Stat found = null;
        for (long part = 0; part < parts(file); part++) {
            Outcome answer = answers.next();
            if (answer instanceof Outcome.Done done) {
                found = done.bytes().stat();
                content.put(done.bytes().buffer());
            } else if (answer instanceof Outcome.Failed failed && !(failed.cause() instanceof RefusedException)) {
                throw failed.cause().copy();
            }
        }
        if (found != null && !content.hasRemaining()) {
            disk.offer(new Bytes(found, content.flip()));
        }
    }
}
