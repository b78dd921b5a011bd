package io.metroon.gateway.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.wire.AnchorMessage;
import io.metroon.gateway.wire.AttributesMessage;
import io.metroon.gateway.wire.BatchMessage;
import io.metroon.gateway.wire.CreateMessage;
import io.metroon.gateway.wire.DeleteMessage;
import io.metroon.gateway.wire.GetContentMessage;
import io.metroon.gateway.wire.GetPageMessage;
import io.metroon.gateway.wire.OperationMessage;
import io.metroon.gateway.wire.PatchMessage;
import io.metroon.gateway.wire.PunchMessage;
import io.metroon.gateway.wire.RenameMessage;
import io.metroon.gateway.wire.SpecialMessage;
import io.metroon.gateway.wire.TypeMessage;
import io.metroon.gateway.wire.WriteAtMessage;
import io.metroon.gateway.wire.WriteMessage;
import io.metroon.gateway.wire.XattrMessage;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Condition;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Attributes.Setting;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Parses a batch in protobuf, by the rules of {@link OperationJson}. */
final class OperationProtobuf {
    private static final int OPERATION_TAG =
            BatchMessage.OPERATIONS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int MODE_MAX = 07777;
    /** Twice what content, extended attributes, a layout and paths can have together. */
    private static final int OPERATION_BYTES_MAX = 512 << 10;

    private OperationProtobuf() {}

