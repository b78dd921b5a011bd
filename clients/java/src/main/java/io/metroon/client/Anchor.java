package io.metroon.client;

/** Ties a {@link MetroonPath} to one entry, for programs that must not take another entry of the same name for it. */
public sealed interface Anchor {
    /**
     * The first names of the path must lead to this inode; otherwise the call is refused with {@code ESTALE}. A symlink at the
     * last of them is not followed.
     *
     * @param depth how many names; 0 for the root
     * @param delegation the lease of one's own {@linkplain LeaseOperation.Delegate delegation}, which the path enters without
     *     recalling it; 0 for none
     */
    record Inode(int depth, long number, long delegation) implements Anchor {
        /** An anchor without a delegation. */
        public Inode(int depth, long number) {
            this(depth, number, 0);
        }
    }

    /**
     * The file of a handle, wherever it is now, also without a name. The path is only for messages. Reads and writes have the
     * rights of the open. Refused with {@code EBADF} if there is no such handle or it lacks the access, and with {@code EFENCED} if
     * its lease has ended.
     */
    record Opened(Handle handle) implements Anchor {}
}
