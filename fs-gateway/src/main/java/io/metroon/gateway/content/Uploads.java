package io.metroon.gateway.content;

import io.metroon.content.ChunkBytes;
import io.metroon.content.Hashes;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.namespace.Command;
import io.metroon.namespace.Feature;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Anchor;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ContentChange;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.UploadId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The space that the running uploads of this node take in the store. Each asks the namespace before it stores a chunk, so that a write
 * which will be refused stores nothing, and gives up its chunks if it fails. Thread-safe.
 */
final class Uploads {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** As for the other shares of users. */
    private static final int HELD_FOR_EACH_FREE = 3;

    private final NamespaceService system;
    private final ContentConfig config;
    private final Set<Upload> running = ConcurrentHashMap.newKeySet();

    Uploads(NamespaceService system, ContentConfig config) {
        this.system = system;
        this.config = config;
    }

    Upload of(NamespaceService caller, ContentWrite write, Context context) {
        return new Upload(caller, write, context);
    }

    /** The namespace's refusal of an upload that has not ended. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient RevisionedReply answer;

        Refused(RevisionedReply answer) {
            super(null, null, false, false);
            this.answer = answer;
        }
    }

    /** Confined to one event loop; other uploads only read its user, its write and its bytes, and tell it of their end. */
    final class Upload {
        private final NamespaceService service;
        private final ContentWrite write;
        private final Context context;
        private final int salt = ThreadLocalRandom.current().nextInt();
        private final AtomicLong bytes = new AtomicLong();
        /** The puts of chunks that no command has named yet. They must not refer to their bytes. */
        private final Map<Chunk, Put> unstaged = new HashMap<>();
        /** The last chunks, staged or not: an earlier attempt may have left any of them to its last command. */
        private final Deque<Chunk> recent = new ArrayDeque<>();

        private volatile CompletableFuture<@Nullable Void> earlierEnd = new CompletableFuture<>();
        private boolean ended;

        private record Named(Chunk chunk, long bytesFree, long generation) {}

        private record Put(Future<Void> stored, long generation) {}

        private Upload(NamespaceService service, ContentWrite write, Context context) {
            this.service = service;
            this.write = write;
            this.context = context;
        }

        /** Called when the content turns out to need chunks. */
        void begin() {
            if (!ended) {
                running.add(this);
            }
        }

        /** Stores bytes as a chunk, or fails with {@link Refused}. */
        Future<Chunk> store(ChunkBytes content) {
            begin();
            return context.owner()
                    .executeBlocking(
                            () -> new Named(
                                    config.name(Hashes.of(content), content.length(), salt),
                                    config.bytesFree().getAsLong(),
                                    config.store().generation()),
                            false)
                    .compose(named -> admit(named)
                            .compose(admitted -> put(named, content))
                            .map(named.chunk()));
        }

        private Future<Void> put(Named named, ChunkBytes content) {
            recent.add(named.chunk());
            if (recent.size() > ChunkUpload.CHUNKS_PER_COMMAND) {
                recent.remove();
            }
            return ended
                    ? Future.failedFuture("the upload has ended")
                    : unstaged.computeIfAbsent(
                                    named.chunk(),
                                    chunk -> new Put(
                                            Future.fromCompletionStage(
                                                    config.store().putParts(chunk, content), context),
                                            named.generation()))
                            .stored();
        }

        /** Executes a command that names chunks, between the two calls that {@code ContentStore.confirm} asks for. */
        Future<RevisionedReply> name(List<Chunk> chunks, Supplier<Future<RevisionedReply>> command) {
            List<Chunk> stored =
                    chunks.stream().filter(unstaged::containsKey).distinct().toList();
            if (recent.isEmpty()) {
                return command.get();
            } else if (stored.isEmpty()) {
                return command.get().compose(answer -> acknowledge(answer, Future::succeededFuture));
            }
            long oldest =
                    unstaged.values().stream().mapToLong(Put::generation).min().orElseThrow();
            return confirm(stored, oldest)
                    .compose(generation ->
                            command.get().compose(answer -> acknowledge(answer, () -> confirm(stored, generation))));
        }

