package io.metroon.client;

import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to one endpoint after the other until one gives a final reply or time is up. Every attempt of a
 * change carries the same idempotency key, so a second attempt returns the result of the first instead of repeating the
 * change.
 *
 * <p>Futures complete on a transport thread: with a final reply, which may be a refusal, with an
 * {@link UnavailableException} if nothing changed, or with an {@link OutcomeUnknownException}.
 */
final class RetryingSender {
    /** How long an upload or a download may pause: a server whose disks are busy can be silent for a while. */
    static final Duration CONTENT_IDLE = Duration.ofSeconds(60);

    private static final Duration IN_PROGRESS_PAUSE = Duration.ofMillis(250);
    private static final int RESTARTS_MAX = 5;
    private static final int BULK_BYTES = 16 << 10;
    /** After a node refused protobuf: while a cluster is upgraded, some nodes know it and some don't. */
    private static final long JSON_ONLY_NANOS = Duration.ofSeconds(30).toNanos();

    final AtomicLong sent = new AtomicLong();
    private final Transport transport;
    final Endpoints endpoints;
    private final Discovery discovery;
    private final Duration attemptTimeout;
    private final AttemptTimeout ofReads;
    private final AttemptTimeout ofChanges;

    /** Apart from the others, so that bulk writes don't keep the renewal of a lease at a node that hangs. */
    private final AttemptTimeout ofBulk;

    private final LongSupplier nanoClock;
    private final AtomicLong revisionSeen = new AtomicLong();
    private final TlsMismatches mismatches;
    private volatile boolean closed;
    private volatile boolean protobufSeen;
    private volatile long protobufFromNanos;

    /**
     * A sender.
     *
     * @param attemptTimeout how long to wait for one endpoint before trying another
     */
    RetryingSender(
            Transport transport,
            Endpoints endpoints,
            Discovery discovery,
            Duration attemptTimeout,
            LongSupplier nanoClock) {
        this.transport = transport;
        mismatches = new TlsMismatches(transport);
        this.endpoints = endpoints;
        this.discovery = discovery;
        this.attemptTimeout = attemptTimeout;
        ofReads = new AttemptTimeout(attemptTimeout);
        ofChanges = new AttemptTimeout(attemptTimeout);
        ofBulk = new AttemptTimeout(attemptTimeout);
        this.nanoClock = nanoClock;
        this.protobufFromNanos = nanoClock.getAsLong();
    }

    /** Starts no more attempts. The transport may stay open for other clients. */
    void close() {
        closed = true;
    }

    /** The newest revision in all replies so far. */
    long revisionSeen() {
        return revisionSeen.get();
    }

    /** Whether requests can be in protobuf: a node has replied in it, and none refused it lately. */
    boolean knowsProtobuf() {
        return protobufSeen && nanoClock.getAsLong() - protobufFromNanos >= 0;
    }

    /** Sends a request until there is a final reply or the clock reaches {@code deadlineNanos}. */
    CompletableFuture<HttpReply> send(HttpCall call, long deadlineNanos) {
        sent.incrementAndGet();
        discovery.touch();
        Attempts attempts = new Attempts(call, deadlineNanos, exchange(call, deadlineNanos));
        attempts.next();
        return attempts.answer;
    }

    /** Content may be on its way to or from a bucket. A large write is limited by silence, as an upload is; a read leaves time for another node. */
    private Exchange exchange(HttpCall call, long deadlineNanos) {
        if (!call.target().startsWith("/v1/content/")
                || (call.changes() && call.body().length <= RequestBatcher.CONTENT_MAX)) {
            return transport::send;
        }
        return (to, whole, timeout) -> transport.sendPatiently(
                to,
                whole,
                timeout,
                call.changes()
                        ? CONTENT_IDLE
                        : Duration.ofNanos(
                                Math.min(CONTENT_IDLE.toNanos(), (deadlineNanos - nanoClock.getAsLong()) / 4 * 3)));
    }

