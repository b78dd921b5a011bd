package io.metroon.gateway.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.PathDecoder;
import io.metroon.gateway.http.Preconditions;
import io.metroon.gateway.http.RequestHeaders;
import io.metroon.gateway.wire.AttributesMessage;
import io.metroon.gateway.wire.BatchMessage;
import io.metroon.gateway.wire.CreateMessage;
import io.metroon.gateway.wire.DeleteMessage;
import io.metroon.gateway.wire.GetPageMessage;
import io.metroon.gateway.wire.OperationMessage;
import io.metroon.gateway.wire.PatchMessage;
import io.metroon.gateway.wire.RenameMessage;
import io.metroon.gateway.wire.TypeMessage;
import io.metroon.gateway.wire.WriteMessage;
import io.metroon.gateway.wire.XattrMessage;
import io.metroon.namespace.Command;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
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
            message = OperationMessage.parseFrom(bytes);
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
        if (!message.getUnknownFields().asMap().isEmpty()) {
            throw HttpErrors.invalid("operation " + index + " has the unknown field "
                    + message.getUnknownFields().asMap().keySet().iterator().next() + " in "
                    + message.getDescriptorForType().getFullName());
        }
    }

    private static Operation operation(OperationMessage message, int index) {
        return switch (message.getOperationCase()) {
            case CREATE -> create(message.getCreate(), index);
            case WRITE -> write(message.getWrite(), index);
            case PATCH -> patch(message.getPatch(), index);
            case DELETE -> delete(message.getDelete(), index);
            case RENAME -> rename(message.getRename(), index);
            case STAT -> {
                requireKnown(message.getStat(), index);
                yield new Query.GetStat(
                        path(message.getStat().getPath()), !message.getStat().getNoFollow(), false);
            }
            case LIST -> list(message.getList(), index);
            case READ -> {
                requireKnown(message.getRead(), index);
                yield new Query.GetContent(path(message.getRead().getPath()));
            }
            default ->
                throw HttpErrors.invalid("operation " + index
                        + " must have one of create, write, patch, delete, rename, stat, list and read");
        };
    }

    private static FilePath path(ByteString bytes) {
        return PathDecoder.ofBytes(bytes.toByteArray());
    }

    private static Command.Create create(CreateMessage message, int index) {
        requireKnown(message, index);
        EntryType type = type(message.getType());
        FileRoutes.requireAgreement(type, false, message.hasTarget());
        return new Command.Create(
                path(message.getPath()),
                type,
                message.hasTarget() ? message.getTarget().toByteArray() : null,
                message.getParents(),
                attributes(message.hasAttributes(), message.getAttributes(), index),
                message.getExistsOk() ? IfExists.KEEP : IfExists.REFUSE,
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        false));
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

    private static Command.PutContent write(WriteMessage message, int index) {
        requireKnown(message, index);
        return new Command.PutContent(
                path(message.getPath()),
                message.getContent().toByteArray(),
                attributes(message.hasAttributes(), message.getAttributes(), index),
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        true));
    }

    private static Command.SetAttributes patch(PatchMessage message, int index) {
        requireKnown(message, index);
        return new Command.SetAttributes(
                path(message.getPath()),
                !message.getNoFollow(),
                false,
                attributes(message.hasAttributes(), message.getAttributes(), index),
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        false));
    }

    private static Command.Delete delete(DeleteMessage message, int index) {
        requireKnown(message, index);
        return new Command.Delete(
                path(message.getPath()),
                message.getRecursive(),
                false,
                condition(
                        message.hasIfMatch() ? message.getIfMatch() : null,
                        message.hasIfNoneMatch() ? message.getIfNoneMatch() : null,
                        false));
    }

    private static Command.Rename rename(RenameMessage message, int index) {
        requireKnown(message, index);
        return new Command.Rename(
                path(message.getFrom()),
                path(message.getTo()),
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

    private static long count(String field, long value) {
        if (value >>> 53 != 0) {
            throw HttpErrors.invalid("\"" + field + "\" must be an integer from 0 to 2^53 - 1");
        }
        return value;
    }

    private static Query.GetPage list(GetPageMessage message, int index) {
        requireKnown(message, index);
        return new Query.GetPage(
                path(message.getPath()),
                OperationJson.limit(message.hasLimit() ? Integer.toUnsignedLong(message.getLimit()) : null),
                FileRoutes.cursor(message.hasCursor() ? message.getCursor() : null),
                message.hasGlob() ? message.getGlob() : null);
    }

    private static Attributes attributes(boolean given, AttributesMessage message, int index) {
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
