package io.metroon.fuse.delegation;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Stat;
import io.metroon.files.OpenFile;
import io.metroon.files.OpenFiles;
import io.metroon.fuse.cache.Cache;
import io.metroon.fuse.cache.Cache.Ticket;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.kernel.ErrnoException;
import io.metroon.fuse.plain.ClusterFeatures;
import io.metroon.fuse.plain.Delegated;
import io.metroon.fuse.plain.Guard;
import io.metroon.fuse.plain.Remote;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Puts the reads of the plain file system behind the unstored changes that they must see. */
public final class DelegatedRemote extends Remote implements Delegated {
    private final Delegations delegations;

    public DelegatedRemote(
            BlockingMetroonClient client,
            ClusterFeatures features,
            OpenFiles files,
            Cache cache,
            Delegations delegations,
            BiConsumer<String, Throwable> failures) {
        super(client, features, files, cache, failures);
        this.delegations = delegations;
    }

    @Override
    public Stat refresh(Guard guard, Node node) {
        return delegations.reading(node, Subject.ITSELF, () -> super.refresh(guard, node));
    }

    @Override
    protected <T> T lookUp(Guard guard, Node parent, Octets name, BiFunction<Stat, Ticket, T> take) {
        return delegations.reading(parent, name, () -> super.lookUp(guard, parent, name, take));
    }

    @Override
    public <T> T list(Guard guard, Node directory, Function<MetroonPath, T> page) {
        return delegations.listing(directory, () -> super.list(guard, directory, page));
    }

    @Override
    public boolean delaysListing(Node directory) {
        return delegations.areIn(directory) || delegations.outdates(directory, Subject.LISTING);
    }

    @Override
    public boolean isNear(Node directory) {
        return delegations.of(directory) != null || delegations.areIn(directory);
    }

    @Override
    public void orderWrites(Node node, OpenFile file) {
        file.sendAfter(() -> delegations.writes.pass(node, file::holdsUpCalls));
    }

    /** Without room, the times stay provisional. A wait at the {@link WriteGate} could cost the file its writes. */
    @Override
    protected Stat settle(Stat stat) {
        try {
            if (!files.isSettled(stat)) {
                delegations.journal.drain();
            }
        } catch (ErrnoException failed) {
            if (!failed.errno().isLackOfRoom()) {
                throw failed;
            }
            return files.merge(stat);
        }
        return super.settle(stat);
    }

    @Override
    public <T> T readWays(Node node, Supplier<T> reads) {
        return delegations.asking(node, reads);
    }

    @Override
    public boolean covers(Node node) {
        return delegations.cover(node);
    }

    @Override
    public boolean holdsNames(Node directory) {
        return delegations.readOnly.cover(directory);
    }

    @Override
    public boolean areCached(long revision) throws InterruptedException {
        return delegations.journal.isOwn(revision);
    }

    @Override
    public void applied(long revision, boolean moved) {
        delegations.journal.applied(revision, moved);
    }

    @Override
    public void progressed() {
        delegations.checkSoon();
        delegations.readOnly.checkSoon();
    }
}
