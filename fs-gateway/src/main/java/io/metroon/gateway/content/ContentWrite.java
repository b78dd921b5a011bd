package io.metroon.gateway.content;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Query;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.metroon.namespace.model.UploadId;
import io.metroon.namespace.model.object.ObjectChange;
import io.metroon.namespace.model.object.ObjectInfo;
import io.metroon.namespace.model.object.ObjectKey;
import io.metroon.namespace.model.object.ObjectMatch;
import io.metroon.namespace.model.object.ObjectQuery;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A write of a file's content or of a part, without the bytes that the client sends. Immutable.
 *
 * @param path the file; symlinks are followed
 * @param attributes set in the same step
 * @param condition precondition, checked in the step that makes the content visible
 * @param guard locks and conditions, checked in the same step
 * @param timeout how long to wait for that step before its outcome counts as unknown
 * @param key makes the idempotency key once the bytes are known; absent for none
 * @param begins parts of existing files that come before the bytes sent
 * @param ends parts of existing files that come after the bytes sent
 * @param together commands that take effect in the same step, or not at all
 * @param client the user, or else the address, for its share of the heap budget; empty for none
 * @param announced how many bytes the client says it sends; 0 if it doesn't
 * @param place where a part goes; absent for the whole content
 * @param object present if the content becomes an object, whose rules replace those of path, attributes and condition
 */
