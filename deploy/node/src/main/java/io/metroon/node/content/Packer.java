package io.metroon.node.content;

import io.metroon.content.ContentStoreException;
import io.metroon.content.Hashes;
import io.metroon.content.Transfers;
import io.metroon.gateway.content.ContentConfig;
import io.metroon.namespace.extent.ExtentReader;
import io.metroon.namespace.extent.PackPlan;
import io.metroon.namespace.extent.Unpacked;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.store.NamespaceState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs content on the leader, one chunk at a time: see {@link PackPlan}. A round takes the contents that have been quiet since the round
 * before. Every tenth also takes those that are still being written, and those that were postponed. For one thread.
 */
final class Packer {
    private static final Logger LOG = LoggerFactory.getLogger(Packer.class);
    private static final int ROUNDS_PER_FULL = 10;

    private final Namespace namespace;
    private final ContentConfig config;
    private final NodeChunks store;
    private final ContentLog log;
    private final BooleanSupplier mayRun;
    private final AtomicLong packedBytes = new AtomicLong();
    private long rounds;
    /** Contents that were last written up to this revision have had their round. */
    private long seenRevision;

    private long quietRevision;

    Packer(Namespace namespace, ContentConfig config, NodeChunks store, ContentLog log, BooleanSupplier mayRun) {
        this.namespace = namespace;
        this.config = config;
        this.store = store;
        this.log = log;
        this.mayRun = mayRun;
    }

    long packedBytes() {
        return packedBytes.get();
    }

    void round() throws IOException, InterruptedException {
        long revision = namespace.revision();
        boolean full = ++rounds % ROUNDS_PER_FULL == 0;
        List<Long> done = new ArrayList<>();
        for (Unpacked part = after(0); part != null; part = after(part.content())) {
            long written = ExtentReader.changed(namespace.state().view(), part.content());
            boolean quiet = written <= quietRevision;
            if ((full || (quiet && written > seenRevision)) && pack(part, quiet) && quiet) {
                done.add(part.content());
            }
            if (done.size() == ContentChange.ITEMS_MAX) {
                finish(done);
            }
        }
        finish(done);
        seenRevision = mayRun.getAsBoolean() ? quietRevision : 0;
        quietRevision = revision;
    }

    private @Nullable Unpacked after(long content) {
        return mayRun.getAsBoolean()
                ? Unpacked.after(namespace.state().view(), content).orElse(null)
                : null;
    }

    private void finish(List<Long> done) throws IOException {
        if (!done.isEmpty()) {
            log.apply(new ContentChange.Packed(List.copyOf(done), quietRevision));
            done.clear();
        }
    }

    /** Returns whether there was nothing to do. So a content that was packed gets another look, in case a command had no effect. */
    private boolean pack(Unpacked part, boolean quiet) throws IOException, InterruptedException {
        boolean clean = true;
        for (long from = PackPlan.first(part); mayRun.getAsBoolean(); ) {
            long began = System.nanoTime();
            NamespaceState state = namespace.state();
            PackPlan plan = new PackPlan(state.view(), part.content(), from, quiet);
            for (List<ContentChange.Run> runs : plan.chunks()) {
                store(plan, runs, part.content(), state.revision());
            }
            clean &= plan.chunks().isEmpty() && !plan.isPostponed();
            // Leaves half of the time to clients.
            TimeUnit.MILLISECONDS.sleep(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
            if (plan.ends(part)) {
                return clean;
            }
            from = plan.next();
        }
        return false;
    }

    private void store(PackPlan plan, List<ContentChange.Run> runs, long content, long revision) throws IOException {
        byte[] bytes;
        try {
            bytes = plan.bytes(runs, store::readWhole);
        } catch (ContentStoreException e) {
            // One unreadable chunk must not end the packing of all others.
            if (!e.isLoss() && store.isFailing()) {
                throw e;
            }
            LOG.warn("a part of content {} can't be packed now: {}", content, e.getMessage());
            return;
        }
        Chunk chunk = config.name(
                Hashes.of(bytes), bytes.length, ThreadLocalRandom.current().nextInt());
        try {
            long generation = store.generation();
            Transfers.await(store.putPacked(chunk, bytes));
            generation = Transfers.await(store.confirm(List.of(chunk), generation));
            log.apply(new ContentChange.Pack(content, revision, runs, chunk));
            if (store.generation() != generation) {
                // From these bytes: nobody else could send them again.
                Transfers.await(store.putPacked(chunk, bytes));
            }
        } catch (ContentStoreException e) {
            log.apply(new ContentChange.Abandon(null, List.of(chunk)));
            throw e;
        }
        packedBytes.addAndGet(bytes.length);
    }
}
