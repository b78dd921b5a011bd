package io.metroon.namespace;

import io.metroon.namespace.model.EntryType;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a {@link Query.Find} wants: those that meet all conditions that are present.
 *
 * @param glob a pattern for the last name, as in {@link Query.GetPage}
 * @param types empty for all
 * @param sizeMin in bytes, inclusive as the other bounds
 * @param mtimeMin in nanoseconds since 1970
 * @param xattr the name of an extended attribute that the caller can read
 * @param xattrValue its value; absent for any
 * @param depthMax how many names below the top an entry may be; 0 for the top alone
 * @param inode the number that a stat shows; 0 for any
 */
public record Search(
        @Nullable String glob,
        Set<EntryType> types,
        @Nullable String owner,
        @Nullable String group,
        long sizeMin,
        long sizeMax,
        long mtimeMin,
        long mtimeMax,
        @Nullable String xattr,
        byte @Nullable [] xattrValue,
        int depthMax,
        long inode) {
    /** Every entry. */
    public static final Search ALL = new Search(
            null,
            Set.of(),
            null,
            null,
            0,
            Long.MAX_VALUE,
            Long.MIN_VALUE,
            Long.MAX_VALUE,
            null,
            null,
            Integer.MAX_VALUE,
            0);

    /** Copies the set. */
    public Search {
        types = Set.copyOf(types);
    }
}
