package io.metroon.files;

import io.metroon.client.Anchor;
import io.metroon.client.Attributes;
import io.metroon.client.ErrorCode;
import io.metroon.client.LeaseOperation;
import io.metroon.client.MetroonException;
import io.metroon.client.MetroonPath;
import io.metroon.client.Operation;
import io.metroon.client.Outcome;
import io.metroon.client.OutcomeUnknownException;
import io.metroon.client.Precondition;
import io.metroon.client.RefusedException;
import io.metroon.client.Stat;
import io.metroon.client.UnavailableException;
import io.metroon.files.WriteBuffer.Range;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one file on their way to the cluster, in the order in which they were made.
 *
 * <p>Writes stay in the buffer until a range is full, until there are many, or until somebody needs them to be stored. Then they
 * become requests: one for each large range, and one for many small ranges. A few requests are in flight at once, but never two
 * that overlap. Any other change is a <em>barrier</em>: it waits for all earlier requests, and later ones wait for it. It takes
 * the small ranges along, so that they cost no round trip of their own.
 *
 * <p>Requests that extend the file take effect in order, or a reader would find zeros where the slower one belongs. A large range is sent
 * at once and waits in the cluster for the size before it. If that takes too long it is sent again, and the file goes on one request at a time.
 *
 * <p>When a write fails, the unsent changes of the content under its lease are dropped: they would leave a gap in the file or take the
 * place of the lost bytes, and a write whose outcome is unknown could still overtake them.
 *
 * <p>Writes must not land over what others wrote while this client was paused or cut off. Each tells the cluster the revision that was
 * {@linkplain Anchor.Opened#seen seen} when its call began. Below feature level 14, only a buffer that has grown old is checked, by a stat.
 *
 * <p>A {@linkplain #change change} that is not sent yet is withdrawn when its caller gives up, or has waited for the timeout behind a request
 * that got no answer. Unlocks and closes always go out.
 */
final class WriteQueue {
    /** The most that the cluster accepts as one operation of a batch. */
    static final int SMALL_BYTES_MAX = 64 << 10;

    static final int IN_FLIGHT_MAX = 4;
    /** A batch is one log entry, and a large one delays other clients. */
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private static final int BATCH_RANGES_MAX = 256;
    private static final int OWN_VERSIONS_MAX = 64;

    /** Buffers go after a second. One that is older than a lease belongs to a client that was stopped. */
    static final long OVERSLEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Calls calls;
    private final WriteBuffer.Budget budget;
    private final WriteBuffer buffer;
    private final Listener listener;
    private final List<Request> requests = new ArrayList<>();
    /** Writes what is in the buffer. */
    private @Nullable OpenHandle writer;
    /** To be set behind what is in the buffer. */
    private Attributes deferred = Attributes.NONE;

    private @Nullable Supplier<CompletableFuture<?>> gate;
    private int inFlightMax = IN_FLIGHT_MAX;
    private LongSupplier bufferAge = () -> 0;

    /** The version of the content on which the buffered bytes were meant to land. */
    private long baseVersion;

    /** For the anchor of the buffered bytes, the lowest of their writes; 0 if the cluster can't check it. */
    private long seen;

    /** Those after the last changes by this queue, sorted. A set would take more heap than all the rest of an open file. */
    private long[] ownVersions = {0};

    /** The version of the file after its last change, of content or attributes. */
    private long lastOwnVersion;

    /** Hears the answers. */
    interface Listener {
        void changed(Stat stat);

        Stat known();

        /** Data that was written under this lease is lost, or may be. */
        void failed(LeaseKeeper.Held lease, MetroonException failure);
    }

    /** The caller of a change. It has a lease if it changes the content through a handle. */
    private record Waiter(Thread thread, LongSupplier waitedNanos, LeaseKeeper.@Nullable Held lease) {}

    private static final class Request {
        private final @Nullable OpenHandle writer;
        private final long seen;
        private final List<Range> ranges;
        private List<Operation> behind;
        private final CompletableFuture<List<Outcome>> answered = new CompletableFuture<>();
        private Attributes attributes;
        private boolean sent;
        /** The size that it waits for in the cluster. */
        private long minSize;
        /** Whether a write has failed while it was in flight. */
        private boolean abandoned;
        /** Whether a flush has included it. */
        private boolean flushed;
        /** Absent unless the operations behind its ranges may be withdrawn. */
        private @Nullable Waiter waiter;
        /** The outcomes of these operations, once they are withdrawn. */
        private @Nullable List<Outcome> withdrawn;

        Request(
                @Nullable OpenHandle writer,
                long seen,
                List<Range> ranges,
                Attributes attributes,
                List<Operation> behind) {
            this.writer = writer;
            this.seen = seen;
            this.ranges = new ArrayList<>(ranges);
            this.attributes = attributes;
            this.behind = behind;
        }

        long end() {
            return ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).end();
        }

        boolean isBarrier() {
            return !behind.isEmpty() || !attributes.equals(Attributes.NONE);
        }

        void withdraw(MetroonException failure) {
            withdrawn = Collections.nCopies(behind.size(), new Outcome.Failed(failure));
            behind = List.of();
            waiter = null;
        }

        /** The ranges of a request are sorted. */
        boolean overlaps(Request other) {
            for (int mine = 0, theirs = 0; mine < ranges.size() && theirs < other.ranges.size(); ) {
                Range own = ranges.get(mine);
                Range foreign = other.ranges.get(theirs);
                if (own.overlaps(foreign.start, foreign.end())) {
                    return true;
                } else if (own.start < foreign.start) {
                    mine++;
                } else {
                    theirs++;
                }
            }
            return false;
        }

        List<Operation> operations() {
            List<Operation> operations = new ArrayList<>();
            if (writer != null) {
                MetroonPath path = writer.pathAsOf(seen);
                for (Range range : ranges) {
                    operations.add(new Operation.Write(
                            path,
                            range.start,
                            ByteBuffer.wrap(range.bytes, 0, range.length),
                            Attributes.NONE,
                            Precondition.NONE,
                            minSize));
                }
                if (!attributes.equals(Attributes.NONE)) {
                    operations.add(new Operation.SetAttributes(path, false, attributes, Precondition.NONE));
                }
            }
            operations.addAll(behind);
            return operations;
        }
    }

    WriteQueue(Calls calls, WriteBuffer.Budget budget, Listener listener) {
        this.calls = calls;
        this.budget = budget;
        this.buffer = new WriteBuffer(budget);
        this.listener = listener;
    }

    /** Sends one request at a time, so that a file that is written in sequence never has a gap, whenever its writer dies. */
    void keepOrder() {
        inFlightMax = 1;
    }

    /** See {@link OpenFile#sendAfter}. */
    void sendAfter(Supplier<CompletableFuture<?>> earlier) {
        gate = earlier;
    }

    /** Buffers one piece of a write, whose call began when {@link Calls#seen} was {@code asOf}. */
    void write(OpenHandle handle, long asOf, long offset, ByteBuffer from, int length) {
        // A write must not travel under a later lease, or overtake attributes that were set before it.
        if ((writer != null && !writer.lease().equals(handle.lease()))
                || !deferred.equals(Attributes.NONE)
                || hasOverslept()) {
            seal();
        }
        if (buffer.isEmpty()) {
            bufferAge = calls.stopwatch();
            baseVersion = listener.known().contentVersion();
        }
        seen = buffer.isEmpty() ? asOf : Math.min(seen, asOf);
        // The cluster begins a version for the first write of an open, so that must not travel under an earlier one.
        if (writer == null || buffer.isEmpty() || handle.id().id() > writer.id().id()) {
            writer = handle;
        }
        for (Range full : buffer.put(offset, from, length)) {
            requests.add(new Request(writer, seen, List.of(full), Attributes.NONE, List.of()));
        }
        if (buffer.ranges().size() >= BATCH_RANGES_MAX || buffer.bytes() >= 2L * budget.runBytes) {
            seal();
        }
        pump();
    }

    /** Sets times and mode together with the buffered bytes, of which there must be some. */
    void defer(Attributes more) {
        deferred = overlaid(deferred, more);
    }

    /** The first attributes with the mode and the times of the second. */
    static Attributes overlaid(Attributes first, Attributes second) {
        Attributes both = second.mode() == null ? first : first.mode(second.mode());
        both = second.atime() == null ? both : both.atime(second.atime());
        return second.mtime() == null ? both : both.mtime(second.mtime());
    }

    /** Queues what is buffered. */
    void seal() {
        if (!buffer.isEmpty()) {
            CompletableFuture<?> unused = barrier(List.of());
        }
    }

    /** The same, unless requests will free memory anyway. Cutting a run short would make a small chunk. */
    void sealForRoom() {
        if (requests.isEmpty()) {
            seal();
        }
    }

    /** Queues what is buffered, and behind it these operations. Completes with their outcomes, under the monitor. */
    CompletableFuture<List<Outcome>> barrier(List<Operation> operations) {
        return barrier(operations, null);
    }

    /** A barrier that this thread is going to {@link #await}. */
    CompletableFuture<List<Outcome>> change(List<Operation> operations) {
        return change(operations, null);
    }

    /** A change of the content, which is {@linkplain #drop dropped} with the writes of this lease if there is one. */
    CompletableFuture<List<Outcome>> change(List<Operation> operations, LeaseKeeper.@Nullable Held lease) {
        return barrier(operations, new Waiter(Thread.currentThread(), calls.stopwatch(), lease));
    }

    /** Waits for a barrier, or for what follows from it. Call it without the monitor. */
    <T> T await(CompletableFuture<T> result) {
        try {
            return Waits.change(result);
        } catch (OutcomeUnknownException unknown) {
            synchronized (calls.monitor) {
                Thread caller = Thread.currentThread();
                if (withdraw(waiter -> waiter.thread.equals(caller), "interrupted while waiting")) {
                    throw Waits.interrupted();
                }
            }
            calls.abandon(result);
            throw unknown;
        }
    }

    /** Returns whether there was such a change. The writes that it would have taken along stay. */
    private boolean withdraw(Predicate<Waiter> chosen, String reason) {
        List<Request> unsent = requests.stream()
                .filter(request -> !request.sent && request.waiter != null && chosen.test(request.waiter))
                .toList();
        unsent.forEach(request -> request.withdraw(new UnavailableException(reason)));
        for (Request request : unsent) {
            if (!request.sent && request.operations().isEmpty()) {
                finish(request, List.of());
            }
        }
        pump();
        return !unsent.isEmpty();
    }

    private CompletableFuture<List<Outcome>> barrier(List<Operation> operations, @Nullable Waiter waiter) {
        if (hasOverslept()) {
            requireUnchanged(Objects.requireNonNull(writer));
        }
        List<Range> small = new ArrayList<>();
        long bytes = 0;
        for (Range range : buffer.take()) {
            if (range.length > SMALL_BYTES_MAX) {
                budget.trim(range);
                requests.add(new Request(writer, seen, List.of(range), Attributes.NONE, List.of()));
                continue;
            }
            if (small.size() == BATCH_RANGES_MAX || bytes + range.length > BATCH_BYTES_MAX) {
                requests.add(new Request(writer, seen, small, Attributes.NONE, List.of()));
                small.clear();
                bytes = 0;
            }
            small.add(range);
            bytes += range.length;
        }
        Request last = new Request(writer, seen, small, deferred, operations);
        last.waiter = waiter;
        deferred = Attributes.NONE;
        writer = null;
        requests.add(last);
        pump();
        return last.answered;
    }

    private boolean hasOverslept() {
        return !buffer.isEmpty() && bufferAge.getAsLong() >= OVERSLEPT_NANOS;
    }

    /** Drops the writes behind this point if another client has changed the file. That client has taken this one for dead. */
    private void requireUnchanged(OpenHandle handle) {
        long base = baseVersion;
        Request check =
                new Request(null, 0, List.of(), Attributes.NONE, List.of(new Operation.GetStat(handle.path(), false)));
        CompletableFuture<?> unused = check.answered.thenAccept(outcomes -> {
            MetroonException failure = Calls.failure(outcomes.get(0));
            if (failure == null
                    && outcomes.get(0).entry().contentVersion() > Math.max(base, ownVersions[ownVersions.length - 1])) {
                failure = new RefusedException(
                        ErrorCode.ESTALE,
                        410,
                        handle.path(),
                        handle.path() + " was changed while this client was away");
            }
            if (failure != null) {
                drop(handle.lease(), failure);
            }
        });
        requests.add(check);
    }

    /** Queues what is buffered. Completes when all requests so far have ended, well or not. */
    CompletableFuture<Void> flush() {
        CompletableFuture<Void> ended = send();
        requests.forEach(request -> request.flushed = true);
        return ended;
    }

    /** The same for a caller who doesn't count for {@link #holdsUpCalls}. */
    CompletableFuture<Void> send() {
        seal();
        CompletableFuture<?>[] answers = new CompletableFuture<?>[requests.size()];
        for (int i = 0; i < answers.length; i++) {
            answers[i] = requests.get(i).answered;
        }
        return CompletableFuture.allOf(answers);
    }

    private void pump() {
        for (Request next = next(); next != null; next = next()) {
            Request request = next;
            request.sent = true;
            List<Operation> operations = request.operations();
            if (operations.isEmpty()) {
                finish(request, List.of());
            } else {
                send(operations, outcomes -> {
                    MetroonException failure = Calls.failure(outcomes.get(0));
                    if (request.minSize > 0 && !request.abandoned && Waits.isRefusal(failure, ErrorCode.ECONDITION)) {
                        request.sent = false;
                        keepOrder();
                    } else {
                        finish(request, outcomes);
                    }
                    if (failure != null && !(failure instanceof RefusedException)) {
                        long timeout = calls.client.timeout().toNanos();
                        boolean unused = withdraw(
                                waiter -> waiter.waitedNanos.getAsLong() >= timeout, behindUnanswered(failure));
                    }
                    pump();
                });
            }
        }
    }

    private static String behindUnanswered(MetroonException failure) {
        return "an earlier change of the file got no answer: " + failure.getMessage();
    }

    private void send(List<Operation> operations, Consumer<List<Outcome>> handler) {
        Supplier<CompletableFuture<?>> earlier = gate;
        if (earlier == null || !(operations.get(0) instanceof Operation.Write)) {
            calls.send(isSmallWrite(operations), operations, handler);
            return;
        }
        calls.start(() -> earlier.get().thenApply(passed -> operations), (same, failure) -> {
            if (failure == null) {
                calls.send(isSmallWrite(operations), operations, handler);
            } else {
                refuseWrites(operations, failure, handler);
            }
        });
    }

    /** The unlocks and the close behind failed writes still go out, as they do when the cluster refuses these. */
    private void refuseWrites(List<Operation> operations, MetroonException failure, Consumer<List<Outcome>> handler) {
        List<Operation> rest = operations.stream()
                .dropWhile(one -> !(one instanceof LeaseOperation))
                .toList();
        List<Outcome> failed = Collections.nCopies(operations.size() - rest.size(), new Outcome.Failed(failure));
        if (rest.isEmpty()) {
            handler.accept(failed);
        } else {
            calls.send(
                    rest,
                    outcomes -> handler.accept(
                            Stream.concat(failed.stream(), outcomes.stream()).toList()));
        }
    }

    /** Unlike a path, a handle never waits for a recall. */
    private static boolean isSmallWrite(List<Operation> operations) {
        return operations.get(0) instanceof Operation.Write first
                && first.content().remaining() <= SMALL_BYTES_MAX
                && operations.stream()
                        .allMatch(one -> one instanceof LeaseOperation.Close
                                || one.path().anchor() instanceof Anchor.Opened);
    }

    /** The first unsent request, if it may go now. */
    private @Nullable Request next() {
        for (int i = 0; i < Math.min(inFlightMax, requests.size()); i++) {
            Request request = requests.get(i);
            if (!request.sent) {
                boolean waits = false;
                for (Request earlier : requests.subList(0, i)) {
                    waits = waits || request.isBarrier() || earlier.isBarrier() || earlier.overlaps(request);
                }
                request.minSize = sizeBefore(i);
                return waits || (request.minSize > 0 && !canWaitInCluster(request)) ? null : request;
            }
        }
        return null;
    }

    /** The size to which earlier requests extend the file; 0 unless both they and this one do. */
    private long sizeBefore(int index) {
        long before = 0;
        for (Request earlier : requests.subList(0, index)) {
            before = Math.max(before, earlier.end());
        }
        return Math.min(before, requests.get(index).end()) > listener.known().size() ? before : 0;
    }

    private boolean canWaitInCluster(Request request) {
        return calls.tellsRoom && request.ranges.get(0).length > SMALL_BYTES_MAX;
    }

    private void finish(Request request, List<Outcome> outcomes) {
        requests.remove(request);
        request.ranges.forEach(budget::release);
        int own = outcomes.size() - request.behind.size();
        for (int i = 0; i < outcomes.size(); i++) {
            MetroonException failure = Calls.failure(outcomes.get(i));
            if (failure == null) {
                outcomes.get(i).done().stat().ifPresent(listener::changed);
                if (i < own || request.behind.get(i - own).changes()) {
                    outcomes.get(i).done().stat().ifPresent(this::noteOwn);
                }
                if (i < request.ranges.size()) {
                    budget.reuse(request.ranges.get(i));
                }
            } else if (i < own && !request.abandoned) {
                drop(Objects.requireNonNull(request.writer).lease(), failure);
            }
        }
        calls.monitor.notifyAll();
        request.answered.complete(
                request.withdrawn != null ? request.withdrawn : outcomes.subList(own, outcomes.size()));
    }

    /** After a change of attributes alone, the content may be another client's. */
    private void noteOwn(Stat stat) {
        lastOwnVersion = Math.max(lastOwnVersion, stat.version());
        if (stat.contentVersion() == stat.version() && !hasWritten(stat.contentVersion())) {
            int dropped = ownVersions.length == OWN_VERSIONS_MAX ? 1 : 0;
            ownVersions = Arrays.copyOfRange(ownVersions, dropped, ownVersions.length + 1);
            ownVersions[ownVersions.length - 1] = stat.contentVersion();
            Arrays.sort(ownVersions);
        }
    }

    /** Whether one of its last changes has left the content at this version. */
    boolean hasWritten(long contentVersion) {
        return Arrays.binarySearch(ownVersions, contentVersion) >= 0;
    }

    long lastOwnVersion() {
        return lastOwnVersion;
    }

    /** Reports a loss, and drops the unsent writes and other changes of the content under this lease. */
    void drop(LeaseKeeper.Held lease, MetroonException failure) {
        lease.saw(failure);
        listener.failed(lease, failure);
        for (Request request : requests) {
            if (!request.sent && request.waiter != null && lease.equals(request.waiter.lease)) {
                // Its own outcome is not unknown: it was never sent.
                request.withdraw(
                        failure instanceof RefusedException
                                ? failure
                                : new UnavailableException(behindUnanswered(failure)));
            }
            if (request.writer == null || !request.writer.lease().equals(lease)) {
                continue;
            }
            if (request.sent) {
                request.abandoned = true;
            } else {
                request.ranges.forEach(budget::release);
                request.ranges.clear();
                request.attributes = Attributes.NONE;
            }
        }
        if (writer != null && writer.lease().equals(lease)) {
            buffer.take().forEach(budget::release);
            deferred = Attributes.NONE;
        }
    }

    /** Copies of the unstored bytes in a part of the file. Later ones replace earlier ones. */
    List<Range> unstored(long from, long to) {
        List<Range> parts = new ArrayList<>(0);
        for (Request request : requests) {
            cut(request.ranges, from, to, parts);
        }
        cut(buffer.ranges(), from, to, parts);
        return parts;
    }

    private static void cut(Iterable<Range> ranges, long from, long to, List<Range> parts) {
        for (Range range : ranges) {
            if (range.overlaps(from, to)) {
                parts.add(range.cut(from, to));
            }
        }
    }

    /** Where the unstored bytes end; 0 if there are none. */
    long end() {
        long end = buffer.end();
        for (Request request : requests) {
            end = Math.max(end, request.end());
        }
        return end;
    }

    /** How many bytes are unstored, those that were written twice perhaps twice. */
    long bytes() {
        long bytes = buffer.bytes();
        for (Request request : requests) {
            for (Range range : request.ranges) {
                bytes += range.length;
            }
        }
        return bytes;
    }

    /** The last barrier that has no answer yet; null if there is none. */
    @Nullable CompletableFuture<?> lastBarrier() {
        for (int i = requests.size() - 1; i >= 0; i--) {
            if (!requests.get(i).behind.isEmpty()) {
                return requests.get(i).answered;
            }
        }
        return null;
    }

    /** See {@link OpenFile#holdsUpCalls}. */
    boolean holdsUpCalls() {
        return requests.stream().anyMatch(request -> request.flushed || !request.behind.isEmpty())
                || (!requests.isEmpty() && !budget.hasRoom());
    }

    boolean isBuffering() {
        return !buffer.isEmpty();
    }

    /** Whether bytes or deferred attributes are not stored yet. */
    boolean holdsWrites() {
        for (Request request : requests) {
            if (request.end() > 0 || !request.attributes.equals(Attributes.NONE)) {
                return true;
            }
        }
        return buffer.end() > 0;
    }

    boolean isIdle() {
        return buffer.isEmpty() && requests.isEmpty();
    }
}
