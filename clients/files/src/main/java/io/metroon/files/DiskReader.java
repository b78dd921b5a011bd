package io.metroon.files;

import io.metroon.client.MetroonPath;
import io.metroon.client.ReadMode;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reads of one open that the {@link DiskCache} answers. Call its reads without the monitor. */
final class DiskReader {
    /** At most so many bytes are copied for each that a program has asked for. */
    private static final int COPIED_FOR_A_BYTE = 8;

    private final OpenFiles files;
    private final SharedFile file;
    private final long openedVersion;
    private long askedBytes;

    /** Pinned in place of a handle. */
    private DiskCache.@Nullable Copy kept;

    /** Completes when the one attempt to copy the file has ended. */
    private @Nullable CompletableFuture<Void> copying;

    DiskReader(OpenFiles files, SharedFile file) {
        this.files = files;
        this.file = file;
        openedVersion = file.known().contentVersion();
    }

    /** Pins the copy of the known version, if there is one. */
    void keep() {
        kept = files.disk.pin(file.known());
    }

    boolean isKept() {
        return kept != null;
    }

    void release() {
        Optional.ofNullable(kept).ifPresent(DiskCache.Copy::release);
        kept = null;
    }

    /** False if the cluster must answer. A program that reads more than the head, and a good part of an unchanged file, has all of it copied. */
    boolean read(Supplier<MetroonPath> path, long offset, ByteBuffer into) {
        Stat known;
        boolean pays;
        synchronized (files.calls.monitor) {
            known = file.known();
            if (!files.disk.takes(known)) {
                return false;
            }
            askedBytes += Math.max(0, Math.min(into.remaining(), known.size() - offset));
            pays = askedBytes * COPIED_FOR_A_BYTE >= known.size();
        }
        if (readCopy(offset, into, false)) {
            return true;
        }
        if (Math.min(known.size(), offset + into.remaining()) <= WriteQueue.SMALL_BYTES_MAX
                || !pays
                || known.contentVersion() != openedVersion) {
            return false;
        }
        copyOnce(path.get(), (int) known.size());
        return readCopy(offset, into, false);
    }

    /** Reads the last known version. If others may have changed it, only for a file that is {@code gone}. */
    boolean readCopy(long offset, ByteBuffer into, boolean gone) {
        DiskCache.Copy copy;
        synchronized (files.calls.monitor) {
            if (!gone && (file.isInDoubt() || !file.queue.isIdle())) {
                return false;
            }
            copy = kept != null && kept.contentVersion == file.known().contentVersion()
                    ? kept.pin()
                    : files.disk.pin(file.known());
        }
        if (copy == null) {
            return false;
        }
        try {
            return copy.read(offset, into);
        } finally {
            copy.release();
        }
    }

    private void copyOnce(MetroonPath path, int size) {
        CompletableFuture<Void> attempt;
        boolean first;
        synchronized (files.calls.monitor) {
            first = copying == null;
            attempt = copying == null ? new CompletableFuture<>() : copying;
            copying = attempt;
        }
        if (!first) {
            Waits.repeatable(attempt);
            return;
        }
        try (ReadCache.Reservation room = files.cache.reserve(size)) {
            if (room.bytes() > 0) {
                // Any node will do: a copy is used only for the version that came with it.
                files.disk.offer(
                        Waits.repeatable(FileReader.fetch(files.calls.client.reading(ReadMode.STALE), path, 0, size))
                                .bytes());
            }
        } catch (RefusedException leftToTheRead) {
            // It knows what to do about a move or a node that lags.
        } finally {
            attempt.complete(null);
        }
    }
}
