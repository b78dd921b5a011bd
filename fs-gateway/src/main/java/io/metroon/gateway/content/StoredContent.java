package io.metroon.gateway.content;

import io.metroon.gateway.admission.HeapBudget;
import io.metroon.namespace.Command;
import io.metroon.namespace.NamespaceService;
import io.metroon.namespace.RevisionedReply;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.function.Function;

/** Stores small content in the namespace and larger content in a content store. */
public final class StoredContent implements ContentService {
    /** What might have been inline content, and one more read from the socket. */
    private static final int WAITING_UPLOAD_BYTES = 128 << 10;

    private final NamespaceService service;
    private final ContentConfig config;
    private final HeapBudget incoming;
    private final HeapBudget inline;
    private final Uploads uploads;
    private final ContentReader reader;

    public StoredContent(NamespaceService service, ContentConfig config) {
        this(
                service,
                config,
                HeapBudget.withWaiters(config.heapBytes(), WAITING_UPLOAD_BYTES),
                new HeapBudget(config.heapBytes()),
                new Uploads(service, config),
                new ContentReader(service, config.store(), new HeapBudget(config.heapBytes())));
    }

    private StoredContent(
            NamespaceService service,
            ContentConfig config,
            HeapBudget incoming,
            HeapBudget inline,
            Uploads uploads,
            ContentReader reader) {
        this.uploads = uploads;
        this.service = service;
        this.config = config;
        this.incoming = incoming;
        this.inline = inline;
        this.reader = reader;
    }

    @Override
    public ContentService through(NamespaceService view) {
        return new StoredContent(view, config, incoming, inline, uploads, reader.through(view));
    }

    @Override
    public long bytesMax() {
        return config.fileBytesMax();
    }

    @Override
    public Future<RevisionedReply> write(ContentWrite write, ReadStream<Buffer> bytes) {
        return new ChunkUpload(service, config, incoming, inline, uploads, write, bytes, Vertx.currentContext())
                .start();
    }

    @Override
    public Future<RevisionedReply> writeAll(
            ContentWrite all, Function<List<Command>, Future<RevisionedReply>> transaction) {
        int inlineBytesMax = service.limits().contentBytesMax();
        return all.together().stream().anyMatch(change -> BatchedChunks.isLarge(change, inlineBytesMax))
                ? new BatchedChunks(uploads.of(service, all, Vertx.currentContext()), inlineBytesMax)
                        .execute(all.together(), transaction)
                : transaction.apply(all.together());
    }

    @Override
    public ContentReader reader() {
        return reader;
    }
}
