package io.metroon.localcluster;

import io.metroon.node.status.ClusterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Waits for nodes that copy content, for as long as they get on, and reports what is left. Not thread-safe. */
final class CopyWait {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration REPORT = Duration.ofSeconds(5);

    private final Duration stall;
    private final Consumer<String> progress;

    /**
     * What is still to be done.
     *
     * @param sentence for the operator
     * @param nodes those that copy
     */
    record Left(String sentence, List<ClusterStatus.Node> nodes) {
        long chunks() {
            return nodes.stream()
                    .flatMap(node -> Stream.ofNullable(node.content().chunksLacking()))
                    .mapToLong(Long::longValue)
                    .sum();
        }

        boolean isCopying() {
            return nodes.stream().anyMatch(node -> node.content().bytesPerSecond() > 0);
        }
    }

    /** A wait that ends after so long without progress. */
    CopyWait(Duration stall, Consumer<String> progress) {
        this.stall = stall;
        this.progress = progress;
    }

    /** Polls until nothing is left. Otherwise returns what was left when the copying stalled, or when waiting made no sense. */
    Optional<String> until(Supplier<Optional<Left>> poll, BooleanSupplier worthWaiting) {
        long advancedNanos = System.nanoTime();
        long reportedNanos = advancedNanos;
        long chunksBefore = Long.MAX_VALUE;
        for (Optional<Left> left = poll.get(); left.isPresent(); left = poll.get()) {
            long now = System.nanoTime();
            long chunks = left.get().chunks();
            if (left.get().isCopying() || (chunks > 0 && chunks < chunksBefore)) {
                advancedNanos = now;
            }
            chunksBefore = chunks;
            if (now - advancedNanos >= stall.toNanos() || !worthWaiting.getAsBoolean()) {
                return left.map(Left::sentence);
            }
            if (now - reportedNanos >= REPORT.toNanos()) {
                reportedNanos = now;
                progress.accept("Waiting: " + left.get().sentence() + " ...");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return Optional.empty();
    }
}
