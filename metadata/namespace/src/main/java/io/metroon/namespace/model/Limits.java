package io.metroon.namespace.model;

/**
 * Limits of the namespace. They decide which commands are refused, so all replicas of a cluster must have the same.
 *
 * @param contentBytesMax largest inline content, bytes
 * @param xattrBytesMax names and values of an inode's extended attributes together, bytes; from level 14 on, a sixteenth more
 * @param layoutBytesMax largest layout, bytes
 * @param linksFollowedMax symlinks followed in one path lookup, as in Linux; ends link loops
 * @param batchItemsMax operations in a batch
 * @param idempotencyKeysMax stored keys and lanes; when the table is full, the oldest key makes room if it is older than ten
 *     minutes, else new keys are refused. One client gets three quarters at most. Large replies together get 2 KiB for each
 * @param idempotencyKeyLifeMillis how long a key and its reply are stored, in log time
 */
public record Limits(
        int contentBytesMax,
        int xattrBytesMax,
        int layoutBytesMax,
        int linksFollowedMax,
        int batchItemsMax,
        int idempotencyKeysMax,
        long idempotencyKeyLifeMillis) {
    /** The defaults of the HTTP contract. */
    public static final Limits DEFAULT = new Limits(64 << 10, 64 << 10, 64 << 10, 40, 1_000, 1_000_000, 86_400_000L);
}
