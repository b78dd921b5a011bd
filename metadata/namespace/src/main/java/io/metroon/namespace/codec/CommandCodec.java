package io.metroon.namespace.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.machine.Namespace;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.RefusedException;
import io.metroon.namespace.wire.BatchMessage;
import io.metroon.namespace.wire.CommandEnvelope;
import io.metroon.namespace.wire.GuardedMessage;
import io.metroon.namespace.wire.ItemMessage;
import io.metroon.namespace.wire.KeyMessage;
import io.metroon.namespace.wire.RaiseLevelMessage;
import io.metroon.namespace.wire.TransactionMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes commands as log entries ({@code command.proto}). */
public final class CommandCodec {
    /** The format that this release writes and reads. */
    static final int FORMAT = 1;

    private CommandCodec() {}

    private static final Parser<CommandEnvelope> KNOWN_FIELDS =
            DiscardUnknownFieldsParser.wrap(CommandEnvelope.parser());
    private static final Parser<ItemMessage> KNOWN_ITEM_FIELDS = DiscardUnknownFieldsParser.wrap(ItemMessage.parser());

    /**
     * A decoded log entry.
     *
     * @param key idempotency key; absent for none
     * @param clockMillis the least time of the log clock from here on; 0 if the entry has none
     */
    public record Request(Command command, @Nullable IdempotencyKey key, long clockMillis) {}

    /** Encodes a command without a log time. */
    public static byte[] encode(Command command, @Nullable IdempotencyKey key) {
        return encode(command, key, 0);
    }

    /** Encodes a command for a cluster whose members all have this release. */
    public static byte[] encode(Command command, @Nullable IdempotencyKey key, long clockMillis) {
        return encode(command, key, clockMillis, FeatureLevel.NEWEST);
    }

