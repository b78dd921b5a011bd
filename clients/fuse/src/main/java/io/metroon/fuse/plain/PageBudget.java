package io.metroon.fuse.plain;

import io.metroon.client.Listing;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;

/**
 * Bounds the heap for the pages of directories that are on their way. When many threads list at once, the later ones get shorter pages. None
 * waits for another, which may be waiting for a recall. Thread-safe.
 */
public final class PageBudget {
    private static final int FULL_PAGES_MAX = 8;

    /** With these, none of the 20 threads of git gets a short page. */
    private static final int MEDIUM_PAGES_MAX = 12;

    private static final int MEDIUM_PAGE_ENTRIES = 250;
    static final int SHORT_PAGE_ENTRIES = 32;

    private final Semaphore fullPages = new Semaphore(FULL_PAGES_MAX);
    private final Semaphore mediumPages = new Semaphore(MEDIUM_PAGES_MAX);

    /** Runs a request with the number of entries that it may ask for. */
    public <T> T sized(IntFunction<T> request) {
        boolean full = fullPages.tryAcquire();
        if (!full && !mediumPages.tryAcquire()) {
            return request.apply(SHORT_PAGE_ENTRIES);
        }
        try {
            return request.apply(full ? Listing.FIRST.limit() : MEDIUM_PAGE_ENTRIES);
        } finally {
            (full ? fullPages : mediumPages).release();
        }
    }
}
