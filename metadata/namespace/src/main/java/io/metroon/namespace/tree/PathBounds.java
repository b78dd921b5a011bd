package io.metroon.namespace.tree;

/**
 * Upper bounds on the length of the paths below a directory. Each directory stores them, so that a move can check in a
 * few reads, whatever it moves, that no path gets too long. Deletes don't lower them, and they don't cover entries that were linked without
 * {@code Feature.PATH_BOUNDS}.
 *
 * @param nameBytes length of the directory's own name; 0 for the root
 * @param names most names of a path below
 * @param bytes most bytes of a path below, with one separator before each name
 * @param links whether a file below has, or had, several names. A large restore finds such files by it
 */
public record PathBounds(int nameBytes, int names, int bytes, boolean links) {
    /** The bounds of a directory that was always empty, and of other inodes. */
    public static final PathBounds NONE = new PathBounds(0, 0, 0, false);

    /** The bounds after a rename of the directory. */
    PathBounds named(byte[] name) {
        return new PathBounds(name.length, names, bytes, links);
    }

    /** Whether a path below with these lengths is within the bounds. */
    boolean covers(int pathNames, int pathBytes) {
        return names >= pathNames && bytes >= pathBytes;
    }

    /** The bounds with another path below. */
    PathBounds covering(int pathNames, int pathBytes) {
        return new PathBounds(nameBytes, Math.max(names, pathNames), Math.max(bytes, pathBytes), links);
    }

    /** The bounds with a file below that has several names. */
    PathBounds withLinks() {
        return new PathBounds(nameBytes, names, bytes, true);
    }
}
