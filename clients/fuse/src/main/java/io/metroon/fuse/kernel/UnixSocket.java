package io.metroon.fuse.kernel;

import com.sun.jna.Memory;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A Unix socket that carries {@link Connection}s, which those of the JDK can't: see SCM_RIGHTS in unix(7). Each wait has a time limit. */
public final class UnixSocket implements AutoCloseable {
    private static final short AF_UNIX = 1;
    private static final int SOCK_SEQPACKET = 5;
    private static final int CLOEXEC = 02000000;
    private static final int SOL_SOCKET = 1;
    private static final int SCM_RIGHTS = 1;
    private static final int SO_RCVTIMEO = Platform.isPPC() ? 18 : 20;
    private static final int SO_SNDTIMEO = SO_RCVTIMEO + 1;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int MSG_CMSG_CLOEXEC = 0x40000000;
    private static final int ECONNREFUSED = 111;
    private static final int ADDRESS_BYTES = 110;
    private static final int BACKLOG = 64;
    private static final long TIMEOUT_SECONDS = 30;

    // One piece of memory has the msghdr, its iovec, the cmsghdr with two descriptors, and the bytes.
    private static final int VECTOR_AT = 56;
    private static final int CONTROL_AT = 72;
    private static final int DESCRIPTORS_AT = 88;
    private static final int BYTES_AT = 96;
    private static final int BYTES_MAX = 8_192;

    private final int descriptor;

    /** The text is not empty. The receiver closes the connections. */
    public record Message(String text, List<Connection> connections) {}

    private UnixSocket(int descriptor, long seconds) throws IOException {
        this.descriptor = descriptor;
        for (int option : new int[] {SO_RCVTIMEO, SO_SNDTIMEO}) {
            Syscalls.call("setsockopt", descriptor, SOL_SOCKET, option, new long[] {seconds, 0}, 2 * Long.BYTES);
        }
    }

    /** Only its owner can connect. The file appears when it listens, so one that refuses a connection is left over. */
    public static UnixSocket listen(Path file) throws IOException {
        Path hidden = file.resolveSibling("." + file.getFileName());
        UnixSocket socket = open("bind", hidden, 1);
        Files.setPosixFilePermissions(hidden, PosixFilePermissions.fromString("rw-------"));
        Syscalls.call("listen", socket.descriptor, BACKLOG);
        Files.move(hidden, file);
        return socket;
    }

    /** Empty if nobody listens. */
    public static Optional<UnixSocket> connect(Path file) throws IOException {
        try {
            return Optional.of(open("connect", file, TIMEOUT_SECONDS));
        } catch (Syscalls.Failure failed) {
            if (failed.error == ECONNREFUSED || failed.error == Errno.ENOENT.number) {
                return Optional.empty();
            }
            throw failed;
        }
    }

    /** An address has room for only 107 bytes, so it names the directory by a descriptor. */
    private static UnixSocket open(String call, Path file, long seconds) throws IOException {
        UnixSocket socket =
                new UnixSocket(Syscalls.call("socket", (int) AF_UNIX, SOCK_SEQPACKET | CLOEXEC, 0), seconds);
        int directory = -1;
        try {
            directory = Syscalls.call("open", Syscalls.path(file.resolveSibling(".")), CLOEXEC);
            byte[] address = new byte[ADDRESS_BYTES];
            ByteBuffer.wrap(address)
                    .order(ByteOrder.nativeOrder())
                    .putShort(AF_UNIX)
                    .put(Syscalls.path(Path.of("/proc/self/fd/" + directory + "/" + file.getFileName())));
            Syscalls.call(call, socket.descriptor, address, address.length);
            return socket;
        } catch (IOException failed) {
            socket.close();
            throw failed;
        } finally {
            Syscalls.close(directory);
        }
    }

    /** Empty if nobody has come for a second. */
    public Optional<UnixSocket> accept() throws IOException {
        try {
            return Optional.of(new UnixSocket(Syscalls.call("accept4", descriptor, 0L, 0L, CLOEXEC), TIMEOUT_SECONDS));
        } catch (Syscalls.Failure failed) {
            if (failed.error == Errno.EAGAIN.number) {
                return Optional.empty();
            }
            throw failed;
        }
    }

    /** Sends a packet for each connection that is still open, and then one with the text. */
    public void send(Message message) throws IOException {
        for (Connection connection : message.connections) {
            try (Memory packet = packet(1)) {
                packet.setLong(CONTROL_AT, BYTES_AT - CONTROL_AT);
                packet.write(
                        CONTROL_AT + Long.BYTES,
                        new int[] {SOL_SOCKET, SCM_RIGHTS, connection.device, connection.memory},
                        0,
                        4);
                synchronized (connection) {
                    if (!connection.isClosed()) {
                        Syscalls.call("sendmsg", descriptor, packet, MSG_NOSIGNAL);
                    }
                }
            }
        }
        byte[] text = message.text.getBytes(StandardCharsets.UTF_8);
        Syscalls.call("send", descriptor, text, (long) text.length, MSG_NOSIGNAL);
    }

    public Message receive() throws IOException {
        List<Connection> connections = new ArrayList<>();
        while (true) {
            try (Memory packet = packet(BYTES_MAX)) {
                int length = Syscalls.call("recvmsg", descriptor, packet, MSG_CMSG_CLOEXEC);
                if (length == 0) {
                    throw new EOFException("the other process has ended");
                } else if (packet.getByte(BYTES_AT) != 0) {
                    return new Message(
                            new String(packet.getByteArray(BYTES_AT, length), StandardCharsets.UTF_8), connections);
                } else if (packet.getLong(CONTROL_AT) != BYTES_AT - CONTROL_AT) {
                    throw new IOException(
                            "a mount's descriptors did not arrive: this process may have too many files open");
                }
                connections.add(
                        new Connection(packet.getInt(DESCRIPTORS_AT), packet.getInt(DESCRIPTORS_AT + Integer.BYTES)));
            } catch (IOException failed) {
                connections.forEach(Connection::close);
                throw failed;
            }
        }
    }

    private static Memory packet(int bytes) {
        Memory packet = new Memory((long) BYTES_AT + bytes);
        packet.clear();
        long base = Pointer.nativeValue(packet);
        long[] words = {0, 0, base + VECTOR_AT, 1, base + CONTROL_AT, BYTES_AT - CONTROL_AT, 0, base + BYTES_AT, bytes};
        packet.write(0, words, 0, words.length);
        return packet;
    }

    @Override
    public void close() {
        Syscalls.close(descriptor);
    }
}
