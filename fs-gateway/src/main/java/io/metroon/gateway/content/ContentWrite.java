package io.metroon.gateway.content;

import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Guard;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A write of a file's whole content, without the bytes that the client sends. Immutable.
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
 * @param client address of the client, for its share of the heap budget; empty for none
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
        String client) {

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
                path, Attributes.NONE, condition, Guard.NONE, timeout, null, List.of(), List.of(), List.of(), "");
    }

    /** The same write, sent by this client. */
    public ContentWrite from(String sender) {
        return new ContentWrite(path, attributes, condition, guard, timeout, key, begins, ends, together, sender);
    }

    /** The same write, which also sets attributes. */
    public ContentWrite with(Attributes set) {
        return new ContentWrite(path, set, condition, guard, timeout, key, begins, ends, together, client);
    }

    /** The same write with an idempotency key. */
    public ContentWrite keyed(@Nullable Keyed once) {
        return new ContentWrite(path, attributes, condition, guard, timeout, once, begins, ends, together, client);
    }

    /** The same write with more locks and another condition. */
    public ContentWrite under(Guard more) {
        Guard both = more.with(guard.tokens());
        return new ContentWrite(path, attributes, condition, both, timeout, key, begins, ends, together, client);
    }

    /** The same write, with these parts before the bytes sent. */
    public ContentWrite beginningWith(List<Part> parts) {
        return new ContentWrite(path, attributes, condition, guard, timeout, key, parts, ends, together, client);
    }

    /** The same write, with these parts after the bytes sent. */
    public ContentWrite endingWith(List<Part> parts) {
        return new ContentWrite(path, attributes, condition, guard, timeout, key, begins, parts, together, client);
    }

    /** The same write under another precondition. */
    public ContentWrite on(Condition other) {
        return new ContentWrite(path, attributes, other, guard, timeout, key, begins, ends, together, client);
    }

    /** The same write, in one step with these commands. */
    public ContentWrite togetherWith(List<Command> commands) {
        return new ContentWrite(path, attributes, condition, guard, timeout, key, begins, ends, commands, client);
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
        return answer.reply() instanceof Reply.Results results
                ? new RevisionedReply(answer.revision(), results.items().get(0).reply(), answer.replayed())
                : answer;
    }
}
