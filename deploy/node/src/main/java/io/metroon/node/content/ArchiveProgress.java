package io.metroon.node.content;

/**
 * How far the archive has come. The revisions are 0 until the leader knows.
 *
 * @param oldestRevision the oldest that it offers
 * @param copiedRevision up to this one it has the log, with the chunks that it copies
 */
public record ArchiveProgress(long oldestRevision, long copiedRevision, long lagMillis) {
    /** Of an archive that this node doesn't write. It may need any chunk, and may be any time behind. */
    static final ArchiveProgress UNKNOWN = new ArchiveProgress(0, 0, Long.MAX_VALUE);
}
