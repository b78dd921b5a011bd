package io.metroon.fuse.delegation;

import io.metroon.client.Attributes;
import io.metroon.client.Handle;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonPath;
import io.metroon.client.Octets;
import io.metroon.client.Operation;
import io.metroon.client.Precondition;
import io.metroon.client.Stat;
import io.metroon.fuse.cache.Node;
import io.metroon.fuse.delegation.Journal.Step;
import io.metroon.fuse.plain.Owners;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** Adjacent bytes of one file in the {@link Journal}. While it is the newest change there, further writes join it. Guarded by the journal. */
final class ContentChange implements Supplier<List<Operation>> {
    /** One chunk. */
    static final int BYTES_MAX = 4 << 20;

    /** With its path, such a write fits an operation of a transaction. The node makes a chunk of it. */
    private static final int BATCHED_BYTES_MAX = 480 << 10;

    private static final int OWNER_WRITES = 0200;

    enum Kind {
        CREATES,
        REPLACES,
        WRITES
    }

    final Node node;
    final Kind kind;
    private final MetroonPath path;
    private final Delegation held;
    private final long offset;
    private final Owners owners;
    private byte[] bytes = {};
    private int length;
    private Stat after;

    ContentChange(Node node, Kind kind, MetroonPath path, Delegation held, long offset, Owners owners) {
        this.node = node;
        this.kind = kind;
        this.path = path;
        this.held = held;
        this.offset = offset;
        this.owners = owners;
        after = node.stat;
    }

    boolean takes(long start, int more) {
        return start == offset + length && length + more <= BYTES_MAX;
    }

    /** Leaves the buffer as it is. */
    void append(ByteBuffer from) {
        int needed = length + from.remaining();
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(needed, Math.min(BYTES_MAX, 2 * bytes.length)));
        }
        from.get(from.position(), bytes, length, from.remaining());
        length = needed;
    }

    /** The step that leaves the file with the attributes which it has now. A small file counts whole, since the nodes rewrite it. */
    Step step(LeaseOperation.Stamp stamp) {
        after = node.stat;
        return new Step(
                stamp, path, (int) Math.max(bytes.length, Math.min(after.size(), LocalFiles.CONTENT_BYTES_MAX)), this);
    }

    @Override
    public List<Operation> get() {
        if (length > LocalFiles.CONTENT_BYTES_MAX) {
            return held.batchesChunks && length <= BATCHED_BYTES_MAX ? asChunk() : throughHandle();
        }
        if (kind == Kind.CREATES) {
            return List.of(put(length, owners.asNew(after)));
        }
        Attributes kept = Attributes.NONE.mtime(after.mtime()).mode(after.mode());
        Operation write = kind == Kind.REPLACES
                ? put(length, kept)
                : new Operation.Write(path, offset, ByteBuffer.wrap(bytes, 0, length), kept, Precondition.NONE);
        return isWritable() ? List.of(write) : List.of(set(Attributes.NONE.mode(OWNER_WRITES)), write);
    }

    private List<Operation> asChunk() {
        List<Operation> all = new ArrayList<>();
        if (kind == Kind.CREATES) {
            all.add(put(0, owners.asNew(after)));
        }
        if (!isWritable()) {
            all.add(set(Attributes.NONE.mode(OWNER_WRITES)));
        }
        if (kind == Kind.REPLACES) {
            all.add(put(0, Attributes.NONE));
        }
        all.add(new Operation.Write(
                path,
                offset,
                ByteBuffer.wrap(bytes, 0, length),
                Attributes.NONE.mtime(after.mtime()).mode(after.mode()),
                Precondition.NONE));
        return all;
    }

    /** The bytes go as a chunk, outside of any transaction. A handle of the delegation keeps them from landing after that has ended. */
    private List<Operation> throughHandle() {
        Handle handle = new Handle(held.lease, 1);
        Operation open =
                new LeaseOperation.Open(handle, path, LeaseOperation.Access.WRITE, null, false, kind == Kind.REPLACES);
        List<Operation> all = new ArrayList<>();
        if (kind == Kind.CREATES) {
            all.add(put(0, owners.asNew(after)));
        }
        all.addAll(
                isWritable()
                        ? List.of(open)
                        : List.of(
                                set(Attributes.NONE.mode(OWNER_WRITES)),
                                open,
                                set(Attributes.NONE.mode(after.mode()))));
        all.add(new Operation.Write(path.through(handle), offset, ByteBuffer.wrap(bytes, 0, length)));
        all.add(new LeaseOperation.Close(handle));
        all.add(set(Attributes.NONE.mtime(after.mtime())));
        return all;
    }

    /** A file that is open for writing may have any mode. */
    private boolean isWritable() {
        return owners.allows(after, 2);
    }

    private Operation put(int count, Attributes attributes) {
        return new Operation.PutContent(
                path,
                Octets.of(Arrays.copyOf(bytes, count)),
                attributes,
                kind == Kind.CREATES ? Precondition.ABSENT : Precondition.EXISTS);
    }

    private Operation set(Attributes attributes) {
        return new Operation.SetAttributes(path, false, attributes, Precondition.NONE);
    }
}