public record ContentWrite(
        FilePath path,
        Attributes attributes,
        Condition condition,
        Guard guard,
        Duration timeout,
        @Nullable Keyed key,
        List<Part> begins,
        List<Part> ends,
        List<Command> together,
        String client,
        long announced,
        @Nullable Place place,
        @Nullable AsObject object) {

    /** Copies the lists. */
    public ContentWrite {
        begins = List.copyOf(begins);
        ends = List.copyOf(ends);
        together = List.copyOf(together);
    }

    /**
     * A part of an existing file. Whole chunks are reused, so the cost doesn't depend on the size of the file. The
     * write needs a condition that refuses it if that file has changed.
     *
     * @param content looks up the file when the part is needed
     * @param from offset of the first byte
     * @param to offset after the last byte, at most the size
     */
    public record Part(Supplier<Future<ContentRead>> content, long from, long to) {
        /** The first bytes of a file that was looked up. */
        public static Part beginning(ContentRead content, long length) {
            return new Part(() -> Future.succeededFuture(content), 0, length);
        }
    }

    /**
     * Where a part goes in its file.
     *
     * @param offset of its first byte, or {@link Command.Write#APPEND}
     * @param creates whether a missing file is created in the same step
     * @param bytesBefore count towards {@link ContentService#bytesMax} with those of the part
     * @param sizeMin the size that the file must reach before the part is added
     * @param hasLeft whether the client of such a part has gone. It may be writing other bytes by then
     */
    public record Place(long offset, boolean creates, long bytesBefore, long sizeMin, BooleanSupplier hasLeft) {
        /** For a client that stays. */
        public Place(long offset, boolean creates, long bytesBefore, long sizeMin) {
            this(offset, creates, bytesBefore, sizeMin, () -> false);
        }

        /** For a file of any size. */
        public Place(long offset, boolean creates, long bytesBefore) {
            this(offset, creates, bytesBefore, 0);
        }
    }

    /** The rest of an {@link ObjectChange.Put}. The info is asked for when all bytes have arrived. */
    public record AsObject(
            ObjectKey key, Supplier<ObjectInfo> info, ObjectMatch match, ObjectQuery.@Nullable Publisher granted) {
        public AsObject(ObjectKey key, Supplier<ObjectInfo> info, ObjectMatch match) {
            this(key, info, match, null);
        }

        Command put(byte[] bytes, @Nullable UploadId upload, List<Chunk> chunks) {
            return new Command.OnObjects(new ObjectChange.Put(key, bytes, upload, chunks, info.get(), match), granted);
        }
    }

    /** Makes the idempotency key of a write. */
    @FunctionalInterface
    public interface Keyed {
        /**
         * The key.
         *
         * @param fingerprint of the bytes: equal for equal bytes
         */
        IdempotencyKey of(byte[] fingerprint);
    }

    /** A write without attributes and key. */
    public static ContentWrite to(FilePath path, Condition condition, Duration timeout) {
        return new ContentWrite(
                path,
                Attributes.NONE,
                condition,
                Guard.NONE,
                timeout,
                null,
                List.of(),
                List.of(),
                List.of(),
                "",
                0,
                null,
                null);
    }

    /** The same write, sent by this client with this announced length. */
    public ContentWrite from(String sender, long length) {
        return new ContentWrite(
                path,
                attributes,
                condition,
                guard,
                timeout,
                key,
                begins,
                ends,
                together,
                sender,
                length,
                place,
                object);
    }

    /** The same write, which also sets attributes. */
    public ContentWrite with(Attributes set) {
        return new ContentWrite(
                path, set, condition, guard, timeout, key, begins, ends, together, client, announced, place, object);
    }

    /** The same write with an idempotency key. */
    public ContentWrite keyed(@Nullable Keyed once) {
        return new ContentWrite(
                path,
                attributes,
                condition,
                guard,
                timeout,
                once,
                begins,
                ends,
                together,
                client,
                announced,
                place,
                object);
    }

    /** The same write with more locks and another condition. */
    public ContentWrite under(Guard more) {
        Guard both = more.with(guard.tokens());
        return new ContentWrite(
                path,
                attributes,
                condition,
                both,
                timeout,
                key,
                begins,
                ends,
                together,
                client,
                announced,
                place,
                object);
    }

    /** The same write, with these parts before the bytes sent. */
    public ContentWrite beginningWith(List<Part> parts) {
        return new ContentWrite(
                path,
                attributes,
                condition,
                guard,
                timeout,
                key,
                parts,
                ends,
                together,
                client,
                announced,
                place,
                object);
    }

    /** The same write, with these parts after the bytes sent. */
    public ContentWrite endingWith(List<Part> parts) {
        return new ContentWrite(
                path,
                attributes,
                condition,
                guard,
                timeout,
                key,
                begins,
                parts,
                together,
                client,
                announced,
                place,
                object);
    }

    /** The same write under another precondition. */
    public ContentWrite on(Condition other) {
        return new ContentWrite(
                path, attributes, other, guard, timeout, key, begins, ends, together, client, announced, place, object);
    }

    /** The same write, in one step with these commands. */
    public ContentWrite togetherWith(List<Command> commands) {
        return new ContentWrite(
                path,
                attributes,
                condition,
                guard,
                timeout,
                key,
                begins,
                ends,
                commands,
                client,
                announced,
                place,
                object);
    }

    /** The same write of a part, which changes the file in place. */
    public ContentWrite at(Place where) {
        return new ContentWrite(
                path,
                attributes,
                condition,
                guard,
                timeout,
                key,
                begins,
                ends,
                together,
                client,
                announced,
                where,
                object);
    }

    /** The same write of an object. */
    public ContentWrite asObject(AsObject put) {
        return new ContentWrite(
                path,
                attributes,
                condition,
                guard,
                timeout,
                key,
                begins,
                ends,
                together,
                client,
                announced,
                place,
                put);
    }

    /** The query that refuses a whole file of the announced length if the write would. */
    public Query check() {
        return object == null
                ? new Query.CheckQuota(path, announced, checkedKey())
                : new Query.OnObjects(new ObjectQuery.CheckPut(object.key(), announced, checkedKey()));
    }

    /** The idempotency key for a check, which spares repetitions; empty for none. */
    String checkedKey() {
        return key == null ? "" : key.of(new byte[0]).key();
    }

    /** The offset for a {@link Query.CheckUpload}. */
    long checkedOffset() {
        if (object != null || !together.isEmpty() || attributes.owner() != null || attributes.group() != null) {
            return Query.CheckUpload.ELSEWHERE;
        }
        return place == null ? Query.CheckUpload.WHOLE : place.offset();
    }

    /** The command that writes bytes which the namespace keeps. */
    Command of(byte[] bytes) {
        if (object != null) {
            return object.put(bytes, null, List.of());
        }
        return place == null
                ? new Command.PutContent(path, bytes, attributes, condition)
                : inPlace(place, new Command.Data.Bytes(bytes));
    }

    /** The command that writes an upload. */
    Command of(@Nullable UploadId upload, List<Chunk> chunks) {
        if (object != null) {
            return object.put(new byte[0], upload, chunks);
        }
        return place == null
                ? new Command.PutChunks(path, upload, chunks, attributes, condition)
                : inPlace(place, new Command.Data.Chunks(upload, chunks));
    }

    private Command inPlace(Place where, Command.Data data) {
        if (!where.creates()) {
            return new Command.Write(path, where.offset(), data, attributes, condition);
        }
        // An existing file is kept: another part of it may have come first.
        return new Command.Transaction(List.of(
                new Command.Create(
                        path, EntryType.FILE, null, false, Attributes.NONE, Command.IfExists.KEEP, condition),
                new Command.Write(path, where.offset(), data, attributes, Condition.NONE)));
    }

    /** The command that makes the content visible: the given write with its guard and the other commands. */
    public Command step(Command writing) {
        if (together.isEmpty()) {
            return guard.around(writing);
        }
        List<Command> all = new ArrayList<>(together.size() + 1);
        all.add(writing);
        all.addAll(together);
        return guard.around(new Command.Transaction(all));
    }

    /** The reply to the write alone. */
    public RevisionedReply ofWriting(RevisionedReply answer) {
        if (!(answer.reply() instanceof Reply.Results results)) {
            return answer;
        }
        Reply reply = results.items().get(0).reply();
        if (place != null) {
            Stat written = ((Reply.Stated) results.items().get(1).reply()).stat();
            reply = new Reply.Stated(written, ((Reply.Stated) reply).created());
        }
        return new RevisionedReply(answer.revision(), reply, answer.replayed());
    }
}
