package io.metroon.gateway.webdav;

import io.metroon.gateway.facade.Exchange;
import io.metroon.gateway.facade.TreeWalk;
import io.metroon.gateway.http.AsyncLoop;
import io.metroon.gateway.http.HeaderNames;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.HttpErrors.Status;
import io.metroon.gateway.http.Response;
import io.metroon.namespace.AccountQuery;
import io.metroon.namespace.Command;
import io.metroon.namespace.Condition;
import io.metroon.namespace.Feature;
import io.metroon.namespace.Guard;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Attributes;
import io.metroon.namespace.model.EntryType;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Name;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * COPY (RFC 4918, 9.8). First copies the entry itself, over an existing destination, then everything below it in
 * batches of {@value #BATCH_ENTRIES} entries, which keeps log entries small. Each file is copied in its current state;
 * files deleted meanwhile are skipped. A directory that is gone may only have been renamed, so it is a failure. Symlinks below
 * the entry are copied as symlinks. A 207 lists what failed.
 */
final class TreeCopy {
    // So a batch copies at most this many times the largest inline content.
    private static final int BATCH_ENTRIES = 32;
    private static final int FAILURES_MAX = 100;
    private static final int OWNER_RIGHTS = 0700;
    private static final Set<ErrorCode> MISSING = Set.of(ErrorCode.ENOENT, ErrorCode.ENOTDIR, ErrorCode.ESTALE);

    private final Exchange call;
    private final FilePath from;
    private final FilePath to;
    private final boolean infinite;
    private final Guard guard;
    private final Map<FilePath, Refusal> failures = new LinkedHashMap<>();

    TreeCopy(Exchange call, FilePath from, FilePath to, boolean infinite, Guard guard) {
        this.call = call;
        this.from = from;
        this.to = to;
        this.infinite = infinite;
        this.guard = guard;
    }

    Future<Response> run(boolean overwrite) {
        Command copy = new Command.Copy(from, true, to, overwrite);
        if (!overwrite && !infinite) {
            return call.execute(copy, Buffer.buffer(), guard)
                    .compose(answer -> finish(answer, false, OptionalLong.empty()));
        }
        Query check = new Query.CheckCopy(from, to, overwrite, infinite);
        return call.query(check, new ReadMode.Linearizable(), call.timeout()).compose(checked -> {
            // This node has applied the revision of the check, so the read needs no other node.
            Future<OptionalLong> before = infinite
                    ? sourceInode(new ReadMode.AtLeast(checked.revision()))
                    : Future.succeededFuture(OptionalLong.empty());
            return before.compose(source -> first(copy, checked).compose(answer -> finish(answer, overwrite, source)));
        });
    }

    /** The walk goes by paths, and so doesn't notice that another directory has taken the name of the source. */
    private Future<OptionalLong> sourceInode(ReadMode mode) {
        return call.query(new Query.GetStat(from, true, false), mode, call.timeout())
                .map(answer -> answer.reply() instanceof Reply.Stated found
                        ? OptionalLong.of(found.stat().inode())
                        : OptionalLong.empty());
    }

    private Future<Response> finish(RevisionedReply answer, boolean overwrite, OptionalLong source) {
        RevisionedReply copy = ofCopy(answer);
        if (overwrite && copy.reply() instanceof Refusal taken && taken.code() == ErrorCode.EEXIST) {
            // Another request has made it since the check.
            throw HttpErrors.refusedAs(Status.CONFLICT, taken, answer.revision());
        }
        Reply.Stated stated = (Reply.Stated) DavRefusals.transferred(copy, from);
        Requests.requireDestination(stated, to, answer);
        boolean replaced = !stated.created() || answer.reply() instanceof Reply.Results;
        Future<Void> below = infinite && stated.stat().type() == EntryType.DIRECTORY
                ? new Members(stated.stat(), answer).copyFrom(source)
                : Future.succeededFuture();
        boolean keyed = call.headers().contains(HeaderNames.IDEMPOTENCY_KEY);
        return below.recover(failure -> Future.failedFuture(
                        HttpErrors.partlyDone(to + " is made or replaced, but may lack entries", failure, keyed)))
                .map(done -> result(replaced).at(answer));
    }

    /**
     * Copies the entry itself. A destination that is a directory or of another type is deleted (RFC 4918, 9.8.4) in the same
     * command, so that a refusal leaves it, and the idempotency key covers both.
     */
    private Future<RevisionedReply> first(Command copy, RevisionedReply checked) {
        if (checked.reply() instanceof Refusal) {
            return Requests.firstAnswerOr(call, checked, copy);
        }
        Command command = checked.reply() instanceof Reply.Stated
                ? new Command.Transaction(List.of(new Command.Delete(to, true, false, Condition.NONE), copy))
                : copy;
        return call.execute(command, Buffer.buffer(), guard);
    }

    /** Leaves the reply to the copy of those to a transaction. */
    private static RevisionedReply ofCopy(RevisionedReply answer) {
        return answer.reply() instanceof Reply.Results both
                ? new RevisionedReply(answer.revision(), both.items().get(1).reply(), answer.replayed())
                : answer;
    }

    /** The copy of a directory that has all rights for its owner while it is filled, and this mode afterwards. */
    private record Opened(FilePath source, long inode, int mode) {}

    /** Copies the entries below the source, into the directory that the first command has made. */
    private final class Members {
        private final Stat made;
        private final @Nullable Anchor anchor;
        private final TreeWalk walk;
        private final boolean resumed;
        /** The deepest first. Each is within the next. */
        private final Deque<Opened> opened = new ArrayDeque<>();

        private long revision;
        /** Asked at the first directory that its owner may not change. */
        private @Nullable Future<Boolean> superuser;

        Members(Stat made, RevisionedReply first) {
            this.made = made;
            resumed = first.replayed();
            revision = first.revision();
            // Another directory may take the name of the destination.
            anchor = call.has(Feature.POSIX) ? new Anchor.Inode(to.names().size(), made.inode()) : null;
            walk = new TreeWalk(call, DavRefusals::found, from, true, first.revision())
                    .skipping((directory, refusal) -> {
                        note(directory, refusal);
                        return true;
                    });
        }

        Future<Void> copyFrom(OptionalLong source) {
            return open(from, made)
                    .compose(none -> AsyncLoop.whileTrue(() -> walk.next().compose(this::copy)))
                    .compose(walked -> closeAllButAbove(from))
                    .compose(closed -> sourceInode(new ReadMode.Linearizable()))
                    .map(now -> {
                        if (!now.equals(source)) {
                            failures.putIfAbsent(
                                    to, new Refusal(ErrorCode.ESTALE, from + ": was replaced meanwhile", from));
                        }
                        return null;
                    });
        }

        private Future<Boolean> copy(List<TreeWalk.Entry> slice) {
            // A symlink may have changed since the check, and the walk would not end.
            if (slice.stream().anyMatch(met -> met.stat().inode() == made.inode())) {
                failures.put(to, new Refusal(ErrorCode.ELOOP, to + ": is now within the source", to));
            }
            if (slice.isEmpty() || failures.containsKey(to)) {
                return Future.succeededFuture(false);
            }
            Future<Void> all = closeAllButAbove(slice.get(0).path());
            for (int first = 0; first < slice.size(); first += BATCH_ENTRIES) {
                List<TreeWalk.Entry> part = slice.subList(first, Math.min(first + BATCH_ENTRIES, slice.size()));
                all = all.compose(done -> batch(part));
            }
            // Only the last entry of a slice can be a directory.
            TreeWalk.Entry last = slice.get(slice.size() - 1);
            return all.compose(done -> open(last.path(), last.stat())).map(true);
        }

        /** Lets the user fill the copy of a directory that its owner may not change. An earlier attempt may have left it open or closed. */
        private Future<Void> open(FilePath source, Stat original) {
            int rights = original.mode() & OWNER_RIGHTS;
            if (original.type() != EntryType.DIRECTORY
                    || rights == OWNER_RIGHTS
                    || call.user().isEmpty()) {
                return Future.succeededFuture();
            }
            if (superuser == null) {
                superuser = call.query(new Query.Account(new AccountQuery.Superuser()))
                        .map(answer -> !(answer.reply() instanceof Refusal));
            }
            return superuser.compose(is -> is ? Future.succeededFuture() : openForOwner(source, rights));
        }

        private Future<Void> openForOwner(FilePath source, int rights) {
            Query copy = new Query.GetStat(moved(source).with(anchor), false, true);
            return call.query(copy, new ReadMode.AtLeast(revision), call.timeout())
                    .compose(answer -> {
                        if (!(answer.reply() instanceof Reply.Stated found)) {
                            return Future.succeededFuture();
                        }
                        int mode = found.stat().mode() | OWNER_RIGHTS;
                        Opened directory = new Opened(source, found.stat().inode(), (mode & ~OWNER_RIGHTS) | rights);
                        opened.push(directory);
                        return setMode(directory, mode);
                    });
        }

        private Future<Void> closeAllButAbove(FilePath source) {
            return AsyncLoop.whileTrue(() -> {
                if (opened.isEmpty()
                        || TreeMethods.isWithin(source, opened.element().source())) {
                    return Future.succeededFuture(false);
                }
                Opened filled = opened.pop();
                return setMode(filled, filled.mode()).map(true);
            });
        }

        private Future<Void> setMode(Opened directory, int mode) {
            FilePath copy = moved(directory.source());
            Anchor same = anchor == null ? null : new Anchor.Inode(copy.names().size(), directory.inode());
            Attributes attributes = new Attributes(mode, null, null, null, null, null, Map.of(), null);
            Command set = new Command.SetAttributes(copy.with(same), false, true, attributes, Condition.NONE);
            return call.executeNext(set, guard).map(answer -> {
                if (answer.reply() instanceof Refusal refusal) {
                    note(directory.source(), refusal);
                }
                return null;
            });
        }

        private Future<Void> batch(List<TreeWalk.Entry> part) {
            List<Command.Keyed> items = new ArrayList<>();
            for (TreeWalk.Entry met : part) {
                items.add(new Command.Keyed(
                        new Command.Copy(met.path(), false, moved(met.path()).with(anchor), false), null));
            }
            return call.executeNext(new Command.Batch(items), guard).map(answer -> {
                revision = answer.revision();
                List<Reply.Result> results = ((Reply.Results) DavRefusals.made(answer)).items();
                for (int i = 0; i < results.size(); i++) {
                    if (results.get(i).reply() instanceof Refusal refusal && isFailure(part.get(i), refusal)) {
                        note(part.get(i).path(), refusal);
                    }
                }
                return null;
            });
        }

        /** The first attempt may have ended anywhere, so a retry adds what is missing and leaves the rest. */
        private boolean isFailure(TreeWalk.Entry met, Refusal refusal) {
            boolean deletedFile = met.stat().type() != EntryType.DIRECTORY
                    && refusal.code() == ErrorCode.ENOENT
                    && met.path().equals(refusal.path());
            return !deletedFile && !(resumed && refusal.code() == ErrorCode.EEXIST);
        }
    }

    private FilePath moved(FilePath source) {
        List<Name> names = new ArrayList<>(to.names());
        names.addAll(source.names().subList(from.names().size(), source.names().size()));
        return new FilePath(names);
    }

    /** Records a failure, unless one above the entry explains it (RFC 4918, 9.8.3). */
    private void note(FilePath source, Refusal refusal) {
        FilePath failed = moved(source);
        FilePath missing = refusal.path();
        if (missing != null && MISSING.contains(refusal.code())) {
            // It stands for all that would be below it.
            FilePath copy = TreeMethods.isWithin(missing, from) ? moved(missing) : missing.with(null);
            failed = TreeMethods.isWithin(copy, to) ? copy : to;
        }
        boolean explained = false;
        for (FilePath earlier : failures.keySet()) {
            explained |= failed.equals(earlier) || TreeMethods.isWithin(failed, earlier);
        }
        if (!explained && (failures.size() < FAILURES_MAX || failed.equals(to))) {
            failures.put(failed, refusal);
        }
    }

    private Response result(boolean replaced) {
        if (failures.isEmpty()) {
            return Response.empty(replaced ? Response.NO_CONTENT : Response.CREATED);
        }
        return Multistatus.of(failures);
    }
}
