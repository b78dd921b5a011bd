package io.metroon.client;

import java.time.Instant;
import java.util.EnumSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The entries that a search wants: those that meet all conditions. Immutable: each method returns a copy with one more. */
public final class Search {
    /** Every entry. */
    public static final Search ALL = new Search(Map.of());

    /** The parameters of the request, encoded. */
    private final Map<String, String> conditions;

    private Search(Map<String, String> conditions) {
        this.conditions = conditions;
    }

    private Search with(String name, Object value) {
        return withEncoded(name, PercentCode.encode(value.toString()));
    }

    private Search withEncoded(String name, String value) {
        Map<String, String> more = new TreeMap<>(conditions);
        more.put(name, value);
        return new Search(more);
    }

    /** Those whose last name matches a shell pattern, as of {@link Glob}. */
    public Search named(String glob) {
        return with("glob", glob);
    }

    /** Those of one of these types. */
    public Search ofType(EntryType first, EntryType... others) {
        return with(
                "type", EnumSet.of(first, others).stream().map(EntryType::word).collect(Collectors.joining(",")));
    }

    /** Those with this owner. */
    public Search owner(String name) {
        return with("owner", name);
    }

    /** Those with this group. */
    public Search group(String name) {
        return with("group", name);
    }

    /** Those of this size or larger. */
    public Search minSize(long bytes) {
        return with("minSize", bytes);
    }

    /** Those of this size or smaller. */
    public Search maxSize(long bytes) {
        return with("maxSize", bytes);
    }

    /** Those with a later time of modification. */
    public Search modifiedAfter(Instant time) {
        return with("modifiedAfter", time);
    }

    /** Those with an earlier time of modification. */
    public Search modifiedBefore(Instant time) {
        return with("modifiedBefore", time);
    }

    /** Those that have an extended attribute. */
    public Search xattr(String name) {
        return with("xattr", name);
    }

    /** Those whose extended attribute has this value. */
    public Search xattr(String name, Octets value) {
        return xattr(name).withEncoded("xattrValue", PercentCode.encode(value.toBytes()));
    }

    /** Those at most so many names below the top; 0 for the top alone. */
    public Search maxDepth(int names) {
        return with("maxDepth", names);
    }

    /** The names of the entry with this {@link Stat#inode}. It reads the tree as any search does. Needs the feature {@code find-inode}. */
    public Search inode(long number) {
        return with("inode", number);
    }

    /** The conditions, each behind an ampersand. */
    String query() {
        return conditions.entrySet().stream()
                .map(one -> '&' + one.getKey() + '=' + one.getValue())
                .collect(Collectors.joining());
    }
}
