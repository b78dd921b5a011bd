package io.metroon.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of a directory's entries. All pages of a listing show the directory at the revision of the first.
 *
 * @param path path of the directory
 * @param revision revision that the listing shows
 * @param entries entries, sorted by the bytes of their names
 * @param cursor cursor for the next page, valid for 10 minutes; null on the last page
 */
public record Page(
        MetroonPath path,
        long revision,
        List<Entry> entries,
        @Nullable String cursor) implements Result {}
