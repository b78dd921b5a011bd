package io.metroon.namespace.batch;

import io.metroon.namespace.Command;
import io.metroon.namespace.Guard;
import io.metroon.namespace.IdempotencyKey;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.codec.ReplyCodec;
import io.metroon.namespace.model.Caller;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Executes a batch in as many log entries as its work needs. An entry that has used up its budget ends its results with EAGAIN. Reads
 * at that point are then answered as queries, off the apply thread, and the next entry begins with the next change.
 *
 * <p>If the batch has an idempotency key, each further entry has one made of the first entry's revision and its own position. The first
 * entry's stored reply says when it was applied and where it ended, so a retry finds the same parts, and executes only those that are missing. It reads again.
 */
public final class SplitBatch {
    /** The replies of a batch are kept in memory and may be stored. After this many bytes, its other operations are refused. */
    public static final long REPLY_BYTES_MAX = 4 << 20;

    /** The result of these operations. */
    public static final Reply.Result TOO_MANY_BYTES = new Reply.Result(
            new Refusal(ErrorCode.E2BIG, "the replies of one batch pass " + REPLY_BYTES_MAX + " bytes", null), false);

    private final NamespaceService service;
    private final Log log;
    private final @Nullable Caller caller;
    private final Guard guard;
    private final List<Command.Keyed> items;
    private final @Nullable IdempotencyKey key;
    private final long deadlineNanos;
    private final List<Reply.Result> results = new ArrayList<>();
    /** Twice as many as the last entry has executed: every replica would decode the others in vain. */
    private int partItems = 1;

    private long replyBytes;
    private long firstRevision;
    private long revision;
    private boolean replayed = true;

    /** Executes a command as one log entry. */
    @FunctionalInterface
    public interface Log {
        /** As {@link NamespaceService#execute}. */
        CompletionStage<RevisionedReply> append(Command command, @Nullable IdempotencyKey key, Duration timeout);
    }

    private SplitBatch(
            NamespaceService service, Log log, Command command, @Nullable IdempotencyKey key, long deadlineNanos) {
        this.service = service;
        this.log = log;
        this.key = key;
        this.deadlineNanos = deadlineNanos;
        caller = command instanceof Command.As as ? as.caller() : null;
        Command own = command instanceof Command.As as ? as.command() : command;
        guard = own instanceof Command.Guarded guarded ? guarded.guard().tokensOnly() : Guard.NONE;
        items = ((Command.Batch) (own instanceof Command.Guarded guarded ? guarded.command() : own)).items();
    }

    /**
     * Executes any command. The reply to a batch has all results, and the revision of its last entry.
     *
     * @param service without a caller; it answers the reads
     */
    public static CompletionStage<RevisionedReply> execute(
            NamespaceService service, Log log, Command command, @Nullable IdempotencyKey key, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        return log.append(command, key, timeout)
                .thenCompose(first -> isPartial(first.reply())
                        ? new SplitBatch(service, log, command, key, deadlineNanos)
                                .applied(first)
                                .exceptionally(SplitBatch::unknown)
                        : CompletableFuture.completedFuture(first));
    }

    private static boolean isPartial(Reply reply) {
        return reply instanceof Reply.Results all
                && !all.items().isEmpty()
                && isPostponed(all.items().get(all.items().size() - 1));
    }

    /** Whether a result stands for its operation and all later ones, which the entry has not executed. */
    public static boolean isPostponed(Reply.Result result) {
        return result.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EAGAIN;
    }

    /** A part has taken effect, so no failure may say that nothing happened. */
    private static RevisionedReply unknown(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof ServiceException) {
            throw new ServiceException(
                    ServiceException.Kind.OUTCOME_UNKNOWN,
                    "a part of the batch is done, the rest may not be: " + cause.getMessage());
        }
        throw new CompletionException(cause);
    }

    private CompletionStage<RevisionedReply> applied(RevisionedReply part) {
        if (part.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.EKEYEXPIRED) {
            // An earlier attempt has executed this part, and nothing says what it did or where it ended.
            return CompletableFuture.completedFuture(part);
        }
        revision = part.revision();
        firstRevision = firstRevision == 0 ? revision : firstRevision;
        replayed &= part.replayed();
        if (part.reply() instanceof Reply.Results done) {
            partItems = 2 * done.items().size();
            for (Reply.Result result : done.items()) {
                if (!isPostponed(result)) {
                    add(part.replayed() ? new Reply.Result(result.reply(), true) : result);
                }
            }
        } else {
            refuseRest(new Reply.Result(part.reply(), false));
        }
        return next();
    }

    private void add(Reply.Result result) {
        results.add(result);
        replyBytes += ReplyCodec.bytes(result.reply());
    }

    private void refuseRest(Reply.Result refusal) {
        results.addAll(Collections.nCopies(items.size() - results.size(), refusal));
    }

    private CompletionStage<RevisionedReply> next() {
        if (replyBytes >= REPLY_BYTES_MAX) {
            refuseRest(TOO_MANY_BYTES);
        }
        if (results.size() == items.size()) {
            return CompletableFuture.completedFuture(
                    new RevisionedReply(revision, new Reply.Results(results), replayed));
        }
        Duration left = Duration.ofNanos(deadlineNanos - System.nanoTime());
        if (left.isNegative()) {
            return CompletableFuture.failedFuture(
                    new ServiceException(ServiceException.Kind.UNAVAILABLE, "its time is over"));
        }
        List<Command.Keyed> rest = items.subList(results.size(), items.size());
        List<Query> reads = rest.stream()
                .takeWhile(item -> item.operation() instanceof Query)
                .map(item -> (Query) item.operation())
                .toList();
        if (!reads.isEmpty()) {
            NamespaceService reader = caller == null ? service : service.as(caller);
            return reader.query(reads, new ReadMode.AtLeast(revision, true), left)
                    .thenCompose(this::read);
        }
        Command part =
                guard.around(new Command.Batch(rest.stream().limit(partItems).toList()));
        return log.append(caller == null ? part : new Command.As(caller, part), keyOfPart(), left)
                .thenCompose(this::applied);
    }

    private CompletionStage<RevisionedReply> read(RevisionedReply answer) {
        for (Reply.Result result : ((Reply.Results) answer.reply()).items()) {
            if (replyBytes >= REPLY_BYTES_MAX) {
                break;
            }
            add(
                    result.reply() instanceof Reply.Listed page && page.cursor() != null
                            ? new Reply.Result(pageTooSmall(page.path()), false)
                            : result);
        }
        return next();
    }

    /** The refusal of a listing in a batch with changes, which has no further pages. */
    public static Refusal pageTooSmall(FilePath directory) {
        return new Refusal(ErrorCode.E2BIG, directory + ": the directory does not fit into one page", directory);
    }

    private @Nullable IdempotencyKey keyOfPart() {
        return key == null ? null : key.ofPart(firstRevision, results.size());
    }
}
