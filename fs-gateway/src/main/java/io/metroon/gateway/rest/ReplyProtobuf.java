package io.metroon.gateway.rest;

import io.metroon.gateway.content.DataRange;
import io.metroon.gateway.facade.HiddenAttributes;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.Problem;
import io.metroon.gateway.http.ProtobufWriter;
import io.metroon.gateway.http.Response;
import io.metroon.gateway.wire.DelegationMessage;
import io.metroon.gateway.wire.LeaseMessage;
import io.metroon.gateway.wire.PageMessage;
import io.metroon.gateway.wire.ProblemMessage;
import io.metroon.gateway.wire.RangeLockMessage;
import io.metroon.gateway.wire.RangeMessage;
import io.metroon.gateway.wire.RangesMessage;
import io.metroon.gateway.wire.ResultMessage;
import io.metroon.gateway.wire.ResultsMessage;
import io.metroon.gateway.wire.RoomMessage;
import io.metroon.gateway.wire.SpecialMessage;
import io.metroon.gateway.wire.StatMessage;
import io.metroon.gateway.wire.XattrMessage;
import io.metroon.namespace.EntryFormat;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Lease;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.RangeLock;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.Stat.ContentState;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes replies as messages of {@code metroon.proto}. Field by field, since the generated classes take several times as long. */
final class ReplyProtobuf {
    /** The entries of a page. */
    static final EntryFormat ENTRIES = Entries::new;

    private ReplyProtobuf() {}

    /** The attributes of an entry with its path, a {@link StatMessage}. */
    static byte[] stat(Stat stat) {
        ProtobufWriter out = new ProtobufWriter();
        stat(out, stat);
        return out.toBytes();
    }

    private static void stat(ProtobufWriter out, Stat stat) {
        out.bytes(StatMessage.PATH_FIELD_NUMBER, path(stat.path()));
        attributes(out, stat);
    }

    /** The entries of a page while they are written. */
    private static final class Entries implements EntryFormat.Encoder {
        private final ProtobufWriter out = new ProtobufWriter();

        @Override
        public void add(Reply.Entry entry) {
            entry(out, entry);
        }

        @Override
        public long length() {
            return out.length();
        }

        @Override
        public byte[] toBytes() {
            return out.toBytes();
        }
    }

    private static void entry(ProtobufWriter out, Reply.Entry entry) {
        int start = out.begin(PageMessage.ENTRIES_FIELD_NUMBER);
        out.bytes(StatMessage.NAME_FIELD_NUMBER, entry.name().bytes());
        attributes(out, entry.stat());
        out.end(start);
    }

    /** A {@link PageMessage} up to {@link #ENTRIES}. */
    static Buffer head(Reply.EncodedPage page) {
        ProtobufWriter out = new ProtobufWriter();
        head(out, page.path(), page.revision());
        return Buffer.buffer(out.toBytes());
    }

    private static void head(ProtobufWriter out, FilePath path, long revision) {
        out.bytes(PageMessage.PATH_FIELD_NUMBER, path(path));
        out.number(PageMessage.REVISION_FIELD_NUMBER, revision);
    }

    /** The rest of the message. */
    static Buffer end(Reply.EncodedPage page) {
        ProtobufWriter out = new ProtobufWriter();
        cursor(out, page.cursor());
        return Buffer.buffer(out.toBytes());
    }

    private static void cursor(ProtobufWriter out, @Nullable String cursor) {
        if (cursor != null) {
            out.string(PageMessage.CURSOR_FIELD_NUMBER, cursor);
        }
    }

