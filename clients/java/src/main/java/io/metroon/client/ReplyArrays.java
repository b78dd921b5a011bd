package io.metroon.client;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * Lets the reply to a large read use the array of an earlier one. For libraries on top of the client that read ahead: their arrays live just long
 * enough to be promoted, and a small heap then needs a full collection several times a second.
 *
 * <p>The replies to a sequence of reads have the same length. An array is used only for a body that overwrites all of it. Spare arrays are weakly
 * reachable, so they take no memory that anything else needs. Thread-safe.
 */
public final class ReplyArrays {
    private static final int SPARE_MAX = 64;
    private static final Deque<WeakReference<byte[]>> SPARE = new ArrayDeque<>();

    private ReplyArrays() {}

    /**
     * Gives up the {@linkplain Bytes#buffer buffer} of a read. Call it at most once, and only when no thread will use the buffer again: any
     * client of this process may fill it next.
     */
    @SuppressWarnings("ByteBufferBackingArray") // the whole array is meant
    public static void recycle(ByteBuffer read) {
        // A shorter read may share its array with the others of a batch.
        if (read.capacity() > RequestBatcher.CONTENT_MAX) {
            synchronized (SPARE) {
                SPARE.addFirst(new WeakReference<>(read.array()));
                if (SPARE.size() > SPARE_MAX) {
                    SPARE.removeLast();
                }
            }
        }
    }

    /** An array with any content. */
    static byte[] take(int length) {
        if (length > RequestBatcher.CONTENT_MAX) {
            synchronized (SPARE) {
                for (Iterator<WeakReference<byte[]>> newest = SPARE.iterator(); newest.hasNext(); ) {
                    byte[] array = newest.next().get();
                    if (array != null && array.length == length) {
                        newest.remove();
                        return array;
                    }
                }
            }
        }
        return new byte[length];
    }
}
