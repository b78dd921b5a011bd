package io.metroon.namespace.model;

/**
 * A lock, as replies describe it.
 *
 * @param path of the locked entry when the lock was taken
 * @param inode of the locked entry
 * @param token the lock's name, by which its user names it in requests
 * @param exclusive whether it conflicts with every other lock
 * @param infinite whether it covers everything below the entry too
 * @param owner the owner as the client described it, bytes of XML or text
 * @param timeoutMillis the timeout last set
 * @param remainingMillis until it expires by the log clock, which moves only with log entries
 * @param fence the fencing token: the log slot at which it was taken. Later locks have greater ones, so a protected
 *     resource can refuse requests with a smaller token than it has seen
 */
public record LockState(
        FilePath path,
        long inode,
        String token,
        boolean exclusive,
        boolean infinite,
        byte[] owner,
        long timeoutMillis,
        long remainingMillis,
        long fence) {
    /** The longest owner, in bytes. */
    public static final int OWNER_BYTES_MAX = 8 << 10;
    /** The longest timeout: a week. */
    public static final long TIMEOUT_MILLIS_MAX = 7L * 24 * 3_600 * 1_000;
    /** The shortest timeout: a second. */
    public static final long TIMEOUT_MILLIS_MIN = 1_000;

    private static final int HEAP_BYTES = 150;

    /** Heap that it takes, approximately. */
    public int heapBytes() {
        return HEAP_BYTES + token.length() + owner.length + path.heapBytes();
    }

    /** The same lock without the text about its owner. */
    public LockState anonymous() {
        return new LockState(
                path, inode, token, exclusive, infinite, new byte[0], timeoutMillis, remainingMillis, fence);
    }
}
