package io.metroon.fuse.kernel;

import java.util.List;

/**
 * What the kernel caches of a file system. Except for {@link #dropAttributes}, these calls wait for locks that programs
 * hold during their requests: a thread must not make them while it serves a read, a write or a request about a name. Nodes that the kernel doesn't know are
 * ignored.
 */
public interface KernelCache {
    default int pageBytes() {
        return 4_096;
    }

    /** Drops the attributes and access control lists of a node. */
    void dropAttributes(long node);

    /** Drops its pages too. */
    void dropPages(long node);

    /** Drops at least the pages from an offset on. A write that bypasses the pages may call it. */
    default void dropPagesFrom(long node, long offset) {
        dropPages(node);
    }

    /** Raises the size that the kernel knows, which a drop doesn't. It takes that only with a byte. */
    default void grow(long node, long size, byte last) {
        dropAttributes(node);
    }

    /**
     * Makes the kernel look a name up again.
     *
     * @param gone whether to take it at once from the programs that use it, so that getcwd(2) fails below it. Old kernels
     *     always do
     */
    void dropName(long directory, byte[] name, boolean gone);

    /** Whether {@link #dropName} can leave a name to the programs that use it, as from Linux 6.5 on. */
    default boolean canExpireNames() {
        return true;
    }

    /** False if the kernel is too old for {@link #prune}. */
    boolean canPrune();

    /** Asks the kernel to forget those of these nodes that no program uses. Only if it {@link #canPrune}. */
    void prune(List<Long> nodes);
}
