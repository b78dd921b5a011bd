package io.metroon.replica.transport;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** The frames that wait to be sent to one peer, bounded in bytes. Thread-safe. */
final class FrameQueue {
    private static final byte[] NONE = {};

    private final ConcurrentLinkedQueue<byte[]> frames = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final long bytesMax;

    FrameQueue(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a frame; returns false if the queue is full. An empty queue accepts a frame of any size. */
    boolean offer(byte[] frame) {
        long after = bytes.addAndGet(frame.length);
        if (after > bytesMax && after > frame.length) {
            bytes.addAndGet(-frame.length);
            return false;
        }
        frames.add(frame);
        return true;
    }

    boolean isEmpty() {
        return frames.isEmpty();
    }

    /** The next frame; empty if there is none. */
    byte[] poll() {
        byte[] frame = frames.poll();
        if (frame == null) {
            return NONE;
        }
        bytes.addAndGet(-frame.length);
        return frame;
    }

    /** Drops all frames; returns how many. */
    long clear() {
        long count = 0;
        while (poll().length > 0) {
            count++;
        }
        return count;
    }
}
