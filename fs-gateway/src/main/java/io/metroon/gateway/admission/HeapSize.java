package io.metroon.gateway.admission;

import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.gateway.http.SlicedBody;
import io.metroon.namespace.Command;
import io.metroon.namespace.LeaseChange;
import io.metroon.namespace.Operation;
import io.metroon.namespace.Query;
import io.metroon.namespace.Quota;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.batch.SplitBatch;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Limits;
import io.metroon.namespace.model.LockState;
import io.metroon.namespace.model.PackedXattrs;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.object.ObjectEntry;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** How many bytes of the heap operations and replies take, with the headers of their objects. */
public final class HeapSize {
    /** A record with its numbers, and its place in a list. */
    private static final int RECORD_BYTES = 128;
    /** The same for a stat, with its strings and its name. */
    private static final int STAT_BYTES = 256;
    /** A map's entry, a string and two arrays. */
    private static final int XATTR_BYTES = 112;
    /** Two bounds in arrays, and a mark. */
    private static final int PACKED_XATTR_BYTES = 9;

    /** A string and its array. */
    private static final int STRING_BYTES = 48;
    /** Extended attributes, a layout, a target and a path. */
    private static final int STAT_BYTES_MAX = 144 << 10;
    /** The answer to a create or delete: two inherited ACLs of 17 KiB, or a refusal with a path of 1,024 names. */
    static final int SMALL_CHANGE_BYTES = 64 << 10;
    /** Two bytes of a path can be a name, which is an object. */
    private static final int URI_TO_HEAP = 16;
    /** The objects of a header field. */
    private static final int FIELD_BYTES = 96;
    /** A piece with its chunk. */
    private static final int PIECE_BYTES = 160;

    /** The pieces of one reply, and the bytes in them. */
    private static final long EXTENT_BYTES_MAX = (1 << 20) + (64 << 10) + 1024 * PIECE_BYTES;

