package io.metroon.namespace.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.metroon.namespace.Command;
import io.metroon.namespace.Command.Create;
import io.metroon.namespace.Command.IfExists;
import io.metroon.namespace.Command.RenameMode;
import io.metroon.namespace.Condition;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.SnapshotChange;
import io.metroon.namespace.TrashChange;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.codec.CommandCodec;
import io.metroon.namespace.delegation.DelegatedException;
import io.metroon.namespace.extent.DeadChunks;
import io.metroon.namespace.extent.References;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.store.Budget;
import io.metroon.namespace.store.Digest;
import io.metroon.namespace.store.NamespaceState;
import io.metroon.namespace.store.NamespaceStore;
import io.metroon.namespace.store.Table;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A namespace in memory that applies each command at the next revision. */
public final class Tester {
    public static final long STAMP = 1_700_000_000_000L;

    public final AtomicLong nanos = new AtomicLong();
    public final Namespace namespace;
    public long stampMillis = STAMP;

    /** How far the wall clock is ahead of the log clock. */
    public long skewMillis;

    private final RecordedLog log = new RecordedLog();
    private boolean prepares;
    private byte[] lastEntry = {};

    public Tester() {
        this(Limits.DEFAULT);
    }

    public Tester(Limits limits) {
        this(NamespaceStore.inMemory(), limits);
    }

    Tester(NamespaceStore store, Limits limits) {
        this(store, limits, FeatureLevel.NEWEST);
    }

    /** Uses an existing namespace. */
    public Tester(Namespace namespace) {
        this.namespace = namespace;
    }

    public Tester(NamespaceStore store, Limits limits, int level) {
        namespace = new Namespace(store, limits, nanos::get);
        apply(new Command.RaiseLevel(level), null);
    }

    public static FilePath path(String text) {
        return FilePath.parse(text);
    }

    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public static IdempotencyKey key(String key) {
        return key(key, "");
    }

    /** The same, in the share of a client. */
    public static IdempotencyKey key(String key, String client) {
        return new IdempotencyKey("", key, bytes("fingerprint"), client);
    }

    public RevisionedReply apply(Command command, @Nullable IdempotencyKey key) {
        byte[] entry = CommandCodec.encode(command, key, stampMillis);
        if (prepares) {
            prepare(entry);
        }
        RevisionedReply reply = namespace.apply(namespace.revision() + 1, stampMillis + skewMillis, entry);
        log.add(namespace, stampMillis + skewMillis, entry);
        return reply;
    }

    /** From now on, most entries follow one that was prepared: the same, the same at another time, or the one before. */
    public Tester preparing() {
        prepares = true;
        return this;
    }

    private void prepare(byte[] entry) {
        long revision = namespace.revision() + 1;
        long stamp = stampMillis + skewMillis;
        switch (Math.floorMod(Arrays.hashCode(entry), 4)) {
            case 0 -> namespace.prepare(revision, stamp, entry);
            case 1 -> namespace.prepare(revision, stamp + 1, entry);
            case 2 -> namespace.prepare(revision, stamp, lastEntry);
            default -> {}
        }
        lastEntry = entry;
    }

    public Reply run(Command command) {
        return apply(command, null).reply();
    }

    public Reply ask(Query query) {
        return namespace.query(query).reply();
    }

    /** The reply to a linearizable read; {@link Reply.Delegated} if it must wait. */
    public Reply askFresh(Query query) {
        try {
            return namespace.query(query, new ReadMode.Linearizable()).reply();
        } catch (DelegatedException waits) {
            return new Reply.Delegated(waits.recall());
        }
    }

    /** The chunks in use. */
    public List<Chunk> held() {
        return namespace.held(new Chunk(new byte[Chunk.HASH_BYTES], 1, 0), 1_000);
    }

    /** Whether a {@link Command.Reclaim} would free something now. */
    public boolean hasReclaimable() {
        return namespace.isRestoring()
                || namespace.hasDueSnapshot(stampMillis, stampMillis + skewMillis)
                || namespace.hasReclaimable(stampMillis, Command.Reclaim.RETENTION_MILLIS);
    }

    /** Reclaims until nothing is left to free. */
    public void reclaim() {
        while (hasReclaimable()) {
            assertThat(run(new Command.Reclaim(100))).isInstanceOf(Reply.Done.class);
        }
    }

    // Shorthands for commands

    public static Create create(String path, EntryType type, Attributes attributes) {
        byte[] target = type == EntryType.SYMLINK ? bytes("target") : null;
        return new Create(path(path), type, target, false, attributes, IfExists.REFUSE, Condition.NONE);
    }

