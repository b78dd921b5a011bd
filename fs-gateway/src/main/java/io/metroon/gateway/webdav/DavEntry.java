package io.metroon.gateway.webdav;

import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.model.Stat;
import java.util.List;

/**
 * An entry with everything that its properties show.
 *
 * @param path as requested
 * @param stat its attributes; for a symlink those of its target
 * @param locks that cover the entry
 * @param quota of the directory that was asked for, or zeros if not requested
 */
record DavEntry(FilePath path, Stat stat, List<LockState> locks, Quota quota) {
    /**
     * Quota (RFC 4331).
     *
     * @param usedBytes by all files
     * @param availableBytes on this node's disk
     */
    record Quota(long usedBytes, long availableBytes) {
        static final Quota UNASKED = new Quota(0, 0);
    }

    boolean isCollection() {
        return stat.type() == EntryType.DIRECTORY;
    }

    String href() {
        return Hrefs.of(path, isCollection());
    }
}