    private static void attributes(ProtobufWriter out, Stat stat) {
        out.number(StatMessage.INODE_FIELD_NUMBER, stat.inode());
        out.number(StatMessage.TYPE_FIELD_NUMBER, type(stat.type()));
        out.number(StatMessage.SIZE_FIELD_NUMBER, stat.size());
        out.number(StatMessage.MODE_FIELD_NUMBER, stat.mode());
        out.string(StatMessage.OWNER_FIELD_NUMBER, stat.owner());
        out.string(StatMessage.GROUP_FIELD_NUMBER, stat.group());
        out.fixed64(StatMessage.ATIME_FIELD_NUMBER, stat.atimeNanos());
        out.fixed64(StatMessage.MTIME_FIELD_NUMBER, stat.mtimeNanos());
        out.fixed64(StatMessage.CTIME_FIELD_NUMBER, stat.ctimeNanos());
        out.number(StatMessage.VERSION_FIELD_NUMBER, stat.version());
        out.number(StatMessage.CONTENT_VERSION_FIELD_NUMBER, stat.contentVersion());
        out.number(StatMessage.NLINK_FIELD_NUMBER, stat.nlink());
        out.bool(
                StatMessage.CONTENT_ABSENT_FIELD_NUMBER,
                stat.type() == EntryType.FILE && stat.content() == ContentState.ABSENT);
        if (stat.target() != null) {
            out.bytes(StatMessage.TARGET_FIELD_NUMBER, stat.target());
        }
        if (!stat.xattrs().isEmpty()) {
            stat.xattrs().forEach((name, value) -> xattr(out, name, value));
        }
        if (stat.layout() != null) {
            out.bytes(StatMessage.LAYOUT_FIELD_NUMBER, stat.layout());
        }
        if (stat.type().isSpecial()) {
            out.number(
                    StatMessage.SPECIAL_FIELD_NUMBER,
                    SpecialMessage.valueOf(stat.type().name()).getNumber());
            out.number(StatMessage.DEVICE_FIELD_NUMBER, stat.device());
        }
        out.number(StatMessage.HOLE_BYTES_FIELD_NUMBER, stat.holeBytes());
        out.bool(StatMessage.LINKED_INTO_SNAPSHOT_FIELD_NUMBER, stat.linkedIntoSnapshot());
    }

    private static int type(EntryType type) {
        return switch (type) {
            case FILE, FIFO, SOCKET, BLOCK_DEVICE, CHARACTER_DEVICE -> 0;
            case DIRECTORY -> 1;
            case SYMLINK -> 2;
        };
    }

    private static void xattr(ProtobufWriter out, String name, byte[] value) {
        if (!HiddenAttributes.has(name)) {
            int start = out.begin(StatMessage.XATTRS_FIELD_NUMBER);
            out.string(XattrMessage.NAME_FIELD_NUMBER, name);
            out.bytes(XattrMessage.VALUE_FIELD_NUMBER, value);
            out.end(start);
        }
    }

    private static byte[] path(FilePath path) {
        byte[] bytes = new byte[Math.max(1, path.bytes())];
        bytes[0] = '/';
        int at = 0;
        for (Name name : path.names()) {
            bytes[at] = '/';
            System.arraycopy(name.bytes(), 0, bytes, at + 1, name.length());
            at += 1 + name.length();
        }
        return bytes;
    }

    /** The results of a batch, a {@link ResultsMessage}. Further ones, with revision 0, can be appended to it. */
    static Buffer results(
            long revision, List<Reply.Result> results, Map<Reply.Result, Long> rooms, boolean checksLateWrites) {
        ProtobufWriter out = new ProtobufWriter();
        out.number(ResultsMessage.REVISION_FIELD_NUMBER, revision);
        for (Reply.Result result : results) {
            int start = out.begin(ResultsMessage.RESULTS_FIELD_NUMBER);
            result(out, result, checksLateWrites);
            Long room = rooms.get(result);
            if (room != null) {
                out.bytes(
                        ResultMessage.ROOM_FIELD_NUMBER,
                        RoomMessage.newBuilder().setBytes(room).build().toByteArray());
            }
            out.end(start);
        }
        return Buffer.buffer(out.toBytes());
    }

    private static void result(ProtobufWriter out, Reply.Result result, boolean checksLateWrites) {
        Refusal refusal = refusal(result.reply());
        if (refusal != null) {
            Problem problem = HttpErrors.of(refusal);
            outcome(out, problem.status(), result);
            problem(out, problem);
        } else if (result.reply() instanceof Reply.Stated stated) {
            outcome(out, stated.created() ? Response.CREATED : Response.OK, result);
            embeddedStat(out, stated.stat());
        } else if (result.reply() instanceof Reply.Listed page) {
            outcome(out, Response.OK, result);
            page(out, page);
        } else if (result.reply() instanceof Reply.Content content) {
            outcome(out, Response.OK, result);
            embeddedStat(out, content.stat());
            out.bytes(ResultMessage.CONTENT_FIELD_NUMBER, content.bytes());
        } else if (result.reply() instanceof Reply.Range range) {
            outcome(out, Response.OK, result);
            embeddedStat(out, range.stat());
            ranges(out, range.extent());
        } else if (result.reply() instanceof Reply.Leases lease) {
            outcome(out, Response.OK, result);
            out.bytes(ResultMessage.LEASE_FIELD_NUMBER, message(lease.leases().get(0), checksLateWrites));
        } else if (result.reply() instanceof Reply.Conflict conflict && conflict.lock() != null) {
            outcome(out, Response.OK, result);
            out.bytes(ResultMessage.CONFLICT_FIELD_NUMBER, message(conflict.lock()));
        } else {
            outcome(out, Response.NO_CONTENT, result);
        }
    }

