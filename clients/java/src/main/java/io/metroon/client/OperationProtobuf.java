package io.metroon.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.metroon.client.wire.AnchorMessage;
import io.metroon.client.wire.AttributesMessage;
import io.metroon.client.wire.BatchMessage;
import io.metroon.client.wire.CreateMessage;
import io.metroon.client.wire.DeleteMessage;
import io.metroon.client.wire.GetContentMessage;
import io.metroon.client.wire.GetPageMessage;
import io.metroon.client.wire.GetRangesMessage;
import io.metroon.client.wire.GetStatMessage;
import io.metroon.client.wire.LinkMessage;
import io.metroon.client.wire.OperationMessage;
import io.metroon.client.wire.PatchMessage;
import io.metroon.client.wire.PunchMessage;
import io.metroon.client.wire.RenameMessage;
import io.metroon.client.wire.SpecialMessage;
import io.metroon.client.wire.TypeMessage;
import io.metroon.client.wire.WriteAtMessage;
import io.metroon.client.wire.WriteMessage;
import io.metroon.client.wire.XattrMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Renders the operations of a batch as messages of {@code metroon.proto}. */
final class OperationProtobuf implements Operation.Handler<OperationMessage.Builder> {
    private static final OperationProtobuf RENDERER = new OperationProtobuf();

    private OperationProtobuf() {}

    /**
     * The body of {@code POST /v1/batch} and {@code POST /v1/transactions}.
     *
     * @throws ArithmeticException if a time is not between 1677 and 2262, which only JSON can express
     */
    static byte[] batch(List<Operation> operations) {
        BatchMessage.Builder batch = BatchMessage.newBuilder();
        for (Operation operation : operations) {
            OperationMessage.Builder message = operation.dispatch(RENDERER);
            set(operation.path().anchor(), anchor -> message.setAnchor(anchor(anchor)));
            set(toAnchor(operation), anchor -> message.setToAnchor(anchor(anchor)));
            batch.addOperations(message);
        }
        return batch.build().toByteArray();
    }

    private static @Nullable Anchor toAnchor(Operation operation) {
        if (operation instanceof Operation.Link link) {
            return link.to().anchor();
        } else if (operation instanceof Operation.Copy copy) {
            return copy.to().anchor();
        }
        return operation instanceof Operation.Rename rename ? rename.to().anchor() : null;
    }

    /** Whether this client sends an operation only in protobuf: every node that knows the operation knows protobuf. */
    static boolean isRequiredFor(Operation operation) {
        if (operation.path().anchor() != null || toAnchor(operation) != null) {
            return true;
        }
        return operation instanceof Operation.Create create
                ? create.type().isSpecial() || create.device() != 0
                : !(operation instanceof Operation.PutContent
                        || operation instanceof Operation.SetAttributes
                        || operation instanceof Operation.Delete
                        || operation instanceof Operation.Rename
                        || operation instanceof Operation.GetStat);
    }

    private static AnchorMessage.Builder anchor(Anchor anchor) {
        if (anchor instanceof Anchor.Opened opened) {
            return AnchorMessage.newBuilder()
                    .setHandle(LeaseProtobuf.handle(opened.handle()))
                    .setSeen(opened.seen());
        }
        Anchor.Inode inode = (Anchor.Inode) anchor;
        return AnchorMessage.newBuilder()
                .setDepth(inode.depth())
                .setInode(inode.number())
                .setDelegation(inode.delegation())
                .setRights(inode.rights());
    }

    @Override
    public OperationMessage.Builder create(Operation.Create create) {
        CreateMessage.Builder message = CreateMessage.newBuilder()
                .setPath(bytes(create.path()))
                .setType(type(create.type()))
                .setSpecial(special(create.type()))
                .setDevice(create.device())
                .setParents(create.parents())
                .setExistsOk(create.existsOk());
        if (create.type() == EntryType.SYMLINK) {
            message.setTarget(bytes(create.target()));
        }
        set(attributes(create.attributes()), message::setAttributes);
        set(create.precondition().ifMatch(), message::setIfMatch);
        set(create.precondition().ifNoneMatch(), message::setIfNoneMatch);
        return OperationMessage.newBuilder().setCreate(message);
    }

