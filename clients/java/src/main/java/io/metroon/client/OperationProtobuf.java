package io.metroon.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.metroon.client.wire.AttributesMessage;
import io.metroon.client.wire.BatchMessage;
import io.metroon.client.wire.CreateMessage;
import io.metroon.client.wire.DeleteMessage;
import io.metroon.client.wire.GetStatMessage;
import io.metroon.client.wire.OperationMessage;
import io.metroon.client.wire.PatchMessage;
import io.metroon.client.wire.RenameMessage;
import io.metroon.client.wire.TypeMessage;
import io.metroon.client.wire.WriteMessage;
import io.metroon.client.wire.XattrMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Renders the operations of a batch as messages of {@code metroon.proto}. */
final class OperationProtobuf implements Operation.Handler<OperationMessage.Builder> {
    private static final OperationProtobuf RENDERER = new OperationProtobuf();

    private OperationProtobuf() {}

    /**
     * The body of {@code POST /v1/batch}.
     *
     * @throws ArithmeticException if a time is not between 1677 and 2262, which only JSON can express
     */
    static byte[] batch(List<Operation> operations) {
        BatchMessage.Builder batch = BatchMessage.newBuilder();
        operations.forEach(operation -> batch.addOperations(operation.dispatch(RENDERER)));
        return batch.build().toByteArray();
    }

    @Override
    public OperationMessage.Builder create(Operation.Create create) {
        CreateMessage.Builder message = CreateMessage.newBuilder()
                .setPath(bytes(create.path()))
                .setType(type(create.type()))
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

    /** Absent if there are none. */
    private static @Nullable AttributesMessage attributes(Attributes attributes) {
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
        attributes.xattrs().forEach((name, setting) -> {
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
            case FILE -> TypeMessage.FILE;
            case DIRECTORY -> TypeMessage.DIRECTORY;
            case SYMLINK -> TypeMessage.SYMLINK;
        };
    }

    private static RenameMessage.Mode mode(RenameMode mode) {
        return switch (mode) {
            case NOREPLACE -> RenameMessage.Mode.NOREPLACE;
            case REPLACE -> RenameMessage.Mode.REPLACE;
            case EXCHANGE -> RenameMessage.Mode.EXCHANGE;
        };
    }

    private static long nanos(Instant time) {
        return Duration.ofSeconds(time.getEpochSecond(), time.getNano()).toNanos();
    }

    private static ByteString bytes(MetroonPath path) {
        return UnsafeByteOperations.unsafeWrap(path.toBytes());
    }

    // Without a copy: octets never change.
    private static ByteString bytes(Octets octets) {
        return UnsafeByteOperations.unsafeWrap(octets.bytes());
    }
}