    /**
     * Downloads content. If the connection breaks, requests the rest from any endpoint.
     *
     * @param timeout how long to try, counted from the last byte received
     * @param firstByte how long one endpoint may take before the first byte
     */
    CompletableFuture<HttpReply> download(HttpCall call, Duration timeout, Duration firstByte, Download download) {
        return stream(
                call,
                timeout,
                (to, whole, attemptTimeout) -> transport
                        .download(to, download.rest(whole), firstByte, download)
                        .exceptionallyCompose(
                                lost -> CompletableFuture.failedFuture(download.failure(Pending.cause(lost)))),
                download::advanced,
                () -> false,
                () -> false);
    }

    private CompletableFuture<HttpReply> stream(
            HttpCall call,
            Duration timeout,
            Exchange exchange,
            BooleanSupplier progressed,
            BooleanSupplier readAll,
            BooleanSupplier unopened) {
        Attempts attempts = new Attempts(call, deadline(timeout), exchange);
        attempts.timeout = timeout;
        attempts.progressed = progressed;
        attempts.readAll = readAll;
        attempts.unopened = unopened;
        attempts.next();
        return attempts.answer;
    }

    /** The end of a timeout that starts now, on this sender's clock. */
    long deadline(Duration timeout) {
        return nanoClock.getAsLong() + timeout.toNanos();
    }

    /** How long to wait for one endpoint before trying another. */
    Duration attemptTimeout() {
        return attemptTimeout;
    }

    /**
     * Uploads content. An attempt may last as long as bytes are sent. After a broken connection the timeout starts
     * again, up to {@value #RESTARTS_MAX} times.
     */
    CompletableFuture<HttpReply> upload(HttpCall call, Duration timeout, ContentSource source, Executor reader) {
        AtomicInteger restarts = new AtomicInteger();
        AtomicBoolean readAll = new AtomicBoolean();
        AtomicBoolean unopened = new AtomicBoolean();
        ContentSource watched = ContentUpload.onEnd(
                () -> {
                    unopened.set(true);
                    InputStream content = source.open();
                    unopened.set(false);
                    return content;
                },
                () -> readAll.set(true));
        return stream(
                call,
                timeout,
                (to, whole, attemptTimeout) -> transport.upload(to, whole, CONTENT_IDLE, watched, reader),
                () -> restarts.incrementAndGet() <= RESTARTS_MAX,
                readAll::get,
                unopened::get);
    }

    /** Sends a request to one endpoint. */
    private interface Exchange {
        CompletableFuture<HttpReply> start(java.net.URI endpoint, HttpCall call, Duration timeout);
    }

    /**
     * The attempts of one call. Each starts after the previous one has ended, so no state is shared between threads.
     */
    private final class Attempts {
        private final CompletableFuture<HttpReply> answer = new CompletableFuture<>();
        private HttpCall call;
        private long deadlineNanos;
        private final Exchange exchange;
        /** Starts again after a lost connection when {@link #progressed}. */
        private Duration timeout = Duration.ZERO;

        private BooleanSupplier progressed = () -> false;

        /** Whether an attempt has read all of an upload's source. No node stores a part. */
        private BooleanSupplier readAll = () -> false;

        /** Whether the last attempt could not open an upload's source. */
        private BooleanSupplier unopened = () -> false;

        /** Twice the time of the last attempt that timed out: the node may only have been slow. */
        private long backoffNanos;

        private boolean maybeHappened;
        private boolean askedForReplay;
        private @Nullable String lastFailure;
        /** The last reply, if its node has given up on the body. */
        private @Nullable HttpReply stalled;

        Attempts(HttpCall call, long deadlineNanos, Exchange exchange) {
            this.call = call;
            this.deadlineNanos = deadlineNanos;
            this.exchange = exchange;
        }

        void next() {
            long now = nanoClock.getAsLong();
            Endpoints.Choice choice = endpoints.next(now);
            long remaining = deadlineNanos - now;
            if (closed || remaining <= choice.waitNanos()) {
                giveUp();
            } else if (choice.waitNanos() > 0) {
                transport.schedule(Duration.ofNanos(choice.waitNanos()), this::next);
            } else {
                // A request that can't be repeated gets all the remaining time.
                boolean once = call.repeat() == HttpCall.Repeat.ONCE;
                attempt(
                        choice.uri(),
                        Duration.ofNanos(once ? remaining : Math.min(remaining, attemptNanos(remaining))));
            }
        }

