package io.metroon.namespace.dump;

/** A snapshot is truncated or altered, or its rows don't match its digest. */
public final class DamagedSnapshotException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * Damage in one part of a snapshot.
     *
     * @param part the part that is damaged, for example "table INODE, row 17"
     * @param detail what is wrong with it
     */
    public DamagedSnapshotException(String part, String detail) {
        super("damaged snapshot: " + part + ": " + detail);
    }
}
