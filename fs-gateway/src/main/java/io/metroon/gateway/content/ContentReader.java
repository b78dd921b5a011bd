package io.metroon.gateway.content;

import io.metroon.content.ContentStore;
import io.metroon.gateway.admission.HeapBudget;
import io.metroon.gateway.http.Buffers;
import io.metroon.gateway.http.HttpErrors;
import io.metroon.gateway.http.ProblemException;
import io.metroon.namespace.Feature;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.Query;
import io.metroon.namespace.ReadMode;
import io.metroon.namespace.Refusal;
import io.metroon.namespace.Reply;
import io.metroon.namespace.RevisionedReply;
import io.metroon.namespace.model.Chunk;
import io.metroon.namespace.model.ErrorCode;
import io.metroon.namespace.model.FilePath;
import io.metroon.namespace.model.Piece;
import io.metroon.namespace.model.Stat;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks up the content of files. Thread-safe; called on an event loop, where its futures complete. */
public final class ContentReader {
    private static final Duration EXTENT_TIMEOUT = Duration.ofSeconds(10);

    /** A client that reads ahead asks for at least so much at a time. */
    private static final int SEQUENTIAL_BYTES_MIN = 256 << 10;

    private final NamespaceService service;
    private final @Nullable ContentStore store;
    private final HeapBudget budget;
    private final String client;

    /**
     * A reader.
     *
     * @param store absent if there are no chunks
     * @param budget for what is being sent
     */
    ContentReader(NamespaceService service, @Nullable ContentStore store, HeapBudget budget) {
        this(service, store, budget, HeapBudget.NO_CLIENT);
    }

    private ContentReader(NamespaceService service, @Nullable ContentStore store, HeapBudget budget, String client) {
        this.client = client;
        this.service = service;
        this.store = store;
        this.budget = budget;
    }

    ContentReader through(NamespaceService view) {
        return new ContentReader(view, store, budget, client);
    }

    /** This reader within the share of memory of a user, or of an address. */
    public ContentReader forClient(String name) {
        return new ContentReader(service, store, budget, name);
    }

    /**
     * Looks up a file; symlinks are followed. Fails with the refusal of {@link Query.GetContent}. A special file is read
     * as an empty one, which is what clients that know no special files take it for.
     *
     * @param timeout how long to wait for the service
     */
    public Future<ContentRead> read(FilePath path, ReadMode mode, Duration timeout) {
        return query(new Query.GetContent(path), mode, timeout)
                .map(answer -> of(answer.reply(), answer.revision()))
                .recover(failure -> ofSpecialFile(path, failure, timeout));
    }

    /** The same for a caller that reads only this part. It usually takes one query, and the node need not hold the state. */
    public Future<ContentRead> read(FilePath path, long offset, long length, ReadMode mode, Duration timeout) {
        if (service.featureLevel() < Feature.POSIX.level()) {
            return read(path, mode, timeout);
        }
        return query(new Query.GetRange(path, offset, length), mode, timeout)
                .compose(
                        answer -> {
                            Reply.Range range = (Reply.Range) answer.reply();
                            boolean complete = range.extent().end()
                                    >= Math.min(offset + length, range.stat().size());
                            if (length >= SEQUENTIAL_BYTES_MIN) {
                                readBeyond(path, range);
                            }
                            return complete
                                    ? Future.succeededFuture(of(path, range, answer.revision()))
                                    : read(path, new ReadMode.AtLeast(answer.revision()), timeout);
                        },
                        failure -> ofSpecialFile(path, failure, timeout));
    }

    /** A mount reads a file in many requests. The one that passes the middle of a fetched chunk has the next chunks fetched. */
    private void readBeyond(FilePath path, Reply.Range range) {
        ContentStore far = store;
        if (far == null
                || range.extent().end() >= range.stat().size()
                || range.extent().pieces().stream()
                        .noneMatch(piece -> piece instanceof Piece.Slice slice
                                && slice.chunkOffset() <= slice.chunk().length() / 2
                                && slice.chunkOffset() + slice.length()
                                        > slice.chunk().length() / 2
                                && far.isCached(slice.chunk()))) {
            return;
        }
        Query next = new Query.GetRange(path, range.extent().end(), (long) ContentStore.AHEAD_MAX * Chunk.BYTES_MAX);
        query(next, new ReadMode.Stale(), EXTENT_TIMEOUT)
                .onSuccess(answer ->
                        far.readAhead(Pieces.chunksOf(((Reply.Range) answer.reply()).extent().pieces().stream())
                                .limit(ContentStore.AHEAD_MAX)
                                .toList()));
    }