        private Future<RevisionedReply> acknowledge(RevisionedReply answer, Supplier<Future<?>> confirmOwn) {
            if (answer.reply() instanceof Refusal) {
                return Future.succeededFuture(answer);
            }
            Future<?> confirmed = answer.replayed()
                    ? Future.fromCompletionStage(
                            config.store()
                                    .confirmRetry(recent.stream().distinct().toList(), answer.revision()),
                            context)
                    : confirmOwn.get();
            return confirmed
                    .map(answer)
                    .recover(failure -> Future.failedFuture(HttpErrors.outcomeUnknown(
                            "the members changed during this write, and its content lacks copies: "
                                    + failure.getMessage())));
        }

        private Future<Long> confirm(List<Chunk> stored, long generation) {
            return Future.fromCompletionStage(config.store().confirm(stored, generation), context);
        }

        /** This node's state is enough to let a chunk pass, but not to refuse it. */
        private Future<Void> admit(Named named) {
            long own = bytes.addAndGet(named.chunk().length());
            long others = running.stream()
                    .filter(other -> other != this && other.service.user().equals(service.user()))
                    .mapToLong(other -> other.bytes.get())
                    .sum();
            Query check = new Query.CheckUpload(
                    write.path(),
                    write.checkedOffset(),
                    Math.max(own, write.announced()),
                    write.checkedKey(),
                    others,
                    (own + others) / HELD_FOR_EACH_FREE > named.bytesFree());
            return ask(check, new ReadMode.Stale())
                    .recover(failure -> failure instanceof Refused
                            ? ask(check, new ReadMode.Linearizable())
                            : Future.succeededFuture());
        }

        private Future<Void> ask(Query check, ReadMode mode) {
            return Future.fromCompletionStage(service.query(check, mode, TIMEOUT), context)
                    .compose(answer -> answer.reply() instanceof Refusal
                            ? Future.failedFuture(new Refused(answer))
                            : Future.succeededFuture());
        }

        /** Whether this node is still storing an earlier part of the same file. */
        boolean followsAnother() {
            return running.stream().anyMatch(this::follows);
        }

        private boolean follows(Upload other) {
            ContentWrite.Place own = write.place();
            ContentWrite.Place theirs = other.write.place();
            return own != null
                    && theirs != null
                    && theirs.offset() < own.offset()
                    && isSameFile(other.write.path(), write.path());
        }

        /** The parts of an open file differ in the revision that their client had seen, and after a move in their names. */
        private static boolean isSameFile(FilePath one, FilePath other) {
            if (one.anchor() instanceof Anchor.Handle own && other.anchor() instanceof Anchor.Handle theirs) {
                return own.lease() == theirs.lease() && own.id() == theirs.id();
            }
            return one.equals(other);
        }

        /** Completes when the next of these parts ends, unless this method is called again before. */
        Future<Void> nextEarlierEnd() {
            earlierEnd = new CompletableFuture<>();
            return Future.fromCompletionStage(earlierEnd, context);
        }

        void staged(List<Chunk> chunks) {
            chunks.forEach(unstaged::remove);
        }

        /** The chunks are in a file. */
        void end() {
            ended = true;
            if (running.remove(this) && write.place() != null) {
                running.stream().filter(other -> other.follows(this)).forEach(later -> later.earlierEnd.complete(null));
            }
        }

        /**
         * Has the chunks deleted soon. If that fails, they go after their deadline.
         *
         * @param staged completes when no more chunks are being staged
         */
        void abandon(Future<Optional<UploadId>> staged) {
            end();
            // A put that ended after the deletion would leave its chunk behind.
            Future.join(unstaged.values().stream().map(Put::stored).toList())
                    .transform(stored -> staged)
                    .onSuccess(upload -> {
                        if (Feature.DEAD_CHUNKS.isIn(system.featureLevel())
                                && (upload.isPresent() || !unstaged.isEmpty())) {
                            ContentChange change =
                                    new ContentChange.Abandon(upload.orElse(null), List.copyOf(unstaged.keySet()));
                            CompletionStage<?> unused = system.execute(new Command.Content(change), null, TIMEOUT);
                        }
                    });
        }
    }
}