    @Override
    public OperationMessage.Builder putContent(Operation.PutContent put) {
        WriteMessage.Builder message =
                WriteMessage.newBuilder().setPath(bytes(put.path())).setContent(bytes(put.content()));
        set(attributes(put.attributes()), message::setAttributes);
        set(put.precondition().ifMatch(), message::setIfMatch);
        set(put.precondition().ifNoneMatch(), message::setIfNoneMatch);
        return OperationMessage.newBuilder().setWrite(message);
    }

    @Override
    public OperationMessage.Builder setAttributes(Operation.SetAttributes patch) {
        PatchMessage.Builder message =
                PatchMessage.newBuilder().setPath(bytes(patch.path())).setNoFollow(!patch.follow());
        set(attributes(patch.attributes()), message::setAttributes);
        set(patch.precondition().ifMatch(), message::setIfMatch);
        set(patch.precondition().ifNoneMatch(), message::setIfNoneMatch);
        return OperationMessage.newBuilder().setPatch(message);
    }

    @Override
    public OperationMessage.Builder delete(Operation.Delete delete) {
        DeleteMessage.Builder message =
                DeleteMessage.newBuilder().setPath(bytes(delete.path())).setRecursive(delete.recursive());
        set(delete.precondition().ifMatch(), message::setIfMatch);
        set(delete.precondition().ifNoneMatch(), message::setIfNoneMatch);
        return OperationMessage.newBuilder().setDelete(message);
    }

    @Override
    public OperationMessage.Builder rename(Operation.Rename rename) {
        RenameMessage.Builder message = RenameMessage.newBuilder()
                .setFrom(bytes(rename.path()))
                .setTo(bytes(rename.to()))
                .setMode(mode(rename.mode()));
        if (rename.fromVersion() >= 0) {
            message.setFromVersion(rename.fromVersion());
        }
        if (rename.toVersion() >= 0) {
            message.setToVersion(rename.toVersion());
        }
        return OperationMessage.newBuilder().setRename(message);
    }

    @Override
    public OperationMessage.Builder getStat(Operation.GetStat get) {
        return OperationMessage.newBuilder()
                .setStat(GetStatMessage.newBuilder().setPath(bytes(get.path())).setNoFollow(!get.follow()));
    }

    @Override
    public OperationMessage.Builder link(Operation.Link link) {
        return OperationMessage.newBuilder()
                .setLink(LinkMessage.newBuilder().setFrom(bytes(link.path())).setTo(bytes(link.to())));
    }

    @Override
    public OperationMessage.Builder copy(Operation.Copy copy) {
        return OperationMessage.newBuilder()
                .setCopy(LinkMessage.newBuilder().setFrom(bytes(copy.path())).setTo(bytes(copy.to())));
    }

    @Override
    public OperationMessage.Builder write(Operation.Write write) {
        WriteAtMessage.Builder message = WriteAtMessage.newBuilder()
                .setPath(bytes(write.path()))
                .setContent(UnsafeByteOperations.unsafeWrap(write.content()));
        if (write.offset() != Operation.Write.APPEND) {
            message.setOffset(write.offset());
        }
        set(attributes(write.attributes()), message::setAttributes);
        set(write.precondition().ifMatch(), message::setIfMatch);
        set(write.precondition().ifNoneMatch(), message::setIfNoneMatch);
        return OperationMessage.newBuilder().setWriteAt(message);
    }

    @Override
    public OperationMessage.Builder punchHole(Operation.PunchHole punch) {
        return OperationMessage.newBuilder()
                .setPunch(PunchMessage.newBuilder()
                        .setPath(bytes(punch.path()))
                        .setOffset(punch.offset())
                        .setLength(punch.length()));
    }