    private ContentRead of(FilePath path, Reply.Range range, long revision) {
        List<Piece> pieces = range.extent().pieces();
        if (pieces.size() == 1
                && pieces.get(0) instanceof Piece.Bytes all
                && all.length() == range.stat().size()) {
            return new InlineRead(range.stat(), revision, Buffers.wrap(all.bytes()));
        }
        return inPieces(range.stat(), revision, new Pieces.Source() {
            @Override
            public Future<Reply.Extent> extent(long offset, long length) {
                return Future.succeededFuture(after(range.extent(), offset));
            }

            @Override
            public Pieces.Source renewed() {
                return (offset, length) -> query(
                                new Query.GetRange(path, offset, length),
                                new ReadMode.AtLeast(revision),
                                EXTENT_TIMEOUT)
                        .map(answer -> {
                            Reply.Range now = (Reply.Range) answer.reply();
                            if (now.stat().inode() != range.stat().inode()
                                    || now.stat().contentVersion()
                                            != range.stat().contentVersion()) {
                                throw HttpErrors.unavailable(path + " has changed while it was read");
                            }
                            return now.extent();
                        });
            }
        });
    }

    private Future<ContentRead> ofSpecialFile(FilePath path, Throwable failure, Duration timeout) {
        if (!(failure instanceof ProblemException refused
                && refused.problem().code().equals(ErrorCode.EINVAL.name()))) {
            return Future.failedFuture(failure);
        }
        return query(
                        new Query.GetStat(path, true, false),
                        new ReadMode.AtLeast(HttpErrors.revisionOf(failure)),
                        timeout)
                .compose(answer -> {
                    Stat stat = ((Reply.Stated) answer.reply()).stat();
                    return stat.type().isSpecial()
                            ? Future.succeededFuture(new InlineRead(stat, answer.revision(), Buffer.buffer()))
                            : Future.failedFuture(failure);
                });
    }

    private Future<RevisionedReply> query(Query query, ReadMode mode, Duration timeout) {
        return Future.fromCompletionStage(service.query(query, mode, timeout), Vertx.currentContext())
                .map(answer -> {
                    if (answer.reply() instanceof Refusal refusal) {
                        throw HttpErrors.refused(refusal, answer.revision(), List.of());
                    }
                    return answer;
                });
    }

    /** The content in a reply to {@link Query.GetContent}, or that part of it which is in a reply to {@link Query.GetRange}. */
    public ContentRead of(Reply reply, long revision) {
        if (reply instanceof Reply.Content content) {
            return new InlineRead(content.stat(), revision, Buffer.buffer(content.bytes()));
        } else if (reply instanceof Reply.Range range) {
            return of(range.stat().path(), range, revision);
        }
        Reply.Chunked file = (Reply.Chunked) reply;
        ReadMode here = new ReadMode.AtLeast(revision);
        return inPieces(
                file.stat(),
                revision,
                (offset, length) -> query(
                                new Query.GetExtent(file.number(), offset, length, revision, file.pin()),
                                here,
                                EXTENT_TIMEOUT)
                        .map(answer -> (Reply.Extent) answer.reply()));
    }

    private static Reply.Extent after(Reply.Extent extent, long offset) {
        if (offset >= extent.end()) {
            throw new IllegalArgumentException("the part that was looked up ends before " + offset);
        }
        return new Reply.Extent(Pieces.from(offset, extent.pieces()), extent.end());
    }

    private ContentRead inPieces(Stat stat, long revision, Pieces.Source source) {
        Context context = Vertx.currentContext();
        Pieces.ChunkReader chunks = new Pieces.ChunkReader() {
            @Override
            public Future<byte[]> read(Chunk chunk, int offset, int length) {
                return store == null
                        ? Future.failedFuture(HttpErrors.unsupported("this gateway has no store for large content"))
                        : Future.fromCompletionStage(store.read(chunk, offset, length), context);
            }

            @Override
            public void readAhead(List<Chunk> next) {
                if (store != null) {
                    store.readAhead(next);
                }
            }
        };
        return new ChunkedRead(stat, revision, source, chunks, budget, client, context);
    }
}
