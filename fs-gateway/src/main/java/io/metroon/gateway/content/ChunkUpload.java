package io.metroon.gateway.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.ContentStore;
import io.metroon.content.ContentStoreException;
import io.metroon.content.Hashes;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.Command;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.UploadId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One write of a file's content, while its bytes arrive. Content within the inline limit is sent in a single command.
 * Longer content is cut into chunks: each is in the store before a command names it, and the last command makes the
 * file visible.
 *
 * <ul>
 *   <li>At most one chunk is being filled and one being stored, or three while half of the heap budget is free; beyond that the body is paused.
 *   <li>{@code chunks} names only what the store has, in the order of the content.
 *   <li>Once {@link Phase#DONE}, nothing more is stored, staged or committed.
 * </ul>
 *
 * A failed upload leaks nothing: see {@link Uploads}. Confined to one event loop.
 */
final class ChunkUpload {
    private enum Phase {
        /** The body arrives, after the existing parts that the content begins with. */
        BODY,
        /** The body has ended; the existing parts that the content ends with come next. */
        ENDING,
        /** Nothing more is to come: the last chunk is stored, then the file committed. */
        LAST_CHUNK,
        /** Committed or failed. */
        DONE
    }

    static final int CHUNKS_PER_COMMAND = 256;

    /** One is hashed, one is on the network, and one is synced. */
    private static final int STORING_MAX = 3;

    // Chunks of a slow upload are staged long before their deadline.
    private static final long STAGE_AFTER_NANOS = 60_000_000_000L;
    private static final Duration STAGE_TIMEOUT = Duration.ofSeconds(10);

    /** A store that takes longer for a chunk has more than it can handle. */
    private static final long SLOW_PUT_NANOS = 5_000_000_000L;

    private final NamespaceService service;
    private final ContentConfig config;
    private final HeapBudget budget;
    private final InlineBuffer inline;
    private final Uploads.Upload space;
    private final ContentWrite write;
    private final ReadStream<Buffer> body;
    private final Context context;
    private final Promise<RevisionedReply> answer = Promise.promise();
    private final Deque<Buffer> waiting = new ArrayDeque<>();
    private final List<Chunk> chunks = new ArrayList<>();
    private final MessageDigest fingerprint = Hashes.sha256();
    private Phase phase = Phase.BODY;
    private boolean chunked;
    private int storing;
    private Future<Void> lastStored = Future.succeededFuture();

    private ChunkBuffer buffer;
    private long bytes;
    private long flushed;
    private long oldestChunkNanos;
    private @Nullable UploadId upload;

    ChunkUpload(
            NamespaceService service,
            ContentConfig config,
            HeapBudget budget,
            HeapBudget inlineBudget,
            Uploads uploads,
            ContentWrite write,
            ReadStream<Buffer> body,
            Context context) {
        this.service = service;
        this.config = config;
        this.budget = budget;
        this.write = write;
        this.body = body;
        this.context = context;
        inline = new InlineBuffer(inlineBudget, write.client());
        space = uploads.of(service, write, context);
        bytes = write.place() == null ? 0 : write.place().bytesBefore();
        buffer = newBuffer();
    }

    private ChunkBuffer newBuffer() {
        // A body of unknown length that has filled one chunk mostly fills the next.
        long expected = write.announced() <= 0 && flushed > 0 ? Chunk.BYTES_MAX : write.announced() - flushed;
        return new ChunkBuffer(budget, write.client(), context, expected, this::fail);
    }

    Future<RevisionedReply> start() {
        if (write.begins().isEmpty()) {
            takeBody();
        } else {
            takeParts(write.begins(), true).onSuccess(taken -> takeBody());
        }
        return answer.future().onComplete(done -> inline.release());
    }

    /** Appends parts of existing files; what follows finds the upload as if the client had sent them. */
    private Future<Void> takeParts(List<ContentWrite.Part> parts, boolean bodyFollows) {
        return new ContentParts(this, parts, bodyFollows)
                .take()
                .<Void>map(taken -> {
                    settle();
                    return null;
                })
                .onFailure(this::fail);
    }

    private void takeBody() {
        if (isDone()) {
            return;
        }
        body.exceptionHandler(this::fail).endHandler(end -> {
            if (!isDone()) {
                phase = write.ends().isEmpty() ? Phase.LAST_CHUNK : Phase.ENDING;
                advance();
            }
        });
        body.handler(piece -> {
            if (!isWithinLimit(piece.length())) {
                fail(tooLarge());
            } else if (!isDone() && piece.length() > 0) {
                waiting.add(piece);
                advance();
            }
        });
        body.resume();
    }

    /** Counts bytes of the file, whether the client sends them or they are copied from another file. */
    private boolean isWithinLimit(int more) {
        bytes += more;
        return bytes <= config.fileBytesMax();
    }

    private ProblemException tooLarge() {
        return HttpErrors.tooLarge(ErrorCode.EFBIG, config.fileBytesMax());
    }

    /** Reserves room for one chunk, for parts of existing files. */
    Future<Void> reserveForParts() {
        return buffer.reserve(flushed > 0);
    }

    /** How many bytes fit into the chunk being filled. */
    int roomLeft() {
        return buffer.left();
    }

    /** Appends bytes of an existing file, up to {@link #roomLeft}; stores the chunk when that fills it. */
    Future<Void> append(Buffer piece) {
        if (!isWithinLimit(piece.length())) {
            return Future.failedFuture(tooLarge());
        }
        buffer.append(piece);
        return buffer.isFull() ? store(buffer.take()) : Future.succeededFuture();
    }

    /** Appends a whole chunk of an existing file by name, without copying it. */
    Future<Void> appendChunk(Chunk chunk) {
        if (!isWithinLimit(chunk.length())) {
            return Future.failedFuture(tooLarge());
        }
        Future<Void> before = buffer.isEmpty() ? Future.succeededFuture() : store(buffer.take());
        return before.compose(stored -> {
            add(chunk);
            return chunks.size() == CHUNKS_PER_COMMAND ? refreshFirst().compose(fresh -> stage()) : before;
        });
    }

    /**
     * Staged chunks live until the deadline of the newest, which for chunks of an old file has long passed. So the first
     * chunk of an upload is stored again, with a new deadline.
     */
    private Future<Void> refreshFirst() {
        Chunk first = chunks.get(0);
        if (upload != null || first.deadlineMillis() >= config.clockMillis().getAsLong() + config.chunkLifeMillis()) {
            return Future.succeededFuture();
        }
        byte[] whole = new byte[first.length()];
        return readInto(first, whole, 0)
                .compose(read -> put(ChunkBytes.of(whole)))
                .compose(fresh -> {
                    if (!Arrays.equals(fresh.hash(), first.hash())) {
                        return Future.failedFuture(new ContentStoreException(
                                ContentStoreException.Kind.DAMAGED,
                                "chunk " + first + ": the bytes have the wrong hash"));
                    }
                    chunks.set(0, fresh);
                    return Future.succeededFuture();
                });
    }

    private Future<Void> readInto(Chunk chunk, byte[] whole, int at) {
        if (at == whole.length) {
            return Future.succeededFuture();
        }
        int length = Math.min(ContentStore.READ_BYTES_MAX, whole.length - at);
        return here(config.store().read(chunk, at, length)).compose(read -> {
            System.arraycopy(read, 0, whole, at, length);
            return readInto(chunk, whole, at + length);
        });
    }

    /** After parts were appended: decides whether the content may still be inline, and releases room that is not needed. */
    private void settle() {
        if (isDone()) {
            return;
        }
        chunked = !chunks.isEmpty()
                || upload != null
                || buffer.length() > service.limits().contentBytesMax();
        if (!chunked) {
            inline.append(Buffer.buffer(buffer.take().toArray()));
        }
        if (buffer.isEmpty()) {
            buffer.close();
            buffer = newBuffer();
        }
    }

    private void takeEnding() {
        phase = Phase.LAST_CHUNK;
        if (!chunked) {
            chunked = true;
            buffer.append(inline.take());
        }
        takeParts(write.ends(), false).onSuccess(taken -> advance());
    }

    boolean isDone() {
        return phase == Phase.DONE;
    }

    private void advance() {
        if (isDone()) {
            return;
        }
        if (!chunked) {
            collectInline();
        }
        if (chunked) {
            advanceChunks();
        } else if (!inline.isWhole()) {
            if (phase != Phase.BODY || inline.length() > service.limits().contentBytesMax()) {
                fail(inline.refusal());
            }
        } else if (phase == Phase.ENDING) {
            takeEnding();
        } else if (phase == Phase.LAST_CHUNK) {
            byte[] all = inline.take().getBytes();
            commit(write.of(all), all);
        }
    }

    private void collectInline() {
        for (Buffer piece = waiting.poll(); piece != null; piece = waiting.poll()) {
            inline.append(piece);
        }
        if (inline.isWhole() && inline.length() > service.limits().contentBytesMax()) {
            chunked = true;
            waiting.add(inline.take());
            inline.release();
            space.begin();
        }
    }

    private void advanceChunks() {
        fillChunks();
        if (!waiting.isEmpty()) {
            body.pause();
        } else if (phase == Phase.BODY) {
            body.resume();
        } else if (phase == Phase.ENDING && storing == 0) {
            takeEnding();
        } else if (phase == Phase.LAST_CHUNK && !buffer.isEmpty()) {
            flush();
        } else if (phase == Phase.LAST_CHUNK && storing == 0) {
            commit(write.of(upload, List.copyOf(chunks)), fingerprint.digest());
        }
    }

    private void fillChunks() {
        while (!waiting.isEmpty() && hasRoom()) {
            Buffer piece = waiting.remove();
            int taken = buffer.append(piece);
            if (taken < piece.length()) {
                waiting.addFirst(piece.slice(taken, piece.length()));
            }
        }
        if (buffer.isFull()) {
            flush();
        }
    }

    /** Whether the next bytes can be taken now. If not, the upload continues when a chunk is stored or room is granted. */
    private boolean hasRoom() {
        if (buffer.isFull()) {
            flush();
        }
        if (buffer.isFull() || buffer.isRequested()) {
            return false;
        }
        Future<Void> reservation = buffer.reserve(flushed > 0);
        if (!buffer.isReserved()) {
            reservation.onFailure(this::fail).onSuccess(granted -> advance());
        }
        return buffer.isReserved();
    }

    /** Stores the chunk being filled. If too many are still being stored, this one waits, and the body with it. */
    private void flush() {
        if (storing >= (budget.isHalfFree() ? STORING_MAX : 1)) {
            return;
        }
        storing++;
        ChunkBuffer filled = buffer;
        flushed += filled.length();
        buffer = newBuffer();
        store(filled.takeLast())
                .onComplete(stored -> filled.close())
                .onFailure(this::fail)
                .onSuccess(stored -> {
                    storing--;
                    advance();
                });
    }

    private Future<Void> store(ChunkBytes content) {
        Future<Void> before = lastStored;
        // The composed future refers to the bytes and to its predecessor, so keeping it would keep the whole file.
        Promise<Void> done = Promise.promise();
        lastStored = done.future();
        return put(content)
                .compose(chunk -> before.map(chunk))
                .compose(chunk -> {
                    add(chunk);
                    return stageIfDue();
                })
                .onComplete(done);
    }

    private Future<Chunk> put(ChunkBytes content) {
        long began = System.nanoTime();
        return space.store(content).onComplete(done -> {
            if (System.nanoTime() - began > SLOW_PUT_NANOS) {
                budget.throttle();
            }
        });
    }

    private void add(Chunk chunk) {
        fingerprint.update(chunk.hash());
        if (chunks.isEmpty()) {
            oldestChunkNanos = System.nanoTime();
        }
        chunks.add(chunk);
    }

    private Future<Void> stageIfDue() {
        boolean due = chunks.size() == CHUNKS_PER_COMMAND || System.nanoTime() - oldestChunkNanos > STAGE_AFTER_NANOS;
        return due && !isDone() ? stage() : Future.succeededFuture();
    }

    private Future<Void> stage() {
        Command stage = new Command.StageChunks(upload, List.copyOf(chunks));
        return space.name(chunks, () -> here(service.execute(stage, null, STAGE_TIMEOUT)))
                .map(staged -> {
                    requireInTime(staged);
                    if (staged.reply() instanceof Refusal refusal) {
                        throw HttpErrors.refused(refusal, staged.revision(), List.of());
                    }
                    upload = ((Reply.Staged) staged.reply()).upload();
                    space.staged(chunks);
                    chunks.clear();
                    return null;
                });
    }

    /** An upload whose chunks expired before it ended changed nothing, and may be retried. The ESTALE of an anchor has a path. */
    static RevisionedReply requireInTime(RevisionedReply answer) {
        if (answer.reply() instanceof Refusal refusal && refusal.code() == ErrorCode.ESTALE && refusal.path() == null) {
            throw HttpErrors.unavailable(refusal.detail());
        }
        return answer;
    }

    /** Executes the command that makes the content visible, and answers with its outcome. */
    private void commit(Command command, byte[] keyed) {
        phase = Phase.DONE;
        buffer.close();
        ContentWrite.Keyed key = write.key();
        try {
            new SizeWait(service, write, space, context)
                    .reached()
                    .compose(reached -> space.name(
                            chunks,
                            () -> here(service.execute(
                                    write.step(command), key == null ? null : key.of(keyed), write.timeout()))))
                    .map(ChunkUpload::requireInTime)
                    .map(write::ofWriting)
                    .andThen(this::ended)
                    .onComplete(answer);
        } catch (RuntimeException refused) {
            abandon();
            answer.tryFail(refused);
        }
    }

    static boolean hasUsedChunks(AsyncResult<RevisionedReply> outcome) {
        return outcome.succeeded()
                && !outcome.result().replayed()
                && !(outcome.result().reply() instanceof Refusal);
    }

    private void ended(AsyncResult<RevisionedReply> outcome) {
        if (hasUsedChunks(outcome)) {
            space.end();
        } else {
            // Also if the outcome is unknown: whichever of the two commands comes first in the log decides.
            abandon();
        }
    }

    private void abandon() {
        space.abandon(lastStored.transform(settled -> Future.succeededFuture(Optional.ofNullable(upload))));
    }

    private <T> Future<T> here(CompletionStage<T> stage) {
        return Future.fromCompletionStage(stage, context);
    }

    private void fail(Throwable cause) {
        if (isDone()) {
            return;
        }
        phase = Phase.DONE;
        buffer.close();
        waiting.clear();
        abandon();
        if (cause instanceof Uploads.Refused early) {
            answer.tryComplete(early.answer);
        } else {
            answer.tryFail(cause);
        }
    }
}
