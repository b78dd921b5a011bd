package io.metroon.namespace.model;

/**
 * A deleted directory in the trash.
 *
 * @param id greater for later deletions
 * @param inode of the directory
 * @param path as the request that deleted it had it
 * @param user who deleted it; empty for the system
 * @param deletedNanos when, in nanoseconds since 1970
 * @param clockMillis the log clock then, by which it expires
 * @param usage the directory and what is below it, as far as housekeeping has counted
 * @param counted whether it has counted all
 */
public record TrashItem(
        long id,
        long inode,
        FilePath path,
        String user,
        long deletedNanos,
        long clockMillis,
        Usage usage,
        boolean counted) {
    /** This item after more entries were counted. */
    public TrashItem plus(Usage more, boolean all) {
        return new TrashItem(id, inode, path, user, deletedNanos, clockMillis, usage.plus(more), all);
    }
}
