package io.metroon.namespace.machine;

/**
 * What a node keeps of the past.
 *
 * @param snapshots of directories
 * @param snapshotEntries earlier versions of entries that snapshots keep
 * @param snapshotBytes the content of these versions, also if a current file or another version shares it
 * @param trashItems deleted directories in the trash of all users
 * @param trashEntries the entries of these, as far as they are counted
 * @param trashBytes the sizes of their files
 * @param pins revisions that this node holds for listings and for reads at a revision
 */
public record Retained(
        long snapshots,
        long snapshotEntries,
        long snapshotBytes,
        long trashItems,
        long trashEntries,
        long trashBytes,
        long pins) {
    /** Nothing. */
    public static final Retained NONE = new Retained(0, 0, 0, 0, 0, 0, 0);
}