    /** The {@link ResultMessage} of a read, up to its bytes. */
    static Buffer beforeContent(Stat stat, int length) {
        ProtobufWriter out = new ProtobufWriter();
        out.number(ResultMessage.STATUS_FIELD_NUMBER, Response.OK);
        embeddedStat(out, stat);
        out.announce(ResultMessage.CONTENT_FIELD_NUMBER, length);
        return Buffer.buffer(out.toBytes());
    }

    private static void ranges(ProtobufWriter out, Reply.Extent extent) {
        int start = out.begin(ResultMessage.RANGES_FIELD_NUMBER);
        for (DataRange data : DataRange.of(extent)) {
            int one = out.begin(RangesMessage.DATA_FIELD_NUMBER);
            out.number(RangeMessage.OFFSET_FIELD_NUMBER, data.offset());
            out.number(RangeMessage.LENGTH_FIELD_NUMBER, data.length());
            out.end(one);
        }
        out.number(RangesMessage.END_FIELD_NUMBER, extent.end());
        out.end(start);
    }

    private static void outcome(ProtobufWriter out, int status, Reply.Result result) {
        out.number(ResultMessage.STATUS_FIELD_NUMBER, status);
        out.bool(ResultMessage.REPLAYED_FIELD_NUMBER, result.replayed());
    }

    private static void embeddedStat(ProtobufWriter out, Stat stat) {
        int start = out.begin(ResultMessage.STAT_FIELD_NUMBER);
        stat(out, stat);
        out.end(start);
    }

    private static void page(ProtobufWriter out, Reply.Listed page) {
        int start = out.begin(ResultMessage.LIST_FIELD_NUMBER);
        head(out, page.path(), page.revision());
        page.entries().forEach(entry -> entry(out, entry));
        cursor(out, page.cursor());
        out.end(start);
    }

    private static void problem(ProtobufWriter out, Problem problem) {
        int start = out.begin(ResultMessage.PROBLEM_FIELD_NUMBER);
        out.string(ProblemMessage.CODE_FIELD_NUMBER, problem.code());
        out.string(ProblemMessage.DETAIL_FIELD_NUMBER, problem.detail());
        if (problem.path() != null) {
            out.bytes(ProblemMessage.PATH_FIELD_NUMBER, path(problem.path()));
        }
        out.string(ProblemMessage.RETRY_FIELD_NUMBER, problem.retry().text());
        if (problem.limit() != null) {
            out.string(ProblemMessage.LIMIT_FIELD_NUMBER, problem.limit().word());
        }
        out.end(start);
    }

    /** The refusal in a reply, if any. Large content is refused too, as it can only be streamed. */
    static @Nullable Refusal refusal(Reply reply) {
        if (reply instanceof Reply.Chunked chunked) {
            FilePath path = chunked.stat().path();
            return new Refusal(
                    ErrorCode.EFBIG, path + ": too large for a batch; GET /v1/content/PATH streams it", path);
        }
        return reply instanceof Refusal refusal ? refusal : null;
    }

    private static byte[] message(Lease lease, boolean checksLateWrites) {
        LeaseMessage.Builder message = LeaseMessage.newBuilder();
        Lease.Delegation held = lease.delegation();
        if (held != null) {
            message.setDelegation(DelegationMessage.newBuilder()
                    .setRecalled(held.recalled())
                    .setNextInode(held.nextInode())
                    .setEndInode(held.endInode()));
        }
        return message.setId(lease.id())
                .setUser(lease.user())
                .setLabel(lease.label())
                .setHandles((int) lease.handles())
                .setRemainingMillis(lease.remainingMillis())
                .setChecksLateWrites(checksLateWrites)
                .build()
                .toByteArray();
    }

    private static byte[] message(RangeLock lock) {
        RangeLockMessage.Builder message = RangeLockMessage.newBuilder()
                .setOwner(lock.owner())
                .setFlock(lock.flock())
                .setType(RangeLockMessage.Type.valueOf(lock.type().name()))
                .setStart(lock.start())
                .setPid(lock.pid());
        if (lock.end() != Long.MAX_VALUE) {
            message.setEnd(lock.end());
        }
        return message.build().toByteArray();
    }
}
