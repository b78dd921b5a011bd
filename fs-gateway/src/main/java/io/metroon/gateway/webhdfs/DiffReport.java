package io.metroon.gateway.webhdfs;

import io.metroon.namespace.model.Difference;
import io.metroon.namespace.model.Difference.Kind;
import io.metroon.namespace.model.FilePath;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The differences between two states of a directory as HDFS reports them, which is what {@code distcp -diff} relies on:
 *
 * <ul>
 * <li>Every path but the target of a rename begins with the path that its directory has in the <em>older</em> state.
 * distcp applies the renames to it itself.
 * <li>Nothing is reported inside a created directory: distcp copies all of it, and refuses to copy a file twice. So what
 * was moved there counts as deleted.
 * <li>A directory whose names have changed is modified, so that it gets its times.
 * <li>The report from the newer to the older state has the same paths, with creations and deletions exchanged, and with
 * the two ends of each rename.
 * </ul>
 *
 * <p>Paths are relative to the directory, whose own path is empty.
 */
final class DiffReport {
    /** The names are those of HDFS. */
    enum Type {
        CREATE,
        DELETE,
        MODIFY,
        RENAME
    }

    /** A line of the report. Only a rename has a target. */
    record Entry(Type type, String source, @Nullable String target) {
        Entry reversed() {
            return switch (type) {
                case CREATE -> new Entry(Type.DELETE, source, null);
                case DELETE -> new Entry(Type.CREATE, source, null);
                case MODIFY -> this;
                case RENAME -> new Entry(Type.RENAME, Objects.requireNonNull(target), source);
            };
        }
    }

    private final int depth;
    /** Paths in the newer state. */
    private final Set<String> created = new HashSet<>();
    /** Paths in the older state: true for a deletion, false for a rename. */
    private final Map<String, Boolean> left = new HashMap<>();
    /** The older path of each renamed entry, by its newer one. */
    private final Map<String, String> origins = new HashMap<>();

    private final Set<Entry> entries = new LinkedHashSet<>();

    private DiffReport(FilePath directory) {
        depth = directory.names().size();
    }

    /** The report from the older to the newer state, out of all differences in that direction. */
    static List<Entry> of(FilePath directory, List<Difference> differences) {
        DiffReport report = new DiffReport(directory);
        differences.stream()
                .filter(one -> one.kind() == Kind.CREATED)
                .forEach(one -> report.created.add(report.below(one.to())));
        differences.forEach(report::noteOrigin);
        differences.forEach(report::add);
        return List.copyOf(report.entries);
    }

    private void noteOrigin(Difference difference) {
        if (difference.kind() == Kind.MOVED && !isInCreated(below(difference.to()))) {
            origins.put(below(difference.to()), below(difference.from()));
            left.put(below(difference.from()), false);
        } else if (difference.kind() == Kind.MOVED || difference.kind() == Kind.DELETED) {
            left.put(below(difference.from()), true);
        }
    }

    private void add(Difference difference) {
        String from = below(difference.from());
        String to = below(difference.to());
        boolean arrives = difference.to() != null && !isInCreated(to);
        if (difference.kind() == Kind.UPDATED) {
            if (arrives && !created.contains(to)) {
                entries.add(new Entry(Type.MODIFY, from, null));
            }
            return;
        }
        if (difference.from() != null && !isInDeleted(from)) {
            entries.add(new Entry(Type.MODIFY, parent(from), null));
            if (!arrives) {
                entries.add(new Entry(Type.DELETE, from, null));
            }
        }
        if (arrives) {
            String place = older(to);
            entries.add(new Entry(Type.MODIFY, parent(place), null));
            entries.add(
                    difference.kind() == Kind.MOVED
                            ? new Entry(Type.RENAME, from, to)
                            : new Entry(Type.CREATE, place, null));
        }
    }

    private boolean isInCreated(String newer) {
        return nearestAbove(newer, created::contains) != null;
    }

    private boolean isInDeleted(String older) {
        String gone = nearestAbove(older, left::containsKey);
        return gone != null && Boolean.TRUE.equals(left.get(gone));
    }

    /** A path of the newer state, with the path that its directory has in the older one. */
    private String older(String newer) {
        String renamed = nearestAbove(newer, origins::containsKey);
        return renamed == null ? newer : origins.get(renamed) + newer.substring(renamed.length());
    }

    private static @Nullable String nearestAbove(String path, Predicate<String> wanted) {
        for (String above = parent(path); !above.isEmpty(); above = parent(above)) {
            if (wanted.test(above)) {
                return above;
            }
        }
        return null;
    }

    private static String parent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    private String below(@Nullable FilePath path) {
        return path == null || path.names().size() <= depth
                ? ""
                : new FilePath(path.names().subList(depth, path.names().size()))
                        .toString()
                        .substring(1);
    }
}