        private long attemptNanos(long remainingNanos) {
            // A long body needs time to travel: a second for each MiB.
            long least = attemptTimeout.plusSeconds(call.body().length >> 20).toNanos();
            // Slow answers of the past leave some time for another node.
            long usual = Math.min(adaptive().nanos(), remainingNanos / 4 * 3);
            return Math.max(Math.max(least, usual), backoffNanos);
        }

        private AttemptTimeout adaptive() {
            if (!call.changes()) {
                return ofReads;
            }
            return call.body().length < BULK_BYTES ? ofChanges : ofBulk;
        }

        private void attempt(java.net.URI endpoint, Duration timeout) {
            long began = nanoClock.getAsLong();
            Pending.whenDone(start(endpoint, timeout), (reply, failure) -> {
                try {
                    long took = nanoClock.getAsLong() - began;
                    // Timers have whole milliseconds. A stream lasts as long as its bytes need.
                    if (reply == null && took > timeout.toNanos() / 10 * 9) {
                        backoffNanos = 2 * timeout.toNanos();
                    } else if (reply != null && reply.status() < 300 && this.timeout.isZero()) {
                        adaptive().answered(took);
                    }
                    if (reply != null) {
                        answered(endpoint, reply);
                    } else {
                        failed(endpoint, Pending.cause(Objects.requireNonNull(failure)));
                    }
                } catch (RuntimeException | Error unexpected) {
                    maybeHappened = true;
                    lastFailure = endpoint + ": " + unexpected;
                    giveUp();
                }
            });
        }

        /** Nobody would see an exception on the threads of the transport, and the call would never end. */
        private CompletableFuture<HttpReply> start(java.net.URI endpoint, Duration timeout) {
            try {
                return exchange.start(endpoint, call, timeout);
            } catch (RuntimeException | Error unexpected) {
                return CompletableFuture.failedFuture(unexpected);
            }
        }

        private void answered(java.net.URI endpoint, HttpReply reply) {
            mismatches.answered();
            revisionSeen.accumulateAndGet(reply.revision(), Math::max);
            if (reply.revision() > 0) {
                endpoints.reachedANode();
            }
            protobufSeen |= reply.protobuf();
            stalled = reply.isStalled() ? reply : null;
            if (stalled != null) {
                restartIfProgressed();
            }
            // Outside sessions a node says this only of a key that it has executed, perhaps for another process.
            maybeHappened |= reply.isKeyExpired() && !IdempotencyKeys.isNumbered(call.key());
            Supplier<HttpCall> inJson = reply.typeUnknown() ? call.inJson() : null;
            if (inJson != null) {
                protobufFromNanos = nanoClock.getAsLong() + JSON_ONLY_NANOS;
            }
            if (inJson != null && !(maybeHappened && call.changes())) {
                call = inJson.get();
                next();
            } else if (call.repeat() == HttpCall.Repeat.ONCE && reply.isInProgress()) {
                lastFailure = endpoint + ": " + OperationReply.of(reply).detail();
                endpoints.answered(endpoint);
                transport.schedule(IN_PROGRESS_PAUSE, () -> askAgain(endpoint));
            } else if (reply.nothingHappened() || reply.unknown() || inJson != null || hasLostRoute(reply)) {
                // A change that may have happened keeps its bytes: with others its key would be refused.
                maybeHappened |= reply.unknown();
                lastFailure = endpoint + ": " + OperationReply.of(reply).detail();
                rest(endpoint, reply);
                discovery.trouble();
                nextUnlessOnce();
            } else if (maybeHappened && call.changes() && saysNothingOfEarlier(reply)) {
                lastFailure = endpoint + ": " + OperationReply.of(reply).detail();
                endpoints.answered(endpoint);
                askForReplay(reply);
            } else {
                endpoints.answered(endpoint);
                answer.complete(call.marksReplayedRefusals() ? reply.ofOwnRoute() : reply);
            }
        }

        /** Before the first answer of a node, a wrong endpoint is more likely. And a proxy may pass on nothing but {@code /v1}. */
        private boolean hasLostRoute(HttpReply reply) {
            return reply.isOfProxy() && call.marksReplayedRefusals() && endpoints.hasReachedANode();
        }