    /** The namespace ends a page after this. */
    private static final long PAGE_BYTES_MAX = 8 << 20;
    /** And a batch of reads after this. */
    private static final long READS_BYTES_MAX =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8);

    /** The most that the objects of one request may take besides the bytes of its body. */
    private static final long PARSED_BYTES_MAX =
            Math.max(8 << 20, Runtime.getRuntime().maxMemory() / 16);
    /** As many parts of a document take about that while it is parsed. */
    public static final long TOKENS_MAX = PARSED_BYTES_MAX / 64;

    private HeapSize() {}

    /** The most that the answer to a batch of reads can take while it is made. */
    public static long most(List<Query> queries) {
        return Math.min(sum(queries, HeapSize::mostOf), READS_BYTES_MAX + PAGE_BYTES_MAX);
    }

    private static long mostOf(Query query) {
        if (query instanceof Query.GetPage page) {
            return Math.min(PAGE_BYTES_MAX, (long) page.limit() * STAT_BYTES_MAX);
        }
        if (query instanceof Query.GetRange range) {
            return STAT_BYTES_MAX + Limits.DEFAULT.contentBytesMax() + extent(range.length());
        }
        return STAT_BYTES_MAX + (query instanceof Query.GetContent ? Limits.DEFAULT.contentBytesMax() : 0L);
    }

    private static long extent(long length) {
        return length > EXTENT_BYTES_MAX
                ? EXTENT_BYTES_MAX
                : Math.min(EXTENT_BYTES_MAX, length + Math.min(length, 1024) * PIECE_BYTES);
    }

    /** The same for a change. */
    public static long most(Command command) {
        if (command instanceof Command.Guarded guarded) {
            return most(guarded.command());
        } else if (command instanceof Command.Transaction all) {
            return Math.min(SplitBatch.REPLY_BYTES_MAX, (long) all.commands().size() * STAT_BYTES_MAX);
        } else if (command instanceof Command.Batch batch) {
            for (Command.Keyed item : batch.items()) {
                if (item.operation() instanceof Query.GetPage || item.operation() instanceof Query.GetRange) {
                    return SplitBatch.REPLY_BYTES_MAX + PAGE_BYTES_MAX;
                }
            }
            return Math.min(SplitBatch.REPLY_BYTES_MAX, (long) batch.items().size() * STAT_BYTES_MAX);
        }
        boolean isSmall = command instanceof Command.Delete
                || (command instanceof Command.Create create
                        && create.ifExists() == Command.IfExists.REFUSE
                        && create.attributes().xattrs().isEmpty()
                        && create.attributes().layout() == null);
        return isSmall ? SMALL_CHANGE_BYTES : STAT_BYTES_MAX;
    }

    /** The head of a request, and the path that is made of it. */
    static long ofHead(HttpServerRequest request) {
        long bytes = (long) URI_TO_HEAP * request.uri().length();
        for (Map.Entry<String, String> field : request.headers()) {
            bytes += FIELD_BYTES + field.getKey().length() + field.getValue().length();
        }
        return bytes;
    }

    /** A reply, and as much of it as is encoded at a time: a batch result by result, an encoded page not at all. */
    public static long withResponse(RevisionedReply answer) {
        if (answer.reply() instanceof Reply.Results results) {
            long all = 0;
            long largest = 0;
            for (Reply.Result result : results.items()) {
                long bytes = of(result.reply());
                all += bytes;
                largest = Math.max(largest, bytes);
            }
            return all + Math.max(largest, Math.min(all, SlicedBody.SLICE_BYTES));
        }
        return (answer.reply() instanceof Reply.EncodedPage ? 1 : 2) * of(answer.reply());
    }

    /** A stat with its content, if that is small enough to come with it. */
    public static long withContent(Stat stat) {
        return of(stat)
                + (stat.content() == Stat.ContentState.INLINE || stat.size() <= Limits.DEFAULT.contentBytesMax()
                        ? stat.size()
                        : 0);
    }

    /** A stat with the pieces of a part of its content, at most. */
    public static long withPart(Stat stat, long length) {
        return withContent(stat)
                + (stat.content() == Stat.ContentState.INLINE ? 0 : extent(Math.min(length, stat.size())));
    }

    /** Content that a batch returns once it is read. */
    private static long toBeRead(Stat stat) {
        return of(stat) + of(stat.path()) + Math.min(stat.size(), Limits.DEFAULT.contentBytesMax());
    }

    /** A reply. */
    public static long of(Reply reply) {
        return switch (reply) {
            case Reply.Stated stated -> of(stated.stat()) + of(stated.stat().path());
            case Reply.EncodedPage page -> page.entries().length;
            case Reply.Listed page -> sum(page.entries(), HeapSize::of);
            case Reply.Content content -> of(content.stat()) + of(content.stat().path()) + content.bytes().length;
            case Reply.Chunked chunked -> toBeRead(chunked.stat());
            case Reply.Range range -> toBeRead(range.stat()) + of(range.extent());
            case Reply.Found page ->
                sum(page.entries(), entry -> of(entry) + of(entry.path())) + sum(page.denied(), HeapSize::of);
            case Reply.ObjectPage page -> sum(page.entries(), ObjectEntry::heapBytes);
            case Reply.Standings page ->
                sum(
                        page.standings(),
                        one -> 2L * RECORD_BYTES
                                + (one.subject() instanceof Quota.Owner owner
                                        ? of(owner.name())
                                        : of(((Quota.Directory) one.subject()).path())));
            case Reply.Leases page -> sum(page.leases(), lease -> RECORD_BYTES + of(lease.user()) + of(lease.label()));
            case Refusal refusal -> RECORD_BYTES + of(refusal.detail()) + of(refusal.path());
            case Reply.Locked locked -> of(locked.stat()) + of(locked.lock());
            case Reply.Locks locks -> sum(locks.covering(), HeapSize::of) + sum(locks.below(), HeapSize::of);
            case Reply.VersionPage page ->
                sum(
                                page.versions(),
                                one -> 2L * RECORD_BYTES
                                        + of(one.stat())
                                        + of(one.stat().path())
                                        + of(one.info().user()))
                        + length(page.cursor());
            case Reply.VersionStatus status -> 2L * RECORD_BYTES + of(status.directory());
            case Reply.Stepped stepped -> RECORD_BYTES + length(stepped.step().cursor());
            case Reply.Trash trash -> sum(trash.items(), item -> STAT_BYTES + of(item.user()) + of(item.path()));
            case Reply.Differences page -> sum(page.differences(), one -> RECORD_BYTES + of(one.from()) + of(one.to()));
            case Reply.Snapshots all ->
                sum(all.snapshots(), one -> RECORD_BYTES + one.name().length() + of(one.user()))
                        + sum(
                                all.schedules(),
                                one -> (long) RECORD_BYTES + one.name().length());
            case Reply.Accounts accounts ->
                sum(
                                accounts.users(),
                                user -> RECORD_BYTES
                                        + of(user.name())
                                        + sum(user.groups(), HeapSize::of)
                                        + sum(user.actsFor(), HeapSize::of))
                        + sum(
                                accounts.tokens(),
                                token -> STAT_BYTES
                                        + of(token.user())
                                        + of(token.jobUser())
                                        + of(token.label())
                                        + of(token.scope().path()));
            case Reply.Extent extent ->
                sum(extent.pieces(), piece -> PIECE_BYTES + (piece instanceof Piece.Bytes ? piece.length() : 0L));
            case Reply.Results results -> sum(results.items(), result -> of(result.reply()));
            case Reply.Changes page ->
                sum(
                        page.revisions(),
                        revision -> RECORD_BYTES
                                + sum(
                                        revision.changes(),
                                        change -> of(change.stat()) + of(change.from()) + of(change.to())));
            case Reply.Done _,
                    Reply.Counted _,
                    Reply.Conflict _,
                    Reply.Delegated _,
                    Reply.Staged _,
                    Reply.SnapshotCost _ -> RECORD_BYTES;
        };
    }

    /** The paths of a page share the names of its directory. */
    public static long of(Reply.Entry entry) {
        return of(entry.stat())
                + entry.name().length()
                + (long) Integer.BYTES * entry.stat().path().names().size();
    }

    private static long of(Stat stat) {
        long bytes = STAT_BYTES
                + stat.owner().length()
                + stat.group().length()
                + length(stat.target())
                + length(stat.layout());
        if (stat.xattrs() instanceof PackedXattrs packed) {
            bytes += RECORD_BYTES + packed.heapBytes();
        } else if (!stat.xattrs().isEmpty()) {
            for (Map.Entry<String, byte[]> xattr : stat.xattrs().entrySet()) {
                bytes += XATTR_BYTES + xattr.getKey().length() + xattr.getValue().length;
            }
        }
        return bytes;
    }

    private static long of(LockState lock) {
        return RECORD_BYTES + of(lock.token()) + lock.owner().length + of(lock.path());
    }

    private static long of(@Nullable FilePath path) {
        return path == null ? 0 : (long) path.overheadBytes() + path.bytes();
    }

    private static long of(String text) {
        return STRING_BYTES + 2L * text.length();
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private static <T> long sum(List<T> elements, ToLongFunction<T> size) {
        long bytes = 0;
        for (T element : elements) {
            bytes += size.applyAsLong(element);
        }
        return bytes;
    }

    /** What the objects of parsed operations take besides the bytes that they have from the body. */
    public static long ofParsed(List<? extends Operation> operations) {
        return sum(operations, HeapSize::ofParsed);
    }

    public static long ofParsed(Operation operation) {
        return switch (operation) {
            case Command.Create create -> names(create.path()) + of(create.attributes());
            case Command.PutContent put -> names(put.path()) + of(put.attributes());
            case Command.SetAttributes set -> names(set.path()) + of(set.attributes());
            case Command.Delete delete -> names(delete.path());
            case Command.Rename rename -> names(rename.from()) + names(rename.to());
            case Command.Copy copy -> names(copy.from()) + names(copy.to());
            case Command.OnObjects objects -> names(objects.change().path());
            case Command.Link link -> names(link.from()) + names(link.to());
            case Command.Write write -> names(write.path()) + of(write.attributes());
            case Command.Lease lease -> ofParsed(lease.change());
            case Query.GetWriter writer -> names(writer.path());
            case Query.GetRange range -> names(range.path());
            case Query.GetStat stat -> names(stat.path());
            case Query.GetContent content -> names(content.path());
            case Query.GetPage page -> names(page.path());
            case Query.GetConflict _, Query.GetLease _ -> RECORD_BYTES;
        };
    }

    private static long ofParsed(LeaseChange change) {
        return switch (change) {
            case LeaseChange.Open open -> names(open.path()) + (open.create() == null ? 0 : of(open.create()));
            case LeaseChange.Recover recover -> names(recover.path());
            case LeaseChange.Delegate delegate -> names(delegate.path());
            case LeaseChange.Acquire _,
                    LeaseChange.Renew _,
                    LeaseChange.End _,
                    LeaseChange.Close _,
                    LeaseChange.Lock _,
                    LeaseChange.Wait _,
                    LeaseChange.Stamp _,
                    LeaseChange.Recall _ -> RECORD_BYTES;
        };
    }

    private static long names(FilePath path) {
        return (long) RECORD_BYTES + path.overheadBytes();
    }

    private static long of(Attributes attributes) {
        return (long) (attributes.xattrs() instanceof PackedXattrs.Settings ? PACKED_XATTR_BYTES : XATTR_BYTES)
                * attributes.xattrs().size();
    }

    /** Adds up the objects that are parsed from one body: a few bytes can name a directory or an attribute, which takes many. */
    public static final class Parsed {
        private long bytes;

        /**
         * Counts an operation.
         *
         * @throws ProblemException if all together are too large for this node
         */
        public void add(Operation operation) {
            bytes += ofParsed(operation);
            if (bytes > PARSED_BYTES_MAX) {
                throw tooManyParts();
            }
        }
    }

    public static ProblemException tooManyParts() {
        return HttpErrors.tooMany(
                "names and extended attributes for the heap of this node", (int) (PARSED_BYTES_MAX / XATTR_BYTES));
    }
}
