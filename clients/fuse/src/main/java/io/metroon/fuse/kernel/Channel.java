package io.metroon.fuse.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The connection to the kernel, which carries whole messages. Thread-safe. */
interface Channel {
    /** Memory for one message at a time, in the byte order of the machine. For one thread. */
    interface Slot extends AutoCloseable {
        ByteBuffer bytes();

        /** Waits for a request, and leaves it between position 0 and the limit. False if the file system is unmounted. See also {@link #stopReceiving}. */
        boolean receive() throws IOException;

        /** Sends the bytes before the position. False if the kernel no longer has the request or entry that they name. */
        boolean send() throws IOException;

        @Override
        void close();
    }

    Slot slot(int bytes);

    /** Makes the kernel walk paths that lead into this file system. Each ends with a NUL. */
    default void walk(List<byte[]> paths) {}

    /** Makes each receive throw {@link java.io.InterruptedIOException}, also those that wait. Requests stay in the kernel. */
    default void stopReceiving() throws IOException {}

    default void startReceiving() throws IOException {}

    /**
     * Closes it although slots are in use, and so ends the connection unless another process holds that too.
     *
     * <p>A notification keeps the connection open while it waits for a program's lock, and the program holds that until its request is answered.
     * So while one is under way, this refuses the {@code unanswered} requests and all that are not read yet.
     *
     * @param canResend whether the kernel can send again all requests without a reply, also one that an {@link Error} has made its thread lose
     * @throws IOException if a notification still waits after ten seconds. The channel is closed then too
     */
    default void abort(BooleanSupplier isNotifying, Supplier<List<Long>> unanswered, boolean canResend)
            throws IOException {}

    /** Nothing is received from now on, and new slots send nothing. */
    default void close() {}
}
