package io.metroon.gateway.webhdfs;

import io.metroon.gateway.admission.HeapSize;
import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a tree whose permissions are too many to check in one log entry. A directory loses a page of entries at a time, until the
 * rest can go at once. Memory holds one page and the directories above it. Confined to one event loop.
 */
final class LargeDelete {
    private static final int PAGE_ENTRIES = 1_000;

    private final Exchange call;
    private final boolean freesQuota;

    /** The directories that were too large, the deepest first. */
    private final Deque<FilePath> large = new ArrayDeque<>();

    /** The answer to the latest delete of a directory. */
    private RevisionedReply latest;

    LargeDelete(Exchange call, boolean freesQuota, RevisionedReply tooLarge) {
        this.call = call;
        this.freesQuota = freesQuota;
        latest = tooLarge;
    }

    static boolean isNeeded(RevisionedReply answer) {
        return answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.E2BIG;
    }

    /** Whether an entry is missing, or was moved. */
    static boolean isGone(Reply reply) {
        return reply instanceof Refusal refusal
                && (refusal.code() == ErrorCode.ENOENT
                        || refusal.code() == ErrorCode.ENOTDIR
                        || refusal.code() == ErrorCode.ESTALE);
    }

    /** Returns the answer for the top directory. Fails at the first entry that may not be deleted. */
    Future<RevisionedReply> run(FilePath top) {
        return query(new Query.GetStat(top, false, true)).compose(found -> {
            if (!(found.reply() instanceof Reply.Stated directory)) {
                return Future.succeededFuture(found);
            }
            large.push(anchored(top, directory.stat()));
            return AsyncLoop.whileTrue(this::step).map(done -> latest);
        });
    }

    /** Keeps the delete out of a directory or symlink that takes the name meanwhile. */
    private FilePath anchored(FilePath path, Stat directory) {
        return call.has(Feature.POSIX) ? path.with(new Anchor.Inode(path.names().size(), directory.inode())) : path;
    }

    private Future<Boolean> step() {
        int depth = large.size();
        Future<Void> done = isNeeded(latest) ? deletePage(large.element(), null) : Future.succeededFuture();
        // The page may have led to a large subdirectory, which then goes first.
        return done.compose(none -> large.size() > depth ? Future.succeededFuture() : deleteTree(large.pop()))
                .map(none -> !large.isEmpty());
    }

    private Future<Void> deleteTree(FilePath directory) {
        Command delete = new Command.Delete(directory, true, false, Condition.NONE, freesQuota);
        return call.executeNext(delete, Guard.NONE).map(answer -> {
            latest = answer;
            if (isNeeded(answer)) {
                large.push(directory);
            } else {
                requireDoneOrGone(answer.reply(), answer);
            }
            return null;
        });
    }

    private Future<Void> deletePage(FilePath directory, @Nullable String cursor) {
        return query(new Query.GetPage(directory, PAGE_ENTRIES, cursor, null)).compose(answer -> {
            if (isGone(answer.reply())) {
                return Future.succeededFuture();
            }
            Reply.Listed page = (Reply.Listed) HdfsResponses.found(answer);
            if (page.entries().isEmpty()) {
                if (page.cursor() != null) {
                    return deletePage(directory, page.cursor());
                }
                // Something other than its entries is too large, so no further attempt would succeed.
                throw HdfsResponses.refused(latest, (Refusal) latest.reply());
            }
            long bytes = HeapSize.of(page);
            call.keep(bytes);
            return deleteFiles(directory, page)
                    .compose(none -> deleteSubdirectories(directory, page))
                    .onComplete(done -> call.keep(-bytes));
        });
    }

    private Future<Void> deleteFiles(FilePath directory, Reply.Listed page) {
        List<Command.Keyed> deletes = page.entries().stream()
                .filter(entry -> entry.stat().type() != EntryType.DIRECTORY)
                .map(entry -> directory.child(entry.name()).with(directory.anchor()))
                .map(file -> new Command.Keyed(new Command.Delete(file, false, false, Condition.NONE), null))
                .toList();
        if (deletes.isEmpty()) {
            return Future.succeededFuture();
        }
        return call.executeNext(new Command.Batch(deletes), Guard.NONE).map(answer -> {
            for (Reply.Result result : ((Reply.Results) HdfsResponses.found(answer)).items()) {
                requireDoneOrGone(result.reply(), answer);
            }
            return null;
        });
    }

    /** One by one, since each can take long to check, and only up to the first that is too large. */
    private Future<Void> deleteSubdirectories(FilePath directory, Reply.Listed page) {
        Iterator<Reply.Entry> left = page.entries().stream()
                .filter(entry -> entry.stat().type() == EntryType.DIRECTORY)
                .iterator();
        return AsyncLoop.whileTrue(() -> {
            if (!left.hasNext()) {
                return Future.succeededFuture(false);
            }
            Reply.Entry next = left.next();
            return deleteTree(anchored(directory.child(next.name()), next.stat()))
                    .map(none -> !isNeeded(latest));
        });
    }

    private static void requireDoneOrGone(Reply reply, RevisionedReply answer) {
        if (reply instanceof Refusal refusal && !isGone(refusal)) {
            throw HdfsResponses.refused(answer, refusal);
        }
    }

    /** An older state would show entries that are deleted. */
    private Future<RevisionedReply> query(Query query) {
        return call.query(query, call.readMode().from(latest.revision()), call.timeout());
    }
}
