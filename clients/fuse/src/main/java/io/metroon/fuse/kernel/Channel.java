package io.metroon.fuse.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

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

    /** Nothing is sent from now on. */
    default void close() {}
}
