package io.metroon.gateway.content;

import io.metroon.content.ChunkBytes;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.model.Chunk;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Consumer;

/**
 * The chunk that an upload is filling, and its reservation in the heap budget. A client has ten minutes to fill a
 * chunk, so that a slow one doesn't keep others waiting. Confined to one event loop.
 */
final class ChunkBuffer {
    private enum Room {
        NONE,
        REQUESTED,
        RESERVED,
        CLOSED
    }

    private static final long FILL_TIMEOUT_MILLIS = 600_000;

    private final HeapBudget budget;
    private final String client;
    private final Context context;
    private final int expected;
    private final ChunkBytes.Builder bytes = new ChunkBytes.Builder();
    private final Consumer<Throwable> onTimeout;
    private Room room = Room.NONE;
    private long timer = -1;

    /**
     * An empty buffer without a reservation.
     *
     * @param expected how many bytes are still to come, as far as that is known
     */
    ChunkBuffer(HeapBudget budget, String client, Context context, long expected, Consumer<Throwable> onTimeout) {
        this.expected = (int) Math.min(Math.max(0, expected), Chunk.BYTES_MAX);
        this.budget = budget;
        this.client = client;
        this.context = context;
        this.onTimeout = onTimeout;
    }

    /** Reserves memory for a whole chunk, at once if some is free. Fails if too many are waiting and the upload has not begun. */
    Future<Void> reserve(boolean hasBegun) {
        if (room == Room.RESERVED) {
            return Future.succeededFuture();
        }
        room = Room.REQUESTED;
        return budget.reserve(Chunk.BYTES_MAX, client, hasBegun, context).map(granted -> {
            reserved();
            return null;
        });
    }

    private void reserved() {
        if (room == Room.CLOSED) {
            budget.release(Chunk.BYTES_MAX, client);
            return;
        }
        room = Room.RESERVED;
        bytes.expect(expected, budget.reservedBytes());
        timer = context.owner()
                .setTimer(
                        FILL_TIMEOUT_MILLIS,
                        id -> onTimeout.accept(HttpErrors.bodyTooSlow(FILL_TIMEOUT_MILLIS / 1_000)));
    }

    boolean isReserved() {
        return room == Room.RESERVED;
    }

    boolean isRequested() {
        return room == Room.REQUESTED;
    }

    boolean isEmpty() {
        return length() == 0;
    }

    boolean isFull() {
        return length() == Chunk.BYTES_MAX;
    }

    int length() {
        return bytes.length();
    }

    /** How many bytes still fit. */
    int left() {
        return Chunk.BYTES_MAX - length();
    }

    /** Appends as much of a piece as fits, and returns how much that was. The piece must not change afterwards. */
    int append(Buffer piece) {
        int taken = Math.min(piece.length(), left());
        bytes.add(Buffers.view(piece).slice().limit(taken));
        return taken;
    }

    /** Takes out all bytes; the reservation stays, for the next chunk. */
    ChunkBytes take() {
        return bytes.take();
    }

    /** Takes out all bytes and stops the timeout; {@link #close} then releases the memory. */
    ChunkBytes takeLast() {
        context.owner().cancelTimer(timer);
        return take();
    }

    /** Drops the bytes and releases the memory, or does so as soon as it is granted. */
    void close() {
        take();
        context.owner().cancelTimer(timer);
        if (room == Room.RESERVED) {
            budget.release(Chunk.BYTES_MAX, client);
        }
        room = Room.CLOSED;
    }
}
