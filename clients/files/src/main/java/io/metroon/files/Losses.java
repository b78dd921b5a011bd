package io.metroon.files;

import io.metroon.client.MetroonException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The files that have lost writes which no flush has reported. A loss outlives the file's opens: a database syncs what others have closed. */
final class Losses {
    private static final int FILES_MAX = 4_096;

    private final Map<Long, MetroonException> byInode = new LinkedHashMap<>();

    void add(long inode, MetroonException failure) {
        byInode.put(inode, failure);
        if (byInode.size() > FILES_MAX) {
            byInode.remove(byInode.keySet().iterator().next());
        }
    }

    @Nullable MetroonException of(long inode) {
        return byInode.get(inode);
    }

    void forget(long inode) {
        byInode.remove(inode);
    }

    Set<Long> inodes() {
        return byInode.keySet();
    }
}
