package io.metroon.gateway.rest;

import io.metroon.gateway.http.BodyOutput;
import io.metroon.namespace.ChangeWatch;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.ServiceException;
import io.metroon.namespace.model.FilePath;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Sends the changes at and below one path to one client. It keeps no changes: it reads the next ones when the client has taken
 * those before, and tells a gap if the node has forgotten them meanwhile. Each time, the namespace checks the caller's rights.
 *
 * <p>Confined to the event loop of its request, but for the methods that say so.
 */
final class ChangeStream {
    /** A node that has lost its cluster must not pretend that nothing changes. */
    private static final ReadMode RECENT = new ReadMode.Bounded(ChangeStreams.PROGRESS_INTERVAL);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    /** More are written on a worker thread, to keep the event loop free. */
    private static final int CHANGES_ON_LOOP_MAX = 1_000;

    /**
     * After telling changes, a stream lets the next ones gather for this long. A read and a message for each would slow
     * down a client that makes one change after the other and watches them too, as a mount does.
     */
    private static final long PAUSE_MILLIS = 10;

    /** Each pause that has changes makes the next a millisecond longer, up to this. So only a long series of changes is told later. */
    private static final long PAUSE_MILLIS_MAX = 40;

    private final ChangeStreams streams;
    private final NamespaceService service;
    private final long loginUntilMillis;
    private final FilePath path;
    private final BodyOutput out;
    private final boolean live;
    private final Context context = Objects.requireNonNull(Vertx.currentContext());
    private final ChangeWatch watch;
    private final Promise<Void> finished = Promise.promise();
    /** The client has been told everything up to this revision. */
    private long told;

    private long pauseMillis = PAUSE_MILLIS;
    private boolean upToDate;
    private boolean busy;
    private boolean changedMeanwhile;
    private boolean progressDue = true;

    /**
     * A stream; {@link #start} begins it.
     *
     * @param service with the rights of the caller
     * @param loginUntilMillis when these rights end without the namespace knowing, in milliseconds since 1970
     * @param live whether it goes on when the client is up to date
     */
    ChangeStream(
            ChangeStreams streams,
            NamespaceService service,
            long loginUntilMillis,
            FilePath path,
            BodyOutput out,
            boolean live) {
        this.streams = streams;
        this.service = service;
        this.loginUntilMillis = loginUntilMillis;
        this.path = path;
        this.out = out;
        this.live = live;
        watch = service.watch(path, () -> context.runOnContext(here -> advance()));
    }

    /**
     * Begins after a revision. Completes when the stream ends.
     *
     * @param newest revision of the cluster
     */
    Future<Void> start(long after, long newest) {
        out.onClose(this::finish);
        told = Math.min(after, newest);
        if (!streams.add(this, context.owner())) {
            end("this node is shutting down");
        } else if (after > newest) {
            // The client knows a revision that a restored backup doesn't have.
            write(ChangeEvents.gap(newest), 0, true);
        } else {
            advance();
        }
        return finished.future();
    }

    private void advance() {
        changedMeanwhile |= busy;
        if (!busy && !finished.future().isComplete()) {
            busy = true;
            streams.enter(this);
        }
    }

    /** {@link #read}, from any thread. */
    void readSoon() {
        context.runOnContext(here -> read());
    }

    /** Reads the next changes. The stream holds memory for the longest message. */
    void read() {
        if (System.currentTimeMillis() >= loginUntilMillis) {
            end("the token has expired");
        }
        if (finished.future().isComplete()) {
            streams.release(ChangeStreams.MESSAGE_BYTES_MAX);
            return;
        }
        if (upToDate) {
            told = Math.max(told, watch.quietUntil());
        }
        upToDate = false;
        changedMeanwhile = false;
        watch.rearm();
        progressDue |= watch.takeNudge();
        Future.fromCompletionStage(service.query(new Query.GetChanges(path, told), RECENT, TIMEOUT), context)
                .compose(this::messages)
                .onSuccess(text -> write(text, ChangeStreams.MESSAGE_BYTES_MAX, !upToDate))
                .onFailure(this::fail);
    }

