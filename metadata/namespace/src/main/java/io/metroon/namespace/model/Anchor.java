package io.metroon.namespace.model;

/** Ties a {@link FilePath} to an inode, for clients that remember entries while others rename them. */
public sealed interface Anchor {
    /**
     * The beginning of the path must lead to this inode, without following a symlink at its end. ESTALE otherwise.
     *
     * @param depth how many names the beginning has
     * @param number as in {@link Stat#inode}
     * @param delegation the lease of a delegation of the caller, which the path enters without recalling it; 0 for none
     * @param rights the checksum of {@code PathRights} that the path must have, otherwise ECONDITION; 0 for none
     */
    record Inode(int depth, long number, long delegation, long rights) implements Anchor {
        public Inode(int depth, long number, long delegation) {
            this(depth, number, delegation, 0);
        }

        public Inode(int depth, long number) {
            this(depth, number, 0);
        }
    }

    /**
     * An open file, wherever it is now: also in the trash, or without a name. The names of the path only appear in the reply. For
     * attributes and content, and as the source of a link. Content is read and written with the rights of the open.
     *
     * @param lease EFENCED once it has ended
     * @param id chosen by the client; EBADF if the lease has no such handle
     * @param seen a revision that the client had seen when it accepted the change from its program; 0 for none. ESTALE if its lease was
     *     lapsed then or later, and another client has changed the content since both
     */
    record Handle(long lease, long id, long seen) implements Anchor {
        public Handle(long lease, long id) {
            this(lease, id, 0);
        }
    }
}