    public static Create file(String path) {
        return create(path, EntryType.FILE, Attributes.NONE);
    }

    public static Create directory(String path) {
        return create(path, EntryType.DIRECTORY, Attributes.NONE);
    }

    public static Create link(String path, String target) {
        return new Create(
                path(path), EntryType.SYMLINK, bytes(target), false, Attributes.NONE, IfExists.REFUSE, Condition.NONE);
    }

    public static Command.PutContent content(String path, String content) {
        return new Command.PutContent(path(path), bytes(content), Attributes.NONE, Condition.NONE);
    }

    public static Command.Link hardLink(String from, String to) {
        return new Command.Link(path(from), path(to));
    }

    public static Command.Lease delegate(String directory) {
        return new Command.Lease(new LeaseChange.Delegate(path(directory), "mount"));
    }

    public static Command.Lease readDelegation(String directory) {
        return new Command.Lease(new LeaseChange.Delegate(path(directory), "mount", false, 0, true));
    }

    /** A change that the holder of a delegation has answered. */
    public static Command stamped(long lease, long inode, long timeNanos, Command change) {
        return new Command.Transaction(
                List.of(new Command.Lease(new LeaseChange.Stamp(lease, inode, timeNanos)), change));
    }

    public static Command quota(String directory, long entriesMax, long bytesMax) {
        return new Command.SetQuota(new Quota.Directory(path(directory)), new Quota(entriesMax, bytesMax));
    }

    public static Command.Write write(FilePath path, long offset, Command.Data data) {
        return new Command.Write(path, offset, data, Attributes.NONE, Condition.NONE);
    }

    public static Command.Write write(String path, long offset, String text) {
        return write(path(path), offset, new Command.Data.Bytes(bytes(text)));
    }

    public static Command.SetAttributes truncate(FilePath path, long size) {
        return new Command.SetAttributes(
                path, true, false, new Attributes(null, null, null, null, null, size, Map.of(), null), Condition.NONE);
    }

    /** A chunk whose bytes follow from its name: see {@link #bytesOf}. */
    public static Chunk chunk(long seed, int length, long deadlineMillis) {
        return new Chunk(
                Arrays.copyOf(new ByteWriter(16).int64(seed).int32(length).toBytes(), Chunk.HASH_BYTES),
                length,
                deadlineMillis);
    }

    public static byte[] bytesOf(Chunk chunk) {
        byte[] bytes = new byte[chunk.length()];
        new SplittableRandom(ByteWriter.int64At(chunk.hash(), 0)).nextBytes(bytes);
        return bytes;
    }

    public static Command setAttribute(String path, String name, String value) {
        Map<String, Attributes.Setting> xattrs = Map.of(name, new Attributes.Setting(bytes(value)));
        return change(path, new Attributes(null, null, null, null, null, null, xattrs, null));
    }

    public static Command.SetAttributes change(String path, Attributes attributes) {
        return new Command.SetAttributes(path(path), true, false, attributes, Condition.NONE);
    }

    public static Command.Delete delete(String path) {
        return new Command.Delete(path(path), false, false, Condition.NONE);
    }

    public static Command.Delete deleteAll(String path) {
        return new Command.Delete(path(path), true, false, Condition.NONE);
    }

    /** Deletes for good what the system has in its trash. */
    public static Command emptyTrash() {
        return new Command.Trash(new TrashChange.Empty(TrashChange.NO_ID));
    }

    public static Command undelete(String path, String to) {
        return new Command.Trash(new TrashChange.Undelete(path(path), TrashChange.NO_ID, path(to)));
    }

    public static Command take(String path, String name) {
        return new Command.Snapshot(new SnapshotChange.Create(path(path), Name.of(name), false));
    }

    public static Command by(String user, Command command) {
        return new Command.As(new Caller(user, List.of()), command);
    }

    public static Command chmod(String path, int mode) {
        return change(path, new Attributes(mode, null, null, null, null, null, Map.of(), null));
    }

    /** Writes a file of one chunk, whose length tells it from others. */
    public Command chunked(String path, int length) {
        byte[] hash = ByteBuffer.allocate(Chunk.HASH_BYTES)
                .putLong(length)
                .putLong(namespace.revision())
                .array();
        return new Command.PutChunks(
                path(path),
                null,
                List.of(new Chunk(hash, length, stampMillis + 1_000)),
                Attributes.NONE,
                Condition.NONE);
    }

    /** Lets time pass, and reclaims. */
    public void pass(long millis) {
        stampMillis += millis;
        reclaim();
    }

    public static Command.Rename rename(String from, String to, RenameMode mode) {
        return new Command.Rename(path(from), path(to), mode, null, null);
    }

