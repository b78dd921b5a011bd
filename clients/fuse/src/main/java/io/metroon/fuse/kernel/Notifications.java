package io.metroon.fuse.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The messages that the kernel gets without having asked. Each has its own memory, since another may block. Those that may block pass {@code gate}. */
record Notifications(Channel channel, Handshake agreed, Executor gate) implements KernelCache {
    private static final int INVAL_INODE = 2;
    private static final int INVAL_ENTRY = 3;
    private static final int STORE = 4;
    static final int RESEND = 7;
    private static final int PRUNE = 9;
    private static final int EXPIRE_ONLY = 1;

    @Override
    public int pageBytes() {
        return Syscalls.getpagesize();
    }

    @Override
    public void dropAttributes(long node) {
        write(INVAL_INODE, 24, out -> out.putLong(node).putLong(-1).putLong(0));
    }

    @Override
    public void dropPages(long node) {
        dropPagesFrom(node, 0);
    }

    @Override
    public void dropPagesFrom(long node, long offset) {
        send(INVAL_INODE, 24, out -> out.putLong(node).putLong(offset).putLong(0));
    }

    @Override
    public void grow(long node, long size, byte last) {
        send(
                STORE,
                25,
                out -> out.putLong(node).putLong(size - 1).putInt(1).putInt(0).put(last));
        // The byte may have been overwritten since it was read.
        dropPagesFrom(node, size - 1);
    }

    @Override
    public void dropName(long directory, byte[] name, boolean gone) {
        int flags = gone || !canExpireNames() ? 0 : EXPIRE_ONLY;
        send(
                INVAL_ENTRY,
                17 + name.length,
                out -> out.putLong(directory)
                        .putInt(name.length)
                        .putInt(flags)
                        .put(name)
                        .put((byte) 0));
    }

    @Override
    public boolean canExpireNames() {
        return agreed.canExpire();
    }

    @Override
    public boolean canPrune() {
        return agreed.canPrune();
    }

    @Override
    public void prune(List<Long> nodes) {
        send(PRUNE, 16 + Long.BYTES * nodes.size(), out -> {
            out.putInt(nodes.size()).putInt(0).putLong(0);
            nodes.forEach(out::putLong);
        });
    }

    void resend() {
        write(RESEND, 0, out -> {});
    }

    private void send(int code, int bytes, Consumer<ByteBuffer> body) {
        gate.execute(() -> write(code, bytes, body));
    }

    private void write(int code, int bytes, Consumer<ByteBuffer> body) {
        try (Channel.Slot slot = channel.slot(Replies.HEADER_BYTES + bytes)) {
            body.accept(Replies.begin(slot.bytes()));
            Replies.end(slot.bytes(), 0, code);
            slot.send();
        } catch (IOException refused) {
            throw new UncheckedIOException(refused);
        }
    }
}