    /** Parses the operations of a client, with their idempotency keys. */
    static List<Command.Keyed> parse(byte[] body, int itemsMax, String client) {
        List<Command.Keyed> items = new ArrayList<>();
        HeapSize.Parsed parsed = new HeapSize.Parsed();
        CodedInputStream in = CodedInputStream.newInstance(body);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag != OPERATION_TAG) {
                    throw HttpErrors.invalid("the body must be a metroon.v1.BatchMessage; it has the unknown field "
                            + WireFormat.getTagFieldNumber(tag));
                }
                if (items.size() == itemsMax) {
                    throw HttpErrors.tooMany("operations", itemsMax);
                }
                Command.Keyed item = item(in.readByteArray(), items.size(), client);
                parsed.add(item.operation());
                items.add(item);
            }
        } catch (IOException e) {
            throw malformed("the body is not a valid metroon.v1.BatchMessage", e);
        }
        if (items.isEmpty()) {
            throw HttpErrors.invalid("a batch must have at least one operation");
        }
        return items;
    }

    private static RuntimeException malformed(String what, IOException cause) {
        return HttpErrors.invalid(what + ": " + cause.getMessage());
    }

    private static Command.Keyed item(byte[] bytes, int index, String client) {
        // Two bytes can be an extended attribute, which becomes several objects.
        if (bytes.length > OPERATION_BYTES_MAX) {
            throw HttpErrors.tooLarge(ErrorCode.E2BIG, OPERATION_BYTES_MAX);
        }
        OperationMessage message;
        try {
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            in.enableAliasing(true); // the operation copies what it keeps
            message = OperationMessage.parser().parseFrom(in);
            in.checkLastTagWas(0);
        } catch (InvalidProtocolBufferException e) {
            throw malformed("operation " + index + " is not a valid metroon.v1.OperationMessage", e);
        }
        requireKnown(message, index);
        Operation operation = operation(message, index);
        String key = message.getKey();
        return new Command.Keyed(operation, key.isEmpty() ? null : RequestHeaders.idempotencyKey(client, key, bytes));
    }

    /** Refuses fields that this version doesn't know: without them it would be another operation. */
    private static void requireKnown(Message message, int index) {
        if (!message.getUnknownFields().isEmpty()) {
            throw HttpErrors.invalid("operation " + index + " has the unknown field "
                    + message.getUnknownFields().asMap().keySet().iterator().next() + " in "
                    + message.getDescriptorForType().getFullName());
        }
    }

    private static Operation operation(OperationMessage message, int index) {
        Paths paths = new Paths(message, index);
        Operation operation = switch (message.getOperationCase()) {
            case CREATE -> create(message.getCreate(), paths, index);
            case WRITE -> write(message.getWrite(), paths, index);
            case WRITE_AT -> writeAt(message.getWriteAt(), paths, index);
            case PUNCH -> punch(known(message.getPunch(), index), paths);
            case PATCH -> patch(message.getPatch(), paths, index);
            case DELETE -> delete(message.getDelete(), paths, index);
            case RENAME -> rename(message.getRename(), paths, index);
            case LINK ->
                new Command.Link(
                        paths.first(known(message.getLink(), index).getFrom()),
                        paths.second(message.getLink().getTo()));
            case COPY ->
                new Command.Copy(
                        paths.first(known(message.getCopy(), index).getFrom()),
                        false,
                        paths.second(message.getCopy().getTo()),
                        false);
            case STAT ->
                new Query.GetStat(
                        paths.first(known(message.getStat(), index).getPath()),
                        !message.getStat().getNoFollow(),
                        false);
            case LIST -> list(message.getList(), paths, index);
            case READ -> read(known(message.getRead(), index), paths);
            case RANGES ->
                new Query.GetRange(
                        paths.first(known(message.getRanges(), index).getPath()),
                        count("offset", message.getRanges().getOffset()),
                        ContentRoutes.TO_THE_END);
            case OPEN ->
                LeaseProtobuf.open(
                        message.getOpen(), paths.first(message.getOpen().getPath()), index);
            case RECOVER ->
                new Command.Lease(new LeaseChange.Recover(
                        paths.first(known(message.getRecover(), index).getPath())));
            case WRITER ->
                new Query.GetWriter(
                        paths.first(known(message.getWriter(), index).getPath()));
            case DELEGATE ->
                new Command.Lease(new LeaseChange.Delegate(
                        paths.first(known(message.getDelegate(), index).getPath()),
                        message.getDelegate().getLabel(),
                        message.getDelegate().getWide(),
                        count("files", message.getDelegate().getFiles()),
                        message.getDelegate().getReadOnly()));
            case ACQUIRE, RENEW, END, CLOSE, LOCK, WAIT, CONFLICT, STAMP, LEASE ->
                LeaseProtobuf.withoutPath(message, index);
            case OPERATION_NOT_SET ->
                throw HttpErrors.invalid("operation " + index
                        + " must have one of create, write, patch, delete and the other operations");
        };
        paths.requireAnchorsUsed();
        return operation;
    }

    /** The message, unless it has unknown fields. */
    static <M extends Message> M known(M message, int index) {
        requireKnown(message, index);
        return message;
    }

    /** Gives the paths of one operation their anchors. */
    private static final class Paths {
        private final int index;
        private @Nullable Anchor first;
        private @Nullable Anchor second;

        Paths(OperationMessage message, int index) {
            this.index = index;
            first = message.hasAnchor() ? anchor(message.getAnchor(), index) : null;
            second = message.hasToAnchor() ? anchor(message.getToAnchor(), index) : null;
        }

        FilePath first(ByteString names) {
            FilePath path = PathDecoder.ofBytes(names.toByteArray()).with(first);
            first = null;
            return path;
        }

        FilePath second(ByteString names) {
            FilePath path = PathDecoder.ofBytes(names.toByteArray()).with(second);
            second = null;
            return path;
        }

        void requireAnchorsUsed() {
            if (first != null || second != null) {
                throw HttpErrors.invalid("operation " + index + " has an anchor for a path that it doesn't have");
            }
        }
    }

    private static Anchor anchor(AnchorMessage message, int index) {
        if (known(message, index).hasInode() == message.hasHandle()
                || (message.hasHandle()
                        && (message.getDepth() != 0 || message.getDelegation() != 0 || message.getRights() != 0))
                || (message.hasInode() && message.getSeen() != 0)) {
            throw HttpErrors.invalid("an anchor must have either an inode and its depth, or a handle");
        }
        if (message.hasHandle()) {
            Anchor.Handle handle = LeaseProtobuf.handle(message.getHandle(), index);
            return new Anchor.Handle(handle.lease(), handle.id(), count("seen", message.getSeen()));
        }
        return new Anchor.Inode(
                message.getDepth(),
                count("inode", message.getInode()),
                count("delegation", message.getDelegation()),
                count("rights", message.getRights()));
    }

    private static Command.Write writeAt(WriteAtMessage message, Paths paths, int index) {
        requireKnown(message, index);
        return new Command.Write(
                paths.first(message.getPath()),
                message.hasOffset() ? count("offset", message.getOffset()) : Command.Write.APPEND,
                new Command.Data.Bytes(message.getContent().toByteArray()),
                attributes(message.hasAttributes(), message.getAttributes(), index),
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        true));
    }

    private static Command.Write punch(PunchMessage message, Paths paths) {
        Command.Data hole = new Command.Data.Hole(count("length", message.getLength()));
        return new Command.Write(
                paths.first(message.getPath()),
                count("offset", message.getOffset()),
                hole,
                Attributes.NONE,
                Condition.NONE);
    }

    private static Operation read(GetContentMessage message, Paths paths) {
        return OperationJson.read(
                paths.first(message.getPath()),
                count("offset", message.getOffset()),
                message.hasLength() ? count("length", message.getLength()) : null);
    }

    private static Command.Create create(CreateMessage message, Paths paths, int index) {
        requireKnown(message, index);
        EntryType type =
                message.getSpecial() == SpecialMessage.NOT_SPECIAL ? type(message.getType()) : special(message);
        if (message.getDevice() < 0 || (message.getDevice() != 0 && !type.isDevice())) {
            throw HttpErrors.invalid("\"device\" is only for devices, and less than 2^63");
        }
        FileRoutes.requireAgreement(type, false, message.hasTarget());
        return new Command.Create(
                paths.first(message.getPath()),
                type,
                message.hasTarget() ? message.getTarget().toByteArray() : null,
                message.getParents(),
                attributes(message.hasAttributes(), message.getAttributes(), index),
                message.getExistsOk() ? IfExists.KEEP : IfExists.REFUSE,
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        false),
                message.getDevice());
    }

    private static EntryType special(CreateMessage message) {
        if (message.getSpecial() == SpecialMessage.UNRECOGNIZED || message.getType() != TypeMessage.FILE) {
            throw HttpErrors.invalid(
                    "\"special\" must be FIFO, SOCKET, BLOCK_DEVICE or CHARACTER_DEVICE, with the type FILE");
        }
        return EntryType.valueOf(message.getSpecial().name());
    }

    private static EntryType type(TypeMessage type) {
        return switch (type) {
            case FILE -> EntryType.FILE;
            case DIRECTORY -> EntryType.DIRECTORY;
            case SYMLINK -> EntryType.SYMLINK;
            case UNRECOGNIZED -> throw HttpErrors.invalid("\"type\" must be FILE, DIRECTORY or SYMLINK");
        };
    }

    private static Condition condition(@Nullable String ifMatch, @Nullable String ifNoneMatch, boolean content) {
        return Preconditions.of(ifMatch, ifNoneMatch, content);
    }

    private static Command.PutContent write(WriteMessage message, Paths paths, int index) {
        requireKnown(message, index);
        return new Command.PutContent(
                paths.first(message.getPath()),
                message.getContent().toByteArray(),
                attributes(message.hasAttributes(), message.getAttributes(), index),
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        true));
    }

    private static Command.SetAttributes patch(PatchMessage message, Paths paths, int index) {
        requireKnown(message, index);
        return new Command.SetAttributes(
                paths.first(message.getPath()),
                !message.getNoFollow(),
                false,
                attributes(message.hasAttributes(), message.getAttributes(), index),
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        false));
    }

    private static Command.Delete delete(DeleteMessage message, Paths paths, int index) {
        requireKnown(message, index);
        return new Command.Delete(
                paths.first(message.getPath()),
                message.getRecursive(),
                false,
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        false));
    }

    private static Command.Rename rename(RenameMessage message, Paths paths, int index) {
        requireKnown(message, index);
        return new Command.Rename(
                paths.first(message.getFrom()),
                paths.second(message.getTo()),
                mode(message.getMode()),
                message.hasFromVersion() ? count("from_version", message.getFromVersion()) : null,
                message.hasToVersion() ? count("to_version", message.getToVersion()) : null);
    }

    private static Command.RenameMode mode(RenameMessage.Mode mode) {
        return switch (mode) {
            case NOREPLACE -> Command.RenameMode.NOREPLACE;
            case REPLACE -> Command.RenameMode.REPLACE;
            case EXCHANGE -> Command.RenameMode.EXCHANGE;
            case UNRECOGNIZED -> throw HttpErrors.invalid("\"mode\" must be NOREPLACE, REPLACE or EXCHANGE");
        };
    }

    static long count(String field, long value) {
        if (value >>> 53 != 0) {
            throw HttpErrors.invalid("\"" + field + "\" must be an integer from 0 to 2^53 - 1");
        }
        return value;
    }

    private static Query.GetPage list(GetPageMessage message, Paths paths, int index) {
        requireKnown(message, index);
        return new Query.GetPage(
                paths.first(message.getPath()),
                OperationJson.limit(message.hasLimit() ? Integer.toUnsignedLong(message.getLimit()) : null),
                FileRoutes.cursor(message.hasCursor() ? message.getCursor() : null),
                message.hasGlob() ? message.getGlob() : null);
    }

    static Attributes attributes(boolean given, AttributesMessage message, int index) {
        if (!given) {
            return Attributes.NONE;
        }
        requireKnown(message, index);
        if (Integer.toUnsignedLong(message.getMode()) > MODE_MAX) {
            throw HttpErrors.invalid("\"mode\" must be 0 to 07777");
        }
        return new Attributes(
                message.hasMode() ? message.getMode() : null,
                message.hasOwner() ? message.getOwner() : null,
                message.hasGroup() ? message.getGroup() : null,
                message.hasAtime() ? message.getAtime() : null,
                message.hasMtime() ? message.getMtime() : null,
                message.hasSize() ? count("size", message.getSize()) : null,
                xattrs(message.getXattrsList(), index),
                layout(message));
    }

    private static Map<String, Setting> xattrs(List<XattrMessage> messages, int index) {
        if (messages.isEmpty()) {
            return Map.of();
        }
        Map<String, Setting> settings = new LinkedHashMap<>();
        for (XattrMessage message : messages) {
            requireKnown(message, index);
            AttributesJson.requireShown(message.getName());
            Setting setting =
                    new Setting(message.hasValue() ? message.getValue().toByteArray() : null);
            if (settings.put(message.getName(), setting) != null) {
                throw HttpErrors.invalid("extended attribute \"" + message.getName() + "\" is given more than once");
            }
        }
        return settings;
    }

    private static @Nullable Setting layout(AttributesMessage message) {
        if (message.hasLayout() && message.getRemoveLayout()) {
            throw HttpErrors.invalid("\"layout\" and \"remove_layout\" exclude each other");
        }
        return message.hasLayout()
                ? new Setting(message.getLayout().toByteArray())
                : message.getRemoveLayout() ? new Setting(null) : null;
    }
}
