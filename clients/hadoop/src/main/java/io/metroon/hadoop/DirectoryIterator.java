package io.metroon.hadoop;

import io.metroon.client.BlockingMetroonClient;
import io.metroon.client.Entry;
import io.metroon.client.ErrorCode;
import io.metroon.client.Listing;
import io.metroon.client.MetroonPath;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import java.io.IOException;
import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.jspecify.annotations.Nullable;

/** The entries of a directory by name, page by page, or a file itself. */
final class DirectoryIterator implements RemoteIterator<MetroonFileStatus> {
    private final BlockingMetroonClient client;
    private final Iterator<Entry> entries;
    private final Function<String, Path> qualified;
    /** That of an earlier entry. */
    private @Nullable URI sibling;

    /** Reads the first page, so that a missing directory is reported at once. */
    DirectoryIterator(BlockingMetroonClient client, MetroonPath path, Function<String, Path> qualified)
            throws IOException {
        this.entries = first(client, path);
        this.qualified = qualified;
        this.client = client;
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
        Entry entry = Failures.translated(entries::next);
        return new MetroonFileStatus(path(entry), entry.stat().isSymlink() ? followed(entry.stat()) : entry.stat());
    }

    /** Jobs plan their reads by the listing, so it shows what an open would find. A link that leads nowhere stays a link. */
    private Stat followed(Stat link) throws IOException {
        return Failures.translated(() -> {
            try {
                return client.stat(link.path());
            } catch (RefusedException refused) {
                if (Failures.isAbsence(refused) || refused.isForbidden() || refused.is(ErrorCode.ELOOP)) {
                    return link;
                }
                throw refused;
            }
        });
    }

    /** Parsing a whole URI for each entry would take most of a listing's time, so only the name is parsed where that gives the same. */
    private Path path(Entry entry) {
        String name = entry.name().toString();
        if (sibling != null && needsNoQuotes(name)) {
            return new Path(sibling.resolve(name));
        }
        Path whole = qualified.apply(entry.stat().path().toString());
        sibling = whole.toUri();
        return whole;
    }

    private static boolean needsNoQuotes(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (!Character.isLetterOrDigit(c) && "._-=".indexOf(c) < 0) {
                return false;
            }
        }
        return true;
    }
}