    private Future<Buffer> messages(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal) {
            return Future.failedFuture(refusal.detail());
        }
        Reply.Changes changes = (Reply.Changes) answer.reply();
        int count = changes.revisions().stream()
                .mapToInt(revision -> revision.changes().size())
                .sum();
        Future<Buffer> messages = changes.gap()
                ? Future.succeededFuture(ChangeEvents.gap(changes.through()))
                : count > CHANGES_ON_LOOP_MAX
                        ? context.executeBlocking(() -> ChangeEvents.changes(changes.revisions()), false)
                        : Future.succeededFuture(ChangeEvents.changes(changes.revisions()));
        return messages.map(text -> {
            told = changes.through();
            upToDate = told >= answer.revision();
            if (upToDate && progressDue) {
                progressDue = false;
                text.appendBuffer(ChangeEvents.progress(told));
            }
            return text;
        });
    }

    /**
     * Writes messages. Until the client has taken them, nothing more is read, so a slow client costs no more than these.
     *
     * @param held memory that the stream holds, which is given back
     * @param more whether there is more to read
     */
    private void write(Buffer text, long held, boolean more) {
        busy = true;
        long kept = Math.min(held, text.length());
        streams.release(held - kept);
        Future<Void> written = text.length() == 0 ? Future.succeededFuture() : out.write(text);
        written.onComplete(result -> {
            streams.release(kept);
            if (result.failed()) {
                busy = false;
                lose(result.cause());
            } else if (more || !live || held == 0 || text.length() == 0) {
                goOn(more);
            } else {
                long unused = context.owner().setTimer(pauseMillis, timer -> endPause());
            }
        });
    }

    private void endPause() {
        pauseMillis = changedMeanwhile ? Math.min(PAUSE_MILLIS_MAX, pauseMillis + 1) : PAUSE_MILLIS;
        goOn(false);
    }

    private void goOn(boolean more) {
        busy = false;
        if (!more && !live) {
            finish();
        } else if (more || changedMeanwhile) {
            advance();
        }
    }

    private void lose(Throwable cause) {
        if (cause instanceof TimeoutException) {
            // Arrives if the client reads after all, before its connection has been silent for too long.
            streams.countSlow();
            end("the client reads too slowly");
        } else {
            finish();
        }
    }

    private void fail(Throwable cause) {
        streams.release(ChangeStreams.MESSAGE_BYTES_MAX);
        busy = false;
        ServiceException refused = ServiceException.in(cause).orElse(null);
        // An overloaded node goes on with the next tick.
        if (refused == null || refused.kind() != ServiceException.Kind.OVERLOADED) {
            end(String.valueOf((refused == null ? cause : refused).getMessage()));
        }
    }

    /** Asks the node whether it still hears of its cluster; answers with the reason if not. From any thread. */
    void checkNode(Consumer<Optional<String>> then) {
        Query cheap = new Query.GetStat(FilePath.ROOT, true, true);
        service.query(cheap, RECENT, TIMEOUT)
                .whenComplete((answer, failure) -> then.accept(ServiceException.in(failure)
                        .filter(refused -> refused.kind() == ServiceException.Kind.UNAVAILABLE)
                        .map(Throwable::getMessage)));
    }

    /** Tells the client how far it is. From any thread. */
    void progressSoon() {
        context.runOnContext(here -> {
            progressDue = true;
            // Who has asked as a user must still be one. Otherwise nothing needs to be read.
            if (upToDate && !busy && !service.hasUsers()) {
                told = Math.max(told, watch.quietUntil());
                progressDue = false;
                write(ChangeEvents.progress(told), 0, false);
            } else {
                advance();
            }
        });
    }

    /** Ends the stream. From any thread. */
    void endSoon(String reason) {
        context.runOnContext(here -> end(reason));
    }

    private void end(String reason) {
        if (!finished.future().isComplete()) {
            Future<Void> unused = out.write(ChangeEvents.end(told, reason));
            finish();
        }
    }

    private void finish() {
        if (finished.tryComplete()) {
            watch.close();
            streams.remove(this, context.owner());
        }
    }
}
