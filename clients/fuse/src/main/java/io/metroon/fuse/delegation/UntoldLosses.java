package io.metroon.fuse.delegation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Who has yet to hear of lost changes. As with a write error in Linux, an fsync fails once on each descriptor of a file or directory that has
 * lost some: on those that were open then, and on those that are opened before the first report. Thread-safe.
 */
final class UntoldLosses {
    /** More than a full journal concerns. */
    private static final int INODES_MAX = 16_384;

    private final Map<Descriptor, Long> inodes = new HashMap<>();
    private final Set<Descriptor> untold = new HashSet<>();
    private final Set<Long> unreported = new LinkedHashSet<>();

    record Descriptor(boolean directory, long handle) {}

    synchronized void opened(Descriptor descriptor, long inode) {
        inodes.put(descriptor, inode);
        if (unreported.contains(inode)) {
            untold.add(descriptor);
        }
    }

    synchronized void closed(Descriptor descriptor) {
        inodes.remove(descriptor);
        untold.remove(descriptor);
    }

    synchronized void add(Set<Long> lost) {
        inodes.forEach((descriptor, inode) -> {
            if (lost.contains(inode)) {
                untold.add(descriptor);
            }
        });
        unreported.addAll(lost);
        while (unreported.size() > INODES_MAX) {
            unreported.remove(unreported.iterator().next());
        }
    }

    /** Whether an fsync must fail. */
    synchronized boolean report(Descriptor descriptor) {
        unreported.remove(inodes.get(descriptor));
        return untold.remove(descriptor);
    }
}