    @Override
    public OperationMessage.Builder read(Operation.Read read) {
        return OperationMessage.newBuilder()
                .setRead(GetContentMessage.newBuilder()
                        .setPath(bytes(read.path()))
                        .setOffset(read.offset())
                        .setLength(read.length()));
    }

    @Override
    public OperationMessage.Builder getRanges(Operation.GetRanges get) {
        return OperationMessage.newBuilder()
                .setRanges(
                        GetRangesMessage.newBuilder().setPath(bytes(get.path())).setOffset(get.offset()));
    }

    @Override
    public OperationMessage.Builder getPage(Operation.GetPage get) {
        GetPageMessage.Builder message = GetPageMessage.newBuilder()
                .setPath(bytes(get.path()))
                .setLimit(get.listing().limit());
        set(get.listing().cursor(), message::setCursor);
        set(get.listing().glob(), message::setGlob);
        return OperationMessage.newBuilder().setList(message);
    }

    @Override
    public OperationMessage.Builder lease(LeaseOperation operation) {
        return LeaseProtobuf.render(operation);
    }

    /** Absent if there are none. */
    static @Nullable AttributesMessage attributes(Attributes attributes) {
        if (attributes.equals(Attributes.NONE)) {
            return null;
        }
        AttributesMessage.Builder message = AttributesMessage.newBuilder();
        set(attributes.mode(), message::setMode);
        set(attributes.owner(), message::setOwner);
        set(attributes.group(), message::setGroup);
        set(attributes.atime(), time -> message.setAtime(nanos(time)));
        set(attributes.mtime(), time -> message.setMtime(nanos(time)));
        set(attributes.size(), message::setSize);
        // Sorted: a repetition with the same idempotency key must have the same bytes.
        new TreeMap<>(attributes.xattrs()).forEach((name, setting) -> {
            XattrMessage.Builder xattr = XattrMessage.newBuilder().setName(name);
            set(setting.value(), value -> xattr.setValue(bytes(value)));
            message.addXattrs(xattr);
        });
        set(attributes.layout(), layout -> {
            message.setRemoveLayout(layout.value() == null);
            set(layout.value(), value -> message.setLayout(bytes(value)));
        });
        return message.build();
    }

    private static <T> void set(@Nullable T value, Consumer<T> field) {
        if (value != null) {
            field.accept(value);
        }
    }

    private static TypeMessage type(EntryType type) {
        return switch (type) {
            case FILE, FIFO, SOCKET, BLOCK_DEVICE, CHARACTER_DEVICE -> TypeMessage.FILE;
            case DIRECTORY -> TypeMessage.DIRECTORY;
            case SYMLINK -> TypeMessage.SYMLINK;
        };
    }

    private static SpecialMessage special(EntryType type) {
        return type.isSpecial() ? SpecialMessage.valueOf(type.name()) : SpecialMessage.NOT_SPECIAL;
    }

    private static RenameMessage.Mode mode(RenameMode mode) {
        return switch (mode) {
            case NOREPLACE -> RenameMessage.Mode.NOREPLACE;
            case REPLACE -> RenameMessage.Mode.REPLACE;
            case EXCHANGE -> RenameMessage.Mode.EXCHANGE;
        };
    }

    static long nanos(Instant time) {
        return time.equals(Attributes.NOW)
                ? Long.MIN_VALUE
                : Duration.ofSeconds(time.getEpochSecond(), time.getNano()).toNanos();
    }

    static ByteString bytes(MetroonPath path) {
        return UnsafeByteOperations.unsafeWrap(path.toBytes());
    }

    // Without a copy: octets never change.
    private static ByteString bytes(Octets octets) {
        return UnsafeByteOperations.unsafeWrap(octets.bytes());
    }
}
