package io.metroon.namespace.codec;

import static io.metroon.namespace.machine.Tester.bytes;
import static io.metroon.namespace.machine.Tester.key;
import static io.metroon.namespace.machine.Tester.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.metroon.namespace.AccountChange;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Samples;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.machine.Tester;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.DataKey;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Keyring;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.RetentionSettings;
import io.metroon.namespace.model.TrashLimits;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.model.version.VersionChange;
import io.metroon.namespace.model.version.VersionLock;
import io.metroon.namespace.model.version.VersionSettings;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.wire.CommandEnvelope;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandCodecTest {
    private static final Condition CONDITION =
            new Condition(List.of(new Condition.Tag(5, 6, true), Condition.Tag.ANY), List.of());
    private static final Attributes ATTRIBUTES = new Attributes(
            0,
            "o",
            "g",
            -1L,
            1L,
            0L,
            Map.of("user.a", new Attributes.Setting(new byte[0]), "user.b", new Attributes.Setting(null)),
            new Attributes.Setting(null));

    private static final Caller CALLER = new Caller("ada", List.of("dev"), 022);

    static Stream<Command> commands() {
        Command.Create plain = Tester.file("/plain");
        Command.Create full = new Command.Create(
                path("/a/b"), EntryType.SYMLINK, bytes("t"), true, ATTRIBUTES, Command.IfExists.KEEP, CONDITION);
        Command.Rename rename = new Command.Rename(path("/a"), path("/b"), Command.RenameMode.EXCHANGE, 0L, 7L);
        Command.Delete delete = new Command.Delete(path("/"), true, true, CONDITION);
        Command.PutContent put = new Command.PutContent(path("/a"), new byte[0], ATTRIBUTES, CONDITION);
        Command.SetAttributes set = new Command.SetAttributes(path("/a"), true, true, ATTRIBUTES, CONDITION);
        List<Command.Keyed> items = Stream.<Operation>of(
                        plain,
                        full,
                        rename,
                        delete,
                        put,
                        set,
                        new Command.Copy(path("/a"), false, path("/b"), false),
                        new Command.Rename(path("/a"), path("/b"), Command.RenameMode.OVERWRITE, null, null),
                        new Query.GetStat(path("/a"), true, true),
                        new Query.GetPage(path("/a"), 7, "c", "*"),
                        new Query.GetPage(path("/a"), 7, null, null),
                        new Query.GetPage(path("/a"), 7, null, null, Name.of("b")),
                        new Query.GetContent(path("/a")))
                .map(operation -> new Command.Keyed(operation, key("k")))
                .toList();
        Command lock = new Command.Lock(path("/a"), "urn:uuid:1", true, true, bytes("<me/>"), 1_000);
        Guard guard = new Guard(
                List.of("urn:uuid:1", "urn:uuid:2"),
                List.of(
                        new Guard.Alternative(
                                path("/b"),
                                List.of(
                                        new Guard.Term(true, "DAV:no-lock", null),
                                        new Guard.Term(false, null, new Condition.Tag(5, 6, true)))),
                        new Guard.Alternative(path("/"), List.of())));
        Chunk chunk = new Chunk(new byte[Chunk.HASH_BYTES], 7, 1_700_000_000_000L);
        UploadId upload = new UploadId(5, 6);
        return Stream.of(
                plain,
                full,
                rename,
                delete,
                put,
                set,
                new Command.Batch(items),
                lock,
                new Command.RefreshLock(path("/a"), "urn:uuid:1", 2_000),
                new Command.Unlock(path("/a"), "urn:uuid:1"),
                new Command.Copy(path("/a"), true, path("/b"), true),
                new Command.Guarded(guard, lock),
                new Command.Guarded(guard, new Command.Batch(items)),
                new Command.Reclaim(9, 3, false),
                new Command.RaiseLevel(2),
                new Command.StageChunks(null, List.of(chunk)),
                new Command.Content(new ContentChange.Abandon(upload, List.of(chunk))),
                new Command.Content(new ContentChange.Collect(List.of(chunk))),
                new Command.Content(new ContentChange.Pack(
                        3,
                        4,
                        List.of(new ContentChange.Run(5, 6, null, 0), new ContentChange.Run(11, 2, chunk, 7)),
                        chunk)),
                new Command.Content(new ContentChange.Packed(List.of(3L), 4)),
                new Command.Content(new ContentChange.UseBucket("c", "s3://b", true)),
                new Command.Content(new ContentChange.EndMove("c")),
                new Command.Content(new ContentChange.UseArchive("c", "/a")),
                new Command.Content(new ContentChange.SetKeys(
                        "c", new Keyring(List.of(new DataKey(new byte[32])), List.of("age1"), true))),
                new Command.Content(new ContentChange.Declare("c", 2, new RetentionSettings(3, -1, "/a", 4, 5, true))),
                new Command.StageChunks(upload, List.of(chunk, chunk)),
                new Command.PutChunks(path("/a"), null, List.of(chunk), ATTRIBUTES, CONDITION),
                new Command.PutChunks(path("/a"), upload, List.of(), ATTRIBUTES, CONDITION),
                new Command.Transaction(List.of(
                        full, delete, new Command.PutChunks(path("/a"), upload, List.of(), ATTRIBUTES, CONDITION))),
                new Command.As(CALLER, new Command.Guarded(guard, delete)),
                new Command.As(new Caller("ada", List.of(), 0, 7), delete),
                new Command.Account(new AccountChange.PutUser("root", true, null, bytes("hash"))),
                new Command.As(
                        CALLER, new Command.Account(new AccountChange.PutUser("ada", false, List.of("a", "b"), null))),
                new Command.Account(new AccountChange.DeleteUser("ada")),
                new Command.Account(new AccountChange.CreateToken(new byte[32], path("/a"), true, 5, "label")),
                new Command.Account(new AccountChange.RevokeToken(7)),
                new Command.Snapshot(new SnapshotChange.Create(path("/a"), Name.of("s"), true)),
                new Command.Snapshot(new SnapshotChange.Alter(path("/a"), Name.of("s"), Name.of("t"), false)),
                new Command.Snapshot(new SnapshotChange.Alter(path("/a"), Name.of("s"), null, null)),
                new Command.Snapshot(new SnapshotChange.Schedule(path("/a"), Name.of("s"), 60_000, 3)),
                new Command.Trash(new TrashChange.Undelete(path("/a"), 7, path("/b"))),
                new Command.Trash(new TrashChange.Empty(TrashChange.NO_ID)),
                new Command.Trash(new TrashChange.SetLimits(new TrashLimits(1, 2))),
                new Command.Trash(new TrashChange.MakeRoom()),
                new Command.OnVersions(new VersionChange.Configure(path("/a"), VersionSettings.State.SUSPENDED)),
                new Command.OnVersions(
                        new VersionChange.Configure(path("/a"), null, 1L, 2L, VersionLock.Mode.GOVERNANCE, 0L)),
                new Command.OnVersions(new VersionChange.Restore(path("/a"), 1, VersionChange.NO_ID, new byte[2])),
                new Command.OnVersions(new VersionChange.Purge(path("/a"), 1, 2, true, new byte[3])),
                new Command.Snapshot(SnapshotChange.Restore.of(path("/a/.snapshot/s/b"), null, Name.of("t"))),
                new Command.Snapshot(SnapshotChange.Restore.of(path("/.snapshot/s"), path("/"), Name.of("t"))),
                new Command.Snapshot(new SnapshotChange.Rollback(path("/a"), Name.of("s"), Name.of("t"))),
                new Command.As(CALLER, new Command.Snapshot(new SnapshotChange.Delete(path("/a"), Name.of("s")))));
    }

    static Stream<Command> posixCommands() {
        Anchor.Handle handle = new Anchor.Handle(7, -1);
        FilePath open = path("/a").with(handle);
        FilePath anchored = path("/a/b").with(new Anchor.Inode(1, 1L << 52, 8));
        RangeLock lock = new RangeLock(-1, true, RangeLock.Type.SHARED, 3, Long.MAX_VALUE, 9);
        List<Operation> operations = List.of(
                new Command.Create(
                        path("/a"),
                        EntryType.BLOCK_DEVICE,
                        null,
                        false,
                        ATTRIBUTES,
                        Command.IfExists.KEEP,
                        CONDITION,
                        8L << 32 | 1),
                new Command.Delete(anchored, false, false, CONDITION),
                new Command.Rename(path("/a"), anchored, Command.RenameMode.REPLACE, null, null),
                new Command.Link(open, anchored),
                new Command.Write(
                        open, Command.Write.APPEND, new Command.Data.Bytes(new byte[0]), ATTRIBUTES, CONDITION),
                new Command.Write(open, 5, new Command.Data.Hole(0), ATTRIBUTES, CONDITION),
                new Command.Write(
                        open, 5, new Command.Data.Chunks(new UploadId(5, 6), List.of()), ATTRIBUTES, CONDITION),
                new Command.Lease(new LeaseChange.Acquire("")),
                new Command.Lease(new LeaseChange.Renew(7)),
                new Command.Lease(new LeaseChange.End(7)),
                new Command.Lease(
                        new LeaseChange.Open(handle, anchored, LeaseChange.Access.WRITE, Attributes.NONE, true, true)),
                new Command.Lease(new LeaseChange.Open(handle, open, LeaseChange.Access.READ, null, false, false)),
                new Command.Lease(new LeaseChange.Lock(handle, lock)),
                new Command.Lease(new LeaseChange.Close(handle)),
                new Query.GetStat(anchored, true, true),
                new Query.GetRange(open, 1, 2),
                new Command.Lease(
                        new LeaseChange.Open(handle, open, LeaseChange.Access.SOLE_WRITE, null, false, false)),
                new Command.Lease(new LeaseChange.Recover(anchored)),
                new Query.GetWriter(anchored),
                new Command.Lease(new LeaseChange.Delegate(anchored, "mount")),
                new Command.Lease(new LeaseChange.Stamp(7, 9, -1)),
                new Command.Lease(new LeaseChange.Recall(2, LeaseChange.Recall.ALL)),
                new Query.GetLease(7),
                new Query.GetConflict(handle, lock));
        Stream<Command> quotas = Stream.of(
                        new Quota.Directory(path("/a")), new Quota.Owner(false, "ada"), new Quota.Owner(true, "dev"))
                .map(subject -> new Command.SetQuota(subject, new Quota(0, Quota.UNLIMITED)));
        return Stream.concat(
                Stream.concat(
                        quotas,
                        operations.stream().filter(Command.class::isInstance).map(Command.class::cast)),
                operations.stream().map(operation -> new Command.Batch(List.of(new Command.Keyed(operation, null)))));
    }

    static Stream<Command> objectCommands() {
        return Samples.of(Command.OnObjects.class).stream()
                .flatMap(one -> Stream.of(one, new Command.Batch(List.of(new Command.Keyed(one, null)))));
    }

    /** A member with the second release would refuse it, and the others would execute it. */
    @ParameterizedTest
    @MethodSource("posixCommands")
    void aCommandOfLevel11_saysSo(Command command) {
        assertThat(command.featureLevel()).isEqualTo(11);
    }

    @Test
    void aWaitForALock_needsLevel12() {
        Command wait = new Command.Lease(new LeaseChange.Wait(
                new Anchor.Handle(7, 1), new RangeLock(-1, false, RangeLock.Type.SHARED, 2, 3, 4)));

        assertThat(wait.featureLevel()).isEqualTo(12);
        decodedCommand_equalsTheEncodedOne(wait);
    }

    @Test
    void aReadDelegation_needsLevel13() {
        Command delegate = Tester.readDelegation("/d");

        assertThat(delegate.featureLevel()).isEqualTo(13);
        decodedCommand_equalsTheEncodedOne(delegate);
    }

    @ParameterizedTest
    @MethodSource({"commands", "objectCommands", "posixCommands"})
    void decodedCommand_equalsTheEncodedOne(Command command) {
        byte[] bytes = CommandCodec.encode(command, key("k"));
        CommandCodec.Request request = CommandCodec.decode(bytes);

        assertThat(request.command()).usingRecursiveComparison().isEqualTo(command);
        assertThat(request.key()).isEqualTo(key("k"));
        assertThat(CommandCodec.encode(request.command(), request.key())).isEqualTo(bytes);
        assertThat(CommandCodec.decode(CommandCodec.encode(command, null)).key())
                .isNull();
    }

    @Test
    void everyKind_isAmongTheExamples() {
        Stream<Object> operations = Stream.concat(objectCommands(), Stream.concat(commands(), posixCommands()))
                .filter(Command.Batch.class::isInstance)
                .flatMap(batch -> ((Command.Batch) batch).items().stream().map(Command.Keyed::operation));

        assertThat(Stream.concat(objectCommands(), Stream.concat(commands(), posixCommands()))
                        .map(Object::getClass))
                .contains(Command.class.getPermittedSubclasses());
        assertThat(operations.map(Object::getClass)).contains(Operation.class.getPermittedSubclasses());
    }

    /** Logs and nodes of other releases hold these bytes. */
    @Test
    void encodedBytes_neverChange() throws NoSuchAlgorithmException {
        MessageDigest hash = MessageDigest.getInstance("SHA-256");
        commands()
                .filter(command -> !(command instanceof Command.As
                        || command instanceof Command.Account
                        || command instanceof Command.Trash
                        || command instanceof Command.OnVersions
                        || command instanceof Command.Content
                        || command instanceof Command.Snapshot))
                .forEach(command -> hash.update(CommandCodec.encode(command, key("k"), 1_700_000_000_000L)));

        assertThat(HexFormat.of().formatHex(hash.digest()))
                .isEqualTo("7733552dcf0b7455ea63f1e59df807a3a492ee9885952a49580a609806db2a97");
    }

    @Test
    void aCaller_isOneMoreField() {
        Command delete = new Command.Delete(path("/a"), false, false, Condition.NONE);
        String system = HexFormat.of().formatHex(CommandCodec.encode(delete, null));

        assertThat(HexFormat.of().formatHex(CommandCodec.encode(new Command.As(CALLER, delete), null)))
                .isEqualTo(system + "5a0c" + "0a03616461" + "1203646576" + "1812");
    }

    /** Entries of a newer release, and garbage. */
    static Stream<byte[]> unknown() {
        CommandEnvelope envelope = parsed(CommandCodec.encode(Tester.file("/f"), null));
        UnknownFieldSet later = UnknownFieldSet.newBuilder()
                .addField(900, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        CommandEnvelope withField = envelope.toBuilder()
                .setCreate(envelope.getCreate().toBuilder().setUnknownFields(later))
                .build();
        return Stream.of(
                withField.toByteArray(),
                CommandEnvelope.newBuilder()
                        .setFormat(1)
                        .setUnknownFields(later)
                        .build()
                        .toByteArray(),
                CommandEnvelope.newBuilder().setFormat(1).build().toByteArray(),
                envelope.toBuilder().setFormat(9).build().toByteArray(),
                envelope.toBuilder()
                        .setCreate(envelope.getCreate().toBuilder().setType(77))
                        .build()
                        .toByteArray(),
                bytes("nonsense"));
    }

    private static CommandEnvelope parsed(byte[] bytes) {
        try {
            return CommandEnvelope.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
    }

    @ParameterizedTest
    @MethodSource("unknown")
    void unknownEntry_isRefused_withoutChangingAnything(byte[] bytes) {
        Tester tester = new Tester();
        Digest before = tester.rowsDigest();
        Refusal refusal = (Refusal) tester.namespace.apply(7, 0, bytes).reply();

        assertThat(refusal.code()).isEqualTo(ErrorCode.EINVAL);
        assertThat(tester.rowsDigest()).isEqualTo(before);
        assertThat(tester.namespace.revision()).isEqualTo(7);
        tester.must(Tester.file("/f"));
    }

    @Test
    void entriesOutOfOrder_areAnError() {
        Tester tester = new Tester();
        tester.namespace.advance(5, 0);

        assertThatThrownBy(() -> tester.namespace.advance(5, 0)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> tester.namespace.apply(4, 0, CommandCodec.encode(Tester.file("/a"), null)))
                .isInstanceOf(IllegalStateException.class);
    }
}
