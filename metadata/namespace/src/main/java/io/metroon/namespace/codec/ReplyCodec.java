package io.metroon.namespace.codec;

import io.metroon.namespace.Feature;
import io.metroon.namespace.FeatureLevel;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.bytes.ByteReader;
import io.metroon.namespace.bytes.ByteWriter;
import io.metroon.namespace.bytes.UnknownFormatException;
import io.metroon.namespace.model.DirectorySnapshot;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.PackedXattrs;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.RetentionLock;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Stat.ContentState;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.model.Usage.QuotaLimit;
import io.metroon.namespace.model.version.VersionStep;
import io.metroon.namespace.store.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes replies for {@link Table#KEY}: one byte of format, one of kind, then the fields. Equal replies give equal
 * bytes.
 */
public final class ReplyCodec {
    private static final int FORMAT = 1;
    private static final long REPLY_BYTES = 160;
    /** What an extended attribute takes on the heap besides its name and value. */
    private static final long XATTR_BYTES = 100;

    private static final int REFUSAL = 1;
    private static final int STATED = 2;
    private static final int DONE = 3;
    private static final int LISTED = 4;
    private static final int CONTENT = 5;
    private static final int RESULTS = 6;
    private static final int REFUSAL_BY_CODE = 7;
    private static final int OVER_QUOTA = 8;
    private static final int LOCKED = 20;
    private static final int CHUNKED = 40;
    private static final int STAGED = 41;

    private static final int SNAPSHOTS = 46;
    private static final int LOCKED_SNAPSHOTS = 74;
    private static final int RESTORING = 53;
    private static final int RANGE = 54;
    private static final int LEASE = 55;
    private static final int CONFLICT = 56;
    private static final int DELEGATION = 57;
    private static final int STEPPED = 72;

    /** Added to the code of the type in a stat with a device number or holes. */
    private static final int EXTENDED = 0x80;

    /** Added to it in a stat that a symlink has led into a snapshot. */
    private static final int LINKED = 0x40;

    private ReplyCodec() {}

    /**
     * Encodes a reply for {@link #decode}.
     *
     * @param level the feature level in force. With {@link Feature#BRIEF_REFUSALS} a refusal is stored as code and path without its
     *     message, so that releases with other messages have the same state
     */
    public static byte[] encode(Reply reply, int level) {
        ByteWriter bytes = new ByteWriter(160).int8(FORMAT);
        write(bytes, reply, level);
        return bytes.toBytes();
    }

    public static Reply decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes, 0);
        UnknownFormatException.requireFormat("reply", in.int8(), FORMAT);
        return read(in);
    }

    /** The approximate size of a reply, in bytes. */
    public static long bytes(Reply reply) {
        return bytes(reply, FeatureLevel.NEWEST);
    }

    /** The size of a reply as a feature level counts it, where it decides about a refusal. */
    public static long bytes(Reply reply, int level) {
        if (reply instanceof Reply.Stated stated) {
            // The limit of a batch is documented in real bytes, so its results count packed attributes as such.
            Stat stat = stated.stat();
            return bytes(stat, level, stat.xattrs() instanceof PackedXattrs ? 2 * Integer.BYTES : XATTR_BYTES);
        }
        if (reply instanceof Reply.Content content) {
            return bytes(content.stat(), level) + content.bytes().length;
        }
        if (reply instanceof Reply.Chunked chunked && Feature.BUDGETS.isIn(level)) {
            return bytes(chunked.stat(), level);
        }
        if (reply instanceof Reply.Range range) {
            return bytes(range.stat(), level)
                    + range.extent().pieces().stream()
                            .mapToLong(piece -> REPLY_BYTES + (piece instanceof Piece.Bytes ? piece.length() : 0))
                            .sum();
        }
        if (reply instanceof Reply.Listed listed) {
            return listed.entries().stream()
                    .mapToLong(entry -> bytes(entry.stat(), level))
                    .sum();
        }
        return REPLY_BYTES;
    }

    /** The approximate size of a stat, in bytes. */
    public static long bytes(Stat stat) {
        return bytes(stat, FeatureLevel.NEWEST);
    }

    /** The size of a stat as a feature level counts it. */
    public static long bytes(Stat stat, int level) {
        return bytes(stat, level, XATTR_BYTES);
    }

    private static long bytes(Stat stat, int level, long xattrBytes) {
        byte[] layout = stat.layout();
        byte[] target = stat.target();
        long bytes = REPLY_BYTES + stat.path().bytes();
        bytes += (layout == null ? 0 : layout.length) + (target == null ? 0 : target.length);
        for (Map.Entry<String, byte[]> xattr : stat.xattrs().entrySet()) {
            bytes += xattr.getValue().length;
            bytes += Feature.BUDGETS.isIn(level) ? xattrBytes + xattr.getKey().length() : 0;
        }
        return bytes;
    }

    private static void write(ByteWriter bytes, Reply reply, int level) {
        switch (reply) {
            case Refusal refusal -> writeRefusal(bytes, refusal, level);
            case Reply.Stated stated -> writeStat(bytes.int8(STATED).bool(stated.created()), stated.stat());
            case Reply.Done _ -> bytes.int8(DONE);
            case Reply.Listed listed -> writeListed(bytes.int8(LISTED), listed);
            case Reply.Content content -> writeStat(bytes.int8(CONTENT).bytes(content.bytes()), content.stat());
            case Reply.Locked locked -> writeLocked(bytes.int8(LOCKED), locked);
            case Reply.Chunked chunked -> writeStat(bytes.int8(CHUNKED).int64(chunked.number()), chunked.stat());
            case Reply.Stepped stepped -> stepped.step().write(bytes.int8(STEPPED));
            case Reply.Staged staged ->
                bytes.int8(STAGED)
                        .int64(staged.upload().deadlineMillis())
                        .int64(staged.upload().number());
            case Reply.Range range -> {
                writeStat(bytes.int8(RANGE), range.stat());
                bytes.int32(range.extent().pieces().size());
                range.extent().pieces().forEach(piece -> piece.write(bytes));
                bytes.int64(range.extent().end());
            }
            case Reply.Leases leases -> {
                // Only commands and the operations of batches have stored replies, and theirs have one lease.
                Lease lease = leases.leases().get(0);
                Lease.Delegation held = lease.delegation();
                bytes.int8(held == null ? LEASE : DELEGATION)
                        .int64(lease.id())
                        .string(lease.user())
                        .string(lease.label())
                        .int64(lease.handles())
                        .int64(lease.remainingMillis());
                if (held != null) {
                    bytes.bool(held.recalled()).int64(held.nextInode()).int64(held.endInode());
                }
            }
            case Reply.Conflict conflict -> {
                bytes.int8(CONFLICT).bool(conflict.lock() != null);
                if (conflict.lock() != null) {
                    conflict.lock().write(bytes);
                }
            }
            case Reply.Snapshots snapshots -> writeSnapshots(bytes, snapshots);
            default -> writeResults(bytes.int8(RESULTS), (Reply.Results) reply, level);
        }
    }

    private static Reply read(ByteReader in) {
        int kind = in.int8();
        return switch (kind) {
            case REFUSAL, REFUSAL_BY_CODE -> readRefusal(in, kind == REFUSAL, null);
            case OVER_QUOTA -> readRefusal(in, false, QuotaLimit.valueOf(in.string()));
            case STATED -> {
                boolean created = in.bool();
                yield new Reply.Stated(readStat(in), created);
            }
            case STEPPED -> new Reply.Stepped(VersionStep.read(in));
            case DONE -> new Reply.Done();
            case LISTED -> readListed(in);
            case CONTENT -> {
                byte[] bytes = in.bytes();
                yield new Reply.Content(readStat(in), bytes);
            }
            case RESULTS -> readResults(in);
            case LOCKED -> new Reply.Locked(readStat(in), readLock(in), in.bool());
            case CHUNKED -> {
                long number = in.int64();
                yield new Reply.Chunked(readStat(in), number);
            }
            case STAGED -> new Reply.Staged(new UploadId(in.int64(), in.int64()));
            case RANGE -> new Reply.Range(readStat(in), readExtent(in));
            case LEASE, DELEGATION ->
                new Reply.Leases(
                        List.of(new Lease(
                                in.int64(),
                                in.string(),
                                in.string(),
                                in.int64(),
                                in.int64(),
                                kind == LEASE ? null : new Lease.Delegation(in.bool(), in.int64(), in.int64()))),
                        false);
            case CONFLICT -> new Reply.Conflict(in.bool() ? RangeLock.read(in) : null);
            case SNAPSHOTS -> readSnapshots(in, false);
            case LOCKED_SNAPSHOTS -> readSnapshots(in, true);
            case RESTORING -> readSnapshots(in, false).pending();
            default -> throw new IllegalStateException("unknown kind of reply: " + kind);
        };
    }

    private static void writeLocked(ByteWriter bytes, Reply.Locked locked) {
        writeStat(bytes, locked.stat());
        LockState lock = locked.lock();
        lock.path().write(bytes);
        bytes.int64(lock.inode()).string(lock.token()).bool(lock.exclusive()).bool(lock.infinite());
        bytes.bytes(lock.owner()).int64(lock.timeoutMillis()).int64(lock.remainingMillis());
        bytes.int64(lock.fence()).bool(locked.created());
    }

    private static LockState readLock(ByteReader in) {
        return new LockState(
                FilePath.read(in),
                in.int64(),
                in.string(),
                in.bool(),
                in.bool(),
                in.bytes(),
                in.int64(),
                in.int64(),
                in.int64());
    }

    private static void writeRefusal(ByteWriter bytes, Refusal refusal, int level) {
        boolean worded = !Feature.BRIEF_REFUSALS.isIn(level);
        if (refusal.limit() != null && Feature.STORED_QUOTA_LIMITS.isIn(level)) {
            bytes.int8(OVER_QUOTA).string(refusal.limit().name());
        } else {
            bytes.int8(worded ? REFUSAL : REFUSAL_BY_CODE);
        }
        bytes.string(refusal.code().name());
        if (worded) {
            bytes.string(refusal.detail());
        }
        bytes.bool(refusal.path() != null);
        if (refusal.path() != null) {
            refusal.path().write(bytes);
        }
        bytes.bool(refusal.precondition());
    }

    private static Refusal readRefusal(ByteReader in, boolean worded, @Nullable QuotaLimit limit) {
        ErrorCode code = ErrorCode.valueOf(in.string());
        String detail = worded ? in.string() : "";
        FilePath path = in.bool() ? FilePath.read(in) : null;
        return new Refusal(code, worded ? detail : code.sentence(path), path, in.bool(), limit);
    }

    private static void writeStat(ByteWriter bytes, Stat stat) {
        stat.path().write(bytes);
        boolean extended = stat.device() != 0 || stat.holeBytes() != 0;
        bytes.int64(stat.inode())
                .int8(stat.type().code() | (extended ? EXTENDED : 0) | (stat.linkedIntoSnapshot() ? LINKED : 0))
                .int64(stat.size())
                .int16(stat.mode());
        bytes.string(stat.owner()).string(stat.group());
        bytes.int64(stat.atimeNanos()).int64(stat.mtimeNanos()).int64(stat.ctimeNanos());
        bytes.int64(stat.version()).int64(stat.contentVersion()).int32(stat.nlink());
        bytes.int8(code(stat.content())).optionalBytes(stat.target());
        bytes.int32(stat.xattrs().size());
        new TreeMap<>(stat.xattrs()).forEach((name, value) -> bytes.string(name).bytes(value));
        bytes.optionalBytes(stat.layout());
        if (extended) {
            bytes.varint(stat.device()).varint(stat.holeBytes());
        }
    }

    private static Stat readStat(ByteReader in) {
        FilePath path = FilePath.read(in);
        long inode = in.int64();
        int type = in.int8();
        boolean extended = (type & EXTENDED) != 0;
        return new Stat(
                path,
                inode,
                EntryType.ofCode(type & ~(EXTENDED | LINKED)),
                in.int64(),
                in.int16(),
                in.string(),
                in.string(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int64(),
                in.int32(),
                contentState(in.int8()),
                in.optionalBytes(),
                readXattrs(in),
                in.optionalBytes(),
                extended ? in.varint() : 0,
                extended ? in.varint() : 0,
                (type & LINKED) != 0);
    }

    private static int code(ContentState content) {
        return switch (content) {
            case INLINE -> 0;
            case ABSENT -> 1;
            case CHUNKED -> 2;
        };
    }

    private static ContentState contentState(int code) {
        return code == 0 ? ContentState.INLINE : code == 1 ? ContentState.ABSENT : ContentState.CHUNKED;
    }

    private static Map<String, byte[]> readXattrs(ByteReader in) {
        SortedMap<String, byte[]> xattrs = new TreeMap<>();
        for (int count = in.int32(); count > 0; count--) {
            xattrs.put(in.string(), in.bytes());
        }
        return xattrs.isEmpty() ? Map.of() : xattrs;
    }

    private static void writeListed(ByteWriter bytes, Reply.Listed listed) {
        listed.path().write(bytes);
        bytes.int64(listed.revision()).int32(listed.entries().size());
        listed.entries().forEach(entry -> {
            bytes.int8(entry.name().length()).raw(entry.name().bytes());
            writeStat(bytes, entry.stat());
        });
        bytes.optionalString(listed.cursor());
    }

    private static Reply.Listed readListed(ByteReader in) {
        FilePath path = FilePath.read(in);
        long revision = in.int64();
        int count = in.int32();
        List<Reply.Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Name name = Name.of(in.raw(in.int8()));
            entries.add(new Reply.Entry(name, readStat(in)));
        }
        return new Reply.Listed(path, revision, entries, in.optionalString());
    }

    private static Reply.Extent readExtent(ByteReader in) {
        List<Piece> pieces = new ArrayList<>();
        for (int count = in.int32(); count > 0; count--) {
            pieces.add(Piece.read(in));
        }
        return new Reply.Extent(pieces, in.int64());
    }

    private static void writeSnapshots(ByteWriter bytes, Reply.Snapshots reply) {
        // The snapshot that a restore takes has no lock.
        boolean withLocks = reply.snapshots().stream().anyMatch(snapshot -> snapshot.lock() != null);
        bytes.int8(withLocks ? LOCKED_SNAPSHOTS : reply.restoring() == null ? SNAPSHOTS : RESTORING);
        bytes.int32(reply.snapshots().size());
        reply.snapshots().forEach(snapshot -> {
            bytes.int8(snapshot.name().length()).raw(snapshot.name().bytes());
            bytes.int64(snapshot.revision()).int64(snapshot.createdNanos());
            bytes.string(snapshot.user()).bool(snapshot.held());
            if (withLocks) {
                bytes.bool(snapshot.lock() != null);
            }
            if (snapshot.lock() != null) {
                snapshot.lock().write(bytes);
            }
        });
    }

    private static Reply.Snapshots readSnapshots(ByteReader in, boolean withLocks) {
        List<DirectorySnapshot> snapshots = new ArrayList<>();
        for (int count = in.int32(); count > 0; count--) {
            Name name = Name.of(in.raw(in.int8()));
            snapshots.add(new DirectorySnapshot(
                    name,
                    in.int64(),
                    in.int64(),
                    in.string(),
                    in.bool(),
                    withLocks && in.bool() ? RetentionLock.read(in) : null));
        }
        return new Reply.Snapshots(snapshots);
    }

    private static void writeResults(ByteWriter bytes, Reply.Results results, int level) {
        bytes.int32(results.items().size());
        results.items().forEach(item -> write(bytes.bool(item.replayed()), item.reply(), level));
    }

    private static Reply.Results readResults(ByteReader in) {
        int count = in.int32();
        List<Reply.Result> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            boolean replayed = in.bool();
            items.add(new Reply.Result(read(in), replayed));
        }
        return new Reply.Results(items);
    }
}