    /**
     * Encodes a command for {@link Namespace#apply}. Thread-safe.
     *
     * @param clockMillis the log clock's time, from {@link Namespace#nowMillis}; 0 for none
     * @param level the {@link FeatureLevel} in force. Fields of higher levels are left out, because members with an older
     *     release would refuse the command
     * @throws IllegalArgumentException for a command of a {@linkplain Command#featureLevel higher level}
     */
    public static byte[] encode(Command command, @Nullable IdempotencyKey key, long clockMillis, int level) {
        if (command.featureLevel() > level) {
            // Without the field of the caller, for example, the command would have the rights of the system.
            throw new IllegalArgumentException("the command needs feature level " + command.featureLevel());
        }
        CommandEnvelope.Builder envelope =
                CommandEnvelope.newBuilder().setFormat(FORMAT).setClockMillis(clockMillis);
        if (key != null) {
            envelope.setKey(key(key, level));
        }
        return command.dispatch(new EnvelopeBuilder(envelope, level)).build().toByteArray();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws RefusedException {@link ErrorCode#EINVAL} for anything else, such as a command or a field of a newer
     *     release: ignoring the field would execute another command
     */
    public static Request decode(byte[] bytes) {
        try {
            CommandEnvelope envelope = parse(KNOWN_FIELDS, UnsafeByteOperations.unsafeWrap(bytes));
            if (envelope.getFormat() == FORMAT) {
                IdempotencyKey key = envelope.hasKey() ? key(envelope.getKey()) : null;
                return new Request(command(envelope), key, envelope.getClockMillis());
            }
        } catch (IllegalArgumentException e) {
            throw unknown();
        }
        throw unknown();
    }

    /** Parses an entry, or an operation of a batch or transaction. Its fields refer to the bytes until a command copies them. */
    private static <M extends Message> M parse(Parser<M> parser, ByteString bytes) {
        try {
            CodedInputStream in = bytes.newCodedInput();
            in.enableAliasing(true);
            M message = parser.parseFrom(in);
            in.checkLastTagWas(0);
            // The parser drops unknown fields, which makes the message shorter.
            if (message.getSerializedSize() != bytes.size()) {
                throw unknown();
            }
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw unknown();
        }
    }

    private static RefusedException unknown() {
        return new RefusedException(ErrorCode.EINVAL, "this release doesn't know the command, or one of its fields");
    }

    private static Command batch(BatchMessage message) {
        List<Command.Keyed> items = new ArrayList<>(message.getItemsCount());
        for (int i = 0; i < message.getItemsCount(); i++) {
            items.add(item(parse(KNOWN_ITEM_FIELDS, message.getItems(i))));
        }
        return new Command.Batch(items);
    }

    private static Command command(CommandEnvelope envelope) {
        Command command = commandOf(envelope);
        return envelope.hasCaller() ? new Command.As(OperationMessages.caller(envelope.getCaller()), command) : command;
    }

    private static Command commandOf(CommandEnvelope envelope) {
        return switch (envelope.getCommandCase()) {
            case CREATE -> OperationMessages.create(envelope.getCreate());
            case PUT_CONTENT -> OperationMessages.putContent(envelope.getPutContent());
            case SET_ATTRIBUTES -> OperationMessages.setAttributes(envelope.getSetAttributes());
            case DELETE -> OperationMessages.delete(envelope.getDelete());
            case RENAME -> OperationMessages.rename(envelope.getRename());
            case BATCH -> batch(envelope.getBatch());
            case LOCK -> LockMessages.lock(envelope.getLock());
            case REFRESH_LOCK -> LockMessages.refreshLock(envelope.getRefreshLock());
            case UNLOCK -> LockMessages.unlock(envelope.getUnlock());
            case COPY -> OperationMessages.copy(envelope.getCopy());
            case GUARDED ->
                new Command.Guarded(
                        LockMessages.guard(envelope.getGuarded().getGuard()),
                        command(envelope.getGuarded().getCommand()));
            case RECLAIM -> OperationMessages.reclaim(envelope.getReclaim());
            case STAGE_CHUNKS -> OperationMessages.stageChunks(envelope.getStageChunks());
            case PUT_CHUNKS -> OperationMessages.putChunks(envelope.getPutChunks());
            case TRANSACTION ->
                new Command.Transaction(envelope.getTransaction().getCommandsList().stream()
                        .map(bytes -> command(parse(KNOWN_FIELDS, bytes)))
                        .toList());
            case ACCOUNT -> new Command.Account(AccountMessages.change(envelope.getAccount()));
            case SNAPSHOT -> new Command.Snapshot(SnapshotMessages.change(envelope.getSnapshot()));
            case OBJECTS -> ObjectMessages.command(envelope.getObjects());
            case VERSIONS -> new Command.OnVersions(VersionMessages.change(envelope.getVersions()));
            case TRASH -> new Command.Trash(TrashMessages.change(envelope.getTrash()));
            case LINK -> OperationMessages.link(envelope.getLink());
            case WRITE -> OperationMessages.write(envelope.getWrite());
            case LEASE -> new Command.Lease(LeaseMessages.change(envelope.getLease()));
            case SET_QUOTA -> AccountMessages.setQuota(envelope.getSetQuota());
            case CONTENT -> new Command.Content(ContentMessages.change(envelope.getContent()));
            case RAISE_LEVEL -> new Command.RaiseLevel(envelope.getRaiseLevel().getLevel());
            case COMMAND_NOT_SET -> throw new IllegalArgumentException("unknown kind of command");
        };
    }

    private static Command.Keyed item(ItemMessage item) {
        return new Command.Keyed(operation(item), item.hasKey() ? key(item.getKey()) : null);
    }

    private static ItemMessage item(Command.Keyed item, int level) {
        ItemMessage.Builder message = ItemMessage.newBuilder();
        if (item.key() != null) {
            message.setKey(key(item.key(), level));
        }
        Operation operation = item.operation();
        switch (operation) {
            case Command.Create create -> message.setCreate(OperationMessages.create(create));
            case Command.PutContent putContent -> message.setPutContent(OperationMessages.putContent(putContent));
            case Command.SetAttributes setAttributes ->
                message.setSetAttributes(OperationMessages.setAttributes(setAttributes));
            case Command.Delete delete -> message.setDelete(OperationMessages.delete(delete));
            case Command.Rename rename -> message.setRename(OperationMessages.rename(rename));
            case Command.Copy copy -> message.setCopy(OperationMessages.copy(copy));
            case Command.Link link -> message.setLink(OperationMessages.link(link));
            case Command.Write write -> message.setWrite(OperationMessages.write(write));
            case Command.Lease lease -> message.setLease(LeaseMessages.change(lease.change()));
            case Command.OnObjects objects -> message.setObjects(ObjectMessages.command(objects));
            case Query.GetRange range -> message.setGetRange(OperationMessages.getRange(range));
            case Query.GetConflict conflict ->
                message.setGetConflict(LeaseMessages.lock(conflict.handle(), conflict.lock()));
            case Query.GetLease lease -> message.setGetLease(lease.id());
            case Query.GetWriter writer -> message.setGetWriter(OperationMessages.path(writer.path()));
            case Query.GetStat getStat -> message.setGetStat(OperationMessages.getStat(getStat));
            case Query.GetPage getPage -> message.setGetPage(OperationMessages.getPage(getPage));
            case Query.GetContent getContent -> message.setGetContent(OperationMessages.getContent(getContent));
        }
        return message.build();
    }

    private static Operation operation(ItemMessage item) {
        return switch (item.getOperationCase()) {
            case CREATE -> OperationMessages.create(item.getCreate());
            case PUT_CONTENT -> OperationMessages.putContent(item.getPutContent());
            case SET_ATTRIBUTES -> OperationMessages.setAttributes(item.getSetAttributes());
            case DELETE -> OperationMessages.delete(item.getDelete());
            case RENAME -> OperationMessages.rename(item.getRename());
            case COPY -> OperationMessages.copy(item.getCopy());
            case LINK -> OperationMessages.link(item.getLink());
            case WRITE -> OperationMessages.write(item.getWrite());
            case LEASE -> new Command.Lease(LeaseMessages.change(item.getLease()));
            case OBJECTS -> ObjectMessages.command(item.getObjects());
            case GET_RANGE -> OperationMessages.getRange(item.getGetRange());
            case GET_CONFLICT -> LeaseMessages.getConflict(item.getGetConflict());
            case GET_LEASE -> new Query.GetLease(item.getGetLease());
            case GET_WRITER -> new Query.GetWriter(OperationMessages.path(item.getGetWriter()));
            case GET_STAT -> OperationMessages.getStat(item.getGetStat());
            case GET_PAGE -> OperationMessages.getPage(item.getGetPage());
            case GET_CONTENT -> OperationMessages.getContent(item.getGetContent());
            case OPERATION_NOT_SET -> throw new IllegalArgumentException("unknown kind of operation");
        };
    }

    private static KeyMessage key(IdempotencyKey key, int level) {
        return KeyMessage.newBuilder()
                .setUser(key.user())
                .setKey(key.key())
                .setFingerprint(ByteString.copyFrom(key.fingerprint()))
                .setClient(Feature.SESSIONS.isIn(level) ? key.client() : "")
                .build();
    }

    private static IdempotencyKey key(KeyMessage key) {
        return new IdempotencyKey(
                key.getUser(), key.getKey(), key.getFingerprint().toByteArray(), key.getClient());
    }

    /** Sets the envelope's field for the kind of command. */
    private record EnvelopeBuilder(CommandEnvelope.Builder envelope, int level)
            implements Command.Handler<CommandEnvelope.Builder> {
        @Override
        public CommandEnvelope.Builder handle(Command.Create create) {
            return envelope.setCreate(OperationMessages.create(create));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.PutContent putContent) {
            return envelope.setPutContent(OperationMessages.putContent(putContent));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.SetAttributes setAttributes) {
            return envelope.setSetAttributes(OperationMessages.setAttributes(setAttributes));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Delete delete) {
            return envelope.setDelete(OperationMessages.delete(delete));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Rename rename) {
            return envelope.setRename(OperationMessages.rename(rename));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Batch batch) {
            BatchMessage.Builder message = BatchMessage.newBuilder();
            batch.items().forEach(item -> message.addItems(item(item, level).toByteString()));
            return envelope.setBatch(message);
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Reclaim reclaim) {
            return envelope.setReclaim(OperationMessages.reclaim(reclaim));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.RaiseLevel raiseLevel) {
            return envelope.setRaiseLevel(RaiseLevelMessage.newBuilder().setLevel(raiseLevel.level()));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Account account) {
            return envelope.setAccount(AccountMessages.change(account.change()));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Snapshot snapshot) {
            return envelope.setSnapshot(SnapshotMessages.change(snapshot.change()));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.OnObjects command) {
            return envelope.setObjects(ObjectMessages.command(command));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.OnVersions command) {
            return envelope.setVersions(VersionMessages.change(command.change()));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Trash trash) {
            return envelope.setTrash(TrashMessages.change(trash.change()));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.As as) {
            envelope.setCaller(OperationMessages.caller(as.caller()));
            return as.command().dispatch(this);
        }

        @Override
        public CommandEnvelope.Builder handle(Command.StageChunks stageChunks) {
            return envelope.setStageChunks(OperationMessages.stageChunks(stageChunks));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.PutChunks putChunks) {
            return envelope.setPutChunks(OperationMessages.putChunks(putChunks));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Transaction transaction) {
            TransactionMessage.Builder message = TransactionMessage.newBuilder();
            for (Command command : transaction.commands()) {
                message.addCommands(command.dispatch(new EnvelopeBuilder(CommandEnvelope.newBuilder(), level))
                        .build()
                        .toByteString());
            }
            return envelope.setTransaction(message);
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Lock lock) {
            return envelope.setLock(LockMessages.lock(lock));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.RefreshLock refreshLock) {
            return envelope.setRefreshLock(LockMessages.refreshLock(refreshLock));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Unlock unlock) {
            return envelope.setUnlock(LockMessages.unlock(unlock));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Copy copy) {
            return envelope.setCopy(OperationMessages.copy(copy));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Link link) {
            return envelope.setLink(OperationMessages.link(link));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Content command) {
            return envelope.setContent(ContentMessages.change(command.change()));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.SetQuota setQuota) {
            return envelope.setSetQuota(AccountMessages.setQuota(setQuota));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Write write) {
            return envelope.setWrite(OperationMessages.write(write));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Lease lease) {
            return envelope.setLease(LeaseMessages.change(lease.change()));
        }

        @Override
        public CommandEnvelope.Builder handle(Command.Guarded guarded) {
            return envelope.setGuarded(GuardedMessage.newBuilder()
                    .setGuard(LockMessages.guard(guarded.guard()))
                    .setCommand(guarded.command().dispatch(new EnvelopeBuilder(CommandEnvelope.newBuilder(), level))));
        }
    }
}
