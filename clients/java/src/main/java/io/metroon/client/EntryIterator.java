package io.metroon.client;

import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of a directory by name, and fetches page after page. Servers keep the state of the first page
 * for ten minutes; who reads more slowly gets the later entries as they are then. Not thread-safe.
 */
final class EntryIterator implements Iterator<Entry> {
    private final Function<Listing, Page> pages;
    private final Listing listing;
    private Iterator<Entry> page;
    private @Nullable String cursor;
    private @Nullable Octets last;
    private @Nullable Entry next;

    /** Fetches the first page. */
    EntryIterator(Function<Listing, Page> pages, Listing listing) {
        this.pages = pages;
        this.listing = listing;
        Page first = pages.apply(listing);
        page = first.entries().iterator();
        cursor = first.cursor();
    }

    @Override
    public boolean hasNext() {
        while (next == null && (page.hasNext() || cursor != null)) {
            if (page.hasNext()) {
                Entry entry = page.next();
                boolean known = last != null && entry.name().compareTo(last) <= 0;
                next = known ? null : entry;
            } else {
                Page following = following(cursor);
                page = following.entries().iterator();
                cursor = following.cursor();
            }
        }
        return next != null;
    }

    private Page following(@Nullable String after) {
        try {
            return pages.apply(after == null ? listing : listing.after(after));
        } catch (RefusedException refused) {
            if (!refused.is(ErrorCode.ESTALE)) {
                throw refused;
            }
            return pages.apply(new Listing(listing.limit(), null, listing.glob()));
        }
    }

    @Override
    public Entry next() {
        if (!hasNext() || next == null) {
            throw new NoSuchElementException();
        }
        Entry entry = next;
        last = entry.name();
        next = null;
        return entry;
    }
}