    // Assertions

    /** Runs commands that must succeed. Returns the last stat. */
    public Stat must(Command... commands) {
        Stat stat = null;
        for (Command command : commands) {
            Reply reply = run(command);
            assertThat(reply).as("%s", command).isNotInstanceOf(Refusal.class);
            stat = reply instanceof Reply.Stated stated ? stated.stat() : stat;
        }
        return stat == null ? stat("/") : stat;
    }

    /** Runs a command that must be refused and change nothing. */
    public Refusal refused(Command command) {
        Digest before = rowsDigest();
        Reply reply = run(command);
        assertThat(reply).as("%s", command).isInstanceOf(Refusal.class);
        assertThat(rowsDigest()).isEqualTo(before);
        return (Refusal) reply;
    }

    public Digest rowsDigest() {
        return namespace.state().head().rows();
    }

    public long keys() {
        return namespace.state().head().counters().keys();
    }

    /** What the last command has read and written. */
    public Budget spent() {
        return namespace.spent();
    }

    /** Also recounts the references to contents and chunks. */
    public byte[] snapshot() throws IOException {
        References.recount(namespace.state().view());
        return snapshot(namespace.state());
    }

    public static byte[] snapshot(NamespaceState state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Namespace.writeSnapshot(state, out);
        return out.toByteArray();
    }

    public void load(byte[] snapshot) throws IOException {
        namespace.loadSnapshot(new ByteArrayInputStream(snapshot));
    }

    public Refusal refused(Query query) {
        Reply reply = ask(query);
        assertThat(reply).as("%s", query).isInstanceOf(Refusal.class);
        return (Refusal) reply;
    }

    public Stat stat(String path) {
        return ((Reply.Stated) ask(new Query.GetStat(path(path), true, false))).stat();
    }

    public Stat linkStat(String path) {
        return ((Reply.Stated) ask(new Query.GetStat(path(path), false, false))).stat();
    }

    public boolean exists(String path) {
        return ask(new Query.GetStat(path(path), false, false)) instanceof Reply.Stated;
    }

    public String read(String path) {
        Reply.Content content = (Reply.Content) ask(new Query.GetContent(path(path)));
        return new String(content.bytes(), StandardCharsets.UTF_8);
    }

    public byte[] range(String path) {
        return range(path(path));
    }

    /** The usage below a directory. */
    public Reply.Standings usage(String directory) {
        return (Reply.Standings) ask(new Query.GetDirectoryUsage(path(directory)));
    }

    /** A whole file, read in ranges. Its chunks must be in use. */
    public byte[] range(FilePath path) {
        Reply.Range range = (Reply.Range) ask(new Query.GetRange(path, 0, Long.MAX_VALUE));
        byte[] all = new byte[(int) range.stat().size()];
        long data = copy(range.extent(), all);
        while (range.extent().end() < all.length) {
            range = (Reply.Range) ask(new Query.GetRange(path, range.extent().end(), Long.MAX_VALUE));
            data += copy(range.extent(), all);
        }
        assertThat(range.stat().holeBytes()).isEqualTo(all.length - data);
        return all;
    }

    /** Copies pieces to their places in a file. Returns their length. */
    public long copy(Reply.Extent extent, byte[] file) {
        for (Piece piece : extent.pieces()) {
            if (piece instanceof Piece.Slice slice) {
                assertThat(namespace.holds(slice.chunk())).isTrue();
                System.arraycopy(
                        bytesOf(slice.chunk()), slice.chunkOffset(), file, (int) slice.start(), slice.length());
            } else {
                System.arraycopy(((Piece.Bytes) piece).bytes(), 0, file, (int) piece.start(), piece.length());
            }
        }
        return extent.pieces().stream().mapToLong(Piece::length).sum();
    }

    /** The bytes of the keys and values in a table. */
    public long bytesIn(Table table) {
        return namespace.state().view().scan(table, new byte[0], 0).stream()
                .mapToLong(row -> row.key().length + row.value().length)
                .sum();
    }

    public List<String> names(String path) {
        Reply.Listed listed = (Reply.Listed) ask(new Query.GetPage(path(path), 10_000, null, null));
        return listed.entries().stream().map(entry -> entry.name().toString()).toList();
    }

    /** Collects the oldest dead chunks, as a leader does, and returns them. */
    public List<Chunk> collect() {
        List<Chunk> dead = DeadChunks.waiting(namespace.state().view())
                .limit(ContentChange.ITEMS_MAX)
                .map(DeadChunks.Waiting::chunk)
                .toList();
        must(new Command.Content(new ContentChange.Collect(dead)));
        return dead;
    }
}
