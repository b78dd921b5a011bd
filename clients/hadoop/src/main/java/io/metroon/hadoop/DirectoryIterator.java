package io.metroon.hadoop;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Entry;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.hadoop.fs.RemoteIterator;

/** The entries of a directory by name, page by page, or a file itself. */
final class DirectoryIterator implements RemoteIterator<MetroonFileStatus> {
    private final Iterator<Entry> entries;
    private final Function<Stat, MetroonFileStatus> status;

    /** Reads the first page, so that a missing directory is reported at once. */
    DirectoryIterator(BlockingMetroonClient client, MetroonPath path, Function<Stat, MetroonFileStatus> status)
            throws IOException {
        this.entries = first(client, path);
        this.status = status;
    }

    private static Iterator<Entry> first(BlockingMetroonClient client, MetroonPath path) throws IOException {
        try {
            return client.entries(path, Listing.FIRST).iterator();
        } catch (RefusedException refused) {
            if (!Failures.isAbsence(refused)) {
                throw refused;
            }
            Stat file = Failures.ofExisting(path, () -> client.stat(path));
            return file.isDirectory()
                    ? first(client, path)
                    : List.of(new Entry(path.name(), file)).iterator();
        }
    }

    @Override
    public boolean hasNext() throws IOException {
        return Failures.translated(entries::hasNext);
    }

    @Override
    public MetroonFileStatus next() throws IOException {
        return status.apply(Failures.translated(entries::next).stat());
    }
}