        /** Not if the time may end before the answer, which would leave the outcome unknown. */
        private void askAgain(java.net.URI endpoint) {
            Duration remaining = Duration.ofNanos(deadlineNanos - nanoClock.getAsLong());
            if (closed) {
                giveUp();
            } else if (remaining.compareTo(attemptTimeout) < 0) {
                answer.completeExceptionally(new UnavailableException(String.valueOf(lastFailure), true));
            } else {
                attempt(endpoint, remaining);
            }
        }

        /** Whether only this attempt is known to have done nothing. */
        private boolean saysNothingOfEarlier(HttpReply reply) {
            if (reply.status() < 300) {
                return false;
            }
            if (reply.isOfProxy() || reply.status() == HttpReply.PROXY_LOGIN_REQUIRED) {
                return true;
            }
            if (!call.marksReplayedRefusals()) {
                return reply.status() == 401 || reply.status() == 507 || reply.isKeyExpired();
            }
            return call.isBatch() || !(reply.replayed() || (reply.refusesByState() && !isEarly(reply)));
        }

        /** Whether the file may only have been too short so far. */
        private boolean isEarly(HttpReply refusal) {
            return refusal.status() == 412 && call.waitsForSize();
        }

        /** A refusal that the table of keys has stored comes back as a replay, and then holds for all attempts. */
        private void askForReplay(HttpReply refusal) {
            if (isEarly(refusal)) {
                transport.schedule(IN_PROGRESS_PAUSE, this::next);
            } else if (refusal.isKeyExpired()) {
                answer.completeExceptionally(
                        unknown().initCause(OperationReply.of(refusal).refusal()));
            } else if (askedForReplay || call.isBatch()) {
                giveUp();
            } else {
                askedForReplay = true;
                next();
            }
        }

        private void rest(java.net.URI endpoint, HttpReply reply) {
            long now = nanoClock.getAsLong();
            if (reply.retryAfterMillis() > 0) {
                endpoints.rest(
                        endpoint,
                        now + Duration.ofMillis(reply.retryAfterMillis()).toNanos());
            } else {
                endpoints.failed(endpoint, now);
            }
        }

        private void failed(java.net.URI endpoint, Throwable failure) {
            if (failure instanceof UncheckedIOException && maybeHappened && readAll.getAsBoolean()) {
                lastFailure = failure.getMessage();
                giveUp();
                return;
            }
            if (failure instanceof UncheckedIOException
                    && stalled != null
                    && unopened.getAsBoolean()
                    && !maybeHappened) {
                // The source can't be read again, and only the node knows why that was needed.
                answer.complete(stalled);
                return;
            }
            if (failure instanceof MetroonException || failure instanceof UncheckedIOException) {
                answer.completeExceptionally(failure);
                return;
            }
            if (failure instanceof TransportFailure known && known.sent()) {
                restartIfProgressed();
            }
            maybeHappened |= !(failure instanceof TransportFailure known) || known.sent();
            lastFailure = failure.getMessage();
            endpoints.failed(endpoint, nanoClock.getAsLong());
            Optional<String> hopeless = failure instanceof TransportFailure lost
                    ? mismatches.failed(endpoint, lost, endpoints.known())
                    : Optional.empty();
            if (hopeless.isPresent()) {
                lastFailure = hopeless.get();
                giveUp();
                return;
            }
            discovery.trouble();
            nextUnlessOnce();
        }

        private void restartIfProgressed() {
            if (progressed.getAsBoolean()) {
                deadlineNanos = Math.max(deadlineNanos, deadline(timeout));
            }
        }

        private void nextUnlessOnce() {
            if (maybeHappened && call.repeat() == HttpCall.Repeat.ONCE) {
                giveUp();
            } else {
                next();
            }
        }

        private void giveUp() {
            answer.completeExceptionally(
                    maybeHappened && call.changes()
                            ? unknown()
                            : new UnavailableException("no node of " + endpoints.known() + " could answer" + last()));
        }

        private OutcomeUnknownException unknown() {
            return new OutcomeUnknownException(
                    call.key(), "no node confirmed whether the change took effect (key " + call.key() + ")" + last());
        }

        private String last() {
            return lastFailure == null ? "" : "; last: " + lastFailure;
        }
    }
}
